"""Broken variants that lose no data, but stop the cluster's progress.

Some of the correct rules are active only if a parameter such as `pre-vote` or `check-quorum` is on. The scenario for
such a variant turns the parameter on, and the variant then breaks the rule.
"""

from __future__ import annotations

from raftlab.core.events import VoteRefused
from raftlab.core.messages import PreVote, RequestVote, RequestVoteReply
from raftlab.engine import election
from raftlab.engine.rules import Variants
from raftlab.engine.step import Step


def same_timeout(step: Step) -> None:
    """Wrong: all nodes wait for the shortest timeout. So they start their elections at the same moment."""
    shortest = step.cluster.parameters.election_timeout_min_us
    step.set_timer("election", shortest, "randomize_timeout", drawn=True)


def tenth_of_a_timeout(step: Step) -> None:
    """Wrong: the election timeouts are ten times too short, so they can run out before the votes arrive."""
    node, parameters = step.node, step.cluster.parameters
    low, high = parameters.election_timeout_min_us // 10, parameters.election_timeout_max_us // 10
    after_us = step.chance.between(low, high, "election timeout", node.name, node.timeouts_drawn)  # not translated
    step.set_timer("election", after_us, "randomize_timeout", drawn=True)


def start_without_asking(step: Step) -> None:
    """Wrong: after a timeout, a node raises its term at once, even if all others still hear from the leader."""
    if step.rules.can_start_election(step):
        step.rules.start_election(step)


def lead_without_majority(step: Step) -> None:
    """Wrong: a leader still leads when no majority answers it."""
    step.set_timer("quorum", step.cluster.parameters.election_timeout_min_us, "check_quorum")


def listen_to_anybody(step: Step, candidate: str, request: RequestVote | PreVote) -> bool:
    """Wrong: a node moves to a candidate's higher term, although it still hears from its leader."""
    return False


def refuse_as_learner(step: Step, candidate: str, request: RequestVote) -> None:
    """Wrong: a node refuses to vote if its own log doesn't list it as a voter. But that log might be out of date."""
    node = step.node
    if election.is_voter(node.config, node.name):
        election.grant_vote(step, candidate, request)
        return
    step.emit(VoteRefused(*step.stamp, "grant_vote", candidate, "learner", node.current_term))
    step.send_when_saved(candidate, RequestVoteReply(node.current_term, granted=False), "grant_vote")


LIVENESS: Variants = {
    "same-timeout": {"randomize_timeout": same_timeout},
    "timeout-below-round-trip": {"randomize_timeout": tenth_of_a_timeout},
    "no-pre-vote": {"time_out": start_without_asking},
    "no-check-quorum": {"check_quorum": lead_without_majority},
    "listen-to-anybody": {"keep_to_leader": listen_to_anybody},
    "learner-refuses-vote": {"grant_vote": refuse_as_learner},
}
