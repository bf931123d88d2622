"""Compute the result of applying an entry to a state machine.

The result depends only on the entry and on the state of the machine. That is why the machines of all nodes stay equal
(5.3). An invalid command raises no exception: it gives a result with the outcome "error".

A client that gets no answer repeats its request, so the log can contain the request twice. For this reason, the machine
remembers the last request of each client, together with its answer. If that request appears a second time, the machine
doesn't apply it again (dissertation 6.3).
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

from raftlab.core.operations import (
    Add,
    Compact,
    Delete,
    Get,
    Grant,
    Malformed,
    Opaque,
    Put,
    Revoke,
    Simple,
    Transaction,
    as_integer,
    parse,
    plain_put,
)
from raftlab.core.store import NOTHING, Change, LeaseChange, Result
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.core.log import Entry
    from raftlab.core.machine import Machine


def execute(machine: Machine, entry: Entry) -> Result:
    """Return the result of applying an entry to a machine. The machine doesn't change."""
    if entry.kind != "normal":
        return NOTHING
    client, sequence = entry.client, entry.sequence
    if client is None or sequence <= 0:
        client, sequence = None, 0
    else:
        last = machine.last_result(client)
        if last is not None and sequence <= last.sequence:
            if sequence < last.sequence:
                # A session stores only the last answer. The client no longer waits for older answers.
                return Result("repeated", None, (), machine.revision)
            return Result("repeated", last.answer, (), machine.revision, first_outcome=last.outcome)
    put = plain_put(entry.text)
    if put is not None:
        return Result("ok", None, (Change(*put),), machine.revision + 1, client, sequence)
    operation = parse(entry.text)
    effect = _BY_OPERATION[type(operation)](machine, operation)
    revision = machine.revision + 1 if effect.changes else machine.revision
    return Result(
        effect.outcome, effect.answer, effect.changes, revision, client, sequence, effect.lease, effect.compacted
    )


def _put(machine: Machine, put: Put) -> Result:
    return _all_of(machine, "ok", (put,))


def _get(machine: Machine, get: Get) -> Result:
    return Result("ok", machine.value(get.key))


def _delete(machine: Machine, delete: Delete) -> Result:
    found = machine.get(delete.key)
    return Result("ok", "0") if found is None else Result("ok", "1", (Change(delete.key, None),))


def _add(machine: Machine, add: Add) -> Result:
    found = machine.get(add.key)
    number = 0 if found is None else as_integer(found.value)
    if number is None:
        return Result("error", stored("the value of {key} is not an integer", key=add.key))
    total = str(number + add.amount)
    return Result("ok", total, (Change(add.key, total, found.lease if found is not None else None),))


def _transaction(machine: Machine, transaction: Transaction) -> Result:
    for comparison in transaction.comparisons:
        found = machine.get(comparison.key)
        value, revision = (None, 0) if found is None else (found.value, found.mod_revision)
        if not comparison.holds(value, revision):
            return _all_of(machine, "else", transaction.otherwise)
    return _all_of(machine, "ok", transaction.then)


def _all_of(machine: Machine, outcome: str, operations: tuple[Simple, ...]) -> Result:
    """Return the result of several operations that share one revision. If one operation fails, nothing changes.

    A `get` sees the earlier writes of its transaction. The answer to one `get` is the key's value. With several `get`
    operations, the answer looks like `x=3; y missing`.
    """
    changes: dict[str, Change] = {}
    read: list[tuple[str, str | None]] = []
    for operation in operations:
        key = operation.key
        if isinstance(operation, Put):
            if operation.lease is not None and machine.lease_ttl_us(operation.lease) is None:
                return _no_lease(operation.lease)
            changes[key] = Change(key, operation.value, operation.lease)
        elif isinstance(operation, Delete):
            if machine.get(key) is not None:
                changes[key] = Change(key, None)
        else:
            read.append((key, changes[key].value if key in changes else machine.value(key)))
    if len(read) == 1:
        answer = read[0][1]
    else:
        parts = (f"{key} missing" if value is None else f"{key}={value}" for key, value in read)  # not translated
        answer = "; ".join(parts) or None
    return Result(outcome, answer, tuple(changes.values()))


def _grant(machine: Machine, grant: Grant) -> Result:
    if machine.lease_ttl_us(grant.lease) is not None:
        return Result("error", stored("the lease {lease} already exists", lease=grant.lease))
    return Result("ok", None, lease=LeaseChange(grant.lease, grant.ttl_us))


def _revoke(machine: Machine, revoke: Revoke) -> Result:
    if machine.lease_ttl_us(revoke.lease) is None:
        return _no_lease(revoke.lease)
    keys = machine.lease_keys(revoke.lease)
    changes = tuple(Change(key, None) for key in keys)
    return Result("ok", str(len(keys)), changes, lease=LeaseChange(revoke.lease, None))


def _compact(machine: Machine, compact: Compact) -> Result:
    if compact.revision > machine.revision:
        text = stored("revision {revision} doesn't exist yet. The latest revision is {latest}")
        return Result("error", text.format(revision=compact.revision, latest=machine.revision))
    if compact.revision <= machine.compacted_revision:
        text = stored("the store is already compacted up to revision {compacted_revision}")
        return Result("error", text.format(compacted_revision=machine.compacted_revision))
    return Result("ok", None, compacted=compact.revision)


def _opaque(machine: Machine, opaque: Opaque) -> Result:
    return Result("ok")


def _malformed(machine: Machine, malformed: Malformed) -> Result:
    return Result("error", malformed.reason)


def _no_lease(lease: str) -> Result:
    return Result("error", stored("there is no lease {lease}", lease=lease))


# This table has one function for each class of operation. `execute` adds the revision and the request to the result.
_BY_OPERATION: Final[dict[type, Callable[[Machine, Any], Result]]] = {
    Put: _put, Get: _get, Delete: _delete, Add: _add, Transaction: _transaction, Grant: _grant, Revoke: _revoke,
    Compact: _compact, Opaque: _opaque, Malformed: _malformed,
}  # fmt: skip
