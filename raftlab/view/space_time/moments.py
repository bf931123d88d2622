"""A moment has the events of one node at one instant. It is one mark on the node's lane.

A node can receive a message, raise its term, vote and answer, all at the same time. That is one point in the diagram,
not four. A moment has neighbouring events of one node with the same time. Only its first event can have a cause outside
the moment. Positions count from 0.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.core import events as e

if TYPE_CHECKING:
    from collections.abc import Sequence

NETWORKS_OWN: Final = frozenset({e.MessageDropped, e.MessageDuplicated, e.InvariantBroken})
"""These events name a node, but this node doesn't notice them. So they are on no lane."""


class Moment(Struct, frozen=True, gc=False):
    """A moment has the events from `first` to `last`. `lane` is the node's name, or None for an event of the
    cluster or the network."""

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
    """Return the node on whose lane an event is."""
    return None if type(event) in NETWORKS_OWN else event.node


def group(events: Sequence[e.Event], first: int) -> list[Moment]:
    """Return neighbouring events as moments, in order. `first` is the position of the first event."""
    found: list[Moment] = []
    start = 0
    for place in range(1, len(events) + 1):
        if place == len(events) or begins(events[place], events[place - 1], first + start, events, first):
            inside = tuple(events[start:place])
            found.append(Moment(first + start, inside, lane_of(inside[0])))
            start = place
    return found


def begins(event: e.Event, before: e.Event, since: int, events: Sequence[e.Event], first: int) -> bool:
    """Return whether a new moment begins with an event.

    Args:
        before: the event just before `event`.
        since: the position at which the last moment began.
        events, first: all events of the window, and the position of the first one.
    """
    lane = lane_of(event)
    if event.at_us != before.at_us or lane != lane_of(before) or event.starts_step or type(event) in NETWORKS_OWN:
        return True
    cause = event.cause
    # An effect of another node has an outside cause, even if no log line shows the message.
    return cause is not None and first <= cause < since and lane_of(events[cause - first]) != lane
