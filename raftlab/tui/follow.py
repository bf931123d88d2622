"""Checks once a second whether the files have grown. A debugger that was at the last event moves to the new end."""

from __future__ import annotations

import asyncio
from concurrent.futures import Future
from threading import Thread
from typing import TYPE_CHECKING, Final

from raftlab.core.errors import TraceError
from raftlab.language import tr, tr_as

if TYPE_CHECKING:
    from raftlab.session import Opened
    from raftlab.session.following import Following
    from raftlab.tui.debug import DebugScreen

LOOK_EVERY_S: Final = 1.0
_FOLLOWING: Final = tr_as("files", "following")
_READING: Final = tr("following (reading new lines)")
_GAP: Final = tr("log rotation: lines can be missing")


class Follow:
    """Gives a debugger the new events of growing files. A thread reads the log files, so the screen doesn't freeze.

    New lines can change the numbers of old events, but an open dialog still uses the old numbers. So the new events
    wait while a dialog or another screen is open.
    """

    def __init__(self, screen: DebugScreen, following: Following) -> None:
        self._screen, self._following = screen, following
        self._looking = False
        self._is_slow = False  # The current reading has taken longer than `LOOK_EVERY_S`.
        self._problem = ""
        self.warning = ""
        self._waiting: Opened | None = None
        self._was_active = False
        self._words_shown = self.words

    @property
    def words(self) -> str:
        """A text for the title line."""
        return self._problem or self.warning or (_READING if self._is_slow else _FOLLOWING)

    def look(self) -> None:
        """Begin to check whether the files have new events, unless the last check is still running."""
        screen = self._screen
        if self._looking:
            self._is_slow = True
            self._show_words()
        elif screen.session.timeline.complete and screen.session.lane.live is None:
            self._looking, self._was_active = True, screen.is_active
            if self._following.is_raftlab_trace:
                self._take(self._read())
            else:
                screen.run_worker(self._read_in_thread(), exclusive=True, group="follow")

    def _show_words(self) -> None:
        if self.words != self._words_shown:
            self._words_shown = self.words
            self._screen.update_views()

    def _read(self) -> Opened | None:
        is_trace = self._following.is_raftlab_trace
        try:
            if is_trace and isinstance(failure := self._screen.session.timeline.failure, TraceError):
                raise failure
            found = self._following.look()
        except TraceError as error:
            text = tr("no longer following: {error}") if is_trace else tr("following (problem: {error})")
            self._problem = text.format(error=error)
            return None
        self.warning = _GAP if self._following.may_lack_lines() else ""
        if found is not None:
            self._problem = ""
        return found

    async def _read_in_thread(self) -> None:
        """Read in a daemon thread. A worker thread of Textual would delay the exit until the reading is over."""
        result: Future[Opened | None] = Future()

        def read() -> None:
            try:
                result.set_result(self._read())
            except Exception as error:
                result.set_exception(error)

        result.set_running_or_notify_cancel()  # Otherwise the exit would cancel it, and `set_result` would fail.
        Thread(target=read, daemon=True).start()
        self._take(await asyncio.wrap_future(result))

    def _take(self, found: Opened | None) -> None:
        self._looking, self._is_slow, self._waiting = False, False, found or self._waiting
        # If a dialog was open when the reading began, wait: the screen might not have its answer yet.
        if self._waiting is not None and self._was_active and self._screen.is_active:
            found, self._waiting = self._waiting, None
            self._screen.take(found)
        self._show_words()
