"""This module has the type of a benchmark result, and helpers that several benchmarks use."""

from __future__ import annotations

import gc
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

from raftlab.core.events import Event

Figure = tuple[str, float, str, dict[str, Any]]
"""A benchmark result has a name, a value, a unit, and the parameters that you need to repeat it."""


@contextmanager
def quiet_gc() -> Iterator[None]:
    """Inside the block, let the garbage collector run rarely and skip old objects."""
    before = gc.get_threshold()
    gc.collect()
    gc.freeze()
    gc.set_threshold(100_000, 50, 1000)
    try:
        yield
    finally:
        gc.set_threshold(*before)
        gc.unfreeze()


def best_rate(work: Callable[[], int]) -> float:
    """Call `work` three times, and return its best rate per second. `work` returns how many items it has handled."""
    best = 0.0
    for _ in range(3):
        with quiet_gc():
            begin = time.perf_counter()
            count = work()
            best = max(best, count / (time.perf_counter() - begin))
    return best


def nobody(event: Event) -> None:
    """Ignore an event. Give this function to a simulation whose events you don't need."""
