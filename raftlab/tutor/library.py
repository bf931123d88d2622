"""Find and read the built-in lessons, or a lesson in any folder."""

from __future__ import annotations

import os
import re
import shlex
import shutil
from difflib import get_close_matches
from functools import cache
from pathlib import Path

from raftlab.content import data_path
from raftlab.core.errors import LessonError
from raftlab.files import read_text_file
from raftlab.language import LANGUAGE, tr
from raftlab.tutor.lesson import Lesson
from raftlab.tutor.lesson_file import read_lesson
from raftlab.tutor.step_fields import NAME
from raftlab.tutor.text_file import Words, read_words

STRUCTURE = "lesson.yaml"
_FOLDER = re.compile(r"\d+-(.+)")
_read_built_in = cache(read_lesson)
"""Only the built-in lessons have a cache. A teacher can change the other files of a lesson while raftlab runs."""


def own_course() -> Path | None:
    """Return the folder that `--lessons` or RAFTLAB_LESSONS names, or None for the built-in course."""
    chosen = os.environ.get("RAFTLAB_LESSONS")
    return Path(chosen) if chosen else None


def course_option() -> str:
    """Return "--lessons FOLDER " for use in a command line, or "" for the built-in course."""
    return f"--lessons {shlex.quote(str(own_course()))} " if own_course() else ""


def course_folder() -> Path:
    """Return the folder that has the lessons."""
    return own_course() or data_path("lessons")


def lesson_folders() -> dict[str, Path]:
    """Return the folders of the lessons by name, in the order of the course.

    Raises:
        LessonError: there are no lessons, or two lessons have the same name.
    """
    found: dict[str, Path] = {}
    for folder in _folders_in(course_folder()):
        if (other := found.setdefault(_name_of(folder), folder)) != folder:
            raise LessonError(
                tr("the lessons {other} and {folder} have the same name: rename one", other=other, folder=folder)
            )
    if not found:
        raise LessonError(
            tr(
                "there are no lessons in {folder}. To create a lesson, run: raftlab lessons {option}--new NAME",
                folder=course_folder(),
                option=course_option(),
            )
        )
    return found


def _folders_in(course: Path) -> list[Path]:
    return sorted((path.parent for path in course.glob(f"*/{STRUCTURE}")), key=lambda it: (_number_of(it), it))


def _number_of(folder: Path) -> int:
    return int(folder.name.partition("-")[0]) if _FOLDER.fullmatch(folder.name) else 0


def new_lesson(name: str) -> Path:
    """Write a small lesson into the teacher's course, or into the current folder. Return the lesson's folder.

    Raises:
        LessonError: the name is not valid, or a lesson already has this name.
    """
    course = own_course() or Path()
    others = _folders_in(course)
    if not NAME.fullmatch(name):
        raise LessonError(
            tr("a lesson's name must be lower-case words with hyphens, such as one-crash, not {name!r}", name=name)
        )
    if name in map(_name_of, others):
        raise LessonError(tr("the lesson {name!r} already exists: choose another name", name=name))
    folder = course / f"{max(map(_number_of, others), default=0) + 1:02}-{name}"
    folder.mkdir(parents=True)
    try:
        for file in data_path("assets", "new-lesson").iterdir():
            (folder / file.name).write_bytes(file.read_bytes())
    except OSError as error:
        shutil.rmtree(folder)
        raise OSError(error.errno, error.strerror, str(folder)) from None
    return folder


def last_change(lesson: Lesson) -> int | None:
    """Return when a file of a lesson last changed, in nanoseconds since 1970. Return None for a built-in lesson."""
    if lesson.folder is None or data_path("lessons") in lesson.folder.parents:
        return None
    try:
        return max((file.stat().st_ctime_ns for file in lesson.folder.glob("[!.]*") if file.exists()), default=0)
    except OSError:
        return 0  # A file can be missing for a moment while a text editor saves it.


def lesson_names() -> list[str]:
    """Return the lessons' names, in the order of the course."""
    return list(lesson_folders())


def open_lesson(name: str, language: str = LANGUAGE) -> tuple[Lesson, Words]:
    """Load a lesson by its name or folder. Prefer the text in `language`, then English, then another language.

    Raises:
        LessonError: there is no such lesson, or its files have mistakes.
    """
    folders = lesson_folders()
    folder = folders.get(name)
    if folder is None:
        folder = Path(name)
        if not (folder / STRUCTURE).is_file():
            if name and folder.is_dir():
                raise LessonError(tr("there is no {structure} in this folder", structure=STRUCTURE), file=name)
            close = get_close_matches(name, folders, 1)
            hint = (
                tr("Did you mean {close!r}?", close=close[0])
                if close
                else tr("The lessons are {names}", names=", ".join(folders))
            )
            raise LessonError(tr("there is no lesson {name!r}. {hint}", name=name, hint=hint))
    name = _name_of(folder)
    if name in folders and not folders[name].samefile(folder):
        name = os.path.realpath(folder)  # The progress is stored by name, so two lessons must not share a name.
    read = _read_built_in if data_path("lessons") in folder.parents else read_lesson
    lesson = read(_text(folder / STRUCTURE), name, _shown(folder / STRUCTURE), folder)
    path = folder / f"text.{language}.md"
    if not path.exists():
        path = folder / "text.en.md"
    if not path.exists():  # A teacher's lesson doesn't need an English text.
        path = min(folder.glob("text.*.md"), default=path)
    return lesson, read_words(_text(path), lesson, _shown(path))


def _name_of(folder: Path) -> str:
    """Return the lesson's name: "quorum-math" for the folder 01-quorum-math."""
    name = Path(os.path.realpath(folder)).name
    numbered = _FOLDER.fullmatch(name)
    return numbered[1] if numbered else name


def _shown(path: Path) -> str:
    """Return a file's path for a message. For a built-in lesson, return only the folder and the file's name."""
    return f"{path.parent.name}/{path.name}" if data_path("lessons") in path.parents else str(path)


def _text(path: Path) -> str:
    try:
        return read_text_file(path, LessonError)
    except OSError as error:
        raise LessonError(
            tr("raftlab can't read this file: {reason}", reason=error.strerror), file=_shown(path)
        ) from None
