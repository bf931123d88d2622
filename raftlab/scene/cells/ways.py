"""Draw messages and links with character cells. Their way goes sideways, then up or down, then sideways again."""

from __future__ import annotations

from itertools import pairwise
from typing import TYPE_CHECKING, Final

from raftlab.core.widths import cells
from raftlab.language import tr
from raftlab.scene.acts.director import Flight
from raftlab.scene.cells.bars import ballot
from raftlab.scene.cells.canvas import BOLD
from raftlab.scene.cells.client import client_end
from raftlab.scene.cells.entries import paint_snapshot
from raftlab.scene.cells.palette import hue
from raftlab.scene.cells.places import MARGIN
from raftlab.scene.picture import ASK, NO, Arrow
from raftlab.scene.short_names import short_name

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.scene.cells.painting import Painting
    from raftlab.scene.picture import Picture
    from raftlab.scene.scene import Flying

Point = tuple[int, int]
TURN: Final = 3
"""A message turns up or down this many columns away from its sender."""

UP, DOWN, LEFT, RIGHT = 1, 2, 4, 8
_CORNERS: Final = " │││─╯╮┤─╰╭├─┴┬┼"
"""This has the box-drawing character for each combination of UP, DOWN, LEFT and RIGHT."""
_DASHED: Final = str.maketrans("│─", "┆╌")


def way(painting: Painting, flight: Flight) -> list[Point]:
    """Return the cells on the path of a message, from the sender to the receiver."""
    places, picture = painting.places, painting.picture
    source, target = painting.y[flight.source], painting.y[flight.target]
    first, last = places.message_columns
    if flight.source == flight.target:  # The message goes between this node and its client.
        row = painting.rows[flight.source]
        assert painting.client is not None
        points = [(x, source) for x in range(client_end(painting.client, high=places.high), painting.x(row) - 1)]
        return points[::-1] if flight.back else points
    in_front = {row.name for row in picture.rows if row.role != "follower"}
    start = first if flight.source in in_front else last
    end = first if flight.target in in_front else last
    turn = last - TURN if flight.back else first + TURN
    if flight.is_lost:  # It stops in its sender's row, half way to the followers.
        return [(x, source) for x in _steps(start, (first + last) // 2)]
    return _bent(start, source, turn, end, target)


def _bent(start: int, source: int, turn: int, end: int, target: int) -> list[Point]:
    """Return the cells from (start, source) to (end, target). The path goes up or down in the column `turn`."""
    return [
        *((x, source) for x in _steps(start, turn)),
        *((turn, y) for y in _steps(source, target)),
        *((x, target) for x in _steps(turn, end)),
        (end, target),
    ]


def _steps(start: int, end: int) -> range:
    """Return the numbers from `start` up or down to `end`, without `end`."""
    return range(start, end, 1 if end > start else -1)


def place_on(points: Sequence[Point], part: float) -> int:
    """Return the index of the point that a message has reached when its progress is `part` (0 to 1).

    A vertical step counts twice, because a cell is twice as high as it is wide.
    """
    costs = [1, *(1 if one[1] == other[1] else 2 for one, other in pairwise(points))]
    rest = sum(costs) * part
    for place, cost in enumerate(costs):
        rest -= cost
        if rest < 0:
            return place
    return len(points) - 1


def paint_flights(painting: Painting, flying: Sequence[Flying]) -> None:
    """Draw all flying messages with their trails. If messages would overlap, draw only one of them."""
    lines: dict[Point, int] = {}
    inks: dict[Point, str] = {}
    heads: list[tuple[Flight, Point, int, int]] = []  # A message, its cell, and its first and last allowed column.
    for it in flying:
        flight = it.flight
        if not {flight.source, flight.target} <= painting.y.keys():
            continue
        if flight.source == flight.target and painting.client is None:
            continue
        points = way(painting, flight)
        place = place_on(points, it.progress)
        _add_trail(lines, points[: place + 1])
        inks |= dict.fromkeys(points[: place + 1], _ink(painting, flight))
        xs = [x for x, _ in points] if flight.source == flight.target else painting.places.message_columns
        heads.append((flight, points[place], min(xs), max(xs)))
    for (x, y), sides in lines.items():
        if not painting.canvas.has_word_at(x, y):  # A trail goes behind a label.
            painting.canvas.text(x, y, _CORNERS[sides], inks[x, y])
    taken: list[Point] = []
    followers = {painting.y[row.name] for row in painting.picture.rows if row.role == "follower"}
    apart = 3 if painting.places.high else 1
    # The message that is farthest from its sender's row gets its place first.
    for flight, (x, y), first, last in sorted(heads, key=lambda it: -abs(it[1][1] - painting.y[it[0].source])):
        width = _width(flight)
        left = max(first, min(x - width // 2, last - width + 1))
        if flight.source != flight.target and y in followers:  # A wide message must not cover a follower's name.
            left = min(left, last - width + 1)
        if all(abs(y - other_y) >= apart or abs(left - other_x) > width for other_x, other_y in taken):
            taken.append((left, y))
            _paint(painting, flight, left, y, width)


def paint_arrows(painting: Painting) -> None:
    """Draw the vote requests and answers that stay in the picture. Each candidate's lines turn in their own column."""
    canvas, palette, (first, last) = painting.canvas, painting.palette, painting.places.message_columns
    arrows, lines, inks = painting.picture.arrows(), dict[Point, int](), dict[Point, str]()
    candidates = list(dict.fromkeys(it.candidate for it in arrows))
    for arrow in arrows:
        turn = first + 2 + candidates.index(arrow.candidate)
        points = _bent(first, painting.y[arrow.candidate], turn, last, painting.y[arrow.voter])
        _add_trail(lines, points)
        inks |= dict.fromkeys(points, palette.muted if arrow.text == NO else palette.lines[hue(arrow.term)])
    to_leaders = _requests_to_leaders(painting.picture, arrows) if len(candidates) <= 1 else []
    for arrow in to_leaders:
        points = _bent(first, painting.y[arrow.candidate], first + 2, first, painting.y[arrow.voter])
        _add_trail(lines, points)
        inks |= dict.fromkeys(points, palette.lines[hue(arrow.term)])
    for (x, y), sides in lines.items():
        canvas.text(x, y, _CORNERS[sides], inks[x, y])
    for arrow in to_leaders:
        canvas.text(first, painting.y[arrow.voter], "<", palette.ink, style=BOLD)
        canvas.text(first + 3, painting.y[arrow.voter], f" {arrow.label} ", palette.ink, style=BOLD)
    for y in {painting.y[it.candidate] for it in arrows if it.text != ASK}:
        canvas.text(first, y, "<", inks[first, y], style=BOLD)
    for voter, arrow in {it.voter: it for it in arrows}.items():
        label = f"> {arrow.label}" if arrow.text == ASK else f" {arrow.label}"
        canvas.text(last + 1 - cells(label), painting.y[voter], label, palette.ink, style=BOLD)


def _requests_to_leaders(picture: Picture, arrows: Sequence[Arrow]) -> list[Arrow]:
    """Return the requests that leaders ignore, or that they get together with the followers in `arrows`."""
    side, leaders = picture.sides(), {row.name for row in picture.rows if row.has_crown}
    together = {it.candidate: it.is_pre_vote for it in arrows[:1] if it.text == ASK}
    found = (
        Arrow(bar.node, name, ASK, bar.term, together.get(bar.node, False), name in picture.ignoring)
        for bar in picture.bars
        for name in bar.asked
        if name in leaders and side[name] == side[bar.node] and (bar.node in together or name in picture.ignoring)
    )
    return list(dict.fromkeys(found))  # During joint consensus, a candidate has two bars.


def paint_links(painting: Painting) -> bool:
    """Draw the picture's working links, or its broken links. Return whether they leave room for the arrows.

    Each link goes up or down in its own column.
    """
    picture, canvas, (first, last) = painting.picture, painting.canvas, painting.places.message_columns
    if picture.working and picture.on_map and _paint_list_of_links(painting):
        return True
    ends = {row.name: (last if row.role == "follower" else first, painting.y[row.name]) for row in picture.rows}
    in_front = next((it.name for it in picture.rows if it.role != "follower"), "")
    # A one-way cut normally has a short sign beside its follower. But the lines of other links would cover this sign.
    cut = [it for it in picture.rows if picture.is_cut(it) and (picture.broken or not it.lost_way)]
    broken = (*picture.broken, *((in_front, it.name) for it in cut))
    one_way = [(in_front, it.name) if it.lost_way == "in" else (it.name, in_front) for it in cut if it.lost_way]
    one_way = [*picture.one_way, *(() if picture.working else one_way)]
    # A cross on the way back from a node that ignores a request would look like a lost answer.
    unused = [{name, bar.node} for bar in picture.bars for name in bar.asked if name in picture.ignoring]
    broken = tuple(it for it in broken if {*it} not in unused)
    lost = [it for it in picture.lost_answers() if {*it} not in unused]
    loses_only_answers = lost and all(it in lost or it[::-1] in lost for it in broken)
    if loses_only_answers and _paint_ways_back(painting, lost):
        return True
    # The longest link goes outside, so that it crosses no other link.
    links = sorted(picture.working or broken, key=lambda it: abs(ends[it[0]][1] - ends[it[1]][1]))
    lines, signs, has_room = dict[Point, int](), dict[Point, str](), True
    for place, (one, other) in enumerate(links):
        turn = max(first + 1, last - (2 if picture.working else 6) - 2 * place)
        top, bottom = sorted((ends[one][1], ends[other][1]))
        is_blocked = any(x == first and top < y < bottom for x, y in ends.values())
        joins_distant_leaders = ends[one][0] == ends[other][0] == first and bottom - top > 7 and not is_blocked
        if joins_distant_leaders and not (picture.working or picture.one_way):  # A straight line fits between them.
            turn = painting.places.leader_x + painting.places.leader_width // 2
            _add_trail(lines, [(turn, y) for y in range(top + 3, bottom - 2)])
        elif picture.arrows() and not picture.broken:
            continue  # The arrows need this room.
        else:
            has_room = False
            _add_trail(lines, _bent(*ends[one], turn, *ends[other]))
            lines |= dict.fromkeys((ends[one], ends[other]), LEFT | RIGHT)
        if picture.working:  # Each link keeps its own corners. Otherwise the links of one node would seem joined.
            for x, y in (ends[one], ends[other]):
                signs[turn, y] = _CORNERS[(DOWN if y == top else UP) | (RIGHT if x == last else LEFT)]
        else:
            middle = (top + bottom) // 2  # Beside a third node, the cross would seem to belong to that node.
            is_beside_node = middle != top and middle in painting.y.values() and (turn, bottom - 1) in lines
            signs[turn, bottom - 1 if is_beside_node else middle] = "×"
        for target in (b for a, b in one_way if {a, b} == {one, other}):
            if picture.working and bottom - top > 1:  # Several links share an end, so the head goes to the middle.
                signs[turn, (top + bottom) // 2] = "v" if ends[target][1] == bottom else "^"
            else:
                signs[ends[target]] = ">" if ends[target][0] == last else "<"
    ink = painting.palette.muted if picture.working else painting.palette.bad
    for (x, y), sides in lines.items():
        line = _CORNERS[sides] if picture.working else _CORNERS[sides].translate(_DASHED)
        canvas.text(x, y, signs.get((x, y), line), ink)
    for x, y in (ends[it] for it in picture.refused if picture.working and ends[it][0] == last):
        canvas.text(x + 1 - cells(NO), y, NO, painting.palette.ink, style=BOLD)  # There is no arrow for this answer.
    return has_room


def _paint_list_of_links(painting: Painting) -> bool:
    """List the links of the picture's map at the left, as far down as possible. Return whether there is room."""
    canvas, places = painting.canvas, painting.places
    title, links = tr("links that work"), "  ".join(f"{a}─{b}" for a, b in painting.picture.on_map)
    for y in range(places.bottom, 3, -1):
        if cells(links) < places.leader_x and all(canvas.is_free(0, y + it, places.leader_x) for it in (-1, 0)):
            canvas.text(MARGIN, y - 1, title, painting.palette.muted)
            canvas.text(MARGIN, y, links, painting.palette.ink, style=BOLD)
            return True
    return False


def _paint_ways_back(painting: Painting, ways: Sequence[tuple[str, str]]) -> bool:
    """Draw a short broken arrow from each voter, beside its candidate's request. Return whether all have room."""
    places, signs = painting.places, list[tuple[int, int, str]]()
    followers = {it.name for it in painting.picture.rows if it.role == "follower"}
    for voter, candidate in ways:
        y, end = painting.y[voter], painting.y[candidate]
        step = 1 if y < end else -1
        if voter in followers:
            signs.append((places.message_columns[1] - 4, y + step, "<╌×╌╌"))
        else:
            x, top = places.message_columns[0], (y + end) // 2
            signs += [(x, top - step, "┆"), (x, top, "×"), (x, top + step, "v" if y < end else "^")]
    if not all(painting.canvas.is_free(x, y, len(text)) for x, y, text in signs):
        return False
    for x, y, text in signs:
        painting.canvas.text(x, y, text, painting.palette.bad)
    return True


def _add_trail(lines: dict[Point, int], points: Sequence[Point]) -> None:
    """Add a path to `lines`, which has the directions in which lines leave each cell."""
    for one, other in pairwise(points):
        here, there = _sides(one, other)
        lines[one] = lines.get(one, 0) | here
        lines[other] = lines.get(other, 0) | there


def _sides(one: Point, other: Point) -> tuple[int, int]:
    """Return the direction from `one` to its neighbour `other`, and the opposite direction."""
    if one[1] == other[1]:
        return (RIGHT, LEFT) if other[0] > one[0] else (LEFT, RIGHT)
    return (DOWN, UP) if other[1] > one[1] else (UP, DOWN)


def _ink(painting: Painting, flight: Flight) -> str:
    return painting.palette.muted if flight.kind in ("no", "value") else painting.palette.lines[hue(flight.term)]


def _width(flight: Flight) -> int:
    """Return the width of a flying message, in columns."""
    if flight.kind == "vote":
        return 5
    width = max(7 if flight.kind in ("entry", "snapshot") else 4, cells(flight.text) + 2)
    return width + (width - cells(flight.text)) % 2  # With equal space on both sides, the text is exactly centred.


def _paint(painting: Painting, flight: Flight, x: int, y: int, width: int) -> None:
    canvas, palette, high, term = painting.canvas, painting.palette, painting.places.high, hue(flight.term)
    if flight.kind == "vote":
        ticked = f"✓{short_name(flight.text)}"  # A plain name looks like a node.
        ballot(canvas, x, y, width, ticked, term, palette, high=high)
    elif flight.kind == "snapshot":
        paint_snapshot(painting, x, y, width, flight.text, term, palette)
    else:
        canvas.fill(x, y, width, 1, palette.ground)
        canvas.frame(x, y, width, _ink(painting, flight), high=high)
        canvas.text(x + (width - cells(flight.text)) // 2, y, flight.text, palette.ink, style=BOLD)
