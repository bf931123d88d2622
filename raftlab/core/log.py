"""The Raft log: the list of entries that the nodes replicate (section 5.3).

Several Logs can share one list of entries, so copying a million entries is as fast as copying ten. This makes copies
of a cluster's state cheap. Sharing is safe because a Log never reads past its own length. When a Log appends an entry,
the shared list may already have another Log's entry at the same position. If the two entries are equal, the Log keeps
sharing the list. Otherwise, the Log copies its part of the list first.

Indices count from 1. A snapshot has replaced the entries up to `snapshot_index` (section 7). An imported log can have
holes: for example, a log file may show only entries 7 and 12. So each entry stores its own index. `last_index` and
`last_term` can describe an entry that is not in the list.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterator
from operator import attrgetter
from typing import Any, Final

import msgspec
from msgspec import Struct

UNKNOWN: Final[Any] = msgspec.UNSET
"""This marker stands for a value that a log file or another source doesn't give. raftlab never guesses such a value.

None is different: it is a known value. For example, a vote of None means that the node has not voted.
"""


class Entry(Struct, frozen=True, gc=False, array_like=True, omit_defaults=True):
    """One entry: its index (from 1), the term of the leader that created it, and its text.

    `kind` is "normal", "config" or "noop". `client` and `sequence` name the client's request.
    """

    index: int
    term: int
    kind: str = "normal"
    text: str = ""
    client: str | None = None
    sequence: int = 0


class Log:
    """The log of one node. It has the entries after `snapshot_index`, up to `last_index`."""

    __slots__ = ("_entries", "_length", "last_index", "last_term", "snapshot_index", "snapshot_term")

    def __init__(self, entries: list[Entry] | None = None, snapshot_index: int = 0, snapshot_term: int = 0) -> None:
        self._entries: list[Entry] = list(entries) if entries else []
        self._length = len(self._entries)
        self.snapshot_index = snapshot_index
        self.snapshot_term = snapshot_term
        self.last_index: int = self._entries[-1].index if self._entries else snapshot_index
        self.last_term: int = self._entries[-1].term if self._entries else snapshot_term

    def copy(self) -> Log:
        """Return a copy, in constant time."""
        twin = Log.__new__(Log)
        twin._entries = self._entries
        twin._length = self._length
        twin.snapshot_index = self.snapshot_index
        twin.snapshot_term = self.snapshot_term
        twin.last_index = self.last_index
        twin.last_term = self.last_term
        return twin

    def __len__(self) -> int:
        """Return the number of stored entries. Entries in a snapshot and unknown entries don't count."""
        return self._length

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Log):
            return NotImplemented
        return (
            self._length == other._length
            and self.last_index == other.last_index
            and self.last_term == other.last_term
            and self.snapshot_index == other.snapshot_index
            and self.snapshot_term == other.snapshot_term
            and (self._entries is other._entries or self._entries[: self._length] == other._entries[: other._length])
        )

    def __repr__(self) -> str:
        entries = " ".join(f"{entry.index}:{entry.term}" for entry in self)
        return f"Log({entries or 'empty'}, last={self.last_index}:{self.last_term}, snapshot={self.snapshot_index})"

    def __iter__(self) -> Iterator[Entry]:
        return iter(self._entries[: self._length])

    def entry(self, index: int) -> Entry | None:
        """Return the entry at an index, or None if the log doesn't have it."""
        place = self._place(index)
        if place < self._length:
            found = self._entries[place]
            if found.index == index:
                return found
        return None

    def term_at(self, index: int) -> int | None:
        """Return the term of the entry at an index, or None if the log doesn't have the entry. Index 0 has term 0."""
        if index == self.last_index:
            return self.last_term
        if index == self.snapshot_index:
            return self.snapshot_term
        place = index - self.snapshot_index - 1
        if 0 <= place < self._length and self._entries[place].index == index:
            return self._entries[place].term  # The log has no holes before this index, so it needs no search.
        found = self.entry(index)
        return None if found is None else found.term

    def needs_snapshot_of(self, leaders: Log) -> bool:
        """Return whether this log lacks the last entry of the leader's snapshot. A snapshot term of 0 is unknown."""
        index, term = leaders.snapshot_index, leaders.snapshot_term
        has_other_entry = term != 0 and self.snapshot_index < index and self.term_at(index) not in (None, term)
        return self.last_index < index or has_other_entry

    def between(self, first: int, last: int) -> tuple[Entry, ...]:
        """Return the entries from index `first` to `last`, both included."""
        if last < first:
            return ()
        start = first - self.snapshot_index - 1
        stop = last - self.snapshot_index
        entries = self._entries
        if start >= 0 and stop <= self._length and entries[start].index == first and entries[stop - 1].index == last:
            return tuple(entries[start:stop])  # The range has no holes. This is always true in a simulation.
        return tuple(self._entries[self._place(first) : min(self._place(last + 1), self._length)])

    def tail(self, count: int) -> tuple[Entry, ...]:
        """Return the last `count` entries."""
        return tuple(self._entries[max(0, self._length - count) : self._length])

    def append(self, entry: Entry) -> None:
        """Add an entry at the end. Only events can call this."""
        entries, length = self._entries, self._length
        if length == len(entries):
            entries.append(entry)
            # Perhaps another thread appended to the shared list first. If so, this Log needs its own list.
            if entries[length] is not entry and entries[length] != entry:
                self._entries = [*entries[:length], entry]
        elif entries[length] != entry:
            self._entries = [*entries[:length], entry]
        self._length = length + 1
        self.last_index = entry.index
        self.last_term = entry.term

    def extend(self, entries: tuple[Entry, ...]) -> None:
        """Add several entries at the end. Only events can call this."""
        shared, length = self._entries, self._length
        end = length + len(entries)
        if length == len(shared):
            shared.extend(entries)
            can_share = shared[length] is entries[0] and shared[end - 1] is entries[-1]
        else:
            can_share = shared[length:end] == list(entries)
        if not can_share:
            # The shared list has different entries at these indices. So this Log needs its own list from now on.
            self._entries = [*shared[:length], *entries]
        self._length = end
        last = entries[-1]
        self.last_index, self.last_term = last.index, last.term

    def truncate(self, index: int) -> None:
        """Delete the entry at `index` and all later ones. Only events can call this."""
        self._length = min(self._place(index), self._length)
        self.last_index = index - 1
        if self._length and self._entries[self._length - 1].index == index - 1:
            self.last_term = self._entries[self._length - 1].term
        else:
            self.last_term = self.snapshot_term if index - 1 == self.snapshot_index else UNKNOWN

    def compact(self, index: int, term: int) -> None:
        """Delete the entries up to `index`, because a snapshot replaces them.

        If the log has a different term at `index`, delete the later entries too.
        """
        kept = [entry for entry in self if entry.index > index]
        if self.last_index is UNKNOWN or self.last_index <= index or self.term_at(index) not in (term, None):
            kept = []
        self._entries, self._length = kept, len(kept)
        self.snapshot_index, self.snapshot_term = index, term
        if not kept:
            self.last_index, self.last_term = index, term

    def observe_end(self, last_index: int, last_term: int) -> None:
        """Set the last index and term to the values from a log file. Delete the entries after this index."""
        if last_index is not UNKNOWN:
            self._length = min(self._place(last_index + 1), self._length)
            self.last_index, self.last_term = last_index, last_term

    def _place(self, index: int) -> int:
        """Return the position of the entry `index` in `_entries`. For a missing entry, return where it would be."""
        entries, length = self._entries, self._length
        place = index - self.snapshot_index - 1
        if place < 0:
            return 0
        if place < length and entries[place].index == index:
            return place  # The log has no holes before this index. This is always true in a simulation.
        if length == 0 or entries[length - 1].index < index:
            return length
        return bisect_left(entries, index, 0, length, key=attrgetter("index"))
