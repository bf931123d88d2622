"""Logs of dragonboat: its own logger's lines and zap's JSON, what each form tells, and what stays unknown."""

from __future__ import annotations

import json
import re
from typing import TYPE_CHECKING

import pytest

from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER, UNKNOWN
from raftlab.importers import detect
from tests.importers.corpus import text_of
from tests.importers.looking import accounted, broken, import_of, state_of

if TYPE_CHECKING:
    from pathlib import Path


def says(
    second: float, replica: int, term: int, text: str, *, last: int = 7, last_term: int = 2, commit: int = 6
) -> str:
    where = f"[f:1,l:{last},t:{last_term},c:{commit},a:{commit}] [00040:{replica:05}] t{term}"
    return f"2023-05-04 10:00:{second:09.6f} I | raft: {where} {text}\n"


ONE = text_of("dragonboat-1.log")
# This node's clock is behind: it votes, by its stamps, before anybody has asked.
TWO = text_of("dragonboat-2.log", 0, 5)
THREE = text_of("dragonboat-2.log", 5)


def as_zap(text: str) -> str:
    """The same lines in the JSON of zap's logger."""
    found = re.finditer(r"(\S+) (\S+) I \| \w+: (.*)\n", text)
    return "".join(
        json.dumps({"level": "info", "logtime": f"{d}T{t}Z", "msg": msg}) + "\n"
        for d, t, msg in map(re.Match.groups, found)
    )


@pytest.mark.parametrize("form", ["own", "zap"])
def test_an_election_in_both_forms(form: str, tmp_path: Path) -> None:
    texts = [text if form == "own" else as_zap(text) for text in (ONE, TWO, THREE)]

    imported = import_of(tmp_path, *texts)

    assert detect(tmp_path / "0.log") == "dragonboat"
    nodes = state_of(imported).nodes
    assert {name: (it.role, it.current_term, it.voted_for, it.leader) for name, it in nodes.items()} == {
        "n00001": (LEADER, 3, "n00001", "n00001"),
        "n00002": (FOLLOWER, 3, "n00001", UNKNOWN),
        "n00003": (FOLLOWER, 3, None, "n00001"),
    }
    one = nodes["n00001"]
    assert (one.log.last_index, one.log.last_term, one.commit_index, one.last_applied) == (8, 3, 8, UNKNOWN)
    assert one.votes == {"n00001": True, "n00002": True, "n00003": False}
    assert broken(imported) == []
    assert accounted(imported)
    assert imported.files[0].skipped == {"not about raft": 1, "repeats what other lines say": 1}
    assert imported.knows == ("roles", "terms", "votes")


def test_a_second_start_is_a_restart_that_keeps_the_vote(tmp_path: Path) -> None:
    start = "2023-05-04 10:00:09.000001 I | raft: [00040:00001] raft log rate limit enabled: false, 0\n"

    imported = import_of(tmp_path, ONE + start + says(9.1, 1, 3, "became follower", last=8, last_term=3, commit=7))

    assert "NodeRestarted" in [type(event).__name__ for event in imported.events]
    node = state_of(imported).nodes["n00001"]
    assert (node.role, node.current_term, node.voted_for, node.commit_index) == (FOLLOWER, 3, "n00001", 7)


def test_a_stamp_before_that_of_the_line_above_changes_no_order(tmp_path: Path) -> None:
    text = says(5, 1, 3, "became candidate") + says(4, 1, 3, "became leader") + says(6, 1, 3, "has lost quorum")
    other = says(4.5, 2, 3, "became follower")

    imported = import_of(tmp_path, text, other)

    assert [event.node for event in imported.events[1:3]] == ["n00002", "n00002"]
    leading = next(it for it in imported.events if type(it).__name__ == "BecameLeader")
    assert leading.at_us == next(it.at_us for it in imported.events if type(it).__name__ == "BecameCandidate")


def test_a_leader_that_made_it_follow_once_is_not_taken_for_the_next(tmp_path: Path) -> None:
    text = says(1, 1, 2, "received Heartbeat with higher term (4) from n00003") + says(1, 1, 4, "became follower")
    text += says(2, 1, 5, "became candidate") + says(3, 1, 5, "became follower")

    imported = import_of(tmp_path, text)

    assert state_of(imported).nodes["n00001"].leader is UNKNOWN
    last = [it for it in imported.events if type(it).__name__ == "BecameFollower"][-1]
    assert last.reason == ""  # type: ignore[attr-defined]


def test_a_line_without_a_time_has_the_time_of_the_line_above(tmp_path: Path) -> None:
    imported = import_of(tmp_path, ONE + says(9, 1, 3, "has lost quorum")[26:])

    assert (imported.events[-1].text, imported.events[-1].at_us % 60_000_000) == ("has lost quorum", 1_800_000)


def test_two_leaders_of_one_term_are_noticed(tmp_path: Path) -> None:
    twin = says(1.7, 2, 3, "became candidate") + says(1.8, 2, 3, "became leader")

    assert "Election Safety" in broken(import_of(tmp_path, ONE, twin))


def test_a_candidate_stays_one_until_it_says_more(tmp_path: Path) -> None:
    node = state_of(import_of(tmp_path, says(1, 1, 6, "became candidate at term 6"))).nodes["n00001"]

    assert (node.role, node.current_term, node.voted_for, node.leader) == (CANDIDATE, 6, "n00001", None)
