"""Write the elements of an SVG space-time diagram. Marks are paths, because few fonts have a crown."""

from __future__ import annotations

import re
from typing import Final, NamedTuple
from xml.sax.saxutils import escape

from raftlab.language import tr
from raftlab.view.palette import LIGHT

STYLE: Final = (  # not translated
    f"""
text {{ font-family: "DejaVu Sans", Verdana, Arial, sans-serif; font-size: 12px; fill: {LIGHT.ink}}}
.title {{ font-size: 19px; font-weight: bold}} .name {{ font-size: 15px; font-weight: bold; text-anchor: middle}}
.muted {{ fill: {LIGHT.muted}}} .bad {{ fill: {LIGHT.bad_text}}} .turn {{ font-weight: bold}}
.stamp {{ text-anchor: end}}
.stamp, .label {{ font-size: 11px}} .label {{ text-anchor: middle}}
.halo {{ paint-order: stroke; stroke: {LIGHT.ground}; stroke-width: 4px; stroke-linejoin: round}}
.chip {{ font-size: 10px; font-weight: bold; text-anchor: middle}}
.mark {{ stroke: {LIGHT.ground}; stroke-width: 1.2}}
.cross {{ stroke: {LIGHT.bad}; stroke-width: 2.2; fill: none}}
"""
)

LEGEND: Final = (
    ("♛", tr('becomes leader')), ("◆", tr('starts an election')), ("✕", tr("crashes")),
    ("↑", tr("restarts")), ("✓", tr("commits")),
    ("●", tr('anything else')),
)  # fmt: skip

PATTERN: Final = (
    '<pattern id="standing" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">'
    f'<rect width="3" height="6" fill="{LIGHT.ground}" fill-opacity="0.75"/></pattern>'
)

_PATHS: Final = {
    "♛": "M-9 6 L-9 -5 L-4.5 0 L0 -8 L4.5 0 L9 -5 L9 6 Z", "◆": "M0 -8 L8 0 L0 8 L-8 0 Z",
    "◇": "M0 -8 L8 0 L0 8 L-8 0 Z", "↑": "M0 -8 L7 6 L-7 6 Z", "▸": "M-5 -7 L7 0 L-5 7 Z",
    "‖": "M-5 -6 H-1 V6 H-5 Z M1 -6 H5 V6 H1 Z",
}  # fmt: skip
_NOT_IN_XML: Final = re.compile("[\x00-\x1f\ud800-\udfff\ufffe\uffff]")


class Ends(NamedTuple):
    """The two ends of a straight line, in pixels."""

    x1: float
    y1: float
    x2: float
    y2: float


def safe(words: str) -> str:
    """Escape a text for XML, and replace the characters that XML doesn't allow."""
    return escape(_NOT_IN_XML.sub("\ufffd", words))


def text(x: float, y: float, words: str, classes: str = "", style: str = "") -> str:
    """Return a text element. `classes` names classes from `STYLE`, and `style` can have more CSS."""
    more = f' style="{style}"' if style else ""
    return f'<text x="{x:.1f}" y="{y:.1f}" class="{classes}"{more}>{safe(words)}</text>'


def line(ends: Ends, colour: str, width: float, dash: str = "") -> str:
    """Return a straight line. `dash` can have the lengths of its dashes and its gaps, such as "4 3"."""
    x1, y1, x2, y2 = ends
    dashed = f' stroke-dasharray="{dash}"' if dash else ""
    return (
        f'<line x1="{x1:.1f}" y1="{y1:.1f}" x2="{x2:.1f}" y2="{y2:.1f}" stroke="{colour}" '
        f'stroke-width="{width}"{dashed}/>'
    )


def mark(sign: str, x: float, y: float) -> str:
    """Return the SVG element for a mark at (x, y), in pixels. `sign` is a result of `moment_sign`, such as "♛"."""
    place = f'transform="translate({x:.1f} {y:.1f})"'
    if sign == "✕":
        return f'<path class="cross" {place} d="M-7 -7 L7 7 M7 -7 L-7 7"/>'
    if sign == "✓":
        return (
            f'<g {place}><circle class="mark" r="7" fill="{LIGHT.ink}"/>'
            f'<path d="M-3.5 0 L-1 3 L3.5 -3" fill="none" stroke="{LIGHT.ground}" stroke-width="1.8"/></g>'
        )
    if sign in _PATHS:
        fill = LIGHT.gold if sign == "♛" else LIGHT.ground if sign == "◇" else LIGHT.ink
        edge = f' style="stroke:{LIGHT.ink}"' if sign in "♛◇" else ""
        return f'<path class="mark" {place} d="{_PATHS[sign]}" fill="{fill}"{edge}/>'
    return f'<circle class="mark" {place} r="{3.5 if sign == "•" else 5.5}" fill="{LIGHT.ink}"/>'
