"""Store millions of states in NumPy arrays. A `dict` of integers would need much more time and memory.

Here, a state is a row with one column for each of its bit fields.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import repeat
from typing import TYPE_CHECKING, Final, Literal

import numpy as np

from raftlab.explore.fields import BITS, FIELD

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from numpy.typing import NDArray

    from raftlab.explore.search import Model

    Integers = NDArray[np.int64]
    Rows = NDArray[np.int32]

MIX: Final = 0x5851F42D4C957F2D
"""If you multiply a number by this constant, the highest bits of the product are a good hash."""
_FREE: Final = 2**32 - 1
"""A slot with this value has no state."""
_AT_ONCE: Final = 30_000
"""Long work takes this many states at a time, so that it needs little memory and can pause."""
_SOON: Final = 1_000_000
"""The table makes room for at most this many states in advance."""
_LITTLE: repeat[Literal["little"]] = repeat("little")


class Layout:
    """Converts states between integers and rows."""

    def __init__(self, model: Model) -> None:
        # Count the fields in the start state. With only one node, the last field is 0, so assume at least 3 fields.
        self.shifts = range(0, max(model.start.bit_length(), 3 * BITS), BITS)
        self.size = (len(self.shifts) * BITS + 7) // 8

    def rows(self, states: Sequence[int]) -> Rows:
        """Return one row for each state."""
        data = b"".join([*map(int.to_bytes, states, repeat(self.size), _LITTLE), bytes(8)])
        return np.column_stack([(self._words(data, it) >> (it % 8)) & FIELD for it in self.shifts]).astype(np.int32)

    def states(self, rows: Rows) -> list[int]:
        """Return each row as one integer."""
        data = bytearray(len(rows) * self.size + 8)
        for shift, column in zip(self.shifts, rows.T.astype(np.int64), strict=True):
            words = self._words(data, shift)
            words |= column << shift % 8
        return list(map(int.from_bytes, np.frombuffer(data[:-8], f"V{self.size}").tolist(), _LITTLE))

    def state(self, row: Rows) -> int:
        """Return one row as an integer."""
        return sum(map(int.__lshift__, row.tolist(), self.shifts))

    def _words(self, data: bytes | bytearray, shift: int) -> Integers:
        """Return a view with one 64-bit word for each state. The word has the field at the bit position `shift`.

        The data must end with 8 spare bytes.
        """
        count = (len(data) - 8) // self.size
        return np.ndarray(count, "<i8", data, shift // 8 if count else 0, (self.size,))


class StateTable(Mapping[int, int | None]):
    """Maps each known state to its parent, like `Search.parents`.

    `rows` has the states in the order in which they were added, and `origins` has the index of each state's parent.
    Both arrays have spare room at the end. Don't keep a view of them, because they move when they grow.
    A hash table finds the index of a state. If a state's slot is in use, the state tries 1, 2, 3, … slots further.
    """

    def __init__(self, model: Model) -> None:
        self.layout = Layout(model)
        self.rows = self.layout.rows([model.start]).copy()
        self.origins = np.zeros(1, np.uint32)
        self._count, self._bits = 1, 0
        self._slots = np.zeros(0, np.uint32)
        self._make_room(0, lambda: None)

    def __len__(self) -> int:
        return self._count

    def __iter__(self) -> Iterator[int]:
        for first in range(0, self._count, _AT_ONCE):
            yield from self.layout.states(self.rows[first : min(first + _AT_ONCE, self._count)])

    def __getitem__(self, state: int) -> int | None:
        slot, tries = int(hashes(self.layout.rows([state]), self._bits)[0]), 0
        while (index := self._slots[slot]) != _FREE:
            if self.layout.state(self.rows[index]) == state:
                return self.layout.state(self.rows[self.origins[index]]) if index else None
            tries += 1
            slot = (slot + tries) % len(self._slots)
        raise KeyError(state)

    def ancestors(self, index: int) -> Iterator[int]:
        """Yield the state at `index`, then its parent, and so on. The last one is the start state."""
        yield self.layout.state(self.rows[index])
        if index:
            yield from self.ancestors(int(self.origins[index]))

    def bytes_to_grow(self) -> int:
        """Return how many more bytes the table can need soon."""
        is_nearly_full = 2 * (self._count + _SOON) > len(self._slots)
        for_slots = 3 * self._slots.nbytes if is_nearly_full else 0  # The hash table grows to 4 times its size.
        row_bytes = self.rows[:1].nbytes + self.origins.itemsize
        return for_slots + min(len(self.rows) // 8, _SOON) * row_bytes

    def add(self, rows: Rows, origins: Integers, serve_workers: Callable[[], None] = lambda: None) -> None:
        """Add each row that is new, in the given order. `origins` has the index of each row's parent.

        The hash table can need seconds to grow.
        During this time, we often call `serve_workers`, which can read `rows`.
        """
        self._make_room(len(rows), serve_workers)
        first = self._count
        self.rows[first : first + len(rows)] = rows
        slots = self._take_slots(first, first + len(rows))
        new = np.flatnonzero(slots >= 0)
        self._count += len(new)
        self.rows[first : self._count], self.origins[first : self._count] = rows.take(new, axis=0), origins[new]
        self._slots[slots[new]] = np.arange(first, self._count, dtype=np.uint32)

    def keep_first(self, count: int) -> None:
        """Remove all states after the first `count` states."""
        self._slots[self._slots >= count] = _FREE
        self._count = count

    def _make_room(self, more: int, serve_workers: Callable[[], None]) -> None:
        needed = self._count + more
        if needed > len(self.rows):
            # The arrays grow in small steps, because the workers get no new tasks during a step.
            self.rows.resize((needed + min(needed // 8, _SOON), self.rows.shape[1]), refcheck=False)
            self.origins.resize(len(self.rows), refcheck=False)
        if 2 * needed > len(self._slots):
            del self._slots  # Free the memory first.
            self._bits = max(self._bits + 2, (2 * needed).bit_length())
            self._slots = np.empty(1 << self._bits, np.uint32)
            for first in range(0, len(self._slots), _SOON):
                self._slots[first : first + _SOON] = _FREE
                serve_workers()
            for first in range(0, self._count, _AT_ONCE):
                self._take_slots(first, min(first + _AT_ONCE, self._count), all_differ=True)
                serve_workers()

    def _take_slots(self, first: int, end: int, *, all_differ: bool = False) -> Integers:
        """Give a slot to each of `rows[first:end]`, and return these slots. A row that is already known gets -1."""
        taken, whole = np.full(end - first, -1), as_bytes(self.rows)
        indices, slots, tries = np.arange(first, end, dtype=np.uint32), hashes(self.rows[first:end], self._bits), 0
        while len(indices):
            free = np.flatnonzero(self._slots[slots] == _FREE)
            np.minimum.at(self._slots, slots[free], indices[free])  # If several rows want a slot, the first row wins.
            owners = self._slots[slots]
            won, lost = np.flatnonzero(owners == indices), np.flatnonzero(owners != indices)
            taken[indices[won] - first] = slots[won]
            left = lost if all_differ else lost[whole.take(owners[lost]) != whole.take(indices[lost])]
            tries += 1
            indices, slots = indices[left], (slots[left] + tries) & (len(self._slots) - 1)
        return taken


def hashes(rows: Rows, bits: int) -> Integers:
    """Return a hash with this many bits for each row."""
    mixed: Integers = rows @ MIX ** np.arange(1, 1 + rows.shape[1])
    return (mixed >> (64 - bits)) & ((1 << bits) - 1)


def as_bytes(rows: Rows) -> NDArray[np.bytes_]:
    """Return a view in which each row is one value. NumPy compares such values much faster than rows."""
    return rows.view(f"S{rows.itemsize * rows.shape[1]}")[:, 0]
