"""List the kinds of messages in etcd's Raft library (raftpb.Message), and convert them into raftlab's messages."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core import messages as m
from raftlab.core.model import CANDIDATE, FOLLOWER, LEADER, PRE_CANDIDATE, Role

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.core.model import Entry

ROLES: Final[dict[str, Role]] = {
    "StateFollower": FOLLOWER,
    "StateCandidate": CANDIDATE,
    "StatePreCandidate": PRE_CANDIDATE,
    "StateLeader": LEADER,
}

FROM_LEADER: Final = frozenset({"MsgApp", "MsgHeartbeat", "MsgSnap"})
"""When a node accepts one of these messages, it treats the sender as its leader."""

BY_LEADER: Final = FROM_LEADER | {"MsgTimeoutNow"}
"""Only a leader sends these kinds of messages."""

HEARTBEAT_US: Final = 100_000
"""The default time between two heartbeats in etcd."""

PRE_VOTES: Final = frozenset({"MsgPreVote", "MsgPreVoteResp"})
VOTES: Final = PRE_VOTES | {"MsgVote", "MsgVoteResp"}
WITHOUT_TERM: Final = frozenset({"MsgProp", "MsgReadIndex"})

_MESSAGES: Final[dict[str, Callable[[int], m.AnyMessage]]] = {
    "MsgVote": m.RequestVote,
    "MsgVoteResp": m.RequestVoteReply,
    "MsgPreVote": m.PreVote,
    "MsgPreVoteResp": m.PreVoteReply,
    "MsgHeartbeat": m.Heartbeat,
    "MsgHeartbeatResp": m.HeartbeatReply,
    "MsgApp": m.AppendEntries,
    "MsgAppResp": m.AppendEntriesReply,
    "MsgSnap": m.InstallSnapshot,
    "MsgTimeoutNow": m.TimeoutNow,
    "MsgReadIndex": m.ReadIndex,
}


def message_of(
    kind: str, term: int, index: int, log_term: int, *, entries: tuple[Entry, ...] = (), commit: int = 0,
    rejected: bool = False, hint: int = 0, context: str = "", snapshot: m.InstallSnapshot | None = None,
) -> m.AnyMessage:  # fmt: skip
    """Return raftlab's message for a message of etcd. An unknown kind becomes an `OtherMessage`.

    `index` and `log_term` name the previous entry (MsgApp), the candidate's last entry (MsgVote), or the entry that an
    answer is about (MsgAppResp). After a refusal, the leader tries again at the index `hint`.
    """
    match kind:
        case "MsgVote":
            return m.RequestVote(term, index, log_term, transfer=context == "CampaignTransfer")
        case "MsgVoteResp":
            return m.RequestVoteReply(term, not rejected)
        case "MsgPreVote":
            return m.PreVote(term, index, log_term)
        case "MsgPreVoteResp":
            return m.PreVoteReply(term, not rejected)
        case "MsgApp":
            return m.AppendEntries(term, index, log_term, entries, commit)
        case "MsgAppResp" if rejected:
            return m.AppendEntriesReply(term, rejected_index=index, conflict_term=log_term, conflict_index=hint)
        case "MsgAppResp":
            return m.AppendEntriesReply(term, success=True, match_index=index)
        case "MsgHeartbeat":
            return m.Heartbeat(term, commit, context)
        case "MsgHeartbeatResp":
            return m.HeartbeatReply(term, context)
        case "MsgSnap":
            return snapshot or m.InstallSnapshot(term)
        case "MsgTimeoutNow":
            return m.TimeoutNow(term)
        case "MsgReadIndex":
            return m.ReadIndex(term, context)
        case "MsgReadIndexResp":
            return m.ReadIndexReply(term, index, context)
        case "MsgProp":
            return m.Proposal(term, entries)
    return m.OtherMessage(term, kind)


def bare_message(kind: str, term: int) -> m.AnyMessage:
    """Return a message with only a kind and a term. Other fields keep their defaults: unknown, or "no"."""
    known = _MESSAGES.get(kind)
    return m.OtherMessage(term, kind) if known is None else known(term)
