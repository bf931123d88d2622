"""Provide a grid of character cells, and draw texts, filled blocks and outlines on it.

The edge of a block is made of half blocks ("▄"), so it ends in the middle of a line. Box-drawing characters also run
through the middle of a line. So a block and an outline have exactly the same size.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final
from unicodedata import combining, east_asian_width

from raftlab.core.screen_text import screen_text
from raftlab.scene.colours import mix

if TYPE_CHECKING:
    from raftlab.scene.cells.palette import Palette

BOLD, UNDERLINE = 1, 2
Cell = tuple[str, str, str, int]
"""A cell has a character, a text colour, a background colour and a style: 0, BOLD, UNDERLINE or both.

A wide character, such as a Chinese one, takes two cells. The second cell has the character "".
"""

CROWN: Final = "▐▄█▄▌"
ASCII: Final = str.maketrans(
    "┃│┆┊║─━╌┈┄·╮╯╰╭┌┐└┘├┤┬┴┼×█→←↑↓–…▼▸●○✎⚑✓▐▌▄▎▁▔",
    "||:::-=-..." + "+" * 13 + "x#><^v-~v>*o#@+" + " " * 6,
)  # fmt: skip


class Canvas:
    """A grid of character cells. Anything that is drawn outside the grid is cut off."""

    def __init__(self, width: int, height: int, palette: Palette) -> None:
        self.width, self.height = width, height
        self.rows: list[list[Cell]] = [[(" ", palette.ink, palette.ground, 0)] * width for _ in range(height)]

    def copy(self) -> Canvas:
        """Return an independent copy of the canvas."""
        twin = Canvas.__new__(type(self))
        twin.width, twin.height, twin.rows = self.width, self.height, [row[:] for row in self.rows]
        return twin

    def text(self, x: int, y: int, text: str, ink: str, ground: str = "", style: int = 0) -> None:
        """Write a text in the colour `ink`. If `ground` is empty, the cells keep their background colour."""
        if not 0 <= y < self.height:
            return
        row = self.rows[y]
        end = x + len(text)
        if 0 <= x < end <= self.width and text.isascii() and text.isprintable():  # Most texts can take this quick way.
            if not row[x][0]:
                row[x - 1] = (" ", *row[x - 1][1:])
            if end < self.width and not row[end][0]:
                row[end] = (" ", *row[end][1:])
            row[x:end] = [(letter, ink, ground or old[2], style) for letter, old in zip(text, row[x:end], strict=True)]
            return
        for letter in screen_text(text):
            if letter >= "\u0300" and combining(letter):
                continue  # A combining character has no cell of its own.
            size = 2 if letter >= "\u1100" and east_asian_width(letter) in "WF" else 1
            if 0 <= x <= self.width - size:
                if not row[x][0]:  # We overwrite half of a wide character, so we must erase its other half, too.
                    row[x - 1] = (" ", *row[x - 1][1:])
                if (after := x + size) < self.width and not row[after][0]:
                    row[after] = (" ", *row[after][1:])
                row[x] = (letter if letter.isprintable() else "·", ink, ground or row[x][2], style)
                if size == 2:
                    row[x + 1] = ("", ink, ground or row[x + 1][2], style)
            x += size

    def is_free(self, x: int, y: int, width: int) -> bool:
        """Return whether the `width` cells that begin at (x, y) are all empty. A line below the canvas is empty."""
        return y >= self.height or all(cell[0] == " " for cell in self.rows[y][x : x + width])

    def has_word_at(self, x: int, y: int) -> bool:
        """Return whether the cell at (x, y) has a letter or a digit, or the second half of a wide character."""
        letter = self.rows[y][x][0] if 0 <= y < self.height and 0 <= x < self.width else " "
        return letter.isalnum() or not letter

    def fill(self, x: int, y: int, width: int, height: int, ground: str) -> None:
        """Fill a rectangle with a background colour, and erase its characters."""
        for line in range(y, y + height):
            self.text(x, line, " " * width, ground, ground)

    def block(self, x: int, y: int, width: int, colour: str, *, high: bool = True, lines: int = 1) -> None:
        """Draw a filled block over `lines` lines, starting at `y`. With `high`, add half a line above and below."""
        if high:
            self.text(x, y - 1, "▄" * width, colour)
            if 0 <= y + lines < self.height:
                # We draw the lower edge as "▄" with swapped colours, because some fonts leave a thin gap above "▀".
                row = self.rows[y + lines]
                for place in range(max(0, x), min(self.width, x + width)):
                    letter, ink, ground, _ = row[place]
                    if letter != " ":
                        self.text(place, y + lines, " ", ink)  # This removes both halves of a wide character.
                    row[place] = ("▄", ink if letter == "▄" else ground, colour, 0)
        self.fill(x, y, width, lines, colour)

    def frame(
        self, x: int, y: int, width: int, ink: str, *, high: bool = True, dashed: bool = False, lines: int = 1
    ) -> None:
        """Draw an outline. It has the same size as a filled shape from the method `block`."""
        level, side = ("╌", "┆") if dashed else ("─", "│")
        if high:
            self.text(x, y - 1, f"┌{level * (width - 2)}┐", ink)
            self.text(x, y + lines, f"└{level * (width - 2)}┘", ink)
        elif not dashed:
            self.text(x, y, f"[{' ' * (width - 2)}]", ink)
            return
        for line in range(y, y + lines):
            self.text(x, line, f"{side}{' ' * (width - 2)}{side}", ink)

    def lines(self) -> list[str]:
        """Return the text of each line, without colours and styles."""
        return ["".join(cell[0] for cell in row).rstrip() for row in self.rows]

    def to_ascii(self) -> None:
        """Replace all characters that a terminal without UTF-8 can't show."""
        for row in self.rows:
            letters = "".join(cell[0] or "?" for cell in row).replace(CROWN, " WWW ").translate(ASCII)
            for x, (letter, cell) in enumerate(zip(letters, row, strict=True)):
                if letter != cell[0]:
                    row[x] = (letter if letter <= "~" else "?", *cell[1:])


def between(one: Canvas, other: Canvas, part: float) -> Canvas:
    """Fade from one canvas to the other while `part` goes from 0 to 1. All colours must have the form "#RRGGBB"."""
    # We round the fade to 8 steps, so that `mix` can reuse cached colours.
    found, part = one.copy(), round(part * 8) / 8
    for row, later in zip(found.rows, other.rows, strict=True):
        if row == later:
            continue
        for x, (cell, target) in enumerate(zip(row, later, strict=True)):
            if cell != target:
                row[x] = _between(cell, target, part)
    return found


def _between(cell: Cell, target: Cell, part: float) -> Cell:
    if {cell[0], target[0]} == {" ", "▄"}:  # We treat an empty cell as a half block in the background colour.
        cell, target = ((it if it[0] == "▄" else ("▄", it[2], it[2], it[3])) for it in (cell, target))
    ground = mix(cell[2], target[2], part)
    if cell[0] == target[0]:
        return cell[0], mix(cell[1], target[1], part), ground, target[3]
    if part < 0.5:
        return cell[0], mix(cell[1], ground, part * 2), ground, cell[3]
    return target[0], mix(ground, target[1], part * 2 - 1), ground, target[3]
