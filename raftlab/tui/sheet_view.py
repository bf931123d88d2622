"""The widget that shows a lesson's board: a picture of its nodes, and a table below the picture."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.scene.cells import CellDrawing
from raftlab.scene.cells.sheet import draw_sheet, hidden_rows
from raftlab.scene.sheet import Sheet
from raftlab.tui.cells import Cells
from raftlab.tui.scene_view import LEAST

if TYPE_CHECKING:
    from raftlab.scene.cells import Canvas
    from raftlab.scene.scene import Scene

LEAST_TABLE: Final = 7
"""The fewest rows that a long table needs below the picture."""


class SheetView(Cells):
    """Shows a picture and a table. If only one fits, shows the picture, unless the table has a cursor."""

    _sheet = Sheet()
    _scene: Scene | None = None
    _first = 0  # The user has scrolled the table to this row.

    def show(self, sheet: Sheet, scene: Scene | None = None) -> None:
        """Show the table of `sheet`, and the nodes of `scene` above it."""
        if self.canvas is None or (sheet, scene) != (self._sheet, self._scene):
            self._sheet, self._scene, self._first = sheet, scene, 0
            self.redraw()

    def scroll_rows(self, rows: int) -> None:
        """Scroll a table that is too long, and has no cursor."""
        if self.display:
            self._first = max(0, min(self._first + rows, hidden_rows(self._sheet, *self.size)))
            self.redraw()

    def draw(self) -> Canvas:
        (width, height), sheet = self.size, self._sheet
        below = min(len(sheet.rows), height - LEAST.height, height // 2)
        if below < min(len(sheet.rows), LEAST_TABLE):
            below = 0 if sheet.cursor is None else height
        if self._scene is None or width < LEAST.width or height - below < LEAST.height:
            return draw_sheet(sheet, width, height, self.palette, flat=self.ascii, first=self._first)
        nodes = CellDrawing(width, height - below, self.theme_colours, self.colours, ascii=self.ascii)
        table = draw_sheet(Sheet(rows=sheet.rows, cursor=sheet.cursor), width, below, self.palette, flat=True)
        canvas = self.blank()
        canvas.rows = nodes.draw(self._scene).rows + table.rows
        return canvas
