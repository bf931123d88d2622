"""The debug page's panel "All events", with its filter and its search."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from itertools import groupby
from typing import Final

from raftlab.core.events import SourceNoted
from raftlab.core.origin import Origin
from raftlab.language import tr
from raftlab.session.debug.text_search import LineMatcher, TextSearch
from raftlab.session.debug.view import FILTERS
from raftlab.web.elements import Child, Element, button, highlighted, tag
from raftlab.web.pages.debug.cursor import Cursor, progress
from raftlab.web.pages.debug.event_rows import EventRow, event_list, event_words
from raftlab.web.pages.debug.text_field import TextField

_ROWS: Final = 40
"""The event list is divided into blocks of this many rows. It shows three blocks around the current event."""
_NAMED_LINES: Final = 5
"""If only log lines without an event match a search, the message names this many of them."""
_STARTED_AGAIN: Final = {
    1: tr("The search started again at the first event."),
    -1: tr("The search started again at the last event."),
}


class EventsPanel:
    """Lists the events around the selected one, and finds a text or a time."""

    def __init__(self, cursor: Cursor) -> None:
        self._cursor = cursor
        self._field = TextField(tr("Find a text or a time"), partial(self._find, 1))

    @property
    def search_text(self) -> str:
        return self._field.text.strip()

    def view(self) -> Child:
        cursor, level = self._cursor, self._cursor.scans.level
        levels = (tag("option", it, value=number, selected=number == level) for number, it in enumerate(FILTERS))
        tools = (
            self._field.view(),
            button("↑", partial(self._find, -1), aria_label=tr("Find the previous match")),
            button("↓", partial(self._find, 1), aria_label=tr("Find the next match")),
            tag("select", levels, on_input=self._set_level, aria_label=tr("What the list shows")),
        )
        view, marked_position = cursor.selection.view, cursor.selection.marked
        listed, start = view.listed, max(0, view.row_of(marked_position) // _ROWS - 1) * _ROWS
        stop = start + 3 * _ROWS
        visible = (it for it in listed[start:stop] if it == marked_position or not cursor.run.is_own_note(it))
        return tag("div.tools", tools), event_list(
            cursor,
            start > 0 and button(tr("Earlier events"), partial(cursor.seek, listed[start - 1])),
            (self._shared_row(list(positions)) for _, positions in groupby(visible, self._message_of)),
            stop < len(listed) and button(tr("Later events"), partial(cursor.seek, listed[stop])),
        )

    def _set_level(self, level: str) -> None:
        self._cursor.scans.level = int(level)
        self._cursor.visit(self._cursor.selection.position)  # The selection must get the new list of events.

    def _message_of(self, position: int) -> object:
        """Return a value that is equal for events in which one node repeats one message."""
        event = self._cursor.run.timeline.event(position)
        return (event.node, event.text) if isinstance(event, SourceNoted) else position

    def _shared_row(self, positions: list[int]) -> Element:
        cursor = self._cursor
        position = cursor.selection.marked if cursor.selection.marked in positions else positions[0]
        note = tr("The node repeats this message.") if len(positions) > 1 else ""
        # The arrow keys move through the rows, so the tab key skips them.
        row = EventRow(position, event_words(cursor, position), note).view(cursor, cursor.seek, tabindex=-1)
        return highlighted(row, self.search_text)

    # -- searching ----------------------------------------------------------------------------------------------------

    def _find(self, way: int) -> None:
        cursor = self._cursor
        cursor.found_line = None
        if (position := cursor.run.position_of_time(self.search_text)) is not None:
            cursor.seek(position)
        elif self.search_text:
            cursor.search = self._search(self.search_text, way)

    def _search(self, text: str, way: int) -> Iterator[str]:
        """Go to the next (`way` = 1) or previous (-1) match. At the end of the trace, start again at its other end."""
        cursor, run = self._cursor, self._cursor.run
        place = cursor.place if run.has_lines else None
        matcher = LineMatcher(text, run.timeline, place=place, accepts=self._is_first_row_of_line)
        search_from = partial(TextSearch, run.timeline, text, matcher, way=way)
        yield from progress(search := search_from(cursor.selection.position))
        if search.found is not None:
            cursor.seek_match(search.found)
            return
        yield from progress(search := search_from(-1 if way > 0 else len(run.timeline)))
        if search.found is not None:
            cursor.seek(search.found)
            cursor.message = _STARTED_AGAIN[way]
        else:
            self._name_lines(matcher)

    def _is_first_row_of_line(self, position: int) -> bool:
        """Return whether an event has a row, and the row above it comes from another log line."""
        run = self._cursor.run
        earlier = (run.timeline.origin(it) for it in reversed(range(position)) if not run.is_own_note(it))
        before, origin = next(earlier, None), run.timeline.origin(position)
        is_same_line = before and origin and (before.file, before.line) == (origin.file, origin.line)
        return not (is_same_line or run.is_own_note(position))

    def _name_lines(self, matcher: LineMatcher) -> None:
        """Say that no event matches. If lines of the log files match, name the first few, and show the first one."""
        cursor = self._cursor
        files = (it.file for it in cursor.run.diagnosed.opened.files)
        lines = [Origin(file, line) for file in files for line in sorted(matcher.lines_in(file))]
        if not lines:
            cursor.message = tr("No event matches.")
            return
        places = ", ".join(cursor.place(it.file, it.line) for it in lines[:_NAMED_LINES])
        places += " …" if len(lines) > _NAMED_LINES else ""
        cursor.message = tr(
            "No event matches. But your text is in these lines of the log files: {places}", places=places
        )
        cursor.found_line = lines[0]
