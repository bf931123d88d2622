"""Draw the entries and the snapshot of a log."""

from __future__ import annotations

from math import inf
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.language import tr, tr_as
from raftlab.scene.colours import contrast, mix, term_colour, term_line, text_on_term
from raftlab.scene.drawing.layout import ENTRY_GAP, WITH_STRIPE, Layout
from raftlab.scene.drawing.parts import draw_label, draw_snapshot_lines, inner_edges
from raftlab.scene.measure import baseline, size_to_fit, width_of
from raftlab.scene.picture import JOINT, LEARNER, shortened, snapshot_text
from raftlab.scene.shapes import DASHED, SOLID, Box, Circle, Path, Shape, Text

if TYPE_CHECKING:
    from raftlab.scene.picture import Cell, Row

_TERM_WIDTH: Final = 104
"""In a wide entry, the term takes this much room at the left of the command."""


def draw_cell(layout: Layout, row: Row, cell: Cell, y: float) -> list[Shape]:
    """Draw a log entry: filled if it is committed, dashed if it isn't, and crossed out if it will be deleted."""
    theme, term = layout.theme, cell.term
    x = layout.entry_x(cell.index)
    width, height = layout.entry_width, layout.cell_height
    key = f"{row.name} entry {cell.index} {term}"  # not translated
    top = y - height / 2
    if cell.state == "lost":
        return draw_crossed_out(layout, key, cell, x, y, height)
    if cell.state == "committed":
        ink = text_on_term(term)
        fill = term_colour(term)
        line = term_line(term, theme) if theme.name == "light" else fill
        box = Box(key, 1, *inner_edges(x, top, width, height, 1.5), 11, fill, line, 3)
    else:
        ink = theme.ink
        fill = mix(theme.ground, term_colour(term), 0.2)
        box = Box(key, 1, *inner_edges(x, top, width, height, 2), 11, fill, term_line(term, theme), 4, DASHED)
    if layout.shows_only_terms:
        return [box, draw_label(f"{key} text", x + width / 2, y + 12, str(term), 34, ink)]
    found: list[Shape] = [box]
    if layout.are_rows_close or layout.places.is_narrow:
        cell = replace(cell, text=cell.skip_mark + cell.text)
    else:  # Inside the box, a request number is too small, and a "✗" looks like the key x.
        words = tr_as("entry", "skipped") if cell.is_skipped else ""
        if cell.request and not layout.has_tall_entries:
            number = f"#{cell.request.number} "
            words, cell = (number + words).strip(), replace(cell, text=cell.text.removeprefix(number))
        size = size_to_fit(words, 34, width, bold=True)
        found += [draw_label(f"{key} above", x + width / 2, top - 9, words, size, theme.ink)] if words else []
    notch, inset = 0.0, 0 if cell.state == "committed" else 4
    needs_two_lines = _two_lines(cell.text) and size_to_fit(cell.text, 36, width - 26, mono=True) < 30
    if height >= WITH_STRIPE and not needs_two_lines and layout.picture.names_terms:
        stripe, left, above = _draw_stripe(layout, key, term, x, top, height, inset, ink)
        if cell.request and layout.has_tall_entries:
            size = size_to_fit(str(cell.request), 38, width - 22, bold=True)
            found.append(draw_label(f"{key} request", x + width / 2, y + 10, str(cell.request), size, ink))
            cell, above = replace(cell, text=shortened(cell.command)), 80
        return [*found, *stripe, *_cell_text(layout, key, cell, x + left, y + above / 2, width - left, ink)]
    is_checked = layout.picture.check is not None and layout.picture.check.index == cell.index
    is_first = cell.starts_term or cell.index == layout.columns[0]
    is_short = layout.places.is_narrow and cell.command and len(cell.whole_label) <= 3  # Then the term fits.
    # Without room for the stripe, the term goes into a dark notch at the left.
    if not layout.picture.without_terms and (is_first or is_checked or is_short):
        notch = 36.0 if term < 10 else 56.0
        found.append(Box(f"{key} notch", 0.2, x + inset, top + inset, notch - inset, height - 2 * inset, 10, "#000000"))
        found.append(draw_label(f"{key} term", x + notch / 2 + 1, y + 13, str(term), 36, ink))
    return [*found, *_cell_text(layout, key, cell, x + notch, y, width - notch, ink)]


def draw_crossed_out(layout: Layout, key: str, cell: Cell, x: float, y: float, height: float) -> list[Shape]:
    """Draw an entry that is crossed out. It is filled if it was committed. Its text stays readable."""
    theme, width = layout.theme, layout.entry_width
    fill, line = mix(theme.ground, term_colour(cell.term), 0.2), term_line(cell.term, theme)
    style, ink = DASHED, theme.ink
    if cell.was_committed:
        fill, line, style, ink = term_colour(cell.term), theme.bad, SOLID, text_on_term(cell.term)
    box = Box(key, 1, *inner_edges(x, y - height / 2, width, height, 2), 11, fill, line, 4, style)
    stripe = list[Shape]()
    if layout.picture.names_terms and height >= WITH_STRIPE and not layout.shows_only_terms:
        stripe, left, above = _draw_stripe(layout, key, cell.term, x, y - height / 2, height, 4, ink)
        x, y, width, height = x + left, y + above / 2, width - left, height - above
    slope = height / 2 - 6
    shown = replace(cell, text=str(cell.term)) if layout.shows_only_terms else cell
    size = min(layout.command_size, height * 0.8)
    ends = (x - 2, y + slope + 4, x + width + 2, y - slope - 4)
    strike: list[Shape] = [Path(f"{key} strike", 1, ends, theme.bad, 8 if layout.has_wide_entries else 5)]
    if cell.was_committed and layout.has_large_entries:  # Large letters stay readable on top of the line.
        strike.insert(0, Path(f"{key} edge", 1, ends, theme.ground, 12 if layout.has_wide_entries else 8))
    elif cell.was_committed:  # On a term's full colour, a red line needs an edge and more width.
        hole = min(width - 28, width_of(shown.text, size, mono=True) + 8)  # Such a line must stop at the text.
        gap = Box(f"{key} gap", 1, x + (width - hole) / 2, y - slope, hole, 2 * slope, 0, fill)
        strike = [Path(f"{key} edge", 1, ends, theme.ground, 19), Path(f"{key} strike", 1, ends, theme.bad, 10), gap]
    return [box, *stripe, *strike, *_cell_text(layout, key, shown, x, y, width, ink, size)]


def _draw_stripe(
    layout: Layout, key: str, term: int, x: float, top: float, height: float, inset: float, ink: str
) -> tuple[list[Shape], float, float]:
    """Draw the stripe that names an entry's term. Also return the room that it takes at the left, and at the top.

    People take a number without the word "term" for the index.
    """
    shade = "#000000" if contrast(ink, "#000000") > 7 else "#FFFFFF"
    if layout.has_wide_entries:
        middle, y = x + _TERM_WIDTH / 2 + 2, top + height / 2
        return [
            Box(f"{key} notch", 0.25, x + inset, top + inset, _TERM_WIDTH - inset, height - 2 * inset, 9, shade),
            draw_label(f"{key} word", middle, y - 14, tr("term"), 30, ink),
            draw_label(f"{key} term", middle, y + 36, str(term), 60, ink),
        ], _TERM_WIDTH, 0  # fmt: skip
    words, width = tr("term {term}", term=term), layout.entry_width
    stripe = 44 if height >= 88 and width >= 200 and not layout.has_large_entries else 36
    size = size_to_fit(words, stripe - 4, width - 22, bold=True)
    return [
        Box(f"{key} notch", 0.25, x + inset, top + inset, width - 2 * inset, stripe - inset, 9, shade),
        Text(f"{key} term", 1, x + width / 2, top + stripe - 4, words, size, ink, "middle", bold=True),
    ], 0, stripe - 4  # fmt: skip


def _two_lines(label: str) -> list[str]:
    """Split a long label of a membership entry into two lines. For any other label, return []."""
    if label == JOINT:
        return label.replace("+", " +").split()
    name, _, role = label.partition(" ")
    return [name, role] if label == LEARNER.format(node=name) else []


def _cell_text(
    layout: Layout, key: str, cell: Cell, x: float, y: float, room: float, colour: str, most: float = inf
) -> list[Shape]:
    """Draw the text of an entry, in a size that fits into the width `room`."""
    borders = 26 if room == layout.entry_width else 14  # Beside a term, the text has only one border.
    size = size_to_fit(cell.text, min(most, layout.command_size), room - borders, mono=True)
    has_full_size = most >= layout.command_size and layout.cell_height >= 70
    if (lines := _two_lines(cell.text)) and size < 30 and has_full_size:  # In two lines, the letters can be larger.
        size = min(size_to_fit(it, 34, room - 14, mono=True) for it in lines)
        return [
            Text(f"{key} text {line}", 1, x + room / 2, y + down * size, line, size, colour, "middle", mono=True)
            for line, down in zip(lines, (-0.08, 0.76), strict=True)
        ]
    if cell.text.startswith("✗") and not cell.is_skipped:
        return _with_round_cross(layout, key, cell.text[1:], x + room / 2, y, room - borders, size, colour)
    text = Text(f"{key} text", 1, x + room / 2, baseline(y, size), cell.text, size, colour, "middle", mono=True)
    ends = (x + 8, y + size / 12, x + room - 8, y + size / 12)
    return [text, Path(f"{key} strike", 1, ends, colour, size / 12)] if cell.is_skipped else [text]


def _with_round_cross(
    layout: Layout, key: str, text: str, middle: float, y: float, room: float, most: float, colour: str
) -> list[Shape]:
    """Draw a command whose condition is false. Its "✗" is in a red disc, or it would look like the key x."""
    size = size_to_fit(f"  {text}", most, room, mono=True)
    left = middle - width_of(f"  {text}", size, mono=True) / 2
    x, theme = left + size / 2, layout.theme
    return [
        Circle(f"{key} disc", 1, x, y, size / 2, theme.bad),
        Text(f"{key} cross", 1, x, baseline(y, size * 0.9), "✗", size * 0.9, theme.ground, "middle", bold=True),
        Text(f"{key} text", 1, left + size * 1.2, baseline(y, size), text, size, colour, mono=True),
    ]


def draw_mark(layout: Layout, row: Row, cell: Cell, y: float) -> list[Shape]:
    """Draw a red frame around an entry. A thin gap keeps the frame visible beside an orange entry."""
    entry = (layout.entry_x(cell.index), y - layout.cell_height / 2, layout.entry_width, layout.cell_height)
    return [
        Box(f"{row.name} mark {cell.index} gap", 1, *inner_edges(*entry, 2), 10, "", layout.theme.ground, 5),
        Box(f"{row.name} mark {cell.index}", 1, *inner_edges(*entry, -3), 14, "", layout.theme.bad, 7),
    ]


def draw_snapshot(layout: Layout, row: Row, y: float) -> list[Shape]:
    """Draw one block for all entries that a snapshot replaces."""
    places, height = layout.places, layout.cell_height
    last = min(row.snapshot, layout.columns[-1])
    term = row.snapshot_term
    width = (last - layout.columns[0] + 1) * places.column - ENTRY_GAP
    key, x = f"{row.name} snapshot", places.log_x  # not translated
    if row.has_longer_snapshot:
        size = size_to_fit(tr("deleted"), 36, width, bold=True)
        return [draw_label(f"{key} text", x + width / 2, baseline(y, size), tr("deleted"), size, layout.theme.muted)]
    text = snapshot_text(row.snapshot)
    if row.shows_snapshot_term:
        text = tr("last term: {term}", term=term)
    elif width_of(named := tr("snapshot {entries}", entries=text), 32, bold=True) <= width - 48:
        text = named
    size = size_to_fit(text, 36, width - 48, bold=True)
    return [
        Box(key, 1, x, y - height / 2, width, height, 12, term_colour(term)),
        *draw_snapshot_lines(key, x, y - height / 2, height),
        draw_label(f"{key} text", x + width / 2 + 14, baseline(y, size), text, size, text_on_term(term)),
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
