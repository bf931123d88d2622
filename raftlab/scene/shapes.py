"""The few shapes that pictures are made of, and how one picture turns into the next.

Each shape has a key that says what it is, such as "n1 disc". Between two pictures, shapes with the same key move and
change their colour, and the others appear or disappear. So no picture needs a motion of its own.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.scene.colours import mix

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

SOLID: Final = 0
DASHED: Final = 1
DOTTED: Final = 2


class Shape(Struct, frozen=True, array_like=True, tag=True):
    """The base of all shapes. Places and sizes are in units: a picture is 1080 units high."""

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
    """A line through some points; `fill` makes it a closed area."""

    points: tuple[float, ...]
    line: str = ""
    line_width: float = 0
    style: int = SOLID
    fill: str = ""


class Text(Shape, frozen=True):
    """A text whose baseline begins ("start"), has its middle ("middle") or ends ("end") at (x, y).

    Parts in backticks are code. `bold` is semibold, `mono` a text of code as a whole.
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
    """Return the shapes on the way from one picture to the next; `part` is between 0 and 1."""
    old = {shape.key: shape for shape in before}
    new = {shape.key for shape in after}
    leaving = max(0.0, 1 - 2 * part)
    coming = max(0.0, 2 * part - 1)
    found = [faded(shape, leaving) for shape in before if shape.key not in new] if leaving else []
    for shape in after:
        was = old.get(shape.key)
        if was is None or type(was) is not type(shape):
            if coming:
                found.append(faded(shape, coming))
        elif was == shape:
            found.append(shape)
        else:
            found.append(_mixed(was, shape, part))
    return found


def faded(shape: Shape, part: float) -> Shape:
    """Return a shape with a part of its opacity."""
    return replace(shape, opacity=shape.opacity * part)


_LENGTHS: Final = frozenset({"width", "height", "radius", "line_width", "size"})


def moved(shapes: Iterable[Shape], x: float, y: float, scale: float = 1, name: str = "") -> list[Shape]:
    """Return shapes at another place, perhaps smaller, and with another name before their keys."""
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
    """Return a shape between two of the same kind."""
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
            values.append(mix(a, b, round(part, 2)))
        else:
            values.append(b if part >= 0.5 else a)
    return type(other)(*values)
