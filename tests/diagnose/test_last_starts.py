"""Log files that begin at each node's last start, as `kubectl logs` gives them."""

from __future__ import annotations

import gzip
import re
from pathlib import Path

import pytest

from raftlab.core.errors import SeveralClustersError
from raftlab.diagnose import as_text
from tests.diagnose.test_outages import OUTAGES, diagnosed

DATA = OUTAGES.parent
SETS = "outages", "rebuilds", "restarts", "endings", "member-changes", "during-repairs"
FOLDERS = sorted(it for name in SETS for it in (DATA / name).iterdir() if any(it.glob("*.log*")))
FIRST_LINES = rb'etcd Version: |"Running: "', rb"starting an etcd server|: name = "
WRONG_WORD = r"member (remove|update|promote) (?!([0-9a-f]{12,16}|ID|NEW_ID)\b)|member add [0-9a-f]{12}"
CONDITION = "(has|have|needs) a (leader|majority)|healthy majority|all other nodes are running"
END_AS_TWO_CLUSTERS = (
    "emptyrepair-35", "removed-nodes-form-cluster", "added-again-then-alone", "alone-after-a-restart", "learner-alone",
    "quiet-old-cluster", "alone-then-removed", "alone-then-restored", "removed-alone-then-crash", "restored-in-turn",
    "removed-leader-alone", "removed-twice-alone", "restored-then-others-killed", "restored-then-others-stop",
    "learner-restored-alone", "alone-then-adds-a-voter", "alone-with-full-database", "restored-beside-silent-nodes",
    "restored-then-old-leader-stops", "each-restored-then-one-stops", "restored-then-learner-joins",
    "restored-with-a-learner", "retired-node-and-added-voter", "retired-nodes-and-full-database",
    "added-voter-starts-late", "alone-with-removed-alarm", "each-restored-then-one-joins", "restored-at-a-new-address",
    "alone-after-the-others-died", "joiner-leads-the-old-cluster", "own-cluster-of-three", "own-cluster-of-three-fails",
    "restored-again-alone", "one-down-in-each-cluster", "restored-killed-old-stopped", "restored-then-power-loss",
    "rotated-beside-own-cluster", "last-node-wiped",
)  # fmt: skip
"""Only the earlier lines show that the nodes of these outages belong together."""


def cut(outage: Path, folder: Path) -> Path:
    """Write each log file into the folder, from its last start on."""
    for file in outage.glob("*.log*"):
        lines = (gzip.decompress(file.read_bytes()) if file.suffix == ".gz" else file.read_bytes()).splitlines(
            keepends=True
        )
        starts = ([at for at, line in enumerate(lines) if re.search(it, line)] for it in FIRST_LINES)
        (folder / file.name.removesuffix(".gz")).write_bytes(b"".join(lines[next(filter(None, starts), [0])[-1] :]))
    return folder


@pytest.mark.soak
@pytest.mark.parametrize("outage", [*FOLDERS, DATA / "port-and-database"], ids=lambda it: it.name)
def test_each_membership_change_has_an_id_and_waits_for_a_majority(outage: Path, tmp_path: Path) -> None:
    answers = [diagnosed(outage)]
    if outage.name in END_AS_TWO_CLUSTERS:
        with pytest.raises(SeveralClustersError):
            diagnosed(cut(outage, tmp_path))
    else:
        answers.append(diagnosed(cut(outage, tmp_path)))
    has_stopped = any(it.cannot_write or it.lacks_leader for it in answers)

    for finding in (it for answer in answers for it in answer.findings):
        for action in finding.do_first:
            assert not re.search(WRONG_WORD, action.command)
            if has_stopped and re.search("member (add|remove|update|promote)", action.command):
                # No step moves data after an update. So its condition can be in the reason.
                assert re.search(CONDITION, action.text + (action.reason if "update" in action.command else ""))


@pytest.mark.parametrize(
    ("outage", "right", "wrong"),
    [
        ("rebuilds/last-start-one", "member remove a445080e9e5da194.*member add n3", "a44508 "),
        ("rebuilds/last-start-two", "Rebuild the cluster: without n1 and n2", "member remove|514324"),
        ("rebuilds/no-snapshots", "rebuild the cluster", "Remove n1"),
        ("outages/portandwal-34", "majority again.*member remove ID", "Remove n3"),
    ],
)
def test_a_node_that_logs_no_id_gets_a_repair_that_works(outage: str, right: str, wrong: str, tmp_path: Path) -> None:
    text = as_text(diagnosed(cut(DATA / outage, tmp_path)), 5000)

    assert re.search(right, text, re.DOTALL)
    assert not re.search(wrong, text)
