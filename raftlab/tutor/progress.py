"""Save a learner's progress in one small JSON file after every step.

The file is in the platform's state directory, or in RAFTLAB_STATE_DIR. A crash never leaves a half-written file.
raftlab never overwrites a damaged file: it renames the file, and says so in `notice`.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from itertools import count
from pathlib import Path
from typing import Annotated

import msgspec
from msgspec import Meta, Struct
from msgspec.structs import replace

from raftlab.core.errors import LessonError
from raftlab.files import (
    JSON_ERRORS,
    change_file,
    free_name,
    locked,
    read_saved_file,
    read_text_file,
    set_aside,
    state_directory,
    whole_file,
)
from raftlab.language import tr
from raftlab.tutor.library import own_course

FILE = "progress.json"
_VERSION = 1


class StepRecord(Struct):
    """A finished step. `shown` means that the learner asked for the solution. `credit` is 0 to 3 points."""

    tries: Annotated[int, Meta(ge=0, le=10**9)] = 0
    hints: Annotated[int, Meta(ge=0, le=10**9)] = 0
    shown: bool = False
    credit: Annotated[int, Meta(ge=0, le=3)] = 0


class FirstTry(Struct, frozen=True):
    """The first answer to a question of an exam. `answer` is "" if the learner asked for the solution."""

    answer: str
    right: bool


class LessonRecord(Struct):
    """The progress in one lesson. `steps` has the finished steps by id. `at` is the id of the learner's last step.

    An exam also has `first_tries`. `hinted` has the questions for which the learner took a hint before the first try.
    `was_reset` means that a reset has deleted first tries or hints.
    """

    steps: dict[str, StepRecord] = {}
    at: str | None = None
    done: bool = False
    first_tries: dict[str, FirstTry] = {}
    hinted: set[str] = set()
    was_reset: bool = False

    @property
    def is_empty(self) -> bool:
        return self == LessonRecord(was_reset=self.was_reset)

    def first_unfinished(self, ids: Sequence[str], start: int = 0) -> int:
        """Return the number of the first unfinished step from `start` on, or else of the last step."""
        return next((place for place in range(start, len(ids)) if ids[place] not in self.steps), len(ids) - 1)

    def place(self, ids: Sequence[str]) -> int:
        """Return the number of the step at which the learner goes on. This also works if the steps have changed."""
        unfinished = self.first_unfinished(ids)
        if self.at not in ids:
            return unfinished
        plays_in_order = ids[0] in self.steps and not self.done
        return min(ids.index(self.at), unfinished) if plays_in_order else ids.index(self.at)

    def add(self, other: LessonRecord) -> None:
        """Merge `other` into this record. Keep each step's better result, but each exam question's worse first try."""
        for name, first in other.first_tries.items():
            self.first_tries[name] = min(self.first_tries.get(name, first), first, key=lambda it: it.right)
        self.hinted |= other.hinted
        self.was_reset |= other.was_reset
        if len(other.steps) > len(self.steps):
            self.at = other.at
        self.done = self.done or other.done
        for name, step in other.steps.items():
            self.steps[name] = max(self.steps.get(name, step), step, key=lambda it: it.credit)

    def loses_by(self, other: LessonRecord) -> bool:
        """Return whether `add(other)` would add a hint to a right first try, or replace it with a wrong one."""
        wrong = {name for name, first in other.first_tries.items() if not first.right}
        made_worse = wrong | (other.hinted - self.hinted)
        return any(first.right for name, first in self.first_tries.items() if name in made_worse)

    def clear(self) -> None:
        """Forget everything, except that the learner has tried an exam before."""
        self.was_reset |= bool(self.first_tries or self.hinted)
        self.first_tries, self.hinted = {}, set()
        self.steps, self.at, self.done = {}, None, False


Change = Callable[[LessonRecord], object]
"""A Change edits a lesson's record. Calling it twice must have the same effect as calling it once."""


class _Version(Struct):
    """The file's version number. Every version of the file has this field."""

    raftlab_progress: int


class _ProgressFile(_Version):
    """The content of a progress file."""

    lessons: dict[str, LessonRecord] = {}


class Progress:
    """Keeps the records of all lessons.

    Args:
        path: the progress file. With None, the records are only in memory.

    `notice` tells the learner about a problem with the file, for example that it is damaged. Without a problem,
    `notice` is "".
    """

    def __init__(self, path: Path | None = None) -> None:
        self.path = path
        self.notice = ""
        self.lessons: dict[str, LessonRecord] = {}
        self._save_problem = ""
        self._unsaved: list[tuple[str, Change]] = []
        if path is not None:
            try:
                self._load(path, read_saved_file(path))
            except FileNotFoundError:
                pass
            except OSError as error:
                self.path = None
                self.notice = tr(
                    "raftlab can't read your progress from {path}: {reason}. raftlab won't save what you do now",
                    path=path,
                    reason=error.strerror,
                )
            # If this name is taken later, another raftlab has found the file damaged and has renamed it.
            self._next_backup = free_name(path, "damaged")

    @classmethod
    def open(cls) -> Progress:
        """Return the learner's progress. For a teacher's course, the file has the name of the course's folder.

        So a learner can move the folder, or download it again. But two folders with the same name share one file.
        """
        course = own_course()
        return cls(
            state_directory() / (FILE if course is None else f"progress-{Path(os.path.realpath(course)).name}.json")
        )

    def lesson(self, name: str) -> LessonRecord:
        """Return a lesson's record. The record is empty if the learner has not begun the lesson."""
        return self.lessons.setdefault(name, LessonRecord())

    def finish_step(self, lesson: str, step: str, record: StepRecord) -> None:
        """Record a finished step. If the learner has finished it before, keep the better credit."""

        def change(it: LessonRecord) -> None:
            credit = max(record.credit, it.steps.get(step, record).credit)
            it.steps[step] = replace(record, credit=credit)

        self._change(lesson, change)

    def note_try(self, lesson: str, step: str, answer: FirstTry) -> None:
        """Record the answer to an exam question, unless the learner has answered this question before."""
        self._change(lesson, lambda it: it.first_tries.setdefault(step, answer))

    def note_hint(self, lesson: str, step: str) -> None:
        """Record a hint for an exam question, unless the learner has answered this question before."""
        self._change(lesson, lambda it: it.hinted.update({step} - it.first_tries.keys()))

    def move_to(self, lesson: str, step: str) -> None:
        """Record the step where the learner is now."""
        self._change(lesson, lambda it: setattr(it, "at", step))

    def finish_lesson(self, lesson: str) -> None:
        """Record that the learner has finished the lesson."""
        self._change(lesson, lambda it: setattr(it, "done", True))

    def export(self, path: Path) -> Path | None:
        """Merge all records into a file. If this lowers an exam's result, save a backup and return its path.

        Raises:
            LessonError: the file exists, but it is not a progress file.
        """
        with locked(Path(os.path.realpath(path)).parent):
            lessons = _exported(path) if path.is_file() and path.stat().st_size else {}
            copy = _keep_copy(lessons, path, "export") if loses_answers(lessons, self.lessons) else None
            for name, record in self.lessons.items():
                lessons.setdefault(name, LessonRecord(at=record.at)).add(record)
            with whole_file(path, check=None) as file:
                file.write(write_records(lessons))
        return copy

    def add(self, path: Path) -> Path | None:
        """Add the records of an exported file. If this lowers an exam's result, save a backup and return its path.

        Raises:
            LessonError: the file is not a progress file.
        """
        lessons = _exported(path)
        copy = self.keep_copy("import") if loses_answers(self.lessons, lessons) else None
        self._change_all({name: partial(LessonRecord.add, other=record) for name, record in lessons.items()})
        return copy

    @property
    def is_saved(self) -> bool:
        """Return whether the file has all changes."""
        return self.path is not None and not self._unsaved

    def keep_copy(self, before: str) -> Path | None:
        """Write a backup beside the progress file, and return its path. Return None if `path` is None."""
        if self.path is None:
            return None
        with locked(self.path.parent):  # Otherwise two processes could choose the same name.
            return _keep_copy(self.lessons, self.path, before)

    def reset(self, lessons: Iterable[str]) -> None:
        """Delete the learner's progress in these lessons."""
        self._change_all(dict.fromkeys(lessons, LessonRecord.clear))

    def save(self) -> None:
        """Write the changes. If this fails, only set `notice`: the lesson can continue without the file."""
        path = self.path
        if path is None or not self._unsaved:
            return

        def merge(document: bytes | None) -> bytes:
            known, was_damaged = self.lessons, self._next_backup != free_name(path, "damaged")
            if document is not None:
                self._load(path, document)
            if was_damaged:  # Another raftlab has replaced the damaged file. The new file lacks our records.
                for name, record in known.items():
                    self.lesson(name).add(record)
            for lesson, change in self._unsaved:
                change(self.lesson(lesson))
            return write_records(self.lessons)

        try:
            change_file(path, merge)
        except OSError as error:
            self.notice = self._save_problem = tr(
                "raftlab can't save your progress in {path}: {reason}", path=path, reason=error.strerror or error
            )
        else:
            self._unsaved.clear()
            self._next_backup = free_name(path, "damaged")
            if self.notice == self._save_problem:
                self.notice = ""

    def _change(self, lesson: str, change: Change) -> None:
        self._change_all({lesson: change})

    def _change_all(self, changes: dict[str, Change]) -> None:
        """Apply the changes, and then save once, so that the file gets all changes or none."""
        for lesson, change in changes.items():
            change(self.lesson(lesson))
            self._unsaved.append((lesson, change))
        self.save()

    def _load(self, path: Path, document: bytes) -> None:
        """Load the records from the file's content. If the file is damaged, keep the records that are in memory.

        Raises:
            OSError: raftlab can't rename a damaged file, or a newer raftlab wrote the file.
        """
        try:
            if msgspec.json.decode(document, type=_Version).raftlab_progress > _VERSION:
                raise OSError(None, tr("a newer version of raftlab wrote this file"))
            content = msgspec.json.decode(document, type=_ProgressFile)
        except JSON_ERRORS as error:
            aside = set_aside(path)
            self.notice = tr(
                "{path} was damaged ({error}). raftlab keeps the damaged file as {name}",
                path=path,
                error=error,
                name=aside.name,
            )
            return
        self.lessons = content.lessons


def write_records(lessons: dict[str, LessonRecord]) -> bytes:
    """Return the content of a progress file."""
    return msgspec.json.format(msgspec.json.encode(_ProgressFile(_VERSION, lessons)), indent=1) + b"\n"


def loses_answers(lessons: dict[str, LessonRecord], others: dict[str, LessonRecord]) -> bool:
    """Return whether merging `others` into `lessons` would lose a right first try in an exam."""
    return any(record.loses_by(others[name]) for name, record in lessons.items() if name in others)


def _keep_copy(lessons: dict[str, LessonRecord], beside: Path, before: str) -> Path:
    """Write a backup to a new file, and return its path. An older backup can have the only copy of a first try."""
    paths = (beside.with_suffix(f".before-{before}-{number}.json") for number in count(1))
    copy = next(path for path in paths if not os.path.lexists(path))
    with whole_file(copy) as file:
        file.write(write_records(lessons))
    return copy


def _exported(path: Path) -> dict[str, LessonRecord]:
    return read_records(read_text_file(path, LessonError), str(path))


def read_records(text: str, file: str) -> dict[str, LessonRecord]:
    """Return the records in the text of a progress file. Raise LessonError for any other text."""
    try:
        content = msgspec.json.decode(text, type=_ProgressFile)
    except JSON_ERRORS:
        raise LessonError(tr("this file is not from `raftlab progress export`. Name another file"), file=file) from None
    if content.raftlab_progress > _VERSION:
        raise LessonError(tr("a newer version of raftlab wrote this file. Update raftlab first"), file=file)
    return content.lessons
