"""Draw the diagram of the three roles. It is a simple version of Figure 4 in the paper."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.language import tr
from raftlab.scene.drawing.parts import arrow_shapes, draw_label
from raftlab.scene.measure import two_lines
from raftlab.scene.shapes import Box, Path, Shape, moved

if TYPE_CHECKING:
    from raftlab.scene.colours import Theme


def draw_roles(theme: Theme, x: float, y: float) -> list[Shape]:
    """Draw the roles below each other, with arrows between them. The middle of the first role is at (x, y)."""
    found: list[Shape] = [Box("ground", 1, -250, -80, 640, 680, 24, theme.lane)]
    roles = ((tr("follower"), theme.muted, 0), (tr("candidate"), theme.ink, 260), (tr("leader"), theme.ring, 520))
    for role, colour, at in roles:
        found.append(Box(role, 1, -120, at - 42, 240, 84, 12, theme.ground, colour, 5))
        found.append(draw_label(f"{role} text", 0, at + 14, role, 40, theme.ink))
        if at:
            down = (0, at - 208, 0, at - 74, -10, at - 74, 0, at - 56, 10, at - 74, 0, at - 74)
            found.append(Path(f"{role} down", 1, down, theme.muted, 5, fill=theme.muted))
            back = (130, at, 170 + at / 5, at, 170 + at / 5, 0, 150, 0)
            found += arrow_shapes(f"{role} back", back, (130, 0), 20, theme.muted)  # not translated
    causes = ((tr("timer runs out"), -120, 120), (tr("majority of votes"), -120, 380), (tr("higher term"), 308, 120))
    for cause, middle, top in causes:
        lines = enumerate(two_lines(cause))
        found += (draw_label(f"cause {it}", middle, top + 42 * line, it, 36, theme.ink) for line, it in lines)
    return moved(found, x, y, name="roles ")
