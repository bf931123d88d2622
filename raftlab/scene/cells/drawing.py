"""Draw a scene with character cells."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from raftlab.core.widths import cells, cut, wrap
from raftlab.language import tr
from raftlab.scene.cells.canvas import BOLD, Canvas, between
from raftlab.scene.cells.logs import paint_groups_beside_votes, paint_labels_beside_nodes
from raftlab.scene.cells.nodes import paint_node
from raftlab.scene.cells.options import paint_options
from raftlab.scene.cells.painting import Painting
from raftlab.scene.cells.palette import hue, palette
from raftlab.scene.cells.places import LEAST_WIDTH, MARGIN, ROOMY, places
from raftlab.scene.cells.ways import paint_arrows, paint_flights, paint_links
from raftlab.scene.words import first_sentence_and_rest

if TYPE_CHECKING:
    from collections.abc import Collection

    from raftlab.scene.colours import Theme
    from raftlab.scene.picture import Picture
    from raftlab.scene.scene import Scene

_PAST: Final = 0.6
"""The marks of earlier beats keep this part of their colour."""
_WIDEST_MARK: Final = 3
"""A wider mark would look like an entry, and would draw the eye away from the cluster."""
_CLOCK: Final = 28
"""The progress bar leaves this many columns for the time."""
_LABEL: Final = 16
"""The progress bar leaves this many columns for "picture 2 of 5"."""
_GAP: Final = 3
"""This many columns separate the end of a sentence from a reason in the same line."""


class CellDrawing:
    """Draws scenes for one size and one kind of terminal.

    Args:
        width: All pictures fit if there are at least 80 columns.
        height: With 13 lines, any picture fits. With 18 or more lines, it also gets a progress bar.
        colours: The terminal can show these colours: "true", "256", "16" or "none".
        ascii: If true, the picture uses no box-drawing characters and no blocks.
    """

    def __init__(self, width: int, height: int, theme: Theme, colours: str = "true", *, ascii: bool = False) -> None:
        self.width, self.height, self.ascii = width, height, ascii
        self.palette = palette(theme, colours)

    def draw(self, scene: Scene) -> Canvas:
        """Return a new canvas with the scene on it. The result doesn't depend on earlier calls."""
        before, after, part = scene.before, scene.after, scene.change
        if part in (0, 1) or before == after:
            painting = self._painting(scene.nearer)
            painting.paint()
        else:
            painting = self._on_the_way(scene)
        is_sliding = part not in (0, 1) and _sliding(before, after)
        has_pair = any(it.flight.is_paired for it in scene.flying)  # Two messages leave only a link's cross visible.
        # Working links are listed at the left, where a question has its options.
        working = painting.picture.working
        has_links = not working if scene.question else painting.picture.broken or working
        if not (scene.flying or is_sliding or scene.question):  # All of these would cover the lines.
            paint_labels_beside_nodes(painting)
            if paint_links(painting) and self.width >= LEAST_WIDTH:
                paint_arrows(painting)
        elif has_links and not (is_sliding or has_pair):
            paint_links(painting)  # One message covers only a part of a link.
        has_votes = painting.picture.arrows() or (scene.flying and any(it.has_votes for it in painting.picture.bars))
        if has_votes and not (is_sliding or scene.question):
            paint_groups_beside_votes(painting)
        paint_flights(painting, [it for it in scene.flying if not (it.flight.stays and is_sliding)])
        if scene.question is not None and not is_sliding:
            paint_options(painting, scene.question, scene.lit, is_revealed=scene.is_revealed)
        self._words(painting.canvas, scene)
        if self.ascii:
            painting.canvas.to_ascii()
        return painting.canvas

    def _painting(self, picture: Picture, canvas: Canvas | None = None) -> Painting:
        canvas = canvas or Canvas(self.width, self.height, self.palette)
        return Painting(canvas, places(picture, self.width, self.height, flat=self.ascii), picture, self.palette)

    def _on_the_way(self, scene: Scene) -> Painting:
        """Paint a moment in the change between two pictures. Nodes slide to their new column, and the rest fades."""
        before, after, nearer, part = scene.before, scene.after, scene.nearer, scene.change
        sliding = _sliding(before, after)
        if self.palette.mixes:
            one, other = self._painting(before), self._painting(after)
            one.paint(sliding)
            other.paint(sliding)
            painting = self._painting(nearer, between(one.canvas, other.canvas, part))
        else:
            painting = self._painting(nearer)
            painting.paint(sliding)
        for name in sliding:
            start, end = (painting.x(row) for row in (*before.rows, *after.rows) if row.name == name)
            paint_node(painting, painting.rows[name], round(start + (end - start) * part))
        return painting

    def _words(self, canvas: Canvas, scene: Scene) -> None:
        """Write the sentence and its reason.

        On a canvas with fewer than 18 lines, a long reason begins right after the sentence.
        If it is still too long, it wraps only if the picture leaves room for it.
        """
        width, roomy = self.width - 2 * MARGIN, self.height >= ROOMY
        sentence, reason_x = _fitting(scene.sentence, width, 1), MARGIN
        if sentence[0].endswith("…"):  # The sentence is too long. Its end and a short reason can share line 2.
            first, *rest = _fitting(scene.sentence, width, 2)
            if rest and cells(rest[0]) + _GAP + cells(scene.reason) <= width:
                sentence, reason_x = [first, *rest], MARGIN + cells(rest[0]) + _GAP
        for y, line in enumerate(sentence):
            canvas.text(MARGIN, y, line, self.palette.ink, style=BOLD)
        width += MARGIN  # A full line is better than a second line with one word.
        reason = _fitting(scene.reason, width, 2)
        after_x = MARGIN + cells(sentence[0]) + _GAP - 1
        if not roomy and len(reason) > 1 and (flowed := _flowed(scene.reason, self.width - after_x, width)):
            canvas.text(after_x, 0, flowed[0], self.palette.muted)
            reason = flowed[1:]
        elif not roomy and not canvas.is_free(MARGIN, 2, cells(reason[-1]) + 1):
            reason = _fitting(scene.reason, width, 1)
            cut_sentence = first_sentence_and_rest(scene.reason)[0] if reason[0].endswith("…") else ""
            if flowed := _flowed(cut_sentence, self.width - after_x, width):
                canvas.text(after_x, 0, flowed[0], self.palette.muted)
                reason = flowed[1:]
        for y, line in enumerate(reason, 1):
            canvas.text(reason_x, y, line, self.palette.muted)
        if roomy and scene.progress_terms:
            self._beats(canvas, scene)

    def _beats(self, canvas: Canvas, scene: Scene) -> None:
        """Draw the progress bar and the time. The bar has one mark for each beat, in the colour of its term."""
        palette, y = self.palette, self.height - 1
        terms, current = scene.progress_terms, scene.progress_place
        start, end = scene.clock_times
        words = tr("{end} s since the start") if start == end else tr("from {start} s to {end} s")
        clock = words.format(start=start, end=end) if scene.shows_time else ""
        label = tr("picture {number} of {count}", number=current + 1, count=len(terms))
        room = self.width - 2 * MARGIN - _CLOCK - _LABEL
        width = max(1, min(_WIDEST_MARK, room // len(terms) - 1))
        for place, term in enumerate(terms):
            letter, ink = "─", palette.faint
            if place == current:
                letter, ink = "█", palette.fills[hue(term)]
            elif place < current:
                letter, ink = "━", palette.dim(_PAST).lines[hue(term)]
            canvas.text(MARGIN + place * (width + 1), y, letter * width, ink)
        if (bar_width := len(terms) * (width + 1)) <= room:
            canvas.text(MARGIN + bar_width + 1, y, label, palette.muted)
        canvas.text(self.width - MARGIN - cells(clock), y, clock, palette.muted)


def _sliding(before: Picture, after: Picture) -> Collection[str]:
    """Return the nodes that become followers or stop being followers. These nodes move to the other column."""
    old = {row.name: row.role == "follower" for row in before.rows}
    return [row.name for row in after.rows if old.get(row.name, row.role == "follower") != (row.role == "follower")]


def _flowed(text: str, first_width: int, width: int) -> list[str]:
    """Split a text into two lines of these widths, if possible between sentences. Return [] if it doesn't fit."""
    text = text.replace("`", "")
    for gap in (r"\. |。", " |，"):
        for end in reversed([it.end() for it in re.finditer(gap, text)]):
            if cells(text[:end].rstrip()) <= first_width and cells(text[end:]) <= width:
                return [text[:end].rstrip(), text[end:]]
    return []


def _fitting(text: str, width: int, lines: int) -> list[str]:
    """Wrap a text into at most `lines` lines.

    Drop the last sentences if they don't fit. If the rest is still too long, cut it and add "…".
    """
    text = text.replace("`", "")
    found = wrap(text, width)
    while len(found) > lines and (shorter := re.match(r".*(\.(?= )|。(?=.))", text)):
        text = shorter[0]
        found = wrap(text, width)
    return [*found[: lines - 1], cut(found[lines - 1] + "…", width)] if len(found) > lines else found or [""]
