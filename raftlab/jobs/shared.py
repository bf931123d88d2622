"""Run one search on several processes, with exactly the same result as on one process.

The main process expands the first part of the waiting states, and each worker expands one of the next parts. A worker
returns the states that it hasn't seen before. The main process adds these states in order, so it finds them in the same
order as a single process.

This could be better: the main process must store all states, so workers don't allow a larger search.
"""

from __future__ import annotations

import gc
import sys
from collections import deque
from concurrent.futures import BrokenExecutor, ProcessPoolExecutor
from contextlib import suppress
from itertools import islice
from time import thread_time
from typing import TYPE_CHECKING, Final
from uuid import uuid4

from msgspec import Struct

from raftlab.explore import Search
from raftlab.jobs.packets import Packet, Translator
from raftlab.jobs.workers import memory_bytes

if TYPE_CHECKING:
    from concurrent.futures import Executor

    from raftlab.jobs.question import Question

FEWEST_STATES = 1000
"""We use workers only if there are at least this many states. With fewer states, workers slow the search down."""
_PIECES: Final = 6
"""A worker gets its states in this many pieces. So we can add one answer while the worker computes the next."""
_MOST_REMEMBERED: Final = 2_000_000


class Answer(Struct, frozen=True):
    """A worker's answer to a task. `packet` has the new states, and `parents` has each parent's index in the task.

    If `found` is True, the last state breaks a guarantee.
    """

    packet: Packet
    parents: list[int]
    generated: int
    found: bool
    cpu_s: float
    memory_bytes: int


class SharedSearch(Search):
    """A search that shares its work with workers. Call `close` at the end. `cpu_s` has each worker's CPU time."""

    def __init__(self, new: Search, question: Question, workers: list[Executor]) -> None:
        super().__init__(new.model, new.most_steps)
        self._names = {worker: uuid4().hex for worker in workers}  # Workers in one Dask process need unique names.
        self._workers = {worker: Translator(self) for worker in workers}
        self._own_part = 0.8  # This process gets 0.8 times as many states as one worker.
        self.cpu_s = dict.fromkeys(workers, 0.0)
        self._memory_bytes = dict.fromkeys(workers, 0)
        for begun in [worker.submit(_begin, self._names[worker], question) for worker in workers]:
            begun.result()

    @property
    def slice(self) -> int:
        """Return a good `count` for `advance`. With a small count, different workers often find the same states."""
        return min(len(self.frontier) - self.place, 500_000) if self._workers else 1000

    def needed_bytes(self) -> int:
        """Return the bytes that this process and its local workers use, plus room for `parents` to grow."""
        here = [size for worker, size in self._memory_bytes.items() if isinstance(worker, ProcessPoolExecutor)]
        return memory_bytes() + sum(here) + 2 * sys.getsizeof(self.parents)

    def close(self) -> None:
        """Tell the workers to delete their data for this search."""
        for worker in self._workers:
            with suppress(BrokenExecutor):
                worker.submit(_forget, self._names[worker]).result()

    def _expand(self, states: list[int]) -> None:
        size = int(len(states) / (len(self._workers) + self._own_part) / _PIECES)
        if len(states) < FEWEST_STATES or not size or not self._workers:
            super()._expand(states)
            return
        begin_s, before_s = thread_time(), sum(self.cpu_s.values())
        own = place = len(states) - size * _PIECES * len(self._workers)
        tasks = []
        for worker, translator in self._workers.items():
            for _ in range(_PIECES):
                piece = states[place : place + size]
                tasks.append((worker, piece, worker.submit(_expand, self._names[worker], translator.pack(piece))))
                place += size
        super()._expand(states[:own])
        for worker, piece, task in tasks:
            if self.found is not None:
                return
            self._add(worker, piece, task.result())
        # If the workers took longer than this process, give this process more states next time.
        ratio = (sum(self.cpu_s.values()) - before_s) / len(self._workers) / max(thread_time() - begin_s, 1e-6)
        self._own_part = min(max(self._own_part * ratio**0.6, 0.01), 4)

    def _add(self, worker: Executor, piece: list[int], answer: Answer) -> None:
        states, known = self._workers[worker].unpack(answer.packet), self.distinct
        # Only the main process can do this work. `deque` and `map` run the loop in C, which is faster.
        deque(map(self.parents.setdefault, states, map(piece.__getitem__, answer.parents)), maxlen=0)
        self.following += list(islice(reversed(self.parents), self.distinct - known))[::-1]
        if answer.found:
            self.found = self.following[-1]
        self.generated += answer.generated
        self.cpu_s[worker] += answer.cpu_s
        self._memory_bytes[worker] = answer.memory_bytes


# -- in a worker -------------------------------------------------------------------------------------------------

_searches: dict[str, tuple[Search, Translator]] = {}


def _begin(name: str, question: Question) -> None:
    gc.set_threshold(1_000_000)  # A search makes little garbage, so run the collector less often.
    search = question.search()
    _searches[name] = search, Translator(search)


def _forget(name: str) -> None:
    _searches.pop(name, None)


def _expand(name: str, packet: Packet) -> Answer:
    if name not in _searches:  # Dask has restarted this worker.
        raise BrokenExecutor
    begin_s = thread_time()
    search, translator = _searches[name]
    if search.distinct > _MOST_REMEMBERED:
        search.parents.clear()
    states = translator.unpack(packet)
    search.following, search.generated = [], 0
    search._expand(states)
    places: dict[int | None, int] = dict(zip(states, range(len(states)), strict=True))
    newest = islice(reversed(search.parents.values()), len(search.following))
    parents = list(map(places.__getitem__, newest))[::-1]
    packet = translator.pack(search.following)
    return Answer(packet, parents, search.generated, search.found is not None, thread_time() - begin_s, memory_bytes())
