"""Index the events of a trace by kind, node, message type and term.

A posting list has the sorted positions of all events with one key. So a binary search finds "the next election of n2".
A key looks like "BecameLeader", "node:n1", "term:3" or "message:AppendEntries". The lists need about 14 MB for a
million events. Positions count from 0.

A search has groups of keys. An event needs one key of each group: [("BecameLeader", "BecameCandidate"), ("node:n1",)]
finds both kinds of event on n1.
"""

from __future__ import annotations

import threading
from array import array
from bisect import bisect_left
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any

from raftlab.core.events import Event
from raftlab.core.log import UNKNOWN
from raftlab.trace.terms import event_terms

Alternatives = tuple[str, ...]
"""An event matches if it has at least one of these keys."""

_NONE: array[int] = array("I")


class _Lists(dict[Any, "Callable[[int], None]"]):
    """This dict maps a key to the `append` method of its list. It creates each list at its first use."""

    def __init__(self, lists: dict[str, array[int]], name: Callable[[Any], str]) -> None:
        super().__init__()
        self._lists, self._name = lists, name

    def __missing__(self, key: Any) -> Callable[[int], None]:
        add = self[key] = self._lists.setdefault(self._name(key), array("I")).append
        return add


class Postings:
    """This index has the posting lists for the first `length` events. One thread can extend it while others read."""

    def __init__(self) -> None:
        self.length = 0
        self._lists: dict[str, array[int]] = {}
        self._kinds = _Lists(self._lists, lambda kind: str(kind.__name__))
        self._nodes = _Lists(self._lists, lambda node: f"node:{node}")
        self._messages = _Lists(self._lists, lambda kind: f"message:{kind.__name__}")
        self._terms = _Lists(self._lists, lambda term: f"term:{term}")
        self._parts: dict[type[Event], str] = {}
        self._lock = threading.Lock()

    def __getitem__(self, key: str) -> array[int]:
        """Return the sorted positions of the events with this key. The caller must not change the array."""
        return self._lists.get(key, _NONE)

    def __iter__(self) -> Iterator[str]:
        """Iterate over all keys that at least one event has."""
        return iter(list(self._lists))

    def extend(self, start: int, events: Sequence[Event]) -> None:
        """Add events to the lists, and skip the events that the index already has.

        `start` is the position of the first event. `start` must not be higher than `length`.
        """
        with self._lock:
            if start < self.length:
                events = events[self.length - start :]
                start = self.length
            kinds, nodes, parts, messages, terms = self._kinds, self._nodes, self._parts, self._messages, self._terms
            for position, event in enumerate(events, start):
                kind = type(event)
                kinds[kind](position)
                nodes[event.node](position)
                part = parts.get(kind)
                if part is None:
                    part = parts[kind] = _field_with_term(kind)
                # Half of all events have a message. For speed, this branch doesn't call `_add_terms`.
                if part == "message":
                    if (message := event.message) is not None:  # type: ignore[attr-defined]
                        messages[type(message)](position)
                        if message.term is not UNKNOWN:
                            terms[message.term](position)
                elif part:
                    self._add_terms(position, event, part)
            self.length = start + len(events)

    def _add_terms(self, position: int, event: Any, part: str) -> None:
        """Add an event to the list of each term that it names. `part` is the field that has the term."""
        if part == "term":
            term = event.term
        elif part == "entry":
            term = event.entry.term
        else:
            for term in event_terms(event):
                self._terms[term](position)
            return
        if term is not UNKNOWN and term is not None:
            self._terms[term](position)

    def first(self, length: int) -> Postings:
        """Return a copy of the index that has only the first `length` events."""
        twin = Postings()
        with self._lock:
            twin.length = min(length, self.length)
            for key, positions in self._lists.items():
                kept = positions[: bisect_left(positions, length)]
                if kept:
                    twin._lists[key] = kept
        return twin

    def nearest(self, key: str, start: int, stop: int, way: int) -> int | None:
        """Return the first position with this key in `range(start, stop)`, or None. If `way` is -1, return the last."""
        positions = self[key]
        at = bisect_left(positions, start) if way > 0 else bisect_left(positions, stop) - 1
        if 0 <= at < len(positions) and start <= positions[at] < stop:
            return positions[at]
        return None

    def within(self, required: Iterable[Alternatives], start: int, stop: int) -> list[int]:
        """Return the sorted positions in `range(start, stop)` whose events have a key from each group.

        Ask for one block at a time, because a long range makes this method slow.
        """
        slices: list[list[array[int]]] = []
        for alternatives in required:
            pieces = []
            for key in alternatives:
                positions = self[key]
                first = bisect_left(positions, start)
                last = bisect_left(positions, stop, first)
                if first < last:
                    pieces.append(positions[first:last])
            if not pieces:
                return []
            slices.append(pieces)
        if not slices:
            return []
        slices.sort(key=lambda pieces: sum(map(len, pieces)))
        found = set(slices[0][0]).union(*slices[0][1:])
        for pieces in slices[1:]:
            found = {at for piece in pieces for at in piece if at in found}
            if not found:
                break
        return sorted(found)

    def leap(self, required: Iterable[Alternatives], start: int, stop: int, way: int) -> int | None:
        """Return the next position in `range(start, stop)` that could match, or None if nothing can match.

        `way` is 1 for a forward search and -1 for a backward search. The search can jump to the returned position,
        because the skipped events can't match.
        """
        at = start if way > 0 else stop - 1
        for alternatives in required:
            there = [found for key in alternatives if (found := self.nearest(key, start, stop, way)) is not None]
            if not there:
                return None
            at = max(at, min(there)) if way > 0 else min(at, max(there))
        return at


def _field_with_term(kind: type[Event]) -> str:
    """Name the field that has the term in this kind of event. Return "" for no term, and "all" for several terms."""
    fields = [name for name in ("term", "message", "entry", "entries") if hasattr(kind, name)]
    if fields == ["entries"] or len(fields) > 1:
        return "all"
    return fields[0] if fields else ""
