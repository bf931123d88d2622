"""Store all logs that ever existed, without copies of equal parts, and check Log Matching (5.3).

A log is a branch and a last index. Nodes with equal logs share a branch. If a node appends an entry that the branch
already has, only its last index moves. If it appends another entry, it gets a branch of its own.

Each branch has a number for each index. Two logs are equal up to an index if their numbers there are equal. So
comparing two whole logs takes constant time.

This could be better, because a new branch copies the part that it shares with the old one. But new branches are rare.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core.log import Entry
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.invariants.broken import Report

_NO_ENTRY: Final = Entry(0, 0)


class Branch:
    """A log that a node has, or had. A branch only grows.

    `entries[i]` has the Raft index base + i, and `numbers[i]` is the number of the log up to there. The entries up to
    `base` are unknown (0: all are known). entries[0] is only a placeholder for them.
    """

    __slots__ = ("base", "entries", "numbers")

    def __init__(self, base: int, entries: list[Entry], numbers: list[int]) -> None:
        self.base = base
        self.entries = entries
        self.numbers = numbers


class _Run:
    """The indices `first` to `last`, which had entries from one term."""

    __slots__ = ("first", "last")

    def __init__(self, first: int, last: int) -> None:
        self.first = first
        self.last = last


class Forest:
    """All branches. Each log that is known from its first entry on begins with `root`."""

    def __init__(self, report: Report) -> None:
        self._report = report
        self.root = Branch(0, [_NO_ENTRY], [0])
        self._next = 1
        # Each log has a number. For this number, the table has the branches that continue the log.
        self._forks: dict[int, list[Branch]] = {}
        self._runs: dict[int, _Run] = {}  # The key is the term.
        self._strays: set[tuple[int, int]] = set()  # These (index, term) pairs are outside the _Run of their term.

    def floating(self, base: int) -> Branch:
        """Return a branch whose entries up to `base` are unknown. Its number differs from all other numbers."""
        number = self._next
        self._next = number + 1
        return Branch(base, [_NO_ENTRY], [number])

    def has_term(self, term: int) -> bool:
        """Return whether any log has ever had an entry from a term."""
        return term in self._runs

    def extend(self, name: str, branch: Branch, entry: Entry) -> Branch:
        """Put an entry on a branch, or on another branch if its index is taken. Return the branch with the entry.

        The branch must have all entries before this one. `name` is the node with this log.
        """
        entries = branch.entries
        place = entry.index - branch.base
        if place == len(entries):
            number = self._next
            self._next = number + 1
            entries.append(entry)
            branch.numbers.append(number)
            if not branch.base:
                self._note(name, entry)
            return branch
        if entries[place] == entry:
            return branch
        return self._fork(name, branch, place, entry)

    def extend_by(self, name: str, branch: Branch, new: Sequence[Entry]) -> None:
        """Put several entries at the end of a branch."""
        number = self._next
        self._next = number + len(new)
        branch.entries.extend(new)
        branch.numbers.extend(range(number, self._next))
        if branch.base:
            return
        run, term = None, -1
        for entry in new:
            if entry.term != term or run is None:
                term = entry.term
                run = self._runs.get(term)
            if run is not None and entry.index == run.last + 1 and not self._strays:
                run.last = entry.index
            else:
                self._note(name, entry)
                run = None

    def _fork(self, name: str, branch: Branch, place: int, entry: Entry) -> Branch:
        known = self._forks.setdefault(branch.numbers[place - 1], [branch])
        for other in known:
            if other.entries[place] == entry:
                return other
        other = Branch(branch.base, branch.entries[:place], branch.numbers[:place])
        known.append(other)
        return self.extend(name, other, entry)

    def _note(self, name: str, entry: Entry) -> None:
        """Check Log Matching for a new entry: no other entry can have the same index and term."""
        index, term = entry.index, entry.term
        run = self._runs.get(term)
        if run is None:
            self._runs[term] = _Run(index, index)
            return
        matches = not run.first <= index <= run.last and (index, term) not in self._strays
        if index == run.last + 1:
            run.last = index
        else:
            self._strays.add((index, term))
        if not matches:
            self._report(
                "Log Matching",
                stored(
                    "{name} stores entry {index} of term {term}. Another log has an entry with this index and term. "
                    "But the two logs are not the same up to this entry",
                    name=name,
                    index=index,
                    term=term,
                ),
            )
