"""Read logs with vector clocks, as GoVector writes them and ShiViz opens them.

A record has a host, a vector clock and a text. A file for ShiViz begins with two regular expressions: one finds the
records, and one separates the runs. A file of GoVector has only records.

These logs have no times and no state. Each record becomes a note, and the clocks give the order and the causes.
"""

from __future__ import annotations

import re
from bisect import bisect_right
from typing import TYPE_CHECKING, Final

import msgspec

from raftlab.core.errors import TraceError
from raftlab.core.events import NodeObserved, SourceNoted
from raftlab.core.model import UP
from raftlab.core.origin import Origin
from raftlab.importers.imported import FileReport, Imported, TraceBuilder
from raftlab.importers.regexes import patience, user_pattern
from raftlab.importers.text_log import Line, order_by_vector_clocks
from raftlab.importers.weave import weave
from raftlab.language import stored, tr

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from raftlab.importers.source import Progress, Source

KIND: Final = "shiviz"

MOST_BYTES: Final = 64 << 20
"""We refuse larger files. We keep the whole file in memory, because a record can have several lines."""

_LONGEST_LINE_BYTES: Final = 16 << 10
_HEADER_GROUPS: Final = (b"(?<host>", b"(?<clock>", b"(?<event>")
_GOVECTOR: Final = re.compile(rb'^\S+ \{"[^"]+": ?\d+(?:, ?"[^"]+": ?\d+)*\}\s*$')
_DEFAULTS: Final = (
    re.compile(r"^(?P<host>\S+) (?P<clock>\{.*\})\n(?P<event>.*)", re.MULTILINE),
    re.compile(r"^(?P<event>.*)\n(?P<host>\S+) (?P<clock>\{.*\})", re.MULTILINE),
    re.compile(r"^(?P<host>\S+) (?P<event>.*) (?P<clock>\{.*\})$", re.MULTILINE),
)
"""The patterns for a file without a header: GoVector's format, ShiViz's default format, and a format with one line."""

_OUTSIDE: Final = stored("text that the regular expression doesn't match")
_clock: Final = msgspec.json.Decoder(dict[str, int]).decode


def recognises(head: bytes) -> bool:
    """Return whether a file that begins with these bytes has this format."""
    lines = head.splitlines()[:200]
    if lines and all(group in lines[0] for group in _HEADER_GROUPS):
        return True
    return any(_GOVECTOR.match(line) for line in lines)


def read(sources: Sequence[Source], progress: Progress | None = None) -> Imported:
    """Return the trace of one run. Raise TraceError if a file is too large or invalid, or if there is no record."""
    reports = [FileReport(source.name, KIND) for source in sources]
    hosts: dict[str, list[Line]] = {}
    for number, (source, report) in enumerate(zip(sources, reports, strict=True)):
        with patience(lambda report=report: report.lines + report.used, report.file):  # type: ignore[misc]
            for record in _records(source, number, report, progress):
                hosts.setdefault(record.node, []).append(record)
    for records in hosts.values():
        records.sort(key=lambda record: record.clock[record.node])
    order_by_vector_clocks(hosts.values())
    trace = _make_events(hosts, reports)
    return trace.imported(
        reports,
        (),
        tr('this file has no events. An event needs a line such as `n1 {"n1":1}`, and then a line of text'),
        unit="step",
    )


def _records(source: Source, number: int, report: FileReport, progress: Progress | None) -> Iterable[Line]:
    """Yield the records of the first run in a file, and count its lines. `number` is the index of the file."""
    text = _text(source, report, progress)
    line_ends = [found.end() for found in re.finditer("\n", text)]

    def lines_before(offset: int) -> int:
        return bisect_right(line_ends, offset)

    pattern, run_delimiter, begin = _layout(text, source.name)
    counted, end = lines_before(begin), len(text)
    report.skip(stored("describes the format of the log"), counted)
    opening = pattern.search(text, begin)  # Ignore a delimiter that comes before the first record.
    if run_delimiter and opening and (second_run := run_delimiter.search(text, opening.end())):
        end = second_run.start()
        report.skip(stored("not from the first run in this file"), report.lines - lines_before(end))
    for found in pattern.finditer(text, begin, end):
        first, last = lines_before(found.start()) + 1, lines_before(found.end() - 1) + 1
        report.skip(_OUTSIDE, first - 1 - counted)
        counted = last
        record = _record(found, number, first)
        if isinstance(record, str):
            report.skip(record, last - first + 1)
        else:
            report.used += last - first + 1
            yield record
    report.skip(_OUTSIDE, lines_before(end) - counted)


def _text(source: Source, report: FileReport, progress: Progress | None) -> str:
    pieces, size = [], 0
    for count, line in source.lines(progress):
        report.lines = count
        size += len(line)
        if size > MOST_BYTES:
            raise TraceError(
                tr(
                    "this log file is larger than {limit} MiB. Keep only the part that you need", limit=MOST_BYTES >> 20
                ),
                file=source.name,
                line=count,
            )
        # A pattern can be very slow on a huge line. So we replace such a line with an empty line.
        pieces.append(b"\n" if len(line) > _LONGEST_LINE_BYTES else line.removesuffix(b"\n") + b"\n")
    return b"".join(pieces).decode("utf-8", "replace").replace("\r\n", "\n")


def _layout(text: str, file: str) -> tuple[re.Pattern[str], re.Pattern[str] | None, int]:
    """Return the pattern for a record, the pattern that separates runs, and the offset of the first record."""
    first, _, rest = text.partition("\n")
    if all(group.decode() in first for group in _HEADER_GROUPS):
        second, _, _ = rest.partition("\n")
        run_delimiter = _compiled(second, file, 2) if second.strip() else None
        return _compiled(first, file, 1), run_delimiter, len(first) + len(second) + 2
    return max(_DEFAULTS, key=lambda pattern: _fit(pattern, text)), None, 0


def _compiled(text: str, file: str, line: int) -> re.Pattern[str]:
    try:
        return user_pattern(text.strip(), re.MULTILINE)
    except ValueError as error:
        raise TraceError(str(error), file=file, line=line) from None


def _fit(pattern: re.Pattern[str], text: str) -> tuple[int, int]:
    """Return how many valid records a pattern finds, and their total length."""
    fitting = [found for found in pattern.finditer(text) if f'"{found["host"]}"' in found["clock"]]
    return len(fitting), sum(found.end() - found.start() for found in fitting)


def _record(found: re.Match[str], source: int, line: int) -> Line | str:
    """Return the record for a match, or the reason why the match is invalid."""
    host, text = found["host"] or "", (found["event"] or "").strip()
    try:
        clock = _clock((found["clock"] or "").encode())
    except msgspec.MsgspecError:
        return stored("a vector clock that isn't JSON with a number for each host")
    own = clock.get(host)
    if not host or own is None:
        return stored("a vector clock without a count for its own host")
    return Line(str(own), line, host, text, source=source, line=line, clock=clock)


def _make_events(hosts: dict[str, list[Line]], reports: Sequence[FileReport]) -> TraceBuilder:
    trace = TraceBuilder()
    for step, record in enumerate(weave(list(hosts.values()))):
        report = reports[record.source]
        trace.turn_to(step, Origin(report.file, record.line, record.stamp))
        if record.node not in trace.nodes:
            trace.emit(NodeObserved, record.node, status=UP)
            report.events += 1
        record.position = trace.emit(SourceNoted, record.node, record.cause(), text=record.text)
        report.events += 1
    return trace
