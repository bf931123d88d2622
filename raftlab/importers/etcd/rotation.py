"""Join the rotated files of one node (n1.log.2.gz, n1.log.1, n1.log), in the order of their times.

Files that overlap in time stay apart. If n1.log.1 names no node, it belongs to the same node as n1.log.
"""

from __future__ import annotations

import re
from pathlib import Path
from typing import TYPE_CHECKING, Final

from raftlab.importers.fact import Stream
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from raftlab.importers.imported import FileReport

_SLACK_US: Final = 10_000
"""We allow two rotated files to overlap by this much, because threads can write their lines out of order."""

NO_OWNER: Final = stored("a line that doesn't show which node wrote it")

_CUT: Final = re.compile(r"(?<=\.log)[.-]\d+(?=\.|$)|[.-]\d{4}-?\d\d-?\d\d(?:[T_-][\d.:-]*\d)?|\.(?:gz|zst)$")
"""Matches what rotation adds to a file name: a number, a date with an optional time, or `.gz` or `.zst`."""


def join_rotated(streams: Sequence[Stream], reports: Sequence[FileReport]) -> list[Stream]:
    """Return the streams, with the rotated files of each node joined into one stream.

    If we can't find the node of a file, we keep the file only if it has warnings or errors.
    """
    joined: list[Stream] = []
    by_node: dict[str, list[Stream]] = {}
    for stream in _owned(streams, reports):
        if stream.clock is not None and stream.clock == stream.node and stream.facts:
            by_node.setdefault(stream.node, []).append(stream)
            if len(by_node[stream.node]) > 1:
                continue
        joined.append(stream)
    for parts in by_node.values():
        if len(parts) > 1:
            place = joined.index(parts[0])
            joined[place : place + 1] = _join(parts)
    return joined


def _owned(streams: Sequence[Stream], reports: Sequence[FileReport]) -> Iterable[Stream]:
    owners: dict[str, set[str]] = {}
    for stream in streams:
        if stream.facts and stream.node:
            owners.setdefault(_log_of(stream, reports), set()).add(stream.node)
    for stream in streams:
        if stream.clock == "" and stream.facts:
            found = owners.get(_log_of(stream, reports), set())
            notes = [fact.args[0] for fact in stream.facts if fact.form in ("note", "fatal")]
            # A panic alone is no reason to keep the file: Go only repeats it on standard error, without a time.
            if not found and any(not (owners and note.startswith("panic: ")) for note in notes):
                named = (fact.args[0] for fact in reversed(stream.facts) if fact.form == "process_started")
                found = owners[_log_of(stream, reports)] = {next(named, "") or f"unnamed-{stream.facts[0].source + 1}"}
            if len(found) != 1:
                reports[stream.facts[0].source].skip(NO_OWNER, len(stream.facts))
                continue
            stream.clock = stream.node = next(iter(found))
            for fact in stream.facts:
                fact.node = stream.node
        yield stream


def _log_of(stream: Stream, reports: Sequence[FileReport]) -> str:
    return str(unrotated(Path(reports[stream.facts[0].source].file)))


def unrotated(path: Path) -> Path:
    """Return the path that a log file had before its rotation, such as n1.log for n1.log.2.gz."""
    return path.with_name(_CUT.sub("", path.name) or path.name)


def _join(parts: list[Stream]) -> list[Stream]:
    whole: list[Stream] = []
    for part in sorted(parts, key=lambda it: (it.facts[0].at_us, it.facts[-1].at_us)):
        for before in whole:
            slack_us = max(_SLACK_US, before.resolution_us, part.resolution_us)
            if part.facts[0].at_us >= before.facts[-1].at_us - slack_us:
                _append(before, part)
                break
        else:
            whole.append(part)
    return whole


def _append(before: Stream, part: Stream) -> None:
    latest_us = before.facts[-1].at_us
    for fact in part.facts:
        if fact.at_us >= latest_us:
            break
        fact.at_us = latest_us
    before.facts.extend(part.facts)
    before.resolution_us = max(before.resolution_us, part.resolution_us)
