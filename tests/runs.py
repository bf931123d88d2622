"""Runs that tests share: random faulted scenarios, cut to a length that suits a test."""

from __future__ import annotations

from collections.abc import Iterable
from functools import cache
from pathlib import Path

from msgspec.structs import replace

from raftlab.core.events import Event
from raftlab.core.invariants import Checker
from raftlab.core.model import Cluster
from raftlab.core.scenario import Scenario
from raftlab.session import open_scenario
from raftlab.sim import Simulation
from raftlab.sim.chaos import campaign
from raftlab.trace import Timeline, TraceHeader
from raftlab.trace.why import explain
from raftlab.trace.writer import TraceWriter

BUSY_CRASH = str(Path(__file__).parent / "data" / "leader-crash.yaml")
"""In this scenario, the leader crashes while a client sends many commands."""


def faulted(seed: int, end_us: int = 3_000_000) -> Scenario:
    """A random scenario with faults, over by `end_us`."""
    scenario = campaign(seed).scenario
    script = tuple(scheduled for scheduled in scenario.script if scheduled.at_us < end_us)
    return replace(scenario, script=script, end_us=end_us)


def record(scenario: Scenario) -> tuple[list[Event], Simulation]:
    """All events of a run, and the simulation at its end."""
    events: list[Event] = []
    simulation = Simulation.begin(scenario, events.append, checker=Checker())
    simulation.run(scenario.end_us or 0)
    return events, simulation


def timeline_of(events: Iterable[Event], header: TraceHeader | None = None) -> Timeline:
    """Return a timeline in memory with these events."""
    timeline = Timeline(header)
    for event in events:
        timeline.append(event)
    return timeline


@cache
def scenario_timeline(name: str = BUSY_CRASH, end_us: int | None = None, off: tuple[str, ...] = ()) -> Timeline:
    """Return the timeline of a scenario up to `end_us`. All tests share it, so don't append to it."""
    scenario = open_scenario(name)
    scenario = replace(scenario, end_us=end_us or scenario.end_us, off=off)
    return timeline_of(record(scenario)[0], TraceHeader.of(scenario))


def write_trace(path: Path, events: Iterable[Event], header: TraceHeader) -> Path:
    """Write a trace file with these events, and return its path."""
    with TraceWriter(path, header) as writer:
        for event in events:
            writer.append(event)
    return path


def state_after(events: Iterable[Event]) -> Cluster:
    """Return the state of a cluster after these events."""
    cluster = Cluster.empty()
    cluster.fold(events)
    return cluster


def why(timeline: Timeline, position: int) -> list[int]:
    """Return the positions in the explanation of an event."""
    return [reason.position for reason in explain(timeline, position)]
