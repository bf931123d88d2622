"""Share the screen of a lesson between its text and its picture. All sizes are numbers of lines.

A wide window has room for both, side by side. In a small window, the text is below the picture. If the important part
of the text doesn't fit there, the text gets the whole screen first, and `tab` shows the picture.
"""

from __future__ import annotations

from itertools import accumulate
from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.language import tr
from raftlab.scene.cells.places import fewest_lines
from raftlab.tui.lesson_keys import key_rows
from raftlab.tui.lesson_pictures import LEAST_PICTURE
from raftlab.tui.prose import ProsePane, prose
from raftlab.tui.task import step_parts

if TYPE_CHECKING:
    from raftlab.tui.keys import KeyLine
    from raftlab.tui.learn import LearnScreen

REPEATED: Final = tr("You have finished this lesson before. `n` skips one step, and `N` skips the finished steps.")
_ABOVE_TABLE: Final = 4
"""The sentences of a board need this many lines."""
_WIDTH_BESIDE: Final = 41
"""Beside the picture, raftlab.tcss gives the text this width, without its border."""


class _Heights(NamedTuple):
    """The heights of the text's four parts, from the top to the bottom."""

    explanation: int
    goal: int
    answers: int
    reply: int


class _Layout(NamedTuple):
    """The text gets this many `lines`. If a line is left over, it becomes a border between picture and text."""

    lines: int
    with_picture: bool = True
    is_too_long: bool = False
    has_border: bool = False


class LessonPane(ProsePane):
    """The pane for a lesson's text. It also redraws the keys, because the label of `enter` says if text is hidden."""

    def __init__(self, keys: KeyLine) -> None:
        super().__init__(id="text", margin=2)
        self._keys = keys
        self.hidden_lines = 0  # This many lines don't fit. The pane's `size` is right only after Textual's next layout.

    @property
    def has_rows_below(self) -> bool:
        """Whether the end of the text is hidden."""
        top = self.top if self._wanted_top is None else self._wanted_top
        return max(0, top) < self.hidden_lines

    def scroll_lines(self, rows: int) -> None:
        super().scroll_lines(rows)
        self._keys.redraw()


class LessonText:
    """Shows the text of the current step, and decides whether the picture has room.

    Attributes:
        with_picture: The picture is on the screen.
        wants_picture: With `tab`, the learner has chosen the picture (True) or the text (False). Otherwise it is None.
        is_too_long: The whole text doesn't fit below the picture.
        needs_scrolling: The text has changed, so the next `show` scrolls to its newest lines.
    """

    def __init__(self, screen: LearnScreen) -> None:
        self._screen = screen
        self.with_picture = True
        self.wants_picture: bool | None = None
        self.is_too_long = False
        self.needs_scrolling = True

    @property
    def _has_news(self) -> bool:
        """Whether the tutor has replied to an answer, or has made a remark about a key."""
        controls = self._screen.controls
        return bool(controls.reply()) or controls.remark not in ("", REPEATED, controls.progress_note())

    @property
    def _is_unanswered(self) -> bool:
        return self._screen.controls.asks and not self._screen.controls.reply()

    def show(self) -> None:
        screen, pane = self._screen, self._screen.query_one(LessonPane)
        if screen.show.is_playing and not self.wants_picture:
            self.wants_picture = None  # The learner must see the animation, so forget the choice of the text.
        width = _WIDTH_BESIDE if screen.beside else screen.size.width
        # The title and the keys need lines. Beside the picture, raftlab.tcss also puts a margin above the text.
        height = screen.size.height - (2 if screen.beside else 1) - key_rows(screen)
        lines_alone = height - len(screen.pictures.tables().rows)
        lines_below = lines_alone - LEAST_PICTURE - (1 if screen.pictures.are_two else 0)  # 1 for a title
        parts = spaced = step_parts(screen.controls)
        spaced_height = sum(pane.height_of(it, width) for it in spaced)
        if not screen.beside and (spaced_height > lines_below or self._has_long_table(lines_alone - spaced_height)):
            parts = step_parts(screen.controls, is_tight=True)
        heights = _Heights(*(pane.height_of(it, width) for it in parts))
        paragraphs = [pane.height_of([it], width) for it in parts[0]]
        layout = _Layout(height) if screen.beside else self._small_layout(heights, paragraphs, lines_below, lines_alone)
        self.with_picture, self.is_too_long = layout.with_picture, layout.is_too_long
        screen.query_one("#lesson").set_class(screen.beside, "beside").set_class(layout.has_border, "ruled")
        screen.set_class(screen.beside, "text-beside", update=False)
        screen.set_class(self.with_picture and not screen.beside, "text-below", update=False)
        screen.query_one("#clusters").display = has_drawing = self.with_picture or bool(screen.play.step.tables)
        pane.set_class(has_drawing and not screen.beside and not layout.has_border, "barred")
        pane.is_shaded = not screen.beside
        pane.styles.height = layout.lines + 1 if layout.has_border else layout.lines
        to_picture = [] if self.with_picture else [(), *prose(tr("Press `tab` to see the picture."), "muted")]
        if spaced_height + len(to_picture) <= layout.lines:
            parts = spaced  # Without the picture, there can be room for the empty lines again.
        lines = [line for part in (*parts, to_picture) for line in part]
        pane.hidden_lines = pane.height_of(lines, width) - layout.lines
        pane.show_lines(lines)
        if self.needs_scrolling:
            pane.scroll_to_row(min(sum(heights) + len(to_picture) - layout.lines, self._lowest_top(heights)))
            self.needs_scrolling = False

    def _small_layout(self, heights: _Heights, paragraphs: list[int], lines_below: int, lines_alone: int) -> _Layout:
        """Return the layout in a small window. The text can have `lines_below` the picture, or `lines_alone`.

        `paragraphs` has the height of each paragraph of the explanation.
        """
        most = lines_below + self._spare_lines()
        important = self._important_lines(heights, most)
        room = important if lines_below < important <= most else lines_below  # A low picture is better than none.
        if sum(heights) <= room:
            has_border = sum(heights) < room and not self._has_long_table(lines_alone - sum(heights))
            return _Layout(sum(heights), has_border=has_border)
        is_playing = self._screen.show.is_playing
        prefers_picture = important <= room if self.wants_picture is None else self.wants_picture
        if not (is_playing or prefers_picture):
            return _Layout(lines_alone, with_picture=False, is_too_long=True)
        from_the_end = (heights.reply, heights.answers, heights.goal)
        lines = room
        if self._screen.controls.allowed:  # The instructions must not begin in the middle of a sentence.
            lines = _whole_parts((heights.reply + heights.goal, *reversed(paragraphs)), room, default=room)
        elif self._has_news and not self._is_unanswered:
            lines = _whole_parts(from_the_end, room, default=room)
        return _Layout(lines, is_too_long=not is_playing, has_border=lines < room)

    def _has_long_table(self, lines: int) -> bool:
        """Return whether the board has a table that can't scroll, and that fills this many lines."""
        board = self._screen.show.board
        return board is not None and board.sheet.cursor is None and _ABOVE_TABLE + len(board.sheet.rows) > lines

    def _spare_lines(self) -> int:
        """Return how many lines the pictures can give to the text."""
        show = self._screen.show
        if show.is_playing or self.wants_picture:
            return 0
        if show.board:
            is_only_table = not show.players and show.board.scene() is None
            return max(0, LEAST_PICTURE - _ABOVE_TABLE - len(show.board.sheet.rows)) if is_only_table else 0
        return LEAST_PICTURE - max((fewest_lines(it.scene().after) for it in show.players), default=LEAST_PICTURE)

    def _important_lines(self, heights: _Heights, most: int) -> int:
        """Return how many lines the learner must see. At most `most` lines fit below the picture."""
        if self._screen.controls.allowed and heights.reply and self.with_picture:
            return min(sum(heights), most)  # A remark or a hint takes its lines from the picture, not from the task.
        if not self._has_news:
            return sum(heights) - (heights.reply if self._screen.controls.hints else 0)
        if self._is_unanswered and self.with_picture:
            return min(sum(heights), most)
        if self._screen.play.step.goal is None:
            return heights.goal + heights.answers + heights.reply
        # The reply explains the picture, so keep the picture if possible. Also try to keep the learner's own answer.
        # Without it, "Not quite" would seem to be about the right answer above it.
        goal = heights.goal if heights.answers else 0
        return _whole_parts((heights.reply, heights.answers, goal), most, default=heights.reply)

    def _lowest_top(self, heights: _Heights) -> int:
        """Return how far to scroll at most: down to the question or the hint, but not past the start of a reply."""
        if self._has_news:
            return sum(heights) - heights.reply
        if self._screen.beside and self._screen.play.step.kind == "read":
            return 0
        return sum(heights) if self.with_picture or self._screen.controls.hints else 0


def _whole_parts(heights: tuple[int, ...], room: int, *, default: int) -> int:
    """Return the height of as many first parts as fit into `room` together, or `default` if not even one fits."""
    return max((it for it in accumulate(heights) if it <= room), default=default)
