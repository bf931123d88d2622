"""The network: when a message arrives, or whether it is lost.

When a node sends a message, the network decides at once whether and when it arrives. The MessageSent event records this
decision. Each link has its own random numbers, so an extra message doesn't change the delays on other links. Like TCP,
a link keeps the order of its messages, unless `reorder` is on.
"""

from __future__ import annotations

from math import ceil
from typing import Final

from msgspec import Struct

from raftlab.core.chance import Chance, Stream
from raftlab.core.events import MessageSent
from raftlab.core.messages import AppendEntries, InstallSnapshot, Message, Proposal
from raftlab.core.model import Cluster, LinkModel
from raftlab.core.node_parts import NO_TRAFFIC
from raftlab.engine import Step
from raftlab.sim.jitter import DRAW_BITS, UNEVEN_JITTERS

HEADER_BYTES: Final = 64
"""A message without entries or snapshot data has this many bytes."""
_ENTRY_BYTES: Final = 16
"""An entry has this many bytes in addition to its text."""
_MILLION: Final = 1_000_000

# Each message gets one draw with 64 bits. The lowest 24 bits decide its jitter.
# The next 20 bits decide whether the message is lost, and the highest 20 bits whether it arrives twice.
_JITTER_MASK: Final = (1 << DRAW_BITS) - 1
_LOSS_SHIFT, _COPY_SHIFT, _CHANCE_MASK = DRAW_BITS, DRAW_BITS + 20, (1 << 20) - 1
_COPY_DELAY_SHIFT: Final = 8
"""No bits are left for the delay of a copy. So this delay reuses the 24 bits from this bit on."""


class _Channel(Struct, frozen=True, gc=False):
    """One direction of a link. `draws` are its own random numbers, or None if nothing on this link is random."""

    model: LinkModel
    is_cut: bool
    draws: Stream | None
    losses: int  # If a message's 20 bits for losses are below this number, the message is lost.
    copies: int  # This is the same limit for a message that arrives twice.


class Network:
    """The links of one cluster."""

    def __init__(self, cluster: Cluster, chance: Chance) -> None:
        self._cluster = cluster
        self._chance = chance
        self._links = cluster.links
        self._channels: dict[str, dict[str, _Channel]] = {}  # This is a cache. Its keys are sender and receiver.

    def send(self, step: Step, to: str, message: Message, rule: str) -> tuple[MessageSent, int | None]:
        """Decide whether and when a message of the step's node arrives.

        Return the event with this decision, and the time at which a copy of the message arrives (or None).
        """
        sender, now_us = step.node, step.now_us
        if self._cluster.links is not self._links:  # Each change of a link creates a new `cluster.links`.
            self._links, self._channels = self._cluster.links, {}
        try:
            channel = self._channels[sender.name][to]
        except KeyError:
            channel = self._add_channel(sender.name, to)
        model, before = channel.model, sender.sent.get(to, NO_TRAFFIC)
        draw = 0 if channel.draws is None else channel.draws.draw(before.messages)

        due_us, free_us = now_us + model.latency_us, before.free_us
        if model.bandwidth:
            free_us = max(now_us, free_us) + size_of(message) * _MILLION // model.bandwidth
            due_us = free_us + model.latency_us
        if model.distribution == "uniform":
            due_us += (draw & _JITTER_MASK) * (model.jitter_us + 1) >> DRAW_BITS
        else:
            due_us += UNEVEN_JITTERS[model.distribution](model.jitter_us, draw & _JITTER_MASK)
            if due_us < now_us:  # A normal jitter can be negative.
                due_us = now_us

        fate, copy_due_us = "deliver", None
        if channel.is_cut:
            fate = "cut"
        elif channel.losses and (draw >> _LOSS_SHIFT & _CHANCE_MASK) < channel.losses:
            fate = "lose"
        elif channel.copies and (draw >> _COPY_SHIFT) < channel.copies:
            longest_us = model.latency_us + model.jitter_us
            copy_due_us = due_us + 1 + ((draw >> _COPY_DELAY_SHIFT & _JITTER_MASK) * (longest_us + 1) >> DRAW_BITS)

        if due_us < before.last_due_us and not model.reorder:
            due_us = before.last_due_us
        sent = MessageSent(now_us, sender.name, step.cause, rule, to, message, due_us, fate, free_us)  # type: ignore[arg-type]
        return sent, copy_due_us

    def _add_channel(self, sender: str, to: str) -> _Channel:
        link = self._cluster.link(sender, to)
        is_random = link.model.jitter_us or link.model.loss_ppm or link.model.duplicate_ppm
        draws = self._chance.stream("link", f"{sender}>{to}") if is_random else None
        losses, copies = _limit(link.model.loss_ppm), _limit(link.model.duplicate_ppm)
        channel = self._channels.setdefault(sender, {})[to] = _Channel(link.model, link.cut, draws, losses, copies)
        return channel


def _limit(probability_ppm: int) -> int:
    """Return a limit. A random number with 20 bits is below this limit with the given probability."""
    return ceil(probability_ppm * (_CHANCE_MASK + 1) / _MILLION)


def size_of(message: Message) -> int:
    """Return the approximate size of a message in bytes."""
    if isinstance(message, (AppendEntries, Proposal)):
        return HEADER_BYTES + sum([_ENTRY_BYTES + len(entry.text) for entry in message.entries])
    return HEADER_BYTES + (len(message.data) if isinstance(message, InstallSnapshot) else 0)
