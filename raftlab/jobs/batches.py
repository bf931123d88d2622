"""Take the steps of a search for thousands of states at once, with NumPy.

The result is exactly that of `Model.expand`, which the browser uses. The code only reads the model's tables
(see `jobs.arrays`), and knows no rule of Raft.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

import numpy as np

from raftlab.explore.cluster import ClusterModel
from raftlab.explore.reference import ReferenceModel
from raftlab.explore.search import newest
from raftlab.jobs.arrays import Arrays, Steps
from raftlab.jobs.caches import Caches
from raftlab.jobs.cluster_arrays import ClusterArrays
from raftlab.jobs.reference_arrays import ReferenceArrays
from raftlab.jobs.states import Layout, as_bytes, hashes

if TYPE_CHECKING:
    from collections.abc import Mapping

    from raftlab.explore.search import Model, Parents
    from raftlab.jobs.states import Integers, Rows

BATCH: Final = 8000
"""A batch of about this many states is the fastest."""
FEWEST_STATES = 500
"""With fewer states, the model's own loop is faster. That loop also handles the start state, which is special."""
_SLOT_BITS: Final = 17
"""`_without_most_repeats` uses hashes with this many bits. With more bits, it finds more repeats, but is slower."""
_MOST_RECENT: Final = 200_000
"""The model's own loop remembers about this many states, so that it reports fewer of them twice."""


class Reached(NamedTuple):
    """The successors of a batch. Some of the states that the search already knows are left out.

    `origins` has each parent's index in the batch, and `generated` counts all steps.
    If `found` is True, the last row breaks a property.
    `skipped` has the indices of the parents whose steps are missing.
    """

    rows: Rows
    origins: Integers
    generated: int
    found: bool = False
    skipped: Integers = np.zeros(0, np.int64)


class Stepper:
    """Finds the successors of batches.

    A worker's Stepper has `runs_rules=False`. It knows only the steps that it has got through `caches.store`.
    """

    def __init__(self, model: Model, *, runs_rules: bool = True) -> None:
        self._model, self._layout = model, Layout(model)
        self.caches = Caches(runs_rules=runs_rules)
        # With symmetry, a step depends on the whole cluster. Then we take the steps one by one.
        self._arrays: Arrays | None = None
        if isinstance(model, ClusterModel):
            self._arrays = ClusterArrays(self.caches, model)
        elif type(model) is ReferenceModel and model.limits.nodes > 1:  # With one node, a row has a spare column.
            self._arrays = ReferenceArrays(self.caches, model)
        self._recent: Parents = {model.start: None}

    def can_expand_at_once(self, count: int) -> bool:
        """Return whether `at_once` can expand a batch with this many states."""
        return self._arrays is not None and count >= FEWEST_STATES

    def at_once(self, batch: Rows) -> Reached | None:
        """Return the successors of the states in `batch`. The condition of `--reach` is not checked.

        Return None if a successor can break a guarantee. Then `one_by_one` must find the right state.
        """
        if (steps := self._steps(batch)) is None:
            return None
        (origins, wide_rows, counts), is_skipped = steps, self.caches.is_skipped
        rows, skipped = wide_rows.astype(np.int32), np.flatnonzero(is_skipped)
        if len(skipped):
            complete = np.flatnonzero(~is_skipped[origins])
            rows, origins = rows.take(complete, axis=0), origins[complete]
        generated = len(rows) if counts is None else int(counts[~is_skipped].sum())
        kept = _without_most_repeats(rows)
        return Reached(rows.take(kept, axis=0), origins[kept], generated, skipped=skipped)

    def completed(self, results: dict[int, Reached], states: Rows) -> Mapping[int, Reached | None]:
        """Return the workers' results, with the successors of the states that the workers have skipped.

        A result's key is the index in `states` at which its batch begins. None means the same as in `at_once`.
        """
        # A tiny batch is slow. So expand the skipped states of all results together, and then divide their successors.
        skipped = np.hstack([first + result.skipped for first, result in results.items()])
        if (steps := self._steps(states.take(skipped, axis=0))) is None:
            return dict.fromkeys(results)
        complete, end = {}, 0
        for first, result in results.items():
            begin, end = end, end + len(result.skipped)
            complete[first] = _with_skipped(result, steps.of_parents(begin, end))
        return complete

    def _steps(self, batch: Rows) -> Steps | None:
        assert self._arrays
        self.caches.is_skipped = np.zeros(len(batch), bool)
        return self._arrays.expand(batch.astype(np.int64))

    def one_by_one(self, batch: Rows) -> Reached:
        """Return the successors from the model's own loop. The search must add them before the next call."""
        states = self._layout.states(batch)
        if len(self._recent) > _MOST_RECENT:
            self._recent.clear()
        known = len(self._recent)
        generated, found = self._model.expand(states, self._recent)
        count = len(self._recent) - known
        places: dict[int | None, int] = dict(zip(states, range(len(states)), strict=True))
        origins = np.fromiter(map(places.__getitem__, newest(self._recent.values(), count)), np.int64)
        return Reached(self._layout.rows(newest(self._recent, count)), origins, generated, found is not None)


def _with_skipped(result: Reached, steps: Steps) -> Reached:
    """Add the steps of a result's skipped states. Keep the successors sorted by their parents."""
    added = steps.rows.astype(np.int32)
    kept = _without_most_repeats(added)
    origins = np.hstack([result.origins, result.skipped[steps.origins[kept]]])
    order = origins.argsort(kind="stable")
    rows = np.vstack([result.rows, added.take(kept, axis=0)]).take(order, axis=0)
    generated = len(added) if steps.counts is None else int(steps.counts.sum())
    return Reached(rows, origins[order], result.generated + generated)


def _without_most_repeats(rows: Rows) -> Integers:
    """Return the indices of the rows to keep. We drop a row only if we have compared it with an equal earlier row."""
    places, slots, whole = np.arange(len(rows)), hashes(rows, _SLOT_BITS), as_bytes(rows)
    firsts = np.empty(1 << _SLOT_BITS, np.int64)
    firsts[slots[::-1]] = places[::-1]  # The last write to a slot wins, so each slot gets its first row.
    earlier = firsts[slots]
    return np.flatnonzero((earlier >= places) | (whole.take(earlier) != whole))
