"""Paint the options of a question with character cells."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.widths import cells, cut, padded
from raftlab.scene.cells.canvas import BOLD
from raftlab.scene.cells.palette import DIM
from raftlab.scene.cells.places import MARGIN
from raftlab.scene.scene import LETTERS

if TYPE_CHECKING:
    from raftlab.scene.cells.painting import Painting
    from raftlab.scene.story.beat import Question


def paint_options(painting: Painting, question: Question, lit: int | None, *, is_revealed: bool) -> None:
    """Write the options in the largest free space at the left.

    Mark the chosen option. With `is_revealed`, also mark the right answer. If the options don't fit, write nothing.
    Then the caller must show them below the picture.
    """
    (top, room), count = _free_place(painting), len(question.options)
    if room < count:
        return
    step = 2 if room >= 2 * count - 1 else 1
    y = top + max(0, room - step * count + step - 1) // 2
    # Wider options would cover the messages and the broken links.
    width = min(max(map(cells, question.options)) + 5, painting.places.follower_x - MARGIN - 2)
    for place, option in enumerate(question.options):
        right, chosen = is_revealed and place == question.right, place == lit
        palette = painting.palette.dim(DIM) if is_revealed and not right else painting.palette
        ink, ground = (palette.ground, palette.ink) if right else (palette.ink, palette.lit if chosen else "")
        text = f"{'▎' if chosen else ' '}{LETTERS[place]}  {option}"
        style = BOLD if right or chosen else 0
        painting.canvas.text(MARGIN, y, padded(cut(text, width, ""), width), ink, ground, style)
        y += step


def _free_place(painting: Painting) -> tuple[int, int]:
    """Return the first line and the height of the largest free space at the left."""
    around = 3 if painting.places.high else 1
    busy = set(painting.places.cuts)
    for row in painting.picture.rows:
        if row.role != "follower":
            busy.update(range(painting.y[row.name] - around, painting.y[row.name] + around + 1))
    top, height = best = (painting.places.ys[0] - 1, 0)
    for y in range(top, painting.places.bottom + 1):
        top, height = (y + 1, 0) if y in busy else (top, height + 1)
        if height > best[1]:
            best = top, height
    return best
