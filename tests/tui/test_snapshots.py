"""Compare a few whole screens with their saved pictures. `UPDATE_EXPECTED=1` saves new pictures."""

from __future__ import annotations

import re
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

import pytest
from textual.pilot import Pilot

from raftlab.tui.app import RaftlabApp
from raftlab.tui.debug import DebugScreen
from raftlab.tui.home import HomeScreen
from raftlab.tui.learn import LearnScreen
from raftlab.tutor.course import Entry, Group
from raftlab.tutor.progress import Progress, StepRecord
from tests.expected import check_expected
from tests.runs import BUSY_CRASH
from tests.tui.screens import debugger, recorded
from tests.tutor.small import play


@asynccontextmanager
async def compared(app: RaftlabApp, name: str, size: tuple[int, int]) -> AsyncIterator[Pilot[None]]:
    """Run the app. At the end, compare its screen with the saved picture."""
    async with app.run_test(size=size) as pilot:
        await pilot.pause()
        yield pilot
        for _ in range(3):
            await pilot.pause()
        await pilot.wait_for_scheduled_animations()
        picture = re.sub(r"\bterminal-\d+-", "terminal-", app.export_screenshot(simplify=True))
    check_expected(name, picture, suffix=".svg")


async def test_debugger_in_a_partition() -> None:
    app = RaftlabApp(lambda: debugger(recorded("symmetric-partition", 6_000_000)))

    async with compared(app, "debugger-in-a-partition", (140, 45)) as pilot:
        await pilot.press("e", "e", "N", "right")


async def test_debugger_with_breakpoints() -> None:
    app = RaftlabApp(lambda: debugger(recorded(BUSY_CRASH, 6_000_000)))

    async with compared(app, "debugger-with-breakpoints", (140, 45)) as pilot:
        screen = app.screen
        assert isinstance(screen, DebugScreen)
        for text in ("kind BecameLeader", "commit > 3", "invariant"):
            screen.workbench.breakpoints.add(text)
        screen.tabs.bring("breaks")
        screen.workbench.notes.put(42, screen.session.timeline.time_of(42), "from here n4 leads")
        while screen.workbench.tracks.behind:
            screen.workbench.tracks.catch_up(0.1)
        await pilot.press("r", "n", "n")


async def test_lesson_in_a_small_terminal() -> None:
    app = RaftlabApp(lambda: LearnScreen(play(at="crash-one")))

    async with compared(app, "lesson-in-a-small-terminal", (80, 24)):
        pass


async def test_home_in_light_colours(monkeypatch: pytest.MonkeyPatch) -> None:
    first = Entry(1, "first", "The first", "It is done.", 5, ("one",))
    second = Entry(2, "second", "The second", "It is begun.", 5, ("one", "two"))
    third = Entry(3, "third", "The third", "It is still to come.", 5, ("one",))
    monkeypatch.setattr("raftlab.tui.home.course", lambda: (Group("Begin", (first, second)), Group("Go on", (third,))))
    progress = Progress.open()
    progress.finish_lesson("first")
    progress.finish_step("second", "one", StepRecord())
    progress.move_to("second", "two")

    async with compared(RaftlabApp(HomeScreen), "home-in-light-colours", (110, 34)) as pilot:
        await pilot.press("T")
