"""Define Raft's words in the game's notes. Each definition appears only in one picture."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final, NamedTuple

from raftlab.session.room.content import Experiment, content

_MOST_AT_ONCE: Final = 2


class Place(NamedTuple):
    """A picture of the game."""

    experiment: Experiment
    beat: int


class Definitions:
    """Remembers the picture in which the player has first seen each definition."""

    def __init__(self) -> None:
        self._seen_at: dict[str, Place | None] = {}  # None means that the player has seen it outside the game.

    @property
    def any_seen(self) -> bool:
        return bool(self._seen_at)

    def skip(self, words: Sequence[str]) -> None:
        """Leave out the definitions of `words` from now on, because the player has read them elsewhere."""
        for word in words:
            self._seen_at.setdefault(word, None)

    def note_for(self, caption: str, here: Place) -> str:
        """Return a note with placeholders for the first new words of a caption. A definition has its word in bold."""
        placeholders = [
            f"{{{word}}}"
            for word, text in content().definitions.items()
            if self._seen_at.get(word, here) == here
            and any(bold.removesuffix("s") in caption for bold in text.split("**")[1::2])
        ]
        return " ".join(placeholders[:_MOST_AT_ONCE])

    def show_in(self, note: str, here: Place) -> str:
        """Fill a note's placeholders, such as {term}, and remember them. Leave out those seen in another picture."""
        texts = {
            word: text if f"{{{word}}}" in note and self._seen_at.setdefault(word, here) == here else ""
            for word, text in content().definitions.items()
        }
        return " ".join(note.format(**texts).split())
