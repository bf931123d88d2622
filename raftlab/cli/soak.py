"""`raftlab soak`: check many runs with random faults. For each failure, look for a smaller scenario that fails."""

from __future__ import annotations

import shlex
import sys
import time
from collections.abc import Iterator, Sequence
from itertools import count, cycle
from pathlib import Path
lazy import gc

import click
from msgspec import Struct
from msgspec.structs import replace

from raftlab.cli.errors import with_verdict
from raftlab.cli.help import examples
from raftlab.cli.options import Number, dask_option, format_option, off_option
from raftlab.cli.output import print_json, progress_bar, say
from raftlab.core.times import format_us
from raftlab.files import locked, whole_file
from raftlab.language import tr, tr_count
from raftlab.view.clock_words import span
lazy from raftlab.documents.writing import write_scenario
lazy from raftlab.jobs.workers import workers
lazy from raftlab.sim.campaign import play
lazy from raftlab.sim.chaos import campaign
lazy from raftlab.sim.failing import ASSERTION, shrink_campaign
lazy from raftlab.sim.shrink import without_unknown_nodes

_CHUNK = 20
"""A worker gets this many seeds at a time."""
_BUDGET = 400
"""raftlab tries at most this many runs to make one failing scenario smaller. About 100 are usually enough."""


class Shrunk(Struct, frozen=True):
    """A failing scenario that raftlab has made smaller. This took `tried` runs. `scenario` is the YAML text."""

    nodes: int
    commands: int
    simulated_us: int
    tried: int
    problem: str
    scenario: str


class SeedResult(Struct, frozen=True):
    """The result of one run. After a failure, `scenario` is its YAML, and `shrunk` is a smaller version or None."""

    seed: int
    events: int
    simulated_us: int
    problems: tuple[str, ...]
    scenario: str | None = None
    shrunk: Shrunk | None = None


@click.command(epilog=examples("raftlab soak --runs 10000 --jobs 2 --save found"))
@click.option("--runs", type=Number(1, 10**7), default=1000, show_default=True, help=tr("The number of runs."))
@click.option(
    "--jobs", type=Number(1, 1024), default=1, show_default=True, help=tr("The number of runs at the same time.")
)
@dask_option
@click.option("--seed", type=Number(0), default=0, show_default=True, help=tr("The seed of the first run."))
@off_option
@click.option("--shrink/--no-shrink", default=True, show_default=True, help=tr("Shorten each failing scenario."))
@click.option(
    "--save",
    metavar="FOLDER",
    help=tr("Save the scenario of each failed run in this folder. To run a saved scenario, use `raftlab run FILE`."),
)
@format_option
@with_verdict()
def command(
    runs: int, jobs: int, dask: str | None, seed: int, off: tuple[str, ...], shrink: bool, save: str | None, form: str
) -> None:
    """Run random clusters with random faults. If a guarantee of Raft breaks or a cluster stops working, raftlab
    prints the seed of that run.

    raftlab then looks for a shorter scenario with the same failure.
    """
    if save is not None:
        Path(save).mkdir(parents=True, exist_ok=True)
    begin = time.perf_counter()
    events = simulated_us = done = 0
    failed: list[SeedResult] = []
    saved: dict[int, Path] = {}
    stop: BaseException | None = None
    try:
        with progress_bar(tr("running")) as progress:
            for run in runs_of(seed, runs, jobs, off, shrink, dask):
                done += 1
                events += run.events
                simulated_us += run.simulated_us
                if run.problems:
                    failed.append(run)
                    if save is not None:
                        # Save now, so that the failure isn't lost if the user presses Ctrl+C.
                        saved[run.seed] = _save(Path(save), run)
                progress(done / runs)
    except (KeyboardInterrupt, SystemExit) as error:
        stop = error
    seconds = time.perf_counter() - begin
    if form == "json":
        totals = {"runs": done, "events": events, "simulated_us": simulated_us, "seconds": round(seconds, 1)}
        found = [{"seed": run.seed, "problems": list(run.problems), "shrunk": run.shrunk} for run in failed]
        print_json({**totals, "failed": found})
    else:
        say(
            tr_count(
                "{count} run, {events:,} events, {simulated} of simulated time in {seconds:.0f} s: {failed} failed",
                "{count} runs, {events:,} events, {simulated} of simulated time in {seconds:.0f} s: {failed} failed",
                done,
                events=events,
                simulated=span(simulated_us),
                seconds=seconds,
                failed=len(failed),
            )
        )
        for run in failed:
            _print(run, saved.get(run.seed), shrink)
    if stop:
        say(tr("raftlab stopped after {count} of {total} runs.", count=done, total=runs), err=True)
        raise stop
    if failed:
        sys.exit(1)


# -- what was found ----------------------------------------------------------------------------------------------


def _print(run: SeedResult, path: Path | None, shrink: bool) -> None:
    more = len(run.problems) - 1
    text = tr("seed {seed}: {problem} (and {more} more)") if more else tr("seed {seed}: {problem}")
    say(text.format(seed=run.seed, problem=run.problems[0], more=more))
    if small := run.shrunk:
        text = tr(
            "shortened to {nodes}, {commands}, {time} (runs tried: {tried}): {problem}",
            nodes=tr_count("{count} node", "{count} nodes", small.nodes),
            commands=tr_count("{count} command", "{count} commands", small.commands),
            time=format_us(small.simulated_us),
            tried=small.tried,
            problem=small.problem,
        )
        say(f"  {text}")
    elif shrink:
        say("  " + tr("not shortened: the failure did not happen again when raftlab replayed the run"))
    if path is not None:
        say(f"  raftlab run {shlex.quote(str(path))}")  # not translated


def _save(folder: Path, run: SeedResult) -> Path:
    """Write the scenario to a new file, and return its path."""
    paths = (folder / f"seed-{run.seed}{f'-{number}' if number > 1 else ''}.yaml" for number in count(1))
    with locked(folder), whole_file(path := next(it for it in paths if not it.exists())) as file:
        file.write(_commented(run).encode())
    return path


def _commented(run: SeedResult) -> str:
    """Return the YAML of a failing scenario, with a first comment line that names the failure."""
    problem, text = (run.shrunk.problem, run.shrunk.scenario) if run.shrunk else (run.problems[0], run.scenario)
    comment = tr("Found by raftlab soak, seed {seed}: {problem}", seed=run.seed, problem=problem)
    return f"# {comment}\n{text}"


# -- the runs ----------------------------------------------------------------------------------------------------


def runs_of(
    seed: int, runs: int, jobs: int, off: tuple[str, ...] = (), shrink: bool = False, dask: str | None = None
) -> Iterator[SeedResult]:
    """Play the runs, in several processes if `jobs` or `dask` is set. Yield the results in the order of their seeds."""
    seeds = range(seed, seed + runs)
    if jobs == 1 and dask is None:
        for one in seeds:
            yield from play_seeds([one], off, shrink)
        return
    chunks = [seeds[start : start + _CHUNK] for start in range(0, runs, _CHUNK)]
    local_workers = min(jobs, len(chunks)) if jobs > 1 else 0  # With --dask alone, only Dask's workers play runs.
    with workers(local_workers, dask) as others:
        for played in [worker.submit(play_seeds, it, off, shrink) for worker, it in zip(cycle(others), chunks)]:
            yield from played.result()


def play_seeds(seeds: Sequence[int], off: tuple[str, ...], shrink: bool) -> list[SeedResult]:
    """Play a run for each seed, with the rules in `off` broken. With `shrink`, make each failing scenario smaller."""
    gc.set_threshold(100_000, 50, 1000)  # Rare garbage collections make the runs faster.
    return [_play(seed, off, shrink) for seed in seeds]


def _play(seed: int, off: tuple[str, ...], shrink: bool) -> SeedResult:
    what = campaign(seed)
    what = replace(what, scenario=replace(what.scenario, off=off))
    try:
        outcome = play(what)
    except AssertionError as error:
        # A failed assertion means that a node has reached an impossible state. Report it like any other failure.
        run = SeedResult(seed, 0, 0, (f"{ASSERTION}: {error}",))
    else:
        run = SeedResult(seed, outcome.events, outcome.simulated_us, outcome.problems)
    if not run.problems:
        return run
    small = None
    shrunk = shrink_campaign(what, budget=_BUDGET) if shrink else None
    if shrunk is not None:  # `shrink_campaign` checks liveness in another way, so it can miss the failure.
        it = shrunk.scenario
        small = Shrunk(len(it.nodes), len(it.script), it.end_us or 0, shrunk.tried, shrunk.text, write_scenario(it))
    return replace(run, scenario=write_scenario(without_unknown_nodes(what.scenario)), shrunk=small)
