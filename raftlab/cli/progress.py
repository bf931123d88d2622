"""`raftlab progress`: take your progress to another computer, show it to a teacher, or begin again."""

from __future__ import annotations

import shlex
from pathlib import Path

import click

from raftlab.cli.edited_outputs import keeping_edits
from raftlab.cli.help import examples
from raftlab.cli.options import lesson_or_number, lessons_option
from raftlab.cli.output import say
from raftlab.core.errors import RaftlabError
from raftlab.files import STANDARD_OUTPUT, Signature
from raftlab.language import tr
from raftlab.tutor import Progress, open_lesson
from raftlab.tutor.course import course
from raftlab.tutor.library import course_option
from raftlab.tutor.report import write_report


@click.group(
    epilog=examples(
        "raftlab progress export mine.json", "raftlab progress import mine.json", "raftlab progress reset quorum-math"
    )
)
def command() -> None:
    """Export, import, report or reset your progress in the course. `raftlab learn` shows your progress."""


@command.command(epilog=examples("raftlab progress export mine.json"))
@click.argument("file", type=click.Path(path_type=Path))
@lessons_option
def export(file: Path) -> None:
    """Write your progress to FILE. If FILE already contains progress, raftlab adds your progress to it."""
    copy = _checked(Progress.open()).export(file)
    if str(file) not in STANDARD_OUTPUT:
        say(tr("raftlab wrote your progress to {file}.", file=file))
    _name_copy(copy)


@command.command("import", epilog=examples("raftlab progress import mine.json"))
@click.argument("file", type=click.Path(path_type=Path))
@lessons_option
def import_(file: Path) -> None:
    """Add the progress from FILE to your own progress.

    For each exam question, raftlab keeps the worse of the two results. So if FILE records a hint or a wrong first try,
    you lose your right answer to that question.
    """
    progress = Progress.open()
    copy = progress.add(file)
    if not progress.is_saved:
        _checked(progress)
    elif progress.notice:
        say(progress.notice, err=True)
    say(tr("raftlab has added the progress from {file}. `raftlab learn` shows your progress.", file=file))
    _name_copy(copy)


@command.command(epilog=examples('raftlab progress report ada.html --name "Ada Okafor"'))
@click.argument("file", type=click.Path(path_type=Path), metavar="FILE.html")
@click.option("--name", default="", help=tr("Your name, for the top of the page."))
@lessons_option
def report(file: Path, name: str) -> None:
    """Write a web page with your results, for your teacher."""
    if file.suffix.lower() not in (".html", ".htm"):
        raise RaftlabError(
            tr("the report is a web page. Choose a name that ends with .html, not {file!r}", file=str(file))
        )
    exams = [open_lesson(lesson.name) for group in course() for lesson in group.lessons if lesson.questions]
    Signature.REPORT.check(file)
    with keeping_edits(file):
        write_report(file, _checked(Progress.open()), name, exams)
    say(tr("raftlab wrote your report to {file}.", file=file))


@command.command(epilog=examples("raftlab progress reset quorum-math"))
@click.argument("lessons", type=lesson_or_number, nargs=-1, metavar="[LESSON...]")
@lessons_option
def reset(lessons: tuple[str, ...]) -> None:
    """Reset your progress in some or all lessons.

    raftlab first saves a copy, so you can get your old progress back.
    """
    progress = _checked(Progress.open())
    names = [open_lesson(name)[0].name for name in lessons] or list(progress.lessons)
    if progress.path is None or all(progress.lesson(name).is_empty for name in names):
        say(tr("There is no progress to reset."))
        return
    copy = progress.keep_copy("reset")
    progress.reset(names)
    _checked(progress)
    say(
        tr("You can begin {lessons} again.", lessons=", ".join(lessons))
        if lessons
        else tr("You can begin the course again.")
    )
    if any(progress.lesson(name).was_reset for name in names):
        say(tr("Your report will always say that you have reset the exam."))
    arguments = course_option() + shlex.quote(str(copy))
    say(tr("To get your old progress back: raftlab progress import {arguments}", arguments=arguments))


def _name_copy(copy: Path | None) -> None:
    if copy is not None:
        say(
            tr(
                "For an exam, raftlab keeps the worse result. So a worse result has replaced one of your right "
                "answers. Your old answers are in {copy}.",
                copy=copy,
            )
        )


def _checked(progress: Progress) -> Progress:
    """Return `progress` unchanged. Raise RaftlabError if there is a problem with its file."""
    if progress.notice:
        raise RaftlabError(progress.notice)
    return progress
