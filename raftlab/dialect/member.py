"""The data that etcd's raft library keeps for a node, in addition to the state of the algorithm.

etcd's library doesn't store, send or apply anything itself.
It collects this work in a list, called a Ready, and the program does the work later.
Our engine does such work immediately and keeps no list. So this module records which work each node has finished.
"""

from __future__ import annotations

from typing import Final, NamedTuple

from msgspec import Struct, field

from raftlab.core import messages
from raftlab.core.log import Entry
from raftlab.core.messages import AnyMessage
from raftlab.core.model import FOLLOWER, Config, Role
from raftlab.engine import Rules, Step

KINDS: Final[dict[type, str]] = {
    messages.RequestVote: "MsgVote",
    messages.RequestVoteReply: "MsgVoteResp",
    messages.PreVote: "MsgPreVote",
    messages.PreVoteReply: "MsgPreVoteResp",
    messages.AppendEntries: "MsgApp",
    messages.AppendEntriesReply: "MsgAppResp",
    messages.Heartbeat: "MsgHeartbeat",
    messages.HeartbeatReply: "MsgHeartbeatResp",
    messages.InstallSnapshot: "MsgSnap",
    messages.InstallSnapshotReply: "MsgAppResp",
    messages.TimeoutNow: "MsgTimeoutNow",
    messages.Proposal: "MsgProp",
    messages.ReadIndex: "MsgReadIndex",
    messages.ReadIndexReply: "MsgReadIndexResp",
}
"""This table gives etcd's name for each of our message classes."""

WAIT_FOR_DISK: Final = frozenset({"MsgAppResp", "MsgVoteResp", "MsgPreVoteResp"})
"""etcd sends these answers, even refusals, only after the node's earlier writes are on disk."""

ANSWERS: Final = WAIT_FOR_DISK | {"MsgHeartbeatResp", "MsgReadIndexResp"}
"""etcd accepts these answers only from nodes in the receiver's configuration."""

UNBOUNDED: Final = 2**31 - 1


class Options(Struct, frozen=True):
    """The options of a node. `committed_bytes` limits the size of the entries that it applies at once (0: no limit)."""

    pre_vote: bool = False
    check_quorum: bool = False
    inflight: int = UNBOUNDED
    asynchronous: bool = False
    committed_bytes: int = 0
    lease_reads: bool = False
    validates_changes: bool = True
    steps_down_on_removal: bool = False
    heartbeat_ticks: int = 1
    election_ticks: int = 3


class OwnAck(Struct, frozen=True):
    """A leader's message to itself: its entries up to `index` are on disk. It appended them in `term`."""

    term: int
    index: int


class OwnVote(Struct, frozen=True):
    """A candidate's message to itself: its own vote is on disk."""

    term: int


class Stored(Struct, frozen=True):
    """A message from a node's disk: the log is written up to `index`. That entry has the term `log_term`.

    If the disk has also written a snapshot, `snapshot` is its last index. Otherwise `snapshot` is 0.
    """

    term: int
    index: int
    log_term: int
    snapshot: int = 0


class Applied(Struct, frozen=True):
    """A message from a node's state machine: it has applied `size` more bytes of entries, up to `index`."""

    index: int
    size: int


Own = OwnAck | OwnVote | Stored | Applied
"""A node gets these messages from its own disk and state machine."""


class Envelope(Struct, frozen=True):
    """A message with its sender and receiver.

    `position` is the position of the MessageSent event. It is -1 if the message isn't sent yet, or stays inside a node.
    """

    sender: str
    to: str
    message: AnyMessage | Own
    rule: str | None = None
    cause: int | None = None
    position: int = -1
    carried_by: str = ""

    @property
    def node(self) -> str:
        """Return the node that puts the message on the network. For a forwarded message, this is not `sender`."""
        return self.carried_by or self.sender

    @property
    def kind(self) -> str:
        """Return etcd's name for the message, or "" if the message stays inside a node."""
        if isinstance(self.message, messages.OtherMessage):
            return self.message.name
        return KINDS.get(type(self.message), "")


class Peer(Struct):
    """A leader's notes about another node: whether the node answered recently, and the last commit index sent to it."""

    recently_active: bool = False
    sent_commit: int = 0


class SoftState(NamedTuple):
    """The state that a Ready reports, but that the disk doesn't store."""

    leader: str | None = None
    role: Role = FOLLOWER


class HardState(NamedTuple):
    """The state that the disk stores together with the log."""

    term: int = 0
    vote: str | None = None
    commit: int = 0


class ReceivedSnapshot(NamedTuple):
    """A snapshot from the leader. Its last entry has the index `last_index` and the term `last_term`."""

    last_index: int
    last_term: int
    config: Config


class AppendWork(Struct, frozen=True):
    """A job for the disk: write `hard`, entries or a snapshot. Then send `responses`."""

    hard: HardState | None
    entries: tuple[Entry, ...]
    snapshot: int
    responses: tuple[Envelope, ...]


class ApplyWork(Struct, frozen=True):
    """Entries to apply, and the message that tells the node when this is done."""

    entries: tuple[Entry, ...]
    response: Envelope


class Storage:
    """The disk of a node: the entries from first_index to last_index, and the last written term and vote.

    The command `raft-log` prints these entries. The log in the node's memory isn't always the same as the log on disk.
    It might have entries that are not written yet, or lack entries that the disk still has.
    """

    def __init__(self, index: int = 0) -> None:
        self.entries: list[Entry] = []
        self.first_index = index + 1
        self.term = 0
        self.vote: str | None = None

    @property
    def last_index(self) -> int:
        """Return the index of the last entry, or `first_index - 1` if there are no entries."""
        return self.first_index + len(self.entries) - 1

    def append(self, entries: tuple[Entry, ...]) -> None:
        """Write entries. First delete all old entries at or after the index of the first new entry."""
        new = [entry for entry in entries if entry.index >= self.first_index]
        if new:
            self.entries = [*self.entries[: new[0].index - self.first_index], *new]

    def install(self, index: int) -> None:
        """Replace the whole log with a snapshot."""
        self.entries, self.first_index = [], index + 1

    def compact(self, index: int) -> None:
        """Delete the entries up to an index."""
        self.entries = self.entries[index + 1 - self.first_index :]
        self.first_index = index + 1


class Member(Struct):
    """The state that etcd's library keeps for one node, in addition to our engine's Node.

    - `soft` and `hard` have the values that the Readys last reported.
    - `sends` are the messages for the next Ready. The messages in `after_write` also wait for the disk.
    - Readys have asked the program to write all entries up to `handed`. Entries up to `stable` are on disk.
    - Readys have asked the program to apply all entries up to `applying`. Entries up to `applied` are applied.
    - `applying_bytes` is the size of the entries in between. With `applying_paused`, the next Ready applies nothing.
    - `restored` is a received snapshot that is not written yet.
    - `restored_handed` says whether a Ready has asked the program to write that snapshot.
    - For commits, a leader counts its own log up to `own_match`.
    - A candidate counts its own vote if `own_vote` is true.
    - A leader allows the next membership change after it has applied the entry at `pending_config_index`.
    """

    name: str
    options: Options
    storage: Storage = field(default_factory=Storage)
    soft: SoftState = SoftState()
    hard: HardState = HardState()
    sends: list[Envelope] = []
    after_write: list[Envelope] = []
    append_work: list[AppendWork] = []
    apply_work: list[ApplyWork] = []
    handed: int = 0
    stable: int = 0
    applying: int = 0
    applied: int = 0
    applying_bytes: int = 0
    applying_paused: bool = False
    restored: ReceivedSnapshot | None = None
    restored_handed: bool = False
    election_elapsed: int = 0
    heartbeat_elapsed: int = 0
    timeout_ticks: int = 0
    peers: dict[str, Peer] = {}
    own_match: int = 0
    own_vote: bool = False
    pending_config_index: int = 0

    def reset(self) -> None:
        """Start all counters again, because the term or the role is new.

        etcd chooses a random election timeout here. raftlab takes the longest one. The choice doesn't matter, because a
        script either sets the timeout, or ticks long enough for any timeout.
        """
        self.election_elapsed = self.heartbeat_elapsed = 0
        self.timeout_ticks = 2 * self.options.election_ticks - 1
        self.pending_config_index = 0

    def peer(self, name: str) -> Peer:
        """Return what this leader remembers of another node."""
        return self.peers.setdefault(name, Peer())

    def drop_from(self, index: int) -> None:
        """Record that the entries from `index` on are deleted. New entries at these indices must be written again."""
        self.handed = min(self.handed, index - 1)
        self.stable = min(self.stable, index - 1)


class ScriptRules(Rules):
    """Rules that can also reach the Member of each node (see `member_of`)."""

    def __init__(self, members: dict[str, Member]) -> None:
        super().__init__()
        self.members = members


def member_of(step: Step) -> Member:
    """Return the Member of `step.node`."""
    rules = step.rules
    assert isinstance(rules, ScriptRules)
    return rules.members[step.node.name]
