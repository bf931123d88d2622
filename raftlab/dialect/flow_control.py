"""The flow control of etcd, where it differs from ours: refusals, snapshots, and when the commit index is sent.

When a follower refuses entries, it names the last entry that can still match the leader's log. A leader sends its
commit index to a follower that lacks it, without waiting for a heartbeat.
A snapshot goes only to a node that has answered recently. No timer sends the snapshot again.
"""

from __future__ import annotations

from raftlab.core.events import AppendRefused, CommitAdvanced, FsyncDone, SnapshotTaken
from raftlab.core.messages import AppendEntries, AppendEntriesReply, InstallSnapshot, InstallSnapshotReply, Message
from raftlab.core.model import LEADER
from raftlab.dialect.member import member_of
from raftlab.engine import Step, leadership, progress, replication, snapshots


def become_leader(step: Step) -> None:
    """Become the leader (§5.2). For commits, etcd counts the new leader's whole log, even entries not yet on disk."""
    node, member = step.node, member_of(step)
    storage, last = member.storage, node.log.last_index
    member.own_match = last
    if node.disk is None or node.disk.index != last:
        step.emit(FsyncDone(*step.stamp, "persist", last, storage.term, storage.vote))
    leadership.become_leader(step)


def after_commit(step: Step) -> None:
    """Send the new commit index to all followers at once.

    Don't continue a membership change here. In etcd, the change continues only after its entry is applied.
    """
    if step.node.role is LEADER:
        for peer in list(step.node.progress):
            step.rules.replicate(step, peer, "advance_commit")


def apply_committed(step: Step) -> None:
    """Do nothing. In etcd, committed entries are applied later, when the script processes a Ready."""


def time_stamp(step: Step) -> int:
    """Return 0: etcd's leader puts no time into its messages, because it only counts ticks."""
    return 0


# -- the follower ----------------------------------------------------------------------------------------------------


def handle_append_entries(step: Step, leader: str, message: AppendEntries) -> None:
    """Handle an AppendEntries (§5.3). If prevLogIndex is below the commit index, only confirm the commit index."""
    node, prev = step.node, message.prev_log_index
    if node.role is LEADER:
        return
    if prev < node.commit_index:
        step.rules.hear_leader(step, leader)
        reply = AppendEntriesReply(node.current_term, success=True, match_index=node.commit_index)
        step.send(leader, reply, "append_entries")
    elif step.rules.check_consistency(step, message):
        replication.handle_append_entries(step, leader, message)
    else:
        step.rules.hear_leader(step, leader)
        step.because(step.emit(AppendRefused(*step.stamp, "check_consistency", leader, prev)))
        hint = progress.last_up_to_term(node.log, min(prev, node.log.last_index), message.prev_log_term)
        hint_term = node.log.term_at(hint) or 0
        refusal = AppendEntriesReply(
            node.current_term, success=False, rejected_index=prev, conflict_term=hint_term, conflict_index=hint + 1
        )
        step.send(leader, refusal, "check_consistency")


def handle_install_snapshot(step: Step, leader: str, message: InstallSnapshot) -> None:
    """Install a snapshot, unless the snapshot's configuration doesn't include this node (§7)."""
    node, config = step.node, message.config
    if config is not None and node.name not in (*config.voters, *config.outgoing, *config.learners):
        step.rules.hear_leader(step, leader)
        snapshots.answer(step, leader, node.commit_index, 0, 0)
    else:
        snapshots.handle_install_snapshot(step, leader, message)


def install_snapshot(step: Step, message: InstallSnapshot, text: str) -> None:
    """Install a snapshot (§7). If the log already has the snapshot's last entry, only the commit index changes."""
    if step.node.log.term_at(message.last_index) == message.last_term:
        step.emit(CommitAdvanced(*step.stamp, "install_snapshot", message.last_index))
    else:
        snapshots.install_snapshot(step, message, text)


# -- the leader --------------------------------------------------------------------------------------------------------


def record_progress(step: Step, peer: str, match_index: int) -> None:
    """Record what a follower has confirmed (§5.3). If the follower lacks the newest commit index, send it."""
    node, old = step.node, step.node.progress[peer]
    if match_index < old.match_index or (match_index == old.match_index and old.state != "probe"):
        return
    committed = node.commit_index
    progress.record_progress(step, peer, match_index)
    if node.role is LEADER and peer in node.progress and node.commit_index == committed:
        remembered, now = member_of(step).peer(peer), node.progress[peer]
        if committed > remembered.sent_commit and remembered.sent_commit < now.next_index - 1:
            step.rules.replicate(step, peer, "advance_commit")


def back_off_window(step: Step, peer: str, reply: AppendEntriesReply) -> None:
    """Lower nextIndex after a refusal (§5.3).

    In the state "replicate", continue after the last confirmed entry. In the state "probe", continue after the last
    entry that might match the follower's log.
    """
    node, old = step.node, step.node.progress[peer]
    if old.state == "replicate":
        if reply.rejected_index > old.match_index:
            progress.retry_from(step, peer, old.match_index + 1)
    elif old.state == "probe" and reply.rejected_index == old.next_index - 1:
        hint = reply.conflict_index - 1
        if reply.conflict_term:
            hint = progress.last_up_to_term(node.log, min(hint, node.log.last_index), reply.conflict_term)
        progress.retry_from(step, peer, min(reply.rejected_index, hint + 1))


def replicate_snapshot(step: Step, peer: str, rule: str) -> None:
    """Send a snapshot of the applied state, if the node answered recently and no snapshot is on its way (§7)."""
    node = step.node
    if node.progress[peer].state == "snapshot" or not member_of(step).peer(peer).recently_active:
        return
    refresh_snapshot(step)
    snapshots.send_chunk(step, peer, 0)


def refresh_snapshot(step: Step, compact_to: int | None = None) -> None:
    """Take a snapshot of the applied state. If `compact_to` is given, also delete the entries up to that index."""
    node, index = step.node, step.node.last_applied
    kept = node.log.snapshot_index if compact_to is None else compact_to
    if compact_to is not None or node.snapshot is None or node.snapshot.index != index:
        term, kept_term = node.log.term_at(index) or 0, node.log.term_at(kept) or 0
        step.emit(SnapshotTaken(*step.stamp, "take_snapshot", index, term, node.config, kept, kept_term))


def handle_install_snapshot_reply(step: Step, peer: str, reply: InstallSnapshotReply) -> None:
    """Handle a follower's answer to a snapshot in the same way as an answer to an AppendEntries (§7)."""
    if step.node.role is LEADER and peer in step.node.progress:
        step.rules.record_progress(step, peer, reply.match_index)


def wait_for_disk(step: Step, to: str, message: Message, rule: str) -> None:
    """Send the message at once, because `World.send` decides which messages wait for the disk."""
    step.send(to, message, rule)
