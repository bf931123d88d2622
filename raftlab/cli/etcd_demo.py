"""`raftlab etcd demo`: run short demonstrations on a real etcd."""

from __future__ import annotations

from pathlib import Path

import click

from raftlab.cli.help import examples
from raftlab.cli.options import etcd_option, format_option
from raftlab.cli.output import print_json, say
from raftlab.core.widths import wrap
from raftlab.language import tr
from raftlab.view.markdown import blocks
lazy from raftlab.lab.demos import DEMOS


@click.command("demo", epilog=examples("raftlab etcd demo discovery lock"))
@click.argument("names", nargs=-1, metavar="[NAME]...")
@etcd_option
@format_option
def command(names: tuple[str, ...], etcd: Path | None, form: str) -> None:
    """Show how a real etcd starts, and how programs use it.

    raftlab starts a cluster, causes faults, and says what happens. Without NAME, it lists the demonstrations.
    """
    for name in names:
        if name not in DEMOS:
            raise click.UsageError(
                tr("There is no demonstration {name!r}. Choose from {names}", name=name, names=", ".join(DEMOS))
            )
    if not names and form == "json":
        print_json({name: demo.title for name, demo in DEMOS.items()})
    elif not names:
        say(
            *(f"{name:<15}{demo.title}" for name, demo in DEMOS.items()),
            "",
            tr("To run a demonstration: raftlab etcd demo NAME"),
        )
    for name in names:
        demo = DEMOS[name]
        with demo.cluster(etcd) as cluster:
            if form == "json":
                print_json({"name": name, "title": demo.title, "steps": list(demo.steps(cluster))})
                continue
            say(demo.title, "")
            for step in demo.steps(cluster):
                for kind, text, _ in blocks(step):
                    say(*([f"    {text}"] if kind == "code" else wrap(text.replace("**", ""), 79)))
                say("")
