"""Format times for narrow columns, in the timeline's unit. Parse times that a user types."""

from __future__ import annotations

import re
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from typing import TYPE_CHECKING, Final

from raftlab.core.errors import RaftlabError
from raftlab.core.times import format_clock, format_us, has_date
from raftlab.language import sentences, tr
from raftlab.session.time_of_day import typed_time_us

if TYPE_CHECKING:
    from raftlab.trace import Timeline

_EPOCH: Final = datetime(1970, 1, 1, tzinfo=UTC)
_LINE: Final = re.compile(r"(?i)(?:line|第|(.*[^\d:]|.*\.[a-z].*):) *(\d{1,12}) *行?")
STEPS_US: Final = (
    *(unit * count for unit in (1, 1_000) for count in (1, 2, 5, 10, 20, 50, 100, 200, 500)),
    *(1_000_000 * count for count in (1, 2, 5, 10, 20, 30)),
    *(60_000_000 * count for count in (1, 2, 5, 10, 20, 30, 60, 120, 240, 720, 1440, 14400)),
)
"""These are the possible distances between two labels on a time axis."""


def short_time(time_us: int, unit: str) -> str:
    """Format a time in a short form: "12.430 s", "19:50:36.070" or "step 412"."""
    if unit == "clock":
        return format_clock(time_us)
    if unit == "step":
        return tr("step {number}", number=time_us)
    seconds, rest = divmod(time_us, 1_000_000)
    return f"{seconds}.{rest // 1000:03d} s"


def full_time(time_us: int, unit: str) -> str:
    """Format a time with all its digits. A time from a real clock also gets its date."""
    if unit == "clock":
        form = "%Y-%m-%d %H:%M:%S.%f UTC" if has_date(time_us) else "%H:%M:%S.%f"
        return (_EPOCH + timedelta(microseconds=time_us)).strftime(form)
    return tr("step {number}", number=time_us) if unit == "step" else format_us(time_us)


def parse_place(text: str, timeline: Timeline) -> int:
    """Parse an event's number, a time or a line of a recording. Return the position of the last event up to there.

    Raises:
        RaftlabError: the text is neither a number nor a time, the time is ambiguous, or the trace has no times.
    """
    with suppress(ValueError):
        return max(-1, min(int(text), len(timeline) - 1))
    if timeline.header.is_own_raft and (found := _LINE.fullmatch(text.strip())):
        return _position_of_line(found[1] or "", int(found[2]), timeline)
    unit = timeline.header.unit
    if unit == "step":
        raise RaftlabError(tr("These logs have no times. Type the number of an event."))
    if (position := position_at(text, timeline)) is not None:
        return position
    advice = tr("Type the number of an event, or a time such as 2.5s or 250ms.")
    if unit == "clock":
        advice = tr("Type the number of an event, or a time such as 19:50:36.070 or 2.5s (after the start).")
    raise RaftlabError(sentences(tr("{text!r} is neither an event nor a time.", text=text), advice))


def _position_of_line(file: str, line: int, timeline: Timeline) -> int:
    """Return the position of the last event up to a line. `file` can be "" if the recording has only one file."""
    origins = {at: it for at in range(len(timeline)) if (it := timeline.origin(at))}
    files = {it.file for it in origins.values()}
    named = [it for it in files if not file or f"/{it}".endswith(f"/{file}") or it == file]
    if len(named) != 1:
        raise RaftlabError(
            tr("Type a file and a line, such as `{file}:{line}`.", file=min(files, default=""), line=line)
        )
    return max((at for at, it in origins.items() if it.file == named[0] and it.line <= line), default=-1)


def position_at(text: str, timeline: Timeline) -> int | None:
    """Return the position of the last event up to a typed time, or None if `text` is not a valid time here."""
    if timeline.header.unit != "step":
        with suppress(ValueError):
            return timeline.index_at(typed_time_us(text, timeline))
    return None


def row_time(time_us: int, unit: str) -> str:
    """Format a time for a narrow column: "12.430" (seconds), "19:50:36.070" (a time of day) or "412" (a step)."""
    return f"{time_us}" if unit == "step" else short_time(time_us, unit).removesuffix(" s")


def scale_time(time_us: int, unit: str, step_us: int) -> str:
    """Format a label for a time axis, such as "35 s" or "19:50:35". The labels are `step_us` apart."""
    if unit == "step":
        return tr("step {number}", number=time_us)
    if unit == "clock":
        return format_clock(time_us)[: 8 if step_us >= 1_000_000 else None]
    if step_us < 1_000_000:
        return f"{time_us // 1000} ms"
    return f"{time_us // 1_000_000} s" if step_us < 60_000_000 else tr("{minutes} min", minutes=time_us // 60_000_000)


def round_times(start_us: int, end_us: int, least_us: int, unit: str) -> range:
    """Return the times for the labels of a time axis. These times are round numbers, at least `least_us` apart."""
    least_us = max(least_us, 1 if unit == "step" else 1000)  # A time axis shows only whole milliseconds.
    step = next((it for it in STEPS_US if it >= least_us), least_us)
    first_us = (start_us + step - 1) // step * step
    return range(first_us, end_us + 1, step)
