"""The first screen for the files of a real cluster: what went wrong, and the moments that show it."""

from __future__ import annotations

from raftlab.session import Lane, Session, open_traces
from raftlab.tui.debug import DebugScreen
from tests.tui.screens import SMALL, WIDE, debugger, showing, words_in, words_on
from tests.tui.test_debug_screen import ETCD


def etcd() -> DebugScreen:
    opened = open_traces([str(path) for path in ETCD])
    return DebugScreen(Session([Lane(opened.timeline)], speed=1.0), opened, "n1.log, n2.log, n3.log")


async def test_the_first_screen_says_what_went_wrong_and_what_to_do() -> None:
    async with showing(etcd, WIDE) as (app, _):
        words = words_in(app, "#detail")

        assert words.split("\n")[0].strip().startswith("n1 ")
        assert "Do this first" in words
        assert "n1.log:146" in words
        assert "n3.log:184" in words_in(app, "#scene"), "the picture shows the most important step"


async def test_a_digit_goes_to_a_step_of_the_diagnosis() -> None:
    async with showing(etcd, WIDE) as (app, pilot):
        places = []
        for key in "1234":
            await pilot.press(key)
            place = words_in(app, "#scene").split("\n")[1].split()[0]
            assert place == ["n1.log:126", "n1.log:146", "n3.log:184", "n2.log:187"][int(key) - 1]
            places.append(app.screen.session.position)  # type: ignore[attr-defined]

        assert places == sorted(set(places)), "the steps stand in the order in which they happened"


async def test_in_a_narrow_window_the_diagnosis_is_seen_first() -> None:
    async with showing(etcd, SMALL) as (app, _):
        assert "n1.log:146" in words_on(app)
        assert "1  19:50:3" in words_on(app)


async def test_a_run_without_a_diagnosis_shows_no_empty_details() -> None:
    async with showing(debugger, WIDE) as (app, _):
        assert words_in(app, "#tabs").split() == ["why", "node", "diff", "line"]
