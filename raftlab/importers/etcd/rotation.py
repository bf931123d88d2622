"""Join the rotated files of one node (n1.log.2.gz, n1.log.1, n1.log), in the order of their times.

Files that overlap in time stay apart: they can come from two processes with one id.
But n1.log always follows n1.log.1, even if the clock jumped back between them.
If n1.log.1 names no node, it belongs to the same node as n1.log.
"""

from __future__ import annotations

import re
from itertools import combinations
from pathlib import Path
from typing import TYPE_CHECKING, Final

from raftlab.importers.clock_jumps import JUMP_US
from raftlab.importers.fact import Fact, Stream
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from raftlab.importers.imported import FileReport

_SLACK_US: Final = 10_000
"""We allow two rotated files to overlap by this much, because threads can write their lines out of order."""

_START_US: Final = 1_000_000
"""The first lines of one start can be this far apart."""

_STARTS: Final = ("process_started", "settings", "new_raft")
_RUNS: Final = ("new_raft", "leader_learned", "became_leader")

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
            joined[place : place + 1] = apart = _join(_join_across_a_jump(parts, reports))
            for first, second in combinations(apart, 2):
                if start := _second_start(first, second):
                    _note_second_process(first, second, start, reports[start.source])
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


def _join_across_a_jump(parts: list[Stream], reports: Sequence[FileReport]) -> list[Stream]:
    """Append n1.log to its rotated files if it seems to begin before their end. Keep the times, so the jump shows.

    This could be better, because it misses a jump between two rotated files. Tools number them in both directions.
    """
    for current in parts:
        name = str(Path(reports[current.facts[0].source].file))
        rotated = [it for it in parts if _log_of(it, reports) == name != str(Path(reports[it.facts[0].source].file))]
        if len(rotated) != len(parts) - 1:
            continue
        first, last = current.facts[0], max(rotated, key=lambda it: it.facts[-1].at_us)
        lines = {(it.at_us, it.args) for it in current.facts}
        is_copy = any((it.at_us, it.args) in lines for part in rotated for it in part.facts)
        if first.at_us < last.facts[-1].at_us - JUMP_US and not is_copy and not _second_start(last, current):
            rotated = _join(rotated)
            last = max(rotated, key=lambda it: it.facts[-1].at_us)
            last.facts.extend(current.facts)
            last.end_us, last.resolution_us = current.end_us, max(last.resolution_us, current.resolution_us)
            return rotated
    return parts


def _join(parts: list[Stream]) -> list[Stream]:
    whole: list[Stream] = []
    for part in sorted(parts, key=lambda it: (it.facts[0].at_us, it.facts[-1].at_us)):
        for before in whole:
            slack_us = max(_SLACK_US, before.resolution_us, part.resolution_us)
            if part.facts[0].at_us >= before.facts[-1].at_us - slack_us and not _second_start(before, part):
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
    before.end_us = part.end_us
    before.resolution_us = max(before.resolution_us, part.resolution_us)


def _second_start(first: Stream, second: Stream) -> Fact | None:
    """Return the start of Raft in `second`, if the process of `first` runs before and after this start."""
    start = next((it for it in second.facts if it.form == "new_raft"), None)
    if not start or first.end_us <= start.at_us + max(_SLACK_US, first.resolution_us, second.resolution_us):
        return None
    # If the process runs at another node's address, its own warning about the id explains more.
    if any(it.form == "note" and "ID mismatch" in it.args[0] for it in second.facts):  # not for people
        return None
    states = [it for it in first.facts if it.at_us <= start.at_us and (it.form in _RUNS or _is_an_end(it))]
    later = next((it for it in first.facts if it.at_us > start.at_us), None)
    if later and any((it.at_us, it.args) == (later.at_us, later.args) for it in second.facts):
        return None  # Both files have the lines of one process.
    until_us = (later.at_us if later else first.end_us) + _START_US
    restarts = any(it.form in _STARTS and start.at_us - _START_US <= it.at_us <= until_us for it in first.facts)
    return start if states and states[-1].form in _RUNS and not restarts else None


def _is_an_end(fact: Fact) -> bool:
    is_signal = fact.form == "note" and fact.args[0].startswith("received signal")  # not for people
    return is_signal or fact.form in ("fatal", "process_ended")


def _note_second_process(first: Stream, second: Stream, start: Fact, report: FileReport) -> None:
    """Add a note about the second process. If this process ends first, its other lines don't describe the node."""
    text = "a second process starts with the same ID"  # not for people
    note = Fact(start.source, start.line, start.at_us, start.stamp, start.node, "note", (text,))
    end = next((it for it in reversed(second.facts) if _is_an_end(it) or it.form == "new_raft"), start)
    if not _is_an_end(end) or end.at_us >= first.end_us:
        second.facts.insert(second.facts.index(start) + 1, note)
        return
    if error := next((it for it in second.facts if it.form == "fatal"), None):
        note.args = (f"{text}, and stops (error: {error.args[0]})",)  # not for people
    report.skip(stored("from a second process with the same ID"), len(second.facts) - 1)
    second.facts = [note]
