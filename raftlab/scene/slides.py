"""Slides: a step of a lesson as a lecture hall sees it. They know no display."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from msgspec import Struct
from msgspec.structs import astuple, replace

from raftlab.core.widths import words_to_read
from raftlab.scene.scene import WORD_MS, Scene
from raftlab.scene.sheet import Sheet, SheetShow

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.scene.picture import Picture
    from raftlab.scene.story.beat import Question
    from raftlab.trace import Timeline


class Slide(Struct, frozen=True):
    """A sheet, with the paragraphs of `text` above its nodes. A paragraph that begins with spaces is a line of code.

    `items` are the parts of a question, such as sentences to put in order. `title` names the nodes or the table.
    `clusters` are shown side by side with their titles, in place of the sheet's nodes.
    `moment` is the run and the event that the nodes show. A teacher can go on from there.
    """

    sheet: Sheet
    title: str = ""
    moment: tuple[Timeline, int] | None = None
    clusters: tuple[tuple[str, Picture], ...] = ()
    text: tuple[str, ...] = ()
    items: tuple[str, ...] = ()
    question: Question | None = None


class SlideScene(Scene, frozen=True, kw_only=True):
    """One moment of a slide."""

    slide: Slide


class SlideShow(SheetShow):
    """Slides that follow each other, one for each beat."""

    def __init__(self, slides: Sequence[Slide]) -> None:
        super().__init__([it.sheet for it in slides])
        self.slides = slides
        self.terms = tuple(max((row.term or 0 for row in it.end.rows), default=0) for it in self._acts.values())
        for beat, slide in zip(self.beats, slides, strict=True):
            beat.question = slide.question
            beat.at_us = slide.moment[0].time_of(slide.moment[1]) if slide.moment else 0

    def moment(self, number: int) -> tuple[Timeline, int] | None:
        return self.slides[number].moment

    def _goes_on(self, number: int) -> bool:
        """Whether a slide tells more about the nodes of the slide before it."""
        slide, before = self.slides[number], self.slides[number - 1]
        return bool(number and slide.sheet.act and before.sheet.act and slide.title == before.title and not slide.text)

    def shown_before(self, number: int) -> Picture:
        return super().shown_before(number) if self._goes_on(number) else self.act(number).start

    def duration_ms(self, number: int, *, by_key: bool = False) -> int:
        return super().duration_ms(number, by_key=by_key) + 2 * WORD_MS * words_to_read(
            " ".join(self.slides[number].text)
        )

    def scene(self, number: int, at_ms: float, *, by_key: bool = False, **answer: Any) -> SlideScene:
        slide = self.slides[number]
        if self._goes_on(number) and at_ms < self.result_ms(number, by_key=by_key):
            before = self.sheets[number - 1]
            if len(before.rows) == len(slide.sheet.rows):  # the table must not tell the result before the nodes do
                slide = replace(slide, sheet=before)
        return SlideScene(*astuple(super().scene(number, at_ms, by_key=by_key, **answer)), slide=slide)
