"""Prove a violation with only the operations near the wrong answer.

To prove a violation, the main search must try all choices since the start. But usually only a few operations cause the
violation. Suppose that the main search is stuck at an answer. This module starts a new search shortly before this
answer. The new search tries every state that was possible at its start. If an operation had no answer yet at this
start, the new search can leave it out. If even the new search can't explain the answer, the history is not
linearizable.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import product
from math import prod

from msgspec import UNSET

from raftlab.core.linearizability.evidence import value_after, values_written
from raftlab.core.linearizability.operation import ADD, Operation, Value
from raftlab.core.linearizability.search import Found, Search
from raftlab.core.linearizability.transitions import State
from raftlab.core.operations import as_integer

WINDOW = 8
"""The first try goes back by this many requests and answers, from the place where the main search is stuck."""

GROWTH = 8
"""Each further try goes back this many times as far. The main search also becomes this many times as patient."""
MOST_STATES = 4096
"""The new search starts from at most this many states. If more states are possible, this try fails."""


def prove(
    search: Search, operations: Sequence[Operation], keys: Sequence[str], steps: int, patience: int
) -> Found | None:
    """Try to prove that no order explains the answer at which `search` is stuck. Return None if the proof fails.

    Each try starts earlier in the history than the previous try, and takes at most `patience` steps. This function adds
    these steps to `search.steps`, and stops when `search.steps` reaches `steps`. `operations` are the operations of
    `search`.
    """
    window = WINDOW
    while window < search.farthest and search.steps < steps:
        budget = min(patience, steps - search.steps)
        found = _prove_from(search, search.farthest - window, operations, keys, budget)
        if found is not None:
            return found
        window *= GROWTH
    return None


def _prove_from(
    search: Search, begin: int, operations: Sequence[Operation], keys: Sequence[str], steps: int
) -> Found | None:
    """Search only from the place `begin` to the place where `search` is stuck. Return None if that proves nothing."""
    points, transitions = search.points[: search.farthest + 1], search.transitions
    asked = {point.number: place for place, point in enumerate(points) if not point.is_answer}
    answered = {point.number: place for place, point in enumerate(points) if point.is_answer}
    before = [number for number, place in asked.items() if place < begin]
    states = _states(before, asked, answered, begin, operations, keys)
    # A read without an answer in the window has no effect, and proves nothing.
    open_writes = [it for it in before if answered.get(it, begin) >= begin and not transitions[it].is_read_only]
    recent = [it for it in asked if asked[it] >= begin and (it in answered or not transitions[it].is_read_only)]
    nearby = Search(
        asked=[begin] * len(open_writes) + [asked[it] for it in recent],
        answered=[None] * len(open_writes) + [answered.get(it) for it in recent],
        transitions=[transitions[it] for it in open_writes + recent],
        slots=search.slots,
        initial=states,
        # There can be hundreds of open operations, and it is slow to track which ones took effect.
        # So let each operation take effect again and again. An `add` is the exception: its sum would keep growing.
        endless=[number for number, it in enumerate(open_writes) if operations[it].kind != ADD],
    )
    found = nearby.run(steps, steps)
    search.steps += found.steps
    return Found(search.farthest, found.states, proved=True, steps=search.steps) if states and found.proved else None


def _states(
    before: Sequence[int],
    asked: Mapping[int, int],
    answered: Mapping[int, int],
    begin: int,
    operations: Sequence[Operation],
    keys: Sequence[str],
) -> list[State]:
    """Return a list that includes every possible state at the place `begin`. Return [] if there are too many."""
    choices: list[list[Value]] = []
    for key in keys:
        # Each operation in `sure` shows the key's value. So the state before the newest of them doesn't matter.
        sure = [
            it for it in before if answered.get(it, begin) < begin and value_after(operations[it], key) is not UNSET
        ]
        since = max((asked[it] for it in sure), default=-1)
        values: dict[Value, None] = {} if sure else {None: None}
        later = [operations[it] for it in before if answered.get(it, begin) >= since]
        for operation in later:
            shown = (value_after(operation, key), *values_written(operation, key))
            values.update({value: None for value in shown if value is not UNSET})
        choices.append(_with_sums(values, [int(it.value or "0") for it in later if _is_unknown_sum(it, key)]))
    if prod(map(len, choices)) > MOST_STATES:
        return []
    return list(choices[0]) if len(keys) == 1 else list(product(*choices))


def _is_unknown_sum(operation: Operation, key: str) -> bool:
    return operation.kind == ADD and operation.key == key and operation.output is UNSET


def _with_sums(values: Mapping[Value, None], amounts: Sequence[int]) -> list[Value]:
    """Return the `values`, and the sums from adding some of the `amounts` to a value. Limit the number of sums."""
    sums = {0: None}
    for amount in amounts:
        if len(sums) <= MOST_STATES:
            sums |= {amount + each: None for each in sums}
    found = dict(values)
    for value in values:
        number = 0 if value is None else as_integer(value)
        if number is not None and amounts:
            found |= {str(number + each): None for each in sums}
    return list(found)
