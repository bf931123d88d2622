"""Find the chain of events that led to one event. Say in a few words why each of them matters.

The search follows each event's `cause`. There are two exceptions:

- Each heartbeat timer of a leader starts the next one. The search skips this long chain, and jumps to the election.
- Some events, such as a refused vote or a commit, depend on a node's state. `reasons` finds the events that led to this
  state.

Positions count from 0.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator
from itertools import islice
from typing import Final

from raftlab.core.events import CommandGiven
from raftlab.trace.looking_back import Reason
from raftlab.trace.reasons import reasons
from raftlab.trace.timeline import Timeline

MOST: Final = 60
"""An explanation has at most this many events, because nobody reads more. It keeps the most direct reasons."""


def explain(timeline: Timeline, position: int) -> list[Reason]:
    """Return a `Reason` for each event that led to the event at `position`, oldest first.

    The event itself comes last. Raise IndexError if there is no such event.
    """
    return sorted(islice(_most_direct_first(timeline, position), MOST), key=lambda reason: reason.position)


def has_more_reasons(timeline: Timeline, position: int) -> bool:
    """Return whether `explain` leaves out events, because the chain is too long."""
    return len(list(islice(_most_direct_first(timeline, position), MOST + 1))) > MOST


def _most_direct_first(timeline: Timeline, position: int) -> Iterator[Reason]:
    """Yield the event itself, then its reasons, then their reasons, and so on. Yield each event only once."""
    seen = {position}
    waiting = deque([Reason(position)])
    yield waiting[0]
    while waiting:
        effect = waiting.popleft()
        for reason in _command(timeline, effect.position) if effect.ends else reasons(timeline, effect.position):
            if 0 <= reason.position < effect.position and reason.position not in seen:
                seen.add(reason.position)
                waiting.append(reason)
                yield reason


def _command(timeline: Timeline, position: int) -> list[Reason]:
    """Return the command that caused an event, or []. The search adds this command even if a reason has `ends`."""
    cause = timeline.event(position).cause
    if cause is None or not isinstance(timeline.event(cause), CommandGiven):
        return []
    return [Reason(cause, ends=True)]
