"""The events of a node's disk. A node must save its state before it answers a message (Figure 2)."""

from __future__ import annotations

from msgspec.structs import replace

from raftlab.core.events.base import MAJOR, NOISE, NORMAL, Event
from raftlab.core.log import UNKNOWN
from raftlab.core.messages import AnyMessage
from raftlab.core.model import Cluster, Disk, DiskModel, Fsync, Held


class FsyncStarted(Event, frozen=True, gc=False):
    """A node starts an fsync, which saves the term, the vote and the entries up to the index `up_to`.

    If the node writes more data during this fsync, the next fsync saves all that data together (group commit).
    """

    weight = NOISE
    default_rule = "persist"

    due_us: int
    up_to: int
    term: int = UNKNOWN
    vote: str | None = None

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        pending = Fsync(self.due_us, cluster.position, self.up_to, self.term, self.vote)
        disk = node.disk or Disk()
        node.disk = Disk(disk.term, disk.vote, disk.index, pending)
        node.fsyncs += 1


class FsyncDone(Event, frozen=True, gc=False):
    """An fsync ends. All data that the node wrote before the fsync began is on disk now."""

    weight = NOISE
    default_rule = "persist"
    starts_step = True

    up_to: int
    term: int = UNKNOWN
    vote: str | None = None

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        # If the node installed a snapshot during the fsync, more entries than `up_to` can be on disk.
        durable = self.up_to if node.disk is None else max(self.up_to, node.disk.index)
        node.disk = Disk(self.term, self.vote, durable)


class DiskFoundTorn(Event, frozen=True, gc=False):
    """A node does not start, because its disk lost data that an fsync had saved.

    The lost data can include a vote or confirmed entries. With such a disk, etcd stops with a CRC error.
    """

    weight = MAJOR


class MessageHeld(Event, frozen=True, gc=False):
    """A node delays a message until its term, its vote and its log are on disk.

    If `next` is set, the running fsync is not enough, so the message waits for the next fsync.
    """

    weight = NOISE
    default_rule = "persist"

    to: str
    message: AnyMessage
    next: bool = False

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.held = (*node.held, Held(self.to, self.message, self.rule or "", self.next))


class HeldReleased(Event, frozen=True, gc=False):
    """A node sends the messages that waited for the finished fsync. Other messages wait for the next fsync."""

    weight = NOISE
    default_rule = "persist"

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.held = tuple(Held(it.to, it.message, it.rule, False) for it in node.held if it.next)


class DiskChanged(Event, frozen=True, gc=False):
    """A node's disk changes its speed, or hangs until the time `stalled_us`."""

    weight = NORMAL

    model: DiskModel | None = None
    stalled_us: int = 0

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        if self.model is not None:
            node.disk_model = self.model
        disk = node.disk
        if self.stalled_us < node.stalled_us and disk is not None and disk.pending is not None:
            # The disk works again earlier than planned. From then on, the waiting fsync needs at most its normal time.
            model = cluster.disk_model(node) or DiskModel()
            longest_us = max(1, disk.pending.up_to - disk.index) * model.write_us + model.fsync_us + model.jitter_us
            due_us = min(disk.pending.due_us, max(self.at_us, self.stalled_us) + longest_us)
            node.disk = replace(disk, pending=replace(disk.pending, due_us=due_us))
        node.stalled_us = self.stalled_us
        cluster.add_disk_if_slow(node)
