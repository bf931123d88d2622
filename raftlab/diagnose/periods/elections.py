"""Find the elections that their candidates lose."""

from __future__ import annotations

from collections.abc import Iterator

from raftlab.diagnose.history import ClusterHistory
from raftlab.diagnose.periods.period import Period
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import MOMENT


def lost_elections(signs: list[Sign]) -> Iterator[Period]:
    """Yield each election that its candidate doesn't win. A won PreVote round isn't a lost election."""
    asking: dict[str, Sign] = {}
    for sign in signs:
        if sign.name not in ("election", "leads", "follows"):
            continue
        if before := asking.pop(sign.node, None):
            won_pre_vote = sign.real and not before.real
            if sign.peer != sign.node and not won_pre_vote:
                yield _lost_election(before)
        if sign.name == "election":
            asking[sign.node] = sign
    yield from map(_lost_election, asking.values())


def _lost_election(election: Sign) -> Period:
    term = (election.term or 0) if election.real else 0  # A PreVote round begins no new term.
    return Period("lost", election.node, election.at_us, election.at_us, term)


def lost_elections_of_others(history: ClusterHistory) -> Iterator[Period]:
    """Yield the elections that only a voter's file shows: a vote request raises its term, and the voter answers."""
    own = (it for it in history.signs if it.name == "election" and it.real)
    known = {(it.node, it.term) for it in (*own, *history.all("new-leader"))}
    for sign in (it for it in history.signs if it.name == "voted" or it.name.startswith("refused-")):
        election = sign.peer, sign.term
        raised = history.last("higher-term", sign.node, sign.at_us - MOMENT, sign.at_us)
        if raised and election == (raised.peer, raised.term) and election not in known:
            known.add(election)
            yield Period("lost", sign.peer, raised.at_us, raised.at_us, sign.term or 0)
