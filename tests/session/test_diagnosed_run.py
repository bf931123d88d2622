"""What a diagnosis adds to the pictures of both debuggers."""

from __future__ import annotations

from pathlib import Path

import pytest
from msgspec.structs import replace

from raftlab.core.model import UP
from raftlab.scene.cells import CellDrawing
from raftlab.scene.colours import DARK
from raftlab.scene.drawing.bars import draw_bars
from raftlab.scene.drawing.layout import Layout
from raftlab.scene.places import WIDE
from raftlab.scene.shapes import Text
from raftlab.session import open_traces
from raftlab.session.debug.diagnosed_run import DiagnosedRun
from raftlab.session.debug.loaded_run import LoadedRun
from raftlab.session.debug.scans import DebugScans
from raftlab.session.debug.view import words_of_event
from raftlab.session.debug.workbench import Workbench
from raftlab.trace import Timeline
from raftlab.web.pages.debug.log_lines import quoted
from tests.cli.test_contract import raftlab
from tests.diagnose.test_outages import OUTAGES, recorded
from tests.diagnose.test_short_outages import write_logs


def crashing() -> DiagnosedRun:
    return DiagnosedRun.of(recorded(*sorted((OUTAGES / "emptywal-34").glob("*.log*"))))


def test_each_crash_of_a_real_node_is_an_end() -> None:
    assert [(it.node, it.kind) for it in crashing().ends] == [("n1", "crashed")] * 3


def test_a_finding_does_not_open_on_an_empty_picture() -> None:
    run = crashing()
    early = replace(run.diagnosis.findings[0], main=-1)

    shown = DiagnosedRun(run.opened, run.history, replace(run.diagnosis, findings=(early,))).shown_findings[0]

    assert run.timeline.state(shown.main).nodes


def test_a_simulation_gets_no_advice_for_real_machines(tmp_path: Path) -> None:
    raftlab("run", "disruptive-server", "-o", str(path := tmp_path / "a.trace"))

    run = DiagnosedRun.of(open_traces([str(path)]))

    assert run.diagnosis.findings[0].do_first
    assert not run.shown_findings[0].do_first


def test_a_late_refusal_says_that_the_candidate_has_already_won(tmp_path: Path) -> None:
    write_logs("healthy; 2 c refuses a 2; 3 c refuses b 2; 5 a asks 3; 6 c refuses a 3", tmp_path / "logs")
    timeline = open_traces([str(tmp_path / "logs")]).timeline

    said = [words_of_event(timeline, it, ()) for it in timeline.postings("VoteRefused")]

    assert ["already won" in it for it in said] == [True, False, False]


def loaded(name: str) -> LoadedRun:
    run = DiagnosedRun.of(recorded(*sorted((OUTAGES / name).glob("*.log*"))))
    return LoadedRun(run, DebugScans(Workbench(run.timeline)))


@pytest.mark.parametrize(("name", "node"), [("twice-34", "n2"), ("readd-35", "n3")], ids=["still runs", "was removed"])
def test_a_new_start_does_not_prove_a_crash(name: str, node: str) -> None:
    run = loaded(name)

    said = [run.view_at(it).sentence for it in run.timeline.postings("NodeCrashed")]

    assert f"{node} logs a new start, but no stop. Perhaps an earlier process crashed at an unknown time." in said


@pytest.mark.parametrize(("name", "node"), [("snapcut-35", "n2"), ("learner-35", "n4")])
def test_a_starting_node_with_a_leader_only_reads_the_old_lists_of_voters(name: str, node: str) -> None:
    run = loaded(name)

    said = [run.view_at(it).sentence for it in run.timeline.postings("ConfigChanged")]

    used = [it for it in said if it.startswith(f"{node} now uses")]
    assert used
    assert all("voters n1, n2, n3" in it for it in used)


def used_voters(timeline: Timeline, node: str) -> list[str]:
    """Return each list of voters that the debugger calls the node's current list."""
    said = (words_of_event(timeline, it, ()) for it in timeline.postings("ConfigChanged"))
    return [it.rstrip(".").split(": ")[1].partition(" ")[2] for it in said if f"{node} now uses" in it]


def test_a_node_that_waits_long_for_its_leader_only_reads_an_old_removal() -> None:
    files = sorted((OUTAGES.parent / "during-repairs" / "forced-in-a-pair").glob("*.log*"))

    assert used_voters(recorded(*files).timeline, "n2+") == ["n1, n2+"]


@pytest.mark.parametrize(
    ("before", "later", "used"),
    [
        ("", "10.4 a voters 10 11; 10.5 a voters 10", ["a"]),
        ("", "10.4 a voters 10 11; 12.2 a voters 10", ["a"]),
        ("", "10.4 a voters 10 11; 12.4 a voters 10", ["a, b", "a"]),  # After 2 s, a change can be new.
        ("9 a forces; ", "10.4 a voters 10 11; 10.5 a voters 10", ["a, b, c", "a, b", "a"]),  # These removals are new.
    ],
)
def test_a_restarted_node_only_reads_old_removals(before: str, later: str, used: list[str], tmp_path: Path) -> None:
    start = "10 a starts 2; 10.1 a voters; 10.2 a follows b 2; 10.3 a voters 10; 10.3 a voters 10 11 12"
    write_logs(f"1 b leads 2; 1 c follows b 2; {before}{start}; {later}", tmp_path / "logs")

    assert used_voters(open_traces([str(tmp_path / "logs")]).timeline, "a") == used


def test_a_learner_has_a_label_until_it_becomes_a_voter() -> None:
    run = loaded("learner-35")
    changes = [it for it in run.timeline.postings("ConfigChanged") if run.timeline.event(it).node == "n4"]

    rows = [run.scene_of(run.view_at(it)).after.rows for it in changes]

    labels = [{row.name: row.label for row in it if row.label} for it in rows]
    assert labels == [{"n4": "learner"}] * 5 + [{}]


def test_the_bars_of_two_candidates_name_their_nodes() -> None:
    run = loaded("killeach-34")
    scenes = (run.scene_of(run.view_at(it)) for it in run.timeline.postings("VoteCounted"))
    scene = next(it for it in scenes if len(it.after.bars) == 2)

    terminal = "\n".join(CellDrawing(80, 14, DARK).draw(scene).lines())
    site = [it.text for it in draw_bars(Layout(DARK, scene.after, scene.after, WIDE)) if isinstance(it, Text)]

    labels = ["n3: 1 of 5 votes", "n4: 1 of 5 votes"]
    assert [(it in terminal, it in site) for it in labels] == [(True, True)] * 2


def test_the_error_of_a_second_process_does_not_say_that_the_node_stops() -> None:
    run = loaded("../during-repairs/second-start-and-crash")

    view = next(it for it in map(run.view_at, run.timeline.postings("SourceNoted")) if "bind: " in it.sentence)

    assert view.cluster.nodes["n2"].status is UP
    assert view.sentence.startswith("A process of n2 stops with an error: ")
    assert quoted(view, view.position).title == "A process of n2 stops with an error."


def test_an_old_configuration_does_not_make_a_voter_a_learner(tmp_path: Path) -> None:
    write_logs("1 a leads 2; 2 abd has-learner 13; 3 b voters 10 11 12 13", tmp_path / "logs")
    run = DiagnosedRun.of(open_traces([str(tmp_path / "logs")]))
    shown = LoadedRun(run, DebugScans(Workbench(run.timeline)))

    rows = [shown.scene_of(shown.view_at(it)).after.rows for it in run.timeline.postings("ConfigChanged")[-2:]]

    assert [row.label for it in rows for row in it if row.name == "d"] == ["learner", ""]
