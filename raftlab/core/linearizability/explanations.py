"""Explain in a sentence why a history is not linearizable: which answer is wrong, and what it contradicts.

The simplest reason comes first: no client wrote the value, the value was overwritten before the read began, or another
read already returned a newer value. Otherwise, the sentence names the values that were possible.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence

from msgspec import UNSET, Struct

from raftlab.core.linearizability.evidence import Overwritten, answered_at, held, left, overwritten
from raftlab.core.linearizability.operation import ADD, DELETE, READ, SWAP, TRANSACTION, WRITE, Operation, Value
from raftlab.core.linearizability.unique_values import Contradiction

When = Callable[[int], str]
"""Writes a moment."""


class Reason(Struct, frozen=True):
    """A sentence, and the other operations that it names."""

    text: str
    evidence: tuple[Operation, ...] = ()


def explain(
    offender: Operation,
    members: Sequence[Operation],
    values: Sequence[Value],
    initial: Mapping[str, Value],
    when: When,
    contradiction: Contradiction | None = None,
) -> Reason:
    """Return the reason why the offender's answer fits no order.

    members: all operations of its group of keys. values: the possible values of its key at that time, if they are
    known. initial: the values at the start. contradiction: the result of `unique_values`, if it found one.
    """
    if offender.kind == READ:
        reason = _never_written(offender, members, initial, when)
        if reason is not None:
            return reason
        old = overwritten(offender, members, initial.get(offender.key))
        if old is not None:
            return _too_old(old, when)
        if contradiction is not None:
            return _gave_way(contradiction, when)
    text = f"{deed(offender)} {_span(offender, when)}. But "
    if values:
        return Reason(f"{text}{offender.keys[0]} could only be {_either(values)} at that time")
    return Reason(f"{text}no order of the requests so far gives this answer")


def deed(operation: Operation) -> str:
    """Return what a client did and which answer it got: "c2 read x = 1"."""
    client, key, value = operation.client, operation.key, operation.value
    if operation.kind == WRITE:
        return f"{client} wrote {_equation(key, value)}"
    if operation.kind == READ:
        return f"{client} read {_equation(key, operation.output)}"
    if operation.kind == DELETE:
        return f"{client} deleted {key}" + (
            " and heard that the key didn't exist" if operation.succeeded is False else ""
        )
    if operation.kind == ADD:
        if operation.succeeded is False:
            return f"{client} tried to add {value} to {key}, but {key} was not an integer"
        return f"{client} added {value} to {key}" + _told(operation)
    if operation.kind == SWAP:
        ended = {True: "swapped", False: "failed to swap", None: "tried to swap"}[operation.succeeded]
        return f"{client} {ended} {key} from {_shown(operation.expected)} to {_shown(value)}"
    assert operation.kind == TRANSACTION, operation.kind
    branch = {True: " (the condition was true)", False: " (the condition was false)", None: ""}[operation.succeeded]
    return f"{client} asked `{operation.text}`{branch}{_told(operation)}"


def agrees(keys: Sequence[str], count: int) -> str:
    """Return the sentence for a linearizable history."""
    return f"{', '.join(keys)}: all {count} operations fit one order"


def gave_up(keys: Sequence[str], steps: int, explained: int, place: Operation, when: When) -> str:
    """Return the sentence for a search that needed too many steps. `place` is the operation where it stopped."""
    return (
        f"{', '.join(keys)}: no result after {steps} steps. The first {explained} answers fit one order. "
        f"It is not known if the next one does: {deed(place)} {_span(place, when)}"
    )


def _never_written(
    read: Operation, members: Sequence[Operation], initial: Mapping[str, Value], when: When
) -> Reason | None:
    sources = [it for it in members if {read.output, UNSET} & set(left(it, read.key))]
    if initial.get(read.key) == read.output or any(it.invoke <= answered_at(read) for it in sources):
        return None
    text = f"{deed(read)} {_span(read, when)}. But "
    if not sources:
        return Reason(f"{text}no client wrote this value")
    source = min(sources, key=_asked)
    return Reason(f"{text}{source.client} sent this value later, at {when(source.invoke)}", (source,))


def _too_old(found: Overwritten, when: When) -> Reason:
    read, source, newer = found.read, found.source, found.newer
    best = max(newer, key=lambda it: (it.kind != READ, answered_at(it)))
    said = deed(best)
    if best.kind != READ:
        said = f"the cluster confirmed {_equation(read.key, held(best, read.key))} to {best.client}"
    text = f"{deed(read)} {_span(read, when)}. But before this read, {said} {_span(best, when)}"
    if source is None:
        return Reason(text, (best,))
    return Reason(f"{text}. Even earlier, {deed(source)} (answered at {when(answered_at(source))})", (best, source))


def _gave_way(found: Contradiction, when: When) -> Reason:
    read, before, first, last = found.offender, found.before, found.other_first, found.other_last
    assert first is not None
    assert last is not None
    text = f"{deed(read)} {_span(read, when)}. But before this read,"
    told = f"{deed(first)} {_span(first, when)}"
    earlier = f"the run began with {_equation(read.key, read.output)}"
    if before is not None:
        earlier = f"{deed(before)} (answered at {when(answered_at(before))})"
    if first is last:
        return Reason(f"{text} {told}. Even earlier, {earlier}", _present(first, before))
    return Reason(
        f"{text} {told}. That value is newer. First {earlier}. Then {deed(last)} (asked at {when(last.invoke)})",
        _present(first, last, before),
    )


def _told(operation: Operation) -> str:
    if operation.output is None:
        return " and got no value"
    return "" if operation.output is UNSET else f" and got the answer {_shown(operation.output)}"


def _span(operation: Operation, when: When) -> str:
    ended = "never answered" if operation.complete is None else f"answered at {when(operation.complete)}"
    return f"(asked at {when(operation.invoke)}, {ended})"


def _equation(key: str, value: object) -> str:
    return f"{key} = {_shown(value)}"


def _shown(value: object) -> str:
    return "nothing" if value is None else str(value)


def _either(values: Sequence[Value], most: int = 4) -> str:
    shown = [_shown(value) for value in values]
    if len(shown) > most:
        return f"one of {', '.join(shown[:most])} and {len(shown) - most} others"
    return " or ".join(filter(None, (", ".join(shown[:-1]), shown[-1])))


def _present(*operations: Operation | None) -> tuple[Operation, ...]:
    return tuple(it for it in operations if it is not None)


def _asked(operation: Operation) -> int:
    return operation.invoke
