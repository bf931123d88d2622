"""Share the screen of a lesson between its text and its picture. All sizes are numbers of lines.

A wide window has room for both, side by side. In a small window, the text is below the picture. If the important part
of the text doesn't fit there, the text gets the whole screen first, and `tab` shows the picture.
"""

from __future__ import annotations

from itertools import accumulate
from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.language import tr
from raftlab.scene.cells.places import fewest_lines
from raftlab.tui.lesson_pictures import LEAST_PICTURE
from raftlab.tui.prose import ProsePane, prose
from raftlab.tui.task import step_parts

if TYPE_CHECKING:
    from raftlab.tui.learn import LearnScreen

_WIDTH_BESIDE: Final = 42
"""Beside the picture, raftlab.tcss gives the text this width."""


class _Heights(NamedTuple):
    """The heights of the text's four parts, from the top to the bottom."""

    explanation: int
    goal: int
    answers: int
    reply: int


class LessonText:
    """Shows the text of the current step, and decides whether the picture has room.

    Attributes:
        with_picture: The picture is on the screen.
        wants_picture: The learner's own choice, or None if the learner hasn't chosen.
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
        return bool(self._screen.controls.reply() or self._screen.controls.remark)

    def show(self) -> None:
        screen, pane = self._screen, self._screen.query_one(ProsePane)
        width = _WIDTH_BESIDE if screen.beside else screen.size.width
        height = screen.size.height - 2  # The title and the keys each need a line.
        height -= 0 if screen.beside else len(screen.pictures.tables().rows)
        free = height - LEAST_PICTURE - screen.pictures.are_two  # Two pictures need a line for a title.
        parts = step_parts(screen.controls)
        if not screen.beside and sum(pane.height_of(it, width) for it in parts) > free:
            parts = step_parts(screen.controls, is_tight=True)
        heights = _Heights(*(pane.height_of(it, width) for it in parts))
        most = free + self._spare_lines()
        important = self._important_lines(heights, most)
        if free < important <= most:  # A low picture is better than none.
            free = important
        self._choose_picture(fits_whole=sum(heights) <= free, fits_important=important <= free)
        room = height if screen.beside or not self.with_picture else min(sum(heights), free)
        if self._has_news and room == free < sum(heights):
            room = _whole_parts((heights.reply, heights.answers, heights.goal), free, default=free)
        has_border = self.with_picture and not screen.beside and room < free
        screen.query_one("#lesson").set_class(screen.beside, "beside").set_class(has_border, "ruled")
        screen.query_one("#clusters").display = self.with_picture or bool(screen.play.step.tables)
        pane.styles.height = room + has_border
        to_picture = [] if self.with_picture else [(), *prose(tr("Press `tab` to see the picture."), "muted")]
        pane.show_lines([line for part in (*parts, to_picture) for line in part])
        if self.needs_scrolling:
            pane.scroll_to_row(min(sum(heights) + len(to_picture) - room, self._lowest_top(heights)))
            self.needs_scrolling = False

    def _spare_lines(self) -> int:
        """Return how many lines the pictures can give to the text."""
        show = self._screen.show
        if show.is_playing or show.board or self.wants_picture:
            return 0
        return LEAST_PICTURE - max((fewest_lines(it.scene().after) for it in show.players), default=LEAST_PICTURE)

    def _important_lines(self, heights: _Heights, most: int) -> int:
        """Return how many lines the learner must see. At most `most` lines fit below the picture."""
        if not self._has_news:
            return sum(heights) - (heights.reply if self._screen.controls.hints else 0)
        if self._screen.play.step.goal is None:
            return heights.goal + heights.answers + heights.reply
        # The reply explains the picture, so keep the picture if possible. Also try to keep the learner's own answer.
        # Without it, "Not quite" would seem to be about the right answer above it.
        goal = heights.goal if heights.answers else 0
        return _whole_parts((heights.reply, heights.answers, goal), most, default=heights.reply)

    def _choose_picture(self, *, fits_whole: bool, fits_important: bool) -> None:
        is_playing = self._screen.show.is_playing
        if is_playing and not self.wants_picture:
            self.wants_picture = None
        self.is_too_long = not (self._screen.beside or is_playing or fits_whole)
        prefers_picture = fits_important if self.wants_picture is None else self.wants_picture
        self.with_picture = prefers_picture or not self.is_too_long

    def _lowest_top(self, heights: _Heights) -> int:
        """Return how far to scroll at most: down to the question or the hint, but not past the start of a reply."""
        if self._has_news:
            return sum(heights) - heights.reply
        return sum(heights) if self.with_picture or self._screen.controls.hints else 0


def _whole_parts(heights: tuple[int, ...], room: int, *, default: int) -> int:
    """Return the height of as many first parts as fit into `room` together, or `default` if not even one fits."""
    return max((it for it in accumulate(heights) if it <= room), default=default)
