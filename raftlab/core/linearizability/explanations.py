"""Explain why a history is not linearizable: which answer is wrong, and which facts prove this.

The explanation gives the first true reason from this list:
- No client wrote the value.
- The value was overwritten before the read began.
- Another read had already returned a newer value.

If none is true, the explanation names the values that were possible.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

from msgspec import UNSET

from raftlab.core.linearizability.evidence import Overwritten, answered_at, overwritten, value_after, values_written
from raftlab.core.linearizability.operation import ADD, DELETE, READ, TRANSACTION, WRITE, Operation, Value
from raftlab.core.linearizability.unique_values import Contradiction
from raftlab.language import sentences, tr, tr_as, tr_count

When = Callable[[int], str]
"""A function that returns a moment as text."""


def explain(
    offender: Operation,
    members: Sequence[Operation],
    values: Sequence[Value],
    when: When,
    contradiction: Contradiction | None = None,
) -> str:
    """Explain why no order of the operations gives the answer that `offender` got.

    `members` are all operations on the same group of keys. `values` has the values that `offender` could have seen, and
    is empty if these values are unknown. `contradiction` is what `unique_values` found, or None.
    """
    if offender.kind == READ:
        reason = _never_written(offender, members, when)
        if reason is not None:
            return reason
        old = overwritten(offender, members)
        if old is not None:
            return _too_old(old, when)
        if contradiction is not None:
            return _two_orders(contradiction, when)
    fact, key = _timed(offender, when), offender.keys[0]
    if values:
        return _joined(fact, tr("But {key} could only be {values} at that time", key=key, values=_either(values)))
    return _joined(fact, tr("But no order of the requests so far can give this answer"))


def operation_words(operation: Operation) -> str:
    """Describe what a client did and which answer it got, such as "c2 read x = 1"."""
    client, key, value = operation.client, operation.key, operation.value
    if operation.kind == WRITE:
        return tr("{client} wrote {equation}", client=client, equation=_equation(key, value))
    if operation.kind == READ:
        return tr("{client} read {equation}", client=client, equation=_equation(key, operation.output))
    if operation.kind == DELETE:
        if operation.succeeded is False:
            return tr("{client} tried to delete {key}, but the key didn't exist", client=client, key=key)
        return tr("{client} deleted {key}", client=client, key=key)
    if operation.kind == ADD:
        if operation.succeeded is False:
            return tr(
                "{client} tried to add {value} to {key}, but {key} was not an integer",
                client=client,
                value=value,
                key=key,
            )
        return _addition(operation)
    assert operation.kind == TRANSACTION, operation.kind
    return _transaction(operation)


def agrees(keys: Sequence[str], count: int) -> str:
    """Return the sentence for a linearizable history."""
    return tr_count(
        "{keys}: the only operation is linearizable",
        "{keys}: the {count} operations are linearizable",
        count,
        keys=", ".join(keys),
    )


def gave_up(keys: Sequence[str], steps: int, explained: int, stuck_at: Operation, when: When) -> str:
    """Return the sentence for a search that needed too many steps, and stopped at the operation `stuck_at`."""
    result = sentences(
        tr_count(
            "{keys}: the check has no result after {count} step.",
            "{keys}: the check has no result after {count} steps.",
            steps,
            keys=", ".join(keys),
        ),
        tr_count(
            "The first answer is valid. The check stopped at the next answer",
            "The first {count} answers are valid. The check stopped at the next answer",
            explained,
        )
        if explained
        else tr("The check stopped at the first answer"),
    )
    return _joined(result, _timed(stuck_at, when))


def _never_written(read: Operation, members: Sequence[Operation], when: When) -> str | None:
    sources = [it for it in members if {read.output, UNSET} & set(values_written(it, read.key))]
    if read.output is None or any(it.invoke <= answered_at(read) for it in sources):
        return None
    fact = _timed(read, when)
    if not sources:
        return _joined(fact, tr("But no client wrote this value"))
    source = min(sources, key=lambda it: it.invoke)
    return _joined(
        fact,
        tr("But {client} sent this value only later, at {invoke}", client=source.client, invoke=when(source.invoke)),
    )


def _too_old(found: Overwritten, when: When) -> str:
    newer = max(found.newer, key=lambda it: (it.kind != READ, answered_at(it)))
    return _joined(_old_value(found.read, found.source, when), _after(newer, when), _after(found.read, when))


def _two_orders(found: Contradiction, when: When) -> str:
    read, before, first, last = found.offender, found.before, found.other_first, found.other_last
    assert first is not None
    assert last is not None
    if first is last or before is None:
        return _joined(_old_value(read, before, when), _after(first, when), _after(read, when))
    new, old = _equation(read.key, value_after(first, read.key)), _equation(read.key, read.output)
    return _joined(
        _old_value(read, before, when),
        _after(last, when),
        tr("So {new} is newer than {old}", new=new, old=old),
        tr("Also, {request}", request=_timed(first, when)),
        _after(read, when),
    )


def _old_value(read: Operation, source: Operation | None, when: When) -> str:
    """Say that `read` got an old value, and that `source` had this value. None stands for the start of the run."""
    return _joined(
        tr("{client} read an old value of {key}", client=read.client, key=read.key),
        tr("The run began with {equation}", equation=_equation(read.key, read.output))
        if source is None
        else tr("First, {request}", request=_timed(source, when)),
    )


def _addition(operation: Operation) -> str:
    text = {
        "unknown": tr("{client} added {value} to {key}"),
        "empty": tr("{client} added {value} to {key} and got no value"),
        "value": tr("{client} added {value} to {key} and got the answer {output}"),
    }[_kind_of_output(operation)]
    return text.format(client=operation.client, value=operation.value, key=operation.key, output=operation.output)


def _transaction(operation: Operation) -> str:
    text = {
        "unknown": tr("{client} sent `{text}`"),
        "empty": tr("{client} sent `{text}` and got no value"),
        "value": tr("{client} sent `{text}` and got the answer {output}"),
    }[_kind_of_output(operation)]
    return text.format(client=operation.client, text=operation.text, output=operation.output)


def _kind_of_output(operation: Operation) -> str:
    return "unknown" if operation.output is UNSET else "empty" if operation.output is None else "value"


def _equation(key: str, value: object) -> str:
    return f"{key} = {_shown(value)}"


def _shown(value: object) -> str:
    return tr_as("value", "nothing") if value is None else str(value)


def _either(values: Sequence[Value], most: int = 4) -> str:
    shown = [_shown(value) for value in values]
    if len(shown) > most + 1:  # Showing one more value is shorter than writing "or 1 other value".
        return tr("{shown} or one of {count} other values", shown=", ".join(shown[:most]), count=len(shown) - most)
    *others, last = shown
    return tr("{others} or {last}", others=", ".join(others), last=last) if others else last


def _timed(operation: Operation, when: When) -> str:
    fact, sent = operation_words(operation), when(operation.invoke)
    if operation.complete is None:
        return tr("{fact} (sent at {sent}, no answer)", fact=fact, sent=sent)
    return tr(
        "{fact} (sent at {sent}, answered at {answered})", fact=fact, sent=sent, answered=when(operation.complete)
    )


def _after(operation: Operation, when: When) -> str:
    return tr("After that, {request}", request=_timed(operation, when))


def _joined(*sentences: str) -> str:
    """Join sentences into one text, with full stops between them."""
    return tr_as("between sentences", ". ").join(sentences).replace(". you ", ". You ")
