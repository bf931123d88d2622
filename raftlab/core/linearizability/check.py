"""Check if a history of client operations is linearizable (Herlihy and Wing, 1990).

Imagine that each operation happens at one moment between its request and its answer. A single store runs the operations
in the order of these moments. The history is linearizable if some choice of moments gives the answers that the clients
got. `check` handles each key separately. But if keys appear in the same transaction, it handles these keys together.

An operation without an answer can take effect at any time after its request, or never. The search ignores such an
operation if no answer can depend on it.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from msgspec import UNSET, UnsetType

from raftlab.core.linearizability import explanations, nearby, unique_values
from raftlab.core.linearizability.explanations import When
from raftlab.core.linearizability.operation import READ, WRITE, CheckOutcome, Operation, Value, Verdict
from raftlab.core.linearizability.search import Search
from raftlab.core.linearizability.transitions import initial_state, transition_of, value_in

STEPS = 2_000_000
"""The search tries at most this many choices for each group of keys. This takes about ten seconds."""

PATIENCE = 2_000
"""After this many steps without progress, the search pauses, and `nearby.prove` looks for a quick proof."""


def check(operations: Iterable[Operation], steps: int = STEPS, when: When = str) -> tuple[Verdict, ...]:
    """Return one verdict for each key, or for each group of keys that share a transaction, sorted by key.

    `operations` can be in any order, but must not include refused requests. A group gets the verdict UNKNOWN if its
    search needs more than `steps` steps. No key exists at the start. `when` formats a moment for the explanation.
    """
    return tuple(_check(keys, members, steps, when) for keys, members in partitions(operations))


def partitions(operations: Iterable[Operation]) -> list[tuple[tuple[str, ...], list[Operation]]]:
    """Group the operations by key, and sort the groups. Keys that appear in one transaction share a group.

    Leave out a transaction without keys.
    """
    parent: dict[str, str] = {}  # The keys of a group form a tree. A root is its own parent (union-find).

    def find(key: str) -> str:
        root = key
        while parent.setdefault(root, root) != root:
            root = parent[root]
        while parent[key] != root:
            parent[key], key = root, parent[key]
        return root

    by_key: dict[str, list[Operation]] = {}
    for operation in operations:
        keys = operation.keys
        if keys:
            by_key.setdefault(keys[0], []).append(operation)
        for key in keys:
            parent[find(key)] = find(keys[0])
    groups: dict[str, list[str]] = {}
    for key in sorted(parent):
        groups.setdefault(find(key), []).append(key)
    return [(tuple(keys), [it for key in keys for it in by_key.get(key, ())]) for keys in groups.values()]


def _check(keys: tuple[str, ...], members: list[Operation], steps: int, when: When) -> Verdict:
    relevant = _relevant(members)
    if len(keys) == 1 and unique_values.applies_to(relevant):
        return _check_unique(keys, members, relevant, when)
    slots = {key: slot for slot, key in enumerate(keys)}
    transitions = [transition_of(it, slots) for it in relevant]
    asked, answered = [it.invoke for it in relevant], [it.complete for it in relevant]
    search = Search(asked, answered, transitions, slots, [initial_state(keys)])
    patience = PATIENCE
    found = search.run(steps, patience)
    while found.place is not None and not found.proved and found.steps < steps:
        patience *= nearby.GROWTH
        found = nearby.prove(search, relevant, keys, steps, patience) or search.run(steps, patience)
    if found.place is None:
        return _linearizable(keys, members)
    offender = relevant[search.points[found.place].number]
    if not found.proved:
        assert offender.complete is not None
        explained = sum(it.complete is not None and it.complete < offender.complete for it in members)
        text = explanations.gave_up(keys, found.steps, explained, offender, when)
        return Verdict(keys, CheckOutcome.UNKNOWN, len(members), text)
    values: tuple[Value, ...] = ()
    if len(offender.keys) == 1:
        key = offender.keys[0]
        possible = [value_in(state, slots, key) for state in found.states]
        possible += [it.value for it in members if it.kind == WRITE and it.key == key and _may_precede(it, offender)]
        values = tuple(dict.fromkeys(possible))
    reason = explanations.explain(offender, members, values, when)
    return Verdict(keys, CheckOutcome.VIOLATED, len(members), reason, offender)


def _check_unique(keys: tuple[str, ...], members: list[Operation], relevant: list[Operation], when: When) -> Verdict:
    found = unique_values.first_contradiction(relevant)
    if found is None:
        return _linearizable(keys, members)
    reason = explanations.explain(found.offender, members, (), when, found)
    return Verdict(keys, CheckOutcome.VIOLATED, len(members), reason, found.offender)


def _relevant(members: list[Operation]) -> list[Operation]:
    """Return the operations that matter. Drop unanswered reads, and unanswered writes whose value no client saw."""
    wanted: set[Value | UnsetType] = set()
    for operation in members:
        if operation.kind == READ:
            if operation.complete is not None:
                wanted.add(operation.output)
        elif operation.kind != WRITE:
            # We don't know which value this operation saw, so every write matters.
            return [it for it in members if not _is_unanswered_read(it)]
    return [it for it in members if not _is_unanswered_read(it) and not _is_unseen_write(it, wanted)]


def _is_unanswered_read(operation: Operation) -> bool:
    return operation.kind == READ and (operation.complete is None or operation.output is UNSET)


def _is_unseen_write(operation: Operation, wanted: set[Value | UnsetType]) -> bool:
    return operation.kind == WRITE and operation.complete is None and operation.value not in wanted


def _may_precede(operation: Operation, offender: Operation) -> bool:
    """Return whether an operation has no answer, and began before `offender` got its wrong answer."""
    return operation.complete is None and operation.invoke < (offender.complete or 0)


def _linearizable(keys: tuple[str, ...], members: Sequence[Operation]) -> Verdict:
    return Verdict(keys, CheckOutcome.LINEARIZABLE, len(members), explanations.agrees(keys, len(members)))
