"""Read log files with a format file, and check the samples in a format file."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec.structs import asdict, replace

from raftlab.core import events as e
from raftlab.core.errors import TraceError
from raftlab.core.times import has_date
from raftlab.importers.clock_jumps import Corrections
from raftlab.importers.imported import FileReport, Imported, TraceBuilder
from raftlab.importers.pasted import clean_lines
from raftlab.importers.patterns.events import Emitter
from raftlab.importers.patterns.format_file import UNITS_US
from raftlab.importers.patterns.lines import Log
from raftlab.importers.patterns.pairing import pair_by_time, pair_votes
from raftlab.importers.patterns.plans import plan_lines
from raftlab.importers.regexes import patience
from raftlab.importers.text_log import correct_clocks, in_order
from raftlab.language import listed, tr

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.importers.patterns.format_file import Format
    from raftlab.importers.source import Progress, Source

_KNOWS: Final = {
    "roles": (e.BecameFollower, e.BecameCandidate, e.BecamePreCandidate, e.BecameLeader),
    "terms": (e.TermAdvanced,),
    "votes": (e.VoteGranted,),
    "leaders": (e.LeaderLearned, e.BecameLeader),
    "entries": (e.EntryAppended, e.EntriesAppended),
    "commits": (e.CommitAdvanced,),
    "messages": (e.MessageSent, e.MessageReceived),
    "timers": (e.TimerSet,),
    "config": (e.ConfigChanged,),
    "progress": (e.ProgressChanged,),
}
"""If a format has no key `knows`, the trace shows each topic for which it has one of these events."""


def read_with(format_: Format, sources: Sequence[Source], progress: Progress | None = None) -> Imported:
    """Return the trace of one cluster. Raise TraceError if no line gives an event."""
    reports = [FileReport(source.name, format_.name) for source in sources]
    log = Log(format_, reports)
    for number, (source, report) in enumerate(zip(sources, reports, strict=True)):
        with patience(lambda report=report: report.lines, report.file):  # type: ignore[misc]
            log.add(number, clean_lines(source, report, progress))
    trace, clocks = _build_trace(log)
    lacks = tr(
        "these patterns find no event. Compare them with a log line. raftlab skipped {reasons}",
        reasons=reports[0].reasons(),
    )
    if format_.samples:
        lacks = tr(
            "raftlab finds no Raft event in this file. The format {name} expects lines such as `{sample}`",
            name=format_.name,
            sample=format_.samples[0].text,
        )
    counts_from_start = trace.now_us >= 0 and not has_date(trace.now_us) and format_.time in UNITS_US
    unit = "step" if not log.has_times else "us" if counts_from_start else "clock"
    knows = _known_topics(log, trace)
    log.lines = []  # Free the lines now, so the garbage collector has less to check.
    return replace(
        trace.imported(reports, knows, lacks, unit),
        clocks=clocks.offsets,
        clock_jumps=clocks.jumps,
        unclear_gaps=clocks.unclear_gaps,
        times_contradict=clocks.times_contradict,
        group=log.group,
    )


def _build_trace(log: Log) -> tuple[TraceBuilder, Corrections]:
    """Return the events of all lines, and the corrections of the nodes' clocks."""
    log.finish()
    plans = plan_lines(log)
    lines = [line for line in log.lines if line in plans]
    messages = [it for plan in plans.values() for it in plan.events if it.template.event in _KNOWS["messages"]]
    pair_votes(messages)
    clocks = correct_clocks(lines) if log.has_times else Corrections()
    pair_by_time(messages)
    emitter = Emitter(log, plans)
    for step, line in enumerate(in_order(lines)):
        if not log.has_times:
            line.at_us = step
        emitter.trace.add_line(log.reports[line.source], line, emitter.emit_line)
    return emitter.trace, clocks


def _known_topics(log: Log, trace: TraceBuilder) -> tuple[str, ...]:
    """Return the topics that the trace shows completely, such as "terms" and "votes"."""
    if log.format.knows is None:
        kinds = {type(event) for event in trace.events}
        return tuple(topic for topic, events in _KNOWS.items() if kinds.intersection(events))
    proof = log.format.knows_if
    return log.format.knows if not proof or any(proof.search(line.text) for line in log.lines) else ()


def check_samples(format_: Format) -> None:
    """Check that each sample line in the format file gives its expected event. Raise TraceError if not."""
    for sample in format_.samples:
        log = Log(format_, [FileReport("sample", format_.name)])
        with patience(lambda sample=sample: sample.line, format_.file):  # type: ignore[misc]
            log.add(0, enumerate(sample.text.encode(errors="replace").splitlines(), 1))
        trace, _ = _build_trace(log)
        found = [_as_texts(event) for event in trace.events[1:]]
        if not any(sample.gives.items() <= event.items() for event in found):
            texts = (", ".join(f"{key}: {it[key]}" for key in sample.gives if key in it) for it in found)
            message = tr("this sample doesn't give the expected event. Correct the pattern or the sample")
            if events := listed(f"{{{text}}}" for text in texts if text):
                message = tr(
                    "this sample gives {events}. The expected event is missing. Correct the pattern or the sample",
                    events=events,
                )
            raise TraceError(message, file=format_.file, line=sample.line)


def _as_texts(event: e.Event) -> dict[str, str]:
    fields = {"event": type(event).__name__, **asdict(event)}
    return {key: str(value).lower() if isinstance(value, bool) else str(value) for key, value in fields.items()}
