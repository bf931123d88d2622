"""Whole runs, compared with what they were: each event, with its time, its cause and all that it says.

tests/data/runs has the scenarios, and beside each one its events. There are also a few campaigns, by their seeds.
If you change a rule on purpose, write the texts again with `python -m tests.sim.test_whole_runs`. Then look at each
line that is different: did you want it?
"""

from __future__ import annotations

from functools import cache
from pathlib import Path
from typing import Any

import pytest
from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.errors import CommandError
from raftlab.core.events import Event, InvariantBroken, MessageReceived
from raftlab.core.invariants import Checker
from raftlab.engine.variants import VARIANTS
from raftlab.session import open_scenario
from raftlab.sim import Simulation
from raftlab.sim.campaign import play
from raftlab.sim.chaos import campaign
from tests.runs import record

FOLDER = Path(__file__).parents[1] / "data" / "runs"
RUNS = sorted(FOLDER.glob("*.yaml"))
CAMPAIGNS = (0, 2, 13, 36, 37, 40, 50, 51, 69, 94, 195, 614, 816, 1124, 1219, 1478)
"""Seeds of campaigns: together they draw each subject, and all faults."""


def words(value: Any) -> str:
    """A value as one would write it in Python. Defaults at the end of a struct are left out."""
    if isinstance(value, tuple | list):
        return f"[{', '.join(map(words, value))}]"
    return f"{type(value).__name__}({fields(value, 0)})" if isinstance(value, Struct) else repr(value)


def fields(it: Struct, first: int) -> str:
    """The values of a struct's fields, from the one with this number on."""
    defaults = it.__struct_defaults__
    values = [getattr(it, name) for name in it.__struct_fields__]
    needed = len(values) - len(defaults)
    while len(values) > max(first, needed) and values[-1] == defaults[len(values) - needed - 1]:
        values.pop()
    return ", ".join(map(words, values[first:]))


def line(position: int, event: Event) -> str:
    """An event on one line: its time, node and rule, what it says, and how many lines above its cause is."""
    cause = "" if event.cause is None else f" ^{position - event.cause}"
    # What arrives is in the line of the event that sent it.
    said = "" if isinstance(event, MessageReceived) else fields(event, 4)
    return f"{event.at_us} {event.node or '-'} {event.rule or '-'} {type(event).__name__}({said}){cause}"


def told(path: Path) -> str:
    """Return the whole run of a scenario."""
    events, _ = record(open_scenario(str(path)))
    return "".join(f"{line(position, event)}\n" for position, event in enumerate(events))


def drawn(seed: int) -> str:
    """Return a campaign: its settings, its commands with their times, its calm, and how it ends."""
    what = campaign(seed)
    it = what.scenario
    parts = (it.nodes, it.parameters, it.link, it.clocks, it.workloads, it.end_us, *it.script, what.calm, play(what))
    return "".join(f"{words(part)}\n" for part in parts)


@cache
def played(path: Path, variant: str | None) -> tuple[int, str]:
    """Return how many events a run has, and which invariants break where, perhaps with a broken variant of a rule."""
    scenario = open_scenario(str(path))
    events: list[Event] = []
    simulation = Simulation.begin(
        replace(scenario, off=(variant,) if variant else ()), events.append, checker=Checker()
    )
    try:
        simulation.run(scenario.end_us or 0)
    except CommandError:
        return len(events), "an assertion fails"
    broken = [f"{it.invariant} at {at}" for at, it in enumerate(events) if isinstance(it, InvariantBroken)]
    return len(events), ", ".join(broken) or "nothing breaks"


def differences(variant: str) -> str:
    """Return the runs that a broken variant changes: the number of their events, and what breaks."""
    found = [(path.stem, played(path, variant)) for path in RUNS if played(path, variant) != played(path, None)]
    return "".join(f"{variant} {name}: {count} events, {broken}\n" for name, (count, broken) in found)


@pytest.mark.parametrize("path", RUNS, ids=[path.stem for path in RUNS])
def test_a_run_is_the_same_as_ever(path: Path) -> None:
    assert told(path).splitlines() == path.with_suffix(".txt").read_text("utf-8").splitlines()


@pytest.mark.parametrize("seed", CAMPAIGNS)
def test_a_seed_draws_the_same_campaign_as_ever_and_it_ends_alike(seed: int) -> None:
    assert drawn(seed).splitlines() == (FOLDER / f"campaign-{seed}.txt").read_text("utf-8").splitlines()


@pytest.mark.parametrize("variant", VARIANTS)
@pytest.mark.sample
def test_a_broken_variant_changes_the_same_runs_as_ever(variant: str) -> None:
    expected = (FOLDER / "variants.txt").read_text("utf-8").splitlines()

    assert differences(variant).splitlines() == [line for line in expected if line.startswith(f"{variant} ")]


if __name__ == "__main__":
    (FOLDER / "variants.txt").write_text("".join(map(differences, VARIANTS)), "utf-8")
    for path in RUNS:
        path.with_suffix(".txt").write_text(told(path), "utf-8")
    for seed in CAMPAIGNS:
        (FOLDER / f"campaign-{seed}.txt").write_text(drawn(seed), "utf-8")
