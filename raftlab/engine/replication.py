"""Log replication (§5.3): what a leader sends, and what a follower does with it.

Only the leader appends the commands of clients. Each AppendEntries names the entry before the new ones. If a follower
lacks that entry, it refuses the message. So if two logs have the same term at an index, they are equal up to this
index. The module `progress` handles the followers' answers, and `pipelining` has a faster way to send entries.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.events import (
    AppendRefused,
    CommitAdvanced,
    EntriesAppended,
    EntryAppended,
    LogTruncated,
)
from raftlab.core.messages import AppendEntries, AppendEntriesReply, Heartbeat, HeartbeatReply
from raftlab.core.model import FOLLOWER, LEADER, Entry
from raftlab.engine.progress import set_progress

if TYPE_CHECKING:
    from raftlab.engine.step import Step


def replicate(step: Step, peer: str, rule: str) -> None:
    """Send a follower the entries from its nextIndex on (§5.3). Send the snapshot if it has replaced them."""
    node, parameters = step.node, step.cluster.parameters
    log, progress = node.log, node.progress[peer]
    before = progress.next_index - 1
    if before < log.snapshot_index or progress.state == "snapshot":
        step.rules.replicate_snapshot(step, peer, rule)
        return
    if parameters.max_inflight:
        step.rules.replicate_in_window(step, peer, rule)
        return
    entries: tuple[Entry, ...] = ()
    last_index = log.last_index
    if last_index > before:
        last = min(last_index, before + parameters.max_entries_per_message)
        entries = log.between(before + 1, last)
        if last != progress.sent_index:
            set_progress(step, "replicate", peer, progress.match_index, before + 1, last, progress.state)
    send_entries(step, peer, rule, before, entries)


def send_entries(step: Step, peer: str, rule: str, before: int, entries: tuple[Entry, ...]) -> None:
    """Send `peer` an AppendEntries with the entries that follow the index `before` (§5.3)."""
    step.send_to(step, peer, entries_message(step, before, entries), rule)


def entries_message(step: Step, before: int, entries: tuple[Entry, ...]) -> AppendEntries:
    """Return an AppendEntries with the entries that follow the index `before` (§5.3)."""
    node = step.node
    log = node.log
    prev_log_term = log.last_term if before == log.last_index else log.term_at(before)
    assert prev_log_term is not None, f"{node.name} doesn't have entry {before}, which a follower needs"
    clock_us = step.clock_us if step.rules.needs_time(step) else 0
    return AppendEntries(node.current_term, before, prev_log_term, entries, node.commit_index, clock_us)


def needs_time(step: Step) -> bool:
    """Return whether the leader's messages need a time stamp. Reads, CheckQuorum and catching up need one."""
    node, parameters = step.node, step.cluster.parameters
    return parameters.check_quorum or bool(node.reads) or parameters.read_mode == "lease" or node.catch_up is not None


def begin_lead(step: Step) -> None:
    """Send a new leader's first messages, and start its heartbeat timer (§5.2)."""
    if step.cluster.parameters.separate_heartbeats:
        set_heartbeat_timer(step)
        for peer in list(step.node.progress):
            step.rules.replicate(step, peer, "become_leader")
    else:
        step.rules.send_heartbeat(step)


def set_heartbeat_timer(step: Step) -> None:
    """Start the timer for the next heartbeat (§5.2)."""
    step.set_timer("heartbeat", step.cluster.parameters.heartbeat_interval_us, "send_heartbeat")


def send_heartbeat(step: Step) -> None:
    """Send a heartbeat to every other node (§5.2). Without `separate_heartbeats`, also send the missing entries."""
    set_heartbeat_timer(step)
    node = step.node
    if node.catch_up is not None:
        step.rules.give_up_catch_up(step)
    if step.cluster.parameters.separate_heartbeats:
        clock_us = step.clock_us if step.rules.needs_time(step) else 0
        for peer, progress in node.progress.items():
            commit = min(progress.match_index, node.commit_index)
            step.send(peer, Heartbeat(node.current_term, commit, "", clock_us), "send_heartbeat")
        return
    replicate, last_index = step.rules.replicate, node.log.last_index
    heartbeat = None
    for peer, progress in list(node.progress.items()):
        if progress.next_index > last_index and progress.state != "snapshot":
            # All followers with a complete log get the same message, so build it only once.
            if heartbeat is None:
                heartbeat = entries_message(step, last_index, ())
            step.send_to(step, peer, heartbeat, "send_heartbeat")
        else:
            replicate(step, peer, "send_heartbeat")


def handle_heartbeat(step: Step, leader: str, message: Heartbeat) -> None:
    """Handle an etcd heartbeat: follow the leader, update the commit index, and answer."""
    node, rules = step.node, step.rules
    if node.role is LEADER:
        return
    rules.hear_leader(step, leader)
    if node.reads:
        rules.ask_again(step, leader)
    index = min(message.leader_commit, node.log.last_index)
    if index > node.commit_index:
        step.because(step.emit(CommitAdvanced(step.now_us, step.node.name, step.cause, "follow_commit", index)))
        rules.apply_committed(step)
    step.send(leader, HeartbeatReply(node.current_term, "", message.clock_us), "send_heartbeat")


def handle_append_entries(step: Step, leader: str, message: AppendEntries) -> None:
    """Handle an AppendEntries from the leader of the current term (§5.3)."""
    node, rules = step.node, step.rules
    if node.role is LEADER:
        return  # Two leaders in one term are only possible with a broken rule. The checker reports that.
    if node.role is FOLLOWER and node.leader == leader:
        # This shortcut skips `hear_leader`, because most messages come from the known leader.
        rules.randomize_timeout(step)
    else:
        rules.hear_leader(step, leader)
    if node.reads:
        rules.ask_again(step, leader)
    if not rules.check_consistency(step, message):
        rules.refuse_entries(step, leader, message)
        return
    entries = message.entries
    equal_up_to = message.prev_log_index + len(entries)
    if entries:
        rules.append_entries(step, entries)
    if message.leader_commit > node.commit_index:
        rules.follow_commit(step, message, equal_up_to)
    rules.acknowledge(step, leader, message, equal_up_to)


def check_consistency(step: Step, message: AppendEntries) -> bool:
    """Return whether this node has the entry that comes before the new ones (§5.3).

    The entry must have the term that the message names, or be in this node's snapshot.
    """
    log = step.node.log
    prev = message.prev_log_index
    if prev == log.last_index:
        return bool(message.prev_log_term == log.last_term)
    return prev < log.snapshot_index or log.term_at(prev) == message.prev_log_term


def refuse_entries(step: Step, leader: str, message: AppendEntries) -> None:
    """Refuse an AppendEntries (§5.3). Say where the conflict begins, so that the leader can skip a whole term."""
    log, prev = step.node.log, message.prev_log_index
    conflict_term = log.term_at(prev) or 0
    first = log.last_index + 1
    if conflict_term:
        first = prev
        while first > log.snapshot_index + 1 and log.term_at(first - 1) == conflict_term:
            first -= 1
    hint = (conflict_term, first) if step.cluster.parameters.back_off == "by_term" else (0, 0)
    step.because(step.emit(AppendRefused(*step.stamp, "check_consistency", leader, prev, "log", *hint)))
    refusal = AppendEntriesReply(
        term=step.node.current_term,
        success=False,
        match_index=0,
        rejected_index=prev,
        conflict_term=conflict_term,
        conflict_index=first,
        clock_us=message.clock_us,
    )
    step.send(leader, refusal, "check_consistency")


def acknowledge(step: Step, leader: str, message: AppendEntries, equal_up_to: int) -> None:
    """Tell the leader that both logs are equal up to the index `equal_up_to` (§5.3).

    This node doesn't confirm its later entries, because they might not be in the leader's log.
    """
    node = step.node
    reply = AppendEntriesReply(node.current_term, success=True, match_index=equal_up_to, clock_us=message.clock_us)
    if node.disk is None:  # `promise` would do the same, but this code runs for every heartbeat.
        step.send_to(step, leader, reply, "append_entries")
    else:
        step.promise(leader, reply, "append_entries")


def append_entries(step: Step, entries: tuple[Entry, ...]) -> None:
    """Store the entries that this node lacks (§5.3). First delete a conflicting entry and all entries after it."""
    log = step.node.log
    last_index = log.last_index
    if entries[0].index <= last_index:
        entries = drop_conflict(step, entries)
        if not entries:
            return
    store_entries(step, entries)


def drop_conflict(step: Step, entries: tuple[Entry, ...]) -> tuple[Entry, ...]:
    """Delete this node's entries from the first conflict on (§5.3). Return the new entries that the node lacks.

    Without a conflict, the node keeps its later entries, because the message might be a late copy of an old one.
    """
    log = step.node.log
    for place, entry in enumerate(entries):
        if entry.index <= log.snapshot_index:
            continue  # The entry is in this node's snapshot, so it is committed and can't conflict (§7).
        if entry.index > log.last_index:
            return entries[place:]
        if log.term_at(entry.index) != entry.term:
            truncate(step, entry.index)
            return entries[place:]
    return ()


def truncate(step: Step, index: int) -> None:
    """Delete this node's entries from `index` on (§5.3). If a configuration is among them, go back to an older one."""
    node = step.node
    dropped = LogTruncated(*step.stamp, "append_entries", index, node.log.last_index)
    step.because(step.emit(dropped))
    if node.config_index >= index:
        step.rules.restore_config(step)


def store_entries(step: Step, entries: tuple[Entry, ...]) -> None:
    """Append entries to this node's log, and pass each configuration among them to `see_config` (§5.3)."""
    if len(entries) == 1:
        step.emit(EntryAppended(step.now_us, step.node.name, step.cause, "append_entries", entries[0]))
    else:
        step.emit(EntriesAppended(step.now_us, step.node.name, step.cause, "append_entries", entries))
    for entry in [entry for entry in entries if entry.kind == "config"]:
        step.rules.see_config(step, entry)


def follow_commit(step: Step, message: AppendEntries, equal_up_to: int) -> None:
    """Raise the commit index to the leader's commit index, but at most to `equal_up_to` (§5.3).

    This node must not commit its later entries, because they might not be in the leader's log.
    """
    index = message.leader_commit if message.leader_commit < equal_up_to else equal_up_to
    if index > step.node.commit_index:
        step.because(step.emit(CommitAdvanced(step.now_us, step.node.name, step.cause, "follow_commit", index)))
        step.rules.apply_committed(step)
