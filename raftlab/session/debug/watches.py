"""A watch shows the value of an expression, and where this value last changed.

A value can go up and down, so a binary search can't find its last change. The search checks every event
instead (see `hit_search`).
"""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING

from raftlab.core.errors import QueryError
from raftlab.core.log import UNKNOWN
from raftlab.language import tr
from raftlab.session.debug.breakpoints import refuse_unknown_names
from raftlab.session.debug.hit_search import HitSearch, Tracks
from raftlab.trace.expression import Expression, value_text
from raftlab.view.describe import describe

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from raftlab.core.events import Event
    from raftlab.core.model import Cluster
    from raftlab.session.debug.hit_search import Track
    from raftlab.trace.postings import Alternatives


class ValueChanges:
    """Finds where an expression's value changes. It implements `hit_search.HitTest`.

    The value is unknown before the first event, so the first value counts as a change.
    """

    needs_state = True
    required: Sequence[Alternatives] = ()

    def __init__(self, expression: Expression) -> None:
        self._expression = expression
        self.state_alone = expression.about_state_alone
        self._value: object = UNKNOWN

    def begin(self, cluster: Cluster, event: Event | None) -> None:
        self._value = UNKNOWN if event is None else self._value_at(cluster, event)

    def is_hit(self, cluster: Cluster, event: Event, position: int) -> bool:
        value = self._value_at(cluster, event)
        if value == self._value and type(value) is type(self._value):
            return False
        self._value = value
        return True

    def _value_at(self, cluster: Cluster, event: Event) -> object:
        try:
            return self._expression.value(cluster, event)
        except QueryError:
            return UNKNOWN  # `Watch.value` shows the error.


class Watch:
    """A watch has an expression. `track` has the positions where its value changes."""

    def __init__(self, expression: Expression, track: Track) -> None:
        self.expression = expression
        self.track = track

    @property
    def words(self) -> str:
        return self.expression.text

    def value(self, cluster: Cluster, event: Event | None) -> str:
        """Return the expression's value as text, or an error message. Before the first event, the value is unknown."""
        try:
            return value_text(UNKNOWN if event is None else self.expression.value(cluster, event))
        except QueryError as error:
            return str(error)


class Watches:
    """Keeps the watches in the order in which the user added them."""

    def __init__(self, tracks: Tracks, nodes: Iterable[str] = ()) -> None:
        self.tracks = tracks
        self.all: list[Watch] = []
        self.nodes = tuple(nodes)

    def expression(self, text: str) -> Expression:
        """Parse an expression.

        Raises:
            QueryError: the text is not a valid expression.
        """
        found = Expression(text, describe)
        refuse_unknown_names(text, found.unknown_names(self.nodes), self.nodes)
        timeline = self.tracks.timeline
        if len(timeline):
            found.value(timeline.state(len(timeline) - 1), timeline.event(len(timeline) - 1))  # Find mistakes early.
        return found

    def add(self, text: str) -> Watch:
        """Add a watch and return it. If a watch has the same expression, return that one.

        Raises:
            QueryError: the text is not a valid expression.
        """
        expression = self.expression(text)
        for old in self.all:
            if old.words == expression.text:
                return old
        found = Watch(expression, self.tracks.add(ValueChanges(expression)))
        self.all.append(found)
        return found

    def change(self, watch: Watch, text: str) -> None:
        """Replace the expression of a watch.

        Raises:
            QueryError: the text is not a valid expression. The watch keeps its old expression.
        """
        expression = self.expression(text)
        self.tracks.remove(watch.track)
        watch.expression, watch.track = expression, self.tracks.add(ValueChanges(expression))

    def remove(self, watch: Watch) -> None:
        self.all.remove(watch)
        self.tracks.remove(watch.track)

    def search(self, watches: Iterable[Watch], position: int, way: int) -> HitSearch:
        """Start a search for the next (`way` 1) or previous (`way` -1) change of some watches."""
        wanted = list(watches)
        text = tr("searching for a change of {names} {part:.0%} · esc stops")
        if way < 0:
            text = tr("searching back for a change of {names} {part:.0%} · esc stops")
        status = partial(text.format, names=", ".join(it.words for it in wanted))
        return HitSearch(self.tracks, [it.track for it in wanted], position, way, status)

    def last_change(self, watch: Watch, position: int) -> int | None:
        """Return the position of the value's last change up to `position`, or None if no such change is known yet."""
        return self.tracks.certain_nearest(watch.track, position + 1, -1)
