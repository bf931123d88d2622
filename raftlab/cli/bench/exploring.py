"""Measure the speed of a search with one process and with two. The time to start a process is not included."""

# not for people: the strings in this file are test data or names of measurements, so we do not translate them.
from __future__ import annotations

import gc
import time
from collections.abc import Iterator
from operator import itemgetter

from raftlab.cli.bench.figure import Figure
from raftlab.explore import Limits
from raftlab.explore.reference import LIMITS
from raftlab.jobs.question import Question
from raftlab.jobs.shared import SharedSearch
from raftlab.jobs.workers import workers

_TRIES = 3
_SEARCHES = {
    "tla": (Question(limits=LIMITS, model="tla"), "generated"),
    "engine": (Question(limits=Limits(terms=3, commands=2, restarts=1)), "distinct"),
    "engine.long": (Question(limits=Limits(terms=4, commands=2, restarts=1)), "distinct"),
    "engine.no_batches": (Question(limits=Limits(terms=2, commands=2, restarts=1, changes=2)), "distinct"),
}


def measure() -> Iterator[Figure]:
    """For each search, yield the states per second, and how much faster two processes are than one."""
    for name, (question, counted) in _SEARCHES.items():
        # Take turns, because the speed of a machine can change from minute to minute.
        tries = [_run(question, jobs) for _ in range(_TRIES) for jobs in (1, 2)]
        runs = [min(same, key=itemgetter("seconds")) for same in (tries[::2], tries[1::2])]
        for run in runs:
            details = {**run, "limits": question.limits and question.limits.text(), "best of": _TRIES}
            yield f"explore.{name}.{counted}_per_s", run[counted] / run["seconds"], "states/s", details
        by_clock, by_cpu = (runs[0][key] / runs[1][key] for key in ("seconds", "busiest_cpu_s"))
        each = [round(one["seconds"] / two["seconds"], 2) for one, two in zip(tries[::2], tries[1::2], strict=True)]
        yield f"explore.{name}.speedup", by_clock, "times", {"by CPU time": round(by_cpu, 2), "each try": each}


def _run(question: Question, jobs: int) -> dict[str, float]:
    gc.collect()
    thresholds = gc.get_threshold()
    gc.set_threshold(1_000_000)  # Collect garbage as rarely as `raftlab explore` does.
    with workers(jobs - 1) as others:
        search = SharedSearch(question.search(), question, others)
        begin_s, begin_cpu_s = time.perf_counter(), time.process_time()
        while not search.done:
            search.advance(search.batch)
        seconds, cpu_s = (
            time.perf_counter() - begin_s,
            max([time.process_time() - begin_cpu_s, *(it.cpu_s for it in search.workers)]),
        )
    gc.set_threshold(*thresholds)
    counts = {"jobs": jobs, "generated": search.generated, "distinct": search.distinct}
    return {**counts, "seconds": round(seconds, 2), "busiest_cpu_s": round(cpu_s, 2)}
