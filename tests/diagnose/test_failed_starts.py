"""A start can fail before etcd logs that it starts. The error then doesn't come from the old process."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from raftlab.core.errors import SeveralClustersError
from raftlab.core.log import UNKNOWN
from raftlab.diagnose import as_text
from raftlab.diagnose.answer import history_of
from raftlab.session import open_traces
from raftlab.session.debug.view import words_of
from tests.diagnose.test_outages import OUTAGES, diagnosed


def zap(second: int, level: str, msg: str, **fields: object) -> str:
    line = {"level": level, "ts": f"2026-03-09T02:00:{second:02}.000Z", "caller": "a/a.go:1", "msg": msg, **fields}
    return json.dumps(line, separators=(",", ":"))


def leader_log(folder: Path, *later: str) -> Path:
    lines = [
        zap(0, "info", "starting an etcd server", name="n1", **{"data-dir": "/old"}),
        zap(0, "info", "newRaft f1 [peers: [], term: 0, commit: 0, applied: 0, lastindex: 0, lastterm: 0]"),
        zap(1, "info", "f1 became leader at term 2"),
    ]
    (folder / "n1.log").write_text("\n".join([*lines, *later, ""]), "utf-8")
    return folder / "n1.log"


RUNNING = zap(30, "info", "Running: ", args=["etcd", "--data-dir", "/old", "--data-dir=/dev/null/etcd"])
NO_DIRECTORY = zap(
    30, "fatal", "failed to list data directory", dir="/dev/null/etcd", error="open /dev/null/etcd: not a directory"
)


@pytest.mark.parametrize(
    ("later", "is_new"),
    [
        ([RUNNING, NO_DIRECTORY], True),
        ([RUNNING, zap(30, "info", "closed etcd server"), zap(30, "fatal", "discovery failed", error="x")], True),
        ([zap(30, "warn", "failed to verify flags", error="x")], True),
        ([zap(30, "fatal", "failed to save Raft hard state and entries", error="x")], False),
    ],
)
def test_the_error_of_a_new_process_does_not_stop_the_leader(later: list[str], is_new: bool, tmp_path: Path) -> None:

    down = history_of(open_traces([str(leader_log(tmp_path, *later))]).timeline).first("down")

    assert down
    assert down.unseen == is_new


def test_a_restart_shows_no_applied_index_that_is_out_of_date_at_once(tmp_path: Path) -> None:
    start = zap(30, "info", "newRaft f1 [peers: [], term: 2, commit: 9, applied: 0, lastindex: 9, lastterm: 2]")
    timeline = open_traces([str(leader_log(tmp_path, start))]).timeline
    last = len(timeline) - 1

    assert (
        "commit index 9, log ends at entry 9. From here on, raftlab doesn't know n1's vote and last applied entry"
        in words_of(timeline.event(last))
    )
    assert timeline.state(last).nodes["n1"].last_applied is UNKNOWN


def test_the_advice_is_about_the_directory_in_the_error(tmp_path: Path) -> None:
    text = as_text(diagnosed(leader_log(tmp_path, RUNNING, NO_DIRECTORY)), 500)

    assert "namei -l /dev/null/etcd" in text
    assert "n1 used `/old` before" in text
    assert "belong to the user" not in text


def test_the_last_failed_start_leads_and_an_earlier_error_is_not_called_unended() -> None:
    last, earlier, *_ = diagnosed(OUTAGES / "flags-35").findings

    assert [it.line for it in last.steps] == [20, 30]
    assert earlier.effect.endswith("At 07:24:08, n4 fails with another error.")


def test_a_file_with_two_cluster_ids_does_not_hide_a_third_cluster() -> None:
    with pytest.raises(SeveralClustersError) as caught:
        open_traces([str(OUTAGES / "flags-35"), str(OUTAGES / "disk-35")])

    assert [len(it) for it in caught.value.clusters.values()] == [2, 3]


@pytest.mark.parametrize(("second", "fails", "began"), [(40, False, 40), (47, False, 47), (40, True, 47)])
def test_a_slow_start_has_the_time_at_which_its_process_began(
    second: int, fails: bool, began: int, tmp_path: Path
) -> None:
    flags = {"name": "n1", "data-dir": "/old", "initial-advertise-peer-urls": ["http://n1:1"]}
    lines = [zap(30, "fatal", "wal: crc mismatch"), zap(second, "info", "starting an etcd server", **flags)]
    lines += [zap(41, "fatal", "wal: crc mismatch")] if fails else []
    lines += [zap(47, "info", "newRaft f1 [peers: [], term: 2, commit: 2, applied: 0, lastindex: 2, lastterm: 2]")]

    said = as_text(diagnosed(leader_log(tmp_path, *lines)), 1000)

    assert f"At 02:00:{began}, it started without this error" in said
    assert (f"Its process has been running since 02:00:{began}" in said) == (began < 47)


def test_chown_gets_no_path_from_a_log_file(tmp_path: Path) -> None:
    denied = zap(30, "fatal", "failed to list data directory", dir="/usr", error="open /usr: permission denied")

    assert "chown -R ETCD_USER DATA_DIR\n" in as_text(diagnosed(leader_log(tmp_path, denied)), 500)
