"""The home screen. It lists the lessons of the course, and has keys that open the other screens."""

from __future__ import annotations

import os
from contextlib import suppress
from pathlib import Path
from typing import ClassVar, Final
lazy import glob
lazy import shlex

from rich.cells import cell_len
from textual.binding import BindingType
from textual.containers import Container, Vertical
from textual.message import Message
from textual.screen import Screen
lazy from textual import events
lazy from textual.app import ComposeResult
lazy from textual.timer import Timer

from raftlab.core.errors import RaftlabError
from raftlab.core.widths import padded
from raftlab.language import tr, tr_as
from raftlab.scene.cells import BOLD
from raftlab.scene.sheet import Sheet
from raftlab.tui.bars import TitleLine
from raftlab.tui.cells import REVERSE
from raftlab.tui.chooser import Chooser, Option
from raftlab.tui.fitting import fit, join
from raftlab.tui.keys import KeyLine, hidden, shown
from raftlab.tui.modal import is_open
from raftlab.tui.pane import Line, Pane, Piece
from raftlab.tui.prompt import Prompt
from raftlab.tui.prose import ProsePane, prose
from raftlab.tui.recent import remember, remembered
from raftlab.tui.sheet_view import SheetView
from raftlab.tutor.course import course
from raftlab.tutor.progress import Progress
lazy from raftlab.session import open_scenario, open_traces
lazy from raftlab.session.lesson.controls import preview
lazy from raftlab.session.opening import shipped_scenarios
lazy from raftlab.session.room import Room
lazy from raftlab.tui.room import RoomScreen, room_with_saved_game
lazy from raftlab.tui.starting import debug_screen, learn_screen, watch_screen
lazy from raftlab.tutor.course import Entry

_WIDE: Final = 106
"""The smallest width that shows a lesson's description beside the list. Otherwise it is under the list."""
_HIGH: Final = 28
"""The smallest height that has room for a preview and its legend."""
_PREVIEW_AFTER_S: Final = 0.12
_RAFT: Final = tr(
    "**Raft** lets several computers agree on the same data, even if some of them crash. Here you learn Raft on a "
    "small cluster that you can break."
)
_LEGEND: Final = tr(
    "Each name, such as n1, is one computer: a **node**. A crown marks the **leader**. The boxes in a node's row are "
    "its **log**: a list of changes to the data. A dashed box isn't final yet."
)


def recent_words(paths: tuple[str, ...]) -> str:
    """Return a line for files that were opened together: their names, then their folder."""
    names = ", ".join(Path(path).name for path in paths)
    return f"{names}   {Path(paths[0]).parent}"


class LessonList(Pane):
    """Says how many lessons are hidden. Headings and empty rows don't count."""

    class Resized(Message):
        """The list has a new size, so it needs new lines."""

    def on_resize(self, event: events.Resize) -> None:
        self.post_message(self.Resized())

    def count(self, hidden: list[Line]) -> int:
        return sum(len(row) > 1 for row in hidden)  # Only a lesson's row has two pieces: its number and its title.

    def more(self, arrow: str, count: int) -> str:
        return tr("{arrow} {hidden} more", arrow=arrow, hidden=count)


class HomeScreen(Screen[None]):
    """Lists the lessons. The cursor starts on the first unfinished lesson."""

    BINDINGS: ClassVar[list[BindingType]] = [
        shown("enter,l", "learn", tr_as("key", "learn"), tr("open the lesson"), display="enter"),
        shown("w", "watch", tr_as("key", "watch"), tr("watch and control a cluster")),
        shown("b", "break", tr("break Raft"), tr("switch a rule off, and watch what goes wrong")),
        shown("d", "debug", tr("debug log files"), tr("step through a trace or log files")),
        hidden("up", "move(-1)", tr("the lesson above")),
        hidden("down", "move(1)", tr("the lesson below")),
        hidden("pageup", "move(-8)", tr("up by 8 lessons")),
        hidden("pagedown", "move(8)", tr("down by 8 lessons")),
        hidden("home", "move(-99)", tr("the first lesson")),
        hidden("end", "move(99)", tr("the last lesson")),
        hidden("0", "digit(0)", tr("choose a lesson by its number"), display="0-9"),
        *(hidden(f"{number}", f"digit({number})") for number in range(1, 10)),
        shown("q", "app.go_back", tr_as("key", "quit"), tr_as("key", "leave")),
    ]

    def __init__(self) -> None:
        super().__init__()
        self._progress = Progress()
        self._lessons: list[Entry] = []
        self._groups = course()
        self._cluster = SheetView(id="cluster")
        self._legend = ProsePane(id="legend", margin=2)
        self._preview_timer: Timer | None = None
        self._room: Room | None = None
        self._current = 0
        self._done: list[bool] = []
        self._typed = 0  # The user has just typed this number. Another digit can follow.
        self._rows: list[int | None] = []

    def unused_symbols(self) -> list[str]:
        """Return the symbols that the help window leaves out, because a newcomer doesn't know their words yet."""
        return ["● ✎ ⚑", "n1  2", "?n3  2", "┆n4  2┆", "t3 x=5", "x=6"]

    def compose(self) -> ComposeResult:
        yield TitleLine(id="title")
        with Container(id="home", classes="row"):
            yield LessonList(id="lessons")
            with Vertical(id="chosen"):
                yield ProsePane(id="about", margin=2)
                yield self._legend
                yield self._cluster
        yield KeyLine(id="keys")

    def on_screen_resume(self) -> None:
        """Reload the learner's progress, and go to the next unfinished lesson if the progress has changed."""
        self._progress = Progress.open()
        if self._progress.notice:
            self.notify(self._progress.notice, severity="error", timeout=20)
        try:
            self._groups = course()
        except RaftlabError as error:
            self.notify(str(error), severity="error", timeout=10)
        self._lessons = [lesson for group in self._groups for lesson in group.lessons]
        done = [self._progress.lesson(lesson.name).done for lesson in self._lessons]
        if done != self._done:
            # If the user has just finished a lesson, the search begins there.
            just_finished = [at for at, was_done in enumerate(self._done[: len(done)]) if done[at] and not was_done]
            start = max(just_finished, default=0)
            self._current = next((at for at in (*range(start, len(done)), *range(start)) if not done[at]), 0)
        self._done, self._typed = done, 0
        self.call_after_refresh(self.show_all)

    def on_resize(self, event: events.Resize) -> None:
        self.call_after_refresh(self.show_all)

    def on_lesson_list_resized(self) -> None:
        self._show_lines()

    def show_all(self) -> None:
        """Redraw the list of lessons and the description of the chosen lesson."""
        if not is_open(self):
            return
        wide = self.size.width >= _WIDE
        self.query_one("#home").set_class(wide, "beside")
        self._cluster.show(Sheet())
        self._legend.show_lines([])
        if self._preview_timer is not None:
            self._preview_timer.stop()
        if self._lessons:
            # Draw the preview after a delay, so that it doesn't slow down scrolling.
            self._preview_timer = self.set_timer(_PREVIEW_AFTER_S, self.show_cluster)
        self.call_after_refresh(self._show_lines)
        words = tr("{done} of {count} lessons done", done=self._done.count(True), count=len(self._lessons))
        self.query_one("#title", TitleLine).show(tr("learn Raft"), "", words)
        self.query_one("#keys", KeyLine).redraw()

    def _show_lines(self) -> None:
        if not is_open(self):
            return
        lessons = self.query_one("#lessons", Pane)
        lines = self._list(lessons.size.width - 2)
        row = self._rows.index(self._current) if self._lessons else 0
        # Keep two rows above and below the cursor, for a heading and for the label "3 more".
        lessons.top = max(0, min(max(lessons.top, row - lessons.size.height + 3), row - 2))
        lessons.show_lines(lines)
        about = self.query_one("#about", Pane)
        about.top = 0
        about.show_lines(self._about())

    def _list(self, width: int) -> list[Line]:
        """Return the lines of the list. Store the lesson's index for each line in `_rows`, or None for other lines."""
        lines: list[Line] = []
        self._rows = []
        for term, group in enumerate(self._groups, 1):  # Each group has the colour of a term.
            lines += [*([()] if lines else []), (Piece(group.title, "ink", BOLD),)]
            self._rows += [None] * (len(lines) - len(self._rows))
            for lesson in group.lessons:
                # A finished lesson looks like a committed entry. A started lesson looks like an uncommitted entry.
                record = self._progress.lesson(lesson.name)
                edge = "┆" if record.steps and not record.done else " "
                style = BOLD | REVERSE if lesson is self._lessons[self._current] else 0
                ink = "ink" if style or record.steps or record.done else "muted"
                state = lesson.progress(record)
                room = max(1, width - cell_len(state) - 7)
                entry = Piece(f"{edge}{lesson.number:>2}{edge}", ink, style, term if record.done else 0)
                lines.append((entry, Piece(f" {padded(fit(lesson.title, room), room)} {state} ", ink, style)))
                self._rows.append(lesson.number - 1)
        return lines

    def _about(self) -> list[Line]:
        """Return the description of the chosen lesson. Introduce Raft, too: on a narrow screen, only for lesson 1."""
        if not self._lessons:
            return []
        lesson = self._lessons[self._current]
        state = lesson.progress(self._progress.lesson(lesson.name)) or tr("{minutes} minutes", minutes=lesson.minutes)
        lines: list[Line] = [
            (Piece(join([tr("Lesson {number}: {title}", number=lesson.number, title=lesson.title), state]), "muted"),),
            (Piece(lesson.problem or lesson.summary, "bad_text" if lesson.problem else "ink", BOLD),),
        ]
        if self.size.width < _WIDE:
            return [(), *prose(_RAFT), *lines] if self._current == 0 else [(), *lines]
        return [*prose(_RAFT), (), *lines]

    def show_cluster(self) -> None:
        """Show a preview of the chosen lesson, at the step where the learner will continue."""
        if self.size.width < _WIDE or self.size.height < _HIGH:
            return
        name = self._lessons[self._current].name
        with suppress(RaftlabError):  # Show no preview. The user sees the error when they open the lesson.
            show = preview(name, self._progress.lesson(name).at, self._progress)
            if show.board is None:
                self._cluster.show(Sheet(), show.players[0].scene())
                self._legend.show_lines(prose(_LEGEND))
            else:
                self._cluster.show(show.board.sheet, show.board.scene())

    # -- keys --------------------------------------------------------------------------------------------------------

    def action_move(self, way: int) -> None:
        """Move the cursor by `way` lessons, but not beyond the ends of the list."""
        self._current = max(0, min(len(self._lessons) - 1, self._current + way))
        self._typed = 0
        self.show_all()

    def action_digit(self, digit: int) -> None:
        """Move the cursor to the lesson with the typed number. For example, typing 1 and then 2 gives lesson 12."""
        both = 10 * self._typed + digit
        self._typed = both if both <= len(self._lessons) else digit
        if self._typed:
            self._current = self._typed - 1
            self.show_all()

    def action_learn(self) -> None:
        """Open the chosen lesson."""
        if not self._lessons:
            return
        try:
            self.app.push_screen(learn_screen(self._lessons[self._current].name))
        except RaftlabError as error:
            self.notify(str(error), severity="error", timeout=10)

    def on_click(self, event: events.Click) -> None:
        pane = self.query_one("#lessons", Pane)
        row = event.y + pane.top
        if event.widget is pane and self.is_active and row < len(self._rows) and (place := self._rows[row]) is not None:
            self._current = place
            self.action_learn()

    def action_watch(self) -> None:
        """Ask which scenario to watch."""
        options = [Option(it.name, tr(it.title), tr(it.teaches), group=tr(it.topic)) for it in shipped_scenarios()]
        Chooser(tr("What do you want to watch?"), options).ask(self, self._watch)

    def _watch(self, name: str) -> None:
        self.app.push_screen(watch_screen(open_scenario(name)))

    def action_break(self) -> None:
        """Open the screen "Break Raft"."""
        self._room = self._room or room_with_saved_game()  # A game that isn't finished continues.
        self._room.open("")
        self.app.push_screen(RoomScreen(self._room))

    def action_debug(self) -> None:
        """Ask which trace or log files to debug. Offer the recently opened files."""
        recent = remembered().recent
        if not recent:
            self._ask_for_path()
            return
        options = [
            Option("", tr("other files …")),
            *(Option(f"{place}", recent_words(paths)) for place, paths in enumerate(recent)),
        ]
        Chooser(tr("Which files do you want to debug?"), options, 1).ask(
            self, lambda place: self._debug(list(recent[int(place)])) if place else self._ask_for_path()
        )

    def _ask_for_path(self) -> None:
        hint = tr("Name a trace, or the log files of all nodes. Put spaces between the names. You can use * and ~")
        Prompt(tr("files"), hint=hint, check=_paths_of).ask(self, lambda text: self._debug(_paths_of(text)))

    def _debug(self, paths: list[str]) -> None:
        try:
            opened = open_traces(paths, whole=False)
        except RaftlabError as error:
            self.notify(str(error), severity="error", timeout=10)
            return
        remember(opened=tuple(paths))
        self.app.push_screen(debug_screen(opened, paths))


def _paths_of(text: str) -> list[str]:
    """Return the paths that the user typed, with `*` and `~` expanded. Don't expand the name of an existing file.

    Raises:
        RaftlabError: a path matches no file, or a quote is not closed.
    """
    try:
        words = shlex.split(text)
    except ValueError as error:
        raise RaftlabError(tr("raftlab can't read {text!r}: {error}", text=text, error=error)) from None
    found: list[str] = []
    for word in words:
        path = os.path.expanduser(word)
        paths = [it for it in (word, path) if os.path.lexists(it)][:1] or sorted(glob.glob(path))
        if not paths:
            raise RaftlabError(tr("there is no file {word!r}", word=word))
        found.extend("./-" if it == "-" else it for it in paths)  # "-" would mean standard input.
    return found
