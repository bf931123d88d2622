"""Random draws that can be repeated: the same seed, purpose, owner and number give the same draw on every computer.

No generator has to be stored. The number of a draw is already in the state of the cluster: how many timeouts a node has
drawn, or how many messages a link has carried. So a simulation can continue from any position of a trace, and one more
message changes nothing but the draws of its own link.

Draws come from BLAKE2b in blocks of eight 64-bit words, so one digest is enough for eight draws in a row. This module
must not use a clock, `random`, or the hash of a string (which differs between processes).
"""

from __future__ import annotations

from hashlib import blake2b
from struct import Struct

_WORDS = Struct("<8Q").unpack
WORD = 1 << 64
"""One more than the largest draw."""


class Stream:
    """The draws for one purpose and owner. `words` are the eight draws of block `number`."""

    __slots__ = ("_begun", "number", "words")

    def __init__(self, key: bytes, purpose: str, who: str) -> None:
        # All blocks of a stream begin with the same bytes, so hash these only once.
        self._begun = blake2b(f"{purpose}\0{who}\0".encode(), key=key)
        self.number = -1
        self.words: tuple[int, ...] = ()

    def turn(self, number: int) -> tuple[int, ...]:
        """Make block `number` the current block, and return its eight draws."""
        begun = self._begun.copy()
        begun.update(b"%d" % number)
        self.number = number
        self.words = words = _WORDS(begun.digest())
        return words


class Chance:
    """The draws for one seed."""

    __slots__ = ("_key", "_streams")

    def __init__(self, seed: int) -> None:
        self._key = (b"%d" % seed)[:64]
        self._streams: dict[str, dict[str, Stream]] = {}  # The outer key is `purpose`, the inner key is `who`.

    def stream(self, purpose: str, who: str) -> Stream:
        """Return the stream of a purpose and an owner. Keep the stream if you need many draws."""
        owners = self._streams.setdefault(purpose, {})
        found = owners.get(who)
        if found is None:
            found = owners[who] = Stream(self._key, purpose, who)
        return found

    def word(self, purpose: str, who: str, ordinal: int) -> int:
        """Return draw number `ordinal` (from 0) for a purpose and an owner, uniform in [0, 2**64)."""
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
