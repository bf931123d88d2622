"""The messages between nodes.

The paper has RequestVote and AppendEntries with their answers (Figure 2), and InstallSnapshot (Figure 13). The
dissertation adds PreVote (9.6), TimeoutNow (3.10) and ReadIndex (6.4). etcd adds a separate heartbeat and a forwarded
command. A message doesn't name its sender and its receiver: the event names them.

If a log file doesn't give the value of a field, the field is UNKNOWN. Log indices count from 1.
"""

from __future__ import annotations

from msgspec import Struct

from raftlab.core.model import UNKNOWN, Config, Entry


class Message(Struct, frozen=True, gc=False, tag_field="type", tag=True, omit_defaults=True):
    """A message. `term` is the current term of the sender."""

    term: int

    @property
    def is_routine(self) -> bool:
        """Whether this is a routine message, such as a heartbeat. Lists of events can hide routine messages."""
        return False


class RequestVote(Message, frozen=True, gc=False):
    """A candidate asks for a vote (5.2, 5.4.1). If `transfer` is set, the election is part of a leadership transfer."""

    last_log_index: int = UNKNOWN
    last_log_term: int = UNKNOWN
    transfer: bool = False


class RequestVoteReply(Message, frozen=True, gc=False):
    """A voter's answer (5.2)."""

    granted: bool = False


class PreVote(Message, frozen=True, gc=False):
    """A node asks: "Would you vote for me?" (dissertation 9.6)."""

    last_log_index: int = UNKNOWN
    last_log_term: int = UNKNOWN


class PreVoteReply(Message, frozen=True, gc=False):
    """The answer to a PreVote. It is not a vote (dissertation 9.6)."""

    granted: bool = False


class AppendEntries(Message, frozen=True, gc=False):
    """A leader sends the entries that follow `prev_log_index` (5.3). A message without entries is a heartbeat (5.2).

    `clock_us` is the time on the leader's own clock. The answer contains the same value, and so proves that the
    follower still accepted the leader at that time (dissertation 6.4).
    """

    prev_log_index: int = UNKNOWN
    prev_log_term: int = UNKNOWN
    entries: tuple[Entry, ...] = ()
    leader_commit: int = UNKNOWN
    clock_us: int = 0

    @property
    def is_routine(self) -> bool:
        return not self.entries


class AppendEntriesReply(Message, frozen=True, gc=False):
    """A follower's answer (5.3).

    On success, both logs are equal up to `match_index`. `clock_us` is copied from the leader's message.

    In a refusal, `rejected_index` is the `prev_log_index` of the refused message. `conflict_term` is the term of the
    follower's entry at this index. `conflict_index` is the follower's first index with this term. With these two
    fields, the leader can skip a whole term. If the follower's log is too short, `conflict_term` is 0 and
    `conflict_index` is the first missing index.
    """

    is_routine = True

    success: bool = False
    match_index: int = 0
    rejected_index: int = 0
    conflict_term: int = 0
    conflict_index: int = 0
    clock_us: int = 0


class InstallSnapshot(Message, frozen=True, gc=False):
    """A piece of the leader's snapshot (section 7). A follower gets it if the leader has deleted the needed entries.

    `offset` counts the characters of the snapshot before `data`.
    """

    last_index: int = UNKNOWN
    last_term: int = UNKNOWN
    offset: int = 0
    data: str = ""
    done: bool = True
    config: Config | None = None
    clock_us: int = 0


class InstallSnapshotReply(Message, frozen=True, gc=False):
    """A follower's answer to InstallSnapshot (section 7).

    `stored` says how many characters of the snapshot have arrived. When the follower needs no more pieces,
    its log is equal to the leader's log up to `match_index`.
    """

    match_index: int = 0
    stored: int = 0
    clock_us: int = 0


class TimeoutNow(Message, frozen=True, gc=False):
    """The leader asks the target of a leadership transfer to start an election at once (dissertation 3.10)."""


class Heartbeat(Message, frozen=True, gc=False):
    """The heartbeat of etcd, which carries no entries. `context` can be the ID of a waiting read."""

    is_routine = True

    leader_commit: int = UNKNOWN
    context: str = ""
    clock_us: int = 0


class HeartbeatReply(Message, frozen=True, gc=False):
    """The answer to a heartbeat. `clock_us` comes from the leader's message."""

    is_routine = True

    context: str = ""
    clock_us: int = 0


class ReadIndex(Message, frozen=True, gc=False):
    """A follower asks the leader: "Which entries must I apply before I answer this read?" (dissertation 6.4)."""

    context: str = ""


class ReadIndexReply(Message, frozen=True, gc=False):
    """The leader names the last entry that a follower must apply before a read (dissertation 6.4).

    `read_index` is UNKNOWN if the leader doesn't know this index yet.
    """

    read_index: int = UNKNOWN
    context: str = ""


class Proposal(Message, frozen=True, gc=False):
    """A follower forwards a client's request to the leader (etcd's MsgProp).

    If `session` is set, the client has a session.
    """

    entries: tuple[Entry, ...] = ()
    session: bool = False


class OtherMessage(Message, frozen=True, gc=False):
    """An imported message for which raftlab has no class. `name` is the message's name in the real system."""

    name: str = ""


AnyMessage = (
    RequestVote
    | RequestVoteReply
    | PreVote
    | PreVoteReply
    | AppendEntries
    | AppendEntriesReply
    | InstallSnapshot
    | InstallSnapshotReply
    | TimeoutNow
    | Heartbeat
    | HeartbeatReply
    | ReadIndex
    | ReadIndexReply
    | Proposal
    | OtherMessage
)
