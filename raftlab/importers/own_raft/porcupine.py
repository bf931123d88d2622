"""Read the HTML page that MIT's tests write with Porcupine. It has the clients' requests and the test's notes.

The page has its data as one line of JSON. Times are nanoseconds, since 1970 or since the start of the process. From
Porcupine 1.0.2 on, `Start` and `End` give only the order. Only requests keep their real times, in other fields.
"""

from __future__ import annotations

from bisect import bisect_right
from heapq import merge
from typing import Final, NamedTuple

import msgspec
from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.errors import TraceError
from raftlab.core.events import ClusterCreated, Event, InvariantBroken, SourceNoted
from raftlab.core.origin import OWN_RAFT, Origin
from raftlab.files import JSON_ERRORS
from raftlab.importers.compressed import open_unpacked
from raftlab.importers.imported import FileReport, Imported
from raftlab.importers.printable import printable
from raftlab.importers.source import Source
from raftlab.language import stored, tr

_YEAR_2001_NS: Final = 10**18
_MOST_BYTES: Final = 256 << 20
_SAME_RUN_US: Final = 1_000_000
"""The page of a run begins at most this long after the end of its recording."""
_LATEST_NS: Final = 1 << 63


class _Bar(Struct, rename="pascal"):
    start: int
    end: int
    description: str
    client_id: int = 0
    tag: str = ""
    original_start: int | None = None
    original_end: int | None = None


class _Step(Struct, rename="pascal"):
    index: int


class _Key(Struct, rename="pascal"):
    history: list[_Bar]
    partial_linearizations: list[list[_Step]] | None = None


class _Page(Struct, rename="pascal"):
    partitions: list[_Key] | None = None
    annotations: list[_Bar] | None = None


class _Row(NamedTuple):
    """A `Moment` with the time that the page gives it."""

    time: int
    text: str
    is_wrong: bool = False


class Moment(NamedTuple):
    """The start or the end of a request or a note. `is_wrong` marks an answer that breaks linearizability."""

    at_us: int
    text: str
    is_wrong: bool = False

    def event(self) -> Event:
        if self.is_wrong:
            return InvariantBroken(self.at_us, None, None, None, "Linearizability", self.text)
        return SourceNoted(self.at_us, None, None, None, self.text)


class PorcupineHistory(NamedTuple):
    """The sorted requests and notes of a page. `is_placed` is true if their times match the recording's clock."""

    moments: list[Moment]
    origin: Origin
    is_placed: bool
    note: str


def recognises(head: bytes) -> bool:
    """Return whether a file that begins with these bytes is a page of Porcupine."""
    return b"<title>Porcupine</title>" in head[:1000]


def read_history(source: Source, trace: Imported | None) -> PorcupineHistory:
    """Read a page, and match its times with the trace. Raise TraceError for a damaged or unrelated page."""
    page, origin = _decode(source)
    rows = sorted(_rows(page), key=lambda it: it.time)
    if not rows:
        raise TraceError(tr("this page has no requests and no notes. Open the page of a failed test"), file=source.name)
    requests = [it for key in page.partitions or () for it in key.history]
    has_only_order = any(it.original_start is not None or it.original_end is not None for it in requests)
    if has_only_order:
        rows = _with_real_times(rows, requests)
    since_1970 = rows[-1].time > _YEAR_2001_NS
    if trace is None or trace.unit != "clock" or not (since_1970 or requests):
        note = stored(
            "One of the files has no times. So raftlab can't show the states of the nodes beside these lines."
        )
        if trace is None:
            note = stored("To see the states of the nodes, also give raftlab the recording of the same run.")
        end = trace.events[-1].at_us if trace else 0
        moments = [Moment(step, row.text, row.is_wrong) for step, row in enumerate(rows, end + 1)]
        return PorcupineHistory(moments, origin, False, note)
    first, last = trace.events[0].at_us, trace.events[-1].at_us
    start, note = 0, ""
    if not since_1970:
        start = first
        note = stored(
            "The page doesn't say when the test started. So the times of its events may be a few milliseconds "
            "later than the real times."
        )
    elif rows[0].time // 1000 > last + _SAME_RUN_US or rows[-1].time // 1000 < first:
        raise TraceError(
            tr("this page and the recording are from different times. Use files from the same run"),
            file=source.name,
        )
    elif has_only_order and page.annotations:
        note = stored("The notes of the test have no times. So raftlab gives each note the time of a nearby request.")
    moments = [Moment(max(first, start + min(ns, _LATEST_NS) // 1000), text, is_wrong) for ns, text, is_wrong in rows]
    return PorcupineHistory(sorted(moments, key=lambda it: it.at_us), origin, True, note)


def _with_real_times(rows: list[_Row], requests: list[_Bar]) -> list[_Row]:
    """Give each row the real time of the last start or end of a request up to this row, or else the first such time."""
    pairs = [pair for it in requests for pair in ((it.start, it.original_start), (it.end, it.original_end))]
    orders, times_ns = zip(*sorted((order, ns) for order, ns in pairs if ns is not None), strict=True)
    return [row._replace(time=times_ns[max(0, bisect_right(orders, row.time) - 1)]) for row in rows]


def with_history(trace: Imported | None, source: Source) -> Imported:
    """Return the trace with added events for the requests and the notes of a Porcupine page."""
    history = read_history(source, trace)
    trace = trace or Imported([ClusterCreated(0, None, None, None)], [None], (), (), "step", [])
    note = [Moment(history.moments[0].at_us, history.note.removesuffix("."))] if history.note else []
    added = [(-1, it.event()) for it in note + history.moments]
    merged = list(merge(enumerate(trace.events), added, key=lambda it: it[1].at_us))
    moved = {old: new for new, (old, _) in enumerate(merged)}
    return replace(
        trace,
        events=[_moved(it, moved) for _, it in merged],
        origins=[history.origin if old < 0 else trace.origins[old] for old, _ in merged],
        files=[*trace.files, FileReport(source.name, OWN_RAFT, 1, 1, len(added))],
        hints=tuple(
            replace(it, event=moved[it.event], proofs=tuple((moved[at], text) for at, text in it.proofs))
            for it in trace.hints
        ),
    )


def _moved(event: Event, positions: dict[int, int]) -> Event:
    """Return the event with the new positions of its cause and its proofs."""
    if isinstance(event, InvariantBroken):
        event = replace(event, proofs=tuple((positions[at], text) for at, text in event.proofs))
    return event if event.cause is None else replace(event, cause=positions[event.cause])


def _decode(source: Source) -> tuple[_Page, Origin]:
    try:
        with open_unpacked(source.path) as file:
            before, _, after = file.read(_MOST_BYTES).partition(b"const data = ")
        data = msgspec.json.decode(after.partition(b"\n")[0].rstrip(b"; \r"), type=_Page | list[_Key], strict=False)
    except (*JSON_ERRORS, EOFError):
        raise TraceError(
            tr("raftlab can't read the data in this page. Copy the file again"), file=source.name
        ) from None
    return _Page(data) if isinstance(data, list) else data, Origin(source.name, before.count(b"\n") + 1)


def _rows(page: _Page) -> list[_Row]:
    """Return the rows of a page. For each key, the first answer that the longest valid order lacks is wrong."""
    rows = []
    for key in page.partitions or ():
        explained = {it.index for it in max(key.partial_linearizations or [[]], key=len)}
        wrong = min(
            (it for at, it in enumerate(key.history) if at not in explained), key=lambda it: it.end, default=None
        )
        for it in key.history:
            request, _, answer = map(_short, it.description.partition(" -> "))
            values = {"client": it.client_id, "request": request, "answer": answer, "call": _short(it.description)}
            text = stored("Client {client} gets the answer to `{request}`", **values)
            if it is wrong:
                text = stored("Porcupine finds no valid order with this answer to client {client}: `{call}`", **values)
            elif answer:
                text = stored("Client {client} gets `{answer}` for `{request}`", **values)
            sent = stored("Client {client} sends `{request}`", **values)
            rows += [_Row(it.start, sent), _Row(it.end, text, it is wrong)]
    for it in page.annotations or ():
        tag, text = _short(it.tag.removeprefix("$ ")), _short(it.description)
        if text:  # The result of a check is known only at its end.
            note = f"{tag}: `{text}`" if tag else stored("Client {client}: `{text}`", client=it.client_id, text=text)
            rows.append(_Row(max(it.start, it.end) if tag == "Checker" else it.start, note))
        if text and tag == "Failure":
            rows.append(_Row(it.end, stored("The fault `{text}` ends", text=text)))
    return rows


def _short(text: str) -> str:
    return str(printable(text if len(text) <= 80 else f"{text[:30]}…{text[-45:]}"))
