"""How a leader uses its followers' answers to update matchIndex, nextIndex and the commit index (§5.3, §5.4.2).

The leader keeps one of three states for each follower:

- "probe": The leader sends one message at a time, until the follower accepts one.
- "replicate": The logs match. With pipelining, up to `max_inflight` messages can wait for an answer.
- "snapshot": The follower needs entries that the leader has deleted, so it gets a snapshot first.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.events import CommitAdvanced, ProgressChanged
from raftlab.core.messages import AppendEntriesReply
from raftlab.core.model import LEADER, Log, Progress

if TYPE_CHECKING:
    from raftlab.engine.step import Step


def handle_append_entries_reply(step: Step, peer: str, reply: AppendEntriesReply) -> None:
    """As the leader, handle an answer to an AppendEntries of the current term (§5.3)."""
    node, parameters = step.node, step.cluster.parameters
    if node.role is not LEADER or peer not in node.progress:
        return
    if reply.clock_us or parameters.check_quorum:
        step.rules.confirm_lead(step, peer, reply.clock_us)
    progress = node.progress[peer]
    if reply.success:
        # Late answers and most answers to heartbeats tell the leader nothing new.
        if reply.match_index > progress.match_index or progress.state != "replicate":
            step.rules.record_progress(step, peer, reply.match_index)
        elif node.catch_up is not None:
            step.rules.count_round(step, peer)  # A new node may have had all entries from the start.
    elif parameters.max_inflight:
        step.rules.back_off_window(step, peer, reply)
    elif reply.rejected_index == progress.next_index - 1 and progress.state != "snapshot":
        # Lower nextIndex only if the follower refused the newest message. An older refusal is out of date.
        step.rules.back_off(step, peer, reply)


def record_progress(step: Step, peer: str, match_index: int) -> None:
    """Raise the follower's matchIndex, commit the entries that a majority has, and send the missing entries (§5.3)."""
    node, max_inflight = step.node, step.cluster.parameters.max_inflight
    old = node.progress[peer]
    if old.state == "snapshot" and match_index < node.log.snapshot_index:
        step.rules.resume_snapshot(step, peer)
        return
    if match_index < old.match_index:
        match_index = old.match_index  # A late answer must not lower matchIndex.
    new = _after_confirmation(old, match_index, max_inflight)
    if new != old:
        step.because(set_progress(step, "record_progress", peer, new))
    if match_index > old.match_index:
        use_match_index(step, peer, match_index)
        if node.role is not LEADER or peer not in node.progress:
            return  # The commit has removed the leader or the follower from the cluster.
    if max_inflight:
        waited_for_answer = old.state != "replicate" or len(old.inflight) >= max_inflight
    else:
        waited_for_answer = match_index == new.sent_index and match_index < node.log.last_index
    if waited_for_answer:
        step.rules.replicate(step, peer, "replicate")


def _after_confirmation(old: Progress, match_index: int, max_inflight: int) -> Progress:
    """Return what the leader knows about a follower that has confirmed the entries up to `match_index`."""
    if not max_inflight:
        sent_index = old.sent_index if old.sent_index > match_index else match_index
        return Progress(match_index, match_index + 1, sent_index, "replicate")
    if old.state != "replicate":
        return Progress(match_index, match_index + 1, match_index, "replicate")
    # With pipelining, later messages can still be on their way. The leader doesn't send their entries again.
    next_index = max(old.next_index, match_index + 1)
    unanswered = tuple([last for last in old.inflight if last > match_index])
    return Progress(match_index, next_index, next_index - 1, "replicate", unanswered)


def use_match_index(step: Step, peer: str, match_index: int) -> None:
    """Continue what has waited for a follower's entries: a commit, a membership change or a leadership transfer."""
    node = step.node
    if match_index > node.commit_index:
        step.rules.advance_commit(step)
    if node.catch_up is not None:
        step.rules.count_round(step, peer)
    if node.transfer_to == peer and match_index == node.log.last_index:
        step.rules.let_take_over(step, peer)


def back_off(step: Step, peer: str, reply: AppendEntriesReply) -> None:
    """Lower nextIndex, because the follower's log doesn't match (§5.3). The parameter `back_off` says by how much."""
    retry_from(step, peer, _lower_next_index(step, peer, reply))


def back_off_window(step: Step, peer: str, reply: AppendEntriesReply) -> None:
    """With pipelining, lower nextIndex after a refusal (dissertation 10.2.2). Ignore outdated refusals."""
    old = step.node.progress[peer]
    if old.state == "replicate":
        if reply.rejected_index > old.match_index:
            retry_from(step, peer, old.match_index + 1)
    elif old.state == "probe" and reply.rejected_index == old.next_index - 1:
        retry_from(step, peer, _lower_next_index(step, peer, reply))


def _lower_next_index(step: Step, peer: str, reply: AppendEntriesReply) -> int:
    """Return the nextIndex to try after a refusal (§5.3). The leader goes back by at least one entry."""
    one_back = step.node.progress[peer].next_index - 1
    if step.cluster.parameters.back_off == "by_term":
        return min(one_back, _skip_conflicting_term(step.node.log, reply))
    return one_back


def _skip_conflicting_term(log: Log, reply: AppendEntriesReply) -> int:
    """Return the index after the leader's last entry of the conflicting term (§5.3).

    If the leader has no entry of this term, or the follower's log is too short, return the follower's `conflict_index`.
    """
    if not reply.conflict_term:
        return reply.conflict_index
    index = last_up_to_term(log, min(reply.rejected_index, log.last_index), reply.conflict_term)
    return index + 1 if log.term_at(index) == reply.conflict_term else reply.conflict_index


def last_up_to_term(log: Log, index: int, term: int) -> int:
    """Go back from `index` to an entry whose term is `term` or lower, and return its index. Stop at the snapshot."""
    while index > log.snapshot_index and (log.term_at(index) or 0) > term:
        index -= 1
    return index


def retry_from(step: Step, peer: str, next_index: int) -> None:
    """Send entries again from `next_index`, one message at a time. Never send confirmed entries again."""
    old = step.node.progress[peer]
    next_index = max(next_index, old.match_index + 1)
    step.because(set_progress(step, "back_off", peer, Progress(old.match_index, next_index, next_index - 1, "probe")))
    step.rules.replicate(step, peer, "back_off")


def set_progress(step: Step, rule: str, peer: str, new: Progress) -> int:
    """Record what the leader knows about a follower in a ProgressChanged event. Return the event's position."""
    changed = ProgressChanged(
        step.now_us, step.node.name, step.cause, rule, peer,
        new.match_index, new.next_index, new.sent_index, new.state, new.inflight, new.pending_snapshot,
    )  # fmt: skip
    return step.emit(changed)


def advance_commit(step: Step) -> None:
    """Find the last entry that a majority has on disk. Commit it if it is from the current term (§5.3, §5.4.2)."""
    node, rules = step.node, step.rules
    index = _last_on_majority(step)
    if index is None or not rules.commit_own_term(step, index):
        return
    step.because(step.emit(CommitAdvanced(*step.stamp, "advance_commit", index)))
    config = node.config
    rules.apply_committed(step)
    rules.after_commit(step)
    if node.config is not config and node.role is LEADER:
        rules.advance_commit(step)  # The voters have changed, so later entries may have a majority now.


def _last_on_majority(step: Step) -> int | None:
    """Return the index of the last uncommitted entry that a majority has on disk, or None if there is no such entry."""
    node = step.node
    stored_up_to = {peer: progress.match_index for peer, progress in node.progress.items()}
    stored_up_to[node.name] = node.durable_index
    for index in sorted({*stored_up_to.values()}, reverse=True):
        if index <= node.commit_index:
            break
        if step.rules.is_quorum(step, [name for name, last in stored_up_to.items() if last >= index]):
            return index
    return None


def commit_own_term(step: Step, index: int) -> bool:
    """Return whether an entry is from the current term (§5.4.2).

    An entry from an older term can still be overwritten, even if a majority has it (Figure 8).
    """
    return step.node.log.term_at(index) == step.node.current_term
