"""Describe one step of a node, for the stories that tell a run step by step."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec import Struct

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.events.replication import appended_by
from raftlab.core.model import LEADER
from raftlab.core.quorum import counted_voters
from raftlab.language import tr
from raftlab.scene.kinds import ALWAYS
from raftlab.scene.story.beat_families import ElectionResult, SearchedStep
from raftlab.scene.words import tight

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.log import Entry
    from raftlab.scene.story.beat import Beat
    from raftlab.trace import Timeline


class NodeStep:
    """The events of one step of a node. `before` and `after` are the node's states before and after the step."""

    def __init__(self, timeline: Timeline, start: int, stop: int) -> None:
        self.timeline, self.start, self.last = timeline, start, stop - 1
        self.events = timeline.events(start, stop)
        self.at_us = self.events[0].at_us
        self.name = next((event.node for event in self.events if event.node), "")
        self.before = timeline.state(start - 1).nodes[self.name]
        self.after = timeline.state(self.last).nodes[self.name]

    @property
    def message(self) -> m.Message | None:
        """Return the message with which the step begins, or None if it has another cause."""
        first = self.events[0]
        return first.message if isinstance(first, e.MessageReceived) else None

    def all[E: e.Event](self, kind: type[E]) -> list[E]:
        """Return the events of one kind."""
        return [event for event in self.events if isinstance(event, kind)]

    def stays_leader(self) -> bool:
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
        return [entry for event in self.events for entry in appended_by(event)]


class StepDraft(Struct):
    """A future beat about a step. Later steps can extend it. At the end, its notes become the reason of the beat."""

    step: NodeStep
    sentence: str
    notes: list[str] = []
    kind: str = "found"
    arrival_positions: list[int] = []  # The beat shows the messages that arrive at these positions.
    sends_messages: bool = False  # The beat also shows how the messages of this step arrive, if they arrive next.
    missing_message_notes: Sequence[str] = ()  # The reason gets these sentences if it has room.
    misses_leader: bool = False  # A message to a leader is lost.
    client_words: str = ""
    is_commit: bool = False  # A leader commits entries.
    stores_later: bool = False  # The next beat shows the new leader's empty entry.
    end: int | None = None  # The beat ends at this position. With None, it ends with the step.

    @property
    def position(self) -> int:
        """Return the position of the beat's last event."""
        return self.step.last if self.end is None else self.end

    def beat(self, reason: str) -> Beat:
        """Return the finished beat."""
        step, at_us = self.step, self.step.timeline.time_of(self.position)
        beat: Beat
        if self.kind == "elect.win":
            beat = ElectionResult(
                self.kind, self.position, at_us, term=step.after.current_term, voters=counted_voters(step.after),
                stores_later=self.stores_later,
            )  # fmt: skip
            beat.wording.without_term = tr("{node} becomes the leader.", node=step.name)
        else:
            beat = SearchedStep(
                self.kind, self.position, at_us, arrival_positions=self.arrival_positions, is_commit=self.is_commit
            )
        beat.sentence, beat.reason, beat.weight = tight(self.sentence), reason, ALWAYS
        beat.node, beat.action_start, beat.look.client_words = step.name, step.start, self.client_words
        return beat
