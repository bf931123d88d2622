"""Merge the lines of several nodes in the order of time, but put each cause before its effect.

Each stream keeps its order. At equal times, the order of the streams decides. A stream pauses until the causes
(`needs`) of its next item are done. So a wrong clock can't make a message arrive before it was sent.
"""

from __future__ import annotations

from heapq import heapify, heappop, heappush
from typing import TYPE_CHECKING, Protocol, TypeVar

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence


class Item(Protocol):
    """A line or a fact with a time."""

    at_us: int
    is_done: bool

    @property
    def needs(self) -> Sequence[Item]:
        """Return the items that must come before this item."""


T = TypeVar("T", bound=Item)


def weave(streams: Sequence[Sequence[T]]) -> Iterator[T]:
    """Yield all items in one order. Set each item's `is_done` to True after the caller has handled it.

    If items wait for each other in a circle, the earliest item goes first. This happens at once, because the other
    streams must not run ahead.
    """
    if len(streams) == 1:
        for item in streams[0]:
            yield item
            item.is_done = True
        return
    place = [0] * len(streams)
    heap = [(stream[0].at_us, number) for number, stream in enumerate(streams) if stream]
    heapify(heap)
    held: dict[int, list[tuple[int, int]]] = {}  # the waiting streams, by the id of the item that they need
    waits_for: dict[int, int] = {}  # For a waiting stream, this is the stream of the item that it needs.
    needed = {id(need) for stream in streams for item in stream for need in item.needs}
    homes = {id(item): number for number, stream in enumerate(streams) for item in stream if id(item) in needed}
    while heap:
        _, number = head = heappop(heap)
        needs = streams[number][place[number]].needs
        missing = next((it for it in needs if not it.is_done and id(it) in homes), None) if needs else None
        if missing is not None:
            held.setdefault(id(missing), []).append(head)
            waits_for[number] = homes[id(missing)]
            if not (circle := _circle(waits_for, number)):
                continue
            _, number = head = min((streams[it][place[it]].at_us, it) for it in circle)
            next(it for it in held.values() if head in it).remove(head)
            del waits_for[number]
        item = streams[number][place[number]]
        yield item
        item.is_done = True
        place[number] += 1
        if place[number] < len(streams[number]):
            heappush(heap, (streams[number][place[number]].at_us, number))
        for head in held.pop(id(item), ()):
            del waits_for[head[1]]
            heappush(heap, head)


def _circle(waits_for: dict[int, int], first: int) -> list[int]:
    """Return the streams that wait for each other in a circle with the stream `first`, or an empty list."""
    circle = [first]
    while (following := waits_for.get(circle[-1])) != first:
        if following is None:
            return []
        circle.append(following)
    return circle
