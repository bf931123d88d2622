"""Describe corrected clocks. Readers must know that the times in raftlab differ from those in the log files."""

from __future__ import annotations

import re
from datetime import UTC, datetime, timedelta
from typing import TYPE_CHECKING

from raftlab.language import tr

if TYPE_CHECKING:
    from raftlab.trace import Timeline, TraceHeader

_UNITS = ((86_400_000_000, "d"), (3_600_000_000, "h"), (60_000_000, "min"), (1_000_000, "s"), (1_000, "ms"))
_SAMPLES = 20
_HAS_YEAR = re.compile(r"\d{4}[-/]|\d{9}")
_HAS_ZONE = re.compile(r"(Z|[+-]\d\d:?\d\d|^\d{9}[\d.]*)$")


def date_and_zone(timeline: Timeline) -> str:
    """Return the date of the events and the time zone. Without a year, leave out the date."""
    last = len(timeline) - 1
    origins = (timeline.origin(last * it // _SAMPLES) for it in range(_SAMPLES + 1))
    stamps = [it.stamp for it in origins if it and it.stamp] if timeline.header.has_real_times else []
    if not stamps:
        return ""
    start = datetime(1970, 1, 1, tzinfo=UTC)
    zone = tr("times in UTC") if all(map(_HAS_ZONE.search, stamps)) else tr("time zone unknown")
    if not all(map(_HAS_YEAR.match, stamps)):
        return zone
    first, end = ((start + timedelta(microseconds=max(0, it))).date() for it in (timeline.time_of(0), timeline.end_us))
    date = first if first == end else tr("{first} to {last}", first=first, last=end)
    return f"{date} · {zone}"


def clock_sentences(header: TraceHeader) -> list[str]:
    """Return a sentence for each corrected clock, and a warning if the times are still unreliable."""
    found = []
    for node, offset in header.clocks.items():
        if offset > 0:
            sentence = tr("{node}'s clock is {time} ahead of the other clocks. raftlab corrects the times of {node}.")
        else:
            sentence = tr("{node}'s clock is {time} behind the other clocks. raftlab corrects the times of {node}.")
        found.append(sentence.format(node=node, time=_offset(offset)))
    for node, jump_us in header.clock_jumps.items():
        if jump_us > 0:
            sentence = tr("{node}'s clock jumps forward by about {time}. raftlab corrects the times after the jump.")
        else:
            sentence = tr("{node}'s clock jumps back by about {time}. raftlab corrects the times after the jump.")
        found.append(sentence.format(node=node, time=span(round(abs(jump_us), -6))))
    for node, gap_us in header.unclear_gaps.items():
        sentence = tr(
            "{node}'s log file has a gap of about {time}. "
            "raftlab can't tell whether {node} logged nothing in this time, or whether its clock jumped."
        )
        found.append(sentence.format(node=node, time=span(round(gap_us, -6))))
    if header.times_contradict:
        found.append(
            tr(
                "The times in these files contradict each other, perhaps because a clock jumped. "
                "So raftlab can't tell how long anything took. The order of the events could also be wrong."
            )
        )
    return found


def clock_note(header: TraceHeader) -> str:
    """Return the same facts as `clock_sentences` in a few words, for a title, or "" if all clocks agree."""
    if header.has_unreliable_times:
        return tr("times can be wrong")
    wrong = *header.clocks.items(), *header.clock_jumps.items()
    ahead, behind = tr("{node} was {time} ahead"), tr("{node} was {time} behind")
    texts = ((ahead if offset > 0 else behind).format(node=node, time=_offset(offset)) for node, offset in wrong)
    return tr("corrected clocks: {offsets}", offsets=", ".join(texts)) if wrong else ""


def _offset(offset_us: int) -> str:
    """Return the size of a clock's offset. It is an estimate, so 7 h 59 min 59 s becomes "8 h"."""
    minutes = abs(offset_us) / 60_000_000
    return span(round(minutes) * 60_000_000 if minutes > 59.5 else abs(offset_us))


def span(time_us: int) -> str:
    """Return a length of time in its largest units: "1 h 2 min", "3.2 s", "40 ms"."""
    for place, (size, unit) in enumerate(_UNITS):
        if time_us >= size:
            if unit in ("s", "ms"):
                return f"{time_us / size:.3g} {unit}".replace("1e+03", "1000")  # Rounding can turn 999.9 into 1e+03.
            smaller, name = _UNITS[place + 1]
            rest = time_us % size // smaller
            return f"{time_us // size} {unit} {rest} {name}" if rest else f"{time_us // size} {unit}"
    return f"{time_us} µs"
