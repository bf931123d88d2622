"""Measure how much faster `raftlab soak` is with two processes than with one."""

# not translated: the strings in this file are test data or names of measurements.
from __future__ import annotations

import time

from raftlab.cli.bench.figure import Figure
from raftlab.cli.soak import runs_of

_RUNS = 600


def measure() -> list[Figure]:
    """Return the events per second with one process and with two, and the ratio of these rates."""
    one, two = _rate(1), _rate(2)
    params = {"runs": _RUNS, "invariants": "all", "client histories": "checked"}
    return [
        ("soak.events_per_s", one, "events/s", {**params, "jobs": 1}),
        ("soak.events_per_s", two, "events/s", {**params, "jobs": 2}),
        ("soak.speedup", two / one, "times", {**params, "jobs": "2 against 1"}),
    ]


def _rate(jobs: int) -> float:
    begin = time.perf_counter()
    events = sum(run.events for run in runs_of(0, _RUNS, jobs))
    return events / (time.perf_counter() - begin)
