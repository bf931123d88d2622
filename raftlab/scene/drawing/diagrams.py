"""Draw a lecture's diagrams: the three roles (a simple version of the paper's Figure 4), and examples of newer logs."""

from __future__ import annotations

from math import dist
from typing import TYPE_CHECKING, Final

from raftlab.language import tr
from raftlab.scene.colours import mix, term_colour, term_line
from raftlab.scene.drawing.parts import draw_label
from raftlab.scene.measure import two_lines
from raftlab.scene.shapes import DASHED, Box, Path, Shape, moved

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


def draw_newer_logs(theme: Theme, x: float, y: float) -> list[Shape]:
    """Draw two pairs of logs, centred on `x`. The first log of each pair is newer. No entry is committed."""
    found: list[Shape] = [Box("ground", 1, -380, -100, 760, 680, 24, theme.lane)]
    examples = (
        (tr("Example 1: a higher last term"), ((1, 2), (1, 1, 1)), -30),
        (tr("Example 2: the same last term"), ((1, 1, 1), (1, 1)), 300),
    )
    for title, logs, top in examples:
        found.append(draw_label(title, 0, top, title, 38, theme.ink))
        for log, verdict, at in zip(logs, (tr("newer"), tr("older")), (top + 35, top + 135), strict=True):
            found.append(draw_label(f"{at}", 262, at + 53, verdict, 38, theme.ink if log is logs[0] else theme.muted))
            for place, term in enumerate(log):
                key, left, words = f"{at} {place}", -328 + 168 * place, tr("term {term}", term=term)
                if place == len(log) - 1:
                    found.append(Box(f"{key} frame", 1, left - 4, at - 4, 164, 88, 16, theme.lane, theme.ink, 4))
                fill = mix(theme.ground, term_colour(term), 0.2)
                found.append(Box(key, 1, left + 6, at + 6, 144, 68, 11, fill, term_line(term, theme), 4, DASHED))
                found.append(draw_label(f"{key} text", left + 78, at + 53, words, 36, theme.ink))
    return moved(found, x, y, name="examples ")
