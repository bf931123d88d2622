"""Describe a sheet as plain data. A sheet is a page of a lesson that shows a table or nodes without a simulation."""

from __future__ import annotations

from typing import TYPE_CHECKING, Literal

from msgspec import Struct

from raftlab.language import tr
from raftlab.scene.acts.director import Act
from raftlab.scene.picture import Picture
from raftlab.scene.show import Show
from raftlab.scene.story import Story
from raftlab.scene.story.beat import Beat, Wording
from raftlab.scene.story.walk import Commits
from raftlab.trace import Timeline, TraceHeader
from raftlab.trace.codec import VERSION

if TYPE_CHECKING:
    from collections.abc import Sequence

Look = Literal["plain", "muted", "strong", "bad", "filled", "dashed", "node", "bar"]
SHAPE_LOOKS = ("filled", "dashed", "node")


class Box(Struct, frozen=True):
    """One cell of a table.

    With the look "filled" or "dashed", the cell looks like a log entry of the term `colour`.
    With the look "node", the cell is round, like a node.
    With the look "bar", it shows a bar and then its text. `part` is the bar's length, from 0 to 1.
    If `part` is higher, the bar is too long for its scale, and ends in dashes.
    `start` is the length of the gap before the bar.
    With `starts_with_term`, the text has the form "term 2: y=5". The site shows the term above the command.
    If the terminal has no room for `text`, it shows `short_text`, unless that is empty.
    """

    text: str = ""
    look: Look = "plain"
    colour: int = 0
    part: float = 0.0
    start: float = 0.0
    starts_with_term: bool = False
    short_text: str = ""


Rows = tuple[tuple[Box, ...], ...]
"""The rows of a table. The last text of a row can extend into the following columns."""


class Sheet(Struct, frozen=True):
    """A sentence and its reason, then animated nodes (`act`), then a table. The nodes or the table can be missing.

    `cursor` is the row that the user has selected. A long table scrolls to keep this row visible.
    If the selected text is long, it wraps in the last column of `cursor_rows` rows.
    For each row, `moves` has the command that puts the cursor there.
    """

    sentence: str = ""
    reason: str = ""
    rows: Rows = ()
    cursor: int | None = None
    act: Act | None = None
    moves: tuple[str, ...] = ()
    cursor_rows: int = 1


def _beat(sheet: Sheet) -> Beat:
    """Return a sheet's beat. A result of Paxos must not appear before the bar has counted the answers."""
    is_counting = sheet.act and sheet.act.end.has_ballots and any(it.kind == "vote" for it in sheet.act.flights)
    wording = Wording(lead_in=tr("The nodes answer.") if is_counting else "")
    return Beat("sheet", -1, 0, sheet.sentence, sheet.reason, wording=wording)


class SheetShow(Show):
    """Plays a series of sheets with the same timing and animation as the beats of a run.

    The show's own run has no events, and each beat has the position -1. The pictures come from the sheets.
    """

    def __init__(self, sheets: Sequence[Sheet]) -> None:
        no_run = Timeline(TraceHeader(VERSION, source="sheets"))
        super().__init__(Story(no_run, [_beat(it) for it in sheets], Commits()))
        self.sheets = sheets
        self.terms = ()  # Sheets have no progress bar.
        self._sheet_acts = [it.act or Act(Picture(), Picture()) for it in sheets]

    def act(self, number: int) -> Act:
        return self._sheet_acts[number]
