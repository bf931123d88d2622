"""The time scale of the debug page. Time runs to the right, and each node has a row. Sizes are in pixels."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from functools import partial
from math import ceil
from typing import Final

from raftlab.core.widths import cells
from raftlab.diagnose.finding import ProofStep
from raftlab.diagnose.periods import Period
from raftlab.language import tr, tr_count
from raftlab.scene.colours import term_colour
from raftlab.session.clock import round_times, scale_time
from raftlab.trace import Timeline
from raftlab.view.clock_words import span
from raftlab.web.elements import Child, Element, button, tag
from raftlab.web.page import Browser
from raftlab.web.pages.debug.time_window import TimeWindow
from raftlab.web.sheet import term_style

_TOP: Final = 32  # the height of the pins above the rows
_ROW: Final = 32  # the height of a row
_LETTER: Final = 9  # the width of a letter
_PIN: Final = 30  # the smallest distance between two pins
_NAME_MARGIN: Final = 28  # the gap between the longest name and the rows
_LONGEST_NAME: Final = 18  # in letters
_LONGEST_NAME_ON_PHONE: Final = 6
_RIGHT_MARGIN: Final = 14
_LATE_LABEL: Final = 90  # the width of a late leader's label
_TIME_LABEL: Final = 120  # the smallest distance between two time labels
_SAME_PLACE: Final = 8  # Periods of one kind whose ends are this close count as one.
_SMALLEST_MARK: Final = 6
_CRASH: Final = 8  # the radius of a crash's mark
_ELECTION: Final = 7  # the radius of a lost election's mark
_ZOOM: Final = 3  # One click zooms by this factor.
_MOST_ROWS: Final = 15
TWO_COLUMNS_PX: Final = 1200
"""From this width of the window on, debug.css puts the diagnosis beside the time scale."""
_KINDS: Final = {
    "unknown": tr("not known: the node logs nothing about Raft"),
    "quiet": tr("pale line: no news about its role (normal for a follower)"),
    "first-line": tr("the node's first Raft line"),
    "silent": tr("the node went down during this time"),
    "leads": tr("leader"),
    "unsure": tr("perhaps the leader"),
    "old": tr("old leader"),
    "cut": tr("cut off"),
    "paused": tr("paused"),
    "stopped": tr("stopped"),
    "down": tr("stopped or crashed"),
    "restart": tr("restarted"),
    "crashed": tr("crashed"),
    "gap": tr("no leader"),
    "shutdown": tr("no known leader during the shutdown"),
    "lost": tr("tried to become the leader"),
    "removed": tr("removed"),
}
"""The label for each kind of period. The periods are drawn in this order."""
_ERROR: Final = tr("stopped with an error")


class TimeScale:
    """Draws when each node was the leader, cut off or down. `rows[node]` is true if its log file is open.

    `is_unsure` means that the files can miss a leader, so a gap is only a time without a known leader.
    The scale covers all `steps`, because a slow write or a pause can begin before the first log line.
    The line of a node in `added_us` begins at that time. `labels` has the names that differ in the trace.
    """

    def __init__(
        self,
        browser: Browser,
        timeline: Timeline,
        rows: dict[str, bool],
        periods: Sequence[Period],
        *,
        is_unsure: bool = False,
        steps: Sequence[ProofStep] = (),
        added_us: dict[str, int] | None = None,
        labels: dict[str, str] | None = None,
    ) -> None:
        self._added_us = added_us or {}
        self._labels = {it: (labels or {}).get(it, it) for it in list(rows)[:_MOST_ROWS]}
        self._browser, self._timeline = browser, timeline
        self._rows = dict(list(rows.items())[:_MOST_ROWS])
        self._left_out = len(rows) - len(self._rows)
        self._y = {name: _TOP + _ROW * place + _ROW // 2 for place, name in enumerate(self._rows)}
        self._bottom = _TOP + _ROW * len(self._rows)
        self._periods = [it for kind in _KINDS for it in periods if it.kind == kind and it.node in ("", *self._y)]
        self._words = _KINDS if all(rows.values()) and not is_unsure else _KINDS | {"gap": tr("no known leader")}
        self._window = TimeWindow(timeline, min([timeline.time_of(0), *(it.at_us for it in steps)]))
        leads = (it for it in self._periods if it.kind == "leads")
        self._last_lead = max(leads, key=lambda it: it.from_us, default=None)
        self._visible: list[Period] = []
        self._visible_key: tuple[int, ...] = ()  # `_visible` is valid while `_shown` computes this key.

    def show(self, times: Sequence[int]) -> None:
        """Zoom so that the reader can see the steps at these times."""
        self._window.show_steps(times, self._periods)

    @property
    def _left(self) -> int:
        """Return where the rows begin. The names of the nodes come before this."""
        longest = max(map(cells, self._labels.values()), default=0)
        most = _LONGEST_NAME_ON_PHONE if self._browser.is_phone else _LONGEST_NAME
        return _NAME_MARGIN + _LETTER * min(longest, most)

    @property
    def _width(self) -> int:
        """Return the width that debug.css leaves for the drawing, inside the margins of the page and of the card."""
        width = self._browser.width
        if width >= TWO_COLUMNS_PX:
            return (width - 104) // 2 - 40
        return max(260, width - (60 if self._browser.is_phone else 120))

    @property
    def _late_leader(self) -> Period | None:
        """Return the last leader's period, if the files end so soon that its bar has no room for a label."""
        lead, end_us = self._last_lead, self._timeline.end_us
        if not lead or lead.to_us < end_us or not self._window.shows(end_us):
            return None
        # The label needs a sixth of the scale.
        return lead if 6 * (end_us - lead.from_us) < self._window.length_us else None

    @property
    def _right(self) -> int:
        """Return where the rows end. A late leader's label comes after this end."""
        return self._width - (_LATE_LABEL if self._late_leader else _RIGHT_MARGIN)

    def _x(self, time_us: int) -> int:
        part = min(1, max(0, (time_us - self._window.start_us) / self._window.length_us))
        return round(self._left + part * (self._right - self._left))

    def _is_visible(self, period: Period) -> bool:
        if period.kind in ("old", "shutdown"):  # These periods are pale, so they need some width.
            return self._x(period.to_us) - self._x(period.from_us) >= _SMALLEST_MARK
        return self._window.start_us <= period.to_us and period.from_us <= self._window.end_us

    def view(
        self, steps: Sequence[ProofStep], position: int, go: Callable[[int], None], now_us: int | None = None
    ) -> Element:
        """Return the time scale. A click calls `go` with the nearest event.

        The cursor is at `now_us`, or else at the event at `position`.
        """
        now_us = self._timeline.time_of(position) if now_us is None else now_us
        if not self._window.shows(now_us):
            self._window.zoom(now_us, self._window.length_us)

        def point(x: float, y: float) -> None:
            part = (x * self._width - self._left) / (self._right - self._left)
            time_us = self._window.start_us + round(max(0, part) * self._window.length_us)
            before = max(0, self._timeline.index_at(time_us))
            near = before, min(before + 1, len(self._timeline) - 1)
            go(min(near, key=lambda it: abs(self._timeline.time_of(it) - time_us)))

        shown = self._shown()
        radii = list(self._radii(shown))
        lost_terms = {it.term for it, radius in zip(shown, radii, strict=True) if it.kind == "lost" and radius}
        pins = list(self._pins(steps, position, go))
        drawing = tag(
            "svg", self._names(), self._times(), pins,
            tag("path.now", d=f"M{self._x(now_us)} {_TOP - 4}V{self._bottom + 2}"),
            # Draw the periods last, so no line covers their words.
            map(self._period, shown, radii),
            viewBox=f"0 0 {self._width} {self._bottom + 22}", on_point=point, role="img", aria_label=tr('Time scale'),
        )  # fmt: skip
        signs = _legend(shown, lost_terms, self._words)
        more = tr_count("{count} more node isn't shown", "{count} more nodes aren't shown", self._left_out)
        zooms = (
            button(label, partial(self._window.zoom, now_us, length_us), data_keys=keys)
            for label, length_us, keys in (
                (tr("Zoom in"), self._window.length_us // _ZOOM, "+ ="),
                (tr("Zoom out"), self._window.length_us * _ZOOM, "-"),
                (tr("Show all"), self._window.whole_us, "0"),
            )
        )
        left_out = self._left_out > 0 and tag("span", more)
        pin = bool(pins) and tag("span.is-step", tr("step of the diagnosis"))
        legend = tag("div.legend", pin, signs, left_out, tag("div.row", zooms))
        return tag("section.card.time-scale", drawing, self._hidden(), legend)

    def _hidden(self) -> Child:
        """Say how much time is hidden at the left and at the right."""
        if self._timeline.header.unit == "step":
            return None
        before_us = self._window.start_us - self._window.first_us
        after_us = self._window.whole_us - self._window.length_us - before_us
        before = before_us > 0 and tr("← {duration} not shown", duration=span(before_us))
        after = after_us > 0 and tr("{duration} not shown →", duration=span(after_us))
        # The line stays even if it is empty, so a zoom doesn't move the buttons below it.
        return tag("p.hidden-time", tag("b", before), tag("b", after))

    def _shown(self) -> list[Period]:
        """Return the visible periods. If several periods of one kind cover the same place, return only one of them."""
        key = self._window.start_us, self._window.length_us, self._width
        if self._visible_key != key:
            places = {
                (it.kind, it.node, self._x(it.from_us) // _SAME_PLACE, self._x(it.to_us) // _SAME_PLACE): it
                for it in self._periods
                if self._is_visible(it)
            }
            self._visible, self._visible_key = list(places.values()), key
        return self._visible

    def _names(self) -> Iterator[Child]:
        letters = (self._left - _NAME_MARGIN) // _LETTER
        for name, y in self._y.items():
            label = self._labels[name]
            yield tag("text", label if len(label) <= letters else f"…{label[1 - letters :]}", y=y)
            if self._rows[name]:
                left = self._x(self._added_us.get(name, self._window.start_us))
                yield tag("path", d=f"M{left} {y}H{self._right}")
            elif x := self._free_place(name, cells(tr("no log file")) * _LETTER):
                yield tag("text.no-file", tr("no log file"), x=x, y=y)

    def _bars(self, node: str) -> list[tuple[int, int]]:
        """Return the left and the right end of each visible bar in a node's row."""
        bars = (it for it in self._shown() if it.node == node and it.kind in ("leads", "unsure"))
        return sorted((self._x(it.from_us), self._x(it.to_us)) for it in bars)

    def _free_place(self, node: str, width: int) -> int:
        """Return the first x at which no bar covers a label, or 0 if the row has no room."""
        x = self._left
        for left, right in self._bars(node):
            if left < x + width:
                x = max(x, right + 14)
        return x if x + width <= self._right else 0

    def _times(self) -> Iterator[Child]:
        unit = self._timeline.header.unit
        least_us = ceil(self._window.length_us * _TIME_LABEL / (self._right + _RIGHT_MARGIN - self._left))
        times = round_times(self._window.start_us, self._window.end_us, least_us, unit)
        for time_us in times:
            words = scale_time(time_us, unit, times.step)
            if unit == "step":  # The label says "event", because on this page a step belongs to the diagnosis.
                words = tr("event {position:,}", position=max(0, self._timeline.index_at(time_us)))
            if self._x(time_us) + cells(words) * _LETTER / 2 < self._width + _RIGHT_MARGIN:
                yield tag("text.tick", words, x=self._x(time_us), y=self._bottom + 14)

    def _radii(self, periods: list[Period]) -> Iterator[int]:
        """Yield the radius of each period's mark, or 0 if the period gets no mark. Marks of one kind can overlap.

        Crashes come before lost elections in `periods`, so they get their room first.
        """
        marked: dict[str, list[Period]] = {it.node: [] for it in periods}
        for period in periods:
            marks, x = marked[period.node], self._x(period.from_us)
            has_mark = period.kind == "lost" or (period.kind == "crashed" and period.from_us >= self._window.start_us)
            gaps = (abs(x - self._x(it.from_us)) - (0 if it.kind == period.kind else _CRASH) for it in marks)
            if has_mark and all(gap >= _SMALLEST_MARK for gap in gaps):
                marks.append(period)
                yield _ELECTION if period.kind == "lost" else _CRASH
            else:
                yield 0

    def _period(self, period: Period, radius: int) -> Element:
        kind, term = period.kind, period.term
        x, y = self._x(period.from_us), self._y.get(period.node, 0)
        width = max(2, self._x(period.to_us) - x)
        line, bar = tag("path", d=f"M{x} {y}h{width}"), tag("rect", x=x, y=y - 13, width=width, height=26, rx=6)
        begins = period.from_us >= self._window.start_us
        shapes: Child = line
        match kind:
            case "gap" | "shutdown":
                shapes = tag("rect", x=x, y=_TOP, width=width, height=self._bottom - _TOP, rx=5)
            case "leads":
                shapes = bar, tag("text", self._leader_words(period, x, width), x=x + 8, y=y)
                if period is self._late_leader:
                    shapes = *shapes, tag("text.beside", f"← {self._words[kind]}", x=self._right + 8, y=y)
            case "cut":  # Draw the line below the middle of the row, so it doesn't cross the text in a leader's bar.
                shapes = tag("path", d=f"M{x} {y + 11}h{width}")
            case "unsure":
                words = tr("term {term}", term=term) if term else ""
                shapes = bar, tag("text", words if cells(words) * _LETTER + 24 < width else "", x=x + 8, y=y)
            case "unknown":
                shapes = line, tag("path.dots", d=f"M{x} {y}h{width}")
            case "removed":  # The word is at the end of the row, where a removed node has no marks.
                words = self._words[kind]
                x = self._width - _RIGHT_MARGIN - (cells(words) - 1) * _LETTER
                shapes = all(right < x for _, right in self._bars(period.node)) and tag("text", words, x=x, y=y)
            case "first-line":
                shapes = tag("rect", x=x - 4, y=y - 4, width=8, height=8)
            case "restart":
                shapes = tag("polygon", points=f"{x},{y - 6} {x + 10},{y} {x},{y + 6}")
            case "old":
                shapes = bar
            case "lost":  # Draw a diamond without a number. A circle with a number is a step of the diagnosis.
                corners = f"{x - radius},{y} {x},{y - radius} {x + radius},{y} {x},{y + radius}"
                shapes = radius > 0 and tag("polygon", points=corners)
            case "crashed" if radius:
                cross = tag("path.sign", d=f"M{x - 3} {y - 3}l6 6m0 -6l-6 6")
                shapes = line, tag("circle", cx=x, cy=y, r=radius), cross
            case "down" if begins:
                shapes = line, tag("text", "?", x=x + 3, y=y)
            case "stopped" if begins:  # Draw a square, because a line would hide behind the cursor.
                crashes = (
                    self._x(it.from_us) for it in self._shown() if (it.kind, it.node) == ("crashed", period.node)
                )
                x = min([x, *(it - 2 * _CRASH for it in crashes if it >= x)])  # A failed start must not cover it.
                shapes = line, tag("rect.stop", x=x - 5, y=y - 5, width=10, height=10)
        style = "" if kind == "lost" and not term else term_style(term, self._browser)
        return tag(f"g.is-{kind}", tag("title", _ERROR if period.is_error else self._words[kind]), shapes, style=style)

    def _leader_words(self, lead: Period, x: int, width: int) -> str:
        """Return the longest label that fits into a leader's bar, or "". The bar begins at `x`."""
        texts = [tr("leader")]
        if term := lead.term:
            texts = [
                tr("{node} leads term {term}", node=self._labels[lead.node], term=term),
                tr("term {term}", term=term),
            ]
        room = width - 12 - min(10, width // 3)  # The circle of a crash can cover the end of the bar.
        begin_us = max(lead.from_us, self._window.start_us)
        for it in self._periods:  # The stripes of a pause must not cross the words.
            if (it.kind, it.node) == ("paused", lead.node) and it.to_us > begin_us:
                room = min(room, self._x(it.from_us) - x - 8)
        return next((it for it in texts if cells(it) * _LETTER < room), "")

    def _pins(self, steps: Sequence[ProofStep], position: int, go: Callable[[int], None]) -> Iterator[Child]:
        """Yield a numbered pin for each visible step. Crowded pins move apart, but still point to their times."""
        middle = self._width + _PIN
        for number, step in reversed(list(enumerate(steps, 1))):
            if self._window.shows(step.at_us):
                x = self._x(step.at_us)
                middle = max(min(x, middle - _PIN), number * _PIN - 16)
                yield tag(
                    "g.pin", tag("path", d=f"M{middle} 25L{x} {_TOP}V{self._bottom}"),
                    tag("circle", cx=middle, cy=13, r=12), tag("text", str(number), x=middle, y=13),
                    on_click=partial(go, step.event), aria_current=step.event == position and "step",
                )  # fmt: skip


def _legend(shown: list[Period], lost_terms: set[int], words: dict[str, str]) -> Child:
    """Explain each kind of period in `shown`. `lost_terms` has the terms of the lost elections with a mark, or 0."""
    kinds = dict.fromkeys(it.kind for it in shown if it.kind != "removed")
    # An election and a leader's bar have the colour of their term. The legend shows the first of these colours.
    fills = {it.kind: f"--fill:{term_colour(it.term)}" for it in reversed(shown) if it.term or it.kind == "leads"}
    if any(errors := [it.is_error for it in shown if it.kind == "crashed"]):
        words = words | {"crashed": _ERROR if all(errors) else tr("crashed, or stopped with an error")}
    if len(lost_terms) > 1:
        words = words | {"lost": tr("tried to become the leader (the colour changes with each term)")}
    if len(led := sorted({it.term or 0 for it in shown if it.kind in ("leads", "unsure")})) > 1:
        words = words | {"leads": tr("leader (the colour changes with each term)")}
        # With only one colour, a follower in the picture could look like a leader.
        fills["leads"] = f"--fill:linear-gradient(90deg, {term_colour(led[-2])} 50%, {term_colour(led[-1])} 0)"
    signs = (tag(f"span.is-{it}", words[it], style=fills.get(it)) for it in kinds if it != "lost" or any(lost_terms))
    no_term = not all(lost_terms) and tag("span.is-lost", tr("tried to become the leader, but logged no new term"))
    return signs, no_term
