"""The command line: a table of commands, each in a module of its own that is loaded when it is asked for.

`raftlab --help` reads only this table, so it answers at once: no command module, and none of the heavy libraries behind
them. To add a command, write `raftlab/cli/<name>.py` with a click command called `command`, and add its line here.
"""

from __future__ import annotations

from difflib import get_close_matches
from importlib import import_module
from typing import Any, Final

import click

from raftlab import __version__
from raftlab.cli.errors import in_one_message
from raftlab.cli.options import language_first, language_option, lessons_option

COMMANDS: Final[dict[str, str]] = {
    "learn": "Learn Raft on a live cluster, in short lessons.",
    "lessons": "List the lessons, check them, or create a new one.",
    "progress": "Export, import or reset your progress in the course.",
    "show": "Show a cluster in a large window for a classroom.",
    "debug": "Step through a trace, or through the logs of a real cluster.",
    "diagnose": "Read the logs of a cluster, and say what went wrong.",
    "check": "Check your own Raft, and show the first rule that breaks.",
    "etcd": "Start, watch and measure a real etcd, or check its settings.",
    "adapter": "Print the recorder for your own Raft in Go, Python, Rust or Java.",
    "run": "Run a scenario, and check the rules of Raft.",
    "scenarios": "List the scenarios that come with raftlab.",
    "import": "Turn the logs of a real cluster into a trace.",
    "state": "Print the state of the cluster at an event or a time.",
    "events": "Print each event of a trace as a sentence.",
    "why": "Print the chain of causes that led to an event.",
    "export": "Write a trace as a web page, SVG, Mermaid, ShiViz or JSON.",
    "rules": "Print the rules of Raft, and ways to break them.",
    "break": "Switch a rule of Raft off, and watch what goes wrong.",
    "explore": "Search all runs for the shortest one that breaks Raft.",
    "soak": "Run random clusters with random faults, and check every rule.",
    "bench": "Measure the speed of raftlab on this machine.",
}
"""What `--help` says about each command, in its order: faces first, then traces, then checks."""


class LazyGroup(click.Group):
    """A click group that knows its commands' names and words, and imports one when it is used."""

    def list_commands(self, ctx: click.Context) -> list[str]:
        return list(COMMANDS)

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        if cmd_name not in COMMANDS:
            close = get_close_matches(cmd_name, COMMANDS, 1)
            if ctx.resilient_parsing:  # the shell asks for completions
                return None
            hint = f"Did you mean {close[0]!r}?" if close else "`raftlab --help` lists all commands"
            ctx.fail(f"there is no command {cmd_name!r}. {hint}")
        module = f"{cmd_name}_" if cmd_name in ("import", "break") else cmd_name  # these are words of Python
        command = import_module(f"raftlab.cli.{module}").command
        assert isinstance(command, click.Command), f"raftlab.cli.{module}.command is no click command"
        return command

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """Write the list from the table: click would import every command for its help."""
        with formatter.section("Commands"):
            formatter.write_dl(list(COMMANDS.items()))

    def make_context(self, *args: Any, **more: Any) -> click.Context:
        """Read the arguments, and print what `--help` and `--version` ask for."""
        with in_one_message():
            return super().make_context(*args, **more)

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        return super().parse_args(ctx, language_first(args))

    def invoke(self, ctx: click.Context) -> Any:
        """Run a command. A user's mistake becomes one message."""
        with in_one_message():
            return super().invoke(ctx)


@click.group(
    cls=LazyGroup,
    invoke_without_command=True,
    context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 100},
)
@click.version_option(__version__, prog_name="raftlab")
@language_option
@lessons_option
@click.pass_context
def main(context: click.Context) -> None:
    """Learn, teach and debug the Raft consensus algorithm.

    Without a command, raftlab opens its home screen.

    \b
    Examples:
      raftlab learn quorum-math
      raftlab show leader-crash
      raftlab diagnose node1.log node2.log node3.log
      raftlab debug node1.log node2.log node3.log
    """
    if context.invoked_subcommand is None:
        from raftlab.cli.tour import home

        home()
