"""The debugger: stepping over and into, breakpoints, running to them."""

from __future__ import annotations

import time

import pytest
from textual.pilot import Pilot
from textual.widgets import Input

from raftlab.core.events import BecameLeader, VoteGranted
from raftlab.session import open_traces
from raftlab.session.debug.breakpoints import Breakpoints
from raftlab.session.debug.hit_search import Tracks
from raftlab.session.debug.source_lines import line_of
from raftlab.session.debug.stepping import out
from raftlab.tui.app import RaftlabApp
from raftlab.tui.chooser import Chooser
from raftlab.tui.debug import DebugScreen
from raftlab.tui.prompt import Prompt, last_word, offers
from tests.session.searches import find_now
from tests.tui.screens import SMALL, debugger, recorded, showing, words_in, words_on
from tests.tui.test_debug_screen import ETCD


def screen_of(app: RaftlabApp) -> DebugScreen:
    found = app.screen
    assert isinstance(found, DebugScreen)
    return found


async def type_in(pilot: Pilot[None], key: str, text: str) -> None:
    """Open a prompt with a key, and answer it."""
    await pilot.press(key)
    await pilot.pause()
    field = pilot.app.screen.query_one("#prompt-input", Input)
    field.value = text
    await pilot.press("enter")
    await pilot.pause()


async def search_for(pilot: Pilot[None], text: str) -> None:
    """Search to the end. On a busy machine, a search needs several steps."""
    await type_in(pilot, "slash", text)
    searches = pilot.app.screen.searches
    while searches.search:
        searches.step()
    await pilot.pause()


def hits(kind: type) -> list[int]:
    return [at for at, event in enumerate(recorded()) if isinstance(event, kind)]


async def test_over_and_back_over_go_from_step_to_step() -> None:
    starts = [at for at, event in enumerate(recorded()) if event.starts_step]
    async with showing(debugger) as (app, pilot):
        session = screen_of(app).session
        await pilot.press("s", "s", "f10")
        assert session.position == starts[2]

        await pilot.press("n", "S")
        assert session.position == starts[2]
        await pilot.press("S")
        assert session.position == starts[1]
        await pilot.press("end", "S", "s", "s")
        assert session.position == len(recorded()) - 1
        await pilot.press("home", "S")
        assert "There is no earlier event" in words_in(app, "#keys")


async def test_a_search_without_a_match_says_what_it_searches() -> None:
    async with showing(debugger) as (app, pilot):
        await search_for(pilot, "jobs")
        assert "only the event sentences" in words_in(app, "#keys")


async def test_a_search_finds_the_words_of_a_log_line() -> None:
    opened = open_traces([str(path) for path in ETCD])
    async with showing(lambda: debugger(opened.timeline, opened)) as (app, pilot):
        screen = screen_of(app)
        screen.seek(0)
        await search_for(pilot, "became leader at term")
        origin = opened.timeline.origin(screen.session.position)
        assert origin is not None
        assert "became leader at term" in line_of(origin.file, origin.line)


async def test_into_the_causes_and_back_out_the_same_way() -> None:
    leader = hits(BecameLeader)[0]
    async with showing(debugger) as (app, pilot):
        session = screen_of(app).session
        session.seek(leader)
        await pilot.press("u", "f11")
        cause = recorded().event(recorded().event(leader).cause or 0).cause
        assert session.position == cause

        await pilot.press("U", "U")
        assert session.position == leader
        second = next(
            at
            for at, it in enumerate(recorded())
            if it.cause is not None and out(recorded(), it.cause) not in (None, at)
        )
        session.seek(second)
        await pilot.press("u", "U")
        assert session.position == second, "not the first effect of its cause"
        await pilot.press("home", "n", "u")
        assert "raftlab doesn't know the cause of this event" in words_in(app, "#keys")
        await pilot.press("U")
        assert recorded().event(session.position).cause == 0
        assert "first effect" in words_in(app, "#keys")


async def test_back_to_where_the_last_jump_began() -> None:
    async with showing(debugger) as (app, pilot):
        session = screen_of(app).session
        await pilot.press("apostrophe")
        assert "There is no jump to undo" in words_in(app, "#keys")
        await pilot.press("n", "n", "end", "apostrophe")
        assert session.position == 1
        await pilot.press("apostrophe")
        assert session.position == len(recorded()) - 1
        await pilot.press("up", "apostrophe")
        assert session.position == 1, "a row is no jump"


async def test_running_stops_at_breakpoints_in_both_directions() -> None:
    first, second = hits(BecameLeader)
    async with showing(debugger) as (app, pilot):
        session = screen_of(app).session
        await pilot.press("r")
        assert "Press b to set one" in words_in(app, "#keys")
        await type_in(pilot, "b", "kind BecameLeader")
        assert "breakpoint 1: kind BecameLeader" in words_in(app, "#keys")

        await pilot.press("r", "f5")
        assert session.position == second
        assert "breakpoint 1" in words_in(app, "#keys")
        assert "breakpoint 1: kind BecameLeader" in words_in(app, "#scene")
        await pilot.press("r")
        assert session.position == second
        assert "No later event matches a breakpoint" in words_in(app, "#keys")
        await pilot.press("R")
        assert session.position == first
        await pilot.press("R")
        assert "No earlier event matches a breakpoint" in words_in(app, "#keys")


async def test_a_predicate_stops_where_it_comes_to_hold() -> None:
    async with showing(debugger) as (app, pilot):
        session = screen_of(app).session
        await type_in(pilot, "b", 'n5.role == "leader" and n2.term > 1')
        await pilot.press("r")
        await pilot.pause(0.1)

        now, before = session.state(), session.timeline.state(session.position - 1)
        assert (now.nodes["n5"].role.value, now.nodes["n2"].current_term) == ("leader", 2)
        assert (before.nodes["n5"].role.value, before.nodes["n2"].current_term) != ("leader", 2)


async def test_a_mistake_is_told_in_the_prompt_and_mended_there() -> None:
    async with showing(debugger) as (app, pilot):
        await type_in(pilot, "b", "n9.term > 3")
        assert isinstance(app.screen, Prompt)
        assert "raftlab doesn't know 'n9'. The nodes are n1, n2" in str(app.screen.query_one("#prompt-hint").render())

        app.screen.query_one("#prompt-input", Input).value = "n1.term > 0"
        await pilot.press("enter")
        await pilot.pause()
        assert [it.words for it in screen_of(app).workbench.breakpoints.all] == ["n1.term > 0"]


async def test_kinds_are_offered_while_one_types_and_tab_takes_the_first() -> None:
    async with showing(debugger) as (app, pilot):
        await pilot.press("b", *"kind", "space", *"votegr")
        await pilot.pause()
        assert "VoteGranted" in str(app.screen.query_one("#prompt-hint").render())

        await pilot.press("tab", *"node", "space", "tab", "enter")
        await pilot.pause()
        assert screen_of(app).workbench.breakpoints.all[0].words == "kind VoteGranted node n1"


def test_what_may_follow_is_offered_by_the_word_before() -> None:
    following = {"": ("kind", "node", "n1"), "kind": ("BecameLeader", "VoteGranted"), "n1.": ("n1.role", "n1.term")}

    assert offers("kind ", following) == ["BecameLeader", "VoteGranted"]
    assert offers("kind VoteGranted ", following) == ["kind", "node", "n1"]
    assert offers("kind VoteGranted, ", following) == ["BecameLeader", "VoteGranted"]
    assert offers("kind leader", following) == ["BecameLeader"]
    assert offers("n1.t", following) == ["n1.term"]
    assert last_word('text "lea') == "lea"


async def test_the_window_turns_breakpoints_off_and_deletes_them() -> None:
    async with showing(debugger) as (app, pilot):
        await type_in(pilot, "b", "kind BecameLeader")
        await type_in(pilot, "b", "kind VoteGranted")
        breakpoints = screen_of(app).workbench.breakpoints

        await pilot.press("B")
        await pilot.pause()
        assert isinstance(app.screen, Chooser)
        assert "1  kind BecameLeader" in words_on(app)
        await pilot.press("space", "down", "d")
        await pilot.pause()
        assert [(it.words, it.enabled) for it in breakpoints.all] == [("kind BecameLeader", False)]
        assert "off" in words_on(app)

        await pilot.press("escape", "r")
        assert "All breakpoints are off" in words_in(app, "#keys")
        await pilot.press("B", "right")
        await pilot.pause()
        assert screen_of(app).session.position == hits(BecameLeader)[0]


@pytest.mark.sample
@pytest.mark.parametrize("dialog", ["B", "V", "A"])
async def test_an_empty_list_only_lets_you_add(dialog: str) -> None:
    async with showing(debugger) as (app, pilot):
        await pilot.press("n", dialog)
        await pilot.pause()
        assert "edit" not in words_in(app, "#box-foot")
        await pilot.press("e", "d", "right", "space", "enter")
        assert isinstance(app.screen, Chooser)

        await pilot.press("a")
        await pilot.pause()
        assert isinstance(app.screen, Prompt)


async def test_a_breakpoint_is_changed_in_its_window() -> None:
    async with showing(debugger) as (app, pilot):
        await type_in(pilot, "b", "kind BecameLeader")
        await pilot.press("B")
        await pilot.pause()
        await type_in(pilot, "e", "kind VoteGranted")
        assert [(it.number, it.words) for it in screen_of(app).workbench.breakpoints.all] == [(1, "kind VoteGranted")]


async def test_the_pane_tells_hits_before_and_after_and_list_and_overview_show_them() -> None:
    first, second = hits(BecameLeader)
    async with showing(debugger) as (app, pilot):
        screen = screen_of(app)
        await type_in(pilot, "b", "kind BecameLeader")
        screen.seek(first + 3)
        screen.tabs.bring("breaks")
        while screen.workbench.tracks.behind:
            screen.workbench.tracks.catch_up(0.1)
        screen.update_views()
        await pilot.pause()

        pane = words_in(app, "#detail")
        assert "2 times" in pane
        assert f"← {first:,} at" in pane
        assert f"→ {second:,} at" in pane
        row = next(line for line in words_in(app, "#events").split("\n") if "becomes the leader" in line)
        assert "●" in row
        assert words_in(app, "#scale").split("\n")[0].count("●") >= 1


async def test_a_long_run_shows_how_far_it_is_and_escape_stops_it(monkeypatch: pytest.MonkeyPatch) -> None:
    async with showing(debugger) as (app, pilot):
        screen = screen_of(app)
        await type_in(pilot, "b", "term > 99")
        monkeypatch.setattr("raftlab.session.debug.hit_search.perf_counter", lambda: 0.0)
        monkeypatch.setattr("raftlab.session.debug.hit_search.HitSearch.step", lambda self, budget_s=0.0: None)
        await pilot.press("r")
        await pilot.pause(0.1)
        assert "for a breakpoint" in words_in(app, "#keys")
        assert "esc stops" in words_in(app, "#keys")

        await pilot.press("escape")
        await pilot.pause()
        assert screen.searches.search is None
        assert screen.session.position == -1


async def test_nothing_ticks_when_all_has_been_looked_at() -> None:
    async with showing(debugger) as (app, pilot):
        screen = screen_of(app)
        await type_in(pilot, "b", "kind BecameLeader")
        for _ in range(60):
            if screen._background._timer is None:
                break
            await pilot.pause(0.05)

        assert not screen.workbench.tracks.behind
        assert screen._background._timer is None
        assert screen.playing._timer is None


async def test_a_foreign_trace_is_run_through_the_same_way() -> None:
    opened = open_traces([str(path) for path in ETCD])
    breakpoints = Breakpoints(Tracks(opened.timeline), opened.timeline.header.nodes)
    breakpoints.add("kind VoteGranted node n3 term 3")
    expected = find_now(breakpoints.search(-1, 1))
    async with showing(lambda: debugger(opened.timeline, opened)) as (app, pilot):
        await pilot.press("home")
        await type_in(pilot, "b", "kind VoteGranted node n3 term 3")
        await pilot.press("r")
        await pilot.pause(0.1)

        event = screen_of(app).session.event()
        assert isinstance(event, VoteGranted)
        assert screen_of(app).session.position == expected
        await pilot.press("u", "U")
        assert screen_of(app).session.position == expected


async def test_breakpoints_are_kept_when_the_run_goes_on_differently() -> None:
    async with showing(lambda: debugger(recorded("leader-crash", 3_000_000))) as (app, pilot):
        screen = screen_of(app)
        await type_in(pilot, "b", "kind BecameLeader")
        old = screen.session.timeline
        screen.session.lane.timeline = old.fork(60)
        screen.session.seek(0)
        screen.update_views()

        assert screen.workbench.timeline is not old
        await pilot.press("r")
        await pilot.pause()
        assert screen.session.position == 40


@pytest.mark.sample
@pytest.mark.parametrize("size", [SMALL, (108, 30), (240, 70)])
async def test_windows_and_prompts_fit_every_size(size: tuple[int, int]) -> None:
    async with showing(debugger, size) as (app, pilot):
        await type_in(pilot, "b", 'kind VoteGranted node n1, n2, n3 if n1.role == "leader" and n2.term > 0')
        await type_in(pilot, "b", "kind BecameLeader")
        await pilot.press("B", "down")
        await pilot.pause()

        words = words_on(app)
        assert "▸ ● 2" in words.replace("  ", " ").replace("  ", " ")
        box = app.screen.query_one(".box").region
        assert box.x >= 0
        assert box.right <= size[0]
        assert box.bottom <= size[1]


def test_a_long_text_is_read_once() -> None:
    begin = time.process_time()
    assert last_word("a" * 1_000_000 + " ") == ""
    assert time.process_time() - begin < 5, "it took hours when each letter began a new search"
