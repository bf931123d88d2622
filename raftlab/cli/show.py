"""`raftlab show`: show a cluster in a large window, or export it as a film or as pictures."""

from __future__ import annotations

import os
import re
from contextlib import suppress
from functools import partial
from itertools import chain
from pathlib import Path
from shutil import get_terminal_size

import click

from raftlab.cli.edited_outputs import keeping_edits
from raftlab.cli.help import examples
from raftlab.cli.options import Number, from_option, kind_option, lessons_option, to_option
from raftlab.cli.output import progress_bar, say, say_note
from raftlab.cli.start_up import without_garbage_collection
from raftlab.content import data_path
from raftlab.core.errors import RaftlabError, ScenarioError
from raftlab.core.widths import wrap
from raftlab.files import read_text_file, refuse_input
from raftlab.language import shown, tr
from raftlab.scene.colours import THEMES
lazy from raftlab.session.handout import handout_pages
lazy from raftlab.session.opening import has_events, scenario_names
lazy from raftlab.session.part import Part, all_notes
lazy from raftlab.session.presenter import Presenter
lazy from raftlab.tutor.course import lesson_name
lazy from raftlab.tutor.library import STRUCTURE, lesson_folders, lesson_names, own_course
lazy from raftlab.window.film import ENDINGS, STORYBOARDS, check_export, export, storyboard, write_pages


@click.command(epilog=examples("raftlab show lecture", "raftlab show figure-8 --export figure-8.mp4"))
@click.argument("what", required=False, metavar="[PATH | SCENARIO | LESSON | lecture]")
@click.option("--export", "target", metavar="FILE.{png,gif,mp4}", help=tr("Write a film or a picture to this file."))
@click.option("--storyboard", "board", metavar="FILE.{png,pdf}", help=tr("Write a picture of each step to this file."))
@click.option("--handout", metavar="FILE.pdf", help=tr("Write a lecture's rules and main pictures on a few A4 pages."))
@click.option("--size", default="1920x1080", show_default=True, metavar="WxH", help=tr("The size of the picture."))
@click.option(
    "--fps",
    type=Number(1, 60),
    default=30,
    show_default=True,
    help=tr("How many pictures a film has per second. A GIF has at most 20."),
)
@from_option
@to_option
@click.option(
    "--theme", type=click.Choice(["dark", "light"]), default="dark", show_default=True, help=tr("The colours.")
)
@click.option("--fullscreen", is_flag=True, help=tr("Fill the screen (F5 does the same)."))
@click.option("--short", is_flag=True, help=tr("Show the short version of a lecture, with fewer scenes."))
@click.option("--notes", is_flag=True, help=tr("Print the teacher's notes for all scenes, and open no window."))
@kind_option
@lessons_option
def command(
    what: str | None,
    target: str | None,
    board: str | None,
    handout: str | None,
    size: str,
    fps: int,
    first: str | None,
    last: str | None,
    theme: str,
    fullscreen: bool,
    short: bool,
    notes: bool,
    kind: str | None,
) -> None:
    """Show a scenario, a trace, real logs, a lesson or a lecture in a large window for a classroom.

    PageDown plays the next step, and PageUp goes back. Press `?` to see the main keys of the current scene. If you give
    no name, you can choose from a list in the window.
    """
    pixels = _size(size)
    if handout is not None:
        if target or board or notes:
            raise click.UsageError(
                tr("--handout doesn't work with --export, --storyboard or --notes. Use two commands")
            )
        _write_handout(find_parts(what, kind, first, last, short=short), Path(handout))
        return
    if notes:
        if target or board:
            raise click.UsageError(tr("--notes doesn't work with --export or --storyboard. Use two commands"))
        _print_all_notes(find_parts(what, kind, first, last, short=short))
        return
    if target is None and board is None:
        with without_garbage_collection():
            from raftlab.window.window import Window, check_display

            check_display()  # If no window can open, fail before the slow work starts.
            presenter = _presenter(what, kind, first, last, short=short)
        Window(presenter, THEMES[theme], pixels, full=fullscreen, on_new_part=partial(_print_notes, presenter)).run()
        return
    if target and board and os.path.realpath(target) == os.path.realpath(board):
        raise click.UsageError(tr("--export and --storyboard name the same file. Use two different files"))
    for path, endings in ((target, ENDINGS), (board, STORYBOARDS)):
        if path is not None:
            check_export(Path(path), endings)
        refuse_input(path, (what, kind))
    found = find_parts(what or "healthy-cluster", kind, first, last, short=short)
    first_show = found[0].begin().whole_show()
    if (moment := first_show.moment(0)) and moment[0].cut_short:
        say_note(shown(moment[0].cut_short))
    if target is not None:
        with keeping_edits(Path(target)), progress_bar(tr("drawing")) as progress:
            export(first_show, Path(target), THEMES[theme], pixels, fps, progress)
        say(tr("written to {file}", file=target))
        if len(found) > 1:
            say(
                tr("There are {count} scenes, but this file shows only the first scene.", count=len(found)),
                tr("For pictures of all scenes, use `--storyboard FILE.pdf`."),
                tr("For a film of one scenario, use `raftlab show SCENARIO --export FILE.mp4`."),
            )
    if board is not None:
        with keeping_edits(Path(board)):
            storyboard(found, Path(board), THEMES[theme])
        say(tr("written to {file}", file=board))


def _presenter(what: str | None, kind: str | None, first: str | None, last: str | None, *, short: bool) -> Presenter:
    """Return a presenter that begins with the first scene, or with the list of scenes if `what` is None."""
    from raftlab.session import parts

    found = find_parts(what, kind, first, last, short=short)
    if what and first is None and last is None:
        found += parts.sequel_of(what)
    presenter = Presenter(found, parts.other_parts)
    presenter.show_title()
    if what is None:
        presenter.press("s")
    return presenter


def _write_handout(parts: list[Part], path: Path) -> None:
    if not parts[0].lecture:
        raise click.UsageError(tr("only a lecture has a handout. Name a lecture, or use --storyboard"))
    check_export(path, (".pdf",))
    with keeping_edits(path):
        write_pages(handout_pages(parts, *parts[0].lecture), path)
    say(tr("written to {file}", file=path))


def _print_all_notes(parts: list[Part]) -> None:
    if not any(part.printed_notes for part in parts):
        raise click.UsageError(tr("there are no notes to print. Try `raftlab show lecture --notes`"))
    say(*all_notes(parts).splitlines())


def _print_notes(presenter: Presenter, number: int) -> None:
    """Print the teacher's notes for a scene in the terminal, if it has any."""
    if (part := presenter.parts[number]).printed_notes:
        width = min(100, get_terminal_size().columns)
        notes = (
            wrap(it, width, initial_indent="  " if it.split(". ")[0].isdecimal() else "- ", subsequent_indent="  ")
            for it in part.printed_notes.splitlines()
        )
        title = part.title
        if part.minutes and part.is_extra:
            title = tr("{title} ({minutes:g} min)", title=title, minutes=part.minutes)
        elif part.minutes:
            start = sum(it.minutes for it in presenter.parts[:number])
            title = tr("{title} (minute {start:.0f} to {end:.0f})", title=title, start=start, end=start + part.minutes)
        with suppress(OSError):  # The lecture must go on, even if the terminal is closed.
            say("", f"{number + 1}. {title}", *chain.from_iterable(notes))


def find_parts(what: str | None, kind: str | None, first: str | None, last: str | None, *, short: bool) -> list[Part]:
    """Return the scenes to show for `what`, which is a path, a scenario, a lesson or "lecture".

    If `what` is None, return some well-known scenarios.

    Raises:
        RaftlabError: The name is unknown, or the file can't be read.
        click.UsageError: `first` or `last` is given, but `what` is not a scenario, a trace or logs.
    """
    from raftlab.session import parts

    if what is None:
        _refuse_range(first, last)
        return [parts.scenario_part(name) for name in parts.FAMOUS]
    path = Path(what)
    names = ["lecture", *scenario_names(), *lesson_names()]
    if os.path.isfile(path / STRUCTURE) or (own_course() and what in lesson_names()):
        _refuse_range(first, last)
        return parts.lesson_parts(what)
    # A file can have a built-in name, such as "figure-8". Then use the file only if it is a trace or has logs.
    is_file = has_events(what) if what in names else path.exists()
    if is_file:
        if path.suffix not in (".yaml", ".yml"):
            return [parts.trace_part([what], kind, first, last)]
        if not any(line.startswith("scenes:") for line in read_text_file(path, ScenarioError).splitlines()):
            return [parts.scenario_part(what, first, last)]
        _refuse_range(first, last)
        return parts.lecture_parts(path, short=short)
    if what in scenario_names():
        return [parts.scenario_part(what, first, last)]
    # Some lessons have the name of a scenario. So a lesson also has the names "11-figure-8" and "11".
    lessons = lesson_folders() | {it.name: it for it in lesson_folders().values()}
    if folder := lessons.get(lesson_name(what)):
        _refuse_range(first, last)
        return parts.lesson_parts(str(folder))
    if what == "lecture":
        _refuse_range(first, last)
        return parts.lecture_parts(data_path("lessons", "lecture", "lecture.yaml"), short=short)
    raise RaftlabError(
        tr(
            "there is no file, scenario or lesson {what!r}. You can choose from {names}",
            what=what,
            names=", ".join(dict.fromkeys(names)),
        )
    )


def _refuse_range(first: str | None, last: str | None) -> None:
    """Refuse --from and --to where there are several scenes: each scene has its own events and times."""
    if first is not None or last is not None:
        raise click.UsageError(
            tr(
                "--from and --to work only with a scenario, a trace or log files. Name one of these, or remove "
                "--from and --to"
            )
        )


def _size(text: str) -> tuple[int, int]:
    width, _, height = text.partition("x")
    if not (re.fullmatch(r"\d{3,4}x\d{3,4}", text) and 320 <= int(width) <= 7680 and 180 <= int(height) <= 4320):
        raise click.UsageError(tr("--size must be WIDTHxHEIGHT, from 320x180 to 7680x4320, not {text!r}", text=text))
    return int(width), int(height)
