"""`raftlab explore`: search all runs within limits."""

from __future__ import annotations

import gc
import signal
import sys
import time
from typing import TYPE_CHECKING

import click

from raftlab.cli.options import Number, format_option, off_option, trace_option
from raftlab.cli.output import beside_trace, print_json, say

if TYPE_CHECKING:
    from raftlab.explore import Exploration, Result


@click.command(
    epilog="\b\nExamples:\n  raftlab explore --off commit-old-term-by-counting -o figure-8.trace\n"
    "  raftlab explore --limit terms=2 --limit step=message\n  raftlab explore --reach 'len(leaders) == 2'"
)
@off_option
@click.option("--property", "guarantee", metavar="P", help="Check only this guarantee, such as log-matching.")
@click.option("--reach", metavar="PREDICATE", help="Find a run in which this condition becomes true.")
@click.option(
    "--limit",
    "settings",
    multiple=True,
    metavar="KEY=VALUE",
    help="Change a limit, such as nodes=4, terms=3, commands=2, restarts=1 or step=message.",
)
@click.option("--max-seconds", type=Number(1), help="Stop after this time, with a partial answer.")
@trace_option()
@format_option
def command(
    off: tuple[str, ...],
    guarantee: str | None,
    reach: str | None,
    settings: tuple[str, ...],
    max_seconds: int | None,
    trace: str | None,
    form: str,
) -> None:
    """Search all runs within limits, and show the shortest one that breaks a guarantee of Raft.

    Each variant has its own limits. If a variant needs clocks, raftlab tries random runs instead.
    The exit code is 1 if a guarantee breaks.
    """
    from raftlab.explore import default_limits, explore
    from raftlab.trace.writer import TraceWriter

    off = tuple(dict.fromkeys(off))
    limits = default_limits(off).changed(" ".join(settings).split()) if settings else None
    exploration = explore(off, limits, guarantee, reach)
    _work(exploration, max_seconds)
    result = exploration.result()
    if trace and result.timeline is not None:
        with TraceWriter(trace, result.timeline.header) as writer:
            for event in result.timeline:
                writer.append(event)
    with beside_trace(trace):
        (_print_document if form == "json" else _print_text)(result, trace if result.found else None)
    if result.found and reach is None:
        sys.exit(1)


def _work(exploration: Exploration, max_seconds: int | None) -> None:
    """Search until the end, the time limit or Ctrl+C. A terminal shows the progress."""
    begin = shown = time.monotonic()
    stops: list[int] = []
    handler = signal.signal(signal.SIGINT, lambda number, frame: stops.append(number))
    thresholds = gc.get_threshold()
    gc.set_threshold(1_000_000)  # a search keeps nearly all that it makes
    try:
        while not (exploration.done or stops or (max_seconds and time.monotonic() - begin > max_seconds)):
            exploration.advance(1000)
            if sys.stderr.isatty() and time.monotonic() - shown > 0.2:
                shown = time.monotonic()
                click.echo(f"\r{exploration.progress().words()}\x1b[K", nl=False, err=True)
    finally:
        gc.set_threshold(*thresholds)
        signal.signal(signal.SIGINT, handler)
        if shown != begin:
            click.echo("\r\x1b[K", nl=False, err=True)


def _print_document(result: Result, trace: str | None) -> None:
    progress = result.progress
    print_json(
        {
            "found": result.found,
            "property": result.property,
            "trace": trace,
            "depth": progress.depth,
            "generated": progress.generated,
            "distinct": progress.distinct,
            "complete": result.complete,
            "limits": result.limits,
        }
    )
    if not result.found:
        say(*result.sentences, err=True)  # The document has no place for what the answer doesn't prove.


def _print_text(result: Result, trace: str | None) -> None:
    say(result.sentences[0])
    if result.timeline is not None:
        from raftlab.scene.story import tell

        beats = [(beat.sentence.rstrip("."), beat.reason) for beat in tell(result.timeline).beats]
        say("", *(f"  {sentence}. {reason}".rstrip() for sentence, reason in beats), "")
    say(*result.sentences[1:], result.progress.words())
    if trace:
        say(f"To watch the run: raftlab show {trace}")
    elif result.found:
        say("To save the run as a trace, add `-o found.trace`.")
