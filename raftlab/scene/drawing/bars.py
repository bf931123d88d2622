"""Draw the majority bars and the clients."""

from __future__ import annotations

from itertools import pairwise
from math import inf
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.quorum import majority
from raftlab.language import tr
from raftlab.scene.colours import mix, term_colour, term_line
from raftlab.scene.drawing import label_keys
from raftlab.scene.drawing.layout import SMALLEST, Layout
from raftlab.scene.drawing.parts import draw_ballot, draw_label, inner_edges
from raftlab.scene.measure import size_to_fit, width_of
from raftlab.scene.reach import is_share_of_votes, share_of
from raftlab.scene.shapes import DASHED, Box, Circle, Path, Shape, Text, faded, moved
from raftlab.scene.short_names import short_name

if TYPE_CHECKING:
    from raftlab.scene.picture import Bar, Client

_BAR_STEP: Final = 118
"""The middles of two bars at the left are at least this far apart."""


def draw_bars(layout: Layout) -> list[Shape]:
    """Draw all majority bars."""
    return _bars_on_top(layout) if layout.places.is_narrow else _bars_at_left(layout)


def _bars_on_top(layout: Layout) -> list[Shape]:
    """Draw the bars above the rows. More than two bars are thin, and have their labels at the right."""
    bars, found = layout.picture.bars, list[Shape]()
    if len(bars) > 2:
        step = min(100.0, 320 / len(bars))
        for place, bar in enumerate(sorted(bars, key=lambda it: layout.y.get(it.node, 0))):
            y, title = 80 + (place + 0.5) * step, "" if place else bar.title
            found += _bar(layout, bar, place, y, step * 0.76, title, beside=250)
        return found
    for place, bar in enumerate(bars):
        label = bar.label
        if layout.has_rivals and label:  # A bar is far from its node, so name it.
            label = tr("{node}: {quotation}", node=bar.node, quotation=label)
        title = "" if place and bar.title == bars[0].title else bar.title  # It would touch the upper label.
        y = 130 + place * (200 if title else 176)  # The lower label must stay clear of the indices.
        found += _bar(layout, replace(bar, label=label), place, y, 84, title)
    if len(bars) == 1 and layout.picture.sides().get(bars[0].node):
        # The bar is above the other side of a partition. Without a heading, it seems to belong to a node there.
        owner = tr("{node} counts:", node=bars[0].node)
        size = size_to_fit(owner, 40, layout.places.bar_width * 0.38, bold=True)
        key = f"bar {bars[0].node} owner"  # not translated
        found.append(Text(key, 1, layout.places.margin, 66, owner, size, layout.theme.ink, bold=True))
    return found


def _bars_at_left(layout: Layout) -> list[Shape]:
    """Draw the bars beside their nodes. They are thinner if they are close to each other, or share a client's room."""
    bars, found = layout.picture.bars, list[Shape]()
    middles = [layout.bar_y(bar) for bar in bars]
    if len(bars) > len({bar.node for bar in bars}) > 1:
        step = (layout.places.bottom - layout.places.top) / len(bars)
        ordered = sorted(bars, key=lambda it: layout.y[it.node])
        spread = [(layout.places.top + 50 + rank * step, bar) for rank, bar in enumerate(ordered)]
        lines = [layout.cut_y(it) for it in layout.picture.cuts]
        crosses_cut = any((y < line) != (layout.y[bar.node] < line) for y, bar in spread for line in lines)
        if step >= _BAR_STEP and not (layout.picture.client or crosses_cut):
            for rank, (y, bar) in enumerate(spread):  # Not every bar can be beside its node, so name the node.
                named = replace(bar, label=tr("{node}: {quotation}", node=bar.node, quotation=bar.label))
                found += _bar(layout, named, bars.index(bar), y, 56, "" if rank else bar.title)
            return found
        if len(weakest := layout.picture.fitting_bars()) < len(bars):
            bars, middles = weakest, [layout.y[bar.node] for bar in weakest]
    if len({bar.node for bar in bars}) == 1:
        middles.sort()  # The bar of the old voters goes above the bar of the new voters.
        if len(bars) == 2 and layout.picture.cuts and not layout.picture.client:
            # Both bars can be at one row, but each needs room for its label.
            top = min(middles[0], layout.places.bottom - 230)
            middles = [top, max(middles[1], top + 170)]
    order = sorted(range(len(bars)), key=lambda place: middles[place])
    for one, other in pairwise(order):
        middles[other] = max(middles[other], middles[one] + _BAR_STEP)
    apart = min((abs(a - b) for a in middles for b in middles if a != b), default=400)
    is_tight = bool(layout.picture.client and (layout.picture.cuts or len(bars) > 1))
    height = 84.0 if apart >= 210 and not is_tight else 56.0
    for rank, place in enumerate(order):
        bar = bars[place]
        has_votes = bar.has_votes or is_share_of_votes(bar.label, len(bar.counted), len(bar.voters))
        is_reach = bar.label == share_of(len(bar.counted), len(bar.voters), "reaches")
        if is_reach or (layout.has_rivals and has_votes and bar.label and len(bars) > 1):
            # The label could seem to be about the node in the caption, or about the next bar. So name the node.
            bar = replace(bar, label=tr("{node}: {quotation}", node=bar.node, quotation=bar.label))
        above = middles[order[rank - 1]] if rank else -inf
        title = bar.title if middles[place] - above >= 250 and not is_tight else ""
        found += _bar(layout, bar, place, middles[place], height, title)
    return found


def _bar(layout: Layout, bar: Bar, number: int, y: float, height: float, title: str, beside: int = 0) -> list[Shape]:
    """Draw a majority bar: one slot for each voter, and a vertical line that marks the majority.

    The label is below the bar. If `beside` isn't 0, the label goes into a space of this width at the right.
    """
    theme, count = layout.theme, len(bar.voters)
    places = replace(layout.places, bar_width=layout.places.bar_width - beside)
    need, gap, line_gap = majority(count), 6, 22.4
    title = tr("majority") if bar.is_open and title else title
    label = bar.shown_label
    width = (places.bar_width - line_gap - (count - 2) * gap) / count if count > 1 else 120.0
    key, top, found = f"bar {bar.node} {number}", y - height / 2, list[Shape]()  # not translated
    later = next((it for it in layout.later.bars if it.node == bar.node and it.voters == bar.voters), None)
    coming = later.counted[len(bar.counted) :] if later is not None else ()
    for place in range(count):
        x = places.margin + place * (width + gap) + (line_gap - gap if place >= need else 0)
        on_way = len(bar.counted) <= place < len(bar.counted) + bar.coming
        rim = term_line(bar.term, theme) if on_way else theme.slot
        slot = inner_edges(x, top, width, height, 1.5)
        # All slots come first, or they would hide a vote that slides past them.
        found.insert(place, Box(f"{key} slot {place}", 1, *slot, 11, theme.lane, rim, 4 if on_way else 3))
        if place < len(bar.counted):
            name = bar.counted[place]
            found += _counted_answer(layout, f"{key} {name}", x, top, width, height, bar, name)
            if name == bar.twice:
                found.append(Box(f"{key} gap", 1, *inner_edges(x, top, width, height, 4), 9, "", theme.lane, 7))
                found.append(Box(f"{key} ring", 1, *inner_edges(x, top, width, height, -1), 13, "", theme.bad, 7))
        elif bar.forgotten and place == len(bar.counted):
            name, size = bar.forgotten, size_to_fit(bar.forgotten, 36, width - 8, bold=True)
            found.append(Path(f"{key} strike", 1, (x, top + height, x + width, top), theme.bad, 5))
            found.append(draw_label(f"{key} forgotten", x + width / 2, y + size * 0.36, name, size, theme.ink))
        elif place < len(bar.counted) + len(coming):
            # A later vote starts as an invisible shape beside the node. From there, it slides into its slot.
            name = coming[place - len(bar.counted)]
            start = _counted_answer(layout, f"{key} {name}", x, top, width, height, bar, name)
            found += [faded(shape, 0) for shape in moved(start, places.leader_x - 110 - x - width / 2, 0)]
    line_x = places.margin + need * width + (need - 1) * gap + line_gap / 2
    colour = theme.gold if bar.shows_success else theme.bad if bar.shows_block else theme.ink
    over = height * 0.2
    found.append(Path(f"{key} line", 1, (line_x, top - over, line_x, top + height + over / 2), colour, 7))
    if title:
        bold = bar.shows_success or bar.shows_block
        half = width_of(title, 36, bold=bold) / 2
        x = min(max(places.margin + half, line_x), places.margin + places.bar_width - half)
        ink = colour if bold else theme.muted
        found.append(Text(f"{key} title", 1, x, top - over - 14, title, 36, ink, "middle", bold=bold))
    if label and beside:
        size, x = size_to_fit(label, SMALLEST, beside - 16, bold=True), places.margin + places.bar_width + 16
        found.append(Text(f"{key} label", 1, x, y + size * 0.35, label, size, theme.ink, bold=True))
    elif label:
        size = size_to_fit(label, 40 if height > 60 else SMALLEST, places.bar_width, bold=True)
        baseline = top + height + over + size * 0.9
        x = places.margin
        if places.is_narrow and layout.has_rivals:
            x += places.bar_width - width_of(label, size, bold=True)  # At the left, it would be on a rival's crown.
        found.append(Text(f"{key} label", 1, x, baseline, label, size, theme.ink, bold=True))
    return found


def _counted_answer(
    layout: Layout, key: str, x: float, y: float, width: float, height: float, bar: Bar, name: str
) -> list[Shape]:
    """Draw an answer in its slot. It is dashed if even a majority can't commit the entry."""
    if bar.has_ticks and not bar.shows_block:
        return draw_ballot(key, layout.theme, x, y, width, height, bar.term, name)
    theme, name = layout.theme, short_name(name)
    fill, dashes = (mix(theme.ground, term_colour(bar.term), 0.2), DASHED) if bar.shows_block else (theme.ground, 0)
    box = Box(key, 1, *inner_edges(x, y, width, height, 2), 11, fill, term_line(bar.term, theme), 4, dashes)
    size = size_to_fit(name, min(36, height * 0.66), width - 8, bold=True)
    return [box, draw_label(f"{key} text", x + width / 2, y + height / 2 + size * 0.36, name, size, theme.ink)]


def draw_client(layout: Layout, client: Client) -> list[Shape]:
    """Draw the client as a person, with a line to its node."""
    theme, places = layout.theme, layout.places
    row = layout.rows[client.node]
    x, y = layout.x(row), layout.y[client.node]
    name, has_line = client.name, not client.has_left
    with_node = tr("{client} (at {node})", client=name, node=row.name)
    is_in_row = places.is_narrow and row.role == "follower"
    if is_in_row:
        name, way, has_line = with_node, (x, y, x, y), False
    elif places.is_narrow:
        way = (x, places.top - 100, x, y - layout.size(row) - 60)
        above = layout.picture.rows[: layout.picture.rows.index(row)]
        if layout.picture.sides()[row.name] or any(layout.x(it) == x for it in above):
            # The line would cross a partition or another node, so words must say where the client is.
            name, has_line = with_node, False
        y = places.top - 150
    else:
        label = width_of(row.group, SMALLEST) + 8 if row.group and row.role == "follower" else 0
        way = (max(430, 190 + width_of(client.words, SMALLEST)), y, x - layout.size(row) - 26 - label, y)
    body = (79, y + 31, 82, y + 14, 92, y + 4, 112, y, 132, y + 4, 142, y + 14, 145, y + 31, 79, y + 31)
    key = f"client {client.name}"  # not translated
    colour = theme.bad if client.name in layout.picture.marked.clients else theme.muted
    line = [Path(f"{key} way", 1, way, theme.muted, 3)] if has_line else []
    shapes: list[Shape] = [
        *line,
        Circle(f"{key} head", 1, 112, y - 24, 16.5, "", theme.ink, 5),
        Path(f"{key} body", 1, body, theme.ink, 5),
        Text(label_keys.client_name(client.name), 1, 166, y - 10, name, 38, theme.ink, bold=True),
        Text(f"{key} words", 1, 166, y + 34, client.words, SMALLEST, colour),
    ]
    if not is_in_row:
        return shapes
    # On a phone, the client must fit into the small room at the left of its follower.
    width = 96 + max(width_of(client.words, SMALLEST), width_of(name, 38, bold=True))
    scale = min(1, (x - layout.size(row) - 24) / width)
    return moved(shapes, 8 - 76 * scale, y - y * scale, scale)
