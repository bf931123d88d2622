"""Draw one frame of a scene: the picture, the caption, the question and the flying messages."""

from __future__ import annotations

from math import copysign, inf
from typing import TYPE_CHECKING, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.language import tr
from raftlab.scene.colours import mix, term_colour, term_line, text_on_term
from raftlab.scene.drawing.layout import SMALLEST
from raftlab.scene.drawing.painting import DIM, Painting
from raftlab.scene.drawing.parts import (
    arrow_shapes,
    draw_ballot,
    draw_label,
    draw_pressed,
    draw_tag,
    draw_tall_tag,
    point_on,
    tag_width,
)
from raftlab.scene.measure import size_to_fit, two_lines, width_of, wrapped
from raftlab.scene.picture import COLUMNS, NO, YES
from raftlab.scene.places import WIDTH, Places, wide
from raftlab.scene.scene import STAYS_AT, Flying
from raftlab.scene.shapes import Box, Circle, Path, Shape, Text, between, faded, moved
from raftlab.scene.story.beat import LETTERS
from raftlab.scene.tickets import draw_tickets

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.scene.acts.director import Flight
    from raftlab.scene.colours import Theme
    from raftlab.scene.picture import Picture
    from raftlab.scene.scene import Scene
    from raftlab.scene.story import Question

OPTION: Final = 660
"""The options of a question have this width, so a flying entry doesn't touch them."""
_WIDE_OPTION: Final = 880
"""Long options have this width. They appear in pairs below the picture."""
_LINE: Final = 108
"""A pair of long options needs this height, including the gap below it."""
_STEP: Final = 124
_LEAST_STEP: Final = 84
"""An option at the left of the picture has a height between these two values, including the gap below it."""
_LANE: Final = 24
"""A request and its answer begin and end this far above or below the middle of a node."""
_LEAST_SENTENCE: Final = 46
"""If a sentence would get a smaller font, it takes two lines, unless a reason needs the second line."""
_HAS_IT: Final = tr("I have it")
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
        for flight, opacity in scene.fading:  # If the receiver moves, the message must not jump after it.
            flying += (faded(it, opacity) for it in self._flight(Flying(flight, 1), scene.before))
        for flight in scene.arrived:
            flying += (it for it in self._flight(Flying(replace(flight, stays=True), 1), picture) if " way" in it.key)
            if flight.kind == "vote" and (way := self.way(flight, picture)) and way[0] - way[6] > 200:
                key = f"{flight.name} answer"  # not translated
                x = way[0] - tag_width(_HAS_IT) / 2 + self.painting(picture).places.fan - 4
                flying += draw_tag(key, self.theme, x, way[1], 56, _HAS_IT, self.way_colour(flight))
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
            first = wrapped(scene.reason, 34, room)[0]  # People at the back of a hall need this size.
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
        longest = max(width_of(option, SMALLEST, bold=True) for option in question.options)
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
            painting, width, texts = self.painting(scene.after), OPTION, [[it] for it in question.options]
            top, room = painting.free_place(_LEAST_STEP * count)
            beside = painting.free_place(0, beside_nodes=True)
            if top + _LEAST_STEP * count > painting.places.bottom and beside[1] >= _STEP * count:
                # Heads hide the bottom of a screen. Narrow options fit higher up, at the left of a leader.
                (top, room), width, texts = beside, painting.places.bar_width, list(map(two_lines, question.options))
            step = min(_STEP, room / count)
            height, most = step - 20, min(42.0, (step - 20) * 0.6) if width == OPTION else SMALLEST
            top += min(32.0, (room - count * step) / 2)  # Spare room keeps the options away from a bar or a line.
            corners = [(72, top + place * (height + 18)) for place in range(count)]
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

    def _flight(self, flying: Flying, picture: Picture) -> list[Shape]:
        """Draw a flying message and the trail behind it. A message that stays in the picture gets a whole arrow."""
        flight = flying.flight
        way = self.way(flight, picture)
        if way is None:
            return []
        start_x, start_y, _, _, bend_x, _, end_x, end_y = way  # The way arrives from the direction of `bend_x`.
        key, colour = f"{flight.name} way", self.way_colour(flight)  # not translated
        points = tuple(value for step in range(25) for value in point_on(way, flying.progress * step / 24))
        trail: list[Shape] = [Path(key, 0.85 if flight.back else 0.5, points, colour, 6)]
        if flight.stays and not flight.is_slow and flight.source != flight.target:
            x, y, back = end_x, end_y, 20 if bend_x > end_x else -20
            x -= copysign(self.painting(picture).places.fan - 10, back)
            trail = arrow_shapes(key, (*way[:6], x + back, y), (x, y), back, colour)
        # A follower's request stops near the middle, where its label is far from the answer's label.
        # But if a node's row is in the middle, the label would seem to belong to this node.
        places = [place for place, row in enumerate(picture.rows) if row.name in (flight.source, flight.target)]
        is_request = flight.is_paired and not flight.after_ms
        is_short = is_request and start_x >= end_x and places[-1] - places[0] == 1
        if flight.is_slow and start_x < end_x:  # Without an arrow's head, the message could be an answer.
            flight = replace(flight, text=f"{flight.text} →")
        label, (x, y) = self.flyer(flight), point_on(way, flying.progress * (0.6 if is_short else 1))
        if bend_x < end_x and isinstance(box := label[0], Box):  # The node and an arrow's head must stay visible.
            x = min(x, end_x + self.painting(picture).places.fan - (40 if flight.stays else 12) - box.width / 2)
        if flight.is_paired and start_x != end_x and isinstance(box := label[0], Box):
            painting, right = self.painting(picture), inf
            if is_request and start_x > end_x and not is_short:
                # The label goes past its arrow, or it would cover the start of the answer's arrow.
                is_tight = painting.places.line_x - painting.places.forward_x < 400 and not painting.has_pills
                end = end_y + copysign(86 if is_tight else _LANE, end_y - start_y)
                y += (end - point_on(way, STAYS_AT)[1]) * flying.progress / STAYS_AT
                right = start_x - 14 - box.width / 2
            x = min(right, painting.label_x(flight, x, y, box.width / 2))
        return [*trail, *moved(label, x, y)]

    def way(self, flight: Flight, picture: Picture) -> tuple[float, ...] | None:
        """Return a message's path as the four points of a Bézier curve, or None if its nodes aren't both visible.

        The tuple has the x and the y of each point: the start (0, 1), two points for the bend, and the end (6, 7).
        """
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
        return tuple(it + shift * (place % 2) for place, it in enumerate(way))  # Only each y moves.

    def way_colour(self, flight: Flight) -> str:
        """Return the colour of the trail behind a message."""
        is_grey = flight.kind in ("no", "value")
        return self.theme.muted if is_grey else term_line(flight.term, self.theme)

    def flyer(self, flight: Flight) -> list[Shape]:
        """Return the shapes of a message, centred on the point (0, 0)."""
        key, kind, text, term = flight.name, flight.kind, flight.text, flight.term
        theme, colour = self.theme, self.way_colour(flight)
        if kind == "vote":
            return draw_ballot(key, theme, -42, -40, 84, 80, term, text)
        if kind == "ask" and tag_width(text) > 300:  # One line wouldn't fit between the leader and its followers.
            return draw_tall_tag(key, theme, 0, 0, text, colour)
        if flight.is_paired and text in (YES, NO):  # This label stops near the receiver, so it must name its sender.
            text = f"{flight.source}: {text}"
        if kind in ("ask", "no", "term"):
            return draw_tag(key, theme, 0, 0, 76, text, colour)
        width = max(124, width_of(text, 34, mono=True) + 32)
        if kind == "snapshot":
            block = Box(key, 1, -width / 2, -38, width, 76, 12, term_colour(term))
            name = draw_label(f"{key} text", 10, 12, text, 34, text_on_term(term))
            return [block, *draw_pressed(key, -width / 2, -38, 76), name]
        # A message is never dashed or filled, because these looks say whether an entry is committed.
        box = Box(key, 1, -width / 2, -38, width, 76, 11, theme.ground, colour, 4)
        mono = kind in ("entry", "value")
        return [box, Text(f"{key} text", 1, 0, 12, text, 34, theme.ink, "middle", bold=not mono, mono=mono)]


def fits_one_line(sentence: str, reason: str) -> bool:
    """Return whether a caption's sentence and its reason each fit into one line that a hall can read."""
    return width_of(sentence, _LEAST_SENTENCE, bold=True) <= WIDTH - 144 and width_of(reason, 38) <= WIDTH - 144


def options_top(question: Question) -> float:
    """Return the y of the first option, for the layout that has the options below the picture."""
    return 1000.0 - (len(question.options) + 1) // 2 * _LINE
