"""A wrong file name, a full disk or an endless run must not cost the user's work."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.core.errors import RaftlabError, ScenarioError
from raftlab.session import Lane, Session, open_scenario
from raftlab.session.notes import Notes
from raftlab.tui import starting
from raftlab.tui.app import RaftlabApp
from raftlab.tui.debug import DebugScreen


@pytest.fixture(autouse=True)
def small_world(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("raftlab.sim.simulation.MOST_LIVE_EVENTS", 100, raising=False)


@pytest.mark.parametrize(
    ("line", "code", "words"),
    [
        ("run healthy-cluster", 2, "after 100 events"),
        ("run healthy-cluster --until 2s", 0, "events"),
        ("check --gradescope a.jsonl b.jsonl", 2, "input file"),
        (f"check -j {10**30} -- true", 2, "from 1 to"),
        ("explore --reach len(leaders)==1 -o no/folder", 2, "A run reaches"),
    ],
)
def test_a_command_ends_with_an_answer_and_keeps_the_recording(line, code, words):
    Path("a.jsonl").write_text("{}")
    result = CliRunner().invoke(main, line)
    assert (result.exit_code, Path("a.jsonl").read_text()) == (code, "{}")
    assert words in result.output


def test_a_live_cluster_has_a_limit():
    with pytest.raises(ScenarioError, match="after 100 events"):
        Lane.begin(open_scenario("healthy-cluster")).move_to(2_000_000)


def test_the_debugger_prints_the_notes_that_it_cannot_save(monkeypatch):
    def fail(*_):
        raise OSError(28, "full")

    async def leave(pilot):
        await pilot.press("ctrl+q")

    run, notes = RaftlabApp.run, Notes(Path("a.trace"))
    monkeypatch.setattr(RaftlabApp, "run", lambda app: run(app, headless=True, size=(80, 24), auto_pilot=leave))
    monkeypatch.setattr("raftlab.session.notes.change_file", fail)
    with pytest.raises(RaftlabError):
        notes.put(0, 0, "my idea")
    with pytest.raises(RaftlabError, match="my idea"):
        starting._run(lambda: DebugScreen(Session([Lane.begin(open_scenario("healthy-cluster"))]), notes=notes))
