"""Functions that cut, wrap and join texts for the terminal. All widths are in terminal cells."""

from __future__ import annotations

from collections.abc import Iterable

from rich.cells import cell_len, set_cell_size

from raftlab.core import widths


def fit(text: str, width: int) -> str:
    """Return the text. If it is wider than `width`, cut it and end it with "…"."""
    if cell_len(text) <= width:
        return text
    return f"{set_cell_size(text, width - 1).rstrip()}…" if width > 0 else ""


def wrap(text: str, width: int) -> list[str]:
    """Wrap the text into lines of at most `width` cells. Break at spaces where possible."""
    return widths.wrap(text, max(1, width), break_on_hyphens=False) or [""]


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
