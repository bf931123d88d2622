"""Put one frame of a scene together: the picture, the caption, the question and the flying messages."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.scene.drawing.caption import draw_caption, draw_progress
from raftlab.scene.drawing.messages import draw_arrived, draw_flying, is_trail, without_covered_copies
from raftlab.scene.drawing.options import draw_options_at_left, draw_options_below, has_room_at_left, options_top
from raftlab.scene.drawing.painting import Painting
from raftlab.scene.lecture.tickets import draw_tickets
from raftlab.scene.movement import ease
from raftlab.scene.places import Places, wide
from raftlab.scene.scene import Flying
from raftlab.scene.shapes import Box, Shape, Text, between, faded

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.scene.colours import Theme
    from raftlab.scene.picture import Picture
    from raftlab.scene.scene import Scene

_KEPT_PICTURES: Final = 8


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
        self._options_top = 0.0  # The options below the picture begin at this y. Without such options, it is 0.
        self._kept: list[tuple[Picture, Picture, bool, list[Shape]]] = []

    def frame(self, scene: Scene) -> Frame:
        """Return the shapes of a scene. Its question also decides the layout that `painting` uses from now on."""
        question, theme = scene.question, self.theme
        top = 0.0
        if question is not None:
            whole = Painting(theme, scene.after, scene.after, self._places(len(scene.after.columns)))
            top = 0.0 if has_room_at_left(whole, question) and not question.is_below else options_top(question)
        if top != self._options_top:
            self._options_top, self._kept = top, []
        words = draw_caption(scene, theme) + draw_progress(scene, theme)
        if question and top:  # These options take the place of the tickets.
            words += draw_options_below(scene, question, theme)
        else:
            words += draw_options_at_left(scene, question, self.painting(scene.after)) if question else ()
            words += draw_tickets(scene.nearer, theme)
        nodes = self.nodes(scene)
        return Frame(nodes.still, words + nodes.moving)

    def nodes(self, scene: Scene) -> Frame:
        """Return the shapes of the cluster and its messages, without the sentence, the question and the clock."""
        places = self._places(len(scene.after.columns))
        painting = partial(self.painting, has_slow_message=scene.has_slow_message)
        after = self._picture(scene.after, scene)
        if scene.change >= 1:
            still = after
        else:
            before = self._picture(scene.before, scene)
            still = before if scene.change <= 0 else between(before, after, scene.change)
        moving = without_covered_copies([(it.flight, *self._flying(it, scene)) for it in scene.flying])
        if moving and all(it.flight.kind == "entry" for it in scene.flying):
            remarks = (it for it in still if isinstance(it, Text) and it.key.endswith("remark"))
            if any(it.x < places.follower_x for it in remarks) or (places.is_narrow and scene.after.frames):
                moving = [it for it in moving if not is_trail(it)]  # A trail would cross these words.
        for flight, opacity in scene.fading:  # If the receiver moves, the message must not jump after it.
            shapes = draw_flying(painting(scene.before), Flying(flight, 1))[1]
            if flight.replaces and opacity == 1:  # This entry waits for a while, so it glides with its receiver.
                shapes = between(shapes, draw_flying(painting(scene.after), Flying(flight, 1))[1], scene.change)
            moving += (faded(it, opacity) for it in shapes)
        for flight in scene.arrived:
            moving += draw_arrived(painting(scene.nearer), flight)
        moving.sort(key=is_trail, reverse=True)  # Trails go first, so that they cross no label.
        return Frame(still, moving)

    def _flying(self, flying: Flying, scene: Scene) -> tuple[Box | None, list[Shape]]:
        """Return a message's box and its shapes. If it stays, its arrow follows a node that moves to another column."""
        # An answer starts where its request lies. So the request is hidden until the answer has left this place.
        answers = (it for it in scene.flying if it.flight.is_paired and it.flight.after_ms > flying.flight.after_ms)
        opacity = min((ease(4 * (it.progress - 0.5)) for it in answers if flying.flight.is_paired), default=1)
        painting = partial(self.painting, has_slow_message=scene.has_slow_message)
        box, shapes = draw_flying(painting(scene.nearer), flying)
        if flying.flight.stays and 0 < scene.change < 1:
            before, after = (draw_flying(painting(it), flying)[1] for it in (scene.before, scene.after))
            shapes = between(before, after, scene.change)
            old, new = scene.before.row(flying.flight.target), scene.after.row(flying.flight.target)
            if old and new and old.role != new.role == "follower":
                # The receiver steps back through the message. So the message is visible only at the start and the end.
                opacity *= max(0.0, 1 - 8 * min(scene.change, 1 - scene.change))
        return box, [it if is_trail(it) else faded(it, opacity) for it in shapes]

    def painting(self, picture: Picture, later: Picture | None = None, *, has_slow_message: bool = False) -> Painting:
        """Return the `Painting` that lays out and draws a picture. `later` is the picture that comes next."""
        places = self._places(len(picture.columns))
        if self._options_top:  # The options are below the picture, so they need no room at the left.
            places, picture = replace(places, bottom=self._options_top - 90), replace(picture, is_asked=False)
        if places.is_narrow and (has_slow_message or picture.frames):  # They need the room of the nodes' labels.
            picture = picture.with_each_row(lambda it: replace(it, group=""))
        return Painting(self.theme, picture, later or picture, places)

    def row_of(self, picture: Picture, name: str) -> tuple[float, float]:
        """Return the height of a node's row, and the y of its middle."""
        painting = self.painting(picture)
        return painting.row_height, painting.y[name]

    def _picture(self, picture: Picture, scene: Scene) -> list[Shape]:
        """Return a picture's shapes. Add invisible shapes for the crowns and votes that will appear in the scene."""
        for one, later, has_slow_message, shapes in self._kept:
            if one is picture and later is scene.after and has_slow_message == scene.has_slow_message:
                return shapes
        shapes = self.painting(picture, scene.after, has_slow_message=scene.has_slow_message).shapes()
        self._kept = [(picture, scene.after, scene.has_slow_message, shapes), *self._kept][:_KEPT_PICTURES]
        return shapes
