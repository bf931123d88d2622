"""Draw the diagram of the three roles. It is a simple version of Figure 4 in the paper."""

from __future__ import annotations

from math import dist
from typing import TYPE_CHECKING, Final

from raftlab.language import tr
from raftlab.scene.drawing.parts import draw_label
from raftlab.scene.measure import two_lines
from raftlab.scene.shapes import Box, Path, Shape, moved

if TYPE_CHECKING:
    from raftlab.scene.colours import Theme

_ARROWS: Final = (
    (-40, 52, -40, 186),  # A follower becomes a candidate.
    (-130, 238, -175, 238, -175, 282, -150, 282),  # A candidate tries again.
    (-40, 312, -40, 446),  # A candidate wins.
    (20, 208, 20, 74),  # A candidate hears from a winner.
    (130, 260, 258, 260, 258, 0, 150, 0),  # A candidate sees a higher term.
    (130, 520, 258, 520, 258, 0, 150, 0),  # A leader sees a higher term.
)
"""Each row has the x and the y of an arrow's points, up to the base of its head."""


def draw_roles(theme: Theme, x: float, y: float) -> list[Shape]:
    """Draw the roles below each other, with arrows between them. The middle of the first role is at (x, y)."""
    found: list[Shape] = [Box("ground", 1, -300, -80, 705, 680, 24, theme.lane)]
    roles = ((tr("follower"), theme.muted, 0), (tr("candidate"), theme.ink, 260), (tr("leader"), theme.ring, 520))
    for role, colour, at in roles:
        found.append(Box(role, 1, -120, at - 42, 240, 84, 12, theme.ground, colour, 5))
        found.append(draw_label(f"{role} text", 0, at + 14, role, 40, theme.ink))
    for number, way in enumerate(_ARROWS):
        found += _arrow(f"arrow {number}", way, theme.muted)  # not translated
    causes = (
        (tr("timer runs out"), -135, 120),
        (tr("tries again"), -235, 250),
        (tr("majority of votes"), -135, 380),
        (tr("hears from a winner"), 134, 120),
        (tr("higher term"), 330, 250),
    )
    for cause, middle, top in causes:
        lines = enumerate(two_lines(cause))
        found += (draw_label(f"cause {it}", middle, top + 42 * line, it, 36, theme.ink) for line, it in lines)
    return moved(found, x, y, name="roles ")


def _arrow(key: str, way: tuple[int, ...], colour: str) -> list[Shape]:
    """Draw straight lines along `way`, and a head that continues the last line."""
    from_x, from_y, x, y = way[-4:]
    scale = 10 / dist((from_x, from_y), (x, y))
    dx, dy = (x - from_x) * scale, (y - from_y) * scale
    head = (x - dy, y + dx, x + 2 * dx, y + 2 * dy, x + dy, y - dx, x - dy, y + dx)
    return [Path(key, 1, way, colour, 5), Path(f"{key} head", 1, head, colour, 3, fill=colour)]
