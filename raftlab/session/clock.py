"""Format times for narrow columns, in the timeline's unit."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Final

from raftlab.core.times import format_clock, format_us, has_date
from raftlab.language import tr

_EPOCH: Final = datetime(1970, 1, 1, tzinfo=UTC)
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
