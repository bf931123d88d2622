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
GAP: Final = 64
"""A partition adds this much space between two rows."""
PILL: Final = (113, 58)


class Places(Struct, frozen=True):
    """The layout for one size of picture. The rows share the height between `top` and `bottom`.

    Followers are at `line_x`, and leaders and candidates are at `forward_x`. Messages fly between these two columns.
    They begin and end about `fan` units away from a node.
    """

    width: int
    margin: int
    bar_width: int
    forward_x: float
    line_x: float
    log_x: float
    column: float
    top: float
    bottom: float
    columns: int
    fan: float = 44
    bars_on_top: bool = False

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


WIDE: Final = Places(WIDTH, 72, 448, 612, 1076, 1168, 136, 268, 938, 5)


def wide(columns: int) -> Places:
    """Return the layout for a wide screen. The more entries it shows, the narrower they are."""
    if columns <= WIDE.columns:
        return replace(WIDE, columns=columns, column=min(212, WIDE.column * WIDE.columns / max(3, columns)))
    left = 560
    return replace(
        WIDE, bar_width=0, forward_x=196, line_x=440, log_x=left, column=(WIDTH - 72 - left) / columns, columns=columns
    )


def narrow(columns: int) -> Places:
    """Return the layout for a phone. The majority bars are at the top, and there is room for two entries.

    If a picture has more than five columns, all its entries appear, but they show only their terms.
    """
    if columns > WIDE.columns:
        return replace(
            WIDE, width=820, margin=12, bar_width=796, forward_x=84, line_x=210, log_x=276, column=532 / columns,
            columns=columns, fan=4, bars_on_top=True, top=470,
        )  # fmt: skip
    return replace(
        WIDE, width=820, margin=12, bar_width=796, forward_x=84, line_x=400, log_x=492, column=158, top=470,
        columns=min(columns, 2), fan=4, bars_on_top=True,
    )  # fmt: skip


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
    cells, columns = [cell for row in picture.rows for cell in row.log], len(picture.columns)
    only_terms = columns > WIDE.columns
    places = narrow(columns) if is_narrow else wide(columns)
    letters = max(3, picture.longest, *(widths.cells(cell.text) for cell in cells))
    column = (52 if is_narrow else 72) if only_terms else min(wide(columns).column, 70 + 22 * letters)
    last = max(picture.lit, 0, *(row.log[-1].index if row.log else row.snapshot for row in picture.rows))
    last = max([last, *(cell.index for _, cell in picture.deleted)])
    if is_still or not last:
        columns = max(WIDE.columns + 1 if only_terms else 3, sum(index <= last for index in picture.columns))
    if is_narrow:
        gap = 126 if is_still or only_terms else 250
        places = replace(places, top=310) if is_tall else places
        if len(picture.rows) == 5:  # In lower rows, the nodes wouldn't be circles.
            top = places.top + 40  # The first row's crown needs this room.
            places = replace(places, top=top, bottom=max(places.bottom, top + 5 * 108 + GAP * len(picture.cuts)))
    else:
        gap, height = 290 if columns > 3 or is_still else 400, 170 * max(3, len(picture.rows)) + GAP
        if is_flat:
            gap, height = 250, 124 * len(picture.rows) + GAP * len(picture.cuts)
        places = replace(places, bottom=min(places.bottom, places.top + height))
        if is_still:
            places = replace(places, forward_x=160)
    line_x = places.forward_x + (400 if is_still and has_message else gap)
    width = max(720 if is_tall else 820, round(line_x + 92 + max(3, columns) * column + places.margin))
    return replace(
        places, width=width, line_x=line_x, log_x=line_x + 92, column=column, columns=columns, fan=4,
        bar_width=width - 2 * places.margin if is_narrow else places.bar_width,
    )  # fmt: skip
