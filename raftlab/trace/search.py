"""Search a timeline block by block, forward or backward.

`sweep` yields after each block, so the caller can show progress or stop. The index in `postings` says which blocks can
have a match. Positions count from 0.
"""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Protocol

from raftlab.trace.codec import BLOCK
from raftlab.trace.scope import UNASKED_KINDS

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from raftlab.core.events import Event
    from raftlab.core.model import Cluster
    from raftlab.trace.postings import Alternatives
    from raftlab.trace.query import Query
    from raftlab.trace.sentences import Sentences
    from raftlab.trace.timeline import Timeline


class Matcher(Protocol):
    """A matcher decides which events a search finds."""

    @property
    def required(self) -> Sequence[Alternatives]:
        """Return groups of index keys.

        A match needs one key from each group. Return [] to let the search check every event.
        """

    def among(self, timeline: Timeline, positions: Sequence[int]) -> list[int]:
        """Return the positions that match. The given positions must be sorted, and must be in the same block."""


class KeyMatcher:
    """This matcher finds the events that have one index key from each group, such as "node:n1"."""

    def __init__(self, *required: Alternatives) -> None:
        self.required: Sequence[Alternatives] = required

    def among(self, timeline: Timeline, positions: Sequence[int]) -> list[int]:
        return list(positions)


class TextMatcher:
    """This matcher finds the events whose sentence contains a text. Upper and lower case don't matter.

    An event must also have one index key from each group in `required`.
    """

    def __init__(self, text: str, sentences: Sentences, *required: Alternatives) -> None:
        self.required: Sequence[Alternatives] = required
        self._needle = text.lower()
        self._sentences = sentences

    def among(self, timeline: Timeline, positions: Sequence[int]) -> list[int]:
        number = positions[0] // BLOCK
        places = set(self._sentences.places(self._needle, number, partial(timeline.store.block, once=True)))
        return [at for at in positions if at % BLOCK in places] if places else []


class QueryMatcher:
    """This matcher finds the events at which a query is true.

    With `rising`, a query about the state matches only where its answer changes from false to true.
    """

    def __init__(self, query: Query, *, rising: bool = False) -> None:
        self.required: Sequence[Alternatives] = query.required
        self._query = query
        self._rising = rising and query.needs_state

    def among(self, timeline: Timeline, positions: Sequence[int]) -> list[int]:
        number = positions[0] // BLOCK
        block, base = timeline.store.block(number), number * BLOCK
        if not self._query.needs_state:
            holds = self._query.asker()
            return [at for at in positions if holds(block[at - base], None)]
        cluster = timeline.state_before_block(number)
        if not self._rising:
            return self._true_at(cluster, positions, block, base)
        before = [positions[0] - 1] if self._was_true(timeline, cluster, positions[0], block) else []
        found = self._true_at(cluster, positions, block, base)
        true_at = {*before, *found}
        return [at for at in found if at - 1 not in true_at]

    def _was_true(self, timeline: Timeline, cluster: Cluster, first: int, block: list[Event]) -> bool:
        """Return whether the query was true at the event before the position `first`."""
        if first == 0:
            return False
        place = first % BLOCK
        if place == 0:
            return self._query.asker()(timeline.event(first - 1), cluster)
        earlier = cluster.copy()
        earlier.fold(block[:place])
        return self._query.asker()(block[place - 1], earlier)

    def _true_at(self, cluster: Cluster, positions: Sequence[int], block: list[Event], base: int) -> list[int]:
        """Return the positions at which the query is true. Apply each event of the block to `cluster` at most once."""
        holds, state_alone = self._query.asker(), self._query.about_state_alone
        found: list[int] = []
        folded, is_true = 0, False
        for at in positions:
            place = at - base
            event = block[place]
            # Two thirds of all events can't change the query's answer. After such an event, reuse the last answer.
            if not (state_alone and folded and type(event) in UNASKED_KINDS and event.node in cluster.nodes):
                cluster.fold(block[folded : place + 1])
                folded = place + 1
                is_true = holds(event, cluster)
            if is_true:
                found.append(at)
        return found


def sweep(timeline: Timeline, matcher: Matcher, start: int, stop: int, way: int) -> Iterator[tuple[int, list[int]]]:
    """Search `range(start, stop)` one block at a time. `way` is 1 for forward and -1 for backward.

    Yields:
        Each pair has the position that the search has reached, and the matches in the last searched block.
        A forward search has checked everything before this position. A backward search has checked the position
        itself and everything after it.
    """
    required = matcher.required
    start, stop = max(0, start), min(stop, len(timeline))
    while start < stop:
        if required:
            at = timeline.posted.leap(required, start, stop, way)
            if at is None:
                yield (stop if way > 0 else start), []
                return
            start, stop = (at, stop) if way > 0 else (start, at + 1)
        number = (start if way > 0 else stop - 1) // BLOCK
        first, last = max(start, number * BLOCK), min(stop, (number + 1) * BLOCK)
        candidates: Sequence[int] = timeline.posted.within(required, first, last) if required else range(first, last)
        found = matcher.among(timeline, candidates) if candidates else []
        if way > 0:
            start = last
            yield start, found
        else:
            stop = first
            yield stop, found[::-1]


def nearest(timeline: Timeline, matcher: Matcher, start: int, stop: int, way: int) -> int | None:
    """Return the first match in `range(start, stop)`, or None. If `way` is -1, return the last match."""
    return next((found[0] for _, found in sweep(timeline, matcher, start, stop, way) if found), None)
