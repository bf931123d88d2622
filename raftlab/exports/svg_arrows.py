"""Draw the arrows of an SVG space-time diagram. Each function returns a list of SVG elements."""

from __future__ import annotations

from math import atan2, degrees
from typing import Final

from raftlab.exports.svg_shapes import Ends, line, safe, text
from raftlab.scene.colours import mix
from raftlab.view.palette import LIGHT

_WIDTH: Final = 1.5
_DASH: Final = "4 3"
_STUB: Final = 34.0  # the length of an arrow with an unknown end
_LOST_AT: Final = 0.62  # A lost message ends after this part of its way.
_UNDER_WAY_AT: Final = 0.7  # A message that is still on its way has made this part of its way.


def arrived(ends: Ends, colour: str, label: str) -> list[str]:
    """Draw a message that has arrived."""
    return [line(ends, colour, _WIDTH), _head(ends, colour), _label(ends, 0.7, label, colour)]


def under_way(whole: Ends, colour: str, label: str) -> list[str]:
    """Draw the first part of a message's way, without a head."""
    ends = _first_part(whole, _UNDER_WAY_AT)
    return [line(ends, colour, _WIDTH), _label(ends, 0.7, label, colour)]


def lost(whole: Ends, colour: str, label: str) -> list[str]:
    """Draw the first part of a message's way, with a cross at its end."""
    ends = _first_part(whole, _LOST_AT)
    cross = f'<path class="cross" d="M{ends.x2 - 5:.1f} {ends.y2 - 5:.1f} l10 10 m0 -10 l-10 10"/>'
    return [line(ends, colour, _WIDTH), cross, _label(ends, 0.6, label, colour)]


def without_arrival(x: float, y: float, way: int, colour: str, label: str) -> list[str]:
    """Draw a message that leaves at (x, y), to the right (`way` is 1) or to the left (-1). Its arrival is unknown."""
    words = f"{label} ?" if way > 0 else f"? {label}"
    return [
        line(Ends(x, y, x + way * _STUB, y + 10), colour, _WIDTH, _DASH),
        text(x + way * (_STUB + 8), y + 14, words, classes="label muted halo"),
    ]


def without_start(x: float, y: float, way: int, colour: str, label: str) -> list[str]:
    """Draw a message that arrives at (x, y). The trace doesn't show when it was sent."""
    ends = Ends(x - way * _STUB, y - 9, x, y)
    return [
        line(ends, colour, _WIDTH, _DASH),
        _head(ends, colour),
        _label(ends, 0.5, label, colour),
        text(x - way * (_STUB + 6), y - 6, "?", classes="label muted"),
    ]


def _first_part(ends: Ends, part: float) -> Ends:
    """Return a line that covers only `part` of the width, but the whole height."""
    return ends._replace(x2=ends.x1 + (ends.x2 - ends.x1) * part)


def _angle(ends: Ends) -> float:
    return degrees(atan2(ends.y2 - ends.y1, ends.x2 - ends.x1))


def _head(ends: Ends, colour: str) -> str:
    return (
        f'<path d="M0 0 L-9 -4 L-9 4 Z" fill="{colour}" transform="translate({ends.x2:.1f} {ends.y2:.1f}) '
        f'rotate({_angle(ends):.1f})"/>'
    )


def _label(ends: Ends, part: float, label: str, colour: str) -> str:
    """Write a label along a line, never upside down. `part` is its position, from 0 (start) to 1 (end)."""
    x1, y1, x2, y2 = ends
    angle = _angle(ends)
    angle += 180 if abs(angle) > 90 else 0
    x, y = x1 + (x2 - x1) * part, y1 + (y2 - y1) * part
    place = f' transform="translate({x:.1f} {y:.1f}) rotate({angle:.1f})" style="fill:{mix(colour, LIGHT.ink, 0.4)}"'
    return f'<text y="-4" class="label halo"{place}>{safe(label)}</text>'  # not translated
