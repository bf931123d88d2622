"""Draw a node with its crown, its timer and its term."""

from __future__ import annotations

from itertools import pairwise
from math import cos, radians, sin
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.language import tr
from raftlab.scene.colours import term_colour, term_line, text_on_term
from raftlab.scene.drawing.layout import CLIENT_ROOM, Layout
from raftlab.scene.drawing.parts import draw_label, inner_edges
from raftlab.scene.measure import baseline, size_to_fit, width_of
from raftlab.scene.picture import EMPTY_LOG
from raftlab.scene.places import PILL
from raftlab.scene.shapes import DASHED, DOTTED, SOLID, Box, Circle, Path, Shape, Text, faded, moved
from raftlab.scene.short_names import short_name

if TYPE_CHECKING:
    from raftlab.scene.picture import Row

_CROWN: Final = (-30, 0, -36, -34, -16, -18, 0, -42, 16, -18, 36, -34, 30, 0, -30, 0)
"""These are the x and the y of each corner of a crown, for a node with the radius 62."""
_SMALLEST_CROWN: Final = 28


def draw_role(layout: Layout, row: Row, y: float) -> list[Shape]:
    """Write "candidate" at the left of a candidate, unless a bar, a client or a frame needs this room."""
    picture, x = layout.picture, layout.places.leader_x - layout.half_width(row) - 30
    label = picture.candidate_label
    if not row.is_real_candidate or picture.frames:
        return []
    if x - width_of(label, 36) < layout.places.margin:  # On a phone, the label goes to the right.
        is_free = picture.has_logs and not (picture.arrows() or row.fault or row.remark or row.time_left)
        return draw_beside(layout, row, "label", label, layout.theme.muted) if is_free else []
    clients = (layout.y[it.node] for it in picture.clients if it.node in layout.y)
    if any(abs(it - y) < CLIENT_ROOM for it in (*clients, *map(layout.bar_y, picture.bars))):
        return []
    return [Text(f"{row.name} label", 1, x, y + 13, label, 36, layout.theme.muted, "end")]


def has_times_at_nodes(layout: Layout) -> bool:
    """Return whether the picture is about the race of the timers, and each time has room right beside its node."""
    is_free = not (layout.picture.has_logs or layout.picture.arrows() or layout.places.is_narrow)
    return is_free and any(it.runs_out_next for it in layout.picture.rows)


def draw_time_left(layout: Layout, row: Row, y: float) -> list[Shape]:
    """Write the time on a node's election timer into its row, after the longest log. Label an empty log."""
    if not row.time_left:
        return []
    used = max(sum(cell.index in layout.columns for cell in it.log) for it in layout.picture.rows)
    x, text = layout.places.log_x + used * layout.places.column + 8, tr("timer: {time} left", time=row.time_left)
    x += 36 if used else 0  # The time must not look like a part of the words "empty log".
    if has_times_at_nodes(layout):
        x = layout.x(row) + layout.half_width(row) + 48
    clock: list[Shape] = []
    if layout.has_pills:  # A low node has no room for its clock.
        clock, x = moved(_timer(layout, row, 0, 0), x + 16, y + 2, 0.8), x + 52
    if used and layout.places.right - x < 330:  # The long text would be too small to read.
        text = tr("{left} left", left=row.time_left)
    size = size_to_fit(text, 40, layout.places.right - x, bold=row.runs_out_next)
    colour = layout.theme.muted if has_times_at_nodes(layout) and not row.runs_out_next else layout.theme.ink
    timer = Text(f"{row.name} time left", 1, x, baseline(y, size), text, size, colour, bold=row.runs_out_next)
    is_empty = used and not row.log and row.name not in layout.picture.marked.compared
    return [*clock, timer, *(draw_compared(layout, row, y) if is_empty else ())]


def draw_beside(layout: Layout, row: Row, key: str, text: str, colour: str) -> list[Shape]:
    """Write a text at a follower's left, or at another node's right. In the lowest row, it avoids the arrows."""
    if not text:
        return []
    if row.role == "follower":  # A follower's log is directly at its right.
        x = layout.x(row) - layout.half_width(row) - 20
        size = size_to_fit(text, 34, x - 8, bold=True)
        return [Text(f"{row.name} {key}", 1, x, layout.y[row.name] + 12, text, size, colour, "end", bold=True)]
    x = layout.x(row) + layout.half_width(row) + 26
    y = layout.y[row.name] + (54 if row.name == layout.picture.rows[-1].name else -28)
    size = size_to_fit(text, 36, layout.places.log_x - 20 - x, bold=True)
    return [Text(f"{row.name} {key}", 1, x, y, text, size, colour, bold=colour == layout.theme.bad)]


def draw_node(layout: Layout, row: Row) -> list[Shape]:
    """Draw a node. Its term is on a small dot at the lower right."""
    x, y, radius = layout.x(row), layout.y[row.name], layout.size(row)
    if layout.has_pills:
        return _draw_pill(layout, row, x, y)
    theme, key, crashed = layout.theme, row.name, row.status == "crashed"
    colour, ink = term_colour(row.term or 0), text_on_term(row.term or 0)
    name = short_name(row.name)
    rim = theme.muted if crashed else term_line(row.term or 0, theme)
    disc = Circle(f"{key} disc", 1, x, y, radius, colour, rim, 3)
    if crashed or row.is_learner:
        disc = Circle(f"{key} disc", 1, x, y, radius - 2, theme.ground, rim, 4, SOLID if crashed else DASHED)
        ink = theme.muted if crashed else theme.ink
    size = max(34.0, radius * 0.8)
    found: list[Shape] = [disc, draw_label(f"{key} name", x, baseline(y, size), name, size, ink)]
    found += _ring(layout, row, x, y, radius) + _timer(layout, row, x - radius * 0.5 - 20, y - radius * 0.4 - 18)
    dot, dot_x, dot_y = 24.0, x + radius * 0.8 + 4, y + radius * 0.74
    if (digits := len(term_text(row.term))) > 1:  # A long term needs a wider shape.
        width = 23 * digits + 14
        found.append(Box(f"{key} wide dot", 1, dot_x - dot, dot_y - dot, width, 2 * dot, dot, theme.ground, rim, 3))
        dot_x += width / 2 - dot
    else:
        found.append(Circle(f"{key} dot", 1, dot_x, dot_y, dot, theme.ground, rim, 3))
    term_ink = theme.muted if crashed else theme.ink
    found.append(draw_label(f"{key} term", dot_x, dot_y + 13, term_text(row.term), 38, term_ink))
    found += _question_mark(layout, row, x - radius * 0.8 - 6, dot_y)  # At the top, it would touch another node's term.
    return found + _badge(layout, row, x + radius * 0.74, y - radius * 0.7, radius * 0.35)


def _ring(layout: Layout, row: Row, x: float, y: float, radius: float) -> list[Shape]:
    """Draw the ring of a candidate, a leader or an old leader, and the crown."""
    theme, key = layout.theme, f"{row.name} ring"  # not translated
    if row.shown_role == "candidate":
        later = layout.later.row(row.name)
        ring: list[Shape] = [Circle(key, 1, x, y, radius + 9, "", theme.ink, 5)]
        if later is not None and later.role == "leader":
            # When the node becomes the leader, its crown moves down from here. It must not cross the caption.
            gap = max(16, min(100, y - radius - layout.places.top + 20))
            ring.append(faded(_crown_on(layout, row, x, y, radius, gap), 0))
        return ring
    if row.role == "leader":
        return [Circle(key, 1, x, y, radius + 9, "", theme.ring, 7), _crown_on(layout, row, x, y, radius, 16)]
    if row.role == "old":
        crown = _crown_on(layout, row, x, y, radius, 18)
        return [Circle(key, 1, x, y, radius + 10, "", theme.muted, 7, DOTTED), crown]
    return []


def _timer(layout: Layout, row: Row, x: float, y: float) -> list[Shape]:
    """Draw an election timer as a small clock. An arc around the node would look like a candidate's ring."""
    if not (row.timer or row.time_left) or row.is_dim or row.has_crown:
        return []
    key, colour = f"{row.name} timer", layout.theme.ink if row.runs_out_next else layout.theme.muted  # not translated
    angles = (radians(360 * row.timer * step / 24) for step in range(25))
    edge = (it for angle in angles for it in (x - 21 * sin(angle), y - 21 * cos(angle)))
    return [
        Box(f"{key} button", 1, x - 8, y - 37, 16, 10, 3, colour),
        Circle(f"{key} face", 1, x, y, 29, layout.theme.ground, colour, 4),
        Path(key, 1, (x, y, *edge, x, y), colour, 2, fill=colour),
        # Without a hand, a full clock would look like a dot.
        *([Path(f"{key} hand", 1, (x, y, x, y - 22), layout.theme.ground, 4)] if row.timer > 0.95 else []),
    ]


def _crown_on(layout: Layout, row: Row, x: float, y: float, radius: float, gap: float) -> Path:
    """Draw a crown on a node. If one crown has too little room, all get smaller, or all are at the side."""
    crowned = (it for it in layout.picture.rows if it is row or it.has_crown)
    room = min(map(layout.largest_crown, crowned))
    size = min(radius, room)
    if size >= _SMALLEST_CROWN or size == radius:
        return _draw_crown(layout, row, x, y - radius - gap + (6 if room < radius + 12 else 0), size)
    return _draw_crown(layout, row, x + radius + 42, y - 14, 40)


def _draw_crown(layout: Layout, row: Row, x: float, y: float, size: float) -> Path:
    """Draw a crown with its base at (x, y). `size` is the radius of a node that it suits."""
    colour = layout.theme.muted if row.role == "old" else layout.theme.crown
    points = tuple((y if place % 2 else x) + it * size / 62 for place, it in enumerate(_CROWN))
    return Path(f"{row.name} crown", 1, points, colour, 4, fill=colour)


def _question_mark(layout: Layout, row: Row, x: float, y: float) -> list[Shape]:
    """Draw "?" on a node that asks for pre-votes."""
    if not (row.status == "up" and row.is_pre_candidate and row.shown_role == "candidate"):
        return []
    theme, key = layout.theme, f"{row.name} badge"  # not translated
    mark = draw_label(f"{key} mark", x, y + 13, "?", 36, theme.ground)
    return [Circle(key, 1, x, y, 22, theme.ink, theme.ground, 4), mark]


def _badge(layout: Layout, row: Row, x: float, y: float, radius: float) -> list[Shape]:
    """Draw a node's status: a cross after a crash, a square after a stop, or a pause sign."""
    theme, key = layout.theme, f"{row.name} badge"  # not translated
    if row.status == "up" or row.never_ran:
        return []
    arm = radius * 0.42
    if row.is_stopped:
        side = 4 * arm
        return [Box(f"{key} square", 1, x - side / 2, y - side / 2, side, side, arm / 2, theme.muted, theme.ground, 4)]
    crashed = row.status == "crashed"
    ground = Circle(key, 1, x, y, radius, theme.bad if crashed else theme.ink, theme.ground, 4)
    cross = ((-arm, -arm, arm, arm), (-arm, arm, arm, -arm))
    bars = ((-arm * 0.7, -arm, -arm * 0.7, arm), (arm * 0.7, -arm, arm * 0.7, arm))
    lines = enumerate(cross if crashed else bars)
    sign = [Path(f"{key} {place}", 1, line, theme.ground, radius * 0.28) for place, line in lines]
    return [ground, *moved(sign, x, y)]


def _draw_pill(layout: Layout, row: Row, x: float, y: float) -> list[Shape]:
    """Draw a node in a row that is too low for a circle. It gets round ends, so it doesn't look like an entry."""
    theme, key, (width, height), term = layout.theme, row.name, PILL, row.term or 0
    left, top, found = x - width / 2, y - height / 2, list[Shape]()
    if ring := {"leader": theme.ring, "candidate": theme.ink, "old": theme.muted}.get(row.shown_role):
        found.append(Box(f"{key} ring", 1, left - 9, top - 9, width + 18, height + 18, 38, "", ring, 6))
    disc = Box(f"{key} disc", 1, left, top, width, height, 29, term_colour(term), term_line(term, theme), 3)
    if row.status == "crashed":
        name_ink = term_ink = theme.muted
        found.append(replace(disc, fill=theme.ground, line=theme.muted))
    elif row.is_learner:
        name_ink = term_ink = theme.ink
        found.append(replace(disc, fill=theme.ground, style=DASHED))
    else:
        name_ink, term_ink = text_on_term(term), "#FFFFFF"
        found += [disc, Box(f"{key} dot", 0.28, left + 60, top + 5, 48, 48, 24, "#000000")]
    found.append(draw_label(f"{key} name", left + 35, y + 13, short_name(row.name), 36, name_ink))
    found.append(draw_label(f"{key} term", left + 84, y + 12, term_text(row.term), 34, term_ink))
    if row.has_crown:
        # If a leader or candidate is directly above one crown, we draw all crowns at the side.
        ys = [(layout.y[it.name], it.role) for it in layout.picture.rows if it.role != "follower"]
        is_tight = any(b - a < 110 and role in ("leader", "old") for (a, _), (b, role) in pairwise(ys))
        found.append(_draw_crown(layout, row, *((x + width / 2 + 48, y - 8) if is_tight else (x, top - 12)), 36))
    return found + _question_mark(layout, row, left + width + 6, top - 5) + _badge(layout, row, left + width, top, 16)


def term_text(term: int | None) -> str:
    return "?" if term is None else str(term)


def draw_compared(layout: Layout, row: Row, y: float) -> list[Shape]:
    """Draw a frame around a node's last entry. An empty log gets a label instead."""
    index = row.log[-1].index if row.log else 1
    if index not in layout.columns or (not row.log and (row.last or row.snapshot)):
        return []
    key, x, width = f"{row.name} compared", layout.entry_x(index), layout.entry_width  # not translated
    edges = inner_edges(x, y - layout.cell_height / 2, width, layout.cell_height, -4)
    if row.log:  # From far away, a solid frame would make a dashed entry look committed.
        return [Box(key, 1, *edges, 15, "", layout.theme.ink, 6, SOLID if row.log[-1].state == "committed" else DASHED)]
    # An empty frame would look like an entry. The words have more room without it.
    size = size_to_fit(str(EMPTY_LOG), 36, width if row.time_left else 1.5 * width)
    return [Text(f"{key} text", 1, x, baseline(y, size), str(EMPTY_LOG), size, layout.theme.ink)]
