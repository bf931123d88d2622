"""Read the terms and the message type of any kind of event."""

from __future__ import annotations

from raftlab.core.events import Event
from raftlab.core.log import UNKNOWN


def event_terms(event: Event) -> tuple[int, ...]:
    """Return each term that an event, its message or its entries have. For entries, the highest term comes first."""
    entries = getattr(event, "entries", ())
    holders = (event, getattr(event, "message", None), getattr(event, "entry", None), *reversed(entries))
    found = (getattr(holder, "term", None) for holder in holders)
    return tuple(dict.fromkeys(int(term) for term in found if term is not None and term is not UNKNOWN))


def message_type(event: Event) -> str | None:
    """Return the type of an event's message, such as "AppendEntries", or None if the event has no message."""
    message = getattr(event, "message", None)
    return None if message is None else type(message).__name__
