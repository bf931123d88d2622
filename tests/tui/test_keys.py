"""Keys that once ended the application, and keys that come faster than a window opens."""

from __future__ import annotations

from pathlib import Path

import pytest

from raftlab.session import Lane, Session
from raftlab.trace import Timeline, TraceHeader, TraceLoader
from raftlab.trace.writer import TraceWriter
from raftlab.tui.chooser import Chooser
from raftlab.tui.columns import CutScreen
from raftlab.tui.debug import DebugScreen
from raftlab.tui.home import HomeScreen
from raftlab.tui.learn import LearnScreen
from raftlab.tui.prompt import Prompt, SettingPrompt
from raftlab.tui.watch import WatchScreen
from tests.tui.screens import a_trace, debugger, press_at_once, showing
from tests.tutor.small import play


@pytest.mark.sample
@pytest.mark.parametrize(
    ("keys", "shown"),
    [
        ("w /", CutScreen),
        ("w m 1 enter", Prompt),
        ("w home /", CutScreen),
        ("w home x", WatchScreen),
        ("g - - 5 enter", Prompt),
        ("g ² enter", Prompt),
        ("l t e r m space ² enter", Prompt),
    ],
)
async def test_these_keys_are_answered_in_the_debugger(keys: str, shown: type) -> None:
    async with showing(debugger) as (app, pilot):
        for key in keys.split():
            await pilot.press({"/": "slash"}.get(key, key))
            await pilot.pause()

        assert type(app.screen) is shown


async def test_a_key_pressed_twice_closes_a_window_once() -> None:
    async with showing(lambda: LearnScreen(play(at="stop-it"))) as (app, pilot):
        await pilot.press("c")
        await pilot.pause()
        assert isinstance(app.screen, Chooser)
        await press_at_once(app, pilot, "2", "2")

        assert isinstance(app.screen, LearnScreen)


async def test_two_enters_at_once_answer_a_prompt_once() -> None:
    async with showing(debugger) as (app, pilot):
        await pilot.press("g", "5")
        await press_at_once(app, pilot, "enter", "enter")

        assert isinstance(app.screen, DebugScreen)
        assert app.screen.session.position == 5


async def test_letters_that_come_before_their_prompt_are_typed_into_it() -> None:
    async with showing(debugger) as (app, pilot):
        await press_at_once(app, pilot, "g", "1", "2", "enter")

        assert isinstance(app.screen, DebugScreen)
        assert app.screen.session.position == 12


@pytest.mark.parametrize(
    ("keys", "value"), [("right x", "abcx"), ("right left backspace", "ac"), ("x y left left z right backspace", "zy")]
)
async def test_no_key_overtakes_an_arrow_in_a_text_field(keys: str, value: str) -> None:
    prompt = SettingPrompt("name", "abc")
    async with showing(lambda: prompt) as (app, pilot):
        await press_at_once(app, pilot, *keys.split())

        assert prompt.unfinished == value


async def test_keys_in_one_piece_act_as_if_they_were_typed_slowly() -> None:
    async with showing(debugger) as (app, pilot):
        await press_at_once(app, pilot, *"g100", "ctrl+j", "n", *"ahi", "enter", "n", "n")

        assert isinstance(app.screen, DebugScreen)
        assert [(note.position, note.text) for note in app.screen.workbench.notes] == [(101, "hi")]
        assert app.screen.session.position == 103


async def test_a_digit_pressed_twice_at_home_opens_one_lesson() -> None:
    async with showing(HomeScreen) as (app, pilot):
        await press_at_once(app, pilot, "1", "1")
        await pilot.press("q")
        await pilot.pause()

        assert isinstance(app.screen, HomeScreen)


async def test_a_trace_that_is_recorded_again_stays_open_as_it_was(tmp_path: Path) -> None:
    path = a_trace(tmp_path)
    timeline = TraceLoader(path).load()
    async with showing(lambda: DebugScreen(Session([Lane(timeline)]))) as (app, pilot):
        with TraceWriter(path, timeline.header):
            pass  # a new run, without any event yet
        await pilot.press("end")
        await pilot.pause()

        assert isinstance(app.screen, DebugScreen)
        assert app.failure is None


async def test_a_command_is_found_by_its_words() -> None:
    async with showing(debugger) as (app, pilot):
        await pilot.press("ctrl+p", *"last event", "enter")
        await pilot.pause()
        await pilot.pause()

        assert isinstance(app.screen, DebugScreen)
        assert app.screen.session.lane.at_end


async def test_a_name_in_a_trace_cannot_command_the_terminal() -> None:
    timeline = Timeline(TraceHeader(1, nodes=("n\x1b[2J", "n\x9b2J")))
    async with showing(lambda: debugger(timeline)) as (app, pilot):
        await pilot.press("l", *"node n9", "enter")
        await pilot.pause()

        hint = app.screen.query_one("#prompt-hint")
        written = "".join(line.text for line in hint.render_lines(hint.outer_size.region))
        assert "The nodes are n[2J, n2J" in written
