"""Watches show the value of an expression, and its last change.

A value may go up and down, so its last change is found by looking at every event (in slices, see `tracks`), never by
bisection.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from raftlab.core.errors import QueryError
from raftlab.core.log import UNKNOWN
from raftlab.language import tr
from raftlab.session.search import Search, Tracks
from raftlab.trace.expression import Expression, value_text
from raftlab.view.describe import describe

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from raftlab.core.events import Event
    from raftlab.core.model import Cluster
    from raftlab.session.search import Track
    from raftlab.trace.postings import Alternatives


class Changing:
    """Sees where an expression's value changes. It is a `Looker`.

    Before the first event it is not known, so that the first value is a change.
    """

    needs_state = True
    required: Sequence[Alternatives] = ()

    def __init__(self, expression: Expression) -> None:
        self._expression = expression
        self.state_alone = expression.about_state_alone
        self._value: Any = UNKNOWN

    def begin(self, cluster: Cluster, event: Event | None) -> None:
        self._value = UNKNOWN if event is None else self._ask(cluster, event)

    def sees(self, cluster: Cluster, event: Event, position: int) -> bool:
        value = self._ask(cluster, event)
        if value == self._value and type(value) is type(self._value):
            return False
        self._value = value
        return True

    def _ask(self, cluster: Cluster, event: Event) -> Any:
        try:
            return self._expression.value(cluster, event)
        except QueryError:
            return UNKNOWN  # the watch itself tells what is wrong


class Watch:
    """A watched expression. `track` has its changes."""

    def __init__(self, expression: Expression, track: Track) -> None:
        self.expression = expression
        self.track = track

    @property
    def words(self) -> str:
        """The expression."""
        return self.expression.text

    def value(self, cluster: Cluster, event: Event | None) -> str:
        """Its value in a state, in words; "not known" before the first event."""
        try:
            return value_text(UNKNOWN if event is None else self.expression.value(cluster, event))
        except QueryError as error:
            return str(error)


class Watches:
    """The watches over some tracks, in the order in which they were set."""

    def __init__(self, tracks: Tracks, nodes: Iterable[str] = ()) -> None:
        self.tracks = tracks
        self.all: list[Watch] = []
        self.nodes = tuple(nodes)

    def expression(self, text: str) -> Expression:
        """Parse an expression.

        Raises:
            QueryError: it can't be understood.
        """
        found = Expression(text, describe)
        unknown = found.unknown_names(self.nodes)
        if unknown and self.nodes:
            raise QueryError(
                tr(
                    "{text!r}: raftlab doesn't know {names}. The nodes are {nodes}",
                    text=text,
                    names=", ".join(map(repr, unknown)),
                    nodes=", ".join(self.nodes),
                )
            )
        timeline = self.tracks.timeline
        if len(timeline):
            found.value(timeline.state(len(timeline) - 1), timeline.event(len(timeline) - 1))  # a mistake is told now
        return found

    def add(self, text: str) -> Watch:
        """Add a watch, unless it exists already.

        Raises:
            QueryError: it can't be understood.
        """
        expression = self.expression(text)
        for old in self.all:
            if old.words == expression.text:
                return old
        found = Watch(expression, self.tracks.add(Changing(expression)))
        self.all.append(found)
        return found

    def change(self, watch: Watch, text: str) -> None:
        """Watch something else instead.

        Raises:
            QueryError: that can't be understood; nothing has changed then.
        """
        expression = self.expression(text)
        self.tracks.remove(watch.track)
        watch.expression, watch.track = expression, self.tracks.add(Changing(expression))

    def remove(self, watch: Watch) -> None:
        """Remove a watch."""
        self.all.remove(watch)
        self.tracks.remove(watch.track)

    def search(self, watches: Iterable[Watch], position: int, way: int) -> Search:
        """Look for the next change (way 1), or for the last one before (-1), of some watches; goes on in slices."""
        wanted = list(watches)
        what = tr("to the next change of {names}") if way > 0 else tr("to the last change of {names}")
        what = what.format(names=", ".join(it.words for it in wanted))
        return Search(self.tracks, [it.track for it in wanted], position, way, what)

    def last_change(self, watch: Watch, position: int) -> int | None:
        """Return the last change up to a position, or None if `search` must find it first."""
        return self.tracks.surely(watch.track, position + 1, -1)
