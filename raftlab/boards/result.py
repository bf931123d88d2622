"""A board that shows the result of an exam."""

from __future__ import annotations

from typing import TYPE_CHECKING, Self

from raftlab.boards.board import Board
from raftlab.scene.sheet import Sheet

if TYPE_CHECKING:
    from collections.abc import Callable
    from pathlib import Path

    from raftlab.documents import Reader


class Result(Board, frozen=True):
    """Shows the sheet that `source` returns. `LessonPlay` sets `source`, because results differ between learners."""

    source: Callable[[], Sheet] = Sheet

    @classmethod
    def read(cls, reader: Reader, folder: Path) -> Self:
        reader.fields(())
        return cls()

    def sheet(self) -> Sheet:
        return self.source()
