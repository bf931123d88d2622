"""Paint the shapes of a frame on a pygame surface.

To get smooth edges, we draw areas and texts four times as large, scale them down, and cache them. We also cache the
part of the frame that doesn't move. So most frames need only one large copy and a few small ones.
"""

from __future__ import annotations

import re
from bisect import bisect_right
from functools import partial
from itertools import accumulate, pairwise
from math import ceil, dist, tau
from typing import TYPE_CHECKING, Any, Final

import pygame

from raftlab.content import data_path
from raftlab.core.errors import RaftlabError
from raftlab.core.screen_text import screen_text
from raftlab.core.widths import CHINESE
from raftlab.language import tr
from raftlab.scene.colours import mix, rgb
from raftlab.scene.measure import CODE_SIZE
from raftlab.scene.places import HEIGHT, WIDTH
from raftlab.scene.shapes import DASHED, DOTTED, SOLID, Box, Circle, Path, Text

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from raftlab.scene.drawing.frames import Frame
    from raftlab.scene.shapes import Shape

FINE: Final = 4
"""A shape is drawn this many times larger and then scaled down, so that its edges are smooth."""
_MOST_PIECES: Final = 3_000
"""The cache keeps the images of this many shapes and words."""
_CHINESE: Final = re.compile(f"({CHINESE}+)")


def check_pygame() -> None:
    """Check that pygame is pygame-ce. Installing another package can silently replace it with classic pygame.

    Raises:
        RaftlabError: Classic pygame is installed.
    """
    if not getattr(pygame, "IS_CE", False):
        raise RaftlabError(
            tr(
                "another package has replaced pygame-ce with classic pygame. To repair this, run: pip "
                "uninstall -y pygame pygame-ce && pip install pygame-ce"
            )
        )


class Painter:
    """Paints frames of one size."""

    def __init__(self, size: tuple[int, int], ground: str) -> None:
        check_pygame()
        pygame.font.init()
        self.size = size
        self.ground = ground
        self.scale = min(size[0] / WIDTH, size[1] / HEIGHT)
        self.left = (size[0] - WIDTH * self.scale) / 2
        self.top = (size[1] - HEIGHT * self.scale) / 2
        self._pieces: dict[tuple[Any, ...], pygame.Surface] = {}
        self._fonts: dict[tuple[str, int], pygame.font.Font] = {}
        self._in_background: list[Shape] | None = None  # `_background` has the image of these shapes.
        self._last_still: list[Shape] | None = None
        self._background = pygame.Surface(size)

    def paint(self, frame: Frame, surface: pygame.Surface) -> None:
        """Fill the surface with the background colour, and paint a frame on it."""
        if frame.still is self._last_still and frame.still is not self._in_background:
            # These shapes are the same as in the last frame, so we cache their image.
            self._background.fill(rgb(self.ground))
            self._shapes(frame.still, self._background)
            self._in_background = frame.still
        if frame.still is self._in_background:
            surface.blit(self._background, (0, 0))
        else:
            surface.fill(rgb(self.ground))
            self._shapes(frame.still, surface)
        self._last_still = frame.still
        self._shapes(frame.moving, surface)

    def _shapes(self, shapes: Sequence[Shape], surface: pygame.Surface) -> None:
        for shape in shapes:
            if shape.opacity > 0.01:
                _PAINT[type(shape)](self, shape, surface)

    def _put(self, surface: pygame.Surface, piece: pygame.Surface, x: float, y: float, opacity: float) -> None:
        """Copy `piece` onto the surface, with its top left corner at (x, y) in picture units."""
        piece.set_alpha(round(255 * opacity))
        surface.blit(piece, (round(self.left + x * self.scale), round(self.top + y * self.scale)))

    def _cached(self, key: tuple[Any, ...], draw: Callable[[], pygame.Surface]) -> pygame.Surface:
        found = self._pieces.get(key)
        if found is None:
            found = self._pieces[key] = draw()
            if len(self._pieces) > _MOST_PIECES:
                del self._pieces[next(iter(self._pieces))]  # This is the oldest image.
        return found

    # -- boxes and circles ----------------------------------------------------------------------------------------

    def _box(self, box: Box, surface: pygame.Surface) -> None:
        width, height = max(1, round(box.width * self.scale)), max(1, round(box.height * self.scale))
        radius, line = round(box.radius * self.scale * FINE), round(box.line_width * self.scale * FINE)
        key = ("box", width, height, radius, line, box.fill, box.line, box.style)

        def draw() -> pygame.Surface:
            big = _clear((width * FINE, height * FINE), box.fill or box.line)
            area = big.get_rect()
            if box.fill:
                pygame.draw.rect(big, rgb(box.fill), area, border_radius=radius)
            if box.line and line:
                if box.style == SOLID:
                    pygame.draw.rect(big, rgb(box.line), area, line, border_radius=radius)
                else:
                    frame = _clear(big.get_size(), box.line)
                    pygame.draw.rect(frame, rgb(box.line), area, line, border_radius=radius)
                    _cut_gaps(frame, line, round(11 * self.scale * FINE), round(8 * self.scale * FINE), radius)
                    big.blit(frame, (0, 0))
            return pygame.transform.smoothscale(big, (width, height))

        self._put(surface, self._cached(key, draw), box.x, box.y, box.opacity)

    def _circle(self, circle: Circle, surface: pygame.Surface) -> None:
        reach = circle.radius + circle.line_width / 2
        radius, line = round(circle.radius * self.scale * FINE), round(circle.line_width * self.scale * FINE)
        side = 2 * ceil(reach * self.scale) + 2
        key = ("circle", radius, line, circle.fill, circle.line, circle.style)

        def draw() -> pygame.Surface:
            big = _clear((side * FINE, side * FINE), circle.fill or circle.line)
            middle = side * FINE / 2
            if circle.fill:
                pygame.draw.circle(big, rgb(circle.fill), (middle, middle), radius)
            if circle.line and line:
                self._ring(big, middle, radius, line, circle)
            return pygame.transform.smoothscale(big, (side, side))

        piece = self._cached(key, draw)
        half = side / 2 / self.scale
        self._put(surface, piece, circle.x - half, circle.y - half, circle.opacity)

    def _ring(self, big: pygame.Surface, middle: float, radius: int, line: int, circle: Circle) -> None:
        """Draw the outline of a circle. Half of the line's width is inside the radius, and half is outside."""
        colour = rgb(circle.line)
        if circle.style == SOLID:
            pygame.draw.circle(big, colour, (middle, middle), radius + line / 2, line)
            return
        circumference = tau * radius
        dotted = circle.style == DOTTED
        count = max(4, round(circumference / (line * 2.1 if dotted else 19 * self.scale * FINE)))
        turn = pygame.Vector2(0, -radius)
        for place in range(count):
            spot = turn.rotate(360 * place / count)
            if dotted:
                pygame.draw.circle(big, colour, (middle + spot.x, middle + spot.y), line / 2)
            else:
                points = [turn.rotate(360 * (place + part / 8 * 0.58) / count) for part in range(9)]
                half = line / 2 / radius
                outer = [(middle + p.x * (1 + half), middle + p.y * (1 + half)) for p in points]
                inner = [(middle + p.x * (1 - half), middle + p.y * (1 - half)) for p in points]
                pygame.draw.polygon(big, colour, outer + inner[::-1])

    # -- lines ----------------------------------------------------------------------------------------------------

    def _path(self, path: Path, surface: pygame.Surface) -> None:
        points = [
            (self.left + x * self.scale, self.top + y * self.scale)
            for x, y in zip(path.points[::2], path.points[1::2], strict=True)
        ]
        if path.fill:
            self._area(path, points, surface)
            return
        colour = rgb(mix(self.ground, path.line, round(path.opacity, 2)))
        width = max(1, round(path.line_width * self.scale))
        if path.style == SOLID:
            for one, other in pairwise(points):
                pygame.draw.aaline(surface, colour, one, other, width)
            return
        dash, gap = (26 * self.scale, 18 * self.scale) if path.style == DASHED else (0.0, 14 * self.scale)
        distances = list(accumulate((dist(*it) for it in pairwise(points)), initial=0.0))
        at = 0.0
        while at <= distances[-1]:
            start = _point_at(points, distances, at)
            if path.style == DASHED:
                pygame.draw.line(surface, colour, start, _point_at(points, distances, at + dash), width)
            else:
                pygame.draw.aacircle(surface, colour, start, max(1.0, width / 2))
            at += dash + gap

    def _area(self, path: Path, points: list[tuple[float, float]], surface: pygame.Surface) -> None:
        """Paint a closed area, such as a crown."""
        left, top = min(x for x, _ in points) - 4, min(y for _, y in points) - 4
        shape = tuple((round(x - left, 1), round(y - top, 1)) for x, y in points)
        line = max(1, round(path.line_width * self.scale * FINE))

        def draw() -> pygame.Surface:
            size = (ceil(max(x for x, _ in shape)) + 4, ceil(max(y for _, y in shape)) + 4)
            big = _clear((size[0] * FINE, size[1] * FINE), path.fill)
            corners = [(x * FINE, y * FINE) for x, y in shape]
            pygame.draw.polygon(big, rgb(path.fill), corners)
            for one, other in pairwise(corners):
                pygame.draw.line(big, rgb(path.line), one, other, line)
                pygame.draw.circle(big, rgb(path.line), one, line / 2)
            return pygame.transform.smoothscale(big, size)

        piece = self._cached(("area", shape, path.fill, path.line, line), draw)
        piece.set_alpha(round(255 * path.opacity))
        surface.blit(piece, (round(left), round(top)))

    # -- texts ----------------------------------------------------------------------------------------------------

    def _font(self, name: str, size: float) -> pygame.font.Font:
        pixels = max(FINE * 5, round(size * self.scale * FINE))
        font = self._fonts.get((name, pixels))
        if font is None:
            path = data_path("assets", "fonts", name)
            if not path.exists():
                raise RaftlabError(tr("the font {name} is missing. Install raftlab again", name=path.name))
            font = self._fonts[name, pixels] = pygame.font.Font(str(path), pixels)
        return font

    def _text(self, text: Text, surface: pygame.Surface) -> None:
        size = round(text.size * self.scale * 2) / 2 / self.scale
        pieces = []
        for number, words in enumerate(text.text.split("`")):
            for part in filter(None, _CHINESE.split(words)):
                code = text.mono or number % 2 == 1
                part_size = size if text.mono or not code else size * CODE_SIZE
                font = self._font(_font_file(part, bold=text.bold, mono=code), part_size)
                if _CHINESE.match(part) and font.metrics("\u9fff")[0] in font.metrics(part):
                    # A character with the size of the missing U+9FFF is missing, too. The regular font has more.
                    font = self._font("NotoSansSC-Regular.otf", part_size)
                key = ("text", part, text.bold, code, round(part_size * self.scale * FINE), text.colour)
                pieces.append((self._cached(key, partial(_word, font, part, text.colour)), font))
        width = sum(piece.get_width() for piece, _ in pieces)
        x = self.left + text.x * self.scale - {"start": 0.0, "middle": width / 2, "end": width}[text.align]
        for piece, font in pieces:
            piece.set_alpha(round(255 * text.opacity))
            surface.blit(piece, (round(x), round(self.top + text.y * self.scale - font.get_ascent() / FINE)))
            x += piece.get_width()


def _point_at(points: Sequence[tuple[float, float]], distances: Sequence[float], at: float) -> tuple[float, float]:
    """Return the point after the distance `at` on a line through `points`. `distances` has the distance of each."""
    after = bisect_right(distances, at)
    if after == len(points):
        return points[-1]
    (x1, y1), (x2, y2) = points[after - 1], points[after]
    gone, length = at - distances[after - 1], distances[after] - distances[after - 1]
    return x1 + (x2 - x1) * gone / length, y1 + (y2 - y1) * gone / length


def _font_file(text: str, *, bold: bool, mono: bool) -> str:
    if _CHINESE.match(text):
        return "NotoSansSC-Bold.otf" if bold else "NotoSansSC-Regular.otf"
    return "JetBrainsMono-Regular.ttf" if mono else "Inter-SemiBold.ttf" if bold else "Inter-Regular.ttf"


def _word(font: pygame.font.Font, text: str, colour: str) -> pygame.Surface:
    # No picture has room for a longer text, and a huge surface would crash pygame.
    big = font.render(screen_text(text)[:1000], True, rgb(colour))
    width, height = big.get_size()
    return pygame.transform.smoothscale(big, (max(1, round(width / FINE)), max(1, round(height / FINE))))


def _clear(size: tuple[int, int], colour: str) -> pygame.Surface:
    """Return a transparent surface. It still needs a colour, because scaling mixes this colour into the edges."""
    surface = pygame.Surface(size, pygame.SRCALPHA)
    surface.fill((*rgb(colour), 0))
    return surface


def _cut_gaps(frame: pygame.Surface, line: int, dash: int, gap: int, radius: int) -> None:
    """Cut gaps into a rectangle's outline to make it dashed. The corners get no gaps."""
    width, height = frame.get_size()
    clear = (*frame.get_at((width // 2, height // 2))[:3], 0)
    for length, across in ((width, True), (height, False)):
        room = length - 2 * radius
        count = max(1, round(room / (dash + gap)))
        pitch = room / count
        for place in range(count):
            start = round(radius + pitch * place + (pitch - gap) / 2)
            if across:
                frame.fill(clear, (start, 0, gap, line))
                frame.fill(clear, (start, height - line, gap, line))
            else:
                frame.fill(clear, (0, start, line, gap))
                frame.fill(clear, (width - line, start, line, gap))


_PAINT: Final[dict[type[Shape], Callable[[Painter, Any, pygame.Surface], None]]] = {
    Box: Painter._box,
    Circle: Painter._circle,
    Path: Painter._path,
    Text: Painter._text,
}
