"""Describe the events about terms, roles and votes."""

from __future__ import annotations

import re
from typing import Final

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.language import tr
from raftlab.view.clauses import by_term, followed_by
from raftlab.view.describe.phrases import Words, recorded_reason

_NEW_TERMS: Final = {
    "take_over": tr("{node} is now in term {term}, because the leader asked {node} to start an election"),
    "vote_once": tr("{node} is in term {term} and does not remember whether it has voted"),
}


def _term(event: e.TermAdvanced) -> str:
    if event.rule == "adopt_term":
        return tr(
            "{node} learns about term {term} from another node and moves to this term", node=event.node, term=event.term
        )
    return _NEW_TERMS.get(event.rule or "", tr("{node} is now in term {term}")).format(node=event.node, term=event.term)


def _follower(event: e.BecameFollower) -> str:
    leader = None if event.leader is UNKNOWN else event.leader
    values = {"node": event.node, "leader": leader}
    if event.term is not UNKNOWN and event.term is not None:
        for pattern, without_leader, with_leader in _REASONS:
            if (found := pattern.fullmatch(event.reason)) and (words := with_leader if leader else without_leader):
                return words.format(term=event.term, **values, **found.groupdict())
        if not leader and event.rule in _STEPS_DOWN:
            return _STEPS_DOWN[event.rule].format(term=event.term, **values)
    if leader:
        known, unknown = (
            tr("{node} becomes a follower of {leader} in term {term}"),
            tr("{node} becomes a follower of {leader}"),
        )
    else:
        known, unknown = tr("{node} becomes a follower in term {term}"), tr("{node} becomes a follower")
    return followed_by(by_term(event.term, known, unknown, **values), recorded_reason(event.reason))


_GOT_TERM: Final = (
    tr("{node} becomes a follower in term {term}: it got this higher term from {sender}"),
    tr("{node} becomes a follower of {leader} in term {term}: it got this higher term from {sender}"),
)
_REASONS: Final = (
    (
        re.compile(r"(?P<message>(?!Msg)\w+) of a higher term from (?P<sender>\S+)"),
        tr("{node} becomes a follower in term {term}: {sender} sent {message} with a higher term"),
        tr("{node} becomes a follower of {leader} in term {term}: {sender} sent {message} with a higher term"),
    ),
    (
        re.compile(r"Msg\w+ of a higher term from (?P<sender>\S+)"),  # Hide etcd's own names of messages.
        *_GOT_TERM,
    ),
    (re.compile(r"(?P<sender>\S+) is in term \d+"), *_GOT_TERM),
    (
        re.compile(r"\S+ leads term \d+"),
        "",
        tr("{node} becomes a follower of {leader} in term {term}: {node} got a message from leader {leader}"),
    ),
)
"""Each row has a pattern for the event's `reason`, a sentence that names no leader, and one that names the leader."""
_STEPS_DOWN: Final = {
    "check_quorum": tr("{node} becomes a follower in term {term}: no majority has answered in time"),
    "leave_cluster": tr("{node} becomes a follower in term {term}: it is no longer a voter"),
    "count_vote": tr(
        "{node} becomes a follower in term {term}. Too many voters said no, so {node} can't get a majority"
    ),
}
"""For each rule, this table says why a leader or a candidate becomes a follower."""


def _candidate(event: e.BecameCandidate) -> str:
    if event.rule == "take_over":
        return tr(
            "{node} starts an election in term {term}, because the leader asked for this election",
            node=event.node,
            term=event.term,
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
        return tr("{node} counts its own yes in its PreVote round", node=node)
    if event.pre:
        return tr("{node} would vote for {candidate} if an election began (PreVote)", node=node, candidate=candidate)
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


_PRE_VOTE_REFUSALS: Final = {
    "voted": tr(
        "{node} would not vote for {candidate} if an election began (PreVote): {node} has already voted in this term"
    ),
    "log": tr(
        "{node} would not vote for {candidate}: according to the request, {candidate}'s log is behind {node}'s log"
    ),
    "term": tr(
        "{node} would not vote for {candidate} if an election began (PreVote): {candidate}'s request has an old term"
    ),
    "learner": tr(
        "{node} believes that it is a learner, so it would not vote for {candidate} if an election began (PreVote)"
    ),
    "lease": tr(
        "{node} would not vote for {candidate} if an election began (PreVote): {node} sees no need for a new leader yet"
    ),
    "restarted": tr(
        "{node} would not vote for {candidate} if an election began (PreVote). "
        "{node} has just restarted, so it can't know whether a leader still has a read lease"
    ),
}
"""Each text must be true in every run. For example, the reason "lease" also occurs when a node knows no leader."""
_IGNORED: Final = {
    "lease": tr("{node} does not vote for {candidate}: {node} sees no need for a new leader yet"),
    "restarted": tr(
        "{node} ignores a vote request from {candidate}. "
        "{node} has just restarted, so it can't know whether a leader still has a read lease"
    ),
}
_REFUSALS: Final = {
    "voted": (
        tr("{node} refuses a vote request from {candidate} for term {term}: {node} has already voted in this term"),
        tr("{node} refuses a vote request from {candidate}: {node} has already voted in this term"),
    ),
    "log": (
        tr(
            "{node} refuses a vote request from {candidate} for term {term}. "
            "According to the request, {candidate}'s log is behind {node}'s log"
        ),
        tr(
            "{node} refuses a vote request from {candidate}. "
            "According to the request, {candidate}'s log is behind {node}'s log"
        ),
    ),
    "term": (
        tr("{node} refuses a vote request from {candidate} for term {term}: the request has an old term"),
        tr("{node} refuses a vote request from {candidate}: the request has an old term"),
    ),
    "learner": (
        tr("{node} believes that it is a learner, so it refuses a vote request from {candidate} for term {term}"),
        tr("{node} believes that it is a learner, so it refuses a vote request from {candidate}"),
    ),
}
"""Each reason has two sentences. The second one is used if the term is unknown."""


def _refused(event: e.VoteRefused) -> str:
    reason = "restarted" if event.restarted else event.reason
    if event.pre:
        words = _PRE_VOTE_REFUSALS.get(reason) or tr(
            "{node} would not vote for {candidate} if an election began (PreVote)"
        )
        return words.format(node=event.node, candidate=event.candidate)
    if reason in _IGNORED:
        return _IGNORED[reason].format(node=event.node, candidate=event.candidate)
    known, unknown = _REFUSALS.get(reason) or (
        tr("{node} refuses a vote request from {candidate} for term {term}"),
        tr("{node} refuses a vote request from {candidate}"),
    )
    return by_term(event.term, known, unknown, node=event.node, candidate=event.candidate)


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
    if event.is_assumed:
        return tr("raftlab assumes that the vote of {voter} reaches {node}", node=event.node, voter=event.voter)
    return by_term(
        event.term,
        tr("{node} counts the vote of {voter} in term {term}"),
        tr("{node} counts the vote of {voter}"),
        node=event.node,
        voter=event.voter,
    )


def _transfer(event: e.TransferStarted) -> str:
    if event.target is None:
        return tr("{node} cancels the leadership transfer and accepts new commands again", node=event.node)
    return tr("{node} starts to transfer its leadership to {target}", node=event.node, target=event.target)


WORDS: Words = {
    e.TermAdvanced: _term,
    e.BecameFollower: _follower,
    e.BecameCandidate: _candidate,
    e.LeaderLearned: _learned,
    e.VoteGranted: _granted,
    e.VoteRefused: _refused,
    e.VoteCounted: _counted,
    e.TransferStarted: _transfer,
    e.BecamePreCandidate: lambda event: tr("{node} checks whether it could win an election (PreVote)", node=event.node),
    e.BecameLeader: lambda event: by_term(
        event.term, tr("{node} becomes the leader of term {term}"), tr("{node} becomes the leader"), node=event.node
    ),
}
