"""`raftlab check`: find the first rule that somebody's own Raft breaks."""

from __future__ import annotations

import sys

import click

from raftlab.cli.check_text import offer_debugger, print_answer, print_table
from raftlab.cli.options import format_option
from raftlab.cli.output import print_json


@click.command(epilog="\b\nExample:\n  raftlab check TestReElection.jsonl")
@click.argument("files", nargs=-1, metavar="FILE...")
@format_option
def command(files: tuple[str, ...], form: str) -> None:
    """Check recordings of your own Raft, and show the first rule that breaks.

    Exit code 1 means that a rule is broken.
    """
    from raftlab.own_raft.answer import check_all

    if not files:
        raise click.UsageError("Name a recording, such as TestReElection.jsonl")
    answers = check_all(files)
    shown = min(answers, key=lambda it: (not it.broken, not it.broken and not it.notes, it.lines))
    if form == "json":
        print_json([it.as_json() for it in answers])
    else:
        print_table([(", ".join(it.files), "", it) for it in answers])
        print_answer(shown)
        offer_debugger(shown)
    if shown.broken:
        sys.exit(1)
