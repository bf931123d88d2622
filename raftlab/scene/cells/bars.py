"""Paint majority bars with character cells."""

from __future__ import annotations

from itertools import pairwise
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.quorum import majority
from raftlab.core.widths import cells
from raftlab.language import tr, tr_count
from raftlab.scene.cells.canvas import BOLD
from raftlab.scene.cells.palette import DIM, hue
from raftlab.scene.cells.places import MARGIN
from raftlab.scene.reach import is_share_of_votes, share_of
from raftlab.scene.short_names import short_name

if TYPE_CHECKING:
    from raftlab.scene.cells.canvas import Canvas
    from raftlab.scene.cells.painting import Painting
    from raftlab.scene.cells.palette import Palette
    from raftlab.scene.picture import Bar

_SHARED_LABELS: Final = {
    "votes": (tr("{count} of {total} votes each"), tr("{node}: {count} of {total} votes")),
    "pre-votes": (tr("{count} of {total} pre-votes each"), tr("{node}: {count} of {total} pre-votes")),
    "reaches": (tr("each reaches {count} of {total}"), tr("{node} reaches {count} of {total}")),
}
"""Neighbouring bars share one label. The first text is for equal counts, and the second is for different counts."""


def paint_bars(painting: Painting) -> None:
    """Draw all majority bars. Bars in neighbouring rows share one title and one label."""
    bars = sorted(painting.picture.fitting_bars(), key=lambda it: _wanted_y(painting, it))
    room = 5 if painting.places.high else 3  # A bar needs these lines, with its title and its label.
    ys = [_wanted_y(painting, it) for it in bars]
    for at in range(1, len(bars)):  # The two bars of one node need a label each. Other bars can touch.
        is_second = bars[at].node == bars[at - 1].node
        ys[at] = max(ys[at], ys[at - 1] + (room if is_second else room - 2))
        if is_second and not painting.places.high and bars[at].title == bars[at - 1].title:
            bars[at] = replace(bars[at], title="")  # The repeated title would run into a voter's label.
    too_low = max([0, *(y - painting.places.bottom for y in ys)])
    ys = [y - too_low for y in ys]
    starts = [at for at in range(len(bars)) if at == 0 or ys[at] - ys[at - 1] >= room - 1]
    for start, end in pairwise([*starts, len(bars)]):
        has_title = start == 0 or ys[start] - ys[start - 1] >= room
        _paint_neighbours(painting, bars[start:end], ys[start:end], has_title=has_title)


def _paint_neighbours(painting: Painting, bars: list[Bar], ys: list[int], *, has_title: bool) -> None:
    """Draw bars with one title above and one label below. Without room below, the label replaces the title.

    The line of a partition has no room for a title. It gets a label only if the label has no other place.
    """
    above, below = ys[0] - 1 - painting.places.edge, ys[-1] + 1 + painting.places.edge
    has_title = has_title and above not in painting.places.cuts
    fits = below <= painting.places.bottom and not (has_title and below in painting.places.cuts)
    for bar, y in zip(bars, ys, strict=True):
        _paint_bar(painting, bar, y, bar.title if has_title and fits and y == ys[0] else "")
    if label := _label(bars, -1 if fits else 0, painting.places.bar):
        label = _with_candidate(painting, bars[0], label) if len(bars) == 1 else label
        painting.canvas.text(MARGIN, below if fits else above, f"{label} ", painting.palette.ink, style=BOLD)


def _with_candidate(painting: Painting, bar: Bar, label: str) -> str:
    """Add the node's name to a count of votes, if another node has a bar, too. The label could belong to that bar."""
    has_rival = any(it.node != bar.node for it in painting.picture.fitting_bars())
    named = tr("{node}: {quotation}", node=short_name(bar.node), quotation=label)
    is_unclear = has_rival and is_share_of_votes(label, len(bar.counted), len(bar.voters))
    return named if is_unclear and cells(named) <= painting.places.bar else label


def _wanted_y(painting: Painting, bar: Bar) -> int:
    """Return a bar's y, normally that of its node. If the node has two bars, use the average y of the bar's voters.

    During a partition, both bars stay on the same side of the partition line as their node, if they fit there.
    """
    places = painting.places
    if sum(other.node == bar.node for other in painting.picture.fitting_bars()) > 1:
        if places.cuts:
            y = painting.y.get(bar.node, 0)
            side = [it for it in places.ys if all((it < cut) == (y < cut) for cut in places.cuts)]
            top = min(5, side[0]) if side[0] == places.ys[0] else side[0]
            return max(top, min(y, side[-1] - (5 if places.high else 3)))
        if ys := [painting.y[name] for name in bar.voters if name in painting.y]:
            return sum(ys) // len(ys)
    return painting.y.get(bar.node, places.ys[0])


def _paint_bar(painting: Painting, bar: Bar, y: int, title: str) -> None:
    """Draw one slot for each voter. The line that marks the majority has a gap of 2 more columns."""
    canvas, palette, places = painting.canvas, painting.palette, painting.places
    count, term, need = len(bar.voters), hue(bar.term), majority(len(bar.voters))
    step = (places.bar - 1) / count if count > 5 else (places.bar - 1) // max(2, count)
    edges = [MARGIN + round(slot * step) for slot in range(count + 1)]
    for slot, (left, right) in enumerate(pairwise(edges)):
        x, width = left if slot < need else left + 2, right - left - 1
        name = short_name(bar.counted[slot]) if slot < len(bar.counted) else ""
        if is_forgotten := bool(bar.forgotten) and slot == len(bar.counted):
            name = f"×{short_name(bar.forgotten)}"
        if is_forgotten:
            canvas.frame(x, y, width, palette.bad, high=places.high)
            _name_in_frame(canvas, x, y, width, name, palette.bad)
        elif name and bar.counted[slot] == bar.twice:  # The label counts this vote, so its slot can't be hollow.
            canvas.block(x, y, width, palette.bad, high=places.high)
            canvas.text(x + max(0, width - len(name)) // 2, y, name[-width:], palette.ground, style=BOLD)
        elif name and bar.has_ticks and not bar.blocked:
            ticked = f"✓{name}" if len(name) < int(step) - 1 else name  # A plain name looks like a node.
            ballot(canvas, x, y, width, ticked, term, palette, high=places.high)
        else:
            ink = palette.lines[term] if slot < len(bar.counted) + bar.coming else palette.slot
            canvas.frame(x, y, width, ink, high=places.high, dashed=bool(name and bar.blocked))
            _name_in_frame(canvas, x, y, width, name[-width:], palette.ink)
    colour = palette.gold if bar.shows_success else palette.lines[hue(bar.blocked)] if bar.shows_block else palette.ink
    for line in range(y - places.edge, y + places.edge + 1):
        canvas.text(edges[need], line, "┃", colour, style=BOLD)
    if title:
        title = f" {tr('majority') if bar.is_open else title} "
        x = max(MARGIN - 1, min(edges[need] - cells(title) // 2, MARGIN + places.bar - cells(title)))
        ink, style = (colour, BOLD) if bar.shows_success or bar.shows_block else (palette.muted, 0)
        canvas.text(x, y - 1 - places.edge, title, ink, style=style)


def _name_in_frame(canvas: Canvas, x: int, y: int, width: int, name: str, ink: str) -> None:
    """Draw a name. If it covers one side of its frame, hide the other side, too: "n6]" would look like a name."""
    name = name.ljust(width) if name and len(name) == width - 1 else name
    canvas.text(x + (width - len(name)) // 2, y, name, ink, style=BOLD)


def ballot(canvas: Canvas, x: int, y: int, width: int, name: str, term: int, palette: Palette, *, high: bool) -> None:
    """Draw a vote or a confirmation as a block with the voter's name. If possible, it is paler than a node."""
    fill, ink = palette.fills[term], palette.on_fills[term]
    if palette.mixes:
        fill, ink = palette.dim(DIM).fills[term], palette.ink
    canvas.block(x, y, width, fill, high=high)
    name = name[-width:]
    canvas.text(x + (width - len(name)) // 2, y, name, ink, style=BOLD)


def _label(bars: list[Bar], nearest: int, width: int) -> str:
    """Return one label for bars that are too close together to have a label each.

    For the votes in a user's trace, the label names each candidate: "n1: 1 vote   n2: 0 votes".
    For other bars with different counts, the label has the count of `bars[nearest]` and the name of its node.
    If `_SHARED_LABELS` has no text for this kind of count, return the normal label of that bar.
    """
    labels = [it.shown_label for it in bars]
    if len(labels) == 1 or not all(labels):
        return labels[-1]
    bar, label = bars[nearest], labels[nearest]
    if labels == [share_of(len(it.counted), len(it.voters), "voted", node=it.node) for it in bars]:
        counts = (
            tr_count("{node}: {count} vote", "{node}: {count} votes", len(it.counted), node=short_name(it.node))
            for it in bars
        )
        shared = "   ".join(counts)
        return shared if cells(shared) <= width else label
    count, total = len(bar.counted), len(bar.voters)
    for kind, (each, named) in _SHARED_LABELS.items():
        if label == share_of(count, total, kind):
            text = each if len(set(labels)) == 1 else named
            shared = text.format(node=short_name(bar.node), count=count, total=total)
            return shared if cells(shared) <= width else label
    return label
