"""Run one search on one or more processes. The number of processes never changes the result.

The main process stores all states, and cuts the waiting states into batches. It gives the next batch to a worker.
If all workers have enough to do, the main process expands the next batch itself.
The main process adds the results batch by batch, so the order of the states is always the same.
If the main process has nothing else to do, it doesn't wait for a worker. It expands the oldest batch itself.

Only the main process runs the rules. A worker has a copy of the caches (see `caches`). If this copy lacks some keys,
the worker skips the states that need them, and the main process expands these states.
Each task brings the new rows of the caches. So a worker gets only a few tasks in advance.

This could be better: the main process must store all states, so workers don't allow a larger search.
"""

from __future__ import annotations

import time
from collections import deque
from concurrent.futures import BrokenExecutor
from contextlib import suppress
from functools import lru_cache
from typing import TYPE_CHECKING, Any, Final
from uuid import uuid4

import numpy as np
from msgspec import Struct

from raftlab.explore import Search
from raftlab.explore.cluster import ClusterModel
from raftlab.jobs.batches import BATCH, Reached, Stepper
from raftlab.jobs.local_worker import LocalWorker
from raftlab.jobs.states import StateTable
from raftlab.jobs.workers import memory_bytes

if TYPE_CHECKING:
    from concurrent.futures import Executor, Future

    from numpy.typing import NDArray

    from raftlab.jobs.caches import ForCache
    from raftlab.jobs.question import Question
    from raftlab.jobs.states import Rows

SMALLEST_BATCH = 600
_TASKS_FOR_A_WORKER: Final = 10
_ANSWERS_AT_ONCE: Final = 8
"""A tiny batch is slow. So the main process collects the skipped states of this many answers."""
_BATCHES_FOR_A_PROCESS: Final = 48
_MOST_SUCCESSORS: Final = 500_000
"""A batch has about this many successors at most. A search can stop only between two batches."""
_STATES_FOR_A_BATCH: Final = 100_000
"""A large search can begin more batches in advance, so the workers have enough to do while its table grows."""


class Answer(Struct, frozen=True):
    """A worker's answer to a task. The answer to its first task has an empty `batch`."""

    batch: range
    reached: Reached | None
    memory_bytes: int


class _Worker:
    """A worker, as the main process sees it. The worker has got the first `sent_news` items of `Caches.news`.

    `memory_bytes` is 0 until the worker has started.
    """

    def __init__(self, executor: Executor, question: Question) -> None:
        self.executor, self.name = executor, uuid4().hex  # Workers in one Dask process need unique names.
        self.running: deque[Future[Answer]] = deque([executor.submit(_begin, self.name, question)])
        self.sent_news = self.memory_bytes = 0


class SharedSearch(Search):
    """A search that expands whole batches, and shares this work with workers. Call `close` at the end."""

    def __init__(self, new: Search, question: Question, workers: list[Executor]) -> None:
        super().__init__(new.model, new.most_steps)
        self.parents = self.table = StateTable(self.model)
        self.workers = [_Worker(executor, question) for executor in workers]
        self._stepper = Stepper(self.model)
        self._begun: deque[range] = deque()  # These batches are not yet in the table.
        self._finished: dict[int, Reached | None] = {}  # None means that we must take the steps one by one.
        self._incomplete: dict[int, Reached] = {}  # In these batches, a worker has skipped some states.
        self._added = 0  # This process has added this many batches to the table.

    @property
    def batch(self) -> int:
        """Return a good `count` for `advance`. It is small at first, because the first states take the most time."""
        return min(max(SMALLEST_BATCH, self.distinct // 32), BATCH, 1 + _MOST_SUCCESSORS // self.successors)

    @property
    def successors(self) -> int:
        """Return how many successors a state has on average, but at least 1."""
        return max(1, self.generated // max(1, self.expanded))

    def needed_bytes(self) -> int:
        """Return the bytes that this process and its local workers use, plus room for the table to grow."""
        here = [worker.memory_bytes for worker in self.workers if isinstance(worker.executor, LocalWorker)]
        return memory_bytes() + sum(here) + self.table.bytes_to_grow()

    def close(self) -> None:
        """Tell the workers to delete their data for this search. Don't wait long for a worker that hangs."""
        for worker in self.workers:
            with suppress(BrokenExecutor, TimeoutError):
                task = worker.executor.submit(_forget, worker.name)
                if not isinstance(worker.executor, LocalWorker):  # Dask drops the task if we disconnect too early.
                    task.exception(timeout=3)

    def _expand_next(self, count: int) -> int:
        """Add the result of the next batch, and return the size of this batch.

        If the result isn't ready, expand one batch in this process. If that was a later batch, return 0.
        """
        size = min(count, self.batch)
        self._serve_workers(size)
        if self.expanded not in self._finished:
            batch = self._take_batch(size) or self._begun[0]
            self._finished[batch.start] = self._expand_here(batch)
        if self.expanded not in self._finished:
            return 0
        self._add(self._begun[0], self._finished[self.expanded], size)
        del self._finished[self.expanded]
        self._added += 1
        return len(self._begun.popleft())

    def _expand_here(self, batch: range) -> Reached | None:
        return self._stepper.at_once(self._rows(batch)) if self._stepper.can_expand_at_once(len(batch)) else None

    def _add(self, batch: range, reached: Reached | None, size: int) -> None:
        known, table = self.distinct, self.table
        reached = reached or self._stepper.one_by_one(self._rows(batch))
        table.add(reached.rows, reached.origins.astype(np.int64) + batch.start, lambda: self._feed_workers(size))
        if reached.found:
            self.found = table.layout.state(reached.rows[-1])
        elif self._has_reached_goal(range(known, self.distinct)):
            table.keep_first(known)
            self._add(batch, None, size)
            return
        self.generated += reached.generated

    def _has_reached_goal(self, states: range) -> bool:
        """Return whether one of these states meets the condition of `--reach`."""
        if not isinstance(self.model, ClusterModel) or self.model.reach is None:
            return False
        return any(map(self.model.broken, self.table.layout.states(self._rows(states))))

    def _rows(self, states: range) -> Rows:
        return self.table.rows[states.start : states.stop].copy()

    def _feed_workers(self, size: int) -> None:
        """Serve the workers while the table grows. If a worker has ended, the next `_serve_workers` reports that."""
        with suppress(BrokenExecutor):
            self._serve_workers(size)

    def _serve_workers(self, size: int) -> None:
        """Read the workers' answers, and give the workers new tasks."""
        for worker in self.workers:
            while worker.running and worker.running[0].done():
                answer = worker.running[0].result()
                worker.running.popleft()
                worker.memory_bytes = answer.memory_bytes
                if answer.batch and answer.batch.start >= self.expanded:
                    if answer.reached and len(answer.reached.skipped):
                        self._incomplete[answer.batch.start] = answer.reached
                    else:
                        self._finished[answer.batch.start] = answer.reached
                self._start_tasks(worker, size)
            self._start_tasks(worker, size)
        if len(self._incomplete) >= (_ANSWERS_AT_ONCE if self._next_batch(size) else 1):
            self._finished |= self._stepper.completed(self._incomplete, self.table.rows)
            self._incomplete = {}

    def _start_tasks(self, worker: _Worker, size: int) -> None:
        """Give a worker new batches, until it has enough to do."""
        while worker.memory_bytes and len(worker.running) < _TASKS_FOR_A_WORKER:
            if not self._stepper.can_expand_at_once(len(self._next_batch(size))):
                return
            batch, news = self._take_batch(size), self._stepper.caches.news[worker.sent_news :]
            worker.sent_news += len(news)
            worker.running.append(worker.executor.submit(_expand, worker.name, news, batch, _narrow(self._rows(batch))))

    def _take_batch(self, size: int) -> range:
        if batch := self._next_batch(size):
            self._begun.append(batch)
        return batch

    def _next_batch(self, size: int) -> range:
        """Return the indices of the next states to expand. The range is empty if we must first add some results."""
        most = _BATCHES_FOR_A_PROCESS * (1 + len(self.workers)) + self.distinct // _STATES_FOR_A_BATCH
        # Begin with few batches. Otherwise a continued search could run out of time before it adds any result.
        if len(self._begun) > min(most, self._added):
            return range(0)
        first, level_end = self._begun[-1].stop if self._begun else self.expanded, sum(self.levels)
        # A batch stays in one level. We can begin the next level early, so no process waits at the end of a level.
        is_early = first >= level_end and len(self.levels) != self.most_steps
        return range(first, min(first + size, self.distinct if is_early else level_end))


def _narrow(numbers: NDArray[Any]) -> NDArray[Any]:
    """Return the same numbers in the smallest possible type, so that we send fewer bytes."""
    return numbers.astype(np.min_scalar_type(numbers.max(initial=0)))


# -- in a worker -------------------------------------------------------------------------------------------------

_searches: dict[str, Stepper] = {}


def _begin(name: str, question: Question) -> Answer:
    _searches[name] = Stepper(question.search().model, runs_rules=False)
    return Answer(range(0), None, memory_bytes())


def _forget(name: str) -> None:
    _searches.pop(name, None)


@lru_cache(maxsize=1)
def _memory_bytes_in(second: int) -> int:
    """Measure the memory only once a second. A measurement in each task would take 3% of the worker's time."""
    return memory_bytes()


def _expand(name: str, news: list[ForCache], batch: range, rows: Rows) -> Answer:
    if name not in _searches:  # Dask has restarted this worker.
        raise BrokenExecutor
    _searches[name].caches.store(news)
    it = _searches[name].at_once(rows)
    reached = it and it._replace(rows=_narrow(it.rows), origins=_narrow(it.origins))
    return Answer(batch, reached, _memory_bytes_in(int(time.monotonic())))
