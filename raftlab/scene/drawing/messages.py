"""Draw the messages that fly between nodes, with their trails."""

from __future__ import annotations

from math import copysign, inf
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.language import tr
from raftlab.scene.acts.messages import HEARTBEAT
from raftlab.scene.colours import term_colour, term_line, text_on_term
from raftlab.scene.drawing.layout import SMALLEST, Curve
from raftlab.scene.drawing.parts import (
    arrow_shapes,
    draw_ballot,
    draw_cross,
    draw_label,
    draw_snapshot_lines,
    draw_tag,
    draw_tall_tag,
    point_on,
    points_of,
    tag_width,
)
from raftlab.scene.measure import size_to_fit, two_lines, width_of
from raftlab.scene.movement import ease
from raftlab.scene.picture import NO, YES
from raftlab.scene.scene import STAYS_AT, Flying
from raftlab.scene.shapes import Box, Path, Shape, Text, faded, moved

if TYPE_CHECKING:
    from raftlab.scene.acts.director import Flight
    from raftlab.scene.colours import Theme
    from raftlab.scene.drawing.layout import Layout

_LANE: Final = 24
"""A request and its answer begin and end this far above or below the middle of a node."""
_HAS_IT: Final = tr("I have it")


def way_of(layout: Layout, flight: Flight) -> Curve | None:
    """Return a message's path, or None if its nodes aren't both visible."""
    if flight.source not in layout.y or flight.target not in layout.y:
        return None
    way = layout.way(flight.source, flight.target, back=flight.back)
    stays = flight.is_slow or (flight.stays and flight.kind == "entry" and way.start_x < way.end_x)
    if stays and way.start_x <= way.end_x and not layout.groups:  # It stays left of the nodes' labels.
        label = width_of(layout.rows[flight.target].group, SMALLEST)
        if way.start_x == way.end_x:
            way = way._replace(start_x=way.start_x - label, in_x=way.in_x - label, out_x=way.out_x - label)
        way = way._replace(end_x=way.end_x - label)
    if flight.is_lost:
        x, lines = way.end_x - 40, [layout.cut_y(it) for it in layout.picture.cuts]
        y = min(lines, key=lambda it: abs(it - way.start_y), default=(way.start_y + way.end_y) / 2)
        return Curve(way.start_x, way.start_y, x, way.start_y, x, way.start_y, x, y)
    if _waits_at_follower(flight, way):  # The arrows share one stem, which passes left of the boxes.
        x = way.start_x - 0.7 * layout.places.message_gap
        return way._replace(start_x=x, out_x=x, out_y=way.end_y, in_x=x)
    if flight.avoids_links(layout.picture) and not layout.places.is_narrow:  # A phone has no room at the left.
        x, y = layout.places.leader_x - layout.radius - 24, way.start_y + copysign(56, way.end_y - way.start_y)
        end = 2 * layout.places.leader_x - way.end_x
        return Curve(x, y, x - 160, y, end - 160, way.end_y, end, way.end_y)
    if not flight.is_paired:
        return way
    side, down = copysign(1, way.out_x - way.start_x), copysign(1, way.end_y - way.start_y)
    if side == copysign(1, way.in_x - way.end_x):
        # Both nodes are in one column. The answer goes around the request, so that the arrows don't cross.
        room = layout.places.follower_x - layout.places.leader_x
        bend, lane = (0.68 * room, -_LANE) if flight.after_ms else (0.2 * room, _LANE)
        x1, y1, x2, y2 = way.start_x, way.start_y + lane * down, way.end_x, way.end_y - lane * down
        return Curve(x1, y1, x1 + side * bend, y1, x2 + side * bend, y2, x2, y2)
    shift = _LANE * down  # Two arrows with the same ends would look like one loop.
    return way._replace(
        start_y=way.start_y + shift, out_y=way.out_y + shift, in_y=way.in_y + shift, end_y=way.end_y + shift
    )


def _waits_at_follower(flight: Flight, way: Curve) -> bool:
    """Return whether a message is a leader's heartbeat that stays in the picture."""
    return flight.stays and flight.text == HEARTBEAT and not flight.is_paired and way.start_x < way.end_x


def trail_colour(flight: Flight, theme: Theme) -> str:
    """Return the colour of the trail behind a message."""
    return theme.muted if flight.kind in ("no", "value") else term_line(flight.term, theme)


def is_trail(shape: Shape) -> bool:
    """Return whether a shape from `draw_flying` is a part of the trail, and not of the message itself."""
    return " way" in shape.key


def draw_flying(layout: Layout, flying: Flying) -> tuple[Box | None, list[Shape]]:
    """Return a flying message's box, and all its shapes with the trail. A message that stays gets a whole arrow."""
    flight = flying.flight
    way = way_of(layout, flight)
    has_reached_client = flight.stays and flight.source == flight.target and flying.progress >= STAYS_AT
    if way is None or (has_reached_client and layout.places.is_narrow):  # The box would cover the client.
        return None, []
    if flight.is_slow:  # It waits in its receiver's row. Between two rows, it could be for either node.
        y = way.start_y + (way.end_y - way.start_y) / ease(STAYS_AT)
        way = way._replace(in_y=y, end_y=y)
    key, colour = f"{flight.name} way", trail_colour(flight, layout.theme)  # not translated
    if flight.is_lost:
        cross = draw_cross(key, layout.theme, way.end_x, way.end_y)
        trail = [Path(key, 1, points_of(way), colour, 5), faded(cross, flying.progress / STAYS_AT)]
        flying = replace(flying, progress=flying.progress * 0.3)  # The box must not cover the cross.
    elif flight.stays and flight.source == flight.target and not layout.places.is_narrow:
        back = 20 if flight.back else -20
        trail = arrow_shapes(key, way, (way.end_x - back, way.end_y), back, colour)
        flying = replace(flying, progress=flying.progress * 0.6)  # The box must not cover the arrow's head.
    elif flight.stays and not flight.is_slow and flight.source != flight.target:
        back = 20 if way.in_x > way.end_x else -20
        x = way.end_x - copysign(layout.places.message_gap - 10, back)
        trail = arrow_shapes(key, way._replace(end_x=x + back), (x, way.end_y), back, colour)
        if _waits_at_follower(flight, way):  # The box goes all the way into the follower's row.
            flying = replace(flying, progress=min(1, flying.progress / STAYS_AT))
    else:
        trail = [Path(key, 0.85 if flight.back else 0.5, points_of(way, flying.progress), colour, 6)]
    if flight.is_slow and way.start_x < way.end_x:  # Without an arrow's head, the message could be an answer.
        flight = replace(flight, text=f"{flight.text} →")
    room = way.end_x + layout.places.message_gap - 40 - layout.places.margin if way.in_x < way.end_x else inf
    box, *words = draw_message(flight, layout.theme, room)
    assert isinstance(box, Box)
    x, y = _place(layout, flying, way, box.width / 2)
    height = min(box.height, layout.row_height - 18) if flight.kind == "value" else box.height  # Keep a gap.
    box = replace(box, x=box.x + x, y=box.y + y + (box.height - height) / 2, height=height)
    return box, [*trail, box, *moved(words, x, y)]


def without_covered_copies(messages: list[tuple[Flight, Box | None, list[Shape]]]) -> list[Shape]:
    """Return the shapes of these messages. If equal messages cover each other's text, show only the top one.

    So a message to several nodes leaves as one, and each copy fades in when it has room. All trails stay visible.
    """
    found = list[Shape]()
    for place, (flight, box, shapes) in enumerate(messages, 1):
        copies = (it for other, it, _ in messages[place:] if (other.kind, other.text) == (flight.kind, flight.text))
        opacity = min((ease(10 * (_distance(box, it) - 0.72)) for it in copies if box and it), default=1)
        found += (it if is_trail(it) else faded(it, opacity) for it in shapes)
    return found


def _distance(one: Box, other: Box) -> float:
    """Return the distance between the boxes of two messages: 0 if they are in one place, and 1 if they just touch."""
    return max(abs(one.x - other.x) / max(one.width, other.width), abs(one.y - other.y) / one.height)


def _place(layout: Layout, flying: Flying, way: Curve, half_width: float) -> tuple[float, float]:
    """Return the middle of a message. It leaves its way if it would cover a node or an arrow."""
    flight, places = flying.flight, layout.places
    is_request = flight.is_paired and not flight.after_ms
    # A follower's request stops near the middle, where it is far from the answer.
    # But if a node's row is in the middle, the request would seem to belong to this node.
    rows = [place for place, row in enumerate(layout.picture.rows) if row.name in (flight.source, flight.target)]
    stops_early = is_request and way.start_x >= way.end_x and rows[-1] - rows[0] == 1
    x, y = point_on(way, flying.progress * (0.6 if stops_early else 1))
    if flight.is_lost and way.start_x < way.end_x:  # The sender must stay visible.
        return max(x, way.start_x + half_width), y
    if places.leader_x < way.start_x < way.end_x:  # A wide message must not cover its sender's name.
        x = max(x, places.leader_x + layout.radius + half_width)
    if way.in_x < way.end_x:  # The node and an arrow's head must stay visible.
        x = min(x, way.end_x + places.message_gap - (40 if flight.stays else 12) - half_width)
    if not flight.is_paired or way.start_x == way.end_x:
        return x, y
    right = inf
    if is_request and way.start_x > way.end_x and not stops_early:
        # The request goes past its arrow, or it would cover the start of the answer's arrow.
        is_tight = places.follower_x - places.leader_x < 400 and not layout.has_pills
        last_y = way.end_y + copysign(86 if is_tight else _LANE, way.end_y - way.start_y)
        y += (last_y - point_on(way, STAYS_AT)[1]) * flying.progress / STAYS_AT
        right = way.start_x - 14 - half_width
    return min(right, layout.label_x(flight, x, y, half_width)), y


def draw_arrived(layout: Layout, flight: Flight) -> list[Shape]:
    """Draw the arrow of a message that has arrived. A confirmation also gets words at its sender, if they fit."""
    found = [it for it in draw_flying(layout, Flying(replace(flight, stays=True), 1))[1] if is_trail(it)]
    if flight.kind == "vote" and (way := way_of(layout, flight)) and way.start_x - way.end_x > 200:
        key = f"{flight.name} answer"  # not translated
        x = way.start_x - tag_width(_HAS_IT) / 2 + layout.places.message_gap - 4
        found += draw_tag(key, layout.theme, x, way.start_y, 56, _HAS_IT, trail_colour(flight, layout.theme))
    return found


def draw_message(flight: Flight, theme: Theme, room: float = inf) -> list[Shape]:
    """Return the shapes of a message, centred on the point (0, 0). The first shape is its box.

    A text that is wider than `room` gets two lines, or smaller letters.
    """
    key, kind, text, term = flight.name, flight.kind, flight.text, flight.term
    colour = trail_colour(flight, theme)
    if kind == "vote":
        return draw_ballot(key, theme, -42, -40, 84, 80, term, text)
    if kind == "ask" and tag_width(text) > 300:  # One line wouldn't fit between the leader and its followers.
        return draw_tall_tag(key, theme, 0, 0, two_lines(text), colour)
    if flight.is_paired and text in (YES, NO):  # This label stops near the receiver, so it must name its sender.
        text = f"{flight.source}: {text}"
    if kind in ("ask", "no", "term"):
        return draw_tag(key, theme, 0, 0, 76, text, colour)
    width = max(124, width_of(text, 34, mono=True) + 32)
    if kind == "snapshot":
        block = Box(key, 1, -width / 2, -38, width, 76, 12, term_colour(term))
        name = draw_label(f"{key} text", 10, 12, text, 34, text_on_term(term))
        return [block, *draw_snapshot_lines(key, -width / 2, -38, 76), name]
    # A message is never dashed or filled, because these looks say whether an entry is committed.
    mono, lines, size = kind in ("entry", "value"), [text], 34.0
    if width > room > 124:
        lines = two_lines(text)
        size = min(size_to_fit(it, 30, room - 16, mono=True) for it in lines)
        width = max(width_of(it, size, mono=True) for it in lines) + 16
    found: list[Shape] = [Box(key, 1, -width / 2, -38, width, 76, 11, theme.ground, colour, 4)]
    for at, line in enumerate(lines):
        y = 12 if len(lines) == 1 else 32 * at - 7
        found.append(
            Text(f"{key} text{' end' * at}", 1, 0, y, line, size, theme.ink, "middle", bold=not mono, mono=mono)
        )
    return found
