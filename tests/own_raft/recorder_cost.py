"""Measure how much time each recorder adds to a course's tests. The exit code is 1 if one adds more than 2%.

    python -m tests.own_raft.recorder_cost                            all four recorders
    python -m tests.own_raft.recorder_cost -- go test -count=1 ...    your command, with and without recording

The first form multiplies the CPU time of a call by the calls of the course's tests. Other programs hardly change
CPU time. The second form only reports: tests with random timers differ by more than 2% from run to run.
"""

import os
import resource
import shutil
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from statistics import median

from raftlab.content import RECORDERS

ROOT = Path(__file__).parents[2]
LIMIT = 0.02
ROUNDS = 3
SHORT, LONG = 10, 1000

# These numbers are from one run of all 28 Raft tests of MIT's 6.5840 (labs 2A to 2D), with a correct solution.
# To count again, print the log's length in `write` and `Saved` of raftlab.go, and count the lines of the recordings.
COURSE_S = 423
COURSE = {"same": (78480, 97), "change": (11326, 110)}
"""For each kind of call: how often it happens, and the mean length of the log. A `Saved` counts as "same"."""

# Rust is not optimised, as in `cargo test`.
BUILD_AND_RUN = {
    "go": (["go", "build", "-o", "cost", "cost.go", "raftlab.go"], ["./cost"]),
    "python": ([sys.executable, "-V"], [sys.executable, "-S", "cost.py"]),
    "rust": (["rustc", "--edition=2021", "cost.rs"], ["./cost"]),
    "java": (["javac", "-J-XX:TieredStopAtLevel=1", "Cost.java", "Raftlab.java"], ["java", "Cost"]),
}


def timed(command, is_on, folder=None):
    """Run a command. Return its CPU seconds and its seconds on the clock."""
    with tempfile.NamedTemporaryFile() as file:
        environment = {**os.environ, "RAFTLAB": file.name if is_on else ""}
        before, start = sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]), time.monotonic()
        subprocess.run(command, cwd=folder, env=environment, stdout=subprocess.DEVNULL, check=True)
        if is_on and not file.read(1):
            sys.exit("The command recorded nothing. Add the recorder to your code. With `go test`, use `-count=1`.")
        return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2]) - before, time.monotonic() - start


def call_s(run, folder, kind, entries):
    """Return the CPU seconds of one call, in the best round. They include a share of the program's start."""
    calls = {"off": 500_000, "same": 20_000 if entries == SHORT else 4_000, "change": 2_000}[kind]
    return min(timed([*run, str(calls), str(entries), kind], kind != "off", folder)[0] for _ in range(ROUNDS)) / calls


def share(language, folder):
    """Print the row of a recorder. Return its CPU time as a share of the time of the course's tests."""
    (build, run), name = BUILD_AND_RUN[language], RECORDERS[language]
    code = (ROOT / "assets" / "recorders" / name).read_text()
    Path(folder, name).write_text(code.replace("package raft\n", "package main\n"))
    timed(build, False, folder)
    costs, total_s = [call_s(run, folder, "off", LONG)], 0
    for kind, (calls, entries) in COURSE.items():
        short, long = (call_s(run, folder, kind, it) for it in (SHORT, LONG))
        costs += [short, long]
        total_s += calls * (short + (long - short) * (entries - SHORT) / (LONG - SHORT))
    print(f"{language:8}", *(f"{it * 1e6:12.2f}" for it in costs), f"{total_s / COURSE_S:12.2%}", flush=True)
    return total_s / COURSE_S


def all_recorders():
    """Print a row for each recorder. Return whether all were measured and are within the limit."""
    print(f"Microseconds of CPU time for one call, with {SHORT} and {LONG} entries. The limit is {LIMIT:.0%}.")
    print(" " * 8, *(f"{it:>12}" for it in ("off", *(f"{k} {n}" for k in COURSE for n in (SHORT, LONG)), "adds")))
    passed = 0
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(ROOT / "tests" / "data" / "recorder_cost", folder, dirs_exist_ok=True)
        for language in RECORDERS:
            try:
                passed += share(language, folder) <= LIMIT
            except (OSError, subprocess.CalledProcessError) as error:
                print(f"{language:8} not measured: {error}")
    return passed == len(RECORDERS)


def compare(command):
    """Print the times of a command. Runs with and without recording take turns, so that both get the same noise."""
    rounds = [(timed(command, False), timed(command, True)) for _ in range(ROUNDS)]
    medians = []
    for name, runs in zip(("off", "on"), zip(*rounds, strict=True), strict=True):
        cpu, clock = zip(*runs, strict=True)
        medians.append((median(cpu), median(clock)))
        print(f"{name:4}{median(clock):.2f} s ({min(clock):.2f} to {max(clock):.2f}), {median(cpu):.3f} s of CPU time")
    (cpu_off, off), (cpu_on, on) = medians
    print(f"Time: {on / off - 1:+.1%}. CPU time: {(cpu_on - cpu_off) / off:+.1%} of the time without recording.")


if __name__ == "__main__":
    match sys.argv[1:]:
        case []:
            sys.exit(0 if all_recorders() else 1)
        case ["--", *command] if command:
            try:
                compare(command)
            except (OSError, subprocess.CalledProcessError) as error:
                sys.exit(str(error))
        case _:
            sys.exit(__doc__)
