"""What a measurement gives, and how it is taken."""

from __future__ import annotations

import gc
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any

from raftlab.core.events import Event

Figure = tuple[str, float, str, dict[str, Any]]
"""Name, value, unit, and the parameters that make it repeatable."""


@contextmanager
def quiet_gc() -> Iterator[None]:
    """Collect garbage rarely and skip existing objects, as our commands do for long work."""
    before = gc.get_threshold()
    gc.collect()
    gc.freeze()
    gc.set_threshold(100_000, 50, 1000)
    try:
        yield
    finally:
        gc.set_threshold(*before)
        gc.unfreeze()


def best_rate(work: Callable[[], int], repeats: int = 3) -> float:
    """Return the best rate per second of several tries, because other work can only slow us down."""
    best = 0.0
    for _ in range(repeats):
        with quiet_gc():
            begin = time.perf_counter()
            count = work()
            best = max(best, count / (time.perf_counter() - begin))
    return best


def nobody(event: Event) -> None:
    """Take an event of a simulation, and keep nothing."""
