"""Find the arrows of a space-time diagram. Each arrow shows one message, and whether it arrived.

A message can be sent before the visible events, or arrive after them. A log file can also show only one end of a
message. Each case looks different, so that a picture never shows more than the trace does.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from enum import Enum

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core.messages import Message

Sending = e.MessageSent | e.MessageDuplicated
Ending = e.MessageReceived | e.MessageDropped


class Fate(Enum):  # not translated
    """These values say what happened to a message, as far as the visible events show."""

    ARRIVES = "arrives"
    LOST = "lost"
    UNDER_WAY = "under way"
    UNSEEN = "not seen to arrive"
    UNSENT = "not seen to leave"


class Arrow(Struct, frozen=True, gc=False):
    """An arrow shows one message. `sent` and `ends` are the trace positions of its start and its end.

    A position is None if it is unknown. `sent` can be before the first visible event.
    """

    source: str
    target: str
    message: Message | None
    fate: Fate
    sent: int | None
    ends: int | None


def find_arrows(events: Sequence[e.Event], first: int, before: Mapping[int, Sending]) -> list[Arrow]:
    """Return an arrow for each message that is sent, arrives or gets lost in these events, in order.

    `first` is the position of the first event. `before` has the messages that are already under way at this position,
    like `Cluster.flights`.
    """
    found: dict[int, Arrow] = {}  # The key is the position of the message's first event in the window.
    for position, event in enumerate(events, first):
        if isinstance(event, Sending):
            found[position] = Arrow(str(event.node), event.to, event.message, Fate.UNDER_WAY, position, None)
        elif isinstance(event, Ending):
            if event.cause in found and found[event.cause].sent == event.cause:
                found[event.cause] = replace(found[event.cause], fate=_fate(event), ends=position)
            else:
                found[position] = _from_outside(event, position, before)
    return list(found.values())


def _from_outside(event: Ending, position: int, before: Mapping[int, Sending]) -> Arrow:
    """Return the arrow of a message that was sent before the visible events, or at an unknown time."""
    sending = None if event.cause is None else before.get(event.cause)
    received = event.message if isinstance(event, e.MessageReceived) else None
    message = received if received is not None or sending is None else sending.message
    fate = _fate(event)
    if sending is None and fate is Fate.ARRIVES:
        fate = Fate.UNSENT
    sent = None if sending is None else event.cause
    return Arrow(event.sender, str(event.node), message, fate, sent, position)


def _fate(event: Ending) -> Fate:
    if isinstance(event, e.MessageReceived):
        return Fate.ARRIVES
    return Fate.UNSEEN if event.reason == "unseen" else Fate.LOST
