"""Compute the result of an exam from the first try at each question. Group the questions by lesson."""

from __future__ import annotations

from contextlib import suppress
from math import ceil
from typing import Final, Literal

from msgspec import Struct

from raftlab.core.errors import LessonError
from raftlab.language import sentences, tr, tr_as
from raftlab.scene.sheet import Box, Look, Sheet
from raftlab.tutor.course import Entry, course, lesson_entry
from raftlab.tutor.lesson import Lesson
from raftlab.tutor.progress import LessonRecord
from raftlab.tutor.steps import LessonStep

Mark = Literal["right", "hint", "wrong", "shown", "open"]
MARKS: Final[dict[Mark, str]] = {
    "right": tr_as("answer", "right"),
    "hint": tr("right with a hint"),
    "wrong": tr_as("answer", "wrong"),
    "shown": tr("asked for the solution"),
    "open": tr("not answered"),
}
_GOOD_PERCENT: Final = 60
_VERY_GOOD_PERCENT: Final = 80


class Question(Struct, frozen=True):
    """One question of an exam, with the learner's first `answer`. `number` counts from 1."""

    number: int
    step: LessonStep
    mark: Mark
    answer: str = ""


def questions(lesson: Lesson, record: LessonRecord) -> list[Question]:
    """Return the questions of an exam, in their order."""
    return [_question(number, step, record) for number, step in enumerate(lesson.exam, 1)]


def _question(number: int, step: LessonStep, record: LessonRecord) -> Question:
    first = record.first_tries.get(step.id)
    if first is None:
        return Question(number, step, "open")
    if first.right:
        return Question(number, step, "hint" if step.id in record.hinted else "right", first.answer)
    return Question(number, step, "wrong" if first.answer else "shown", first.answer)


def score(asked: list[Question]) -> str:
    """Return how many first tries were right without a hint, such as "2 of 3"."""
    return tr_as("score", "{count} of {total}", count=sum(it.mark == "right" for it in asked), total=len(asked))


def by_lesson(asked: list[Question]) -> dict[str, list[Question]]:
    """Group the questions by the title of the lesson that teaches them, in the order of the course."""
    entries, found = _entries(), dict[str, list[Question]]()
    for question in asked:
        found.setdefault(question.step.taught_in, []).append(question)
    return {_title(name, entries): found[name] for name in (*entries, *found) if name in found}


def where_to_learn(name: str) -> str:
    """Return a sentence such as "You can learn this in lesson 3: Log replication"."""
    with suppress(LessonError):
        if entry := lesson_entry(name):
            return tr("You can learn this in lesson {number}: {title}", number=entry.number, title=entry.title)
    return tr("You can learn this in lesson {name}", name=name)


def _title(name: str, entries: dict[str, Entry]) -> str:
    if entry := entries.get(name):
        return tr("Lesson {number}: {title}", number=entry.number, title=entry.title)
    return tr("Lesson {name}", name=name)


def _entries() -> dict[str, Entry]:
    with suppress(LessonError):
        # If the course has mistakes, an exam still works, but without the titles of the lessons.
        return {entry.name: entry for group in course() for entry in group.lessons}
    return {}


def _judgement(asked: list[Question]) -> str:
    """Return how good the result is, or "" if the learner hasn't finished the exam."""
    right, good = sum(it.mark == "right" for it in asked), ceil(len(asked) * _GOOD_PERCENT / 100)
    if any(it.mark == "open" for it in asked):
        return ""
    if right * 100 >= len(asked) * _VERY_GOOD_PERCENT:
        return tr("That is very good.")
    return tr("That is good.") if right >= good else tr("A good result is {count} or more.", count=good)


def result_sheet(lesson: Lesson, record: LessonRecord) -> Sheet:
    """Return the exam's result as a table, with a row for each lesson."""
    asked = questions(lesson, record)
    rows = []
    for title, own in by_lesson(asked).items():
        boxes = [Box(f"{it.number:>2}", "filled" if it.mark == "right" else "dashed", 1) for it in own]
        look: Look = "muted" if all(it.mark == "right" for it in own) else "strong"
        rows.append((Box(title, look), Box(score(own), look), Box(tr_as("score", "right"), "muted"), *boxes))
    advice = sentences(_judgement(asked), tr("Each box is a question. If it is dashed, repeat that lesson."))
    return Sheet(
        tr("You got {score} questions right at the first try, without a hint.", score=score(asked)), advice, tuple(rows)
    )
