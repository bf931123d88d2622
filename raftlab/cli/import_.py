"""`raftlab import`: turn the log files of a real cluster into a trace."""

from __future__ import annotations

import sys
from pathlib import Path

import click
from msgspec.structs import replace

from raftlab.cli.edited_outputs import keep_old_trace
from raftlab.cli.errors import with_verdict
from raftlab.cli.help import examples
from raftlab.cli.options import format_option, kind_option, named, trace_option
from raftlab.cli.output import beside_output, print_json, progress_bar, say_note
from raftlab.cli.summary import Summary, print_summary
from raftlab.exports.json_ import broken_documents
from raftlab.files import refuse_input
from raftlab.language import sentences, shown, tr
from raftlab.session import open_traces
from raftlab.trace.replacing import needs_backup, refuse_if_has_notes
from raftlab.trace.writer import TraceWriter
from raftlab.view.clock_words import clock_sentences


@click.command(name="import", epilog=examples("raftlab import n1.log n2.log n3.log -o cluster.trace"))
@click.argument("files", nargs=-1, callback=named, metavar="FILES...")
@trace_option(required=True)
@kind_option
@format_option
@with_verdict()
def command(files: tuple[str, ...], trace: str, kind: str | None, form: str) -> None:
    """Turn the logs of one cluster into a trace.

    If the output file exists, raftlab first saves a copy of it. raftlab makes no copy if the new trace contains the
    old one.
    """
    refuse_input(trace, (*files, kind))
    with progress_bar(tr("reading")) as progress:
        opened = open_traces(files, kind, progress)
    timeline = opened.timeline
    if timeline.cut_short:
        say_note(shown(timeline.cut_short))
    summary = Summary()
    with TraceWriter(trace, replace(timeline.header, cut_short=timeline.cut_short)) as writer:
        for position, event in enumerate(timeline):
            origin = timeline.origin(position)
            if origin and opened.input_copy:
                origin = replace(origin, file=opened.name_of(origin.file))
            writer.append(event, origin)
            summary.observe(event)
        if needs_backup(Path(trace), timeline):
            refuse_if_has_notes(trace)
            keep_old_trace(Path(trace))
    summary.broken += broken_documents(opened.broken)
    reports = [
        {
            "file": opened.name_of(it.file),
            "kind": it.kind,
            "lines": it.lines,
            "events": it.events,
            "skipped": it.skipped,
        }
        for it in opened.files
    ]
    document = summary.document(
        trace,
        seed=None,
        modified=list(timeline.header.modified),
        knows=list(timeline.header.knows),
        files=reports,
        unparsed=sum(sum(report.skipped.values()) for report in opened.files),
    )
    clocks = clock_sentences(timeline.header)
    if form == "json" and clocks:
        say_note(sentences(*clocks))
    with beside_output(trace):
        if form == "json":
            print_json(document)
        else:
            print_summary(document, clocks)
    if summary.broken:
        sys.exit(1)
