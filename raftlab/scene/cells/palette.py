"""Define the colours for terminals with 16 million, 256, 16 or no colours.

Each kind of terminal has its own table. We can't simply choose the nearest colour that the terminal has: orange would
become red, and dark blue would become grey.

A colour is a string such as "#0072B2", or the number of a terminal colour such as "25". It can also be "ground" or
"ink", for the terminal's default background and text colour. "dim" is the default text colour, but paler.
"""

# not translated
from __future__ import annotations

from functools import lru_cache
from itertools import cycle, islice
from typing import TYPE_CHECKING, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.scene.colours import TERMS, TEXT_ON_TERMS, contrast, mix, term_colour

if TYPE_CHECKING:
    from raftlab.scene.colours import Theme

KINDS: Final = ("true", "256", "16", "none")

DIM: Final = 0.42
"""A pale node, and a wrong option of a question, keep this part of their colour."""


class Palette(Struct, frozen=True):
    """All colours that a drawing uses.

    `fills` has the colour of each term. `ends` has the same colours but darker, and `lines` has colours for outlines.
    Each tuple has 13 colours: one for "no term", and then one for each of the terms 1 to 12.
    """

    ground: str
    ink: str
    muted: str
    faint: str
    lit: str
    slot: str
    gold: str
    crown: str
    bad: str
    fills: tuple[str, ...]
    on_fills: tuple[str, ...]
    ends: tuple[str, ...]
    on_ends: tuple[str, ...]
    lines: tuple[str, ...]
    dimmed: Palette | None = None  # Colours that can't be mixed have this fixed pale palette.

    @property
    def mixes(self) -> bool:
        """Return whether the colours are RGB values, which can be mixed."""
        return self.ground.startswith("#")

    def dim(self, part: float) -> Palette:
        """Return a paler palette. For RGB colours, `part` is the strength, from 0 (invisible) to 1 (unchanged)."""
        return self.dimmed or _weaker(self, part)


def hue(term: int | None) -> int:
    """Return the number of a term's colour, from 1 to 12. Term 13 gets 1 again. Term 0 and an unknown term get 0."""
    return (term - 1) % len(TERMS) + 1 if term else 0


@lru_cache(maxsize=64)
def _weaker(palette: Palette, part: float) -> Palette:
    def weak(colour: str) -> str:
        return mix(palette.ground, colour, part)

    words = ("ink", "muted", "faint", "slot", "gold", "crown", "bad")
    terms = ("fills", "on_fills", "ends", "on_ends", "lines")
    return replace(
        palette,
        **{name: weak(getattr(palette, name)) for name in words},
        **{name: tuple(map(weak, getattr(palette, name))) for name in terms},
    )


@lru_cache(maxsize=8)
def palette(theme: Theme, kind: str = "true") -> Palette:
    """Return the colours of a theme for a kind of terminal: "true", "256", "16" or "none"."""
    if kind == "true":
        return _true(theme)
    return {"256": _MANY, "16": _FEW, "none": {"dark": _NONE, "light": _NONE}}[kind][theme.name]


def _true(theme: Theme) -> Palette:
    fills = tuple(term_colour(term) for term in range(len(TERMS) + 1))
    ends = tuple(mix(fill, "#000000", 0.28) for fill in fills)
    on_fills = ("#FFFFFF", *TEXT_ON_TERMS)
    on_ends = tuple("#FFFFFF" if contrast("#FFFFFF", end) > contrast("#101010", end) else "#101010" for end in ends)
    return Palette(
        theme.ground, theme.ink, theme.muted, theme.faint, theme.lit, theme.slot, theme.gold, theme.crown, theme.bad,
        fills, on_fills, ends, on_ends, (theme.muted, *theme.lines),
    )  # fmt: skip


def _table(words: str, fills: str, on_fills: str, ends: str, on_ends: str, lines: str, dimmed: str) -> Palette:
    """Build a palette from lists of colours, separated by spaces. `dimmed` has the pale text, outline and fill."""
    ground, ink, muted, faint, lit, slot, gold, crown, bad = words.split()
    lists = (text.split() for text in (fills, on_fills, ends, on_ends, lines))
    fill, on_fill, end, on_end, line = ((it[0], *islice(cycle(it[1:]), len(TERMS))) for it in lists)
    strong = Palette(ground, ink, muted, faint, lit, slot, gold, crown, bad, fill, on_fill, end, on_end, line)
    text, edge, block = dimmed.split()
    blocks, texts, edges = ((it,) * len(fill) for it in (block, text, edge))
    pale = Palette(ground, text, text, edge, lit, edge, text, text, text, blocks, texts, blocks, texts, edges)
    return replace(strong, dimmed=pale)


_MANY_BLOCKS: Final = (
    "243 25 172 36 175 74 186 123 137 23 127 57 70", "231 231 16 16 16 16 16 16 16 231 231 231 16",
    "240 24 130 29 132 67 143 80 95 22 90 55 64", "231 231 231 231 231 16 16 16 231 231 231 231 16",
)  # fmt: skip
# The first string of each table has the colours ground, ink, muted, faint, lit, slot, gold, crown and bad.
_MANY: Final = {
    "dark": _table(
        "233 255 248 238 235 242 221 221 203", *_MANY_BLOCKS,
        "248 32 172 36 175 74 186 123 137 121 207 99 76", "243 238 236",
    ),
    "light": _table(
        "231 233 240 250 254 246 94 220 124", *_MANY_BLOCKS,
        "240 25 94 23 126 24 58 17 95 22 53 57 28", "246 250 254",
    ),
}  # fmt: skip
# 16 colours are enough for only 6 terms. So here term 7 has the colour of term 1.
_FEW: Final = {
    "dark": _table(
        "ground ink 7 8 ground 8 11 11 9", "8 4 3 2 5 6 7", "15 15 0 0 0 0 0",
        "8 4 3 2 5 6 7", "15 15 0 0 0 0 0", "7 12 3 10 5 6 7", "8 8 ground",
    ),
    "light": _table(
        "ground ink 8 7 ground 8 3 3 1", "8 4 3 2 5 6 7", "15 15 0 0 0 0 0",
        "8 4 3 2 5 6 7", "15 15 0 0 0 0 0", "8 4 3 2 5 6 8", "8 7 ground",
    ),
}  # fmt: skip
_NONE: Final = _table(
    "ground ink dim dim ground dim ink ink ink", "ink " * 7, "ground " * 7, "ink " * 7, "ground " * 7, "ink " * 7,
    "dim dim dim",
)  # fmt: skip
"""Without colours, filled shapes use reverse video. Only the numbers show the terms."""
