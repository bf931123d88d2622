"""Choose the look and the timing of flying messages."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

from msgspec.structs import replace

from raftlab.core import messages as m
from raftlab.language import tr, tr_as
from raftlab.scene.acts.director import Flight, short_entry
from raftlab.scene.picture import LONGEST, NO, snapshot_text

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.log import Entry
    from raftlab.scene.picture import Picture


HEARTBEAT: Final = tr("heartbeat")
SOON_US: Final = 200_000
"""We assume that a request reaches a running node within this time."""
ROUND_TRIP_MS: Final = 1_150
"""In an animation, the first answer leaves this long after the requests."""
APART_MS: Final = 450
"""Answers leave one after another, with this time between them."""


class MessageLook(NamedTuple):
    """How a picture shows a message."""

    flight: Flight
    candidate: str  # If the message belongs to an election, a bar counts the votes of this node.
    lit: int  # The picture highlights the entry with this index, unless it is 0.
    near: int  # The picture must have room for the entry with this index, unless it is 0.


def look_of(message: m.Message, sender: str, node: str) -> MessageLook:
    """Return how a picture shows a message to `node`. A message without a label of its own gets a dot."""
    kind, text, candidate = "value", "·", ""
    lit = near = 0
    match message:
        case m.AppendEntries() if message.entries:
            first, last = message.entries[0], message.entries[-1]
            kind, text, near = "entry", entries_label(message.entries), last.index
            lit = first.index if first is last else 0
        case m.AppendEntries() | m.Heartbeat():
            text = HEARTBEAT
        case m.AppendEntriesReply():
            kind, text = ("vote", sender) if message.success else ("no", NO)
            lit = 0 if message.success else message.rejected_index
        case m.RequestVote() | m.PreVote():
            kind, text, candidate = "ask", "?", sender
        case m.RequestVoteReply() | m.PreVoteReply():
            kind, text = ("vote", sender) if message.granted else ("no", NO)
            candidate = node
        case m.InstallSnapshot():
            kind, text = "snapshot", tr_as("flight", "piece") if message.offset else snapshot_text(message.last_index)
        case m.TimeoutNow():
            text = tr_as("flight", "election!")
        case m.ReadIndex():
            kind, text = "ask", "?"
        case m.ReadIndexReply():
            text = tr("index {read_index}", read_index=message.read_index)
    return MessageLook(Flight(kind, sender, node, text, message.term), candidate, lit, near)


def as_outdated(answer: Flight) -> Flight:
    """Return the look of a "yes" from an older term. With its usual look, it would seem to count."""
    return replace(answer, kind="ask", text=tr("yes (term {term})", term=answer.term))


def entries_label(entries: Sequence[Entry]) -> str:
    """Return the label of a message: its entries if they fit, or else their number, such as "3 entries"."""
    text = " ".join(map(short_entry, entries))
    return text if len(entries) < 2 or (len(entries) == 2 and len(text) <= LONGEST) else amount(len(entries))


def answer_flights(who: Sequence[str], node: str, term: int, after_ms: int = 0) -> tuple[Flight, ...]:
    """Return a vote or a confirmation from each node in `who` to `node`. They leave one after another."""
    return tuple(
        Flight("vote", name, node, name, term, back=True, after_ms=after_ms + place * APART_MS)
        for place, name in enumerate(who)
    )


def is_back(picture: Picture, receiver: str) -> bool:
    """Return the value of `Flight.back` for a message to `receiver`: whether the picture shows it as no follower."""
    row = picture.row(receiver)
    return row is not None and row.role != "follower"


def amount(count: int) -> str:
    """Return a number of entries in words, such as "3 entries"."""
    return tr("1 entry") if count == 1 else tr("{count} entries", count=count)
