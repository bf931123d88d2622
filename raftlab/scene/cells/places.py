"""Compute the layout of a picture in a terminal. Columns and lines count from 0, starting at the top left corner.

From left to right, a picture has the majority bars, the leader, room for messages, the followers, and their entries.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

from msgspec import Struct

from raftlab.core.widths import cells
from raftlab.language import tr
from raftlab.scene.picture import COLUMNS

if TYPE_CHECKING:
    from raftlab.scene.picture import Picture

MARGIN: Final = 2
LEAST_WIDTH: Final = 60
"""A narrower picture has no room for entries and messages."""
HALF_WIDTH: Final = 40
_HALF_LOG_X: Final = 19
"""In half of the width, the nodes and the margins need this many columns."""
BAR: Final = 28
"""A majority bar normally has this width, even with 9 voters. So "more than half" always looks about the same."""
LEAST_BAR: Final = 19
ROOMY: Final = 18
"""With this many lines, a picture has room for a progress bar and a second line of the reason."""
LEAST_MESSAGE_ROOM: Final = 11
MOST_MESSAGE_ROOM: Final = 26
"""These two limit the width of the space in which messages fly."""
_GOOD_MESSAGE_ROOM: Final = 20
_WIDE_ENTRY: Final = 11
"""If the messages have `_GOOD_MESSAGE_ROOM`, the entries get the other columns, until they have this width."""
_NAMED_TERM: Final = 7
"""An entry of this width has room for "term 1" or "t1 x=1". People misread a bare number."""
_HIGH_SHAPE: Final = 3
"""A high shape has this many lines."""


class Places(Struct, frozen=True):
    """The layout of one picture for one size of terminal.

    Attributes:
        bottom: This is the last line that a picture can use.
        bar: A majority bar has this width.
        entry_width: An entry has this width, including the gap after it.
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
    entry_width: int
    entry_count: int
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


class _Spacing(NamedTuple):
    """The line of the first row, the distance between two rows, and the extra lines for a partition.

    The rows with the numbers in `crowns` get an extra line above them.
    """

    first_y: int
    distance: int
    cut_lines: int
    crowns: tuple[int, ...] = ()


def places(picture: Picture, width: int, height: int, *, flat: bool = False) -> Places:
    """Return the layout of a picture for `width` columns and `height` lines. With `flat`, shapes are 1 line high."""
    is_narrow, gap = width < 84, 1 if width < 100 else 2
    leader_width, follower_width = (7, 6) if is_narrow else (9, 7)
    leader_x = MARGIN + (0 if len(picture.columns) > COLUMNS else BAR + gap)  # Many entries leave no room for bars.
    room = width - MARGIN - (leader_x + leader_width + 1) - (follower_width + gap)
    high_spacing = None if flat else _high_spacing(picture, height)
    from_bar, entry_count, entry_width = _share_room(picture, room, is_narrow=is_narrow, is_flat=not high_spacing)
    leader_x -= from_bar
    message_room = min(MOST_MESSAGE_ROOM, room + from_bar - entry_count * entry_width + 1)
    if width < LEAST_WIDTH and fits_half_width(picture, width):
        bar = LEAST_BAR if picture.bars and _has_room_for_bars(picture) else 0
        from_bar, message_room = BAR - bar, 1
        high_spacing = None  # Two clusters side by side must have the same shapes.
        leader_x, entry_width = MARGIN + (bar + gap if bar else 0), _half_entry_width(picture)
        entry_count = max(1, len({it.index for row in picture.rows for it in row.log}))
    follower_x = leader_x + leader_width + 1 + message_room
    ys, cuts = _row_and_cut_lines(picture, high_spacing or _flat_spacing(picture, height))
    return Places(
        width=width,
        bottom=height - (2 if height >= ROOMY else 1),
        bar=BAR - from_bar,
        leader_x=leader_x,
        leader_width=leader_width,
        follower_x=follower_x,
        follower_width=follower_width,
        log_x=follower_x + follower_width + gap,
        entry_width=entry_width,
        entry_count=entry_count,
        high=high_spacing is not None,
        ys=ys,
        cuts=cuts,
    )


def fits_half_width(picture: Picture, width: int) -> bool:
    """Return whether a still picture fits into `width` columns, if it leaves no room for messages."""
    if picture.client or picture.broken or any(row.snapshot or row.last for row in picture.rows):
        return False
    entries = len({it.index for row in picture.rows for it in row.log})
    label = max((cells(row.group) for row in picture.rows), default=0) if entries else 0
    return width >= HALF_WIDTH and _HALF_LOG_X + entries * _half_entry_width(picture) + label <= width


def _half_entry_width(picture: Picture) -> int:
    return max(5, picture.longest + 2) + (0 if picture.without_terms else 4)


def _has_room_for_bars(picture: Picture) -> bool:
    """Return whether a picture of half the width shows its bars. The logs matter more."""
    return not any(row.log for row in picture.rows) and all(len(it.voters) <= 3 for it in picture.bars)


def fewest_lines(picture: Picture) -> int:
    """Return the lowest height for a still picture. Each node and each partition gets only one line."""
    return 4 + len(picture.rows) + len(picture.cuts) + 3 * max(0, len(picture.bars) - 1)


def _share_room(picture: Picture, room: int, *, is_narrow: bool, is_flat: bool) -> tuple[int, int, int]:
    """Share `room` columns between the messages and the entries.

    Return how many more columns we take from the majority bar, how many entries we show, and the width of each entry.
    """
    all_entries, for_entries = max(1, len(picture.columns)), room - LEAST_MESSAGE_ROOM
    from_bar, least_width = 0, _usual_entry_width(picture, for_entries, is_narrow=is_narrow)
    shows_commands = all_entries <= COLUMNS and not picture.only_ends
    if shows_commands and all_entries * least_width > for_entries:
        from_bar, least_width = _squeeze(picture, for_entries, least_width, is_flat=is_flat)
        room, for_entries = room + from_bar, for_entries + from_bar
    least_count = 2 if room >= 3 * least_width else 1  # We need two entries to show where logs begin to differ.
    count = min(all_entries, max(least_count, for_entries // least_width))
    if picture.only_ends:
        return from_bar, count, _log_end_width(picture)
    return from_bar, count, max(least_width, min(_WIDE_ENTRY, (room - _GOOD_MESSAGE_ROOM) // count))


def _usual_entry_width(picture: Picture, for_entries: int, *, is_narrow: bool) -> int:
    """Return the width that an entry normally needs. All entries together have `for_entries` columns."""
    if len(picture.columns) > COLUMNS:
        return 4  # So many entries show only their terms.
    width, least_count = (7, 2) if is_narrow else (8, 3)
    if picture.is_recording:
        if picture.marked.compared:
            return width  # Both last entries must be visible, and their commands don't matter.
        width = max(width, _recorded_width(picture))
    if picture.longest <= 5:
        return width
    # We show fewer entries, so that long commands stay readable.
    return max(width, min(picture.longest + 4, for_entries // least_count))


def _recorded_width(picture: Picture) -> int:
    """Return the width for an entry such as "t62 x=67", with its gap. Only 5 cells of a command count."""
    entries = (it for row in picture.rows for it in row.log)
    return max((3 + len(str(it.term)) + min(5, cells(it.text)) for it in entries), default=0)


def _squeeze(picture: Picture, for_entries: int, usual_width: int, *, is_flat: bool) -> tuple[int, int]:
    """Use the first plan that fits. Return the columns that it takes from the bar, and the width of an entry."""
    if picture.has_rows_only and (missing := len(picture.columns) * usual_width - for_entries) <= BAR:
        return missing, usual_width
    if picture.is_recording:  # Narrower entries would have no room for both the term and the command.
        return BAR if picture.has_rows_only else 0, usual_width
    texts = (len(str(it.term)) + cells(it.whole_label) for row in picture.rows for it in row.log)
    tight_width = 2 + max(4, 1 + picture.longest, *texts)  # This is just enough for the term and the whole text.
    plans = [(max(1, len(picture.columns)), tight_width)]  # The best plans show all entries.
    if picture.names_terms and tight_width < _NAMED_TERM:
        plans.insert(0, (plans[0][0], _NAMED_TERM))
        if is_flat and picture.columns[:1] > (1,):  # The log's start is hidden anyway. "t2 x=1" matters more.
            plans.insert(1, (plans[0][0] - 1, _NAMED_TERM))
    if picture.longest >= usual_width:
        effects = (it.effects[-1] for row in picture.rows for it in row.log if it.effects)
        widest = max([picture.longest, *map(cells, effects)])
        # The next plans show two whole commands, if possible with a space on each side.
        plans += [(2, widest + 3), (2, widest + 1), (2, picture.longest + 1)]
    slot_width = 5 if picture.names_terms else 4  # The first lessons hide terms. There, a whole log matters more.
    least_bar = max(LEAST_BAR, slot_width * len(picture.rows) + 1, *(cells(it.label) for it in picture.bars))
    for count, width in plans:
        from_bar = max(0, count * width - for_entries)
        if from_bar <= max(0, BAR - least_bar):
            return from_bar, (for_entries + from_bar) // count
    return 0, usual_width


def _log_end_width(picture: Picture) -> int:
    """Return the width of the text that says where a log ends. Only very long numbers change it, and move the nodes."""
    ends = (" " * 13, *(row.last for row in picture.rows if row.last))
    return 1 + max(cells(tr("last {last}", last=it)) for it in ends)


def roomiest_height(picture: Picture) -> int:
    """Return how many lines the picture can use. More lines would only add empty space."""
    return 5 * max(4, len(picture.rows)) + 10


def _row_range(picture: Picture, height: int) -> tuple[int, int]:
    """Return the first and the last line on which a high row can have its middle."""
    if height >= ROOMY:
        return 6, height - 5
    keeps_line_below = height >= 13 or picture.bars or picture.cuts
    return 4, height - (3 if keeps_line_below else 2)


def _high_spacing(picture: Picture, height: int) -> _Spacing | None:
    """Return the spacing for high shapes, or None if they don't fit."""
    top, bottom = _row_range(picture, height)
    lines, gaps, cuts = bottom - top, max(1, len(picture.rows) - 1), max(1, len(picture.cuts))
    if lines + 1 < _HIGH_SHAPE * gaps + cuts:  # Each partition needs its own line.
        return None
    most_distance = 7 if len(picture.rows) < 4 else 5
    distance = (lines - 2) // gaps  # We keep 2 lines for a partition, if the rows can then still be high.
    distance = min(most_distance, distance if distance >= _HIGH_SHAPE else lines // gaps)
    spare = lines - distance * gaps
    for_cut = min(max(0, 6 - distance), spare + 1)  # The rows beside a partition look best 6 lines apart.
    return _Spacing(top + max(0, spare - for_cut) // 2, distance, min(for_cut, (spare + 1) // cuts))


def _flat_spacing(picture: Picture, height: int) -> _Spacing:
    """Return the spacing for shapes that are one line high."""
    top, bottom = _row_range(picture, height)
    top, bottom, gaps = top - 1, bottom + 1, max(1, len(picture.rows) - 1)  # A flat shape has no upper or lower edge.
    distance = max(1, min(3, (bottom - top) // gaps))
    spare = bottom - top - distance * gaps
    for_cut = 1 if distance < 3 else 0
    crowns: tuple[int, ...] = ()
    if distance == 1:
        free = spare + 1 - int(picture.rows[-1].role != "follower")  # A bar has its label below it.
        if any(picture.rows[it].role != "follower" for it in picture.cuts) and free >= 2 * len(picture.cuts):
            for_cut = 2  # The second line is for the crown of the node below the partition.
        # Without its own line, a crown seems to belong to the row above.
        wanted = tuple(at for at, row in enumerate(picture.rows) if row.has_crown and at not in (0, *picture.cuts))
        crowns = wanted if len(wanted) <= min(spare, free) - for_cut * len(picture.cuts) else ()
    # If the rows touch, a partition always gets its own line. Otherwise it can use the line between two rows.
    adds_line = distance == 1 or spare + 1 >= len(picture.cuts)
    return _Spacing(top + max(0, spare - for_cut - len(crowns)) // 2, distance, for_cut if adds_line else 0, crowns)


def _row_and_cut_lines(picture: Picture, spacing: _Spacing) -> tuple[tuple[int, ...], tuple[int, ...]]:
    """Return the values of `Places.ys` and `Places.cuts`."""
    y, ys, cuts = spacing.first_y, list[int](), list[int]()
    for place in range(len(picture.rows)):
        if place in picture.cuts:
            y += spacing.cut_lines
            cuts.append((ys[-1] + y) // 2)
        y += place in spacing.crowns
        ys.append(y)
        y += spacing.distance
    return tuple(ys), tuple(cuts)
