"""A pane of text that scrolls. It says how many rows are hidden above and below."""

from __future__ import annotations

import re

from msgspec import Struct
from msgspec.structs import replace
from rich.cells import cell_len

from raftlab.language import tr, tr_count
from raftlab.scene.cells import BOLD, Canvas
from raftlab.scene.cells.palette import hue
from raftlab.tui.cells import Cells
from raftlab.tui.fitting import fit, wrap


class Piece(Struct, frozen=True):
    """A piece of a line in one style. `ink` names a colour of the theme, such as "muted" or "bad_text".

    With a `term`, the piece looks like a committed entry of that term.
    """

    text: str
    ink: str = "ink"
    attributes: int = 0
    term: int = 0


class ShellCommand(Piece, frozen=True):
    """A command that the user can copy. If a pane must wrap it, a warning comes first: half a command can do harm."""


Line = tuple[Piece, ...]


class Pane(Cells):
    """Shows lines of text. A long line wraps if it has only one piece. Otherwise its end is cut off."""

    is_shaded = False
    """Another background separates the pane from its neighbours, even if no line is free for a border."""
    scroll_key = ""
    """If the arrow keys alone don't scroll this pane, the label for hidden rows begins with this text."""

    def __init__(self, *, id: str | None = None, margin: int = 1) -> None:
        super().__init__(id=id)
        self.top = 0
        self._margin = margin
        self._lines: list[Line] = []

    def height_of(self, lines: list[Line], width: int) -> int:
        """Return how many rows the lines need in a pane of this width."""
        return sum(len(self.rows(line, width - 2 * self._margin)) for line in lines)

    def show_lines(self, lines: list[Line]) -> None:
        """Show the lines. The pane stays at its row `top`."""
        self._lines = lines
        self.redraw()

    def scroll_lines(self, rows: int) -> None:
        self.top += rows
        self.redraw()

    def draw(self) -> Canvas:
        theme = self.word_colours
        canvas = self.blank(theme.panel if self.is_shaded else theme.ground)
        width, height = self.size
        room = width - 2 * self._margin
        rows = [row for line in self._lines for row in self.rows(line, room)]
        self.top = max(0, min(self.top, len(rows) - height))
        for y, row in enumerate(rows[self.top : self.top + height]):
            x = self._margin
            for piece in row:
                left = width - self._margin - x
                text = fit(piece.text, left)
                canvas.text(x, y, text, getattr(theme, piece.ink), "", piece.attributes)
                if piece.term:
                    canvas.text(x, y, text, self.palette.on_fills[hue(piece.term)], self.palette.fills[hue(piece.term)])
                x += cell_len(text)
                if text != piece.text:
                    break  # The rest of the row has no room.
        if below := self.count(rows[self.top + height :]):
            self._mark(canvas, height - 1, rows[self.top + height - 1], f"{self.scroll_key}↓", below)
        if self.top < len(rows) and (above := self.count(rows[: self.top])):
            self._mark(canvas, 0, rows[self.top], f"{self.scroll_key}↑", above)
        return canvas

    def count(self, hidden: list[Line]) -> int:
        """Return the number that a label such as "↓ 3 more lines" shows for these hidden rows."""
        return len(hidden)

    def more(self, arrow: str, count: int) -> str:
        """Return the label for `count` hidden rows."""
        return tr_count("{arrow} {count} more line", "{arrow} {count} more lines", count, arrow=arrow)

    def rows(self, line: Line, room: int) -> list[Line]:
        """Return the rows that a line needs at a width of `room` cells."""
        if len(line) != 1:
            return [line]
        piece = line[0]
        if isinstance(piece, ShellCommand):
            rows = piece.text.splitlines()
            # A terminal can copy the spaces after a backslash. Then the shell would run the first row alone.
            if all(cell_len(it) <= room and not it.endswith("\\") for it in rows):
                return [(replace(piece, text=it),) for it in rows]
            warning = tr(
                "Don't copy this command: the view breaks its lines. To copy it, run `raftlab diagnose` on your files."
            )
            pieces = Piece(warning), *(Piece(it, piece.ink, piece.attributes) for it in rows)
            return [row for it in pieces for row in self.rows((it,), room)]
        # The later rows begin below the first word. A step's number, as in "1  n1 leads", doesn't count as a word.
        inset = " " * (len(piece.text) - len(re.sub(r"^(\d  )? *", "", piece.text)))
        width = room if cell_len(piece.text) <= room else max(8, room - len(inset))
        # No-break spaces keep code in one row.
        text = re.sub("`[^`]*`", lambda it: it[0].replace(" ", "\xa0") if len(it[0]) < width else it[0], piece.text)
        first, *rest = (it.replace("\xa0", " ") for it in wrap(text, width))
        return [(Piece(it, piece.ink, piece.attributes),) for it in (first, *(inset + more for more in rest))]

    def _mark(self, canvas: Canvas, y: int, row: Line, arrow: str, hidden: int) -> None:
        """Draw a label such as "↓ 3 more lines". If the label would cover text, draw only the arrow, in the margin."""
        theme, text = self.word_colours, f" {self.more(arrow, hidden)} "
        covers = self._margin + cell_len("".join(piece.text for piece in row).rstrip(" ") + text) > canvas.width
        if covers and self.scroll_key and y > 0:  # Nobody can guess this key, so the label replaces the row.
            text = f" {self.more(arrow, hidden + 1)} "
            canvas.text(0, y, " " * canvas.width, theme.ink, theme.ground)
            covers = False
        if covers:
            # Use no background colour: the arrow would look like a label that is cut off.
            canvas.text(canvas.width - 1, y, arrow[-1], theme.gold_text, "", BOLD)
        else:
            canvas.text(canvas.width - cell_len(text), y, text, theme.ground, theme.muted)
