"""Find the beats about snapshots."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.log import UNKNOWN
from raftlab.language import tr
from raftlab.scene.reach import runs
from raftlab.scene.story.beat import Draft
from raftlab.scene.story.beat_families import EntryBeat, SnapshotCopy

if TYPE_CHECKING:
    from raftlab.scene.story.walk import Handlers, Walk


class Snapshots:
    """Creates beats when a node takes, sends or installs a snapshot."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self.handlers: Handlers = {
            e.SnapshotTaken: self.take,
            e.MessageSent: self.send,
            e.SnapshotInstalled: self.install,
        }

    def take(self, event: e.SnapshotTaken) -> None:
        """Add a beat for the first snapshot that replaces entries in a log."""
        name, index = str(event.node), event.index if event.compacted_index is UNKNOWN else event.compacted_index
        if not index or event.goes_back():  # The snapshot replaces no entry.
            return
        draft = Draft(
            tr("{node} replaces entries 1 to {index} with a snapshot.", node=name, index=index),
            tr("The snapshot has the result of these entries, so the log no longer needs them."),
        )
        if index == 1:
            draft = Draft(tr("{node} replaces entry 1 with a snapshot.", node=name))
        self.walk.note_once(EntryBeat("snap.take", *self.walk.now, node=name, index=index, draft=draft))

    def send(self, event: e.MessageSent) -> None:
        """Add a beat if the message is the situation's first snapshot for a running node."""
        walk, message, target = self.walk, event.message, event.to
        if isinstance(message, m.InstallSnapshot) and runs(walk.cluster, target):
            name = str(event.node)
            text = tr("{node} sends {target} a snapshot.", node=name, target=target)
            because = tr("{node}'s snapshot has replaced entries that {target} hasn't confirmed.")
            draft = Draft(text, because.format(node=name, target=target))
            beat = SnapshotCopy("snap.send", *walk.now, node=name, index=message.last_index, target=target, draft=draft)
            walk.note_once_per_situation(beat, target)

    def install(self, event: e.SnapshotInstalled) -> None:
        """Add a beat when a follower installs a snapshot."""
        timeline, name, index = self.walk.timeline, str(event.node), event.index
        because = "" if index == 1 else tr("The snapshot has the result of entries 1 to {index}.", index=index)
        arrival = timeline.event(timeline.step_start(self.walk.position))
        is_simulation = timeline.header.is_simulation  # Log files can't prove that the sender has stopped before.
        if is_simulation and isinstance(arrival, e.MessageReceived) and not runs(self.walk.cluster, arrival.sender):
            because = tr("{node} isn't running, but its snapshot was already on its way.", node=arrival.sender)
        if is_simulation and self._drops_config(event):
            because = tr("{node} deletes its uncommitted list of voters, and uses the snapshot's list.", node=name)
        draft = Draft(tr("{node} installs the snapshot.", node=name), because)
        self.walk.note(EntryBeat("snap.have", *self.walk.now, node=name, index=index, draft=draft))

    def _drops_config(self, event: e.SnapshotInstalled) -> bool:
        """Return whether a snapshot replaces the node's list of voters, which was never committed."""
        node = self.walk.timeline.state(self.walk.position - 1).nodes[str(event.node)]
        index = node.config_index
        is_replaced = node.commit_index < index <= max(event.index, event.deleted_up_to)
        return is_replaced and not self.walk.commits.has(index, node.log.term_at(index) or 0)
