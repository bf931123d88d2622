"""A rectangle of character cells, and the three shapes that all pictures in a terminal consist of.

Half blocks fill from the middle of one line to the middle of another, and box lines run through the same middles. So a
block and a frame have exactly the same size: text in the centre line, half a line above and half a line below.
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
"""A letter, its ink, the ground behind it, and its style: BOLD, UNDERLINE or both."""

CROWN: Final = "▐▄█▄▌"
ASCII: Final = str.maketrans(
    "┃│┆┊║─━╌┈┄·╮╯╰╭┌┐└┘├┤┬┴┼×█→←↑↓–…▼▸●○✎⚑▐▌▄▎▁▔",
    "||:::-=-..." + "+" * 13 + "x#><^v-~v>*o#@" + " " * 6,
)  # fmt: skip


class Canvas:
    """Rows of cells. What would lie outside is left out."""

    def __init__(self, width: int, height: int, palette: Palette) -> None:
        self.width, self.height = width, height
        self.rows: list[list[Cell]] = [[(" ", palette.ink, palette.ground, 0)] * width for _ in range(height)]

    def copy(self) -> Canvas:
        """Return a canvas of its own with the same cells."""
        twin = Canvas.__new__(type(self))
        twin.width, twin.height, twin.rows = self.width, self.height, [row[:] for row in self.rows]
        return twin

    def text(self, x: int, y: int, text: str, ink: str, ground: str = "", style: int = 0) -> None:
        """Write a text. Without a ground, the letters take the one that is there."""
        if not 0 <= y < self.height:
            return
        row = self.rows[y]
        for letter in screen_text(text):
            if letter >= "\u0300" and combining(letter):
                continue  # it has no cell of its own
            wide = letter >= "\u1100" and east_asian_width(letter) in "WF"
            if 0 <= x < self.width - wide:
                if not row[x][0]:  # half of a wide letter can't stay
                    row[x - 1] = (" ", *row[x - 1][1:])
                if (after := x + 1 + wide) < self.width and not row[after][0]:
                    row[after] = (" ", *row[after][1:])
                row[x] = (letter if letter.isprintable() else "·", ink, ground or row[x][2], style)
                if wide:
                    row[x + 1] = ("", ink, ground or row[x + 1][2], style)
            x += 1 + wide

    def is_free(self, x: int, y: int, width: int) -> bool:
        """Return whether some cells are empty."""
        return all(cell[0] == " " for cell in self.rows[y][x : x + width])

    def fill(self, x: int, y: int, width: int, height: int, ground: str) -> None:
        """Give a rectangle another ground. Its letters go away."""
        for line in range(y, y + height):
            self.text(x, line, " " * width, ground, ground)

    def block(self, x: int, y: int, width: int, colour: str, *, high: bool = True, lines: int = 1) -> None:
        """Fill a shape around the line `y`. It is 2 lines high, or 1. More `lines` of text add to its foot."""
        if high:
            self.text(x, y - 1, "▄" * width, colour)
            if 0 <= y + lines < self.height:
                # The upper half of a cell is drawn as its lower half in the ground's colour: above "▀" some fonts
                # leave a seam.
                row = self.rows[y + lines]
                for place in range(max(0, x), min(self.width, x + width)):
                    letter, ink, ground, _ = row[place]
                    if letter != " ":
                        self.text(place, y + lines, " ", ink)  # this removes both halves of a wide letter
                    row[place] = ("▄", ink if letter == "▄" else ground, colour, 0)
        self.fill(x, y, width, lines, colour)

    def frame(
        self, x: int, y: int, width: int, ink: str, *, high: bool = True, dashed: bool = False, lines: int = 1
    ) -> None:
        """Draw an outline that is as large as a block."""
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
        """Return the letters alone."""
        return ["".join(cell[0] for cell in row).rstrip() for row in self.rows]

    def to_ascii(self) -> None:
        """Replace all letters that a terminal without UTF-8 can't show."""
        for row in self.rows:
            letters = "".join(cell[0] or "?" for cell in row).replace(CROWN, " WWW ").translate(ASCII)
            for x, (letter, cell) in enumerate(zip(letters, row, strict=True)):
                if letter != cell[0]:
                    row[x] = (letter if letter <= "~" else "?", *cell[1:])


def between(one: Canvas, other: Canvas, part: float) -> Canvas:
    """Return a canvas on the way from one to the other: what differs fades. Both need colours that can be mixed."""
    found, part = one.copy(), round(part * 8) / 8  # few steps, so that mixed colours are found again
    for row, later in zip(found.rows, other.rows, strict=True):
        if row == later:
            continue
        for x, (cell, target) in enumerate(zip(row, later, strict=True)):
            if cell != target:
                row[x] = _between(cell, target, part)
    return found


def _between(cell: Cell, target: Cell, part: float) -> Cell:
    if {cell[0], target[0]} == {" ", "▄"}:  # an empty cell is a half block in the colour of its ground
        cell, target = ((it if it[0] == "▄" else ("▄", it[2], it[2], it[3])) for it in (cell, target))
    ground = mix(cell[2], target[2], part)
    if cell[0] == target[0]:
        return cell[0], mix(cell[1], target[1], part), ground, target[3]
    if part < 0.5:
        return cell[0], mix(cell[1], ground, part * 2), ground, cell[3]
    return target[0], mix(ground, target[1], part * 2 - 1), ground, target[3]
