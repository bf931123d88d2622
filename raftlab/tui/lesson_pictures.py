"""The pictures on the screen of a lesson: a board, one or two clusters, and the tables below them."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from textual.content import Content

from raftlab.core.widths import cells
from raftlab.language import tr
from raftlab.scene.cells.places import MARGIN, fits_half_width, roomiest_height
from raftlab.scene.sheet import Sheet
from raftlab.tui.scene_view import SceneView
from raftlab.tui.sheet_view import SheetView

if TYPE_CHECKING:
    from raftlab.scene.scene import Scene
    from raftlab.tui.learn import LearnScreen

LEAST_PICTURE: Final = 13
"""An animation needs this many lines. A still picture can be lower."""
_HEIGHT_FOR_HEADINGS: Final = 32
"""In a lower window, the tables have no headings."""
_AROUND_TWO_PICTURES: Final = 4
"""The screen's first and last line, and the titles of two pictures, need this many lines."""


class LessonPictures:
    """Draws the pictures of the current step. If `is_turned`, the learner has switched to the second one with `tab`."""

    def __init__(self, screen: LearnScreen) -> None:
        self._screen = screen
        self.is_turned = False
        self._front = ""  # the id of the visible picture, if there is room for only one

    @property
    def are_two(self) -> bool:
        return len(self._names()) > 1

    @property
    def can_turn(self) -> bool:
        """Whether `tab` can switch to another picture."""
        return self.are_two and not self.are_side_by_side

    @property
    def are_side_by_side(self) -> bool:
        """Whether a small window shows both clusters. An animation or an open task needs the full width."""
        screen, players = self._screen, self._screen.show.players
        has_room = screen.text.with_picture and not screen.beside
        compares = len(players) == 2 and not screen.controls.allowed
        fits = (_fits(it.scene(), screen.size.width // 2) for it in players)
        return has_room and compares and not screen.show.is_playing and all(fits)

    @property
    def _has_labels(self) -> bool:
        """Return whether labels beside the nodes replace the table. A terminal can't draw timers there."""
        return self._screen.show.has_table_in_picture and self._screen.play.step.tables[0].kind != "timers"

    def tables(self) -> Sheet:
        """Return the tables below the cluster. They stay visible even if a long text hides the picture."""
        if self._has_labels:
            return Sheet()
        return Sheet(rows=self._screen.show.tables(headings=self._screen.size.height >= _HEIGHT_FOR_HEADINGS))

    def _names(self) -> dict[str, str]:
        """Map the id of each picture's widget to the name of the board or cluster that it shows."""
        step = self._screen.play.step
        return ({"board": step.board} if step.board else {}) | {f"cluster{n}": it for n, it in enumerate(step.show)}

    def _in_front(self) -> str:
        """Return the id of the widget to show if there is room for only one picture."""
        step, show = self._screen.play.step, self._screen.show
        if show.is_playing:
            is_board = show.board_is_playing
        elif step.board and step.show:  # First show the picture that the learner acts on. `tab` shows the other one.
            will_play = not step.is_task and self._screen.play.verdict is None  # The board will play first.
            on_board = self._screen.controls.on_board or will_play
            is_board = not on_board if self.is_turned else on_board
        else:
            is_board = bool(step.board)
        return "board" if is_board else f"cluster{show.front}"

    def arrange(self) -> None:
        """Choose the visible pictures, give them their titles, and draw them."""
        screen = self._screen
        tables, below = screen.query_one("#tables"), len(self.tables().rows)
        tables.display, tables.styles.height = below > 0, below
        shows_both = screen.beside and screen.size.height - below >= 2 * LEAST_PICTURE + _AROUND_TWO_PICTURES
        screen.show.shows_both = shows_both
        screen.query_one("#clusters").set_class(self.are_side_by_side, "halves")
        shows_both |= self.are_side_by_side
        focus = "board" if screen.controls.on_board else f"cluster{screen.play.session.focus}"
        self._front = self._in_front()
        titles = {name: screen.play.words.clusters[it].replace("`", "") for name, it in self._names().items()}
        for name in ("board", "cluster0", "cluster1"):
            view = screen.query_one(f"#{name}")
            view.display = screen.text.with_picture and name in titles and (shows_both or name == self._front)
            if name in titles:
                title, others = titles[name], [it for key, it in titles.items() if key != name]
                if others and not shows_both and not screen.show.is_playing:
                    title = tr("{title} (press tab to see: {other})", title=title, other=others[0])
                view.border_title = Content(f"{'▸ ' if name == focus and screen.play.step.is_task else ''}{title}")
            view.set_class(self.are_two, "one-of-two")
        self._draw()

    def show_frame(self) -> None:
        """Draw the next frame of the animation, which can have moved on to the other picture."""
        if self._in_front() != self._front:
            self.arrange()
        else:
            self._draw()

    def _draw(self) -> None:
        screen = self._screen
        players, board = screen.show.players, screen.show.board
        screen.query_one("#tables", SheetView).show(self.tables())
        # In a high window, the tables must stay near the nodes. The nodes must not jump when the next step has none.
        has_tables = any(it.tables for it in screen.play.lesson.steps)
        if board is not None:
            screen.query_one("#board", SheetView).show(board.sheet, board.scene())
        for number, view in enumerate(screen.query(SceneView)):
            if view.display:
                cluster = min(number, len(players) - 1)
                scene = screen.show.labelled_scene(cluster) if self._has_labels else players[cluster].scene()
                view.styles.max_height = roomiest_height(scene.after) if has_tables else None
                view.show(scene)


def _fits(scene: Scene, width: int) -> bool:
    """Return whether a still scene fits into `width` columns. Without a reason, its sentence can use two lines."""
    room = (width - 2 * MARGIN) * (1 if scene.reason else 2)
    return cells(scene.sentence) <= room and not scene.flying and fits_half_width(scene.after, width)
