"""A node that misses packets isn't paused, and a timeout alone doesn't prove a wrong address."""

from __future__ import annotations

import gzip
from pathlib import Path

import pytest

from raftlab.diagnose.answer import history_of
from raftlab.diagnose.case import Case
from raftlab.diagnose.cases.detection import detected
from raftlab.session.opening import open_traces
from tests.diagnose.test_outages import OUTAGES


def cases_in(name: str, folder: Path, old: str = "", new: str = "") -> dict[str, Case]:
    """Return the cases of an outage by their kind, after replacing a text in its log files."""
    for file in (OUTAGES.parent / "during-repairs" / name).iterdir():
        (folder / file.stem).write_text(gzip.decompress(file.read_bytes()).decode().replace(old, new))
    opened = open_traces([str(it) for it in sorted(folder.iterdir())])
    return {it.kind: it for it in detected(history_of(opened.timeline, opened.broken))}


def test_a_node_that_loses_its_leader_again_has_not_returned(tmp_path: Path) -> None:
    assert not cases_in("large-packets-lost", tmp_path)["one-way-network"].is_back


def test_a_paused_node_can_ask_for_votes_if_its_leader_has_stepped_down(tmp_path: Path) -> None:
    start = '{"level":"warn","ts":"2027-01-10T06:31:58.08'
    message = "1d7c4c80c9530b40 stepped down to follower since quorum is not active"
    step_down = f'{start}0000Z","logger":"raft","caller":"etcdserver/zap_raft.go:85","msg":"{message}"}}\n'

    assert "paused-follower" in cases_in("large-packets-lost", tmp_path, start, step_down + start)


@pytest.mark.parametrize(("host", "is_wrong"), [("10.9.0.33", True), ("0.0.0.0", False), ("[::]", False)])
def test_a_node_that_listens_everywhere_still_has_its_old_address(host: str, is_wrong: bool, tmp_path: Path) -> None:
    cases = cases_in("new-ip-34", tmp_path, "for peers on 10.9.0.33", f"for peers on {host}")

    assert ("not-listening" in cases) == is_wrong
