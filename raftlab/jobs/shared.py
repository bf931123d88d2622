"""One search on several processes, with exactly the result of one process.

We take the first part of the waiting states, and each worker takes one of the next parts. A worker answers with the
states that are new to it. We add the answers in order, so we find each state just where a single process finds it.
This could be better, because one process must have all states: workers add speed, but no memory.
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
"""With fewer states, a worker costs more time than it saves."""
_PIECES: Final = 6
"""A worker gets its part in pieces. So we can add one answer while it works on the next."""
_MOST_REMEMBERED: Final = 2_000_000


class Answer(Struct, frozen=True):
    """New states, and the place of each one's parent in the task. With `found`, the last state is broken."""

    packet: Packet
    parents: list[int]
    generated: int
    found: bool
    cpu_s: float
    memory_bytes: int


class SharedSearch(Search):
    """A search with workers. Call `close` at the end. `cpu_s` says what each worker has used."""

    def __init__(self, new: Search, question: Question, workers: list[Executor]) -> None:
        super().__init__(new.model, new.most_steps)
        self._names = {worker: uuid4().hex for worker in workers}  # Dask workers can share a process
        self._workers = {worker: Translator(self) for worker in workers}
        self._own_part = 0.8  # a worker's part is 1
        self.cpu_s = dict.fromkeys(workers, 0.0)
        self._memory_bytes = dict.fromkeys(workers, 0)
        for begun in [worker.submit(_begin, self._names[worker], question) for worker in workers]:
            begun.result()

    @property
    def slice(self) -> int:
        """The best count for `advance`. Workers need large parts, because these have few new states in common."""
        return min(len(self.frontier) - self.place, 500_000) if self._workers else 1000

    def needed_bytes(self) -> int:
        """Return the memory of all processes on this machine, with room for the table of states to grow."""
        here = [size for worker, size in self._memory_bytes.items() if isinstance(worker, ProcessPoolExecutor)]
        return memory_bytes() + sum(here) + 2 * sys.getsizeof(self.parents)

    def close(self) -> None:
        """Let the workers forget this search."""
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
        # If the workers needed longer than we did, we take more the next time.
        ratio = (sum(self.cpu_s.values()) - before_s) / len(self._workers) / max(thread_time() - begin_s, 1e-6)
        self._own_part = min(max(self._own_part * ratio**0.6, 0.01), 4)

    def _add(self, worker: Executor, piece: list[int], answer: Answer) -> None:
        states, known = self._workers[worker].unpack(answer.packet), self.distinct
        # This is a loop without Python code in it, because no worker can take this work from us.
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
    gc.set_threshold(1_000_000)  # a search keeps nearly all that it makes
    search = question.search()
    _searches[name] = search, Translator(search)


def _forget(name: str) -> None:
    _searches.pop(name, None)


def _expand(name: str, packet: Packet) -> Answer:
    if name not in _searches:  # Dask has restarted this worker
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
