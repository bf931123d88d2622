"""Shows two runs side by side: the original run, and the same run without one command. Both show the same moment.

A narrow window shows only one of the runs.
"""

from __future__ import annotations

from functools import partial
from typing import ClassVar, Final

from rich.cells import cell_len
from textual.app import ComposeResult
from textual.binding import BindingType
from textual.containers import Horizontal, Vertical
from textual.screen import Screen

from raftlab.core.widths import padded
from raftlab.language import tr, tr_as
from raftlab.scene.cells import BOLD
from raftlab.scene.moment import Moments
from raftlab.session import Session
from raftlab.session.clock import short_time
from raftlab.session.debug.scans import DebugScans
from raftlab.session.debug.what_if import RunSummary, compared, first_difference, summary_of
from raftlab.session.debug.workbench import Workbench
from raftlab.tui.bars import TitleLine
from raftlab.tui.debug.event_list import EventList
from raftlab.tui.debug.keys import STEP_KEYS
from raftlab.tui.keys import KeyLine, hidden, shown
from raftlab.tui.modal import is_open
from raftlab.tui.pane import Line, Pane, Piece
from raftlab.tui.playing import Playing
from raftlab.tui.scene_view import SceneView

_SCAN_S: Final = 2.0
"""The time limit for scanning a run, in seconds. The runs are short, so one scan usually reads all events."""


class CompareScreen(Screen[None]):
    """Shows the two runs of a session. `lanes[0]` is the original run, and `lanes[1]` is the changed run."""

    BINDINGS: ClassVar[list[BindingType]] = [
        *STEP_KEYS,
        shown("tab", "turn", tr("other run"), tr("switch to the other run")),
        shown("d", "difference", tr("first difference"), tr("go to the first difference")),
        shown("space", "play", tr_as("key", "play"), tr("play or pause")),
        hidden("home", "end(-1)", tr("go to the first event")),
        hidden("end", "end(1)", tr("go to the last event")),
        hidden("up", "row(-1)", tr("one row up in the list")),
        hidden("down", "row(1)", tr("one row down in the list")),
        shown("q,escape", "app.go_back", tr("back"), tr("go back to the debugger"), display="q"),
    ]
    HORIZONTAL_BREAKPOINTS = [(0, "-narrow"), (132, "-wide")]

    def __init__(self, session: Session, speed: float) -> None:
        super().__init__()
        self.session = session
        self.playing = Playing(self, session, self.update_views, speed)
        self._scans = [DebugScans(Workbench(lane.timeline)) for lane in session.lanes]
        self._moments = [Moments(lane.timeline) for lane in session.lanes]
        self._first_difference = first_difference(session.lanes[0].timeline, session.lanes[1].timeline)
        self._summaries = [summary_of(lane.timeline) for lane in session.lanes]

    def compose(self) -> ComposeResult:
        yield TitleLine(id="title")
        with Horizontal(id="runs"):
            for number in range(2):
                with Vertical(id=f"run-{number}", classes="run"):
                    yield SceneView(id=f"scene-{number}")
                    yield EventList(partial(self._choose, number), id=f"events-{number}")
        yield Pane(id="course")
        yield KeyLine(id="keys")

    def on_resize(self) -> None:
        self.call_after_refresh(self.update_views)

    on_screen_resume = on_resize

    def update_views(self) -> None:
        """Show both runs at the session's current time."""
        if not is_open(self):
            return
        session = self.session
        notes = tr("both runs are the same")
        if self._first_difference is not None:
            when = short_time(session.lanes[0].timeline.time_of(self._first_difference), "us")
            notes = tr("the first difference is at event {parted:,}, {when}", parted=self._first_difference, when=when)
        self.query_one(TitleLine).show(tr("what if"), notes, short_time(session.now_us, "us"))
        for number, (lane, scans) in enumerate(zip(session.lanes, self._scans, strict=True)):
            scans.follow(lane.timeline, _SCAN_S)
            self.query_one(f"#run-{number}").set_class(session.focus == number, "-chosen")
            view = scans.view_at(lane.timeline, lane.position)
            name = lane.title if number else tr("what happened")
            sentence = view.sentence
            place = f"{name}   " + tr(
                "event {position:,} (last: {last:,})", position=max(0, lane.position), last=len(lane.timeline) - 1
            )
            self.query_one(f"#scene-{number}", SceneView).show(
                self._moments[number].scene(lane.position, sentence, place)
            )
            self.query_one(f"#events-{number}", EventList).show(view)
        self.query_one("#course", Pane).show_lines(_table(*self._summaries))
        self.playing.follow()

    def action_step(self, way: int) -> None:
        self.playing.is_on = False
        if not self.session.step(way):
            self.app.bell()
        self.update_views()

    def action_play(self) -> None:
        self.playing.is_on = not self.playing.is_on
        self.update_views()

    def action_turn(self) -> None:
        self.session.focus = 1 - self.session.focus
        self.update_views()
        self.call_after_refresh(self.update_views)

    def _seek(self, position: int | None) -> None:
        if position is not None:
            self.playing.is_on = False
            self.session.seek(position)
            self.update_views()

    def action_difference(self) -> None:
        self._seek(self._first_difference)

    def action_end(self, way: int) -> None:
        self._seek(len(self.session.timeline) - 1 if way > 0 else 0)

    def action_row(self, way: int) -> None:
        self._seek(self.query_one(f"#events-{self.session.focus}", EventList).step(way))

    def _choose(self, number: int, position: int) -> None:
        self.session.focus = number
        self._seek(position)


def _table(was: RunSummary, would: RunSummary) -> list[Line]:
    """Return a table that compares the two runs. Where they differ, the second run's value is bold."""
    rows = compared(was, would)
    width = max(cell_len(one) for _, one, _ in rows) + 4
    return [
        (
            Piece(padded(name, 16), "muted"),
            Piece(padded(one, width)),
            Piece(other, "ink", BOLD if name and one != other else 0),
        )
        for name, one, other in rows
    ]
