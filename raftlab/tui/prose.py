"""Converts simple Markdown into lines for a pane: paragraphs, lists, code, **bold** and *italic* text."""

from __future__ import annotations

import re
from typing import Final

from rich.cells import cell_len

from raftlab.core.widths import WORD, cut
from raftlab.scene.cells import BOLD, Canvas
from raftlab.tui.cells import ITALIC, REVERSE
from raftlab.tui.pane import Line, Pane, Piece
from raftlab.view.markdown import blocks, spans

_STYLES: Final = {"strong": BOLD, "em": ITALIC}


def prose(text: str, ink: str = "ink", attributes: int = 0) -> list[Line]:
    """Return a line for each paragraph, list item and line of code. A ProsePane wraps these lines later."""
    return [
        (Piece(f"    {words}", "muted"),)
        if kind == "code"
        else marked(f"{mark} {words}" if mark else words, ink, attributes)
        for kind, words, mark in blocks(text)
    ]


def marked(line: str, ink: str = "ink", attributes: int = 0) -> Line:
    """Convert the Markdown in one line, such as **bold**, into pieces with styles."""
    return tuple(
        Piece(text, "gold_text" if "code" in (outer, inner) else ink, attributes | _STYLES.get(outer, 0))
        for outer, part in spans(line)
        for inner, text in (spans(part) if outer == "strong" else [("", part)])
    )


class ProsePane(Pane):
    """A pane that wraps all long lines between words, even lines with several styles."""

    _wanted_top: int | None = None

    def scroll_to_row(self, row: int) -> None:
        """Stay as near to a row as the pane's height allows, until the user scrolls."""
        self._wanted_top = row
        self.redraw()

    def scroll_lines(self, rows: int) -> None:
        self._wanted_top = None
        super().scroll_lines(rows)

    def draw(self) -> Canvas:
        if self._wanted_top is not None:
            self.top = self._wanted_top
        return super().draw()

    def rows(self, line: Line, room: int) -> list[Line]:
        rows = flow(line, room)
        if line and line[0].attributes & REVERSE:  # The highlight of a chosen line fills the whole width.
            widths = (sum(cell_len(piece.text) for piece in row) for row in rows)
            return [
                (*row, Piece(" " * (room - width), row[0].ink, row[0].attributes))
                for row, width in zip(rows, widths, strict=True)
            ]
        return rows


def flow(line: Line, room: int) -> list[Line]:
    """Wrap a line at `room` cells. Indent the later rows of a list item. Split a word that fills more than a row."""
    text = "".join(piece.text for piece in line)
    if cell_len(text) <= room:
        return [line]
    mark = re.match(r"\s*(?:[•▸]|\d+[.) ])\s+", text)
    inset = len(mark[0]) if mark else len(text) - len(text.lstrip(" "))
    rows: list[Line] = []
    start = stop = 0
    # The keys ← and esc stay in the same row as their word.
    for word in re.finditer(f"(?:← |esc )?{WORD}", text):
        room_here = room - inset if start else room
        if cell_len(text[start : word.end()]) > room_here and word.start() > (start or inset):
            rows.append(_part(line, start, stop))
            start = word.start()
        stop = word.end()
        while cell_len(text[start:stop]) > (room_here := room - inset if start else room) > inset:
            end = start + _first_piece(text[start:stop], room_here)
            rows.append(_part(line, start, end))
            start = end
    rows.append(_part(line, start, stop))
    space = [Piece(" " * inset, line[0].ink, line[0].attributes & REVERSE)] if inset else []
    return [rows[0], *((*space, *row) for row in rows[1:])]


def _first_piece(word: str, room: int) -> int:
    """Return how many characters of a long word stay in a row of `room` cells. Prefer to end after a sign like "="."""
    fitting = cut(word, room, mark="")
    piece = re.match(r".*=", fitting) or re.match(r".*\w[-_/:,]", fitting)
    return piece.end() if piece else max(1, len(fitting))


def _part(line: Line, start: int, stop: int) -> Line:
    """Return the characters of a line from `start` up to `stop`, with their styles."""
    found, at = [], 0
    for piece in line:
        if text := piece.text[max(0, start - at) : max(0, stop - at)]:
            found.append(Piece(text, piece.ink, piece.attributes))
        at += len(piece.text)
    return tuple(found)
