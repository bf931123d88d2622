"""Correct the times of a clock that jumps in the middle of a log file, and of single lines with a wrong time.

A jump back is visible in the file. A jump forward looks like a quiet period, so only messages can show it. We undo a
jump only if it is the only one, and if the messages tell us its size.
"""

from __future__ import annotations

from itertools import pairwise
from typing import TYPE_CHECKING, Final, NamedTuple, Protocol

from msgspec import Struct

from raftlab.importers.clocks import Delay, contradiction_us, find_offsets

if TYPE_CHECKING:
    from collections.abc import Sequence

JUMP_US: Final = 2_000_000
"""A smaller difference is no jump: threads can log out of order, and some stamps have only whole seconds."""

_MOST_TRIES: Final = 30


class Timed(Protocol):
    """A line or a fact with a time."""

    at_us: int


class Log(NamedTuple):
    """The lines of one clock, in the order in which the node wrote them."""

    clock: str
    lines: Sequence[Timed]


class Link(NamedTuple):
    """A line of the clock `a` that must come before a line of the clock `b`."""

    a: str
    b: str
    cause: Timed
    effect: Timed
    resolution_us: int

    def delay(self) -> Delay:
        """Return the time that seems to pass between the two lines."""
        return Delay(self.a, self.b, self.effect.at_us - self.cause.at_us, self.resolution_us)


class Corrections(Struct):
    """Says by how many microseconds each wrong clock was ahead (`offsets`) or jumped forward (`jumps`).

    `times_contradict` means that the times still contradict each other. The caller must subtract the offsets.
    """

    offsets: dict[str, int] = {}
    jumps: dict[str, int] = {}
    times_contradict: bool = False


def undo_jumps(logs: Sequence[Log], links: Sequence[Link]) -> Corrections:
    """Correct single wrong times and one jump in `logs`. Then find the offsets between the clocks."""
    guessed = {line for log in logs for line in _replace_outliers(log.lines)}
    links = [it for it in links if it.cause not in guessed and it.effect not in guessed]
    found = Corrections()
    places = [(log, place) for log in logs for place, gap_us in _gaps(log) if gap_us < -JUMP_US]
    wrong_us = contradiction_us(it.delay() for it in links)
    if places or wrong_us > JUMP_US:
        most_tries = 1 if places else _MOST_TRIES
        places = places or [(log, place) for log in logs for place, gap_us in _gaps(log) if gap_us > wrong_us - JUMP_US]
        tried = places if len(places) <= most_tries else []
        jumps = [(log, place, jump_us) for log, place in tried if (jump_us := _jump_us(log, place, links))]
        found.times_contradict = len(jumps) != 1
        for log, place, jump_us in () if found.times_contradict else jumps:
            found.jumps[log.clock] = jump_us
            for line in log.lines[place:]:
                line.at_us -= jump_us
    found.offsets = find_offsets(it.delay() for it in links)
    return found


def _gaps(log: Log) -> list[tuple[int, int]]:
    """Return (place, microseconds since the line before) for each line after a noticeable gap, forward or back."""
    gaps = enumerate((line.at_us - before.at_us for before, line in pairwise(log.lines)), 1)
    return [(place, gap_us) for place, gap_us in gaps if abs(gap_us) > JUMP_US]


def _replace_outliers(lines: Sequence[Timed]) -> list[Timed]:
    """Return the single lines whose times don't fit between their neighbours. Give each one a neighbour's time."""
    outliers = []
    for place in range(1, len(lines)):
        before, line = lines[place - 1], lines[place]
        if line.at_us >= before.at_us - JUMP_US:
            continue
        if place + 1 == len(lines) or lines[place + 1].at_us >= before.at_us - JUMP_US:
            line.at_us = before.at_us
            outliers.append(line)
        elif place == 1 or lines[place - 2].at_us <= line.at_us + JUMP_US:
            before.at_us = lines[place - 2].at_us if place > 1 else line.at_us
            outliers.append(before)
    return outliers


def _jump_us(log: Log, place: int, links: Sequence[Link]) -> int:
    """Return the size of a jump just before this line. Return 0 if no jump fits, or if its size is unclear."""
    after = set(log.lines[place:])
    others = [it.delay() for it in links if it.cause not in after and it.effect not in after]
    offsets = find_offsets(others)
    least, most = [], [log.lines[place].at_us - log.lines[place - 1].at_us]
    for link in links:
        delay_us = link.delay().delay_us + offsets.get(link.a, 0) - offsets.get(link.b, 0)
        if link.cause in after and link.effect not in after:
            least.append(-delay_us)
        elif link.effect in after and link.cause not in after:
            most.append(delay_us)
    if not least or abs(min(most) - max(least)) > JUMP_US or contradiction_us(others) > JUMP_US:
        return 0
    return (min(most) + max(least)) // 2
