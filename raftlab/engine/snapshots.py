"""Snapshots and compaction (§7).

Each node decides by itself when to replace its applied entries with a snapshot of its state machine. Sometimes a
follower needs entries that the leader has deleted. Then the leader sends its snapshot, whole or in chunks.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.configuration import config_at
from raftlab.core.events import ConfigChanged, SnapshotChunkStored, SnapshotInstalled, SnapshotTaken
from raftlab.core.messages import AppendEntries, InstallSnapshot, InstallSnapshotReply
from raftlab.core.model import LEADER, Progress
from raftlab.engine.progress import set_progress, use_match_index

if TYPE_CHECKING:
    from raftlab.engine.step import Step


def take_snapshot(step: Step) -> None:
    """Save the state machine and delete the applied entries, except the last `catch_up_entries` (§7)."""
    node = step.node
    index = node.last_applied
    config, _ = config_at(node, index)
    # A new node knows no voters until it applies a configuration.
    if index <= node.newest_snapshot_index or not config.voters:
        return
    last_deleted = max(node.log.snapshot_index, index - step.cluster.parameters.catch_up_entries)
    term, last_deleted_term = node.log.term_at(index) or 0, node.log.term_at(last_deleted) or 0
    step.emit(SnapshotTaken(*step.stamp, "take_snapshot", index, term, config, last_deleted, last_deleted_term))


def snapshot_if_due(step: Step) -> None:
    """Take a snapshot if the node has applied `snapshot_count` entries since the last snapshot (§7)."""
    node, count = step.node, step.cluster.parameters.snapshot_count
    if count and node.last_applied - node.newest_snapshot_index >= count:
        step.rules.take_snapshot(step)


def replicate_snapshot(step: Step, peer: str, rule: str) -> None:
    """Start sending the snapshot to a node (§7). While the snapshot is on its way, send at most a heartbeat."""
    node = step.node
    progress = node.progress[peer]
    if progress.state != "snapshot":
        send_chunk(step, peer, 0)
    elif rule == "send_heartbeat":
        # The follower always accepts this heartbeat. If it answers the heartbeat but not the chunk, the chunk was lost.
        prev_log_index, prev_log_term = progress.match_index, node.log.term_at(progress.match_index)
        if prev_log_term is None:  # The leader has deleted this entry. Every log matches at index 0.
            prev_log_index = prev_log_term = 0
        heartbeat = AppendEntries(
            node.current_term, prev_log_index, prev_log_term, (), node.commit_index, step.clock_us
        )
        step.send(peer, heartbeat, "send_heartbeat")


def send_chunk(step: Step, peer: str, offset: int) -> None:
    """Send one chunk of the snapshot's text, starting at the character `offset` (§7, Figure 13)."""
    node = step.node
    snapshot = node.snapshot
    assert snapshot is not None, f"{node.name} has deleted entries without a snapshot"
    text = snapshot.machine.dump()
    size = step.cluster.parameters.snapshot_chunk or len(text)
    data = text[offset : offset + size]
    done = offset + len(data) >= len(text)
    clock_us = step.clock_us
    progress = Progress.of_chunk(node.progress[peer].match_index, snapshot.index, offset, clock_us)
    step.because(set_progress(step, "send_snapshot", peer, progress))
    config = snapshot.config if done else None
    message = InstallSnapshot(node.current_term, snapshot.index, snapshot.term, offset, data, done, config, clock_us)
    step.send(peer, message, "send_snapshot")


def resume_snapshot(step: Step, peer: str) -> None:
    """Send the latest chunk again if it seems lost: the follower has answered only a later heartbeat (§7)."""
    node = step.node
    progress = node.progress[peer]
    if node.acked.get(peer, 0) > progress.chunk_sent_us:
        _continue_snapshot(step, peer, progress.chunk_offset)


def _continue_snapshot(step: Step, peer: str, offset: int) -> None:
    """Send the chunk at `offset`. If the leader has taken a new snapshot since the last chunk, start again."""
    is_same_snapshot = step.node.newest_snapshot_index == step.node.progress[peer].pending_snapshot
    send_chunk(step, peer, offset if is_same_snapshot else 0)


def handle_install_snapshot(step: Step, leader: str, message: InstallSnapshot) -> None:
    """Store a chunk, and install the snapshot after the last chunk (§7).

    Skip the snapshot if this node's commit index has already reached the snapshot's last entry.
    """
    node, rules = step.node, step.rules
    if node.role is LEADER:
        return
    rules.hear_leader(step, leader)
    index, term = message.last_index, message.last_term
    if index <= node.commit_index:
        answer(step, leader, node.commit_index, 0, message.clock_us)
        return
    receiving = node.receiving
    stored = ""  # The first chunk always begins a new text.
    if message.offset and receiving is not None and (receiving.index, receiving.term) == (index, term):
        stored = receiving.text
    if message.offset != len(stored):
        answer(step, leader, 0, len(stored), message.clock_us)  # A chunk is missing, or came twice.
    elif message.done:
        rules.install_snapshot(step, message, stored + message.data)
        answer(step, leader, index, 0, message.clock_us)
    else:
        chunk = SnapshotChunkStored(*step.stamp, "install_snapshot", index, term, message.offset, message.data)
        step.because(step.emit(chunk))
        answer(step, leader, 0, len(stored) + len(message.data), message.clock_us)


def answer(step: Step, leader: str, match: int, stored: int, clock_us: int) -> None:
    """Answer an InstallSnapshot with the match index, or with the number of characters stored so far (§7)."""
    step.send_when_saved(
        leader, InstallSnapshotReply(step.node.current_term, match, stored, clock_us), "install_snapshot"
    )


def install_snapshot(step: Step, message: InstallSnapshot, text: str) -> None:
    """Replace the log up to the snapshot's last entry (§7). If the log has this entry, keep the entries after it."""
    node = step.node
    index, term = message.last_index, message.last_term
    config = message.config or node.config
    differs = node.log.last_index > index and node.log.term_at(index) not in (term, None)
    deleted_up_to = node.log.last_index if differs else 0
    installed = SnapshotInstalled(*step.stamp, "install_snapshot", index, term, config, text, deleted_up_to)
    step.because(step.emit(installed))
    # The node now uses the snapshot's configuration. But the entries after the snapshot can have a newer one.
    newest, newest_index = config_at(node, node.log.last_index)
    if newest_index and step.cluster.parameters.config_on == "append":
        step.emit(ConfigChanged(*step.stamp, "see_config", newest, newest_index))
    if node.reads:
        step.rules.answer_reads(step)


def handle_install_snapshot_reply(step: Step, peer: str, reply: InstallSnapshotReply) -> None:
    """Handle the answer to a snapshot chunk (§7). Send the next chunk, or the entries after the snapshot."""
    node = step.node
    if node.role is not LEADER or peer not in node.progress:
        return
    if reply.clock_us or step.cluster.parameters.check_quorum:
        step.rules.confirm_lead(step, peer, reply.clock_us)
    progress = node.progress[peer]
    if progress.state != "snapshot":
        return
    if reply.match_index >= node.log.snapshot_index and reply.match_index > 0:
        match = max(reply.match_index, progress.match_index)
        step.because(set_progress(step, "record_progress", peer, Progress(match, match + 1, match, "probe")))
        use_match_index(step, peer, match)
        if node.role is LEADER and peer in node.progress:
            step.rules.replicate(step, peer, "record_progress")
    elif reply.clock_us >= progress.chunk_sent_us:
        _continue_snapshot(step, peer, reply.stored)
