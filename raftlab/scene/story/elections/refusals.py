"""Say why a node refuses to vote for a candidate."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec import Struct

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.model import LEADER
from raftlab.language import sentences, tr, tr_count
from raftlab.scene.words import list_or_count

if TYPE_CHECKING:
    from raftlab.core.model import Cluster, Node
    from raftlab.scene.story.elections.records import Election
    from raftlab.trace import Timeline


class Refusal(Struct, frozen=True):
    """A node's refusal to vote for a candidate."""

    node: str
    reason: str
    """As in `VoteRefused`. But "leads" and "restarted" can replace "lease", and "length" can replace "log"."""
    position: int
    logs: str  # If the logs are the reason and both are known, this text compares them.
    is_longer: bool  # If true, the logs end with the same term, so their lengths decide.

    @property
    def is_silent(self) -> bool:
        """Return whether the node ignores the request, and sends no answer."""
        return self.reason in ("lease", "leads", "restarted")


def refusal_of(event: e.VoteRefused, cluster: Cluster, position: int) -> Refusal:
    """Return the refusal for an event, with the details that only the state at this moment shows."""
    voter, candidate, reason = cluster.nodes[event.node], cluster.nodes[event.candidate], event.reason
    if reason == "lease" and voter.role is LEADER:
        reason = "leads"
    elif reason == "lease" and event.restarted:
        reason = "restarted"
    elif reason == "log" and "vote-by-length" in cluster.off:
        reason = "length"
    logs = _compare(voter, candidate) if reason == "log" else ""
    is_longer = bool(logs) and voter.log.last_term == candidate.log.last_term
    return Refusal(voter.name, reason, position, logs, is_longer)


def _compare(voter: Node, candidate: Node) -> str:
    """Return a text that shows why the voter's log is newer than the candidate's. Return "" if a log is unknown."""
    log, other, names = voter.log, candidate.log, {"voter": voter.name, "candidate": candidate.name}
    if log.last_index is UNKNOWN or other.last_index is UNKNOWN:
        return ""
    if not other.last_index:
        return tr("{voter} has entry {last_index}, and {candidate}'s log is empty.", last_index=log.last_index, **names)
    if log.last_term != other.last_term:
        text = tr(
            "{voter}'s last entry is from term {last_term}. {candidate}'s last entry is from term {other_last_term}."
        )
        return text.format(last_term=log.last_term, other_last_term=other.last_term, **names)
    text = tr("{voter}'s log ends with entry {last_index}, but {candidate}'s log ends with entry {other_last_index}.")
    return text.format(last_index=log.last_index, other_last_index=other.last_index, **names)


def why_refused(refusals: list[Refusal], election: Election) -> str:
    """Return a text that explains some refusals with the same reason. Return "" for an unknown reason."""
    count, nodes = len(refusals), list_or_count([it.node for it in refusals])
    facts = {"nodes": nodes, "node": election.node, "term": election.term}
    match refusals[0].reason:
        case "log" if count == 1 and refusals[0].logs:
            return refusals[0].logs
        case "log" if election.is_removed and not election.win_position:
            return tr("{node} can't win: its log lacks the committed entry that removes it.", **facts)
        case "log" if all(it.is_longer for it in refusals):
            return tr("The logs of {nodes} end with the same term as {node}'s, but are longer.", **facts)
        case "log":
            return tr_count(
                "{nodes} has a newer log than {node}.", "{nodes} have newer logs than {node}.", count, **facts
            )
        case "length":
            return tr_count(
                "{nodes} has a longer log than {node}.", "{nodes} have longer logs than {node}.", count, **facts
            )
        case "voted":
            return tr_count(
                "{nodes} has already voted in term {term}.",
                "{nodes} have already voted in term {term}.",
                count,
                **facts,
            )
        case "term":
            higher = tr_count("{nodes} is in a higher term.", "{nodes} are in a higher term.", count, **facts)
            return sentences(higher, tr("So {node} must become a follower.", **facts))
        case "lease":
            return tr("{nodes} heard from the leader a short time ago.", **facts)
        case "leads":
            return tr_count("{nodes} is still a leader.", "{nodes} are still leaders.", count, **facts)
        case "restarted":
            return tr("{nodes} restarted a short time ago. Perhaps a leader is still running.", **facts)
        case "learner":
            return tr_count(
                "According to its own log, {nodes} isn't a voter yet.",
                "According to their own logs, {nodes} aren't voters yet.",
                count,
                **facts,
            )
    return ""


def heard_refusals(election: Election, timeline: Timeline) -> list[Refusal]:
    """Return the refusals of the nodes whose messages can reach the candidate."""
    return [it for it in election.no if not timeline.state(it.position).is_cut(it.node, election.node)]


def why_pre_vote_fails(election: Election, timeline: Timeline) -> str:
    """Return the reason for a PreVote round that fails. If some nodes refuse because they hear a leader, name them."""
    with_leader = sorted(it.node for it in heard_refusals(election, timeline) if it.reason == "lease")
    if not with_leader:
        return tr("This is PreVote: a node starts a new term only if a majority says yes.")
    return tr_count(
        "This PreVote needs a majority. {nodes} says no: it heard from a leader a moment ago.",
        "This PreVote needs a majority. {nodes} say no: they heard from a leader a moment ago.",
        len(with_leader),
        nodes=list_or_count(with_leader),
    )
