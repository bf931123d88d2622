"""What etcd's raft library remembers of a node, besides the state of the algorithm.

A Ready of etcd is a list of work: entries to store, messages to send, entries to apply. Until the next Ready, this work
waits. Our engine stores, sends and applies at once, so this module remembers how far the work of each node is.
"""

from __future__ import annotations

from typing import Final

from msgspec import Struct, field
from msgspec.structs import replace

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
"""The names of our messages in etcd."""

PROMISES: Final = frozenset({"MsgAppResp", "MsgVoteResp", "MsgPreVoteResp"})
"""etcd sends these answers, also refusals, only when everything before them is on disk."""

ANSWERS: Final = PROMISES | {"MsgHeartbeatResp", "MsgReadIndexResp"}
"""etcd accepts these answers only from nodes in the receiver's configuration."""

UNBOUNDED: Final = 2**31 - 1


class Options(Struct, frozen=True):
    """The options of a node. Times are in ticks. `committed_bytes` limits what is applied at once (0: no limit)."""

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
    """The leader's own entries up to `index` are on its disk. It added them in `term`."""

    term: int
    index: int


class OwnVote(Struct, frozen=True):
    """A candidate's vote for itself is on its disk. `pre`: it is a PreVote."""

    term: int
    pre: bool


class Stored(Struct, frozen=True):
    """The disk has written the log up to (index, log_term), and a snapshot up to `snapshot` (0: none)."""

    term: int
    index: int
    log_term: int
    snapshot: int = 0


class Applied(Struct, frozen=True):
    """The committed entries up to `index` are applied. They had `size` bytes."""

    index: int
    size: int


Own = OwnAck | OwnVote | Stored | Applied
"""The messages that a node gets from its own disk and state machine."""


class Envelope(Struct, frozen=True):
    """A message with its sender and receiver.

    `position` is that of the event that sent it (-1: it is not sent yet, or stays inside a node).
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
        """The node that sends it now. A node that only forwards a message is not its sender."""
        return self.carried_by or self.sender

    def at(self, position: int) -> Envelope:
        """Return the message after the event at `position` has sent it."""
        return replace(self, position=position)

    @property
    def kind(self) -> str:
        """The name of the message in etcd, or "" if it stays inside a node."""
        if isinstance(self.message, messages.OtherMessage):
            return self.message.name
        return KINDS.get(type(self.message), "")


class Peer(Struct):
    """A leader's notes about another node: whether the node answered recently, and the last commit index sent to it."""

    recently_active: bool = False
    sent_commit: int = 0


class AppendWork(Struct, frozen=True):
    """Work for the disk: a new term, vote and commit index, and entries or a snapshot. Then `responses` are sent."""

    hard: tuple[int, str | None, int] | None
    entries: tuple[Entry, ...]
    snapshot: int
    responses: tuple[Envelope, ...]


class ApplyWork(Struct, frozen=True):
    """Entries to apply, and the message that tells the node when this is done."""

    entries: tuple[Entry, ...]
    response: Envelope


class Storage:
    """The disk of a node: the entries from first_index to last_index, and the last written term and vote.

    The command `raft-log` prints these entries. The log in the node's memory can differ: it can have entries that are
    not written yet, and the disk can still get entries that the node has dropped.
    """

    def __init__(self, index: int = 0) -> None:
        self.entries: list[Entry] = []
        self.first_index = index + 1
        self.term = 0
        self.vote: str | None = None

    @property
    def last_index(self) -> int:
        """The index of the last entry, or first_index - 1 without entries."""
        return self.first_index + len(self.entries) - 1

    def append(self, entries: tuple[Entry, ...]) -> None:
        """Write entries. They replace everything from the first of them on."""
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
    """One node of a script. All indices are log indices.

    `soft` is (leader, role) and `hard` is (term, vote, commit index) of its last Ready. `sends` leave with the next
    Ready, and `promises` when what they confirm is on disk. The log is handed out for writing up to `handed`, and
    written up to `stable`. `applying` and `applied` mean the same for applying. `restored` is a snapshot (index, term,
    configuration) that is not written yet, and `restored_handed` says if it is handed out. The leader's own disk has
    confirmed the entries up to `own_match`. `own_vote` says if the node's vote for itself is on disk. No configuration
    after `pending_config_index` waits to be applied.
    """

    name: str
    options: Options
    storage: Storage = field(default_factory=Storage)
    soft: tuple[str | None, Role] = (None, FOLLOWER)
    hard: tuple[int, str | None, int] = (0, None, 0)
    sends: list[Envelope] = []
    promises: list[Envelope] = []
    append_work: list[AppendWork] = []
    apply_work: list[ApplyWork] = []
    handed: int = 0
    stable: int = 0
    applying: int = 0
    applied: int = 0
    applying_bytes: int = 0
    applying_paused: bool = False
    restored: tuple[int, int, Config] | None = None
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

        etcd draws a random timeout here. A script either sets the timeout, or ticks long enough for the longest
        possible one. So raftlab takes the longest timeout.
        """
        self.election_elapsed = self.heartbeat_elapsed = 0
        self.timeout_ticks = 2 * self.options.election_ticks - 1
        self.pending_config_index = 0

    def peer(self, name: str) -> Peer:
        """Return what this leader remembers of another node."""
        return self.peers.setdefault(name, Peer())

    def drop_from(self, index: int) -> None:
        """Note that the log has dropped its entries from an index on. New entries at these indices must be written."""
        self.handed = min(self.handed, index - 1)
        self.stable = min(self.stable, index - 1)


class ScriptRules(Rules):
    """Rules that know the nodes of a script."""

    def __init__(self, members: dict[str, Member]) -> None:
        super().__init__()
        self.members = members


def member_of(step: Step) -> Member:
    """Return what etcd remembers of the node of a step."""
    rules = step.rules
    assert isinstance(rules, ScriptRules)
    return rules.members[step.node.name]
