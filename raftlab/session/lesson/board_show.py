"""Animate a lesson's board, such as a table or a plot. The animation shows the board's states one by one."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.scene.sheet import SheetShow

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.boards.board import Board
    from raftlab.scene.scene import Scene
    from raftlab.scene.sheet import Sheet


class BoardShow:
    """Shows the states of a board one by one. It skips the first state, which the learner has already seen."""

    def __init__(self, states: Sequence[Board], title: str) -> None:
        sheets = [state.sheet() for state in states]
        self.show = SheetShow([replace(it, sentence=it.sentence or title) for it in sheets])
        self._last = len(sheets) - 1
        self._beat, self._at_ms = 1, 0.0
        if self._last == 0 or (self._last == 1 and not self.show.moves(1)):
            self.finish()  # There is nothing to wait for.

    @property
    def is_playing(self) -> bool:
        """Return whether the animation is still playing."""
        return self._beat < self._last or self._at_ms < self._result_ms()

    @property
    def sheet(self) -> Sheet:
        """Return the content of the board (a `Sheet`) that is on the screen now."""
        return self.show.sheets[self._beat]

    def scene(self) -> Scene | None:
        """Return the current picture of the board's nodes, or None if the board shows no nodes."""
        return None if self.sheet.act is None else self.show.scene(self._beat, self._at_ms, by_key=True)

    def tick(self, elapsed_ms: float) -> None:
        """Move the picture forward by `elapsed_ms`."""
        self._at_ms += elapsed_ms
        if self._at_ms >= self.show.duration_ms(self._beat, with_reason=True):
            self.skip()

    def skip(self) -> None:
        """Skip to the end of the current movement. If nothing moves, go to the next state of the board."""
        if self._at_ms < self._result_ms() and self.show.moves(self._beat):
            self._at_ms = self._result_ms()
        elif self._beat < self._last:
            self._beat, self._at_ms = self._beat + 1, 0.0
        else:
            self.finish()

    def finish(self) -> None:
        """Show the last state."""
        self._beat = self._last
        self.show_result()

    def show_result(self) -> None:
        """Show the end of the current movement."""
        self._at_ms = self._result_ms()

    def _result_ms(self) -> int:
        return self.show.result_ms(self._beat, by_key=True)
