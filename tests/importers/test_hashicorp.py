"""Logs of hashicorp/raft in the library's three generations of lines, bare and in what carries them."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

import pytest

from raftlab.core.events import BecameLeader, ConfigChanged, LogTruncated, VoteRefused
from raftlab.importers import detect
from tests.importers.corpus import text_of
from tests.importers.looking import broken, import_of

if TYPE_CHECKING:
    from pathlib import Path


OLD, NEW, JSON = (text_of(f"hashicorp-{form}.log") for form in ("old", "new", "json"))

RAFT = "agent.server.raft"
SHORTER = "last-index=9 last-candidate-index=4"
A = "10.0.0.1:8300"
C = "10.0.0.3:8300"
REJECTED = "rejecting vote request since"
NOBODY = "leader-address= leader-id="


SYSLOG = re.sub(r"^ +2018/04/24 (\S+) \[\w+\]", r"Apr 24 \1 prod-27 consul[17203]:", OLD, flags=re.MULTILINE)
COMPOSE = "".join(f"consul1_1   | {line}" for line in OLD.splitlines(keepends=True))


FORMS = {"old": OLD, "new": NEW, "syslog": SYSLOG, "compose": COMPOSE, "json": JSON}


@pytest.mark.parametrize("form", FORMS)
def test_every_form_tells_the_same_story(form: str, tmp_path: Path) -> None:
    imported = import_of(tmp_path, FORMS[form])

    kinds = [type(event).__name__ for event in imported.events]
    assert kinds == [
        "ClusterCreated", "NodeObserved", "ConfigChanged", "BecameFollower", "NodeObserved", "TimerFired",
        "TermAdvanced", "BecameCandidate", "VoteGranted", "VoteCounted", "VoteCounted", "BecameLeader", "SourceNoted",
        "SourceNoted",
        "BecameFollower", "NodeObserved",
    ]  # fmt: skip
    assert {event.node for event in imported.events} == {None, "s1"}
    (leader,) = [event for event in imported.events if isinstance(event, BecameLeader)]
    assert leader.term == 7
    (config,) = [event for event in imported.events if isinstance(event, ConfigChanged)]
    assert config.config.voters == ("s1", "s2", "s3")
    report = imported.files[0]
    assert report.lines == 13 == report.used + sum(report.skipped.values())
    assert detect(tmp_path / "0.log") == "hashicorp-raft"


def test_several_servers_files_and_refusals(tmp_path: Path) -> None:
    other = f"""\
2018-04-24T23:22:20.000Z [INFO]  {RAFT}: entering follower state: follower="Node at 10.0.0.2:8300 [Follower]" {NOBODY}
2018-04-24T23:22:23.500Z [WARN]  {RAFT}: {REJECTED} we have a leader: from={C} leader={A} leader-id=s1
2018-04-24T23:22:23.600Z [WARN]  {RAFT}: {REJECTED} our last index is greater: candidate={C} {SHORTER}
2018-04-24T23:22:23.700Z [WARN]  {RAFT}: clearing log suffix: from=8 to=9
"""

    imported = import_of(tmp_path, NEW, other)

    refused = [(it.node, it.candidate, it.reason) for it in imported.events if isinstance(it, VoteRefused)]
    assert refused == [("s2", "s3", "lease"), ("s2", "s3", "log")]
    cut = [(it.node, it.from_index, it.last_index) for it in imported.events if isinstance(it, LogTruncated)]
    assert cut == [("s2", 8, 9)]
    assert set(imported.nodes) == {"s1", "s2"}


def test_names_that_serf_tells(tmp_path: Path) -> None:
    told = "2018-04-24T23:22:19.000Z [INFO]  agent.server.serf.lan: serf: EventMemberJoin: alice 10.0.0.1\n"

    assert "alice" in import_of(tmp_path, told + NEW).nodes


def test_a_pre_vote_is_no_candidacy_yet(tmp_path: Path) -> None:
    head = "2024-01-01T00:00:0{}.000Z [INFO]  storage.raft: "
    text = "".join(
        head.format(second) + line + "\n"
        for second, line in enumerate(
            [
                'entering candidate state: node="Node at vault-0:8201 [Candidate]" term=3',
                "pre-vote campaign failed, waiting for election timeout: term=3 tally=1 refused=2 votesNeeded=2",
                'entering candidate state: node="Node at vault-0:8201 [Candidate]" term=3',
                "pre-vote successful, starting election: term=3 tally=2 refused=0 votesNeeded=2",
                "election won: term=3 tally=2",
                'entering leader state: leader="Node at vault-0:8201 [Leader]"',
            ]
        )
    )

    kinds = [type(event).__name__ for event in import_of(tmp_path, text).events]

    assert kinds.count("BecamePreCandidate") == 2
    assert kinds.count("BecameCandidate") == 1
    assert kinds.index("TermAdvanced") > kinds.index("SourceNoted")


def test_two_leaders_of_one_term_are_noticed(tmp_path: Path) -> None:
    twin = NEW.replace("10.0.0.1:8300 [", "10.0.0.2:8300 [").replace("from=s1", "from=s2")

    assert broken(import_of(tmp_path, NEW, twin)) == ["Election Safety"]
