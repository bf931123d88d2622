"""Measure the speed of a search with one process and with two. The time to start a process is not included."""

# not translated: the strings in this file are test data or names of measurements.
from __future__ import annotations

import gc
import os
import signal
import time
from collections.abc import Iterator
from multiprocessing import active_children

from raftlab.cli.bench.figure import Figure
from raftlab.explore import Limits
from raftlab.explore.reference import LIMITS
from raftlab.jobs.question import Question
from raftlab.jobs.shared import SharedSearch
from raftlab.jobs.workers import workers

_STATES_IN_A_TURN = 500_000
_SEARCHES = {
    "tla": (Question(limits=LIMITS, model="tla"), "generated"),
    "engine": (Question(limits=Limits(terms=3, commands=2, restarts=1)), "distinct"),
    "engine.changes": (Question(limits=Limits(terms=2, commands=2, restarts=1, changes=2)), "distinct"),
    "engine.four_nodes": (Question(limits=Limits(nodes=4, terms=3, commands=1, restarts=1)), "distinct"),
    "engine.long": (Question(limits=Limits(terms=5, commands=2, restarts=1)), "distinct"),
}


def measure() -> Iterator[Figure]:
    """For each search, yield the states per second, and how much faster two processes are than one."""
    for name, (question, counted) in _SEARCHES.items():
        counts, times_s = _run(question)
        for jobs, seconds in enumerate(times_s, 1):
            details = {"jobs": jobs, **counts, "seconds": round(seconds, 2)}
            yield f"explore.{name}.{counted}_per_s", counts[counted] / seconds, "states/s", details
        limits = {"limits": question.limits and question.limits.text()}
        yield f"explore.{name}.speedup", times_s[0] / times_s[1], "times", limits


def _run(question: Question) -> tuple[dict[str, int], list[float]]:
    """Return the counts of a search, and its seconds with one process and with two.

    The two searches take turns, because the speed of a machine can change from second to second.
    The worker is paused while the other search has its turn. So all of the worker's work is in the measured time.
    """
    gc.collect()
    thresholds, times_s = gc.get_threshold(), [0.0, 0.0]
    gc.set_threshold(1_000_000)  # Collect garbage as rarely as `raftlab explore` does.
    with workers(1) as others:
        alone, shared = (SharedSearch(question.search(), question, it) for it in ([], others))
        shared.workers[0].running[0].result()  # Wait until the worker has started.
        while not (alone.done and shared.done):
            end = alone.expanded + _STATES_IN_A_TURN
            _tell_worker(signal.SIGSTOP)
            times_s[0] += _turn(alone, end)
            _tell_worker(signal.SIGCONT)
            times_s[1] += _turn(shared, end)
    gc.set_threshold(*thresholds)
    assert (alone.generated, alone.distinct) == (shared.generated, shared.distinct)
    return {"generated": alone.generated, "distinct": alone.distinct}, times_s


def _turn(search: SharedSearch, end: int) -> float:
    """Return the seconds until the search has expanded `end` states."""
    begin_s = time.perf_counter()
    while not search.done and search.expanded < end:
        search.advance(search.batch)
    return time.perf_counter() - begin_s


def _tell_worker(number: int) -> None:
    for worker in active_children():
        assert worker.pid
        os.kill(worker.pid, number)
