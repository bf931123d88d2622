"""Draw a scene as shapes."""

from __future__ import annotations

from itertools import accumulate, cycle, pairwise
from math import copysign, cos, inf, radians, sin
from typing import TYPE_CHECKING, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.language import tr
from raftlab.scene.colours import contrast, mix, term_colour, term_line, text_on_term
from raftlab.scene.measure import size_to_fit, two_lines, width_of, wrapped
from raftlab.scene.picture import (
    ASK,
    COLUMNS,
    EMPTY_LOG,
    JOINT,
    NO,
    UNTOLD,
    YES,
    short_name,
    snapshot_text,
)
from raftlab.scene.places import GAP, PILL, WIDTH, Places, wide
from raftlab.scene.reach import share_of
from raftlab.scene.scene import STAYS_AT, Flying
from raftlab.scene.shapes import DASHED, DOTTED, SOLID, Box, Circle, Path, Shape, Text, between, faded, moved
from raftlab.scene.story.after_action import off_screen
from raftlab.scene.story.beat import LETTERS
from raftlab.scene.tickets import draw_tickets

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.scene.acts import Flight
    from raftlab.scene.colours import Theme
    from raftlab.scene.picture import Arrow, Bar, Cell, Check, Client, Picture, Row
    from raftlab.scene.scene import Scene
    from raftlab.scene.story import Question

DIM: Final = 0.55
_DIM_ENTRY: Final = 0.85
"""A pale node's entries keep this opacity, so that the last row of a hall can read them."""
_CROWN: Final = (-30, 0, -36, -34, -16, -18, 0, -42, 16, -18, 36, -34, 30, 0, -30, 0)
_SMALLEST_CROWN: Final = 30
_CROWN_ROOM: Final = 200
"""Two large nodes need this distance between their middles, so that a crown fits between their rings."""
_TAGS: Final = {ASK: "request", YES: "vote", NO: "refusal"}
OPTION: Final = 660
"""The options of a question have this width, so a flying entry doesn't touch them."""
_WIDE_OPTION: Final = 880
"""Long options have this width. They appear in pairs below the picture."""
_LINE: Final = 108
"""A pair of long options needs this height, including the gap below it."""
_LEAST_STEP: Final = 84
"""An option at the left of the picture needs this height, including the gap below it."""
_SMALLEST: Final = 36
"""Labels normally have at least this font size. The terms of entries and column numbers can be smaller."""
_LANE: Final = 24
"""A request and its answer begin and end this far above or below the middle of a node."""
_BAND: Final = 36
"""The stripe that names an entry's term has this height."""
_LEAST_SENTENCE: Final = 46
"""If a sentence would get a smaller font, it takes two lines, unless a reason needs the second line."""
_HAS_IT: Final = tr("I have it")
_DIGIT_WIDTH: Final = 23
_WITH_BAND: Final = 78
"""An entry needs this height for the stripe and the command."""


Edges = tuple[float, float, float, float]
"""The x, the y, the width and the height of a box."""


class Frame(Struct, frozen=True):
    """The shapes of one scene.

    The field `still` is the same object until its shapes change, so a painter can cache it.
    """

    still: list[Shape]
    moving: list[Shape]


class Drawing:
    """Draws the scenes of one show in one theme.

    Args:
        places: This function returns the layout for a number of log columns. Use `narrow` for phones.
    """

    def __init__(self, theme: Theme, places: Callable[[int], Places] = wide) -> None:
        self.theme = theme
        self._places = places
        self._lowest = 0.0  # The options below the picture begin at this y. Without such options, it is 0.
        self._kept: list[tuple[Picture, Picture, list[Shape]]] = []

    def frame(self, scene: Scene) -> Frame:
        """Return the shapes of a scene."""
        question = scene.question
        lowest = 0.0 if question is None or self._has_room(scene.after, question) else options_top(question)
        if lowest != self._lowest:
            self._lowest, self._kept = lowest, []
        nodes, words = self.nodes(scene), [*self._header(scene), *self._foot(scene)]
        if question is not None:
            words += self._question(scene, question, lowest)
        if not lowest:  # Options below the picture take the place of the tickets.
            words += draw_tickets(scene.after if scene.change >= 0.5 else scene.before, self.theme)
        return Frame(nodes.still, [*words, *nodes.moving])

    def nodes(self, scene: Scene) -> Frame:
        """Return the shapes of the cluster and its messages, without the sentence, the question and the clock."""
        after = self._picture(scene.after, scene.after)
        if scene.change >= 1:
            still = after
        else:
            before = self._picture(scene.before, scene.after)
            still = before if scene.change <= 0 else between(before, after, scene.change)
        picture = scene.after if scene.change >= 0.5 else scene.before
        flying = list[Shape]()
        for it in scene.flying:
            if it.flight.stays and 0 < scene.change < 1:  # The arrow follows a node that moves to the other column.
                shapes = between(self._flight(it, scene.before), self._flight(it, scene.after), scene.change)
                if self._steps_back(it.flight.target, scene):  # The label would cover the node on its way.
                    part = max(0.0, 1 - 8 * min(scene.change, 1 - scene.change))
                    shapes = [shape if " way" in shape.key else faded(shape, part) for shape in shapes]
                flying += shapes
            else:
                flying += self._flight(it, picture)
        for flight in scene.arrived:
            flying += (it for it in self._flight(Flying(replace(flight, stays=True), 1), picture) if " way" in it.key)
            if flight.kind == "vote" and (way := self.way(flight, picture)) and way[0] - way[6] > 200:
                key = f"{flight.name} answer"  # not translated
                x = way[0] - _tag_width(_HAS_IT) / 2 + self.painting(picture).places.fan - 4
                flying += _tag(key, self.theme, x, way[1], 56, _HAS_IT, self.way_colour(flight))
        flying.sort(key=lambda it: " way" not in it.key)  # Trails go first, so that they cross no label.
        return Frame(still, flying)

    def _steps_back(self, name: str, scene: Scene) -> bool:
        """Return whether a node moves into the followers' column in this scene."""
        old, new = scene.before.row(name), scene.after.row(name)
        return old is not None and new is not None and old.role != new.role == "follower"

    def painting(self, picture: Picture, later: Picture | None = None) -> Painting:
        """Return the `Painting` that lays out and draws a picture. `later` is the picture that comes next."""
        places = self._places(len(picture.columns))
        if self._lowest:  # The options are below the picture, so they need no room at the left.
            places, picture = replace(places, bottom=self._lowest - 90), replace(picture, is_asked=False)
        return Painting(self.theme, picture, later or picture, places)

    def row_of(self, picture: Picture, name: str) -> tuple[float, float]:
        """Return the height of a node's row, and the y of its middle."""
        painting = self.painting(picture)
        return painting.row_height, painting.y[name]

    def _picture(self, picture: Picture, later: Picture) -> list[Shape]:
        """Return a picture's shapes. Add invisible shapes for the crowns and votes that will appear in `later`."""
        for one, other, shapes in self._kept:
            if one is picture and other is later:
                return shapes
        shapes = self.painting(picture, later).shapes()
        self._kept = [(picture, later, shapes), *self._kept[:7]]
        return shapes

    def _header(self, scene: Scene) -> list[Shape]:
        theme, room = self.theme, 1920 - 144
        size = size_to_fit(scene.sentence, 60, room, bold=True)
        if size < _LEAST_SENTENCE and not (scene.reason or scene.question):
            first, second = two_lines(scene.sentence)
            size = min(size_to_fit(it, 54, room, bold=True) for it in (first, second))
            lines = (("sentence", 108, first), ("sentence 2", 174, second))  # not translated
            return [Text(key, 1, 72, y, text, size, theme.ink, bold=True) for key, y, text in lines]
        found: list[Shape] = [Text("sentence", 1, 72, 114, scene.sentence, size, theme.ink, bold=True)]
        if scene.question and scene.lit is not None and not scene.is_revealed:  # The reason calls for a show of hands.
            size = size_to_fit(scene.reason, 54, room, bold=True)
            found.append(Text("reason", 1, 72, 180, scene.reason, size, theme.gold, bold=True))
        elif scene.reason:
            size, colour = size_to_fit(scene.reason, 42, room), mix(theme.muted, theme.ink, 0.5)
            if size >= 34:
                return [*found, Text("reason", 1, 72, 174, scene.reason, size, colour)]
            first = wrapped(scene.reason, 34, room)[0]  # The last row can't read a smaller text.
            second = scene.reason[len(first) :].strip()
            found.append(Text("reason", 1, 72, 160, first, 34, colour))
            found.append(Text("reason 2", 1, 72, 198, second, size_to_fit(second, 34, room), colour))
        return found

    def _foot(self, scene: Scene) -> list[Shape]:
        """Draw the progress bar and the time. The bar has one mark for each beat, in the colour of its term."""
        theme, found, count = self.theme, list[Shape](), len(scene.marks)
        beat = count - len(scene.terms) + scene.beat  # The marks of the earlier beats come first.
        for place, term in enumerate(scene.marks):
            width = (1920 - 144 - 262 - 8 * (count - 1)) / count
            x = 72 + place * (width + 8)
            if place == beat:
                found.append(Box(f"beat {place}", 1, x, 1029, width, 18, 9, term_colour(term)))
            elif place < beat:
                found.append(Box(f"beat {place}", 0.55, x, 1033, width, 10, 5, term_colour(term)))
            else:
                found.append(Box(f"beat {place}", 1, x + 1, 1034, width - 2, 8, 4, "", theme.faint, 2))
        if scene.shows_time:
            found.append(Text("clock", 1, 1848, 1051, f"{scene.at_us / 1e6:.3f} s", 36, theme.muted, "end", mono=True))
        return found

    def _has_room(self, picture: Picture, question: Question) -> bool:
        """Return whether the options fit into the free space at the left of the picture."""
        places, count = self._places(len(picture.columns)), len(question.options)
        room = Painting(self.theme, picture, picture, places).free_place(_LEAST_STEP * count)[1]
        longest = max(width_of(option, _SMALLEST, bold=True) for option in question.options)
        return places.columns <= COLUMNS and room >= _LEAST_STEP * count and longest <= OPTION - 136

    def _question(self, scene: Scene, question: Question, lowest: float) -> list[Shape]:
        """Draw the options in a column at the left of the picture. If `lowest` isn't 0, draw them in pairs below it.

        The wrong options fade when the answer is revealed.
        """
        count = len(question.options)
        if lowest:
            width, height, most = _WIDE_OPTION, _LINE - 16.0, 40.0
            corners = [(72 + place % 2 * (width + 16), lowest + place // 2 * _LINE) for place in range(count)]
            texts = [two_lines(it) if width_of(it, 36, bold=True) > width - 136 else [it] for it in question.options]
            if any(len(lines) > 1 for lines in texts):
                height, most = _LINE - 8.0, 36.0
        else:
            top, room = self.painting(scene.after).free_place(_LEAST_STEP * count)
            step = min(124.0, room / count)
            width, height, most = OPTION, step - 20, min(42.0, (step - 20) * 0.6)
            top += min(32.0, (room - count * step) / 2)  # Spare room keeps the options away from a bar or a line.
            corners = [(72, top + place * (height + 18)) for place in range(count)]
            texts = [[it] for it in question.options]
        size = min(size_to_fit(line, most, width - 136, bold=True) for lines in texts for line in lines)
        return self._options(scene, question, [(x, y, width, height) for x, y in corners], texts, size)

    def _options(
        self, scene: Scene, question: Question, boxes: list[Edges], texts: list[list[str]], size: float
    ) -> list[Shape]:
        """Draw each option in its box. `texts` has the lines of each option."""
        theme, found = self.theme, list[Shape]()
        for place, (x, y, width, height) in enumerate(boxes):
            key, lit = f"option {place}", place == scene.lit  # not translated
            right = scene.is_revealed and place == question.right
            fill, ink = (theme.ink, theme.ground) if right else (theme.lit, theme.ink)
            # The chosen option gets only an outline, so that it doesn't look like the right answer.
            line, line_width = (theme.ink, 9) if lit else (theme.slot, 3)
            opacity = DIM if scene.is_revealed and not right else 1.0
            middle = y + height / 2
            found += [
                Box(key, opacity, x, y, width, height, 20, fill, line, line_width),
                Circle(f"{key} disc", opacity, x + 54, middle, min(28.0, height * 0.36), ink),
                Text(f"{key} letter", opacity, x + 54, middle + 13, LETTERS[place], 36, fill, "middle", bold=True),
            ]
            first = middle + size * 0.36 - (len(texts[place]) - 1) * size * 0.58
            for number, line in enumerate(texts[place]):
                name = f"{key} text {number}"  # not translated
                found.append(Text(name, opacity, x + 104, first + number * size * 1.16, line, size, ink, bold=True))
        return found

    # -- messages -------------------------------------------------------------------------------------------------

    def _flight(self, flying: Flying, picture: Picture) -> list[Shape]:
        """Draw a flying message and the trail behind it. A message that stays in the picture gets a whole arrow."""
        flight = flying.flight
        way = self.way(flight, picture)
        if way is None:
            return []
        key, colour = f"{flight.name} way", self.way_colour(flight)  # not translated
        points = tuple(value for step in range(25) for value in _point(way, flying.progress * step / 24))
        trail: list[Shape] = [Path(key, 0.85 if flight.back else 0.5, points, colour, 6)]
        if flight.stays and not flight.is_slow and flight.source != flight.target:
            (x, y), back = way[6:], 20 if way[4] > way[6] else -20
            x -= copysign(self.painting(picture).places.fan - 10, back)
            trail = _arrow_shapes(key, (*way[:6], x + back, y), (x, y), back, colour)
        # A follower's request stops near the middle, where its label is far from the answer's label.
        # But if a node's row is in the middle, the label would seem to belong to this node.
        places = [place for place, row in enumerate(picture.rows) if row.name in (flight.source, flight.target)]
        is_request = flight.is_paired and not flight.after_ms
        is_short = is_request and way[0] >= way[6] and places[-1] - places[0] == 1
        if flight.is_slow and way[0] < way[6]:  # Without an arrow's head, the message could be an answer.
            flight = replace(flight, text=f"{flight.text} →")
        label, (x, y) = self.flyer(flight), _point(way, flying.progress * (0.6 if is_short else 1))
        if flight.stays and way[4] < way[6] and isinstance(box := label[0], Box):  # The arrow's head must stay visible.
            x = min(x, way[6] + self.painting(picture).places.fan - 40 - box.width / 2)
        if flight.is_paired and way[0] != way[6] and isinstance(box := label[0], Box):
            painting, right = self.painting(picture), inf
            if is_request and way[0] > way[6] and not is_short:
                # The label goes past its arrow, or it would cover the start of the answer's arrow.
                is_tight = painting.places.line_x - painting.places.forward_x < 400 and not painting.has_pills
                end = way[7] + copysign(86 if is_tight else _LANE, way[7] - way[1])
                y += (end - _point(way, STAYS_AT)[1]) * flying.progress / STAYS_AT
                right = way[0] - 14 - box.width / 2
            x = min(right, painting.label_x(flight, x, y, box.width / 2))
        return [*trail, *moved(label, x, y)]

    def way(self, flight: Flight, picture: Picture) -> tuple[float, ...] | None:
        """Return a message's path as the four points of a Bézier curve, or None if its nodes aren't both visible."""
        painting = self.painting(picture)
        if flight.source not in painting.y or flight.target not in painting.y:
            return None
        way = painting.way(flight.source, flight.target, back=flight.back)
        side = copysign(1, way[2] - way[0])
        if flight.is_paired and side == copysign(1, way[4] - way[6]):
            # Both nodes are in one column. The answer goes around the request, so that the arrows don't cross.
            room = painting.places.line_x - painting.places.forward_x
            bend, lane = (0.68 * room, -_LANE) if flight.after_ms else (0.2 * room, _LANE)
            x1, x2, down = way[0], way[6], copysign(1, way[7] - way[1])
            y1, y2 = way[1] + lane * down, way[7] - lane * down
            return x1, y1, x1 + side * bend, y1, x2 + side * bend, y2, x2, y2
        # Two arrows with the same ends would look like one loop.
        shift = copysign(_LANE, way[7] - way[1]) if flight.is_paired else 0
        return tuple(it + shift * (place % 2) for place, it in enumerate(way))

    def way_colour(self, flight: Flight) -> str:
        """Return the colour of the trail behind a message."""
        is_grey = flight.kind in ("no", "value")
        return self.theme.muted if is_grey else term_line(flight.term, self.theme)

    def flyer(self, flight: Flight) -> list[Shape]:
        """Return the shapes of a message, centred on the point (0, 0)."""
        key, kind, text, term = flight.name, flight.kind, flight.text, flight.term
        theme, colour = self.theme, self.way_colour(flight)
        if kind == "vote":
            return _ballot(key, theme, -42, -40, 84, 80, term, text)
        if kind == "ask" and _tag_width(text) > 300:  # One line wouldn't fit between the leader and its followers.
            return _tall_tag(key, theme, 0, 0, text, colour)
        if flight.is_paired and text in (YES, NO):  # This label stops near the receiver, so it must name its sender.
            text = f"{flight.source}: {text}"
        if kind in ("ask", "no", "term"):
            return _tag(key, theme, 0, 0, 76, text, colour)
        width = max(124, width_of(text, 34, mono=True) + 32)
        if kind == "snapshot":
            block = Box(key, 1, -width / 2, -38, width, 76, 12, term_colour(term))
            name = _label(f"{key} text", 10, 12, text, 34, text_on_term(term))
            return [block, *_pressed(key, -width / 2, -38, 76), name]
        # A message is never dashed or filled, because these looks say whether an entry is committed.
        box = Box(key, 1, -width / 2, -38, width, 76, 11, theme.ground, colour, 4)
        mono = kind in ("entry", "value")
        return [box, Text(f"{key} text", 1, 0, 12, text, 34, theme.ink, "middle", bold=not mono, mono=mono)]


class Painting:
    """Computes the positions and the shapes of one picture."""

    def __init__(self, theme: Theme, picture: Picture, later: Picture, places: Places) -> None:
        alone = picture.rows[-1].name if len(picture.rows) - 1 in picture.cuts else None
        if picture.client and picture.client.node == alone and any(it.node == alone for it in picture.bars):
            picture = replace(picture, client=None)  # The client would push the bar across the partition line.
        self.theme, self.picture, self.later, self.places = theme, picture, later, places
        # If not all entries fit, we show the last ones, or those up to the highlighted entry.
        last = picture.lit or max((cell.index for row in picture.rows for cell in row.log), default=0)
        end = picture.columns.index(last) + 1 if last in picture.columns else len(picture.columns)
        self.columns = picture.columns[max(0, end - places.columns) :][: places.columns]
        self.row_height, self.ys = self.places.rows(picture)
        self.y = {row.name: y for row, y in zip(picture.rows, self.ys, strict=True)}
        self.rows = {row.name: row for row in picture.rows}
        self.has_rivals = sum(it.role != "follower" for it in picture.rows) > 1
        self.radius = min(52.0, self.row_height * 0.40)
        # A small circle has room for a name, but not for a term.
        self.has_pills = self.row_height < (65 if picture.without_terms else 100)
        has_terms = not picture.without_terms and places.columns <= COLUMNS
        self.cell_height = min(90.0 if has_terms else 80.0, self.row_height * 0.66)
        if has_terms and not self.has_pills:
            # A partition must not change the entries' look.
            self.cell_height = max(self.cell_height, _WITH_BAND)
        self.gap = self.row_height - self.cell_height  # This much room is free between two logs.
        self.are_rows_close = self.gap < 58  # A label doesn't fit between two close rows.

    def shapes(self) -> list[Shape]:
        found = self._frames() + self._columns()
        for place in self.picture.cuts:
            y = (self.ys[place - 1] + self.ys[place]) / 2
            # The partition line starts further right if it would cross a bar. It runs behind a crown.
            left: float = self.places.margin
            near = 90 if self.picture.client else 120  # With a client, the bars are thinner.
            if self.picture.rows[place].role != "follower":
                near = 130  # The title of this node's bar reaches up to the line.
            if not self.places.bars_on_top and any(abs(self._bar_y(bar) - y) < near for bar in self.picture.bars):
                left += self.places.bar_width + 24
            right = float(self.places.right)
            if place == self.picture.cuts[0]:
                found.append(Text("cut words", 1, right, y + 13, tr("no connection"), 36, self.theme.bad, "end"))
                right -= width_of(tr("no connection"), 36) + 20
            found.append(Path(f"cut {place}", 1, (left, y, right, y), self.theme.bad, 5, DASHED))
        found += [
            Path(f"broken {a} {b}", 1, self._link(a, b), self.theme.bad, 5, DASHED) for a, b in self.picture.broken
        ]
        found += [self._link_head(*it) for it in self.picture.one_way]
        found += [Path(f"link {a} {b}", 1, self._link(a, b), self.theme.muted, 4) for a, b in self.picture.working]
        found += self._rival_requests() + self._arrows()
        for row in self.picture.rows:
            found += self._row(row)
        if self.picture.check is not None and self.picture.check.index in self.columns:
            found += self._check(self.picture.check)
        has_room = not (self.places.bars_on_top and self.picture.bars)
        if self.picture.client is not None and self.picture.client.node in self.y and has_room:
            found += self._client(self.picture.client)
        for client in self.picture.waiting:
            if not self.places.bars_on_top and all(
                abs(self._bar_y(it) - self.y[client.node]) > 170 for it in self.picture.bars
            ):
                found += self._client(client)
        found += self._bars()
        if self.picture.without_terms:
            found = [it for it in found if not it.key.endswith((" dot", " term"))]
        return found

    def free_place(self, needed: float) -> tuple[float, float]:
        """Return the top and the height of the largest free space at the left.

        If this space is lower than `needed`, also use the room below the caption, or the room above the progress bar.
        """
        below = 130 if self.picture.bars else 84
        nodes = (self.y[row.name] for row in self.picture.rows if row.role != "follower")
        lines = ((self.ys[it - 1] + self.ys[it]) / 2 for it in self.picture.cuts)
        busy = sorted([*((y - 120, y + below) for y in nodes), *((y - 4, y + 20) for y in lines)])
        tops = accumulate([self.places.top + 20, *(end for _, end in busy)], max)
        bottoms = [*(start for start, _ in busy), self.places.bottom - 30]
        gaps = [(bottom - top, top) for top, bottom in zip(tops, bottoms, strict=True)]
        room, top = max(gaps)
        if room < needed:
            room, top = max((room, top), (gaps[0][0] + 80, gaps[0][1] - 80), (gaps[-1][0] + 112, gaps[-1][1]))
        return top, room

    # -- rows -----------------------------------------------------------------------------------------------------

    def _frames(self) -> list[Shape]:
        """Draw a frame around each group of nodes. Its label is in the row of the group's first node.

        A node that is in two frames gets a label on the right.
        """
        found = list[Shape]()
        colours = cycle((self.theme.ink, self.theme.gold))
        for number, ((label, nodes), colour) in enumerate(zip(self.picture.frames, colours, strict=False)):
            key, left = f"frame {number}", self.places.margin - 36 + 16 * number  # not translated
            if not (ys := [self.y[name] for name in nodes if name in self.y]):
                continue
            top, height = min(ys) - self.row_height / 2 - 4, max(ys) - min(ys) + self.row_height + 8
            edges = (left, top, self.places.width - 2 * left, height)
            found += [
                Box(f"{key} fill", 0.08, *edges, 28, colour),
                Box(key, 1, *edges, 28, "", colour, 5),
                Text(f"{key} label", 1, self.places.margin + 8, ys[0] + 14, label, 40, colour, bold=True),
            ]
        right = self.places.width - self.places.margin - 8
        for name, y in self.y.items():
            if sum(name in nodes for _, nodes in self.picture.frames) == 2:
                text = tr("{node} is in both groups.", node=name)
                found.append(Text(f"frame {name}", 1, right, y + 14, text, 40, self.theme.ink, "end", bold=True))
        return found

    def _columns(self) -> list[Shape]:
        """Draw the index above each column of entries, and highlight the column that the beat is about."""
        picture, places, theme, found = self.picture, self.places, self.theme, list[Shape]()
        if not any(row.log for row in picture.rows):
            return found
        title, colour = tr("entry"), theme.muted
        if picture.tickets and self.columns[0] > 1:  # A ticket without a visible entry would look like a lost entry.
            title, colour = off_screen(self.columns[0] - 1), theme.ink
        found.append(Text("columns", 1, places.log_x - 14, places.top - 14, title, 34, colour, "end"))
        ends = [row.log[-1].index if row.log else row.snapshot for row in picture.rows]
        last = max(picture.lit, *ends, *(cell.index for _, cell in picture.deleted))
        for place, index in enumerate(it for it in self.columns if it <= last):
            x, lit = places.log_x + place * places.column, index in (picture.lit, *picture.also_lit)
            if lit:  # The highlight has a gap at each partition line, so that it doesn't touch the line's words.
                cuts = [(self.ys[it - 1] + self.ys[it]) / 2 for it in picture.cuts]
                for part, (top, end) in enumerate(pairwise([places.top - 78, *cuts, places.bottom + 30])):
                    key = f"lit {part}" if index == picture.lit else f"lit {part} {index}"  # not translated
                    found.append(Box(key, 1, x - 6, top + 26, places.column + 4, end - top - 52, 16, theme.lit))
            text = str(index)
            colour = theme.ink if lit else theme.muted
            middle = x + (places.column - 8) / 2
            size = size_to_fit(text, 34, places.column - 4, bold=lit)
            found.append(Text(f"column {index}", 1, middle, places.top - 14, text, size, colour, "middle", bold=lit))
        return found

    def x(self, row: Row) -> float:
        """Return the x of a node. Followers share one column, and all other nodes are to the left of it."""
        return self.places.line_x if row.role == "follower" else self.places.forward_x

    def size(self, row: Row) -> float:
        """Return a node's radius. A leader or candidate is larger than a follower, if there is room."""
        if row.role == "follower" or self.picture.frames:
            return self.radius
        return self._neighbour_radius() if self._neighbours(row) else self.radius * 1.22

    def _neighbour_radius(self) -> float:
        """Return the radius of two neighbours that lead. They shrink a little, if a crown then fits between them."""
        fitting = (self.row_height - 48) / 2
        is_tight = any(
            one.role != "follower" and other.role in ("leader", "old") and place not in self.picture.cuts
            for place, (one, other) in enumerate(pairwise(self.picture.rows), 1)
        )
        return fitting if is_tight and 40 <= fitting < self.radius else self.radius

    def _neighbours(self, row: Row, *, above: bool = False) -> bool:
        """Return whether another leader or candidate is close to this node. With `above`, look only upwards."""
        # A partition makes two rows no less close, because its line needs the room between them.
        rows, cuts = self.picture.rows, self.picture.cuts
        y = {it.name: self.y[it.name] - GAP * sum(cut <= place for cut in cuts) for place, it in enumerate(rows)}
        away = [y[row.name] - y[it.name] for it in rows if it.role != "follower"]
        return any(0 < it < _CROWN_ROOM or (not above and -_CROWN_ROOM < it < 0) for it in away)

    def _row(self, row: Row) -> list[Shape]:
        y, opacity, marked = self.y[row.name], DIM if row.is_dim else 1.0, self.picture.marked
        found: list[Shape] = []
        for cell in row.log:
            if cell.index in self.columns:
                found += self._cell(row, cell, y)
                if cell.command in marked.commands or (row.name, cell.index) in marked.entries:
                    found += self._mark(row, cell, y)
        if row.snapshot and self.columns and row.snapshot >= self.columns[0]:
            found += self._snapshot(row, y)
        elif self.columns and self.columns[0] > 1 and (row.log or row.snapshot):
            found += self._older(row, y)
        if row.has_newer and row.log and row.log[-1].index in self.columns[-1:]:
            found += self._newer(row, y)
        log, found = [faded(it, _DIM_ENTRY) for it in found] if row.is_dim else found, []
        if row.name in marked.compared:
            found += self._compared(row, y)
        # Far from its node, this label and its dotted line would look like a link to a missing node.
        is_blank = row.last == UNTOLD and row.role != "follower" and not (row.time_left or row.label)
        digits = 0 if self.has_pills else max(len(_number(it.term)) for it in self.picture.rows)
        x = self.places.log_x + _DIGIT_WIDTH * max(0, digits - 2)  # A long term reaches into these labels' place.
        if (row.last and not is_blank) or row.never_ran or row.label:
            last = row.last if row.last in (UNTOLD, EMPTY_LOG) else tr("last entry {last}", last=row.last)
            words = tr("not started") if row.never_ran else row.label or last
            size = size_to_fit(words, 36, self.places.right - x)
            colour = self.theme.ink if row.label or row.name in marked.compared else self.theme.muted
            found.append(Text(f"{row.name} last", 1, x, y + 13, words, size, colour))
            if row.is_role_unknown and not row.remark and self.row_height >= 100:
                found.append(Text(f"{row.name} role", 1, x, y - 29, tr("role not known"), size, self.theme.muted))
        elif row.is_role_unknown and not self.picture.has_logs:
            words = tr("role not known")
            size = size_to_fit(words, 36, self.places.right - x)
            found.append(Text(f"{row.name} role", 1, x, y + 13, words, size, self.theme.muted))
        # Among arrows, only a log needs the dots. Without them, its entries would belong to no node.
        has_arrows = not row.log and any(it.candidate == row.name for it in self.picture.arrows())
        has_text = self.picture.has_logs or (row.time_left and not self._has_times_at_nodes())
        if has_text and row.role != "follower" and not (has_arrows or is_blank):
            found.append(self._way(row, y))
        is_asked = any(it.voter == row.name for it in self.picture.arrows())
        # Dashes across a request would say that it is lost.
        if self.picture.is_cut(row) and not (is_asked or self.picture.working):
            other = next(it for it in self.picture.rows if it.role != "follower")
            left, right = self.places.forward_x + self._reach(other) + 20, self.places.line_x - self.radius - 20
            points = _points(_bend(left, self.y[other.name], right, y))
            found.append(Path(f"{row.name} cut", 1, points, self.theme.bad, 5, DASHED))
            if row.lost_way:
                tip, level, back = (right, y, -16) if row.lost_way == "in" else (left, self.y[other.name], 16)
                head = (tip + back, level - 14, tip, level, tip + back, level + 14)
                found.append(Path(f"{row.name} cut head", 1, head, self.theme.bad, 5))
        if row.name in self.picture.refused and not is_asked:
            found += self._refusal(row, y)
        found += self._deleted(row, y) + self._commit_index(row, y) + self._group(row, y) + self._role(row, y)
        found += self._remark(row, y) + self._beside(row, "fault", row.fault, self.theme.bad)
        found += self._node(row, self.x(row), y, self.size(row))
        found = found if opacity == 1 else self._faded(found, opacity)
        return log + found + self._time_left(row, y)

    def _link_head(self, source: str, target: str) -> Path:
        """Draw an arrow's head at the end of a link that is broken in one direction."""
        points = self._link(source, target)
        if (points[1] < points[-1]) != (self.y[source] < self.y[target]):  # A straight link always begins at the top.
            points = (*points[2:], *points[:2])
        tip = complex(*points[-2:])
        back = complex(*points[-4:-2]) - tip
        left, right = (tip + back / abs(back) * complex(16, it) for it in (-14, 14))
        head = left.real, left.imag, tip.real, tip.imag, right.real, right.imag
        return Path(f"head {source} {target}", 1, head, self.theme.bad, 5)

    def _link(self, one: str, other: str) -> tuple[float, ...]:
        """Return the points of a curve between two nodes. The farther apart they are, the wider it bends."""
        (x1, out1), (x2, out2) = self._door(self.rows[one]), self._door(self.rows[other])
        y1, y2 = self.y[one], self.y[other]
        top, bottom = sorted((y1, y2))
        column = [it for it in self.picture.rows if top <= self.y[it.name] <= bottom and self._door(it)[1] == out1]
        if out1 == out2 and len(column) == 2 and bottom - top > 300 and not self.picture.working:
            x, crown = self.x(column[0]), 60 * (out1 > 0)  # No node is in the way, so the line can be straight.
            return x, top + self._reach(column[0]) + 16, x, bottom - self._reach(column[1]) - 16 - crown
        bend = abs(x2 - x1) / 2 if out1 != out2 else min(abs(y2 - y1) * 0.6, x1 if out1 < 0 else 160)
        for row in self.picture.rows:  # A curve that touches a leader would look like the leader's own link.
            if out1 == out2 < 0 and row.role != "follower" and min(y1, y2) < self.y[row.name] < max(y1, y2):
                bend = min(bend, (x1 - self._door(row)[0]) / 2)
        return _points((x1, y1, x1 + out1 * bend, y1, x2 + out2 * bend, y2, x2, y2))

    def _arrows(self) -> list[Shape]:
        """Draw the vote requests and their answers. Each voter gets a label, if there is room for it."""
        lines, labels, theme = list[Shape](), dict[str, list[Shape]](), self.theme
        for arrow in self.picture.arrows():
            voter, y = self.rows[arrow.voter], self.y[arrow.voter]
            left = self.places.forward_x + self._reach(self.rows[arrow.candidate]) + 20
            right = self.places.line_x - self._reach(voter) - 20
            colour = theme.muted if arrow.text == NO else term_line(arrow.term, theme)
            key, width = f"{voter.name} {_TAGS[arrow.text]}", _tag_width(arrow.text)  # not translated
            reason = dict(self.picture.reasons).get(voter.name, NO)
            wider = max(map(_tag_width, two_lines(reason)))
            if arrow.text == NO and reason != NO and self.row_height >= 100 and right - left - wider >= 54:
                labels[voter.name] = _tall_tag(key, theme, right - wider / 2, y, reason, colour)
                right -= wider + 4
            elif arrow.text == NO or right - left - width >= 90:
                height = min(60, self.cell_height)
                labels[voter.name] = _tag(key, theme, right - width / 2, y, height, arrow.text, colour)
                right -= width + 4
            if right - left >= 50:
                lines += self._arrow(arrow, left, right, colour)
        for name in self.picture.late_voters if labels and self.row_height >= 100 else ():
            text, key = tr("yes (late)"), f"{name} late vote"  # not translated
            x = self.places.line_x - self._reach(self.rows[name]) - 20 - max(map(_tag_width, two_lines(text))) / 2
            labels[name] = _tall_tag(key, theme, x, self.y[name], text, theme.faint)
        return lines + [shape for label in labels.values() for shape in label]

    def _arrow(self, arrow: Arrow, left: float, right: float, colour: str) -> list[Shape]:
        """Draw a curve between a candidate and a voter. Its head points to the receiver of the message."""
        one, other = self.y[arrow.candidate], self.y[arrow.voter]
        x, y, back = (right - 4, other, -20) if arrow.text == ASK else (left, one, 20)
        left, right = (left, x + back) if arrow.text == ASK else (x + back, right)
        key = f"arrow {arrow.candidate} {arrow.voter} {arrow.text}"  # not translated
        return _arrow_shapes(key, _bend(left, one, right, other), (x, y), back, colour)

    def _way(self, row: Row, y: float) -> Shape:
        """Draw dots from a node to its log. Beside a timer, a candidate gets its label there instead."""
        start, end = self.places.forward_x + self.size(row) + 26, self.places.line_x + self.radius
        if row.is_real_candidate and row.time_left and self.places.bars_on_top:
            label = self.picture.candidate_label
            size = size_to_fit(label, 36, end - start)
            return Text(f"{row.name} label", 1, start, y + size * 0.35, label, size, self.theme.muted)
        colour = self.theme.muted if row.log else self.theme.faint
        return Path(f"{row.name} way", 1, (start, y, end, y), colour, 4, DOTTED)

    def _role(self, row: Row, y: float) -> list[Shape]:
        """Write "candidate" at the left of a candidate, unless a bar, a client or a frame needs this room."""
        picture, x = self.picture, self.places.forward_x - self._reach(row) - 30
        label = picture.candidate_label
        if not row.is_real_candidate or picture.frames:
            return []
        if x - width_of(label, 36) < self.places.margin:  # On a phone, the label goes to the right.
            is_free = picture.has_logs and not (picture.arrows() or row.fault or row.remark or row.time_left)
            return self._beside(row, "label", label, self.theme.muted) if is_free else []
        clients = (self.y[it.node] for it in (picture.client, *picture.waiting) if it and it.node in self.y)
        if any(abs(it - y) < 170 for it in (*clients, *map(self._bar_y, picture.bars))):
            return []
        return [Text(f"{row.name} label", 1, x, y + 13, label, 36, self.theme.muted, "end")]

    def _rival_requests(self) -> list[Shape]:
        """Draw the vote requests to candidates and leaders. Two opposite arrows form one line with two heads."""
        rivals = [row.name for row in self.picture.rows if row.role != "follower"]
        pairs = ((bar, name) for bar in self.picture.bars if bar.node in rivals for name in bar.asked if name in rivals)
        side = self.picture.sides()
        near = (
            (bar.node, name, term_line(bar.term, self.theme)) for bar, name in pairs if side[bar.node] == side[name]
        )
        return [shape for it in near for shape in self._rival_arrow(*it)]

    def _rival_arrow(self, sender: str, name: str, colour: str) -> list[Shape]:
        """Draw a straight arrow from a candidate to a rival. If there is no room between them, draw an arc."""
        key = f"rival {sender} {name}"  # not translated
        x, one, other = self.places.forward_x, self.y[sender], self.y[name]
        reach, down = max(self._reach(self.rows[it]) for it in (sender, name)) + 18, 1 if one < other else -1
        hits_crown = one < other and self.rows[name].role in ("leader", "old")
        if hits_crown or self._has_node_between(one, other) or abs(other - one) < 2 * reach + 56:
            x, start, end = x + reach, one + 28 * down, other - 28 * down
            return _arrow_shapes(key, (x + 20, start, x + 64, start, x + 64, end, x + 20, end), (x, end), 20, colour)
        tip, base = other - reach * down, other - (reach + 20) * down
        return [
            Path(key, 1, (x, one + (reach + 20) * down, x, base), colour, 5),
            Path(f"{key} head", 1, (x, tip, x - 12, base, x + 12, base, x, tip), colour, 3, fill=colour),
        ]

    def _has_node_between(self, one: float, other: float) -> bool:
        """Return whether a leader or a candidate is between two values of y."""
        forward = (self.y[it.name] for it in self.picture.rows if it.role != "follower")
        return any(min(one, other) < y < max(one, other) for y in forward)

    def _reach(self, row: Row) -> float:
        """Return half the width of a node."""
        return PILL[0] / 2 if self.has_pills else self.size(row)

    def _has_times_at_nodes(self) -> bool:
        """Return whether the picture is about the race of the timers, and each time has room right beside its node."""
        is_free = not (self.picture.has_logs or self.picture.arrows() or self.places.bars_on_top)
        return is_free and any(it.runs_out_next for it in self.picture.rows)

    def _time_left(self, row: Row, y: float) -> list[Shape]:
        """Write the time on a node's election timer into its row, after the longest log. Label an empty log."""
        if not row.time_left:
            return []
        used = max(sum(cell.index in self.columns for cell in it.log) for it in self.picture.rows)
        x, text = self.places.log_x + used * self.places.column + 8, tr("timer: {time} left", time=row.time_left)
        x += 36 if used else 0  # The time must not look like a part of the words "empty log".
        if self._has_times_at_nodes():
            x = self.x(row) + self._reach(row) + 48
        clock: list[Shape] = []
        if self.has_pills:  # A low node has no room for its clock.
            clock, x = moved(self._timer(row, 0, 0), x + 16, y + 2, 0.8), x + 52
        if used and self.places.right - x < 330:  # The long text would be too small to read.
            text = tr("{left} left", left=row.time_left)
        size = size_to_fit(text, 40, self.places.right - x, bold=row.runs_out_next)
        colour = self.theme.muted if self._has_times_at_nodes() and not row.runs_out_next else self.theme.ink
        timer = Text(f"{row.name} time left", 1, x, y + size * 0.35, text, size, colour, bold=row.runs_out_next)
        is_empty = used and not row.log and row.name not in self.picture.marked.compared
        return [*clock, timer, *(self._compared(row, y) if is_empty else ())]

    def _beside(self, row: Row, key: str, text: str, colour: str) -> list[Shape]:
        """Write a text at the right of a leader or candidate. The lowest row has it below the dots, to avoid arrows."""
        if not text:
            return []
        x = self.x(row) + self._reach(row) + 26
        y = self.y[row.name] + (54 if row.name == self.picture.rows[-1].name else -28)
        size = size_to_fit(text, 36, self.places.log_x - 20 - x, bold=True)
        return [Text(f"{row.name} {key}", 1, x, y, text, size, colour, bold=colour == self.theme.bad)]

    def _remark(self, row: Row, y: float) -> list[Shape]:
        """Write the row's remark after its last entry. A leader's or candidate's empty log is too far from its node."""
        if not row.remark:
            return []
        if row.role != "follower" and not (row.log or row.fault):
            return self._beside(row, "remark", row.remark, self.theme.ink)
        place = sum(cell.index in self.columns for cell in row.log)
        x = self.places.log_x + place * self.places.column + 8
        room, inside = self.places.right - x, self.places.column - 16
        is_lit = self.picture.lit in self.columns[place : place + 1]
        if is_lit and all(size_to_fit(it, 30, inside) >= 24 for it in two_lines(row.remark)):
            room = inside  # A short remark must not stick out of the highlighted column.
        if row.role == "follower" and any(size_to_fit(it, 30, room) < 20 for it in two_lines(row.remark)):
            room = min(220, self.places.line_x - self.radius - 32)  # A long log leaves room only at the left.
            x = self.places.line_x - self.radius - 16 - room
        lines = [row.remark] if size_to_fit(row.remark, 36, room) >= 30 else two_lines(row.remark)
        size = min(size_to_fit(it, 36 if len(lines) == 1 else 30, room) for it in lines)
        if size < 20:  # A long log leaves no room.
            return []
        top = y + size * (0.9 - 0.55 * len(lines))
        return [
            Text(f"{row.name} remark{' end' * at}", 1, x, top + at * size * 1.1, line, size, self.theme.ink)
            for at, line in enumerate(lines)
        ]

    def _group(self, row: Row, y: float) -> list[Shape]:
        """Write the node's group at the left of the followers, unless votes or deleted entries need this room."""
        spans = (sorted((self.y[it.candidate], self.y[it.voter])) for it in self.picture.arrows())
        has_votes = row.name in self.picture.refused or any(top <= y <= bottom for top, bottom in spans)
        has_deleted = any(name == row.name for name, _ in self.picture.deleted)
        if not row.group or has_votes or has_deleted or self.picture.is_cut(row):
            return []
        x, width = self.places.line_x - self.radius - 16, width_of(row.group, 32)
        return [
            Box(f"{row.name} group gap", 1, x - width - 12, y - 5, width + 20, 10, 0, self.theme.ground),  # Hides dots.
            Text(f"{row.name} group", 1, x, y + 11, row.group, 32, self.theme.muted, "end"),
        ]

    def _mark(self, row: Row, cell: Cell, y: float) -> list[Shape]:
        """Draw a red frame around an entry. A thin gap keeps the frame visible beside an orange entry."""
        entry = (self._entry_x(cell.index), y - self.cell_height / 2, self.places.column - 8, self.cell_height)
        return [
            Box(f"{row.name} mark {cell.index} gap", 1, *_inside(*entry, 2), 10, "", self.theme.ground, 5),
            Box(f"{row.name} mark {cell.index}", 1, *_inside(*entry, -3), 14, "", self.theme.bad, 7),
        ]

    def _compared(self, row: Row, y: float) -> list[Shape]:
        """Draw a frame around a node's last entry. An empty log gets a label instead."""
        index = row.log[-1].index if row.log else 1
        if index not in self.columns or (not row.log and (row.last or row.snapshot)):
            return []
        key, x, width = f"{row.name} compared", self._entry_x(index), self.places.column - 8  # not translated
        edges = _inside(x, y - self.cell_height / 2, width, self.cell_height, -4)
        if row.log:  # From far away, a solid frame would make a dashed entry look committed.
            return [
                Box(key, 1, *edges, 15, "", self.theme.ink, 6, SOLID if row.log[-1].state == "committed" else DASHED)
            ]
        # An empty frame would look like an entry. The words have more room without it.
        size = size_to_fit(EMPTY_LOG, 36, width if row.time_left else 1.5 * width)
        return [Text(f"{key} text", 1, x, y + size * 0.35, EMPTY_LOG, size, self.theme.ink)]

    def _refusal(self, row: Row, y: float) -> list[Shape]:
        """Draw the answer "no" beside a node, on the side where its messages leave."""
        x = self.x(row) + self._door(row)[1] * (self._reach(row) + 62)
        key, colour = f"{row.name} refusal", self.theme.muted  # not translated
        asking = [it for it in self.picture.bars if it.has_votes and it.node in self.y and it.node != row.name]
        arrow = list[Shape]()
        if row.role != "follower" and len(asking) == 1 and self.rows[asking[0].node].role != "follower":
            arrow = self._rival_arrow(row.name, asking[0].node, colour)
            other = self.y[asking[0].node]
            if abs(other - y) > 2 * _CROWN_ROOM and not self._has_node_between(y, other):  # The arrow has room.
                x, y = self.x(row), y + copysign(self._reach(row) + 84, other - y)
        return [*arrow, *_tag(key, self.theme, x, y, min(60, self.cell_height), NO, colour)]

    def _entry_x(self, index: int) -> float:
        return self.places.log_x + (index - self.columns[0]) * self.places.column

    def _check(self, check: Check) -> list[Shape]:
        """Draw the leader's question at the entry that the follower compares. A missing entry gets an empty box."""
        theme, places, row = self.theme, self.places, self.rows[check.node]
        x, top, width = self._entry_x(check.index), self.y[row.name] - self.cell_height / 2, places.column - 8
        colour = theme.bad if check.matches is False else theme.ink
        found: list[Shape] = [Box("check ring", 1, *_inside(x, top, width, self.cell_height, -3), 14, "", colour, 5)]
        if all(it.index != check.index for it in row.log):
            size = size_to_fit(tr("missing"), 32, width - 14)
            y = self.y[row.name] + size * 0.35
            found.append(Text("check missing", 1, x + width / 2, y, tr("missing"), size, theme.muted, "middle"))
        for index in (it for it in check.failed if it in self.columns):
            has_entry = any(it.index == index for it in row.log)
            left, words = self._entry_x(index), tr("no match") if has_entry else tr("missing")
            size = size_to_fit(words, 28, width, bold=True)
            y = top - 8 if has_entry else self.y[row.name] + size * 0.35
            found.append(_label(f"check {index}", left + width / 2, y, words, size, theme.bad))
        if check.is_in_message:
            return found
        height, middle = min(58.0, max(44, self.gap - 20)), x + width / 2
        size = size_to_fit(check.words, min(36, height - 8), places.right - places.log_x - 28, bold=True)
        wide = width_of(check.words, size, bold=True) + 28
        left = max(places.log_x, min(middle - wide / 2, places.right - wide))
        bottom = top - min(22.0, self.gap - height - 3)
        tip = (middle - 14, bottom - 2, middle, top - 4, middle + 14, bottom - 2)
        end, y = self.x(row) - self._reach(row) - 26, self.y[row.name]
        is_free = row.role == "follower" and not (self.picture.bars or self.picture.deleted)
        has_deleted = self._has_deleted_below(row)
        is_first = row is self.picture.rows[0] and not (self.are_rows_close or has_deleted or row.commit_index)
        if is_first or (self.are_rows_close and row is self.picture.rows[-1]):
            # Above this row, the question would cover the entries of another node, or their numbers.
            edge, left = top + self.cell_height, min(left, x + width - wide - 28) if has_deleted else left
            bottom, tip = edge + 20 + height, (middle - 14, edge + 22, middle, edge + 4, middle + 14, edge + 22)
        elif check.matches is not None and self.are_rows_close and is_free and end - wide >= places.margin:
            # Between two close rows, the result would seem to belong to both. So it moves to where the message was.
            left, bottom, tip = end - wide, y + height / 2, (end - 2, y - 12, end + 16, y, end - 2, y + 12)
        return [
            *found,
            Path("check tip", 1, tip, colour, 2, fill=colour),
            Box("check", 1, left, bottom - height, wide, height, 12, colour),
            _label("check text", left + wide / 2, bottom - height / 2 + size * 0.35, check.words, size, theme.ground),
        ]

    def _commit_index(self, row: Row, y: float) -> list[Shape]:
        """Underline the entries of which a node knows that they are committed."""
        if not self.columns or row.commit_index < self.columns[0]:
            return []
        if self._has_deleted_below(row):
            return []
        end = self._entry_x(min(row.commit_index, self.columns[-1]) + 1) - 8
        key, ink, y = f"{row.name} commit", self.theme.ink, y + self.cell_height / 2 + 12  # not translated
        words = tr("{node} knows: committed up to {index}", node=row.name, index=row.commit_index)
        size = size_to_fit(words, min(32, self.gap - 18), self.places.right - self.places.log_x)
        start = max(self.places.log_x, end - width_of(words, size))
        text = Text(f"{key} text", 1, start, y + size + 2, words, size, ink)
        short = tr("commit index {index}", index=row.commit_index)
        x = self._entry_x(row.log[-1].index + 1) if row.log else end
        if size < 32 and not row.remark and x + 16 + width_of(short, 36) <= self.places.right:
            text = Text(text.key, 1, x + 16, self.y[row.name] + 13, short, 36, ink)  # The rows leave no room below.
        return [Path(key, 1, (self.places.log_x, y, end, y, end, y - 8), ink, 5), text]

    def _has_deleted_below(self, row: Row) -> bool:
        y = self.y[row.name]
        return any(isinstance(it, Box) and it.y > y for it in self._deleted(row, y))

    def _deleted(self, row: Row, y: float) -> list[Shape]:
        """If a node has just deleted entries, draw them crossed out, beside the node or below their old places."""
        every = [cell for name, cell in self.picture.deleted if name == row.name]
        cells = [cell for cell in every if cell.index in self.columns]
        if not cells:
            return []
        # Between two rows, whose entry would it be? If one row has this problem, all rows use the same place.
        is_tight = self.are_rows_close or any(name != self.picture.rows[-1].name for name, _ in self.picture.deleted)
        has_check = self.picture.check is not None and row is self.picture.rows[-1]  # The columns matter.
        beside = self._deleted_beside(row, every, y) or self._deleted_beside(row, cells, y)
        if is_tight and not has_check and beside:
            return beside
        if self.gap < 40:
            return []
        is_lowest = row is self.picture.rows[-1] and self.cell_height >= _WITH_BAND  # No other row needs the room.
        height = _WITH_BAND if is_lowest else min(50.0, self.gap - 8)
        y += self.cell_height / 2 + 4 + height / 2
        found: list[Shape] = []
        for cell in cells:
            key = f"{row.name} deleted {cell.index}"  # not translated
            found += self._lost(key, cell, self._entry_x(cell.index), y, height)
        # Below an entry that stays, the word would seem to be about that entry.
        x, is_last = self._entry_x(cells[-1].index + 1) + 6, all(it.index <= cells[-1].index for it in row.log)
        labels = (tr("deleted"),) if is_lowest else (tr("deleted on {node}", node=row.name), tr("deleted"))
        if is_last and (label := next((it for it in labels if x + width_of(it, 32) <= self.places.right), "")):
            found.append(Text(f"{row.name} deleted", 1, x, y + 11, label, 32, self.theme.bad))
        elif is_lowest and not has_check and cells[0].index > self.columns[0]:
            x = self._entry_x(cells[0].index) - 12
            found.append(Text(f"{row.name} deleted", 1, x, y + 11, f"{tr('deleted')} →", 32, self.theme.bad, "end"))
        return found

    def _deleted_beside(self, row: Row, cells: list[Cell], y: float) -> list[Shape]:
        """Draw deleted entries in their full size, at the left of a follower. Return nothing if there is no room."""
        picture, places, word = self.picture, self.places, tr("deleted")
        left = places.line_x - self.radius - 16 - len(cells) * places.column
        start = left - 12 - width_of(word, _SMALLEST)
        # A leader's crown reaches into the row above the leader.
        is_near = any(it.role != "follower" and 0 <= self.y[it.name] - y < 170 for it in picture.rows)
        free = places.forward_x + 40 if is_near else places.margin
        is_taken = picture.bars or picture.is_asked or picture.arrows() or picture.is_cut(row)
        has_client = any(it and it.node == row.name for it in (picture.client, *picture.waiting))
        if start < places.margin or left < free or is_taken or has_client:
            return []
        label = Text(f"{row.name} deleted", 1, start, y + 13, word, _SMALLEST, self.theme.bad)
        found: list[Shape] = [label] if start >= free else []
        for place, cell in enumerate(cells):
            key = f"{row.name} deleted {cell.index}"  # not translated
            found += self._lost(key, cell, left + place * places.column, y, self.cell_height)
        return found

    def _lost(self, key: str, cell: Cell, x: float, y: float, height: float) -> list[Shape]:
        """Draw an entry that is crossed out. It stays filled or dashed, and its text stays readable."""
        theme, width = self.theme, self.places.column - 8
        fill, line = mix(theme.ground, term_colour(cell.term), 0.2), term_line(cell.term, theme)
        style, ink = DASHED, theme.ink
        if cell.was_committed:
            fill, line, style, ink = term_colour(cell.term), theme.bad, SOLID, text_on_term(cell.term)
        box = Box(key, 1, *_inside(x, y - height / 2, width, height, 2), 11, fill, line, 4, style)
        band, has_terms = list[Shape](), not (self.picture.without_terms or self.picture.has_ballots)
        if has_terms and height >= _WITH_BAND and self.places.columns <= COLUMNS:
            band = self._band(key, cell.term, x, y - height / 2, 4, ink)
            y, height = y + _BAND / 2 - 2, height - _BAND + 4
        slope = height / 2 - 6
        strike = [Path(f"{key} strike", 1, (x + 6, y + slope, x + width - 6, y - slope), theme.bad, 5)]
        if cell.was_committed:  # On a term's full colour, a red line needs an edge and more width.
            ends = (x - 2, y + slope + 4, x + width + 2, y - slope - 4)
            strike = [Path(f"{key} edge", 1, ends, theme.ground, 19), Path(f"{key} strike", 1, ends, theme.bad, 10)]
        shown = replace(cell, text=str(cell.term)) if self.places.columns > COLUMNS else cell
        size = min(36, height * 0.8)
        hole = min(width - 28, width_of(shown.text, size, mono=True) + 8)  # The line stops at the text.
        gap = Box(f"{key} gap", 1, x + (width - hole) / 2, y - slope, hole, 2 * slope, 0, fill)
        return [box, *band, *strike, gap, *self._cell_text(key, shown, x, y, width, ink, size)]

    def _faded(self, shapes: list[Shape], part: float) -> list[Shape]:
        """Return the shapes with less opacity. Texts get the main text colour, so that they stay readable."""
        return [faded(replace(it, colour=self.theme.ink) if isinstance(it, Text) else it, part) for it in shapes]

    def _cell(self, row: Row, cell: Cell, y: float) -> list[Shape]:
        """Draw a log entry: filled if it is committed, dashed if it isn't, and crossed out if it will be deleted."""
        places, theme, term = self.places, self.theme, cell.term
        x = self._entry_x(cell.index)
        width, height = places.column - 8, self.cell_height
        key = f"{row.name} entry {cell.index} {term}"  # not translated
        top = y - height / 2
        if cell.state == "lost":
            return self._lost(key, cell, x, y, height)
        if cell.state == "committed":
            ink = text_on_term(term)
            fill = term_colour(term)
            line = term_line(term, theme) if theme.name == "light" else fill
            box = Box(key, 1, *_inside(x, top, width, height, 1.5), 11, fill, line, 3)
        else:
            ink = theme.ink
            fill = mix(theme.ground, term_colour(term), 0.2)
            box = Box(key, 1, *_inside(x, top, width, height, 2), 11, fill, term_line(term, theme), 4, DASHED)
        if places.columns > COLUMNS:
            return [box, _label(f"{key} text", x + width / 2, y + 12, str(term), 34, ink)]
        found: list[Shape] = [box]
        notch, inset = 0.0, 0 if cell.state == "committed" else 4
        has_room = height >= _WITH_BAND and (cell.text != JOINT or size_to_fit(JOINT, 36, width - 26, mono=True) >= 30)
        if has_room and not (self.picture.without_terms or self.picture.has_ballots):
            found += self._band(key, term, x, top, inset, ink)
            return [*found, *self._cell_text(key, cell, x, y + _BAND / 2 - 2, width, ink)]
        is_checked = self.picture.check is not None and self.picture.check.index == cell.index
        is_first = cell.starts_term or cell.index == self.columns[0]
        is_short = self.places.bars_on_top and 0 < len(cell.command) <= 3  # A phone has room for this entry's term.
        if not self.picture.without_terms and (is_first or is_checked or is_short):
            notch = 36.0 if term < 10 else 56.0
            found.append(
                Box(f"{key} notch", 0.2, x + inset, top + inset, notch - inset, height - 2 * inset, 10, "#000000")
            )
            found.append(_label(f"{key} term", x + notch / 2 + 1, y + 13, str(term), 36, ink))
        return [*found, *self._cell_text(key, cell, x + notch, y, width - notch, ink)]

    def _band(self, key: str, term: int, x: float, top: float, inset: float, ink: str) -> list[Shape]:
        """Draw the stripe that names an entry's term. People take a number without the word "term" for the index."""
        words, width = tr("term {term}", term=term), self.places.column - 8
        size = size_to_fit(words, 32, width - 22, bold=True)
        shade = "#000000" if contrast(ink, "#000000") > 7 else "#FFFFFF"
        return [
            Box(f"{key} notch", 0.25, x + inset, top + inset, width - 2 * inset, _BAND - inset, 9, shade),
            Text(f"{key} term", 1, x + width / 2, top + 32, words, size, ink, "middle", bold=True),
        ]

    def _cell_text(
        self, key: str, cell: Cell, x: float, y: float, room: float, colour: str, most: float = 36
    ) -> list[Shape]:
        """Draw the text of an entry, in a size that fits into the width `room`."""
        borders = 26 if room == self.places.column - 8 else 14  # Beside a term, the text has only one border.
        size = size_to_fit(cell.text, most, room - borders, mono=True)
        if (
            cell.text == JOINT and size < 30 and most == 36 and self.cell_height >= 70
        ):  # In two lines, the letters can be larger.
            size, (old, new) = size_to_fit("+new", 34, room - 14, mono=True), JOINT.split("+")
            return [
                Text(f"{key} text {line}", 1, x + room / 2, y + down * size, line, size, colour, "middle", mono=True)
                for line, down in ((old, -0.08), (f"+{new}", 0.76))
            ]
        return [Text(f"{key} text", 1, x + room / 2, y + size * 0.35, cell.text, size, colour, "middle", mono=True)]

    def _snapshot(self, row: Row, y: float) -> list[Shape]:
        """Draw one block for all entries that a snapshot replaces."""
        places, height = self.places, self.cell_height
        last = min(row.snapshot, self.columns[-1])
        term = row.snapshot_term
        width = (last - self.columns[0] + 1) * places.column - 8
        key, x = f"{row.name} snapshot", places.log_x  # not translated
        text = tr("term {term}", term=term) if row.shows_snapshot_term else snapshot_text(row.snapshot)
        size = size_to_fit(text, 36, width - 48, bold=True)
        return [
            Box(key, 1, x, y - height / 2, width, height, 12, term_colour(term)),
            *_pressed(key, x, y - height / 2, height),
            _label(f"{key} text", x + width / 2 + 14, y + size * 0.35, text, size, text_on_term(term)),
        ]

    def _older(self, row: Row, y: float) -> list[Shape]:
        """Draw two thin stripes at the left of a log, to show that it has older entries."""
        term = row.log[0].term if row.log else row.term or 1
        x, top, height = self.places.log_x, y - self.cell_height / 2, self.cell_height
        return [
            Box(f"{row.name} older 0", 0.75, x - 12, top + 4, 5, height - 8, 2, term_colour(term)),
            Box(f"{row.name} older 1", 0.45, x - 21, top + 10, 5, height - 20, 2, term_colour(term)),
        ]

    def _newer(self, row: Row, y: float) -> list[Shape]:
        """Draw two thin stripes at the right of a log, to show that it has newer entries."""
        x, height = self.places.log_x + len(self.columns) * self.places.column, self.cell_height
        top, colour = y - height / 2, term_colour(row.log[-1].term)
        return [
            Box(f"{row.name} newer 0", 0.75, x - 3, top + 4, 5, height - 8, 2, colour),
            Box(f"{row.name} newer 1", 0.45, x + 6, top + 10, 5, height - 20, 2, colour),
        ]

    # -- nodes ----------------------------------------------------------------------------------------------------

    def _node(self, row: Row, x: float, y: float, radius: float) -> list[Shape]:
        if self.has_pills:
            return self._pill(row, x, y)
        theme, key, crashed = self.theme, row.name, row.status == "crashed"
        colour, ink = term_colour(row.term or 0), text_on_term(row.term or 0)
        name = short_name(row.name)
        rim = theme.muted if crashed else term_line(row.term or 0, theme)
        disc = Circle(f"{key} disc", 1, x, y, radius, colour, rim, 3)
        if crashed or row.is_learner:
            disc = Circle(f"{key} disc", 1, x, y, radius - 2, theme.ground, rim, 4, SOLID if crashed else DASHED)
            ink = theme.muted if crashed else theme.ink
        size = max(34.0, radius * 0.8)
        found: list[Shape] = [disc, _label(f"{key} name", x, y + size * 0.35, name, size, ink)]
        found += self._ring(row, x, y, radius) + self._timer(row, x - radius * 0.5 - 20, y - radius * 0.4 - 18)
        dot, bx, by = 24.0, x + radius * 0.8 + 4, y + radius * 0.74
        if (digits := len(_number(row.term))) > 1:  # A long term needs a wider shape.
            width = 23 * digits + 14
            found.append(Box(f"{key} wide dot", 1, bx - dot, by - dot, width, 2 * dot, dot, theme.ground, rim, 3))
            bx += width / 2 - dot
        else:
            found.append(Circle(f"{key} dot", 1, bx, by, dot, theme.ground, rim, 3))
        found.append(_label(f"{key} term", bx, by + 13, _number(row.term), 38, theme.muted if crashed else theme.ink))
        return found + self._badge(row, x + radius * 0.74, y - radius * 0.7, radius * 0.35)

    def _ring(self, row: Row, x: float, y: float, radius: float) -> list[Shape]:
        """Draw the ring of a candidate, a leader or an old leader, and the crown."""
        theme, key = self.theme, f"{row.name} ring"  # not translated
        if row.shown_role == "candidate":
            later = self.later.row(row.name)
            ring: list[Shape] = [
                Circle(key, 1, x, y, radius + 9, "", theme.ink, 5, DASHED if row.is_pre_candidate else SOLID)
            ]
            if later is not None and later.role == "leader":
                # When the node becomes the leader, its crown moves down from here. It must not cross the caption.
                gap = max(16, min(100, y - radius - self.places.top + 20))
                ring.append(faded(self._crown_on(row, x, y, radius, gap), 0))
            return ring
        if row.role == "leader":
            return [Circle(key, 1, x, y, radius + 9, "", theme.ring, 7), self._crown_on(row, x, y, radius, 16)]
        if row.role == "old":
            crown = self._crown_on(row, x, y, radius, 18)
            return [Circle(key, 1, x, y, radius + 10, "", theme.muted, 7, DOTTED), crown]
        return []

    def _timer(self, row: Row, x: float, y: float) -> list[Shape]:
        """Draw an election timer as a small clock. An arc around the node would look like a candidate's ring."""
        if not (row.timer or row.time_left) or row.is_dim or row.role in ("leader", "old"):
            return []
        key, colour = f"{row.name} timer", self.theme.ink if row.runs_out_next else self.theme.muted  # not translated
        angles = (radians(360 * row.timer * step / 24) for step in range(25))
        edge = (it for angle in angles for it in (x - 21 * sin(angle), y - 21 * cos(angle)))
        return [
            Box(f"{key} button", 1, x - 8, y - 37, 16, 10, 3, colour),
            Circle(f"{key} face", 1, x, y, 29, self.theme.ground, colour, 4),
            Path(key, 1, (x, y, *edge, x, y), colour, 2, fill=colour),
            # Without a hand, a full clock would look like a dot.
            *([Path(f"{key} hand", 1, (x, y, x, y - 22), self.theme.ground, 4)] if row.timer > 0.95 else []),
        ]

    def _crown_on(self, row: Row, x: float, y: float, radius: float, gap: float) -> Path:
        """Draw a crown on a node. If one crown has too little room, all get smaller, or all are at the side."""
        crowned = (it for it in self.picture.rows if it is row or it.role in ("leader", "old"))
        size = min(radius, *map(self._largest_crown, crowned))
        if size >= _SMALLEST_CROWN or size == radius:
            return self._crown(row, x, y - radius - gap + (6 if size < radius else 0), size)
        return self._crown(row, x + radius + 42, y - 14, 40)

    def _largest_crown(self, row: Row) -> float:
        """Return the size of the largest crown that fits below the ring or the partition line above a node."""
        if not self._neighbours(row, above=True):
            return inf
        is_below_line = self.picture.rows.index(row) in self.picture.cuts
        radius = self._neighbour_radius()
        room = (self.row_height + GAP) / 2 - 6 if is_below_line else self.row_height - radius - 14
        return (room - radius - 10) * 62 / 42  # `_CROWN` is 42 high, and suits a node with the radius 62.

    def _crown(self, row: Row, x: float, y: float, size: float) -> Path:
        """Draw a crown with its base at (x, y). `size` is the radius of a node that it suits."""
        colour = self.theme.muted if row.role == "old" else self.theme.crown
        points = tuple((y if place % 2 else x) + it * size / 62 for place, it in enumerate(_CROWN))
        return Path(f"{row.name} crown", 1, points, colour, 4, fill=colour)

    def _badge(self, row: Row, x: float, y: float, radius: float) -> list[Shape]:
        """Draw a node's status: a cross after a crash, a square after a stop, or a pause sign."""
        theme, key = self.theme, f"{row.name} badge"  # not translated
        if row.status == "up" or row.never_ran:
            return []
        k = radius * 0.42
        if row.is_stopped:
            return [Box(f"{key} square", 1, x - 2 * k, y - 2 * k, 4 * k, 4 * k, k / 2, theme.muted, theme.ground, 4)]
        crashed = row.status == "crashed"
        ground = Circle(key, 1, x, y, radius, theme.bad if crashed else theme.ink, theme.ground, 4)
        cross = ((-k, -k, k, k), (-k, k, k, -k))
        bars = ((-k * 0.7, -k, -k * 0.7, k), (k * 0.7, -k, k * 0.7, k))
        lines = enumerate(cross if crashed else bars)
        sign = [Path(f"{key} {place}", 1, line, theme.ground, radius * 0.28) for place, line in lines]
        return [ground, *moved(sign, x, y)]

    def _pill(self, row: Row, x: float, y: float) -> list[Shape]:
        """Draw a node in a row that is too low for a circle.

        The node gets round ends, so it doesn't look like an entry.
        """
        theme, key, (width, height) = self.theme, row.name, PILL
        crashed = row.status == "crashed"
        left, top = x - width / 2, y - height / 2
        colour, ink = term_colour(row.term or 0), theme.muted if crashed else text_on_term(row.term or 0)
        rims = {"leader": theme.ring, "candidate": theme.ink, "old": theme.muted}
        found: list[Shape] = []
        if row.shown_role in rims:
            style = DASHED if row.is_pre_candidate else SOLID
            rim = rims[row.shown_role]
            found.append(Box(f"{key} ring", 1, left - 9, top - 9, width + 18, height + 18, 38, "", rim, 6, style))
        fill, line = (theme.ground, theme.muted) if crashed else (colour, term_line(row.term or 0, theme))
        style = DASHED if row.is_learner and not crashed else SOLID
        if style == DASHED:
            fill, ink = theme.ground, theme.ink
        found.append(Box(f"{key} disc", 1, left, top, width, height, 29, fill, line, 3, style))
        if fill == colour:
            found.append(Box(f"{key} dot", 0.28, left + 60, top + 5, 48, 48, 24, "#000000"))
        found.append(_label(f"{key} name", left + 35, y + 13, short_name(row.name), 36, ink))
        number = theme.muted if crashed else ink if row.is_learner else "#FFFFFF"
        found.append(_label(f"{key} term", left + 84, y + 12, _number(row.term), 34, number))
        if row.role in ("leader", "old"):
            # If a leader or candidate is directly above one crown, we draw all crowns at the side.
            ys = [(self.y[it.name], it.role) for it in self.picture.rows if it.role != "follower"]
            is_tight = any(b - a < 110 and role in ("leader", "old") for (a, _), (b, role) in pairwise(ys))
            found.append(self._crown(row, *((x + width / 2 + 48, y - 8) if is_tight else (x, top - 12)), 36))
        return found + self._badge(row, left + width, top, 16)

    # -- bars -----------------------------------------------------------------------------------------------------

    def _bars(self) -> list[Shape]:
        """Draw all majority bars.

        They are thinner if two bars are close, or if the picture has a client and a partition or a second bar.
        """
        bars, found = self.picture.bars, list[Shape]()
        if self.places.bars_on_top and len(bars) > 2:
            step = min(100.0, 320 / len(bars))
            for place, bar in enumerate(sorted(bars, key=lambda it: self.y.get(it.node, 0))):
                y, title = 80 + (place + 0.5) * step, "" if place else bar.title
                found += self._bar(bar, place, y, step * 0.76, title, beside=250)
            return found
        if self.places.bars_on_top:
            for place, bar in enumerate(bars):
                label = bar.label
                if self.has_rivals and label:  # A bar is far from its node, so name it.
                    label = tr("{node}: {quotation}", node=bar.node, quotation=label)
                title = "" if place and bar.title == bars[0].title else bar.title  # It would touch the upper label.
                found += self._bar(replace(bar, label=label), place, 130 + 200 * place, 84, title)
            return found
        if not self.places.bar_width:
            return found
        middles = [self._bar_y(bar) for bar in bars]
        if len({bar.node for bar in bars}) == 1:
            middles.sort()  # The bar of the old voters goes above the bar of the new voters.
            if len(bars) == 2 and self.picture.cuts and not self.picture.client:
                # Both bars can be at one row, but each needs room for its label.
                top = min(middles[0], self.places.bottom - 230)
                middles = [top, max(middles[1], top + 170)]
        order = sorted(range(len(bars)), key=lambda place: middles[place])
        for one, other in pairwise(order):
            middles[other] = max(middles[other], middles[one] + 118)
        apart = min((abs(a - b) for a in middles for b in middles if a != b), default=400)
        is_tight = bool(self.picture.client and (self.picture.cuts or len(bars) > 1))
        height = 84.0 if apart >= 210 and not is_tight else 56.0
        for rank, place in enumerate(order):
            bar = bars[place]
            above = middles[order[rank - 1]] if rank else -2000
            title = bar.title if middles[place] - above >= 250 and not is_tight else ""
            found += self._bar(bar, place, middles[place], height, title)
        return found

    def _bar_y(self, bar: Bar) -> float:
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
            side = {name: sum(cut <= place for cut in self.picture.cuts) for place, name in enumerate(self.y)}
            rows = [self.y[name] for name in bar.voters if name in side and side[name] == side.get(bar.node, 0)]
            if rows:
                return sum(rows) / len(rows)
        return y

    def _bar(self, bar: Bar, number: int, y: float, height: float, title: str, beside: int = 0) -> list[Shape]:
        """Draw a majority bar: one slot for each voter, and a vertical line that marks the majority.

        The label is below the bar. If `beside` isn't 0, the label goes into a space of this width at the right.
        """
        theme, count = self.theme, len(bar.voters)
        places = replace(self.places, bar_width=self.places.bar_width - beside)
        need, gap, line_gap = count // 2 + 1, 6, 22.4
        title = tr("majority") if bar.is_open and title else title
        label = share_of(len(bar.counted), count, "nodes") if bar.is_open and bar.blocked else bar.label
        width = (places.bar_width - line_gap - (count - 2) * gap) / count if count > 1 else 120.0
        key, top, found = f"bar {bar.node} {number}", y - height / 2, list[Shape]()  # not translated
        later = next((it for it in self.later.bars if it.node == bar.node and it.voters == bar.voters), None)
        coming = later.counted[len(bar.counted) :] if later is not None else ()
        for place in range(count):
            x = places.margin + place * (width + gap) + (line_gap - gap if place >= need else 0)
            on_way = len(bar.counted) <= place < len(bar.counted) + bar.coming
            rim = term_line(bar.term, theme) if on_way else theme.slot
            slot = _inside(x, top, width, height, 1.5)
            # All slots come first, or they would hide a vote that slides past them.
            found.insert(place, Box(f"{key} slot {place}", 1, *slot, 11, theme.lane, rim, 4 if on_way else 3))
            if place < len(bar.counted):
                name = bar.counted[place]
                found += self._voice(f"{key} {name}", x, top, width, height, bar, name)
                if name == bar.twice:
                    found.append(Box(f"{key} gap", 1, *_inside(x, top, width, height, 4), 9, "", theme.lane, 7))
                    found.append(Box(f"{key} ring", 1, *_inside(x, top, width, height, -1), 13, "", theme.bad, 7))
            elif place < len(bar.counted) + len(coming):
                # A vote that arrives later starts as an invisible shape beside the node.
                # From there, it slides into its slot.
                name = coming[place - len(bar.counted)]
                start = self._voice(f"{key} {name}", x, top, width, height, bar, name)
                found += [faded(shape, 0) for shape in moved(start, places.forward_x - 110 - x - width / 2, 0)]
        line_x = places.margin + need * width + (need - 1) * gap + line_gap / 2
        full = len(bar.counted) >= need and not (bar.blocked or bar.is_open or bar.twice)
        blocked = bool(bar.blocked) and not bar.is_open
        colour = theme.gold if full else theme.bad if blocked else theme.ink
        over = height * 0.2
        found.append(Path(f"{key} line", 1, (line_x, top - over, line_x, top + height + over / 2), colour, 7))
        if title:
            bold = full or blocked
            half = width_of(title, 36, bold=bold) / 2
            x = min(max(places.margin + half, line_x), places.margin + places.bar_width - half)
            ink = colour if bold else theme.muted
            found.append(Text(f"{key} title", 1, x, top - over - 14, title, 36, ink, "middle", bold=bold))
        if label and beside:
            size, x = size_to_fit(label, _SMALLEST, beside - 16, bold=True), places.margin + places.bar_width + 16
            found.append(Text(f"{key} label", 1, x, y + size * 0.35, label, size, theme.ink, bold=True))
        elif label:
            size = size_to_fit(label, 40 if height > 60 else _SMALLEST, places.bar_width, bold=True)
            baseline = top + height + over + size * 0.9
            x = places.margin
            if places.bars_on_top and self.has_rivals:
                x += places.bar_width - width_of(label, size, bold=True)  # At the left, it would be on a rival's crown.
            found.append(Text(f"{key} label", 1, x, baseline, label, size, theme.ink, bold=True))
        return found

    def _voice(self, key: str, x: float, y: float, width: float, height: float, bar: Bar, name: str) -> list[Shape]:
        if not bar.blocked or bar.is_open:
            return _ballot(key, self.theme, x, y, width, height, bar.term, name)
        theme = self.theme
        fill = mix(theme.ground, term_colour(bar.term), 0.2)
        box = Box(key, 1, *_inside(x, y, width, height, 2), 11, fill, term_line(bar.term, theme), 4, DASHED)
        size = size_to_fit(name, 36, width - 8, bold=True)
        return [box, _label(f"{key} text", x + width / 2, y + height / 2 + size * 0.36, name, size, theme.ink)]

    # -- client and paths of messages -----------------------------------------------------------------------------

    def _client(self, client: Client) -> list[Shape]:
        """Draw the client as a person, with a dotted line to its node."""
        theme, places = self.theme, self.places
        row = self.rows[client.node]
        x, y = self.x(row), self.y[client.node]
        name, has_line = client.name, not client.has_left
        with_node = tr("{client} at {node}", client=name, node=row.name)
        is_in_row = places.bars_on_top and row.role == "follower"
        if is_in_row:
            name, way, has_line = with_node, (x, y, x, y), False
        elif places.bars_on_top:
            way = (x, places.top - 100, x, y - self.size(row) - 60)
            above = self.picture.rows[: self.picture.rows.index(row)]
            if self.picture.sides()[row.name] or any(self.x(it) == x for it in above):
                # The line would cross a partition or another node, so words must say where the client is.
                name, has_line = with_node, False
            y = places.top - 150
        else:
            label = width_of(row.group, 32) + 8 if row.group and row.role == "follower" else 0
            way = (max(430, 190 + width_of(client.words, _SMALLEST)), y, x - self.size(row) - 26 - label, y)
        body = (79, y + 31, 82, y + 14, 92, y + 4, 112, y, 132, y + 4, 142, y + 14, 145, y + 31, 79, y + 31)
        key = f"client {client.name}"  # not translated
        colour = theme.bad if client.name in self.picture.marked.clients else theme.muted
        line = [Path(f"{key} way", 1, way, theme.muted, 4, DOTTED)] if has_line else []
        shapes: list[Shape] = [
            *line,
            Circle(f"{key} head", 1, 112, y - 24, 16.5, "", theme.ink, 5),
            Path(f"{key} body", 1, body, theme.ink, 5),
            Text(f"{key} name", 1, 166, y - 10, name, 38, theme.ink, bold=True),
            Text(f"{key} words", 1, 166, y + 34, client.words, _SMALLEST, colour),
        ]
        if not is_in_row:
            return shapes
        # On a phone, the client must fit into the small room at the left of its follower.
        width = 96 + max(width_of(client.words, _SMALLEST), width_of(name, 38, bold=True))
        scale = min(1, (x - self.size(row) - 24) / width)
        return moved(shapes, 8 - 76 * scale, y - y * scale, scale)

    def way(self, source: str, target: str, *, back: bool) -> tuple[float, ...]:
        """Return the path of a message as the four points of a Bézier curve.

        Between two nodes, the curve begins and ends horizontally, so it crosses no other node. It bends near the
        sender, so a request and its answer take different paths.
        """
        one, other = self.rows[source], self.rows[target]
        if source == target:
            y, end = self.y[source], self.x(one) - self.size(one) - 90
            if self.places.bars_on_top and one.role == "follower":
                return (end, y, end, y, 80, y, 80, y) if back else (80, y, 80, y, end, y, end, y)
            if self.places.bars_on_top:
                x, top, low = self.x(one), self.places.top - 100, y - self.size(one) - 70
                return (x, low, x, low, x, top, x, top) if back else (x, top, x, top, x, low, x, low)
            y -= 36  # The message passes above the client's words.
            return (end, y, end, y, 380, y, 380, y) if back else (380, y, 380, y, end, y, end, y)
        x1, out1 = self._door(one)
        x2, out2 = self._door(other)
        y1, y2, room = self.y[source], self.y[target], abs(x2 - x1) or 360
        early, late = 0.28, 0.95
        if out1 != out2 and any(bar.has_votes and bar.node == target for bar in self.picture.bars):
            early, late = 0.95, 0.4  # An answer to a candidate bends later, or it would cover the labels of the votes.
        return x1, y1, x1 + out1 * room * early, y1, x2 + out2 * room * late, y2, x2, y2

    def label_x(self, flight: Flight, x: float, y: float, half: float) -> float:
        """Return the x of a request's or an answer's label, so that it covers no node and no arrow's head.

        The message is at (x, y), and `half` is half the width of its label.
        """
        front, follower = sorted((self.rows[flight.source], self.rows[flight.target]), key=self.x)
        gap, head, fade = 14, 30, 40  # An arrow's head is `head` long. The label leaves the node's side within `fade`.
        is_request = front.name == flight.source
        right = self.x(follower) - self._reach(follower) - gap
        if is_request:  # The answer's arrow is at the right of this one.
            right = min(right - head, x + gap + head)
        free = max(self.places.margin + half, min(x, right - half))
        beside = max(free, self.x(front) + self._reach(front) + half + (20 if is_request else gap + head))
        away = min(1, max(0, abs(y - self.y[front.name]) - self._reach(front) - fade) / fade)
        return beside + (free - beside) * away

    def _door(self, row: Row) -> tuple[float, int]:
        """Return the x at which messages leave and reach a node, and the side: -1 for left, 1 for right."""
        if row.role == "follower":
            return self.places.line_x - self._reach(row) - 8 - self.places.fan, -1
        return self.places.forward_x + self._reach(row) + 14 + self.places.fan, 1


def _label(key: str, x: float, y: float, text: str, size: float, colour: str) -> Text:
    """Return a bold text whose middle is at x."""
    return Text(key, 1, x, y, text, size, colour, "middle", bold=True)


def _bend(left: float, left_y: float, right: float, right_y: float) -> tuple[float, ...]:
    """Return a Bézier curve that leads from one row to another row."""
    return (left, left_y, left + (right - left) * 0.7, left_y, left + (right - left) * 0.3, right_y, right, right_y)


def _points(way: tuple[float, ...]) -> tuple[float, ...]:
    """Return the points of a line that follows a Bézier curve."""
    return tuple(it for step in range(25) for it in _point(way, step / 24))


def _arrow_shapes(key: str, way: tuple[float, ...], tip: tuple[float, float], back: float, colour: str) -> list[Shape]:
    """Draw a Bézier curve and an arrow's head. The base of the head is `back` units to the right of its `tip`."""
    x, y = tip
    return [
        Path(key, 1, _points(way), colour, 5),
        Path(f"{key} head", 1, (x, y, x + back, y - 12, x + back, y + 12, x, y), colour, 3, fill=colour),
    ]


def _tag_width(text: str) -> float:
    return max(84, width_of(text, 36, bold=True) + 26)


def _tag(key: str, theme: Theme, x: float, y: float, height: float, text: str, colour: str) -> list[Shape]:
    """Draw a vote request or an answer as a box with a word. Its middle is at (x, y)."""
    width = _tag_width(text)
    box = Box(key, 1, x - width / 2, y - height / 2, width, height, 11, theme.ground, colour, 4)
    return [box, _label(f"{key} text", x, y + 12, text, 36, theme.ink)]


def _tall_tag(key: str, theme: Theme, x: float, y: float, text: str, colour: str) -> list[Shape]:
    """Draw an answer in two lines. Its middle is at (x, y)."""
    lines = two_lines(text)
    width = max(map(_tag_width, lines))
    box = Box(key, 1, x - width / 2, y - 46, width, 92, 11, theme.ground, colour, 4)
    return [box, *(_label(f"{key} text {at}", x, y - 7 + 38 * at, it, 36, theme.ink) for at, it in enumerate(lines))]


def _inside(x: float, y: float, width: float, height: float, edge: float) -> tuple[float, float, float, float]:
    return x + edge, y + edge, width - 2 * edge, height - 2 * edge


def _number(term: int | None) -> str:
    return "?" if term is None else str(term)


def _ballot(
    key: str, theme: Theme, x: float, y: float, width: float, height: float, term: int, name: str
) -> list[Shape]:
    """Draw a vote or a confirmation as a box with the voter's name. Messages and majority bars use this box."""
    name = short_name(name)
    size = size_to_fit(name, min(38, height * 0.66), width - 8, bold=True)
    return [
        Box(key, 1, x, y, width, height, 10, term_colour(term), term_line(term, theme), 2),
        _label(f"{key} text", x + width / 2, y + height / 2 + size * 0.36, name, size, text_on_term(term)),
    ]


def _pressed(key: str, x: float, y: float, height: float) -> list[Shape]:
    """Draw three thin lines, which mark a box as a snapshot."""
    xs = (x + 12 + place * 9 for place in range(3))
    top, bottom = y + 10, y + height - 10
    return [Path(f"{key} line {place}", 0.32, (at, top, at, bottom), "#000000", 4) for place, at in enumerate(xs)]


def _point(way: tuple[float, ...], part: float) -> tuple[float, float]:
    """Return the point on a Bézier curve for `part`, which goes from 0 (start) to 1 (end)."""
    rest = 1 - part
    weights = (rest**3, 3 * rest * rest * part, 3 * rest * part * part, part**3)
    return (
        sum(weight * way[2 * place] for place, weight in enumerate(weights)),
        sum(weight * way[2 * place + 1] for place, weight in enumerate(weights)),
    )


def fits_one_line(sentence: str, reason: str) -> bool:
    """Return whether a caption's sentence and its reason each fit into one line that a hall can read."""
    return width_of(sentence, _LEAST_SENTENCE, bold=True) <= WIDTH - 144 and width_of(reason, 38) <= WIDTH - 144


def options_top(question: Question) -> float:
    """Return the y of the first option, for the layout that has the options below the picture."""
    return 1000.0 - (len(question.options) + 1) // 2 * _LINE
