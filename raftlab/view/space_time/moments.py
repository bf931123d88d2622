"""Group events into moments. A moment is all that one node does at one instant, and the diagram draws it as one dot.

A node can receive a message, raise its term, vote and answer, all at the same time. That is one dot in the diagram, not
four. The events of a moment follow each other directly in the trace. Positions count from 0.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from msgspec import Struct

from raftlab.core import events as e

_NOT_ON_A_LANE: Final = frozenset({e.MessageDropped, e.MessageDuplicated, e.InvariantBroken})
"""These events name a node, but this node doesn't notice them. So they aren't drawn on the node's line."""


class Moment(Struct, frozen=True, gc=False):
    """A moment is one dot in the diagram. It has the events at the positions from `first` to `last`.

    `lane` is the name of their node, or None for events of the cluster or the network.
    """

    first: int
    events: tuple[e.Event, ...]
    lane: str | None

    @property
    def last(self) -> int:
        """Return the position of the last event."""
        return self.first + len(self.events) - 1

    @property
    def at_us(self) -> int:
        """Return the time, in the timeline's unit."""
        return self.events[0].at_us

    @property
    def main(self) -> int:
        """Return the position of the most important event. If several are equally important, choose the first."""
        levels = [event.importance() for event in self.events]
        return self.first + levels.index(max(levels))

    def event(self, position: int) -> e.Event:
        """Return the event of this moment at a position of the trace."""
        return self.events[position - self.first]

    def __contains__(self, position: int) -> bool:
        return self.first <= position <= self.last


def lane_of(event: e.Event) -> str | None:
    """Return the node on whose line the diagram draws an event, or None."""
    return None if type(event) in _NOT_ON_A_LANE else event.node


def group(events: Sequence[e.Event], first: int) -> list[Moment]:
    """Group events into moments: one moment for each node's action at one instant.

    `first` is the position of the first event.
    """
    found: list[Moment] = []
    start = 0
    for place in range(1, len(events) + 1):
        if place == len(events) or begins_moment(events, first, first + place, since=first + start):
            inside = tuple(events[start:place])
            found.append(Moment(first + start, inside, lane_of(inside[0])))
            start = place
    return found


def begins_moment(events: Sequence[e.Event], first: int, position: int, *, since: int) -> bool:
    """Return whether a new moment begins at `position`, if the current moment began at `since`.

    `events` begin at the position `first`, which must be before `position`.
    """
    before, event = events[position - first - 1], events[position - first]
    lane = lane_of(event)
    if event.at_us != before.at_us or lane != lane_of(before) or event.starts_step or type(event) in _NOT_ON_A_LANE:
        return True
    cause = event.cause
    # If another node caused the event, a new moment begins, even if the trace shows no message from that node.
    return cause is not None and first <= cause < since and lane_of(events[cause - first]) != lane
