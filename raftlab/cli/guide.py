"""`raftlab guide`: print a page of the folder `docs`. An installed raftlab has this folder only inside its package."""

from __future__ import annotations

import click

from raftlab.cli.help import examples
from raftlab.cli.output import say
from raftlab.content import data_path

_GUIDES = {it.stem: it for it in sorted(data_path("docs").glob("*.md"))}


@click.command(epilog=examples("raftlab guide real-etcd | less", "raftlab guide own-raft > own-raft.md"))
@click.argument("name", type=click.Choice(list(_GUIDES)), required=False, metavar="[NAME]")
def command(name: str | None) -> None:
    """Print one of raftlab's guides.

    The guides are in English. Without NAME, raftlab lists their names.
    """
    say(*(_GUIDES[name].read_text("utf-8").expandtabs(4).splitlines() if name else _GUIDES))
