"""The debugger's list of events. A vertical bar marks each cause of the current event.

The list reads only the visible events, so even a trace with a million events opens immediately.
"""

from __future__ import annotations

import re
from collections.abc import Callable
from functools import lru_cache
from typing import Final

from rich.cells import cell_len
from textual import events

from raftlab.core.errors import TraceError
from raftlab.core.events import ALARM, MAJOR, NOISE, Event
from raftlab.core.widths import wrap
from raftlab.language import tr
from raftlab.scene.cells import BOLD, Canvas
from raftlab.scene.cells.palette import hue
from raftlab.session.clock import row_time
from raftlab.session.debug.view import FILTERS, DebugView, words_of_event
from raftlab.tui.cells import Cells
from raftlab.tui.fitting import fit

TOP: Final = 1
"""The height of the heading, which says which events are hidden."""


class EventList(Cells):
    """Shows the events around the current event. A click on a row calls `choose` with the event's position.

    A row is one event. It has as many lines as its sentence needs.
    """

    def __init__(self, choose: Callable[[int], None], *, id: str | None = None) -> None:
        super().__init__(id=id)
        self._choose = choose
        self.top = 0
        self._view: DebugView | None = None
        self._left = 0  # The sentences begin in this column.
        self._positions: dict[int, int] = {}  # The dict's keys are lines of the canvas.

    @property
    def rows(self) -> int:
        """The number of events that fit into the widget if each needs only one line."""
        return max(1, self.size.height - TOP)

    def show(self, view: DebugView) -> None:
        """Show the list around the current event of `view`."""
        old, old_left = self._view, self._left
        self._view = view
        self._left = 3 + len(row_time(view.timeline.end_us, view.timeline.header.unit))  # The last time is the widest.
        is_same = old and (old.position, old.level, old.listing) == (view.position, view.level, view.listing)
        if is_same and self._left == old_left:
            self.redraw()  # The user might have scrolled away with the mouse.
        else:
            self._follow()

    def step(self, way: int) -> int | None:
        """Return the position of the event in the row below (`way` = 1) or above (-1) the current event."""
        return None if self._view is None else self._view.step(way)

    def page(self, way: int) -> int | None:
        """Return the position of the event that is one page below (`way` = 1) or above (-1) the current event."""
        view = self._view
        if view is None:
            return None
        row = max(0, view.row_of(view.position))
        return view.step(way, max(1, abs(self._last_row_within(view, row, way, self.rows - 1) - row)))

    def _last_row_within(self, view: DebugView, row: int, way: int, lines: int) -> int:
        """Go down (`way` = 1) or up (-1) from `row`, and return the last row that still fits into `lines` lines.

        If no row fits, the result is `row`. Outside the list, each row counts as one line.
        """
        listed, reached = view.listed, row
        while True:
            lines -= len(self._read(view, listed[row])[1]) if 0 <= row < len(listed) else 1
            if lines < 0:
                return reached
            reached, row = row, row + way

    def _follow(self) -> None:
        """Scroll as little as possible to keep the current row away from the top and the bottom."""
        view = self._view
        if view is None:
            return
        row, margin = view.row_of(view.position), self.rows // 4
        self.top = min(self.top, self._last_row_within(view, row, -1, margin + 1))
        self.top = max(self.top, self._last_row_within(view, row, -1, self.rows - margin))
        self.scroll_lines(0)

    def scroll_lines(self, rows: int) -> None:
        self.top += rows
        view = self._view
        if view is not None and self.top + self.rows > len(view.listed):
            self.top = min(self.top, self._last_row_within(view, len(view.listed) - 1, -1, self.rows))
        self.top = max(0, self.top)
        self.redraw()

    def begin_anew(self) -> None:
        self.canvas = None
        self._follow()

    def on_click(self, event: events.Click) -> None:
        if event.y in self._positions:
            self._choose(self._positions[event.y])

    # -- drawing --------------------------------------------------------------------------------------------------

    def draw(self) -> Canvas | None:
        view = self._view
        if view is None:
            return None
        canvas, listed = self.blank(), view.listed
        muted = self.palette.muted
        canvas.text(1, 0, fit(_title(view), canvas.width - 1), muted)
        if not listed:
            canvas.text(1, TOP, tr("No event yet.") if view.is_behind else tr("There is no such event."), muted)
        y, before, self._positions = TOP, "", {}
        for position in listed[self.top : self.top + self.rows]:
            event, lines = self._read(view, position)
            if y + len(lines) > canvas.height:
                break
            if event is None:
                for line_y, line in enumerate(lines, y):
                    canvas.text(1, line_y, line, self.palette.bad)
            else:
                before = self._row(canvas, y, view, position, event, lines, before)
            self._positions |= dict.fromkeys(range(y, y + len(lines)), position)
            y += len(lines)
        return canvas

    def _read(self, view: DebugView, position: int) -> tuple[Event | None, tuple[str, ...]]:
        """Return an event and the lines of its sentence. If the file can't be read, return None and the error."""
        width, height = self.size  # Textual needs some time to find the size.
        try:
            event = view.timeline.event(position)
        except TraceError as error:
            return None, (fit(str(error), width - 1),)
        return event, _wrapped(words_of_event(view.timeline, position, ()), width - self._left, max(1, height - TOP))

    def _row(
        self, canvas: Canvas, y: int, view: DebugView, position: int, event: Event, lines: tuple[str, ...], before: str
    ) -> str:
        """Draw an event, and return its time label. If that equals `before`, draw it only in the current row."""
        palette, is_chosen, left = self.palette, position == view.position, self._left
        when, level = row_time(event.at_us, view.timeline.header.unit), event.importance()
        is_cause = position in view.causes
        time_ink = palette.muted if level > NOISE or is_cause else palette.slot
        ink = palette.ink if level >= MAJOR or is_cause else time_ink
        if is_chosen:
            ink = time_ink = palette.ground
            canvas.fill(1, y, canvas.width - 1, len(lines), palette.ink)
        elif level >= ALARM:
            ink = palette.bad
        if symbols := view.workbench.symbols(position):
            canvas.text(1, y, symbols[-1], ink if is_chosen else palette.gold, style=BOLD)
        if when != before or is_chosen:
            canvas.text(2, y, when.rjust(left - 3), time_ink)
        for line_y, line in enumerate(lines, y):
            canvas.text(left, line_y, line, ink, style=BOLD if level >= MAJOR or is_chosen else 0)
            if is_cause and not is_chosen:
                canvas.text(0, line_y, "┃", palette.lines[hue(view.term)], style=BOLD)
        if view.search_text and not is_chosen:
            self._highlight(canvas, y, lines, view.search_text)
        return when

    def _highlight(self, canvas: Canvas, y: int, lines: tuple[str, ...], text: str) -> None:
        """Mark the first match of `text` in a sentence. Ignore spaces, because a line break changes them."""
        match = re.search(" *".join(map(re.escape, text.replace(" ", ""))), "".join(lines), re.IGNORECASE)
        if match is None:
            return
        above = 0  # The earlier lines have this many characters.
        for line_y, line in enumerate(lines, y):
            indent = len(line) - len(line.lstrip())
            start, stop = max(match.start() - above, indent), max(match.end() - above, 0)
            x = self._left + cell_len(line[:start])
            canvas.text(x, line_y, line[start:stop], self.palette.ground, self.palette.gold)
            above += len(line)


@lru_cache(maxsize=512)  # Each key press wraps the same sentences several times.
def _wrapped(text: str, width: int, most: int) -> tuple[str, ...]:
    """Return the lines of a sentence. Cut the sentence only if it needs more than `most` lines."""
    if cell_len(text) <= width or width < 8:
        return (fit(text, width),)
    lines = wrap(text[: 2 * width * most], width, subsequent_indent="  ", break_on_hyphens=False) or [""]
    return tuple(lines) if len(lines) <= most else (*lines[: most - 1], fit(f"{lines[most - 1]}…", width))


def _title(view: DebugView) -> str:
    """Return the line that says which events the filters hide, or "" without a filter."""
    if view.listing is not None:
        level = f", {FILTERS[view.level]}" if view.level else ""
        title = tr("only {words}: {count:,} of {total:,}")
        if view.is_behind:
            title = tr("only {words}: {count:,} of {total:,} so far")
        return title.format(words=view.listing.criteria.words + level, count=len(view.listed), total=len(view.timeline))
    hidden = len(view.timeline) - len(view.listed)
    return tr("{filter}, {hidden:,} hidden", filter=FILTERS[view.level], hidden=hidden) if view.level else ""
