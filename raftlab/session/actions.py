"""Define the menu of less common actions on a cluster, and the questions that each action asks.

If an action isn't possible, the user sees why. Most reasons come from `sim.command_checks`. This module adds a few, for
example for a command that would change nothing.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.core.commands import (
    AnyCommand,
    ChangeMembers,
    KeepAlive,
    LeaveJoint,
    Read,
    Remove,
    SetClock,
    SetDisk,
    SetTimer,
    StallDisk,
    TakeSnapshot,
    TransferLeadership,
    Watch,
)
from raftlab.core.errors import CommandError
from raftlab.core.model import LEADER, REMOVED, UP
from raftlab.core.operations import Put, parse
from raftlab.core.quorum import configuration
from raftlab.language import tr, tr_as
from raftlab.session.changes import typed_duration_us
from raftlab.sim.command_checks import check, resolve, why_useless

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from raftlab.core.model import Cluster, Node


_RECENT_ENTRIES: Final = 64
"""To suggest a key or a value, raftlab looks at this many entries at the end of each log."""
_LONGEST_COUNTER: Final = 9
"""raftlab suggests the next number only after a value with at most this many digits."""


class TextField(Struct, frozen=True):
    """The input field of an action. `suggest` returns its first text. The node's name replaces {} in the `hint`."""

    label: str
    suggest: Callable[[Cluster], str]
    hint: str


class Action(Struct, frozen=True):
    """An action is one row of the menu. `word` is the name of its command in lessons, such as "transfer".

    `command` makes the command from a node's name and a typed text. If the action needs a node, `question` asks for
    this node. If the action needs a text, `field` asks for this text.
    An action without `command` has its own dialog in `Menus.ask_for`.
    """

    label: str
    note: str
    word: str
    command: Callable[[str, str], AnyCommand] | None = None
    question: str = ""
    field: TextField | None = None


def _rate_ppm(text: str) -> int:
    """Convert a percentage to millionths: "110%" is 1,100,000."""
    found = re.fullmatch(r"(\d{1,5})(?:\.(\d{1,4}))?\s*%?", text)
    if found is None:
        raise CommandError(tr("{text!r} is not a speed. Write a percentage, such as 110%.", text=text))
    return int(found[1]) * 10_000 + int((found[2] or "").ljust(4, "0"))


def leases(cluster: Cluster) -> list[str]:
    """Return the names of the leases in the leader's state machine, or [] if there is no leader."""
    leader = cluster.leader()
    return [] if leader is None else list(leader.machine.leases())


def last_key(cluster: Cluster) -> str:
    """Return the key of the first `Put` command that `_recent_puts` finds, or "x" if it finds none."""
    return next((put.key for put in _recent_puts(cluster)), "x")


def _recent_puts(cluster: Cluster) -> Iterator[Put]:
    """Yield the `Put` commands at the end of each log, newest first. Begin with the leader, then the longest log."""
    leader = cluster.leader()
    for node in sorted(cluster.nodes.values(), key=lambda node: (node is leader, node.log.last_index), reverse=True):
        operations = (parse(entry.text) for entry in reversed(node.log.tail(_RECENT_ENTRIES)))
        yield from (it for it in operations if isinstance(it, Put))


_KEY: Final = tr("type a name, such as “x”. {} gets the request")
ACTIONS: Final = {
    "read": Action(
        tr("normal read"),
        tr("In a correct Raft, it is never stale."),
        "read",
        lambda node, key: Read(key, node or None),
        tr("Which node should answer?"),
        TextField(tr_as("a key", "read"), last_key, _KEY),
    ),
    "read-old": Action(
        tr("local read"),
        tr("You get a value fast, but it can be old."),
        "read",
        lambda node, key: Read(key, node or None, "serializable"),
        tr("Which node should answer?"),
        TextField(tr_as("a key", "read"), last_key, _KEY),
    ),
    "watch": Action(
        tr("watch a key"),
        tr("A node reports each change of a key."),
        "watch",
        lambda node, key: Watch(key, node or None),
        tr("Which node should report the changes?"),
        TextField(
            tr_as("a key", "watch"),
            last_key,
            tr("type the name of a key. {} gets the request. x* watches all keys that begin with x"),
        ),
    ),
    "transfer": Action(
        tr("hand over"),
        tr("The leader asks another node to lead."),
        "transfer",
        lambda node, _: TransferLeadership(node),
        tr("Which node should lead?"),
    ),
    "members": Action(tr("change the membership"), tr("You add or remove voters and learners."), "members"),
    "leave-joint": Action(
        tr("leave joint consensus"),
        tr("Only the new list of voters will count."),
        "leave-joint",
        lambda _, __: LeaveJoint(),
    ),
    "snapshot": Action(
        tr("take a snapshot"),
        tr("A snapshot replaces old entries."),
        "snapshot",
        lambda node, _: TakeSnapshot(node),
        tr("Which node should take a snapshot?"),
    ),
    "disk": Action(
        tr("slow a disk"),
        tr("You choose how long a disk needs to save."),
        "disk",
        lambda node, text: SetDisk(node, fsync_us=typed_duration_us(text)),
        tr("Which disk should be slow?"),
        TextField(tr("fsync takes"), lambda _: "20ms", tr("how long each fsync on {} takes, such as 20ms")),
    ),
    "stall": Action(
        tr("stop a disk"),
        tr("A disk saves nothing for a while."),
        "stall",
        lambda node, text: StallDisk(node, typed_duration_us(text)),
        tr("Which disk should stop for a while?"),
        TextField(tr("stop for"), lambda _: "500ms", tr("how long the disk of {} writes nothing, such as 500ms")),
    ),
    "timer": Action(
        tr("start an election"),
        tr("A node's election timer runs out now."),
        "timer",
        lambda node, _: SetTimer(node, 0),
        tr("Which node should start an election?"),
    ),
    "link": Action(tr("cut or repair one link"), tr("You choose two nodes and the direction."), "link"),
    "set": Action(tr("change a parameter"), tr("You change a timeout or another setting."), "set"),
    "clock": Action(
        tr("change a clock"),
        tr("A node's clock runs fast or slow."),
        "clock",
        lambda node, text: SetClock(node, _rate_ppm(text)),
        tr("Which clock should run fast or slow?"),
        TextField(
            tr("run at"),
            lambda _: "90%",
            tr("the clock speed of {}: 100% is normal, 110% is faster, and 50% is half as fast"),
        ),
    ),
    "keep-alive": Action(
        tr("keep a lease alive"),
        tr("The timer of a lease starts again."),
        "keep-alive",
        lambda _, lease: KeepAlive(lease),
        field=TextField(tr("keep alive"), lambda cluster: leases(cluster)[0], tr("the name of a lease")),
    ),
    "remove": Action(
        tr("switch off for ever"),
        tr("A node stops, and never starts again."),
        "remove",
        lambda node, _: Remove(node),
        tr("Which node should never start again?"),
    ),
    "histories": Action(tr("check the answers"), tr("Could one computer give these answers?"), "histories"),
}
"""The menu offers the actions in this order."""


def refusal(cluster: Cluster, command: AnyCommand) -> str:
    """Return why a command can't run now, or "" if it can."""
    try:
        check(cluster, resolve(cluster, command))
    except CommandError as error:
        return str(error)
    return ""


def why_not(cluster: Cluster, name: str) -> str:
    """Return why an action isn't possible now, or "" if it is possible."""
    if name in ("transfer", "members", "leave-joint", "keep-alive") and cluster.leader() is None:
        return tr("this action needs a leader")
    if name == "leave-joint" and not configuration(cluster).outgoing:
        return tr("there is only one list of voters")
    if name == "keep-alive" and not leases(cluster):
        return tr("there is no lease. First send `lease grant L1 10s`")
    if not ACTIONS[name].question:
        return ""
    reasons = [node_refusal(cluster, name, node) for node in present(cluster)]
    if not all(reasons):
        return ""
    is_clear_alone = len(set(reasons)) == 1 and not any(_node_note(cluster, name, it) for it in present(cluster))
    return reasons[0] if is_clear_alone else tr("no node can do this now")


def node_refusal(cluster: Cluster, name: str, node: str) -> str:
    """Return why an action isn't possible on this node now, or "" if it is possible."""
    if note := _node_note(cluster, name, node):
        return note
    action = ACTIONS[name]
    assert action.command is not None
    text = action.field.suggest(cluster) if action.field else ""
    return refusal(cluster, action.command(node, text))


def _node_note(cluster: Cluster, name: str, node: str) -> str:
    """Return a short reason against an action, or "". The reason has no subject, because it follows the node's name."""
    if name in ("timer", "snapshot") and cluster.nodes[node].status is not UP:
        return tr("doesn't run")
    if name == "snapshot" and why_useless(cluster, TakeSnapshot(node)):
        return tr("has applied no new entries")
    if name == "timer" and cluster.nodes[node].role is LEADER:
        return tr("is a leader already")
    if name == "transfer":
        leader = cluster.leader()
        if leader is not None and leader.name == node:
            return tr("is the leader already")
        config = configuration(cluster)
        if node not in config.voters:
            return (
                tr("isn't in the new list of voters")
                if node in config.outgoing
                else tr("has no vote, so it can't lead")
            )
    return ""


def members_now(cluster: Cluster) -> ChangeMembers:
    """Return a `ChangeMembers` command that lists the current voters and learners, without removed nodes."""
    config, there = configuration(cluster), present(cluster)
    voters, learners = (tuple(name for name in names if name in there) for names in (config.voters, config.learners))
    return ChangeMembers(voters, learners)


def present(cluster: Cluster) -> dict[str, Node]:
    """Return the nodes that are not removed."""
    return {name: node for name, node in cluster.nodes.items() if node.status is not REMOVED}


def next_value(cluster: Cluster) -> str:
    """Suggest a client's next command. After "shop=6", the result is "shop=7"."""
    if puts := [put for put in _recent_puts(cluster) if put.value.isdecimal() and len(put.value) <= _LONGEST_COUNTER]:
        key = puts[0].key
        return f"{key}={max(int(put.value) for put in puts if put.key == key) + 1}"
    return f"x={max(node.log.last_index for node in cluster.nodes.values()) + 1}"


def next_name(taken: list[str]) -> str:
    """Return a name for a new node: "n6" if the highest name in `taken` is "n5"."""
    numbers = [int(name[1:]) for name in taken if name[:1] == "n" and name[1:].isdecimal()]
    number = max(numbers, default=0) + 1
    return f"n{number}"
