"""`raftlab run`: run a scenario with no UI."""

from __future__ import annotations

import sys
from contextlib import nullcontext

import click
from msgspec.structs import replace

from raftlab.cli.errors import with_verdict
from raftlab.cli.help import examples
from raftlab.cli.options import Number, format_option, off_option, trace_option
from raftlab.cli.output import beside_output, print_json, say
from raftlab.core.times import format_us, parse_duration
from raftlab.files import refuse_input
from raftlab.language import shown, tr
lazy from raftlab.cli.final_checks import FinalChecks, LeaseClocks
lazy from raftlab.cli.run_dialect import run_scripts
lazy from raftlab.cli.summary import Summary, print_summary
lazy from raftlab.content import data_path
lazy from raftlab.core.events import CommandGiven, Event
lazy from raftlab.core.invariants import Checker
lazy from raftlab.documents.settings import apply_settings
lazy from raftlab.session.opening import open_scenario, scenario_names
lazy from raftlab.sim import Simulation
lazy from raftlab.trace import TraceHeader
lazy from raftlab.trace.writer import TraceWriter

_DEFAULT_END_US = 10_000_000


@click.command(epilog=examples("raftlab run leader-crash -o crash.trace --seed 7"))
@click.argument("scenarios", nargs=-1, required=True, metavar="SCENARIO")
@trace_option()
@click.option("--seed", type=Number(0), help=tr("Use this random seed instead of the scenario's seed."))
@click.option("--until", metavar="TIME", help=tr("Stop the run at this time, such as 12.5s or 250ms."))
@off_option
@click.option(
    "--set",
    "settings",
    multiple=True,
    metavar="KEY=VALUE",
    help=tr("Change a setting, such as nodes=5, latency=40ms or preset=etcd."),
)
@click.option(
    "--dialect",
    type=click.Choice(["etcd"]),
    help=tr(
        "Run SCENARIO as a test script of etcd's Raft library. raftlab checks that the simulated nodes reach the "
        "states that the script expects."
    ),
)
@format_option
@with_verdict()
def command(
    scenarios: tuple[str, ...],
    trace: str | None,
    seed: int | None,
    until: str | None,
    off: tuple[str, ...],
    settings: tuple[str, ...],
    dialect: str | None,
    form: str,
) -> None:
    """Run a scenario. SCENARIO is a name from `raftlab scenarios`, or a YAML file.

    raftlab checks the rules of Raft during the run. At the end, raftlab checks the answers that the clients got.
    """
    if dialect is not None:
        if seed is not None or until is not None or off or settings:
            raise click.UsageError(
                tr("--seed, --until, --off and --set don't work with --dialect. Change the settings in the script")
            )
        run_scripts(scenarios, trace, form)
        return
    if len(scenarios) > 1:
        raise click.UsageError(
            tr("raftlab runs one scenario at a time. You named {count} scenarios. Name only one", count=len(scenarios))
        )

    name = scenarios[0]
    refuse_input(trace, [data_path("lessons", "scenarios", f"{name}.yaml") if name in scenario_names() else name])
    scenario = apply_settings(open_scenario(name), settings)
    if seed is not None:
        scenario = replace(scenario, seed=seed)
    scenario = replace(scenario, off=tuple(dict.fromkeys((*scenario.off, *off))))
    try:
        end_us = parse_duration(until) if until is not None else (scenario.end_us or _DEFAULT_END_US)
    except ValueError as error:
        raise click.UsageError(str(error)) from None
    if until and until.isdigit() and 0 < end_us < 1000:
        hint = tr("A time without a unit is in microseconds. For seconds, write `--until {count}s`.", count=end_us)
        say(hint, err=True)
    scenario = replace(scenario, end_us=end_us)
    header = TraceHeader.of(scenario)
    summary, checks, clocks = Summary(), FinalChecks(scenario), LeaseClocks(scenario)
    with TraceWriter(trace, header) if trace else nullcontext() as writer:

        def take(event: Event) -> None:
            if writer is not None:
                writer.append(event)
            summary.observe(event)
            checks.observe(event)
            clocks.observe(event)
            if type(event) is CommandGiven and event.refused:
                text = tr("The command at {time} does nothing: {reason}.")
                say(text.format(time=format_us(event.at_us), reason=shown(event.refused)), err=True)

        simulation = Simulation.begin(scenario, take, checker=Checker())
        if until is None:  # A user who sets --until can ask for a very long run.
            simulation.limit_events()
        simulation.run(end_us)
    summary.broken += checks.broken()
    document = summary.document(
        trace, seed=scenario.seed, modified=list(scenario.off), knows=list(header.knows), files=[], unparsed=0
    )
    with beside_output(trace):
        if form == "json":
            print_json(document)
            for doubt in checks.doubts():
                say(doubt, err=True)  # Use standard error, because the JSON has no field for a check without a result.
        else:
            print_summary(document, [*checks.lines(), *(clocks.warnings.values() if summary.broken else ())])
    if summary.broken:
        sys.exit(1)
