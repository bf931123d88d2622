"""The answer must use what the files show, and must not contradict it. All log files come from real etcd clusters."""

from __future__ import annotations

import pytest

from raftlab.diagnose import as_text
from tests.diagnose.test_outages import OUTAGES, diagnosed
from tests.diagnose.test_ways_through_the_advice import answer


@pytest.mark.parametrize(
    ("folder", "right", "wrong"),
    [
        ("typo-and-busy-port", "Perhaps 9f8413 is the ID of the node in n4.log.gz.", "the ID of n3"),
        ("typo-after-busy-port", "If another process blocks n4's start again", "If no process uses the"),
        ("two-databases-deleted", "no majority without n1 and n2.", "no majority without n1, n2 and n3"),
        ("two-databases-deleted", "If n2's data is still damaged or missing, remove n2.", "again, remove n2"),
        ("two-databases-deleted", "Then check n3. Repeat this step only for a node that", "time. Do this step for n3"),
        ("forced-then-restarted", "From 14:09:32 on, n1 was in its own", "Later, at 14:09:28"),
        ("forced-in-a-pair", "at least one other node joins n1", "other nodes join"),
        (
            "forced-twice-then-restored",
            "Stop the clients before you run the commands below. With Kubernetes, you only read the script",
            "For Kubernetes, skip this step",
        ),
        (
            "forced-while-cut-off",
            "repeat this step for each copy. Begin with the copy whose values you need most",
            "take the newest one",
        ),
        ("forced-after-silent-end", "n2 is down. The log lines of n3 end at 13:04:12", "lines of n2"),
    ],
)
def test_the_answer_agrees_with_the_files(folder: str, right: str, wrong: str) -> None:
    text = answer(folder)

    assert right in text
    assert wrong not in text


def test_the_answer_shows_both_addresses_of_a_node_that_was_added_with_a_typo() -> None:
    text = answer("typo-and-busy-port")

    assert "The cluster expects 9f8413 at `http://127.0.0.1:34319`." in text
    assert "The node in n4.log.gz tried to listen for other nodes at `127.0.0.1:34314`." in text


def test_a_voter_that_fails_to_join_is_no_reserve() -> None:
    assert "If one more node fails, nobody can write." in answer("typo-after-busy-port")


def test_a_step_for_several_nodes_gives_the_values_of_each_node() -> None:
    text = answer("two-databases-deleted")

    assert "For n3, use `1d9a4cecc5b062a1` instead of `1036aa77aca00366`, `n3` instead of `n2` and `--peer-urls" in text


def test_the_answer_says_whose_new_id_the_cluster_expects() -> None:
    assert "2f6d6a is probably the new ID of n3." in as_text(diagnosed(OUTAGES / "readd-35"), 900)


def test_the_advice_does_not_describe_log_lines_that_it_has_not_seen() -> None:
    text = as_text(diagnosed(OUTAGES / "bridge-34/n1.log.gz", OUTAGES / "bridge-34/n3.log.gz"), 900)

    assert "Turn on PreVote" in text
    assert "n2's log lines" not in text
