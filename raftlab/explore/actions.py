"""Define the actions that a search can try at one node, such as a timeout or a restart.

An action runs the engine's rules. It also knows the commands that repeat it in a simulation.
"""

from __future__ import annotations

from itertools import combinations
from typing import TYPE_CHECKING, ClassVar, Final

from msgspec import Struct

from raftlab.core import commands
from raftlab.core.chance import Chance
from raftlab.core.events import FsyncDone, NodeRestarted
from raftlab.core.messages import Message
from raftlab.core.model import LEADER, UP
from raftlab.engine import receive, timer_fired
from raftlab.sim import disk

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from raftlab.engine import Step
    from raftlab.explore.limits import Limits

SESSION: Final = "alice"
"""This is the name of the only client that can repeat its command."""
_REPEATED: Final = "add x 1"
"""This client sends this command, because applying it twice gives another result."""


class Action(Struct, frozen=True, gc=False):
    """Something that happens at a node. If `limit` is set, it names the field of `Limits` that counts this action."""

    limit: ClassVar[str] = ""
    node: str

    def run(self, step: Step) -> None:
        """Do this action at `step.node`, with the engine's rules."""
        raise NotImplementedError

    def commands(self) -> tuple[commands.AnyCommand, ...]:
        """Return the commands that make this happen in a simulation. Timers, messages and disks need none."""
        return ()


class Receive(Action, frozen=True, cache_hash=True):
    """A message arrives."""

    sender: str
    message: Message

    def run(self, step: Step) -> None:
        receive(step, self.sender, self.message)


class TimeOut(Action, frozen=True):
    """A timer runs out."""

    timer: str

    def run(self, step: Step) -> None:
        timer_fired(step, self.timer)


class Save(Action, frozen=True):
    """An fsync ends."""

    def run(self, step: Step) -> None:
        pending = step.node.disk.pending if step.node.disk else None
        if pending is not None:
            step.emit(FsyncDone(*step.stamp, "persist", pending.up_to, pending.term, pending.vote))
            step.rules.fsync_done(step)


class Propose(Action, frozen=True):
    """A client sends a command."""

    limit = "commands"
    text: str
    session: bool

    def run(self, step: Step) -> None:
        step.rules.accept_proposal(step, self.text, SESSION, 1, self.session)
        step.finish()

    def commands(self) -> tuple[commands.AnyCommand, ...]:
        return (commands.Propose(self.text, self.node),)


class Retry(Propose, frozen=True):
    """A client repeats its command."""

    limit = "retries"


class Read(Action, frozen=True):
    """A client reads the key `x`."""

    limit = "reads"
    number: int

    def run(self, step: Step) -> None:
        # The clock tells a leader which of its messages are older than a read. In a search, only reads move the clock.
        step.node.clock_us += 1
        step.rules.accept_read(step, "x", "bob", self.number, "linearizable")
        step.finish()

    def commands(self) -> tuple[commands.AnyCommand, ...]:
        return (commands.Read("x", self.node, client="bob"),)


class Keep(Chance):
    """Replaces the random choice in a crash: `entries` says how many unsaved log entries survive."""

    def __init__(self, entries: int) -> None:
        super().__init__(0)
        self._entries = entries

    def between(self, low: int, high: int, *key: object, **named: object) -> int:
        return min(low + self._entries, high)


class Restart(Action, frozen=True):
    """A node crashes and restarts at once.

    This also covers long crashes: for the other nodes, a crash looks the same as lost messages.
    """

    limit = "restarts"
    lose: ClassVar[int] = 0
    keep: int = 0

    def run(self, step: Step) -> None:
        step.emit(disk.crash(step.node, 0, 0, Keep(self.keep), self.lose))
        if not step.rules.refuse_torn_disk(step.node):
            step.emit(NodeRestarted(*step.stamp, None))
            step.rules.recover(step)

    def commands(self) -> tuple[commands.AnyCommand, ...]:
        return commands.Crash(self.node, self.lose), commands.Restart(self.node)


class Tear(Restart, frozen=True):
    """A node crashes, its disk loses the last entry, and the node tries to restart."""

    limit = "torn"
    lose = 1


class Compact(Action, frozen=True):
    """A node takes a snapshot."""

    limit = "snapshots"

    def run(self, step: Step) -> None:
        step.rules.take_snapshot(step)

    def commands(self) -> tuple[commands.AnyCommand, ...]:
        return (commands.TakeSnapshot(self.node),)


class Change(Action, frozen=True):
    """A leader gets a request for a membership change."""

    limit = "changes"
    command: commands.ChangeMembers

    def run(self, step: Step) -> None:
        step.rules.change_members(step, self.command)
        step.finish()

    def commands(self) -> tuple[commands.AnyCommand, ...]:
        return (self.command,)


def possible(step: Step, limits: Limits, used: Mapping[str, int]) -> list[Action]:
    """Return the actions that the limits allow at `step.node`, except for the arrival of messages.

    `used` says how often the run has used each limit so far, such as {"restarts": 1}.
    """
    actions = _actions(step, limits, used) if step.node.status is UP else ()
    return [it for it in actions if not it.limit or used.get(it.limit, 0) < getattr(limits, it.limit)]


def _changes(step: Step) -> Iterator[Change]:
    """Yield a membership change for each possible set of voters. Larger sets come first."""
    names = step.cluster.nodes
    for size in range(len(names), 0, -1):
        for voters in combinations(names, size):
            learners = tuple(it for it in step.node.config.learners if it not in voters)
            yield Change(step.node.name, commands.ChangeMembers(voters, learners))


def _actions(step: Step, limits: Limits, used: Mapping[str, int]) -> Iterator[Action]:
    node, name, sent = step.node, step.node.name, used.get("commands", 0)
    if node.disk is not None:
        yield Save(name)
    if node.role is LEADER:
        if limits.retries and not sent:
            yield Propose(name, _REPEATED, session=True)
        else:
            yield Propose(name, f"x={sent + 1}", session=False)
        if sent:
            yield Retry(name, _REPEATED, session=True)
        yield Read(name, used.get("reads", 0) + 1)
        yield TimeOut(name, "heartbeat")
        if used.get("changes", 0) < limits.changes:  # `possible` checks this too, but there are many changes.
            yield from _changes(step)
    elif node.current_term < limits.terms or "stand-without-raising-term" in step.cluster.off:
        yield TimeOut(name, "election")  # With this variant, an election never leads to a term above the limit.
    yield Compact(name)
    for keep in range(node.log.last_index - node.durable_index + 1):
        yield Restart(name, keep)
    if len(node.log):
        yield Tear(name)
