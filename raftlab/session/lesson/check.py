"""Check a lesson: play each step's solution, and its wrong paths (typical mistakes).

The check reports these problems:
- A step is solved at its start, or by doing nothing.
- A solution fails, or one of its commands isn't possible.
- A wrong path doesn't have the result that the lesson expects.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from raftlab.language import tr
from raftlab.session.lesson.play import LessonPlay
from raftlab.session.lesson.show import LessonShow
from raftlab.tutor.lesson import LATE, NOT_YET
from raftlab.tutor.library import lesson_names
from raftlab.tutor.progress import Progress

if TYPE_CHECKING:
    from raftlab.tutor.lesson import Action, Lesson
    from raftlab.tutor.text_file import Words

_IDLE_US = 10_000_000  # If the learner only waits for this long, the step must stay unsolved.


def check_lesson(lesson: Lesson, words: Words) -> list[str]:
    """Return the problems of a lesson, as sentences with file:line."""
    return list(_problems(LessonPlay(lesson, words, Progress())))


def _problems(play: LessonPlay) -> Iterator[str]:
    while True:
        for problem in _step_problems(play):
            yield f"{play.lesson.file}:{play.step.line}: {play.step.id}: {problem}"
        yield from dict.fromkeys(play.problems)
        play.problems.clear()
        if not play.passed:
            yield tr(
                "{file}:{line}: {id}: raftlab can't finish this step, so it can't check the later steps",
                file=play.lesson.file,
                line=play.step.line,
                id=play.step.id,
            )
            return
        if not play.next():
            return


def _step_problems(play: LessonPlay) -> Iterator[str]:
    """Yield the problems of the current step. Leave the step solved, if possible."""
    step = play.step
    if step.taught_in and step.taught_in not in lesson_names():
        yield tr(
            "there is no lesson {taught_in!r}. For 'taught-in', choose one of {names}",
            taught_in=step.taught_in,
            names=", ".join(lesson_names()),
        )
    if play.already_met:
        yield tr("the goal is already reached when the step begins. Add a condition that is false at the beginning")
    if step.allow:
        play.let_pass(_IDLE_US)
        if play.verdict is not None and play.verdict.right:
            yield tr("the student can solve the step without any action")
    for number, path in enumerate(step.wrong, 1):
        led_to = _try(play, path.actions, wait=path.leads_to != NOT_YET)
        if led_to != path.leads_to:
            yield tr(
                "wrong path {number} leads to {led_to!r}, not to {leads_to!r}",
                number=number,
                led_to=led_to or tr("the goal"),
                leads_to=path.leads_to,
            )
    if step.on_the_way:
        play.reset()
        if not any(it.show.waiting for it in LessonShow(play).players):
            yield tr("no such message is on its way. In `on-the-way`, name a sender and a receiver")
    if step.beats and step.show:
        play.reset()
        show = LessonShow(play)
        show.solve()
        if len(show.missed) == len(step.show):
            yield tr("raftlab can't show what `beats` names: {missed}", missed=show.missed[0])
    if step.solution or step.goal:
        led_to = _try(play, step.solution)
        if led_to in (LATE, NOT_YET) and step.goal:
            queries = [query for _, query in step.goal.queries] + [step.goal.on_board]
            condition = " and ".join(it.text for it in queries if it)  # not translated
            yield tr("`{condition}` doesn't become true in time", condition=condition)
        elif led_to:
            yield tr("the solution leads to {led_to!r}, not to the goal", led_to=led_to)


def _try(play: LessonPlay, actions: tuple[Action, ...], *, wait: bool = True) -> str:
    """Play the actions from the step's start. Return "" (solved), NOT_YET (no verdict) or a failure's name."""
    play.reset()
    play.follow(actions)
    if wait:
        play.conclude()
    return NOT_YET if play.verdict is None else play.verdict.name
