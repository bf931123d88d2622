"""The reader's place in a run on the debug page, and the search that can move it."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from typing import Final

from raftlab.core.origin import Origin
from raftlab.diagnose.finding import Finding
from raftlab.language import tr
from raftlab.session.debug.diagnosed_run import DiagnosedRun
from raftlab.session.debug.hit_search import HitSearch
from raftlab.session.debug.loaded_run import LoadedRun
from raftlab.session.debug.scans import DebugScans
from raftlab.session.debug.selection import Selection
from raftlab.session.debug.text_search import TextSearch
from raftlab.session.debug.workbench import Workbench
from raftlab.web.page import Browser
from raftlab.web.pages.debug.log_lines import shown_group
from raftlab.web.pages.debug.time_scale import TWO_COLUMNS_PX

_WORK_S: Final = 0.02
"""One piece of background work takes about this long, so the page still reacts to the reader."""


class Cursor:
    """Holds the current `selection`. The card and all panels show it, and move it with these methods.

    `place` turns a file and a line number into a label, such as "n1.log:42".

    Attributes:
        group: If the log files are about several Raft groups, this is the group of the run.
        search: The running search. Each item is a status line for one more piece of its work.
        message: This text appears above the open panel until the next move.
        found_line: A search has found this log line, which has no event.
        scroll_request: This is the number of the last request to scroll to the picture. None cancels the request.
        shows_context: The reader wants to see the lines around the selected event's log line.
    """

    def __init__(self, browser: Browser, diagnosed: DiagnosedRun, place: Callable[[str, int], str]) -> None:
        self.browser, self.place = browser, place
        self.scans = DebugScans(Workbench(diagnosed.timeline, broken={it.position for it in diagnosed.opened.broken}))
        self.search: Iterator[str] | None = None
        self.message = ""
        self.found_line: Origin | None = None
        self.scroll_request: int | None = None
        self.shows_context = False
        self.turn_to(diagnosed, 0)

    @property
    def run(self) -> LoadedRun:
        return self.selection.run

    def place_of(self, position: int) -> str:
        """Return an event's file and line, such as "n1.log:42", or "" if the event has none."""
        origin = self.run.timeline.origin(position)
        return self.place(origin.file, origin.line) if origin else ""

    # -- moving -------------------------------------------------------------------------------------------------------

    def _select(self, selection: Selection) -> None:
        self.selection, self.search, self.message, self.found_line = selection, None, "", None
        # In one column, the list and the search field are below the picture. The page must not scroll away from them.
        if self.browser.width >= TWO_COLUMNS_PX:
            self._scroll_to_picture()

    def _scroll_to_picture(self) -> None:
        # The browser scrolls only when `data_reveal` changes. So each request needs another number than the last one.
        self.scroll_request = (self.scroll_request or 0) + 1

    def turn_to(self, diagnosed: DiagnosedRun, position: int) -> None:
        """Go to an event of another run. The breakpoints stay."""
        self.group = shown_group(diagnosed.timeline)
        self._select(Selection.at(LoadedRun(diagnosed, self.scans), position, diagnosed.shown_findings))

    def seek(self, position: int) -> None:
        """Go to an event, and list its causes in the panel "Why?"."""
        self._select(self.selection.seek(position))

    def visit(self, position: int) -> None:
        """Go to an event, but keep the old list of causes."""
        self._select(self.selection.visit(position))

    def seek_step(self, position: int, finding: Finding | None, *, scrolls: bool) -> None:
        """Go to the step of `finding` that points to this event. If there is no such step, go only to the event."""
        self._select(self.selection.seek_step(position, finding))
        if scrolls:
            self._scroll_to_picture()
        else:
            self.scroll_request = None

    def step(self, way: int) -> None:
        """Go to the list's next (`way` = 1) or previous (-1) event."""
        self._scroll_to_picture()
        if (position := self.run.neighbour(self.selection.view, way)) is not None:
            self.seek(position)
        else:
            self.message = tr("The list has no later event.") if way > 0 else tr("The list has no earlier event.")

    # -- searching ----------------------------------------------------------------------------------------------------

    def seek_match(self, position: int) -> None:
        """Go to an event that a search has found, and name the breakpoints that match it."""
        self.seek(position)
        self.message = self.scans.workbench.breakpoints.hit_words(position)

    @property
    def is_busy(self) -> bool:
        """Whether `work` has something to do."""
        return self.search is not None or self.scans.behind

    def work(self) -> None:
        """Do a short piece of work: continue the search, or else look for matches of the breakpoints."""
        search, self.search = self.search, None  # An error ends the search.
        if search is None:
            self.scans.catch_up(_WORK_S, self.selection.position)
        elif (status := next(search, None)) is not None:
            self.search, self.message = search, status


def progress(search: TextSearch | HitSearch) -> Iterator[str]:
    """Run a search to its end. Yield its status line between the pieces of its work."""
    search.step()
    while not search.over:
        yield search.words
        search.step()
