"""A timeline has the events of a trace, and quickly returns the cluster's state at any position.

To fold events means to apply them to a state, in order. A keyframe is a copy of the state. The timeline keeps a
keyframe before every block of 512 events. So it folds at most one block to get a state. If the new position is
shortly after the previous one, it folds only the events between the two.

A posting list has the positions of similar events, such as all elections. So a binary search finds the next one. The
timeline of a file builds these lists while it loads. Other timelines build them when a search needs them.

Positions count from 0 and never change. `state(i)` is the state AFTER event i, and `state(-1)` is the first state. A
returned state is a copy, so the caller is free to change it. One thread can append or load while others read.
"""

from __future__ import annotations

import threading
from bisect import bisect_right
from itertools import pairwise
from operator import le
from pathlib import Path
from typing import TYPE_CHECKING

from raftlab.core.errors import TraceError
from raftlab.core.events import ClusterCreated
from raftlab.core.model import Cluster
from raftlab.language import tr
from raftlab.trace.checks import checked_fold
from raftlab.trace.codec import BLOCK, VERSION, TraceHeader
from raftlab.trace.postings import Postings
from raftlab.trace.search import KeyMatcher, QueryMatcher, nearest
from raftlab.trace.sentences import Sentences
from raftlab.trace.store import FileStore, ForkStore, MemoryStore, Store

if TYPE_CHECKING:
    from array import array
    from collections.abc import Callable, Iterator, Sequence

    from raftlab.core.events import Event
    from raftlab.core.origin import Origin
    from raftlab.trace.query import Query

_CLOCK_TIMES_US = range(-62_135_596_800_000_000, 253_402_300_800_000_000)
"""These are the years 1 to 9999. Python can't show other dates."""
_RECENT_STATES = 16
"""A picture needs several states near each other. Without them, each step back starts at the beginning of a block."""


class Timeline:
    """A timeline has the events of one trace, and gives the state after each event.

    `store` keeps the events. Without a store, the timeline starts empty and keeps its events in memory.
    """

    def __init__(self, header: TraceHeader | None = None, store: Store | None = None) -> None:
        self.header = header or TraceHeader(VERSION)
        self.store: Store = MemoryStore() if store is None else store
        self.cut_short = ""
        self.is_from_file = isinstance(store, FileStore)
        self._length = 0
        self._names_its_nodes = False  # In real logs, a node can appear at any time.
        self._last_us = -(1 << 62)
        self._keyframes: list[Cluster] = [Cluster.empty()]  # `_keyframes[b]` is the state before block b.
        self._live: Cluster | None = None
        self._starts: list[int] = []  # This list has the time of each block's first event.
        self._complete = not isinstance(self.store, FileStore)
        self._recent: dict[int, Cluster] = {}  # This dict has the last results of `state`, by position.
        self._postings = Postings()
        self._sentences: dict[Callable[[Event], str], Sentences] = {}
        self._lock = threading.Lock()

    # -- growing ---------------------------------------------------------------------------------------------

    @classmethod
    def open(cls, path: Path | str) -> Timeline:
        """Open a trace file and load its first events. `load` reads the rest.

        Raises:
            TraceError: The file is unreadable or isn't a trace, or its first event is bad. A later bad event only
                sets `failure`.
        """
        store = FileStore(Path(path))
        timeline = cls(store.header, store)
        try:
            timeline.load_some(2)
        except TraceError:
            if not len(timeline):
                raise
        return timeline

    def append(self, event: Event, origin: Origin | None = None) -> None:
        """Add an event at the end of the timeline."""
        store = self.store
        assert isinstance(store, MemoryStore)
        tail = store.tail
        tail.append(event)
        if origin is not None:
            store.note(self._length, origin)
        self._length = length = self._length + 1
        if length % BLOCK == 1:
            self._starts.append(event.at_us)
        elif length % BLOCK == 0:
            store.grow()
            self._keep(tail)

    def follow(self, live: Cluster) -> None:
        """Copy each keyframe from `live`, the caller's cluster. This is faster than applying each event a second time.

        The caller must apply every appended event to `live`, and must not change `live` in any other way.
        """
        self._live = live

    def _keep(self, block: list[Event]) -> None:
        """Save the state after a full block, so that `state` can start from there."""
        live = self._live
        if live is not None and live.position == self._length:
            self._keyframes.append(live.copy())
            return
        state = self._keyframes[-1].copy()
        state.fold(block)
        self._keyframes.append(state)

    def load_some(self, blocks: int) -> bool:
        """Load more of a file. Return False at the end of the file.

        Raises:
            TraceError: A line isn't a valid event. The events that are already loaded stay.
        """
        store = self.store
        if self._complete or not isinstance(store, FileStore):
            return False
        more = store.index_some(blocks)
        try:
            self._fold_new(store)
        except Exception as error:
            self.failure, self._complete = error, True
            raise
        if not more:
            self.cut_short = store.cut_short
            self._complete = True
        return more

    def _fold_new(self, store: FileStore) -> None:
        """Add the store's new events. Stop before the first bad event, and raise TraceError."""
        try:
            while self._length < len(store):
                self._fold_block(store)
        except TraceError:
            store.forget_from(self._length)
            try:
                while store.index_one():
                    self._fold_block(store)
            finally:
                store.forget_from(self._length)
            raise

    def _fold_block(self, store: FileStore) -> None:
        number, place = divmod(self._length, BLOCK)
        events = store.block(number)
        if self._length == 0:
            self._names_its_nodes = self.header.is_simulation and isinstance(events[0], ClusterCreated)
        state = checked_fold(self._keyframes[number], events, str(store.path), names_its_nodes=self._names_its_nodes)
        self._check(events[place:], self._length, str(store.path))
        if place == 0:
            self._starts.append(events[0].at_us)
        self._postings.extend(number * BLOCK, events)
        if len(events) == BLOCK:
            self._keyframes.append(state)
        # Set the length last, because another thread can read the new events at once.
        self._length = number * BLOCK + len(events)

    def _check(self, events: Sequence[Event], first: int, file: str) -> None:
        """Raise TraceError if the time goes backward or is too large, or if an event's cause isn't an earlier event."""
        times = [self._last_us, *[event.at_us for event in events]]
        if not all(map(le, times, times[1:])):
            place = next(at for at, (one, other) in enumerate(pairwise(times), first) if other < one)
            raise TraceError(
                tr(
                    "event {place} is earlier than the event before it. Use an unchanged copy of the trace", place=place
                ),
                file=file,
            )
        possible = _CLOCK_TIMES_US if self.header.unit == "clock" else range(-1 << 63, 1 << 63)
        if events and not (times[1] in possible and times[-1] in possible):
            place = next(at for at, event in enumerate(events, first) if event.at_us not in possible)
            raise TraceError(
                tr("event {place} has an impossible time. Use an unchanged copy of the trace", place=place), file=file
            )
        late = [at for at, event in enumerate(events, first) if event.cause is not None and not 0 <= event.cause < at]
        if late:
            cause = events[late[0] - first].cause
            raise TraceError(
                tr(
                    "event {position} has an impossible cause: event {cause}. Use an unchanged copy of the trace",
                    position=late[0],
                    cause=cause,
                ),
                file=file,
            )
        self._last_us = times[-1]

    def refresh(self) -> int:
        """Check whether a fully loaded file has grown. Return the number of new events.

        If nothing is new, this costs two system calls. If the last line is incomplete, the timeline leaves it out and
        sets `cut_short`.

        Raises:
            TraceError: `TraceFile.grow` refuses the file, or a new line isn't an event. Loaded events stay.
        """
        store, before = self.store, self._length
        if not self._complete or not isinstance(store, FileStore):
            return 0
        if not store.grow() and len(store) == before:
            return 0
        more = True
        while more:
            more = store.index_some(16)
            self._fold_new(store)
        self.cut_short = store.cut_short
        return self._length - before

    def load(self, progress: Callable[[float], bool | None] | None = None) -> None:
        """Load the whole file. Call `progress` with the loaded fraction (0 to 1), and stop if it returns False."""
        while self.load_some(16):
            if progress is not None and progress(self.progress) is False:
                return
        if self.failure is not None:
            raise self.failure

    def load_in_background(self, progress: Callable[[float], bool | None] | None = None) -> threading.Thread:
        """Load the file in a new thread. If loading fails, store the error in `failure`."""

        def work() -> None:
            try:
                self.load(progress)
            except Exception as error:
                self.failure = error

        thread = threading.Thread(target=work, name="load trace", daemon=True)  # not translated
        thread.start()
        return thread

    failure: Exception | None = None

    @property
    def complete(self) -> bool:
        """Return whether loading has ended, at the end of the file or with an error."""
        return self._complete

    @property
    def progress(self) -> float:
        """Return how much of the file is loaded, from 0 to 1."""
        return 1.0 if self._complete or not isinstance(self.store, FileStore) else self.store.progress

    # -- looking ---------------------------------------------------------------------------------------------

    def __len__(self) -> int:
        return self._length

    def event(self, position: int) -> Event:
        """Return the event at a position. Raise IndexError if there is no such event."""
        if not 0 <= position < len(self):
            raise IndexError(f"there is no event {position}; there are {len(self)}")  # not translated
        return self.store.block(position // BLOCK)[position % BLOCK]

    def events(self, start: int = 0, stop: int | None = None) -> list[Event]:
        """Return the events from `start` to `stop - 1`."""
        stop = len(self) if stop is None else min(stop, len(self))
        start = max(0, start)
        found: list[Event] = []
        while start < stop:
            number, place = divmod(start, BLOCK)
            piece = self.store.block(number)[place : place + stop - start]
            found.extend(piece)
            start += len(piece)
        return found

    def __iter__(self) -> Iterator[Event]:
        for number in range((len(self) + BLOCK - 1) // BLOCK):
            yield from self.store.block(number)

    def origin(self, position: int) -> Origin | None:
        """Return the place in the source that an imported event came from, or None."""
        return self.store.origin(position)

    def state(self, position: int) -> Cluster:
        """Return a copy of the state after the event at a position. Position -1 gives the state before all events.

        Raise IndexError if there is no such event.
        """
        if not -1 <= position < len(self):
            raise IndexError(f"there is no event {position}; there are {len(self)}")  # not translated
        number = (position + 1) // BLOCK
        with self._lock:
            recent, first = self._recent, number * BLOCK
            near = max((it for it in recent if first - 1 <= it <= position), default=None)
            if near is None:
                near, cluster = first - 1, self._keyframes[number].copy()
            elif position - near <= 1:  # A walk from event to event needs no earlier states.
                cluster = recent.pop(near)
            else:
                cluster = recent[near].copy()
            if near < position:
                cluster.fold(self.store.block(number)[near + 1 - first : position + 1 - first])
            recent[position] = cluster
            if len(recent) > _RECENT_STATES:
                del recent[next(iter(recent))]
            return cluster.copy()

    def state_before_block(self, number: int) -> Cluster:
        """Return a copy of the state before a block of 512 events."""
        return self._keyframes[number].copy()

    def time_of(self, position: int) -> int:
        """Return the time of an event, in the header's unit. Position -1 has the time of the first event."""
        return self.event(max(position, 0)).at_us if len(self) else 0

    @property
    def end_us(self) -> int:
        """Return the time of the last event, or 0 if there are no events."""
        return self.event(self._length - 1).at_us if self._length else 0

    def index_at(self, time_us: int) -> int:
        """Return the position of the last event at or before a time, or -1 if there is none."""
        number = bisect_right(self._starts, time_us) - 1
        if number < 0:
            return -1
        block = self.store.block(number)
        return number * BLOCK + bisect_right(block, time_us, key=_at_us) - 1

    def step_start(self, position: int) -> int:
        """Go back from `position` to the first event of its step, and return this event's position. Stop at 0."""
        while position > 0 and not self.event(position).starts_step:
            position -= 1
        return max(position, 0)

    def step_end(self, position: int) -> int:
        """Return the position of the last event in the step that contains `position`."""
        while position + 1 < len(self) and not self.event(position + 1).starts_step:
            position += 1
        return position

    # -- searching -------------------------------------------------------------------------------------------

    def next(self, query: Query | str, position: int) -> int | None:
        """Return the first match after `position`, or None. `query` can also be an index key such as "node:n1"."""
        return nearest(self, _matcher(query), position + 1, len(self), 1)

    def prev(self, query: Query | str, position: int) -> int | None:
        """Return the last match before `position`, or None. `query` can also be an index key such as "node:n1"."""
        return nearest(self, _matcher(query), 0, position, -1)

    def postings(self, key: str) -> array[int]:
        """Return the sorted positions of the events with a key, such as "BecameLeader", "node:n1" or "term:3"."""
        return self.posted[key]

    @property
    def posted(self) -> Postings:
        """Return the index of all events so far. First add the events that the index doesn't have yet."""
        postings = self._postings
        while postings.length < len(self):
            number = postings.length // BLOCK
            postings.extend(number * BLOCK, self.store.block(number)[: len(self) - number * BLOCK])
        return postings

    def sentences(self, describe: Callable[[Event], str]) -> Sentences:
        """Return the cache for the sentences that `describe` makes. All searches share this cache."""
        return self._sentences.setdefault(describe, Sentences(describe))

    # -- forking ---------------------------------------------------------------------------------------------

    def fork(self, position: int) -> Timeline:
        """Return a new timeline that shares the events up to `position`.

        You can append other events to the new timeline.
        """
        length = position + 1
        twin = Timeline(self.header, ForkStore(self.store, length))
        twin._length = length
        twin.is_from_file = self.is_from_file
        twin._keyframes = self._keyframes[: length // BLOCK + 1]
        twin._starts = self._starts[: (length + BLOCK - 1) // BLOCK]
        twin._complete = True
        twin._postings = self._postings.first(length)
        return twin


def _at_us(event: Event) -> int:
    return event.at_us


def _matcher(query: Query | str) -> KeyMatcher | QueryMatcher:
    return KeyMatcher((query,)) if isinstance(query, str) else QueryMatcher(query)
