"""A board that shows logs as a table. No cluster runs, so the logs can even be impossible in Raft."""

from __future__ import annotations

from typing import TYPE_CHECKING, Self

from raftlab.boards.board import Board
from raftlab.language import tr
from raftlab.scene.sheet import Box, Sheet

if TYPE_CHECKING:
    from pathlib import Path

    from raftlab.documents import Reader


class LogTable(Board, frozen=True):
    """A table with the term of each entry. In lesson.yaml, write `logs: {A: [1, 1, 2], B: [1, 3, 2]}`."""

    logs: dict[str, tuple[int, ...]]

    @classmethod
    def read(cls, reader: Reader, folder: Path) -> Self:
        return cls({name: tuple(it.integer(1, 99) for it in log.items()) for name, log in reader.pairs().items()})

    def sheet(self) -> Sheet:
        longest = max(map(len, self.logs.values()), default=0)
        head = (Box(tr("entry"), "muted"), *(Box(f"{index:>3}", "muted") for index in range(1, longest + 1)))
        # The entries are dashed, because a filled entry means "committed" in all pictures.
        rows = [(Box(name, "strong"), *(Box(f"{it}", "dashed", it) for it in log)) for name, log in self.logs.items()]
        return Sheet(reason=tr("Each box is an entry. The number in the box is its term."), rows=(head, *rows))
