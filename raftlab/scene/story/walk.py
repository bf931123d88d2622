"""Read all events of a run once, and let observers note beats."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import defaultdict
from functools import partial
from typing import TYPE_CHECKING, Any, Final

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.model import Cluster, Config
from raftlab.scene.story.beat import Beat
from raftlab.view.quorum import configuration, voters_of

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.core.log import Entry, Log
    from raftlab.core.model import Link, Role
    from raftlab.trace import Timeline

    Handler = Callable[[Any], None]


_LAST: Final = 100
"""So many commits before a part of a run are looked at. The newest ones tell of all that was committed."""
_SLICE: Final = 4_096
"""So many events are read at a time."""


class Before:
    """What an event has changed: the node's role and configuration, the end of its log, deleted entries, a link."""

    role: Role | None = None
    config: Config = Config()
    last_index: int = 0
    deleted: tuple[Entry, ...] = ()
    link: Link | None = None


class Commits:
    """What the cluster had committed, and when. It is enough that one node knew it.

    `earlier` returns committed entries from an index on, if snapshots replaced them before the story began.
    """

    def __init__(self, earlier: Callable[[int], tuple[Entry, ...]] | None = None) -> None:
        self._earlier = earlier
        self._positions: list[int] = []
        self._indices: list[int] = []
        self._terms: dict[int, int] = {}
        self._second: dict[tuple[int, int], int] = {}  # a second entry of the same index, if a rule of Raft is off

    @property
    def highest(self) -> int:
        """The index of the newest committed entry."""
        return self._indices[-1] if self._indices else 0

    def add(self, position: int, log: Log, index: int) -> None:
        """A node's commit index rises."""
        highest = self.highest
        if 0 < log.snapshot_index <= index and log.snapshot_term:
            self._terms.setdefault(log.snapshot_index, log.snapshot_term)
        at = min(index, highest)
        while at and (term := log.term_at(at)) and (self._terms.get(at) != term or at - 1 not in self._terms):
            if self._terms.setdefault(at, term) != term:  # this log can know terms that a snapshot has hidden
                self._second.setdefault((at, term), position)
            at -= 1
        if index <= highest:
            return
        for entry in log.between(highest + 1, index):
            self._terms[entry.index] = entry.term
        self._positions.append(position)
        self._indices.append(index)

    def has(self, index: int, term: int, position: int | None = None) -> bool:
        """Whether an entry was committed when the event at `position` had happened, or at all."""
        if self._earlier and index <= self.highest and index not in self._terms:
            for entry in self._earlier(index):
                self._terms.setdefault(entry.index, entry.term)
        if self._terms.get(index, term) != term:  # log files don't show the term of every entry
            second = self._second.get((index, term))
            return second is not None and (position is None or second <= position)
        place = len(self._positions) if position is None else bisect_right(self._positions, position)
        return place > 0 and self._indices[place - 1] >= index


def _before_snapshot(timeline: Timeline, index: int) -> tuple[Entry, ...]:
    """Find the first snapshot that contains an index, and return its entries from this index on."""
    for position in timeline.postings("SnapshotTaken"):
        event = timeline.event(position)
        if isinstance(event, e.SnapshotTaken) and event.index >= index:
            return timeline.state(position - 1).nodes[event.node].log.between(index, event.index)
    return ()


class Walk:
    """The place in the run, and the beats so far.

    `cluster` is the state after the current event, `before` what the event has changed. `situation` counts the actions
    and the new leaders: after each of them, the next commit is news again. `returned` are the nodes that may have
    missed entries, each with the last index that it can have missed.
    """

    def __init__(self, timeline: Timeline, start: int = 0, stop: int | None = None) -> None:
        self.timeline = timeline
        self.start, self.stop = start, len(timeline) if stop is None else stop
        self.cluster = timeline.state(start - 1) if start else Cluster.empty()
        self.before = Before()
        self.beats: list[Beat] = []
        self._kinds: dict[str, list[Beat]] = defaultdict(list)
        self.position = start
        self.now_us = 0
        self.situation = 0
        self.returned: dict[str, int] = {}
        self.actions: list[int] = []
        self.commits = Commits(partial(_before_snapshot, timeline) if timeline.header.source == "raftlab" else None)
        for node in self.cluster.nodes.values():
            if node.commit_index is not UNKNOWN:
                self.commits.add(start - 1, node.log, node.commit_index)
        # A node that has crashed since then can be the only one that knew.
        postings = timeline.postings("CommitAdvanced")
        for position in postings[max(0, bisect_left(postings, start) - _LAST) : bisect_left(postings, start)]:
            event = timeline.event(position)
            if isinstance(event, e.CommitAdvanced) and event.index is not UNKNOWN:
                self.commits.add(start - 1, self.cluster.nodes[event.node].log, event.index)

    def note(self, kind: str, position: int | None = None, **facts: Any) -> Beat:
        """Add a beat about the current event, or about an earlier one."""
        at_us = self.now_us if position is None else self.timeline.time_of(position)
        beat = Beat(kind, self.position if position is None else position, at_us, facts)
        self.beats.append(beat)
        self._kinds[kind].append(beat)
        return beat

    def once(self, kind: str, *same: str, **facts: Any) -> None:
        """Note a beat that is news only the first time. It is news again if a fact named in `same` is different."""
        if not self.has(kind, **{name: facts[name] for name in same}):
            self.note(kind, **facts)

    def forget(self, kind: str, beat: Beat) -> None:
        """Take back a beat: it was a matter of a moment, so it is no story."""
        self.beats.remove(beat)
        self._kinds[kind].remove(beat)

    def note_return(self, *names: str) -> None:
        """Remember that these nodes can have missed the entries that exist now."""
        ends = [node.log.last_index for node in self.cluster.nodes.values() if node.log.last_index is not UNKNOWN]
        self.returned.update(dict.fromkeys(names, max(ends, default=0)))

    def noted(self, kind: str) -> list[Beat]:
        """Return all beats that were noted as this kind."""
        return self._kinds[kind]

    def has(self, kind: str, **facts: Any) -> bool:
        """Whether there is already a beat of this kind with these facts."""
        return any(facts.items() <= beat.facts.items() for beat in reversed(self._kinds[kind]))

    @property
    def voters(self) -> tuple[str, ...]:
        """All nodes whose votes count now."""
        return voters_of(configuration(self.cluster))

    def run(self, handlers: dict[type[e.Event], list[Handler]], tick: Callable[[int], None]) -> None:
        """Go through all events.

        Args:
            handlers: which functions get which events, after the cluster has changed.
            tick: gets the time of each event before the cluster changes.
        """
        cluster = self.cluster
        for first in range(self.start, self.stop, _SLICE):
            for event in self.timeline.events(first, min(self.stop, first + _SLICE)):
                tick(event.at_us)
                self.now_us = event.at_us
                found = handlers.get(type(event))
                if found:
                    self._remember(event)
                cluster.fold((event,))
                if type(event) is e.CommitAdvanced and event.index is not UNKNOWN:
                    self.commits.add(self.position, cluster.nodes[event.node].log, event.index)
                for handler in found or ():
                    handler(event)
                self.position += 1
        self.position -= 1

    def _remember(self, event: e.Event) -> None:
        node = self.cluster.nodes.get(event.node) if event.node else None
        before = self.before
        before.role = None if node is None else node.role
        before.last_index = 0 if node is None else node.log.last_index
        before.deleted = ()
        if isinstance(event, e.LogTruncated) and node is not None and node.log.last_index is not UNKNOWN:
            before.deleted = node.log.between(event.from_index, node.log.last_index)
        if isinstance(event, e.ConfigChanged) and node is not None and node.config is not UNKNOWN:
            before.config = node.config
        if isinstance(event, e.LinkChanged):
            before.link = self.cluster.link(event.source, event.target)
