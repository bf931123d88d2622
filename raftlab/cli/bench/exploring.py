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
_SEARCHES = (("tla", "generated", LIMITS), ("engine", "distinct", Limits(terms=3, commands=2, restarts=1)))


def measure() -> Iterator[Figure]:
    """For each model, yield the states per second, and how much faster two processes are than one."""
    for model, counted, limits in _SEARCHES:
        question = Question(limits=limits, model=model)
        runs = [min((_run(question, jobs) for _ in range(_TRIES)), key=itemgetter("seconds")) for jobs in (1, 2)]
        for run in runs:
            rate = run[counted] / run["seconds"]
            yield (
                f"explore.{model}.{counted}_per_s",
                rate,
                "states/s",
                {**run, "limits": limits.text(), "best of": _TRIES},
            )
        by_clock, by_cpu = (runs[0][name] / runs[1][name] for name in ("seconds", "busiest_cpu_s"))
        yield f"explore.{model}.speedup", by_clock, "times", {"jobs": 2, "by CPU time": round(by_cpu, 2)}


def _run(question: Question, jobs: int) -> dict[str, float]:
    gc.collect()
    thresholds = gc.get_threshold()
    gc.set_threshold(1_000_000)  # Collect garbage as rarely as `raftlab explore` does.
    with workers(jobs - 1) as others:
        search = SharedSearch(question.search(), question, others)
        begin_s, begin_cpu_s = time.perf_counter(), time.process_time()
        while not search.done:
            search.advance(search.slice)
        seconds, cpu_s = time.perf_counter() - begin_s, max([time.process_time() - begin_cpu_s, *search.cpu_s.values()])
    gc.set_threshold(*thresholds)
    counts = {"jobs": jobs, "generated": search.generated, "distinct": search.distinct}
    return {**counts, "seconds": round(seconds, 2), "busiest_cpu_s": round(cpu_s, 2)}
