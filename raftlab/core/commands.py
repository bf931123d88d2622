"""The commands that a person, a lesson or a scenario can give to a cluster.

A command can fail. In a trace, the events after CommandGiven show what really happened. If `node` is None, the command
goes to the current leader. Durations are in microseconds. The groups of a partition are lists of node names.
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import reduce
from operator import or_
from typing import TYPE_CHECKING, Self

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.log import UNKNOWN

_NODE_FIELDS = ("node", "source", "target")
"""In every command, a field with one of these names has the name of one node."""


class Command(Struct, frozen=True, tag_field="do", tag=True, omit_defaults=True):
    """The base of all commands."""

    def needed_nodes(self) -> list[str]:
        """Return the names of the nodes that must exist before this command runs. A name can be an alias."""
        return [name for field in _NODE_FIELDS if (name := getattr(self, field, None)) is not None]

    def renamed(self, new_names: Mapping[str, str]) -> Self:
        """Return this command with other names for its nodes. A name that isn't in `new_names` stays."""
        old = {field: getattr(self, field, "") for field in _NODE_FIELDS}
        return replace(self, **{field: new_names[name] for field, name in old.items() if name in new_names})


class Propose(Command, frozen=True):
    """A client asks a node to write `text` (such as "x=3").

    If `retry_us` is set, the client has a session (dissertation 6.3). The client then repeats the request if no answer
    comes within `retry_us`.
    """

    text: str
    node: str | None = None
    client: str = "you"
    retry_us: int | None = None


class Read(Command, frozen=True):
    """A client asks a node for the value of a key. `consistency` is "linearizable" or "serializable"."""

    key: str
    node: str | None = None
    consistency: str = "linearizable"
    client: str = "you"


class Crash(Command, frozen=True):
    """Crash a node. The data on its disk survives, except for the last `lose` entries.

    If `never_ran` is set, raftlab shows the node as "not started" instead of "crashed".
    """

    node: str
    lose: int = 0
    never_ran: bool = False


class Restart(Command, frozen=True):
    """Restart a crashed node from its disk."""

    node: str


class Pause(Command, frozen=True):
    """Pause a node. In a real system, a long garbage collection can cause such a pause."""

    node: str


class Resume(Command, frozen=True):
    """Let a paused node continue."""

    node: str


class Partition(Command, frozen=True):
    """Cut all links between the groups, in both directions. A node in no group is cut off from all others."""

    groups: tuple[tuple[str, ...], ...]

    def needed_nodes(self) -> list[str]:
        return [name for group in self.groups for name in group]

    def renamed(self, new_names: Mapping[str, str]) -> Self:
        return replace(self, groups=tuple(_renamed(group, new_names) for group in self.groups))


class Heal(Command, frozen=True):
    """Repair every cut link."""


class SetLink(Command, frozen=True):
    """Change the link that goes from `source` to `target`.

    If `both` is set, change the opposite direction too. If a field is UNKNOWN, this setting keeps its old value.
    """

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
    """Drop a message that is on its way. `flight` is the trace position of the event that sent the message."""

    flight: int


class DuplicateMessage(Command, frozen=True):
    """Deliver a message twice. `flight` is the trace position of the event that sent the message."""

    flight: int


class SetTimer(Command, frozen=True):
    """Make a node's running timer fire `after_us` microseconds from now, instead of at its planned time."""

    node: str
    after_us: int
    timer: str = "election"


class SetParameters(Command, frozen=True):
    """Change several parameters in one step, because some values are valid only together."""

    values: dict[str, int | bool | str]


class TransferLeadership(Command, frozen=True):
    """Ask the leader to transfer its leadership to `target` (dissertation 3.10)."""

    target: str


class ChangeMembers(Command, frozen=True):
    """Ask the leader for a membership change (section 6). A new name in `voters` or `learners` creates a node.

    `mode` is "joint" (dissertation 4.3) or "single" (dissertation 4.1). If `mode` is None, the parameter `membership`
    decides. If `leave` is "explicit", a joint configuration stays until the command LeaveJoint.
    """

    voters: tuple[str, ...]
    learners: tuple[str, ...] = ()
    mode: str | None = None
    leave: str = "auto"

    def renamed(self, new_names: Mapping[str, str]) -> Self:
        return replace(self, voters=_renamed(self.voters, new_names), learners=_renamed(self.learners, new_names))


class LeaveJoint(Command, frozen=True):
    """Ask the leader to end the joint configuration (section 6)."""


class Remove(Command, frozen=True):
    """Switch a node off for ever."""

    node: str


class SetClock(Command, frozen=True):
    """Change the speed of a node's clock. A `rate_ppm` of 1_000_000 is normal, and 2_000_000 is twice as fast."""

    node: str
    rate_ppm: int


class SetDisk(Command, frozen=True):
    """Change the speed of a node's disk. Each delay that the command doesn't give becomes 0."""

    node: str
    write_us: int = 0
    fsync_us: int = 0
    jitter_us: int = 0


class StallDisk(Command, frozen=True):
    """Make a node's disk hang for `for_us` microseconds."""

    node: str
    for_us: int


class Watch(Command, frozen=True):
    """A client watches a key on a node, as in etcd. A key such as `a*` means all keys that begin with `a`."""

    key: str
    node: str | None = None
    client: str = "you"


class KeepAlive(Command, frozen=True):
    """A client asks the leader to renew an etcd lease."""

    lease: str


class TakeSnapshot(Command, frozen=True):
    """Ask a node to take a snapshot and delete old entries from its log (section 7)."""

    node: str


def _renamed(names: tuple[str, ...], new_names: Mapping[str, str]) -> tuple[str, ...]:
    return tuple(new_names.get(name, name) for name in names)


if TYPE_CHECKING:
    AnyCommand = Command
else:  # To decode a command, msgspec needs the union of all classes.
    AnyCommand = reduce(or_, Command.__subclasses__())
