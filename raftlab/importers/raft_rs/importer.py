"""Logs of TiKV and other users of raft-rs.

A TiKV server takes part in thousands of Raft groups (a region each) and writes of all of them into one log. A trace is
of one group: that of which the files tell most; all others are counted.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.events import NodeObserved
from raftlab.importers.etcd.names import Names
from raftlab.importers.etcd.raft_lines import form_of
from raftlab.importers.etcd.trace import tell
from raftlab.importers.fact import Fact, Stream
from raftlab.importers.imported import FileReport, Imported
from raftlab.importers.raft_rs.lines import RaftRsLine, hexadecimal, in_etcds_words, taken_apart
from raftlab.importers.text_log import NOT_RAFT, of_one_group, read_lines

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.importers.source import Progress, Source

KIND: Final = "raft-rs"

recognises: Final = re.compile(
    rb"\] \[raft\.rs:\d+\] \[|"
    rb" \[region \d+\] \d+ (?:became|is starting|received|\[)|"
    rb"[,\]] .*\braft_id: \d+"
).search
_MAY_MATTER: Final = re.compile(rb"raft_id|\[region \d+\]")


class _Decimal(Names):
    """Ids as this library prints them."""

    def key(self, identifier: str) -> str:
        return str(int(identifier, 16))


def read(sources: Sequence[Source], progress: Progress | None = None) -> Imported:
    """The trace of one Raft group, from its servers' files.

    Raises:
        TraceError: a file breaks off, or none holds a line of raft's.
    """
    reports = [FileReport(source.name, KIND) for source in sources]
    everything = [
        line
        for number, source in enumerate(sources)
        for line in read_lines(number, source, reports[number], _MAY_MATTER, taken_apart, progress)
    ]
    names = _Decimal()
    repeated = [0] * len(sources)
    by_node: dict[tuple[int, str], list[Fact]] = {}
    for line in of_one_group(everything, reports, "Raft group"):
        facts = _facts(line)
        if facts:
            repeated[line.source] += len(facts) - 1
            by_node.setdefault((line.source, facts[0].node), []).extend(facts)
        else:
            reports[line.source].skip(NOT_RAFT)
    imported = tell([Stream(_rising(facts), node, node) for (_, node), facts in by_node.items()], names, reports)
    for report, more in zip(reports, repeated, strict=True):
        report.told -= more  # one line that tells of several requests counts once
    imported.events = [
        replace(event, id=names.key(event.id))
        if isinstance(event, NodeObserved) and isinstance(event.id, str)
        else event
        for event in imported.events
    ]
    return imported


def _facts(line: RaftRsLine) -> list[Fact]:
    facts = []
    me = hexadecimal(line.node)
    try:
        texts = list(in_etcds_words(line))
    except ValueError:
        return []  # a field that should be a number isn't one
    for text in texts:
        found = form_of(text)
        if found is not None and found[0] != "unknown":
            form, node, args = found
            facts.append(Fact(line.source, line.line, line.at_us, line.stamp, node or me, form, args))
    return facts


def _rising(facts: list[Fact]) -> list[Fact]:
    """Several threads write: a stamp may be a little before that of the line above."""
    latest = 0
    for fact in facts:
        fact.at_us = latest = max(latest, fact.at_us)
    return facts
