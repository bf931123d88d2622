"""Scan the events for the debugger: `EventIndex` for its time axis and jumps, `Listing` for a typed filter.

A scan works in short pieces while the user reads. So even a trace of a million events opens at once.
"""

from __future__ import annotations

from array import array
from time import perf_counter
from typing import TYPE_CHECKING, Final

from raftlab.session.debug.hit_search import nearest_of
from raftlab.trace.query import Query
from raftlab.trace.search import KeyMatcher, QueryMatcher, nearest, sweep
from raftlab.view.overview import Overview

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.session.debug.criteria import Criteria
    from raftlab.trace import Timeline
    from raftlab.trace.search import Matcher

LEVELS: Final = 4
"""The event list has this many filter levels. Level n shows the events with an importance of at least n."""

SHORT_SCAN_S: Final = 0.004
"""A scan of this length doesn't delay the screen's answer to a key."""

_SLICE: Final = 512
"""A scan looks at the clock after this many events."""
_JUMPS: Final[dict[str, Matcher]] = {
    "election": KeyMatcher(("BecameCandidate", "BecamePreCandidate")),
    "conflict": KeyMatcher(("LogTruncated", "AppendRefused")),
    "broken": KeyMatcher(("InvariantBroken",)),
    "commit": QueryMatcher(Query('kind == "CommitAdvanced" and rule != "follow_commit"')),  # not translated
}
"""These jumps use the trace's index (`trace.postings`), so they work before the scan is complete."""


class EventIndex:
    """An index has the results of the scan, for the events that it has read so far.

    `overview` has the terms and their leaders. `listed(level)` returns the positions that pass a filter. `jump` finds
    elections, commits and faults.
    """

    def __init__(self, timeline: Timeline) -> None:
        self.timeline = timeline
        self.overview = Overview()
        self._levels: list[array[int]] = [array("I") for _ in range(LEVELS)]

    @property
    def seen(self) -> int:
        """Return how many events the scan has read."""
        return self.overview.length

    @property
    def behind(self) -> bool:
        """Return whether the scan still has events to read."""
        return self.seen < len(self.timeline)

    @property
    def nodes(self) -> tuple[str, ...]:
        """Return all nodes that are known so far."""
        return tuple(dict.fromkeys((*self.timeline.header.nodes, *self.overview.nodes)))

    @property
    def partitions(self) -> list[int]:
        """Return the positions of the scanned events that cut the network."""
        return [it.position for it in self.overview.marks if it.kind == "partition"]

    def catch_up(self, budget_s: float = SHORT_SCAN_S) -> None:
        """Scan more events for about `budget_s` seconds."""
        until = perf_counter() + budget_s
        while self.behind:
            self._scan(self.seen, min(self.seen + _SLICE, len(self.timeline)))
            if perf_counter() >= until:
                return

    def _scan(self, start: int, stop: int) -> None:
        events = self.timeline.events(start, stop)
        for position, event in enumerate(events, start):
            for positions in self._levels[1 : event.importance() + 1]:
                positions.append(position)
        self.overview.extend(events)

    def listed(self, level: int) -> Sequence[int]:
        """Return the positions of the scanned events with an importance of at least `level`. Level 0 has all events."""
        return range(len(self.timeline)) if level == 0 else self._levels[level]

    def jump(self, kind: str, position: int, way: int) -> int | None:
        """Return the position of the nearest event of a kind after (`way` 1) or before (-1) `position`, or None.

        `kind` is "election", "commit", "conflict" (deleted or refused entries), "broken", "fault" or "important".
        """
        matcher = _JUMPS.get(kind)
        if matcher is not None:
            start, stop = (position + 1, len(self.timeline)) if way > 0 else (0, position)
            return nearest(self.timeline, matcher, start, stop, way)
        found = self.overview.turns if kind == "important" else [mark.position for mark in self.overview.marks]
        return nearest_of(found, position, way)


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
        for stop, places in sweep(timeline, KeyMatcher(*criteria.required()), self.seen, len(timeline), 1):
            for position in places:
                event = timeline.event(position)
                if criteria.matches(event, position, timeline) and (not level or event.importance() >= level):
                    keep(position)
            self.seen = stop
            if perf_counter() >= until:
                return
