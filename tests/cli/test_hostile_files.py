"""Lessons, scenarios and notes from somebody whom you can't trust."""

from __future__ import annotations

from pathlib import Path

import pytest

from raftlab.boards.plot import measure
from raftlab.boards.recording import Recording
from raftlab.core.errors import LessonError, QueryError, ScenarioError
from raftlab.documents import read_scenario
from raftlab.documents.yaml_reader import Document
from raftlab.session.notes import Notes
from raftlab.session.parts import recorded
from raftlab.sim import Simulation
from raftlab.trace.query import Query


@pytest.mark.parametrize(
    ("text", "advice"),
    [
        ("[1 " + "".join(f"for {it} in nodes " for it in "abcdefg") + "]", "fewer `for` loops"),
        ("[a+a+a+a for a in " * 17 + "['x']" + "]" * 17, "fewer `for` loops"),
        (f"[1 for a in ['{'x' * 900}'] for b in a for c in a]", "fewer `for` loops"),
        ("[any(g) for g in [1] for g in [(any(g) for n in up)]]", "new name"),
        ("[1 for a in nodes for b in b]", "new name"),
        ("any(n async for n in up)", "new name"),
        ("leader is 'n1'", "=="),
    ],
    ids=range(7),
)
def test_a_query_that_can_not_work_is_refused_before_it_runs(text: str, advice: str) -> None:
    with pytest.raises(QueryError, match=advice):
        Query(text)


@pytest.mark.parametrize(
    ("text", "advice"),
    [
        (f"title: [&c [&b [&a x{',*a' * 99}]{',*b' * 99}]{',*c' * 99}]", "aliases"),
        ("script: &a [*a]", "aliases"),
        (f"link: {{bandwidth: {'9' * 5000}}}", "10MB/s"),
        (f"clocks: {{n1: 1.{'9' * 5000}}}", "1.01"),
        ("workload: {every: 1}", "unit"),
    ],
    ids=range(5),
)
def test_a_scenario_with_extreme_values_is_refused(text: str, advice: str) -> None:
    with pytest.raises(ScenarioError, match=advice):
        read_scenario(text, "a", "a.yaml")


def test_time_passes_with_the_shortest_timer_on_the_fastest_clock() -> None:
    text = "{nodes: 1, parameters: {election-timeout: 2, heartbeat-interval: 1}, clocks: {n1: 100}}"
    simulation = Simulation.begin(read_scenario(text, "a", "a.yaml"), id)

    simulation.run_events(200)

    assert simulation.cluster.now_us > 10


def test_a_story_or_a_plot_refuses_a_run_that_would_fill_the_memory(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("raftlab.sim.simulation.MOST_EVENTS", 100, raising=False)
    scenario = read_scenario("until: 2s", "a", "a.yaml")

    with pytest.raises(ScenarioError, match="until"):
        recorded(scenario)
    with pytest.raises(ScenarioError, match="until"):
        measure("rate", scenario)


@pytest.mark.parametrize("name", ["../secret.log", "link.log"])
def test_a_recording_reads_no_file_outside_its_lesson(name: str, tmp_path: Path) -> None:
    (tmp_path / "secret.log").touch()
    (tmp_path / "lesson").mkdir()
    (tmp_path / "lesson/link.log").symlink_to("../secret.log")
    document = Document(f"files: [{name}]", "lesson.yaml", LessonError)

    Recording.read(document.reader(), tmp_path / "lesson")

    with pytest.raises(LessonError, match="outside"):
        document.finish()


def test_a_link_does_not_let_raftlab_change_the_notes_of_another_trace(tmp_path: Path) -> None:
    Notes(tmp_path / "b.trace").put(1, 1, "old")
    (tmp_path / "a.trace.notes.yaml").symlink_to("b.trace.notes.yaml")

    told = Notes(tmp_path / "a.trace").put(2, 2, "new")
    Notes(tmp_path / "a.trace").remove(1)

    assert "Your notes are in" in told
    assert [[it.text for it in Notes(tmp_path / name)] for name in ("a.trace", "b.trace")] == [["new"], ["old"]]


@pytest.mark.parametrize("target", ["planted", "/dev/null"])
def test_notes_follow_no_link_to_a_new_file_or_a_device(target: str, tmp_path: Path) -> None:
    (tmp_path / "a.trace.notes.yaml").symlink_to(target)

    Notes(tmp_path / "a.trace").put(1, 1, "mine")

    assert not (tmp_path / "planted").exists()
    assert [it.text for it in Notes(tmp_path / "a.trace")] == ["mine"]
