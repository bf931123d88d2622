"""Clusters that follow each other in one recording."""

import pytest

from raftlab.own_raft.answer import check
from tests.own_raft.lines import AGAIN, DOUBLE_VOTE, ELECTED, EMPTY, STORED, recording
from tests.own_raft.paragraphs import notes_of

RESTARTED = f"{STORED}; b boot=1"
CASES = {
    "the disks work": (recording(f"{RESTARTED}; {AGAIN}; {ELECTED}"), None),
    "two programs": (recording(STORED) + recording(ELECTED).replace("{", '{"boot":1,'), None),
    "a new node": (recording(f"{STORED}; {AGAIN}; c node=4"), None),
    "a bug in the first": (recording(f"{DOUBLE_VOTE}; b boot=1 role=follower; {AGAIN}"), "Vote Once"),
    "a bug in the second": (recording(f"{RESTARTED}; {AGAIN}; {DOUBLE_VOTE}"), "Vote Once"),
    "subtests without a restart": (recording(f"{STORED}; {AGAIN}; {ELECTED}"), None),
    "two nodes lose their disks": (recording(f"{RESTARTED}; a {EMPTY}; b {EMPTY}"), "Persistent State"),
}


@pytest.mark.parametrize(("text", "rule"), CASES.values(), ids=CASES)
def test_a_new_cluster_is_no_bug_and_hides_none(text, rule, tmp_path):
    (tmp_path / "run.jsonl").write_text(text)

    answer = check(tmp_path / "run.jsonl")

    assert (answer.first and answer.first.invariant) == rule
    assert any("2 clusters" in it for it in notes_of(answer)) == (rule != "Persistent State")
