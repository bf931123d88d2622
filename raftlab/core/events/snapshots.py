"""Snapshots and compaction (section 7)."""

from __future__ import annotations

from raftlab.core.events.base import MAJOR, NORMAL, Event
from raftlab.core.log import UNKNOWN
from raftlab.core.model import Cluster, Config, Disk, Receiving, Snapshot


class SnapshotTaken(Event, frozen=True, gc=False):
    """A node saves its state machine as a snapshot and deletes old entries from its log (section 7).

    The node deletes entries only up to `compacted_index`. So a follower that is a little behind needs no snapshot. If
    `compacted_index` is UNKNOWN, the node deletes the entries up to `index`.

    A recording shows that a snapshot changes, but not whether the node takes, installs or loses it. Only there,
    `old_index` has the index of the previous snapshot, or 0. With `replaces_log`, no old entry stays in the log.
    """

    weight = NORMAL
    section = "7"
    default_rule = "take_snapshot"

    index: int
    term: int = UNKNOWN
    config: Config = UNKNOWN
    compacted_index: int = UNKNOWN
    compacted_term: int = UNKNOWN
    old_index: int = UNKNOWN
    replaces_log: bool = False

    def rule_id(self) -> str:
        """Return "" for a recording, because it doesn't show which rule has changed the snapshot."""
        return self.rule or (self.default_rule if self.old_index is UNKNOWN else "")

    def goes_back(self) -> bool:
        """Return whether the previous snapshot had more entries."""
        return self.old_index is not UNKNOWN and self.index < self.old_index

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        if self.replaces_log:
            node.log.observe_end(self.index, self.term)
        if self.config is not UNKNOWN:
            node.snapshot = Snapshot(self.index, self.term, self.config, node.machine.copy())
        if self.compacted_index is UNKNOWN:
            node.log.compact(self.index, self.term)
        elif self.compacted_index > node.log.snapshot_index:
            node.log.compact(self.compacted_index, self.compacted_term)


class SnapshotChunkStored(Event, frozen=True, gc=False):
    """A follower stores a piece of the leader's snapshot.

    The first piece (offset 0) replaces the pieces that the follower has received so far (Figure 13).
    """

    section = "7"
    default_rule = "install_snapshot"

    index: int
    term: int
    offset: int
    data: str

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        before = "" if node.receiving is None or self.offset == 0 else node.receiving.text
        node.receiving = Receiving(self.index, self.term, before + self.data)


class SnapshotInstalled(Event, frozen=True, gc=False):
    """A follower installs the leader's snapshot (section 7).

    `machine` is the snapshot's state machine as text, or UNKNOWN if a log file doesn't give it.

    If the follower's log differs from the snapshot, the follower also deletes its entries after `index` (Figure 13).
    `deleted_up_to` is the index of the last such entry, or 0 if there is none.
    """

    weight = MAJOR
    section = "7"
    default_rule = "install_snapshot"

    index: int
    term: int = UNKNOWN
    config: Config = UNKNOWN
    machine: str = UNKNOWN
    deleted_up_to: int = 0

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.log.compact(self.index, self.term)
        node.commit_index = node.last_applied = self.index
        node.receiving = None
        if self.machine is not UNKNOWN:
            node.machine.install(self.machine)
        if self.config is not UNKNOWN:
            node.config, node.config_index = self.config, 0
            node.snapshot = Snapshot(self.index, self.term, self.config, node.machine.copy())
        if node.disk is not None:
            # A node writes a snapshot to disk before using it. So all entries up to `index` are on disk.
            disk = node.disk.without(node.log.last_index + 1)
            node.disk = Disk(disk.term, disk.vote, max(disk.index, self.index), disk.pending)
