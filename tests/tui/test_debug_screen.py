"""The debugger, by its keys."""

from __future__ import annotations

import os
from itertools import count
from pathlib import Path

import pytest
from textual.events import Key

from raftlab.core.errors import RaftlabError, TraceError
from raftlab.core.events import BecameCandidate, ClusterCreated, CommitAdvanced
from raftlab.core.model import original_name
from raftlab.session import open_traces
from raftlab.session.debug.view import words_of
from raftlab.session.places import parse_place
from raftlab.trace import TraceHeader, TraceLoader
from raftlab.trace.codec import VERSION
from raftlab.tui.app import RaftlabApp, TooSmall
from raftlab.tui.debug import DebugScreen
from raftlab.tui.debug.details import DETAILS
from raftlab.tui.debug.event_list import EventList
from raftlab.tui.debug.time_scale import TimeScale
from raftlab.tui.help import KeyHelp
from raftlab.tui.keys import bindings_of
from raftlab.tui.prompt import Prompt
from raftlab.tui.scene_view import SceneView
from raftlab.tui.watch import WatchScreen
from tests.own_raft.lines import ELECTED, recording
from tests.runs import timeline_of, write_trace
from tests.tui.screens import SMALL, debugger, recorded, showing, words_in, words_on

ETCD = sorted((Path(__file__).parent.parent / "data" / "etcd" / "part_leader3-zap").glob("n?.log"))


async def test_steps_go_forward_and_back() -> None:
    async with showing(debugger) as (app, pilot):
        await pilot.press("right", "n", "n", "left", "p")
        assert isinstance(app.screen, DebugScreen)

        assert app.screen.session.position == 0
        assert "A cluster of 5 nodes starts" in words_in(app, "#scene")


async def test_jumps_go_to_elections_commits_and_faults() -> None:
    async with showing(debugger) as (app, pilot):
        assert isinstance(app.screen, DebugScreen)
        session = app.screen.session

        await pilot.press("e", "e")
        assert isinstance(session.event(), BecameCandidate)
        second = session.position
        await pilot.press("E")
        assert session.position < second
        await pilot.press("c")
        assert isinstance(session.event(), CommitAdvanced)
        await pilot.press("f")
        assert type(session.event()).__name__ == "NodeCrashed"
        await pilot.press("home", "N")
        assert isinstance(session.event(), ClusterCreated)
        await pilot.press("end")
        assert session.position == len(session.timeline) - 1


async def test_a_key_that_finds_a_changed_file_closes_nothing(monkeypatch: pytest.MonkeyPatch) -> None:
    def read(*_: object) -> None:
        raise TraceError("the file has changed")

    monkeypatch.setattr("raftlab.session.debug.stepping.over", read)
    async with showing(debugger) as (app, pilot):
        await pilot.press("s")

        assert app.failure is None
        assert "the file has changed" in words_in(app, "#keys")


async def test_a_trace_that_is_cut_while_it_is_open_closes_nothing(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("raftlab.trace.file_store._KEPT_BLOCKS", 1)
    path = tmp_path / "a.trace"
    write_trace(path, recorded(), recorded().header)
    opened = open_traces([str(path)])

    async with showing(lambda: debugger(opened.timeline, opened)) as (app, pilot):
        os.truncate(path, 5000)
        for key in ("end", "t", "right", "g", "9", "0", "0", "enter"):
            await pilot.press(key)
            await pilot.pause()

        assert isinstance(app.screen, DebugScreen)
        assert app.is_running
        assert "the file has changed" in words_in(app, "#keys")
        assert app.failure is None


@pytest.mark.parametrize(("keys", "goes_on"), [(["end"], True), (["end", "left"], False)])
async def test_end_goes_on_to_the_last_event_when_the_trace_is_loaded(
    tmp_path: Path, keys: list[str], goes_on: bool
) -> None:
    write_trace(tmp_path / "a.trace", recorded(), recorded().header)
    loader = TraceLoader(tmp_path / "a.trace")
    timeline = loader.timeline
    loaded = len(timeline)

    async with showing(lambda: debugger(timeline)) as (app, pilot):
        assert isinstance(app.screen, DebugScreen)
        await pilot.press(*keys)
        loader.load()
        app.screen.update_views()

        assert len(timeline) > loaded
        assert app.screen.session.position == (len(timeline) - 1 if goes_on else loaded - 2)


async def test_a_jump_that_finds_nothing_says_so_and_stays() -> None:
    async with showing(debugger) as (app, pilot):
        assert isinstance(app.screen, DebugScreen)
        await pilot.press("E")

        assert app.screen.session.position == -1
        assert "No earlier event shows that a node starts an election" in words_in(app, "#keys")


async def test_every_detail_comes_to_the_front() -> None:
    async with showing(debugger) as (app, pilot):
        await pilot.press("e", "right")
        shown = []
        for _ in range(4):
            shown.append(words_in(app, "#detail"))
            await pilot.press("tab")
            await pilot.pause()

        for words, wanted in zip(shown, ("runs out", "log ends at", "vote", "VoteGranted"), strict=True):
            assert wanted in words


async def test_a_narrow_window_shows_the_list_or_the_picture() -> None:
    async with showing(debugger, SMALL) as (app, pilot):
        await pilot.press("c")
        assert "1.026 n4 commits" in words_on(app)
        assert "majority" not in words_on(app)

        await pilot.press("tab")
        await pilot.pause()
        assert "1.026 n4 commits" not in words_on(app)
        assert "majority" in words_on(app)
        assert "why" in words_on(app)

        await pilot.press("tab")
        assert app.screen.tabs.front == "node"

        await pilot.press("shift+tab", "shift+tab")
        await pilot.pause()
        assert "1.026 n4 commits" in words_on(app)

        await pilot.press("shift+tab")
        await pilot.pause()
        assert "event  460, CommitAdvanced" in words_in(app, "#detail")


async def test_a_bar_marks_each_cause_of_the_event() -> None:
    async with showing(debugger, (140, 90)) as (app, pilot):
        await pilot.press("c")
        rows = words_in(app, "#events").splitlines()

    marked = [row for row in rows if row.startswith("┃")]
    assert len(marked) > 3
    assert "n2 answers n4" in " ".join(marked)


async def test_the_picture_shows_who_has_the_entry() -> None:
    async with showing(debugger) as (app, pilot):
        await pilot.press("c")

        assert "n4 commits" in words_in(app, "#scene")
        assert "event 460   1.026 s" in words_in(app, "#scene")
        assert "3 of 5 confirmed entry 1" in words_in(app, "#scene")


async def test_a_text_is_found_and_found_again() -> None:
    async with showing(debugger) as (app, pilot):
        assert isinstance(app.screen, DebugScreen)
        await pilot.press("slash", *"leader", "enter")
        await pilot.pause()
        first = app.screen.session.position
        await pilot.press("enter")
        await pilot.pause()

        assert "leader" in words_in(app, "#scene")
        assert app.screen.session.position > first >= 0
        await pilot.press("backspace")
        assert app.screen.session.position == first


async def test_a_predicate_is_run_until_it_holds() -> None:
    async with showing(debugger) as (app, pilot):
        assert isinstance(app.screen, DebugScreen)
        await pilot.press("colon")
        await pilot.press(*"commit", "space", "greater_than_sign", "equals_sign", "space", "3", "enter")
        await pilot.pause(0.2)

        assert app.screen.session.event() is not None
        assert max(node.commit_index for node in app.screen.session.state().nodes.values()) == 3


@pytest.mark.sample
@pytest.mark.parametrize("text", ["nonsense", "node=='nonsense'", "kind=='nonsense'"])
async def test_a_predicate_with_a_mistake_is_refused_where_it_was_typed(text: str) -> None:
    async with showing(debugger) as (app, pilot):
        await pilot.press("n", "colon", *text, "enter")

        assert isinstance(app.screen, Prompt)
        assert "nonsense" in str(app.screen.query_one("#prompt-hint").render())


async def test_going_to_a_time() -> None:
    async with showing(debugger) as (app, pilot):
        await pilot.press("g", *"2", "full_stop", *"6s", "enter")
        await pilot.pause()
        assert isinstance(app.screen, DebugScreen)

        assert app.screen.session.position == recorded().index_at(2_600_000)


async def test_the_filter_hides_noise_and_rows_step_over_what_is_left() -> None:
    async with showing(debugger) as (app, pilot):
        assert isinstance(app.screen, DebugScreen)
        await pilot.press("h", "h", "h", "home", "down", "down")

        turns = app.screen.scans.event_index.listed(3)
        assert app.screen.session.position == turns[1]
        assert "elections, commits, faults" in words_in(app, "#events")


async def test_a_nodes_pane_and_the_cause() -> None:
    async with showing(debugger) as (app, pilot):
        assert isinstance(app.screen, DebugScreen)
        await pilot.press("e", "3")
        await pilot.pause()
        assert words_in(app, "#detail").strip().startswith("n3")

        before = app.screen.session.position
        await pilot.press("u")
        assert app.screen.session.position == recorded().event(before).cause


async def test_playing_moves_on_and_stops_its_clock(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("raftlab.tui.playing.monotonic", count(step=0.05).__next__)
    async with showing(debugger) as (app, pilot):
        assert isinstance(app.screen, DebugScreen)
        await pilot.press("plus", "plus", "space")
        await pilot.pause(0.3)
        await pilot.press("space")

        assert app.screen.session.position > 5
        assert app.screen.playing._timer is None


async def test_a_source_without_a_clock_plays_at_an_even_pace() -> None:
    timeline = timeline_of(recorded().events(0, 50), TraceHeader(VERSION, unit="step"))
    async with showing(lambda: debugger(timeline)) as (app, pilot):
        assert isinstance(app.screen, DebugScreen)
        app.screen.playing.is_on = True
        app.screen.playing.advance(1_000_000)
        await pilot.pause()
        assert app.screen.session.position == 5

        app.screen.playing.is_on = True
        app.screen.playing.advance(60_000_000)
        assert app.screen.session.position == 49
        assert not app.screen.playing.is_on


async def test_the_help_lists_every_key_of_the_footer() -> None:
    async with showing(debugger, (220, 70)) as (app, pilot):  # In this width, no description needs two lines.
        shown = [binding.tooltip or binding.description for binding in bindings_of(app.screen) if binding.show]
        await pilot.press("question_mark")
        await pilot.pause()

        assert isinstance(app.screen, KeyHelp)
        assert all(words in words_on(app) for words in shown)


async def test_a_foreign_trace_shows_its_places_and_cant_be_changed() -> None:
    opened = open_traces([str(path) for path in ETCD])
    async with showing(lambda: debugger(opened.timeline, opened)) as (app, pilot):
        assert isinstance(app.screen, DebugScreen)
        await pilot.press("e", "e")

        assert "lines skipped, most" in words_in(app, "#title")
        assert ".log:" in words_in(app, "#scene")
        await pilot.press("w")
        assert isinstance(app.screen, DebugScreen)
        assert "raftlab can't simulate this run" in words_in(app, "#keys")


async def test_a_run_of_ours_can_be_taken_up() -> None:
    async with showing(debugger) as (app, pilot):
        await pilot.press("c", "w")

        assert isinstance(app.screen, WatchScreen)


async def test_a_click_goes_to_the_row_and_to_the_time() -> None:
    async with showing(debugger) as (app, pilot):
        assert isinstance(app.screen, DebugScreen)
        await pilot.click("#events", offset=(20, 5))
        assert app.screen.session.position == 3, "one sentence above it has two lines"

        await pilot.click("#scale", offset=(70, 1))
        assert app.screen.session.position > 1000


async def test_a_window_made_too_small_says_so_and_recovers() -> None:
    async with showing(debugger) as (app, pilot):
        await pilot.resize_terminal(40, 12)
        await pilot.pause()
        assert isinstance(app.screen, TooSmall)

        await pilot.resize_terminal(100, 30)
        await pilot.pause()
        assert isinstance(app.screen, DebugScreen)


@pytest.mark.sample
@pytest.mark.parametrize("size", [(80, 24), (107, 29), (108, 30), (240, 70)])
async def test_it_fits_every_size(size: tuple[int, int]) -> None:
    async with showing(debugger, size) as (app, pilot):
        await pilot.press("e", "e", "right")

        assert "? keys" in words_in(app, "#keys")
        assert "term 2" in words_on(app)


async def test_a_million_rows_cost_only_those_that_are_seen(monkeypatch: pytest.MonkeyPatch) -> None:
    asked: list[int] = []

    def sentence(timeline: object, position: int, corrections: object) -> str:
        asked.append(position)
        return "x"

    async with showing(debugger) as (app, _):
        listed = app.screen.query_one(EventList)
        monkeypatch.setattr("raftlab.tui.debug.event_list.words_of_event", sentence)
        listed.redraw()

        assert len(asked) == listed.rows < 45


async def test_a_terminal_without_utf_8_gets_only_ascii(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("rich.console.Console.encoding", "ascii")
    async with showing(debugger) as (app, pilot):
        await pilot.press("c")

        assert words_on(app).isascii()
        assert "majority" in words_on(app)


async def test_while_it_plays_the_picture_follows_each_frame_and_the_list_follows_at_the_end() -> None:
    async with showing(debugger) as (app, _):
        screen, session = app.screen, app.screen.session
        events, picture = words_in(app, "#events"), words_in(app, "#scene")
        screen.playing.is_on = True
        session.seek(900)

        screen.show_frame()
        assert (words_in(app, "#events") == events, words_in(app, "#scene") == picture) == (True, False)

        screen.playing.is_on = False
        screen.show_frame()
        assert words_in(app, "#events") != events


async def test_chinese_punctuation_works_as_keys_and_stays_as_it_is_in_a_field() -> None:
    async with showing(debugger) as (app, pilot):
        for sign in "、？、":
            app.post_message(Key(sign, sign))  # `pilot.press` loses these signs
            await pilot.pause()
        assert getattr(app.focused, "value", None) == "？、"


async def test_the_time_scale_ends_a_lead_where_only_the_diagnosis_sees_the_stop() -> None:
    opened = open_traces([str(ETCD[0].parents[2] / "outages" / "moved-34")])
    async with showing(lambda: debugger(opened.timeline, opened)) as (app, pilot):
        await pilot.pause()
        marks, bar, _ = app.screen.query_one(TimeScale).draw().lines()

        assert marks.count("×") == 3
        assert bar.count("─") > len(bar) // 3


@pytest.mark.parametrize("size", [(140, 45), (80, 24)])
async def test_the_pages_of_the_list_show_each_sentence_whole_and_skip_none(size: tuple[int, int]) -> None:
    async with showing(debugger, size) as (app, _):
        screen, seen = app.screen, ""
        screen.seek(1300)
        for _ in range(4):
            page = "".join(words_in(app, "#events").replace("┃", "").split())
            assert "…" not in page
            assert "".join(words_of(screen.session.timeline.event(screen.session.position)).split()) in page
            seen, last = seen + page, screen.session.position
            screen.moves.page(1)

        sentences = [words_of(screen.session.timeline.event(at)) for at in range(1300, last)]
        assert [it for it in sentences if "".join(it.split()) not in seen] == []


async def test_a_click_on_the_second_line_of_a_sentence_goes_to_its_event() -> None:
    async with showing(debugger) as (app, pilot):
        app.screen.seek(1326)
        y = next(y for y, line in enumerate(words_in(app, "#events").splitlines()) if "n4 believes that n1" in line)

        await pilot.click(EventList, offset=(20, y + 1))

        assert words_of(app.screen.session.timeline.event(app.screen.session.position)).startswith(
            "n4 believes that n1"
        )


async def test_the_title_calls_the_other_lines_of_a_recording_print_lines(tmp_path) -> None:
    (tmp_path / "run.jsonl").write_text(f"hello\n{recording(f'{ELECTED}; a')}")
    opened = open_traces([str(tmp_path / "run.jsonl")])
    async with showing(lambda: debugger(opened.timeline, opened)) as (app, _):
        assert "1 line of other output" in words_in(app, "#title")


async def test_a_recording_opens_at_its_end_if_the_hint_is_about_the_end(tmp_path) -> None:
    (tmp_path / "run.jsonl").write_text(recording(f"{ELECTED}; a log=111"))
    opened = open_traces([str(tmp_path / "run.jsonl")])
    async with showing(lambda: debugger(opened.timeline, opened)) as (app, _):
        assert app.screen.view.position == len(opened.timeline) - 1
        assert DETAILS["diagnosis"](app.screen.view)[1][0].text.startswith("b doesn't catch up")


async def test_a_recording_explains_its_own_signs_and_each_broken_rule(tmp_path) -> None:
    (tmp_path / "run.jsonl").write_text(recording(f"{ELECTED}; a log=1; b log=1; b log=; a log=11 ms=900; a commit=2"))
    opened = open_traces([str(tmp_path / "run.jsonl")])
    async with showing(lambda: debugger(opened.timeline, opened), SMALL) as (app, pilot):
        assert "tab view" in words_in(app, "#keys")
        assert "▼ now" in words_in(app, "#scale")
        assert "line 9" in words_in(app, "#scene")
        await pilot.press("i")
        assert "Needless Truncation broke earlier. So your code for this later rule" in words_in(app, "#detail")
        assert "Do this first: Look at the code that answers AppendEntries." in words_in(app, "#detail")
        assert "Look at the code that increases" not in str(DETAILS["diagnosis"](app.screen.view))
        await pilot.press(*["ctrl+down"] * 6)
        assert "a stores entry 2 from term 1." in words_in(app, "#detail")
        assert "00:00:00.030  The log of c is empty." in words_in(app, "#detail")
        await pilot.press("question_mark")
        keys = " ".join(" ".join(it.text for line in app.screen.lines() for it in line).split())
        assert "commit index has reached this entry" in keys
        assert "underlined" not in keys
        assert "might not know" not in keys
        assert "let the cluster continue" not in keys


async def test_a_recording_shows_no_guessed_fields_and_leads_to_its_broken_rule(tmp_path) -> None:
    (tmp_path / "run.jsonl").write_text(recording(f"{ELECTED}; a log=11; b boot=2 log=11; b log=1 commit=1"))
    opened = open_traces([str(tmp_path / "run.jsonl")])
    async with showing(lambda: debugger(opened.timeline, opened)) as (app, pilot):
        await pilot.press("home", "i")
        view = app.screen.view
        node, diff = (" ".join(it.text for line in DETAILS[tab](view) for it in line) for tab in ("node", "diff"))

        assert "i broken rule" in words_in(app, "#keys")
        assert "f fault" not in words_in(app, "#keys")
        assert "voted for" in node
        assert "nobody" not in node
        assert "last applied" not in node
        assert "log[2]" in diff


async def test_crowded_symbols_on_the_time_scale_get_a_legend(tmp_path) -> None:
    changes = f"{ELECTED}; a log=1; b log=1; b log=; a log=11 ms=20; a commit=2; c down=true ms=30; a log=111 ms=2000"
    (tmp_path / "run.jsonl").write_text(recording(changes))
    opened = open_traces([str(tmp_path / "run.jsonl")])
    async with showing(lambda: debugger(opened.timeline, opened), SMALL) as (app, _):
        assert "▼ now" in words_in(app, "#scale")
        assert "! broken" in words_in(app, "#scale")
        assert "▼!" in words_in(app, "#scale")


async def test_the_time_scale_names_a_long_time_without_a_leader(tmp_path: Path) -> None:
    changes = f"{ELECTED}; a term=2 role=follower vote=none ms=2000; b term=3 role=candidate vote=b ms=4000"
    (path := tmp_path / "run.jsonl").write_text(recording(changes))
    opened = open_traces([str(path)])
    async with showing(lambda: debugger(opened.timeline, opened)) as (app, pilot):
        await pilot.pause()
        assert "─ no known leader ─" in words_in(app, "#scale").partition("a leads term 1")[2]


async def test_a_click_on_the_end_of_a_time_scale_with_a_legend_goes_to_the_last_event(tmp_path: Path) -> None:
    (path := tmp_path / "run.jsonl").write_text(recording(f"{ELECTED}; b vote=c; a log=1; b log=1"))
    timeline = open_traces([str(path)]).timeline
    async with showing(lambda: debugger(timeline)) as (app, pilot):
        app.screen.seek(0)
        await pilot.pause()
        legend = app.screen.query_one(TimeScale).draw().lines()[0].index("│")

        await pilot.click(TimeScale, offset=(legend - 2, 1))

        assert app.screen.session.position == len(timeline) - 1


@pytest.mark.parametrize(("key", "example"), [("v", " a.commit"), ("colon", " a.term > 3")])
async def test_the_examples_name_a_node_of_the_run(tmp_path, key, example) -> None:
    (path := tmp_path / "run.jsonl").write_text(recording(ELECTED))
    async with showing(lambda: debugger(open_traces([str(path)]).timeline)) as (app, pilot):
        await pilot.press(key)
        assert example in str(app.screen.query_one("#prompt-hint").render())


@pytest.mark.parametrize(
    ("outage", "leader", "words"),
    [("hostpause-34", "n1", ""), ("allpaused-34", "n2", ""), ("killall-34", "n2", "perhaps")],
)
async def test_the_time_scale_has_no_bar_while_the_leader_is_paused_or_perhaps_down(outage, leader, words) -> None:
    opened = open_traces([str(ETCD[0].parents[2] / "outages" / outage)])
    async with showing(lambda: debugger(opened.timeline, opened)) as (app, pilot):
        await pilot.pause()
        _, bar, _ = app.screen.query_one(TimeScale).draw().lines()

        assert "─" * 20 in bar.partition(leader)[2]
        assert words in bar


async def test_an_old_leader_that_has_crashed_gets_no_second_bar() -> None:
    opened = open_traces([str(ETCD[0].parents[2] / "rebuilds" / "empty-voter-restarted")])
    async with showing(lambda: debugger(opened.timeline, opened)) as (app, _):
        assert words_in(app, "#scale").count("n3") == 2  # n3 leads term 2, and later term 3.


async def test_an_old_leader_that_is_still_paused_gets_no_second_bar() -> None:
    """n1 replaces the paused leader n3. Then n1 is killed, long before n3 continues."""
    opened = open_traces([str(ETCD[0].parents[2] / "during-repairs" / "paused-while-replaced")])
    async with showing(lambda: debugger(opened.timeline, opened)) as (app, _):
        assert words_in(app, "#scale").count("n3") == 1


def nodes_of_rows(app: RaftlabApp) -> list[str]:
    """Return the node of each row in the picture. A node's old ID and new ID give the same name."""
    scene = app.screen.query_one(SceneView)._scene
    assert scene is not None
    return [original_name(it.name) for it in scene.after.rows]


@pytest.mark.parametrize(("folder", "node"), [("during-repairs/foreign-directory", "n3"), ("outages/cid-34", "n1")])
async def test_a_node_with_the_data_of_another_cluster_keeps_its_name_and_has_one_row(folder, node) -> None:
    opened = open_traces([str(ETCD[0].parents[2] / folder)])
    async with showing(lambda: debugger(opened.timeline, opened)) as (app, pilot):
        await pilot.press("end")

        assert f"{node} (new ID)" in words_in(app, "#scene")
        assert nodes_of_rows(app) == ["n1", "n2", "n3"]
        assert (words_in(app, "#scene").count("×"), words_in(app, "#scale").count("×")) == (0, 1)


async def test_a_node_gets_no_second_row_for_its_id_in_another_cluster() -> None:
    opened = open_traces([str(ETCD[0].parents[2] / "outages" / "token-35")])
    async with showing(lambda: debugger(opened.timeline, opened)) as (app, pilot):
        await pilot.press("end")

        assert nodes_of_rows(app) == ["n1", "n2", "n3"]  # The new cluster of n2 and n3 has the ID 87a… for n1.


def test_a_time_without_a_fraction_leads_to_the_first_event_in_that_second() -> None:
    timeline = open_traces([str(ETCD[0].parents[2] / "outages" / "hostpause-34")]).timeline

    position = parse_place("11:16:38", timeline)

    assert timeline.time_of(position - 1) // 1_000_000 % 60 < 38 == timeline.time_of(position) // 1_000_000 % 60


def test_each_place_that_the_screen_shows_can_be_typed() -> None:
    timeline = open_traces([str(ETCD[0].parents[1] / "part_leader3-zap")]).timeline

    for text in ("19:50:40.214", "19:50:40,214"):
        assert timeline.time_of(parse_place(text, timeline)) // 1000 % 60_000 == 40_214
    assert timeline.origin(parse_place("n3.log:183", timeline)).line == 183
    assert parse_place("n3.log:183", timeline) == parse_place("n3:183", timeline)
    with pytest.raises(RaftlabError, match="before the first event"):
        parse_place("19:40", timeline)
