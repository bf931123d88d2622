"""Describe one frame of an animation as plain data. Such a frame is called a scene."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec import Struct

if TYPE_CHECKING:
    from raftlab.scene.acts.director import Flight
    from raftlab.scene.picture import Picture
    from raftlab.scene.story.beat import Question

STAYS_AT: Final = 0.8
"""A message that stays in the picture stops after this part of its way."""
LETTERS: Final = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
"""These letters label the options of a question."""
_MOST_EARLIER: Final = 40
"""The progress bar keeps at most this many beats from before the teacher's last action."""


class Flying(Struct, frozen=True):
    """A message on its way. `progress` is 0 at the sender and 1 at the receiver."""

    flight: Flight
    progress: float


class Scene(Struct, frozen=True):
    """One frame of an animation. While `change` goes from 0 to 1, the picture `before` turns into `after`.

    Attributes:
        terms: This has the term of each beat of the show.
        beat: The scene belongs to the beat with this number.
        at_us: The clock shows this time since the start of the run.
        took_us: The beat's event, such as the sending of a message, came this long before `at_us`.
        lit: The option of the `question` with this index is highlighted.
        is_revealed: If true, the answer to the `question` is visible.
        earlier_terms: This has the terms of the beats before the teacher's last action.
        unplayed: A lesson doesn't play the beats with these numbers, so the progress bar has no marks for them.
        arrived: These messages have arrived. Their arrows stay, so a still picture shows them.
        fading: Each pair is a message that has just arrived, and its opacity.
    """

    sentence: str
    reason: str
    before: Picture
    after: Picture
    change: float
    flying: tuple[Flying, ...]
    terms: tuple[int, ...]
    beat: int
    at_us: int
    question: Question | None = None
    lit: int | None = None
    is_revealed: bool = False
    earlier_terms: tuple[int, ...] = ()
    unplayed: frozenset[int] = frozenset()
    shows_time: bool = True
    arrived: tuple[Flight, ...] = ()
    fading: tuple[tuple[Flight, float], ...] = ()
    took_us: int = 0

    @property
    def clock_times(self) -> tuple[str, str]:
        """Return the times of the beat's event and of its last picture, in seconds. Often they are the same."""
        return f"{(self.at_us - self.took_us) / 1e6:.3f}", f"{self.at_us / 1e6:.3f}"

    @property
    def has_slow_message(self) -> bool:
        return any(it.flight.is_slow for it in self.flying)

    @property
    def nearer(self) -> Picture:
        """Return `before` in the first half of the change, and `after` in the second half."""
        return self.after if self.change >= 0.5 else self.before

    @property
    def calls_for_hands(self) -> bool:
        """Return whether the reason asks people to raise their hands for the option `lit`."""
        return self.question is not None and self.lit is not None and not self.is_revealed

    @property
    def progress_terms(self) -> tuple[int, ...]:
        """Return the term of each mark in the progress bar. Omit a single mark, which would look like a full bar."""
        played = (term for beat, term in enumerate(self.terms) if beat not in self.unplayed)
        terms = (*self.earlier_terms[-_MOST_EARLIER:], *played)
        return terms if len(terms) > 1 else ()

    @property
    def progress_place(self) -> int:
        """Return the index of the current beat in `progress_terms`."""
        return len(self.earlier_terms[-_MOST_EARLIER:]) + len({*range(self.beat)} - self.unplayed)
