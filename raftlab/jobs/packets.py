"""Encode the states of a search for another process, or for a file.

A state is an integer made of bit fields. Each field holds a number that represents a value, such as the state of a
node. Each process gives different numbers to the same values. So for each new number, the sender adds an example: "Step
3 from state A leads to state B." The receiver takes the same step in its own model, and learns its own numbers for B.
"""

from __future__ import annotations

from itertools import repeat
from typing import TYPE_CHECKING, Literal

import numpy as np
from msgspec import Struct

from raftlab.explore.cluster import BITS, FIELD, ClusterModel

if TYPE_CHECKING:
    from collections.abc import Sequence

    from numpy.typing import NDArray

    from raftlab.explore.search import Model, Search

    Integers = NDArray[np.int64]

_LITTLE: repeat[Literal["little"]] = repeat("little")


class Packet(Struct, frozen=True):
    """States in the sender's numbering, with the examples that explain new numbers.

    An example is (state, index of the step, next state). `stuck` is a copy of `NodeStates.stuck`.
    """

    examples: list[tuple[bytes, int, bytes]]
    states: bytes
    stuck: bool


class Layout:
    """Converts states between three forms: integers, bytes, and rows with one column for each bit field."""

    def __init__(self, model: Model) -> None:
        # Count the fields in the start state. With only one node, the last field is 0, so assume at least 3 fields.
        self.shifts = range(0, max(model.start.bit_length(), 3 * BITS), BITS)
        self.size = (len(self.shifts) * BITS + 7) // 8

    def data(self, states: Sequence[int]) -> bytes:
        """Return the bytes of these states. They end with 8 spare bytes, because we read whole words."""
        return b"".join([*map(int.to_bytes, states, repeat(self.size), _LITTLE), bytes(8)])

    def rows(self, data: bytes) -> Integers:
        """Return one row for each state in `data`."""
        return np.column_stack([self._words(data, shift) >> shift % 8 & FIELD for shift in self.shifts])

    def states(self, rows: Integers) -> list[int]:
        """Return each row as one integer."""
        data = bytearray(len(rows) * self.size + 8)
        for shift, column in zip(self.shifts, rows.T, strict=True):
            words = self._words(data, shift)
            words |= column << shift % 8
        return list(map(int.from_bytes, np.frombuffer(data[:-8], f"V{self.size}").tolist(), _LITTLE))

    def _words(self, data: bytes | bytearray, shift: int) -> Integers:
        """Return a view with one 64-bit word for each state. The word has the field at the bit position `shift`."""
        count = (len(data) - 8) // self.size
        return np.ndarray(count, "<i8", data, shift // 8 if count else 0, (self.size,))


class _Table:
    """A map from integers to integers that can look up a whole array at once. A missing key gives -1."""

    def __init__(self) -> None:
        self._values = np.full(1, -1, np.int64)

    def put(self, key: int, value: int) -> None:
        if key >= len(self._values) - 1:
            self._values = np.pad(self._values, (0, key + 1), constant_values=-1)
        self._values[key] = value

    def one(self, key: int) -> int:
        return int(self._values[key]) if key < len(self._values) else -1

    def many(self, keys: Integers) -> Integers:
        return self._values.take(keys, mode="clip")


class Translator:
    """Packs and unpacks states for one other process. That process must unpack all packets in their order."""

    def __init__(self, search: Search) -> None:
        self._model, self._parents = search.model, search.parents
        self._layout = Layout(search.model)
        self._explained = {shift: _Table() for shift in self._layout.shifts}
        self._ours = {shift: _Table() for shift in self._layout.shifts}
        self._examples: list[tuple[bytes, int, bytes]] = []
        for tables in (self._explained, self._ours):
            _note(tables, self._model.start, self._model.start)

    def pack(self, states: Sequence[int]) -> Packet:
        """Return a packet with these states. The search must have found them already."""
        data = self._layout.data(states)
        for explained, numbers in zip(self._explained.values(), self._layout.rows(data).T, strict=True):
            new = np.flatnonzero(explained.many(numbers) < 0)
            for place in new[np.unique(numbers[new], return_index=True)[1]]:
                self._explain(states[place])
        examples, self._examples = self._examples, []
        return Packet(examples, data, isinstance(self._model, ClusterModel) and self._model.nodes.stuck)

    def unpack(self, packet: Packet) -> list[int]:
        """Return the packet's states in this process's numbering.

        A damaged packet can raise ValueError or IndexError.
        """
        if packet.stuck and isinstance(self._model, ClusterModel):
            self._model.nodes.stuck = True
        for before, step, after in packet.examples:
            self._learn(int.from_bytes(before), step, int.from_bytes(after))
        rows = np.column_stack(list(map(_Table.many, self._ours.values(), self._layout.rows(packet.states).T)))
        if (rows < 0).any():
            raise ValueError("a number has no example")  # not for people
        return self._layout.states(rows)

    def _is_new(self, state: int) -> bool:
        return any(table.one(state >> shift & FIELD) < 0 for shift, table in self._explained.items())

    def _explain(self, state: int) -> None:
        if self._is_new(state):
            parent = self._parents[state]
            assert parent is not None
            self._explain(parent)
            self._add_example(parent, self._model.successors(parent).index(state), state)

    def _add_example(self, parent: int, step: int, state: int) -> None:
        self._examples.append((parent.to_bytes(self._layout.size), step, state.to_bytes(self._layout.size)))
        _note(self._explained, state, state)

    def _learn(self, before: int, step: int, after: int) -> None:
        fields = [ours.one(before >> shift & FIELD) << shift for shift, ours in self._ours.items()]
        if min(fields) < 0 or self._model.broken(parent := sum(fields)):
            raise ValueError("an example starts in an impossible state")  # not for people
        state = self._model.successors(parent)[step]
        _note(self._ours, after, state)
        if self._is_new(state):  # Prepare the example for the other process now, while we still know the parent.
            self._add_example(parent, step, state)


def _note(tables: dict[int, _Table], key: int, value: int) -> None:
    for shift, table in tables.items():
        if table.one(key >> shift & FIELD) not in (-1, value >> shift & FIELD):
            raise ValueError("the same step has different results in two processes")  # not for people
        table.put(key >> shift & FIELD, value >> shift & FIELD)
