"""Paint majority bars with character cells."""

from __future__ import annotations

from itertools import pairwise
from typing import TYPE_CHECKING, Final

from raftlab.core.widths import cells
from raftlab.language import tr
from raftlab.scene.cells.canvas import BOLD
from raftlab.scene.cells.palette import hue
from raftlab.scene.cells.places import MARGIN
from raftlab.scene.reach import share_of
from raftlab.scene.short_names import short_name
from raftlab.view.quorum import majority

if TYPE_CHECKING:
    from raftlab.scene.cells.canvas import Canvas
    from raftlab.scene.cells.palette import Palette
    from raftlab.scene.cells.places import Places
    from raftlab.scene.picture import Bar, Picture

_SHARED_LABELS: Final = {
    "votes": (tr("{count} of {total} votes each"), tr("{node}: {count} of {total} votes")),
    "pre-votes": (tr("{count} of {total} pre-votes each"), tr("{node}: {count} of {total} pre-votes")),
    "reaches": (tr("each reaches {count} of {total}"), tr("{node} reaches {count} of {total}")),
}
"""Neighbouring bars share one label. The first text is for equal counts, and the second is for different counts."""


class Bars:
    """Paints the majority bars of one picture."""

    def __init__(self, canvas: Canvas, places: Places, picture: Picture, palette: Palette) -> None:
        self.canvas, self.places, self.picture, self.palette = canvas, places, picture, palette
        self.y = {row.name: y for row, y in zip(picture.rows, places.ys, strict=True)}

    def paint(self) -> None:
        """Draw all majority bars. Bars in neighbouring rows share one title and one label."""
        high = self.places.high
        room = 5 if high else 3
        found = sorted(((self._bar_y(bar), place, bar) for place, bar in enumerate(self.picture.bars)))
        ys = [y for y, _, _ in found]
        for place in range(1, len(ys)):
            is_same = found[place][2].node == found[place - 1][2].node
            ys[place] = max(ys[place], ys[place - 1] + (room if is_same else room - 2))
        if ys and ys[-1] > self.places.bottom:
            ys = [y - (ys[-1] - self.places.bottom) for y in ys]
        start = 0
        for place, y in enumerate(ys):
            if place + 1 < len(ys) and ys[place + 1] - y < room - 1:
                continue
            is_titled = start == 0 or ys[start] - ys[start - 1] >= room
            bars = [bar for _, _, bar in found[start : place + 1]]
            self._together(bars, ys[start : place + 1], room // 2, is_titled=is_titled)
            start = place + 1

    def _together(self, bars: list[Bar], ys: list[int], away: int, *, is_titled: bool) -> None:
        """Draw neighbouring bars with one title above and one label below. Without room below, the label goes above."""
        fits = ys[-1] + away <= self.places.bottom
        for bar, y in zip(bars, ys, strict=True):
            self._bar(bar, y, bar.title if is_titled and fits and y == ys[0] else "")
        label = _label(bars, -1 if fits else 0, self.places.bar)
        y = ys[-1] + away if fits else ys[0] - away
        self.canvas.text(MARGIN, y, f"{label} " if label else "", self.palette.ink, style=BOLD)

    def _bar_y(self, bar: Bar) -> int:
        """Return a bar's y, normally that of its node. If the node has two bars, use the average y of the bar's voters.

        During a partition, both bars stay on the same side of the partition line as their node, if they fit there.
        """
        if sum(other.node == bar.node for other in self.picture.bars) > 1:
            places, y = self.places, self.y.get(bar.node, 0)
            if places.cuts:
                side = [it for it in places.ys if all((it < cut) == (y < cut) for cut in places.cuts)]
                top = min(5, side[0]) if side[0] == places.ys[0] else side[0]
                return max(top, min(y, side[-1] - (5 if places.high else 3)))
            ys = [self.y[name] for name in bar.voters if name in self.y]
            if ys:
                return sum(ys) // len(ys)
        return self.y.get(bar.node, self.places.ys[0])

    def _bar(self, bar: Bar, y: int, title: str) -> None:
        canvas, high, count, term = self.canvas, self.places.high, len(bar.voters), hue(bar.term)
        palette, blocked = self.palette, bar.shows_block
        room = self.places.bar - 1
        need, step = majority(count), room / count if count > 5 else room // max(2, count)
        edges = [MARGIN + round(place * step) + (2 if place >= need else 0) for place in range(count + 1)]
        for place, (x, end) in enumerate(pairwise(edges)):
            width = end - x - 1 - (2 if place == need - 1 else 0)
            name = short_name(bar.counted[place]) if place < len(bar.counted) else ""
            if name and bar.counted[place] == bar.twice:
                canvas.frame(x, y, width, palette.bad, high=high)
                canvas.text(x + (width - len(name)) // 2, y, name, palette.bad, style=BOLD)
                continue
            if name and not bar.blocked:
                ballot(canvas, x, y, width, name, term, palette, high=high)
                continue
            coming = place < len(bar.counted) + bar.coming
            ink = palette.lines[term] if coming else palette.slot
            canvas.frame(x, y, width, ink, high=high, dashed=bool(name))
            canvas.text(x + (width - len(name)) // 2, y, name, palette.ink, style=BOLD)
        full = bar.shows_success
        colour = palette.gold if full else palette.lines[hue(bar.blocked)] if blocked else palette.ink
        x = edges[need] - 2
        for line in (y - 1, y, y + 1) if high else (y,):
            canvas.text(x, line, "┃", colour, style=BOLD)
        if title:
            title = f" {tr('majority') if bar.is_open else title} "
            title_x = max(MARGIN - 1, min(x - cells(title) // 2, MARGIN + self.places.bar - cells(title)))
            ink, style = (colour, BOLD) if full or blocked else (palette.muted, 0)
            canvas.text(title_x, y - (2 if high else 1), title, ink, style=style)


def ballot(canvas: Canvas, x: int, y: int, width: int, name: str, term: int, palette: Palette, *, high: bool) -> None:
    """Draw a vote or a confirmation as a block with the voter's name. Messages and majority bars use this block."""
    canvas.block(x, y, width, palette.fills[term], high=high)
    name = name[-width:]
    canvas.text(x + (width - len(name)) // 2, y, name, palette.on_fills[term], style=BOLD)


def _label(bars: list[Bar], nearest: int, width: int) -> str:
    """Return one label for bars that are too close together to have a label each.

    If their counts differ, the label has the count of `bars[nearest]` and the name of its node.
    If `_SHARED_LABELS` has no text for this kind of count, return the normal label of that bar.
    """
    labels = [it.shown_label for it in bars]
    if len(labels) == 1 or not all(labels):
        return labels[-1]
    bar, label = bars[nearest], labels[nearest]
    count, total = len(bar.counted), len(bar.voters)
    for kind, (each, named) in _SHARED_LABELS.items():
        if label == share_of(count, total, kind):
            shared = (each if len(set(labels)) == 1 else named).format(
                node=short_name(bar.node), count=count, total=total
            )
            return shared if cells(shared) <= width else label
    return label
