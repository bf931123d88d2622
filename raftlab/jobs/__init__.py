"""Long work: on several processes or a Dask cluster, and with a file to continue from (see docs/large-searches.md)."""

import os


def cores() -> int:
    """Return how many cores this process can use."""
    return len(os.sched_getaffinity(0)) if hasattr(os, "sched_getaffinity") else os.cpu_count() or 1
