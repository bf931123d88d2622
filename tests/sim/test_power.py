"""The campaigns' power: rules that are hard to miss by chance are caught, each at a seed that is known to do so."""

from __future__ import annotations

import pytest

from raftlab.core.messages import PreVote, RequestVote
from raftlab.engine import Rules, Step, election, leadership
from raftlab.sim.campaign import NO_LEADER, play
from raftlab.sim.chaos import campaign, subject
from raftlab.sim.random_campaign import RandomCampaign
from raftlab.sim.subjects import Disks, FigureEight, Leases, Leaving, Members, Reads, Snapshots


@pytest.mark.sample
@pytest.mark.parametrize(
    ("variant", "seed", "problem", "drawn"),
    [
        ("change-before-own-commit", 31, "Leader Completeness", Members),
        ("change-while-pending", 160, "Leader Completeness", Members),
        ("config-from-commit", 22, "Leader Completeness", Members),
        ("several-at-once", 124, "Leader Completeness", Members),
        ("read-at-once", 2, "Linearizable Read", Reads),
        ("lease-without-drift", 2, "Linearizable Read", Reads),
        ("vote-before-fsync", 137, "Vote Once", Disks),
        ("forget-vote-at-restart", 209, "Vote Once", Disks),
        ("start-from-torn-disk", 154, "Leader Completeness", Disks),
        ("commit-old-term-by-counting", 5, "Own Term", FigureEight),
        ("append-compacted-again", 44, "Log Matching", Snapshots),
    ],
)
def test_a_subject_catches_what_it_is_about(variant: str, seed: int, problem: str, drawn: type[RandomCampaign]) -> None:
    what = campaign(seed)

    assert subject(seed) is drawn
    assert any(text.startswith(problem) for text in play(what, rules=Rules((variant,))).problems)
    assert play(what).problems == (), "the true rules are safe and live there"


def forget_the_leader_of_an_older_term(step: Step, candidate: str, request: RequestVote | PreVote) -> bool:
    """Wrong, as it once was: a node that has seen a higher term knows no leader, so it keeps to none."""
    node, shortest_us = step.node, step.cluster.parameters.election_timeout_min_us
    started_lately = node.started_us is not None and step.now_us - node.started_us < shortest_us
    knows = node.leader is not None or started_lately
    return knows and leadership.keep_to_leader(step, candidate, request)


@pytest.mark.parametrize("seed", [36, 174, 183])
def test_leases_catch_a_node_that_forgets_its_promise(seed: int) -> None:
    rules = Rules(("forgets",), {"forgets": {"keep_to_leader": forget_the_leader_of_an_older_term}})
    what = campaign(seed)

    assert subject(seed) is Leases
    assert any(text.startswith("Linearizable Read") for text in play(what, rules=rules).problems)
    assert play(what).problems == ()


def forget_the_vote_in_a_snapshot(step: Step) -> bool:
    """Wrong, as it once was: a learner whose snapshot has its configuration never starts an election."""
    node = step.node
    forgot = node.snapshot is not None and node.name in node.snapshot.config.learners
    return election.can_start_election(step) and not (forgot and node.name in node.config.learners)


@pytest.mark.parametrize("seed", [50, 54, 232])
def test_leaving_catches_a_learner_whose_log_blocks_every_election(seed: int) -> None:
    rules = Rules(("forgets",), {"forgets": {"can_start_election": forget_the_vote_in_a_snapshot}})
    what = campaign(seed)

    assert subject(seed) is Leaving
    assert any(text.startswith(NO_LEADER) for text in play(what, rules=rules).problems)
    assert play(what).problems == ()


def test_every_subject_is_drawn_and_half_of_all_are_general() -> None:
    drawn = [subject(seed) for seed in range(1000)]

    assert set(drawn) == {RandomCampaign, Members, Leases, Leaving, Reads, Disks, FigureEight, Snapshots}
    assert 450 < drawn.count(RandomCampaign) < 550
