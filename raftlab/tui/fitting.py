"""Fit texts into a width in terminal cells, and lists into a height."""

from __future__ import annotations

from typing import TYPE_CHECKING

from rich.cells import cell_len, set_cell_size

from raftlab.core import widths

if TYPE_CHECKING:
    from collections.abc import Iterable


def fit(text: str, width: int) -> str:
    """The text, cut to a width with a mark (…) if it is longer."""
    if cell_len(text) <= width:
        return text
    return f"{set_cell_size(text, width - 1).rstrip()}…" if width > 0 else ""


def right_aligned(text: str, width: int) -> str:
    """Return a text with spaces before it, in at least `width` cells."""
    return " " * (width - cell_len(text)) + text


def wrap(text: str, width: int) -> list[str]:
    """The text in lines of at most `width`, broken at spaces where there are any."""
    if width > 0 and cell_len(text) > len(text):
        return widths.wrap(text, width, break_on_hyphens=False) or [""]
    lines: list[str] = []
    line = ""
    for word in text.split(" "):
        longer = f"{line} {word}" if line else word
        if cell_len(longer) <= width:
            line = longer
            continue
        if line:
            lines.append(line)
        while cell_len(word) > width > 0:
            lines.append(word[:width])
            word = word[width:]
        line = word
    return [*lines, line]


def join(parts: Iterable[str], separator: str = " · ") -> str:
    """Join the non-empty texts with dots."""
    return separator.join(part for part in parts if part)


def key_rows(keys: str, width: int) -> list[str]:
    """Return "a: add · esc: close" in rows. A key stays with its words."""
    rows: list[str] = []
    for key in keys.split(" · "):
        if rows and cell_len(longer := join([rows[-1], key])) <= width:
            rows[-1] = longer
        else:
            rows.append(key)
    return rows


def top_with(row: int, top: int, height: int) -> int:
    """Return the first row to show, so that a row is in the middle half. It is as near to `top` as possible."""
    margin = height // 4
    return row - margin if row < top + margin else max(top, row - height + 1 + margin)
