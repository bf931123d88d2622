"""Find the beats about what the nodes keep on their disks."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.scene.words import entry_name

if TYPE_CHECKING:
    from raftlab.core.log import Entry
    from raftlab.scene.story.walk import Walk


class Disks:
    """Creates beats when a node waits for its disk, finds its data damaged, or stores an entry twice."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self.handlers: dict[type[e.Event], Any] = {
            e.MessageHeld: self.hold,
            e.EntryAppended: lambda event: self.store_again(event, event.entry),
            e.EntriesAppended: lambda event: self.store_again(event, event.entries[0]),
            e.DiskFoundTorn: lambda event: walk.note("disk.torn", node=event.node),
        }

    def store_again(self, event: e.Event, entry: Entry) -> None:
        """Add a beat if a disabled rule makes a follower store an entry that is already in its snapshot."""
        if "append-compacted-again" not in self.walk.cluster.off or event.cause is None:
            return
        arrival = self.walk.timeline.event(event.cause)
        message = arrival.message if isinstance(arrival, e.MessageReceived) else None
        snapshot_index = self.walk.cluster.nodes[str(event.node)].log.snapshot_index
        if isinstance(message, m.AppendEntries) and message.entries and message.entries[0].index <= snapshot_index:
            first = message.entries[0]
            self.walk.once(
                "log.again", node=event.node, what=entry_name(first), index=entry.index, first_index=first.index
            )

    def hold(self, event: e.MessageHeld) -> None:
        """Add a beat the first time that a node must save an entry before it can confirm it."""
        node = self.walk.cluster.nodes[event.node]
        last = node.log.tail(1)
        is_answer = isinstance(event.message, m.AppendEntriesReply)
        if is_answer and last and last[0].kind == "normal" and last[0].index > node.durable_index:
            self.walk.once("disk.wait", node=event.node, what=entry_name(last[0]))
