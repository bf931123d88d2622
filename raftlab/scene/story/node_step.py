"""Describe one step of a node, for the stories that tell a run step by step."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, TypeVar

from raftlab.core import events as e
from raftlab.core.model import LEADER
from raftlab.scene.story.beat import Beat
from raftlab.scene.words import tight

if TYPE_CHECKING:
    from raftlab.core.log import Entry
    from raftlab.trace import Timeline

Kind = TypeVar("Kind", bound=e.Event)


class NodeStep:
    """The events of one step of a node. `before` and `after` are the node's states before and after the step."""

    def __init__(self, timeline: Timeline, start: int, stop: int) -> None:
        self.timeline, self.start, self.last = timeline, start, stop - 1
        self.events = timeline.events(start, stop)
        self.at_us = self.events[0].at_us
        self.name = next((event.node for event in self.events if event.node), "")
        self.before = timeline.state(start - 1).nodes[self.name]
        self.after = timeline.state(self.last).nodes[self.name]

    def all(self, kind: type[Kind]) -> list[Kind]:
        """Return the events of one kind."""
        return [event for event in self.events if isinstance(event, kind)]

    def leads_on(self) -> bool:
        """Return whether a leader takes a higher term and stays the leader. Only a broken rule allows this."""
        return self.before.role is self.after.role is LEADER and self.after.current_term > self.before.current_term

    def steps_down(self) -> bool:
        """Return whether a leader takes a higher term, and stops leading."""
        has_stopped = self.before.role is LEADER and self.after.role is not LEADER
        return has_stopped and self.after.current_term > self.before.current_term

    def loses_messages_to(self) -> list[str]:
        """Return the nodes that get none of their messages from this step. Ignore a new leader's first messages."""
        sent = [] if self.all(e.BecameLeader) else self.all(e.MessageSent)
        return sorted({it.to for it in sent} - {it.to for it in sent if it.fate == "deliver"})

    def new_entries(self) -> list[Entry]:
        """Return the entries that the node stores."""
        several = [entry for event in self.all(e.EntriesAppended) for entry in event.entries]
        return several + [event.entry for event in self.all(e.EntryAppended)]

    def beat(self, sentence: str, *notes: str, kind: str = "found", **facts: Any) -> Beat:
        """Return a beat about this step. Later, `found.beats` builds its reason from the `notes`."""
        beat = Beat(kind, self.last, self.at_us, tight(sentence), weight=99, **facts)
        beat.node, beat.action_start, beat.notes = self.name, self.start, list(notes)
        return beat
