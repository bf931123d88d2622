"""Give names to the `args` of a fact. For example, `VoteRequest(*fact.args).term` is the term in a "vote_sent" line.

Each class lists the groups of a pattern in `raft_lines`, in their order. All values are texts, and nodes are ids.
A line with only one value has no class here. `Fact` has names for the most common of these values.
"""

from __future__ import annotations

from typing import Final

from msgspec import Struct

NOBODY: Final = ("0", "")
"""etcd writes these ids for a missing leader or vote."""

NEW_ROLES: Final = frozenset({"became_follower", "became_candidate", "became_pre_candidate", "became_leader"})
VOTE_DECISIONS: Final = frozenset({"vote_cast", "vote_rejected", "vote_ignored_lease", "vote_ignored_learner"})
OBSERVED: Final = frozenset({"wire", "poll", "poll_error"})
"""These kinds of facts come from captured messages and polls, not from a node's own files."""


class VoteRequest(Struct, gc=False):
    """A candidate asks one node for its vote ("vote_sent")."""

    last_term: str
    last_index: str
    word: str  # "MsgVote" or "MsgPreVote". etcd 3.2 writes "vote".
    to: str
    term: str

    @property
    def kind(self) -> str:
        """The kind of the request."""
        return "MsgPreVote" if self.word == "MsgPreVote" else "MsgVote"


class VoteDecision(Struct, gc=False):
    """A node votes, refuses to vote, or ignores the request (VOTE_DECISIONS)."""

    own_last_term: str
    own_last_index: str
    own_vote: str
    word: str  # "MsgVote" or "MsgPreVote". etcd 3.2 writes "vote" or nothing.
    candidate: str
    last_term: str
    last_index: str
    own_term: str

    @property
    def is_pre(self) -> bool:
        """Whether the request is for a pre-vote."""
        return self.word == "MsgPreVote"

    @property
    def kind(self) -> str:
        """The kind of the request."""
        return "MsgPreVote" if self.is_pre else "MsgVote"


class VoteAnswer(Struct, gc=False):
    """A candidate gets a vote or a refusal ("vote_received")."""

    word: str  # "MsgVoteResp" or "MsgPreVoteResp". etcd 3.2 writes "vote".
    rejection: str  # This is "" for a vote.
    voter: str
    term: str

    @property
    def kind(self) -> str:
        """The kind of the answer."""
        return "MsgPreVoteResp" if self.word == "MsgPreVoteResp" else "MsgVoteResp"


class OtherTerm(Struct, gc=False):
    """A node gets a message from another term ("higher_term" and "lower_term")."""

    own_term: str
    kind: str
    sender: str
    term: str


class KnownLeader(Struct, gc=False):
    """A node learns, loses or forgets its leader ("leader_learned", "leader_lost" and "leader_forgotten")."""

    leader: str
    term: str


class RaftStart(Struct, gc=False):
    """A starting node has read this state from its disk ("new_raft")."""

    peers: str
    term: str
    commit: str
    applied: str
    last_index: str
    last_term: str


class AppendRefusal(Struct, gc=False):
    """A follower refuses entries, because it lacks the entry before them ("append_rejected")."""

    own_term_there: str
    own_index: str
    prev_log_term: str
    prev_log_index: str
    leader: str


class RefusalArrival(Struct, gc=False):
    """A leader gets a follower's refusal ("append_rejection"). The hint says where the leader can try again."""

    hint_index: str
    hint_term: str  # Before etcd 3.5, this is "", and `hint_index` is the follower's last index.
    follower: str
    prev_log_index: str


class SentSnapshot(Struct, gc=False):
    """A leader sends a snapshot ("snapshot_sent")."""

    commit: str
    index: str
    term: str
    to: str
    progress: str
