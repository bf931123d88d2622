"""All nodes are killed. n1 forces a new cluster, and n2 and n3 join it. Then n1 starts with this flag again.

n2 joins slowly, and logs errors before its new ID. At the end, somebody restores all nodes.
"""

from __future__ import annotations

import gzip
import json
import re
from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from tests.diagnose.test_outages import diagnosed
from tests.diagnose.test_ways_through_the_advice import REPAIRS, answer

FOLDER = "forced-twice-then-restored"


def before_the_repair(folder: Path, *, n2_from: str = "", last_error: str = "") -> str:
    """Return the answer for the first part of the files. n2's file begins at `n2_from`, and n1 ends with this error."""
    for packed in (REPAIRS / FOLDER).iterdir():
        start = n2_from if packed.stem == "n2.log" else ""
        lines = [json.loads(it) for it in gzip.decompress(packed.read_bytes()).splitlines() if it.startswith(b"{")]
        lines = [it for it in lines if start <= it["ts"].partition("T")[2] < "11:23:40"]
        if last_error and packed.stem == "n1.log":
            lines.append({"level": "fatal", "ts": "2027-01-10T11:23:50.000000Z", "msg": last_error})
        (folder / packed.stem).write_text("".join(json.dumps(it, separators=(",", ":")) + "\n" for it in lines))
    return as_text(diagnosed(folder), 900)


@pytest.mark.parametrize("n2_from", ["", "11:23:05"])
def test_a_node_that_joins_slowly_is_no_network_fault(n2_from: str, tmp_path: Path) -> None:
    assert not re.search("could not reach|found no leader", before_the_repair(tmp_path, n2_from=n2_from))


def test_a_node_that_joins_slowly_keeps_its_name() -> None:
    assert "n2 and n3 stopped because of this" in answer(FOLDER)


def test_nodes_that_are_killed_together_get_one_finding() -> None:
    assert re.findall("Also found: (.*)crashed", answer(FOLDER)) == ["All 3 nodes "]


def test_the_steps_begin_with_the_forced_start_that_has_formed_the_old_cluster(tmp_path: Path) -> None:
    steps = '1  11:23:03  n1 starts with `--force.*"the old cluster".*\n  2  11:23:24  n1 restarts, and still has'

    assert re.search(steps, before_the_repair(tmp_path))


def test_the_headline_says_that_nobody_has_removed_the_flag(tmp_path: Path) -> None:
    headline = before_the_repair(tmp_path).partition("\n")[0]

    assert "Probably nobody removed this flag after the start at 11:23:03." in headline


def test_after_the_restore_one_step_repeats_the_writes_of_each_old_directory() -> None:
    text = answer(FOLDER)

    assert re.findall("raftlab etcd writes .*", text) == ["raftlab etcd writes OLD_DIR --not-in now.db > writes.sh"]
    assert "`writes.sh` only because the cluster is healthy, go back" in text.partition("Also found")[2]


def test_each_alternative_explains_its_placeholders(tmp_path: Path) -> None:
    first, second = re.findall(r"\n  5[ab]\. (.*?)(?=\n  \d)", before_the_repair(tmp_path), re.DOTALL)

    for note in ("NAME is the node's", "PEER_URL is the URL"):
        assert note in first
        assert note in second


def test_if_the_forced_node_has_lost_its_data_the_snapshot_comes_from_another_node(tmp_path: Path) -> None:
    text = before_the_repair(tmp_path, last_error="cannot fetch cluster info from peer urls").partition("Also found")[0]
    steps = (
        "Don't rebuild the cluster from n1: it started without data",
        "Stop the clients. Wait until one of the other nodes is the leader. Save one snapshot of this node",
        "stop all nodes, and keep their data. Restore each node from this snapshot. Don't leave n1 out",
        "snapshot restore FILE",
        "> keys.sh",
        "> writes.sh",
    )

    assert re.search(".*".join(steps), text, re.DOTALL)
    assert text.count("snapshot restore") == 1
    assert "member remove" not in text


def test_the_crash_of_all_nodes_does_not_hide_the_later_wait_for_the_second_voter() -> None:
    kinds = {it.kind for it in diagnosed(REPAIRS.parent / "rebuilds" / "added-after-force").findings}

    assert kinds >= {"all-ended", "new-voter-missing"}


def test_a_node_that_joins_a_restored_cluster_has_not_lost_its_data() -> None:
    assert not re.search("without its data|could not reach", answer("others-join-the-restored"))
