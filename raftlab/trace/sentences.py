"""Cache the sentence that describes each event, for text searches. The first search makes these sentences.

The cache compresses the sentences to about 6 bytes per event. With the cache, a second search is about 10 times faster
than the first. The caller passes `describe`, because this package can't describe events.
"""

from __future__ import annotations

import zlib
from collections.abc import Callable, Sequence
from typing import Final

from raftlab.core.events import Event
from raftlab.trace.codec import BLOCK

_MOST_BYTES: Final = 64 << 20
"""The cache keeps about this many bytes. When it is full, each search must describe the remaining events again."""


class Sentences:
    """This cache keeps the sentences for the events of one timeline. `describe` returns the sentence of an event."""

    def __init__(self, describe: Callable[[Event], str]) -> None:
        self._describe = describe
        self._packed: dict[int, bytes] = {}
        self._bytes = 0

    def places(self, needle: str, number: int, block: Callable[[int], Sequence[Event]]) -> list[int]:
        """Return the indexes, within one block, of the events whose sentence contains a text.

        Args:
            needle: This is the text to find. It must be in lower case.
            number: This is the number of the block.
            block: This function returns the events of a block. `places` calls it only if the cache isn't enough.
        """
        packed = self._packed.get(number)
        if packed is None:
            text, count = self._make(number, block(number))
        else:
            text, count = zlib.decompress(packed).decode("utf-8", _SURROGATES), BLOCK
        if needle not in text:
            return []
        lines = text.split("\n")
        if len(lines) != count:
            # If an imported entry contains a line break, the text has more lines than sentences.
            lines = [self._describe(event).lower() for event in block(number)]
        return [place for place, line in enumerate(lines) if needle in line]

    def _make(self, number: int, events: Sequence[Event]) -> tuple[str, int]:
        """Return the sentences of a block as one text, and their count. Cache a full block if there is room."""
        lines = list(map(self._describe, events))
        text = "\n".join(lines).lower()
        if len(lines) == BLOCK and self._bytes < _MOST_BYTES:
            packed = zlib.compress(text.encode("utf-8", _SURROGATES), 1)
            self._packed[number] = packed
            self._bytes += len(packed)
        return text, len(lines)


_SURROGATES: Final = "surrogatepass"
"""Text from another program can contain half characters (surrogates). This error handler keeps them unchanged."""
