"""Find the chain of events that led to one event. Say in a few words why each of them matters.

The search follows each event's `cause`. There are two exceptions:

- Each heartbeat timer of a leader starts the next one. The search skips this long chain, and jumps to the election.
- Some events, such as a refused vote or a commit, depend on a node's state. `reasons` finds the events that led to this
state.

A chain has at most 60 events, because nobody reads a longer one. Positions count from 0.
"""

from __future__ import annotations

from collections import deque
from typing import TYPE_CHECKING, Final

from msgspec import Struct

if TYPE_CHECKING:
    from raftlab.trace.timeline import Timeline

MOST: Final = 60
"""An explanation has at most this many events. If there are more, it keeps the most direct reasons."""


class Reason(Struct, frozen=True, gc=False):
    """A reason is an event that led to another event.

    `words` says how the two events are related. `words` is empty if this event is simply the `cause` of the other. If
    `ends` is True, the search doesn't look for earlier reasons.
    """

    position: int
    words: str = ""
    ends: bool = False


def if_found(position: int | None, words: str, *, ends: bool = True) -> list[Reason]:
    """Return a list with one reason, or [] if the search for its event has given None."""
    return [] if position is None else [Reason(position, words, ends)]


def explain(timeline: Timeline, position: int) -> list[Reason]:
    """Return a `Reason` for each event that led to the event at `position`, oldest first.

    The event itself comes last. Raise IndexError if there is no such event.
    """
    from raftlab.trace.reasons import reasons

    timeline.event(position)
    found = {position: Reason(position)}
    waiting = deque([found[position]])
    while waiting and len(found) < MOST:
        it = waiting.popleft()
        for reason in reasons(timeline, it.position) if not it.ends else _command(timeline, it.position):
            if 0 <= reason.position < it.position and reason.position not in found and len(found) < MOST:
                found[reason.position] = reason
                waiting.append(reason)
    return sorted(found.values(), key=lambda reason: reason.position)


def _command(timeline: Timeline, position: int) -> list[Reason]:
    """Return the command that caused an event, or []. The search adds this command even if a reason has `ends`."""
    cause = timeline.event(position).cause
    if cause is None or type(timeline.event(cause)).__name__ != "CommandGiven":
        return []
    return [Reason(cause, ends=True)]
