"""Run long work on several processes or on a Dask cluster, and save unfinished work (see docs/large-searches.md)."""

import os


def cores() -> int:
    """Return how many cores this process can use."""
    return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
