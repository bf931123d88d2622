"""Define the shapes that pictures consist of, and animate the change from one picture to the next.

Each shape has a key, such as "n1 disc". If a key is in both pictures, its shape moves and changes colour. All other
shapes fade in or out. So no picture needs its own animation code.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.scene.colours import contrast, mix

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

SOLID: Final = 0
DASHED: Final = 1
DOTTED: Final = 2


class Shape(Struct, frozen=True, array_like=True, tag=True):
    """The base class of all shapes. Positions and sizes use a scale on which a full picture is 1080 units high."""

    key: str
    opacity: float


class Box(Shape, frozen=True):
    """A rectangle with round corners."""

    x: float
    y: float
    width: float
    height: float
    radius: float = 0
    fill: str = ""
    line: str = ""
    line_width: float = 0
    style: int = SOLID


class Circle(Shape, frozen=True):
    """A circle around (x, y)."""

    x: float
    y: float
    radius: float
    fill: str = ""
    line: str = ""
    line_width: float = 0
    style: int = SOLID


class Path(Shape, frozen=True):
    """A line through some points. If `fill` has a colour, the line encloses a filled area."""

    points: tuple[float, ...]
    line: str = ""
    line_width: float = 0
    style: int = SOLID
    fill: str = ""


class Text(Shape, frozen=True):
    """A text on the baseline `y`. `align` says whether its "start", "middle" or "end" is at `x`.

    Parts in backticks use the font for code. If `mono` is true, the whole text uses this font.
    """

    x: float
    y: float
    text: str
    size: float
    colour: str
    align: str = "start"
    bold: bool = False
    mono: bool = False


def between(before: Sequence[Shape], after: Sequence[Shape], part: float) -> list[Shape]:
    """Return the shapes at a moment of the change from `before` to `after`. `part` goes from 0 to 1."""
    old = {shape.key: shape for shape in before}
    new = {shape.key: shape for shape in after}
    leaving = max(0.0, 1 - 2 * part)
    coming = max(0.0, 2 * part - 1)
    # A shape that fades out keeps its place in the order of drawing. Otherwise its background would cover it.
    above: dict[str | None, list[Shape]] = {}  # These shapes come just after the staying shape with this key.
    below = None
    for shape in before:
        if shape.key in new:
            below = shape.key
        elif leaving:
            above.setdefault(below, []).append(faded(_carried(shape, old, new, part), leaving))
    found = above.pop(None, [])
    for shape in after:
        was = old.get(shape.key)
        if was is None or type(was) is not type(shape):
            if coming:
                found.append(faded(_carried(shape, new, old, 1 - part), coming))
        elif was == shape:
            found.append(shape)
        else:
            found.append(_mixed(was, shape, part))
        found += above.pop(shape.key, ())
    return found


def _carried(shape: Shape, own: dict[str, Shape], other: dict[str, Shape], part: float) -> Shape:
    """Move a sign with its node, or a vote with its bar, by this `part` of the way from `own` to `other`."""
    node, _, sign = shape.key.partition(" ")
    carrier = " ".join(shape.key.split()[:3]) + " slot 0" if node == "bar" else f"{node} disc"  # not translated
    start, end = own.get(carrier), other.get(carrier)
    is_sign = node == "bar" or sign.startswith(("badge", "ring", "crown", "dot", "term", "timer"))
    if is_sign and isinstance(start, Circle | Box) and type(end) is type(start):
        return moved([shape], (end.x - start.x) * part, (end.y - start.y) * part)[0]
    return shape


def faded(shape: Shape, part: float) -> Shape:
    """Return the shape with its opacity multiplied by `part`."""
    return replace(shape, opacity=shape.opacity * part)


_LENGTHS: Final = frozenset({"width", "height", "radius", "line_width", "size"})


def moved(shapes: Iterable[Shape], x: float, y: float, scale: float = 1, name: str = "") -> list[Shape]:
    """Return the shapes scaled by `scale` and then moved by (x, y). Put the prefix `name` before their keys."""
    found: list[Shape] = []
    for shape in shapes:
        values: list[Any] = []
        for field in shape.__struct_fields__:
            value = getattr(shape, field)
            if field == "key":
                value = name + value
            elif field == "points":
                value = tuple(it * scale + (x, y)[place % 2] for place, it in enumerate(value))
            elif field in ("x", "y"):
                value = value * scale + (x if field == "x" else y)
            elif field in _LENGTHS:
                value *= scale
            values.append(value)
        found.append(type(shape)(*values))
    return found


def _mixed(one: Shape, other: Shape, part: float) -> Shape:
    """Interpolate between two shapes of the same class. `part` goes from 0 (`one`) to 1 (`other`)."""
    values: list[Any] = []
    for field in other.__struct_fields__:
        a, b = getattr(one, field), getattr(other, field)
        if a == b or isinstance(b, bool):
            values.append(b)
        elif isinstance(b, float | int) and field != "style":
            values.append(a + (b - a) * part)
        elif isinstance(b, tuple) and len(a) == len(b):
            values.append(tuple(p + (q - p) * part for p, q in zip(a, b, strict=True)))
        elif isinstance(b, str) and a[:1] == b[:1] == "#" and len(a) == len(b) == 7:
            # Halfway between dark and light, a text would be invisible on its node. So its colour jumps.
            jumps = isinstance(other, Text) and contrast(a, b) > 7
            values.append(mix(a, b, round(part, 0 if jumps else 2)))
        else:
            values.append(b if part >= 0.5 else a)
    return type(other)(*values)
