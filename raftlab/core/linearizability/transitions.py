"""Prepare operations for the search: which values each operation needs, and which values it writes.

The state of a group of keys is a tuple with one value for each key. For a single key, the state is just its value. The
search keeps thousands of states, so a state must be immutable.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Mapping, Sequence
from typing import NamedTuple

from msgspec import UNSET, Struct

from raftlab.core.linearizability.evidence import values_written
from raftlab.core.linearizability.operation import ADD, DELETE, READ, TRANSACTION, WRITE, Operation, Value
from raftlab.core.operations import Delete, Put, Simple, Transaction, as_integer, parse

State = Hashable
IMPOSSIBLE = object()
"""The result of `apply` if the client's answer is impossible in this state."""

ANY = object()
"""In `Transition.reads`, this marker means that the operation reads the key, but needs no particular value."""

Apply = Callable[[State], object]


class Pair(Struct, frozen=True, gc=False):
    """A key and its value. The value can also be ANY, or UNSET for an unknown value."""

    key: str
    value: object


class Transition(Struct):
    """One operation, prepared for the search.

    - `apply(state)` returns the state after the operation, or IMPOSSIBLE.
    - `reads` has the values that the operation must find, and `writes` has the values that it can write.
    - `is_read_only` is True if the operation never changes the state.
    - `blind_write` is set for an operation that writes a value without reading the old one.
    - `signature` is equal for operations that have the same effect and got the same answer.
    """

    apply: Apply
    signature: Hashable
    reads: tuple[Pair, ...]
    writes: tuple[Pair, ...]
    is_read_only: bool = False
    blind_write: Pair | None = None


def transition_of(operation: Operation, slots: Mapping[str, int]) -> Transition:
    """Return the transition of an operation. `slots` has the position of each key in the state."""
    if operation.kind == TRANSACTION:
        return _transaction(operation, slots)
    key, value, succeeded = operation.key, operation.value, operation.succeeded
    signature = (operation.kind, key, value, operation.output, succeeded)
    writes = tuple(Pair(key, written) for written in values_written(operation, key))
    if operation.kind == WRITE or (operation.kind == DELETE and succeeded is None):
        return Transition(_lift(lambda _: value, slots, key), signature, (), writes, blind_write=Pair(key, value))
    single, wanted, is_read_only = _SINGLE[operation.kind](operation)
    return Transition(_lift(single, slots, key), signature, (Pair(key, wanted),), writes, is_read_only=is_read_only)


def initial_state(keys: tuple[str, ...]) -> State:
    """Return the first state of a group of keys. No key exists yet."""
    return None if len(keys) == 1 else (None,) * len(keys)


def value_in(state: State, slots: Mapping[str, int], key: str) -> Value:
    """Return the value of a key in a state."""
    current = state if len(slots) == 1 else state[slots[key]]  # type: ignore[index]
    return current  # type: ignore[return-value]


def _lift(single: Callable[[Value], object], slots: Mapping[str, int], key: str) -> Apply:
    """Turn a function that changes one key's value into a function that changes the state of all keys."""
    if len(slots) == 1:
        return single  # type: ignore[return-value]
    slot = slots[key]

    def apply(state: State) -> object:
        assert isinstance(state, tuple)
        after = single(state[slot])
        if after is IMPOSSIBLE:
            return IMPOSSIBLE
        return (*state[:slot], after, *state[slot + 1 :])

    return apply


class _Single(NamedTuple):
    """An operation on one key. It must find the value `wanted`. `apply` returns the new value, or IMPOSSIBLE."""

    apply: Callable[[Value], object]
    wanted: object
    is_read_only: bool


def _read(operation: Operation) -> _Single:
    output = operation.output
    if output is UNSET:
        return _Single(lambda current: current, ANY, is_read_only=True)
    return _Single(lambda current: current if current == output else IMPOSSIBLE, output, is_read_only=True)


def _delete(operation: Operation) -> _Single:
    if operation.succeeded:
        return _Single(lambda current: IMPOSSIBLE if current is None else None, ANY, is_read_only=False)
    return _Single(lambda current: IMPOSSIBLE if current is not None else None, None, is_read_only=True)


def _add(operation: Operation) -> _Single:
    amount, output, succeeded = int(operation.value or "0"), operation.output, operation.succeeded

    def apply(current: Value) -> object:
        number = 0 if current is None else as_integer(current)
        if number is None:
            return IMPOSSIBLE if succeeded or output is not UNSET else current
        after = str(number + amount)
        return IMPOSSIBLE if succeeded is False or output not in (UNSET, after) else after

    return _Single(apply, ANY, is_read_only=succeeded is False)


_SINGLE: Mapping[str, Callable[[Operation], _Single]] = {READ: _read, DELETE: _delete, ADD: _add}


def _transaction(operation: Operation, slots: Mapping[str, int]) -> Transition:
    asked = parse(operation.text)
    assert isinstance(asked, Transaction), f"{operation.text!r} is no transaction"
    succeeded, output = operation.succeeded, operation.output
    has_one_key = len(slots) == 1

    def apply(state: State) -> object:
        values: list[Value] = [state] if has_one_key else list(state)  # type: ignore[call-overload, list-item]
        holds = all(test.holds(values[slots[test.key]], 0) for test in asked.comparisons)
        if succeeded is not None and holds is not succeeded:
            return IMPOSSIBLE
        answer = _follow(asked.then if holds else asked.otherwise, values, slots)
        if output not in (UNSET, answer):
            return IMPOSSIBLE
        return values[0] if has_one_key else tuple(values)

    branches = {True: asked.then, False: asked.otherwise, None: (*asked.then, *asked.otherwise)}[succeeded]
    is_read_only = not any(isinstance(it, Put | Delete) for it in branches)
    signature = (TRANSACTION, operation.text, output, succeeded)
    reads = tuple(Pair(key, ANY) for key in operation.keys)
    writes = tuple(Pair(key, written) for key in operation.keys for written in values_written(operation, key))
    return Transition(apply, signature, reads, writes, is_read_only=is_read_only)


def _follow(branch: Sequence[Simple], values: list[Value], slots: Mapping[str, int]) -> Value:
    """Run the `then` or `else` part of a transaction on `values`. Return the answer that the state machine gives."""
    answers: list[tuple[str, Value]] = []
    for it in branch:
        slot = slots[it.key]
        if isinstance(it, Put):
            values[slot] = it.value
        elif isinstance(it, Delete):
            values[slot] = None
        else:
            answers.append((it.key, values[slot]))
    if len(answers) == 1:
        return answers[0][1]
    parts = (f"{key} missing" if value is None else f"{key}={value}" for key, value in answers)  # not translated
    return "; ".join(parts) or None
