"""Make the small shapes that several parts of a picture use, such as labels and arrows."""

from __future__ import annotations

from operator import mul
from typing import TYPE_CHECKING

from raftlab.scene.colours import mix, term_colour, term_line
from raftlab.scene.drawing import label_keys
from raftlab.scene.measure import size_to_fit, width_of
from raftlab.scene.shapes import Box, Path, Shape, Text, moved
from raftlab.scene.short_names import short_name

if TYPE_CHECKING:
    from raftlab.scene.colours import Theme

Edges = tuple[float, float, float, float]
"""The x, the y, the width and the height of a box."""


def draw_label(key: str, x: float, y: float, text: str, size: float, colour: str) -> Text:
    """Return a bold text whose middle is at x."""
    return Text(key, 1, x, y, text, size, colour, "middle", bold=True)


def points_of(way: tuple[float, ...], part: float = 1) -> tuple[float, ...]:
    """Return the points of a line that follows the first `part` (0 to 1) of a Bézier curve."""
    return tuple(it for step in range(25) for it in point_on(way, part * step / 24))


def arrow_shapes(key: str, way: tuple[float, ...], tip: tuple[float, float], back: float, colour: str) -> list[Shape]:
    """Draw a Bézier curve and an arrow's head. The base of the head is `back` units to the right of its `tip`."""
    x, y = tip
    return [
        Path(key, 1, points_of(way), colour, 5),
        Path(f"{key} head", 1, (x, y, x + back, y - 12, x + back, y + 12, x, y), colour, 3, fill=colour),
    ]


def draw_cross(key: str, theme: Theme, x: float, y: float) -> Shape:
    """Draw a red cross, which says that messages get lost here."""
    points = (x - 16, y - 16, x + 16, y + 16, x, y, x - 16, y + 16, x + 16, y - 16)
    return Path(f"{key} cross", 1, points, theme.bad, 7)


def tag_width(text: str) -> float:
    return max(84, width_of(text, 36, bold=True) + 26)


def draw_tag(key: str, theme: Theme, x: float, y: float, height: float, text: str, colour: str) -> list[Shape]:
    """Draw a vote request or an answer as a box with a word. Its middle is at (x, y)."""
    width = tag_width(text)
    box = Box(key, 1, x - width / 2, y - height / 2, width, height, 11, theme.ground, colour, 4)
    return [box, draw_label(f"{key} text", x, y + 12, text, 36, theme.ink)]


def draw_tall_tag(key: str, theme: Theme, x: float, y: float, lines: list[str], colour: str) -> list[Shape]:
    """Draw a box like `draw_tag`, with two lines of text. Its middle is at (x, y)."""
    width = max(map(tag_width, lines))
    box = Box(key, 1, x - width / 2, y - 46, width, 92, 11, theme.ground, colour, 4)
    labels = (
        draw_label(label_keys.tag_line(key, at), x, y - 7 + 38 * at, it, 36, theme.ink) for at, it in enumerate(lines)
    )
    return [box, *labels]


def inner_edges(x: float, y: float, width: float, height: float, edge: float) -> Edges:
    """Return a box that is `edge` smaller on each side. With a negative `edge`, it is larger."""
    return x + edge, y + edge, width - 2 * edge, height - 2 * edge


def draw_ballot(
    key: str, theme: Theme, x: float, y: float, width: float, height: float, term: int, name: str
) -> list[Shape]:
    """Draw a vote or a confirmation as a box with a tick and the voter's name, for messages and majority bars.

    The box is pale, because a name on the term's full colour would look like a node.
    """
    name, middle = short_name(name), x + width / 2
    if height < 70 < width:  # The tick goes before the name, and not above it.
        size = size_to_fit(name, min(36, height * 0.66), width - 34, bold=True)
        tick = (middle - width_of(name, size, bold=True) / 2 - 2, y + height / 2, 0.55)
        middle, baseline = middle + 12, y + height / 2 + size * 0.36
    else:
        size = size_to_fit(name, min(36, height * 0.5), width - 8, bold=True)
        tick, baseline = (middle, y + height * 0.29, min(height / 84, width / 56)), y + height * 0.89
    return [
        Box(key, 1, x, y, width, height, 10, mix(theme.ground, term_colour(term), 0.3), term_line(term, theme), 4),
        *moved([Path(f"{key} tick", 1, (-16, 0, -5, 11, 16, -12), theme.ink, 7)], *tick),
        draw_label(f"{key} text", middle, baseline, name, size, theme.ink),
    ]


def draw_snapshot_lines(key: str, x: float, y: float, height: float) -> list[Shape]:
    """Draw three thin lines, which mark a box as a snapshot."""
    xs = (x + 12 + place * 9 for place in range(3))
    top, bottom = y + 10, y + height - 10
    return [Path(f"{key} line {place}", 0.32, (at, top, at, bottom), "#000000", 4) for place, at in enumerate(xs)]


def point_on(way: tuple[float, ...], part: float) -> tuple[float, float]:
    """Return the point on a Bézier curve for `part`, which goes from 0 (start) to 1 (end)."""
    rest = 1 - part
    weights = (rest**3, 3 * rest * rest * part, 3 * rest * part * part, part**3)
    xs, ys = way[::2], way[1::2]
    return sum(map(mul, weights, xs)), sum(map(mul, weights, ys))
