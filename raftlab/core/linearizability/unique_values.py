"""A quick check for a key that never got the same value twice.

For such a key, the value of a read shows which write the read saw. So the check needs no search.

A *family* is a write together with all reads of its value. In a valid order, no other write comes between the
operations of a family. Family A must come before family B if an answer in A is earlier than a request in B. If B must
also come before A, the two families contradict each other.

The history is linearizable if no families contradict each other, and no read ends before its write begins. This theorem
is from Gibbons and Korach, "Testing shared memories" (SIAM J. Comput., 1997).

The check goes through the answers in order, and stops at the first contradiction. Only the answer to a read can cause a
contradiction. A new write can always go at the end of the order.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Sequence

from msgspec import Struct

from raftlab.core.linearizability.evidence import answered_at
from raftlab.core.linearizability.operation import READ, WRITE, Operation, Value


class Contradiction(Struct, frozen=True):
    """A read (`offender`) that no order of the operations can explain.

    The other fields are set if two families contradict each other. `before` is the first answered operation in the
    read's family, or None for the initial value. `other_first` and `other_last` belong to the other family.
    `other_first` ended before the read began, and `other_last` began after `before` ended.
    """

    offender: Operation
    before: Operation | None = None
    other_first: Operation | None = None
    other_last: Operation | None = None


class _Family(Struct, eq=False, gc=False):
    """The write of one value, and the reads of this value that the check has seen so far.

    `first` has the family's first answer. `last` has its latest request, which came at the moment `began`. The initial
    value has no write, so its family starts with None in both fields. `place` is the index in the list of families.
    """

    place: int
    first: Operation | None
    last: Operation | None
    began: int


def applies_to(operations: Sequence[Operation]) -> bool:
    """Return whether all operations are reads or writes, and no read returned a value that was written twice."""
    if any(operation.kind not in (READ, WRITE) for operation in operations):
        return False
    seen = {operation.output for operation in operations if operation.kind == READ and operation.complete is not None}
    written: set[Value] = {None}
    for operation in operations:
        if operation.kind == WRITE and operation.value in seen:
            if operation.value in written:
                return False
            written.add(operation.value)
    return True


def first_contradiction(operations: Sequence[Operation]) -> Contradiction | None:
    """Return the first read that no order can explain, or None if the history is linearizable.

    `applies_to` must be true for `operations`. Each read in `operations` must have a known answer.
    """
    answered = [it for it in operations if it.complete is not None]
    answered.sort(key=answered_at)
    seen = {operation.output for operation in answered if operation.kind == READ}
    sources = {it.value: it for it in operations if it.kind == WRITE and it.value in seen}
    return _Families(sources).run(answered)


class _Families:
    """The families in the order of their first answers. `answers` has the moments of these answers.

    `latest[i]` is the moment of the latest request in the families 0 to i.
    """

    def __init__(self, sources: dict[Value, Operation]) -> None:
        self.sources = sources
        self.of_value: dict[object, _Family] = {None: _Family(0, None, None, -1)}
        self.families = list(self.of_value.values())
        self.answers = [-1]
        self.latest = [-1]

    def run(self, answered: Sequence[Operation]) -> Contradiction | None:
        of_value, sources = self.of_value, self.sources
        for operation in answered:
            if operation.kind == WRITE:
                value: object = operation.value
                if value not in sources:
                    # No client reads this value, so `of_value` doesn't need to store it.
                    self.add(operation, operation)
                elif value not in of_value:
                    of_value[value] = self.add(operation, operation)
                continue
            family = of_value.get(operation.output)
            if family is None:
                source = sources.get(operation.output)  # type: ignore[arg-type]
                if source is None or source.invoke > answered_at(operation):
                    return Contradiction(operation)
                last = operation if operation.invoke > source.invoke else source
                of_value[operation.output] = self.add(operation, last)
            elif operation.invoke > family.began:
                family.last, family.began = operation, operation.invoke
                self.raise_latest(family)
                other = self.contradicting(family)
                if other is not None:
                    return Contradiction(operation, family.first, other.first, other.last)
        return None

    def add(self, first: Operation, last: Operation) -> _Family:
        """Add a family at the end. `first` is its first answered operation, and `last` has its latest request."""
        family = _Family(len(self.families), first, last, last.invoke)
        self.families.append(family)
        self.answers.append(answered_at(first))
        self.latest.append(max(self.latest[-1], last.invoke))
        return family

    def raise_latest(self, family: _Family) -> None:
        """Update `latest` after a family got a later request. This usually takes only a few steps."""
        latest, began = self.latest, family.began
        place = family.place
        while place < len(latest) and latest[place] < began:
            latest[place] = began
            place += 1

    def contradicting(self, family: _Family) -> _Family | None:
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
