"""Draw the lines between nodes: links, vote requests and votes."""

from __future__ import annotations

from math import copysign, inf
from typing import TYPE_CHECKING, Final

from raftlab.language import tr
from raftlab.scene.colours import term_line
from raftlab.scene.drawing import label_keys
from raftlab.scene.drawing.layout import CROWN_ROOM, Layout
from raftlab.scene.drawing.parts import arrow_shapes, draw_cross, draw_tag, draw_tall_tag, points_of, tag_width
from raftlab.scene.measure import baseline, size_to_fit, two_lines
from raftlab.scene.picture import ASK, IGNORED, NO, YES
from raftlab.scene.shapes import DASHED, DOTTED, Path, Shape, Text

if TYPE_CHECKING:
    from raftlab.scene.picture import Arrow, Row

_TAG_KEYS: Final = {ASK: label_keys.request, YES: label_keys.vote, NO: label_keys.refusal}


def draw_link_head(layout: Layout, source: str, target: str) -> Path:
    """Draw an arrow's head on a link that is broken or works in only one direction."""
    points = link_points(layout, source, target)
    if (points[1] < points[-1]) != (layout.y[source] < layout.y[target]):  # A straight link always begins at the top.
        points = (*points[2:], *points[:2])
    if layout.picture.working:  # Several links share an end, so the head goes to the middle.
        points = points[: len(points) // 4 * 2 + 4]
    colour = layout.theme.muted if layout.picture.working else layout.theme.bad
    return _head(f"head {source} {target}", points, colour)  # not translated


def _head(key: str, points: tuple[float, ...], colour: str) -> Path:
    tip = complex(*points[-2:])  # As complex numbers, points can be turned by a multiplication.
    back = complex(*points[-4:-2]) - tip
    left, right = (tip + back / abs(back) * complex(16, it) for it in (-14, 14))
    head = left.real, left.imag, tip.real, tip.imag, right.real, right.imag
    return Path(key, 1, head, colour, 5)


def draw_way_back(layout: Layout, voter: str, candidate: str) -> list[Shape]:
    """Draw the broken link from a voter to a candidate. It runs beside the arrow of the vote request."""
    key = f"broken {voter} {candidate}"  # not translated
    row, y, end_y = layout.rows[voter], layout.y[voter], layout.y[candidate]
    side, end_x = copysign(1, end_y - y), layout.places.leader_x + layout.half_width(layout.rows[candidate]) + 26
    if row.role == "follower":  # The cross is beside the request's label, where no arrow is.
        x, y = layout.x(row) - layout.half_width(row) - 12, y + side * min(60, layout.row_height / 2)
        cross, turn = (x - 60, y), max(end_x + 40, x - 100)
        points = (x, y, *points_of(curve(turn, y, end_x, end_y + side * 34)))
    else:
        points = link_points(layout, voter, candidate)
        if len(points) == 4:  # The request is a straight line, too.
            x, (top, bottom) = points[0] + 44, points[1::2]
            points = (x, top, x, bottom) if side > 0 else (x, bottom, x, top)
        cross = middle_of(points)
    red = layout.theme.bad
    return [
        Path(key, 1, points, red, 5, DASHED),
        draw_cross(key, layout.theme, *cross),
        _head(f"{key} head", points, red),  # not translated
    ]


def middle_of(points: tuple[float, ...]) -> tuple[float, float]:
    """Return the x and the y of a path's middle."""
    x, y = ((it[len(it) // 2] + it[(len(it) - 1) // 2]) / 2 for it in (points[::2], points[1::2]))
    return x, y


def link_points(layout: Layout, one: str, other: str) -> tuple[float, ...]:
    """Return the points of a link between two nodes. It is a curve, unless a straight line has room."""
    (x1, side1), (x2, side2) = layout.message_end(layout.rows[one]), layout.message_end(layout.rows[other])
    y1, y2 = layout.y[one], layout.y[other]
    top, bottom = sorted((y1, y2))
    between = [it for it in layout.picture.rows if top <= layout.y[it.name] <= bottom]
    column = [it for it in between if layout.message_end(it)[1] == side1]
    shortest = 300  # A cross or a crown needs room.
    has_votes = layout.picture.arrows() or any(it.is_pre_candidate for it in column)
    if side1 > 0 and has_votes:  # The cross of a curve would lie on a vote's arrow.
        shortest = 260
    if side1 == side2 and len(column) == 2 and bottom - top > shortest and not layout.picture.working:
        x, crown = layout.x(column[0]), 60 * column[1].has_crown  # No node is in the way, so the line can be straight.
        return x, top + layout.half_width(column[0]) + 16, x, bottom - layout.half_width(column[1]) - 16 - crown
    bend = abs(x2 - x1) / 2 if side1 != side2 else min(abs(y2 - y1) * 0.6, x1 if side1 < 0 else 160)
    for row in layout.picture.rows:  # A curve that touches a leader would look like the leader's own link.
        if side1 == side2 < 0 and row.role != "follower" and top < layout.y[row.name] < bottom:
            bend = min(bend, (x1 - layout.message_end(row)[0]) / 2)
    if (one, other) in layout.picture.working:
        y1, y2 = _end_of_link(layout, one, other), _end_of_link(layout, other, one)
        bend = min(bend, abs(y2 - y1) * 0.35) if side1 == side2 else bend  # A wide curve would cross the leader's link.
    return points_of((x1, y1, x1 + side1 * bend, y1, x2 + side2 * bend, y2, x2, y2))


def _end_of_link(layout: Layout, name: str, other: str) -> float:
    """Return the y at which the working link from `other` reaches a node. Each link has its own end."""

    def order(peer: str) -> tuple[float, float]:
        down = layout.y[peer] - layout.y[name]
        # The shortest curves of the node's column get the outer ends, so that the links don't cross.
        return 1 / down if layout.x(layout.rows[peer]) == layout.x(layout.rows[name]) else 0, down

    peers = sorted((b if a == name else a for a, b in layout.picture.working if name in (a, b)), key=order)
    return layout.y[name] + (peers.index(other) - (len(peers) - 1) / 2) * 2 * layout.radius / len(peers)


def draw_arrows(layout: Layout) -> list[Shape]:
    """Draw the vote requests and their answers. Each voter gets a label, if there is room for it."""
    lines, labels, theme = list[Shape](), dict[str, list[Shape]](), layout.theme
    for arrow in layout.picture.arrows():
        voter, y = layout.rows[arrow.voter], layout.y[arrow.voter]
        left = layout.places.leader_x + layout.half_width(layout.rows[arrow.candidate]) + 20
        right = layout.places.follower_x - layout.half_width(voter) - 20
        colour = theme.muted if arrow.text == NO else term_line(arrow.term, theme)
        key, width = _TAG_KEYS[arrow.text](voter.name), tag_width(arrow.label)
        longer = _longer_label(layout, arrow)
        wider = max(map(tag_width, longer), default=0)
        if longer and layout.row_height >= 100 and right - left - wider >= 54:
            labels[voter.name] = draw_tall_tag(key, theme, right - wider / 2, y, longer, colour)
            lines += _earlier_vote(layout, arrow, left, right)
            right -= wider + 4
        elif arrow.text == NO or arrow.is_ignored or right - left - width >= 90:
            height = min(60, layout.cell_height)
            rim = theme.muted if arrow.is_ignored else colour
            labels[voter.name] = draw_tag(key, theme, right - width / 2, y, height, arrow.label, rim)
            if arrow.text != NO or right - left - width >= 54:  # Otherwise the arrow starts behind its label.
                right -= width + 4
        if right - left >= 50:
            lines += _arrow(layout, arrow, left, right, colour)
    for name in layout.picture.late_voters if labels and layout.row_height >= 100 else ():
        text, key = tr("yes (late)"), label_keys.late_vote(name)
        right = layout.places.follower_x - layout.half_width(layout.rows[name]) - 20
        x = right - max(map(tag_width, two_lines(text))) / 2
        labels[name] = draw_tall_tag(key, theme, x, layout.y[name], two_lines(text), theme.faint)
    return lines + [shape for label in labels.values() for shape in label]


def _earlier_vote(layout: Layout, refusal: Arrow, left: float, right: float) -> list[Shape]:
    """Draw the vote that a refusing voter has given to a rival. It has room only if this rival is in the next row."""
    voter, y = refusal.voter, layout.y[refusal.voter]
    bar = next((it for it in layout.picture.bars if voter in it.counted and not it.has_votes), None)
    if refusal.text != NO or bar is None or abs(layout.y.get(bar.node, inf) - y) > layout.row_height + 1:
        return []
    rival_y, colour, width = layout.y[bar.node], term_line(bar.term, layout.theme), tag_width(YES)
    y += copysign(80, rival_y - y)
    key, tag_key = f"arrow {bar.node} {voter} {YES}", label_keys.vote(voter)  # not translated
    arrow = arrow_shapes(key, curve(left + 20, rival_y, right - width - 4, y), (left, rival_y), 20, colour)
    return arrow + draw_tag(tag_key, layout.theme, right - width / 2, y, 56, YES, colour)


def _longer_label(layout: Layout, arrow: Arrow) -> list[str]:
    """Return two lines: a refusal with its reason, or in joint consensus the voter's list and its answer. Or []."""
    picture, group = layout.picture, layout.rows[arrow.voter].group
    if arrow.text == NO and (reason := dict(picture.reasons).get(arrow.voter, NO)) != NO:
        return two_lines(reason)
    is_joint = picture.config and picture.config.outgoing
    if group and is_joint and arrow.text != ASK and not layout.groups:  # The answer hides the voter's own label.
        return [f"{group}:", arrow.label]
    return []


def _arrow(layout: Layout, arrow: Arrow, left: float, right: float, colour: str) -> list[Shape]:
    """Draw a curve between a candidate and a voter. Its head points to the receiver of the message."""
    one, other = layout.y[arrow.candidate], layout.y[arrow.voter]
    key = f"arrow {arrow.candidate} {arrow.voter} {arrow.text}"  # not translated
    if arrow.text == ASK:
        return arrow_shapes(key, curve(left, one, right - 24, other), (right - 4, other), -20, colour)
    return arrow_shapes(key, curve(left + 20, one, right, other), (left, one), 20, colour)


def draw_dots_to_log(layout: Layout, row: Row, y: float) -> Shape:
    """Draw dots from a node to its log. On a phone with timers, a candidate gets its label there instead."""
    start, end = layout.places.leader_x + layout.size(row) + 26, layout.places.follower_x + layout.radius
    if row.is_real_candidate and row.time_left and layout.places.is_narrow:
        label = layout.picture.candidate_label
        size = size_to_fit(label, 36, end - start)
        return Text(f"{row.name} label", 1, start, baseline(y, size), label, size, layout.theme.muted)
    colour = layout.theme.muted if row.log else layout.theme.faint
    return Path(f"{row.name} way", 1, (start, y, end, y), colour, 4, DOTTED)


def draw_rival_requests(layout: Layout) -> list[Shape]:
    """Draw the vote requests to candidates and leaders. Two opposite arrows form one line with two heads."""
    rivals = [row.name for row in layout.picture.rows if row.role != "follower"]
    pairs = ((bar, name) for bar in layout.picture.bars if bar.node in rivals for name in bar.asked if name in rivals)
    side = layout.picture.sides()
    near = ((bar.node, name, term_line(bar.term, layout.theme)) for bar, name in pairs if side[bar.node] == side[name])
    return [shape for it in near for shape in _rival_arrow(layout, *it)]


def _rival_arrow(layout: Layout, sender: str, name: str, colour: str) -> list[Shape]:
    """Draw a straight arrow from a candidate to a rival. If there is no room between them, draw an arc."""
    key = f"rival {sender} {name}"  # not translated
    x, one, other = layout.places.leader_x, layout.y[sender], layout.y[name]
    reach, down = max(layout.half_width(layout.rows[it]) for it in (sender, name)) + 18, 1 if one < other else -1
    hits_crown = one < other and layout.rows[name].has_crown
    if hits_crown or _has_node_between(layout, one, other) or abs(other - one) < 2 * reach + 56:
        x, start, end = x + reach, one + 28 * down, other - 28 * down
        return arrow_shapes(key, (x + 20, start, x + 64, start, x + 64, end, x + 20, end), (x, end), 20, colour)
    tip, base = other - reach * down, other - (reach + 20) * down
    return [
        Path(key, 1, (x, one + (reach + 20) * down, x, base), colour, 5),
        Path(f"{key} head", 1, (x, tip, x - 12, base, x + 12, base, x, tip), colour, 3, fill=colour),
    ]


def _has_node_between(layout: Layout, one: float, other: float) -> bool:
    """Return whether a leader or a candidate is between two values of y."""
    in_front = (layout.y[it.name] for it in layout.picture.rows if it.role != "follower")
    return any(min(one, other) < y < max(one, other) for y in in_front)


def curve(left: float, left_y: float, right: float, right_y: float) -> tuple[float, ...]:
    """Return a Bézier curve that leads from one row to another row."""
    return (left, left_y, left + (right - left) * 0.7, left_y, left + (right - left) * 0.3, right_y, right, right_y)


def draw_ignored(layout: Layout, row: Row, y: float) -> list[Shape]:
    """Write beside a node that it ignores a vote request. This is for a node whose arrow has no label."""
    x = layout.x(row) + layout.message_end(row)[1] * (layout.half_width(row) + 20 + tag_width(IGNORED) / 2)
    key = label_keys.request(row.name)
    return draw_tag(key, layout.theme, x, y, min(60, layout.cell_height), IGNORED, layout.theme.muted)


def draw_refusal(layout: Layout, row: Row, y: float) -> list[Shape]:
    """Draw the answer "no" beside a node, on the side where its messages leave."""
    x = layout.x(row) + layout.message_end(row)[1] * (layout.half_width(row) + 62)
    key, colour = label_keys.refusal(row.name), layout.theme.muted
    asking = [it for it in layout.picture.bars if it.has_votes and it.node in layout.y and it.node != row.name]
    arrow = list[Shape]()
    if row.role != "follower" and len(asking) == 1 and layout.rows[asking[0].node].role != "follower":
        arrow = _rival_arrow(layout, row.name, asking[0].node, colour)
        other = layout.y[asking[0].node]
        if abs(other - y) > 2 * CROWN_ROOM and not _has_node_between(layout, y, other):  # The arrow has room.
            x, y = layout.x(row), y + copysign(layout.half_width(row) + 84, other - y)
    return [*arrow, *draw_tag(key, layout.theme, x, y, min(60, layout.cell_height), NO, colour)]
