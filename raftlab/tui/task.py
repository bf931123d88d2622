"""The text beside a lesson's picture: what the step says, its question and options, and what the tutor answers."""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING

from raftlab.core.errors import LessonError
from raftlab.scene.cells import BOLD
from raftlab.tui.cells import REVERSE
from raftlab.tui.pane import Line, Said
from raftlab.tui.prose import prose
from raftlab.tutor.course import lesson_after
from raftlab.tutor.exam import lesson_title

if TYPE_CHECKING:
    from raftlab.session.lesson_play import LessonPlay


def step_lines(play: LessonPlay, typed: str, choice: int, *, telling: bool) -> list[Line]:
    """Return what a step says and asks.

    Args:
        typed: the digits of an answer.
        choice: the place of the option that is marked, or -1.
        telling: the picture still tells what happens.
    """
    lines = prose(play.text)
    if play.goal_text:
        is_question = bool(play.step.answer)
        lines += [(), *prose(play.goal_text if is_question else f"Goal: {play.goal_text}", attributes=BOLD)]
    return lines + _answers(play, typed, choice, telling=telling)


def reply_lines(play: LessonPlay, said: str, *, telling: bool) -> list[Line]:
    """Return the hints, what the tutor says, and `said`: an answer to the last key. The picture comes first."""
    lines: list[Line] = []
    for hint in play.hints_shown:
        lines += [(), *prose(f"Hint: {hint}", "muted")]
    verdict = play.verdict
    if verdict is not None and verdict.words and not telling:
        title = play.step.verdicts[not verdict.right]
        if play.step.answer and play.solution_shown:
            title = "This is the solution."
        lines += [(), *([(Said(title, "ink" if verdict.right else "bad_text", BOLD),)] if title else [])]
        lines += prose(verdict.words)
        if play.step.taught_in:
            lines += [(), *prose(f"You learn this in {lesson_title(play.step.taught_in)}", "muted")]
    if play.done and play.index + 1 == play.steps and not telling:
        lines += [(), *prose(_last_words(play))]
    if said:
        lines += [(), *prose(said, "gold_text")]
    return lines


def _last_words(play: LessonPlay) -> str:
    """Return what comes after a lesson."""
    if play.lesson.exam:
        return "**The exam is done.** `e` writes a report for your teacher, and `enter` closes the exam."
    with suppress(LessonError):  # the key that leads on reports a mistake in the course
        if following := lesson_after(play.lesson.name):
            return f"**This lesson is done.** `enter` opens lesson {following.number}: {following.title}"
    return "**This lesson is done.**"


def _answers(play: LessonPlay, typed: str, choice: int, *, telling: bool) -> list[Line]:
    """Return the options, or the number that is typed. After a prediction, the right option is marked, too."""
    if play.asks_number:
        return [(), *(row for line in play.form(typed) for row in prose(line) or [()])]
    found: list[Line] = [()] if play.choices else []
    over = play.verdict is not None and not telling
    for place, option in enumerate(play.choices):
        marked = option.name == play.chosen if play.chosen is not None and (over or telling) else place == choice
        right = over and option.name == play.step.answer and (play.kind == "predict" or play.passed)
        attributes = BOLD | REVERSE if marked else BOLD if right else 0
        end = "  ← right" if right and not marked else ""
        pieces = prose(option.label, attributes=attributes)[0]
        found.append((Said(f" {place + 1}  ", "ink", attributes | BOLD), *pieces, Said(end, "muted")))
    return found
