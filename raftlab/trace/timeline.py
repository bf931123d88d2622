"""A timeline has the events of a trace, and quickly returns the cluster's state at any position.

To fold events means to apply them to a state, in order. A keyframe is a copy of the state. The timeline keeps a
keyframe before every block of 512 events. So it folds at most one block to get a state. If the new position is
shortly after the previous one, it folds only the events between the two.

A posting list has the positions of similar events, such as all elections. So a binary search finds the next one. The
timeline of a file builds these lists while it loads. Other timelines build them when a search needs them.

Positions count from 0 and never change. `state(i)` is the state AFTER event i, and `state(-1)` is the empty state. A
returned state is a copy, so the caller is free to change it. One thread can append or load while others read.
"""

from __future__ import annotations

import threading
from array import array
from bisect import bisect_right
from collections.abc import Callable, Iterator
from operator import attrgetter

from raftlab.core.events import Event
from raftlab.core.model import Cluster
from raftlab.core.origin import Origin
from raftlab.trace.codec import BLOCK, VERSION, TraceHeader
from raftlab.trace.file_store import FileStore
from raftlab.trace.postings import Postings
from raftlab.trace.search import KeyMatcher, nearest
from raftlab.trace.sentences import Sentences
from raftlab.trace.store import ForkStore, MemoryStore, Store

_RECENT_STATES = 16
"""A picture needs several states near each other. Without them, each step back starts at the beginning of a block."""


class Timeline:
    """A timeline has the events of one trace, and gives the state after each event.

    `store` keeps the events. Without a store, the timeline starts empty and keeps its events in memory.

    A `TraceLoader` fills the timeline of a file. `progress` says how much is loaded, from 0 to 1. `complete` means that
    loading has ended, at the end of the file or with the error `failure`.
    """

    def __init__(self, header: TraceHeader | None = None, store: Store | None = None) -> None:
        self.header = header or TraceHeader(VERSION)
        self.store: Store = MemoryStore() if store is None else store
        self.cut_short = ""
        self.is_from_file = isinstance(store, FileStore)
        self.complete = not self.is_from_file
        self.progress = 1.0 if self.complete else 0.0
        self.failure: Exception | None = None
        self._length = 0
        self._keyframes: list[Cluster] = [Cluster.empty()]  # `_keyframes[b]` is the state before block b.
        self._live: Cluster | None = None
        self._starts: list[int] = []  # This list has the time of each block's first event.
        self._recent: dict[int, Cluster] = {}  # This dict has the last results of `state`, by position.
        self._postings = Postings()
        self._sentences: dict[Callable[[Event], str], Sentences] = {}
        self._lock = threading.Lock()

    # -- growing ---------------------------------------------------------------------------------------------

    def append(self, event: Event, origin: Origin | None = None) -> None:
        """Add an event at the end of the timeline."""
        store = self.store
        assert isinstance(store, MemoryStore)
        tail = store.tail
        tail.append(event)
        if origin is not None:
            store.note(self._length, origin)
        length = self._length + 1
        if length % BLOCK == 1:
            self._starts.append(event.at_us)
        elif length % BLOCK == 0:
            store.grow()
            self._add_keyframe(tail, length)
        self._length = length  # Set the length last, because another thread can read the new event at once.

    def follow(self, live: Cluster) -> None:
        """Copy each keyframe from `live`, the caller's cluster. This is faster than applying each event a second time.

        The caller must apply every appended event to `live`, and must not change `live` in any other way.
        """
        self._live = live

    def _add_keyframe(self, block: list[Event], length: int) -> None:
        """Save the state after a full block, so that `state` can start from there."""
        live = self._live
        if live is not None and live.position == length:
            self._keyframes.append(live.copy())
            return
        state = self._keyframes[-1].copy()
        state.fold(block)
        self._keyframes.append(state)

    def add_stored(self, block: list[Event], state: Cluster) -> None:
        """Add the new events of a block that the store already has. `state` is the state after these events."""
        number, place = divmod(self._length, BLOCK)
        if place == 0:
            self._starts.append(block[0].at_us)
        if len(block) == BLOCK:
            self._keyframes.append(state)
        # Another thread can read the new events as soon as the length or the index names them. So keep this order.
        self._length = number * BLOCK + len(block)
        self._postings.extend(number * BLOCK, block)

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
        return number * BLOCK + bisect_right(block, time_us, key=attrgetter("at_us")) - 1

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

    def next(self, key: str, position: int) -> int | None:
        """Return the position of the first event after `position` with an index key, such as "node:n1", or None."""
        return nearest(self, KeyMatcher((key,)), position + 1, len(self), 1)

    def prev(self, key: str, position: int) -> int | None:
        """Return the position of the last event before `position` with an index key, such as "node:n1", or None."""
        return nearest(self, KeyMatcher((key,)), 0, position, -1)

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
        twin._postings = self._postings.first(length)
        return twin
