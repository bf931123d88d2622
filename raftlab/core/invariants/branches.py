"""Store all logs that ever existed, and check Log Matching (5.3).

A Branch is a list of entries that several nodes can share. A node's log is the beginning of a branch, up to the node's
last index. When a node appends an entry, the branch may already have the same entry at this index. Then only the node's
last index changes. If the branch has a different entry at this index, the node moves to another branch.

At each index, a branch stores an ID number for the whole log up to this index. Equal numbers mean equal logs. So
comparing two logs takes constant time.

A new branch copies the entries that it shares with the old branch. This copying is slow, but new branches are rare.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.core.log import Entry
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.invariants.broken import Report

_NO_ENTRY: Final = Entry(0, 0)


class Branch(Struct, eq=False):
    """A log that a node has, or had. A branch only grows.

    `entries[i]` is the entry at index `base + i`. `numbers[i]` is an ID for the log up to that index. Equal IDs mean
    equal logs.

    The entries up to index `base` are unknown, and `entries[0]` is only a placeholder.
    If `base` is 0, all entries are known.
    """

    base: int
    entries: list[Entry]
    numbers: list[int]


class _Span(Struct, gc=False):
    """The checker has seen an entry of the same term at each index from `first` to `last`."""

    first: int
    last: int


class Forest:
    """The collection of all branches. A log without unknown entries starts on the branch `root`."""

    def __init__(self, report: Report) -> None:
        self._report = report
        self.root = Branch(0, [_NO_ENTRY], [0])
        self._next_number = 1
        # The key is the ID number of a log. The value lists the branches that continue this log in different ways.
        self._forks: dict[int, list[Branch]] = {}
        self._spans: dict[int, _Span] = {}  # The key is the term.
        self._outside_spans: set[tuple[int, int]] = set()  # These (index, term) pairs don't continue a _Span.

    def with_unknown_start(self, base: int) -> Branch:
        """Return a new branch whose entries up to index `base` are unknown."""
        number = self._next_number
        self._next_number = number + 1
        return Branch(base, [_NO_ENTRY], [number])

    def has_term(self, term: int) -> bool:
        """Return whether any log has ever had an entry of this term."""
        return term in self._spans

    def extend(self, name: str, branch: Branch, entry: Entry) -> Branch:
        """Add an entry to the log of the node `name`, and return the branch that has the entry.

        If `branch` has a different entry at this index, the result is another branch. `branch` must have all earlier
        entries.
        """
        entries = branch.entries
        place = entry.index - branch.base
        if place == len(entries):
            number = self._next_number
            self._next_number = number + 1
            entries.append(entry)
            branch.numbers.append(number)
            if not branch.base:
                self._check_log_matching(name, entry)
            return branch
        if entries[place] == entry:
            return branch
        return self._fork(name, branch, place, entry)

    def extend_by(self, name: str, branch: Branch, new: Sequence[Entry]) -> None:
        """Put several entries at the end of a branch. This is faster than calling `extend` for each entry."""
        number = self._next_number
        self._next_number = number + len(new)
        branch.entries.extend(new)
        branch.numbers.extend(range(number, self._next_number))
        if branch.base:
            return
        span, term = None, -1
        for entry in new:
            if entry.term != term or span is None:
                term = entry.term
                span = self._spans.get(term)
            if span is not None and entry.index == span.last + 1 and not self._outside_spans:
                span.last = entry.index  # No log has had this index and term before, so there is nothing to check.
            else:
                self._check_log_matching(name, entry)
                span = None

    def _fork(self, name: str, branch: Branch, place: int, entry: Entry) -> Branch:
        """Find or create the branch that equals `branch` before `place`, and has `entry` at `place`."""
        known = self._forks.setdefault(branch.numbers[place - 1], [branch])
        for other in known:
            if other.entries[place] == entry:
                return other
        other = Branch(branch.base, branch.entries[:place], branch.numbers[:place])
        known.append(other)
        return self.extend(name, other, entry)

    def _check_log_matching(self, name: str, entry: Entry) -> None:
        """Record the last entry of a log that never existed before. Its index and term must be new, too."""
        index, term = entry.index, entry.term
        span = self._spans.get(term)
        if span is None:
            self._spans[term] = _Span(index, index)
            return
        was_seen = span.first <= index <= span.last or (index, term) in self._outside_spans
        if index == span.last + 1:
            span.last = index
        else:
            self._outside_spans.add((index, term))
        if was_seen:
            self._report(
                "Log Matching",
                stored(
                    "{name} stores entry {index} of term {term}. A log had such an entry before. "
                    "But that log differed in this entry or in an earlier entry",
                    name=name,
                    index=index,
                    term=term,
                ),
            )
