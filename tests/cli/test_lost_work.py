"""A wrong file name, a full disk or an endless run must not cost the user's work."""

import signal
import termios
from contextlib import suppress
from pathlib import Path
from unittest.mock import Mock, patch

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.cli.check.reports import write_pages
from raftlab.cli.errors import in_one_message
from raftlab.cli.etcd_live import _recording
from raftlab.content import data_path
from raftlab.core.errors import RaftlabError, ScenarioError
from raftlab.own_raft.runs import Run
from raftlab.session import Lane, Opened, Session, open_scenario, open_traces
from raftlab.session.notes import Notes
from raftlab.tui import starting
from raftlab.tui.app import RaftlabApp
from raftlab.tui.debug import DebugScreen
from tests.diagnose.test_outages import OUTAGES


@pytest.fixture(autouse=True)
def small_world(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("raftlab.sim.event_limit.MOST_LIVE_EVENTS", 100)


@pytest.mark.parametrize(
    ("line", "code", "words"),
    [
        ("run healthy-cluster", 2, "after 100 events"),
        ("run healthy-cluster --until 2s", 0, "events"),
        ("check --gradescope a.jsonl b.jsonl", 2, "input file"),
        (f"check -j {10**30} -- true", 2, "from 1 to"),
        ("explore --reach len(leaders)==1 -o /dev/full", 2, "A run reaches"),
        ("check --gradescope no/folder -- false", 2, "failed"),
        ("check --gradescope a.html --html a.html -- true", 2, "different files"),
    ],
)
def test_a_command_ends_with_an_answer_and_keeps_the_recording(line, code, words):
    Path("a.jsonl").write_text("{}")
    result = CliRunner().invoke(main, line)
    assert (result.exit_code, Path("a.jsonl").read_text()) == (code, "{}")
    assert words in result.output


@pytest.mark.parametrize("old", ["exit 0", '{"node": 1}', '{"tests": []}', '{"score": 0}'])
def test_gradescope_results_replace_only_older_results(old):
    Path("old").write_text(old)
    CliRunner().invoke(main, "check --gradescope old -- true")
    assert Path("old").read_text() == old


@pytest.mark.parametrize("option", ["-o no/folder", "-o a.log", "-o ''", "-o new/", "--graph no/folder.svg"])
def test_a_wrong_output_name_fails_before_the_search(option, monkeypatch):
    Path("a.log").write_text("a line")
    monkeypatch.setattr("raftlab.cli.explore.work", None)
    assert CliRunner().invoke(main, f"explore {option}").exit_code == 2


def test_students_with_similar_names_get_their_own_pages():
    write_pages(Path("pages"), {name: [Run("test")] for name in ("ann", "ann.", "Ann")}, 1)
    assert len({it.name.lower() for it in Path("pages").iterdir()}) == 3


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
    monkeypatch.setattr("raftlab.session.notes.file.change_file", fail)
    with pytest.raises(RaftlabError):
        notes.put(0, 0, "my idea")
    with pytest.raises(RaftlabError, match="my idea"):
        starting._run(lambda: DebugScreen(Session([Lane.begin(open_scenario("healthy-cluster"))]), notes=notes))


def test_a_second_check_cannot_use_the_same_folder(monkeypatch):
    def start_second(*_):
        monkeypatch.setattr("raftlab.cli.check.tests.find_tests", lambda *_: {})
        assert "Name a new folder" in CliRunner().invoke(main, "check -o out -- false").output
        return {}

    monkeypatch.setattr("raftlab.cli.check.tests.find_tests", start_second)
    CliRunner().invoke(main, "check -o out -- false", catch_exceptions=False)
    assert [it.name for it in Path("out").iterdir()] == ["raftlab-results.json"]


def test_failed_runs_survive_a_full_disk(tmp_path, monkeypatch):
    def fail(_, target):
        Path(target).write_text("half")
        raise OSError(28, "full")

    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    monkeypatch.setattr("shutil.move", fail)
    result = CliRunner().invoke(main, "check -o out -- sh -c 'echo rare; false'")
    (kept,) = tmp_path.glob("*/*.txt")
    assert (result.exit_code, kept.read_text()) == (2, "rare\n")
    assert str(kept.parent) in result.output


def test_a_recording_of_etcd_survives_a_failed_save(tmp_path, monkeypatch):
    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    timeline = Lane.begin(open_scenario("healthy-cluster")).timeline
    with pytest.raises(RaftlabError) as raised, _recording("gone/a.trace", lambda: timeline):
        pass
    (kept,) = tmp_path.glob("*.trace.gz")
    assert str(kept) in str(raised.value)
    assert CliRunner().invoke(main, ["events", str(kept)]).exit_code == 0


@pytest.mark.parametrize(
    "line",
    [
        "progress report a.html",
        "check --gradescope a.html -- false",
        "check --html a.html -- false",
        "explore --reach term==1 --graph a.svg",
    ],
)
def test_an_output_replaces_its_older_version_but_no_other_file(line):
    path = Path("a.svg" if "svg" in line else "a.html")
    path.write_text("mine")
    assert "an earlier output of this command" in CliRunner().invoke(main, line).output
    assert path.read_text() == "mine"

    path.unlink()
    CliRunner().invoke(main, line)
    assert path.exists()
    assert "an earlier output of this command" not in CliRunner().invoke(main, line).output


def test_a_trace_replaces_an_empty_file():
    Path("a.trace").touch()
    assert CliRunner().invoke(main, "run healthy-cluster --until 1ms -o a.trace").exit_code == 0


def test_a_closed_terminal_saves_the_notes_that_a_full_disk_has_refused(monkeypatch):
    async def hang_up(pilot):
        monkeypatch.setattr("termios.tcgetattr", Mock(side_effect=termios.error))
        monkeypatch.setattr("os._exit", lambda _: saved.extend(Notes(Path("a.trace"))))
        pilot.app._hang_up()

    run, notes, saved = RaftlabApp.run, Notes(Path("a.trace")), []
    monkeypatch.setattr(RaftlabApp, "run", lambda app: run(app, headless=True, size=(80, 24), auto_pilot=hang_up))
    with patch("raftlab.session.notes.file.change_file", side_effect=OSError(28, "full")), pytest.raises(RaftlabError):
        notes.put(0, 0, "my idea")
    with suppress(SystemExit):
        starting._run(lambda: DebugScreen(Session([Lane.begin(open_scenario("healthy-cluster"))]), notes=notes))

    assert [note.text for note in saved] == ["my idea"]


def test_a_refused_page_does_not_cost_the_answer():
    Path("a.html").write_text("mine")
    recording = data_path("assets", "recorders", "double-vote.jsonl")

    assert "Vote Once" in CliRunner().invoke(main, ["check", str(recording), "--html", "a.html"]).output


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM, signal.SIGHUP])
def test_a_second_signal_waits_until_the_recording_of_etcd_is_saved(number, capsys):
    def timeline():
        signal.raise_signal(number)
        return Lane.begin(open_scenario("healthy-cluster")).timeline

    with pytest.raises(SystemExit) as raised, in_one_message(), _recording("a.trace", timeline):
        raise KeyboardInterrupt

    assert (raised.value.code, Path("a.trace").exists()) == (128 + number, True)
    assert "raftlab debug a.trace" in capsys.readouterr().err


def test_a_second_signal_does_not_hide_where_the_spare_recording_is(tmp_path, monkeypatch, capsys):
    def timeline():
        signal.raise_signal(signal.SIGINT)
        return Lane.begin(open_scenario("healthy-cluster")).timeline

    monkeypatch.setattr("tempfile.tempdir", str(tmp_path))
    with pytest.raises(SystemExit), in_one_message(), _recording("gone/a.trace", timeline):
        raise KeyboardInterrupt

    assert "Your trace is in" in capsys.readouterr().err


def test_ctrl_c_waits_until_the_failed_runs_are_saved(monkeypatch):
    def move(source, target):
        signal.raise_signal(signal.SIGINT)
        Path(target).write_bytes(Path(source).read_bytes())

    monkeypatch.setattr("shutil.move", move)
    result = CliRunner().invoke(main, "check --test a --test b -o out -- sh -c 'echo rare; false {}'")

    assert (result.exit_code, [it.read_text() for it in Path("out").glob("*.txt")]) == (130, ["rare\n"] * 2)


def test_the_notes_appear_if_the_log_files_are_named_in_another_order():
    opened = Opened(Lane.begin(open_scenario("healthy-cluster")).timeline, [], [])
    starting.debug_screen(opened, ["n2.log", "n1.log"]).workbench.notes.put(0, 0, "my idea")

    notes = starting.debug_screen(opened, ["n1.log", "n2.log"]).workbench.notes

    assert ([it.text for it in notes], notes.where) == (["my idea"], Path("n2.log.notes.yaml"))


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("a.mmd", "sequenceDiagram\n    participant p0 as raftlab\n"),
        ("a.json", '{"source":"raftlab","unit":"kg"}'),
        ("a.shiviz", r"(?<host>\S*) (?<clock>{.*})\n(?<event>.*)" + "\n\n"),
    ],
)
def test_an_export_keeps_a_file_that_only_has_the_same_format(name, text):
    Path(name).write_text(text)
    assert CliRunner().invoke(main, f"export healthy-cluster --to 5 -o {name}").exit_code == 2
    assert Path(name).read_text() == text


def test_a_recording_of_etcd_keeps_the_trace_of_another_real_cluster():
    CliRunner().invoke(main, ["import", str(OUTAGES / "dead-35"), "-o", "real.trace"])
    old = Path("real.trace").read_bytes()
    with _recording("real.trace", lambda: open_traces([str(OUTAGES / "full-35")]).timeline) as save:
        save()
    assert [it.read_bytes() for it in Path().glob("real.trace.*")] == [old]
