"""Rules that depend on time: what a node does one microsecond before a limit, at the limit, and after it."""

from __future__ import annotations

import pytest

from raftlab.core.events import CatchUpEnded, EntriesAppended, LeadConfirmed
from raftlab.core.messages import AppendEntriesReply, ReadIndex, RequestVote, RequestVoteReply
from raftlab.core.model import FOLLOWER, Cluster, Parameters
from raftlab.core.scenario import Scenario
from raftlab.engine import Rules
from raftlab.engine.leadership import wait_before_vote_us
from tests.engine.arena import Arena, append

TIMEOUT_US = Parameters().election_timeout_min_us
AROUND = pytest.mark.parametrize("late_us", [-1, 0, 1])


def arena(**parameters: object) -> Arena:
    """n1 leads, and nothing is on its way."""
    found = Arena(Rules(), parameters=Parameters(**parameters))
    found.leader()
    found.sent.clear()
    return found


@AROUND
def test_a_leader_steps_down_when_the_last_answer_is_older_than_a_timeout(late_us: int) -> None:
    it = arena(check_quorum=True)
    it.now_us = 1_000
    it.receive("n1", "n2", AppendEntriesReply(1, True, clock_us=500))
    it.now_us = 1_000 + TIMEOUT_US + late_us

    it.timeout("n1", "quorum")

    assert (it["n1"].role is FOLLOWER) is (late_us > 0)


@AROUND
def test_a_voter_keeps_to_its_leader_for_less_than_a_timeout(late_us: int) -> None:
    it = Arena(Rules(), parameters=Parameters(vote_heeds_leader=True))
    it.now_us = 1_000
    it.receive("n2", "n1", append(1, (0, 0), []))
    it.now_us = 1_000 + TIMEOUT_US + late_us

    answers = it.receive("n2", "n3", RequestVote(2, 0, 0))

    assert [sent.message for sent in answers] == ([RequestVoteReply(2, True)] if late_us >= 0 else [])


@AROUND
def test_a_follower_asks_again_after_a_whole_timeout(late_us: int) -> None:
    it = Arena(Rules())
    it.receive("n2", "n1", append(1, (0, 0), []))
    it.now_us = 1_000
    it.read("n2")
    it.now_us = 1_000 + TIMEOUT_US + late_us

    sent = it.receive("n2", "n1", append(1, (0, 0), []))

    assert any(isinstance(each.message, ReadIndex) for each in sent) is (late_us >= 0)


@AROUND
def test_a_new_node_is_ready_after_a_round_that_is_shorter_than_a_timeout(late_us: int) -> None:
    it = arena(membership="single", catch_up_rounds=1)
    it.propose("n1")
    it.acknowledge("n1", "n2")
    it.change("n1", "n1", "n2", "n3", "n4")
    it.acknowledge("n1", "n2")
    it.now_us = TIMEOUT_US + late_us

    it.acknowledge("n1", "n4")

    assert [ended.outcome for ended in it.happened(CatchUpEnded)] == ["done" if late_us < 0 else "slow"]


@AROUND
def test_a_lease_of_etcd_ends_when_its_time_is_over(late_us: int) -> None:
    it = arena()
    it.propose("n1", "lease grant L1 2s")
    it.acknowledge("n1", "n2")
    it.now_us = 2_000_000 + late_us

    it.timeout("n1", "lease")

    assert len(it.happened(EntriesAppended, node="n1")) == (late_us >= 0)


@AROUND
def test_only_the_answer_to_a_later_message_confirms_the_leader_again(late_us: int) -> None:
    it = arena(read_mode="lease")
    it.now_us = 1_000
    it.receive("n1", "n2", AppendEntriesReply(1, True, clock_us=500))

    it.receive("n1", "n2", AppendEntriesReply(1, True, clock_us=500 + late_us))

    assert len(it.happened(LeadConfirmed, peer="n2")) == (2 if late_us > 0 else 1)


def test_with_read_leases_a_heartbeat_after_a_restart_begins_a_new_wait() -> None:
    cluster = Cluster.empty()
    Scenario(parameters=Parameters(read_mode="lease")).created().evolve(cluster)
    node = cluster.nodes["n1"]
    node.started_us, node.heard_us = 1000, 5000

    assert wait_before_vote_us(cluster, node, 5000) == cluster.parameters.election_timeout_min_us
