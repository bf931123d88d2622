"""Describe the events about terms, roles and votes."""

from __future__ import annotations

import re
from typing import Final

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.language import shown, tr
from raftlab.view.clauses import (
    by_term,
    with_detail,
)
from raftlab.view.describe.phrases import Words, short

_NEW_TERMS: Final = {
    "take_over": tr("{node} is now in term {term}, because the leader asked it to start an election"),
    "vote_once": tr("{node} is in term {term} and does not remember if it has voted"),
}


def _term(event: e.TermAdvanced) -> str:
    if event.rule == "adopt_term":
        return tr("{node} adopts term {term} from another node", node=event.node, term=event.term)
    return _NEW_TERMS.get(event.rule or "", tr("{node} is now in term {term}")).format(node=event.node, term=event.term)


def _follower(event: e.BecameFollower) -> str:
    if event.leader and event.leader is not UNKNOWN:
        fact = by_term(
            event.term,
            tr("{node} becomes a follower of {leader} in term {term}"),
            tr("{node} becomes a follower of {leader}"),
            node=event.node,
            leader=event.leader,
        )
    else:
        fact = by_term(
            event.term, tr("{node} becomes a follower in term {term}"), tr("{node} becomes a follower"), node=event.node
        )
    reason = _STEPS_DOWN.get(event.rule or "") or shown(event.reason)
    if found := _HIGHER.fullmatch(event.reason):
        reason = tr("{sender} sent {message} with a higher term", sender=found[2], message=found[1])
    elif found := _ADOPTED.fullmatch(event.reason):
        reason = tr("it got this higher term from {sender}", sender=found[1])
    return with_detail(fact, reason)


_HIGHER: Final = re.compile(r"(\w+) of a higher term from (\S+)")
"""This pattern matches a reason to step down, as the etcd importer writes it."""
_ADOPTED: Final = re.compile(r"(\S+) is in term \d+")
"""This pattern matches a reason to step down, as raftlab's engine writes it."""
_STEPS_DOWN: Final = {
    "check_quorum": tr("too few voters have answered it during the last election timeout"),
    "leave_cluster": tr("it is no longer a voter"),
    "count_vote": tr("a majority refused to vote for it"),
}
"""For each rule, this table says why a leader or a candidate becomes a follower."""


def _candidate(event: e.BecameCandidate) -> str:
    if event.rule == "take_over":
        return tr(
            "{node} starts an election in term {term}, because the leader asked it to", node=event.node, term=event.term
        )
    return by_term(
        event.term, tr("{node} starts an election in term {term}"), tr("{node} starts an election"), node=event.node
    )


def _learned(event: e.LeaderLearned) -> str:
    if event.leader is UNKNOWN:
        return tr("{node} hears from a leader", node=event.node)
    if event.leader is None:
        return tr("{node} knows no leader now", node=event.node)
    return by_term(
        event.term,
        tr("{node} follows {leader}, the leader of term {term}"),
        tr("{node} follows {leader}, the leader"),
        node=event.node,
        leader=event.leader,
    )


def _granted(event: e.VoteGranted) -> str:
    node, candidate = event.node, event.candidate
    if event.pre and node == candidate:
        return tr("{node} would vote for itself in an election", node=node)
    if event.pre:
        return tr("{node} would vote for {candidate} in an election", node=node, candidate=candidate)
    if node == candidate:
        return by_term(
            event.term, tr("{node} votes for itself in term {term}"), tr("{node} votes for itself"), node=node
        )
    return by_term(
        event.term,
        tr("{node} votes for {candidate} in term {term}"),
        tr("{node} votes for {candidate}"),
        node=node,
        candidate=candidate,
    )


_REFUSALS: Final = {
    "voted": tr("it has already voted in this term"),
    "log": tr("according to the request, the log of {candidate} is behind the log of {node}"),
    "term": tr("the request has an old term"),
    "lease": tr("it sees no need for a new leader yet"),
    "learner": tr("it believes that it is a learner"),
}
"""Each text must be true in every run. For example, the reason "lease" also occurs when a node knows no leader."""


def _refused(event: e.VoteRefused) -> str:
    if event.pre:
        fact = tr("{node} would not vote for {candidate} in an election", node=event.node, candidate=event.candidate)
    elif event.reason == "lease":
        fact = tr("{node} ignores a vote request from {candidate}", node=event.node, candidate=event.candidate)
    else:
        fact = by_term(
            event.term,
            tr("{node} refuses a vote request from {candidate} for term {term}"),
            tr("{node} refuses a vote request from {candidate}"),
            node=event.node,
            candidate=event.candidate,
        )
    if event.restarted:
        return with_detail(fact, tr("it has just restarted, and it can't know if a leader still has a read lease"))
    return with_detail(fact, _REFUSALS.get(event.reason, "").format(node=event.node, candidate=event.candidate))


def _counted(event: e.VoteCounted) -> str:
    if event.pre and event.granted and event.voter == event.node:
        return tr("{node} says yes to its own PreVote and counts this answer", node=event.node)
    if event.pre and event.granted:
        return tr("{node} learns that {voter} would vote for {node}", node=event.node, voter=event.voter)
    if event.pre:
        return tr("{node} learns that {voter} would not vote for {node}", node=event.node, voter=event.voter)
    if not event.granted:
        return tr("{node} gets no vote from {voter}", node=event.node, voter=event.voter)
    if event.voter == event.node:
        return by_term(
            event.term,
            tr("{node} counts its own vote in term {term}"),
            tr("{node} counts its own vote"),
            node=event.node,
        )
    return by_term(
        event.term,
        tr("{node} counts the vote of {voter} in term {term}"),
        tr("{node} counts the vote of {voter}"),
        node=event.node,
        voter=event.voter,
    )


def _transfer(event: e.TransferStarted) -> str:
    if event.target is None:
        return tr("{node} gives up the leadership transfer and accepts new commands again", node=event.node)
    return tr("{node} starts to transfer its leadership to {target}", node=event.node, target=event.target)


WORDS: Words = {
    e.TermAdvanced: _term, e.BecameFollower: _follower, e.BecameCandidate: _candidate, e.LeaderLearned: _learned,
    e.VoteGranted: _granted, e.VoteRefused: _refused, e.VoteCounted: _counted, e.TransferStarted: _transfer,
}  # fmt: skip
WORDS |= (
    short(
        e.BecamePreCandidate,
        lambda event: tr("{node} checks if it could win an election (PreVote)", node=event.node),
    ),
    short(
        e.BecameLeader,
        lambda event: by_term(
            event.term, tr("{node} becomes the leader of term {term}"), tr("{node} becomes the leader"), node=event.node
        ),
    ),
)
