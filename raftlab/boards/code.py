"""A few lines of code to read."""

from __future__ import annotations

from typing import TYPE_CHECKING, Self

from raftlab.boards.board import Board
from raftlab.scene.sheet import Box, Sheet

if TYPE_CHECKING:
    from pathlib import Path

    from raftlab.documents import Reader


class Code(Board, frozen=True):
    """Lines with numbers, so that a question can ask for one of them."""

    lines: tuple[str, ...]

    @classmethod
    def read(cls, reader: Reader, folder: Path) -> Self:
        return cls(reader.texts())

    def sheet(self) -> Sheet:
        return Sheet(rows=tuple((Box(f"{number}", "strong"), Box(line)) for number, line in enumerate(self.lines, 1)))
