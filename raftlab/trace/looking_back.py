"""Find the latest events of some kinds before a position in a trace, as reasons for the event at this position.

A search checks at most 3,000 events of these kinds, because an older event rarely explains anything.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Callable, Iterator
from heapq import merge
from typing import Any, Final

from msgspec import Struct

from raftlab.core.events import Event, MessageReceived
from raftlab.trace.timeline import Timeline

_CANDIDATES: Final = 3000


class Reason(Struct, frozen=True, gc=False):
    """A reason is an event that led to another event.

    `words` says how the two events are related. `words` is empty if this event is simply the `cause` of the other. If
    `ends` is True, the search doesn't look for earlier reasons.
    """

    position: int
    words: str = ""
    ends: bool = False


def if_found(position: int | None, words: str, *, ends: bool = True) -> list[Reason]:
    """Return a list with one reason, or [] if the search for its event has given None."""
    return [] if position is None else [Reason(position, words, ends)]


def causing_arrival(timeline: Timeline, event: Event) -> MessageReceived | None:
    """Return the arrival of the message that caused an event, or None if no message caused it."""
    while event.cause is not None:
        event = timeline.event(event.cause)
        if isinstance(event, MessageReceived):
            return event
    return None


class Past:
    """Searches the events that come before one position of a timeline."""

    def __init__(self, timeline: Timeline, position: int) -> None:
        self.timeline = timeline
        self.position = position

    def back(self, *kinds: type[Event], node: str | None = None, since: int = 0) -> Iterator[tuple[int, Any]]:
        """Yield (position, event) for the events of these kinds, newest first. Stop at the position `since`.

        If `node` is given, yield only the events of this node.
        """
        lists = [self._newest_first(kind.__name__) for kind in kinds]
        for seen, position in enumerate(merge(*lists, reverse=True)):
            if position < since or seen >= _CANDIDATES:
                return
            event = self.timeline.event(position)
            if node is None or event.node == node:
                yield position, event

    def last(
        self,
        *kinds: type[Event],
        node: str | None = None,
        since: int = 0,
        where: Callable[[Any], bool] | None = None,
    ) -> int | None:
        """Search like `back`, and return the position of the newest event that passes the test `where`, or None."""
        for position, event in self.back(*kinds, node=node, since=since):
            if where is None or where(event):
                return position
        return None

    def _newest_first(self, kind: str) -> Iterator[int]:
        positions = self.timeline.postings(kind)
        return (positions[at] for at in range(bisect_left(positions, self.position) - 1, -1, -1))
