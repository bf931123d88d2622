"""Put the parts of one picture together on a canvas of character cells."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.widths import cells
from raftlab.language import tr
from raftlab.scene.cells.bars import paint_bars
from raftlab.scene.cells.client import client_with_room, paint_client
from raftlab.scene.cells.logs import paint_check, paint_columns, paint_log
from raftlab.scene.cells.nodes import paint_candidate_labels, paint_node
from raftlab.scene.cells.palette import DIM
from raftlab.scene.cells.places import MARGIN
from raftlab.scene.picture import COLUMNS

if TYPE_CHECKING:
    from collections.abc import Collection

    from raftlab.scene.cells.canvas import Canvas
    from raftlab.scene.cells.palette import Palette
    from raftlab.scene.cells.places import Places
    from raftlab.scene.picture import Picture, Row


class Painting:
    """Paints one picture on a canvas."""

    def __init__(self, canvas: Canvas, places: Places, picture: Picture, palette: Palette) -> None:
        self.canvas, self.places, self.picture, self.palette = canvas, places, picture, palette
        self.y = {row.name: y for row, y in zip(picture.rows, places.ys, strict=True)}
        self.rows = {row.name: row for row in picture.rows}
        self.columns = _shown(picture, places.entry_count)
        self.shows_only_terms = len(picture.columns) > COLUMNS  # So many entries leave no room for commands and bars.
        self.client = client_with_room(self)

    def paint(self, without: Collection[str] = ()) -> None:
        """Paint the picture, except the nodes in `without`. The caller paints those nodes while they move."""
        paint_columns(self)
        if self.places.bar and not self.shows_only_terms:
            paint_bars(self)
        self._cuts()
        for row in self.picture.rows:
            paint_log(self, row)
            if row.name not in without:
                paint_node(self, row, self.x(row))
        if self.picture.check is not None and self.picture.check.index in self.columns:
            paint_check(self, self.picture.check)
        if self.client is not None:
            paint_client(self, self.client)
        paint_candidate_labels(self, without)

    def x(self, row: Row) -> int:
        """Return the x of a node. Followers share one column, and all other nodes are to the left of it."""
        return self.places.follower_x if row.role == "follower" else self.places.leader_x

    def entry_x(self, index: int) -> int:
        """Return the x of the left edge of a visible entry."""
        return self.places.log_x + self.columns.index(index) * self.places.entry_width

    def palette_of(self, row: Row) -> Palette:
        """Return the colours for a node and its log. They are pale if the beat isn't about the node."""
        return self.palette.dim(DIM) if row.is_dim else self.palette

    def _cuts(self) -> None:
        """Draw a red line for each partition, and label the first line. A line doesn't cross a majority bar."""
        bar = self.places.bar
        for place, y in enumerate(self.places.cuts):
            x = MARGIN if self.canvas.is_free(MARGIN, y, bar) else MARGIN + bar + 4
            width = self.places.width - MARGIN - x
            words = " " + tr("no connection") if place == 0 else ""
            line = ("━━━ " * width)[: width - cells(words)]
            self.canvas.text(x, y, line + words, self.palette.bad)


def _shown(picture: Picture, count: int) -> tuple[int, ...]:
    """Return the indices of the last `count` entries. If these lack the highlighted entry, use earlier entries."""
    columns = picture.columns
    entries = (cell.index for row in picture.rows for cell in row.log)
    last = max([picture.lit, *entries, *(row.snapshot for row in picture.rows)])
    end = max(count, sum(index <= last for index in columns))
    if picture.lit in columns:
        end = min(end, columns.index(picture.lit) + count)
    return columns[end - count : end]
