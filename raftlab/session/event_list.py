"""Filter the debugger's list of events. The filter works in short pieces, so the screen doesn't freeze."""

from __future__ import annotations

from array import array
from time import perf_counter
from typing import TYPE_CHECKING, Final

from raftlab.session.event_index import SHORT_SCAN_S

if TYPE_CHECKING:
    from raftlab.session.criteria import Criteria
    from raftlab.trace import Timeline

_SLICE: Final = 512
"""The filter looks at the clock after this many events."""


class Listing:
    """A listing has the positions of the events that match `criteria` and have an importance of at least `level`."""

    def __init__(self, timeline: Timeline, criteria: Criteria, level: int = 0) -> None:
        self.timeline, self.criteria, self.level = timeline, criteria, level
        self.positions = array("q")
        self.seen = 0

    @property
    def behind(self) -> bool:
        """Return whether the filter still has events to check."""
        return self.seen < len(self.timeline)

    def catch_up(self, budget_s: float = SHORT_SCAN_S) -> None:
        """Add the next matching events to the list. Stop after about `budget_s` seconds."""
        until = perf_counter() + budget_s
        criteria, timeline, level, keep = self.criteria, self.timeline, self.level, self.positions.append
        while self.behind:
            start, stop = self.seen, min(self.seen + _SLICE, len(timeline))
            required = criteria.required()
            places = timeline.posted.within(required, start, stop) if required else range(start, stop)
            for position in places:
                event = timeline.event(position)
                if criteria.matches(event, position, timeline) and (not level or event.importance() >= level):
                    keep(position)
            self.seen = stop
            if perf_counter() >= until:
                return
