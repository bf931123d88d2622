"""Compute the layout of a picture in a terminal. Columns and lines count from 0, starting at the top left corner."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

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
ROOMY: Final = 18
"""With this many lines, a picture has room for a progress bar and a second line of the reason."""
LEAST_MESSAGE_ROOM: Final = 11
MOST_MESSAGE_ROOM: Final = 26
"""These two limit the width of the space in which messages fly."""


class Places(Struct, frozen=True):
    """The layout of one picture for one size of terminal.

    Attributes:
        bottom: This is the last line that a picture can use.
        bar: A majority bar has this width.
        column: An entry has this width, including the gap after it.
        high: If true, a shape also uses the lines above and below its text. Otherwise it is one line high.
        ys: This has the middle line of each row.
        cuts: The partitions are drawn on these lines.
    """

    width: int
    bottom: int
    bar: int
    leader_x: int
    leader_width: int
    follower_x: int
    follower_width: int
    log_x: int
    column: int
    columns: int
    high: bool
    ys: tuple[int, ...]
    cuts: tuple[int, ...]

    @property
    def message_columns(self) -> tuple[int, int]:
        """Return the first and the last column of the space between a leader or candidate and the followers."""
        return self.leader_x + self.leader_width + 1, self.follower_x - 2

    @property
    def edge(self) -> int:
        """Return how many lines a shape uses above its text, and how many below."""
        return 1 if self.high else 0

    def has_row_at(self, y: int) -> bool:
        """Return whether the shapes of a row use the line `y`."""
        return any(abs(y - it) <= self.edge for it in self.ys)


class _Columns(NamedTuple):
    """The width of a majority bar, the number of visible entries, and the width of each entry."""

    bar: int
    entries: int
    width: int


def places(picture: Picture, width: int, height: int, *, flat: bool = False) -> Places:
    """Return the layout of a picture for `width` columns and `height` lines. With `flat`, shapes are 1 line high."""
    is_narrow, gap = width < 84, 1 if width < 100 else 2
    leader_width, follower_width = (7, 6) if is_narrow else (9, 7)
    leader_x = MARGIN + (0 if len(picture.columns) > COLUMNS else BAR + gap)  # Many entries leave no room for bars.
    room = width - MARGIN - (leader_x + leader_width + 1) - (follower_width + gap)
    columns = _columns(picture, room, is_narrow=is_narrow)
    leader_x, room = leader_x - (BAR - columns.bar), room + (BAR - columns.bar)
    follower_x = leader_x + leader_width + 1 + min(MOST_MESSAGE_ROOM, room - columns.entries * columns.width + 1)
    high, ys, cuts = _lines(picture, height, flat=flat)
    return Places(
        width=width,
        bottom=height - (2 if height >= ROOMY else 1),
        bar=columns.bar,
        leader_x=leader_x,
        leader_width=leader_width,
        follower_x=follower_x,
        follower_width=follower_width,
        log_x=follower_x + follower_width + gap,
        column=columns.width,
        columns=columns.entries,
        high=high,
        ys=ys,
        cuts=cuts,
    )


def _columns(picture: Picture, room: int, *, is_narrow: bool) -> _Columns:
    """Share `room` between the messages and the entries. A shorter bar can add to this room."""
    wanted, bar = max(1, len(picture.columns)), BAR
    shows_only_terms = wanted > COLUMNS
    least = 4 if shows_only_terms else 7 if is_narrow else 8  # An entry needs at least this width.
    if picture.longest > 5 and not shows_only_terms:  # We show fewer entries, so that long commands stay readable.
        least = max(least, min(picture.longest + 4, (room - LEAST_MESSAGE_ROOM) // (2 if is_narrow else 3)))
    if not (shows_only_terms or picture.only_ends) and room - LEAST_MESSAGE_ROOM < wanted * least:
        # If all entries fit with tight boxes and a shorter bar, we show them all.
        # If not, a shorter bar can still make room for two whole commands.
        tries = [(wanted, _tight_column(picture))]
        tries += [(2, picture.longest + 1)] if picture.longest >= least else []
        shortest = max(LEAST_BAR, 5 * len(picture.rows) + 1, *(cells(it.label) for it in picture.bars))
        for count, tight in tries:
            lacking = max(0, count * tight + LEAST_MESSAGE_ROOM - room)
            if not lacking or BAR - lacking >= shortest:
                bar, room = BAR - lacking, room + lacking
                least = (room - LEAST_MESSAGE_ROOM) // count
                break
    fewest = 2 if room >= 3 * least else 1  # We need at least two entries to show where logs begin to differ.
    count = min(wanted, max(fewest, (room - LEAST_MESSAGE_ROOM) // least))
    width = max(least, min(11, (room - 20) // count))
    if picture.only_ends:
        # One column says where each log ends. It gets wider only for very long numbers, so the nodes rarely move.
        ends = (" " * 13, *(row.last for row in picture.rows if row.last))
        width = 1 + max(cells(tr("last {last}", last=it)) for it in ends)
    return _Columns(bar, count, width)


def _lines(picture: Picture, height: int, *, flat: bool) -> tuple[bool, tuple[int, ...], tuple[int, ...]]:
    """Return the values of `Places.high`, `Places.ys` and `Places.cuts`."""
    count = max(1, len(picture.rows))
    first, last = (6, height - 5) if height >= ROOMY else (4, height - 3)  # The middles of the rows are in this range.
    if height < 13 and not (picture.bars or picture.cuts):  # Only these need the line below the last row.
        last += 1
    free, steps = last - first, max(1, count - 1)
    # `pitch` is the distance between two rows, and `cut_room` is what a partition adds to it.
    pitch = (free - 2) // steps  # We keep 2 lines for a partition, if the rows can then still be high.
    if pitch < 3:
        pitch = free // steps
    pitch = min(pitch, 7 if count < 4 else 5)
    high = pitch >= 3 and not flat and free + 1 >= 3 * steps + len(picture.cuts)  # Each partition needs its own line.
    if not high:
        first -= 1
        free = last + 1 - first
        pitch = max(1, min(3, free // steps))
    spare = free - pitch * steps
    wanted_room = min(max(0, 6 - pitch), spare + 1) if high else 1 if pitch < 3 else 0
    least_room = 1 if pitch == 1 else 0  # Rows that touch leave no line for a partition.
    cut_room = min(wanted_room, max(least_room, (spare + 1) // max(1, len(picture.cuts))))
    y = first + max(0, spare - wanted_room) // 2
    ys, cuts = list[int](), list[int]()
    for place in range(len(picture.rows)):
        if place in picture.cuts:
            y += cut_room
            cuts.append((ys[-1] + y) // 2)
        ys.append(y)
        y += pitch
    return high, tuple(ys), tuple(cuts)


def fewest_lines(picture: Picture) -> int:
    """Return the lowest height for a still picture. Each node and each partition gets only one line."""
    return 4 + len(picture.rows) + len(picture.cuts) + 3 * max(0, len(picture.bars) - 1)


def _tight_column(picture: Picture) -> int:
    """Return the smallest width in which each entry shows its term and its whole text, with the gap after it."""
    texts = (len(str(it.term)) + cells(it.command or it.text) for row in picture.rows for it in row.log)
    return 2 + max(4, 1 + picture.longest, *texts)
