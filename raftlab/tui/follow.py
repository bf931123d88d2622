"""Checks once a second whether the files have grown. A debugger that was at the last event moves to the new end."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core.errors import TraceError
from raftlab.language import tr, tr_as
from raftlab.session.following import same_place

if TYPE_CHECKING:
    from raftlab.session import Opened
    from raftlab.session.following import Following
    from raftlab.tui.debug import DebugScreen

LOOK_EVERY_S: Final = 1.0


class Follow:
    """Gives a debugger the new events of growing files. A thread reads the log files, so the screen doesn't freeze."""

    def __init__(self, screen: DebugScreen, following: Following) -> None:
        self._screen, self._following = screen, following
        self._looking = False
        self.words = tr_as("files", "following")

    def look(self) -> None:
        """Check whether the files have new events."""
        screen = self._screen
        if self._looking or not screen.session.timeline.complete or screen.session.lane.live is not None:
            return
        self._looking = True
        if self._following.ours:
            self._take(self._read())
        else:
            screen.run_worker(self._read_beside, thread=True, exclusive=True, group="follow")

    def _read(self) -> Opened | None:
        try:
            return self._following.look()
        except TraceError as error:
            self.words = (
                tr("no longer following: {error}", error=error)
                if self._following.ours
                else tr("following; {error}", error=error)
            )
            return None

    def _read_beside(self) -> None:
        self._screen.app.call_from_thread(self._take, self._read())

    def _take(self, found: Opened | None) -> None:
        """Show the new events. If the current event was the last one, go to the new last event."""
        self._looking = False
        if found is None:
            return
        screen, session = self._screen, self._screen.session
        old, position = session.timeline, session.position
        at_end = position >= screen.seen - 1
        new = found.timeline
        place = position if new is old else same_place(position, old, new)
        session.lane.timeline = new
        screen.take(found)
        session.seek(len(new) - 1 if at_end else place)
        screen.update_views()
