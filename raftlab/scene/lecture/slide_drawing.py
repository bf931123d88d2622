"""Draw a slide as shapes. From top to bottom, it has a sentence, text, a title, nodes, a table and options."""

from __future__ import annotations

from itertools import accumulate
from typing import TYPE_CHECKING, Final, NamedTuple

from msgspec.structs import replace

from raftlab.language import tr
from raftlab.scene.colours import mix
from raftlab.scene.details.times import with_timers
from raftlab.scene.drawing.caption import draw_caption, draw_progress
from raftlab.scene.drawing.frames import Drawing, Frame
from raftlab.scene.drawing.options import draw_options, draw_options_below, options_top
from raftlab.scene.drawing.painting import Painting
from raftlab.scene.lecture.slides import SlideScene
from raftlab.scene.measure import LEAST_SENTENCE, size_to_fit, width_of, wrapped
from raftlab.scene.picture import COLUMNS
from raftlab.scene.places import GAP, MARGIN, TEXT_WIDTH, WIDTH, narrow, wide
from raftlab.scene.shapes import Box, Circle, Shape, Text, moved
from raftlab.scene.sheet_drawing import ROW, draw_table

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.scene.colours import Theme
    from raftlab.scene.drawing.parts import Edges
    from raftlab.scene.lecture.slides import Slide
    from raftlab.scene.picture import Picture
    from raftlab.scene.places import Places
    from raftlab.scene.scene import Scene
    from raftlab.scene.story.beat import Question

_ABOVE: Final = 64
"""The first node needs this much room above it, for its crown and the indices of the entries."""
_BELOW: Final = 48
"""The last node needs this much room below it, for the label of its majority bar."""
_ABOVE_TABLE: Final = 20
"""A table keeps this distance from the label of a majority bar in the last row."""
_PLAIN_ROW: Final = 74
_BAR: Final = 136
"""A majority bar and its label need this height."""
_ROW_WITH_TERMS: Final = 101
"""A lower row has no room for the word "term" on each entry."""
_ROW_WITH_CHECK: Final = 140
"""A check needs room between two rows."""
_OPTION_COLUMNS: Final = ((444, 36), (444, 33), (600, 36), (600, 33), (600, 30), (600, 27))
"""Options beside the nodes get the first of these widths and font sizes with which they fit."""
_TO_LEADER: Final = 168
"""A leader's middle has this x plus the options' width. With the smaller width, the leader stays in its place."""
_SHORT_TABLE: Final = 6
"""A table with more rows leaves too little height for options beside the nodes."""
_VALUES: Final = 140
"""The column of values has this width."""
_BOLD_WIDTH: Final = 1.06
"""A bold text is about this many times as wide as a regular text."""
_READABLE: Final = 0.8
"""If the nodes and the table would shrink below this scale, a slide with a question hides its paragraphs."""


class _Area(NamedTuple):
    """The room for a slide's nodes, before they are scaled. The options are at its left, the values at its right."""

    top: float
    bottom: float
    scale: float
    options_width: float
    values_width: float


def _height(picture: Picture) -> float:
    """Return the height that nodes and their bars need for text of the usual size."""
    has_terms = picture.has_logs and not picture.without_terms and len(picture.rows) <= 5
    row_height = _ROW_WITH_TERMS if has_terms else _PLAIN_ROW
    if picture.check and picture.check.node != picture.rows[-1].name:
        row_height = _ROW_WITH_CHECK
    rows = max(row_height * len(picture.rows), _BAR * len(picture.bars))
    return _ABOVE + rows + GAP * len(picture.cuts) + _BELOW if rows else 0


def _height_in_pair(picture: Picture) -> float:
    """Return the height that a cluster needs beside another one. It has no bars, and its rows can be low."""
    return _ABOVE + _PLAIN_ROW * len(picture.rows) + GAP * len(picture.cuts) + _BELOW


def _with_timers_at_nodes(scene: SlideScene) -> SlideScene:
    """If a slide's only table has timers, put them beside their nodes. The table would take half of the height."""
    slide, rows = scene.slide, scene.slide.sheet.rows
    if [it.kind for it in slide.tables] != ["timers"]:
        return scene
    slide = replace(slide, sheet=replace(slide.sheet, rows=()))
    return replace(scene, before=with_timers(scene.before, rows), after=with_timers(scene.after, rows), slide=slide)


def _has_bar_in_last_row(picture: Picture) -> bool:
    return any(it.node == picture.rows[-1].name for it in picture.bars)


def _has_options_beside(scene: SlideScene) -> bool:
    """Return whether a slide's options go to the left of its nodes. Otherwise they go below everything else."""
    picture, slide = scene.after, scene.slide
    has_label = any(it.is_real_candidate for it in picture.rows)
    is_free = len(picture.columns) <= COLUMNS and not (picture.bars or picture.client or picture.frames or has_label)
    has_room = is_free and not (picture.on_map or slide.text) and len(slide.sheet.rows) <= _SHORT_TABLE
    return bool(scene.question and scene.question.options and picture.rows and has_room)


class _Column(NamedTuple):
    """The layout of options that stand in a column. `texts` has the lines of each option."""

    boxes: list[Edges]
    texts: list[list[str]]
    size: float
    width: float


def _column(question: Question, top: float, bottom: float) -> _Column:
    for width, size in _OPTION_COLUMNS:
        texts = [wrapped(it, size * _BOLD_WIDTH, width - 120) for it in question.options]
        heights = [max(84, len(it) * size * 1.16 + 32) for it in texts]
        spare = bottom - top - sum(it + 16 for it in heights)
        longest = max(width_of(line, size, bold=True) for it in texts for line in it)  # Code can't be wrapped.
        if spare >= 0 and max(map(len, texts)) <= 3 and longest <= width - 112:
            break
    ys = accumulate((it + 16 for it in heights), initial=top + max(0, spare) / 2)
    return _Column([(MARGIN, y, width, height) for y, height in zip(ys, heights, strict=False)], texts, size, width)


class SlideDrawing(Drawing):
    """Draws slides. It draws all other scenes in the same way as `Drawing`."""

    def __init__(self, theme: Theme) -> None:
        # In the last row of a hall, the usual grey is too faint.
        super().__init__(replace(theme, muted=mix(theme.muted, theme.ink, 0.5)))
        self._nodes: Drawing | None = None
        self._area = _Area(0, 0, 1, 0, 0)
        self._still: tuple[object, list[Shape]] = (None, [])  # These are the last still shapes, after their cache key.

    def frame(self, scene: Scene) -> Frame:
        if not isinstance(scene, SlideScene):
            self._nodes = None
            return super().frame(scene)
        scene = _with_timers_at_nodes(scene)
        slide, question = scene.slide, scene.question
        nodes_height = max((_height_in_pair(it) for _, it in slide.clusters), default=_height(scene.after))
        table_rows = slide.sheet.rows if slide.sheet.cursor is None else slide.sheet.rows[:6]  # A cursor can scroll.
        gap = _ABOVE_TABLE if table_rows and _has_bar_in_last_row(scene.after) else 0
        table_height = gap + ROW * len(table_rows)
        is_beside = _has_options_beside(scene)
        bottom = options_top(question) - 12 if question and not is_beside else 990.0
        still, top = self._words(slide, slide.text)
        if question and bottom - top < _READABLE * (nodes_height + table_height):
            still, top = self._words(slide, [it for it in slide.text if it.startswith(" ")])
        scale = min(1.0, (bottom - top) / max(1, nodes_height + table_height))
        table_top = bottom - table_height * scale if nodes_height else top + 12
        column = _column(question, top + 28, table_top - 12) if question and is_beside else None
        width = column.width if column else 0
        frame = self._nodes_in(top, table_top, scale, width, has_values=slide.values is not None).nodes(scene)
        left = WIDTH * (1 - scale) / 2
        if self._still[0] != (slide, frame.still):
            still += moved([*frame.still, *self._values(scene)], left, 0, scale) + self._clusters(slide)
            y = table_top + gap * scale
            most_scale = 1.2 if nodes_height else 1.7  # A table without nodes has the whole screen.
            still += moved(draw_table(slide.sheet, self.theme, TEXT_WIDTH, bottom - y, most_scale), MARGIN, y)
            self._still = (slide, frame.still), still
        words = self._caption(scene)
        if question and column:
            # The cover hides a partition line.
            cover = Box("options", 1, 0, top + 28, 76 + width, table_top - top - 40, 0, self.theme.ground)
            words += [cover, *draw_options(scene, question, self.theme, column.boxes, column.texts, column.size)]
        elif question and question.options:
            words += draw_options_below(scene, question, self.theme)
        return Frame(self._still[1], words + moved(frame.moving, left, 0, scale))

    def _caption(self, scene: SlideScene) -> list[Shape]:
        """Draw the caption and the progress bar. A call for hands replaces the bar, so that the reason stays."""
        if scene.calls_for_hands:
            call = Text("reason hands", 1, MARGIN, 1054, scene.reason, 54, self.theme.gold, bold=True)
            return [*draw_caption(replace(scene, lit=None, reason=scene.slide.sheet.reason), self.theme), call]
        has_clock = scene.slide.moment is not None and not scene.after.without_terms  # Beginners need no clock.
        header, gold = draw_caption(scene, self.theme), self.theme.gold
        if scene.slide.is_bold:
            header = [replace(it, colour=gold) if it.key.startswith("sentence") else it for it in header]
        if earlier := scene.slide.earlier:
            size = size_to_fit(earlier, 38, TEXT_WIDTH)
            header.append(Text("earlier", 1, MARGIN, 48, earlier, size, self.theme.muted))
        return [*header, *draw_progress(replace(scene, shows_time=has_clock), self.theme)]

    def row_of(self, picture: Picture, name: str) -> tuple[float, float]:
        if self._nodes is None:
            return super().row_of(picture, name)
        height, y = self._nodes.row_of(picture, name)
        return height * self._area.scale, y * self._area.scale

    def x_of(self, picture: Picture, name: str) -> float:
        """Return the x of a node's centre."""
        drawing, scale = (self, 1.0) if self._nodes is None else (self._nodes, self._area.scale)
        row = next(it for it in picture.rows if it.name == name)
        return WIDTH * (1 - scale) / 2 + drawing.painting(picture).x(row) * scale

    def _nodes_in(self, top: float, bottom: float, scale: float, options: float, *, has_values: bool) -> Drawing:
        """Return a `Drawing` whose nodes fill the space from `top` to `bottom` after they are scaled by `scale`.

        `options` is the width of the options beside the nodes, or 0.
        """
        scale = max(0.1, scale)
        top, bottom = top / scale + _ABOVE, bottom / scale - _BELOW
        shift = _VALUES if has_values else 0

        def places(columns: int) -> Places:
            usual, left = wide(columns), shift * 0.7  # Narrower entries give the rest of the room.
            return replace(
                usual, top=top, bottom=bottom, leader_x=options + _TO_LEADER if options else usual.leader_x,
                width=usual.width - shift, follower_x=usual.follower_x - left, log_x=usual.log_x - left,
                column=usual.column - (shift - left) / max(3, columns),
            )  # fmt: skip

        area = _Area(top, bottom, scale, options, shift)
        if self._nodes is None or self._area != area:
            self._area, self._nodes = area, Drawing(self.theme, places)
        return self._nodes

    def _values(self, scene: SlideScene) -> list[Shape]:
        """Draw the value of each node at the end of its row."""
        if self._nodes is None or (values := scene.slide.values) is None:
            return []
        x, room, theme = WIDTH - 56 - _VALUES / 2, _VALUES - 16, self.theme
        title = tr("`{key}` is", key=values.key)
        size = size_to_fit(title, 38, room + 24)
        found: list[Shape] = [Text("values", 1, x, self._area.top - 14, title, size, theme.gold, "middle")]
        for name, y in self._nodes.painting(scene.after).y.items():
            text = values.of_node.get(name, "")
            size = size_to_fit(text, 68 if text.isdecimal() else 40, room, bold=True)
            found.append(Text(f"{name} value", 1, x, y + size * 0.36, text, size, theme.gold, "middle", bold=True))
        return found

    def _words(self, slide: Slide, text: Sequence[str]) -> tuple[list[Shape], float]:
        """Return the shapes of a slide's text and titles, and the y at which they end."""
        is_one_line = size_to_fit(slide.sheet.sentence, 60, TEXT_WIDTH, bold=True) >= LEAST_SENTENCE
        found, y = list[Shape](), 144.0 if text and is_one_line and not slide.question else 188.0
        is_alone = not (slide.sheet.act or slide.sheet.rows or slide.clusters or slide.question)
        is_large = is_alone and sum(len(wrapped(it, 44, TEXT_WIDTH)) + 0.6 for it in text) < 15  # 15 large lines fit.
        most, gap = (44, 30) if is_large else (38, 10)
        for paragraph in (*text, *slide.items):
            is_code = paragraph.startswith(" ")
            indent = most if paragraph.startswith("- ") else 0
            if indent:
                found.append(Circle(f"dot {len(found)}", 1, 82, y + most * 0.64 + 10, 8, self.theme.gold))
            for line in [paragraph] if is_code else wrapped(paragraph.removeprefix("- "), most, TEXT_WIDTH - indent):
                y += most + (4 if is_code else 10)
                size = size_to_fit(line, most, TEXT_WIDTH - indent, mono=is_code)
                key = f"text {len(found)}"  # not translated
                found.append(Text(key, 1, MARGIN + indent, y, line, size, self.theme.ink, mono=is_code))
            y += 0 if is_code else gap
        titles = [title for title, _ in slide.clusters] or [slide.title]
        y += 52 if any(titles) else 0
        for place, title in enumerate(titles):
            room = TEXT_WIDTH / len(titles)
            size = size_to_fit(title, 36, room - 32, bold=True)
            found.append(Text(f"title {place}", 1, MARGIN + place * room, y, title, size, self.theme.muted, bold=True))
        return found, y + 16

    def _clusters(self, slide: Slide) -> list[Shape]:
        """Draw clusters side by side, without their bars."""
        found, area = list[Shape](), self._area
        for place, (_, whole) in enumerate(slide.clusters):
            picture = replace(whole, bars=(), client=None)
            places = replace(narrow(len(picture.columns)), top=area.top, bottom=area.bottom)
            if 2 < len(picture.columns) <= COLUMNS:  # This picture needs no room for messages, so one more entry fits.
                places = replace(places, follower_x=250, log_x=342, columns=3)
            # The narrow layout has a note about terms. Here this note would touch the table.
            all_shapes = Painting(self.theme, picture, picture, places).shapes()
            shapes = [it for it in all_shapes if it.key != "about terms"]  # not translated
            key = f"cluster {place} "  # not translated
            found += moved(shapes, MARGIN + place * TEXT_WIDTH / len(slide.clusters), 0, area.scale, key)
        return found
