"""`raftlab break`: open the screen on which the user switches rules of Raft off."""

from __future__ import annotations

import click

from raftlab.cli.help import examples
from raftlab.language import tr
lazy from raftlab.tui.starting import break_raft
lazy from raftlab.tui.terminal import require_terminal


@click.command(epilog=examples("raftlab break", "raftlab break figure-8", "raftlab break game"))
@click.argument("name", default="")
def command(name: str) -> None:
    """Switch a rule of Raft off, and watch what goes wrong.

    To play a game, run `raftlab break game`. raftlab secretly switches one rule off, and you must find this rule.
    """
    instead = tr("Without a terminal, use `raftlab explore`: it prints plain text")
    require_terminal("`raftlab break`", instead)  # not translated
    break_raft(name)
