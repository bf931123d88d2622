"""The canvas of a space-time diagram with its layout, and the ways to write on it."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Final

from msgspec import Struct
from rich.cells import cell_len

from raftlab.scene.cells import BOLD, Canvas
from raftlab.scene.colours import mix, term_colour, text_on_term
from raftlab.tui.cells import DIM
from raftlab.tui.fitting import fit
from raftlab.tui.space_time.lines import Places
from raftlab.view.palette import Theme
from raftlab.view.space_time.order import Relation, relation_of
from raftlab.view.space_time.window import Row

BRAILLE: Final = 0x2800
"""This is the braille character without dots. Each of the 8 lowest bits adds one dot."""

STRONG: Final = (Relation.HERE, Relation.CAUSE, Relation.CONSEQUENCE)
"""The diagram highlights the rows with these relations to the current event."""


class Plan(Struct, frozen=True):
    """The layout of the diagram, in cells.

    `columns` has the x of each node's line, and `room` is the free width to its right. `sentences` is the x of the
    sentences, or 0 if they don't fit. `missing` lists the nodes that don't fit.
    """

    columns: dict[str, int]
    room: int
    sentences: int
    time_width: int
    missing: list[str]


@dataclass
class Page:
    """A canvas, and the rows to draw on it. A `place` is an index into `rows`.

    `mono` is true in a terminal without colours. `position` is the current event, and `relations` says how the other
    events relate to it. `top` is the place of the first visible row. `foot` is the number of lines for the legend.
    """

    canvas: Canvas
    theme: Theme
    mono: bool
    plan: Plan
    rows: list[Row]
    relations: dict[int, Relation]
    position: int
    top: int
    foot: int

    def __post_init__(self) -> None:
        self.visible = range(self.top, min(len(self.rows), self.top + max(0, self.canvas.height - 1 - self.foot)))
        self.places = Places(self.rows)
        self.now_row = self.places.row_near(self.position)

    def y(self, place: int) -> int:
        """Return the line of the canvas that shows `rows[place]`."""
        return 1 + place - self.top

    def is_future(self, place: int) -> bool:
        """Return whether a row comes after the current event."""
        return self.rows[place].moment.first > self.position

    def dim(self, colour: str, future: bool) -> str:
        """Return the colour. If `future` is true, make it paler."""
        return mix(colour, self.theme.ground, 0.5) if future else colour

    def faint(self, future: bool) -> int:
        """Return the style DIM for a future row in a terminal without colours. Otherwise return 0."""
        return DIM if future and self.mono else 0

    def relation_at(self, place: int) -> Relation:
        """Return how a row relates to the current event, for example as its cause."""
        return relation_of(self.relations, self.rows[place].moment)

    def chip(self, x: int, y: int, term: int) -> int:
        """Draw a term's number on a background in the term's colour. Return the width in cells."""
        label = f"[{term}]" if self.mono else str(term)
        colour = term_colour(term)
        self.canvas.text(x, y, label, text_on_term(term), colour, BOLD)
        return cell_len(label)

    def chip_room(self, term: int | None) -> int:
        """Return the cells that a term's chip needs, with the space after it. Without colours, it has brackets."""
        return 0 if term is None else len(str(term)) + (3 if self.mono else 1)

    def put(self, x: int, y: int, letter: str, ink: str, attributes: int = 0) -> None:
        """Write one narrow character, and keep the cell's background. This is faster than `Canvas.text`."""
        canvas = self.canvas
        if 0 <= x < canvas.width:
            row = canvas.rows[y]
            row[x] = (letter, ink, row[x][2], attributes)

    def write(self, x: int, y: int, text: str, room: int, ink: str, attributes: int = 0) -> None:
        """Write a text over the arrows. If an arrow follows the text directly, put a space between them."""
        label = fit(text, room)
        after = self.canvas.rows[y][x + cell_len(label) : x + cell_len(label) + 1]
        self.canvas.text(x, y, f"{label} " if label and after and is_line(after[0][0]) else label, ink, "", attributes)


def is_line(letter: str) -> bool:
    """Return whether a character is a space or a piece of an arrow."""
    return letter == " " or "\u2800" <= letter <= "\u28ff"
