"""Draw the caption above a picture, and the progress bar below it."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.scene.colours import mix, term_colour
from raftlab.scene.measure import LEAST_SENTENCE, size_to_fit, two_lines, wrapped
from raftlab.scene.places import MARGIN, TEXT_WIDTH
from raftlab.scene.shapes import Box, Shape, Text

if TYPE_CHECKING:
    from raftlab.scene.colours import Theme
    from raftlab.scene.scene import Scene

_CLOCK_ROOM: Final = 380
"""The clock needs this width at the right of the progress bar."""


def draw_caption(scene: Scene, theme: Theme) -> list[Shape]:
    """Draw the sentence and the reason. A long one gets a smaller font, and then a second line."""
    room = TEXT_WIDTH
    size = size_to_fit(scene.sentence, 60, room, bold=True)
    if size < LEAST_SENTENCE and not (scene.reason or scene.question):
        texts = two_lines(scene.sentence)  # A single long word stays one line.
        size = min(size_to_fit(it, 54, room, bold=True) for it in texts)
        lines = zip(("sentence", "sentence 2"), (108, 174), texts, strict=False)  # not translated
        return [Text(key, 1, MARGIN, y, text, size, theme.ink, bold=True) for key, y, text in lines]
    found: list[Shape] = [Text("sentence", 1, MARGIN, 114, scene.sentence, size, theme.ink, bold=True)]
    if scene.calls_for_hands:
        size = size_to_fit(scene.reason, 54, room, bold=True)
        found.append(Text("reason", 1, MARGIN, 180, scene.reason, size, theme.gold, bold=True))
    elif scene.reason:
        size, colour = size_to_fit(scene.reason, 42, room), mix(theme.muted, theme.ink, 0.5)
        if size >= 34:
            return [*found, Text("reason", 1, MARGIN, 174, scene.reason, size, colour)]
        first = wrapped(scene.reason, 34, room)[0]  # People at the back of a hall need this size.
        second = scene.reason[len(first) :].strip()
        found.append(Text("reason", 1, MARGIN, 160, first, 34, colour))
        found.append(Text("reason 2", 1, MARGIN, 198, second, size_to_fit(second, 34, room), colour))
    return found


def draw_progress(scene: Scene, theme: Theme) -> list[Shape]:
    """Draw the progress bar and the time. The bar has one mark for each beat, in the colour of its term."""
    found, count = list[Shape](), len(scene.progress_terms)
    for place, term in enumerate(scene.progress_terms):
        width = (TEXT_WIDTH - _CLOCK_ROOM - 8 * (count - 1)) / count
        x = MARGIN + place * (width + 8)
        if place == scene.progress_place:
            found.append(Box(f"beat {place}", 1, x, 1029, width, 18, 9, term_colour(term)))
        elif place < scene.progress_place:
            found.append(Box(f"beat {place}", 0.55, x, 1033, width, 10, 5, term_colour(term)))
        else:
            found.append(Box(f"beat {place}", 1, x + 1, 1034, width - 2, 8, 4, "", theme.faint, 2))
    if scene.shows_time:
        start, end = scene.clock_times
        time = f"{end} s" if start == end else f"{start}–{end} s"
        found.append(Text("clock", 1, MARGIN + TEXT_WIDTH, 1051, time, 36, theme.muted, "end", mono=True))
    return found
