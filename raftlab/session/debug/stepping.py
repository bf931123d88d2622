"""Skip the direct effects of an event ("step over"), or go to its cause ("step into").

A simulated step is atomic: a message arrives or a timer fires, and all effects happen at that instant. An imported
trace doesn't mark its steps. In such a trace, a step has an event, its effects, and reports of the state. They all have
the same node and the same time.

Positions count from 0; -1 is before the first event.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from raftlab.core.events import ConfigChanged, NodeObserved, NodeRemoved
from raftlab.trace.reasons import forced_removal

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.trace import Timeline

_WITHIN = 4096
"""A search for an effect, or for the end of a simulated step, reads at most this many events."""


def over(timeline: Timeline, position: int) -> int | None:
    """Return the position where the next step begins, or None if no step begins nearby."""
    if timeline.header.is_simulation:
        for at in range(position + 1, min(len(timeline), position + _WITHIN)):
            if timeline.event(at).starts_step:
                return at
        return None
    group = _with_direct_causes(timeline, position)
    at = position + 1
    while at < len(timeline) and _continues_step(timeline, at, group):
        group.add(at)
        at += 1
    return at if at < len(timeline) else None


def back_over(timeline: Timeline, position: int) -> int:
    """Return the last position before `position` at which a step begins, or -1 if there is none."""
    if position <= 0:
        return -1
    begin = _step_start(timeline, position)
    return begin if begin < position else _step_start(timeline, position - 1)


def _step_start(timeline: Timeline, position: int) -> int:
    """Return the position of the first event in the step that contains `position`."""
    if timeline.header.is_simulation:
        return timeline.step_start(position)
    return min(_with_direct_causes(timeline, position))


def into(timeline: Timeline, position: int) -> int | None:
    """Return the position of an event's cause, or None if the cause is unknown."""
    if position < 0:
        return None
    event = timeline.event(position)
    cause = event.cause
    if cause is None and isinstance(event, ConfigChanged | NodeRemoved):
        return forced_removal(timeline, position)
    return cause if cause is not None and cause < position else None


def out(timeline: Timeline, position: int) -> int | None:
    """Return the position of the first effect of the event at `position`, or None if there is no effect nearby."""
    if position < 0:
        return None
    nearby = timeline.events(position + 1, position + _WITHIN)
    return next((at for at, event in enumerate(nearby, position + 1) if event.cause == position), None)


class _Jump(NamedTuple):
    start: int
    end: int


class Trail:
    """Remembers each "step into", so that the user can go back the same way."""

    def __init__(self) -> None:
        self._jumps: list[_Jump] = []

    def went(self, start: int, end: int) -> None:
        """Remember a step from the event at `start` into its cause at `end`."""
        if self._jumps and self._jumps[-1].end != start:
            self._jumps.clear()
        self._jumps.append(_Jump(start, end))

    def move(self, place: Callable[[int], int]) -> None:
        """Replace each remembered position with `place(position)`."""
        self._jumps = [_Jump(place(start), place(end)) for start, end in self._jumps]

    def back(self, position: int) -> int | None:
        """Undo the "step into" that led to `position`. Return its start, or None if there was no such step."""
        if self._jumps and self._jumps[-1].end == position:
            return self._jumps.pop().start
        self._jumps.clear()
        return None


def _with_direct_causes(timeline: Timeline, position: int) -> set[int]:
    """Return the positions of an event and its causes. Stop before a cause with another node or time."""
    found = {position}
    at = position
    while (cause := into(timeline, at)) is not None and _same_node_and_time(timeline, cause, at):
        found.add(cause)
        at = cause
    return found


def _continues_step(timeline: Timeline, position: int, group: set[int]) -> bool:
    """Return whether an event continues the step in `group`, as a direct effect or as a report of the node's state."""
    event = timeline.event(position)
    if isinstance(event, NodeObserved):
        return _same_node_and_time(timeline, max(group), position)
    cause = event.cause
    return cause is not None and cause in group and _same_node_and_time(timeline, cause, position)


def _same_node_and_time(timeline: Timeline, one: int, other: int) -> bool:
    first, second = timeline.event(one), timeline.event(other)
    return first.node == second.node and first.at_us == second.at_us
