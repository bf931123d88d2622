"""Draw the options of a question, at the left of the picture or below it."""

from __future__ import annotations

from math import ceil
from typing import TYPE_CHECKING, Final

from raftlab.scene.drawing.layout import SMALLEST
from raftlab.scene.drawing.painting import DIM
from raftlab.scene.measure import size_to_fit, two_lines, width_of
from raftlab.scene.places import MARGIN
from raftlab.scene.scene import LETTERS
from raftlab.scene.shapes import Box, Circle, Shape, Text

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.scene.colours import Theme
    from raftlab.scene.drawing.layout import Layout
    from raftlab.scene.drawing.parts import Edges
    from raftlab.scene.scene import Scene
    from raftlab.scene.story import Question

_OPTION: Final = 660
"""The options of a question have this width, so a flying entry doesn't touch them."""
_WIDTHS_BELOW: Final = {2: 880, 3: 581}
"""Below the picture, a line has two or three options. Then each option has this width."""
_LINE: Final = 108
"""A line of options needs this height, including the gap below it."""
_STEP: Final = 124
_LEAST_STEP: Final = 84
"""An option at the left of the picture has a height between these two values, including the gap below it."""
_AROUND_TEXT: Final = 136
"""An option's letter and its margins need this much of its width."""


def has_room_at_left(layout: Layout, question: Question) -> bool:
    """Return whether the options fit into the free space at the left of a picture. A map of links needs this space."""
    needed = _LEAST_STEP * len(question.options)
    _, room = layout.free_place(needed)
    longest = max(width_of(option, SMALLEST, bold=True) for option in question.options)
    is_taken = layout.shows_only_terms or layout.picture.on_map
    return not is_taken and room >= needed and longest <= _OPTION - _AROUND_TEXT


def _lines_of(option: str, width: float) -> list[str]:
    return two_lines(option) if width_of(option, 36, bold=True) > width - _AROUND_TEXT else [option]


def _in_one_line(question: Question) -> int:
    """Return how many options stand side by side below the picture. Three short ones leave it more height."""
    width = _WIDTHS_BELOW[3]
    texts = [_lines_of(it, width) for it in question.options]
    return 3 if len(texts) == 3 and _common_size(texts, 36, width) == 36 else 2


def options_top(question: Question) -> float:
    """Return the y of the first option, for the layout that has the options below the picture."""
    return 1000.0 - ceil(len(question.options) / _in_one_line(question)) * _LINE


def draw_options_below(scene: Scene, question: Question, theme: Theme) -> list[Shape]:
    """Draw the options side by side below the picture."""
    count = _in_one_line(question)
    width, top = _WIDTHS_BELOW[count], options_top(question)
    texts = [_lines_of(it, width) for it in question.options]
    height, size = (_LINE - 8.0, 36.0) if any(len(lines) > 1 for lines in texts) else (_LINE - 16.0, 40.0)
    boxes = [(MARGIN + at % count * (width + 16), top + at // count * _LINE, width, height) for at in range(len(texts))]
    return draw_options(scene, question, theme, boxes, texts, _common_size(texts, size, width))


def draw_options_at_left(scene: Scene, question: Question, layout: Layout) -> list[Shape]:
    """Draw the options in a column at the left of the picture."""
    count, width, texts = len(question.options), _OPTION, [[it] for it in question.options]
    top, room = layout.free_place(_LEAST_STEP * count)
    narrow_top, narrow_room = layout.free_place(0, beside_nodes=True)
    if top + _LEAST_STEP * count > layout.places.bottom and narrow_room >= _STEP * count:
        # Heads hide the bottom of a screen. Narrow options fit higher up, at the left of a leader.
        top, room, width = narrow_top, narrow_room, layout.places.bar_width
        texts = list(map(two_lines, question.options))
    step = min(_STEP, room / count)
    height = step - 20
    size = min(42.0, height * 0.6) if width == _OPTION else SMALLEST
    top += min(32.0, (room - count * step) / 2)  # Spare room keeps the options away from a bar or a line.
    boxes = [(MARGIN, top + at * (height + 18), width, height) for at in range(count)]
    return draw_options(scene, question, layout.theme, boxes, texts, _common_size(texts, size, width))


def _common_size(texts: list[list[str]], most: float, width: float) -> float:
    """Return the largest font size up to `most` at which each line fits into an option of this width."""
    return min(size_to_fit(line, most, width - _AROUND_TEXT, bold=True) for lines in texts for line in lines)


def draw_options(
    scene: Scene, question: Question, theme: Theme, boxes: Sequence[Edges], texts: list[list[str]], size: float
) -> list[Shape]:
    """Draw each option in its box. `texts` has the lines of each option. Wrong options fade after the answer."""
    found = list[Shape]()
    for place, (x, y, width, height) in enumerate(boxes):
        key, lit = f"option {place}", place == scene.lit  # not translated
        right = scene.is_revealed and place == question.right
        fill, ink = (theme.ink, theme.ground) if right else (theme.lit, theme.ink)
        # The chosen option gets only an outline, so that it doesn't look like the right answer.
        line, line_width = (theme.ink, 9) if lit else (theme.slot, 3)
        opacity = DIM if scene.is_revealed and not right else 1.0
        middle = y + height / 2
        found += [
            Box(key, opacity, x, y, width, height, 20, fill, line, line_width),
            Circle(f"{key} disc", opacity, x + 54, middle, min(28.0, height * 0.36), ink),
            Text(f"{key} letter", opacity, x + 54, middle + 13, LETTERS[place], 36, fill, "middle", bold=True),
        ]
        first = middle + size * 0.36 - (len(texts[place]) - 1) * size * 0.58
        for number, line in enumerate(texts[place]):
            name = f"{key} text {number}"  # not translated
            found.append(Text(name, opacity, x + 104, first + number * size * 1.16, line, size, ink, bold=True))
    return found
