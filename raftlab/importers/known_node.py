"""Track what the log files have shown about one node, and emit an event for each change."""

from __future__ import annotations

from typing import Any

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER, PRE_CANDIDATE, Config, Role
from raftlab.importers.imported import TraceBuilder


class KnownNode:
    """One node. `known` has the fields of `NodeObserved` that are known now, such as "term" and "role".

    `cause` is the position of the event that explains the next change of role. If the node steps down next, `reason`
    says why, and `next_leader` is its new leader.
    """

    def __init__(self, name: str, trace: TraceBuilder) -> None:
        self.name, self.trace = name, trace
        self.known: dict[str, Any] = {}
        self.cause: int | None = None
        self.reason = ""
        self.next_leader: str | None = None
        self._counted_itself = False
        self._last_yes: int | None = None  # The cause of a win is the last vote, even if a refusal follows it.

    def __getitem__(self, field: str) -> Any:
        return self.known.get(field, UNKNOWN)

    def emit(self, kind: type[e.Event], cause: int | None = None, **fields: Any) -> int:
        """Add an event of this node, and return its position."""
        return self.trace.add(kind, self.name, cause, fields)

    def observe(self, **fields: Any) -> None:
        """Record values from a line that doesn't say why they changed. Emit NodeObserved if one of them is new."""
        if not fields.items() <= self.known.items():
            self.emit(e.NodeObserved, **fields)
            self.known.update(fields)

    def forget(self, *fields: str) -> None:
        """Mark these fields as unknown, because they can change without a line in the log file."""
        if lost := [field for field in fields if self.known.pop(field, UNKNOWN) is not UNKNOWN]:
            self.emit(e.NodeObserved, unknown=tuple(lost))

    def hear_term(self, term: int, *, just_now: bool = False) -> None:
        """Record the node's term. In a new term, its vote and its leader become unknown.

        But if a known term has risen `just_now`, we know that the node has no vote and no leader yet.
        """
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
        """Emit that this term begins now, unless the node has already reached it."""
        if self["term"] is UNKNOWN or term > self["term"]:
            self.emit(e.TermAdvanced, cause, term=term)
            self.known.update(term=term, vote=None, leader=None)

    def follow(self, term: int = UNKNOWN, leader: str | None = None, reason: str = "") -> None:
        """Emit that the node becomes a follower."""
        self.hear_term(term, just_now=True)
        leader = leader or self.next_leader
        self.emit(e.BecameFollower, self.cause, term=term, leader=leader, reason=reason or self.reason)
        self._set_role(FOLLOWER, leader, None)

    def start_pre_vote(self, term: int = UNKNOWN) -> None:
        """Emit that the node becomes a pre-candidate, which asks the others whether it could win."""
        self.hear_term(term)
        self._set_role(PRE_CANDIDATE, None, self.emit(e.BecamePreCandidate, self.cause, term=term))

    def start_election(self, term: int = UNKNOWN) -> None:
        """Emit that the node becomes a candidate and votes for itself, unless the trace already shows this."""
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
        self._set_role(CANDIDATE, None, self.emit(e.BecameCandidate, self.cause, term=term))
        self.vote(self.name, term)

    def lead(self, term: int = UNKNOWN) -> None:
        """Emit `BecameLeader` for this node."""
        self.hear_term(term)
        if self["vote"] is UNKNOWN:
            self.observe(vote=self.name)
        self.emit(e.BecameLeader, self._last_yes or self.cause, term=term)
        self._set_role(LEADER, self.name, None)

    def _set_role(self, role: Role, leader: str | None, cause: int | None) -> None:
        self.known.update(role=role, leader=leader)
        self.cause, self.reason, self.next_leader = cause, "", None
        self._counted_itself, self._last_yes = False, None

    def vote(self, candidate: str, term: int = UNKNOWN, pre: bool = False) -> None:
        """Emit that the node votes for `candidate`. A pre-vote (`pre`) doesn't change the node's state."""
        if not pre:
            self.hear_term(term)
            if self["vote"] == candidate and term is not UNKNOWN:
                return
            if candidate != self.name and self["role"] != PRE_CANDIDATE:
                self._make_follower(term)
            self.known["vote"] = candidate
        self.emit(e.VoteGranted, self.cause, candidate=candidate, term=term, pre=pre)

    def count_vote(self, cause: int | None, voter: str, granted: bool, term: int = UNKNOWN, pre: bool = False) -> None:
        """Emit that the candidate counts a vote or a refusal. Its own vote counts only once."""
        if voter != self.name or not self._counted_itself:
            self.cause = self.emit(e.VoteCounted, cause, voter=voter, granted=granted, term=term, pre=pre)
            self._counted_itself |= voter == self.name
            if granted:
                self._last_yes = self.cause

    def use_config(self, config: Config, index: int = 0, cause: int | None = None, starting: bool = False) -> None:
        """Emit the node's configuration (its voters and learners), if it has changed."""
        if config != self["config"]:
            self.emit(e.ConfigChanged, cause, config=config, index=index, starting=starting)
            self.known["config"] = config

    def learn_leader(self, leader: str | None, term: int = UNKNOWN) -> None:
        """Emit the node's leader, if it has changed."""
        self.hear_term(term)
        if leader not in (None, self.name):
            self._make_follower(term)
        if self["leader"] != leader:
            self.emit(e.LeaderLearned, leader=leader, term=term)
            self.known["leader"] = leader

    def _make_follower(self, term: int) -> None:
        """Emit that the node is a follower, because it votes for another node or knows another leader."""
        if self["role"] is UNKNOWN:
            self.observe(role=FOLLOWER)
        elif self["role"] != FOLLOWER:
            self.follow(term)
            self.forget("leader")

    def commit(self, index: int) -> None:
        """Emit the node's commit index, if it has risen."""
        if index > self.known.get("commit", 0):
            self.emit(e.CommitAdvanced, index=index)
            self.known["commit"] = index

    def restart(self) -> None:
        """Emit that the node restarts. It keeps its term and its vote."""
        self.emit(e.NodeRestarted)
        self.known = {field: self[field] for field in ("term", "vote") if field in self.known}
        self._set_role(FOLLOWER, None, None)
