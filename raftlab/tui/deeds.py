"""What else can be done to a cluster, beside what has a key of its own: what, to which node, how much.

The engine's own reason (sim.commands) is what is said if something can't be done now. A few are added here for commands
that would be carried out and change nothing, since somebody who chooses them would wonder.
"""

from __future__ import annotations

import re
from functools import partial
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
from raftlab.core.model import LEADER, UP
from raftlab.core.times import parse_duration
from raftlab.session.changes import OFFERED, link_changes, link_state, parameter_change, parameter_text
from raftlab.sim.commands import check, resolve
from raftlab.tui.chooser import Chooser, Option
from raftlab.tui.choosing import node_label, node_options, present, written
from raftlab.tui.columns import MembersScreen
from raftlab.tui.prompt import Prompt
from raftlab.view.quorum import configuration

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.core.model import Cluster
    from raftlab.tui.acting import Acting


class Deed(Struct, frozen=True):
    """One thing to do: its words in the list, and what lessons call its command.

    `command` makes the command from a node and a typed text. `question` asks for the node, if there must be one.
    `field` asks for the text: the word before it, what it contains at first, and a hint. There, {} is the node.
    """

    label: str
    note: str
    word: str
    command: Callable[[str, str], AnyCommand] | None = None
    question: str = ""
    field: tuple[str, str, str] | None = None


def _duration(text: str) -> int:
    try:
        return parse_duration(text)
    except ValueError as error:
        raise CommandError(str(error)) from None


def _rate_ppm(text: str) -> int:
    """A percentage of true time in millionths: "110%" is 1,100,000."""
    found = re.fullmatch(r"(\d{1,5})(?:\.(\d{1,4}))?\s*%?", text)
    if found is None:
        raise CommandError(f"{text!r} is not a speed. Write a percentage, such as 110%.")
    return int(found[1]) * 10_000 + int((found[2] or "").ljust(4, "0"))


_KEY: Final = "the name of a key. {} gets the request"
DEEDS: Final = {
    "read": Deed(
        "read a key", "you get the newest value, or no answer", "read",
        lambda node, key: Read(key, node or None), "Which node should answer?", ("read", "", _KEY),
    ),
    "read-old": Deed(
        "read what a node has", "the answer comes at once, but can be old", "read",
        lambda node, key: Read(key, node or None, "serializable"), "Which node should answer?", ("read", "", _KEY),
    ),
    "watch": Deed(
        "watch a key", "a node reports each change of the key", "watch",
        lambda node, key: Watch(key, node or None), "Which node should report the changes?",
        ("watch", "", f"{_KEY}. x* watches all keys that begin with x"),
    ),
    "transfer": Deed(
        "hand over", "the leader asks another node to lead", "transfer",
        lambda node, _: TransferLeadership(node), "Which node should lead?",
    ),
    "members": Deed("change the membership", "add or remove voters and learners", "members"),
    "leave-joint": Deed(
        "leave joint consensus", "use only the new list of voters", "leave-joint", lambda _, __: LeaveJoint()
    ),
    "snapshot": Deed(
        "take a snapshot", "a snapshot replaces old entries", "snapshot",
        lambda node, _: TakeSnapshot(node), "Which node should take a snapshot?",
    ),
    "disk": Deed(
        "slow a disk", "you choose how long each fsync takes", "disk",
        lambda node, text: SetDisk(node, fsync_us=_duration(text)), "Which disk should be slow?",
        ("fsync takes", "20ms", "how long each fsync on {} takes, such as 20ms"),
    ),
    "stall": Deed(
        "stop a disk", "the disk writes nothing for a while", "stall",
        lambda node, text: StallDisk(node, _duration(text)), "Which disk should stop for a while?",
        ("stop for", "500ms", "how long the disk of {} writes nothing, such as 500ms"),
    ),
    "timer": Deed(
        "start an election", "the timer of a node runs out now", "timer",
        lambda node, _: SetTimer(node, 0), "Which node should start an election?",
    ),
    "link": Deed("cut or repair one link", "both directions, or only one", "link"),
    "set": Deed("change a parameter", "timeouts, PreVote, CheckQuorum and others", "set"),
    "clock": Deed(
        "change a clock", "a node's clock runs fast or slow", "clock",
        lambda node, text: SetClock(node, _rate_ppm(text)), "Which clock should run fast or slow?",
        ("run at", "110%", "the clock speed of {}: 100% is normal, 110% is 10% too fast, 50% is half as fast"),
    ),
    "keep-alive": Deed(
        "keep a lease alive", "the lease's timer starts again", "keep-alive",
        lambda _, lease: KeepAlive(lease), field=("keep alive", "", "the name of a lease"),
    ),
    "remove": Deed(
        "switch off for ever", "the node never starts again", "remove",
        lambda node, _: Remove(node), "Which node should never start again?",
    ),
    "histories": Deed("check the answers", "are the clients' answers linearizable?", "histories"),
}  # fmt: skip
"""In the order in which they are offered."""
WITH_KEY: Final = ("timer", "link", "set")
"""These deeds also have a key of their own."""


def refusal(cluster: Cluster, command: AnyCommand) -> str:
    """Why a command can't be carried out now; "" when it can."""
    try:
        check(cluster, resolve(cluster, command))
    except CommandError as error:
        return str(error)
    return ""


def why_not(cluster: Cluster, name: str) -> str:
    """Why a deed can't be done now; "" when it can."""
    if name in ("transfer", "members", "leave-joint", "keep-alive") and cluster.leader() is None:
        return "there is no leader to ask"
    if name == "leave-joint" and not configuration(cluster).outgoing:
        return "there is only one list of voters"
    if name == "keep-alive" and not leases(cluster):
        return "there is no lease. First write: lease grant L1 10s"
    if not DEEDS[name].question:
        return ""
    reasons = [node_refusal(cluster, name, node) for node in present(cluster)]
    return "" if not all(reasons) else (reasons[0] if len(set(reasons)) == 1 else "no node can do this now")


def node_refusal(cluster: Cluster, name: str, node: str) -> str:
    """Why a deed can't be done to a node now; "" when it can."""
    if name == "timer" and cluster.nodes[node].status is not UP:
        return "doesn't run"
    if name == "timer" and cluster.nodes[node].role is LEADER:
        return "is a leader already"
    if name == "transfer":
        leader = cluster.leader()
        if leader is not None and leader.name == node:
            return "is the leader already"
        if node not in configuration(cluster).voters:
            return "has no vote, so it can't lead"
    deed = DEEDS[name]
    assert deed.command is not None
    return refusal(cluster, deed.command(node, deed.field[1] if deed.field else ""))


def leases(cluster: Cluster) -> list[str]:
    """The leases that the leader knows."""
    leader = cluster.leader()
    return [] if leader is None else list(leader.machine.leases())


def members_now(cluster: Cluster) -> ChangeMembers:
    """The configuration as it is, as a wish."""
    config, there = configuration(cluster), present(cluster)
    voters, learners = (tuple(name for name in names if name in there) for names in (config.voters, config.learners))
    return ChangeMembers(voters, learners)


class More:
    """One walk through the windows, over a screen; it ends in a command for that screen, or in nothing."""

    def __init__(self, screen: Acting) -> None:
        self._screen = screen
        self._cluster: Cluster = screen.cluster()

    def begin(self) -> None:
        """Ask what shall be done."""
        options = []
        for name, deed in DEEDS.items():
            if self._screen.offers(deed.word):
                reason = why_not(self._cluster, name)
                options.append(Option(name, deed.label, reason or deed.note, not reason))
        if len(options) == 1 and options[0].possible:
            self.ask(options[0].value)
        elif len(options) == 1:
            self._screen.refused(f"You can't do this now: {options[0].note}.")
        else:
            Chooser("What do you want to do?", options).ask(self._screen, self.ask)

    def ask(self, name: str) -> None:
        """Ask for all that this deed needs, and give its command."""
        if name == "histories":
            self._screen.action_histories()
        elif name == "members":
            MembersScreen(self._cluster, members_now(self._cluster), self._refusal).ask(self._screen, self._screen.give)
        elif name == "link":
            options = node_options(self._cluster, lambda node: True)
            Chooser("Which node is at one end of the link?", options).ask(self._screen, self._ask_other_end)
        elif name == "set":
            self._ask_parameter()
        elif DEEDS[name].question:
            self._ask_node(name)
        else:
            self._ask_text(name, "")

    def _ask_node(self, name: str) -> None:
        """Ask for a node. Those to which this can't be done say why. A client can also ask whoever leads."""
        cluster, place = self._cluster, 0
        if DEEDS[name].word in ("read", "watch"):
            options = [*node_options(cluster, lambda node: True), Option("", "  the leader")]
            running = (at for at, node in enumerate(present(cluster)) if cluster.nodes[node].status is UP)
            place = len(options) - 1 if cluster.leader() else next(running, 0)
        else:
            reasons = {node: node_refusal(cluster, name, node) for node in present(cluster)}
            options = [Option(it, node_label(cluster, it), reason, not reason) for it, reason in reasons.items()]
        Chooser(DEEDS[name].question, options, place).ask(self._screen, lambda node: self._ask_text(name, node))

    def _ask_text(self, name: str, node: str) -> None:
        """Ask for what else the command needs, and give it."""
        make, field = DEEDS[name].command, DEEDS[name].field
        assert make is not None
        if field is None:
            self._screen.give(make(node, ""))
            return

        def possible(text: str) -> None:
            if reason := self._refusal(make(node, text)):
                raise CommandError(reason)

        label, value, hint = field
        if not value:
            value = leases(self._cluster)[0] if name == "keep-alive" else last_key(self._cluster)
        window = Prompt(label, value=value, hint=hint.format(node or "The leader"), check=possible)
        window.ask(self._screen, lambda text: self._screen.give(make(node, text)))

    def _ask_other_end(self, one: str) -> None:
        cluster = self._cluster
        options = [
            Option(it, node_label(cluster, it), "" if it == one else link_state(cluster, one, it), it != one)
            for it in present(cluster)
        ]
        window = Chooser(f"The link between {one} and which node?", options)
        window.ask(self._screen, lambda other: self._ask_link_change(one, other))

    def _ask_link_change(self, one: str, other: str) -> None:
        changes = link_changes(self._cluster, one, other)
        window = Chooser(f"The link between {one} and {other}", [Option(it, it) for it in changes])
        window.ask(self._screen, lambda words: self._screen.give(changes[words]))

    def _ask_parameter(self) -> None:
        words, now = self._screen.parameters() or tuple(OFFERED), self._cluster.parameters
        if len(words) == 1:
            self._ask_value(words[0])
        else:
            options = [Option(it, f"{it}: {parameter_text(now, it)}", OFFERED.get(it, "")) for it in words]
            Chooser("Which parameter should change?", options).ask(self._screen, self._ask_value)

    def _ask_value(self, word: str) -> None:
        """Ask for the new value of a parameter. A switch needs no question."""
        change = partial(parameter_change, self._cluster.parameters, word)
        value = parameter_text(self._cluster.parameters, word)
        if value in ("true", "false"):
            self._screen.give(change("false" if value == "true" else "true"))
        else:
            window = Prompt(word, value=value, hint=OFFERED.get(word, "the new value"), check=change)
            window.ask(self._screen, lambda text: self._screen.give(change(text)))

    def _refusal(self, command: AnyCommand) -> str:
        return refusal(self._cluster, command)


def last_key(cluster: Cluster) -> str:
    """The key that was written last, as far as the end of the longest log tells; "x" if none was."""
    return next((put.key for put in written(cluster)), "x")
