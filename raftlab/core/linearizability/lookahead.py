"""Look ahead in a history: which values will clients still read, and which operations can write them?

Suppose that a later read returns a key's current value, and no remaining operation writes this value. Then it would be
a mistake to overwrite the value now. So the search first tries the choices that keep the value. The look-ahead only
changes the order of the search, never its result.
"""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Iterable, Mapping, Sequence

from msgspec import UNSET

from raftlab.core.linearizability.points import Point
from raftlab.core.linearizability.transitions import ANY, Pair, Transition


class Lookahead:
    """For each key and value, this table says at which places of the history the value is read and written."""

    def __init__(self, points: Sequence[Point], transitions: Sequence[Transition]) -> None:
        self._transitions = transitions
        self._answer_places = {point.number: place for place, point in enumerate(points) if point.is_answer}
        # These tables have sorted lists of requests. `_read_answers` has the answer to each of `_read_requests`.
        self._read_requests: dict[Pair, list[int]] = {}
        self._read_answers: dict[Pair, list[int]] = {}
        self._write_requests: dict[Pair, list[int]] = {}
        for place, point in enumerate(points):
            if point.is_answer:
                continue
            for pair in transitions[point.number].reads:
                if pair.value is not ANY and point.number in self._answer_places:
                    self._read_requests.setdefault(pair, []).append(place)
                    self._read_answers.setdefault(pair, []).append(self._answer_places[point.number])
            for pair in transitions[point.number].writes:
                self._write_requests.setdefault(pair, []).append(place)

    def writers(self, numbers: Iterable[int]) -> dict[Pair, int]:
        """Count for each key and value how many of these operations can write it."""
        counts: dict[Pair, int] = {}
        for number in numbers:
            for pair in self._transitions[number].writes:
                counts[pair] = counts.get(pair, 0) + 1
        return counts

    def is_missed(self, pair: Pair, place: int, writers: Mapping[Pair, int], waiting: Iterable[int] = ()) -> bool:
        """Return whether a client still reads this value, but no operation can write the value in time.

        The read begins after `place`, or is among the open operations `waiting`, which are sorted by answer time.
        `writers` counts the open operations that can write each value.
        """
        sources = (pair, Pair(pair.key, UNSET))  # If the result of an `add` is unknown, any value is possible after it.
        if any(writers.get(source) for source in sources):
            return False
        deadline = self._next_answer(pair, place, waiting)
        if deadline is None:
            return False
        for source in sources:
            requests = self._write_requests.get(source, ())
            following = bisect_right(requests, place)
            if following < len(requests) and requests[following] < deadline:
                return False
        return True

    def _next_answer(self, pair: Pair, place: int, waiting: Iterable[int]) -> int | None:
        """Return the place at which the next read of this value gets its answer, or None if there is no such read."""
        for number in waiting:
            if pair in self._transitions[number].reads:
                return self._answer_places[number]
        requests = self._read_requests.get(pair, ())
        following = bisect_right(requests, place)
        return self._read_answers[pair][following] if following < len(requests) else None
