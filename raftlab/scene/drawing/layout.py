"""Compute where the parts of a picture are, and how large they are."""

from __future__ import annotations

from itertools import accumulate, pairwise
from math import inf
from typing import TYPE_CHECKING, Final, NamedTuple

from msgspec.structs import replace

from raftlab.scene.picture import COLUMNS
from raftlab.scene.places import COMMIT_ROOM, GAP, PILL, WIDTH, Places

if TYPE_CHECKING:
    from raftlab.scene.acts.director import Flight
    from raftlab.scene.colours import Theme
    from raftlab.scene.picture import Bar, Picture, Row

CROWN_ROOM: Final = 200
"""Two large nodes need this distance between their middles, so that a crown fits between their rings."""
CLIENT_ROOM: Final = 170
"""A client or a bar needs this vertical distance from the next thing at the left of the nodes."""
ENTRY_GAP: Final = 8
_GROUP_ROOM: Final = 142
_LISTS_ROOM: Final = 52
_MEMORY_ROOM: Final = 120
_MEMORY_LOG: Final = 600
"""The logs move this far to the left, and get this width, so that each node's memory fits behind them."""
SMALLEST: Final = 36
"""Labels normally have at least this font size. The terms of entries and column numbers can be smaller."""
WITH_STRIPE: Final = 78
"""An entry needs this height for the stripe and the command."""


class Curve(NamedTuple):
    """A Bézier curve. It leaves its start towards (`out_x`, `out_y`), and comes to its end from (`in_x`, `in_y`)."""

    start_x: float
    start_y: float
    out_x: float
    out_y: float
    in_x: float
    in_y: float
    end_x: float
    end_y: float


def _moved_left(places: Places, distance: float) -> Places:
    return replace(places, follower_x=places.follower_x - distance, log_x=places.log_x - distance)


class Layout:
    """The positions and sizes of the parts of one picture. `later` is the picture that it will change into."""

    def __init__(self, theme: Theme, picture: Picture, later: Picture, places: Places) -> None:
        alone = picture.rows[-1].name if len(picture.rows) - 1 in picture.cuts else None
        if picture.client and picture.client.node == alone and any(it.node == alone for it in picture.bars):
            picture = replace(picture, client=None)  # The client would push the bar across the partition line.
        # Only a wide picture has room for groups or memories behind the logs, where no message covers them.
        has_room = places.width == WIDTH and places.columns <= COLUMNS
        self.groups = dict(picture.groups) if has_room else {}
        self.has_memory_column = has_room and any(it.memory for it in picture.rows)
        if self.has_memory_column:
            places = replace(_moved_left(places, _MEMORY_ROOM), column=min(places.column, _MEMORY_LOG / places.columns))
        elif self.groups:
            places = _moved_left(places, _GROUP_ROOM)
        if self.groups and picture.voter_lists:  # These lists get a line above the rows. The entries must stay large.
            places = replace(places, top=places.top + _LISTS_ROOM, bottom=places.bottom + 6)
        # A lecture has large entries. Wide entries are large too, and have their term at the left.
        self.has_large_entries = picture.has_large_entries and places.width == WIDTH
        self.has_wide_entries = self.has_large_entries and places.columns <= 2 and not self.groups
        if self.has_wide_entries:
            places = replace(places, column=(places.right - places.log_x) / 2)
        self.theme, self.picture, self.later = theme, picture, later
        # If not all entries fit, we show the last ones, or those up to the last highlighted entry that fits.
        lit = picture.lit and max((picture.lit, *(it for it in picture.also_lit if it < picture.lit + places.columns)))
        last = lit or max((cell.index for row in picture.rows for cell in row.log), default=0)
        end = picture.columns.index(last) + 1 if last in picture.columns else len(picture.columns)
        self.columns = picture.columns[max(0, end - places.columns) :][: places.columns]
        if picture.has_commit_indices:  # If their labels don't fit after the logs, the logs move to the left.
            places = _moved_left(places, max(0, self._logs_end_x(places) - (places.right - COMMIT_ROOM)))
        self.places = places
        self.commit_x = self._commit_label_x() if picture.has_commit_indices else places.right
        self.row_height, self.ys = self.places.rows(picture)
        self.y = {row.name: y for row, y in zip(picture.rows, self.ys, strict=True)}
        self.rows = {row.name: row for row in picture.rows}
        self.has_rivals = sum(it.role != "follower" for it in picture.rows) > 1
        self.radius = min(52.0, self.row_height * 0.40)
        # A small circle has room for a name, but not for a term.
        self.has_pills = self.row_height < (65 if picture.without_terms else 100)
        self.entry_width = places.column - ENTRY_GAP
        self.after_logs_x = self.places.log_x + max(3, places.columns) * places.column
        self.shows_only_terms = places.columns > COLUMNS  # So many entries have no room for their commands.
        self.has_tall_entries = self.has_memory_column and self.row_height >= 200  # They can name their clients.
        self.cell_height, self.command_size = self._entry_sizes()
        self.gap = self.row_height - self.cell_height  # This much room is free between two logs.
        self.are_rows_close = self.gap < 58  # A label doesn't fit between two close rows.

    def _logs_end_x(self, places: Places) -> float:
        """Return the x at which the longest log ends."""
        return places.log_x + places.column * sum(it <= self.picture.last_index for it in self.columns)

    def _commit_label_x(self) -> float:
        """Return the x of the commit indices' labels. They follow the logs, but a remark comes first."""
        has_remarks = any(it.remark for it in self.picture.rows if it.commit_index is not None)
        return 16 + (self.places.right - COMMIT_ROOM if has_remarks else self._logs_end_x(self.places))

    def _entry_sizes(self) -> tuple[float, float]:
        """Return the height of an entry, and the font size of its command."""
        if self.has_tall_entries:
            return 140, 44
        if self.has_large_entries and self.row_height >= 100:
            height = min(94.0, self.row_height - 20)
            return height, 58 if self.has_wide_entries else height - 44
        has_terms = not (self.picture.without_terms or self.shows_only_terms)
        height = min(90.0 if has_terms else 80.0, self.row_height * 0.66)
        if has_terms and not self.has_pills:  # A partition makes the rows lower, but the entries keep their stripes.
            height = max(height, WITH_STRIPE)
        return height, float(SMALLEST)

    def taken_places(self, *, beside_nodes: bool) -> list[tuple[float, float]]:
        """Return the top and the bottom of each thing at the left, from the highest to the lowest.

        With `beside_nodes`, look only at the width of a bar. So a leader without a bar or a client takes no room.
        """
        below = 130 if self.picture.bars else 84
        nodes = [self.y[row.name] for row in self.picture.rows if row.role != "follower"]
        if beside_nodes:  # The word "candidate" is at the left of its node. So is a message to an old leader.
            nodes = [self.y[row.name] for row in self.picture.rows if row.role in ("candidate", "former")]
            nodes += (self.y[it.node] for it in self.picture.clients if it.node in self.y)
        nodes += map(self.bar_y, self.picture.bars)
        lines = map(self.cut_y, self.picture.cuts)
        return sorted([*((y - 120, y + below) for y in nodes), *((y - 4, y + 20) for y in lines)])

    def free_place(self, needed: float, *, beside_nodes: bool = False) -> tuple[float, float]:
        """Return the top and the height of the largest space between the `taken_places`.

        If this space is lower than `needed`, also use the room below the caption, or the room above the progress bar.
        """
        busy = self.taken_places(beside_nodes=beside_nodes)
        tops = accumulate([self.places.top + 20, *(end for _, end in busy)], max)
        bottoms = [*(start for start, _ in busy), self.places.bottom - 30]
        gaps = [(bottom - top, top) for top, bottom in zip(tops, bottoms, strict=True)]
        room, top = max(gaps)
        if room < needed:
            (first_room, first_top), (last_room, last_top) = gaps[0], gaps[-1]
            room, top = max((room, top), (first_room + 80, first_top - 80), (last_room + 112, last_top))
        return top, room

    def x(self, row: Row) -> float:
        """Return the x of a node. Followers share one column, and all other nodes are to the left of it."""
        return self.places.follower_x if row.role == "follower" else self.places.leader_x

    def size(self, row: Row) -> float:
        """Return a node's radius. A leader or candidate is larger than a follower, if there is room."""
        if row.role == "follower" or self.picture.frames:
            return self.radius
        return self._neighbour_radius() if self._has_neighbour(row) else self.radius * 1.22

    def _neighbour_radius(self) -> float:
        """Return the radius of neighbours that aren't followers. They shrink if a crown then fits between them."""
        fitting = (self.row_height - 48) / 2
        is_tight = any(
            one.role != "follower" and other.has_crown and place not in self.picture.cuts
            for place, (one, other) in enumerate(pairwise(self.picture.rows), 1)
        )
        return fitting if is_tight and 40 <= fitting < self.radius else self.radius

    def _has_neighbour(self, row: Row, *, above: bool = False) -> bool:
        """Return whether another leader or candidate is close to this node. With `above`, look only upwards.

        A close partition line above the node counts, too.
        """
        # The gap of a partition doesn't count as distance, because the partition line is in this gap.
        rows, cuts = self.picture.rows, self.picture.cuts
        y = {it.name: self.y[it.name] - GAP * sum(cut <= place for cut in cuts) for place, it in enumerate(rows)}
        away = [y[row.name] - y[it.name] for it in rows if it.role != "follower"]
        away += [self.row_height] if rows.index(row) in cuts else []
        return any(0 < (it if above else abs(it)) < CROWN_ROOM for it in away)

    def half_width(self, row: Row) -> float:
        """Return half the width of a node."""
        return PILL[0] / 2 if self.has_pills else self.size(row)

    def cut_y(self, place: int) -> float:
        """Return the y of the partition line above the row with the number `place`."""
        return (self.ys[place - 1] + self.ys[place]) / 2

    def entry_x(self, index: int) -> float:
        """Return the x of an entry's left edge."""
        return self.places.log_x + (index - self.columns[0]) * self.places.column

    def largest_crown(self, row: Row) -> float:
        """Return the size of the largest crown that fits below the ring or the partition line above a node."""
        if not self._has_neighbour(row, above=True):
            return inf
        is_below_line = self.picture.rows.index(row) in self.picture.cuts
        radius = self._neighbour_radius()
        room = (self.row_height + GAP) / 2 - 13 if is_below_line else self.row_height - radius - 14
        return (room - radius - 10) * 62 / 42  # `_CROWN` is 42 high, and suits a node with the radius 62.

    def bar_y(self, bar: Bar) -> float:
        """Return a bar's y, normally that of its node. With two bars for a node, use the average y of the voters.

        Voters behind a partition line don't count, so that the bars stay on their node's side.
        """
        own = [it for it in self.picture.bars if it.node == bar.node]
        y = self.y.get(bar.node, self.places.top + 67)
        if self.picture.client is not None and self.picture.client.node == bar.node:
            # The client is already beside the node, so the bars must go above or below it.
            if len(own) > 1:
                return (y + 110 if y < 680 else y - 280) + 136 * own.index(bar)
            if self.picture.cuts and y < 800:
                return y + 110
            return y + 170 if y < 650 else y - 180
        if len(own) > 1:
            side = self.picture.sides()
            rows = [self.y[name] for name in bar.voters if name in side and side[name] == side.get(bar.node, 0)]
            if rows:
                return sum(rows) / len(rows)
        return y

    def way(self, source: str, target: str, *, back: bool) -> Curve:
        """Return the path of a message. If `source` is also the `target`, it goes between this node and its client.

        Between two nodes, the curve begins and ends horizontally, so it crosses no other node. It bends near the
        sender, so a request and its answer take different paths.
        """
        one, other = self.rows[source], self.rows[target]
        if source == target:
            client, node = self._client_ends(one)
            return Curve(*node, *node, *client, *client) if back else Curve(*client, *client, *node, *node)
        x1, side1 = self.message_end(one)
        x2, side2 = self.message_end(other)
        y1, y2, room = self.y[source], self.y[target], abs(x2 - x1) or 360
        early, late = 0.28, 0.95
        if side1 != side2 and any(bar.has_votes and bar.node == target for bar in self.picture.bars):
            early, late = 0.95, 0.4  # An answer to a candidate bends later, or it would cover the labels of the votes.
        return Curve(x1, y1, x1 + side1 * room * early, y1, x2 + side2 * room * late, y2, x2, y2)

    def _client_ends(self, row: Row) -> tuple[tuple[float, float], tuple[float, float]]:
        """Return the point at which a client's request begins, and the point at which it reaches the node."""
        x, y, radius = self.x(row), self.y[row.name], self.size(row)
        if not self.places.is_narrow:  # The message passes above the client's words.
            return (380, y - 36), (x - radius - 90, y - 36)
        if row.role == "follower":
            return (80, y), (x - radius - 90, y)
        return (x, self.places.top - 100), (x, y - radius - 70)  # On a phone, a leader's client is above the rows.

    def label_x(self, flight: Flight, x: float, y: float, half: float) -> float:
        """Return the x of a request's or an answer's label, so that it covers no node and no arrow's head.

        The message is at (x, y), and `half` is half the width of its label.
        """
        front, follower = sorted((self.rows[flight.source], self.rows[flight.target]), key=self.x)
        gap, head, fade = 14, 30, 40  # An arrow's head is `head` long. The label leaves the node's side within `fade`.
        is_request = front.name == flight.source
        right = self.x(follower) - self.half_width(follower) - gap
        if is_request:  # The answer's arrow is at the right of this one.
            right = min(right - head, x + gap + head)
        free = max(self.places.margin + half, min(x, right - half))
        beside = max(free, self.x(front) + self.half_width(front) + half + (20 if is_request else gap + head))
        away = min(1, max(0, abs(y - self.y[front.name]) - self.half_width(front) - fade) / fade)
        return beside + (free - beside) * away

    def message_end(self, row: Row) -> tuple[float, int]:
        """Return the x at which messages leave and reach a node, and the side: -1 for left, 1 for right."""
        if row.role == "follower":
            return self.places.follower_x - self.half_width(row) - 8 - self.places.message_gap, -1
        return self.places.leader_x + self.half_width(row) + 14 + self.places.message_gap, 1
