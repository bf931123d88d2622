"""`raftlab bench`: measure speed on this machine, and print the parameters of each measurement."""

from __future__ import annotations

import sys
from importlib import import_module

import click

from raftlab.cli.help import examples
from raftlab.cli.options import format_option
from raftlab.cli.output import print_json, say
from raftlab.language import tr

MODULES = {
    "limit": "raftlab.cli.bench.limits",
    "engine": "raftlab.cli.bench.engine",
    "soak": "raftlab.cli.bench.soaking",
    "explore": "raftlab.cli.bench.exploring",
    "timeline": "raftlab.cli.bench.timeline",
    "import": "raftlab.cli.bench.importing",
    "check": "raftlab.cli.bench.checking",
    "projector": "raftlab.cli.bench.projecting",
    "tui": "raftlab.cli.bench.terminal",
    "site": "raftlab.cli.bench.site",
}
"""This table gives the module for each group of measurements. Each module has a function `measure()`."""


@click.command(epilog=examples("raftlab bench engine timeline.seek_ms.p99"))
@click.argument("names", nargs=-1, metavar="[NAME...]")
@format_option
def command(names: tuple[str, ...], form: str) -> None:
    """Measure how fast raftlab is. Without NAME, raftlab runs all measurements.

    To run one group of measurements, give its name, such as `engine`. To see only one measurement, give its full name,
    such as `timeline.seek_ms.p99`.
    """
    words = {name.partition(".")[0] for name in names} or set(MODULES)
    unknown = sorted(words - set(MODULES))
    if unknown:
        raise click.UsageError(
            tr(
                "there is no measurement {unknown!r}. The groups are {names}",
                unknown=unknown[0],
                names=", ".join(MODULES),
            )
        )
    figures = []
    for word, module in MODULES.items():
        if word not in words:
            continue
        if sys.stderr.isatty():
            say(tr("measuring {word} ...", word=word), err=True)
        for name, value, unit, params in import_module(module).measure():
            if names and not any(name == wanted or name.startswith(f"{wanted}.") for wanted in names):
                continue
            figures.append({"name": name, "value": value, "unit": unit, "params": params})
            if form == "text":
                shown = f"{value:,.0f}" if value >= 1000 else f"{value:.3g}"
                brief = ", ".join(f"{key} {it}" for key, it in params.items() if not isinstance(it, dict))
                say(f"{name:<46} {shown:>12} {unit:<10} {brief}")
    if form == "json":
        print_json(figures)
