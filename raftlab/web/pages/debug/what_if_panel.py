"""The debug page's panel "What if?". It repeats a simulation with one action more or less."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Final

from raftlab.core.commands import AnyCommand
from raftlab.language import tr
from raftlab.session import Lane
from raftlab.session.clock import short_time
from raftlab.session.debug.view import words_of
from raftlab.session.debug.what_if import compared, instead, summary_of, without
from raftlab.trace import Timeline
from raftlab.web.acting import Acting, switch
from raftlab.web.elements import Child, button, marked, tag
from raftlab.web.pages.debug.cursor import Cursor
from raftlab.web.pages.debug.nodes_panel import table

_MOST_COMMANDS: Final = 40
"""The panel lists this many commands, the nearest to the selected event."""


class WhatIfPanel:
    """Keeps the original run and the newest changed run. It calls `show` if the page must switch to one of them."""

    def __init__(self, cursor: Cursor, show: Callable[[Timeline], None]) -> None:
        self._cursor, self._show = cursor, show
        self._real = self._shown = Lane(cursor.run.timeline)
        self._other: Lane | None = None
        self._table: list[tuple[str, str, str]] = []
        self.acting = Acting(lambda: self._shown.timeline.state(cursor.selection.position), self._give)

    @property
    def is_possible(self) -> bool:
        return self._real.can_fork

    def switches(self) -> Child:
        """Return a button for each of the two runs, or None before the reader has changed anything."""
        if self._other is None:
            return None
        runs = (tr("What happened"), self._real), (tr("What would have happened"), self._other)
        switches = (switch(label, lane is self._shown, partial(self._turn_to, lane)) for label, lane in runs)
        return tag("div.row.runs", switches, tag("span.muted", marked(self._other.title)), id="runs")

    def view(self) -> Child:
        lane, here = self._shown, self._cursor.selection.position

        def leave_out(position: int) -> Child:
            event = lane.timeline.event(position)
            when, words = short_time(event.at_us, "us"), words_of(event)
            label = tr("Leave out: {words} ({when})", words=words, when=when)
            remove = button(tr("Leave out"), lambda: self._compare(without(lane, position)), aria_label=label)
            return tag("li", tag("time", when), tag("span", words), remove)

        commands = sorted(lane.timeline.postings("CommandGiven"), key=lambda it: abs(it - here))
        return tag(
            "div.scrolls",
            tag("div", bool(self._table) and table(self._table), data_centre=self._other and self._other.title),
            tag(
                "p.muted",
                tr("Add an action at this event, or remove an action. raftlab then runs the cluster again."),
            ),
            self.acting.view(),
            tag("ul.items", map(leave_out, sorted(commands[:_MOST_COMMANDS]))),
        )

    def _give(self, command: AnyCommand) -> None:
        self._compare(instead(self._shown, self._cursor.selection.position, command))

    def _compare(self, other: Lane) -> None:
        before = self._shown.title
        self._other = Lane(other.timeline, title=f"{before} · {other.title}" if before else other.title)
        self._table = compared(summary_of(self._real.timeline), summary_of(other.timeline))
        self._turn_to(self._other)

    def _turn_to(self, lane: Lane) -> None:
        self.acting.close()
        self._shown = lane
        self._show(lane.timeline)
