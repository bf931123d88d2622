"""Read all events of a run once, and pass them to the observers that create beats."""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from collections import defaultdict
from collections.abc import Callable
from typing import TYPE_CHECKING, Any, Final, cast

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.model import LEADER, Cluster, Config
from raftlab.core.quorum import configuration, voters_of
from raftlab.scene.kinds import KINDS
from raftlab.scene.story.beat import Beat
from raftlab.scene.story.beat_families import ClientBeat

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from raftlab.core.log import Entry, Log
    from raftlab.core.model import Link, Node, Role
    from raftlab.trace import Timeline


type Handlers = dict[type[e.Event], Callable[[Any], object]]
"""An observer has one function for each type of event that it wants. The function gets events of only this type."""

_EARLIER_COMMITS: Final = 100
"""If a story starts in the middle of a run, we also read up to this many earlier commit events."""
_SLICE: Final = 4_096
"""We read this many events at a time, so that we need no list of all events of a long trace."""


class Before:
    """Keeps the values that the current event has replaced, such as the node's old role or its deleted entries."""

    role: Role | None = None
    config: Config = Config()
    last_index: int = 0
    transfer_to: str | None = None
    deleted: tuple[Entry, ...] = ()
    link: Link | None = None


class Commits:
    """Records which entries were committed, and when. We use the moment at which the first node knows of a commit.

    With the `timeline` of a simulation, we can also look up the entries that a snapshot has replaced.
    """

    def __init__(self, timeline: Timeline | None = None) -> None:
        self._timeline = timeline
        self._positions: list[int] = []  # At each of these positions, the highest commit index rises ...
        self._indices: list[int] = []  # ... to this index.
        self._terms: dict[int, int] = {}  # the term of the committed entry at each index
        # If a rule is off, a second entry can be committed at the same index. We map its index and term to a position.
        self._second: dict[tuple[int, int], int] = {}

    @property
    def highest(self) -> int:
        """Return the index of the newest committed entry, or 0."""
        return self._indices[-1] if self._indices else 0

    def add(self, position: int, log: Log, index: int) -> None:
        """Record that the commit index of the node with this `log` rises to `index`."""
        highest = self.highest
        if 0 < log.snapshot_index <= index and log.snapshot_term:
            self._terms.setdefault(log.snapshot_index, log.snapshot_term)
        at = min(index, highest)  # Go back through the older entries, until two neighbours are already known.
        while at and (term := log.term_at(at)) and (self._terms.get(at) != term or at - 1 not in self._terms):
            if self._terms.setdefault(at, term) != term:  # An entry of another term was committed at this index.
                self._second.setdefault((at, term), position)
            at -= 1
        if index <= highest:
            return
        for entry in log.between(highest + 1, index):
            self._terms[entry.index] = entry.term
        self._positions.append(position)
        self._indices.append(index)

    def has(self, index: int, term: int, position: int | None = None) -> bool:
        """Return whether an entry was committed at or before `position`. With None, look at all events so far."""
        if self._timeline is not None and index <= self.highest and index not in self._terms:
            for entry in _before_snapshot(self._timeline, index):
                self._terms.setdefault(entry.index, entry.term)
        if self._terms.get(index, term) != term:  # Log files don't show the term of every entry.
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
    """Goes through the events of a run, and collects the beats that the observers create.

    Attributes:
        cluster: This is the state after the current event.
        before: This has some values from before the current event.
        situation: This number rises with each fault, repair, change of leader and membership change.
        fault_positions: These are the positions of the faults and repairs that have a beat.
        lagging: These nodes may have missed entries. Each value is the highest index that the node may lack.
    """

    def __init__(self, timeline: Timeline, start: int = 0, stop: int | None = None) -> None:
        self.timeline = timeline
        self.start, self.stop = start, len(timeline) if stop is None else stop
        self.cluster = timeline.state(start - 1) if start else Cluster.empty()
        self.before = Before()
        self.beats: list[Beat] = []
        self._kinds: dict[str, list[Beat]] = {kind: [] for kind in KINDS}
        self.position = start
        self.now_us = 0
        self.situation = 0
        self._shown_in_situation: dict[tuple[object, ...], int] = {}
        self.lagging: dict[str, int] = {}
        if start > 1 and timeline.header.is_simulation:  # A node can have restarted just before this story.
            self.note_lagging(*(it.name for it in self.cluster.nodes.values() if it.leader is None))
        self.fault_positions: list[int] = []
        self.commits = Commits(timeline if timeline.header.is_simulation else None)
        for node in self.cluster.nodes.values():
            self._add_commit(start - 1, node, node.commit_index)
        # A node forgets its commit index when it crashes. So we also read the last commit events.
        postings = timeline.postings("CommitAdvanced")
        count = bisect_left(postings, start)
        for position in postings[max(0, count - _EARLIER_COMMITS) : count]:
            event = timeline.event(position)
            if isinstance(event, e.CommitAdvanced):
                # If a rule is off, the node may have replaced its committed entries after this event.
                cluster = timeline.state(position) if self.cluster.off else self.cluster
                self._add_commit(start - 1, cluster.nodes[event.node], event.index)

    def _add_commit(self, position: int, node: Node, index: int) -> None:
        """Record a commit. If a rule is off, a follower's commit index can cover entries that no leader committed."""
        if index is not UNKNOWN and (node.role is LEADER or not self.cluster.off):
            self.commits.add(position, node.log, index)

    @property
    def now(self) -> tuple[int, int]:
        """Return the position and the time of the current event, as the constructor of a beat needs them."""
        return self.position, self.now_us

    def at(self, position: int) -> tuple[int, int]:
        """Return the same pair as `now`, for the event at `position`."""
        return position, self.timeline.time_of(position)

    @property
    def last_fault(self) -> int:
        """Return the last of the `fault_positions`, or 0."""
        return self.fault_positions[-1] if self.fault_positions else 0

    def note[Family: Beat](self, beat: Family) -> Family:
        """Add a beat, and return it."""
        self.beats.append(beat)
        self._kinds[beat.kind].append(beat)
        return beat

    def note_once(self, beat: Beat) -> None:
        """Add a beat, unless an earlier beat has the same kind."""
        if not self.has(beat.kind):
            self.note(beat)

    def note_once_per_situation(self, beat: Beat, *subject: object) -> bool:
        """Add a beat, unless this situation has a beat with the same kind and `subject`. Return whether it is new."""
        key = (beat.kind, *subject)
        if self._shown_in_situation.get(key) == self.situation:
            return False
        self._shown_in_situation[key] = self.situation
        self.note(beat)
        return True

    def forget(self, beat: Beat) -> None:
        """Remove a beat that has turned out to be wrong or unimportant."""
        self.beats.remove(beat)
        self._kinds[beat.kind].remove(beat)

    def note_lagging(self, *names: str) -> None:
        """Remember that these nodes may have missed the entries that exist now."""
        ends = [node.log.last_index for node in self.cluster.nodes.values() if node.log.last_index is not UNKNOWN]
        self.lagging.update(dict.fromkeys(names, max(ends, default=0)))

    def noted[Family: Beat](self, kind: str, family: type[Family]) -> Sequence[Family]:
        """Return all beats that were created with this kind. `family` is their class, for the type checker."""
        return cast("list[Family]", self._kinds[kind])

    def has(self, kind: str) -> bool:
        """Return whether a beat was created with this kind."""
        return bool(self._kinds[kind])

    def client_asking(self, kind: str, node: str) -> str:
        """If the last beat of this kind shows a client that asks `node` right now, return the client. Otherwise ""."""
        last = self.noted(kind, ClientBeat)[-1:]
        return next((it.client for it in last if (it.at_us, it.node) == (self.now_us, node)), "")

    @property
    def voters(self) -> tuple[str, ...]:
        """Return all nodes whose votes count now."""
        return voters_of(configuration(self.cluster))

    def run(self, observers: Iterable[Handlers], tick: Callable[[int], None]) -> None:
        """Go through all events, and call their handlers.

        Args:
            observers: Their functions get each event after it has changed the cluster, in the order of this list.
            tick: This function gets the time of each event, before the event changes the cluster.
        """
        handlers: dict[type[e.Event], list[Callable[[Any], object]]] = defaultdict(list)
        for observer in observers:
            for kind, handler in observer.items():
                handlers[kind].append(handler)
        cluster = self.cluster
        for first in range(self.start, self.stop, _SLICE):
            for event in self.timeline.events(first, min(self.stop, first + _SLICE)):
                tick(event.at_us)
                self.now_us = event.at_us
                interested = handlers.get(type(event))
                if interested:
                    self._remember(event)
                cluster.fold((event,))
                if type(event) is e.CommitAdvanced:
                    self._add_commit(self.position, cluster.nodes[event.node], event.index)
                for handler in interested or ():
                    handler(event)
                self.position += 1
        self.position -= 1

    def _remember(self, event: e.Event) -> None:
        """Fill `before` with the values that this event is about to replace."""
        node = self.cluster.nodes.get(event.node) if event.node else None
        before = self.before
        before.role = None if node is None else node.role
        before.last_index = 0 if node is None else node.log.last_index
        before.transfer_to = None if node is None else node.transfer_to
        before.deleted = ()
        if isinstance(event, e.LogTruncated) and node is not None and node.log.last_index is not UNKNOWN:
            before.deleted = node.log.between(event.from_index, node.log.last_index)
        if isinstance(event, e.ConfigChanged) and node is not None and node.config is not UNKNOWN:
            before.config = node.config
        if isinstance(event, e.LinkChanged):
            before.link = self.cluster.link(event.source, event.target)
