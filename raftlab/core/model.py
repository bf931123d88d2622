"""The state of a cluster: the nodes, the links between them, and the messages on their way.

A Cluster contains everything that a simulation needs to continue. So you can start a different run from any position of
a trace. Only an event's `evolve` changes a Cluster. Other modules get a copy (`Cluster.copy`). Later events don't
change this copy.

None and UNKNOWN are different. None means "nobody", as in no vote or no leader. UNKNOWN means that a log file doesn't
give the value. UNKNOWN has the type Any, so that the engine needs no checks: in a simulation, every value is known.

Times are integer microseconds since the start. An imported trace uses microseconds since the Unix epoch, or step
numbers. Log indices count from 1, and positions in a trace count from 0.
"""

from __future__ import annotations

import re
from enum import Enum
from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.core.clients import Client, Request, Workload
from raftlab.core.commands import AnyCommand
from raftlab.core.errors import TraceError
from raftlab.core.log import UNKNOWN, Entry, Log
from raftlab.core.machine import Machine
from raftlab.core.node_parts import (
    CatchUp,
    Config,
    Disk,
    Fsync,
    Held,
    Link,
    PendingRead,
    Progress,
    Receiving,
    Snapshot,
    Timer,
    Traffic,
    Watch,
)
from raftlab.core.settings import DiskModel, LinkModel, Parameters
from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Iterable

    from raftlab.core.events import Event, MessageDuplicated, MessageSent

__all__ = [
    "CANDIDATE", "CRASHED", "FOLLOWER", "LEADER", "PAUSED", "PRE_CANDIDATE", "REMOVED", "UNKNOWN", "UP",
    "CatchUp", "Client", "Cluster", "Config", "Disk", "DiskModel", "Entry", "Fsync", "Held", "Link", "LinkModel", "Log",
    "Machine", "Node", "Nodes", "Parameters", "PendingRead", "Progress", "Receiving", "Request", "Role", "Scheduled",
    "Snapshot", "Status", "Timer", "Watch", "Workload",
]  # fmt: skip


class Role(Enum):
    """The role of a node (5.1). Only PreVote uses PRE_CANDIDATE (dissertation 9.6)."""

    FOLLOWER = "follower"
    PRE_CANDIDATE = "pre_candidate"
    CANDIDATE = "candidate"
    LEADER = "leader"


class Status(Enum):
    """The state of a node's process."""

    UP = "up"
    CRASHED = "crashed"
    PAUSED = "paused"
    REMOVED = "removed"


# Rules check the role at every message. Reading `FOLLOWER` is five times faster than reading `Role.FOLLOWER`.
FOLLOWER: Final = Role.FOLLOWER
PRE_CANDIDATE: Final = Role.PRE_CANDIDATE
CANDIDATE: Final = Role.CANDIDATE
LEADER: Final = Role.LEADER
UP: Final = Status.UP
CRASHED: Final = Status.CRASHED
PAUSED: Final = Status.PAUSED
REMOVED: Final = Status.REMOVED


class Scheduled(Struct, frozen=True):
    """A command in a scenario's script, with the time at which it runs."""

    at_us: int
    command: AnyCommand


class Node(Struct, gc=False):  # With `gc=False`, events can set the fields faster.
    """The state of one node.

    Raft:
    - `config` is the configuration in use, and `first_config` is the configuration at the start.
    - `config_index` is the log index of `config`. It is 0 if `config` is the first one or comes from a snapshot.
    - `votes` has the answers that a candidate has counted, including its own vote.
    - `committed_at_crash` is the commit index just before the last crash. Only pictures and texts use it.
    - `highest_at_crash` is the highest commit index just before any crash. Only queries use it.

    Clients:
    - `reads` has the reads that wait for an answer, and `watches` has the watches. Both use IDs as keys.
    - `waiting` has the requests that a leader must still answer, by log index.
    - `leases` has the time when each etcd lease ends.

    Read leases (the times are on the leader's own clock):
    - `acked[peer]` is the sending time of the latest message that `peer` has answered.
    - A lease can start only with a message that the leader sent after `lease_after_us`.
    - `lease_broken` is set if the leader has started a transfer in this term. A transfer makes a lease unsafe.

    Simulated times:
    - `started_us` is when the node last restarted.
    - `heard_us` is when the node last heard from a leader.
    - `active_us[peer]` is when the last answer of `peer` arrived, or when `peer` became a voter.
    - `blocked_us` is when the node last refused a candidate whose log was behind.

    The node's own clock:
    - The clock showed `clock_us` at the simulated time `clock_set_us`. Since then, its speed is `clock_rate_ppm`.

    Timers, disk and network:
    - `timers` has the running timers by name: "election", "heartbeat", "quorum", "transfer", "batch" or "lease".
    - `disk` is None if the disk has no delays. `disk_model` is None if the disk uses the cluster's parameters.
    - `torn` is set if the disk has lost saved data in a crash.
    - The disk hangs until `stalled_us`. `held` has the messages that wait for the disk.
    - `sent[peer]` says what the node has sent to `peer` so far.

    Copies of a node share `reads`, `watches`, `leases` and `held`. So replace these fields, and never change them in
    place.
    """

    name: str
    id: str | None = None
    status: Status = UP
    role: Role = FOLLOWER
    current_term: int = 0
    voted_for: str | None = None
    leader: str | None = None
    commit_index: int = 0
    last_applied: int = 0
    log: Log = UNKNOWN
    config: Config = UNKNOWN
    config_index: int = 0
    first_config: Config = UNKNOWN
    votes: dict[str, bool] = UNKNOWN
    progress: dict[str, Progress] = UNKNOWN
    acked: dict[str, int] = UNKNOWN
    active_us: dict[str, int] = UNKNOWN
    transfer_to: str | None = None
    lease_broken: bool = False
    lease_after_us: int = -1
    catch_up: CatchUp | None = None
    reads: dict[str, PendingRead] = {}
    snapshot: Snapshot | None = None
    receiving: Receiving | None = None
    machine: Machine = UNKNOWN
    waiting: dict[int, tuple[str, int]] = UNKNOWN
    watches: dict[str, Watch] = {}
    leases: dict[str, int] = {}
    timers: dict[str, Timer] = UNKNOWN
    timeouts_drawn: int = 0
    clock_rate_ppm: int = 1_000_000
    clock_set_us: int = 0
    clock_us: int = 0
    disk: Disk | None = None
    disk_model: DiskModel | None = None
    stalled_us: int = 0
    fsyncs: int = 0
    crashes: int = 0
    committed_at_crash: int = 0
    highest_at_crash: int = 0
    torn: bool = False
    started_us: int | None = None
    heard_us: int | None = None
    blocked_us: int | None = None
    held: tuple[Held, ...] = ()
    sent: dict[str, Traffic] = UNKNOWN

    @classmethod
    def blank(cls, name: str, config: Config) -> Node:
        """Return a new node with term 0 and an empty log."""
        return cls(
            name, log=Log(), config=config, first_config=config, votes={}, progress={}, acked={}, timers={},
            machine=Machine(), waiting={}, sent={}, active_us={},
        )  # fmt: skip

    @classmethod
    def unseen(cls, name: str) -> Node:
        """Return a node that has only a name. Its term, role, log and other Raft state are UNKNOWN."""
        node = cls.blank(name, UNKNOWN)
        node.status = node.role = node.current_term = node.voted_for = node.leader = UNKNOWN
        node.commit_index = node.last_applied = UNKNOWN
        node.log.last_index = node.log.last_term = UNKNOWN
        return node

    def copy(self) -> Node:
        """Return an independent copy of the node."""
        twin: Node = self.__copy__()  # type: ignore[attr-defined]  # This is faster than `copy.copy`.
        twin.log = self.log.copy()
        twin.votes = self.votes.copy()
        twin.progress = self.progress.copy()
        twin.acked = self.acked.copy()
        twin.active_us = self.active_us.copy()
        twin.timers = self.timers.copy()
        twin.sent = self.sent.copy()
        twin.machine = self.machine.copy()
        twin.waiting = self.waiting.copy()
        return twin

    def clock(self, now_us: int) -> int:
        """Return the time that this node's own clock shows at the simulated time `now_us`."""
        return self.clock_us + (now_us - self.clock_set_us) * self.clock_rate_ppm // 1_000_000

    @property
    def never_ran(self) -> bool:
        """Whether the node is down only because nobody has started it yet."""
        return self.status is CRASHED and not self.crashes

    @property
    def newest_snapshot_index(self) -> int:
        """The last index in the node's newest snapshot, or 0. The log can still have some entries up to this index."""
        return self.log.snapshot_index if self.snapshot is None else self.snapshot.index

    @property
    def durable_index(self) -> int:
        """The last index of the log that is on disk."""
        return self.log.last_index if self.disk is None else self.disk.index


class Nodes(dict[str, Node]):
    """The nodes by name. Looking up a new name adds a node with `Node.unseen`."""

    if TYPE_CHECKING:

        def __getitem__(self, name: str | None) -> Node:
            """Return the node with this name.

            The type of `name` includes None only because `Event.node` can be None.
            """

    def __missing__(self, name: str | None) -> Node:
        if name is None:
            raise TraceError(tr("an event in this trace has no node. Use an unchanged copy of the trace"))
        found = self[name] = Node.unseen(name)
        return found


class Cluster:
    """The state of the whole cluster after the events of a trace, up to some position.

    `position` is the position of the next event. This is also the number of events so far. `flights` has the messages
    that are on their way. The key of a message is the position of the event that sent or duplicated it. `links[a][b]`
    is the link from a to b. Copies share `links`, so a change must replace the whole table. `link_model` describes the
    links that are not in the table. `script[script_done:]` has the commands that haven't run yet.

    This is a plain class with slots, because every event sets its attributes. In a normal Struct, setting an attribute
    would take five times as long.
    """

    __slots__ = (
        "clients", "flights", "link_model", "links", "nodes", "now_us", "off", "parameters", "position", "script",
        "script_done", "seed",
    )  # fmt: skip

    def __init__(self) -> None:
        self.now_us = 0
        self.position = 0
        self.seed = 0
        self.off: tuple[str, ...] = ()
        self.parameters = Parameters()
        self.script: tuple[Scheduled, ...] = ()
        self.script_done = 0
        self.nodes = Nodes()
        self.links: dict[str, dict[str, Link]] = {}
        self.link_model = LinkModel()
        self.flights: dict[int, MessageSent | MessageDuplicated] = {}
        self.clients: dict[str, Client] = {}

    @classmethod
    def empty(cls) -> Cluster:
        """Return the state before event 0. This state has no nodes."""
        return cls()

    def copy(self) -> Cluster:
        """Return an independent copy of the cluster. This takes only a few microseconds."""
        twin = Cluster.__new__(Cluster)
        for name in Cluster.__slots__:
            setattr(twin, name, getattr(self, name))
        twin.nodes = Nodes({name: node.copy() for name, node in self.nodes.items()})
        twin.flights = self.flights.copy()
        twin.clients = self.clients.copy()
        return twin

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Cluster):
            return NotImplemented
        return all(getattr(self, name) == getattr(other, name) for name in Cluster.__slots__)

    def __repr__(self) -> str:  # not translated
        return f"Cluster(at {self.now_us}, before event {self.position}, {', '.join(map(repr, self.nodes.values()))})"

    def disk_model(self, node: Node) -> DiskModel | None:
        """Return the speed of a node's disk, or None if the disk has no delays."""
        if node.disk_model is not None:
            return node.disk_model
        parameters = self.parameters
        has_delays = parameters.disk_write_us or parameters.disk_fsync_us or parameters.disk_fsync_jitter_us
        return parameters.disk_model if has_delays else None

    def add_disk_if_slow(self, node: Node) -> None:
        """Create a missing `node.disk` if the node's disk has delays. The node's current state counts as saved."""
        if node.disk is None and (node.stalled_us or self.disk_model(node) is not None):
            node.disk = Disk(node.current_term, node.voted_for, node.log.last_index)

    def fold(self, events: Iterable[Event]) -> None:
        """Apply the events to this state, in order."""
        position = self.position
        for event in events:
            event.evolve(self)
            self.now_us = event.at_us
            position += 1
            self.position = position

    def link(self, source: str, target: str) -> Link:
        """Return the link from one node to another. A link that is not in `links` uses `link_model` and is not cut."""
        ways = self.links.get(source)
        found = None if ways is None else ways.get(target)
        return Link(self.link_model) if found is None else found

    def is_cut(self, source: str, target: str) -> bool:
        found = self.links[source].get(target) if source in self.links else None
        return found is not None and found.cut

    def has_cut_link(self) -> bool:
        return any(self.is_cut(source, target) for source in self.nodes for target in self.nodes)

    def leaders(self) -> list[Node]:
        """Return the running and paused leaders. The highest term comes first, and unknown terms come last."""
        found = [node for node in self.nodes.values() if node.role is LEADER and node.status in (UP, PAUSED)]
        if len(found) > 1:  # This test only saves time: usually there is one leader.
            found.sort(key=lambda node: -1 if node.current_term is UNKNOWN else node.current_term, reverse=True)
        return found

    def leader(self) -> Node | None:
        """Return the leader with the highest term, or None."""
        leaders = self.leaders()
        return leaders[0] if leaders else None


def is_etcd_id(name: str) -> bool:
    """Return whether a node's name looks like an ID of etcd, such as "8e9e05c52164694d"."""
    return re.fullmatch("[0-9a-f]{12,16}", name) is not None


def original_name(node: str) -> str:
    """Return "n1" for "n1", "n1+" and "n1++". A trace adds "+" if a node with a new ID reuses an old name."""
    return node.rstrip("+")
