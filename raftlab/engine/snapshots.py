"""Snapshots and compaction (§7).

Each node decides by itself when to replace its applied entries with a snapshot of its state machine. Sometimes a
follower needs entries that the leader has deleted. Then the leader sends its snapshot, whole or in chunks.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.events import ConfigChanged, SnapshotChunkStored, SnapshotInstalled, SnapshotTaken
from raftlab.core.messages import AppendEntries, InstallSnapshot, InstallSnapshotReply
from raftlab.core.model import LEADER
from raftlab.engine.configuration import config_at
from raftlab.engine.progress import set_progress

if TYPE_CHECKING:
    from raftlab.engine.step import Step


def take_snapshot(step: Step) -> None:
    """Save the state machine and delete the applied entries, except the last `catch_up_entries` (§7)."""
    node = step.node
    index = node.last_applied
    done = node.log.snapshot_index if node.snapshot is None else node.snapshot.index
    config, _ = config_at(node, index)
    if index <= done or not config.voters:  # A new node knows no voters until it applies a configuration.
        return
    keep_from = max(node.log.snapshot_index, index - step.cluster.parameters.catch_up_entries)
    terms = (node.log.term_at(index) or 0, node.log.term_at(keep_from) or 0)
    step.emit(SnapshotTaken(*step.stamp, "take_snapshot", index, terms[0], config, keep_from, terms[1]))


def snapshot_if_due(step: Step) -> None:
    """Take a snapshot if the node has applied `snapshot_count` entries since the last snapshot (§7)."""
    node, count = step.node, step.cluster.parameters.snapshot_count
    done = node.log.snapshot_index if node.snapshot is None else node.snapshot.index
    if count and node.last_applied - done >= count:
        step.rules.take_snapshot(step)


def replicate_snapshot(step: Step, peer: str, rule: str) -> None:
    """Start sending the snapshot to a node (§7). While the snapshot is on its way, send at most a heartbeat."""
    node = step.node
    progress = node.progress[peer]
    if progress.state != "snapshot":
        send_chunk(step, peer, 0)
    elif rule == "send_heartbeat":
        # The follower always accepts this heartbeat. If it answers the heartbeat but not the chunk, the chunk was lost.
        before = progress.match_index if node.log.term_at(progress.match_index) is not None else 0
        term = node.log.term_at(before) or 0 if before else 0
        beat = AppendEntries(node.current_term, before, term, (), node.commit_index, step.clock_us)
        step.send(peer, beat, "send_heartbeat")


def send_chunk(step: Step, peer: str, offset: int) -> None:
    """Send one chunk of the snapshot's text, starting at the character `offset` (§7, Figure 13)."""
    node = step.node
    snapshot = node.snapshot
    assert snapshot is not None, f"{node.name} has deleted entries without a snapshot"
    text = snapshot.machine.dump()
    size = step.cluster.parameters.snapshot_chunk or len(text)
    data = text[offset : offset + size]
    done = offset + len(data) >= len(text)
    match = node.progress[peer].match_index
    clock_us = step.clock_us
    # While the leader sends a snapshot, two fields of Progress have a special meaning.
    # `sent_index` is the offset of the last chunk, and `inflight` has the time at which that chunk was sent.
    state = (match, snapshot.index + 1, offset, "snapshot", (clock_us,), snapshot.index)
    step.because(set_progress(step, "send_snapshot", peer, *state))
    config = snapshot.config if done else None
    message = InstallSnapshot(
        node.current_term, snapshot.index, snapshot.term, offset, data, done, config, clock_us
    )  # fmt: skip
    step.send(peer, message, "send_snapshot")


def resume_snapshot(step: Step, peer: str) -> None:
    """Send the latest chunk again if it seems lost: the follower has answered only a later heartbeat (§7)."""
    node = step.node
    progress = node.progress[peer]
    if node.acked.get(peer, 0) > progress.inflight[0]:
        same = node.snapshot is not None and node.snapshot.index == progress.pending_snapshot
        send_chunk(step, peer, progress.sent_index if same else 0)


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
    ours = receiving is not None and (receiving.index, receiving.term) == (index, term)
    held = receiving.text if ours and receiving is not None else ""
    if message.offset != len(held):
        if message.offset != 0:
            answer(step, leader, 0, len(held), message.clock_us)  # A chunk is missing, or came twice.
            return
        held = ""
    if message.done:
        rules.install_snapshot(step, message, held + message.data)
        answer(step, leader, index, 0, message.clock_us)
    else:
        chunk = SnapshotChunkStored(*step.stamp, "install_snapshot", index, term, message.offset, message.data)
        step.because(step.emit(chunk))
        answer(step, leader, 0, len(held) + len(message.data), message.clock_us)


def answer(step: Step, leader: str, match: int, stored: int, clock_us: int) -> None:
    """Answer an InstallSnapshot with the match index, or with the number of characters stored so far (§7)."""
    step.promise(leader, InstallSnapshotReply(step.node.current_term, match, stored, clock_us), "install_snapshot")


def install_snapshot(step: Step, message: InstallSnapshot, text: str) -> None:
    """Replace the log up to the snapshot's last entry (§7). If the log has this entry, keep the entries after it."""
    node = step.node
    config = message.config or node.config
    index, term = message.last_index, message.last_term
    differs = node.log.last_index > index and node.log.term_at(index) not in (term, None)
    deleted_up_to = node.log.last_index if differs else 0
    installed = SnapshotInstalled(*step.stamp, "install_snapshot", index, term, config, text, deleted_up_to)
    step.because(step.emit(installed))
    config, index = config_at(node, node.log.last_index)
    counts = step.cluster.parameters.config_on == "append"
    if index and counts and (config, index) != (node.config, node.config_index):
        step.emit(ConfigChanged(*step.stamp, "see_config", config, index))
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
        step.because(set_progress(step, "record_progress", peer, match, match + 1, match, "probe"))
        if match > node.commit_index:
            step.rules.advance_commit(step)
        step.rules.count_round(step, peer)
        if node.transfer_to == peer and match == node.log.last_index:
            step.rules.let_take_over(step, peer)
        if node.role is LEADER and peer in node.progress:
            step.rules.replicate(step, peer, "record_progress")
    elif reply.clock_us >= progress.inflight[0]:
        same = node.snapshot is not None and node.snapshot.index == progress.pending_snapshot
        send_chunk(step, peer, reply.stored if same else 0)
