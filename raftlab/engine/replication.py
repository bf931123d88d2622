"""Log replication (§5.3): what a leader sends, and what a follower does with it.

Only the leader appends the commands of clients. Each AppendEntries names the entry before the new ones. If a follower
lacks that entry, it refuses the message. So if two logs have the same term at an index, they are equal up to this
index. The module `progress` handles the followers' answers, and `pipelining` has a faster way to send entries.

A rule never changes the node itself. It emits an event, and the event changes the node. Each event and each message
names the `rule` that caused it.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core.events import AppendRefused, CommitAdvanced, EntriesAppended, EntryAppended, LogTruncated
from raftlab.core.messages import AppendEntries, AppendEntriesReply
from raftlab.core.model import LEADER, Entry, Log, Progress
from raftlab.engine.progress import set_progress
from raftlab.language import stored

if TYPE_CHECKING:
    from raftlab.engine.step import Step


# -- The leader ---------------------------------------------------------------------------------------------------


def replicate(step: Step, peer: str, rule: str) -> None:
    """Send a follower the entries from its nextIndex on (§5.3). Send the snapshot if it has replaced them (§7)."""
    log, progress, parameters = step.node.log, step.node.progress[peer], step.cluster.parameters
    first = progress.next_index
    if first <= log.snapshot_index or progress.state == "snapshot":
        step.rules.replicate_snapshot(step, peer, rule)
    elif parameters.max_inflight:
        step.rules.replicate_in_window(step, peer, rule)
    else:
        last = min(log.last_index, first + parameters.max_entries_per_message - 1)
        entries = log.between(first, last)
        if entries and last != progress.sent_index:
            set_progress(step, "replicate", peer, Progress(progress.match_index, first, last, progress.state))
        send_entries(step, peer, rule, first - 1, entries)


def send_entries(step: Step, peer: str, rule: str, prev_log_index: int, entries: tuple[Entry, ...]) -> None:
    """Send a follower the entries that follow `prev_log_index` (§5.3)."""
    step.send(peer, entries_message(step, prev_log_index, entries), rule)


def entries_message(step: Step, prev_log_index: int, entries: tuple[Entry, ...]) -> AppendEntries:
    """Return an AppendEntries with the entries that follow `prev_log_index` (Figure 2)."""
    node = step.node
    prev_log_term = node.log.term_at(prev_log_index)
    assert prev_log_term is not None, stored(
        "{node} doesn't have entry {index}, which a follower needs", node=node.name, index=prev_log_index
    )
    clock_us = step.rules.time_stamp(step)
    return AppendEntries(node.current_term, prev_log_index, prev_log_term, entries, node.commit_index, clock_us)


def time_stamp(step: Step) -> int:
    """Return the time on the leader's clock, which the follower copies into its answer. Return 0 if no rule needs it.

    The answer proves that the follower still accepted the leader at this time (dissertation 6.4).
    """
    node, parameters = step.node, step.cluster.parameters
    if node.reads or node.catch_up is not None or parameters.check_quorum or parameters.read_mode == "lease":
        return step.clock_us
    return 0


# -- The follower -------------------------------------------------------------------------------------------------


def handle_append_entries(step: Step, leader: str, message: AppendEntries) -> None:
    """Handle an AppendEntries from the leader of the current term (§5.3).

    These are the receiver's steps 2 to 5 in Figure 2. `receive` has done step 1: it refuses an older term.
    """
    node, rules = step.node, step.rules
    if node.role is LEADER:
        return  # Two leaders in one term are only possible with a broken rule. The checker reports that.
    rules.hear_leader(step, leader)
    if node.reads:
        rules.ask_again(step, leader)  # The question about a waiting read, or the leader's answer, may be lost.
    if not rules.check_consistency(step, message):
        rules.refuse_entries(step, leader, message)
        return
    if message.entries:
        rules.append_entries(step, message.entries)
    last_new_index = message.prev_log_index + len(message.entries)
    if message.leader_commit > node.commit_index:
        rules.follow_commit(step, message, last_new_index)
    rules.acknowledge(step, leader, message, last_new_index)


def check_consistency(step: Step, message: AppendEntries) -> bool:
    """Return whether this node has the entry that comes before the new ones (§5.3)."""
    log = step.node.log
    if message.prev_log_index < log.snapshot_index:
        return True  # The entry is in this node's snapshot. So it is committed, and the leader has the same entry (§7).
    return log.term_at(message.prev_log_index) == message.prev_log_term


def refuse_entries(step: Step, leader: str, message: AppendEntries) -> None:
    """Refuse an AppendEntries (§5.3). Say where the conflict begins, so that the leader can skip a whole term."""
    log, rejected_index = step.node.log, message.prev_log_index
    conflict_term = log.term_at(rejected_index) or 0
    conflict_index = _start_of_term(log, rejected_index) if conflict_term else log.last_index + 1
    refused = AppendRefused(*step.stamp, "check_consistency", leader, prev_log_index=rejected_index, reason="log")
    if step.cluster.parameters.back_off == "by_term":  # The event shows the conflict only if the leader uses it.
        refused = replace(refused, conflict_term=conflict_term, conflict_index=conflict_index)
    step.because(step.emit(refused))
    refusal = AppendEntriesReply(
        term=step.node.current_term,
        success=False,
        rejected_index=rejected_index,
        conflict_term=conflict_term,
        conflict_index=conflict_index,
        clock_us=message.clock_us,
    )
    step.send(leader, refusal, "check_consistency")


def _start_of_term(log: Log, index: int) -> int:
    """Go back from `index` to the first entry with the same term, and return its index. Stop at the snapshot."""
    term = log.term_at(index)
    while index > log.snapshot_index + 1 and log.term_at(index - 1) == term:
        index -= 1
    return index


def append_entries(step: Step, entries: tuple[Entry, ...]) -> None:
    """Delete a conflicting entry and all entries after it. Then store the entries that this node lacks (§5.3).

    Without a conflict, the node keeps its later entries, because the message might be a late copy of an old one.
    """
    log = step.node.log
    for place, entry in enumerate(entries):
        is_index_used = log.snapshot_index < entry.index <= log.last_index
        if is_index_used and log.term_at(entry.index) != entry.term:
            truncate(step, entry.index)
        if entry.index > log.last_index:
            store_entries(step, entries[place:])
            return


def truncate(step: Step, index: int) -> None:
    """Delete this node's entries from `index` on (§5.3). If a configuration is among them, go back to an older one."""
    node = step.node
    step.because(step.emit(LogTruncated(*step.stamp, "append_entries", index, node.log.last_index)))
    if node.config_index >= index:
        step.rules.restore_config(step)


def store_entries(step: Step, entries: tuple[Entry, ...]) -> None:
    """Append entries to this node's log (§5.3), and pass each configuration among them to `see_config` (§6)."""
    if len(entries) == 1:
        # The first three values are the same as `*step.stamp`. This line runs very often, and `*` is slower.
        step.emit(EntryAppended(step.now_us, step.node.name, step.cause, "append_entries", entries[0]))
    else:
        step.emit(EntriesAppended(*step.stamp, "append_entries", entries))
    for entry in entries:
        if entry.kind == "config":
            step.rules.see_config(step, entry)


def follow_commit(step: Step, message: AppendEntries, last_new_index: int) -> None:
    """Raise the commit index to the leader's commit index, but at most to the message's last entry (§5.3).

    This node must not commit its later entries, because they might not be in the leader's log.
    """
    commit_up_to(step, min(message.leader_commit, last_new_index))


def commit_up_to(step: Step, index: int) -> None:
    """If `index` is above this follower's commit index, commit and apply the entries up to there (§5.3)."""
    if index > step.node.commit_index:
        step.because(step.emit(CommitAdvanced(step.now_us, step.node.name, step.cause, "follow_commit", index)))
        step.rules.apply_committed(step)


def acknowledge(step: Step, leader: str, message: AppendEntries, last_new_index: int) -> None:
    """When the entries are on disk, tell the leader that both logs are equal up to the message's last entry (§5.3).

    This node doesn't confirm its later entries, because they might not be in the leader's log.
    """
    term = step.node.current_term
    reply = AppendEntriesReply(term, success=True, match_index=last_new_index, clock_us=message.clock_us)
    step.send_when_saved(leader, reply, "append_entries")
