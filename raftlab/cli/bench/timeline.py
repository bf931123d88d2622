"""Measure how fast raftlab opens and searches traces with 1 million and 10 million events."""

# not translated: the strings in this file are test data or names of measurements.
from __future__ import annotations

import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

import msgspec
from msgspec.structs import replace

from raftlab.cli.bench.engine import busy_scenario
from raftlab.cli.bench.figure import Figure
from raftlab.sim import Simulation
from raftlab.trace import TraceHeader
from raftlab.trace.writer import TraceWriter

_MILLION = 1_000_000
_TRIES = 3
_UNITS = {"events_per_s": "events/s", "ms": "ms", "mb": "MB", "s": "s"}  # The first ending that fits wins.


def measure() -> list[Figure]:
    """Write a trace of 1 million events and one of 10 million. Measure each trace in a new process."""
    with tempfile.TemporaryDirectory() as folder:
        one, ten = Path(folder) / "million.trace", Path(folder) / "ten-million.trace"
        _write(one, _MILLION)
        found = _first_screen(one) + _measured(one, "one", "timeline", _MILLION)
        one.unlink()
        _write(ten, 10 * _MILLION)
        return found + _measured(ten, "ten", "timeline.ten_million", 10 * _MILLION)


def _write(path: Path, events: int) -> None:
    """Write the trace of a healthy cluster with five nodes, in which a client sends ten commands per second."""
    scenario = replace(busy_scenario(5, 100_000), end_us=None)
    with TraceWriter(path, TraceHeader.of(scenario)) as writer:
        Simulation.begin(scenario, writer.append).run_events(events)


def _measured(path: Path, size: str, name: str, events: int) -> list[Figure]:
    params: dict[str, Any] = {"events": events, "megabytes": round(path.stat().st_size / 1e6)}
    command = [sys.executable, "-m", "raftlab.cli.bench.opening", size, str(path)]
    output = subprocess.run(command, capture_output=True, check=True).stdout
    found = msgspec.json.decode(output, type=dict[str, float])
    return [(f"{name}.{part}", value, _unit(part), params) for part, value in found.items()]


def _first_screen(path: Path) -> list[Figure]:
    """Measure how soon the debugger shows its first screen. Use the fastest try, as other programs add delay."""
    if sys.platform == "win32":
        return []
    from raftlab.cli.bench.terminal import first_screen_s

    params: dict[str, Any] = {"events": _MILLION, "from": "the start of the process"}
    return [("timeline.first_screen_s", min(first_screen_s(str(path)) for _ in range(_TRIES)), "s", params)]


def _unit(part: str) -> str:
    """Return the unit in the name of a measurement: "seek_ms.p99" gives "ms"."""
    return next(unit for end, unit in _UNITS.items() if part.partition(".")[0].endswith(f"_{end}"))
