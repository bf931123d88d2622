"""Draw a sheet with character cells."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.widths import cells, cut, wrap
from raftlab.language import tr
from raftlab.scene.cells.canvas import BOLD, Canvas
from raftlab.scene.cells.palette import hue
from raftlab.scene.cells.places import MARGIN, ROOMY
from raftlab.scene.sheet import SHAPE_LOOKS

if TYPE_CHECKING:
    from raftlab.scene.cells.palette import Palette
    from raftlab.scene.sheet import Box, Rows, Sheet


def draw_sheet(
    sheet: Sheet, width: int, height: int, palette: Palette, *, flat: bool = False, first: int = 0
) -> Canvas:
    """Return a canvas with the texts and the table of a sheet. With `flat`, all shapes are one line high.

    A long table without a cursor begins with the row `first`.
    """
    canvas = Canvas(width, height, palette)
    sentence, reason, top = _caption(sheet, width, height)
    for y, line in enumerate(sentence):
        canvas.text(MARGIN, y, line, palette.ink, style=BOLD)
    for y, line in enumerate(reason, len(sentence)):
        canvas.text(MARGIN, y, line, palette.muted)
    _Table(canvas, palette, sheet.rows).draw(top, sheet.cursor, first, flat=flat)
    return canvas


def hidden_rows(sheet: Sheet, width: int, height: int) -> int:
    """Return how many rows of a sheet's table have no room."""
    *_, top = _caption(sheet, width, height)
    return len(sheet.rows) - _shown_rows(len(sheet.rows), height - top)


def _shown_rows(count: int, lines: int) -> int:
    """Return how many of `count` rows fit. If some rows are hidden, the last line says so."""
    return count if count <= lines else max(1, lines - 1)


def _caption(sheet: Sheet, width: int, height: int) -> tuple[list[str], list[str], int]:
    """Return the lines of the sentence, the lines of the reason, and the y of the table below them."""
    sentence, reason = (
        wrap(it.replace("`", ""), max(1, width - 2 * MARGIN), break_on_hyphens=False)
        for it in (sheet.sentence, sheet.reason)
    )
    if top := len(sentence) + len(reason):
        # This minimum keeps the table in the same place when the texts above it change. A long table moves up.
        least = 4 if sheet.cursor is not None else min(4 if height >= ROOMY else 3, height - len(sheet.rows))
        top = max(top, least)
    return sentence, reason, top


class _Table:
    """Paints rows of boxes in columns."""

    def __init__(self, canvas: Canvas, palette: Palette, rows: Rows) -> None:
        self.canvas, self.palette, self.rows = canvas, palette, rows
        self.widths = [0] * max(map(len, rows), default=0)
        for row in rows:
            for column, box in enumerate(row):
                if box.look in SHAPE_LOOKS or column + 1 < len(row):
                    around = 4 if box.look in SHAPE_LOOKS else 1
                    self.widths[column] = max(self.widths[column], cells(box.text) + around)
        self.bar_words = max((cells(box.text) for row in rows for box in row if box.look == "bar"), default=0)

    def draw(self, top: int, cursor: int | None, first: int, *, flat: bool) -> None:
        """Paint the rows around the cursor, or else from the row `first` on, until there is no more room."""
        canvas, room = self.canvas, self.canvas.height - top
        heights = [3 if any(box.look in (*SHAPE_LOOKS, "bar") for box in row) else 1 for row in self.rows]
        if flat or sum(heights) > room:
            # We keep a gap between bars if we can, because bars that touch look like one shape.
            heights = [2 if self.bar_words and 2 * len(heights) <= room else 1] * len(heights)
        room = _shown_rows(len(heights), room)
        first = max(0, min(first if cursor is None else cursor - room // 2, len(heights) - room))
        for number, row in enumerate(self.rows[first : first + room], first):
            x, y = MARGIN, top + heights[number] // 2
            if number == cursor:
                canvas.fill(0, y, canvas.width, 1, self.palette.lit)
                canvas.text(0, y, "▸", self.palette.ink, style=BOLD)
            for box, width in zip(row, self.widths, strict=False):
                self._box(box, x, y, width, lines=heights[number], style=BOLD if number == cursor else 0)
                x += width + 1
            top += heights[number]
        hidden = (("↑", first), ("↓", len(heights) - first - room))
        words = "   ".join(tr("{arrow} {count} more", arrow=arrow, count=count) for arrow, count in hidden if count > 0)
        canvas.text(canvas.width - MARGIN - cells(words), top, words, self.palette.muted)

    def _box(self, box: Box, x: int, y: int, width: int, *, lines: int, style: int) -> None:
        canvas, palette, colour = self.canvas, self.palette, hue(box.colour)
        room, high = canvas.width - 1 - x, lines == 3
        ink = {"muted": palette.muted, "bad": palette.bad, "filled": palette.on_fills[colour]}.get(box.look)
        if box.look == "filled":
            canvas.block(x, y, width, palette.fills[colour], high=high)
        elif box.look == "dashed":
            canvas.frame(x, y, width, palette.lines[colour], high=high, dashed=True)
        elif box.look == "node":
            inside = "─" * (width - 2)
            edges = (f"╭{inside}╮", f"│{' ' * len(inside)}│", f"╰{inside}╯") if high else (f"({' ' * len(inside)})",)
            for line, edge in enumerate(edges, y - len(edges) // 2):
                canvas.text(x, line, edge, palette.lines[colour])
        elif box.look == "bar" and box.part > 0:
            start, end = (round(min(1.0, it) * (room - self.bar_words - 2)) for it in (box.start, box.start + box.part))
            x, length = x + start, max(1, end - start)
            if box.start and box.part <= 0.01:  # Such a short bar marks a moment.
                x, length = x - start + end - 1, 1
                for line in (y - 1, y, y + 1) if high else (y,):
                    canvas.text(x, line, "┃", palette.lines[colour])
            elif lines == 1:
                canvas.text(x, y, "━" * length, palette.lines[colour])
            else:
                canvas.block(x, y, length, palette.fills[colour], high=high)
            if box.part > 1:  # The bar ends in dashes, because it would go on.
                for gap in range(max(0, length - 6), length, 2):
                    canvas.fill(x + gap, y - high, 1, 3 if high else 1, palette.ground)
            x += length + 1
        if box.look in SHAPE_LOOKS:
            x += (width - cells(box.text)) // 2
        text = cut(box.short_text if box.short_text and cells(box.text) > room else box.text, room)
        canvas.text(x, y, text, ink or palette.ink, style=BOLD if box.look == "strong" else style)
