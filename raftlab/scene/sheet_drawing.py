"""Draw the table of a sheet as shapes."""

from __future__ import annotations

from itertools import accumulate
from typing import TYPE_CHECKING, Final

from raftlab.core.widths import cut
from raftlab.scene.colours import term_colour, term_line, text_on_term
from raftlab.scene.measure import width_of
from raftlab.scene.shapes import DASHED, SOLID, Box, Shape, Text, moved
from raftlab.scene.sheet import SHAPE_LOOKS

if TYPE_CHECKING:
    from raftlab.scene.colours import Theme
    from raftlab.scene.sheet import Sheet

ROW: Final = 52
"""A row needs this height for text of the normal size."""
_SIZE: Final = 36
_LEAST_BAR: Final = 500
_LETTERS: Final = 80
"""A longer text is cut. Otherwise the whole table would have to shrink too much."""


def draw_table(sheet: Sheet, theme: Theme, width: float, height: float, most_scale: float) -> list[Shape]:
    """Return the shapes of a table at (0, 0), scaled to fit. A long table shows only the rows near the cursor."""
    count = len(sheet.rows) if sheet.cursor is None else max(3, int(height / ROW / 0.85))
    first = max(0, min((sheet.cursor or 0) - count // 2, len(sheet.rows) - count))
    rows = sheet.rows[first : first + count]
    if not any(rows):
        return []
    fields = [
        (line, column, box, width_of(cut(box.text, _LETTERS), _SIZE, mono=True) + 32)
        for line, row in enumerate(rows)
        for column, box in enumerate(row)
    ]
    widths = [0.0] * max(map(len, rows))
    for line, column, box, length in fields:
        if box.look in SHAPE_LOOKS or column + 1 < len(rows[line]):  # A row's last text can use several columns.
            widths[column] = max(widths[column], length)
    lefts = list(accumulate((it + 8 for it in widths), initial=0.0))
    needed = max(lefts[at] + length + (_LEAST_BAR if box.look == "bar" else 0) for _, at, box, length in fields)
    scale = min(most_scale, width / needed, height / ROW / len(rows))
    step = min(84.0, height / scale / len(rows))
    bar_end = width / scale - max((length for *_, box, length in fields if box.look == "bar"), default=0)
    found: list[Shape] = []
    if sheet.cursor is not None:
        top, high = (sheet.cursor - first) * step, min(sheet.cursor_rows, first + count - sheet.cursor) * step
        found.append(Box("cursor", 1, -16, top, width / scale + 32, high, 11, theme.lit))
    for line, column, box, length in fields:
        key, x, top = f"field {first + line} {column}", lefts[column], (line + 0.08) * step  # not translated
        fill, rim = term_colour(box.colour), term_line(box.colour, theme)
        if box.look == "node":
            # A short name gets a circle. A longer text needs a wider shape.
            high = step * 0.92
            wide = high if length - 24 <= high else length
            found.append(Box(key, 1, x + (widths[column] - wide) / 2, (line + 0.04) * step, wide, high, high / 2, fill))
            x += (widths[column] - length) / 2 + 16
        elif box.look in SHAPE_LOOKS:
            look = (fill, fill, 3, SOLID) if box.look == "filled" else (theme.ground, rim, 4, DASHED)
            found.append(Box(key, 1, x, top, widths[column], step * 0.84, 11, *look))
            x += (widths[column] - length) / 2 + 16
        elif box.look == "bar" and box.part > 0:
            bar = max(8.0, min(1.0, box.part) * (bar_end - x))
            x += box.start * (bar_end - x)
            found.append(Box(key, 1, x, top, bar, step * 0.84, 4, fill))
            for gap in (24, 48, 72) if box.part > 1 else ():  # The bar ends in dashes, because it would go on.
                found.append(Box(f"{key} gap {gap}", 1, x + bar - gap, top - 1, 12, step * 0.84 + 2, 0, theme.ground))
            x += bar + 16
        elif box.look == "muted" and len(rows[line]) == 1 and 0 < line < len(rows) - 1:  # A second table begins here.
            found.append(Box(key, 1, 0, line * step + 2, needed, 3, 0, theme.slot))
        on_fill = text_on_term(box.colour)
        ink = {"muted": theme.muted, "bad": theme.bad, "filled": on_fill, "node": on_fill}.get(box.look, theme.ink)
        if box.text:
            y, strong = (line + 0.5) * step + 13, box.look == "strong"
            found.append(
                Text(f"{key} text", 1, x, y, cut(box.text, _LETTERS), _SIZE, ink, bold=strong, mono=not strong)
            )
    return moved(found, 0, 0, scale)
