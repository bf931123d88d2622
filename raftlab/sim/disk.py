"""Disks: how long an fsync takes, and what is left after a crash.

In a crash, a node can lose some or all of the entries that it wrote after its last fsync. The older entries survive,
unless the Crash command has `lose`. If a node loses such older entries, it notices the loss when it restarts.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.events import NodeCrashed
from raftlab.core.log import UNKNOWN
from raftlab.core.model import DiskModel
from raftlab.engine.configuration import config_at

if TYPE_CHECKING:
    from raftlab.core.chance import Chance
    from raftlab.core.model import Cluster, Node


def fsync_due_us(cluster: Cluster, node: Node, now_us: int, chance: Chance) -> int:
    """Return the time at which an fsync ends if the node starts it now."""
    model, held = cluster.disk_model(node) or DiskModel(), node.disk
    assert held is not None
    writes = max(1, node.log.last_index - held.index)
    took_us = writes * model.write_us + model.fsync_us
    if model.jitter_us:
        took_us += chance.between(0, model.jitter_us, "fsync", node.name, node.fsyncs)
    return max(now_us, node.stalled_us) + took_us


def crash(cluster: Cluster, node: Node, now_us: int, cause: int, chance: Chance, lose: int) -> NodeCrashed:
    """Return the event of a node's crash. The event says which entries, term and vote are still on the disk."""
    log, held = node.log, node.disk
    last = log.last_index
    term, vote = UNKNOWN, None
    if held is not None:
        # A node writes a snapshot before it deletes entries. So the snapshot's entries and term are on the disk.
        sure = held.index if node.snapshot is None else max(held.index, node.snapshot.index)
        if lose:
            last = min(last, sure)  # The node loses all unsaved entries, and also `lose` saved entries.
        elif last > sure:
            last = chance.between(sure, last, "torn tail", node.name, node.crashes)  # not translated
            while last > sure and (log.term_at(last) or 0) > held.term:
                # A node saves a term before the entries of this term. If the term isn't on disk, neither is the entry.
                last -= 1
        saved = (held.term, held.vote)
        if node.snapshot is not None and node.snapshot.term > held.term:
            saved = (node.snapshot.term, node.voted_for if node.snapshot.term == node.current_term else None)
        if saved != (node.current_term, node.voted_for):
            term, vote = saved
    torn = lose > 0 and last > log.snapshot_index
    if torn:
        last = max(log.snapshot_index, last - lose)
    if last == log.last_index:
        return NodeCrashed(now_us, node.name, cause, None, UNKNOWN, term, vote)
    config, config_index = UNKNOWN, 0
    if node.config_index > last:
        config, config_index = config_at(node, last)
    return NodeCrashed(now_us, node.name, cause, None, last, term, vote, config, config_index, torn)
