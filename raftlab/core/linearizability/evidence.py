"""Find out which values an operation may have written, and whether a read returned an old value."""

from __future__ import annotations

from collections.abc import Iterable

from msgspec import UNSET, Struct, UnsetType

from raftlab.core.linearizability.operation import ADD, DELETE, READ, TRANSACTION, WRITE, Operation, Value
from raftlab.core.operations import Get, Put, Transaction, parse


class Overwritten(Struct, frozen=True):
    """A read that returned an old value.

    `source` is the last operation that could have written this value, or None for the empty key at the start.
    The operations in `newer` show that the key already had a newer value. This list is sorted by answer time. Each
    operation in it began after `source` ended, and ended before the read began.
    """

    read: Operation
    source: Operation | None
    newer: tuple[Operation, ...]


def overwritten(read: Operation, operations: Iterable[Operation]) -> Overwritten | None:
    """Return the proof that a read returned an old value, or None if `operations` don't prove this."""
    members = list(operations)
    sources = [
        it
        for it in members
        if it.invoke <= answered_at(read)
        and any(value in (UNSET, read.output) for value in values_written(it, read.key))
    ]
    if any(it.complete is None for it in sources) or (not sources and read.output is not None):
        return None
    source = max(sources, key=answered_at, default=None)
    over = -1 if source is None else answered_at(source)
    newer = [it for it in members if over < it.invoke and _contradicts(it, read)]
    return Overwritten(read, source, tuple(sorted(newer, key=answered_at))) if newer else None


def _contradicts(operation: Operation, read: Operation) -> bool:
    """Return whether an operation ended before the read began, and shows that the key had another value."""
    if operation.complete is None or operation.complete >= read.invoke:
        return False
    return value_after(operation, read.key) not in (UNSET, read.output)


def values_written(operation: Operation, key: str) -> list[Value | UnsetType]:
    """Return the values that an operation may have written to a key. UNSET stands for an unknown value."""
    if operation.kind == TRANSACTION:
        asked = parse(operation.text)
        assert isinstance(asked, Transaction)
        writes = [it for it in (*asked.then, *asked.otherwise) if not isinstance(it, Get) and it.key == key]
        return [it.value if isinstance(it, Put) else None for it in writes]
    if operation.key != key or operation.kind == READ or operation.succeeded is False:
        return []
    return [operation.output if operation.kind == ADD else operation.value]


def value_after(operation: Operation, key: str) -> Value | UnsetType:
    """Return the value of a key right after an answered operation, or UNSET if this is unknown."""
    if operation.key != key or operation.kind == TRANSACTION or operation.complete is None:
        return UNSET
    if operation.kind in (READ, ADD):
        return operation.output
    assert operation.kind in (WRITE, DELETE), operation.kind
    return operation.value


def answered_at(operation: Operation) -> int:
    """Return the moment of an operation's answer. The operation must have an answer."""
    assert operation.complete is not None
    return operation.complete
