"""Prepare operations for the search: which values each operation needs, and which values it writes.

The state of a group of keys is a tuple with one value for each key. For a single key, the state is just its value. The
search keeps thousands of states, so never change a state in place.
"""

from __future__ import annotations

from collections.abc import Callable, Hashable, Mapping, Sequence

from msgspec import UNSET, Struct

from raftlab.core.linearizability.evidence import left
from raftlab.core.linearizability.operation import ADD, DELETE, READ, TRANSACTION, WRITE, Operation, Value
from raftlab.core.operations import Delete, Put, Simple, Transaction, as_integer, parse

State = Hashable
IMPOSSIBLE = object()
"""The result of `apply` if the client's answer is impossible in this state."""

ANY = object()
"""In `Transition.uses`, this marker means that the operation reads the key, but needs no particular value."""

Apply = Callable[[State], object]


class Transition(Struct):
    """One operation, prepared for the search.

    - `apply(state)` returns the state after the operation, or IMPOSSIBLE.
    - `observer` is True if the operation never changes the state.
    - `blind` is the pair (key, value) for an operation that writes without reading. For other operations, it is None.
    - `uses` has the pairs (key, value) or (key, ANY) that the operation reads.
    - `leaves` has the pairs that the operation can write. UNSET stands for an unknown value.
    - `signature` is equal for operations that have the same effect and got the same answer.
    """

    apply: Apply
    signature: Hashable
    uses: tuple[tuple[str, object], ...]
    leaves: tuple[tuple[str, object], ...]
    observer: bool = False
    blind: tuple[str, Value] | None = None


def transition_of(operation: Operation, places: Mapping[str, int]) -> Transition:
    """Return the transition of an operation. `places` has the position of each key in the state."""
    if operation.kind == TRANSACTION:
        return _transaction(operation, places)
    key, value, succeeded = operation.key, operation.value, operation.succeeded
    signature = (operation.kind, key, value, operation.output, succeeded)
    leaves = tuple((key, what) for what in left(operation, key))
    if operation.kind == WRITE or (operation.kind == DELETE and succeeded is None):
        return Transition(_lift(lambda _: value, places, key), signature, (), leaves, blind=(key, value))
    single, wanted, observer = _SINGLE[operation.kind](operation)
    return Transition(_lift(single, places, key), signature, ((key, wanted),), leaves, observer=observer)


def initial_state(keys: tuple[str, ...]) -> State:
    """Return the first state of a group of keys. No key exists yet."""
    return None if len(keys) == 1 else (None,) * len(keys)


def value_in(state: State, places: Mapping[str, int], key: str) -> Value:
    """Return the value of a key in a state."""
    held = state if len(places) == 1 else state[places[key]]  # type: ignore[index]
    return held  # type: ignore[return-value]


def _lift(single: Callable[[Value], object], places: Mapping[str, int], key: str) -> Apply:
    """Turn a function that changes one key's value into a function that changes the state of all keys."""
    if len(places) == 1:
        return single  # type: ignore[return-value]
    place = places[key]

    def apply(state: State) -> object:
        assert isinstance(state, tuple)
        after = single(state[place])
        if after is IMPOSSIBLE:
            return IMPOSSIBLE
        return (*state[:place], after, *state[place + 1 :])

    return apply


_Single = tuple[Callable[[Value], object], object, bool]
"""An operation on one key, in three parts: its function, the value that it must read, and whether it is read-only."""


def _read(operation: Operation) -> _Single:
    output = operation.output
    if output is UNSET:
        return lambda held: held, ANY, True
    return lambda held: held if held == output else IMPOSSIBLE, output, True


def _delete(operation: Operation) -> _Single:
    if operation.succeeded:
        return lambda held: IMPOSSIBLE if held is None else None, ANY, False
    return lambda held: IMPOSSIBLE if held is not None else None, None, True


def _add(operation: Operation) -> _Single:
    amount, output, succeeded = int(operation.value or "0"), operation.output, operation.succeeded

    def apply(held: Value) -> object:
        number = 0 if held is None else as_integer(held)
        if number is None:
            return IMPOSSIBLE if succeeded or output is not UNSET else held
        after = str(number + amount)
        return IMPOSSIBLE if succeeded is False or output not in (UNSET, after) else after

    return apply, ANY, succeeded is False


_SINGLE: Mapping[str, Callable[[Operation], _Single]] = {READ: _read, DELETE: _delete, ADD: _add}


def _transaction(operation: Operation, places: Mapping[str, int]) -> Transition:
    asked = parse(operation.text)
    assert isinstance(asked, Transaction), f"{operation.text!r} is no transaction"
    succeeded, output = operation.succeeded, operation.output
    alone = len(places) == 1

    def apply(state: State) -> object:
        values: list[Value] = [state] if alone else list(state)  # type: ignore[call-overload, list-item]
        holds = all(test.holds(values[places[test.key]], 0) for test in asked.comparisons)
        if succeeded is not None and holds is not succeeded:
            return IMPOSSIBLE
        answer = _follow(asked.then if holds else asked.otherwise, values, places)
        if output not in (UNSET, answer):
            return IMPOSSIBLE
        return values[0] if alone else tuple(values)

    branches = {True: asked.then, False: asked.otherwise, None: (*asked.then, *asked.otherwise)}[succeeded]
    observer = not any(isinstance(it, Put | Delete) for it in branches)
    signature = (TRANSACTION, operation.text, output, succeeded)
    uses = tuple((key, ANY) for key in operation.keys)
    leaves = tuple((key, what) for key in operation.keys for what in left(operation, key))
    return Transition(apply, signature, uses, leaves, observer=observer)


def _follow(branch: Sequence[Simple], values: list[Value], places: Mapping[str, int]) -> Value:
    """Run the `then` or `else` part of a transaction on `values`. Return the answer that the state machine gives."""
    answers: list[tuple[str, Value]] = []
    for it in branch:
        place = places[it.key]
        if isinstance(it, Put):
            values[place] = it.value
        elif isinstance(it, Delete):
            values[place] = None
        else:
            answers.append((it.key, values[place]))
    if len(answers) == 1:
        return answers[0][1]
    parts = (f"{key} missing" if value is None else f"{key}={value}" for key, value in answers)  # not translated
    return "; ".join(parts) or None
