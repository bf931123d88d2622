"""Turn a step of a lesson into slides: the situation, the question, what happens, and why."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.scene.acts import Act
from raftlab.scene.sheet import Box, Sheet
from raftlab.scene.slides import Slide
from raftlab.scene.story.beat import LETTERS, Question
from raftlab.session.lesson_show import LessonShow

if TYPE_CHECKING:
    from raftlab.session.lesson_play import LessonPlay

_KEY: Final = r"`(?:[a-w/↑↓←→]|enter|space|tab)`"
_KEYS: Final = re.compile(
    rf" with {_KEY}| \({_KEY}[^)]*\)|[:,] {_KEY} [^.]*| Press \d.*"
    rf"|(?:^|(?<=[.?!] ))(?:{_KEY}|`x` repairs|[^.?!]*\b[Pp]ress `).*?(?:[.?!](?: |$)|$)"
)
"""Words about the keys of the terminal. A hall has no keys."""


def solve_on_slides(play: LessonPlay) -> list[Slide]:
    """Solve the step as the lesson does, and return its slides."""
    show, step, words = LessonShow(play), play.step, play.words.steps[play.step.id]
    goal, text = plain(words.goal), paragraphs(words.text)
    slides = [_page(show, f"The task: {goal}" if step.allow else play.words.title, text)]
    answer = paragraphs("\n\n".join(step.lines_for_a_hall(words.options, solved=True)))
    if step.answer:
        question = Question((), 0, f"The answer is {step.spoken_answer}.")
        if step.options:
            options, right = tuple(plain(it.label) for it in play.choices), step.options.index(step.answer)
            question = Question(options, right, f"The answer is {LETTERS[right]}.")
        items = paragraphs("\n\n".join(step.lines_for_a_hall(words.options, solved=False)))
        slides.append(replace(_page(show, goal, text), question=question, items=items))
        goal = f"The answer: {question.options[question.right] if step.options else step.spoken_answer}"
    resting = list(show.players)
    show.solve()
    if show.board is not None:
        slides += [Slide(replace(it, reason=_KEYS.sub("", it.reason))) for it in show.board.show.sheets[1:]]
    for number, player in enumerate(show.players):
        if player is not resting[number]:
            slides += [_beat(show, number, beat) for beat in range(len(player.show.beats))]
    if words.right:
        slides.append(_page(show, goal, (*answer, *paragraphs(words.right))))
    return slides


def _beat(show: LessonShow, cluster: int, number: int) -> Slide:
    """Return one beat of a cluster, with the step's tables."""
    play, lane, story = show.play, show.play.session.lanes[cluster], show.players[cluster].show
    beat, moment = story.beats[number], (story.timeline, min(story.last_of(number), lane.position))
    rows = tuple(row for table in play.step.tables for row in table.rows(*moment, heading=True) if row)
    title = lane.title if len(show.players) > 1 else play.label
    return Slide(Sheet(beat.sentence, beat.reason, rows, act=story.act(number)), title, moment)


def _page(show: LessonShow, sentence: str, text: tuple[str, ...]) -> Slide:
    """Return a text above the last picture of the step's clusters and board."""
    lasts = [_beat(show, number, len(it.show.beats) - 1) for number, it in enumerate(show.players)]
    slide = lasts[show.play.session.focus] if lasts else Slide(Sheet())
    if len(lasts) > 1:
        clusters = tuple((it.title, it.sheet.act.end) for it in lasts if it.sheet.act)
        rows = tuple((Box(it.title, "muted"), *row) for it in lasts for row in it.sheet.rows if len(row) > 1)
        slide = Slide(Sheet(rows=rows), clusters=clusters)
    if show.board is not None:
        sheet = show.board.show.sheets[-1]
        is_below = lasts and not sheet.act
        slide = replace(slide, sheet=replace(sheet, act=slide.sheet.act)) if is_below else Slide(sheet, sheet.sentence)
    act = slide.sheet.act and Act(slide.sheet.act.end, slide.sheet.act.end)
    return replace(slide, sheet=replace(slide.sheet, sentence=sentence, reason="", act=act), text=text)


def paragraphs(text: str) -> tuple[str, ...]:
    """Return the paragraphs, list items and lines of code of a lesson's text, without the words about keys."""
    parts = re.split(r"\n\n+|\n(?= {4}|- |\d\. )", text)
    found = (it if it.startswith("    ") else _KEYS.sub("", plain(it)).strip() for it in parts)
    return tuple(it for it in found if it)


def plain(text: str) -> str:
    """Return a text in one line, without bold words. Code keeps its backticks."""
    return " ".join(text.replace("**", "").split())
