"""`raftlab lessons`: list the lessons, create a new one, or test the solutions and wrong answers in lessons."""

from __future__ import annotations

import shlex
from pathlib import Path
from time import perf_counter

import click

from raftlab.cli.errors import with_verdict
from raftlab.cli.help import examples
from raftlab.cli.options import format_option, lesson_or_number, lessons_option
from raftlab.cli.output import print_json, say, say_note
from raftlab.core.errors import LessonError
from raftlab.core.widths import cells, padded
from raftlab.language import LANGUAGE, LANGUAGES, tr, tr_as
lazy from raftlab.session.lesson.check import check_lesson
lazy from raftlab.tutor import Progress, open_lesson
lazy from raftlab.tutor.library import course_option, lesson_names, new_lesson


@click.command(
    epilog=examples(
        "raftlab lessons", "raftlab lessons --check quorum-math", "raftlab lessons --lessons my-course --new one-crash"
    )
)
@click.option("--check", is_flag=True, help=tr("Check that each solution works, and that wrong answers fail."))
@click.option("--new", metavar="NAME", help=tr("Create a small example lesson that you can edit."))
@lessons_option
@click.argument("names", type=lesson_or_number, nargs=-1, metavar="[LESSON...]")
@format_option
def command(check: bool, new: str | None, names: tuple[str, ...], form: str) -> None:
    """List the lessons and your progress, or check a lesson. LESSON is a lesson's name, number or folder."""
    if new is not None:
        folder = new_lesson(new)
        say(tr("Your lesson is in {folder}. Change lesson.yaml and text.en.md there.", folder=folder))
        say(
            tr(
                "To see each change immediately: raftlab learn {course_option}{name}",
                course_option=course_option(),
                name=shlex.quote(str(new if course_option() else folder)),
            )
        )
        return
    if names and names[0] in {"check", "new"}.difference(lesson_names()) and not Path(names[0]).exists():
        raise click.UsageError(tr("there is no lesson {name!r}. Did you mean --{name}?", name=names[0]))
    chosen = names or tuple(lesson_names())
    if check:
        _check(chosen, form)
    else:
        _list(chosen, form)


def _list(names: tuple[str, ...], form: str) -> None:
    progress = Progress.open()
    if progress.notice:
        say_note(progress.notice)
    rows, mistakes = [], []
    for name in names:
        try:
            lesson, words = open_lesson(name)
        except LessonError as error:
            mistakes.append(str(error))
            continue
        done = sum(step.id in progress.lesson(lesson.name).steps for step in lesson.steps)
        rows.append((lesson, words, done))
    if form == "json":
        print_json(
            [{"name": it.name, "title": words.title, "steps": len(it.steps), "done": done} for it, words, done in rows]
        )
    else:
        width = max((cells(it.name) for it, _, _ in rows), default=0)
        for it, words, done in rows:
            size = tr(
                "{done:>2} of {count:>2} steps  {minutes} min", done=done, count=len(it.steps), minutes=it.minutes
            )
            say(f"{padded(it.name, width)}  {size}  {words.summary}")
    if mistakes:
        raise LessonError("\n".join(mistakes))


@with_verdict()
def _check(names: tuple[str, ...], form: str) -> None:
    """Check the lessons, and print the results. Exit with code 1 if a lesson has a problem."""
    found = []
    for name in names:
        began = perf_counter()
        lesson_name, problems = _problems(name)
        seconds = round(perf_counter() - began, 3)
        found.append({"name": lesson_name, "ok": not problems, "problems": problems, "seconds": seconds})
        if form == "text":
            verdict = tr_as("check", "BAD") if problems else tr_as("check", "ok")
            say(f"{padded(verdict, 3)}  {lesson_name}  ({seconds} s)")
            for problem in problems:
                say(f"     {problem}")
    if form == "json":
        print_json(found)
    if not all(row["ok"] for row in found):
        raise SystemExit(1)


def _problems(name: str) -> tuple[str, list[str]]:
    """Return a lesson's name and its problems, including mistakes in its files."""
    try:
        lesson, words = open_lesson(name)
        for language in sorted(LANGUAGES.keys() - {LANGUAGE}):
            open_lesson(name, language)
    except LessonError as error:
        if error.file is None and name not in lesson_names():
            raise  # The user named an unknown lesson. That is a usage error, not a problem in a lesson.
        return name, str(error).splitlines()
    return lesson.name, check_lesson(lesson, words)
