"""Convert the time stamps in log files to microseconds since 1970."""

from __future__ import annotations

import re
from datetime import datetime
from functools import lru_cache
from typing import Final

_ISO: Final = re.compile(
    r"(\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d):([0-5]\d)(?:[.,](\d{1,6})\d{0,3})?(?:Z| ?([+-]\d\d:?\d\d))?", re.ASCII
)
_SECONDS: Final = re.compile(r"(\d{9,11})(?:\.(\d{1,9})\d*)?", re.ASCII)

MONTHS: Final = ("Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec")
STAMP: Final = re.compile(
    rf"(?:\d{{4}}[-/]\d\d[-/]\d\d[T ]|(?:{'|'.join(MONTHS)}) [ \d]\d |\b)"
    r"\d\d:\d\d:\d\d(?:[.,]\d{1,9})?(?:Z| ?[+-]\d\d:?\d\d)?",
    re.ASCII,
)
"""Finds each time in a line that `micros_without_date` can read."""


_FIRST_S: Final = -62_135_596_800
LAST_S: Final = 253_402_300_799
"""The last second of the year 9999, counted from 1970."""


def micros(stamp: object) -> int | None:
    """Return the microseconds since 1970 for an ISO 8601 time or a number of seconds, else None.

    The date can have slashes. A time without a zone counts as UTC.
    """
    if isinstance(stamp, str):
        found = _ISO.fullmatch(stamp)
        if found is None:
            return _of_seconds(stamp)
        minute, seconds, fraction, zone = found.groups("")
        minute_us = _minute_us(minute, zone)
        return None if minute_us is None else minute_us + int(seconds + fraction.ljust(6, "0"))
    if isinstance(stamp, (int, float)) and not isinstance(stamp, bool) and _FIRST_S <= stamp <= LAST_S:
        return round(stamp * 1_000_000)
    return None


def micros_without_date(stamp: str) -> int | None:
    """Return the same as `micros`, but use 2000 for a missing year, and 1 January for a missing day."""
    if stamp[3:4] == " " and stamp[:3] in MONTHS:
        return micros(f"2000-{MONTHS.index(stamp[:3]) + 1:02}-{stamp[4:6].strip():0>2}T{stamp[7:]}")
    return micros(f"2000-01-01T{stamp}" if stamp[2:3] == ":" else stamp)


def _of_seconds(text: str) -> int | None:
    found = _SECONDS.fullmatch(text)
    return None if found is None else int(found[1]) * 1_000_000 + int((found[2] or "")[:6].ljust(6, "0"))


@lru_cache(maxsize=1024)
def _minute_us(minute: str, zone: str) -> int | None:
    try:
        return int(datetime.fromisoformat(minute.replace("/", "-") + (zone or "Z")).timestamp()) * 1_000_000
    except ValueError:
        return None
