"""The debugger's breakpoints: their keys, their dialog and their tab."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING

from raftlab.language import sentences, tr, tr_as, tr_count
from raftlab.session.debug.criteria import message_of
from raftlab.session.debug.hit_search import HitSearch
from raftlab.tui.chooser import EditableList, Option, RowAction
from raftlab.tui.debug.option_lines import place_words, tab_lines
from raftlab.tui.fitting import join
from raftlab.tui.pane import Line
from raftlab.tui.prompt import Prompt

if TYPE_CHECKING:
    from raftlab.session.debug.breakpoints import Breakpoint
    from raftlab.session.debug.hit_search import Track
    from raftlab.session.debug.view import DebugView
    from raftlab.session.debug.workbench import Workbench
    from raftlab.tui.debug.screen import DebugScreen


class BreakKeys:
    """Handles the keys for breakpoints: b, B, r and R."""

    def __init__(self, screen: DebugScreen) -> None:
        self.screen = screen

    def run(self, way: int) -> None:
        """Go to the next (`way` = 1) or the previous (-1) event that matches a breakpoint."""
        breakpoints = self.screen.workbench.breakpoints
        if not breakpoints.enabled:
            off = tr("All breakpoints are off.") if breakpoints.all else ""
            self.screen.say(sentences(tr("There is no active breakpoint."), off, tr("Press b to set one.")))
            return
        search = breakpoints.search(self.screen.session.position, way)
        nothing = (
            tr("No later event matches a breakpoint.") if way > 0 else tr("No earlier event matches a breakpoint.")
        )
        self.screen.searches.begin(search, nothing, breakpoints.hit_words)

    def ask(self, old: Breakpoint | None = None) -> None:
        """Ask for the condition of a new breakpoint, or let the user edit the breakpoint `old`."""
        breakpoints = self.screen.workbench.breakpoints

        def take(text: str) -> None:
            if old is not None:
                breakpoints.change(old, text)
            found = old or breakpoints.add(text)
            self.screen.update_views()
            self.screen.say(found.label)

        hint = sentences(
            tr("Type where to stop, such as `kind BecameLeader` or `{node}.term > 2`.", node=self.screen.example_node),
            self._this_event(),
        )
        value = "" if old is None else old.condition.text
        words = self.screen.workbench.suggestions()
        prompt = Prompt(tr("break at"), value=value, hint=hint, check=breakpoints.condition, following=words)
        prompt.ask(self.screen, take)

    def _this_event(self) -> str:
        """Return a hint with a condition that matches the current event, or "" before the first event."""
        session = self.screen.session
        event = session.event()
        if event is None:
            return ""
        message = message_of(event, session.timeline)
        parts = {"kind": type(event).__name__, "node": event.node, "message": message}
        condition = " ".join(f"{word} {value}" for word, value in parts.items() if value)
        return tr("This event: {condition}", condition=condition)

    def all(self) -> None:
        """Open the dialog that lists the breakpoints."""
        breakpoints = self.screen.workbench.breakpoints

        def at(value: str) -> Breakpoint:
            return next(it for it in breakpoints.all if str(it.number) == value)

        def switch(value: str) -> None:
            at(value).switch()
            self.screen.update_views()

        def delete(value: str) -> None:
            breakpoints.remove(at(value))
            self.screen.update_views()

        def run(value: str, way: int = 1) -> None:
            it = at(value)
            text = tr("searching for breakpoint {number}: {words} {part:.0%} · esc stops")
            status = partial(text.format, number=it.number, words=it.words)
            search = HitSearch(self.screen.workbench.tracks, [it.track], self.screen.session.position, way, status)
            nothing = tr("{words}: no later event matches.") if way > 0 else tr("{words}: no earlier event matches.")
            self.screen.searches.begin(search, nothing.format(words=it.label), lambda _: it.label)

        actions = (
            RowAction("right,n", tr_as("match", "next"), run),
            RowAction("left,p", tr_as("match", "previous"), lambda value: run(value, -1)),
            RowAction("space", tr("on or off"), switch, stays=True),
            RowAction("e", tr_as("key", "edit"), lambda value: self.ask(at(value))),
            RowAction("d,delete", tr_as("key", "delete"), delete, stays=True),
            RowAction("a", tr_as("key", "add"), lambda _: self.ask(), adds=True),
        )
        empty = tr("There is no breakpoint.")
        EditableList(tr("breakpoints"), lambda: break_options(self.screen.view), actions, empty).ask(self.screen, run)


def break_options(view: DebugView) -> list[Option]:
    """Return a row for each breakpoint, with its previous and its next match."""
    found = []
    for it in view.workbench.breakpoints.all:
        symbol, state = ("●", "") if it.enabled else ("○", tr_as("switch", "off"))
        note = it.condition.problem or join([state, _hits(view.workbench, it.track, view.position)], ", ")
        found.append(Option(str(it.number), f"{symbol} {it.number}  {it.words}", note))
    return found


def _hits(workbench: Workbench, track: Track, position: int) -> str:
    """Return a text that says how many events match a breakpoint, and where the nearest matches are."""
    is_whole = workbench.tracks.is_complete(track)
    times = tr_count("{count:,} time", "{count:,} times", track.count)
    parts = [times if is_whole else tr("{count:,}+ times", count=track.count)]
    if track.has(position):
        parts.append(tr("here"))
    for arrow, way in (("←", -1), ("→", 1)):
        near = workbench.tracks.certain_nearest(track, position, way)
        if near is not None:
            parts.append(f"{arrow} {place_words(workbench, near)}")
    return "  ".join(parts)


def break_lines(view: DebugView) -> list[Line]:
    """Return the lines of the tab "breaks"."""
    return tab_lines(break_options(view), tr("r: next breakpoint · R: previous · b: add one · B: edit the list"))
