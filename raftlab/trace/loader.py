"""Load a trace file into a timeline, piece by piece. A screen can show the first events while the rest is loading."""

from __future__ import annotations

import threading
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from raftlab.core.errors import TraceError
from raftlab.core.events import ClusterCreated
from raftlab.core.model import Cluster
from raftlab.trace.checks import check_order, checked_fold
from raftlab.trace.codec import BLOCK
from raftlab.trace.file_store import FileStore
from raftlab.trace.timeline import Timeline

_FIRST_BLOCKS = 2
"""These blocks are enough for the first screen."""
_BLOCKS_AT_ONCE = 16
"""After this many blocks, `load` reports its progress."""


class TraceLoader:
    """Opens a trace file, and loads its first events into `timeline`. `load` reads the rest.

    Raises:
        TraceError: The file is unreadable or isn't a trace, or its first event is bad. A later bad event only sets
            `timeline.failure`.
    """

    def __init__(self, path: Path | str) -> None:
        self._store = store = FileStore(Path(path))
        self.timeline = Timeline(store.header, store)
        self._before_block = Cluster.empty()  # This is the state before the block that gets the next event.
        self._names_its_nodes = False  # In real logs, a node can appear at any time.
        self._last_us = -(1 << 62)
        try:
            self.load_some(_FIRST_BLOCKS)
        except TraceError:
            if not len(self.timeline):
                raise

    def load(self, progress: Callable[[float], bool | None] | None = None) -> Timeline:
        """Load the whole file, and return the timeline. Raise the same errors as `load_some`.

        Call `progress` with the loaded fraction (0 to 1), and stop if it returns False.
        """
        while self.load_some(_BLOCKS_AT_ONCE):
            if progress is not None and progress(self.timeline.progress) is False:
                break
        if self.timeline.failure is not None:
            raise self.timeline.failure
        return self.timeline

    def load_in_background(self) -> threading.Thread:
        """Load the file in a new thread. If loading fails, `timeline.failure` has the error."""

        def work() -> None:
            with suppress(Exception):  # `load_some` has stored the error.
                self.load()

        thread = threading.Thread(target=work, name="load trace", daemon=True)  # not translated
        thread.start()
        return thread

    def load_some(self, blocks: int) -> bool:
        """Load more of the file. Return False at the end of the file.

        Raises:
            TraceError: A line isn't a valid event. The events that are already loaded stay.
        """
        timeline = self.timeline
        if timeline.complete:
            return False
        try:
            more = self._take(blocks)
        except Exception as error:
            timeline.failure, timeline.complete = error, True
            raise
        timeline.progress, timeline.complete = self._store.progress if more else 1.0, not more
        return more

    def refresh(self) -> int:
        """Check whether a fully loaded file has grown. Return the number of new events.

        If nothing is new, this costs two system calls. If the last line is incomplete, the timeline leaves it out and
        gets a text in `cut_short`.

        Raises:
            TraceError: `TraceFile.grow` refuses the file, or a new line isn't an event. Loaded events stay.
        """
        before = len(self.timeline)
        more = self.timeline.complete and (self._store.grow() or len(self._store) != before)
        while more:
            more = self._take(_BLOCKS_AT_ONCE)
        return len(self.timeline) - before

    def _take(self, blocks: int) -> bool:
        """Add the next blocks, and return whether the file has more. Raise TraceError at the first bad event."""
        store, timeline = self._store, self.timeline
        more = store.index_some(blocks)
        try:
            while len(timeline) < len(store):
                self._take_block()
        except TraceError:
            # Try again line by line, so that the good events of this block stay.
            store.forget_from(len(timeline))
            try:
                while store.index_one():
                    self._take_block()
            finally:
                store.forget_from(len(timeline))
            raise
        if not more:
            timeline.cut_short = store.cut_short
        return more

    def _take_block(self) -> None:
        """Check the new events of one block, and add them to the timeline."""
        first, header, file = len(self.timeline), self._store.header, str(self._store.path)
        number, place = divmod(first, BLOCK)
        events = self._store.block(number)
        if first == 0:
            self._names_its_nodes = header.is_simulation and isinstance(events[0], ClusterCreated)
        state = checked_fold(self._before_block, events, file, names_its_nodes=self._names_its_nodes)
        check_order(events[place:], first, self._last_us, header.unit, file)
        self._last_us = events[-1].at_us
        if len(events) == BLOCK:
            self._before_block = state
        self.timeline.add_stored(events, state)
