"""Find the positions in a timeline where a breakpoint matches or a watched value changes.

Such a position is a hit. A `Looker` decides which events are hits, and its `Track` stores them. The search checks
blocks of events, in any order. All tracks share the computed states of a block. A track checks each full block only
once. The debugger's jumps and marks all use the stored hits.

Positions count from 0.
"""

from __future__ import annotations

from array import array
from bisect import bisect_left, bisect_right
from time import perf_counter
from typing import TYPE_CHECKING, Protocol

from raftlab.core.model import Cluster
from raftlab.trace.codec import BLOCK
from raftlab.trace.scope import UNASKED_KINDS

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from raftlab.core.events import Event
    from raftlab.trace import Timeline
    from raftlab.trace.postings import Alternatives


class Looker(Protocol):
    """Decides which events are hits.

    If `needs_state` is false, `sees` gets an empty cluster. If `state_alone` is true, the search can skip events that
    don't change the state. `required` has groups of index keys (see `trace.postings`). A hit has one key of each group.
    """

    needs_state: bool
    state_alone: bool
    required: Sequence[Alternatives]

    def begin(self, cluster: Cluster, event: Event | None) -> None:
        """Prepare to check a block of events. `cluster` and `event` are the last state and event before the block."""

    def sees(self, cluster: Cluster, event: Event, position: int) -> bool:
        """Return whether the next event is a hit. `cluster` is the state after this event."""


class Track:
    """Stores the hits (matching events) that a `Looker` has found so far.

    `blocks[number]` has the positions of the hits in one block, and `times[number]` has their times. `count` is the
    number of hits, and `looked_at` is the number of checked events.
    """

    def __init__(self, looker: Looker) -> None:
        self.looker = looker
        self.count = 0
        self.looked_at = 0
        self.blocks: dict[int, array[int]] = {}
        self.times: dict[int, array[int]] = {}
        self.seen: dict[int, int] = {}  # This is the number of checked events in each block.

    def knows(self, number: int, length: int) -> bool:
        """Return whether this track has checked all `length` events of a block."""
        return self.seen.get(number) == length

    def put(self, number: int, length: int, found: list[tuple[int, int]]) -> None:
        """Store the position and the time of each hit in a block."""
        self.count += len(found) - len(self.blocks.get(number, ()))
        self.looked_at += length - self.seen.get(number, 0)
        self.seen[number] = length
        if found:
            self.blocks[number] = array("q", (position for position, _ in found))
            self.times[number] = array("q", (time_us for _, time_us in found))

    def has(self, position: int) -> bool:
        """Return whether a position is a known hit."""
        found = self.blocks.get(position // BLOCK)
        if found is None:
            return False
        at = bisect_left(found, position)
        return at < len(found) and found[at] == position

    def in_block(self, number: int, position: int, way: int) -> int | None:
        """Return the nearest hit in a block after (`way` 1) or before (`way` -1) a position, or None."""
        found = self.blocks.get(number)
        if not found:
            return None
        at = bisect_right(found, position) if way > 0 else bisect_left(found, position) - 1
        return found[at] if 0 <= at < len(found) else None


class Tracks:
    """Holds the `Track` of each breakpoint and watch. `catch_up` checks the remaining events."""

    def __init__(self, timeline: Timeline) -> None:
        self.timeline = timeline
        self.tracks: list[Track] = []
        self.version = 0  # The version rises with each checked block, and with each new or removed track.
        self.version_of_tracks = 0
        # `catch_up` last ran with these values: the centre block, the number of events, and `version_of_tracks`.
        self._around = (0, 0, 0)
        self._distance = 0  # `catch_up` has checked the blocks within this distance of the centre block.

    def add(self, looker: Looker) -> Track:
        """Return a new `Track` that collects the events that `looker` matches."""
        track = Track(looker)
        self.tracks.append(track)
        self.version_of_tracks += 1
        self.version += 1
        return track

    def remove(self, track: Track) -> None:
        self.tracks.remove(track)
        self.version += 1

    @property
    def behind(self) -> bool:
        """Return whether at least one breakpoint or watch still has events to check."""
        return not all(self.whole(track) for track in self.tracks)

    def whole(self, track: Track) -> bool:
        """Return whether this track has checked all events of the timeline."""
        return track.looked_at >= len(self.timeline)

    def catch_up(self, budget_s: float, near: int = 0) -> None:
        """Check more events for about `budget_s` seconds. Begin with the blocks closest to the position `near`.

        Raises:
            QueryError: a predicate uses a name that doesn't exist.
        """
        until = perf_counter() + budget_s
        centre = max(0, near) // BLOCK
        around = (centre, len(self.timeline), self.version_of_tracks)
        if around != self._around:
            self._around, self._distance = around, 0
        blocks = (len(self.timeline) + BLOCK - 1) // BLOCK
        while self._distance <= max(centre, blocks - centre):
            for number in dict.fromkeys((centre + self._distance, centre - self._distance)):
                if 0 <= number < blocks:
                    self.look(number, self.tracks)
            self._distance += 1
            if perf_counter() >= until:
                return

    def look(self, number: int, wanted: Sequence[Track]) -> None:
        """Check the block with this `number` for each track in `wanted` that has not checked it yet."""
        length = self.length_of(number)
        new = [track for track in wanted if not track.knows(number, length)]
        if new:
            look_through(self.timeline, number, length, new)
            self.version += 1

    def length_of(self, number: int) -> int:
        """Return how many events a block has now."""
        return max(0, min(BLOCK, len(self.timeline) - number * BLOCK))

    def nearest(self, track: Track, position: int, way: int) -> int | None:
        """Return the nearest hit found so far after (`way` 1) or before (`way` -1) a position, or None."""
        number = max(position, 0) // BLOCK
        found = track.in_block(number, position, way)
        if found is not None:
            return found
        later = [block for block in track.blocks if (block > number if way > 0 else block < number)]
        if not later:
            return None
        return track.in_block(min(later) if way > 0 else max(later), position, way)

    def surely(self, track: Track, position: int, way: int) -> int | None:
        """Return the result of `nearest`. But if an unchecked block could have a nearer hit, return None."""
        found = self.nearest(track, position, way)
        if found is None:
            return None
        first, last = sorted((max(position, 0) // BLOCK, found // BLOCK))
        lengths = ((number, self.length_of(number)) for number in range(first, last + 1))
        return found if all(track.knows(number, length) for number, length in lengths if length) else None


Eye = tuple["Callable[[Cluster, Event, int], bool]", list[tuple[int, int]]]  # not translated
"""This pair has the `sees` method of a `Looker`, and a list that collects the position and time of each hit."""


def look_through(timeline: Timeline, number: int, length: int, tracks: Sequence[Track]) -> None:
    """Check the first `length` events of a block, and store the hits in each of the `tracks`."""
    start = number * BLOCK
    places: dict[int, list[int]] = {}  # Some tracks need only a few positions. The key is the track's index.
    for index, track in enumerate(tracks):
        if track.looker.required:
            places[index] = timeline.posted.within(track.looker.required, start, start + length)
    found: list[list[tuple[int, int]]] = [[] for _ in tracks]
    if len(places) < len(tracks) or any(places.values()):
        events = timeline.events(start, start + length)
        stateful = []
        for index, (track, results) in enumerate(zip(tracks, found, strict=True)):
            if track.looker.needs_state:
                stateful.append((track.looker, results, places.get(index)))
            else:
                _look_at_events(track.looker, events, start, places.get(index), results)
        if any(only is None or only for _, _, only in stateful):
            _look_at_states(timeline, start, events, stateful)
    for track, results in zip(tracks, found, strict=True):
        track.put(number, length, results)


def _look_at_events(
    looker: Looker, events: Sequence[Event], start: int, only: list[int] | None, found: list[tuple[int, int]]
) -> None:
    nothing, sees = Cluster.empty(), looker.sees
    for position in range(start, start + len(events)) if only is None else only:
        event = events[position - start]
        if sees(nothing, event, position):
            found.append((position, event.at_us))


def _look_at_states(
    timeline: Timeline,
    start: int,
    events: Sequence[Event],
    lookers: Sequence[tuple[Looker, list[tuple[int, int]], list[int] | None]],
) -> None:
    """Check a block for the lookers that need the cluster's state. Compute each needed state only once."""
    cluster = timeline.state(start - 1)
    before = timeline.event(start - 1) if start else None
    alone: list[Eye] = []
    always: list[Eye] = []
    some: dict[int, list[Eye]] = {}
    for looker, found, only in lookers:
        looker.begin(cluster, before)
        if only is not None:
            for position in only:
                some.setdefault(position, []).append((looker.sees, found))
        else:
            (alone if looker.state_alone else always).append((looker.sees, found))
    each = alone + always
    folded = 0
    for place, event in enumerate(events):
        quiet = type(event) in UNASKED_KINDS and event.node in cluster.nodes
        asking = always if quiet else each
        asked = some.get(start + place) if some else None
        if not asking and asked is None:
            continue
        cluster.fold(events[folded : place + 1])
        folded = place + 1
        for sees, found in asking if asked is None else asking + asked:
            if sees(cluster, event, start + place):
                found.append((start + place, event.at_us))


class HitSearch:
    """A search finds the nearest hit of the `wanted` tracks after (`way` 1) or before (`way` -1) the position `start`.

    Each call of `step` works for a short time. `found` is the position of the hit. `over` means that the search has
    ended. If the trace is still loading, the search waits.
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
        """Continue the search for about `budget_s` seconds.

        Raises:
            QueryError: a predicate uses a name that doesn't exist.
        """
        until = perf_counter() + budget_s
        while not self.over:
            if self._number < 0 or self._number * BLOCK >= len(self._tracks.timeline):
                self.over = True
                return
            self._tracks.look(self._number, self._wanted)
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
    stride = max(1, -(-whole // most))
    found: list[int] = []
    for track in tracks:
        for times in track.times.values():
            found.extend(times[::stride])
    return found
