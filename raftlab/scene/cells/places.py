"""Compute the layout of a picture in a terminal. Columns and lines count from 0, starting at the top left corner."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.core.widths import cells
from raftlab.language import tr
from raftlab.scene.picture import COLUMNS

if TYPE_CHECKING:
    from raftlab.scene.picture import Picture

MARGIN: Final = 2
BAR: Final = 28
"""A majority bar normally has this width, even with 9 voters. So "more than half" always looks about the same."""
LEAST_BAR: Final = 19
LEAST_FAN: Final = 11
MOST_FAN: Final = 26
"""`LEAST_FAN` and `MOST_FAN` limit the width of the space in which messages fly."""


class Places(Struct, frozen=True):
    """The layout for one size of terminal, one number of nodes and one number of entries.

    Attributes:
        bar: A majority bar has this width.
        column: An entry has this width, including the gap after it.
        high: If true, shapes are 2 lines high. Otherwise they are 1 line high.
        ys: This has the middle line of each row.
        cuts: The partitions are drawn on these lines.
    """

    width: int
    height: int
    bar: int
    forward_x: int
    forward_width: int
    line_x: int
    line_width: int
    log_x: int
    column: int
    columns: int
    high: bool
    ys: tuple[int, ...]
    cuts: tuple[int, ...]
    foot: int

    @property
    def fan(self) -> tuple[int, int]:
        """Return the first and the last column of the space between a leader or candidate and the followers."""
        return self.forward_x + self.forward_width + 1, self.line_x - 2

    @property
    def bottom(self) -> int:
        """Return the last line that a picture can use."""
        return self.foot - 1 if self.foot else self.height - 1


def places(picture: Picture, width: int, height: int, *, flat: bool = False) -> Places:
    """Return the layout of a picture for `width` columns and `height` lines. With `flat`, shapes are 1 line high."""
    narrow, gap = width < 84, 1 if width < 100 else 2
    wanted = max(1, len(picture.columns))
    many = wanted > COLUMNS  # If true, the entries show only their terms, and there are no bars.
    forward_x, forward_width, line_width = MARGIN + (0 if many else BAR + gap), 7 if narrow else 9, 6 if narrow else 7
    room = width - MARGIN - (forward_x + forward_width + 1) - (line_width + gap)
    least = 4 if many else 7 if narrow else 8
    if picture.longest > 5 and not many:  # We show fewer entries, so that long commands stay readable.
        least = max(least, min(picture.longest + 4, (room - LEAST_FAN) // (2 if narrow else 3)))
    bar = BAR
    if not many and not picture.only_ends and room - LEAST_FAN < wanted * least:
        # If all entries fit with tight boxes and a shorter bar, we show them all.
        # If not, a shorter bar can still make room for two whole commands.
        tries = [(wanted, _tight_column(picture))]
        tries += [(2, picture.longest + 1)] if picture.longest >= least else []
        shortest = max(LEAST_BAR, 5 * len(picture.rows) + 1, *(cells(it.label) for it in picture.bars))
        for count, tight in tries:
            lacking = max(0, count * tight + LEAST_FAN - room)
            if not lacking or BAR - lacking >= shortest:
                bar, forward_x, room = BAR - lacking, forward_x - lacking, room + lacking
                least = (room - LEAST_FAN) // count
                break
    fewest = 2 if room >= 3 * least else 1  # We need at least two entries to show where logs begin to differ.
    columns = min(wanted, max(fewest, (room - LEAST_FAN) // least))
    column = max(least, min(11, (room - 20) // columns))
    if picture.only_ends:
        # One column says where each log ends. It gets wider only for very long numbers, so the nodes rarely move.
        column = 1 + max(
            cells(tr("last {last}", last=it)) for it in (" " * 13, *(row.last or "" for row in picture.rows))
        )
    line_x = forward_x + forward_width + 1 + min(MOST_FAN, room - columns * column + 1)

    count, roomy = max(1, len(picture.rows)), height >= 18
    foot = height - 1 if roomy else 0
    first, last = (6, height - 5) if roomy else (4, height - 3)
    last += height < 13 and not (picture.bars or picture.cuts)  # Only these need the line below the last row.
    free, steps = last - first, max(1, count - 1)
    pitch = (free - 2) // steps if (free - 2) // steps >= 3 else free // steps
    pitch = min(pitch, 7 if count < 4 else 5)
    high = pitch >= 3 and not flat and free + 1 >= 3 * steps + len(picture.cuts)  # Each partition needs its own line.
    if not high:
        first -= 1
        free = last + 1 - first
        pitch = max(1, min(3, free // steps))
    spare = free - pitch * steps
    cut = min(max(0, 6 - pitch), spare + 1) if high else int(pitch < 3)
    y = first + max(0, spare - cut) // 2
    cut = min(cut, max(int(pitch == 1), (spare + 1) // max(1, len(picture.cuts))))
    ys: list[int] = []
    cuts: list[int] = []
    for place in range(len(picture.rows)):
        if place in picture.cuts:
            y += cut
            cuts.append((ys[-1] + y) // 2)
        ys.append(y)
        y += pitch
    return Places(
        width, height, bar, forward_x, forward_width, line_x, line_width, line_x + line_width + gap, column, columns,
        high, tuple(ys), tuple(cuts), foot,
    )  # fmt: skip


def fewest_lines(picture: Picture) -> int:
    """Return the lowest height for a still picture. Each node and each partition gets only one line."""
    return 4 + len(picture.rows) + len(picture.cuts) + 3 * max(0, len(picture.bars) - 1)


def _tight_column(picture: Picture) -> int:
    """Return the smallest width in which each entry shows its term and its whole text, with the gap after it."""
    texts = (len(str(it.term)) + cells(it.command or it.text) for row in picture.rows for it in row.log)
    return 2 + max(4, 1 + picture.longest, *texts)
