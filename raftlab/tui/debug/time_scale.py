"""The time scale at the bottom of the debugger. It shows the leader of each term, and faults such as crashes."""

from __future__ import annotations

from bisect import bisect_left
from typing import TYPE_CHECKING, Final

from rich.cells import cell_len

from raftlab.core.events import NodeCrashed
from raftlab.core.model import original_name
from raftlab.language import tr, tr_as
from raftlab.scene.cells import BOLD
from raftlab.scene.cells.palette import hue
from raftlab.session.clock import round_times, scale_time
from raftlab.tui.cells import Cells

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator, Sequence

    from textual import events

    from raftlab.diagnose.periods import Period
    from raftlab.scene.cells import Canvas
    from raftlab.session.debug.view import DebugView
    from raftlab.view.overview import Span

SYMBOLS: Final = {"crash": "×", "partition": "/", "cut": "/", "broken": "!"}
"""The symbol for each kind of fault. Other kinds of events get no symbol, so the scale stays readable."""
WORDS: Final = {
    "▼": tr_as("scale", "now"), "!": tr_as("scale", "broken"), "×": tr_as("scale", "down"),
    "/": tr_as("scale", "cut"),
}  # fmt: skip
"""The legend. Each word appears once, beside the first of its symbols that has room for it."""
LEGEND_WIDTH: Final = 12
"""Broken rules often come close together, and leave no room for words. So such a run gets a legend at the right."""
ROOM: Final = 14
"""The smallest distance between two time labels, in columns."""


class TimeScale(Cells):
    """Shows three lines: symbols for faults, bars for leaders, and time labels. A click goes to that time."""

    def __init__(self, choose: Callable[[int], None], *, id: str | None = None) -> None:
        super().__init__(id=id)
        self._choose = choose
        self._view: DebugView | None = None
        self._gaps: Sequence[Period] = ()
        self._legend_width = 0
        self._fault_symbols: dict[int, str] = {}
        self._faults_key: tuple[object, ...] = ()  # `_fault_symbols` is valid while `_faults` computes this key.

    def show(self, view: DebugView, gaps: Sequence[Period]) -> None:
        """Show the whole run, with an arrow at the current event of `view`. The `gaps` interrupt the bars."""
        self._view, self._gaps = view, gaps
        self.redraw()

    def on_click(self, event: events.Click) -> None:
        if self._view is not None:
            start, end = self._bounds(self._view)
            part = min(1.0, max(0.0, (event.x - 1) / max(1, self._scale_width - 3)))
            self._choose(self._view.timeline.index_at(start + round((end - start) * part)))

    @property
    def _scale_width(self) -> int:
        return self.size.width - self._legend_width

    def _bounds(self, view: DebugView) -> tuple[int, int]:
        overview = view.event_index.overview
        return overview.start_us, max(overview.end_us, view.now_us, overview.start_us + 1)

    def _x(self, view: DebugView, time_us: int) -> int:
        start, end = self._bounds(view)
        return 1 + max(0, min(self._scale_width - 3, (time_us - start) * (self._scale_width - 3) // (end - start)))

    def draw(self) -> Canvas | None:
        view = self._view
        if view is None:
            return None
        canvas, overview = self.blank(), view.event_index.overview
        palette = self.palette
        self._legend_width = LEGEND_WIDTH if any(mark.kind == "broken" for mark in overview.marks) else 0
        canvas.text(1, 1, "─" * (self._scale_width - 2), palette.faint)
        for gap in (it for it in self._gaps if it.kind in ("unsure", "gap") and not it.is_stall):
            label = tr("{leader} perhaps leads", leader=gap.node) if gap.node else tr("no known leader")
            left = self._x(view, gap.from_us) + 2
            if left + cell_len(label) + 2 < self._x(view, gap.to_us):
                canvas.text(left, 1, f" {label} ", palette.muted)
        for span in overview.spans:
            if span.term is not None:
                for from_us, to_us in self._active_times(view, span):
                    self._bar(canvas, span, self._x(view, from_us), self._x(view, to_us))
        self._symbols(canvas, view, view.workbench.break_times(), "●", palette.gold)
        self._symbols(canvas, view, (note.at_us for note in view.workbench.notes), "✎", palette.gold)
        crashes = {self._x(view, at_us): SYMBOLS["crash"] for at_us in _unlogged_crashes_us(view)}
        faults, now = crashes | self._faults(view), self._x(view, view.now_us)
        if faults.get(now) == "!":
            faults[now + 1] = "!"  # The arrow must not hide a broken rule.
        symbols = sorted((faults | {now: "▼"}).items())
        for x, symbol in symbols:
            canvas.text(x, 0, symbol, palette.ink if symbol == "▼" else palette.bad, style=BOLD)
        words = dict(WORDS)
        for y, symbol in enumerate("▼!" if self._legend_width else ""):
            canvas.text(self._scale_width, y, f"│ {symbol} {words.pop(symbol)}", palette.muted)
        for symbol, word in words.items():
            columns = [x for x, it in symbols if it == symbol]
            if start := _place_for(word, columns, canvas):
                canvas.text(start, 0, word, palette.muted)
        self._times(canvas, view)
        return canvas

    def _faults(self, view: DebugView) -> dict[int, str]:
        """Return the fault symbol for each column that has one. A run can have many faults, so this is cached."""
        key = (len(view.event_index.overview.marks), self._bounds(view), self._scale_width)
        if self._faults_key != key:
            marks = (mark for mark in view.event_index.overview.marks if mark.kind in SYMBOLS)
            self._faults_key = key
            broken_last = sorted(marks, key=lambda it: it.kind == "broken")  # No other symbol must hide a "!".
            self._fault_symbols = {self._x(view, mark.at_us): SYMBOLS[mark.kind] for mark in broken_last}
        return self._fault_symbols

    def _active_times(self, view: DebugView, span: Span) -> Iterator[tuple[int, int]]:
        """Yield the parts of a leader's time, without the crashes, pauses and silences that the diagnosis has found."""
        # An old leader gets a second span when the new leader stops. But it can have crashed before that span.
        own = ((it, where) for it, where in view.corrections if isinstance(it, NodeCrashed) and it.node == span.leader)
        ends = (it.at_us for it, where in own if max(it.at_us, view.timeline.time_of(where.stop - 1)) > span.from_us)
        from_us, to_us = span.from_us, min([span.to_us, *ends])
        names = ("", span.leader, original_name(span.leader or ""))  # A gap of the whole cluster has no node.
        first, last = (bisect_left(self._gaps, it, key=lambda gap: gap.from_us) for it in (from_us, to_us))
        earlier = (self._gaps[at] for at in reversed(range(first)))  # A pause can begin before such a second span.
        from_us = max(from_us, next((it.to_us for it in earlier if it.node and it.node in names), from_us))
        for gap in (it for it in self._gaps[first:last] if it.node in names):
            if from_us <= gap.from_us:
                yield from_us, gap.from_us
            from_us = max(from_us, gap.to_us)
        if from_us < to_us or span.from_us == span.to_us:
            yield from_us, to_us

    def _bar(self, canvas: Canvas, span: Span, left: int, right: int) -> None:
        """Draw a leader's bar between two columns."""
        palette, term = self.palette, hue(span.term)
        width = max(1, right - left)
        canvas.fill(left, 1, width, 1, palette.fills[term])
        for words in (
            tr("{leader} leads term {term}", leader=span.leader, term=span.term),
            tr("{leader} leads", leader=span.leader),
            f"{span.leader}",
        ):
            if cell_len(words) + 2 <= width:
                canvas.text(left + 1, 1, words, palette.on_fills[term])
                break

    def _symbols(self, canvas: Canvas, view: DebugView, times: Iterable[int], symbol: str, ink: str) -> None:
        for x in {self._x(view, time_us) for time_us in times}:
            canvas.text(x, 0, symbol, ink, style=BOLD)

    def _times(self, canvas: Canvas, view: DebugView) -> None:
        """Draw the time labels at round values, such as whole seconds."""
        start, end = self._bounds(view)
        unit = view.timeline.header.unit
        least = (end - start) * ROOM // max(1, self._scale_width)
        times = round_times(start, end, least, unit)
        for time_us in times:
            x, words = self._x(view, time_us), scale_time(time_us, unit, times.step)
            if x + cell_len(words) < self._scale_width:
                canvas.text(x, 2, words, self.palette.slot)


def _unlogged_crashes_us(view: DebugView) -> Iterator[int]:
    """Yield the time of each crash that only the diagnosis has found. No later event reports such a crash."""
    timeline = view.timeline
    for event, positions in view.corrections:
        if isinstance(event, NodeCrashed) and positions.stop == len(timeline):
            later = (timeline.event(it).node for it in timeline.postings("NodeCrashed") if it in positions)
            if event.node not in later:
                yield event.at_us


def _place_for(word: str, columns: list[int], canvas: Canvas) -> int | None:
    """Return a free place for a word of the legend, beside a symbol in one of the `columns`. Prefer the right side."""
    width = cell_len(word) + 3  # One space stays at the word's own symbol, and two at the next symbol.
    right = (x + 2 for x in columns if x + width < canvas.width and canvas.is_free(x + 1, 0, width))
    left = (x - width + 2 for x in columns if x >= width and canvas.is_free(x - width, 0, width))
    return next(right, None) or next(left, None)
