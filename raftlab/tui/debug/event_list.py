"""The debugger's list of events. A vertical bar marks each cause of the current event.

The list reads only the visible events, so even a trace with a million events opens immediately.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from rich.cells import cell_len

from raftlab.core.errors import TraceError
from raftlab.core.events import ALARM, NOISE, TURN
from raftlab.language import tr
from raftlab.scene.cells import BOLD
from raftlab.scene.cells.palette import hue
from raftlab.session.clock import row_time
from raftlab.session.debug_view import FILTERS, words_of
from raftlab.tui.cells import Cells
from raftlab.tui.fitting import fit, top_with

if TYPE_CHECKING:
    from collections.abc import Callable

    from textual import events

    from raftlab.scene.cells import Canvas
    from raftlab.session.debug_view import View

TOP: Final = 1
"""The height of the heading, which says which events are hidden."""


class EventList(Cells):
    """Shows the events around the current event. A click on a row calls `choose` with the event's position."""

    def __init__(self, choose: Callable[[int], None], *, id: str | None = None) -> None:
        super().__init__(id=id)
        self._choose = choose
        self.top = 0
        self._view: View | None = None

    @property
    def rows(self) -> int:
        """The number of events that fit into the widget."""
        return max(1, self.size.height - TOP)

    def show(self, view: View) -> None:
        """Show the list around the current event of `view`."""
        old, self._view = self._view, view
        if old is None or (old.position, old.level, old.listing) != (view.position, view.level, view.listing):
            self._follow()
        else:
            self.redraw()

    def step(self, way: int, rows: int = 1) -> int | None:
        """Return the position of the event that is `rows` rows below (`way` = 1) or above (-1) the current event."""
        view = self._view
        if view is None:
            return None
        return view.step(way, rows)

    def _follow(self) -> None:
        """Scroll as little as possible to keep the current row away from the top and the bottom."""
        if self._view is None:
            return
        self.top = top_with(self._view.row_of(self._view.position), self.top, self.rows)
        self.scroll_lines(0)

    def scroll_lines(self, rows: int) -> None:
        count = 0 if self._view is None else len(self._view.listed)
        self.top = max(0, min(self.top + rows, count - self.rows))
        self.redraw()

    def begin_anew(self) -> None:
        self.canvas = None
        self._follow()

    def on_click(self, event: events.Click) -> None:
        row = self.top + event.y - TOP
        if self._view is not None and event.y >= TOP and row < len(self._view.listed):
            self._choose(self._view.listed[row])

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
        before = ""
        for y, position in enumerate(listed[self.top : self.top + self.rows], TOP):
            before = self._row(canvas, y, view, position, before)
        return canvas

    def _row(self, canvas: Canvas, y: int, view: View, position: int, before: str) -> str:
        """Draw an event, and return its time label. Don't repeat the label `before`, except in the current row."""
        palette, is_chosen = self.palette, position == view.position
        try:
            event = view.timeline.event(position)
        except TraceError as error:
            canvas.text(1, y, fit(str(error), canvas.width - 1), palette.bad)
            return before
        when, level, text = row_time(event.at_us, view.timeline.header.unit), event.importance(), words_of(event)
        is_cause = position in view.causes
        ink = palette.ink if level >= TURN or is_cause else palette.muted if level > NOISE else palette.slot
        ink, ground = palette.bad if level >= ALARM else ink, ""
        if is_chosen:
            ink, ground = palette.ground, palette.ink
            canvas.fill(1, y, canvas.width - 1, 1, ground)
        elif is_cause:
            canvas.text(0, y, "┃", palette.lines[hue(view.term)], style=BOLD)
        if signs := view.workbench.signs(position):
            canvas.text(1, y, signs[-1], ink if ground else palette.gold, style=BOLD)
        faint = palette.muted if level > NOISE or is_cause else palette.slot
        if when != before or is_chosen:
            canvas.text(2, y, when.rjust(9), ink if ground else faint)
        left = 12
        canvas.text(left, y, fit(text, canvas.width - left), ink, style=BOLD if level >= TURN or is_chosen else 0)
        found = text.lower().find(view.needle.lower()) if view.needle else -1
        if found >= 0 and not is_chosen:
            left += cell_len(text[:found])
            canvas.text(left, y, text[found : found + len(view.needle)], palette.ground, palette.gold)
        return when


def _title(view: View) -> str:
    """Return the line that says which events the filters hide, or "" without a filter."""
    if view.listing is not None:
        level = f", {FILTERS[view.level]}" if view.level else ""
        title = tr("only {words}: {count:,} of {total:,}")
        if view.is_behind:
            title = tr("only {words}: {count:,} of {total:,} so far")
        return title.format(words=view.listing.words + level, count=len(view.listed), total=len(view.timeline))
    hidden = len(view.timeline) - len(view.listed)
    return tr("{filter}, {hidden:,} hidden", filter=FILTERS[view.level], hidden=hidden) if view.level else ""
