"""A sheet: what a lesson shows that isn't a running cluster, as plain values. It knows no display."""

from __future__ import annotations

from typing import TYPE_CHECKING, Literal

from msgspec import Struct

from raftlab.scene.acts import Act
from raftlab.scene.picture import Picture
from raftlab.scene.scene import Show
from raftlab.scene.story.beat import Beat

if TYPE_CHECKING:
    from collections.abc import Sequence

Look = Literal["plain", "muted", "strong", "bad", "filled", "dashed", "bar"]
ENTRY_LOOKS = ("filled", "dashed")


class Box(Struct, frozen=True):
    """One field of a table.

    "filled" and "dashed" look like log entries of the term `colour`. A "bar" is `part` (0 to 1) of the longest
    possible one, and its text follows it.
    """

    text: str = ""
    look: Look = "plain"
    colour: int = 0
    part: float = 0.0


Rows = tuple[tuple[Box, ...], ...]
"""A table. The last text of a row can run through the columns after it."""


class Sheet(Struct, frozen=True):
    """A sentence and its reason, above nodes that move (`act`), above a table. One of the two can be missing.

    `cursor` is the row that the learner points at. A long table scrolls, so that this row is always seen.
    `moves` has a move for each row, which puts the cursor there.
    """

    sentence: str = ""
    reason: str = ""
    rows: Rows = ()
    cursor: int | None = None
    act: Act | None = None
    moves: tuple[str, ...] = ()


class SheetShow(Show):
    """Sheets that follow each other, with the same times and movements as the beats of a run."""

    def __init__(self, sheets: Sequence[Sheet]) -> None:
        self.sheets = sheets
        self.beats = [Beat("sheet", 0, 0, {}, sentence=it.sentence, reason=it.reason) for it in sheets]
        self._acts = {number: it.act or Act(Picture(), Picture()) for number, it in enumerate(sheets)}
        self._landings, self.terms, self.hidden, self._first_us = {}, (), (), 0
