"""Computes the braille dots for the arrows of messages. An arrow goes straight from the sender to the receiver."""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache
from typing import Final

from msgspec import Struct

from raftlab.view.space_time.arrows import Arrow, Fate
from raftlab.view.space_time.window import Row

_BRAILLE: Final = (0x01, 0x02, 0x04, 0x40), (0x08, 0x10, 0x20, 0x80)
"""The bit for each dot of a braille character, as `_BRAILLE[column][row]`."""
_EVERY_OTHER_DOT: Final = 0b01010101
_LOST_AT: Final = (0.62, 0.5, 0.75, 0.38, 0.87, 0.25)
"""Where the arrow of a lost message can end, as fractions of its length. The first free place is chosen."""


class Way(Struct, frozen=True):
    """A straight line from `start` to `end`, both given as (column, row).

    Each item of `symbols` is (column, row, symbol). Row 0 is the first row of the layout. A line can begin or end
    outside the layout.
    """

    start: tuple[int, int]
    end: tuple[int, int]
    is_dashed: bool
    symbols: tuple[tuple[int, int, str], ...]

    def cells(self) -> Iterable[tuple[int, int, int]]:
        """Yield the column, the row and the braille dots of each cell that the line crosses."""
        (x, y), (to_x, to_y) = self.start, self.end
        for across, down, dots in _dots(to_x - x, to_y - y):
            yield x + across, y + down, (dots & _EVERY_OTHER_DOT or dots) if self.is_dashed else dots


def arrow_way(arrow: Arrow, places: Places, columns: Mapping[str, int]) -> Way | None:
    """Return the line for a message. Return None if it can't be drawn, for example because a node is not shown."""
    source, target = columns.get(arrow.source), columns.get(arrow.target)
    if source is None or target is None or source == target:
        return None
    sent = None if arrow.sent is None else places.row_of(arrow.sent)
    step = 1 if target > source else -1
    begin, reached = source + step, target - step  # The line stays between the two lanes.
    head = "▸" if step > 0 else "◂"
    if arrow.fate is Fate.LOST and arrow.ends is not None:
        ends = places.row_near(arrow.ends)
        ends = ends if sent is None else max(ends, sent + 1)
        at = _free(begin, reached, places.written.get(ends, range(0)))
        return Way((begin, ends - 1 if sent is None else sent), (at, ends), False, ((at, ends, "✕"),))
    if arrow.fate is Fate.UNSENT and arrow.ends is not None:  # A short dashed line ends at the receiver.
        ends, stub = places.row_of(arrow.ends), _stub(target, source)
        symbols = (reached - step * stub, ends, "?"), (reached, ends, head)
        return Way((reached - step * (stub - 1), ends), (reached, ends), True, symbols)
    if sent is None:
        return None
    if arrow.fate is Fate.UNSEEN:  # A short dashed line starts at the sender.
        stub = _stub(source, target)
        return Way((begin, sent), (begin + step * (stub - 1), sent), True, ((begin + step * stub, sent, "?"),))
    # If the message arrives after the last row, its arrow leaves the diagram at the bottom.
    ends = places.beyond if arrow.ends is None else places.row_of(arrow.ends)
    before_head = reached - step
    far = before_head if step * (before_head - begin) >= 0 else begin
    return Way((begin, sent), (far, ends), False, ((reached, ends, head),))


class Places:
    """Finds the row of an event. `written` maps a row to the columns that its symbol and labels use."""

    def __init__(self, rows: Sequence[Row]) -> None:
        self._firsts = [row.moment.first for row in rows]
        self.beyond = len(rows) + 1
        self.written: dict[int, range] = {}

    def row_near(self, position: int) -> int:
        """Return the row that has the event. If the event is hidden, return the last row before it."""
        return bisect_right(self._firsts, position) - 1

    def row_of(self, position: int) -> int:
        """Return the row of an event. If the event comes before the first row, return -2, which is never visible."""
        return -2 if position < self._firsts[0] else self.row_near(position)


def _stub(lane: int, other: int) -> int:
    """Return the length of the dashed line for a message with one unknown end.

    `lane` is the column of the known end. A line to the right is short, because the labels need that room.
    """
    return 1 if other > lane else max(2, min(6, (lane - other) // 3))


def _free(begin: int, reached: int, taken: range) -> int:
    """Return the column where the arrow of a lost message ends. Avoid the columns in `taken` if possible."""
    places = [round(begin + (reached - begin) * part) for part in _LOST_AT]
    return next((at for at in places if at not in taken), places[0])


@lru_cache(maxsize=4096)
def _dots(across: int, down: int) -> tuple[tuple[int, int, int], ...]:
    """Return (column, row, dots) for each cell on a line that goes `across` columns and `down` rows."""
    found: dict[tuple[int, int], int] = {}
    # A cell has 2 dots across and 4 dots down. The line begins in the middle of its first cell.
    steps = max(1, 2 * abs(across), 4 * abs(down))
    for step in range(steps + 1):
        x, y = round(0.6 + 2 * across * step / steps), round(2 + 4 * down * step / steps)
        cell = (x // 2, y // 4)
        found[cell] = found.get(cell, 0) | _BRAILLE[x % 2][y % 4]
    return tuple((x, y, dots) for (x, y), dots in found.items())
