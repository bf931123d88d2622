"""Shared code for the readers of text logs: the class `Line`, the sorting of lines, and the reasons to skip a line."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

import msgspec
from msgspec import Struct

from raftlab.files import JSON_ERRORS
from raftlab.importers.clock_jumps import Corrections, Link, Log, undo_jumps
from raftlab.importers.imported import FileReport
from raftlab.importers.weave import weave
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator, Sequence

    from raftlab.importers.source import Progress, Source

NOT_RAFT: Final = stored("not about raft")
INCOMPLETE: Final = stored("the end of the line is missing")
NO_TIME: Final = stored("a line without a readable time")
UNKNOWN_FORM: Final = stored("a Raft line in a form that raftlab doesn't know")
NAMES_ONLY: Final = stored("only names a node")
NOTHING_NEW: Final = stored("repeats what other lines say")


class Line(Struct, eq=False):
    """One line of a log. `source` is the index of its file, and `line` is its number in that file.

    `needs` has the lines that must come first. `shows` is a key for what happens in this line, such as an election.
    `awaits` names more lines that must come first, by their `shows`. `clock` is the line's vector clock, if it has one.
    `position` is the position of its last event in the trace.
    """

    stamp: str
    at_us: int
    node: str
    text: str
    source: int = 0
    line: int = 0
    shows: object = None
    awaits: tuple[object, ...] = ()
    needs: tuple[Line, ...] = ()
    clock: dict[str, int] = {}
    position: int | None = None

    def cause(self) -> int | None:
        """Return the position of the latest event that must come before this line, or None."""
        return max((need.position for need in self.needs if need.position is not None), default=None)


def correct_clocks(lines: Sequence[Line]) -> Corrections:
    """If a node's clock is wrong, correct its lines. Return the corrections."""
    shown: dict[object, list[Line]] = {}
    logs: dict[tuple[int, str], list[Line]] = {}
    for line in lines:
        shown.setdefault(line.shows, []).append(line)
        logs.setdefault((line.source, line.node), []).append(line)
    links = [
        _link(cause, line)
        for line in lines
        if line.needs or line.awaits
        for cause in (*line.needs, *(shown[it][0] for it in line.awaits if len(shown.get(it, ())) == 1))
        if cause.stamp and line.stamp
    ]
    corrections = undo_jumps([Log(node, its) for (_, node), its in logs.items()], links)
    if corrections.offsets:
        for line in lines:
            line.at_us -= corrections.offsets.get(line.node, 0)
    return corrections


def _link(cause: Line, effect: Line) -> Link:
    has_fractions = cause.at_us % 1_000_000 and effect.at_us % 1_000_000
    return Link(cause.node, effect.node, cause, effect, 1_000 if has_fractions else 1_000_000)


def in_order[L: Line](lines: Sequence[L]) -> Iterator[L]:
    """Yield the lines in time order, but each cause before its effect. A node's lines in one file keep their order."""
    shown = {line.shows: line for line in reversed(lines)}
    streams: dict[tuple[int, str], list[L]] = {}
    for place, line in enumerate(lines):
        streams.setdefault((line.source, line.node), []).append(line)
        if line.awaits:
            line.needs += tuple(shown[it] for it in line.awaits if it in shown and shown[it].node != line.node)
        line.at_us = line.at_us * len(lines) + place  # Lines with the same time also keep their order.
    order_by_vector_clocks(streams.values())
    for line in weave(list(streams.values())):
        line.at_us //= len(lines)
        yield line


def order_by_vector_clocks(streams: Iterable[Sequence[Line]]) -> None:
    """Use the vector clocks to find the lines of other nodes that come before each line. Add them to its `needs`."""
    by_count = {(it.node, it.clock.get(it.node, 0)): it for stream in streams for it in stream if it.clock}
    if not by_count:
        return
    for stream in streams:
        known: dict[str, int] = {}
        for line in stream:
            news = [(node, count) for node, count in line.clock.items() if count > known.get(node, 0)]
            line.needs += tuple(by_count[it] for it in news if it in by_count and by_count[it].node != line.node)
            known.update(news)


def read_objects[T](
    source: Source, report: FileReport, decode: Callable[[bytes], T], lacks: str, progress: Progress | None
) -> Iterator[tuple[int, T]]:
    """Yield (number, object) for each line that `decode` accepts. Skip other JSON, and report `lacks` as the reason."""
    for count, raw in source.lines(progress):
        report.lines = count
        try:
            found = decode(raw)
        except JSON_ERRORS as error:
            report.skip(lacks if isinstance(error, msgspec.ValidationError) else stored("not JSON"))
        else:
            yield count, found
