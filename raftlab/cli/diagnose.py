"""`raftlab diagnose`: say what went wrong in a cluster, and show the log lines that prove it."""

from __future__ import annotations

import shlex
import shutil
import sys
from collections.abc import Iterator
from typing import Any

import click
from msgspec.structs import replace

from raftlab.cli.errors import with_verdict
from raftlab.cli.help import examples
from raftlab.cli.options import kind_option, traces_argument
from raftlab.cli.output import json_time, open_to_read, print_json, say
from raftlab.core.errors import SeveralClustersError, TraceError
from raftlab.core.widths import wrap
from raftlab.language import listed, sentences, shown, tr
lazy from raftlab.diagnose import Finding, as_markdown, as_text, diagnose, diagnose_clusters
lazy from raftlab.diagnose.own_raft import diagnose_recording
lazy from raftlab.diagnose.playbook import Action
lazy from raftlab.diagnose.rendering import with_short_rebuild
lazy from raftlab.importers.imported import skipped_lines
lazy from raftlab.importers.reading import NOT_STARTED, STILL_PACKED
lazy from raftlab.importers.text_log import NO_TIME, UNKNOWN_FORM
lazy from raftlab.own_raft.results import SavedResults
lazy from raftlab.own_raft.runs import Run
lazy from raftlab.session import Opened


@click.command(epilog=examples("raftlab diagnose n1.log n2.log n3.log --format markdown > postmortem.md"))
@traces_argument
@kind_option
@click.option(
    "--format",
    "form",
    type=click.Choice(["text", "json", "markdown"]),
    default="text",
    show_default=True,
    help=tr("The format of the output."),
)
@click.option(
    "--all-steps",
    is_flag=True,
    help=tr(
        "Show all steps for rebuilding the cluster, even if you should try something else first. "
        "Only the format `text` can hide these steps."
    ),
)
@with_verdict()
def command(traces: tuple[str, ...], kind: str | None, form: str, all_steps: bool) -> None:
    """Read the logs of a cluster, and say what went wrong.

    raftlab names the problem, explains how it happened, and cites log lines as proof. Then raftlab says what to do
    first. raftlab also tells you if it finds no trouble, or if the files don't show the cause.

    You can also give a trace. Then the line numbers refer to the trace file. The first line of this file is a header,
    so event 0 is on line 2.

    Exit code 1 means that the answer reports a broken rule of Raft. For other problems, the exit code is 0. If a
    node's data was lost or replaced, a rule can look broken. In this case, only `raftlab debug` shows it as broken.
    """
    run = None
    try:
        opened = open_to_read(traces, kind, form)
        _mention_unread(opened)
        if opened.timeline.header.is_own_raft:
            run = SavedResults().add_to(Run(traces[0]))
            found = diagnose_recording(opened.timeline, traces[0], run.abort, has_failed=run.failed)
        else:
            found = diagnose(opened.timeline, traces[0], opened.broken)
    except SeveralClustersError as error:
        try:
            clusters = {name: open_to_read(files, kind, form) for name, files in error.clusters.items()}
        except TraceError:  # Reading again can fail, for example with a pipe. Report the first error.
            raise error from None
        opened = next(iter(clusters.values()))
        found = diagnose_clusters({name: it.timeline for name, it in clusters.items()})
    if run and not found.findings and (used := _used_lines(opened)):
        found = replace(found, headline=f"{found.headline}\n\n{used}")
    if form == "text" and not all_steps:
        found = with_short_rebuild(found)
    if form == "json":
        findings = [_finding(it, opened) for it in found.findings]
        print_json(
            {"healthy": found.healthy, "findings": findings} | ({"warning": found.warning} if found.warning else {})
        )
    else:
        width = min(120, max(60, shutil.get_terminal_size((120, 24)).columns))
        text = as_markdown(found) if form == "markdown" else as_text(found, width)
        if form == "text" and run and not found.is_broken:
            say(*_wrapped(text if found.warning else _with_result(text, run, traces[0]), width))
        else:
            say(*text.split("\n"))
    if found.is_broken:
        sys.exit(1)


def _with_result(text: str, run: Run, file: str) -> str:
    """Return the answer with the test's saved result. If there is no usable result, say how to get one."""
    unknown = tr(
        "A recording doesn't show why your test ends. If your test stops with an exception or a panic, look at that "
        "error first. To run your test and see its result, run `raftlab check -- YOUR_TEST_COMMAND`."
    )
    result = run.result_error or run.result_sentence or unknown
    if run.failed:
        result += "\n" + tr("To see the test's output: {command}", command=shlex.join(["raftlab", "check", file]))
    return f"{text.rstrip()}\n\n{result}"


def _wrapped(text: str, width: int) -> Iterator[str]:
    for line in text.split("\n"):
        indent = "  " if line.startswith("- ") else ""
        yield from wrap(line, width, subsequent_indent=indent, break_long_words=False, break_on_hyphens=False) or [""]


def _mention_unread(opened: Opened) -> None:
    """Print a note for each file with lines that can be about Raft, but that raftlab can't read."""
    for file in opened.files:
        for reason in sorted(it for it in file.skipped if it.startswith((NOT_STARTED, *STILL_PACKED))):
            say(tr("note: raftlab skips {file} ({reason})", file=file.file, reason=shown(reason)), err=True)
        if unread := [skipped_lines(it, file.skipped[it]) for it in (UNKNOWN_FORM, NO_TIME) if it in file.skipped]:
            say(
                tr("note: raftlab can't read a part of {file}: {lines}", file=file.file, lines=listed(unread)), err=True
            )


def _used_lines(opened: Opened) -> str:
    """Say how many lines raftlab used, and what the others are. Return "" if raftlab used all lines of a recording."""
    lines = sum(it.lines for it in opened.files)
    used = lines - sum(sum(it.skipped.values()) for it in opened.files)
    if used == lines:
        return ""
    return tr(
        "raftlab used only {used:,} of the {lines:,} lines. It skipped {reasons}.",
        used=used,
        lines=lines,
        reasons=listed([skipped_lines(*it) for it in opened.timeline.header.skipped.items()]),
    )


def _finding(finding: Finding, opened: Opened) -> dict[str, Any]:
    unit = opened.timeline.header.unit
    return {
        "headline": finding.headline,
        "from": json_time(finding.from_us, unit),
        "to": json_time(finding.to_us, unit),
        "effect": finding.effect,
        "nodes": list(finding.nodes),
        "steps": [
            {
                "text": it.text,
                "event": it.event,
                "time": json_time(it.at_us, unit),
                "file": opened.name_of(it.file),
                "line": it.line,
            }
            for it in finding.steps
        ],
        "do_first": [_json_action(it) for it in finding.do_first],
    }


def _json_action(action: Action) -> dict[str, Any]:
    """Return an action for JSON, where the risk is the end of `reason`."""
    return {
        "text": action.text,
        "command": action.command,
        "reason": sentences(action.reason, action.risk),
        "is_fallback": action.is_fallback,
        "note": action.note,
    }
