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

_WORDS = Struct("<8Q").unpack
WORD = 1 << 64
"""Every draw is smaller than this number."""


class Stream:
    """The random numbers for one purpose and one owner. `words` caches the eight draws of one block (`number`)."""

    __slots__ = ("_begun", "number", "words")

    def __init__(self, key: bytes, purpose: str, who: str) -> None:
        # The hash of each block begins with the same bytes, so hash these bytes only once.
        self._begun = blake2b(f"{purpose}\0{who}\0".encode(), key=key)
        self.number = -1
        self.words: tuple[int, ...] = ()

    def turn(self, number: int) -> tuple[int, ...]:
        """Compute the eight random numbers of block `number`, cache them, and return them."""
        begun = self._begun.copy()
        begun.update(b"%d" % number)
        self.number = number
        self.words = words = _WORDS(begun.digest())
        return words


class Chance:
    """The source of all random numbers for one seed."""

    __slots__ = ("_key", "_streams")

    def __init__(self, seed: int) -> None:
        self._key = (b"%d" % seed)[:64]
        self._streams: dict[str, dict[str, Stream]] = {}  # The outer key is `purpose`, the inner key is `who`.

    def stream(self, purpose: str, who: str) -> Stream:
        """Return the Stream for a purpose and an owner (`who`). For many draws, a Stream is faster than `word`."""
        owners = self._streams.setdefault(purpose, {})
        found = owners.get(who)
        if found is None:
            found = owners[who] = Stream(self._key, purpose, who)
        return found

    def word(self, purpose: str, who: str, ordinal: int) -> int:
        """Return a random integer from 0 to 2**64 - 1. The same arguments always give the same integer."""
        try:
            stream = self._streams[purpose][who]
        except KeyError:
            stream = self.stream(purpose, who)
        number = ordinal >> 3
        words = stream.words if stream.number == number else stream.turn(number)
        return words[ordinal & 7]

    def between(self, low: int, high: int, purpose: str, who: str, ordinal: int) -> int:
        """Return a random integer from `low` to `high`, both included."""
        return low + (self.word(purpose, who, ordinal) * (high - low + 1) >> 64)
