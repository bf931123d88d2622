"""Draw the check of an AppendEntries at the entry that the follower compares."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.language import tr
from raftlab.scene.drawing.deleted import has_deleted_below
from raftlab.scene.drawing.layout import Layout
from raftlab.scene.drawing.parts import draw_label, inner_edges
from raftlab.scene.measure import baseline, size_to_fit, width_of
from raftlab.scene.shapes import Box, Path, Shape, Text

if TYPE_CHECKING:
    from raftlab.scene.picture import Check


def draw_check(layout: Layout, check: Check) -> list[Shape]:
    """Draw a frame at the compared entry, labels at the entries that have failed, and the leader's question."""
    theme, row = layout.theme, layout.rows[check.node]
    x, top, width = layout.entry_x(check.index), layout.y[row.name] - layout.cell_height / 2, layout.entry_width
    colour = theme.bad if check.matches is False else theme.ink
    found: list[Shape] = [Box("check ring", 1, *inner_edges(x, top, width, layout.cell_height, -3), 14, "", colour, 5)]
    if all(it.index != check.index for it in row.log):
        size = size_to_fit(tr("missing"), 32, width - 14)
        y = baseline(layout.y[row.name], size)
        found.append(Text("check missing", 1, x + width / 2, y, tr("missing"), size, theme.muted, "middle"))
    for index in (it for it in check.failed if it in layout.columns):
        has_entry = any(it.index == index for it in row.log)
        left, words = layout.entry_x(index), tr("no match") if has_entry else tr("missing")
        size = size_to_fit(words, 28, width, bold=True)
        y = top - 8 if has_entry else baseline(layout.y[row.name], size)
        found.append(draw_label(f"check {index}", left + width / 2, y, words, size, theme.bad))
    return found if check.is_in_message else found + _bubble(layout, check, colour)


def _bubble(layout: Layout, check: Check, colour: str) -> list[Shape]:
    """Draw the question in a box with a tip. It is above the entry, below it, or at the left of the node."""
    theme, places, row = layout.theme, layout.places, layout.rows[check.node]
    x, top, width = layout.entry_x(check.index), layout.y[row.name] - layout.cell_height / 2, layout.entry_width
    height, middle = min(58.0, max(44, layout.gap - 20)), x + width / 2
    size = size_to_fit(check.words, min(36, height - 8), places.right - places.log_x - 28, bold=True)
    box_width = width_of(check.words, size, bold=True) + 28
    left = max(places.log_x, min(middle - box_width / 2, places.right - box_width))
    bottom = top - min(22.0, layout.gap - height - 3)
    tip = (middle - 14, bottom - 2, middle, top - 4, middle + 14, bottom - 2)
    end, y = layout.x(row) - layout.half_width(row) - 26, layout.y[row.name]
    is_left_free = row.role == "follower" and not (layout.picture.bars or layout.picture.deleted)
    has_deleted = has_deleted_below(layout, row)
    is_free_below = not (layout.are_rows_close or has_deleted)
    would_cover_indices = row is layout.picture.rows[0] and is_free_below
    would_cover_entries = row is layout.picture.rows[-1] and layout.are_rows_close
    if would_cover_indices or would_cover_entries:  # So the question goes below the entry.
        edge = top + layout.cell_height
        left = min(left, x + width - box_width - 28) if has_deleted else left
        bottom, tip = edge + 20 + height, (middle - 14, edge + 22, middle, edge + 4, middle + 14, edge + 22)
    elif check.matches is not None and layout.are_rows_close and is_left_free and end - box_width >= places.margin:
        # Between two close rows, the result would seem to belong to both. So it moves to where the message was.
        left, bottom, tip = end - box_width, y + height / 2, (end - 2, y - 12, end + 16, y, end - 2, y + 12)
    text_y = baseline(bottom - height / 2, size)
    return [
        Path("check tip", 1, tip, colour, 2, fill=colour),
        Box("check", 1, left, bottom - height, box_width, height, 12, colour),
        draw_label("check text", left + box_width / 2, text_y, check.words, size, theme.ground),
    ]
