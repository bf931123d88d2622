"""Track which term, vote and entries each node has saved on disk (Figure 2)."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from raftlab.core.events import ClusterCreated, DiskChanged, FsyncDone, FsyncStarted, ParameterSet
    from raftlab.core.invariants.mirror import Mirror, Mirrors


class Disks:
    """Tracks what each node has on disk. A disk without delays saves all data at once."""

    def __init__(self, nodes: Mirrors) -> None:
        self._nodes = nodes
        self._delays_us: dict[str, int] = {}
        self._stalled: set[str] = set()

    def created(self, event: ClusterCreated) -> None:
        """Read the disk settings. At the start, each node's whole state is on its disk."""
        for name in _DELAYS:
            self._delays_us[name] = getattr(event.parameters, name)
        for name, model in event.disks.items():
            self._nodes[name].disk_model = model
        for name in event.nodes:
            self.node_started(self._nodes[name])

    def parameter_set(self, event: ParameterSet) -> None:
        """Update the disks if a parameter changes their delays."""
        if event.name in _DELAYS:
            self._delays_us[event.name] = int(event.value)
            for mirror in self._nodes.values():
                self._use_new_speed(mirror)

    def changed(self, event: DiskChanged) -> None:
        """Record that a node's disk has a new speed or hangs."""
        mirror = self._nodes[event.node]
        if event.model is not None:
            mirror.disk_model = event.model
        if event.stalled_us:
            self._stalled.add(mirror.name)
        self._use_new_speed(mirror)

    def node_started(self, mirror: Mirror) -> None:
        """Record that the term, the vote and the whole log of a starting node are on disk."""
        mirror.durable = mirror.last if self._takes_time(mirror) else None
        mirror.syncing = 0
        mirror.saved = (mirror.term, mirror.votes.get(mirror.term))
        mirror.torn = None

    def fsync_started(self, event: FsyncStarted) -> None:
        """Record the last index that this fsync will save."""
        mirror = self._nodes[event.node]
        mirror.syncing = min(event.up_to, mirror.last)

    def fsync_done(self, event: FsyncDone) -> None:
        """Record that the data of this fsync is on disk. Leave out entries that the node deleted during the fsync."""
        mirror = self._nodes[event.node]
        if mirror.durable is not None:
            mirror.durable = max(mirror.durable, min(event.up_to, mirror.syncing))
        mirror.saved = (event.term, event.vote)

    def _use_new_speed(self, mirror: Mirror) -> None:
        """Stop or start tracking a disk. A disk that gets delays only now has saved everything so far."""
        if not self._takes_time(mirror):
            mirror.durable = None
        elif mirror.durable is None:
            mirror.durable = mirror.last
            mirror.saved = (mirror.term, mirror.votes.get(mirror.term))

    def _takes_time(self, mirror: Mirror) -> bool:
        return mirror.disk_model is not None or mirror.name in self._stalled or any(self._delays_us.values())


_DELAYS = ("disk_write_us", "disk_fsync_us", "disk_fsync_jitter_us")
