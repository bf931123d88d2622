"""The rows that the debugger's tabs and dialogs for breakpoints, watches and notes have in common."""

from __future__ import annotations

from collections.abc import Sequence

from rich.cells import cell_len

from raftlab.core.widths import padded
from raftlab.language import tr
from raftlab.scene.cells import BOLD
from raftlab.session.clock import short_time
from raftlab.session.debug.workbench import Workbench
from raftlab.tui.chooser import Option
from raftlab.tui.pane import Line, Piece


def place_words(workbench: Workbench, position: int) -> str:
    """Return an event's number and time: "1,402 at 2.610 s"."""
    unit = workbench.timeline.header.unit
    when = short_time(workbench.timeline.time_of(position), unit)
    return f"{position:,}" if unit == "step" else tr("{position:,} at {when}", position=position, when=when)


def tab_lines(options: Sequence[Option], hint: str) -> list[Line]:
    """Return the lines of a tab: a line for each option, and then the hint."""
    width = max((cell_len(option.label) for option in options), default=0)
    rows: list[Line] = [
        (Piece(padded(option.label, width), "ink", BOLD), Piece(f"  {option.note}", "muted")) for option in options
    ]
    return [*rows, *([()] if rows else []), (Piece(hint, "muted"),)]
