"""Encode the states of a search for a checkpoint file.

A state is an integer made of bit fields. Each field holds a number that represents a value, such as the state of a
node. Each search can give different numbers to the same values. So for each new number, the writer adds an example:
"Step 3 from state A leads to state B." The reader takes the same step in its model, and learns its own numbers for B.
"""

from __future__ import annotations

from array import array
from typing import TYPE_CHECKING, Any, Literal

import numpy as np
from msgspec import Struct

from raftlab.explore.cluster import ClusterModel
from raftlab.explore.fields import FIELD
from raftlab.jobs.states import Layout

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.explore.search import Model
    from raftlab.jobs.states import Rows, StateTable


class Packet(Struct, frozen=True):
    """States in the writer's numbering, with the examples that explain new numbers.

    An example is (state, index of the step, next state). `stuck` is a copy of `NodeStates.stuck`.
    `columns` has the numbers of each bit field, and how many bytes each of these numbers takes.
    """

    examples: list[tuple[bytes, int, bytes]]
    columns: list[tuple[bytes, Literal[1, 2, 4]]]
    stuck: list[str]


class _Table:
    """A map from integers to integers that can look up a whole array at once. A missing key gives -1."""

    def __init__(self) -> None:
        self._values = array("i", [-1])  # The last value stays -1. Python reads this type faster than a NumPy array.

    def put(self, key: int, value: int) -> None:
        if key >= len(self._values) - 1:
            self._values.extend([-1] * (key + 1))
        self._values[key] = value

    def one(self, key: int) -> int:
        return self._values[key] if key < len(self._values) else -1

    def many(self, keys: Rows) -> Rows:
        return np.frombuffer(self._values, np.int32).take(keys, mode="clip")


class Translator:
    """Packs or unpacks the states of one file. The reader must unpack all packets in their order."""

    def __init__(self, model: Model) -> None:
        self._model, self._layout = model, Layout(model)
        self._explained = {shift: _Table() for shift in self._layout.shifts}
        self._ours = {shift: _Table() for shift in self._layout.shifts}
        self._examples: list[tuple[bytes, int, bytes]] = []
        for tables in (self._explained, self._ours):
            _note(tables, model.start, model.start)

    def pack(self, table: StateTable, first: int, end: int) -> Packet:
        """Return a packet with the states `table.rows[first:end]`."""
        columns: list[tuple[bytes, Any]] = []
        for explained, numbers in zip(self._explained.values(), table.rows[first:end].T.copy(), strict=True):
            new = np.flatnonzero(explained.many(numbers) < 0)
            for place in new[np.unique(numbers[new], return_index=True)[1]].tolist():
                self._explain(table.ancestors(first + place))
            size = np.min_scalar_type(numbers.max(initial=0)).itemsize
            columns.append((numbers.astype(f"<u{size}").tobytes(), size))
        examples, self._examples = self._examples, []
        stuck = sorted(self._model.nodes.stuck) if isinstance(self._model, ClusterModel) else []
        return Packet(examples, columns, stuck)

    def unpack(self, packet: Packet) -> Rows:
        """Return the packet's states in this process's numbering.

        A damaged packet can raise ValueError or IndexError.
        """
        if isinstance(self._model, ClusterModel):
            self._model.nodes.stuck.update(packet.stuck)
        for before, step, after in packet.examples:
            self._learn(int.from_bytes(before), step, int.from_bytes(after))
        theirs = [np.frombuffer(data, f"<u{size}") for data, size in packet.columns]
        rows = np.column_stack([ours.many(it) for ours, it in zip(self._ours.values(), theirs, strict=True)])
        if (rows < 0).any():
            raise ValueError("a number has no example")  # not translated
        return rows

    def _is_new(self, state: int) -> bool:
        return any(table.one(state >> shift & FIELD) < 0 for shift, table in self._explained.items())

    def _explain(self, ancestors: Iterator[int]) -> int:
        """Add the examples that the first of these states needs, and return that state."""
        state = next(ancestors)
        if self._is_new(state):
            parent = self._explain(ancestors)
            step, size = self._model.successors(parent).index(state), self._layout.size
            self._examples.append((parent.to_bytes(size), step, state.to_bytes(size)))
            _note(self._explained, state, state)
        return state

    def _learn(self, before: int, step: int, after: int) -> None:
        fields = [ours.one(before >> shift & FIELD) << shift for shift, ours in self._ours.items()]
        if min(fields) < 0 or self._model.broken(parent := sum(fields)):
            raise ValueError("an example starts in an impossible state")  # not translated
        _note(self._ours, after, self._model.successors(parent)[step])


def _note(tables: dict[int, _Table], key: int, value: int) -> None:
    for shift, table in tables.items():
        known = table.one(key >> shift & FIELD)
        if known < 0:
            table.put(key >> shift & FIELD, value >> shift & FIELD)
        elif known != value >> shift & FIELD:
            raise ValueError("the same step has different results in two searches")  # not translated
