"""Check a key whose values were written only once each. This takes one pass, about as long as sorting the history.

The value of each read then shows which write it saw, so no search is needed. A write and all reads of its value form a
family. No other write can be between them. So the value is there at the latest from the family's first answer, and at
least until its last request. Two families contradict each other if each has an answer before the last request of the
other: each family would have to end before the other. A history without such a pair is linearizable, if also no read
was answered before the request of its write. The theorem is from Gibbons and Korach, "Testing shared memories" (SIAM J.
Comput., 1997).

The pass goes through the answers in their order, so it finds the first answer that makes a contradiction. This is
always the answer to a read, because a write can always come last.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Sequence

from msgspec import Struct

from raftlab.core.linearizability.evidence import answered_at
from raftlab.core.linearizability.operation import READ, WRITE, Operation, Value


class Contradiction(Struct, frozen=True):
    """A read that fits no order.

    `source` is the write of its value, or None if there is none. If this write began in time, the read contradicts
    another family. `before` is the first answered operation of the read's own family (None: the value was there at the
    start). In the other family, `other_last` began after this answer, and `other_first` was answered before the read
    began.
    """

    offender: Operation
    source: Operation | None = None
    before: Operation | None = None
    other_first: Operation | None = None
    other_last: Operation | None = None


class _Family:
    """The write of one value and all reads of this value, as far as they are answered."""

    __slots__ = ("began", "first", "last", "place")

    def __init__(self, place: int, first: Operation | None, last: Operation | None, began: int) -> None:
        self.place = place
        self.first = first
        self.last = last
        self.began = began


def names_its_writers(operations: Sequence[Operation], initial: Value) -> bool:
    """Return whether these are only reads and writes, and every value that is read was written only once."""
    if any(operation.kind not in (READ, WRITE) for operation in operations):
        return False
    seen = {operation.output for operation in operations if operation.kind == READ and operation.complete is not None}
    written = {initial}
    for operation in operations:
        if operation.kind == WRITE and operation.value in seen:
            if operation.value in written:
                return False
            written.add(operation.value)
    return True


def first_contradiction(operations: Sequence[Operation], initial: Value) -> Contradiction | None:
    """Return the first read whose answer fits no order, or None if the history is linearizable.

    operations: a history for which `names_its_writers` is true, without reads whose answer is unknown.
    """
    answered = [it for it in operations if it.complete is not None]
    answered.sort(key=answered_at)
    seen = {operation.output for operation in answered if operation.kind == READ}
    sources = {it.value: it for it in operations if it.kind == WRITE and it.value in seen}
    return _Pass(sources, initial).run(answered)


class _Pass:
    """The families in the order of their first answers. `latest[i]` is the latest request in families 0 to i."""

    def __init__(self, sources: dict[Value, Operation], initial: Value) -> None:
        self.sources = sources
        self.of_value: dict[object, _Family] = {initial: _Family(0, None, None, -1)}
        self.families = list(self.of_value.values())
        self.answers = [-1]
        self.latest = [-1]

    def run(self, answered: Sequence[Operation]) -> Contradiction | None:
        of_value, sources = self.of_value, self.sources
        for operation in answered:
            if operation.kind == WRITE:
                value: object = operation.value
                if value not in sources:
                    self.add(operation, operation)  # No client reads this value, so it needs no place in `of_value`.
                elif value not in of_value:
                    of_value[value] = self.add(operation, operation)
                continue
            family = of_value.get(operation.output)
            if family is None:
                source = sources.get(operation.output)  # type: ignore[arg-type]
                if source is None or source.invoke > answered_at(operation):
                    return Contradiction(operation, source)
                last = operation if operation.invoke > source.invoke else source
                of_value[operation.output] = self.add(operation, last)
            elif operation.invoke > family.began:
                family.last, family.began = operation, operation.invoke
                self.raise_latest(family)
                other = self.against(family)
                if other is not None:
                    source = sources.get(operation.output)  # type: ignore[arg-type]
                    return Contradiction(operation, source, family.first, other.first, other.last)
        return None

    def add(self, first: Operation, last: Operation) -> _Family:
        """Add a family. Its first answer is the latest of all answers so far."""
        family = _Family(len(self.families), first, last, last.invoke)
        self.families.append(family)
        self.answers.append(answered_at(first))
        self.latest.append(max(self.latest[-1], last.invoke))
        return family

    def raise_latest(self, family: _Family) -> None:
        """Update the latest requests from this family on. This takes only a few steps in a linearizable history."""
        latest, began = self.latest, family.began
        place = family.place
        while place < len(latest) and latest[place] < began:
            latest[place] = began
            place += 1

    def against(self, family: _Family) -> _Family | None:
        """Return another family that contradicts `family`, or None.

        Two families contradict each other if each has an answer before the last request of the other.
        """
        first_answer = self.answers[family.place]
        place = bisect_left(self.answers, family.began) - 1
        while place >= 0 and self.latest[place] > first_answer:
            other = self.families[place]
            if other is not family and other.began > first_answer:
                return other
            place -= 1
        return None
