"""Define a beat: one important moment of a run, with one sentence and one animation."""

from __future__ import annotations

from typing import Final

from msgspec import Struct

from raftlab.language import tr
from raftlab.scene.kinds import KINDS, Kind, kinds_named
from raftlab.scene.marks import Marks
from raftlab.scene.story.facts import Facts

LETTERS: Final = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
"""These letters label the options of a question."""


class Question(Struct, frozen=True):
    """A multiple-choice question. `right` is the index of the right option, and `because` explains the answer."""

    options: tuple[str, ...]
    right: int
    because: str = ""


class Beat(Struct):
    """One important moment in the story of a run.

    Attributes:
        kind: This name, such as "elect.win", picks the act, the weight and the sentence in `KINDS`.
        position: The beat is about the event at this position.
        facts: These values fill the placeholders of the sentence. The picture uses them, too.
        weight: The higher the weight, the more important the beat is.
        frames: A lecture's picture has these frames. Each pair is a label and the nodes in the frame.
        has_timers: If true, the picture shows the election timers.
    """

    kind: str
    position: int
    at_us: int
    facts: Facts
    weight: int = 0
    sentence: str = ""
    reason: str = ""
    question: Question | None = None
    marked: Marks = Marks()
    frames: tuple[tuple[str, tuple[str, ...]], ...] = ()
    has_timers: bool = False

    def __post_init__(self) -> None:
        assert self.kind in KINDS, f"Add {self.kind!r} to scene.kinds."

    @property
    def definition(self) -> Kind:
        """Return what all beats of this kind share."""
        return KINDS[self.kind]

    @property
    def caption(self) -> str:
        """Return the sentence for the screen. A summary gets a label, so that it doesn't look like a new event."""
        return tr("Summary: {sentence}", sentence=self.sentence) if self.facts.get("is_summary") else self.sentence

    def is_about(self, *kinds: str) -> bool:
        """Return whether the beat has one of these kinds. "elect." matches all kinds that begin with "elect."."""
        return self.kind in kinds_named(kinds)
