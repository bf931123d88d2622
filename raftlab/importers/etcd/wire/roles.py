"""Use captured messages to find the terms, votes and leaders of nodes whose log files we don't have.

If a message's term is lower than its sender's current term, the message is old and shows nothing new.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

from raftlab.core import events as e
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER, PRE_CANDIDATE, UNKNOWN
from raftlab.importers.etcd.messages import BY_LEADER, FROM_LEADER
from raftlab.importers.etcd.wire.reader import Wire
from raftlab.language import stored

if TYPE_CHECKING:
    from raftlab.importers.etcd.cluster import Member
    from raftlab.importers.etcd.wire.events import Observer

_LEADER_HEARTBEATS: Final = 1.5
"""A leader that only sends can be cut off. So without answers, its state stays known only until its next heartbeat."""

# --- what a message shows of its sender ------------------------------------------------------------------------------


def show_sender(observer: Observer, sender: Member, to: Member, wire: Wire) -> int | None:
    """Emit the state of the sender. Return the position of a new event that caused the message, or None."""
    term = wire.term
    if sender.id in observer.logged:
        return _show_unlogged_leader(observer, sender, term) if wire.type in BY_LEADER else None
    match wire.type:
        case "MsgVote":
            return _starts_election(observer, sender, term)
        case "MsgPreVote":
            return _starts_pre_vote(observer, sender, max(0, term - 1))
        case "MsgVoteResp" if not wire.reject:
            return _voted(observer, sender, to, term)
        case "MsgVoteResp" | "MsgPreVoteResp" if wire.reject:
            return _refused(observer, sender, to, term, pre=wire.type == "MsgPreVoteResp")
        case "MsgHeartbeatResp":
            return follow(observer, sender, to, term, None)
        case "MsgAppResp" if wire.index or wire.reject:
            return follow(observer, sender, to, term, None)
        case "MsgAppResp":
            # The receiver can be an old leader: an answer without an index only tells it the higher term.
            at_term(observer, sender, term, None)
        case kind if kind in BY_LEADER:
            return lead(observer, sender, term)
    return None


def at_term(observer: Observer, member: Member, term: int, cause: int | None) -> bool:
    """Raise the node's term to `term`, which makes it a follower. Return False if its term is already higher."""
    state = observer.state(member)
    own_term = state.current_term
    if own_term is UNKNOWN:
        vote: Any = observer.votes.get((member.id, term), UNKNOWN)
        member.emit(e.NodeObserved, cause, term=term, vote=vote)
    elif own_term > term:
        return False
    elif own_term < term:
        member.emit(e.TermAdvanced, cause, term=term)
        if state.role is not UNKNOWN:
            member.emit(e.BecameFollower, cause, term=term, reason=stored("a higher term"))
    member.known["term"] = term
    observer.trust(member)
    return True


def _starts_election(observer: Observer, member: Member, term: int) -> int | None:
    state = observer.state(member)
    own_term = state.current_term
    if own_term is not UNKNOWN and (own_term > term or (own_term == term and state.role is not UNKNOWN)):
        return None
    if own_term != term:
        member.emit(e.TermAdvanced, term=term)
    position = member.emit(e.BecameCandidate, term=term)
    member.emit(e.VoteGranted, position, candidate=member.name, term=term)
    observer.votes[member.id, term] = member.name
    member.known["term"] = term
    observer.trust(member)
    return position


def _starts_pre_vote(observer: Observer, member: Member, term: int) -> int | None:
    state = observer.state(member)
    own_term = state.current_term
    if own_term is not UNKNOWN and (own_term > term or (own_term == term and state.role is PRE_CANDIDATE)):
        return None
    if own_term is UNKNOWN:
        at_term(observer, member, term, None)
    elif own_term < term:
        member.emit(e.TermAdvanced, term=term)
    observer.trust(member)
    return member.emit(e.BecamePreCandidate, term=term)


def _voted(observer: Observer, member: Member, to: Member, term: int) -> int | None:
    if not at_term(observer, member, term, None):
        return None
    state = observer.state(member)
    if state.role is UNKNOWN:
        # The node votes for another node, so it must be a follower that has no leader.
        member.emit(e.NodeObserved, role=FOLLOWER, leader=None)
    if state.voted_for == to.name:
        return None
    observer.votes[member.id, term] = to.name
    return member.emit(e.VoteGranted, candidate=to.name, term=term)


def _refused(observer: Observer, member: Member, to: Member, term: int, pre: bool) -> int | None:
    if not at_term(observer, member, term, None):
        return None
    vote = observer.state(member).voted_for
    reason = "voted" if not pre and vote not in (UNKNOWN, None, to.name) else "unknown"
    return member.emit(e.VoteRefused, candidate=to.name, reason=reason, term=term, pre=pre)


def lead(observer: Observer, member: Member, term: int) -> int | None:
    """Emit that the node leads this term. Return the position of BecameLeader, or None if the event isn't needed."""
    state = observer.state(member)
    own_term, role = state.current_term, state.role
    if own_term is not UNKNOWN and own_term > term:
        return None
    position = None
    if own_term != term:
        # Every leader has voted for itself in its term.
        member.emit(e.NodeObserved, term=term, vote=member.name)
        observer.votes[member.id, term] = member.name
    if (member.id, term) not in observer.led:
        observer.led.add((member.id, term))
        observer.heard.pop(member.id, None)
        position = member.emit(e.BecameLeader, term=term)
    elif role is UNKNOWN or own_term != term:
        member.emit(e.NodeObserved, role=LEADER, leader=member.name)
    elif role is not LEADER:
        return None  # This message is old: the node has already stepped down.
    member.known["term"] = term
    observer.trust(member, _LEADER_HEARTBEATS)
    return position


def _show_unlogged_leader(observer: Observer, member: Member, term: int) -> int | None:
    """Emit an election that is missing in the leader's own log file."""
    key = member.id, term
    if key in observer.elected or key in observer.led or (member.term or 0) > term:
        return None
    observer.led.add(key)
    member.cause = None
    member.lead(term)
    member.booting = False
    return len(member.trace.events) - 1


# --- what a message does to its receiver -----------------------------------------------------------------------------


def move_receiver(observer: Observer, member: Member, sender: Member, wire: Wire, receipt: int) -> None:
    """Emit the receiver's new term, role or leader. Do nothing if its term is unknown or we have its log file."""
    own_term = observer.state(member).current_term
    if member.id in observer.logged or own_term is UNKNOWN:
        return
    if wire.type in FROM_LEADER:
        if own_term <= wire.term:
            follow(observer, member, sender, wire.term, receipt)
    elif wire.type in ("MsgVoteResp", "MsgPreVoteResp"):
        _count(observer, member, sender, wire, receipt)
    elif wire.type in ("MsgAppResp", "MsgHeartbeatResp") and own_term < wire.term:
        at_term(observer, member, wire.term, receipt)


def follow(observer: Observer, member: Member, leader: Member, term: int, cause: int | None) -> int | None:
    """Emit that the node follows `leader` in this term. Return the event's position, or None if nothing is new."""
    state = observer.state(member)
    own_term, role = state.current_term, state.role
    if role is FOLLOWER and own_term == term and state.leader == leader.name:
        observer.trust(member)
        return None
    if own_term is UNKNOWN or role is UNKNOWN:
        if not at_term(observer, member, term, cause):
            return None
        return member.emit(e.NodeObserved, cause, role=FOLLOWER, leader=leader.name)
    if own_term > term:
        return None
    if own_term < term:
        member.emit(e.TermAdvanced, cause, term=term)
    member.known["term"] = term
    observer.trust(member)
    if own_term < term or role is not FOLLOWER:
        return member.emit(e.BecameFollower, cause, term=term, leader=leader.name)
    return member.emit(e.LeaderLearned, cause, leader=leader.name, term=term)


def _count(observer: Observer, member: Member, voter: Member, wire: Wire, receipt: int) -> None:
    """Emit that a candidate counts an answer. It steps down after a higher term, or if a majority has refused."""
    state = observer.state(member)
    pre = wire.type == "MsgPreVoteResp"
    is_pre_vote_yes = pre and not wire.reject  # Such an answer has the next term, which no node has reached yet.
    asked = state.current_term + 1 if is_pre_vote_yes else state.current_term
    if wire.term > asked and not is_pre_vote_yes:
        at_term(observer, member, wire.term, receipt)  # The voter has a higher term.
    elif wire.term == asked and state.role is (PRE_CANDIDATE if pre else CANDIDATE):
        position = member.emit(
            e.VoteCounted, receipt, voter=voter.name, granted=not wire.reject, term=state.current_term, pre=pre
        )
        refusals = sum(not granted for granted in observer.state(member).votes.values())
        if refusals > len(observer.peers) // 2:
            member.emit(e.BecameFollower, position, term=state.current_term, reason=stored("it lost the election"))
            observer.trust(member)
