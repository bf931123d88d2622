"""Find the beats about what the nodes keep on their disks."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.events.replication import appended_by
from raftlab.language import tr
from raftlab.scene.story.beat import Beat, Draft
from raftlab.scene.words import entry_name

if TYPE_CHECKING:
    from raftlab.scene.story.walk import Handlers, Walk


class Disks:
    """Creates beats when a node waits for its disk, finds its data damaged, or stores an entry twice."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self.handlers: Handlers = {
            e.MessageHeld: self.hold,
            e.DiskFoundTorn: self.refuse_to_start,
            e.EntryAppended: self.store_again,
            e.EntriesAppended: self.store_again,
        }

    def hold(self, event: e.MessageHeld) -> None:
        """Add a beat the first time that a node must save a client's entry before it can confirm it."""
        walk, name = self.walk, str(event.node)
        if walk.has("disk.wait") or not isinstance(event.message, m.AppendEntriesReply):
            return
        node = walk.cluster.nodes[name]
        for last in node.log.tail(1):  # The log can be empty.
            if last.kind == "normal" and last.index > node.durable_index:
                draft = Draft(
                    tr("{node} writes {what} to its disk before it answers.", node=name, what=entry_name(last)),
                    tr("If {node} crashes after the answer, the entry must still be on its disk.", node=name),
                )
                walk.note(Beat("disk.wait", *walk.now, node=name, draft=draft))

    def refuse_to_start(self, event: e.DiskFoundTorn) -> None:
        """Add a beat when a node doesn't start, because its disk is damaged."""
        draft = Draft(
            tr("{node} does not start. Its disk has lost data.", node=event.node),
            tr("{node} has lost entries that it had already saved. A commit can depend on them.", node=event.node),
        )
        self.walk.note(Beat("disk.torn", *self.walk.now, node=str(event.node), draft=draft))

    def store_again(self, event: e.EntryAppended | e.EntriesAppended) -> None:
        """Add a beat the first time that a wrong rule makes a follower store an entry that is in its snapshot."""
        walk, name = self.walk, str(event.node)
        if "append-compacted-again" not in walk.cluster.off or event.cause is None:
            return
        arrival = walk.timeline.event(event.cause)
        message = arrival.message if isinstance(arrival, e.MessageReceived) else None
        sent = message.entries[0] if isinstance(message, m.AppendEntries) and message.entries else None
        if sent and sent.index <= walk.cluster.nodes[name].log.snapshot_index:
            text = tr("{node} stores {what} again, now as entry {index}.")
            because = tr("That is a mistake: the node's snapshot already has this entry, at index {first_index}.")
            text = text.format(node=name, what=entry_name(sent), index=appended_by(event)[0].index)
            draft = Draft(text, because.format(first_index=sent.index))
            walk.note_once(Beat("log.again", *walk.now, node=name, draft=draft))
