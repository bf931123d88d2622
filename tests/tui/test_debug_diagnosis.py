"""The first screen for the files of a real cluster: what went wrong, and the moments that show it."""

from __future__ import annotations

from itertools import pairwise
from pathlib import Path
from types import SimpleNamespace

import pytest
from msgspec.structs import replace

from raftlab.core.etcd_flags import FORCED_START
from raftlab.core.model import CRASHED, UP
from raftlab.diagnose import diagnose
from raftlab.diagnose.playbook import Action
from raftlab.own_raft.rules import TEXTS_BY_RULE
from raftlab.session import Lane, Session, open_traces
from raftlab.session.debug.diagnosed_run import DiagnosedRun
from raftlab.session.debug.loaded_run import LoadedRun
from raftlab.session.debug.scans import DebugScans
from raftlab.session.debug.workbench import Workbench
from raftlab.tui.debug import DebugScreen, details
from raftlab.tui.pane import Pane, Piece
from tests.diagnose.test_outages import OUTAGES
from tests.own_raft.lines import STORED, recording
from tests.tui.screens import SMALL, WIDE, debugger, showing, words_in, words_on
from tests.tui.test_debug_screen import ETCD


def etcd() -> DebugScreen:
    opened = open_traces([str(path) for path in ETCD])
    return DebugScreen(Session([Lane(opened.timeline)]), opened, "n1.log, n2.log, n3.log", speed=1.0)


async def test_the_first_screen_says_what_went_wrong_and_what_to_do() -> None:
    async with showing(etcd, WIDE) as (app, _):
        words = words_in(app, "#detail")

        assert words.split("\n")[0].strip().startswith("Leader n1 ")
        assert "Do this first" in words
        assert "n1.log:146" in words
        assert "n3.log:183" in words_in(app, "#scene"), "the picture shows the most important step"


async def test_the_advice_to_keep_the_data_is_visible_while_etcd_says_to_delete_it() -> None:
    opened = open_traces([str(OUTAGES / "forcenew-35")])
    async with showing(lambda: DebugScreen(Session([Lane(opened.timeline)]), opened, "logs"), (140, 40)) as (app, _):
        assert "Do this first: Keep the data" in words_on(app)
        view = app.screen.view
        assert (view.event.text, view.cluster.nodes[view.event.node].status) == (FORCED_START, UP)


@pytest.mark.parametrize(("number", "is_forced"), [(126, False), (128, True), (134, True), (140, True)])
async def test_a_forced_start_is_the_cause_of_the_removals_after_it(number: int, is_forced: bool) -> None:
    opened = open_traces([str(OUTAGES / "forcenew-35")])
    async with showing(lambda: debugger(opened.timeline, opened), WIDE) as (app, pilot):
        app.screen.seek(number)
        await pilot.press("u")

        assert (getattr(app.screen.view.event, "text", "") == FORCED_START) == is_forced


async def test_a_long_first_advice_leaves_room_for_the_steps() -> None:
    opened = open_traces([str(OUTAGES / "cid-35")])
    async with showing(lambda: debugger(opened.timeline, opened), (140, 42)) as (app, _):
        assert "2  07:23:45" in words_in(app, "#detail")


@pytest.mark.parametrize("count", [1, 2])
def test_a_line_separates_the_steps_from_later_advice(count: int) -> None:
    timeline = open_traces([str(path) for path in ETCD]).timeline
    found = diagnose(timeline)
    main = replace(found.findings[0], do_first=(Action("Look."), Action("Repair."))[:count])
    view = SimpleNamespace(timeline=timeline, position=0, event=None, diagnosis=replace(found, findings=(main,)))

    lines = ["".join(it.text for it in line) for line in details.diagnosis(view)]

    after = [later for line, later in pairwise([*lines, ""]) if line == "Then do this:"]
    assert after == ["2. Repair."] * (count - 1)


def test_only_a_later_broken_rule_points_to_the_first_one(tmp_path: Path) -> None:
    (tmp_path / "run.jsonl").write_text(recording(f"{STORED}; b vote=c; b log="))
    timeline = open_traces([str(tmp_path / "run.jsonl")]).timeline
    found = diagnose(timeline)

    def text_at(position: int) -> str:
        view = SimpleNamespace(timeline=timeline, position=position, event=timeline.event(position), diagnosis=found)
        return str(details.diagnosis(view))

    first, later = map(text_at, timeline.postings("InvariantBroken"))

    assert "so begin there" not in first
    assert "so begin there" in later
    assert "Vote Once broke earlier. So your code for this later rule may be correct." in later
    assert TEXTS_BY_RULE["Vote Once"].look_at in later
    assert TEXTS_BY_RULE["Needless Truncation"].look_at not in later


async def test_a_voter_without_a_log_file_is_in_the_picture() -> None:
    opened = open_traces([str(next((OUTAGES / "forcenew-35").glob("n1*")))])
    async with showing(lambda: DebugScreen(Session([Lane(opened.timeline)]), opened, "logs"), WIDE) as (app, _):
        view = app.screen.view
        rows = {it.name for it in app.screen._scene(view).after.rows}

        assert set(view.diagnosis.missing) - set(view.cluster.nodes) <= rows
        assert len(rows) > len(view.cluster.nodes)


async def test_no_running_node_is_pale_like_a_stopped_one() -> None:
    async with showing(etcd, WIDE) as (app, _):
        assert not any(it.is_dim for it in app.screen._scene(app.screen.view).after.rows)


async def test_a_digit_goes_to_a_step_of_the_diagnosis() -> None:
    async with showing(etcd, WIDE) as (app, pilot):
        places = []
        for key in "1234":
            await pilot.press(key)
            place = words_in(app, "#scene").split("\n")[1].split()[0]
            assert place == ["n1.log:126", "n1.log:146", "n3.log:183", "n2.log:187"][int(key) - 1]
            places.append(app.screen.session.position)  # type: ignore[attr-defined]

        assert places == sorted(set(places)), "the steps stand in the order in which they happened"


async def test_in_a_narrow_window_the_diagnosis_is_seen_first() -> None:
    async with showing(etcd, SMALL) as (app, _):
        assert "lost contact with the majority" in words_on(app)
        assert "Do this first" in words_on(app)


@pytest.mark.parametrize(("keys", "front"), [((), "diagnosis"), (("right",), "why")])
async def test_a_large_trace_is_shown_before_its_diagnosis(
    keys: tuple[str, ...], front: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    timers = []
    monkeypatch.setattr("raftlab.tui.debug.diagnosing.DIAGNOSE_AT_ONCE", 10)
    monkeypatch.setattr(DebugScreen, "set_timer", lambda _screen, _delay, call: timers.append(call))
    async with showing(etcd, WIDE) as (app, pilot):
        assert "diagnosis" not in words_in(app, "#tabs")

        await pilot.press(*keys)
        for call in timers:
            call()
        await pilot.pause()

        assert "diagnosis" in words_in(app, "#tabs")
        assert app.screen.tabs.front == front  # type: ignore[attr-defined]


async def test_a_trace_that_is_too_large_for_a_diagnosis_says_so(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("raftlab.tui.debug.screen.LONGEST", 10)
    async with showing(etcd, WIDE) as (app, _):
        assert "raftlab diagnose" in words_in(app, "KeyLine")


async def test_a_run_without_a_diagnosis_shows_no_empty_details() -> None:
    async with showing(debugger, WIDE) as (app, _):
        assert words_in(app, "#tabs").split() == ["why", "node", "diff", "line"]


async def test_a_leader_that_ended_without_a_line_is_down() -> None:
    opened = open_traces([str(it) for it in Path(__file__).parents[1].glob("data/outages/killl-34/*")])
    async with showing(lambda: DebugScreen(Session([Lane(opened.timeline)]), opened, "logs"), WIDE) as (app, _):
        assert app.screen.view.cluster.nodes["n1"].status is CRASHED  # type: ignore[attr-defined]


@pytest.mark.sample
@pytest.mark.parametrize("front", ["diagnosis", "why", "node"])
@pytest.mark.parametrize(("outage", "warns"), [("swap-34", True), ("addkill-34", False)])
async def test_the_debugger_warns_if_a_process_has_the_id_of_another_node(outage: str, warns: bool, front: str) -> None:
    def screen() -> DebugScreen:
        opened = open_traces([str(OUTAGES / outage)])
        return DebugScreen(Session([Lane(opened.timeline)]), opened, outage, speed=1.0)

    async with showing(screen, WIDE) as (app, pilot):
        app.screen.tabs.front = front  # type: ignore[attr-defined]
        await pilot.press("right")

        assert ("the name of the wrong node" in " ".join(words_in(app, "#detail").split())) is warns


async def test_the_picture_shows_a_pause_that_the_diagnosis_has_found() -> None:
    opened = open_traces([str(it) for it in sorted((OUTAGES / "pause-34").iterdir())])
    screen = DebugScreen(Session([Lane(opened.timeline)]), opened, "logs", speed=1.0)
    async with showing(lambda: screen, WIDE):
        assert "NodePaused" in [type(event).__name__ for event, _ in screen.view.corrections]


async def test_in_a_narrow_window_down_scrolls_the_diagnosis() -> None:
    async with showing(etcd, SMALL) as (app, pilot):
        await pilot.press("down", "down")

        assert "↑" in words_in(app, "#detail")


@pytest.mark.parametrize(("outage", "remark"), [("forcenew-35", "makes its own cluster"), ("swap-34", "'s ID")])
async def test_the_picture_has_the_remarks_about_processes(outage: str, remark: str) -> None:
    opened = open_traces([str(OUTAGES / outage)])
    screen = DebugScreen(Session([Lane(opened.timeline)]), opened, "logs")
    async with showing(lambda: screen, WIDE) as (app, _):
        _, _, picture = words_in(app, "#scene").split("\n", 2)

        assert remark in picture


@pytest.mark.parametrize(
    ("command", "fits"),
    [
        ("etcdctl member list", True),
        ("etcdctl member remove 1 &&\netcdctl member add n1", True),
        ("etcdctl member remove 1 &&\netcdctl member add n1 --peer-urls=http://n1:2380", False),
        ("etcdctl defrag \\\n  --endpoints=n1", False),
    ],
)
def test_a_wrapped_command_comes_after_a_warning(command: str, fits: bool) -> None:
    _, *lines = details._advice(Action("Repair n1.", command), "Repair n1.")

    text = "\n".join(row[0].text for line in lines for row in Pane().rows(line, 40))

    warning, _, rest = text.partition("etcdctl")
    assert text == command if fits else "Don't copy" in warning and "`raftlab diagnose`" in warning
    assert f"etcdctl{rest}".split() == command.split()


@pytest.mark.parametrize("words", ["To test it, run", "要测试它，请运行"])
def test_a_command_in_a_sentence_stays_in_one_row(words: str) -> None:
    rows = Pane().rows((Piece(f"{words} `etcdctl endpoint health --cluster`."),), 40)

    assert rows[-1][0].text == "`etcdctl endpoint health --cluster`."


async def test_the_picture_explains_the_number_beside_a_node() -> None:
    async with showing(etcd, SMALL) as (app, _):
        assert "beside n1 is its term." in words_in(app, "#scene")


@pytest.mark.parametrize(("bug", "is_dashed"), [("a log=11; a commit=2", True), ("b vote=c", False)])
async def test_the_picture_explains_dashed_entries(tmp_path: Path, bug: str, is_dashed: bool) -> None:
    (tmp_path / "run.jsonl").write_text(recording(f"{STORED}; {bug}"))
    opened = open_traces([str(tmp_path / "run.jsonl")])

    async with showing(lambda: DebugScreen(Session([Lane(opened.timeline)]), opened, "run"), WIDE) as (app, _):
        assert ("Dashed = not committed" in words_in(app, "#scene")) == is_dashed


@pytest.mark.parametrize("commit", [0, 1])
async def test_the_picture_explains_a_commit_that_a_restart_has_reset(tmp_path: Path, commit: int) -> None:
    changes = f"{STORED}; a commit=1; b commit=1; b boot=5 commit={commit}; a log=11; a commit=2"
    (tmp_path / "run.jsonl").write_text(recording(changes))
    opened = open_traces([str(tmp_path / "run.jsonl")])

    async with showing(lambda: DebugScreen(Session([Lane(opened.timeline)]), opened, "run"), WIDE) as (app, _):
        assert ("a restart has reset b's commit index" in words_in(app, "#scene")) == (commit == 0)


async def test_the_picture_explains_a_node_without_a_name_and_a_term() -> None:
    opened = open_traces([str(OUTAGES / "addghost-34")])

    async with showing(lambda: DebugScreen(Session([Lane(opened.timeline)]), opened, "logs"), (120, 36)) as (app, _):
        assert '98f is node 98fe54c5cd3f474. The "?" means that its term is unknown.' in words_in(app, "#scene")


@pytest.mark.parametrize(
    ("changes", "tab", "words"),
    [
        ("c term=2 role=candidate vote=c; b term=2 vote=c", "why", "line 10"),
        ("a log=11; a commit=2", "diagnosis", "size of the majority"),
        ("b term=2 role=candidate vote=b; c term=2 vote=b; b term=3; b role=leader", "diagnosis", "Check the size"),
    ],
)
async def test_a_small_screen_shows_the_whole_proof_and_the_checklist(
    tmp_path: Path, changes: str, tab: str, words: str
) -> None:
    (path := tmp_path / "run.jsonl").write_text(recording(f"{STORED}; {changes}; a; b; c"))
    opened = open_traces([str(path)])

    async with showing(lambda: debugger(opened.timeline, opened), SMALL) as (app, pilot):
        app.screen.tabs.bring(tab)
        await pilot.pause()
        assert words in " ".join(words_in(app, "#detail").split())


@pytest.mark.parametrize("outage", ["restore-35", "pause-34"])
async def test_the_picture_has_the_same_nodes_and_names_as_on_the_site(outage: str) -> None:
    opened = open_traces([str(OUTAGES / outage)])
    site = LoadedRun(DiagnosedRun.of(opened), DebugScans(Workbench(opened.timeline)))
    screen = DebugScreen(Session([Lane(opened.timeline)]), opened, "logs")
    async with showing(lambda: screen, WIDE):
        for position in range(len(opened.timeline)):
            screen.session.seek(position)
            scenes = screen._scene(screen.view), site.scene_of(site.view_at(position))

            here, there = ({row.name: row.identity for row in it.after.rows} for it in scenes)
            assert here == there, position
