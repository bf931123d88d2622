"""This package is the command line. Each command has its own module, which is imported only when it is needed.

`raftlab --help` reads only the table `COMMANDS`, so it starts fast. To add a command, write `raftlab/cli/<name>.py`
with a click command called `command`. Then add a line to `COMMANDS`.
"""

from __future__ import annotations

from difflib import get_close_matches
from importlib import import_module
from typing import Any, Final

import click

from raftlab import __version__
from raftlab.cli.errors import in_one_message
from raftlab.cli.help import examples, translate_click, translate_docstrings
from raftlab.cli.options import language_first, language_option, lessons_option
from raftlab.language import tr
lazy from raftlab.cli.tour import home

COMMANDS: Final[dict[str, str]] = {
    "learn": tr("Learn Raft on a live cluster, in short lessons."),
    "lessons": tr("List the lessons, check them, or create a new one."),
    "progress": tr("Export, import or reset your progress in the course."),
    "show": tr("Show a cluster in a large window for a classroom."),
    "debug": tr("Follow a trace or a real cluster's logs, event by event."),
    "diagnose": tr("Read the logs of a cluster, and say what went wrong."),
    "check": tr("Check your own Raft, and show the first broken rule."),
    "etcd": tr("Start, watch and measure a real etcd, or check its settings."),
    "adapter": tr("Print code that records your Raft in Go, Python, Rust or Java."),
    "run": tr("Run a scenario, and check the rules of Raft."),
    "scenarios": tr("List the scenarios that come with raftlab."),
    "import": tr("Turn the logs of a real cluster into a trace."),
    "state": tr("Print the state of the cluster at an event or a time."),
    "events": tr("Print each event of a trace as a sentence."),
    "why": tr("Print the chain of causes that led to an event."),
    "export": tr("Write a trace as a web page, SVG, Mermaid, ShiViz or JSON."),
    "rules": tr("Print the rules of Raft, and ways to break them."),
    "break": tr("Switch a rule of Raft off, and watch what goes wrong."),
    "explore": tr("Find the shortest run that breaks a guarantee of Raft."),
    "soak": tr("Run random clusters with random faults, and check every rule."),
    "bench": tr("Measure the speed of raftlab on this machine."),
    "guide": tr("Print one of raftlab's guides."),
}
"""`raftlab --help` prints these descriptions of the commands, in this order."""


class LazyGroup(click.Group):
    """A click group that imports the module of a command only when the command is used."""

    def list_commands(self, ctx: click.Context) -> list[str]:
        return list(COMMANDS)

    def get_command(self, ctx: click.Context, cmd_name: str) -> click.Command | None:
        if cmd_name not in COMMANDS:
            close = get_close_matches(cmd_name, COMMANDS, 1)
            if ctx.resilient_parsing:  # The shell is only asking for tab completion.
                return None
            if close:
                ctx.fail(tr("there is no command {name!r}. Did you mean {close!r}?", name=cmd_name, close=close[0]))
            ctx.fail(tr("there is no command {name!r}. `raftlab --help` lists all commands", name=cmd_name))
        # Python's keywords can't be module names.
        module = f"{cmd_name}_" if cmd_name in ("import", "break") else cmd_name
        command = import_module(f"raftlab.cli.{module}").command
        assert isinstance(command, click.Command), f"raftlab.cli.{module}.command is no click command"
        translate_docstrings(command)
        return command

    def format_commands(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """List the commands from `COMMANDS`. click's own method would import every command to get its help text."""
        with formatter.section(tr("Commands")):
            formatter.write_dl(list(COMMANDS.items()))

    def make_context(self, *args: Any, **more: Any) -> click.Context:
        """Parse the arguments. For `--help` and `--version`, this also prints the answer."""
        with in_one_message():
            return super().make_context(*args, **more)

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        return super().parse_args(ctx, language_first(args))

    def invoke(self, ctx: click.Context) -> Any:
        """Run a command. If the user made a mistake, print one error message instead of a traceback."""
        with in_one_message():
            return super().invoke(ctx)


translate_click()


@click.group(
    cls=LazyGroup,
    invoke_without_command=True,
    epilog=examples(
        "raftlab learn quorum-math",
        "raftlab show leader-crash",
        "raftlab diagnose node1.log node2.log node3.log",
        "raftlab debug node1.log node2.log node3.log",
    ),
    context_settings={"help_option_names": ["-h", "--help"], "max_content_width": 100},
)
@click.version_option(__version__, prog_name="raftlab")
@language_option
@lessons_option
@click.pass_context
def main(context: click.Context) -> None:
    """Learn, teach and debug the Raft consensus algorithm.

    Without a command, raftlab opens its home screen.
    """
    if context.invoked_subcommand is None:
        home()


translate_docstrings(main)
