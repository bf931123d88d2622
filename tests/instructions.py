"""`python -m tests.instructions [FOLDER...]` counts the processor's instructions for one simulated or imported event.

Unlike a time, this count doesn't depend on how busy the machine is. To compare versions of raftlab, name a folder with
each version. You need valgrind.

With `--times` before the folders, the versions run in turns without valgrind, and the command compares their times.
"""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory

from raftlab.cli.bench.importing import _write_etcd_log

_PROGRAM = """
from pathlib import Path
from raftlab.cli.bench import commits, engine, timeline
from raftlab.core.invariants import Checker
from raftlab.core.model import Workload
from raftlab.core.scenario import Scenario
from raftlab.importers import read
from raftlab.session.opening import open_traces
from raftlab.sim import Simulation
from raftlab.sim.chaos import campaign

def run(scenario, checker=None):
    simulation = Simulation.begin(scenario, lambda event: None, checker=checker)
    simulation.run(scenario.end_us)
    return simulation.cluster.position

def load(name, events):
    path = Path(name + str(hash(engine.__file__)))  # Each version reads a trace that it has written.
    if not path.exists():
        timeline._write(path, events)
    return len(open_traces([str(path)]).timeline)

nodes = ("n1", "n2", "n3", "n4", "n5")
healthy = Scenario("bench", nodes=nodes, workloads=(Workload(100_000, "x={n}"),), end_us=30_000_000)
"""
_ENVIRONMENT = {**os.environ, "PYTHONHASHSEED": "0", "PYTHONDONTWRITEBYTECODE": ""}
_RUNS = {
    "five healthy nodes": "run(healthy)",
    "random faults, with the checker": "sum(run(campaign(seed).scenario, Checker()) for seed in range(4))",
    "five healthy nodes, with the checker and a trace file": "engine._file(healthy)",
    "commits in batches (entries instead of events)": "commits.committed(3)",
}


def count(folder: str, program: str) -> tuple[int, int]:
    """Run a program in a folder. Return the instructions of the whole process, and the number that it prints."""
    python = [sys.executable, "-c", program]
    valgrind = ["valgrind", "--tool=cachegrind", "--cache-sim=no", f"--cachegrind-out-file={os.devnull}"]
    for command in (python, valgrind + python):  # The first process writes the bytecode files.
        done = subprocess.run(command, cwd=folder, env=_ENVIRONMENT, capture_output=True, text=True, check=True)
    return int(re.findall(r"I\s+refs:\s+([\d,]+)", done.stderr)[0].replace(",", "")), int(done.stdout)


def runs_in(scratch: Path) -> dict[str, tuple[str, str]]:
    """Return a short run and a long run for each measurement. Their difference leaves out the start of Python."""
    logs = {lines: scratch / f"n{lines}.log" for lines in (2_000, 42_000)}
    for lines, path in logs.items():
        _write_etcd_log(path, lines)
    short, long = (f"len(read([Path({str(it)!r})]).events)" for it in logs.values())
    few, many = (f"load({str(scratch / str(events))!r}, {events})" for events in (2_000, 102_000))
    with_files = {"a log file of etcd": (short, long), "loading a trace": (few, many)}
    return {name: ("0", runs) for name, runs in _RUNS.items()} | with_files


def nanoseconds(folder: str, runs: str) -> float:
    """Return the time for one event, in the fastest of five runs in one process."""
    program = f"{_PROGRAM}import gc, timeit\nprint(min(timeit.repeat(lambda: {runs}, gc.enable, number=1)) / {runs})"
    return float(subprocess.check_output([sys.executable, "-c", program], cwd=folder, env=_ENVIRONMENT)) * 1e9


def print_times(folders: list[str]) -> None:
    """Measure the versions in turns, so that a slow minute of the machine hits all of them."""
    with TemporaryDirectory() as scratch:
        loading = f"load({str(Path(scratch, 'million'))!r}, 1_000_000)"
        for name, runs in (_RUNS | {"loading a million events": loading}).items():
            rounds = [[nanoseconds(it, runs) for it in folders] for _ in range(11)]
            for folder, times in zip(folders, zip(*rounds, strict=True), strict=True):
                print(f"{folder}: {name}: {median(times):,.0f} ns (from {min(times):,.0f} to {max(times):,.0f})")


def print_counts(folders: list[str]) -> None:
    with TemporaryDirectory() as scratch:
        for name, (short, long) in runs_in(Path(scratch)).items():
            for folder in folders:
                few, many = (count(folder, f"{_PROGRAM}print({runs})") for runs in (short, long))
                instructions, events = map(int.__sub__, many, few)
                print(f"{folder}: {name}: {instructions // events:,} instructions for each of {events:,} events")


if __name__ == "__main__":
    (print_times if "--times" in sys.argv else print_counts)([it for it in sys.argv[1:] if it != "--times"] or ["."])
