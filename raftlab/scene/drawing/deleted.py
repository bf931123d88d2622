"""Draw the entries that a node has just deleted."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.language import tr, tr_count
from raftlab.scene.drawing import label_keys
from raftlab.scene.drawing.entries import draw_crossed_out
from raftlab.scene.drawing.layout import SMALLEST, WITH_STRIPE, Layout
from raftlab.scene.measure import width_of
from raftlab.scene.shapes import Box, Shape, Text

if TYPE_CHECKING:
    from raftlab.scene.picture import Cell, Row


def draw_deleted(layout: Layout, row: Row, y: float) -> list[Shape]:
    """If a node has just deleted entries, draw them crossed out at the left of the node.

    Without room there, draw them below their places, or only say how many they are.
    """
    every = [cell for name, cell in layout.picture.deleted if name == row.name]
    cells = [cell for cell in every if cell.index in layout.columns]
    if not cells:
        return []
    lowest = layout.picture.rows[-1]
    has_check = layout.picture.check is not None and row is lowest  # A check needs the columns.
    beside = _deleted_beside(layout, row, every, y) or _deleted_beside(layout, row, cells, y)
    if beside and not has_check:
        return beside
    if layout.gap < 40:
        return _count_beside(layout, row, len(every), y)
    is_lowest = row is lowest and layout.cell_height >= WITH_STRIPE  # No other row needs the room.
    height = WITH_STRIPE if is_lowest else min(50.0, layout.gap - 8)
    y += layout.cell_height / 2 + 4 + height / 2
    found: list[Shape] = []
    for cell in cells:
        key = f"{row.name} deleted {cell.index}"  # not translated
        found += draw_crossed_out(layout, key, cell, layout.entry_x(cell.index), y, height)
    # Below an entry that stays, the word would seem to be about that entry.
    x, is_last = layout.entry_x(cells[-1].index + 1) + 6, all(it.index <= cells[-1].index for it in row.log)
    labels = (tr("deleted"),) if is_lowest else (tr("deleted on {node}", node=row.name), tr("deleted"))
    if is_last and (label := next((it for it in labels if x + width_of(it, 32) <= layout.places.right), "")):
        found.append(Text(label_keys.deleted(row.name), 1, x, y + 11, label, 32, layout.theme.bad))
    elif is_lowest and not has_check and cells[0].index > layout.columns[0]:
        x = layout.entry_x(cells[0].index) - 12
        found.append(
            Text(label_keys.deleted(row.name), 1, x, y + 11, f"{tr('deleted')} →", 32, layout.theme.bad, "end")
        )
    return found


def has_deleted_below(layout: Layout, row: Row) -> bool:
    """Return whether `draw_deleted` uses the room below a row's log."""
    y = layout.y[row.name]
    return any(isinstance(it, Box) and it.y > y + layout.cell_height / 2 for it in draw_deleted(layout, row, y))


def _deleted_beside(layout: Layout, row: Row, cells: list[Cell], y: float) -> list[Shape]:
    """Draw deleted entries in their full size, at the left of a follower. Return nothing if there is no room."""
    picture, places, word = layout.picture, layout.places, tr("deleted")
    left = places.follower_x - layout.radius - 16 - len(cells) * places.column
    start = left - 12 - width_of(word, SMALLEST)
    # A leader's crown reaches into the row above the leader.
    is_near = any(it.role != "follower" and 0 <= layout.y[it.name] - y < 170 for it in picture.rows)
    free = places.leader_x + 40 if is_near else places.margin
    free = max(free, _end_of_client(layout, row))
    if left < free or _is_left_taken(layout, row):
        return []
    label = Text(label_keys.deleted(row.name), 1, start, y + 13, word, SMALLEST, layout.theme.bad)
    found: list[Shape] = [label] if start >= free else []  # Above a crown, it would seem to label the leader.
    if found and len(cells) == 1 and layout.cell_height >= WITH_STRIPE:  # The entry is far from its column.
        words = tr("entry {index}", index=cells[0].index)
        index = Text(f"{row.name} deleted index", 1, left - 12, y + 32, words, SMALLEST, layout.theme.bad, "end")
        found = [replace(label, y=y - 6), index]
    for place, cell in enumerate(cells):
        key = f"{row.name} deleted {cell.index}"  # not translated
        found += draw_crossed_out(layout, key, cell, left + place * places.column, y, layout.cell_height)
    return found


def _count_beside(layout: Layout, row: Row, count: int, y: float) -> list[Shape]:
    """Write the number of deleted entries at the left of a follower. Return nothing if there is no room."""
    words = tr_count("{count} entry deleted", "{count} entries deleted", count)
    end = layout.x(row) - layout.half_width(row) - 16
    free = max(layout.places.margin, _end_of_client(layout, row))
    if end - width_of(words, SMALLEST) < free or _is_left_taken(layout, row):
        return []
    return [Text(label_keys.deleted(row.name), 1, end, y + 13, words, SMALLEST, layout.theme.bad, "end")]


def _end_of_client(layout: Layout, row: Row) -> float:
    """Return the x at which the words of the row's client end, or 0 if the row has no client."""
    return max((190 + width_of(it.words, SMALLEST) for it in layout.picture.clients if it.node == row.name), default=0)


def _is_left_taken(layout: Layout, row: Row) -> bool:
    """Return whether something else needs the room at the left of a follower."""
    picture = layout.picture
    has_client = any(it.node == row.name and not it.has_left for it in picture.clients)
    has_bar = picture.bars and not layout.places.is_narrow
    return bool(has_bar or picture.is_asked or picture.arrows() or picture.is_cut(row) or row.fault or has_client)
