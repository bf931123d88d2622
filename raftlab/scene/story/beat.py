"""A beat: one sentence, one thing that moves."""

from __future__ import annotations

from typing import Any, Final

from msgspec import Struct

LETTERS: Final = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
"""The names of a question's options."""


class Question(Struct, frozen=True):
    """A question to the learner or to the hall: its options, the number of the right one from 0, and the reason."""

    options: tuple[str, ...]
    right: int
    because: str = ""


class Beat(Struct):
    """One step of a story.

    `kind` is a line of the table in `words`, such as "elect.win". `position` is the event that the beat is about.
    `facts` fill the sentence, and the picture needs them, too. `weight` says how much the beat matters in this story.
    """

    kind: str
    position: int
    at_us: int
    facts: dict[str, Any]
    weight: int = 0
    sentence: str = ""
    reason: str = ""
    question: Question | None = None

    def is_about(self, *kinds: str) -> bool:
        """Whether the kind is one of these, or begins with one that ends in a dot, such as "elect."."""
        return any(self.kind == kind or (kind.endswith(".") and self.kind.startswith(kind)) for kind in kinds)
