"""`H`: are the client histories of a recording linearizable?"""

from __future__ import annotations

import pytest
from msgspec.structs import replace

from raftlab.core.linearizability import CheckOutcome, Verdict
from raftlab.session import Lane, Session, open_scenario
from raftlab.trace import Timeline
from raftlab.tui import histories
from raftlab.tui.debug import DebugScreen
from raftlab.tui.histories import HistoriesScreen, check_answers
from raftlab.tui.starting import watch_screen
from tests.tui.screens import SMALL, recorded, showing, words_in


def stale() -> Timeline:
    """A run in which a leader that leads no longer answers a read at once."""
    lane = Lane.begin(replace(open_scenario("stale-read"), off=("read-at-once",)))
    lane.move_to(3_000_000)
    return lane.timeline


def debugger(timeline: Timeline) -> DebugScreen:
    return DebugScreen(Session([Lane(timeline)]), None, "a recording", speed=1.0)


def test_it_goes_on_in_slices_and_says_how_far_it_is() -> None:
    said = list(check_answers(recorded(), []))

    assert said[0] == "reading the clients' requests 0%"
    assert said[-2].startswith("checking the answers: ")
    assert said[-1] == "client histories: linearizable (17 operations)"


async def test_a_run_that_is_linearizable() -> None:
    async with showing(lambda: debugger(recorded())) as (app, pilot):
        await pilot.press("H")
        await pilot.pause(0.5)

        assert "client histories: linearizable (17 operations)" in words_in(app, "#box-lines")
        await pilot.press("enter")
        await pilot.pause()
        assert isinstance(app.screen, DebugScreen)
        assert app.screen.session.position == -1, "there is nowhere to go"


async def test_a_stale_answer_is_told_in_words_and_enter_goes_there() -> None:
    async with showing(lambda: debugger(stale()), SMALL) as (app, pilot):
        await pilot.press("H")
        await pilot.pause(0.5)

        said = " ".join(words_in(app, "#box-lines").split())
        assert "NOT linearizable (key x)" in said
        assert "bob read x = 1" in said
        assert "bob read an old value of x. First, " in said
        assert "esc: close" in said
        await pilot.press("enter")
        await pilot.pause()
        assert isinstance(app.screen, DebugScreen)
        assert app.screen.session.position == 489


async def test_a_search_that_gave_up_is_no_violation(monkeypatch: pytest.MonkeyPatch) -> None:
    gave_up = Verdict(("x",), CheckOutcome.UNKNOWN, 7, "no order was found within 10 steps")
    monkeypatch.setattr(histories, "check", lambda *_, **__: (gave_up,))
    async with showing(lambda: debugger(recorded())) as (app, pilot):
        await pilot.press("H")
        await pilot.pause(0.5)
        assert isinstance(app.screen, HistoriesScreen)

        said = words_in(app, "#box-lines")
        assert "client histories: unknown" in said
        assert "no order was found" in said
        assert app.screen.wrong is None


async def test_a_cluster_that_lives_can_be_checked_too() -> None:
    async with showing(lambda: watch_screen(open_scenario("healthy-cluster"))) as (app, pilot):
        await pilot.press("end", "m", "up", "enter")
        await pilot.pause(0.5)
        assert "linearizable" in words_in(app, "#box-lines")
