"""Measure how long `raftlab check` takes for a long recording, including the time to start Python."""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import time
from itertools import count, islice
from pathlib import Path
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.cli.bench.figure import Figure

LINES: Final = 100_000
NODES: Final = 5
ENTRIES_IN_A_TERM: Final = 50


def measure() -> Iterator[Figure]:
    """Run the check four times. Yield the shortest wall-clock time and the shortest CPU time."""
    times = []
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder, "long.jsonl")
        path.write_text("".join(islice(busy_cluster(), LINES)), "utf-8")
        # Let the first run cache compiled modules, as a normal installation of raftlab does.
        environment = os.environ | {"PYTHONDONTWRITEBYTECODE": "", "PYTHONPYCACHEPREFIX": folder}
        command = [sys.executable, "-m", "raftlab", "check", str(path)]
        for _ in range(4):
            start, used = time.perf_counter(), sum(os.times()[2:4])  # These two are the CPU times of child processes.
            subprocess.run(command, env=environment, capture_output=True, check=True)
            times.append((time.perf_counter() - start, sum(os.times()[2:4]) - used))
    params = {"lines": LINES, "nodes": NODES, "entries_in_a_term": ENTRIES_IN_A_TERM}
    yield "check.recording_s", min(it[0] for it in times), "s", params
    yield "check.recording_cpu_s", min(it[1] for it in times), "s", params


def busy_cluster() -> Iterator[str]:
    """Yield an endless recording of a correct cluster. Each line records a change in one node."""
    nodes = [{"node": f"S{it}", "boot": 1, "commit": 0, "first": 1, "last": 0, "unsaved": False} for it in range(NODES)]
    clock, indices = count(1_800_000_000, 0.002), count(1)

    def line(node: dict[str, object], log: object = (), **changes: object) -> str:
        node.update(changes)
        return json.dumps({"t": next(clock), **node, "log": log}) + "\n"

    for term in count(1):
        nodes.append(nodes.pop(0))
        for node in nodes:
            yield line(node, term=term, vote=nodes[0]["node"], role="candidate" if node is nodes[0] else "follower")
        yield line(nodes[0], role="leader")
        for index in islice(indices, ENTRIES_IN_A_TERM):
            yield from (line(node, [[index, term, f"x={index}"]], last=index) for node in nodes)
            yield from (line(node, commit=index) for node in nodes)
