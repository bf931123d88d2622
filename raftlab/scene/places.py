"""Compute the layout of a picture. All lengths use a scale on which a full picture is 1080 units high."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core import widths

if TYPE_CHECKING:
    from raftlab.scene.picture import Picture

HEIGHT: Final = 1080
WIDTH: Final = 1920
MARGIN: Final = 72
TEXT_WIDTH: Final = WIDTH - 2 * MARGIN
GAP: Final = 64
"""A partition adds this much space between two rows."""
PILL: Final = (113, 58)
"""A node has this width and height in a row that is too low for a circle."""
COMMIT_ROOM: Final = 140
"""The labels of the commit indices need this width after the logs."""


class Places(Struct, frozen=True):
    """The layout for one size of picture. The rows share the height between `top` and `bottom`.

    Followers are at `follower_x`, and leaders and candidates are at `leader_x`. Messages fly between these two columns.
    They begin and end about `message_gap` units away from a node. The logs begin at `log_x`. They have `columns`
    entries, and each takes the width `column`. With `is_narrow`, the layout is for a phone, or for one of two clusters
    side by side. It has its bars above the rows, and no room at the left of the nodes.
    """

    width: int
    margin: int
    bar_width: int
    leader_x: float
    follower_x: float
    log_x: float
    column: float
    top: float
    bottom: float
    columns: int
    message_gap: float = 44
    is_narrow: bool = False

    @property
    def right(self) -> float:
        """Return the x at which the right margin begins."""
        return self.width - self.margin

    def rows(self, picture: Picture) -> tuple[float, list[float]]:
        """Return the height of one row, and the y of each row's middle."""
        count = max(1, len(picture.rows))
        height = (self.bottom - self.top - GAP * len(picture.cuts)) / count
        found, y = [], self.top + height / 2
        for place in range(len(picture.rows)):
            y += GAP if place in picture.cuts else 0
            found.append(y)
            y += height
        return height, found


WIDE: Final = Places(
    WIDTH, MARGIN, bar_width=448, leader_x=612, follower_x=1076, log_x=1168, column=136, top=268, bottom=938, columns=5
)
_PHONE: Final = replace(WIDE, width=820, margin=12, bar_width=796, leader_x=84, top=470, message_gap=4, is_narrow=True)
_TO_LOG: Final = 92
"""A log begins this far from the middle of a follower."""


def wide(columns: int) -> Places:
    """Return the layout for a wide screen. The more entries it shows, the narrower they are."""
    if columns <= WIDE.columns:
        return replace(WIDE, columns=columns, column=min(212, WIDE.column * WIDE.columns / max(3, columns)))
    long_logs = replace(WIDE, bar_width=320, leader_x=480, follower_x=830, log_x=922)
    return replace(long_logs, columns=columns, column=(WIDE.right - long_logs.log_x) / columns)


def narrow(columns: int) -> Places:
    """Return the layout for a phone. The majority bars are at the top, and there is room for two entries.

    If a picture has more than five columns, all its entries appear, but they show only their terms.
    """
    if columns > WIDE.columns:
        return replace(_PHONE, follower_x=210, log_x=276, column=532 / columns, columns=columns)
    return replace(_PHONE, follower_x=400, log_x=492, column=158, columns=min(columns, 2))


def _room_in_still(picture: Picture) -> int:
    """Return the distance between the leaders and the followers in a narrow picture without messages."""
    has_links = picture.working or picture.broken or any(map(picture.is_cut, picture.rows))
    has_labels = any(it.group or it.fault or it.is_real_candidate for it in picture.rows)
    if has_links or has_labels or picture.deleted or picture.frames:
        return 290
    # A follower's clock, or the note about hidden entries, must not touch the leader.
    return 170 if picture.columns[:1] > (1,) or any(it.time_left for it in picture.rows) else 126


def fitted(
    picture: Picture,
    *,
    is_narrow: bool,
    is_still: bool,
    is_tall: bool = False,
    has_message: bool = False,
    is_flat: bool = False,
) -> Places:
    """Return a layout that is just large enough for a picture with all its entries.

    With `is_still`, the layout keeps no room for bars or later entries.
    It then has room for a message only with `has_message`.
    With `is_narrow` and `is_tall`, the rows are higher. Only one bar or one client fits above them.
    With `is_flat`, two wide pictures fit on a phone's screen.
    """
    columns = len(picture.columns)
    only_terms = columns > WIDE.columns
    if only_terms:
        column: float = 52 if is_narrow else 72
    else:
        letters = max(3, picture.longest, *(widths.cells(cell.text) for row in picture.rows for cell in row.log))
        column = min(wide(columns).column, 70 + 22 * letters)
    places = narrow(columns) if is_narrow else wide(columns)
    if is_still or not picture.last_index:
        columns = max(WIDE.columns + 1 if only_terms else 3, sum(it <= picture.last_index for it in picture.columns))
    rows, cuts = len(picture.rows), len(picture.cuts)
    if is_narrow:
        message_room = _room_in_still(picture) if is_still else 126 if columns > 8 else 250
        places = replace(places, top=310) if is_tall else places
        if rows in (5, 6):  # In lower rows, the nodes wouldn't be circles.
            top = places.top + 40  # The first row's crown needs this room.
            places = replace(places, top=top, bottom=max(places.bottom, top + rows * 108 + GAP * cuts))
    else:
        message_room = 250 if is_flat else 290 if columns > 3 or is_still else 400
        height = 124 * rows + GAP * cuts if is_flat else 170 * max(3, rows) + GAP
        places = replace(places, bottom=min(places.bottom, places.top + height))
        if is_still:
            places = replace(places, leader_x=160)
    follower_x = places.leader_x + (400 if is_still and has_message else message_room)
    log_x = follower_x + _TO_LOG
    logs_width = max(3, columns) * column
    if all(it.commit_index is not None for it in picture.rows if it.status != "crashed") and picture.has_commit_indices:
        logs_width = max(logs_width, columns * column + COMMIT_ROOM)
    width = max(720 if is_tall else _PHONE.width, round(log_x + logs_width + places.margin))
    return replace(
        places, width=width, follower_x=follower_x, log_x=log_x, column=column, columns=columns,
        message_gap=_PHONE.message_gap, bar_width=width - 2 * places.margin if is_narrow else places.bar_width,
    )  # fmt: skip
