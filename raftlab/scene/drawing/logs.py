"""Draw a node's log: its entries, its snapshot, and the labels about them."""

from __future__ import annotations

from itertools import pairwise
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.language import listed, tr
from raftlab.scene.colours import contrast, mix, term_colour, term_line, text_on_term
from raftlab.scene.drawing.layout import SMALLEST, WITH_BAND, Layout
from raftlab.scene.drawing.nodes import draw_beside
from raftlab.scene.drawing.parts import draw_label, draw_pressed, inner_edges
from raftlab.scene.measure import size_to_fit, two_lines, width_of
from raftlab.scene.picture import COLUMNS, JOINT, snapshot_text
from raftlab.scene.places import WIDE
from raftlab.scene.shapes import DASHED, SOLID, Box, Path, Shape, Text
from raftlab.scene.story.after_action import off_screen

if TYPE_CHECKING:
    from raftlab.scene.picture import Cell, Check, Row

_BAND: Final = 36
"""The stripe that names an entry's term has this height."""


def draw_columns(layout: Layout) -> list[Shape]:
    """Draw the index above each column of entries, and highlight the column that the beat is about."""
    picture, places, theme, found = layout.picture, layout.places, layout.theme, list[Shape]()
    if not any(row.log for row in picture.rows):
        return found
    title, colour = tr("entry"), theme.muted
    if picture.tickets and layout.columns[0] > 1:  # A ticket without a visible entry would look like a lost entry.
        title, colour = off_screen(layout.columns[0] - 1), theme.ink
    found.append(Text("columns", 1, places.log_x - 14, places.top - 14, title, 34, colour, "end"))
    ends = [row.log[-1].index if row.log else row.snapshot for row in picture.rows]
    last = max(picture.lit, *ends, *(cell.index for _, cell in picture.deleted))
    for place, index in enumerate(it for it in layout.columns if it <= last):
        x, lit = places.log_x + place * places.column, index in (picture.lit, *picture.also_lit)
        if lit:  # The highlight has a gap at each partition line, so that it doesn't touch the line's words.
            cuts = [(layout.ys[it - 1] + layout.ys[it]) / 2 for it in picture.cuts]
            for part, (top, end) in enumerate(pairwise([places.top - 78, *cuts, places.bottom + 30])):
                key = f"lit {part}" if index == picture.lit else f"lit {part} {index}"  # not translated
                found.append(Box(key, 1, x - 6, top + 26, places.column + 4, end - top - 52, 16, theme.lit))
        text = str(index)
        colour = theme.ink if lit else theme.muted
        middle = x + (places.column - 8) / 2
        size = size_to_fit(text, 34, places.column - 4, bold=lit)
        found.append(Text(f"column {index}", 1, middle, places.top - 14, text, size, colour, "middle", bold=lit))
    return found


def draw_remark(layout: Layout, row: Row, y: float) -> list[Shape]:
    """Write the row's remark after its last entry. A leader's or candidate's empty log is too far from its node."""
    if not row.remark:
        return []
    if row.role != "follower" and not (row.log or row.fault):
        return draw_beside(layout, row, "remark", row.remark, layout.theme.ink)
    place = row.filled(layout.columns)
    x = layout.places.log_x + place * layout.places.column + 8
    room, inside = layout.places.right - x, layout.places.column - 16
    is_lit = layout.picture.lit in layout.columns[place : place + 1]
    if is_lit and all(size_to_fit(it, 30, inside) >= 24 for it in two_lines(row.remark)):
        room = inside  # A short remark must not stick out of the highlighted column.
    if row.role == "follower" and any(size_to_fit(it, 30, room) < 20 for it in two_lines(row.remark)):
        if row.name in layout.picture.refused or layout.picture.arrows() or layout.picture.is_cut(row):
            return []  # A vote or a broken link needs the room at the left.
        room = min(220, layout.places.line_x - layout.radius - 32)  # A long log leaves room only at the left.
        x = layout.places.line_x - layout.radius - 16 - room
    lines = [row.remark] if size_to_fit(row.remark, 36, room) >= 30 else two_lines(row.remark)
    size = min(size_to_fit(it, 36 if len(lines) == 1 else 30, room) for it in lines)
    if size < 20 and row.snapshot and not layout.are_rows_close:
        below = y + layout.cell_height / 2 + 42
        return [Text(f"{row.name} remark", 1, x - 16, below, row.remark, 34, layout.theme.ink, "end")]
    if size < 20:  # A long log leaves no room.
        return []
    top = y + size * (0.9 - 0.55 * len(lines))
    return [
        Text(f"{row.name} remark{' end' * at}", 1, x, top + at * size * 1.1, line, size, layout.theme.ink)
        for at, line in enumerate(lines)
    ]


def draw_group(layout: Layout, row: Row, y: float) -> list[Shape]:
    """Write the node's group at the left of the followers, unless votes or deleted entries need this room."""
    spans = (sorted((layout.y[it.candidate], layout.y[it.voter])) for it in layout.picture.arrows())
    has_votes = row.name in layout.picture.refused or any(top <= y <= bottom for top, bottom in spans)
    has_deleted = any(name == row.name for name, _ in layout.picture.deleted)
    if not row.group or has_votes or has_deleted or layout.picture.is_cut(row):
        return []
    x, width = layout.places.line_x - layout.radius - 16, width_of(row.group, 32)
    if row.role != "follower":  # In a narrow picture, the node would cover the label.
        x = max(x, min(layout.x(row) + layout.reach(row) + 24 + width, layout.places.log_x - 12))
    return [
        Box(f"{row.name} group gap", 1, x - width - 12, y - 5, width + 20, 10, 0, layout.theme.ground),  # Hides dots.
        Text(f"{row.name} group", 1, x, y + 11, row.group, 32, layout.theme.muted, "end"),
    ]


def draw_mark(layout: Layout, row: Row, cell: Cell, y: float) -> list[Shape]:
    """Draw a red frame around an entry. A thin gap keeps the frame visible beside an orange entry."""
    entry = (layout.entry_x(cell.index), y - layout.cell_height / 2, layout.places.column - 8, layout.cell_height)
    return [
        Box(f"{row.name} mark {cell.index} gap", 1, *inner_edges(*entry, 2), 10, "", layout.theme.ground, 5),
        Box(f"{row.name} mark {cell.index}", 1, *inner_edges(*entry, -3), 14, "", layout.theme.bad, 7),
    ]


def draw_last_terms(layout: Layout) -> list[Shape]:
    """If the terms of the last entries decide an election, compare them in large letters in the free space."""
    picture, theme, left = layout.picture, layout.theme, layout.places.margin
    rows = [it for it in picture.rows if it.name in picture.marked.compared and it.log and not it.has_newer]
    own = [it for it in rows if any(bar.has_votes and bar.node == it.name for bar in picture.bars)]
    others = [it for it in rows if it not in own]
    terms = [{it.log[-1].term for it in side} for side in (own, others)]
    top, room = layout.free_place(0)
    has_room = room >= 230 and layout.places.forward_x >= WIDE.forward_x and not (picture.is_asked or picture.client)
    are_two_terms = len(terms[0]) == len(terms[1]) == 1 and terms[0] != terms[1]  # Each side has its own single term.
    if not has_room or picture.without_terms or not are_two_terms:
        return []
    y, sign = top + min(60, room - 230), ">" if max(terms[0]) > max(terms[1]) else "<"
    found: list[Shape] = [
        Text("last terms", 1, left + 300, y + 40, tr("The last entries:"), 40, theme.muted, "middle"),
        draw_label("last terms sign", left + 300, y + 136, sign, 88, theme.ink),
    ]
    for side, x in ((own, left + 128), (others, left + 472)):
        term, names = side[0].log[-1].term, listed([it.name for it in side])
        key, words = f"last terms {side[0].name}", tr("term {term}", term=term)  # not translated
        found += [
            draw_label(key, x, y + 140, words, size_to_fit(words, 84, 264, bold=True), term_line(term, theme)),
            draw_label(f"{key} nodes", x, y + 204, names, size_to_fit(names, 48, 264, bold=True), theme.ink),
        ]
    return found


def draw_check(layout: Layout, check: Check) -> list[Shape]:
    """Draw the leader's question at the entry that the follower compares. A missing entry gets an empty box."""
    theme, places, row = layout.theme, layout.places, layout.rows[check.node]
    x, top, width = layout.entry_x(check.index), layout.y[row.name] - layout.cell_height / 2, places.column - 8
    colour = theme.bad if check.matches is False else theme.ink
    found: list[Shape] = [Box("check ring", 1, *inner_edges(x, top, width, layout.cell_height, -3), 14, "", colour, 5)]
    if all(it.index != check.index for it in row.log):
        size = size_to_fit(tr("missing"), 32, width - 14)
        y = layout.y[row.name] + size * 0.35
        found.append(Text("check missing", 1, x + width / 2, y, tr("missing"), size, theme.muted, "middle"))
    for index in (it for it in check.failed if it in layout.columns):
        has_entry = any(it.index == index for it in row.log)
        left, words = layout.entry_x(index), tr("no match") if has_entry else tr("missing")
        size = size_to_fit(words, 28, width, bold=True)
        y = top - 8 if has_entry else layout.y[row.name] + size * 0.35
        found.append(draw_label(f"check {index}", left + width / 2, y, words, size, theme.bad))
    if check.is_in_message:
        return found
    height, middle = min(58.0, max(44, layout.gap - 20)), x + width / 2
    size = size_to_fit(check.words, min(36, height - 8), places.right - places.log_x - 28, bold=True)
    wide = width_of(check.words, size, bold=True) + 28
    left = max(places.log_x, min(middle - wide / 2, places.right - wide))
    bottom = top - min(22.0, layout.gap - height - 3)
    tip = (middle - 14, bottom - 2, middle, top - 4, middle + 14, bottom - 2)
    end, y = layout.x(row) - layout.reach(row) - 26, layout.y[row.name]
    is_free = row.role == "follower" and not (layout.picture.bars or layout.picture.deleted)
    has_deleted = _has_deleted_below(layout, row)
    is_first = row is layout.picture.rows[0] and not (layout.are_rows_close or has_deleted or row.commit_index)
    if is_first or (layout.are_rows_close and row is layout.picture.rows[-1]):
        # Above this row, the question would cover the entries of another node, or their numbers.
        edge, left = top + layout.cell_height, min(left, x + width - wide - 28) if has_deleted else left
        bottom, tip = edge + 20 + height, (middle - 14, edge + 22, middle, edge + 4, middle + 14, edge + 22)
    elif check.matches is not None and layout.are_rows_close and is_free and end - wide >= places.margin:
        # Between two close rows, the result would seem to belong to both. So it moves to where the message was.
        left, bottom, tip = end - wide, y + height / 2, (end - 2, y - 12, end + 16, y, end - 2, y + 12)
    return [
        *found,
        Path("check tip", 1, tip, colour, 2, fill=colour),
        Box("check", 1, left, bottom - height, wide, height, 12, colour),
        draw_label("check text", left + wide / 2, bottom - height / 2 + size * 0.35, check.words, size, theme.ground),
    ]


def draw_commit_index(layout: Layout, row: Row, y: float) -> list[Shape]:
    """Underline the entries of which a node knows that they are committed."""
    if not layout.columns or row.commit_index < layout.columns[0]:
        return []
    if _has_deleted_below(layout, row):
        return []
    end = layout.entry_x(min(row.commit_index, layout.columns[-1]) + 1) - 8
    key, ink, y = f"{row.name} commit", layout.theme.ink, y + layout.cell_height / 2 + 12  # not translated
    line = Path(key, 1, (layout.places.log_x, y, end, y, end, y - 8), ink, 5)
    words = tr("{node} knows: committed up to {index}", node=row.name, index=row.commit_index)
    size = size_to_fit(words, min(32, layout.gap - 18), layout.places.right - layout.places.log_x)
    start = max(layout.places.log_x, end - width_of(words, size))
    text = Text(f"{key} text", 1, start, y + size + 2, words, size, ink)
    short = tr("commit index {index}", index=row.commit_index)
    x = layout.entry_x(row.log[-1].index + 1) if row.log else end
    if size < 32 and not row.remark and x + 16 + width_of(short, 36) <= layout.places.right:
        text = Text(text.key, 1, x + 16, layout.y[row.name] + 13, short, 36, ink)  # The rows leave no room below.
    elif size < 28:
        return [line]  # Nobody could read the words.
    return [line, text]


def _has_deleted_below(layout: Layout, row: Row) -> bool:
    y = layout.y[row.name]
    return any(isinstance(it, Box) and it.y > y for it in draw_deleted(layout, row, y))


def draw_deleted(layout: Layout, row: Row, y: float) -> list[Shape]:
    """If a node has just deleted entries, draw them crossed out, beside the node or below their old places."""
    every = [cell for name, cell in layout.picture.deleted if name == row.name]
    cells = [cell for cell in every if cell.index in layout.columns]
    if not cells:
        return []
    # Between two rows, whose entry would it be? If one row has this problem, all rows use the same place.
    is_tight = layout.are_rows_close or any(name != layout.picture.rows[-1].name for name, _ in layout.picture.deleted)
    has_check = layout.picture.check is not None and row is layout.picture.rows[-1]  # The columns matter.
    beside = _deleted_beside(layout, row, every, y) or _deleted_beside(layout, row, cells, y)
    if is_tight and not has_check and beside:
        return beside
    if layout.gap < 40:
        return []
    is_lowest = row is layout.picture.rows[-1] and layout.cell_height >= WITH_BAND  # No other row needs the room.
    height = WITH_BAND if is_lowest else min(50.0, layout.gap - 8)
    y += layout.cell_height / 2 + 4 + height / 2
    found: list[Shape] = []
    for cell in cells:
        key = f"{row.name} deleted {cell.index}"  # not translated
        found += _lost(layout, key, cell, layout.entry_x(cell.index), y, height)
    # Below an entry that stays, the word would seem to be about that entry.
    x, is_last = layout.entry_x(cells[-1].index + 1) + 6, all(it.index <= cells[-1].index for it in row.log)
    labels = (tr("deleted"),) if is_lowest else (tr("deleted on {node}", node=row.name), tr("deleted"))
    if is_last and (label := next((it for it in labels if x + width_of(it, 32) <= layout.places.right), "")):
        found.append(Text(f"{row.name} deleted", 1, x, y + 11, label, 32, layout.theme.bad))
    elif is_lowest and not has_check and cells[0].index > layout.columns[0]:
        x = layout.entry_x(cells[0].index) - 12
        found.append(Text(f"{row.name} deleted", 1, x, y + 11, f"{tr('deleted')} →", 32, layout.theme.bad, "end"))
    return found


def _deleted_beside(layout: Layout, row: Row, cells: list[Cell], y: float) -> list[Shape]:
    """Draw deleted entries in their full size, at the left of a follower. Return nothing if there is no room."""
    picture, places, word = layout.picture, layout.places, tr("deleted")
    left = places.line_x - layout.radius - 16 - len(cells) * places.column
    start = left - 12 - width_of(word, SMALLEST)
    # A leader's crown reaches into the row above the leader.
    is_near = any(it.role != "follower" and 0 <= layout.y[it.name] - y < 170 for it in picture.rows)
    free = places.forward_x + 40 if is_near else places.margin
    is_taken = picture.bars or picture.is_asked or picture.arrows() or picture.is_cut(row)
    has_client = any(it and it.node == row.name for it in (picture.client, *picture.waiting))
    if start < places.margin or left < free or is_taken or has_client:
        return []
    label = Text(f"{row.name} deleted", 1, start, y + 13, word, SMALLEST, layout.theme.bad)
    found: list[Shape] = [label] if start >= free else []
    if found and len(cells) == 1 and layout.cell_height >= WITH_BAND:  # The entry is far from its column.
        words = tr("entry {index}", index=cells[0].index)
        index = Text(f"{row.name} deleted index", 1, left - 12, y + 32, words, SMALLEST, layout.theme.bad, "end")
        found = [replace(label, y=y - 6), index]
    for place, cell in enumerate(cells):
        key = f"{row.name} deleted {cell.index}"  # not translated
        found += _lost(layout, key, cell, left + place * places.column, y, layout.cell_height)
    return found


def _lost(layout: Layout, key: str, cell: Cell, x: float, y: float, height: float) -> list[Shape]:
    """Draw an entry that is crossed out. It stays filled or dashed, and its text stays readable."""
    theme, width = layout.theme, layout.places.column - 8
    fill, line = mix(theme.ground, term_colour(cell.term), 0.2), term_line(cell.term, theme)
    style, ink = DASHED, theme.ink
    if cell.was_committed:
        fill, line, style, ink = term_colour(cell.term), theme.bad, SOLID, text_on_term(cell.term)
    box = Box(key, 1, *inner_edges(x, y - height / 2, width, height, 2), 11, fill, line, 4, style)
    band, has_terms = list[Shape](), not (layout.picture.without_terms or layout.picture.has_ballots)
    if has_terms and height >= WITH_BAND and layout.places.columns <= COLUMNS:
        band = _draw_band(layout, key, cell.term, x, y - height / 2, 4, ink)
        y, height = y + _BAND / 2 - 2, height - _BAND + 4
    slope = height / 2 - 6
    strike = [Path(f"{key} strike", 1, (x + 6, y + slope, x + width - 6, y - slope), theme.bad, 5)]
    if cell.was_committed:  # On a term's full colour, a red line needs an edge and more width.
        ends = (x - 2, y + slope + 4, x + width + 2, y - slope - 4)
        strike = [Path(f"{key} edge", 1, ends, theme.ground, 19), Path(f"{key} strike", 1, ends, theme.bad, 10)]
    shown = replace(cell, text=str(cell.term)) if layout.places.columns > COLUMNS else cell
    size = min(36, height * 0.8)
    hole = min(width - 28, width_of(shown.text, size, mono=True) + 8)  # The line stops at the text.
    gap = Box(f"{key} gap", 1, x + (width - hole) / 2, y - slope, hole, 2 * slope, 0, fill)
    return [box, *band, *strike, gap, *_cell_text(layout, key, shown, x, y, width, ink, size)]


def draw_cell(layout: Layout, row: Row, cell: Cell, y: float) -> list[Shape]:
    """Draw a log entry: filled if it is committed, dashed if it isn't, and crossed out if it will be deleted."""
    places, theme, term = layout.places, layout.theme, cell.term
    x = layout.entry_x(cell.index)
    width, height = places.column - 8, layout.cell_height
    key = f"{row.name} entry {cell.index} {term}"  # not translated
    top = y - height / 2
    if cell.state == "lost":
        return _lost(layout, key, cell, x, y, height)
    if cell.state == "committed":
        ink = text_on_term(term)
        fill = term_colour(term)
        line = term_line(term, theme) if theme.name == "light" else fill
        box = Box(key, 1, *inner_edges(x, top, width, height, 1.5), 11, fill, line, 3)
    else:
        ink = theme.ink
        fill = mix(theme.ground, term_colour(term), 0.2)
        box = Box(key, 1, *inner_edges(x, top, width, height, 2), 11, fill, term_line(term, theme), 4, DASHED)
    if places.columns > COLUMNS:
        return [box, draw_label(f"{key} text", x + width / 2, y + 12, str(term), 34, ink)]
    found: list[Shape] = [box]
    notch, inset = 0.0, 0 if cell.state == "committed" else 4
    has_room = height >= WITH_BAND and (cell.text != JOINT or size_to_fit(JOINT, 36, width - 26, mono=True) >= 30)
    if has_room and not (layout.picture.without_terms or layout.picture.has_ballots):
        found += _draw_band(layout, key, term, x, top, inset, ink)
        return [*found, *_cell_text(layout, key, cell, x, y + _BAND / 2 - 2, width, ink)]
    is_checked = layout.picture.check is not None and layout.picture.check.index == cell.index
    is_first = cell.starts_term or cell.index == layout.columns[0]
    is_short = layout.places.bars_on_top and 0 < len(cell.command) <= 3  # A phone has room for this entry's term.
    if not layout.picture.without_terms and (is_first or is_checked or is_short):
        notch = 36.0 if term < 10 else 56.0
        found.append(Box(f"{key} notch", 0.2, x + inset, top + inset, notch - inset, height - 2 * inset, 10, "#000000"))
        found.append(draw_label(f"{key} term", x + notch / 2 + 1, y + 13, str(term), 36, ink))
    return [*found, *_cell_text(layout, key, cell, x + notch, y, width - notch, ink)]


def _draw_band(layout: Layout, key: str, term: int, x: float, top: float, inset: float, ink: str) -> list[Shape]:
    """Draw the stripe that names an entry's term. People take a number without the word "term" for the index."""
    words, width = tr("term {term}", term=term), layout.places.column - 8
    size = size_to_fit(words, 32, width - 22, bold=True)
    shade = "#000000" if contrast(ink, "#000000") > 7 else "#FFFFFF"
    return [
        Box(f"{key} notch", 0.25, x + inset, top + inset, width - 2 * inset, _BAND - inset, 9, shade),
        Text(f"{key} term", 1, x + width / 2, top + 32, words, size, ink, "middle", bold=True),
    ]


def _cell_text(
    layout: Layout, key: str, cell: Cell, x: float, y: float, room: float, colour: str, most: float = 36
) -> list[Shape]:
    """Draw the text of an entry, in a size that fits into the width `room`."""
    borders = 26 if room == layout.places.column - 8 else 14  # Beside a term, the text has only one border.
    size = size_to_fit(cell.text, most, room - borders, mono=True)
    has_full_size = most == 36 and layout.cell_height >= 70
    if cell.text == JOINT and size < 30 and has_full_size:  # In two lines, the letters can be larger.
        size, (old, new) = size_to_fit("+new", 34, room - 14, mono=True), JOINT.split("+")
        return [
            Text(f"{key} text {line}", 1, x + room / 2, y + down * size, line, size, colour, "middle", mono=True)
            for line, down in ((old, -0.08), (f"+{new}", 0.76))
        ]
    return [Text(f"{key} text", 1, x + room / 2, y + size * 0.35, cell.text, size, colour, "middle", mono=True)]


def draw_snapshot(layout: Layout, row: Row, y: float) -> list[Shape]:
    """Draw one block for all entries that a snapshot replaces."""
    places, height = layout.places, layout.cell_height
    last = min(row.snapshot, layout.columns[-1])
    term = row.snapshot_term
    width = (last - layout.columns[0] + 1) * places.column - 8
    key, x = f"{row.name} snapshot", places.log_x  # not translated
    text = tr("term {term}", term=term) if row.shows_snapshot_term else snapshot_text(row.snapshot)
    size = size_to_fit(text, 36, width - 48, bold=True)
    return [
        Box(key, 1, x, y - height / 2, width, height, 12, term_colour(term)),
        *draw_pressed(key, x, y - height / 2, height),
        draw_label(f"{key} text", x + width / 2 + 14, y + size * 0.35, text, size, text_on_term(term)),
    ]


def draw_older(layout: Layout, row: Row, y: float) -> list[Shape]:
    """Draw two thin stripes at the left of a log, to show that it has older entries."""
    term = row.log[0].term if row.log else row.term or 1
    x, top, height = layout.places.log_x, y - layout.cell_height / 2, layout.cell_height
    return [
        Box(f"{row.name} older 0", 0.75, x - 12, top + 4, 5, height - 8, 2, term_colour(term)),
        Box(f"{row.name} older 1", 0.45, x - 21, top + 10, 5, height - 20, 2, term_colour(term)),
    ]


def draw_newer(layout: Layout, row: Row, y: float) -> list[Shape]:
    """Draw two thin stripes at the right of a log, to show that it has newer entries."""
    x, height = layout.places.log_x + len(layout.columns) * layout.places.column, layout.cell_height
    top, colour = y - height / 2, term_colour(row.log[-1].term)
    return [
        Box(f"{row.name} newer 0", 0.75, x - 3, top + 4, 5, height - 8, 2, colour),
        Box(f"{row.name} newer 1", 0.45, x + 6, top + 10, 5, height - 20, 2, colour),
    ]
