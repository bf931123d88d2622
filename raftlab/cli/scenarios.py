"""`raftlab scenarios`: list the built-in scenarios."""

from __future__ import annotations

from itertools import groupby
from shutil import get_terminal_size

import click

from raftlab.cli.help import examples
from raftlab.cli.options import format_option
from raftlab.cli.output import print_json, say
from raftlab.core.widths import wrap
from raftlab.language import tr
lazy from raftlab.session.opening import shipped_scenarios


@click.command(epilog=examples("raftlab scenarios", "raftlab run figure-7"))
@format_option
def command(form: str) -> None:
    """List the scenarios that come with raftlab, by topic."""
    found = shipped_scenarios()
    if form == "json":
        print_json(
            [{"name": it.name, "title": it.title, "nodes": len(it.nodes), "teaches": it.teaches} for it in found]
        )
        return
    column = max(len(it.name) for it in found) + 4
    room = max(40, get_terminal_size((100, 24)).columns - column - 1)
    for number, (topic, scenarios) in enumerate(groupby(found, lambda it: it.topic)):
        if number > 0:
            say()
        say(tr(topic))
        for it in scenarios:
            first, *rest = wrap(it.teaches, room)
            say(f"  {it.name:<{column - 2}}{first}", *(" " * column + line for line in rest))
