"""What a few screens look like as a whole; `pytest tests/tui --snapshot-update` takes them anew."""

from __future__ import annotations

from collections.abc import Callable

import pytest
from textual.pilot import Pilot

from raftlab.tui.app import RaftlabApp
from raftlab.tui.debug import DebugScreen
from raftlab.tui.home import HomeScreen
from raftlab.tui.learn import LearnScreen
from raftlab.tutor.course import Entry, Group
from raftlab.tutor.progress import Progress, StepRecord
from tests.runs import BUSY_CRASH
from tests.tui.screens import debugger, recorded
from tests.tutor.small import play

Compare = Callable[..., bool]


async def settle(pilot: Pilot[None]) -> None:
    for _ in range(3):
        await pilot.pause()


def test_debugger_in_a_partition(snap_compare: Compare) -> None:
    app = RaftlabApp(lambda: debugger(recorded("symmetric-partition", 6_000_000)))

    assert snap_compare(app, terminal_size=(140, 45), press=["e", "e", "N", "right"], run_before=settle)


def test_debugger_with_breakpoints(snap_compare: Compare) -> None:
    app = RaftlabApp(lambda: debugger(recorded(BUSY_CRASH, 6_000_000)))

    async def settle_all(pilot: Pilot[None]) -> None:
        screen = app.screen
        assert isinstance(screen, DebugScreen)
        for text in ("kind BecameLeader", "commit > 3", "invariant"):
            screen.workbench.breakpoints.add(text)
        screen.tabs.bring("breaks")
        screen.workbench.notes.put(42, screen.session.timeline.time_of(42), "from here n4 leads")
        while screen.workbench.tracks.behind:
            screen.workbench.tracks.catch_up(0.1)
        await pilot.press("r", "n", "n")
        await settle(pilot)

    assert snap_compare(app, terminal_size=(140, 45), run_before=settle_all)


def test_lesson_in_a_small_terminal(snap_compare: Compare) -> None:
    app = RaftlabApp(lambda: LearnScreen(play(at="crash-one")))

    assert snap_compare(app, terminal_size=(80, 24), run_before=settle)


def test_home_in_light_colours(snap_compare: Compare, monkeypatch: pytest.MonkeyPatch) -> None:
    first = Entry(1, "first", "The first", "It is done.", 5, ("one",))
    second = Entry(2, "second", "The second", "It is begun.", 5, ("one", "two"))
    third = Entry(3, "third", "The third", "It is still to come.", 5, ("one",))
    monkeypatch.setattr("raftlab.tui.home.course", lambda: (Group("Begin", (first, second)), Group("Go on", (third,))))
    progress = Progress.open()
    progress.finish_lesson("first")
    progress.finish_step("second", "one", StepRecord())
    progress.move_to("second", "two")

    assert snap_compare(RaftlabApp(HomeScreen), terminal_size=(110, 34), press=["T"], run_before=settle)
