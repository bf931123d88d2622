"""The commands that a person, a lesson or a scenario can give to a cluster.

A command only asks for something. The events after its CommandGiven show what happened. `node=None` means the leader
that clients find. Durations are in microseconds. The groups of a partition are lists of node names.
"""

from __future__ import annotations

from msgspec import Struct

from raftlab.core.log import UNKNOWN


class Command(Struct, frozen=True, tag_field="do", tag=True, omit_defaults=True):
    """The base of all commands."""


class Propose(Command, frozen=True):
    """A client asks a node to write `text` (such as "x=3").

    With `retry_us`, the client has a session and repeats the request if no answer comes within this time (dissertation
    6.3).
    """

    text: str
    node: str | None = None
    client: str = "you"
    retry_us: int | None = None


class Read(Command, frozen=True):
    """A client asks a node for a key. `consistency` is "linearizable" or "serializable"."""

    key: str
    node: str | None = None
    consistency: str = "linearizable"
    client: str = "you"


class Crash(Command, frozen=True):
    """Crash a node. The data on its disk survives, except for the last `lose` entries.

    With `never_ran`, a new node is called "not started". For Raft, this makes no difference.
    """

    node: str
    lose: int = 0
    never_ran: bool = False


class Restart(Command, frozen=True):
    """Restart a crashed node from its disk."""

    node: str


class Pause(Command, frozen=True):
    """Pause a node, as a long garbage collection or a frozen virtual machine does."""

    node: str


class Resume(Command, frozen=True):
    """Let a paused node continue."""

    node: str


class Partition(Command, frozen=True):
    """Cut all links between the groups, in both directions. A node in no group is alone."""

    groups: tuple[tuple[str, ...], ...]


class Heal(Command, frozen=True):
    """Repair every cut link."""


class SetLink(Command, frozen=True):
    """Change one direction of a link, or `both`. Settings that aren't given stay the same."""

    source: str
    target: str
    both: bool = False
    cut: bool = UNKNOWN
    latency_us: int = UNKNOWN
    jitter_us: int = UNKNOWN
    loss_ppm: int = UNKNOWN
    duplicate_ppm: int = UNKNOWN
    reorder: bool = UNKNOWN
    distribution: str = UNKNOWN
    bandwidth: int = UNKNOWN


class DropMessage(Command, frozen=True):
    """Lose one message on its way. `flight` is the position of the event that sent the message."""

    flight: int


class DuplicateMessage(Command, frozen=True):
    """Let one message on its way arrive twice."""

    flight: int


class SetTimer(Command, frozen=True):
    """Let a running timer of a node fire `after_us` from now.

    This time replaces the random timeout. The rest of the node's state stays the same.
    """

    node: str
    after_us: int
    timer: str = "election"


class SetParameters(Command, frozen=True):
    """Change parameters of the cluster, all at once: some values are possible only together."""

    values: dict[str, int | bool | str]


class TransferLeadership(Command, frozen=True):
    """Ask the leader to transfer its leadership to `target` (dissertation 3.10)."""

    target: str


class ChangeMembers(Command, frozen=True):
    """Ask the leader for a membership change (section 6). A name that no node has creates a new node.

    `mode` is "joint" or "single" (dissertation 4.3, 4.1); None takes the cluster's parameter. With `leave` "explicit",
    a joint configuration stays until LeaveJoint.
    """

    voters: tuple[str, ...]
    learners: tuple[str, ...] = ()
    mode: str | None = None
    leave: str = "auto"


class LeaveJoint(Command, frozen=True):
    """Ask the leader to end the joint configuration (section 6)."""


class Remove(Command, frozen=True):
    """Switch a node off for ever."""

    node: str


class SetClock(Command, frozen=True):
    """Let a node's clock run faster or slower, in parts per million of true time."""

    node: str
    rate_ppm: int


class SetDisk(Command, frozen=True):
    """Change the speed of a node's disk. Values that aren't given become 0."""

    node: str
    write_us: int = 0
    fsync_us: int = 0
    jitter_us: int = 0


class StallDisk(Command, frozen=True):
    """Let a node's disk hang for a while."""

    node: str
    for_us: int


class Watch(Command, frozen=True):
    """A client watches a key on a node (as in etcd). With `*` at the end, it watches all keys with this prefix."""

    key: str
    node: str | None = None
    client: str = "you"


class KeepAlive(Command, frozen=True):
    """A client renews a lease with the leader (etcd's lease)."""

    lease: str


class TakeSnapshot(Command, frozen=True):
    """Ask a node to compact its log (section 7)."""

    node: str


AnyCommand = (
    Propose | Read | Crash | Restart | Pause | Resume | Partition | Heal | SetLink | DropMessage | DuplicateMessage
    | SetTimer | SetParameters | TransferLeadership | ChangeMembers | LeaveJoint | Remove | TakeSnapshot | SetClock
    | SetDisk | StallDisk | Watch | KeepAlive
)  # fmt: skip
