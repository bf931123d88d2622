"""`raftlab check` with results that are unfinished, damaged or out of date."""

import gzip
import json
import signal
from functools import partial
from pathlib import Path
from unittest.mock import Mock

import pytest

from raftlab.own_raft.folders import on_all_cores
from raftlab.own_raft.results import write_results
from raftlab.own_raft.runs import RESULTS, RUNNING, Run, keep
from tests.cli.test_check_many import raftlab, save_failed_run
from tests.own_raft.lines import DOUBLE_VOTE, STORED, UNREST, recording


@pytest.fixture(autouse=True)
def _in_an_empty_folder(tmp_path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("out").mkdir()


def points(way: str) -> dict[str, int]:
    raftlab(f"check {way} -j 1 --gradescope g.json")
    return {it["name"]: it["score"] for it in json.loads(Path("g.json").read_text())["tests"]}


def passed_run() -> Run:
    Path("out/A.jsonl").write_text(recording(UNREST))
    return Run("A", result="passed", stem="out/A").read("out/A.jsonl")


def write_nodes() -> str:
    """Write one file for each node of a double vote, and return the files' names."""
    for line in recording(DOUBLE_VOTE).splitlines(keepends=True):
        with open(f"out/{json.loads(line)['node']}.jsonl", "a") as file:
            file.write(line)
    return " ".join(map(str, Path("out").glob("*.jsonl")))


@pytest.mark.parametrize("step", ["keep", "write_results"])
@pytest.mark.parametrize(("option", "folder"), [("-o out", "out"), ("", "raftlab-runs/1")])
def test_a_failed_test_earns_no_point_after_a_full_disk(step: str, option: str, folder: str, monkeypatch) -> None:
    def fill_disk(runs, target, **_):
        keep(runs[:1], target)
        raise OSError("full")

    Path("in").write_text(recording(STORED))
    monkeypatch.setattr("tempfile.tempdir", str(Path.cwd()))
    monkeypatch.setattr(f"raftlab.cli.check.tests.{step}", fill_disk)
    raftlab(f"check {option} -n 2 -- sh -c", 'cp in "$RAFTLAB"; false')

    assert not points(folder)
    assert "has not finished" in Path("g.json").read_text()


@pytest.mark.parametrize(("way", "tests"), [("out", "AB"), ("out/A.jsonl", "A"), ("links", "A")])
def test_a_stopped_check_earns_no_point(way: str, tests) -> None:
    write_results([passed_run(), Run("B", result="passed")], Path("out"), was_stopped=True)
    Path("links").mkdir()
    Path("links/A.jsonl").symlink_to("../out/A.jsonl")

    assert points(way) == dict.fromkeys(tests, 0)
    assert "stopped early" in Path("g.json").read_text()


@pytest.mark.parametrize("name", [RESULTS, RUNNING])
@pytest.mark.parametrize("folder", ["", "out"])
def test_the_files_of_nodes_form_a_cluster_beside_unusable_results(name: str, folder: str) -> None:
    files = write_nodes()
    Path("out", name).write_text("[")

    assert "Vote Once broken" in raftlab(f"check -j 1 {folder or files}").stdout
    assert not any(points(folder or files).values())


def test_changed_recordings_stay_with_their_tests_and_form_no_cluster() -> None:
    runs = [Run(Path(it).stem, result="failed", stem=it.removesuffix(".jsonl")) for it in write_nodes().split()]
    write_results(runs, Path("out"))
    write_nodes()

    assert points("out") == {it.test: 0 for it in runs}


@pytest.mark.parametrize(("packed", "score", "count"), [(UNREST, 1, 1), (DOUBLE_VOTE, 0, 2)])
def test_a_packed_file_is_a_copy_only_if_it_has_the_same_lines(packed: str, score: int, count: int) -> None:
    write_results([passed_run()], Path("out"))
    Path("out/A.jsonl.gz").write_bytes(gzip.compress(recording(packed).encode()))

    assert points("out") == {"A": score}
    assert len(json.loads(raftlab("check out -j 1 --format json").stdout)) == count


def test_an_unreadable_recording_stops_the_grading_only_if_you_name_it() -> None:
    write_results([passed_run()], Path("out"))
    Path("out/bad.jsonl").write_text("{}\n")

    assert (points("out"), points("out/A.jsonl out/bad.jsonl")) == ({"A": 1, "out/bad.jsonl": 0}, {})


def test_a_recording_that_only_an_older_version_refused_is_listed_without_an_error() -> None:
    Path("A.jsonl").write_text(recording(STORED))
    write_results([Run("A", result="passed", stem="A", recording_error="bad line")], Path())

    (found,) = json.loads(raftlab("check A.jsonl --format json").stdout)

    assert (found["file"], found.get("error")) == ("A.jsonl", None)


@pytest.mark.parametrize(
    "saved", [{"test": "A", "result": "failed", "stem": "\0"}, {"test": RUNNING, "error": "Run the tests again."}]
)
def test_a_forged_name_or_an_older_stopped_check_earns_no_point(saved: dict[str, str]) -> None:
    passed_run()
    Path("out", RESULTS).write_text(json.dumps([saved]))

    assert points("out/A.jsonl") == {"out/A.jsonl": 0}


def test_files_keep_the_order_in_which_you_name_them() -> None:
    save_failed_run("out")

    assert list(points("in out/A.1.jsonl")) == ["in", "A"]


def test_a_report_cannot_have_the_name_of_the_marker() -> None:
    assert "Choose another name" in raftlab(f"check --gradescope {RUNNING} -- true").stderr


def test_sigterm_warns_of_old_points_unless_the_file_is_empty(monkeypatch) -> None:
    raftlab("check --gradescope old -- true")
    Path("empty").touch()
    monkeypatch.setattr("raftlab.cli.check.tests.run_tests", Mock(side_effect=SystemExit(143)))

    assert "still has the points" in raftlab("check --gradescope old -- true").stderr
    assert raftlab("check --gradescope empty -- true").stderr == "raftlab stopped before the first run ended.\n"


def test_only_the_workers_of_a_class_check_block_ctrl_c() -> None:
    blocked = partial(signal.pthread_sigmask, signal.SIG_BLOCK)

    assert all(signal.SIGINT in it for it in on_all_cores(blocked, [(), ()], 2))
    assert signal.SIGINT not in blocked(())


def test_a_check_that_skips_its_repetitions_is_unfinished() -> None:
    raftlab("check -n 3 -j 1 -o out -- true")
    assert not any(points("out").values())


def test_a_full_temporary_disk_is_an_error_because_it_can_cut_a_recording(monkeypatch) -> None:
    monkeypatch.setattr("shutil.disk_usage", lambda _: Mock(total=1 << 30, free=0))
    raftlab("check --gradescope g.json -- true")
    graded = json.loads(Path("g.json").read_text())
    assert graded["score"] == 0
    assert "the disk is full" in graded["output"]


@pytest.mark.parametrize("way", ["out", "out/A.jsonl out/B.jsonl"])
def test_all_runs_of_a_test_share_one_point(way: str) -> None:
    Path("out/B.jsonl").write_text(recording(STORED))
    write_results([passed_run(), Run("A", result="failed", stem="out/B")], Path("out"))

    assert points(way) == {"A": 0}


def test_an_empty_list_of_results_is_damaged() -> None:
    passed_run()
    Path("out", RESULTS).write_text("[]")

    assert points("out/A.jsonl") == {"out/A.jsonl": 0}


def test_a_mistyped_name_gets_the_same_error_beside_damaged_results() -> None:
    error = raftlab("check out/missing.jsonl").stderr
    Path("out", RESULTS).write_text("[")

    assert raftlab("check out/missing.jsonl").stderr == error


@pytest.mark.parametrize("way", ["out/A.jsonl", "missing.jsonl"])
def test_raftlab_warns_of_old_points_if_it_cannot_write_the_new_ones(way: str, monkeypatch) -> None:
    passed_run()
    points("out/A.jsonl")
    monkeypatch.setattr("raftlab.cli.check.reports.whole_file", Mock(side_effect=OSError("full")))

    assert "g.json still has the points" in raftlab(f"check {way} --gradescope g.json").stderr


def test_an_error_does_not_begin_with_raftlabs_name_twice() -> None:
    assert raftlab(f"check --gradescope {RUNNING} -- true").stderr.startswith("raftlab needs")


def test_a_changed_first_line_costs_the_point() -> None:
    write_results([passed_run()], Path("out"))
    Path("out/A.jsonl").write_text(recording(UNREST).replace("{", "{ ", 1))

    assert points("out") == {"A": 0}
