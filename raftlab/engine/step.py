"""One step of one node: a message, a timer or a request reaches the node, and its rules emit events.

Nothing interrupts a step, and a step reads and changes only one node. The caller provides the network, the timers and
the disks (see `World`). That caller is the simulation, the search of `raftlab explore`, or a test.

`receive` checks the term of each message before it passes the message to a rule (§5.1).
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Protocol

from raftlab.core.messages import PreVote, RequestVote
from raftlab.core.model import LEADER

if TYPE_CHECKING:
    from raftlab.core.chance import Chance
    from raftlab.core.events import Event
    from raftlab.core.messages import Message
    from raftlab.core.model import Cluster, Node
    from raftlab.engine.rules import Rules


class World(Protocol):
    """The rules use this interface to reach the network, the timers, the disks and the trace.

    A world has one Step. "The node" is the node of this Step.
    """

    def emit(self, event: Event) -> int:
        """Record an event, and update the cluster with it. Return the event's position in the trace."""

    def send(self, to: str, message: Message, rule: str) -> None:
        """Send a message from the node, without waiting for the disk."""

    def set_timer(self, timer: str, after_us: int, rule: str, drawn: bool = False) -> None:
        """Restart a timer of the node. `after_us` is on the node's own clock. `drawn` marks a random duration."""

    def start_fsync(self) -> None:
        """Start an fsync for the unsaved data of the node."""


class Step:
    """Each rule gets a Step. A Step has the node and the time. It also offers the methods of its `World`.

    `enter` reuses the Step for the next node.
    """

    __slots__ = (
        "cause",
        "chance",
        "cluster",
        "emit",
        "node",
        "now_us",
        "rules",
        "send",
        "set_timer",
        "start_fsync",
    )

    node: Node
    now_us: int
    cause: int | None

    def __init__(self, cluster: Cluster, rules: Rules, chance: Chance, world: World) -> None:
        self.cluster = cluster
        self.rules = rules
        self.chance = chance
        self.emit = world.emit
        self.send = world.send
        self.set_timer = world.set_timer
        self.start_fsync = world.start_fsync

    def enter(self, node: Node, now_us: int, cause: int | None) -> None:
        """Begin a step of a node. The next events happen on that node, at `now_us`, because of the event `cause`."""
        self.node = node
        self.now_us = now_us
        self.cause = cause

    def because(self, position: int) -> None:
        """Name the event at `position` as the cause of the next events."""
        self.cause = position

    @property
    def stamp(self) -> tuple[int, str, int | None]:
        """Return an event's time, node and cause. For speed, a few rules pass these three values directly."""
        return self.now_us, self.node.name, self.cause

    @property
    def clock_us(self) -> int:
        """Return the time on this node's own clock."""
        return self.node.clock(self.now_us)

    def send_when_saved(self, to: str, message: Message, rule: str) -> None:
        """Send a message as soon as this node's term, vote and log are on disk (Figure 2)."""
        if self.node.disk is None:  # This disk saves everything at once.
            self.send(to, message, rule)
        else:
            self.rules.wait_for_disk(self, to, message, rule)

    def finish(self) -> None:
        """End the step. If the node has unsaved data, start an fsync."""
        if self.node.disk is not None:
            self.rules.persist(self)


def receive(step: Step, sender: str, message: Message) -> None:
    """Handle a message at `step.node`: check its term, and then call the rule for its type."""
    node, rules = step.node, step.rules
    if message.term != node.current_term:
        if message.term < node.current_term:
            # The message is from an older term, so its sender must learn the current term (§5.1).
            rules.reject_stale_term(step, sender, message)
            return
        if isinstance(message, RequestVote | PreVote) and rules.keep_to_leader(step, sender, message):
            return  # The node refuses, and doesn't move to the candidate's higher term (dissertation 4.2.3).
        # In a higher term, every node starts as a follower (§5.1).
        rules.adopt_term(step, message.term, sender)
    rules.handlers[type(message)](step, sender, message)
    if node.disk is not None:
        rules.persist(step)


def timer_fired(step: Step, timer: str) -> None:
    """Call the rule for a timer of `step.node` that has run out."""
    is_leader = step.node.role is LEADER
    if timer == "election" and not is_leader:
        step.rules.time_out(step)
    elif timer != "election" and is_leader:
        step.rules.leader_timers[timer](step)
    step.finish()
