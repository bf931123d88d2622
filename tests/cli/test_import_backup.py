"""`raftlab import` keeps a trace whose log files might be gone."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli import etcd_live, main
from raftlab.core.errors import RaftlabError
from tests.own_raft.lines import ELECTED, recording

LOGS = Path(__file__).parent.parent / "data" / "etcd" / "part_leader3-zap"


@pytest.mark.parametrize(
    ("first", "second", "is_kept"), [("3", "1", True), ("2", "1", True), ("3", "123", True), ("123", "123", False)]
)
def test_the_trace_of_another_node_is_kept(first: str, second: str, is_kept: bool, tmp_path: Path) -> None:
    for nodes in (first, second):
        CliRunner().invoke(main, ["import", *(f"{LOGS}/n{it}.log" for it in nodes), "-o", f"{tmp_path}/a.trace"])

    assert (tmp_path / "a.trace.old-1").exists() == is_kept


@pytest.mark.parametrize("change", [('"raftlab_trace":1', '"raftlab_trace":9'), ("127.0.0.1", "127.0.0.2")])
def test_a_trace_of_a_newer_raftlab_or_of_other_addresses_is_kept(change: tuple[str, str], tmp_path: Path) -> None:
    command = ["import", f"{LOGS}/n1.log", "-o", str(trace := tmp_path / "a.trace")]
    CliRunner().invoke(main, command)
    trace.write_text(old := trace.read_text().replace(*change))
    trace.chmod(0o600)

    CliRunner().invoke(main, command)

    copy = tmp_path / "a.trace.old-1"
    assert (copy.read_text(), copy.stat().st_mode) == (old, trace.stat().st_mode)


@pytest.mark.parametrize("lost", [slice(0, -40), slice(90, 130), slice(120, None)], ids=["start", "middle", "end"])
def test_the_growth_of_two_files_hides_no_loss_in_the_third(lost: slice, tmp_path: Path) -> None:
    def import_lines(*files: list[str]) -> None:
        for number, lines in enumerate(files, 1):
            (tmp_path / f"n{number}.log").write_text("".join(lines))
        CliRunner().invoke(main, ["import", *map(str, tmp_path.glob("*.log")), "-o", f"{tmp_path}/a.trace"])

    n1, n2, n3 = ((LOGS / f"n{it}.log").read_text().splitlines(keepends=True) for it in "123")
    import_lines(n1[:70], n2[:70], n3)
    del n3[lost]
    import_lines(n1, n2, n3)

    assert (tmp_path / "a.trace.old-1").exists()


@pytest.mark.parametrize(("second", "is_kept"), [("a log=1; b log=1", False), ("b log=1; a log=1", True)])
def test_only_the_same_run_replaces_a_trace_without_a_copy(second: str, is_kept: bool, tmp_path: Path) -> None:
    for changes in ("a log=1", second):
        (tmp_path / "run.jsonl").write_text(recording(f"{ELECTED}; {changes}"))
        CliRunner().invoke(main, ["import", f"{tmp_path}/run.jsonl", "-o", f"{tmp_path}/a.trace"])

    assert (tmp_path / "a.trace.old-1").exists() == is_kept


@pytest.mark.parametrize(("second", "is_refused"), [("a log=1; b log=1", False), ("b log=1; a log=1", True)])
def test_only_the_same_run_replaces_a_trace_with_notes(second: str, is_refused: bool, tmp_path: Path) -> None:
    trace, contents = tmp_path / "a.trace", set()
    for changes in ("a log=1", second):
        (tmp_path / "run.jsonl").write_text(recording(f"{ELECTED}; {changes}"))
        result = CliRunner().invoke(main, ["import", f"{tmp_path}/run.jsonl", "-o", str(trace)])
        (tmp_path / "a.trace.notes.yaml").touch()
        contents.add(trace.read_bytes())

    assert ("a file for notes" in result.stderr) == is_refused
    assert len(contents) == (1 if is_refused else 2)


def test_a_live_run_does_not_start_on_a_trace_with_notes(tmp_path: Path) -> None:
    CliRunner().invoke(main, ["import", f"{LOGS}/n1.log", "-o", trace := f"{tmp_path}/a.trace"])
    Path(f"{trace}.notes.yaml").touch()

    with pytest.raises(RaftlabError, match="a file for notes"):
        etcd_live._writable(trace=trace, prefix="etcd")


def import_lines(folder: Path, *changes: str) -> str:
    lines = (f'{{"node": "a", "term": 1, "role": "follower", "log": [], {it}}}\n' for it in changes)
    (folder / "a.jsonl").write_text("".join(lines))
    result = CliRunner().invoke(main, ["import", f"{folder}/a.jsonl", "-o", f"{folder}/a.trace"])
    assert result.exit_code == 0
    return result.output


def test_the_first_vote_of_a_growing_recording_continues_its_trace(tmp_path: Path) -> None:
    empty = '"commit": 0, "last": 0'
    import_lines(tmp_path, empty)

    import_lines(tmp_path, empty, empty + ', "vote": "a"')

    assert not (tmp_path / "a.trace.old-1").exists()


def test_the_summary_counts_an_installed_snapshot_as_committed(tmp_path: Path) -> None:
    output = import_lines(tmp_path, '"commit": 0, "last": 0', '"commit": 5, "last": 5, "first": 6, "before": 1')

    assert "highest committed index: 5" in output
