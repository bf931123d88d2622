"""Searches for events. The user can give a text, a condition, a number, a time, a breakpoint or a watched value.

A search runs in short pieces, so the screen still reacts to keys.
"""

from __future__ import annotations

from functools import lru_cache
lazy from collections.abc import Callable

from raftlab.core.errors import RaftlabError
from raftlab.language import sentences, tr
from raftlab.session.debug.breakpoints import checked_query
from raftlab.session.debug.text_search import LineMatcher, TextSearch, search_limit
from raftlab.session.places import parse_place
from raftlab.trace.search import Matcher, QueryMatcher, TextMatcher
from raftlab.tui.prompt import Prompt
from raftlab.view.describe import describe
lazy from raftlab.session.debug.hit_search import HitSearch
lazy from raftlab.trace.query import Query
lazy from raftlab.tui.debug.screen import DebugScreen


class Searches:
    """Handles the search keys, and holds the running search. The list highlights `search_text`."""

    def __init__(self, screen: DebugScreen) -> None:
        self.screen = screen
        self.search: TextSearch | HitSearch | None = None
        self.search_text = ""
        self._last_text, self._is_condition = "", False  # The key enter repeats this search.
        self._matcher = lru_cache(maxsize=1)(LineMatcher)  # A repeated search doesn't read the log files again.
        self._nothing = ""
        self._arrived: Callable[[int], str] | None = None

    # -- what goes on ---------------------------------------------------------------------------------------------

    def begin(self, search: TextSearch | HitSearch, nothing: str, arrived: Callable[[int], str] | None = None) -> None:
        """Start a search. When it finds an event, go there.

        If the search finds no event, the screen shows the message `nothing`. After a match, it shows the result of
        `arrived(position)`.
        """
        self.screen.playing.is_on = False
        self.search, self._nothing, self._arrived = search, nothing, arrived
        self.step()
        self.screen.update_views()

    def step(self) -> None:
        """Continue the search for a short time. If the search ends, show its result."""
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
        """Stop the search, and remove the highlight of its text. Return whether there was a search or a highlight."""
        was_busy = self.search is not None or bool(self.search_text)
        self.search, self.search_text = None, ""
        return was_busy

    # -- keys -----------------------------------------------------------------------------------------------------

    def text(self) -> None:
        """Ask for a text to find."""
        hint = tr(
            "the text to find. After the search, press enter for the next match, or backspace for the previous match."
        )
        value = "" if self._is_condition else self._last_text

        def find(text: str) -> None:
            self._last_text = self.search_text = text
            self._is_condition = False
            self.again(1)

        Prompt("/", value=value, hint=hint).ask(self.screen, find)

    def until(self) -> None:
        """Ask for a condition, and go to the next event at which it becomes true."""
        hint = tr(
            'such as  {node}.term > 3  or  kind == "BecameLeader" and node == "{node}"  or  '
            "any(n.term < term for n in nodes)",
            node=self.screen.example_node,
        )
        value = self._last_text if self._is_condition else ""

        def find(text: str) -> None:
            self._last_text, self._is_condition = text, True
            self.again(1)

        Prompt(":", value=value, hint=hint, check=self._query).ask(self.screen, find)

    def _query(self, text: str) -> Query:
        """Parse a condition, and try it at the current event. Raise QueryError if it has a mistake."""
        query = checked_query(text, self.screen.workbench.breakpoints.nodes)
        session = self.screen.session
        if session.position >= 0:
            query.holds(session.state(), session.event())
        return query

    def again(self, way: int) -> None:
        """Repeat the last search, forward (`way` = 1) or backward (-1)."""
        if text := self._last_text:
            session = self.screen.session
            nothing = (
                tr("There is no later event with {text!r}.", text=text)
                if way > 0
                else tr("There is no earlier event with {text!r}.", text=text)
            )
            matcher: Matcher
            if self._is_condition:
                matcher = QueryMatcher(Query(text, describe, self.screen.workbench.breakpoints.nodes), rising=True)
            elif self.screen.following and self.screen.following.may_lack_lines():
                # After a rotation, the line numbers of the events no longer fit the files.
                matcher = TextMatcher(text, session.timeline.sentences(describe))
                nothing = sentences(nothing, tr("raftlab searches only the event sentences."))
            else:
                matcher = self._matcher(text, session.timeline)
                nothing = sentences(nothing, search_limit(session.timeline, self.screen.opened))
            self.begin(TextSearch(session.timeline, text, matcher, session.position, way), nothing)

    def go(self) -> None:
        """Ask for an event's number or for a time, and go there."""
        timeline = self.screen.session.timeline
        hints = {
            "us": tr("the number of an event, or a time: 2.5s, 250ms"),
            "clock": tr("the number of an event, or a time: 19:50:36.070, or 2.5s since the first event"),
        }
        hint = hints.get(timeline.header.unit, tr("the number of an event"))
        if timeline.header.is_own_raft:
            has_times = timeline.header.has_real_times
            hint = (
                tr("an event (12), a line (line 7), or a time (2.5s)")
                if has_times
                else tr("an event (12) or a line (line 7)")
            )
        prompt = Prompt(tr("go to"), hint=hint, check=lambda text: parse_place(text, timeline))
        prompt.ask(self.screen, lambda text: self.screen.seek(parse_place(text, timeline)))
