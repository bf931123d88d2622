"""Files that show several clusters. `random_outages.py` made the folders in "random-outages" on a real etcd."""

from __future__ import annotations

import gzip
import re
from pathlib import Path

import pytest

from raftlab.diagnose import as_text
from raftlab.diagnose.answer import history_of
from raftlab.session.opening import open_traces
from tests.diagnose.random_outages import mistakes, write_last_processes
from tests.diagnose.test_outages import OUTAGES, diagnosed

RANDOM = OUTAGES.parent / "random-outages"


@pytest.mark.sample
@pytest.mark.parametrize("folder", sorted(RANDOM.iterdir()), ids=lambda it: it.name)
def test_the_answer_agrees_with_what_the_nodes_said_at_the_end(folder: Path) -> None:
    assert mistakes(folder) == []


@pytest.mark.parametrize(
    ("folder", "clusters"),
    [
        ("random-outages/quick-replacement", [["n1", "n2", "n3"]]),
        ("random-outages/alarm-then-restore", [[], ["n1", "n2", "n3"]]),
        ("random-outages/restored-then-restart", [["n1", "n2"], ["n3"]]),
        ("random-outages/forced-beside-restored", [["n3"], ["n2"], ["n1"]]),
        ("during-repairs/own-cluster-of-three", [["n1", "n2"], ["n3", "n4", "n5"]]),
        ("during-repairs/alone-then-old-data", [["n1", "n2", "n3"], ["n3+"]]),
        ("restarts/forced-node-down", [["n1", "n3"], ["n2"]]),
    ],
)
def test_each_node_ends_in_the_cluster_of_its_data(folder: str, clusters: list[list[str]]) -> None:
    history = history_of(open_traces(list(map(str, (OUTAGES.parent / folder).glob("*.gz")))).timeline)

    assert [history.clusters.nodes_in(it) for it in history.clusters.all] == clusters


@pytest.mark.parametrize(
    ("folder", "right", "wrong"),
    [
        ("alarm-then-restore", "can still have the alarm", "An alarm still seems to be on"),
        ("leader-alone-others-full", "An alarm seems to be on in the cluster of n1 and n3", "can still have"),
        ("alone-others-stop", "n1 had formed a separate cluster", "nobody could write"),
        ("only-new-cluster-stops", "can't tell whether n1 and n2 still run", "end with a shutdown"),
        ("forced-beside-restored", "n2 seems to lead a cluster", "seems to have no leader"),
    ],
)
def test_a_sentence_about_one_cluster_does_not_speak_for_the_other(folder: str, right: str, wrong: str) -> None:
    text = as_text(diagnosed(*sorted((RANDOM / folder).glob("*.gz"))), 900)

    assert right in text
    assert wrong not in text


@pytest.mark.parametrize(
    ("folder", "right", "wrong"),
    [
        ("pods-stop-in-turn", "n3 loses contact with n2, which has probably stopped", "didn't answer"),
        ("rolling-restart", "found no trouble", "could not reach"),
        ("forced-node-killed", "2 separate clusters", "lease grant"),  # Only votes link the old nodes.
        ("removal-then-two-stops", "n1 was removed", "n1 loses contact"),
    ],
)
def test_the_other_nodes_show_what_happened_before_a_pods_file(
    folder: str, right: str, wrong: str, tmp_path: Path
) -> None:
    text = as_text(diagnosed(*write_last_processes(RANDOM / folder, tmp_path)), 900)

    assert right in text
    assert wrong not in text


def test_a_timeout_before_a_pods_file_is_no_proof_of_a_stop(tmp_path: Path) -> None:
    for file in (files := write_last_processes(RANDOM / "pods-stop-in-turn", tmp_path)):
        file.write_text(
            re.sub(r"\(peer \w+ failed to find local node \w+\)", "(connection timed out)", file.read_text())
        )

    assert "probably stopped" not in as_text(diagnosed(*files), 900)


def test_the_alarm_of_a_node_without_a_known_cluster_is_not_in_every_cluster(tmp_path: Path) -> None:
    n1, *others = sorted((RANDOM / "leader-alone-others-full").glob("*.gz"))
    (tmp_path / "n1.log").write_bytes(b"".join(gzip.decompress(n1.read_bytes()).splitlines(keepends=True)[99:]))

    found = diagnosed(tmp_path / "n1.log", *others)

    assert "n2 seems to lead a cluster" in found.ending
    assert not found.cannot_write


def test_a_cluster_includes_its_voters_without_a_file() -> None:
    found = diagnosed(*sorted((RANDOM / "restored-then-restart").glob("n[23].log.gz")))

    assert "n2 seems to lead the cluster of n1 and n2." in found.ending
