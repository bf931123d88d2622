"""Draw a small map of the working links. The rows have room only for the links of the leader or the candidate."""

from __future__ import annotations

from math import cos, sin, tau
from typing import TYPE_CHECKING, Final

from raftlab.language import tr
from raftlab.scene.drawing.parts import draw_label
from raftlab.scene.shapes import Box, Circle, Path, Shape, moved
from raftlab.scene.short_names import short_name

if TYPE_CHECKING:
    from raftlab.scene.drawing.layout import Layout

_WIDTH, _HEIGHT = 448, 270
_TOPS: Final = (734, 210, 472)
"""The map is at the lower left. If a bar or a client is there, it is at the upper left, or else in between."""


def draw_network(layout: Layout) -> list[Shape]:
    """Draw the nodes in a ring, with a line for each working link. Draw nothing if the left side has no room."""
    picture, places, theme = layout.picture, layout.places, layout.theme
    if not picture.on_map or picture.is_asked or places.bars_on_top or places.bar_width < _WIDTH:
        return []
    free, room = layout.free_place(places.bottom, beside_nodes=True)
    top = next((it for it in _TOPS if free <= it <= free + room - _HEIGHT), None)
    if top is None:
        return []
    angles = {row.name: tau * place / len(picture.rows) for place, row in enumerate(picture.rows)}
    at = {name: (_WIDTH / 2 + 160 * sin(it), 160 - 72 * cos(it)) for name, it in angles.items()}
    running = {row.name for row in picture.rows if row.status != "crashed"}
    found: list[Shape] = [Box("ground", 1, 0, 0, _WIDTH, _HEIGHT, 20, theme.lane)]
    found.append(draw_label("title", _WIDTH / 2, 40, tr("links that work"), 36, theme.muted))
    found += (Path(f"{a} {b}", 1, (*at[a], *at[b]), theme.ink, 4) for a, b in picture.on_map if {a, b} <= running)
    for row in picture.rows:
        rim = theme.bad if row.status == "crashed" else theme.ring if row.role == "leader" else theme.muted
        x, y = at[row.name]
        found.append(Circle(row.name, 1, x, y, 33, theme.ground, rim, 4))
        found.append(draw_label(f"{row.name} name", x, y + 12, short_name(row.name), 36, theme.ink))
    # Each place has its own keys. So the map fades to the other place, and doesn't move across a bar.
    return moved(found, places.margin, top, name=f"network {top} ")  # not translated
