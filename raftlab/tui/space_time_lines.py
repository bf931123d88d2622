"""Compute arrows as braille dots. Each goes straight from the sender's row to the receiver's row."""

from __future__ import annotations

from bisect import bisect_right
from functools import lru_cache
from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.view.space_time.arrows import Fate

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from raftlab.view.space_time.arrows import Arrow
    from raftlab.view.space_time.window import Row

_BRAILLE: Final = (0x01, 0x02, 0x04, 0x40), (0x08, 0x10, 0x20, 0x80)
"""The bits of a braille cell's dots: left column from the top, right column from the top."""
_LOST_AT: Final = (0.62, 0.5, 0.75, 0.38, 0.87, 0.25)
"""The parts of its way where a lost arrow can end. It takes the first where ✕ covers no words."""


class Way(Struct, frozen=True):
    """A stretch of line from (column, row) to (column, row), whether it is broken, and signs at (column, row).

    Row 0 is the window's first row. Rows outside it are negative, or after the last.
    """

    start: tuple[int, int]
    end: tuple[int, int]
    broken: bool
    signs: tuple[tuple[int, int, str], ...]

    def cells(self) -> Iterable[tuple[int, int, int]]:
        """Column, row and braille dots of each cell that the line passes through."""
        (x, y), (to_x, to_y) = self.start, self.end
        for across, down, dots in _dots(to_x - x, to_y - y):
            yield x + across, y + down, (dots & 0b01010101 or dots) if self.broken else dots


def arrow_way(arrow: Arrow, places: Places, columns: Mapping[str, int]) -> Way | None:
    """How to draw an arrow; None where one of its lanes, or both of its rows, aren't there."""
    source, target = columns.get(arrow.source), columns.get(arrow.target)
    if source is None or target is None or source == target:
        return None
    sent = None if arrow.sent is None else places.row_of(arrow.sent)
    step = 1 if target > source else -1
    left, reached = source + step, target - step
    head = "▸" if step > 0 else "◂"
    if arrow.fate is Fate.LOST and arrow.ends is not None:
        ends = places.row_near(arrow.ends)
        ends = ends if sent is None else max(ends, sent + 1)
        at = _free(left, reached, places.written.get(ends, range(0)))
        return Way((left, ends - 1 if sent is None else sent), (at, ends), False, ((at, ends, "✕"),))
    if arrow.fate is Fate.UNSENT and arrow.ends is not None:  # a short broken line that comes to the lane
        ends, stub = places.row_of(arrow.ends), _stub(target, source)
        signs = (reached - step * stub, ends, "?"), (reached, ends, head)
        return Way((reached - step * (stub - 1), ends), (reached, ends), True, signs)
    if sent is None:
        return None
    if arrow.fate is Fate.UNSEEN:  # a short broken line that leaves the lane
        stub = _stub(source, target)
        return Way((left, sent), (left + step * (stub - 1), sent), True, ((left + step * stub, sent, "?"),))
    # An arrow that arrives after the window leaves at the bottom.
    ends = places.beyond if arrow.ends is None else places.row_of(arrow.ends)
    before_head = reached - step
    far = before_head if step * (before_head - left) >= 0 else left
    return Way((left, sent), (far, ends), False, ((reached, ends, head),))


class Places:
    """The row of each position. `written` has the columns that a row's mark and words use."""

    def __init__(self, rows: Sequence[Row]) -> None:
        self._firsts = [row.moment.first for row in rows]
        self.beyond = len(rows) + 1
        self.written: dict[int, range] = {}

    def row_near(self, position: int) -> int:
        """Return the row of an event's moment, or else of the last moment before it."""
        return bisect_right(self._firsts, position) - 1

    def row_of(self, position: int) -> int:
        """Return the row of an event, or -2 (not visible) if it is before the window."""
        return -2 if position < self._firsts[0] else self.row_near(position)


def _stub(lane: int, other: int) -> int:
    """Return the length of a dashed line from its known lane. On the right, words need the room."""
    return 1 if other > lane else max(2, min(6, (lane - other) // 3))


def _free(left: int, reached: int, taken: range) -> int:
    """Where on its way an arrow may end."""
    places = [round(left + (reached - left) * part) for part in _LOST_AT]
    return next((at for at in places if at not in taken), places[0])


@lru_cache(maxsize=4096)
def _dots(across: int, down: int) -> tuple[tuple[int, int, int], ...]:
    """Return the dots between the centres of two cells. Most pictures repeat the same lines."""
    found: dict[tuple[int, int], int] = {}
    steps = max(1, 2 * abs(across), 4 * abs(down))
    for step in range(steps + 1):
        x, y = round(0.6 + 2 * across * step / steps), round(2 + 4 * down * step / steps)
        cell = (x // 2, y // 4)
        found[cell] = found.get(cell, 0) | _BRAILLE[x % 2][y % 4]
    return tuple((x, y, dots) for (x, y), dots in found.items())
