"""What the logs have shown of one node so far. Only news becomes an event."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER, PRE_CANDIDATE

if TYPE_CHECKING:
    from raftlab.core.model import Config, Role
    from raftlab.importers.imported import TraceBuilder


class KnownNode:
    """One node. `known` has the fields of `NodeObserved` that are known now, such as "term" and "role".

    `cause` is the event that explains the next change of role. `reason` says in words why the node will step down,
    and `next_leader` whom it will follow then.
    """

    def __init__(self, name: str, trace: TraceBuilder) -> None:
        self.name, self.trace = name, trace
        self.known: dict[str, Any] = {}
        self.cause: int | None = None
        self.reason = ""
        self.next_leader: str | None = None
        self._counted_itself = False
        self._last_yes: int | None = None  # the cause of a win, even if a refusal is counted after it

    def __getitem__(self, field: str) -> Any:
        return self.known.get(field, UNKNOWN)

    def emit(self, kind: type[e.Event], cause: int | None = None, **fields: Any) -> int:
        """Add an event of this node, and return its position."""
        return self.trace.add(kind, self.name, cause, fields)

    def observe(self, **fields: Any) -> None:
        """Hear that the node has these values, but not how it got them."""
        if not fields.items() <= self.known.items():
            self.emit(e.NodeObserved, **fields)
            self.known.update(fields)

    def forget(self, *fields: str) -> None:
        """Hear that these values can change without a line in the log."""
        if lost := [field for field in fields if self.known.pop(field, UNKNOWN) is not UNKNOWN]:
            self.emit(e.NodeObserved, unknown=tuple(lost))

    def hear_term(self, term: int, *, just_now: bool = False) -> None:
        """Hear the node's term. Unless the term has begun `just_now`, the node can have a vote and a leader in it."""
        if term is UNKNOWN or term == self["term"]:
            return
        if self["term"] is UNKNOWN or term < self["term"]:
            self.observe(term=term)
            self.forget("vote", "leader")
            if term == 0:
                self.observe(vote=None)
        else:
            self.advance(term, self.cause)
            if not just_now:
                self.forget("vote", "leader")

    def advance(self, term: int, cause: int | None) -> None:
        """Hear that this term begins now, unless the node has reached it before."""
        if self["term"] is UNKNOWN or term > self["term"]:
            self.emit(e.TermAdvanced, cause, term=term)
            self.known.update(term=term, vote=None, leader=None)

    def follow(self, term: int = UNKNOWN, leader: str | None = None, reason: str = "") -> None:
        """Hear that the node becomes a follower."""
        self.hear_term(term, just_now=True)
        leader = leader or self.next_leader
        self.emit(e.BecameFollower, self.cause, term=term, leader=leader, reason=reason or self.reason)
        self._has_role(FOLLOWER, leader, None)

    def start_pre_vote(self, term: int = UNKNOWN) -> None:
        """Hear that the node asks if it could win."""
        self.hear_term(term)
        self._has_role(PRE_CANDIDATE, None, self.emit(e.BecamePreCandidate, self.cause, term=term))

    def start_election(self, term: int = UNKNOWN) -> None:
        """Hear that the node becomes a candidate. A candidate has a new term, and votes for itself (5.2)."""
        if self["role"] == PRE_CANDIDATE:
            self.cause = self._last_yes or self.cause
        if term is UNKNOWN:
            self.forget("term")
            self.known.pop("vote", None)
        elif self["term"] is UNKNOWN:
            self.advance(term, self.cause)
        elif (self["role"], self["term"], self["vote"]) == (CANDIDATE, term, self.name):
            return
        self.hear_term(term, just_now=True)
        self._has_role(CANDIDATE, None, self.emit(e.BecameCandidate, self.cause, term=term))
        self.vote(self.name, term)

    def lead(self, term: int = UNKNOWN) -> None:
        """Hear that the node becomes the leader."""
        self.hear_term(term)
        if self["vote"] is UNKNOWN:
            self.observe(vote=self.name)
        self.emit(e.BecameLeader, self._last_yes or self.cause, term=term)
        self._has_role(LEADER, self.name, None)

    def _has_role(self, role: Role, leader: str | None, cause: int | None) -> None:
        self.known.update(role=role, leader=leader)
        self.cause, self.reason, self.next_leader = cause, "", None
        self._counted_itself, self._last_yes = False, None

    def vote(self, candidate: str, term: int = UNKNOWN, pre: bool = False) -> None:
        """Hear that the node votes. A pre-vote changes nothing."""
        if not pre:
            self.hear_term(term)
            if self["vote"] == candidate and term is not UNKNOWN:
                return
            if candidate != self.name and self["role"] != PRE_CANDIDATE:
                self._is_follower(term)
            self.known["vote"] = candidate
        self.emit(e.VoteGranted, self.cause, candidate=candidate, term=term, pre=pre)

    def count_vote(self, cause: int | None, voter: str, granted: bool, term: int = UNKNOWN, pre: bool = False) -> None:
        """Hear that the node counts an answer. Its own vote counts only once."""
        if voter != self.name or not self._counted_itself:
            self.cause = self.emit(e.VoteCounted, cause, voter=voter, granted=granted, term=term, pre=pre)
            self._counted_itself |= voter == self.name
            if granted:
                self._last_yes = self.cause

    def use_config(self, config: Config, index: int = 0, cause: int | None = None, starting: bool = False) -> None:
        """Hear which voters and learners the node has."""
        if config != self["config"]:
            self.emit(e.ConfigChanged, cause, config=config, index=index, starting=starting)
            self.known["config"] = config

    def learn_leader(self, leader: str | None, term: int = UNKNOWN) -> None:
        """Hear who the node's leader is."""
        self.hear_term(term)
        if leader not in (None, self.name):
            self._is_follower(term)
        if self["leader"] != leader:
            self.emit(e.LeaderLearned, leader=leader, term=term)
            self.known["leader"] = leader

    def _is_follower(self, term: int) -> None:
        if self["role"] is UNKNOWN:
            self.observe(role=FOLLOWER)
        elif self["role"] != FOLLOWER:
            self.follow(term)
            self.forget("leader")

    def commit(self, index: int) -> None:
        """Hear that the node has committed all entries up to `index`."""
        if index > self.known.get("commit", 0):
            self.emit(e.CommitAdvanced, index=index)
            self.known["commit"] = index

    def restart(self) -> None:
        """Hear that the node starts again. It keeps its term and its vote."""
        self.emit(e.NodeRestarted)
        self.known = {field: self[field] for field in ("term", "vote") if field in self.known}
        self._has_role(FOLLOWER, None, None)
