"""Parse typed times and ranges. A time can have a full date, or only the time of day."""

from __future__ import annotations

import re
from datetime import UTC, datetime, timedelta
from typing import TYPE_CHECKING, Final

from raftlab.core.errors import RaftlabError
from raftlab.core.times import parse_duration
from raftlab.language import sentences, tr, tr_as

if TYPE_CHECKING:
    from raftlab.trace import Timeline

_EPOCH: Final = datetime(1970, 1, 1, tzinfo=UTC)
_DAY_US: Final = 86_400_000_000
_TOO_MANY_DIGITS: Final = 20
"""No trace has so many events. `int` would also refuse a very long number."""
_OF_DAY: Final = re.compile(r"(\d{1,2}):(\d{2})(?::(\d{2})(?:[.,](\d{1,6}))?)?\s*(?:Z|UTC)?", re.IGNORECASE)


def parse_time(text: str, timeline: Timeline) -> int:
    """Parse a typed time, and return it in the timeline's unit.

    Raises:
        RaftlabError: the text isn't a time, or this timeline has no times.
    """
    unit = timeline.header.unit
    if unit == "step":
        raise RaftlabError(tr("these logs show the order of the events, but no times. Use the number of an event"))
    try:
        return typed_time_us(text, timeline)
    except ValueError:
        advice = tr("Write a time such as 12.345s or 250ms")
        if unit == "clock":
            advice = tr(
                "Write a time such as 19:50:36.070 (UTC), 2026-11-23T19:50:36.070Z, or 2.5s (after the first event)"
            )
        start = text if len(repr(text)) <= 60 else f"{text[:10]}…"
        raise RaftlabError(sentences(tr("{text!r} isn't a time.", text=start), advice)) from None


def _is_event_number(text: str) -> bool:
    return text.removeprefix("-").isdecimal() and len(text) < _TOO_MANY_DIGITS


def parse_position(text: str, timeline: Timeline) -> int:
    """Parse an event's number or a time. For a time, return the last event at or before this time."""
    if _is_event_number(text):
        return int(text)
    return timeline.index_at(parse_time(text, timeline))


def asked_range(timeline: Timeline, first: str | None, last: str | None) -> range:
    """Return the numbers of the events from `--from` to `--to`. Raise RaftlabError if the range is empty."""
    start = 0 if first is None else _first_of(first, timeline)
    stop = len(timeline) if last is None else parse_position(last, timeline) + 1
    asked = range(max(0, start), min(stop, len(timeline)))
    if not asked:
        is_swapped = 0 < stop < start < len(timeline)
        advice = tr("`--from` must come before `--to`.") if is_swapped else ""
        raise RaftlabError(sentences(tr("there is no event in this range."), advice, known_events(timeline)))
    return asked


def _first_of(text: str, timeline: Timeline) -> int:
    """Return the event number for `--from`. If `text` is a time, choose the first event at or after that time."""
    if _is_event_number(text):
        return int(text)
    return timeline.index_at(parse_time(text, timeline) - 1) + 1


def known_events(timeline: Timeline) -> str:
    """Return a sentence such as "The events are 0 to 412", for an error message."""
    if not len(timeline):
        return tr("The trace has no events")
    return tr("The events have the numbers 0 to {last}", last=len(timeline) - 1)


def typed_time_us(text: str, timeline: Timeline) -> int:
    """Parse a time for a timeline that has times. Raise ValueError if the text isn't a time."""
    if timeline.header.unit == "us":
        return parse_duration(text)
    try:
        return timeline.time_of(0) + parse_duration(text)
    except ValueError:
        return moment_us(text, timeline)


def moment_us(text: str, timeline: Timeline) -> int:
    """Parse an ISO 8601 date with a zone, or a time of day in UTC. Return the microseconds since 1970.

    Raises:
        ValueError: the text has neither form.
        RaftlabError: the date has no zone, or the trace has this time of day on more than one day.
    """
    found = _OF_DAY.fullmatch(text.strip())
    if found is not None:
        return _on_its_day(text.strip(), _of_day(found), timeline)
    moment = datetime.fromisoformat(text.strip())
    if moment.tzinfo is None:
        raise RaftlabError(tr("{text!r} has no time zone. Add Z for UTC, or an offset such as +01:00", text=text))
    return (moment - _EPOCH) // timedelta(microseconds=1)


def _of_day(found: re.Match[str]) -> int:
    """Return the microseconds since midnight."""
    hour, minute, second = int(found[1]), int(found[2]), int(found[3] or 0)
    if hour > 23 or minute > 59 or second > 59:
        raise ValueError(tr("{found!r} isn't a time of day", found=found[0]))
    return ((hour * 60 + minute) * 60 + second) * 1_000_000 + int((found[4] or "0").ljust(6, "0"))


def _on_its_day(text: str, of_day_us: int, timeline: Timeline) -> int:
    """Add a date to a time of day, and return the microseconds since 1970. Prefer a time that the trace covers."""
    first, last = timeline.time_of(0), timeline.time_of(len(timeline) - 1)
    days = range(first // _DAY_US, last // _DAY_US + 1)
    moments = [day * _DAY_US + of_day_us for day in days]
    if len(moments) == 1:
        return moments[0]
    # Screens show only whole milliseconds. Round `first` down, so that a user can type the time on the screen.
    within = [moment for moment in moments if first - first % 1000 <= moment <= last]
    if len(within) > 1:
        whole = tr_as("list", " or ").join(
            f"{_EPOCH + timedelta(microseconds=it):%Y-%m-%dT}{text.rstrip('Zz')}Z" for it in within[:2]
        )
        raise RaftlabError(
            tr(
                "the time {text} appears on {count} days of this trace. Write the date, too: {whole}",
                text=text,
                count=len(within),
                whole=whole,
            )
        )
    # If the trace doesn't cover this time on any of its days, take the first such time after the trace.
    return within[0] if within else next(moment for moment in [*moments, moments[-1] + _DAY_US] if moment >= first)
