"""Make random numbers ("draws") that are the same in every run and on every computer.

A draw is a hash of four things: the seed, a purpose, an owner and a counter. The owner is a node or a link, for
example. The counter can be the number of messages on a link. The cluster's state stores this counter, so a simulation
can continue from any position of a trace. An extra message on one link doesn't change the draws of other links.

One BLAKE2b hash gives a block of eight draws, each with 64 bits. Don't use a clock, `random` or `hash()` in this
module: their results differ between runs.
"""

from __future__ import annotations

from hashlib import blake2b
from struct import Struct

_DRAWS_IN_BLOCK = 8
_unpack_block = Struct(f"<{_DRAWS_IN_BLOCK}Q").unpack


class Stream:
    """The draws for one purpose and one owner."""

    __slots__ = ("_block", "_block_number", "_common_start")

    def __init__(self, key: bytes, purpose: str, owner: str) -> None:
        # The hash of each block begins with the same bytes, so hash these bytes only once.
        self._common_start = blake2b(f"{purpose}\0{owner}\0".encode(), key=key)
        self._block_number = -1
        self._block: tuple[int, ...] = ()

    def draw(self, counter: int) -> int:
        """Return a random integer from 0 to 2**64 - 1. The same counter always gives the same integer."""
        block_number = counter // _DRAWS_IN_BLOCK
        if block_number != self._block_number:
            hashed = self._common_start.copy()
            hashed.update(b"%d" % block_number)
            self._block_number, self._block = block_number, _unpack_block(hashed.digest())
        return self._block[counter % _DRAWS_IN_BLOCK]


class Chance:
    """The source of all random numbers for one seed."""

    __slots__ = ("_key", "_streams")

    def __init__(self, seed: int) -> None:
        self._key = (b"%d" % seed)[: blake2b.MAX_KEY_SIZE]
        self._streams: dict[str, dict[str, Stream]] = {}

    def stream(self, purpose: str, owner: str) -> Stream:
        """Return a new Stream for a purpose and an owner."""
        return Stream(self._key, purpose, owner)

    def between(self, low: int, high: int, purpose: str, owner: str, counter: int) -> int:
        """Return a random integer from `low` to `high`, both included. The same arguments give the same integer."""
        try:
            stream = self._streams[purpose][owner]
        except KeyError:
            stream = self._streams.setdefault(purpose, {})[owner] = self.stream(purpose, owner)
        return low + (stream.draw(counter) * (high - low + 1) >> 64)
