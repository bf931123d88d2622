"""Run one search on one or more processes. The number of processes never changes the result.

The main process stores all states, and cuts the waiting states into batches. It gives the next batch to a worker.
If all workers have enough to do, the main process expands the next batch itself.
The main process adds the results batch by batch, so the order of the states is always the same.

This could be better: the main process must store all states, so workers don't allow a larger search.
"""

from __future__ import annotations

import gc
from collections import deque
from concurrent.futures import BrokenExecutor, ProcessPoolExecutor
from contextlib import suppress
from typing import TYPE_CHECKING, Final
from uuid import uuid4

import numpy as np
from msgspec import Struct

from raftlab.explore import Search
from raftlab.jobs.batches import BATCH, Reached, Stepper
from raftlab.jobs.packets import Packet, Translator
from raftlab.jobs.reactions import News, Reactions
from raftlab.jobs.states import Layout, StateTable
from raftlab.jobs.workers import memory_bytes

if TYPE_CHECKING:
    from concurrent.futures import Executor, Future

    from raftlab.jobs.question import Question

FEWEST_STATES = 400
"""We use workers only after the search has found this many states. Before that, workers slow the search down."""
SMALLEST_BATCH = 600
_TASKS_FOR_A_WORKER: Final = 6
_BATCHES_FOR_A_PROCESS: Final = 16


class Answer(Struct, frozen=True):
    """A worker's answer to a task. `packet` has the new states. For the next three fields, see `Reached`."""

    packet: Packet
    origins: bytes
    generated: int
    found: bool
    news: News
    memory_bytes: int


class _Worker:
    """A worker, as the main process sees it. `running` has its open tasks, and `results` has the finished ones."""

    def __init__(self, executor: Executor, search: Search) -> None:
        self.executor, self.name = executor, uuid4().hex  # Workers in one Dask process need unique names.
        self.translator, self.reactions = Translator(search.model), Reactions(search.model)
        self.running: deque[Future[Answer]] = deque()
        self.results: deque[Reached] = deque()
        self.memory_bytes = 0

    def start(self, table: StateTable, first: int, end: int) -> None:
        packet = self.translator.pack_from(table, first, end)
        self.running.append(self.executor.submit(_expand, self.name, self.reactions.write(), packet))

    def read_answers(self) -> None:
        while self.running and self.running[0].done():
            it = self.running.popleft().result()
            self.reactions.read(it.news)
            origins = np.frombuffer(it.origins, "<u2").astype(np.int64)
            self.results.append(Reached(self.translator.unpack(it.packet), origins, it.generated, it.found))
            self.memory_bytes = it.memory_bytes


class SharedSearch(Search):
    """A search that expands whole batches, and shares this work with workers. Call `close` at the end."""

    def __init__(self, new: Search, question: Question, workers: list[Executor]) -> None:
        super().__init__(new.model, new.most_steps)
        self.parents = self.table = StateTable(self.model)
        self.workers = [_Worker(executor, self) for executor in workers]
        self._stepper = Stepper(self.model)
        self._own_results: deque[Reached] = deque()
        # For each batch that we haven't added yet, this has the index of its end, and its worker or None.
        self._begun: deque[tuple[int, _Worker | None]] = deque()
        for begun in [worker.executor.submit(_begin, worker.name, question) for worker in self.workers]:
            begun.result()

    @property
    def batch(self) -> int:
        """Return a good `count` for `advance`. It is small at first, because the first states take the most time."""
        return min(max(SMALLEST_BATCH, self.distinct // 32), BATCH)

    def needed_bytes(self) -> int:
        """Return the bytes that this process and its local workers use, plus room for the table to grow."""
        here = [worker.memory_bytes for worker in self.workers if isinstance(worker.executor, ProcessPoolExecutor)]
        return memory_bytes() + sum(here) + self.table.bytes_to_grow()

    def close(self) -> None:
        """Tell the workers to delete their data for this search. Don't wait long for a worker that hangs."""
        for worker in self.workers:
            with suppress(BrokenExecutor, TimeoutError):
                worker.executor.submit(_forget, worker.name).exception(timeout=3)

    def _expand_next(self, count: int) -> int:
        """Add the result of the next batch, and return the size of this batch.

        If the result isn't ready, do other work or wait a moment, and return 0.
        So the caller can stop the search even if a worker hangs.
        """
        size = min(count, self.batch)
        for it in self.workers if self.distinct >= FEWEST_STATES else ():
            it.read_answers()
            while len(it.running) < _TASKS_FOR_A_WORKER and (batch := self._take_batch(size, it)):
                it.start(self.table, *batch)
        if not self._next_results() and (batch := self._take_batch(size, None)):
            self._own_results.append(self._stepper.expand(self.table.rows[slice(*batch)].copy()))
        elif not self._next_results() and (worker := self._begun[0][1]):
            with suppress(TimeoutError):
                worker.running[0].exception(timeout=0.1)  # This call only waits for the task.
        if not (results := self._next_results()):
            return 0
        reached, (end, _) = results.popleft(), self._begun.popleft()
        self.table.add(reached.rows, reached.origins + self.expanded)
        self.generated += reached.generated
        if reached.found:
            self.found = self.table.layout.state(reached.rows[-1])
        return end - self.expanded

    def _next_results(self) -> deque[Reached] | None:
        """Return the finished results of the process that has the oldest batch."""
        if not self._begun:
            return None
        worker = self._begun[0][1]
        return worker.results if worker else self._own_results

    def _take_batch(self, size: int, worker: _Worker | None) -> tuple[int, int] | None:
        """Reserve the next states for a worker or for this process. Return the first index and the end, or None."""
        first, level_end = self._begun[-1][0] if self._begun else self.expanded, sum(self.levels)
        # A batch stays in one level. We can begin the next level early, so no process waits at the end of a level.
        is_early = first >= level_end and len(self.levels) != self.most_steps
        end = min(first + size, self.distinct if is_early else level_end)
        if first == end or len(self._begun) >= _BATCHES_FOR_A_PROCESS * (1 + len(self.workers)):
            return None
        self._begun.append((end, worker))
        return first, end


# -- in a worker -------------------------------------------------------------------------------------------------

_searches: dict[str, tuple[Stepper, Layout, Translator, Reactions]] = {}


def _begin(name: str, question: Question) -> None:
    gc.set_threshold(1_000_000)  # A search makes little garbage, so run the collector less often.
    model = question.search().model
    _searches[name] = Stepper(model), Layout(model), Translator(model), Reactions(model)


def _forget(name: str) -> None:
    _searches.pop(name, None)


def _expand(name: str, news: News, packet: Packet) -> Answer:
    if name not in _searches:  # Dask has restarted this worker.
        raise BrokenExecutor
    stepper, layout, translator, reactions = _searches[name]
    reactions.read(news)
    batch = translator.unpack(packet)
    rows, origins, generated, found = stepper.expand(batch)
    packet = translator.pack(rows, lambda place: map(layout.state, (rows[place], batch[origins[place]])))
    places = origins.astype("<u2").tobytes()
    return Answer(packet, places, generated, found, reactions.write(), memory_bytes())
