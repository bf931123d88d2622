"""Join the rotated files of one node (n1.log.2.gz, n1.log.1, n1.log), in the order of their times.

Files that overlap in time stay apart: they can come from two processes with one id.
But if files of one log overlap and share no lines, the clock has jumped back. We join them in the order of their names.
If n1.log.1 names no node, it belongs to the same node as n1.log.
"""

from __future__ import annotations

import re
from itertools import combinations, pairwise
from math import inf
from pathlib import Path
from typing import TYPE_CHECKING, Final

from raftlab.importers.clock_jumps import JUMP_US
from raftlab.importers.etcd.second_process import OVERLAP_US, note_second_process, second_start
from raftlab.importers.text_log import NOTHING_NEW
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from raftlab.importers.fact import Fact, Stream
    from raftlab.importers.imported import FileReport

NO_OWNER: Final = stored("a line that doesn't show which node wrote it")

_ROTATION: Final = re.compile(r"(?<=\.log)[.-]\d+(?=\.|$)|[.-]\d{4}-?\d\d-?\d\d(?:[T_-][\d.:-]*\d)?|\.(?:gz|zst)$")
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
                continue  # The node's first file keeps a place in `joined` for all its files.
        joined.append(stream)
    for parts in by_node.values():
        if len(parts) > 1:
            logs: dict[Path, list[Stream]] = {}
            for part in _without_copies(parts, reports):
                logs.setdefault(unrotated(_path(part, reports)), []).append(part)
            place = joined.index(parts[0])
            apart = _join_by_time([it for log in logs.values() for it in _join_across_jumps(log, reports)])
            joined[place : place + 1] = apart
            for first, second in combinations(apart, 2):
                if start := second_start(first, second):
                    note_second_process(first, second, start, reports)
    return joined


def _without_copies(parts: list[Stream], reports: Sequence[FileReport]) -> list[Stream]:
    """Leave out each file that only repeats the beginning of another file, such as n1.log.gz beside n1.log."""
    originals: list[Stream] = []
    for part in sorted(parts, key=lambda it: -len(it.facts)):
        if any(all(map(_is_same, part.facts, it.facts)) for it in originals):
            reports[part.facts[0].source].skip(NOTHING_NEW, len(part.facts))
        else:
            originals.append(part)
    return sorted(originals, key=lambda it: it.facts[0].source)


def _is_same(one: Fact, other: Fact) -> bool:
    return (one.at_us, one.form, one.args) == (other.at_us, other.form, other.args)


def _owned(streams: Sequence[Stream], reports: Sequence[FileReport]) -> Iterable[Stream]:
    """Yield the streams. Find the node of each stream that names none, or else skip this stream."""
    owners: dict[Path, set[str]] = {}
    for stream in streams:
        if stream.facts and stream.node:
            owners.setdefault(unrotated(_path(stream, reports)), set()).add(stream.node)
    for stream in streams:
        if stream.clock == "" and stream.facts:
            log = unrotated(_path(stream, reports))
            found = owners.get(log, set())
            if any(it.node and it.facts and it.facts[0].source == stream.facts[0].source for it in streams):
                found = {_own_name(stream)}  # The other nodes in the same file are other programs.
            if not found and _is_worth_keeping(stream, knows_a_node=bool(owners)):
                found = owners[log] = {_own_name(stream)}
            if len(found) != 1:
                reports[stream.facts[0].source].skip(NO_OWNER, len(stream.facts))
                continue
            stream.give_to(*found)
        yield stream


def _is_worth_keeping(stream: Stream, *, knows_a_node: bool) -> bool:
    """Return whether a stream without a node has warnings or errors that the user must see."""
    notes = [fact.text for fact in stream.facts if fact.form in ("note", "fatal")]
    # A panic alone is no reason to keep one more file: Go only repeats it on standard error, without a time.
    only_panics = all(note.startswith("panic: ") for note in notes)
    return not only_panics if knows_a_node else bool(notes)


def _own_name(stream: Stream) -> str:
    """Return the node's name from the last start in the stream, or else a name such as "unnamed-2"."""
    return next(reversed(stream.started_names()), "") or f"unnamed-{stream.facts[0].source + 1}"


def _path(stream: Stream, reports: Sequence[FileReport]) -> Path:
    return Path(reports[stream.facts[0].source].file)


def unrotated(path: Path) -> Path:
    """Return the path that a log file had before its rotation, such as n1.log for n1.log.2.gz."""
    return path.with_name(_ROTATION.sub("", path.name) or path.name)


def name_order(path: Path) -> tuple[float, bool]:
    """Return a key for the usual order of a log's files: high numbers or early dates come first, and n1.log last."""
    digits = re.sub(r"\D", "", "".join(_ROTATION.findall(path.name)))
    if not digits:
        return inf, path == unrotated(path)
    is_date = len(digits) >= len("20240131")
    return (int(digits) if is_date else -int(digits)), False


def _join_across_jumps(files: list[Stream], reports: Sequence[FileReport]) -> list[Stream]:
    """Return the files of one log as one stream if the clock jumps back between them. Otherwise return `files`."""
    order = sorted(files, key=lambda it: name_order(_path(it, reports)))
    if _jumps(order):  # Some tools number the files in the other direction. In a tie, keep the usual direction.
        rotated = [it for it in order if name_order(_path(it, reports))[0] != inf]
        current = order[len(rotated) :]
        order = min(rotated, rotated[::-1], key=lambda it: _misfit(it, current)) + current
    jumps = _jumps(order)
    if not jumps or any(_share_a_line(*it) for it in jumps):
        return files
    for part in order[1:]:
        _append(order[0], part)
    return order[:1]


def _jumps(order: list[Stream]) -> list[tuple[Stream, Stream]]:
    """Return each pair of neighbours in which the second file begins before the first file ends."""
    return [(a, b) for a, b in pairwise(order) if b.facts[0].at_us < a.facts[-1].at_us - OVERLAP_US]


def _misfit(rotated: list[Stream], current: list[Stream]) -> tuple[int, int]:
    """Return how often the term falls with this order of the rotated files, and the gap before n1.log."""
    terms = [int(it.new_term) for part in rotated + current for it in part.facts if it.form.startswith("became_")]
    gap_us = abs(current[0].facts[0].at_us - rotated[-1].facts[-1].at_us) if rotated and current else 0
    return sum(later < term for term, later in pairwise(terms)), gap_us


def _share_a_line(first: Stream, second: Stream) -> bool:
    lines = {(it.at_us, it.args) for it in first.facts}
    return any((it.at_us, it.args) in lines for it in second.facts)


def _join_by_time(parts: list[Stream]) -> list[Stream]:
    """Append each part to the first stream that has ended before it. Parts that overlap stay apart."""
    whole: list[Stream] = []
    for part in sorted(parts, key=lambda it: (it.facts[0].at_us, it.facts[-1].at_us)):
        for before in whole:
            slack_us = max(OVERLAP_US, before.resolution_us, part.resolution_us)
            if part.facts[0].at_us >= before.facts[-1].at_us - slack_us and not second_start(before, part):
                _append(before, part)
                break
        else:
            whole.append(part)
    return whole


def _append(before: Stream, part: Stream) -> None:
    """Add `part` to `before`. Correct a small overlap, but keep a jump, so that `clocks` can undo or report it."""
    latest_us = before.facts[-1].at_us
    for fact in part.facts:
        if not latest_us - JUMP_US <= fact.at_us < latest_us:
            break
        fact.at_us = latest_us
    before.facts.extend(part.facts)
    before.line_times_us.extend(part.line_times_us)
    before.end_us = part.end_us
    before.resolution_us = max(before.resolution_us, part.resolution_us)
