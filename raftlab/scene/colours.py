"""Colours for pictures: six terms, a dark and a light theme.

Gold means leader or majority reached. Red means broken or lost. Nothing else is gold or red. Every text has a contrast
of at least 4.5 on its ground, and people who see no red or green can tell all terms apart: tests measure both.
"""

from __future__ import annotations

from functools import lru_cache
from typing import Final

from msgspec import Struct

TERMS: Final = ("#0072B2", "#E69F00", "#009E73", "#CC79A7", "#56B4E9", "#D4E79A")
TEXT_ON_TERMS: Final = ("#FFFFFF", "#14110A", "#06140F", "#170B11", "#08131A", "#12160A")


class Theme(Struct, frozen=True):
    """The colours of a picture. `lines` are the terms' colours for outlines and words on the ground."""

    name: str
    ground: str
    ink: str
    muted: str
    faint: str
    lane: str
    lit: str
    slot: str
    gold: str
    crown: str
    ring: str
    bad: str
    lines: tuple[str, ...]


DARK: Final = Theme(
    name="dark", ground="#0F1115", ink="#F5F3EE", muted="#A3ABB8", faint="#3A404B", lane="#171A20", lit="#20242C",
    slot="#626A78", gold="#FFD23F", crown="#FFD23F", ring="#FFD23F", bad="#FF6B5E",
    lines=("#2F93D1", "#E69F00", "#12A67D", "#CC79A7", "#56B4E9", "#D4E79A"),
)  # fmt: skip
LIGHT: Final = Theme(
    name="light", ground="#FBFAF6", ink="#15171C", muted="#545B68", faint="#C9CBD0", lane="#F1EFE9", lit="#E8E5DC",
    slot="#8A8F99", gold="#8F6B00", crown="#FFC933", ring="#B27F00", bad="#B3261E",
    lines=("#0072B2", "#9A6A00", "#00785A", "#A8467B", "#1F78AC", "#5C7300"),
)  # fmt: skip
THEMES: Final = {theme.name: theme for theme in (DARK, LIGHT)}


def term_colour(term: int) -> str:
    """Return the colour of a term from 1. Term 0 and an unknown term are grey."""
    return TERMS[(term - 1) % len(TERMS)] if (term or 0) > 0 else "#6B7280"


def text_on_term(term: int) -> str:
    """Return the colour of text on a term's colour."""
    return TEXT_ON_TERMS[(term - 1) % len(TERMS)] if (term or 0) > 0 else "#FFFFFF"


def term_line(term: int, theme: Theme) -> str:
    """Return the colour of a term's outlines and words."""
    return theme.lines[(term - 1) % len(theme.lines)] if (term or 0) > 0 else theme.muted


@lru_cache(maxsize=65536)
def mix(one: str, other: str, part: float) -> str:
    """Return the one colour with a part (0 to 1) of the other."""
    mixed = (round(a + (b - a) * part) for a, b in zip(rgb(one), rgb(other), strict=True))
    return "#" + "".join(f"{value:02X}" for value in mixed)


@lru_cache(maxsize=4096)
def rgb(colour: str) -> tuple[int, int, int]:
    """Return "#0072B2" as (0, 114, 178)."""
    return int(colour[1:3], 16), int(colour[3:5], 16), int(colour[5:7], 16)


def contrast(one: str, other: str) -> float:
    """Return the contrast of two colours, from 1 to 21 (WCAG 2.1)."""

    def light(colour: str) -> float:
        parts = (value / 255 for value in rgb(colour))
        red, green, blue = (part / 12.92 if part <= 0.04045 else ((part + 0.055) / 1.055) ** 2.4 for part in parts)
        return 0.2126 * red + 0.7152 * green + 0.0722 * blue

    high, low = sorted((light(one), light(other)), reverse=True)
    return (high + 0.05) / (low + 0.05)
