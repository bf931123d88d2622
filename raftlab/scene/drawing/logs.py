"""Draw the labels around the logs: the indices of the columns, remarks, memories, groups and commit indices."""

from __future__ import annotations

from itertools import pairwise
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.language import listed, tr, tr_as
from raftlab.scene.colours import term_line
from raftlab.scene.drawing import label_keys
from raftlab.scene.drawing.deleted import draw_deleted, has_deleted_below
from raftlab.scene.drawing.layout import ENTRY_GAP, SMALLEST, Layout
from raftlab.scene.drawing.nodes import draw_beside
from raftlab.scene.drawing.parts import draw_label
from raftlab.scene.measure import size_to_fit, two_lines, width_of
from raftlab.scene.picture import IS_DONE
from raftlab.scene.places import PILL, WIDE
from raftlab.scene.shapes import Box, Path, Shape, Text
from raftlab.scene.words import off_screen

if TYPE_CHECKING:
    from raftlab.scene.picture import Picture, Row

_SMALLEST_REMARK: Final = 20
"""Nobody can read a remark with a smaller font."""
_COMMIT_SIZE: Final = 32


def draw_columns(layout: Layout) -> list[Shape]:
    """Draw the index above each column of entries, and highlight the column that the beat is about."""
    picture, places, theme, found = layout.picture, layout.places, layout.theme, list[Shape]()
    if not any(row.log for row in picture.rows):
        return found
    if picture.has_ballots:  # Paxos has no log, so its box has no index.
        x, y = places.log_x, places.top - 14
        return [
            Text("promised", 1, x - 24, y, tr_as("heading", "promised"), 34, theme.muted, "end"),
            Text("accepted", 1, x, y, tr_as("heading", "accepted"), 34, theme.muted),
        ]
    found += _title(layout)
    if layout.has_memory_column:
        found.append(Text("memory", 1, places.right - 94, places.top - 14, tr("memory"), 34, theme.muted, "middle"))
    last = picture.last_index
    for place, index in enumerate(it for it in layout.columns if it <= last):
        x, lit = places.log_x + place * places.column, index in (picture.lit, *picture.also_lit)
        if lit:  # The highlight has a gap at each partition line, so that it doesn't touch the line's words.
            cuts = map(layout.cut_y, picture.cuts)
            for part, (top, end) in enumerate(pairwise([places.top - 78, *cuts, places.bottom + 30])):
                key = f"lit {part}" if index == picture.lit else f"lit {part} {index}"  # not translated
                found.append(Box(key, 1, x - 6, top + 26, places.column + 4, end - top - 52, 16, theme.lit))
        text = str(index)
        colour = theme.ink if lit else theme.muted
        middle = x + layout.entry_width / 2
        size = size_to_fit(text, 34, places.column - 4, bold=lit)
        found.append(Text(f"column {index}", 1, middle, places.top - 14, text, size, colour, "middle", bold=lit))
    return found


def _title(layout: Layout) -> list[Shape]:
    """Write "entry" before the indices. If the first entries don't fit, say so, or they would look deleted."""
    places, hidden = layout.places, layout.columns[0] - 1 if layout.columns else 0
    x, y = places.log_x - 14, places.top - 14
    has_room = places.width == WIDE.width or len(layout.picture.bars) < 2  # On a phone, the bars are above the logs.
    if not (hidden and has_room and any(row.log and not row.snapshot for row in layout.picture.rows)):
        return [Text("columns", 1, x, y, tr("entry"), 34, layout.theme.muted, "end")]
    note, room = off_screen(hidden), x - places.leader_x - 50  # A crown can be at the left.
    lines = [note] if size_to_fit(note, 34, room) >= 30 else two_lines(note)
    size = min(size_to_fit(it, 34 if len(lines) == 1 else 30, room) for it in lines)
    return [
        Text(f"columns{' above' * up}", 1, x, y - up * size, line, size, layout.theme.ink, "end")  # not translated
        for up, line in enumerate(reversed(lines))
    ]


def draw_remark(layout: Layout, row: Row, y: float) -> list[Shape]:
    """Write the row's remark after its last entry. If the log leaves no room, try the left of the node, or below."""
    if not row.remark:
        return []
    if row.role != "follower" and not (row.log or row.fault):  # This empty log is too far from its node.
        return draw_beside(layout, row, "remark", row.remark, layout.theme.ink)
    x, room = _room_after_log(layout, row)
    # A remark about all nodes stays through many beats. At the left of a follower, their messages would cover it.
    prefers_below = row.role == "leader" or (layout.picture.has_common_remark and not layout.are_rows_close)
    if row.role == "follower" and not prefers_below and _size_in_two_lines(row.remark, room) < _SMALLEST_REMARK:
        if not _is_free_at_left(layout, row, y):
            return []
        x, room = _room_at_left(layout, row)
    lines = [row.remark] if size_to_fit(row.remark, 36, room) >= 30 else two_lines(row.remark)
    size = min(size_to_fit(it, 36 if len(lines) == 1 or layout.has_wide_entries else 30, room) for it in lines)
    is_tight = (size < _SMALLEST_REMARK and row.snapshot) or (size < 30 and prefers_below)
    if is_tight and not layout.are_rows_close:
        below = y + layout.cell_height / 2 + 42
        return [Text(f"{row.name} remark", 1, x - 16, below, row.remark, 34, layout.theme.ink, "end")]
    if size < _SMALLEST_REMARK:  # A long log leaves no room.
        return []
    top = y + size * (0.9 - 0.55 * len(lines))
    return [
        Text(f"{row.name} remark{' end' * at}", 1, x, top + at * size * 1.1, line, size, layout.theme.ink)
        for at, line in enumerate(lines)
    ]


def _size_in_two_lines(remark: str, room: float) -> float:
    return min(size_to_fit(it, 30, room) for it in two_lines(remark))


def _room_after_log(layout: Layout, row: Row) -> tuple[float, float]:
    """Return the x and the width for a remark after the log. A short remark stays inside a highlighted column."""
    places, column = layout.places, layout.picture.before_label(row, layout.columns)
    x, inside = places.log_x + column * places.column + 8, places.column - 16
    is_lit = layout.picture.lit in layout.columns[column : column + 1]
    right = places.right if row.commit_index is None else layout.commit_x - 16
    return x, inside if is_lit and _size_in_two_lines(row.remark, inside) >= 24 else max(1, right - x)


def _room_at_left(layout: Layout, row: Row) -> tuple[float, float]:
    """Return the x and the width for a remark at the left of a follower."""
    end = layout.places.follower_x - layout.radius - (36 if row.timer else 16)  # A clock sticks out of its node.
    width = min(220, end - 16)
    return end - width, width


def _is_free_at_left(layout: Layout, row: Row, y: float) -> bool:
    """Return whether no vote, fault, broken link or deleted entry needs the room at the left of a follower."""
    has_votes = row.name in layout.picture.refused or layout.picture.arrows()
    has_deleted = draw_deleted(layout, row, y) and not has_deleted_below(layout, row)
    return not (has_votes or has_deleted or row.fault or layout.picture.is_cut(row))


def draw_memory(layout: Layout, row: Row, y: float) -> list[Shape]:
    """Draw the node's state machine in a box behind the logs. Without room there, write it below the log."""
    places, theme, key = layout.places, layout.theme, f"{row.name} memory"  # not translated
    ink = theme.bad if row.memory and row.memory.is_wrong else theme.ink
    if not (layout.has_memory_column and row.memory):
        if not row.memory_line or layout.are_rows_close or has_deleted_below(layout, row):
            return []
        size = size_to_fit(row.memory_line, 34, places.right - places.log_x)
        return [Text(key, 1, places.log_x, y + layout.cell_height / 2 + 34, row.memory_line, size, ink)]
    x = layout.after_logs_x + 12
    width, height = places.right - x, min(172, layout.row_height - 12)
    scale, middle = height / 172, x + width / 2
    found: list[Shape] = [Box(key, 1, x, y - height / 2, width, height, 11, "", theme.muted, 3)]
    value, other = row.memory.value, row.memory.other
    lines = [(value, -46, 40), (other, -6, 40)] if other else [(value, -24, 60)]
    if request := row.memory.last_request:
        lines += (str(request), 36 if other else 28, 38), (IS_DONE, 74 if other else 68, 38)
    for at, (line, down, most) in enumerate(lines):
        size = size_to_fit(line, most * scale, width - 20, bold=True)
        found.append(draw_label(f"{key} {at}", middle, y + down * scale, line, size, ink))
    return found


def draw_group(layout: Layout, row: Row, y: float) -> list[Shape]:
    """Write the node's group behind the logs. Without room there, use the left of the followers if it is free."""
    if not (group := layout.groups.get(row.name)):
        return _group_at_left(layout, row, y)
    lines = [group] if width_of(group, 36) <= 152 else two_lines(group)
    x, top = layout.after_logs_x + 10, y + 32 - 20 * len(lines)
    return [
        Text(label_keys.group_line(row.name, place), 1, x, top + 40 * place, line, 36, layout.theme.ink)
        for place, line in enumerate(lines)
    ]


def _group_at_left(layout: Layout, row: Row, y: float) -> list[Shape]:
    spans = (sorted((layout.y[it.candidate], layout.y[it.voter])) for it in layout.picture.arrows())
    has_votes = row.name in layout.picture.refused or any(top <= y <= bottom for top, bottom in spans)
    has_deleted = any(name == row.name for name, _ in layout.picture.deleted)
    if not row.group or has_deleted or layout.picture.is_cut(row):
        return []
    if has_votes:  # A phone has the label below the picture. In joint consensus, the voter's answer has the label.
        is_elsewhere = layout.places.is_narrow or (layout.picture.config and layout.picture.config.outgoing)
        is_free = row.log and not (row.remark or row.fault or row.label)
        return draw_remark(layout, replace(row, remark=row.group), y) if is_free and not is_elsewhere else []
    x = layout.places.follower_x - (PILL[0] / 2 if layout.has_pills else layout.radius) - 16
    size = size_to_fit(row.group, SMALLEST, x - 8)
    width = width_of(row.group, size)
    if row.role != "follower":  # In a narrow picture, the node would cover the label.
        x = max(x, min(layout.x(row) + layout.half_width(row) + 24 + width, layout.places.log_x - 12))
    return [
        Box(f"{row.name} group gap", 1, x - width - 12, y - 5, width + 20, 10, 0, layout.theme.ground),  # Hides dots.
        Text(label_keys.group(row.name), 1, x, y + 12, row.group, size, layout.theme.ink, "end"),
    ]


def last_terms(picture: Picture) -> list[tuple[int, list[str]]]:
    """If the terms of the last entries decide an election, return the candidates' and the voters' term and names."""
    rows = [it for it in picture.rows if it.name in picture.marked.compared and it.log and not it.has_newer]
    candidates = [it for it in rows if any(bar.has_votes and bar.node == it.name for bar in picture.bars)]
    voters = [it for it in rows if it not in candidates]
    left, right = ({it.log[-1].term for it in side} for side in (candidates, voters))
    if picture.without_terms or picture.is_asked or not (len(left) == len(right) == 1 and left != right):
        return []
    return [(side[0].log[-1].term, [it.name for it in side]) for side in (candidates, voters)]


def draw_last_terms(layout: Layout) -> list[Shape]:
    """Compare the `last_terms` in large letters in the free space."""
    sides, theme, left = last_terms(layout.picture), layout.theme, layout.places.margin
    top, room = layout.free_place(0)
    if not sides or room < 230 or layout.places.leader_x < WIDE.leader_x or layout.picture.client:
        return []
    y, sign = top + min(60, room - 230), ">" if sides[0] > sides[1] else "<"
    found: list[Shape] = [
        Text("last terms", 1, left + 300, y + 40, tr("The last entries:"), 40, theme.muted, "middle"),
        draw_label("last terms sign", left + 300, y + 136, sign, 88, theme.ink),
    ]
    for (term, side), x in zip(sides, (left + 128, left + 472), strict=True):
        key, words, names = f"last terms {side[0]}", tr("term {term}", term=term), listed(side)  # not translated
        found += [
            draw_label(key, x, y + 140, words, size_to_fit(words, 84, 264, bold=True), term_line(term, theme)),
            draw_label(f"{key} nodes", x, y + 204, names, size_to_fit(names, 48, 264, bold=True), theme.ink),
        ]
    return found


def draw_commit_index(layout: Layout, row: Row, y: float) -> list[Shape]:
    """Underline a node's entries up to its commit index. All nodes have their labels in one column after the logs."""
    if not layout.columns or row.commit_index is None:
        return []
    key, ink, found = f"{row.name} commit", layout.theme.ink, list[Shape]()  # not translated
    if row.commit_index >= layout.columns[0] and not has_deleted_below(layout, row):
        end = layout.entry_x(min(row.commit_index, layout.columns[-1]) + 1) - ENTRY_GAP
        below = y + layout.cell_height / 2 + 12
        found.append(Path(key, 1, (layout.places.log_x, below, end, below, end, below - 8), ink, 5))
    x, size = layout.commit_x, _COMMIT_SIZE
    words, longest = (
        tr("commit index {index}", index=it)
        for it in (row.commit_index, max(other.commit_index or 0 for other in layout.picture.rows))
    )
    lines = [words] if x + width_of(longest, size) <= layout.places.right else two_lines(words)
    top = y + size * (0.9 - 0.55 * len(lines))
    return found + [
        Text(f"{key} text{' end' * at}", 1, x, top + at * size * 1.1, line, size, ink) for at, line in enumerate(lines)
    ]
