"""`raftlab learn`: the tutorial."""

from __future__ import annotations

import click

from raftlab.cli.options import lessons_option
from raftlab.cli.output import say
from raftlab.core.errors import RaftlabError


@click.command(epilog="\b\nExample:\n  raftlab learn quorum-math")
@click.argument("lesson", required=False)
@lessons_option
def command(lesson: str | None) -> None:
    """Learn Raft on a live cluster. Without LESSON, raftlab lists all lessons and your progress."""
    from raftlab.tutor.course import course
    from raftlab.tutor.library import open_lesson

    if lesson is None:
        _list()
        return
    if lesson.isdecimal():
        lesson = {str(it.number): it.name for group in course() for it in group.lessons}.get(lesson.lstrip("0"), lesson)
    found, _ = open_lesson(lesson)
    from raftlab.tui.terminal import has_terminal

    if not has_terminal():
        raise RaftlabError(
            f"`raftlab learn {found.name}` needs a terminal. `raftlab lessons` lists the lessons. "
            "`raftlab` without a command prints a short tour as plain text"
        )
    from raftlab.tui.starting import learn

    learn(lesson)


def _list() -> None:
    """Print the course in its groups, with the learner's progress, and how to begin."""
    from raftlab.tutor.course import course
    from raftlab.tutor.library import course_option
    from raftlab.tutor.progress import Progress

    progress = Progress.open()
    if progress.notice:
        say(f"note: {progress.notice}", err=True)
    lessons = [lesson for group in course() for lesson in group.lessons]
    width = max((len(lesson.name) for lesson in lessons), default=0)
    for group in course():
        say(group.title)
        for lesson in group.lessons:
            state = lesson.progress(progress.lesson(lesson.name))
            say(
                f"  {lesson.number:>2}  {lesson.name:<{width}}  {state:<12} {lesson.problem or lesson.summary}".rstrip()
            )
    if lessons:
        following = next((lesson for lesson in lessons if not progress.lesson(lesson.name).done), lessons[0])
        say("", f"The next lesson: raftlab learn {course_option()}{following.name}")
