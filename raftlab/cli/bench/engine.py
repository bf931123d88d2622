"""Measure the engine's speed, and the memory that one event needs.

The clusters have 3, 5 and 7 nodes, and a client sends a request every 100 simulated ms. For the messages per second,
the client sends a request every 400 ms. Heartbeats are cheap and can make a rate look too good. So the results also say
how many events of each kind there were.
"""

# not translated: the strings in this file are test data or names of measurements.
from __future__ import annotations

import gc
import tempfile
import tracemalloc
from collections import Counter
from collections.abc import Callable
from pathlib import Path
from typing import Any

from raftlab.cli.bench import commits
from raftlab.cli.bench.figure import Figure, best_rate, nobody
from raftlab.core.events import Event
from raftlab.core.invariants import Checker
from raftlab.core.model import Cluster, Workload
from raftlab.core.scenario import Scenario
from raftlab.sim import Simulation
from raftlab.trace import Timeline, TraceHeader
from raftlab.trace.writer import TraceWriter

_SIMULATED_US = 120_000_000
_SIZES = (5, 3, 7)


def measure() -> list[Figure]:
    """Return all results whose names begin with `engine.`, including the results of the module `commits`."""
    figures: list[Figure] = []
    for nodes in _SIZES:
        figures += _events(busy_scenario(nodes, 100_000))
        figures.append(_messages(busy_scenario(nodes, 400_000)))
    figures += [_fold(busy_scenario(5, 100_000)), _bytes(busy_scenario(5, 100_000))]
    return figures + commits.measure()


def busy_scenario(nodes: int, every_us: int) -> Scenario:
    """Return a scenario without faults, in which one client sends a command every `every_us` microseconds."""
    names = tuple(f"n{number}" for number in range(1, nodes + 1))
    return Scenario("bench", nodes=names, workloads=(Workload(every_us, "x={n}"),), end_us=_SIMULATED_US)


def _events(scenario: Scenario) -> list[Figure]:
    params = _params(scenario)
    works: list[tuple[str, Callable[[], int], dict[str, Any]]] = [
        ("bare", lambda: _run(scenario, nobody), {"trace": "none"}),
        ("emit", lambda: _run(scenario, list[Event]().append), {"trace": "list"}),
        (
            "invariants",
            lambda: len(_record(scenario, Checker())[0]),
            {"trace": "timeline with keyframes", "invariants": "all"},
        ),
        ("file", lambda: _file(scenario), {"trace": "file", "invariants": "all"}),
    ]
    return [
        (f"engine.events_per_s.{name}", best_rate(work), "events/s", {**params, **more}) for name, work, more in works
    ]


def _messages(scenario: Scenario) -> Figure:
    params = _params(scenario)
    rate = best_rate(lambda: _run(scenario, nobody))
    share = params["kinds"]["MessageReceived"] / params["events"]
    return ("engine.messages_per_s", rate * share, "messages/s", {**params, "trace": "none"})


def _params(scenario: Scenario) -> dict[str, Any]:
    """Return the parameters that describe a measurement: the scenario's settings, and its number of events by kind."""
    kinds: Counter[str] = Counter()
    _run(scenario, lambda event: kinds.update((type(event).__name__,)))
    return {
        "nodes": len(scenario.nodes),
        "simulated_s": _SIMULATED_US / 1e6,
        "a proposal every ms": scenario.workloads[0].every_us // 1000,
        "events": kinds.total(),
        "kinds": dict(kinds.most_common()),
    }


def _run(scenario: Scenario, sink: Callable[[Event], object], checker: Checker | None = None) -> int:
    simulation = Simulation.begin(scenario, sink, checker=checker)
    simulation.run(_SIMULATED_US)
    return simulation.cluster.position


def _record(scenario: Scenario, checker: Checker | None) -> tuple[Timeline, Simulation]:
    """Run a scenario, and record its events in a timeline. Return the timeline and the simulation."""
    timeline = Timeline(TraceHeader.of(scenario))
    simulation = Simulation.begin(scenario, timeline.append, checker=checker)
    timeline.follow(simulation.cluster)
    simulation.run(_SIMULATED_US)
    return timeline, simulation


def _file(scenario: Scenario) -> int:
    with tempfile.TemporaryDirectory() as folder, TraceWriter(Path(folder) / "t", TraceHeader.of(scenario)) as writer:
        return _run(scenario, writer.append, Checker())


def _fold(scenario: Scenario) -> Figure:
    events: list[Event] = []
    _run(scenario, events.append)

    def fold() -> int:
        Cluster.empty().fold(events)
        return len(events)

    return ("engine.fold_per_s", best_rate(fold), "events/s", {"nodes": len(scenario.nodes), "events": len(events)})


def _bytes(scenario: Scenario) -> Figure:
    """Measure how many bytes per event Python allocates for a simulation and its timeline."""
    gc.collect()
    tracemalloc.start()
    try:
        timeline, _simulation = _record(scenario, None)  # Keep the simulation: its memory counts, too.
        gc.collect()
        held, _ = tracemalloc.get_traced_memory()
    finally:
        tracemalloc.stop()
    params = {"nodes": len(scenario.nodes), "events": len(timeline), "what": "timeline, keyframes and simulation"}
    return ("engine.bytes_per_event", held / len(timeline), "bytes", params)
