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
    told: bool

    @property
    def needs(self) -> Sequence[Item]:
        """Return the items that must come before this item."""


T = TypeVar("T", bound=Item)


def weave(streams: Sequence[Sequence[T]]) -> Iterator[T]:
    """Yield all items in one order. Set each item's `told` to True after the caller has handled it.

    If items wait for each other in a circle, the earliest item goes first.
    """
    if len(streams) == 1:
        for item in streams[0]:
            yield item
            item.told = True
        return
    place = [0] * len(streams)
    heap = [(stream[0].at_us, number) for number, stream in enumerate(streams) if stream]
    heapify(heap)
    held: dict[int, list[tuple[int, int]]] = {}  # the waiting streams, by the id of the item that they need
    while heap or held:
        if not heap:
            heads = [head for waiting in held.values() for head in waiting]
            held.clear()
            number = min(heads)[1]
            heap = [head for head in heads if head[1] != number]
            heapify(heap)
        else:
            _, number = head = heappop(heap)
            needs = streams[number][place[number]].needs
            missing = next((need for need in needs if not need.told), None) if needs else None
            if missing is not None:
                held.setdefault(id(missing), []).append(head)
                continue
        item = streams[number][place[number]]
        yield item
        item.told = True
        place[number] += 1
        if place[number] < len(streams[number]):
            heappush(heap, (streams[number][place[number]].at_us, number))
        for head in held.pop(id(item), ()):
            heappush(heap, head)
