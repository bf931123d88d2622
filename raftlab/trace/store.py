"""Keep the events of a timeline in memory, in blocks of 512 events. `file_store` has the store for a file."""

from __future__ import annotations

from typing import Protocol

from raftlab.core.events import Event
from raftlab.core.origin import Origin
from raftlab.trace.codec import BLOCK


class Store(Protocol):
    """A store has a sequence of events, divided into blocks. The sequence can grow."""

    def __len__(self) -> int:
        """Return the number of events so far."""

    def block(self, number: int, *, once: bool = False) -> list[Event]:
        """Return the block with this number: up to 512 events. The caller must not change the list.

        With `once`, the store doesn't cache the block. A long search is faster that way, because it reuses its memory.
        """

    def origin(self, position: int) -> Origin | None:
        """Return the place in the source that an imported event came from, or None."""


class MemoryStore:
    """This store keeps the events of a simulation or an import in memory."""

    def __init__(self) -> None:
        self.tail: list[Event] = []
        """This is the last block. Code that appends to this block must call `grow` when the block is full."""
        self._blocks: list[list[Event]] = [self.tail]
        self._origins: dict[int, Origin] = {}

    def __len__(self) -> int:
        return (len(self._blocks) - 1) * BLOCK + len(self.tail)

    def grow(self) -> None:
        """Begin a new block, because the last block is full."""
        self.tail = []
        self._blocks.append(self.tail)

    def note(self, position: int, origin: Origin) -> None:
        """Remember the place in the source that an event came from."""
        self._origins[position] = origin

    def block(self, number: int, *, once: bool = False) -> list[Event]:
        return self._blocks[number] if number < len(self._blocks) else []

    def origin(self, position: int) -> Origin | None:
        return self._origins.get(position)


class ForkStore(MemoryStore):
    """This store begins with the first `length` events of `base`, and then adds its own.

    The two stores share the full blocks.
    """

    def __init__(self, base: Store, length: int) -> None:
        super().__init__()
        self._base = base
        self._shared = length // BLOCK
        self.tail = list(base.block(self._shared)[: length % BLOCK])
        self._blocks = [self.tail]

    def __len__(self) -> int:
        return self._shared * BLOCK + super().__len__()

    def block(self, number: int, *, once: bool = False) -> list[Event]:
        return self._base.block(number, once=once) if number < self._shared else super().block(number - self._shared)

    def origin(self, position: int) -> Origin | None:
        return self._origins.get(position) or self._base.origin(position)
