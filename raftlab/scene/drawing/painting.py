"""Put all shapes of a still picture together."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.language import tr
from raftlab.scene.drawing.arrows import (
    curve,
    draw_arrows,
    draw_dots_to_log,
    draw_ignored,
    draw_link_head,
    draw_refusal,
    draw_rival_requests,
    draw_way_back,
    link_points,
    middle_of,
)
from raftlab.scene.drawing.bars import draw_bars, draw_client
from raftlab.scene.drawing.checks import draw_check
from raftlab.scene.drawing.deleted import draw_deleted
from raftlab.scene.drawing.diagrams import draw_newer_logs, draw_roles
from raftlab.scene.drawing.entries import draw_cell, draw_mark, draw_newer, draw_older, draw_snapshot
from raftlab.scene.drawing.layout import CLIENT_ROOM, Layout
from raftlab.scene.drawing.logs import (
    draw_columns,
    draw_commit_index,
    draw_group,
    draw_last_terms,
    draw_memory,
    draw_remark,
)
from raftlab.scene.drawing.network import draw_network
from raftlab.scene.drawing.nodes import (
    draw_beside,
    draw_compared,
    draw_node,
    draw_role,
    draw_time_left,
    has_times_at_nodes,
    term_text,
)
from raftlab.scene.drawing.parts import draw_cross, points_of
from raftlab.scene.measure import size_to_fit, two_lines, width_of
from raftlab.scene.picture import UNTOLD
from raftlab.scene.shapes import DASHED, Box, Path, Shape, Text, faded

if TYPE_CHECKING:
    from raftlab.scene.picture import Row

DIM: Final = 0.55
"""A pale node, and a wrong option of a question, have this opacity."""
_DIM_ENTRY: Final = 0.85
"""A pale node's entries keep this opacity, so that people at the back of a hall can read them."""
_DIGIT_WIDTH: Final = 23


class Painting(Layout):
    """A picture that is ready to be drawn."""

    def shapes(self) -> list[Shape]:
        """Return the shapes of the picture, from the background to the foreground."""
        picture = self.picture
        if picture.diagram == "newer-log":  # Beside the nodes, the examples would look like their logs.
            return draw_newer_logs(self.theme, self.places.width / 2, self.places.top + 75)
        bars = draw_bars(self)
        found = _frames(self) + draw_columns(self) + _partition_lines(self, bars) + _links(self) + draw_network(self)
        found += draw_rival_requests(self) + draw_arrows(self)
        for row in picture.rows:
            found += _row(self, row)
        if picture.check is not None and picture.check.index in self.columns:
            found += draw_check(self, picture.check)
        found += _clients(self) + bars + draw_last_terms(self) + _voter_lists(self) + _about_terms(self)
        if picture.diagram == "roles":
            found += draw_roles(self.theme, self.places.log_x + 305, self.places.top + 75)
        if picture.without_terms:  # A node's term is a text on a dot.
            found = [it for it in found if not it.key.endswith((" dot", " term"))]
        return found


def _partition_lines(layout: Layout, bars: list[Shape]) -> list[Shape]:
    """Draw each partition line, and label the first. A line starts further right if it would cross a bar."""
    picture, places, red, found = layout.picture, layout.places, layout.theme.bad, list[Shape]()
    covered = [(it.y, it.y + it.height) for it in bars if isinstance(it, Box)]
    covered += ((it.y - it.size, it.y + it.size / 4) for it in bars if isinstance(it, Text))
    for place in picture.cuts:
        y, left, right = layout.cut_y(place), places.margin, float(places.right)
        is_crossing = any(top - 12 < y < bottom + 12 for top, bottom in covered)
        if is_crossing and not places.is_narrow:
            left += places.bar_width + 24
        if place == picture.cuts[0]:
            found.append(Text("cut words", 1, right, y + 13, tr("no connection"), 36, red, "end"))
            right -= width_of(tr("no connection"), 36) + 20
        found.append(Path(f"cut {place}", 1, (left, y, right, y), red, 5, DASHED))
    return found


def _voter_lists(layout: Layout) -> list[Shape]:
    """Write the old and the new list of voters above the rows. In a hall, heads hide the bottom of the screen."""
    x, y, ink = layout.places.margin, layout.places.top - 84, layout.theme.ink
    return [
        Text(f"voters {at}", 1, x + 500 * at, y, it, size_to_fit(it, 46, 440), ink, bold=True)  # not translated
        for at, it in enumerate(layout.picture.voter_lists if layout.groups else ())
    ]


def _about_terms(layout: Layout) -> list[Shape]:
    """On a phone, low rows have no room for the word "term". So explain their numbers below the last row."""
    picture, places = layout.picture, layout.places
    if not (places.is_narrow and layout.has_pills) or picture.without_terms or picture.has_ballots or picture.check:
        return []
    words = tr("A small number is the term of that node or entry.")
    size = size_to_fit(words, 34, places.right - places.margin)
    return [Text("about terms", 1, places.margin, places.bottom + 52, words, size, layout.theme.muted)]


def _links(layout: Layout) -> list[Shape]:
    """Draw the links that the picture lists as broken or as working."""
    picture, theme = layout.picture, layout.theme
    # These links get their own place, because a cross on a request's arrow would say that the request is lost.
    hidden = {way for it in picture.lost_answers() for way in (it, it[::-1])}
    links = (it for it in picture.broken if it not in hidden)
    broken = {f"broken {a} {b}": link_points(layout, a, b) for a, b in links}  # not translated
    working = picture.working
    if picture.working and picture.on_map and (layout.places.is_narrow or draw_network(layout)):
        # The map has the same links. A phone shows it below the picture.
        working = ()
    return [
        *(it for key, points in broken.items() for it in _broken_link(layout, key, points)),
        *(draw_link_head(layout, *it) for it in picture.one_way if it not in hidden),
        *(it for way in picture.lost_answers() if way[0] not in picture.ignoring for it in draw_way_back(layout, *way)),
        *(Path(f"link {a} {b}", 1, link_points(layout, a, b), theme.muted, 4) for a, b in working),
    ]


def _broken_link(layout: Layout, key: str, points: tuple[float, ...]) -> list[Shape]:
    """Draw a dashed line with a cross in its middle. Without the cross, the line would look like a connection."""
    xs, ys = points[::2], points[1::2]
    x, y = middle_of(points)
    if len(points) == 4 and x != layout.places.leader_x and any(abs(y - it) < 32 for it in layout.y.values()):
        y -= layout.row_height / 3  # A straight link passes a node's empty place. A cross there would mean this node.
    elif xs[0] != xs[-1] and any(abs(y - layout.y[it.voter]) < 32 for it in layout.picture.arrows()):
        at = len(xs) * (2 if xs[0] < xs[-1] else 1) // 3  # A cross on an arrow would mean that its message is lost.
        x, y = xs[at], ys[at]
    elif min(xs[0], xs[-1]) < x < max(xs[0], xs[-1]) and abs(ys[0] - ys[-1]) > 1.5 * layout.row_height:
        own_y = ys[-1 if xs[0] < xs[-1] else 0]  # In the middle, the cross would seem to cut off another follower.
        x, y = min(it for it in zip(xs, ys, strict=True) if abs(it[1] - own_y) < layout.row_height / 3)
    return [Path(key, 1, points, layout.theme.bad, 5, DASHED), draw_cross(key, layout.theme, x, y)]


def _clients(layout: Layout) -> list[Shape]:
    """Draw the clients that have room. On a phone, a bar takes the main client's place, and no other client fits."""
    picture, is_narrow, found = layout.picture, layout.places.is_narrow, list[Shape]()
    if picture.client and picture.client.node in layout.y and not (is_narrow and picture.bars):
        found += draw_client(layout, picture.client)
    for client in () if is_narrow else picture.waiting:
        if all(abs(layout.bar_y(it) - layout.y[client.node]) > CLIENT_ROOM for it in picture.bars):
            found += draw_client(layout, client)
    return found


def _frames(layout: Layout) -> list[Shape]:
    """Draw a frame around each group of nodes. Its label is in the row of the group's first node.

    A node that is in two frames gets a label on the right.
    """
    found = list[Shape]()
    theme, crashed = layout.theme, {it.name for it in layout.picture.rows if it.status == "crashed"}
    for number, (label, nodes) in enumerate(layout.picture.frames):
        colour = theme.bad if crashed.issuperset(nodes) else (theme.ink, theme.gold)[number % 2]
        key, left = f"frame {number}", max(4, layout.places.margin - 36 + 16 * number)  # not translated
        if not (ys := [layout.y[name] for name in nodes if name in layout.y]):
            continue
        top, height = min(ys) - layout.row_height / 2 - 4, max(ys) - min(ys) + layout.row_height + 8
        edges = (left, top, layout.places.width - 2 * left, height)
        x, room = layout.places.margin + 8, layout.places.follower_x - layout.places.margin - 80
        lines = [label] if size_to_fit(label, 40, room, bold=True) >= 24 else two_lines(label)
        size = min(size_to_fit(it, 40, room, bold=True) for it in lines)
        found += [Box(f"{key} fill", 0.08, *edges, 28, colour), Box(key, 1, *edges, 28, "", colour, 5)]
        for at, line in enumerate(lines):
            y = ys[0] + 34 + 40 * at - 20 * len(lines)
            found.append(Text(f"{key} label" + "+" * at, 1, x, y, line, size, colour, bold=True))
    right = layout.places.width - layout.places.margin - 8
    for name, y in layout.y.items():
        if sum(name in nodes for _, nodes in layout.picture.frames) == 2 and name not in layout.groups:
            lines = two_lines(tr("{node} is in both frames.", node=name))
            room = right - layout.places.log_x - layout.rows[name].filled(layout.columns) * layout.places.column
            size = min(size_to_fit(it, 40, max(1, room), bold=True) for it in lines)
            for at, line in enumerate(lines if size >= 24 else ()):
                down = size * (1.1 * at - 0.2)
                found.append(Text(f"frame {name} {at}", 1, right, y + down, line, size, theme.ink, "end", bold=True))
    return found


def _row(layout: Layout, row: Row) -> list[Shape]:
    y = layout.y[row.name]
    found = _instead_of_log(layout, row, y)
    found += _cut_and_refusal(layout, row, y)
    found += draw_deleted(layout, row, y) + draw_commit_index(layout, row, y)
    found += draw_group(layout, row, y) + draw_role(layout, row, y) + draw_remark(layout, row, y)
    found += draw_beside(layout, row, "fault", row.fault, layout.theme.bad) + draw_node(layout, row)
    if row.is_dim:  # Pale texts get the main text colour, so that they stay readable.
        pale = [faded(replace(it, colour=layout.theme.ink) if isinstance(it, Text) else it, DIM) for it in found]
        # The dark "?" of a pre-candidate is readable only on a bright badge.
        found = [
            old if row.is_pre_candidate and "badge" in old.key else it for old, it in zip(found, pale, strict=True)
        ]
    return _log(layout, row, y) + draw_memory(layout, row, y) + found + draw_time_left(layout, row, y)


def _log(layout: Layout, row: Row, y: float) -> list[Shape]:
    """Draw the visible entries, the snapshot, and the stripes for hidden entries."""
    found: list[Shape] = []
    marked = layout.picture.marked
    for cell in row.log:
        if cell.index in layout.columns:
            found += draw_cell(layout, row, cell, y)
            if cell.command in marked.commands or (row.name, cell.index) in marked.entries:
                found += draw_mark(layout, row, cell, y)
    if row.snapshot and layout.columns and row.snapshot >= layout.columns[0]:
        found += draw_snapshot(layout, row, y)
    elif layout.columns and layout.columns[0] > 1 and (row.log or row.snapshot):
        found += draw_older(layout, row, y)
    reaches_edge = any(it.index in layout.columns[-1:] for it in row.log)
    if reaches_edge and (row.has_newer or row.log[-1].index not in layout.columns):
        found += draw_newer(layout, row, y)
    return [faded(it, _DIM_ENTRY) for it in found] if row.is_dim else found


def _instead_of_log(layout: Layout, row: Row, y: float) -> list[Shape]:
    """Draw the words in the place of a log, and the dots that lead there from the node."""
    found: list[Shape] = []
    marked = layout.picture.marked
    if row.name in marked.compared:
        found += draw_compared(layout, row, y)
    # Far from a leader, "last entry not known" and its dots would look like a link to a missing node.
    is_blank = row.last == UNTOLD and row.role != "follower" and not (row.time_left or row.label)
    digits = 0 if layout.has_pills else max(len(term_text(it.term)) for it in layout.picture.rows)
    x = layout.places.log_x + _DIGIT_WIDTH * max(0, digits - 2)  # A long term reaches into these labels' place.
    if (row.last and not is_blank) or row.never_ran or row.label:
        last = tr("last entry {last}", last=row.last) if row.last and row.last.is_entry else str(row.last)
        words = tr("not started") if row.never_ran else row.label or last
        size = size_to_fit(words, 36, layout.places.right - x)
        colour = layout.theme.ink if row.label or row.name in marked.compared else layout.theme.muted
        found.append(Text(f"{row.name} last", 1, x, y + 13, words, size, colour))
        if row.is_role_unknown and not row.remark and layout.row_height >= 100:
            found.append(Text(f"{row.name} role", 1, x, y - 29, tr("role not known"), size, layout.theme.muted))
    elif row.is_role_unknown and not layout.picture.has_logs:
        words = tr("role not known")
        size = size_to_fit(words, 36, layout.places.right - x)
        found.append(Text(f"{row.name} role", 1, x, y + 13, words, size, layout.theme.muted))
    # Among arrows, only a log needs the dots. Without them, its entries would belong to no node.
    has_arrows = not row.log and any(it.candidate == row.name for it in layout.picture.arrows())
    has_text = layout.picture.has_logs or (row.time_left and not has_times_at_nodes(layout))
    if has_text and row.role != "follower" and not (has_arrows or is_blank):
        found.append(draw_dots_to_log(layout, row, y))
    return found


def _cut_and_refusal(layout: Layout, row: Row, y: float) -> list[Shape]:
    """Draw the node's broken link and its refusal to vote, unless an arrow of an election needs the room."""
    found: list[Shape] = []
    has_arrow = any(it.voter == row.name for it in layout.picture.arrows())
    # The beat isn't about a pale leader or candidate, so the map is enough for its links.
    is_on_map = layout.picture.on_map and all(it.is_dim for it in layout.picture.rows if it.role != "follower")
    # Dashes across a request would say that it is lost.
    if layout.picture.is_cut(row) and not (has_arrow or layout.picture.working or is_on_map):
        other = next(it for it in layout.picture.rows if it.role != "follower")
        left = layout.places.leader_x + layout.half_width(other) + 20
        right = layout.places.follower_x - layout.radius - 20
        points = points_of(curve(left, layout.y[other.name], right, y))
        found += _broken_link(layout, f"{row.name} cut", points)  # not translated
        if row.lost_way:
            tip, level, back = (right, y, -16) if row.lost_way == "in" else (left, layout.y[other.name], 16)
            head = (tip + back, level - 14, tip, level, tip + back, level + 14)
            found.append(Path(f"{row.name} cut head", 1, head, layout.theme.bad, 5))
    if row.name in layout.picture.refused and not has_arrow:
        found += draw_refusal(layout, row, y)
    if row.name in layout.picture.ignoring and not has_arrow:
        found += draw_ignored(layout, row, y)
    return found
