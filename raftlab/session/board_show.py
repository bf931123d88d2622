"""Show the states of a lesson's board, one beat after the other."""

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
    """Plays the states of a board. The learner has already seen the first state."""

    def __init__(self, states: Sequence[Board], title: str) -> None:
        sheets = [state.sheet() for state in states]
        self.show = SheetShow([replace(it, sentence=it.sentence or title) for it in sheets])
        self._last = len(sheets) - 1
        self._beat, self._at_ms = 1, 0.0
        if self._last == 0 or (self._last == 1 and not self.show.moving_ms(1)):
            self.finish()

    @property
    def telling(self) -> bool:
        """Return whether a movement or a later beat is still to come."""
        return self._beat < self._last or self._at_ms < self._result_ms()

    @property
    def sheet(self) -> Sheet:
        """Return the sheet that is shown now."""
        return self.show.sheets[self._beat]

    def scene(self) -> Scene | None:
        """Return the picture of the sheet's nodes now, or None if the sheet has only a table."""
        return None if self.sheet.act is None else self.show.scene(self._beat, self._at_ms, by_key=True)

    def tick(self, elapsed_ms: float) -> None:
        """Move the picture forward by `elapsed_ms`."""
        self._at_ms += elapsed_ms
        if self._at_ms >= self.show.duration_ms(self._beat):
            self.skip()

    def skip(self) -> None:
        """Show the result of this beat at once, or go to the next one."""
        if self._at_ms < self._result_ms() and self.show.moving_ms(self._beat):
            self._at_ms = self._result_ms()
        elif self._beat < self._last:
            self._beat, self._at_ms = self._beat + 1, 0.0
        else:
            self.finish()

    def finish(self) -> None:
        """Show the last state."""
        self._beat = self._last
        self._at_ms = self._result_ms()

    def _result_ms(self) -> int:
        return self.show.result_ms(self._beat, by_key=True)
