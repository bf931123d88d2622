"""Look ahead in a history: which values will clients still read, and which operations can write them?

Suppose that a later read returns a key's current value, and no remaining operation writes this value. Then it would be
a mistake to overwrite the value now. So the search first tries the choices that keep the value. The look-ahead only
changes the order of the search, never its result.
"""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Iterable, Mapping, Sequence

from msgspec import UNSET

from raftlab.core.linearizability.transitions import ANY, Transition

What = tuple[str, object]
"""A key and a value."""


class Demand:
    """A lookup table. For each key and value, it lists where in the history the value is read and written."""

    def __init__(self, moments: Sequence[int], transitions: Sequence[Transition]) -> None:
        self.transitions = transitions
        self.answers = {moment >> 1: place for place, moment in enumerate(moments) if moment & 1}
        self.looks: dict[What, tuple[list[int], list[int]]] = {}
        self.brought: dict[What, list[int]] = {}
        for place, moment in enumerate(moments):
            if moment & 1:
                continue
            number = moment >> 1
            for what in transitions[number].uses:
                if what[1] is not ANY and number in self.answers:
                    asked, answered = self.looks.setdefault(what, ([], []))
                    asked.append(place)
                    answered.append(self.answers[number])
            for what in transitions[number].leaves:
                self.brought.setdefault(what, []).append(place)

    def of(self, waiting: Iterable[int], lost: Iterable[int]) -> tuple[dict[What, int], dict[What, int]]:
        """Return two tables about the open operations. In both tables, the keys are pairs (key, value).

        The first table has the place of the earliest answer that reads the value. The second table counts the
        operations that can write the value.

        `waiting` has the open operations that get an answer, sorted by answer time. `lost` has those that get none.
        """
        due: dict[What, int] = {}
        supply: dict[What, int] = {}
        for number in waiting:
            for what in self.transitions[number].uses:
                if what[1] is not ANY:
                    due.setdefault(what, self.answers[number])
            for what in self.transitions[number].leaves:
                supply[what] = supply.get(what, 0) + 1
        for number in lost:
            for what in self.transitions[number].leaves:
                supply[what] = supply.get(what, 0) + 1
        return due, supply

    def is_missed(self, what: What, place: int, until: int | None, supply: Mapping[What, int]) -> bool:
        """Return whether a client reads a value after `place`, but no operation can write this value in time.

        `until` is the place of the first answer to an open operation that reads the value. Without such an operation,
        `until` is None.
        """
        # If the result of an `add` is unknown, every value is possible after it.
        bringing = (what, (what[0], UNSET))
        if any(supply.get(each) for each in bringing):
            return False
        if until is None:
            looks = self.looks.get(what)
            if looks is None:
                return False
            following = bisect_right(looks[0], place)
            if following == len(looks[0]):
                return False
            until = looks[1][following]
        for each in bringing:
            brought = self.brought.get(each, ())
            following = bisect_right(brought, place)
            if following < len(brought) and brought[following] < until:
                return False
        return True
