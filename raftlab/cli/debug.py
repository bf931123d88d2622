"""`raftlab debug`: step through a trace."""

from __future__ import annotations

import shlex

import click

from raftlab.cli.help import examples
from raftlab.cli.options import kind_option, traces_argument
from raftlab.cli.output import progress_bar
from raftlab.cli.start_up import without_garbage_collection
from raftlab.language import tr


@click.command(epilog=examples("raftlab debug n1.log n2.log n3.log"))
@traces_argument
@kind_option
@click.option("--follow", is_flag=True, help=tr("Keep reading the files, and show new lines when they appear."))
def command(traces: tuple[str, ...], kind: str | None, follow: bool) -> None:
    """Follow a trace or the log files of a real cluster, event by event."""
    with without_garbage_collection():
        from raftlab.session.opening import open_traces
        from raftlab.tui.terminal import has_drawing, has_terminal, require_terminal, take_keys_from_terminal

        if "-" not in traces and not has_terminal():
            open_traces(traces, kind, whole=False)  # If the files can't be opened, `raftlab events` would fail, too.
        if "-" not in traces or not has_drawing():
            command_name = "`raftlab debug`"  # not translated
            words = shlex.join([*traces, "--import-kind", kind] if kind else traces)
            require_terminal(command_name, tr("`raftlab events {traces}` prints the events as text", traces=words))
        with progress_bar(tr("reading")) as progress:
            opened = open_traces(traces, kind, progress, whole=False)
        following = None
        if follow:
            from raftlab.session.following import Following

            following = Following(traces, kind, opened)
        take_keys_from_terminal()
        from raftlab.tui.debug import DebugScreen  # noqa: F401 (imported while the collector rests)
        from raftlab.tui.starting import debug_traces

    debug_traces(opened, traces, following)
