"""Read the trace of etcd-raft: one JSON object for each event, with the state of its node.

A line about a received message shows the state before the node handles it. The state shows a vote one line later.
"""

from __future__ import annotations

import re
from itertools import pairwise
from typing import TYPE_CHECKING, Any, Final

import msgspec
from msgspec import Struct

from raftlab.core.events import NodeCrashed, NodeRestarted
from raftlab.importers.etcd.messages import ROLES
from raftlab.importers.etcd.ndjson.events import Line, TracedNode, link
from raftlab.importers.etcd.rotation import NO_OWNER
from raftlab.importers.imported import FileReport, Imported, TraceBuilder
from raftlab.importers.stamps import micros
from raftlab.importers.text_log import NO_TIME, read_objects
from raftlab.importers.weave import weave
from raftlab.language import stored, tr

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.importers.source import Progress, Source

KIND: Final = "etcd-raft-ndjson"

KNOWS: Final = ("roles", "terms", "votes", "leaders", "commits", "messages", "config", "progress", "entries")


_MOST_ENTRIES: Final = 100_000
"""A message of etcd has at most 1 MiB. So a message with more entries than this must be damaged."""


class _Envelope(Struct):
    event: dict[str, Any]
    ts: float | str = ""
    tag: str = ""


_ROLE: Final = re.compile(rb'"role":\s*"State')
_decode: Final = msgspec.json.Decoder(_Envelope).decode


def recognises(head: bytes) -> bool:
    """Return whether a file starts with events that have a node and a role."""
    lines = [line for line in head.splitlines()[:50] if line.strip()]
    return any(b'"event":' in line and b'"nid":' in line and _ROLE.search(line) for line in lines)


def read(sources: Sequence[Source], progress: Progress | None = None) -> Imported:
    """Return the trace of one cluster. Raise TraceError if the files have no event."""
    reports = [FileReport(source.name, KIND) for source in sources]
    streams: dict[tuple[int, str], list[Line]] = {}
    for number, (source, report) in enumerate(zip(sources, reports, strict=True)):
        for line in _lines(source, number, report, progress):
            streams.setdefault((number, line.node), []).append(line)
    for stream in streams.values():
        for before, after in pairwise(stream):
            after.at_us = max(before.at_us, after.at_us)
    link(streams.values())
    trace = TraceBuilder()
    nodes: dict[str, TracedNode] = {}

    def emit(line: Line) -> str:
        if not line.node:
            return NO_OWNER
        if line.role not in ROLES:
            return stored("an unknown role: {role}", role=line.role)
        if line.name == "InitState" and line.node in nodes:
            del nodes[line.node]
            trace.emit(NodeCrashed, line.node)
            trace.emit(NodeRestarted, line.node)
        if line.node not in nodes:
            nodes[line.node] = TracedNode(line, trace)
        return nodes[line.node].read(line)

    for line in weave(list(streams.values())):
        trace.add_line(reports[line.source], line, emit)
    return trace.imported(
        reports,
        KNOWS,
        tr(
            "this file has no Raft events. raftlab expects lines that contain "
            '"event":{"name":"BecomeLeader","nid":"1",...}'
        ),
    )


def _lines(source: Source, number: int, report: FileReport, progress: Progress | None) -> list[Line]:
    found = []
    for count, envelope in read_objects(source, report, _decode, stored("JSON without an event"), progress):
        at_us = micros(envelope.ts)
        if at_us is None:
            report.skip(NO_TIME)
            continue
        try:
            line = msgspec.convert(
                {"source": number, "line": count, "at_us": at_us, "stamp": str(envelope.ts), **envelope.event}, Line
            )
        except msgspec.ValidationError:
            report.skip(stored("an event without node, state or role"))
            continue
        if line.msg is not None and not 0 <= line.msg.entries <= _MOST_ENTRIES:
            report.skip(stored("a message with an impossible number of entries: {entries}", entries=line.msg.entries))
        else:
            found.append(line)
    return found
