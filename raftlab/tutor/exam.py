"""The result of an exam: the first try at each question, by the lesson that teaches it."""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING, Final, Literal

from msgspec import Struct

from raftlab.core.errors import LessonError
from raftlab.scene.sheet import Box, Look, Sheet
from raftlab.tutor.course import Entry, course

if TYPE_CHECKING:
    from raftlab.tutor.lesson import Lesson
    from raftlab.tutor.progress import LessonRecord
    from raftlab.tutor.steps import Step

Mark = Literal["right", "hint", "wrong", "shown", "open"]
MARKS: Final[dict[Mark, str]] = {
    "right": "right",
    "hint": "right with a hint",
    "wrong": "wrong",
    "shown": "asked for the solution",
    "open": "not answered",
}


class Question(Struct, frozen=True):
    """One question, and the learner's first `answer`. `number` counts from 1."""

    number: int
    step: Step
    mark: Mark
    answer: str = ""


def questions(lesson: Lesson, record: LessonRecord) -> list[Question]:
    """Return the questions of an exam, in their order."""
    return [_question(number, step, record) for number, step in enumerate(lesson.exam, 1)]


def _question(number: int, step: Step, record: LessonRecord) -> Question:
    first = record.first_tries.get(step.id)
    if first is None:
        return Question(number, step, "open")
    if first.right:
        return Question(number, step, "hint" if step.id in record.hinted else "right", first.answer)
    return Question(number, step, "wrong" if first.answer else "shown", first.answer)


def score(asked: list[Question]) -> str:
    """Return how many first tries were right without a hint, such as "2 of 3"."""
    return f"{sum(it.mark == 'right' for it in asked)} of {len(asked)}"


def by_lesson(asked: list[Question]) -> dict[str, list[Question]]:
    """Return the questions under the titles of their lessons, in the order of the course."""
    entries, found = _entries(), dict[str, list[Question]]()
    for question in asked:
        found.setdefault(question.step.taught_in, []).append(question)
    return {f"Lesson {_title(name, entries)}": found[name] for name in (*entries, *found) if name in found}


def lesson_title(name: str) -> str:
    """Return words such as "lesson 4: Elections"."""
    return f"lesson {_title(name, _entries())}"


def _title(name: str, entries: dict[str, Entry]) -> str:
    return f"{entries[name].number}: {entries[name].title}" if name in entries else name


def _entries() -> dict[str, Entry]:
    with suppress(LessonError):  # an exam can go on without the titles
        return {entry.name: entry for group in course() for entry in group.lessons}
    return {}


def result_sheet(lesson: Lesson, record: LessonRecord) -> Sheet:
    """Return the result as a table, with a row for each lesson."""
    asked = questions(lesson, record)
    rows = []
    for title, own in by_lesson(asked).items():
        boxes = [Box(f"{it.number:>2}", "filled" if it.mark == "right" else "dashed", 1) for it in own]
        look: Look = "muted" if all(it.mark == "right" for it in own) else "strong"
        rows.append((Box(title, look), Box(score(own), look), *boxes))
    advice = "Each box is a question. If a box isn't filled, play its lesson again."
    return Sheet(f"You got {score(asked)} questions right at the first try, without a hint.", advice, tuple(rows))
