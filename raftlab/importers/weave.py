"""Merge the lines of several nodes in the order of time, but put each cause before its effect.

A stream is a list of items whose order is certain, such as the lines of one log file. For example, n2's clock is slow:

    n1:  10:00:05 asks n2 for its vote
    n2:  10:00:03 votes for n1            (needs n1's line)
         10:00:04 learns that n1 leads

n2's lines have the earliest times. But n2's stream waits until n1's line is in the result.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator, Sequence
from heapq import heapify, heappop, heappush
from typing import Protocol


class Item(Protocol):
    """A line or a fact with a time."""

    at_us: int

    @property
    def needs(self) -> Sequence[Item]:
        """Return the causes: the items that must come before this item."""


def weave[T: Item](streams: Sequence[Sequence[T]]) -> Iterator[T]:
    """Yield the items of all streams. Always choose the earliest next item whose causes have been yielded.

    At equal times, the order of the streams decides. A cause that is in no stream doesn't count.
    If the lines contradict each other, streams can wait for each other in a circle. Then the earliest item of the
    circle goes without its cause. This happens at once, because the other streams must not run ahead.
    """
    if len(streams) == 1:
        yield from streams[0]
        return
    queues = [deque(stream) for stream in streams]

    def next_time(number: int) -> tuple[int, int]:
        return queues[number][0].at_us, number

    waiting = _WaitingStreams(streams)
    ready = [next_time(number) for number, queue in enumerate(queues) if queue]
    heapify(ready)
    while ready:
        _, number = heappop(ready)
        needs = queues[number][0].needs
        if needs and (cause := waiting.first_missing(needs)) is not None:
            waiting.add(number, cause)
            circle = waiting.circle_with(number)
            if not circle:
                continue
            number = min(circle, key=next_time)
            waiting.remove(number)
        item = queues[number].popleft()
        yield item
        if queues[number]:
            heappush(ready, next_time(number))
        for released in waiting.release(item):
            heappush(ready, next_time(released))


class _WaitingStreams:
    """Remembers which stream waits for which cause. A stream is given by its number."""

    def __init__(self, streams: Sequence[Sequence[Item]]) -> None:
        causes = {cause for stream in streams for item in stream for cause in item.needs}
        # A cause leaves this table as soon as it has been yielded.
        self._stream_with = {it: number for number, stream in enumerate(streams) for it in stream if it in causes}
        self._cause_of: dict[int, Item] = {}

    def first_missing(self, causes: Sequence[Item]) -> Item | None:
        """Return the first of these causes that is still in a stream, or None."""
        return next((it for it in causes if it in self._stream_with), None)

    def add(self, stream: int, cause: Item) -> None:
        """Let a stream wait for a cause."""
        self._cause_of[stream] = cause

    def remove(self, stream: int) -> None:
        """Let a stream go on without its cause."""
        del self._cause_of[stream]

    def release(self, item: Item) -> Sequence[int]:
        """Record that an item has been yielded. Remove the streams that have waited for it, and return them."""
        if self._stream_with.pop(item, None) is None:
            return ()
        released = [stream for stream, cause in self._cause_of.items() if cause is item]
        for stream in released:
            self.remove(stream)
        return released

    def circle_with(self, first: int) -> list[int]:
        """Return the streams that wait for each other in a circle with the stream `first`, or an empty list."""
        circle = [first]
        while circle[-1] in self._cause_of:
            awaited = self._stream_with[self._cause_of[circle[-1]]]
            if awaited == first:
                return circle
            circle.append(awaited)
        return []
