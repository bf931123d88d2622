"""Draw a small map of the working links. The rows have room only for the links of the leader or the candidate."""

from __future__ import annotations

from functools import lru_cache
from itertools import combinations, permutations
from math import ceil, cos, sin, tau
from typing import TYPE_CHECKING, Final

from raftlab.language import tr
from raftlab.scene.drawing import label_keys
from raftlab.scene.drawing.parts import draw_label
from raftlab.scene.measure import size_to_fit
from raftlab.scene.shapes import Box, Circle, Path, Shape, moved
from raftlab.scene.short_names import short_name

if TYPE_CHECKING:
    from raftlab.scene.drawing.layout import Layout

_WIDTH, _HEIGHT = 448, 270
MAP_AREA: Final = (0, 0, _WIDTH, _HEIGHT)
_TOPS: Final = (736, 210, 472)
"""A full map is at the lower left. If a bar or a client is there, it is at the upper left, or else in between."""
_FLAT: Final = 196
"""A map of this height fits between the bars of the first and the last of three rows. So these bars never move it."""


def _place(layout: Layout) -> tuple[float, float] | None:
    """Return the top and the height of the map, or None if the left side has no room."""
    rows = layout.picture.rows
    if len(rows) == 3 and rows[1].role == "follower" and layout.row_height >= _FLAT + 24:
        top = round(layout.ys[1]) - 93
        if all(end <= top or top + _FLAT <= start for start, end in layout.taken_places(beside_nodes=True)):
            return top, _FLAT
    free, room = layout.free_place(layout.places.bottom, beside_nodes=True)
    return next(((it, _HEIGHT) for it in (*_TOPS, ceil(free)) if free <= it <= free + room - _HEIGHT), None)


def draw_network(layout: Layout) -> list[Shape]:
    """Draw the map at the left of the rows. Draw nothing if the left side has no room."""
    places = layout.places
    if not layout.picture.on_map or places.is_narrow or places.bar_width < _WIDTH:
        return []
    if (place := _place(layout)) is None:
        return []
    top, height = place
    # Each place has its own keys. So the map fades to the other place, and doesn't move across a bar.
    return moved(draw_map(layout, height), places.margin, top, name=f"{label_keys.MAP}{top} ")


def draw_map(layout: Layout, height: float = _HEIGHT) -> list[Shape]:
    """Draw the nodes in a ring, with a line for each working link. The map's upper left corner is at (0, 0)."""
    picture, theme = layout.picture, layout.theme
    ring = _ring(tuple(sorted(layout.rows)), picture.on_map)
    turn = 0 if len(ring) % 2 else 0.5  # The ring is flat, so two nodes above each other would touch.
    angles = {name: tau * (number - turn) / len(ring) for number, name in enumerate(ring)}
    high, low = max(map(cos, angles.values())), min(map(cos, angles.values()))
    rise = height - 136
    at = {
        name: (_WIDTH / 2 + 176 * sin(it), 92 + rise * (high - cos(it)) / (high - low)) for name, it in angles.items()
    }
    running = {row.name for row in picture.rows if row.status != "crashed"}
    found: list[Shape] = [Box("ground", 1, 0, 0, _WIDTH, height, 20, theme.lane)]
    found.append(draw_label("title", _WIDTH / 2, 38, tr("links that work"), 36, theme.ink))
    for a, b in (it for it in picture.on_map if {*it} <= running):
        found.append(Path(f"{a} {b}", 1, (*at[a], *at[b]), theme.ink, 20 if (a, b) in picture.repaired else 6))
    radius, size = (38, 44) if len(ring) <= 6 else (33, 36)
    for row in picture.rows:
        rim = theme.bad if row.status == "crashed" else theme.ring if row.role == "leader" else theme.muted
        (x, y), name = at[row.name], short_name(row.name)
        fitting = max(36, size_to_fit(name, size, 1.6 * radius, bold=True))
        is_lit = row.name in running and any(row.name in it for it in picture.repaired)
        fill, ink = (theme.ink, theme.ground) if is_lit else (theme.ground, theme.ink)
        found.append(Circle(row.name, 1, x, y, radius, fill, rim, 6))
        found.append(draw_label(f"{row.name} name", x, y + fitting / 3, name, fitting, ink))
    return found


@lru_cache(maxsize=16)
def _ring(names: tuple[str, ...], links: tuple[tuple[str, str], ...]) -> tuple[str, ...]:
    """Return the order of the nodes in which the fewest links cross. The best connected node is first.

    In a tie, the last node wins. This could be better, because a change of the links can still turn the ring.
    We try all orders, so there must be at most `picture.MOST_ON_MAP` nodes.
    """

    def crossings(ring: tuple[str, ...]) -> int:
        ends = sorted(sorted(map(ring.index, it)) for it in links)
        return sum(a < c < b < d for (a, b), (c, d) in combinations(ends, 2))

    if len(names) == 3:  # These links never cross, so each node can keep its place.
        left, top, right = names
        return top, right, left
    first = max(reversed(names), key=lambda name: sum(name in it for it in links))
    return min(((first, *it) for it in permutations(name for name in names if name != first)), key=crossings)
