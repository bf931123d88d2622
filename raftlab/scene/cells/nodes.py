"""Paint a node with character cells: its name, its term, its outline and its status."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core.widths import cells
from raftlab.scene.cells.canvas import BOLD, CROWN
from raftlab.scene.cells.palette import hue
from raftlab.scene.short_names import short_name

if TYPE_CHECKING:
    from collections.abc import Collection

    from raftlab.scene.cells.painting import Painting
    from raftlab.scene.cells.palette import Palette
    from raftlab.scene.picture import Row

_CUT_LINKS: Final = {"": "━ ━ ━", "in": "━ ━ →", "out": "← ━ ━"}
"""These signs show a follower's cut link, for each value of `Row.lost_way`."""
_RING_LINES: Final = ("▔", "▁", "▎")
"""These characters draw a line at the top of a cell, at its bottom, and at its side."""


def paint_node(painting: Painting, row: Row, x: int) -> None:
    """Draw a node as a block in its term's colour. The name is at the left, and the term is in a darker part."""
    palette, y, places = painting.palette_of(row), painting.y[row.name], painting.places
    canvas, term, high = painting.canvas, hue(row.term), places.high
    in_front = x == places.leader_x
    width = places.leader_width if in_front else places.follower_width
    is_outlined = in_front and row.role != "former"
    end = x + width - 3
    name, number = short_name(row.name), ("?" if row.term is None else str(row.term))[-3:].center(3)
    number = "" if painting.picture.without_terms else number
    name_x = x + (width - len(number) - len(name) + 1) // 2
    if row.status == "crashed" or row.is_learner:
        line = palette.muted if row.status == "crashed" else palette.lines[term]
        ink = palette.muted if row.status == "crashed" else palette.ink
        name_x = max(name_x, x + 1) if high else x + width - 6
        if number:  # A long term moves the name and the frame to the left. Otherwise "S2 33" would become "S233".
            name_x = min(name_x, x + width - 2 - len(number.strip()) - len(name))
        if high:
            left = min(x, name_x - 1)
            canvas.frame(left, y, x + width - left, line, dashed=row.is_learner)
        canvas.text(name_x, y, name, ink, style=BOLD)
        canvas.text(x + width - 1 - len(number.strip()), y, number.strip(), line, style=BOLD)
    else:
        if is_outlined and high:
            canvas.fill(x, y - 1, width, 3, palette.fills[term])
            canvas.fill(end, y - 1, len(number), 3, palette.ends[term])
        elif not number:  # Without its term, a node would look like an entry. So leave out the corners.
            canvas.block(x + 1, y, width - 2, palette.fills[term], high=high)
            canvas.fill(x, y, width, 1, palette.fills[term])
        else:
            canvas.block(x, y, width, palette.fills[term], high=high)
            canvas.block(end, y, len(number), palette.ends[term], high=high)
        canvas.text(name_x, y, name, palette.on_fills[term], style=BOLD)
        canvas.text(end, y, number, palette.on_ends[term], style=BOLD)
    if is_outlined:
        _ring(painting, row, x, y, palette)
    elif painting.picture.is_cut(row) and not painting.picture.working:
        canvas.text(x - 6, y, _CUT_LINKS[row.lost_way], palette.bad)
    if row.is_passed_candidate and not (in_front or row.is_learner):  # A learner already has a frame.
        _low_ring(painting, row, x, y, palette)
    if row.status == "crashed" and not row.never_ran:
        # The cross must not touch the term: "×2" would look like a product.
        canvas.text(x + width - 2 if high else name_x + len(name), y - places.edge, "×", palette.bad, style=BOLD)
    elif row.status == "paused":
        canvas.text(x + width - (2 if high else 1), y - places.edge, "║", palette.ground, palette.ink)
    elif row.is_pre_candidate and row.shown_role == "candidate":  # At the right, the term would look uncertain.
        canvas.text(x, y, "?", palette.ground, palette.ink)


def _low_ring(painting: Painting, row: Row, x: int, y: int, palette: Palette) -> None:
    """Draw the outline of a candidate in the followers' column. The outline must not reach into other rows."""
    width = painting.places.follower_width
    upper, lower, side = _RING_LINES
    for column in (x, x + width):
        painting.canvas.text(column, y, side, palette.ink)
    if painting.places.high:
        painting.canvas.fill(x, y - 1, width, 1, palette.ground)
        painting.canvas.fill(x, y + 1, width, 1, palette.ground)
        painting.canvas.text(x, y - 1, lower * width, palette.ink)
        painting.canvas.text(x, y + 1, upper * width, palette.ink)


def _ring(painting: Painting, row: Row, x: int, y: int, palette: Palette) -> None:
    """Draw the outline of a candidate or a leader. Leaders get a crown."""
    canvas, width, high = painting.canvas, painting.places.leader_width, painting.places.high
    colour = {"leader": palette.gold, "old": palette.muted}.get(row.role, palette.ink)
    # `near` has the distances to the other outlined nodes, in lines. Without room, the outline moves inwards.
    near = {painting.y[other.name] - y for other in painting.picture.rows if other.role != "follower"}
    is_tight_above = -3 in near or y - 2 in painting.places.cuts
    is_tight_below = 4 in near or y + 2 in painting.places.cuts or y + 2 >= painting.canvas.height
    upper, lower, side = _RING_LINES
    if high:
        canvas.text(x, y - 1 if is_tight_above else y - 2, (upper if is_tight_above else lower) * width, colour)
        canvas.text(x, y + 1 if is_tight_below else y + 2, (lower if is_tight_below else upper) * width, colour)
    for line in (y - 1, y, y + 1) if high else (y,):
        canvas.text(x, line, side, colour)
        canvas.text(x + width, line, side, colour)
    if high and 3 in near:  # Without a gap, the next node or its crown would touch this one.
        canvas.fill(x, y + 1, width + 1, 2, palette.ground)
        canvas.text(x, y + 1, upper * width, colour)
    if row.role != "candidate" and (high or -1 not in near):
        crown = palette.crown if row.role == "leader" else palette.slot
        is_tight = high and is_tight_above
        if is_tight:  # The crown replaces this node's top line, so that it doesn't cover the node above.
            canvas.fill(x, y - 1, width + 1, 1, palette.ground)
        canvas.text(x + width // 2 - 2, y - (2 if high and not is_tight else 1), CROWN, crown)


def paint_candidate_labels(painting: Painting, without: Collection[str]) -> None:
    """Write "candidate" at the left of each candidate, unless a bar or a client is there."""
    x = painting.places.leader_x - 2 - cells(painting.picture.candidate_label)
    for row in painting.picture.rows:
        y = painting.y[row.name]
        has_room = x >= 0 and painting.canvas.is_free(0, y, painting.places.leader_x)
        if row.is_real_candidate and row.name not in without and has_room:
            painting.canvas.text(x, y, painting.picture.candidate_label, painting.palette_of(row).muted)
