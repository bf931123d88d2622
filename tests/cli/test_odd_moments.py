"""Commands stay safe and clear with odd files, odd names and bad timing."""

import gzip
import json
import subprocess
import sys
from pathlib import Path

import pytest
from click.testing import CliRunner
from markdown_it import MarkdownIt

from raftlab.cli import explore, main
from raftlab.core.errors import LessonError, RaftlabError
from raftlab.diagnose.rendering import _escaped
from raftlab.trace import Timeline, TraceLoader
from raftlab.trace.codec import TraceHeader, encode_header
from raftlab.trace.replacing import is_ours
from raftlab.trace.writer import TraceWriter
from raftlab.tutor.progress import read_records

LOG = Path(__file__).parents[1] / "data" / "etcd" / "part_leader3-zap" / "n1.log"
FOLLOWER_LOG = Path(__file__).parents[1] / "data" / "corpus" / "zap-2.log"
SEARCH = "explore --reach len(leaders)==1"


@pytest.fixture(autouse=True)
def empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def output(line):
    return CliRunner().invoke(main, line).output


@pytest.mark.parametrize("command", ["run figure-8", "import own.trace", SEARCH])
@pytest.mark.parametrize("name", ["real.trace", "real.trace.gz"])
def test_a_simulation_does_not_replace_the_trace_of_a_real_cluster(name: str, command: str) -> None:
    path = Path(name)
    CliRunner().invoke(main, ["run", "figure-8", "-o", "own.trace"])
    with TraceWriter(path, TraceHeader(1, source="etcd")):
        pass
    before = path.read_bytes()

    result = CliRunner().invoke(main, [*command.split(), "-o", name])

    assert (result.exit_code, path.read_bytes()) == (2, before)


def test_a_real_trace_that_appears_during_a_simulation_is_kept() -> None:
    with pytest.raises(RaftlabError, match="other-1"), TraceWriter("race", TraceHeader(1)):
        Path("race").write_bytes(encode_header(TraceHeader(1, source="etcd")))

    assert TraceLoader("race").timeline.header.source == "etcd"


def test_a_trace_keeps_a_file_that_appears_during_the_run():
    with pytest.raises(RaftlabError, match=r"race\.other-1"), TraceWriter("race", Timeline().header):
        Path("race").write_text("mine")
    assert (Path("race").read_text(), is_ours("race.other-1")) == ("mine", True)


@pytest.mark.parametrize("option", ["-o", "--graph"])
def test_a_search_keeps_both_its_output_and_a_file_that_appears(option, monkeypatch):
    work = explore.work
    monkeypatch.setattr(explore, "work", lambda *it: Path("race.svg").write_text("mine") and work(*it))
    assert "race.svg.other-1" in output(f"explore --reach n1.term==1 {option} race.svg")
    assert (Path("race.svg").read_text(), Path("race.svg.other-1").exists()) == ("mine", True)


def test_a_printed_command_quotes_its_file():
    assert "raftlab show 'my run.trace'" in output(f"{SEARCH} -o 'my run.trace'")


def test_a_printed_command_names_only_a_trace_that_it_can_open():
    assert "raftlab show ./-y.trace" in output(f"{SEARCH} --output=-y.trace")
    assert "raftlab show" not in output(f"{SEARCH} -o /dev/null")


def test_a_file_named_like_standard_output_is_no_obstacle():
    Path("-").write_text("mine")
    assert "raftlab_trace" in output("run healthy-cluster --until 1s -o -")


@pytest.mark.parametrize("start", [b"", LOG.read_bytes()], ids=["only zeros", "after a log"])
@pytest.mark.parametrize("pack", [bytes, gzip.compress])
def test_reading_stops_in_endless_zeros(start, pack, monkeypatch):
    monkeypatch.setattr("raftlab.importers.source._MOST_ZEROS", 1 << 20, raising=False)
    Path("zeros.log").write_bytes(pack(start + bytes(2 << 20)))
    assert "zeros.log: this file has more than 1 GB of zero bytes" in output("diagnose zeros.log")


def test_a_file_that_is_named_twice_is_no_copy_of_itself():
    assert "copy of" not in output(["diagnose", str(LOG), str(LOG)])


def test_diagnose_mentions_raft_lines_that_it_cannot_read():
    Path("n1.log").write_text(LOG.read_text().replace("became leader at term", "became boss at term"))
    assert "a Raft line in a form that raftlab doesn't know" in output("diagnose n1.log")


@pytest.mark.parametrize("step", [{"credit": 10**30}, {"credit": 4}, {"tries": -1}, {"hints": -1}])
def test_progress_with_impossible_numbers_is_refused(step):
    with pytest.raises(LessonError):
        read_records(json.dumps({"raftlab_progress": 1, "lessons": {"a": {"steps": {"b": step}}}}), "file")


def test_ctrl_c_during_the_first_imports_prints_nothing():
    program = """
import runpy, sys
class Interrupt:
    def find_spec(self, name, *_):
        if name == "click":
            raise KeyboardInterrupt
sys.meta_path.insert(0, Interrupt())
runpy.run_module("raftlab", run_name="__main__")
"""
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, check=False)
    assert (done.returncode, done.stderr) == (130, b"")


def test_state_prints_an_entry_without_a_kind() -> None:
    CliRunner().invoke(main, ["run", "figure-8", "-o", "a.trace"])
    Path("b.trace").write_text(Path("a.trace").read_text().replace('"normal"', '""'))

    assert CliRunner().invoke(main, ["state", "b.trace"], catch_exceptions=False).exit_code == 0


def test_the_log_of_a_follower_does_not_prove_that_there_was_no_leader() -> None:
    result = CliRunner().invoke(main, ["import", str(FOLLOWER_LOG), "-o", "a.trace"])

    assert "leaders: no node logs its own win" in result.stdout
    assert "events that come from no log line, such as the start of the recording: 3\n" in result.stdout


def test_a_file_name_puts_no_html_into_a_markdown_report() -> None:
    name = "a`<img src=x>`.log"
    Path(name).write_bytes(FOLLOWER_LOG.read_bytes())

    report = CliRunner().invoke(main, ["diagnose", name, "--format", "markdown"]).stdout

    assert "img src" in report
    assert "<img" not in MarkdownIt().render(report)


@pytest.mark.parametrize("text", ["`<img>``", "\\`<img>`", "``<img>`"])
def test_a_quoted_line_puts_no_html_into_a_markdown_report(text: str) -> None:
    assert "<img" not in MarkdownIt().render(_escaped(text))


def test_a_trace_does_not_take_the_name_of_a_notes_file() -> None:
    result = CliRunner().invoke(main, ["run", "figure-8", "-o", "a.trace.notes.yaml"])

    assert (result.exit_code, list(Path().glob("*.yaml"))) == (2, [])


def test_import_keeps_the_trace_of_other_logs_but_replaces_that_of_the_same_logs() -> None:
    def imported(*logs: Path) -> str:
        return CliRunner().invoke(main, ["import", *map(str, logs), "-o", "a.trace"], catch_exceptions=False).stderr

    imported(*sorted(LOG.parent.glob("n?.log")))
    assert "old-1" not in imported(*sorted(LOG.parent.glob("n?.log")))
    whole = Path("a.trace").read_bytes()

    assert "a.trace.old-1" in imported(FOLLOWER_LOG)
    assert Path("a.trace.old-1").read_bytes() == whole


def test_state_names_no_event_numbers_for_a_trace_without_events() -> None:
    with TraceWriter(Path("empty.trace"), TraceHeader(1, source="etcd")):
        pass

    assert "the trace has no events" in output("state empty.trace --event 0")
