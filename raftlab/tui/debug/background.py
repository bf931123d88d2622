"""The debugger's background work, such as a search. It runs in short slices, so the screen still reacts to keys."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.language import tr

if TYPE_CHECKING:
    from textual.timer import Timer

    from raftlab.tui.debug.screen import DebugScreen

SLICE_S: Final = 0.012
EVERY_S: Final = 0.03
"""Background work runs in short slices. A slice takes SLICE_S seconds, and one starts every EVERY_S seconds."""
SHOW_AFTER: Final = 20
"""During background work, the whole screen is redrawn once in this many slices."""


class Background:
    """Runs a timer while there is work left."""

    def __init__(self, screen: DebugScreen) -> None:
        self.screen = screen
        self._timer: Timer | None = None
        self._slices = 0

    @property
    def _has_work(self) -> bool:
        screen = self.screen
        return not screen.session.timeline.complete or screen.searches.search is not None or screen.scans.behind

    @property
    def words(self) -> str:
        """How much of the trace is loaded or read, or "" if both are done."""
        timeline, event_index = self.screen.session.timeline, self.screen.scans.event_index
        if not timeline.complete:
            return tr("loading {progress:.0%}", progress=timeline.progress)
        return tr("reading {part:.0%}", part=event_index.seen / max(1, len(timeline))) if event_index.behind else ""

    def start_if_needed(self) -> None:
        if self._has_work and self._timer is None:
            self._timer = self.screen.set_interval(EVERY_S, self._work)

    def _work(self) -> None:
        """Do one slice of work. A search that the user has started comes first."""
        screen = self.screen
        with screen.catching_trace_errors():
            if screen.searches.search is not None:
                screen.searches.step()
            else:
                screen.scans.catch_up(SLICE_S, screen.session.position)
            self._slices += 1
            if self._has_work and self._slices % SHOW_AFTER:
                screen.show_status()
                return
            if not self._has_work and self._timer is not None:
                self._timer.stop()
                self._timer = None
            screen.update_views()
