"""Find events: by a text, by a condition, by a number or a time, by what a breakpoint or a watch waits for.

A search goes on slice by slice, so that the screen answers keys in the meantime.
"""

from __future__ import annotations

from time import perf_counter
from typing import TYPE_CHECKING

from raftlab.core.errors import RaftlabError
from raftlab.trace.search import QueryMatcher, TextMatcher, sweep
from raftlab.tui.clock import parse_place
from raftlab.tui.prompt import Prompt
from raftlab.view.describe import describe

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from raftlab.session.search import Search
    from raftlab.trace import Timeline
    from raftlab.trace.query import Query
    from raftlab.trace.search import Matcher
    from raftlab.tui.debug.screen import DebugScreen


class Searches:
    """The keys / : g and enter, and the search that is going on. `needle` is the text that was searched last."""

    def __init__(self, screen: DebugScreen) -> None:
        self.screen = screen
        self.search: Hunt | Search | None = None
        self.needle = ""
        self._last: tuple[str, bool] = ("", False)
        self._nothing = ""
        self._arrived: Callable[[int], str] | None = None

    # -- what goes on ---------------------------------------------------------------------------------------------

    def begin(self, search: Hunt | Search, nothing: str, arrived: Callable[[int], str] | None = None) -> None:
        """Go where a search leads.

        Args:
            search: what looks for an event.
            nothing: what is said if there is none.
            arrived: returns what is said of the event that was found.
        """
        self.screen.session.playing = False
        self.search, self._nothing, self._arrived = search, nothing, arrived
        self.step()
        self.screen.update_views()

    def step(self) -> None:
        """Search for another moment."""
        search = self.search
        if search is None:
            return
        try:
            search.step()
        except RaftlabError as error:
            self.search = None
            self.screen.say(str(error))
            return
        if not search.over:
            return
        self.search = None
        if search.found is None:
            self.screen.say(self._nothing)
            return
        self.screen.seek(search.found)
        if self._arrived is not None:
            self.screen.say(self._arrived(search.found))

    def stop(self) -> bool:
        """Stop searching. False: there was nothing to stop."""
        was_busy = self.search is not None or bool(self.needle)
        self.search, self.needle = None, ""
        return was_busy

    # -- keys -----------------------------------------------------------------------------------------------------

    def text(self) -> None:
        """Ask for a text to find."""
        hint = "the text to find. Then enter goes to the next match, and backspace to the previous one."
        value = "" if self._last[1] else self._last[0]

        def find(text: str) -> None:
            self._last, self.needle = (text, False), text
            self.again(1)

        Prompt("/", value=value, hint=hint).ask(self.screen, find)

    def until(self) -> None:
        """Ask for a condition, and go to the next event at which it comes to hold."""
        hint = (
            'such as  n2.term > 3  or  kind == "BecameLeader" and node == "n2"  or  any(n.term < term for n in nodes)'
        )
        value = self._last[0] if self._last[1] else ""

        def find(text: str) -> None:
            self._last = (text, True)
            self.again(1)

        Prompt(":", value=value, hint=hint, check=self._query).ask(self.screen, find)

    def _query(self, text: str) -> Query:
        from raftlab.trace.query import Query

        query = Query(text, describe)
        session = self.screen.session
        if session.position >= 0:
            query.holds(session.state(), session.event())
        return query

    def again(self, way: int) -> None:
        """Search once more, forwards (way 1) or backwards (-1)."""
        from raftlab.trace.query import Query

        text, is_condition = self._last
        if text:
            query = Query(text, describe) if is_condition else None
            session = self.screen.session
            nothing = f"There is no {'later' if way > 0 else 'earlier'} event with {text!r}."
            self.begin(Hunt(session.timeline, text, session.position, way, query=query), nothing)

    def go(self) -> None:
        """Ask for a place to go to."""
        timeline = self.screen.session.timeline
        times = {"us": "2.5s, 250ms", "clock": "19:50:36.070, or 2.5s since the first event"}
        unit = timeline.header.unit
        hint = f"the number of an event{f', or a time: {times[unit]}' if unit in times else ''}"
        prompt = Prompt("go to", hint=hint, check=lambda text: parse_place(text, timeline))
        prompt.ask(self.screen, lambda text: self.screen.seek(parse_place(text, timeline)))


class Hunt:
    """Looks for the next position (way 1) or the previous one (-1) that matches a text, or a predicate.

    Of a predicate about the state it looks for where that comes to hold. `found` is the position once there is one;
    `over` says that the search has ended, with or without. Where the trace is still being loaded, it waits for more.
    """

    def __init__(self, timeline: Timeline, what: str, start: int, way: int, *, query: Query | None = None) -> None:
        self.what, self.query, self.way = what, query, way
        self.found: int | None = None
        self.over = False
        self._timeline = timeline
        self._matcher: Matcher = (
            TextMatcher(what, timeline.sentences(describe)) if query is None else QueryMatcher(query, rising=True)
        )
        self._begin = self._at = start + 1 if way > 0 else start
        self._sweep = self._go_on()

    @property
    def words(self) -> str:
        """What it looks for, and how far it has got."""
        whole = len(self._timeline) - self._begin if self.way > 0 else self._begin
        part = abs(self._at - self._begin) / max(1, whole)
        return f"searching {self.what!r} {part:.0%} · esc stops"

    def step(self, budget_s: float = 0.02) -> None:
        """Go on for about that long.

        Raises:
            QueryError: the predicate asks for something that isn't there.
            TraceError: the trace can't be read there.
        """
        until = perf_counter() + budget_s
        while not self.over:
            block = next(self._sweep, None)
            if block is None:
                if self.way > 0 and self._waits():
                    self._sweep = self._go_on()
                    return
                self.over = True
                return
            self._at, matches = block
            if matches:
                self.found, self.over = matches[0], True
                return
            if perf_counter() >= until:
                return

    def _go_on(self) -> Iterator[tuple[int, list[int]]]:
        """Look through what hasn't been looked at, as far as it is there."""
        if self.way > 0:
            return sweep(self._timeline, self._matcher, self._at, len(self._timeline), 1)
        return sweep(self._timeline, self._matcher, 0, self._at, -1)

    def _waits(self) -> bool:
        """Whether there is more to look at, or will be."""
        timeline = self._timeline
        loading = not timeline.complete and timeline.failure is None
        return loading or self._at < len(timeline)
