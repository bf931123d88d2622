"""The widget of the space-time diagram. It chooses the events around the current one, and the nodes that fit.

The diagram marks the causes and effects of the current event, and the events that are concurrent with it.
"""

from __future__ import annotations

from bisect import bisect_right
from itertools import pairwise
from typing import TYPE_CHECKING, Final

from rich.cells import cell_len

from raftlab.core.errors import TraceError
from raftlab.language import tr, tr_count
from raftlab.session.clock import row_time, short_time
from raftlab.tui.cells import Cells
from raftlab.tui.space_time.arrows import Arrows
from raftlab.tui.space_time.diagram import draw_diagram
from raftlab.tui.space_time.page import Page, Plan
from raftlab.tui.space_time.rows import Rows, Words
from raftlab.view.space_time.lanes import lane_names, lanes_that_fit, states_of
from raftlab.view.space_time.order import relations
from raftlab.view.space_time.window import REACH, WITHOUT_NOISE, taking_part, window_at

if TYPE_CHECKING:
    from collections.abc import Callable

    from textual import events

    from raftlab.core.model import Cluster
    from raftlab.scene.cells import Canvas
    from raftlab.trace import Timeline
    from raftlab.view.space_time.arrows import Arrow
    from raftlab.view.space_time.moments import Moment
    from raftlab.view.space_time.window import Row, Window

_NARROWEST: Final = 8
_WIDEST: Final = 24
_SENTENCE: Final = 34
"""A lane is _NARROWEST to _WIDEST columns wide. The sentences beside the lanes need _SENTENCE columns."""

_NARROWEST_BESIDE_SENTENCES: Final = 13
"""If the sentences would make the lanes narrower than this, the diagram leaves them out."""
_WIDTH_FOR_UNITS: Final = 64

_SPARE_ROWS: Final = 6
"""The layout has this many extra rows above and below, so it can usually be reused for the next event."""


class SpaceTime(Cells):
    """Shows the diagram around the current event. At `level` 0, it shows all events. Level 1 hides routine events."""

    def __init__(self, choose: Callable[[int], None], *, id: str | None = None) -> None:
        super().__init__(id=id)
        self._choose = choose
        self.level = WITHOUT_NOISE
        self.top = 0
        self._foot = 1
        self._timeline: Timeline | None = None
        self._position = -1
        self._names: tuple[str, ...] = ()
        self._state: Cluster | None = None
        self._window: Window | None = None
        self._rows: list[Row] = []
        self._arrows: list[Arrow] = []
        self._words: dict[int, Words] = {}

    def show(self, timeline: Timeline, position: int, named: tuple[str, ...] = ()) -> None:
        """Show the diagram around `position`. Each node in `named` gets a column, even if it doesn't exist yet."""
        if timeline is not self._timeline:
            self._window = None
        self._timeline, self._position = timeline, position
        self._state = timeline.state(position)
        self._names = lane_names(self._state, named or timeline.header.nodes)
        self._lay_out()
        self.redraw()

    def filter(self, level: int) -> None:
        """Show all events if `level` is 0. Otherwise hide routine events."""
        self.level, self._window = min(level, WITHOUT_NOISE), None
        self._lay_out()
        self.redraw()

    @property
    def _height(self) -> int:
        return max(1, self.size.height - 1 - self._foot)

    def _lay_out(self) -> None:
        """Lay out the events around the current event, and scroll to it. Reuse the old layout if possible."""
        timeline = self._timeline
        if timeline is None or not self.size.height or not len(timeline):
            self._rows, self._arrows = [], []
            return
        position = max(0, self._position)
        first = self._rows[self.top].moment.first if self.top < len(self._rows) else -1
        is_new = self._window is None or not self._has_enough_rows(self._window, position)
        if self._window is None or is_new:
            rows = self._height * 3 // 4 + _SPARE_ROWS
            # Estimate how many events to read: use the events per row so far, and add 50%.
            known = 0 if self._window is None else len(self._window.events)
            guess = known * rows * 3 // max(1, 2 * len(self._rows))
            self._window = window_at(timeline, position, rows, rows, self.level, guess)
            self._words = {}
        self._rows = self._window.rows(position)
        self._arrows = self._window.arrows(position)
        # The current event's row appears even if the filter hides it. That shifts the rows, so find the top row again.
        self.top = next((place for place, row in enumerate(self._rows) if row.moment.first >= first), 0)
        here = _row_at(self._rows, position)
        stays = self._rows[self.top].moment.first == first and self.top <= here < self.top + self._height
        if is_new and not stays:
            self.top = here - self._height // 2
        margin = self._height // 4  # Scroll as little as possible to bring the current row into the middle half.
        self.top = min(max(self.top, here - self._height + 1 + margin), here - margin)
        self._clamp()

    def _has_enough_rows(self, window: Window, position: int) -> bool:
        """Return whether `window` has enough rows above and below `position`. At the trace's ends, fewer are enough."""
        assert self._timeline is not None
        if not window.first <= position <= window.last:
            return False
        rows = window.rows(position)
        here, needed = _row_at(rows, position), self._height * 3 // 4 + 1
        above = here >= needed or window.first == 0 or position - window.first >= REACH
        below = len(rows) - here > needed or window.last + 1 == len(self._timeline) or window.last - position >= REACH
        return above and below

    def _clamp(self) -> None:
        self.top = max(0, min(self.top, len(self._rows) - self._height))

    def begin_anew(self) -> None:
        self._window, self._foot = None, 1
        try:
            self._lay_out()
        except TraceError:  # The file has changed on disk. The screen says so when the user next moves.
            self._rows, self._arrows = [], []
        super().begin_anew()

    def scroll_lines(self, rows: int) -> None:
        """Scroll within the rows that are laid out. The current event stays the same."""
        self.top += rows
        self._clamp()
        self.redraw()

    def on_click(self, event: events.Click) -> None:
        place = self.top + event.y - 1
        if 0 < event.y <= self._height and place < len(self._rows):
            self._choose(self._rows[place].moment.main)

    # -- painting ----------------------------------------------------------------------------------------------------

    def draw(self) -> Canvas:
        theme = self.word_colours
        canvas, width = self.blank(theme.ground), self.size.width
        if self._timeline is None or self._state is None or self._window is None or not self._rows:
            canvas.text(1, 0, tr("nothing has happened yet"), theme.muted)
            return canvas
        seen = self._rows[self.top : self.top + self._height]
        first, last = seen[0].moment.first, seen[-1].moment.first
        around = _moments(self._window, min(first, self._position), max(last, self._position))
        visible = {row.moment.first for row in seen}
        between = (it for it in _moments(self._window, first, last) if it.first not in visible)
        hidden = sum(len(it.events) for it in between if it.first not in self._window.shown)
        times = _times(seen, self._timeline.header.unit, width)
        note = tr_count("{count:,} routine event hidden", "{count:,} routine events hidden", hidden)
        page = Page(
            canvas, theme, self.app.no_color, self._plan(width, seen, times), self._rows,
            relations(around, self._position) if around else {}, self._position, self.top, self._foot,
        )  # fmt: skip
        rows, arrows = Rows(page, self._arrows, self._window.before, self._words), Arrows(page, self._arrows)
        needed = draw_diagram(page, rows, arrows, times, states_of(self._state), note if hidden else "")
        foot = min(needed, self.size.height // 4)
        if foot <= self._foot:  # Never shrink the legend. Otherwise the rows would jump at each step.
            return canvas
        self._foot, here = foot, _row_at(self._rows, self._position)
        if here < self.top + len(seen):
            self.top = max(self.top, here - self._height + 1)
        return self.draw()

    def _plan(self, width: int, seen: list[Row], times: list[str]) -> Plan:
        """Choose the nodes that fit into `width`. Give each of them a column."""
        assert self._timeline is not None
        time_width = max(map(cell_len, times))
        left = 2 + time_width + 1
        space = width - left
        here = self._timeline.event(self._position) if self._position >= 0 else None
        wanted = [here.node] if here is not None and here.node else []
        first, last = seen[0].moment.first, seen[-1].moment.last
        inside = [it for it in self._arrows if any(at is not None and first <= at <= last for at in (it.sent, it.ends))]
        names, missing = lanes_that_fit(self._names, max(1, space // _NARROWEST), [*wanted, *taking_part(seen, inside)])
        count = max(1, len(names))
        with_words = space >= count * _NARROWEST_BESIDE_SENTENCES + _SENTENCE
        pitch = min(_WIDEST, (space - (_SENTENCE if with_words else 0)) // count)
        columns = {name: left + 1 + pitch * place for place, name in enumerate(names)}
        return Plan(columns, pitch - 2, left + pitch * count + 2 if with_words else 0, time_width, missing)


def _row_at(rows: list[Row], position: int) -> int:
    """Return the index of the row with the event `position`. If that event is hidden, use the row before it."""
    return max(0, bisect_right(rows, position, key=lambda row: row.moment.first) - 1)


def _moments(window: Window, first: int, last: int) -> list[Moment]:
    """Return the moments from position `first` to `last`, including those that the filter hides."""
    start, stop = window.place_of(first), window.place_of(last)
    return [] if start is None or stop is None else [row.moment for row in window.moments[start : stop + 1]]


def _times(rows: list[Row], unit: str, width: int) -> list[str]:
    """Return each row's time label, or "" where it would repeat the label above. A narrow pane leaves out the unit."""
    label_of = short_time if width >= _WIDTH_FOR_UNITS else row_time
    labels = [label_of(row.moment.at_us, unit) for row in rows]
    return ["" if label == above else label for above, label in pairwise(["", *labels])]
