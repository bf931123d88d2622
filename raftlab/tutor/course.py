"""The course has groups of lessons. This module lists them, and describes a learner's progress in each lesson."""

from __future__ import annotations

from functools import cache
from itertools import count

from msgspec import Struct, json

from raftlab.core.errors import LessonError
from raftlab.documents import Document
from raftlab.files import read_text_file
from raftlab.language import LANGUAGE, tr, tr_as
from raftlab.tutor.library import course_folder, lesson_names, open_lesson, own_course
from raftlab.tutor.progress import LessonRecord

INDEX = f"course.{LANGUAGE}.json"
"""The web site stores the result of `course()` in this file, so that a browser need not load all lessons."""


class Entry(Struct, frozen=True):
    """An entry describes one lesson. `number` counts from 1. `problem` says why the lesson can't be opened."""

    number: int
    name: str
    title: str
    summary: str = ""
    minutes: int = 0
    steps: tuple[str, ...] = ()
    problem: str = ""
    questions: tuple[str, ...] = ()  # Only an exam has these step ids.

    def progress(self, record: LessonRecord) -> str:
        """Return a learner's progress, such as "done" or "step 4 of 10". Return "" before the first step is done."""
        if record.done:
            return tr("new questions") if self.questions - record.steps.keys() else tr_as("lesson", "done")
        if not record.steps or not self.steps:
            return ""
        return tr("step {at} of {count}", at=record.place(self.steps) + 1, count=len(self.steps))


class Group(Struct, frozen=True):
    """A group has a title, and lessons that belong together."""

    title: str
    lessons: tuple[Entry, ...]


def course() -> tuple[Group, ...]:
    """Return the groups in their order. A lesson that `course.yaml` does not name comes last.

    Raises:
        LessonError: there are no lessons, or `course.yaml` has mistakes.
    """
    return _read_course() if own_course() else _our_course()


def _names_by_group() -> dict[str, list[str]]:
    left, path, groups = lesson_names(), course_folder() / "course.yaml", dict[str, list[str]]()
    if path.exists():
        document = Document(read_text_file(path, LessonError), str(path), LessonError)
        for title, names in document.reader().pairs().items():
            for item in names.items():
                if item.text() in left:
                    left.remove(item.text())
                    groups.setdefault(tr(title), []).append(item.text())
                else:
                    item.wrong(
                        tr(
                            "this lesson doesn't exist, or the file names it twice. The lessons are {names}",
                            names=", ".join(lesson_names()),
                        )
                    )
        document.finish()
    if left:
        groups.setdefault(tr("More lessons") if groups else tr("Lessons"), []).extend(left)
    return groups


def _read_course() -> tuple[Group, ...]:
    groups, numbers = _names_by_group(), count(1)
    return tuple(Group(title, tuple(_entry(next(numbers), it) for it in names)) for title, names in groups.items())


@cache
def _our_course() -> tuple[Group, ...]:
    index = course_folder() / INDEX
    return json.decode(read_text_file(index, LessonError), type=tuple[Group, ...]) if index.exists() else _read_course()


def lesson_number(name: str) -> int | None:
    """Return the number of the lesson `name`, counted from 1. Return None if the course doesn't have this lesson."""
    names = _names()
    return names.index(name) + 1 if name in names else None


def lesson_name(name_or_number: str) -> str:
    """Return the name of the lesson with this number. Return any other text unchanged."""
    names = _names() if name_or_number.isdecimal() else ()
    return {str(number): it for number, it in enumerate(names, 1)}.get(name_or_number.lstrip("0"), name_or_number)


def lesson_after(name: str) -> Entry | None:
    """Return the lesson that comes after the lesson `name` in the course, or None."""
    names = _names()
    return lesson_entry(names[names.index(name) + 1]) if name in names[:-1] else None


def lesson_entry(name: str) -> Entry | None:
    """Return the entry of the lesson `name`, or None. Open no other lesson, because the whole course takes seconds."""
    if (course_folder() / INDEX).exists():
        return next((it for group in course() for it in group.lessons if it.name == name), None)
    number = lesson_number(name)
    return _entry(number, name) if number else None


def _names() -> list[str]:
    return [name for names in _names_by_group().values() for name in names]


def _entry(number: int, name: str) -> Entry:
    try:
        lesson, words = open_lesson(name)
    except LessonError as error:
        return Entry(number, name, name, problem=str(error))
    steps = tuple(step.id for step in lesson.steps)
    questions = tuple(step.id for step in lesson.exam)
    return Entry(number, name, words.title, words.summary, lesson.minutes, steps, questions=questions)
