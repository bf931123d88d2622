"""Define the colours of pictures: twelve colours for terms, a dark theme and a light theme.

Gold marks only a leader or a majority. Red marks only something broken or lost. Tests check that each text has a
contrast of at least 4.5. They also check that people with red-green colour blindness can distinguish these colours.
"""

from __future__ import annotations

from functools import lru_cache
from typing import Final

from msgspec import Struct

TERMS: Final = (
    "#0072B2", "#E69F00", "#009E73", "#CC79A7", "#C4A8FF", "#D4E79A",
    "#7BE3F0", "#946134", "#0F6654", "#8E1878", "#6A35E8", "#549501",
)  # fmt: skip
TEXT_ON_TERMS: Final = (
    "#FFFFFF", "#14110A", "#06140F", "#170B11", "#110B1C", "#12160A",
    "#061416", "#FFFFFF", "#FFFFFF", "#FFFFFF", "#FFFFFF", "#0B1400",
)  # fmt: skip


class Theme(Struct, frozen=True):
    """The colours of a picture. `ground` is the background. `lines` has a colour per term, for outlines and text."""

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
    lines=(
        "#2F93D1", "#E69F00", "#12A67D", "#CC79A7", "#C4A8FF", "#D4E79A",
        "#7BE3F0", "#B98B66", "#8CE8BE", "#EE4FD8", "#8C6BFF", "#6FC21A",
    ),
)  # fmt: skip
LIGHT: Final = Theme(
    name="light", ground="#FBFAF6", ink="#15171C", muted="#545B68", faint="#C9CBD0", lane="#F1EFE9", lit="#E8E5DC",
    slot="#8A8F99", gold="#8F6B00", crown="#FFC933", ring="#B27F00", bad="#B3261E",
    lines=(
        "#0072B2", "#9A6A00", "#00785A", "#A8467B", "#6F45C8", "#5C7300",
        "#007A87", "#63391A", "#08423A", "#750F68", "#3510A8", "#1F7A00",
    ),
)  # fmt: skip
THEMES: Final = {theme.name: theme for theme in (DARK, LIGHT)}


def term_colour(term: int) -> str:
    """Return the fill colour of a term. Term 0 and an unknown term are grey."""
    return TERMS[(term - 1) % len(TERMS)] if (term or 0) > 0 else "#6B7280"


def text_on_term(term: int) -> str:
    """Return a text colour that is easy to read on the fill colour of a term."""
    return TEXT_ON_TERMS[(term - 1) % len(TERMS)] if (term or 0) > 0 else "#FFFFFF"


def term_line(term: int, theme: Theme) -> str:
    """Return the colour for outlines and texts that belong to a term."""
    return theme.lines[(term - 1) % len(theme.lines)] if (term or 0) > 0 else theme.muted


@lru_cache(maxsize=65536)
def mix(one: str, other: str, part: float) -> str:
    """Mix two colours. If `part` is 0, the result is `one`. If it is 1, the result is `other`."""
    mixed = (round(a + (b - a) * part) for a, b in zip(rgb(one), rgb(other), strict=True))
    return "#" + "".join(f"{value:02X}" for value in mixed)


@lru_cache(maxsize=4096)
def rgb(colour: str) -> tuple[int, int, int]:
    """Convert a colour such as "#0072B2" to (0, 114, 178)."""
    return int(colour[1:3], 16), int(colour[3:5], 16), int(colour[5:7], 16)


def contrast(one: str, other: str) -> float:
    """Return the contrast of two colours, from 1 to 21 (WCAG 2.1)."""

    def light(colour: str) -> float:
        parts = (value / 255 for value in rgb(colour))
        red, green, blue = (part / 12.92 if part <= 0.04045 else ((part + 0.055) / 1.055) ** 2.4 for part in parts)
        return 0.2126 * red + 0.7152 * green + 0.0722 * blue

    high, low = sorted((light(one), light(other)), reverse=True)
    return (high + 0.05) / (low + 0.05)
