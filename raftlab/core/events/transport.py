"""Messages and timers."""

from __future__ import annotations

from raftlab.core.events.base import DETAIL, NOISE, Event
from raftlab.core.messages import AnyMessage
from raftlab.core.model import Cluster, Timer
from raftlab.core.node_parts import NO_TRAFFIC, Traffic


class MessageSent(Event, frozen=True, gc=False):
    """A node sends a message.

    `fate` says what will happen to the message: "deliver", "lose" (a random loss) or "cut" (the link is cut).
    If the bandwidth is limited, `free_us` is the time when the link can send the next message.
    """

    to: str
    message: AnyMessage
    due_us: int | None = None
    fate: str = "deliver"
    free_us: int = 0

    def importance(self) -> int:
        return _importance(self.message)

    def evolve(self, cluster: Cluster) -> None:
        cluster.flights[cluster.position] = self
        sender = cluster.nodes.get(self.node)  # type: ignore[arg-type]
        if sender is not None and self.due_us is not None:
            before = sender.sent.get(self.to, NO_TRAFFIC)
            sender.sent[self.to] = Traffic(before.messages + 1, self.due_us, self.free_us)


class MessageDuplicated(Event, frozen=True, gc=False):
    """The network delivers a message a second time. `original` is the position of the event that sent the message."""

    to: str
    message: AnyMessage
    original: int
    due_us: int | None = None
    fate: str = "deliver"

    def importance(self) -> int:
        return _importance(self.message)

    def evolve(self, cluster: Cluster) -> None:
        cluster.flights[cluster.position] = self


class MessageReceived(Event, frozen=True, gc=False):
    """A message arrives. `cause` is the position of the event that sent or duplicated the message."""

    starts_step = True

    sender: str
    message: AnyMessage | None = None

    def importance(self) -> int:
        return _importance(self.message)

    def evolve(self, cluster: Cluster) -> None:
        if self.cause is not None:
            cluster.flights.pop(self.cause, None)


class MessageDropped(Event, frozen=True, gc=False):
    """A message is lost.

    `reason` is one of these words:
    - "lose": The network lost the message.
    - "cut": The link is cut.
    - "down": The receiver isn't running.
    - "command": A command dropped the message.
    - "unseen": A log file shows that the message was sent, but no line shows that it arrived.
    """

    sender: str
    reason: str

    def evolve(self, cluster: Cluster) -> None:
        if self.cause is not None:
            cluster.flights.pop(self.cause, None)

    @property
    def starts_step(self) -> bool:
        return self.reason != "command"


class TimerSet(Event, frozen=True, gc=False):
    """A node starts a timer. If `drawn` is set, the timeout is random (5.2)."""

    weight = NOISE

    timer: str
    due_us: int
    drawn: bool = False

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.timers[self.timer] = Timer(self.due_us, cluster.position, self.at_us)
        if self.drawn:
            node.timeouts_drawn += 1
            if node.leader is not None:
                # A follower resets this timer whenever it hears from its leader.
                # So treat each reset as a message from the leader.
                # A vote for a candidate also resets the timer. In that case, `heard_us` is a little too late.
                node.heard_us = self.at_us


class TimerFired(Event, frozen=True, gc=False):
    """A timer runs out."""

    weight = NOISE
    starts_step = True

    timer: str

    def evolve(self, cluster: Cluster) -> None:
        cluster.nodes[self.node].timers.pop(self.timer, None)


class TimerCancelled(Event, frozen=True, gc=False):
    """A node stops a running timer."""

    weight = NOISE

    timer: str

    def evolve(self, cluster: Cluster) -> None:
        cluster.nodes[self.node].timers.pop(self.timer, None)


def _importance(message: AnyMessage | None) -> int:
    return NOISE if message is not None and message.is_routine else DETAIL
