"""Correct the times of a clock that jumps in the middle of a log file, and of single lines with a wrong time.

A jump back is visible in the file. A jump forward looks like a quiet period, so only messages can show it. We undo a
jump only if it is the only one, and if the messages tell us its size. If a long gap can be a jump, we report it.
"""

from __future__ import annotations

from bisect import bisect
from collections.abc import Sequence
from itertools import pairwise
from typing import Final, NamedTuple, Protocol

from msgspec import Struct

from raftlab.importers.clocks import Delay, contradiction_us, find_offsets

JUMP_US: Final = 2_000_000
"""A smaller difference is no jump: threads can log out of order, and some stamps have only whole seconds."""

_MOST_TRIES: Final = 30
_NEAR_US: Final = 10_000_000
_MUCH_LATER_US: Final = 900_000_000
"""One file often ends some minutes after the others, for example because the other nodes crashed."""
_LONG_US: Final = 60_000_000
"""Real log files have many shorter gaps, so we suspect a jump there only if the messages contradict each other."""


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
    `unclear_gaps` has the length of each gap that can be a quiet period or a jump.
    """

    offsets: dict[str, int] = {}
    jumps: dict[str, int] = {}
    times_contradict: bool = False
    unclear_gaps: dict[str, int] = {}


def undo_jumps(logs: Sequence[Log], links: Sequence[Link]) -> Corrections:
    """Correct single wrong times and one jump in `logs`. Then find the offsets between the clocks."""
    guessed = {line for log in logs for line in _replace_outliers(log.lines)}
    links = [it for it in links if it.cause not in guessed and it.effect not in guessed]
    found = Corrections()
    gaps = [(log, place, gap_us) for log in logs for place, gap_us in _gaps(log)]
    backward = [(log, place) for log, place, gap_us in gaps if gap_us < 0]
    wrong_us = contradiction_us(it.delay() for it in links)
    if backward or wrong_us > JUMP_US:
        suspects = backward or [(log, place) for log, place, gap_us in gaps if gap_us > wrong_us - JUMP_US]
        if len(backward) > 1 or len(suspects) > _MOST_TRIES:
            return Corrections(times_contradict=True)
        jumps = [(log, place, jump_us) for log, place in suspects if (jump_us := _jump_us(log, place, links))]
        if len(jumps) != 1:
            return Corrections(times_contradict=True)
        log, place, jump_us = jumps[0]
        found.jumps[log.clock] = jump_us
        for line in log.lines[place:]:
            line.at_us -= jump_us
    found.offsets = find_offsets(it.delay() for it in links)
    for log in logs:
        found.unclear_gaps |= _unclear_gap(log, logs, links, found.offsets)
    return found


def _unclear_gap(log: Log, logs: Sequence[Log], links: Sequence[Link], offsets: dict[str, int]) -> dict[str, int]:
    """Return {clock: length} for the first long gap in `log` that looks like a jump forward, or {}.

    For example, n1's file ends at 10:05. n2's file has no line from 10:04 to 11:04, and ends at 11:05.
    Without the gap, both files would end together. So the result for n2 is {"n2": one hour in microseconds}.
    """
    gaps = [(place, gap_us) for place, gap_us in _gaps(log) if gap_us > _LONG_US]
    if not gaps:
        return {}
    # All times below are on the clock of `log`.
    shift = {it: offsets.get(log.clock, 0) - offsets.get(it, 0) for it in (*offsets, *(each.clock for each in logs))}
    others = sorted(line.at_us + shift[it.clock] for it in logs if it.clock != log.clock for line in it.lines)
    sent = {it.cause for it in links if it.a == log.clock and it.b != log.clock}
    received = [it for it in links if it.b == log.clock and it.a != log.clock]
    # Only a gap after the last sent message is unclear: if the clock had jumped, this message would arrive too early.
    last_sent = max((place for place, line in enumerate(log.lines) if line in sent), default=0)
    places = {line: place for place, line in enumerate(log.lines)}
    for place, gap_us in gaps:
        start_us, end_us = log.lines[place - 1].at_us, log.lines[place].at_us
        others_log_at_end = bisect(others, end_us - _NEAR_US) < bisect(others, end_us + _NEAR_US)
        if not others or place <= last_sent or others_log_at_end:
            continue
        delays = [it.delay().delay_us - shift.get(it.a, 0) for it in received if places.get(it.effect, 0) >= place]
        if delays:  # After a jump, each received message seems to be late by about the length of the gap.
            is_unclear = gap_us / 2 < min(delays) < gap_us + _LONG_US
        else:
            # Without the gap, the file would end together with the others.
            ends_together = abs(log.lines[-1].at_us - gap_us - others[-1]) < _LONG_US
            is_unclear = ends_together and start_us <= others[-1] < end_us - _MUCH_LATER_US
        if is_unclear:
            return {log.clock: gap_us}
    return {}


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
            line.at_us = before.at_us  # This line is too early, as in the times 50, 10, 51.
            outliers.append(line)
        elif place == 1 or lines[place - 2].at_us <= line.at_us + JUMP_US:
            before.at_us = lines[place - 2].at_us if place > 1 else line.at_us  # It is too late, as in 10, 50, 11.
            outliers.append(before)
    return outliers


def _jump_us(log: Log, place: int, links: Sequence[Link]) -> int:
    """Return the size of a jump just before this line. Return 0 if no jump fits, or if its size is unclear."""
    after = set(log.lines[place:])
    others = [it.delay() for it in links if it.cause not in after and it.effect not in after]
    offsets = find_offsets(others)
    # A message from after the jump gives a lower limit for its size. A message to there gives an upper limit.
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
