"""Parse and format times.

raftlab's own times are integer microseconds since the start. People type such times as `12.345s`, `250ms`, `40us` or a
bare integer (microseconds). Times from real systems are microseconds since the Unix epoch. People type these times in
ISO 8601, with a time zone.
"""

from __future__ import annotations

import re

from raftlab.language import tr

_UNITS = {"us": 1, "µs": 1, "ms": 1_000, "s": 1_000_000, "m": 60_000_000, "h": 3_600_000_000}
# These units are "us" with the Greek letter mu (see `typed`), and "ms" and "s" in Chinese.
_UNITS |= {"\u03bcs": 1, "\u6beb\u79d2": 1_000, "\u79d2": 1_000_000}
_DURATION = re.compile(r"\s*(\d{1,99}(?:\.\d{1,99})?)\s*(" + "|".join(_UNITS) + r")?\s*")
_LOGGED_UNITS_NS = {"h": 3600 * 10**9, "m": 60 * 10**9, "s": 10**9, "ms": 10**6, "µs": 1000, "ns": 1}


def parse_duration(text: str) -> int:
    """Return the microseconds in `12.345s`, `250ms`, `40us`, `2m` or a bare integer.

    Raises:
        ValueError: The text is not a time. The message says what to write.
    """
    found = _DURATION.fullmatch(text)
    if found is None or (found[2] is None and "." in found[1]):
        raise ValueError(tr("{text!r} isn't a time. Write a time such as 12.345s or 250ms", text=text))
    whole, _, part = found[1].partition(".")
    unit = _UNITS[found[2] or "us"]
    fraction = int(part) * unit // 10 ** len(part) if part else 0
    return int(whole) * unit + fraction


def logged_duration(text: str, unit: str = "µs") -> int | None:
    """Return a duration from a log file, such as "1m2.5s", as a number of `unit`. Return None if the text has none."""
    parts = re.findall(r"(\d{1,12}(?:\.\d+)?)(h|ms|m|µs|ns|s)", text)
    total_ns = sum(float(number) * _LOGGED_UNITS_NS[name] for number, name in parts)
    return round(total_ns / _LOGGED_UNITS_NS[unit]) if parts else None


def format_us(time_us: int) -> str:
    """Format a time in seconds with three or six decimal places, such as "12.430 s"."""
    seconds, rest = divmod(time_us, 1_000_000)
    digits = f"{rest:06d}"
    return f"{seconds}.{digits[:3] if digits.endswith('000') else digits} s"


def format_span(span_us: int) -> str:
    """Format a duration with a suitable unit, such as "40 us", "71 ms" or "1.3 s"."""
    if span_us and span_us < 1_000:
        return f"{span_us} us"  # not translated
    if span_us < 1_000_000:
        return f"{round(span_us / 1000)} ms"
    return f"{span_us / 1_000_000:.1f} s"


def has_date(time_us: int) -> bool:
    """Return whether a clock's time includes a date. A time in the year 1970 comes from a simulated clock."""
    return time_us >= 365 * 86_400_000_000


def format_clock(time_us: int) -> str:
    """Return the time of day in UTC, such as 19:50:36.070."""
    seconds, rest = divmod(time_us, 1_000_000)
    return f"{seconds // 3600 % 24:02d}:{seconds // 60 % 60:02d}:{seconds % 60:02d}.{rest // 1000:03d}"
