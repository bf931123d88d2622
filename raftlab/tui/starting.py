"""Functions that make a screen, or start the terminal app with one. The app runs until the user leaves."""

from __future__ import annotations

from pathlib import Path
lazy from collections.abc import Callable, Sequence

lazy from textual.screen import Screen

from raftlab.core.errors import RaftlabError
from raftlab.language import sentences, tr
from raftlab.session import Lane, Session
from raftlab.tui.app import RaftlabApp
from raftlab.tui.recent import remember
from raftlab.tui.terminal import accept_every_byte, require_size
lazy from raftlab.core.scenario import Scenario
lazy from raftlab.lab.live import LiveEtcd
lazy from raftlab.session import Opened
lazy from raftlab.session.following import Following
lazy from raftlab.session.lesson.play import LessonPlay
lazy from raftlab.session.notes import Notes, open_notes
lazy from raftlab.session.parts import scenario_player
lazy from raftlab.tui.debug import DebugScreen
lazy from raftlab.tui.home import HomeScreen
lazy from raftlab.tui.learn import LearnScreen
lazy from raftlab.tui.real_etcd import RealEtcdScreen
lazy from raftlab.tui.room import RoomScreen, room_with_saved_game
lazy from raftlab.tui.watch import WatchScreen
lazy from raftlab.tutor.library import open_lesson
lazy from raftlab.tutor.progress import Progress


def debug_traces(opened: Opened, paths: Sequence[str], following: Following | None = None) -> None:
    """Show the debugger on a trace. The rest of the trace loads in the background."""
    require_size("raftlab debug")  # not translated
    if "-" not in paths:
        remember(opened=tuple(paths))
    _run(lambda: debug_screen(opened, paths, following))


def debug_screen(opened: Opened, paths: Sequence[str], following: Following | None = None) -> DebugScreen:
    """Return the debugger's screen for a trace. Pass `following` if the trace is still growing."""
    names = [Path(path).name for path in paths]
    title = ", ".join(names) if len(names) <= 5 else tr("{name} and {count} more", name=names[0], count=len(names) - 1)
    session = Session([Lane(opened.timeline, title=title)])
    notes = Notes(None) if "-" in paths else open_notes([*paths, *(it.file for it in opened.files)])
    return DebugScreen(session, opened, title, notes, following, speed=1.0)


def watch_screen(scenario: Scenario) -> WatchScreen:
    """Return the screen that plays a scenario."""
    return WatchScreen(scenario_player(scenario), tr(scenario.title) or scenario.name)


def watch_etcd(live: LiveEtcd, save: Callable[[], None]) -> None:
    """Show a real cluster that raftlab has started."""
    _run(lambda: RealEtcdScreen(live), save)


def follow_etcd(following: Following, unseen: Sequence[str], save: Callable[[], None]) -> None:
    """Show the debugger at the newest event of a running cluster. The sentences in `unseen` appear as a notice."""

    def first() -> DebugScreen:
        session = Session.at(following.opened.timeline, len(following.opened.timeline))
        screen = DebugScreen(session, None, tr("real etcd (read only)"), following=following, speed=1.0)
        screen.notify(sentences(*unseen), timeout=10, markup=False)
        return screen

    _run(first, save)


def home_screen() -> None:
    """Show the home screen until the user leaves."""
    require_size("raftlab")
    # Make the screen now, so that a mistake in a teacher's course is reported before the app starts.
    screen = HomeScreen()
    _run(lambda: screen)


def break_raft(name: str) -> None:
    """Show the screen "Break Raft". Raise RaftlabError if `name` is unknown."""
    room = room_with_saved_game(name)
    _run(lambda: RoomScreen(room))


def learn_screen(name: str) -> LearnScreen:
    """Return the screen of a lesson, at the step where the learner left it.

    Raises:
        LessonError: there is no such lesson, or its files have mistakes.
    """
    lesson, words = open_lesson(name)
    return LearnScreen(LessonPlay(lesson, words, Progress.open()))


def learn(name: str) -> None:
    """Show a lesson until the learner leaves.

    Raises:
        LessonError: there is no such lesson, or its files have mistakes.
    """
    screen = learn_screen(name)
    _run(lambda: screen)


def _run(first: Callable[[], Screen[None]], save: Callable[[], None] = lambda: None) -> None:
    """Show a screen until the user leaves. If the terminal closes, call `save` and end the process.

    Raises:
        RaftlabError: somebody overwrote the open trace file, a run was too long, or notes or progress are not saved.
        SystemExit: raftlab crashed, or its terminal was closed.
    """
    accept_every_byte()
    app = RaftlabApp(first, save)
    app.run()
    if app.unsaved:
        raise RaftlabError("\n".join(dict.fromkeys(app.unsaved)))
    if app.failure is not None:
        raise app.failure
    if app.return_code:
        raise SystemExit(app.return_code)
