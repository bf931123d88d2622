"""The events for terms, roles and votes (5.1, 5.2, 5.4.1; dissertation 3.10, 9.6)."""

from __future__ import annotations

from raftlab.core.events.base import DETAIL, MAJOR, NORMAL, Event
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER, PRE_CANDIDATE, Cluster


class TermAdvanced(Event, frozen=True, gc=False):
    """A node moves to a higher term. In this term, the node has not voted yet and knows no leader (5.1)."""

    section = "5.1"

    term: int

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.current_term = self.term
        node.voted_for = None
        node.leader = None


class BecameFollower(Event, frozen=True, gc=False):
    """A node becomes a follower, or starts as a follower. Several rules can cause this, so it has no `section`."""

    term: int = UNKNOWN
    leader: str | None = None
    reason: str = ""

    def importance(self) -> int:
        """Return MAJOR if a leader steps down without seeing a higher term, and DETAIL otherwise."""
        return MAJOR if self.rule in ("check_quorum", "leave_cluster") else DETAIL

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.role = FOLLOWER
        node.leader = self.leader
        node.votes = {}
        node.progress = {}
        node.acked = {}
        node.active_us = {}
        node.waiting = {}
        node.transfer_to = node.catch_up = None
        node.leases = {}


class BecamePreCandidate(Event, frozen=True, gc=False):
    """Before a node raises its term, it asks whether it could win an election (dissertation 9.6)."""

    weight = NORMAL
    section = "dissertation 9.6"
    default_rule = "ask_first"

    term: int = UNKNOWN

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.role = PRE_CANDIDATE
        node.leader = None
        node.votes = {}


class BecameCandidate(Event, frozen=True, gc=False):
    """A node becomes a candidate and starts an election (5.2). A separate event has already raised its term."""

    weight = MAJOR
    section = "5.2"
    default_rule = "start_election"

    term: int = UNKNOWN

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.role = CANDIDATE
        node.leader = None
        node.votes = {}


class BecameLeader(Event, frozen=True, gc=False):
    """A candidate has votes from a majority, so it is the leader of its term (5.2)."""

    weight = MAJOR
    section = "5.2"
    default_rule = "become_leader"

    term: int = UNKNOWN

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.role = LEADER
        node.leader = self.node
        node.progress = {}
        node.acked = {}
        node.active_us = {}
        node.waiting = {}
        node.lease_broken = False


class LeaderLearned(Event, frozen=True, gc=False):
    """A node learns which node leads its term (5.2). If `leader` is None, the node no longer knows a leader."""

    section = "5.2"

    leader: str | None
    term: int = UNKNOWN

    def evolve(self, cluster: Cluster) -> None:
        cluster.nodes[self.node].leader = self.leader


class VoteGranted(Event, frozen=True, gc=False):
    """A node votes for a candidate, perhaps for itself (5.2). If `pre` is set, this is only a yes to a PreVote."""

    weight = NORMAL
    section = "5.2"

    candidate: str
    term: int = UNKNOWN
    pre: bool = False

    def rule_id(self) -> str:
        return self.rule or ("grant_pre_vote" if self.pre else "grant_vote")

    def evolve(self, cluster: Cluster) -> None:
        if not self.pre:
            cluster.nodes[self.node].voted_for = self.candidate


class VoteRefused(Event, frozen=True, gc=False):
    """A node refuses to vote for a candidate. `term` is the candidate's term, which can be higher than the node's.

    `reason` is one of these words:
    - "voted": The node has voted for another candidate in this term.
    - "log": The candidate's log is behind.
    - "term": The request has an older term.
    - "lease": The node still hears from a leader. Or, if `restarted` is set, it has just restarted and must wait.
    - "learner": The node is a learner.
    - "unknown": The log file gives no reason.
    """

    weight = NORMAL
    section = "5.2"

    candidate: str
    reason: str
    term: int = UNKNOWN
    pre: bool = False
    restarted: bool = False

    def rule_id(self) -> str:
        rules = {"term": "reject_stale_term", "log": "compare_logs", "voted": "vote_once", "lease": "keep_to_leader"}
        return self.rule or rules.get(self.reason, "")

    def evolve(self, cluster: Cluster) -> None:
        if self.reason == "log":
            cluster.nodes[self.node].blocked_us = self.at_us


class VoteCounted(Event, frozen=True, gc=False):
    """A candidate counts the answer of a voter (5.2).

    With `is_assumed`, the source shows that the voter has voted, but not that its answer has arrived.
    """

    section = "5.2"

    voter: str
    granted: bool
    term: int = UNKNOWN
    pre: bool = False
    is_assumed: bool = False

    def rule_id(self) -> str:
        return self.rule or ("count_pre_vote" if self.pre else "count_vote")

    def evolve(self, cluster: Cluster) -> None:
        cluster.nodes[self.node].votes[self.voter] = self.granted


class TransferStarted(Event, frozen=True, gc=False):
    """A leader starts to transfer its leadership. If `target` is None, the transfer ends (dissertation 3.10)."""

    weight = MAJOR
    section = "dissertation 3.10"

    target: str | None

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.transfer_to = self.target
        node.lease_broken = True
