"""Disks: how long an fsync takes, and what is left after a crash.

In a crash, a node can lose some or all of the entries that it wrote after its last fsync. The older entries survive,
unless the Crash command has `lose`. If a node loses such older entries, it notices the loss when it restarts.
"""

from __future__ import annotations

from raftlab.core.chance import Chance
from raftlab.core.configuration import config_at
from raftlab.core.events import NodeCrashed
from raftlab.core.log import UNKNOWN
from raftlab.core.model import Cluster, DiskModel, Node


def fsync_due_us(cluster: Cluster, node: Node, now_us: int, chance: Chance) -> int:
    """Return the time at which an fsync ends if the node starts it now."""
    model, disk = cluster.disk_model(node) or DiskModel(), node.disk
    assert disk is not None
    writes = max(1, node.log.last_index - disk.index)
    took_us = writes * model.write_us + model.fsync_us
    if model.jitter_us:
        took_us += chance.between(0, model.jitter_us, "fsync", node.name, node.fsyncs)
    return max(now_us, node.stalled_us) + took_us


def crash(node: Node, now_us: int, cause: int, chance: Chance, lose: int) -> NodeCrashed:
    """Return the event of a node's crash. The event says which entries, term and vote are still on the disk."""
    log = node.log
    last_index = _last_surviving_index(node, chance, loses_all_unsaved=lose > 0)
    torn = lose > 0 and last_index > log.snapshot_index
    if torn:
        last_index = max(log.snapshot_index, last_index - lose)
    term, vote = _saved_term_and_vote(node)
    if (term, vote) == (node.current_term, node.voted_for):
        term, vote = UNKNOWN, None  # The event names only what the crash changes.
    if last_index == log.last_index:
        return NodeCrashed(now_us, node.name, cause, None, UNKNOWN, term, vote)
    config, config_index = config_at(node, last_index) if node.config_index > last_index else (UNKNOWN, 0)
    return NodeCrashed(now_us, node.name, cause, None, last_index, term, vote, config, config_index, torn)


def _last_surviving_index(node: Node, chance: Chance, *, loses_all_unsaved: bool) -> int:
    """Choose how many of the entries after the last fsync survive a crash. Return the index of the last survivor."""
    log, disk = node.log, node.disk
    if disk is None:
        return log.last_index
    # A node writes a snapshot before it deletes entries. So the snapshot's entries are on the disk.
    saved = disk.index if node.snapshot is None else max(disk.index, node.snapshot.index)
    if loses_all_unsaved or log.last_index <= saved:
        return min(log.last_index, saved)
    index = chance.between(saved, log.last_index, "torn tail", node.name, node.crashes)  # not translated
    while index > saved and (log.term_at(index) or 0) > disk.term:
        # A node saves a term before the entries of this term. If the term isn't on disk, neither is the entry.
        index -= 1
    return index


def _saved_term_and_vote(node: Node) -> tuple[int, str | None]:
    """Return the term and the vote that are on a node's disk. A snapshot also saves its own term."""
    disk, snapshot = node.disk, node.snapshot
    if disk is None:
        return node.current_term, node.voted_for
    if snapshot is not None and snapshot.term > disk.term:
        return snapshot.term, node.voted_for if snapshot.term == node.current_term else None
    return disk.term, disk.vote
