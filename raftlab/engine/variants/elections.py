"""Broken variants of the rules in core.rulebook.elections."""

from __future__ import annotations

from raftlab.core.events import TermAdvanced
from raftlab.core.messages import PreVote, RequestVote, RequestVoteReply
from raftlab.core.model import CANDIDATE, LEADER
from raftlab.engine import durability, election
from raftlab.engine.rules import Variants
from raftlab.engine.step import Step

# -- Which candidate to vote for (§5.4.1) -------------------------------------------------------------------------


def compare_nothing(step: Step, request: RequestVote | PreVote) -> bool:
    """Wrong: a voter accepts a candidate without looking at the candidate's log."""
    return True


def compare_lengths(step: Step, request: RequestVote | PreVote) -> bool:
    """Wrong: a voter compares only the lengths of the logs. But a long log can still lack committed entries."""
    return request.last_log_index >= step.node.log.last_index


def compare_with_commit_index(step: Step, request: RequestVote | PreVote) -> bool:
    """Wrong: a voter checks only that the candidate's log reaches the voter's commit index. This index can be old."""
    return request.last_log_index >= step.node.commit_index


# -- One vote in each term, counted once (§5.2) -------------------------------------------------------------------


def vote_for_all(step: Step, candidate: str) -> bool:
    """Wrong: a node votes for a candidate even if it has already voted for another one in this term."""
    return True


def recover_without_vote(step: Step) -> None:
    """Wrong: after a restart the node knows its term, but not its vote. A TermAdvanced event clears the vote."""
    step.because(step.emit(TermAdvanced(*step.stamp, "vote_once", step.node.current_term)))
    durability.recover(step)


def count_answers(step: Step, voter: str, reply: RequestVoteReply) -> None:
    """Wrong: a candidate counts answers, not voters. So an answer that arrives twice counts as two votes."""
    node = step.node
    if node.role is CANDIDATE and reply.granted and voter in node.votes:
        number = len([name for name, yes in node.votes.items() if yes]) + 1
        if 2 * number > len(node.config.voters):
            step.rules.become_leader(step)
    else:
        election.count_vote(step, voter, reply)


# -- Terms (§5.1, §5.2) -------------------------------------------------------------------------------------------


def keep_term(step: Step, rule: str) -> None:
    """Wrong: a candidate starts an election without raising its term."""


def keep_role_in_higher_term(step: Step, term: int, sender: str) -> None:
    """Wrong: a leader or candidate that sees a higher term moves to that term, but keeps its role."""
    role = step.node.role
    if role is LEADER or role is CANDIDATE:
        step.because(step.emit(TermAdvanced(*step.stamp, "adopt_term", term)))
        if role is LEADER:
            step.rules.become_leader(step)  # The trace must show that the node leads the new term.
    else:
        election.adopt_term(step, term, sender)


ELECTIONS: Variants = {
    "vote-without-comparing": {"compare_logs": compare_nothing},
    "vote-by-length": {"compare_logs": compare_lengths},
    "vote-by-commit-index": {"compare_logs": compare_with_commit_index},
    "vote-twice": {"vote_once": vote_for_all},
    "forget-vote-at-restart": {"recover": recover_without_vote},
    "count-vote-twice": {"count_vote": count_answers},
    "stand-without-raising-term": {"raise_term": keep_term},
    "lead-on-in-higher-term": {"adopt_term": keep_role_in_higher_term},
}
