"""How a leader uses its followers' answers to update matchIndex, nextIndex and the commit index (§5.3, §5.4.2).

The leader keeps one of three states for each follower:

- "probe": The leader sends one message at a time, until the follower accepts one.
- "replicate": The logs match. With pipelining, up to `max_inflight` messages can wait for an answer.
- "snapshot": The follower needs entries that the leader has deleted, so it gets a snapshot first.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.events import CommitAdvanced, ProgressChanged
from raftlab.core.messages import AppendEntriesReply, HeartbeatReply
from raftlab.core.model import LEADER

if TYPE_CHECKING:
    from raftlab.engine.step import Step


def handle_append_entries_reply(step: Step, peer: str, reply: AppendEntriesReply) -> None:
    """As the leader, handle an answer to an AppendEntries of the current term (§5.3)."""
    node = step.node
    if node.role is not LEADER or peer not in node.progress:
        return
    if reply.clock_us or step.cluster.parameters.check_quorum:
        step.rules.confirm_lead(step, peer, reply.clock_us)
    if reply.success:
        progress = node.progress[peer]
        if reply.match_index > progress.match_index or progress.state != "replicate":
            # Late answers and most answers to heartbeats change nothing, so the condition above skips them.
            step.rules.record_progress(step, peer, reply.match_index)
        elif node.catch_up is not None:
            step.rules.count_round(step, peer)  # A new node may have had all entries from the start.
    elif step.cluster.parameters.max_inflight:
        step.rules.back_off_window(step, peer, reply)
    elif reply.rejected_index == node.progress[peer].next_index - 1 and node.progress[peer].state != "snapshot":
        # Lower nextIndex only if the follower refused the newest message. An older refusal is out of date.
        step.rules.back_off(step, peer, reply)


def record_progress(step: Step, peer: str, match: int) -> None:
    """Raise the follower's matchIndex, commit the entries that a majority has, and send the missing entries (§5.3)."""
    node = step.node
    old = node.progress[peer]
    if old.state == "snapshot" and match < node.log.snapshot_index:
        step.rules.resume_snapshot(step, peer)
        return
    window = step.cluster.parameters.max_inflight
    was_full = window and len(old.inflight) >= (window if old.state == "replicate" else 1)
    grown = match > old.match_index
    match = max(match, old.match_index)
    if window:
        freed = tuple([last for last in old.inflight if last > match]) if old.state == "replicate" else ()
        following = max(old.next_index, match + 1) if old.state == "replicate" else match + 1
        it = (match, following, following - 1, "replicate", freed)
    else:
        it = (match, match + 1, max(old.sent_index, match), "replicate", ())
    if it != (old.match_index, old.next_index, old.sent_index, old.state, old.inflight):
        step.because(set_progress(step, "record_progress", peer, *it))
    if grown:
        if match > node.commit_index:
            step.rules.advance_commit(step)
        if node.catch_up is not None:
            step.rules.count_round(step, peer)
        if node.transfer_to == peer and match == node.log.last_index:
            step.rules.let_take_over(step, peer)
        if node.role is not LEADER or peer not in node.progress:
            return  # The commit has removed the leader or the follower from the cluster.
    if window:
        if was_full or old.state != "replicate":
            step.rules.replicate(step, peer, "replicate")
    elif match == it[2] < node.log.last_index:
        step.rules.replicate(step, peer, "replicate")


def handle_heartbeat_reply(step: Step, peer: str, reply: HeartbeatReply) -> None:
    """Handle the answer to an etcd heartbeat. Send missing entries again, in case the last message was lost."""
    node = step.node
    if node.role is not LEADER or peer not in node.progress:
        return
    if reply.clock_us or step.cluster.parameters.check_quorum:
        step.rules.confirm_lead(step, peer, reply.clock_us)
    old = node.progress[peer]
    if old.state == "probe" and old.inflight:
        set_progress(step, "record_progress", peer, old.match_index, old.next_index, old.sent_index, "probe")
    if old.match_index < node.log.last_index or old.state == "probe":
        step.rules.replicate(step, peer, "send_heartbeat")
    if node.catch_up is not None:
        step.rules.count_round(step, peer)


def back_off(step: Step, peer: str, reply: AppendEntriesReply) -> None:
    """Lower nextIndex, because the follower's log doesn't match (§5.3). The parameter `back_off` says by how much."""
    old = step.node.progress[peer]
    retry_from(step, peer, min(_hinted(step, peer, reply), old.next_index - 1))


def back_off_window(step: Step, peer: str, reply: AppendEntriesReply) -> None:
    """With pipelining, lower nextIndex after a refusal (dissertation 10.2.2). Ignore outdated refusals."""
    old = step.node.progress[peer]
    if old.state == "replicate":
        if reply.rejected_index > old.match_index:
            retry_from(step, peer, old.match_index + 1)
    elif old.state == "probe" and reply.rejected_index == old.next_index - 1:
        retry_from(step, peer, min(_hinted(step, peer, reply), old.next_index - 1))


def _hinted(step: Step, peer: str, reply: AppendEntriesReply) -> int:
    """Return the nextIndex to try after a refusal (§5.3). Normally the leader goes back by one entry.

    With `back_off: by_term`, the leader skips the whole conflicting term. If the leader has entries of that term, it
    tries the index after its last such entry. Otherwise it tries the follower's first index of that term.
    """
    if step.cluster.parameters.back_off != "by_term":
        return step.node.progress[peer].next_index - 1
    if not reply.conflict_term:
        return reply.conflict_index
    log = step.node.log
    index = min(reply.rejected_index, log.last_index)
    while index > log.snapshot_index and (log.term_at(index) or 0) > reply.conflict_term:
        index -= 1
    return index + 1 if log.term_at(index) == reply.conflict_term else reply.conflict_index


def retry_from(step: Step, peer: str, next_index: int) -> None:
    """Send entries again from `next_index`, one message at a time. Never send confirmed entries again."""
    old = step.node.progress[peer]
    next_index = max(next_index, old.match_index + 1)
    step.because(set_progress(step, "back_off", peer, old.match_index, next_index, next_index - 1, "probe"))
    step.rules.replicate(step, peer, "back_off")


def set_progress(
    step: Step,
    rule: str,
    peer: str,
    match_index: int,
    next_index: int,
    sent_index: int,
    state: str,
    inflight: tuple[int, ...] = (),
    pending_snapshot: int = 0,
) -> int:
    """Record what the leader knows about a follower in a ProgressChanged event. Return the event's position."""
    now_us, name, cause = step.now_us, step.node.name, step.cause
    return step.emit(
        ProgressChanged(
            now_us, name, cause, rule, peer, match_index, next_index, sent_index, state, inflight, pending_snapshot
        )
    )


def advance_commit(step: Step) -> None:
    """Find the last entry that a majority has on disk. Commit it if it is from the current term (§5.3, §5.4.2)."""
    node, rules = step.node, step.rules
    commit_index, progress = node.commit_index, node.progress
    durable = node.log.last_index if node.disk is None else node.disk.index
    above = [it.match_index for it in progress.values() if it.match_index > commit_index]
    if durable > commit_index:
        above.append(durable)
    for index in sorted(set(above), reverse=True) if len(above) > 1 else above:
        holders = [peer for peer, it in progress.items() if it.match_index >= index]
        if durable >= index:
            holders.append(node.name)
        if rules.is_quorum(step, holders):
            if rules.commit_own_term(step, index):
                step.because(step.emit(CommitAdvanced(*step.stamp, "advance_commit", index)))
                config = node.config
                rules.apply_committed(step)
                rules.after_commit(step)
                if node.config is not config and node.role is LEADER:
                    rules.advance_commit(step)  # The voters have changed, so later entries may have a majority now.
            return


def commit_own_term(step: Step, index: int) -> bool:
    """Return whether an entry is from the current term (§5.4.2).

    An entry from an older term can still be overwritten, even if a majority has it (Figure 8).
    """
    return step.node.log.term_at(index) == step.node.current_term
