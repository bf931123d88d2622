"""`raftlab run --dialect etcd`: run the test scripts of etcd's Raft library on raftlab's engine."""

from __future__ import annotations

import sys
from collections.abc import Sequence
from pathlib import Path

import click

from raftlab.cli.output import print_json, say
from raftlab.core.errors import TraceError
from raftlab.core.origin import Origin
from raftlab.dialect import AGREES, DIFFERS, ScriptOutcome, run_script
from raftlab.files import read_text_file, refuse_input
from raftlab.language import tr
from raftlab.trace.codec import VERSION, TraceHeader
from raftlab.trace.writer import TraceWriter


def run_scripts(files: Sequence[str], trace: str | None, form: str) -> None:
    """Run the scripts, and print a result for each. If raftlab's states differ from a script, exit with code 1.

    Raises:
        TraceError: A file is not a test script.
        OSError: A file can't be read, or the trace can't be written.
    """
    if trace is not None and len(files) > 1:
        raise click.UsageError(
            tr("-o can save the run of only one script, but you named {count} scripts. Name only one", count=len(files))
        )
    refuse_input(trace, files)
    outcomes = [run_script(read_text_file(file, TraceError), file) for file in files]
    if trace is not None:
        _write(outcomes[0], trace)
    if form == "json":
        print_json([{"file": it.file, "verdict": it.verdict, "line": it.line, "text": it.text} for it in outcomes])
    else:
        for outcome in outcomes:
            place = outcome.file if outcome.line is None else f"{outcome.file}:{outcome.line}"
            say(f"{place}: {_words(outcome)}")
    if any(it.verdict != AGREES for it in outcomes):
        sys.exit(1)


def _words(outcome: ScriptOutcome) -> str:
    if outcome.verdict == AGREES:
        return tr("agrees (states compared: {compared})", compared=outcome.compared)
    return tr("differs: {text}", text=outcome.text) if outcome.verdict == DIFFERS else outcome.text


def _write(outcome: ScriptOutcome, trace: str) -> None:
    """Write raftlab's run of a script as a trace. Each event names the line of the script that caused it."""
    header = TraceHeader(VERSION, nodes=outcome.nodes, unit="step", scenario=Path(outcome.file).stem)
    with TraceWriter(trace, header) as writer:
        for event, line in zip(outcome.events, outcome.lines, strict=True):
            writer.append(event, Origin(outcome.file, line))
