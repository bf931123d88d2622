"""The base class for widgets that draw character cells. After a change, it redraws only parts of the changed rows."""

from __future__ import annotations

from functools import lru_cache
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace
from rich.color import Color, ColorType
from rich.color_triplet import ColorTriplet
from rich.segment import Segment
from rich.style import Style
from textual.geometry import Region
from textual.strip import Strip
from textual.widget import Widget

from raftlab.core.screen_text import screen_text
from raftlab.scene.cells import BOLD, UNDERLINE, Canvas
from raftlab.scene.cells.palette import palette
from raftlab.scene.colours import DARK, THEMES
from raftlab.view import palette as words

if TYPE_CHECKING:
    from collections.abc import Sequence

    from textual import events

    from raftlab.scene.cells.canvas import Cell
    from raftlab.scene.cells.palette import Palette
    from raftlab.scene.colours import Theme

DIM, REVERSE, ITALIC = 4, 8, 16
"""Bits for text styles, in addition to BOLD and UNDERLINE."""
NEAR: Final = 6
"""Changed cells of a row are sent as one piece if they are at most this many columns apart."""


class Cells(Widget):
    """A widget that shows a canvas. A subclass overrides `draw`, and calls `redraw` after each change."""

    DEFAULT_CSS = "Cells { width: 1fr; height: 1fr; }"

    canvas: Canvas | None = None

    @property
    def theme_colours(self) -> Theme:
        """The colours that the user has chosen."""
        return THEMES.get(self.app.theme.removeprefix("raftlab-"), DARK)

    @property
    def word_colours(self) -> words.Theme:
        """The colours for text. Unlike `theme_colours`, they also have a high-contrast version."""
        return words.THEMES.get(self.app.theme.removeprefix("raftlab-"), words.DARK)

    @property
    def colours(self) -> str:
        """How many colours the terminal can show: "true" (24 bits), "256", "16" or "none"."""
        found = {"256": "256", "standard": "16", "windows": "16"}.get(self.app.console.color_system or "", "true")
        return "none" if self.app.no_color else found

    @property
    def palette(self) -> Palette:
        """The theme's colours, reduced to those that the terminal can show."""
        return palette(self.theme_colours, self.colours)

    @property
    def ascii(self) -> bool:
        """Whether to draw with ASCII only, because the terminal can't show box lines and blocks."""
        return not self.app.console.encoding.startswith("utf")

    def on_mount(self) -> None:
        self.watch(self.app, "theme", self.begin_anew, init=False)

    def on_resize(self, event: events.Resize) -> None:
        self.begin_anew()

    def begin_anew(self) -> None:
        """Draw everything again, after the size or the colours have changed."""
        self.canvas = None
        self.redraw()

    def blank(self, ground: str = "") -> Canvas:
        """Return an empty canvas of the widget's size. `ground` replaces the default background colour."""
        palette = replace(self.palette, ground=ground) if ground else self.palette
        return Canvas(self.size.width, self.size.height, palette)

    def draw(self) -> Canvas | None:
        """Return the canvas to show now, or None to keep the old canvas."""
        raise NotImplementedError

    def redraw(self) -> None:
        """Call `draw`, and send the regions from `changes` to the terminal. If the size is new, send everything."""
        if not self.size or not self.display:
            self.canvas = None  # Otherwise the old picture would flash when the widget appears again.
            return
        new, old = self.draw(), self.canvas
        if new is None:
            return
        if self.ascii:
            new.to_ascii()
        self.canvas = new
        if old is None or (old.width, old.height) != (new.width, new.height):
            self.refresh()
        elif regions := changes(old, new):
            self.refresh(*regions)

    def scroll_lines(self, rows: int) -> None:
        """Scroll down by `rows`, or up if `rows` is negative. By default, a widget doesn't scroll."""

    def on_mouse_scroll_down(self, event: events.MouseScrollDown) -> None:
        self.scroll_lines(3)

    def on_mouse_scroll_up(self, event: events.MouseScrollUp) -> None:
        self.scroll_lines(-3)

    def render_line(self, y: int) -> Strip:
        if self.canvas is None or y >= self.canvas.height:
            return Strip.blank(self.size.width)
        return _kept_strip(tuple(self.canvas.rows[y]))

    def render_lines(self, crop: Region) -> list[Strip]:
        """Return the lines of a region. To save time, skip Textual's styling if there is colour and no border."""
        needs_styling = self.app.no_color or self.styles.outline
        if self.canvas is None or self.outer_size != (self.canvas.width, self.canvas.height) or needs_styling:
            return super().render_lines(crop)
        return [_kept_strip(tuple(row)).crop(crop.x, crop.right) for row in self.canvas.rows[crop.y : crop.bottom]]


def changes(old: Canvas, new: Canvas) -> list[Region]:
    """Return regions that cover all differences between two canvases of the same size.

    In a changed row, the regions also cover every wide letter, and small gaps (see `NEAR`).
    """
    found = []
    for y, (before, after) in enumerate(zip(old.rows, new.rows, strict=True)):
        if before == after:
            continue
        places = [x for x, (one, other) in enumerate(zip(before, after, strict=True)) if one != other]
        # A wide letter needs both of its cells. Its second cell has no text.
        second_cells = (x for x in range(1, new.width) if not (before[x][0] and after[x][0]))
        places = sorted({*places, *(it for x in second_cells for it in (x - 1, x))})
        start = last = places[0]
        for x in places[1:]:
            if x - last > NEAR:
                found.append(Region(start, y, last - start + 1, 1))
                start = x
            last = x
        found.append(Region(start, y, last - start + 1, 1))
    return found


def strip(row: Sequence[Cell]) -> Strip:
    """Convert a row of cells into a Textual strip. Neighbouring cells with the same style share one segment.

    The strip has no control characters, so it is safe without the application's filter.
    """
    segments, letters, current = [], list[str](), row[0][1:]
    for letter, ink, ground, attributes in row:
        if (ink, ground, attributes) != current and not (letter == " " and (ground, attributes) == current[1:]):
            segments.append(Segment(screen_text("".join(letters)), style(*current)))
            letters, current = [], (ink, ground, attributes)
        letters.append(letter)
    segments.append(Segment(screen_text("".join(letters)), style(*current)))
    return Strip(segments, len(row))


_kept_strip = lru_cache(maxsize=512)(strip)  # Most rows stay the same, and a strip remembers its cropped parts.


@lru_cache(maxsize=16384)
def style(ink: str, ground: str, attributes: int) -> Style:
    """Return the Rich style for a cell with the text colour `ink` and the background `ground`.

    If the cell swaps the terminal's default colours for text and background, the style uses reverse video.
    """
    swapped = (ink == "ground" and ground != "ground") or ground in ("ink", "dim")
    if swapped:
        ink, ground = ground, ink
    return Style(
        color=_colour(ink), bgcolor=_colour(ground), bold=bool(attributes & BOLD) or None,
        underline=bool(attributes & UNDERLINE) or None, italic=bool(attributes & ITALIC) or None,
        reverse=swapped or bool(attributes & REVERSE) or None, dim=ink == "dim" or bool(attributes & DIM) or None,
    )  # fmt: skip


@lru_cache(maxsize=4096)
def _colour(name: str) -> Color:
    """Return a Rich colour. A palette colour gets a dummy RGB value. Otherwise Textual would replace the colour."""
    if name.startswith("#"):
        return Color.parse(name)
    value = ColorTriplet(128, 128, 128)
    if not name.isdecimal():
        return Color("default", ColorType.DEFAULT, None, value)
    number = int(name)
    return Color(name, ColorType.STANDARD if number < 16 else ColorType.EIGHT_BIT, number, value)
