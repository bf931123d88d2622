"""Shows the table of a lesson's board as an HTML table."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from functools import partial

from msgspec.structs import replace

from raftlab.language import tr
from raftlab.scene.colours import term_colour, term_line, text_on_term
from raftlab.scene.sheet import SHAPE_LOOKS, Box, Sheet
from raftlab.web.elements import Child, Element, tag
from raftlab.web.page import Browser


def term_style(term: int, browser: Browser) -> str:
    """Return the style that gives an element the colours of a term."""
    return f"--fill:{term_colour(term)};--on:{text_on_term(term)};--line:{term_line(term, browser.theme)}"


def table(sheet: Sheet, browser: Browser, on_move: Callable[[str], object] | None = None) -> Child:
    """Return the sheet's table, or False if it has none. A click on a row calls `on_move` with the row's move."""
    sheet = _unwrapped(sheet)
    columns = max(map(len, sheet.rows), default=0)
    rows = (
        tag(
            "tr",
            _cells(row, columns, browser),
            aria_current=number == sheet.cursor and "true",
            data_reveal=number == sheet.cursor and bool(sheet.moves),
            on_click=partial(on_move, sheet.moves[number]) if on_move and sheet.moves else None,
        )
        for number, row in enumerate(sheet.rows)
    )
    name = "div.sheet.lines" if sheet.moves else "div.sheet"
    return columns > 0 and tag(name, tag("table", tag("tbody", rows)), tabindex=0, role="group", aria_label=tr("Table"))


def _unwrapped(sheet: Sheet) -> Sheet:
    """Return the sheet with the selected text in one row, because the browser wraps texts itself."""
    if sheet.cursor is None or sheet.cursor_rows == 1:
        return sheet
    start, end = sheet.cursor, sheet.cursor + sheet.cursor_rows
    *heads, last = sheet.rows[start]
    whole = (*heads, replace(last, text=" ".join(row[-1].text for row in sheet.rows[start:end])))
    rows, moves = (*sheet.rows[:start], whole, *sheet.rows[end:]), sheet.moves[: start + 1] + sheet.moves[end:]
    return replace(sheet, rows=rows, moves=moves, cursor_rows=1)


def _cells(row: tuple[Box, ...], columns: int, browser: Browser) -> Iterator[Element]:
    for column, box in enumerate(row, 1):
        is_shape, is_bar = box.look in SHAPE_LOOKS, box.look == "bar"
        bar_style = f"--part:{min(1, box.part):.3f};--start:{box.start:.3f}"
        bar = tag("i.later" if box.start else "i", style=bar_style, data_broken=box.part > 1)
        name, sign, value = box.text.partition("=")  # A long setting must break here, and not inside a number.
        text = box.text.replace(": ", "\n", 1) if box.starts_with_term else box.text
        if box.short_text and box.look == "strong" and browser.is_phone:  # Each node needs its own line.
            text = re.sub("  +", "\n", text)
        yield tag(
            f"td.is-{box.look}",
            is_bar and box.part > 0 and bar,
            tag("span", (name + sign, tag("wbr"), value) if value and len(row) == 1 else text),
            role=column == 1 < len(row) and not is_shape and "rowheader",
            colspan=column == len(row) and not is_shape and columns - column + 1,
            style=(is_shape or is_bar) and term_style(box.colour, browser),
        )
