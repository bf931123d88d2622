"""Diagnose the debugger's run, without a long wait before the first picture."""

from __future__ import annotations

from typing import Final

lazy from raftlab.session import Opened
lazy from raftlab.session.debug.diagnosed_run import DiagnosedRun
lazy from raftlab.tui.debug.screen import DebugScreen

DIAGNOSE_AT_ONCE: Final = 20_000
"""If a trace has more events than this, the screen is drawn first, and the diagnosis comes later."""
LONGEST: Final = 300_000
"""A trace with more events than this isn't diagnosed, because that would block the screen for over half a second."""
_DELAY_S: Final = 0.25


class Diagnosing:
    """Makes the diagnosis. `run` has the newest one, or is None."""

    def __init__(self, screen: DebugScreen, title: str) -> None:
        self.screen, self._title = screen, title
        self.run: DiagnosedRun | None = None

    @property
    def for_picture(self) -> DiagnosedRun | None:
        """The diagnosis if it can add crashes and remarks, or else None. It must be about the log files on the screen.

        After log files have grown, the old diagnosis stays for a moment. But its positions can be wrong.
        """
        run = self.run
        return run if run and run.opened.files and run.timeline is self.screen.session.timeline else None

    def begin(self, opened: Opened, *, opens_tab: bool) -> None:
        """Diagnose a small trace now. For a large trace, draw the screen first.

        With `opens_tab`, jump to the diagnosis of log files, unless the user has moved to another event or tab by then.
        """
        screen = self.screen
        place = screen.session.position, screen.tabs.front

        def later() -> None:
            if opened is not screen.opened:
                return  # The files have grown, and a newer diagnosis will come.
            with screen.catching_trace_errors():
                self._diagnose(opened, opens_tab=opens_tab and place == (screen.session.position, screen.tabs.front))
            screen.call_after_refresh(screen.update_views)

        if len(opened.timeline) <= DIAGNOSE_AT_ONCE:
            self._diagnose(opened, opens_tab=opens_tab)
        else:
            screen.call_after_refresh(screen.set_timer, _DELAY_S, later)

    def _diagnose(self, opened: Opened, *, opens_tab: bool) -> None:
        screen = self.screen
        self.run = run = DiagnosedRun.of(opened, self._title)
        if opened.files:
            screen.workbench.breakpoints.set_losses(run.losses)
        if opened.files and opens_tab:
            screen.tabs.front = "diagnosis"
            screen.add_class("-picture")
            if run.diagnosis.findings:
                screen.set_class(not opened.timeline.header.is_own_raft, "-steps")
                screen.session.seek(run.diagnosis.findings[0].main)
            elif run.diagnosis.hint:
                screen.session.seek(len(opened.timeline) - 1)
