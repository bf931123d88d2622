"""Run one search on several processes, with exactly the same result as on one process.

The main process expands the first part of the waiting states. The other states form a queue of pieces.
The workers take pieces from the front. When the main process has finished its part, it takes pieces from the back.
Each piece gives a list of new states. The main process adds these lists piece by piece.
So the order is the same as with one process.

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
from raftlab.jobs.batches import BATCH, fastest_expand
from raftlab.jobs.packets import Packet, Translator
from raftlab.jobs.reactions import News, Reactions
from raftlab.jobs.workers import memory_bytes

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator
    from concurrent.futures import Executor, Future

    from raftlab.jobs.question import Question

FEWEST_STATES = 3000
"""We use workers only if there are at least this many states. With fewer states, workers slow the search down."""
_OWN_PART: Final = 0.85
"""The main process's first part is a little less than an equal share, because it must also add all new states."""
SMALLEST_PIECE = 600
_MOST_REMEMBERED: Final = 2_000_000


class Answer(Struct, frozen=True):
    """A worker's answer to a task. `packet` has the new states, and `parents` has each parent's index in the task.

    If `found` is True, the last state breaks a guarantee.
    """

    packet: Packet
    news: News
    parents: list[int]
    generated: int
    found: bool
    cpu_s: float
    memory_bytes: int


class _Worker:
    """A worker, as the main process sees it. `running` has the tasks whose news we haven't read yet."""

    def __init__(self, executor: Executor, search: Search) -> None:
        self.executor, self.name = executor, uuid4().hex  # Workers in one Dask process need unique names.
        self.translator, self.reactions = Translator(search), Reactions(search.model)
        self.running: deque[Future[Answer]] = deque()
        self.cpu_s, self.memory_bytes = 0.0, 0

    def start(self, piece: list[int]) -> Future[Answer]:
        task = self.executor.submit(_expand, self.name, self.reactions.write(), self.translator.pack(piece))
        self.running.append(task)
        return task

    def read_news(self) -> None:
        while self.running and self.running[0].done():
            answer = self.running.popleft().result()
            self.reactions.read(answer.news)
            self.cpu_s += answer.cpu_s
            self.memory_bytes = answer.memory_bytes


class SharedSearch(Search):
    """A search that shares its work with workers. Call `close` at the end."""

    def __init__(self, new: Search, question: Question, workers: list[Executor]) -> None:
        super().__init__(new.model, new.most_steps)
        self.expand = fastest_expand(self.model)
        self.workers = [_Worker(executor, self) for executor in workers]
        self._level: Iterator[int] = iter(())
        for begun in [worker.executor.submit(_begin, worker.name, question) for worker in self.workers]:
            begun.result()

    @property
    def batch(self) -> int:
        """Return a good `count` for `advance`. It is small at first, because the first states take the most time."""
        return min(max(1000, self.distinct // 16), BATCH)

    def needed_bytes(self) -> int:
        """Return the bytes that this process and its local workers use, plus room for `parents` to grow."""
        here = [worker.memory_bytes for worker in self.workers if isinstance(worker.executor, ProcessPoolExecutor)]
        return memory_bytes() + sum(here) + 2 * sys.getsizeof(self.parents)

    def close(self) -> None:
        """Tell the workers to delete their data for this search. Don't wait long for a worker that hangs."""
        for worker in self.workers:
            with suppress(BrokenExecutor, TimeoutError):
                worker.executor.submit(_forget, worker.name).exception(timeout=3)

    def _expand_next(self, count: int) -> int:
        if (expanded := next(self._level, None)) is not None:
            return expanded
        if len(self.frontier) - self.place < FEWEST_STATES or not self.workers:
            return super()._expand_next(count)
        self._level = self._share(self.frontier, self.place)
        return next(self._level)

    def _share(self, states: list[int], done: int) -> Iterator[int]:
        """Expand `states[done:]`. Yield the size of each piece when its new states are added to the search.

        After other work or a short wait, yield 0. So the caller can stop the search even if a worker hangs.
        """
        processes = len(self.workers) + 1
        # Our first part ends at `own`. The workers have got `states[own:front]`, and we have taken `states[back:]`.
        own = front = done + int((len(states) - done) * _OWN_PART / processes)
        back = len(states)
        given: deque[tuple[_Worker, list[int], Future[Answer]]] = deque()
        taken: list[tuple[int, Search]] = []
        while done < own or front < back or given:
            # The last pieces are small, so that all processes finish at nearly the same time.
            size = min(max((back - front + own - done) // (6 * processes), SMALLEST_PIECE), BATCH)
            for worker in self.workers:
                worker.read_news()
                while len(worker.running) < 3 and front < back:
                    piece = states[front : min(front + size, back)]
                    given.append((worker, piece, worker.start(piece)))
                    front += len(piece)
            if done < own:
                piece = states[done : min(done + size, own)]
                self.expand(piece, self)
                done += len(piece)
                yield len(piece)
            elif given[0][2].done():
                yield self._add_answer(*given.popleft())
            elif front == back:
                with suppress(TimeoutError):
                    given[0][2].exception(timeout=0.1)  # This call only waits for the task.
                yield 0
            else:
                piece, part = states[max(back - size, front) : back], Search(self.model)
                self.expand(piece, part)
                taken.append((len(piece), part))
                back -= len(piece)
                yield 0
        for size, part in reversed(taken):
            parents = islice(part.parents.values(), 1, None)  # Each new search begins with the start state.
            self._add(part.following, parents, part.generated - 1, part.found is not None)
            yield size

    def _add_answer(self, worker: _Worker, piece: list[int], task: Future[Answer]) -> int:
        answer = task.result()
        worker.read_news()
        parents = map(piece.__getitem__, answer.parents)
        self._add(worker.translator.unpack(answer.packet), parents, answer.generated, answer.found)
        return len(piece)

    def _add(self, states: list[int], parents: Iterable[int | None], generated: int, found: bool) -> None:
        self.add(states, parents, generated)  # Only the main process can do this work.
        if found:
            self.found = self.following[-1]


# -- in a worker -------------------------------------------------------------------------------------------------

_searches: dict[str, tuple[Search, Translator, Reactions]] = {}


def _begin(name: str, question: Question) -> None:
    gc.set_threshold(1_000_000)  # A search makes little garbage, so run the collector less often.
    search = question.search()
    search.expand = fastest_expand(search.model)
    _searches[name] = search, Translator(search), Reactions(search.model)


def _forget(name: str) -> None:
    _searches.pop(name, None)


def _expand(name: str, news: News, packet: Packet) -> Answer:
    if name not in _searches:  # Dask has restarted this worker.
        raise BrokenExecutor
    begin_s = thread_time()
    search, translator, reactions = _searches[name]
    reactions.read(news)
    if search.distinct > _MOST_REMEMBERED:
        search.parents.clear()
    states = translator.unpack(packet)
    search.following, search.generated = [], 0
    search.expand(states, search)
    places: dict[int | None, int] = dict(zip(states, range(len(states)), strict=True))
    newest = islice(reversed(search.parents.values()), len(search.following))
    parents = list(map(places.__getitem__, newest))[::-1]
    packet, found = translator.pack(search.following), search.found is not None
    return Answer(packet, reactions.write(), parents, search.generated, found, thread_time() - begin_s, memory_bytes())
