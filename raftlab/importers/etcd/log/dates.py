"""Find the year for time stamps such as `Dec 14 09:14:49`."""

from __future__ import annotations

import re
from calendar import timegm
from datetime import UTC, datetime
from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.importers.stamps import MONTHS

if TYPE_CHECKING:
    from collections.abc import Sequence

_STAMP: Final = re.compile(r"([A-Z][a-z]{2}) ([ \d]\d) (?:(\d{4}) )?(\d\d):(\d\d):(\d\d)(?:\.(\d{1,9}))?", re.ASCII)
_DAY_US: Final = 86_400_000_000
_HALF_A_YEAR_US: Final = 183 * _DAY_US


class Yearless(NamedTuple):
    """A syslog time stamp. `year` is None unless the stamp has a year."""

    year: int | None
    month: int
    day: int
    seconds: int
    micros: int

    @classmethod
    def read(cls, stamp: str) -> Yearless | None:
        """Read `Dec 14 09:14:49.123`. Return None for other stamps."""
        found = _STAMP.fullmatch(stamp)
        if found is None or found[1] not in MONTHS or not 1 <= int(found[2]) <= 31:
            return None
        seconds = int(found[4]) * 3600 + int(found[5]) * 60 + int(found[6])
        micros = int((found[7] or "")[:6].ljust(6, "0"))
        return cls(int(found[3]) if found[3] else None, MONTHS.index(found[1]) + 1, int(found[2]), seconds, micros)

    def in_year(self, year: int) -> int:
        """Return this stamp's time in `year`, in microseconds since 1970. An invalid 29 February becomes 1 March."""
        midnight_s = timegm((year, self.month, 1, 0, 0, 0)) + (self.day - 1) * 86_400
        return (midnight_s + self.seconds) * 1_000_000 + self.micros


def times_us(
    stamps: Sequence[tuple[int, Yearless]], dated_us: Sequence[tuple[int, int]], modified_us: int
) -> list[int]:
    """Return the time of each stamp in microseconds since 1970. Guess the years that are missing.

    Each item of `stamps` and `dated_us` is a line number and a time. The nearest line in `dated_us` gives the year. If
    that list is empty, the file's modification time gives the year. If the stamps jump back by more than half a year, a
    new year has begun.
    """
    if not stamps:
        return []
    offsets = _year_offsets([stamp for _, stamp in stamps])
    if dated_us:
        first_year = _nearest_year(*stamps[0], dated_us)
    else:
        _, last = stamps[-1]
        last_year = _year(modified_us)
        if last.in_year(last_year) > modified_us + _DAY_US:  # No line is newer than its file, except for time zones.
            last_year -= 1
        first_year = last_year - offsets[-1]
    return [
        stamp.in_year(stamp.year if stamp.year is not None else first_year + offset)
        for (_, stamp), offset in zip(stamps, offsets, strict=True)
    ]


def _year_offsets(stamps: Sequence[Yearless]) -> list[int]:
    """Return each stamp's year, counted from the year of the first stamp."""
    offsets = []
    offset, before_us = 0, stamps[0].in_year(2000)
    for stamp in stamps:
        at_us = stamp.in_year(2000)
        if before_us - at_us > _HALF_A_YEAR_US:
            offset += 1
        elif at_us - before_us > _HALF_A_YEAR_US:
            offset -= 1
        offsets.append(offset)
        before_us = at_us
    return offsets


def _nearest_year(line: int, stamp: Yearless, dated_us: Sequence[tuple[int, int]]) -> int:
    """Return the year in which a stamp is nearest to the time of the nearest line with a full date."""
    anchor_us = min(dated_us, key=lambda dated: abs(dated[0] - line))[1]
    year = _year(anchor_us)
    return min((year - 1, year, year + 1), key=lambda each: abs(stamp.in_year(each) - anchor_us))


def _year(at_us: int) -> int:
    return datetime.fromtimestamp(at_us / 1_000_000, UTC).year
