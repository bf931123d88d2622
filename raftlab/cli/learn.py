"""`raftlab learn`: start a lesson, or list the lessons."""

from __future__ import annotations

import shlex

import click

from raftlab.cli.help import examples
from raftlab.cli.options import lesson_or_number, lessons_option
from raftlab.cli.output import say, say_note
from raftlab.core.widths import cells, padded
from raftlab.language import tr
lazy from raftlab.tui.starting import home_screen, learn
lazy from raftlab.tui.terminal import has_terminal, require_terminal
lazy from raftlab.tutor.course import course
lazy from raftlab.tutor.library import course_option, open_lesson
lazy from raftlab.tutor.progress import Progress


@click.command(epilog=examples("raftlab learn quorum-math"))
@click.argument("lesson", type=lesson_or_number, required=False)
@lessons_option
def command(lesson: str | None) -> None:
    """Learn Raft on a live cluster. Without LESSON, raftlab lists all lessons and your progress."""
    if lesson is None and has_terminal():
        home_screen()
        return
    if lesson is None:
        _list()
        return
    found, _ = open_lesson(lesson)
    require_terminal(
        f"`raftlab learn {found.name}`",  # not translated
        tr("Without a terminal, you can list the lessons with `raftlab lessons`, or print a short tour with `raftlab`"),
    )
    learn(lesson)


def _list() -> None:
    """Print the lessons by group, with the student's progress. Then print the command for the next lesson."""
    progress = Progress.open()
    if progress.notice:
        say_note(progress.notice)
    groups = course()
    lessons = [lesson for group in groups for lesson in group.lessons]
    width = max((cells(lesson.name) for lesson in lessons), default=0)
    for group in groups:
        say(group.title)
        for lesson in group.lessons:
            state = lesson.progress(progress.lesson(lesson.name))
            about = lesson.problem or lesson.summary
            say(f"  {lesson.number:>2}  {padded(lesson.name, width)}  {padded(state, 12)} {about}".rstrip())
    if following := next((lesson for lesson in lessons if not progress.lesson(lesson.name).done), None):
        text = tr("The next lesson: raftlab learn {course_option}{name}")
        say("", text.format(course_option=course_option(), name=shlex.quote(following.name)))
