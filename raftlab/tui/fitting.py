"""Functions that cut, wrap and join texts for the terminal. All widths are in terminal cells."""

from __future__ import annotations

from typing import TYPE_CHECKING

from rich.cells import cell_len, set_cell_size

from raftlab.core import widths

if TYPE_CHECKING:
    from collections.abc import Iterable


def fit(text: str, width: int) -> str:
    """Return the text. If it is wider than `width`, cut it and end it with "…"."""
    if cell_len(text) <= width:
        return text
    return f"{set_cell_size(text, width - 1).rstrip()}…" if width > 0 else ""


def right_aligned(text: str, width: int) -> str:
    """Return the text with spaces added on the left, so that it is at least `width` cells wide."""
    return " " * (width - cell_len(text)) + text


def wrap(text: str, width: int) -> list[str]:
    """Wrap the text into lines of at most `width` cells. Break at spaces where possible."""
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
    """Join the texts with `separator`, and skip empty texts."""
    return separator.join(part for part in parts if part)


def key_rows(keys: str, width: int) -> list[str]:
    """Wrap a list of keys, such as "a: add · esc: close", into rows. Break only at a "·"."""
    rows: list[str] = []
    for key in keys.split(" · "):
        if rows and cell_len(longer := join([rows[-1], key])) <= width:
            rows[-1] = longer
        else:
            rows.append(key)
    return rows


def top_with(row: int, top: int, height: int) -> int:
    """Return the new first row of a list with `height` visible rows.

    The list scrolls from `top` as little as possible to bring `row` into its middle half.
    """
    margin = height // 4
    return row - margin if row < top + margin else max(top, row - height + 1 + margin)
