"""Lay out pages for printing. A storyboard has every step, and a handout has only the most important pictures.

`window.film` paints these pages, and writes the file.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

from msgspec.structs import replace

from raftlab.language import tr
from raftlab.scene.colours import LIGHT
from raftlab.scene.drawing.frames import Drawing, Frame
from raftlab.scene.lecture.screens import LectureDrawing, LectureScreen, paper_text, promise_text
from raftlab.scene.lecture.tickets import draw_tickets
from raftlab.scene.measure import size_to_fit, wrapped
from raftlab.scene.places import WIDTH
from raftlab.scene.shapes import Box, Shape, Text, moved

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from raftlab.scene.colours import Theme
    from raftlab.session.part import Part

DOTS_PER_MM: Final = 11
_A4: Final = (210 * DOTS_PER_MM, 297 * DOTS_PER_MM)
_GAP: Final = 40
_TOP: Final = 120
_BOTTOM: Final = _A4[1] - 145
_ROW_WIDTH: Final = 1960
_RIGHT: Final = WIDTH - 20  # Texts end here, because a painted text can be a little wider than its measured width.
_PICTURE_SCALE: Final = 0.6
_PICTURE_HEIGHT: Final = 490
_CAPTION_HEIGHT: Final = 130
"""A handout's picture has no caption above it, so the picture moves up by this height."""
_WITH_LISTS: Final = (112, 0.58)
"""Lists of voters make a picture higher. So it moves up by only this height, and gets this scale."""
_TEXT_X: Final = 1140
_PAPER: Final = replace(LIGHT, ground="#FFFFFF")


class Tile(NamedTuple):
    """A frame on paper. Its size is in dots. If the tile is too low for the frame, it shows the upper part."""

    frame: Frame
    ground: str = _PAPER.ground
    width: int = _ROW_WIDTH
    height: int = 610


class Page(NamedTuple):
    """A page's size, and its tiles with their top left corners. All numbers are in dots."""

    size: tuple[int, int]
    tiles: list[tuple[Tile, tuple[int, int]]]


Row = list[Tile]


def storyboard_pages(parts: Sequence[Part], theme: Theme, *, is_one_page: bool) -> list[Page]:
    """Return pages with two steps in each row. The rules get their own page, before the extra scenes."""
    drawing = LectureDrawing(theme)

    def rows(views: Sequence[LectureScreen], width: int = (_ROW_WIDTH - _GAP) // 2) -> list[Row]:
        tiles = [Tile(drawing.frame(it), theme.ground, width, width * 9 // 16) for it in views]
        return [tiles[first : first + 2] for first in range(0, len(tiles), 2)]

    main, extra = list[Row](), list[Row]()
    if parts[0].lecture:
        main += rows([LectureScreen(slide=parts[0].lecture)])
        for part in parts:
            section = extra if part.is_extra else main
            section.extend(rows([LectureScreen(slide=part.title_slide(parts)), *_steps(part)]))
    else:
        main += rows([view for part in parts for view in _steps(part)])
    rules = tuple((number, it.rule) for number, it in enumerate(parts, 1) if it.rule and not it.is_extra)
    summary = rows([LectureScreen(rules=rules)], _ROW_WIDTH) if rules else []
    if is_one_page:
        all_rows = main + summary + extra
        height = _GAP + sum(row[0].height + _GAP for row in all_rows)
        return [Page((_ROW_WIDTH + 2 * _GAP, height), _placed(all_rows, _GAP, _GAP, _GAP))]
    return _a4_pages([main, summary, extra], gap=_GAP)


def _steps(part: Part) -> Iterator[LectureScreen]:
    """Yield the final picture of each beat. A question gets a second picture with its answer."""
    show = part.begin().whole_show()
    for at, beat in enumerate(show.beats):
        has_answer = beat.question and beat.question.options and not beat.question.is_answered_later
        for is_revealed in (False, True) if has_answer else (None,):
            scene = show.scene(at, show.result_ms(at), is_revealed=is_revealed)
            is_rule = bool(part.rule) and scene.sentence == part.rule
            yield LectureScreen(scene, is_rule=is_rule, is_modified=part.begin().has_modified_label(at))


def handout_pages(parts: Sequence[Part], title: str, about: str) -> list[Page]:
    """Return white pages with the chosen pictures and the rule of each scene. The extra scenes begin a new page."""
    main, extra = [[_introduction(title, about)]], list[Row]()
    for number, part in enumerate(parts, 1):
        (extra if part.is_extra else main).extend([it] for it in _handout_tiles(part, number))
    return _a4_pages([main, extra], gap=16)


def _introduction(title: str, about: str) -> Tile:
    legend = tr(
        "Each circle is a node. Its small number is its term, a numbered election period. Colours show terms, too. A "
        "crown marks a leader, and a grey crown marks an old leader. A black ring marks a candidate. A cross marks a "
        "crashed node. The boxes to the right of a node are the entries of its log. With Raft, a filled entry is "
        "committed: it stays for ever. A dashed entry isn't committed. A bar at the left counts votes or answers. "
        "Its line marks a majority: more than half of the voters."
    )
    shapes = [_line(about, 50, 48), _line(title, 170, 104, bold=True), _line(promise_text(), 260, 48, bold=True)]
    return Tile(Frame([], [*shapes, *_paragraph(legend, 0, 340), _line(paper_text(), 670, 38)]), height=710)


def _handout_tiles(part: Part, number: int) -> Iterator[Tile]:
    """Yield the chosen pictures of a scene, or else its last picture. The first one has the title and the rule."""
    show = part.begin().whole_show()
    title = tr("Extra: {title}", title=part.title) if part.is_extra else part.title
    heading = [
        Box("line", 1, 0, 0, WIDTH, 3, fill=_PAPER.slot),
        _line(f"{number}. {title}", 46, 38),
        _line(part.rule, 102, 50, bold=True),
    ]
    for at, text in part.handout or [(len(show.beats) - 1, "")]:
        scene = show.scene(at, show.result_ms(at))
        nodes = Drawing(_PAPER).nodes(scene)
        top = 120 if heading else 0
        shapes = [*nodes.still, *nodes.moving, *draw_tickets(scene.after, _PAPER)]
        lift, scale = _WITH_LISTS if scene.after.voter_lists else (_CAPTION_HEIGHT, _PICTURE_SCALE)
        picture = moved(shapes, -20, top - lift, scale)
        caption = scene.reason if scene.sentence == part.rule else f"{scene.sentence} {scene.reason}"
        explanation = _paragraph(text or caption, _TEXT_X, top + 54)
        yield Tile(Frame(picture, [*heading, *explanation]), height=top + _PICTURE_HEIGHT)
        heading = []


def _line(text: str, y: float, size: float, *, bold: bool = False) -> Shape:
    return Text("text", 1, 0, y, text, size_to_fit(text, size, _RIGHT, bold=bold), _PAPER.ink, bold=bold)


def _paragraph(text: str, x: float, y: float) -> list[Shape]:
    """Draw a text in type of 10.5 points. If it needs more than 9 lines, the type gets smaller."""
    size = next((it for it in range(40, 10, -1) if len(wrapped(text, it, _RIGHT - x)) * it <= 360), 10)
    lines = wrapped(text, size, _RIGHT - x)
    return [Text("text", 1, x, y + 1.25 * size * at, line, size, _PAPER.ink) for at, line in enumerate(lines)]


def _a4_pages(sections: Sequence[list[Row]], gap: int) -> list[Page]:
    """Return numbered pages. Each section begins a new page."""
    left, pages = (_A4[0] - _ROW_WIDTH) // 2, []
    for number, rows in enumerate((it for section in sections for it in _rows_by_page(section, gap)), 1):
        label = Tile(Frame([], [Text("page", 1, WIDTH, 40, str(number), 40, _PAPER.ink, "end")]), height=50)
        pages.append(Page(_A4, [(label, (left, _BOTTOM)), *_placed(rows, left, _TOP, gap)]))
    return pages


def _rows_by_page(rows: list[Row], gap: int) -> list[list[Row]]:
    pages = list[list[Row]]()
    for row in rows:
        if not pages or _TOP + sum(it[0].height + gap for it in pages[-1]) + row[0].height > _BOTTOM:
            pages.append([])
        pages[-1].append(row)
    return pages


def _placed(rows: Sequence[Row], left: int, top: int, gap: int) -> list[tuple[Tile, tuple[int, int]]]:
    tiles = []
    for row in rows:
        tiles += [(tile, (left + column * (tile.width + _GAP), top)) for column, tile in enumerate(row)]
        top += row[0].height + gap
    return tiles
