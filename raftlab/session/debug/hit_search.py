"""Find the positions in a timeline where a breakpoint matches or a watched value changes.

Such a position is a hit. A `HitTest` decides which events are hits, and its `Track` stores them. The search checks
blocks of events, in any order. All tracks share the computed states of a block. A track checks each full block only
once. The debugger's jumps and marks all use the stored hits.

Positions count from 0.
"""

from __future__ import annotations

from array import array
from bisect import bisect_left, bisect_right
from math import ceil
from time import perf_counter
from typing import TYPE_CHECKING, NamedTuple, Protocol

from raftlab.core.model import Cluster
from raftlab.trace.codec import BLOCK
from raftlab.trace.scope import UNASKED_KINDS

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from raftlab.core.events import Event
    from raftlab.trace import Timeline
    from raftlab.trace.postings import Alternatives

Hit = tuple[int, int]
"""The position and the time of a hit."""


def nearest_of(positions: Sequence[int], position: int, way: int) -> int | None:
    """Return the nearest of the sorted `positions` after (`way` 1) or before (`way` -1) a position, or None."""
    at = bisect_right(positions, position) if way > 0 else bisect_left(positions, position) - 1
    return positions[at] if 0 <= at < len(positions) else None


class HitTest(Protocol):
    """Decides which events are hits.

    If `needs_state` is false, `is_hit` gets an empty cluster. If `state_alone` is true, the search can skip events that
    don't change the state. `required` has groups of index keys (see `trace.postings`). A hit has one key of each group.
    """

    needs_state: bool
    state_alone: bool
    required: Sequence[Alternatives]

    def begin(self, cluster: Cluster, event: Event | None) -> None:
        """Prepare to check a block of events. `cluster` and `event` are the last state and event before the block."""

    def is_hit(self, cluster: Cluster, event: Event, position: int) -> bool:
        """Return whether the next event is a hit. `cluster` is the state after this event."""


class Track:
    """Stores the hits (matching events) that a `HitTest` has found so far.

    `blocks[number]` has the positions of the hits in one block, and `times[number]` has their times. `count` is the
    number of hits, and `checked` is the number of checked events.
    """

    def __init__(self, test: HitTest) -> None:
        self.test = test
        self.count = 0
        self.checked = 0
        self.blocks: dict[int, array[int]] = {}
        self.times: dict[int, array[int]] = {}
        self._checked_in_block: dict[int, int] = {}

    def has_checked(self, number: int, length: int) -> bool:
        """Return whether this track has checked all `length` events of a block."""
        return self._checked_in_block.get(number) == length

    def put(self, number: int, length: int, found: list[Hit]) -> None:
        """Store the position and the time of each hit in a block."""
        self.count += len(found) - len(self.blocks.get(number, ()))
        self.checked += length - self._checked_in_block.get(number, 0)
        self._checked_in_block[number] = length
        if found:
            self.blocks[number] = array("q", (position for position, _ in found))
            self.times[number] = array("q", (time_us for _, time_us in found))

    def has(self, position: int) -> bool:
        """Return whether a position is a known hit."""
        return self.in_block(position // BLOCK, position - 1, 1) == position

    def in_block(self, number: int, position: int, way: int) -> int | None:
        """Return the nearest hit in a block after (`way` 1) or before (`way` -1) a position, or None."""
        return nearest_of(self.blocks.get(number, ()), position, way)


class Tracks:
    """Holds the `Track` of each breakpoint and watch. `catch_up` checks the remaining events."""

    def __init__(self, timeline: Timeline) -> None:
        self.timeline = timeline
        self.tracks: list[Track] = []
        self.version = 0  # The version rises with each checked block, and with each new or removed track.
        self._centre, self._length = 0, 0  # `catch_up` last began at this block, in a timeline of this length.
        self._distance = 0  # `catch_up` has checked the blocks within this distance of the centre block.

    def add(self, test: HitTest) -> Track:
        """Return a new `Track` that collects the events that `test` matches."""
        track = Track(test)
        self.tracks.append(track)
        self._distance = 0
        self.version += 1
        return track

    def remove(self, track: Track) -> None:
        self.tracks.remove(track)
        self.version += 1

    @property
    def behind(self) -> bool:
        """Return whether at least one breakpoint or watch still has events to check."""
        return not all(self.is_complete(track) for track in self.tracks)

    def is_complete(self, track: Track) -> bool:
        """Return whether this track has checked all events of the timeline."""
        return track.checked >= len(self.timeline)

    def catch_up(self, budget_s: float, near: int = 0) -> None:
        """Check more events for about `budget_s` seconds. Begin with the blocks closest to the position `near`."""
        until = perf_counter() + budget_s
        centre = max(0, near) // BLOCK
        if (centre, len(self.timeline)) != (self._centre, self._length):
            self._centre, self._length, self._distance = centre, len(self.timeline), 0
        blocks = (len(self.timeline) + BLOCK - 1) // BLOCK
        while self._distance <= max(centre, blocks - centre):
            for number in dict.fromkeys((centre + self._distance, centre - self._distance)):
                if 0 <= number < blocks:
                    self.check(number, self.tracks)
            self._distance += 1
            if perf_counter() >= until:
                return

    def check(self, number: int, wanted: Sequence[Track]) -> None:
        """Check the block with this `number` for each track in `wanted` that has not checked it yet."""
        length = self.length_of(number)
        new = [track for track in wanted if not track.has_checked(number, length)]
        if new:
            check_block(self.timeline, number, length, new)
            self.version += 1

    def length_of(self, number: int) -> int:
        """Return how many events a block has now."""
        return max(0, min(BLOCK, len(self.timeline) - number * BLOCK))

    def certain_nearest(self, track: Track, position: int, way: int) -> int | None:
        """Return the nearest hit after (`way` 1) or before (`way` -1) a position.

        Return None if there is no such hit, or if an unchecked block could have a nearer hit.
        """
        start = max(position, 0) // BLOCK
        found = track.in_block(start, position, way)
        if found is None and (further := [block for block in track.blocks if (block - start) * way > 0]):
            found = track.in_block(min(further) if way > 0 else max(further), position, way)
        if found is None:
            return None
        first, last = sorted((start, found // BLOCK))
        lengths = ((number, self.length_of(number)) for number in range(first, last + 1))
        return found if all(track.has_checked(number, length) for number, length in lengths if length) else None


class _Check(NamedTuple):
    """The check of one block for one track. If `only` isn't None, only these positions can be hits."""

    test: HitTest
    only: list[int] | None
    hits: list[Hit]


def check_block(timeline: Timeline, number: int, length: int, tracks: Sequence[Track]) -> None:
    """Check the first `length` events of a block, and store the hits in each of the `tracks`."""
    start, stop = number * BLOCK, number * BLOCK + length
    checks = [
        _Check(it.test, timeline.posted.within(it.test.required, start, stop) if it.test.required else None, [])
        for it in tracks
    ]
    # If the trace's index shows that the block can't have a hit, don't even read its events.
    if needed := [it for it in checks if it.only is None or it.only]:
        events = timeline.events(start, stop)
        for check in needed:
            if not check.test.needs_state:
                _check_events(events, start, check)
        if with_state := [it for it in needed if it.test.needs_state]:
            _check_states(timeline, events, start, with_state)
    for track, check in zip(tracks, checks, strict=True):
        track.put(number, length, check.hits)


def _check_events(events: Sequence[Event], start: int, check: _Check) -> None:
    """Check a block for a test that needs no state."""
    no_state, is_hit = Cluster.empty(), check.test.is_hit
    for position in range(start, start + len(events)) if check.only is None else check.only:
        event = events[position - start]
        if is_hit(no_state, event, position):
            check.hits.append((position, event.at_us))


def _check_states(timeline: Timeline, events: Sequence[Event], start: int, checks: Sequence[_Check]) -> None:
    """Check a block for the tests that need the cluster's state. Compute each needed state only once."""
    cluster, before = timeline.state(start - 1), timeline.event(start - 1) if start else None
    at_position: dict[int, list[_Check]] = {}
    for check in checks:
        check.test.begin(cluster, before)
        for position in check.only or ():
            at_position.setdefault(position, []).append(check)
    at_each_change = [it for it in checks if it.only is None]
    at_each_event = [it for it in at_each_change if not it.test.state_alone]
    folded = 0  # The cluster has folded this many of the events. It folds more only when a test needs the state.
    for place, event in enumerate(events):
        changes_nothing = type(event) in UNASKED_KINDS and event.node in cluster.nodes
        due = at_each_event if changes_nothing else at_each_change
        if at_position and start + place in at_position:
            due = due + at_position[start + place]
        if due:
            cluster.fold(events[folded : place + 1])
            folded = place + 1
            for test, _, hits in due:
                if test.is_hit(cluster, event, start + place):
                    hits.append((start + place, event.at_us))


class HitSearch:
    """A search finds the nearest hit of the `wanted` tracks after (`way` 1) or before (`way` -1) the position `start`.

    Each call of `step` works for a short time. `found` is the position of the hit. `over` means that the search has
    ended. A forward search waits inside a block that is still loading.
    """

    def __init__(
        self, tracks: Tracks, wanted: Sequence[Track], start: int, way: int, status: Callable[..., str]
    ) -> None:
        """`status(part=0.5)` must return the status line of a search that is half done."""
        self._status, self.way = status, way
        self.found: int | None = None
        self.over = False
        self._tracks, self._wanted, self._start = tracks, list(wanted), start
        self._number = max(start, 0) // BLOCK

    @property
    def words(self) -> str:
        """Return a status line that says what the search looks for, and how far it has got."""
        last = (len(self._tracks.timeline) - 1) // BLOCK
        first = max(self._start, 0) // BLOCK
        whole = last - first + 1 if self.way > 0 else first + 1
        return self._status(part=abs(self._number - first) / max(1, whole))

    def step(self, budget_s: float = 0.02) -> None:
        """Continue the search for about `budget_s` seconds."""
        until = perf_counter() + budget_s
        while not self.over:
            if self._number < 0 or self._number * BLOCK >= len(self._tracks.timeline):
                self.over = True
                return
            self._tracks.check(self._number, self._wanted)
            nearest = (track.in_block(self._number, self._start, self.way) for track in self._wanted)
            if found := [it for it in nearest if it is not None]:
                self.found = min(found) if self.way > 0 else max(found)
                self.over = True
                return
            if self.way > 0 and not self._tracks.timeline.complete and self._tracks.length_of(self._number) < BLOCK:
                return  # The rest of this block is still loading.
            self._number += self.way
            if perf_counter() >= until:
                return


def times_of(tracks: Sequence[Track], most: int) -> list[int]:
    """Return the times of the tracks' hits. If there are more than `most` hits, return a sample of about that size."""
    whole = sum(track.count for track in tracks)
    stride = max(1, ceil(whole / most))
    found: list[int] = []
    for track in tracks:
        for times in track.times.values():
            found.extend(times[::stride])
    return found
