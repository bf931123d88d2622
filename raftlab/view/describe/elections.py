"""Terms, roles and votes in words."""

from __future__ import annotations

import re
from typing import Final

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.view.describe.phrases import Words, short
from raftlab.view.message_words import of_term

_NEW_TERMS: Final = {
    "take_over": ", because the leader asked it to start an election",
    "vote_once": " and has forgotten its vote",
}


def _term(event: e.TermAdvanced) -> str:
    if event.rule == "adopt_term":
        return f"{event.node} adopts term {event.term} from another node"
    return f"{event.node} is now in term {event.term}{_NEW_TERMS.get(event.rule or '', '')}"


def _follower(event: e.BecameFollower) -> str:
    behind = f" of {event.leader}" if event.leader and event.leader is not UNKNOWN else ""
    reason = _STEPS_DOWN.get(event.rule or "", _HIGHER.sub(r"\2 sent \1 with a higher term", event.reason))
    why = f", because {reason}" if reason and event.rule else f": {reason}" if reason else ""
    return f"{event.node} becomes a follower{behind}{of_term(event.term, 'in')}{why}"


_HIGHER: Final = re.compile(r"(\w+) of a higher term from (\S+)")
"""The reason in a log of etcd."""
_STEPS_DOWN: Final = {
    "check_quorum": "no majority has answered it for an election timeout",
    "leave_cluster": "it is no longer a voter",
    "count_vote": "a majority refused to vote for it",
}
"""Why a leader or a candidate gives up, by rule."""


def _candidate(event: e.BecameCandidate) -> str:
    told = ", because the leader asked it to" if event.rule == "take_over" else ""
    return f"{event.node} starts an election{of_term(event.term, 'in')}{told}"


def _learned(event: e.LeaderLearned) -> str:
    if event.leader is UNKNOWN:
        return f"{event.node} hears from a leader"
    if event.leader is None:
        return f"{event.node} knows no leader now"
    return f"{event.node} follows {event.leader}, the leader{of_term(event.term)}"


def _granted(event: e.VoteGranted) -> str:
    if event.pre:
        candidate = "itself" if event.node == event.candidate else event.candidate
        return f"{event.node} would vote for {candidate} in an election"
    whom = "itself" if event.node == event.candidate else event.candidate
    return f"{event.node} votes for {whom}{of_term(event.term, 'in')}"


_REFUSALS: Final = {
    "voted": "it has already voted for another node",
    "log": "the log of {} is behind",
    "term": "the request has an old term",
    "lease": "it sees no need for a new leader yet",
    "learner": "it believes that it is a learner",
}
"""These are true in every run. A node that has just restarted, for example, doesn't know if there is a leader."""


def _refused(event: e.VoteRefused) -> str:
    why = _REFUSALS.get(event.reason, "").format(event.candidate)
    does, term = ("would not", " in an election") if event.pre else ("does not", of_term(event.term, "in"))
    return f"{event.node} {does} vote for {event.candidate}{term}{f': {why}' if why else ''}"


def _counted(event: e.VoteCounted) -> str:
    if event.pre and event.granted and event.voter == event.node:
        return f"{event.node} counts its own yes (PreVote)"
    if event.pre:
        return f"{event.node} learns that {event.voter} would {'' if event.granted else 'not '}vote for {event.node}"
    if not event.granted:
        return f"{event.node} gets no vote from {event.voter}"
    counted = "its own vote" if event.voter == event.node else f"the vote of {event.voter}"
    return f"{event.node} counts {counted}{of_term(event.term, 'in')}"


def _transfer(event: e.TransferStarted) -> str:
    if event.target is None:
        return f"{event.node} gives up the leadership transfer and accepts new commands again"
    return f"{event.node} starts to transfer its leadership to {event.target}"


WORDS: Words = {
    e.TermAdvanced: _term, e.BecameFollower: _follower, e.BecameCandidate: _candidate, e.LeaderLearned: _learned,
    e.VoteGranted: _granted, e.VoteRefused: _refused, e.VoteCounted: _counted, e.TransferStarted: _transfer,
}  # fmt: skip
"""By kind of event."""
WORDS |= (
    short(e.BecamePreCandidate, lambda event: f"{event.node} first checks if it could win an election (PreVote)"),
    short(e.BecameLeader, lambda event: f"{event.node} becomes the leader{of_term(event.term)}"),
)
