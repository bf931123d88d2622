"""Keep the user's settings in the debugger: breakpoints, watches, notes, a mark and the list's filter.

The debugger keeps breakpoints, watches, notes and the filter when it changes to another timeline, such as a fork.
"""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING

from raftlab.core.errors import QueryError
from raftlab.session.debug.breakpoints import Breakpoints
from raftlab.session.debug.criteria import KINDS, MESSAGES, WORDS
from raftlab.session.debug.hit_search import Tracks, times_of
from raftlab.session.debug.stepping import Trail
from raftlab.session.debug.watches import Watches
from raftlab.session.notes import Notes

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable

    from raftlab.session.debug.criteria import Criteria
    from raftlab.trace import Timeline

_MOST_BREAK_TIMES = 2000
"""A time scale has far fewer columns than this, so a sample of this size is enough."""
_NODE_FIELDS = (
    "role", "term", "vote", "leader", "commit", "applied", "last_index", "last_term", "status", "up", "leads",
)  # fmt: skip
"""The fields that a condition can use after a node's name, as in `n1.term`."""


class Workbench:
    """The settings for a timeline.

    `mark` is a position to compare with. `criteria` filters the list of events. With None, there is no such filter.
    """

    def __init__(
        self, timeline: Timeline, nodes: Iterable[str] = (), broken: Collection[int] = (), notes: Notes | None = None
    ) -> None:
        self.notes = Notes(None) if notes is None else notes
        self.criteria: Criteria | None = None
        self.trail = Trail()
        self._broken = frozenset(broken)
        self._begin(timeline, tuple(dict.fromkeys(nodes)))

    def _begin(self, timeline: Timeline, nodes: tuple[str, ...]) -> None:
        self.timeline = timeline
        self.mark: int | None = None
        self.tracks = Tracks(timeline)
        self._break_times: list[int] = []
        self._break_times_key: tuple[int, ...] = ()  # `_break_times` is valid while `break_times` computes this key.
        self.breakpoints = Breakpoints(self.tracks, nodes, self._broken)
        self.watches = Watches(self.tracks, nodes)

    def move_to(self, timeline: Timeline, nodes: Iterable[str], broken: Collection[int] | None = None) -> None:
        """Move the settings to another timeline, and clear the mark.

        Pass `broken` if the broken invariants have new positions.
        """
        if broken is not None:
            self._broken = frozenset(broken)
        breakpoints, watches = self.breakpoints.all, self.watches.all
        self._begin(timeline, tuple(dict.fromkeys(nodes)))
        # Drop a breakpoint or a watch that isn't valid in the new timeline, for example because a node is missing.
        for old in breakpoints:
            with suppress(QueryError):
                self.breakpoints.add(old.condition.text).enabled = old.enabled
        for watch in watches:
            with suppress(QueryError):
                self.watches.add(watch.words)

    def set_nodes(self, nodes: Iterable[str]) -> None:
        """Set the node names that breakpoints and watches can use."""
        self.breakpoints.nodes = self.watches.nodes = tuple(dict.fromkeys(nodes))

    def symbols(self, position: int) -> str:
        """Return the symbols beside an event in the list: "⚑" for the mark, "✎" for a note, "●" for a breakpoint."""
        hit = "●" if self.breakpoints.at(position) else ""
        note = "✎" if self.notes.at(position) is not None else ""
        return f"{'⚑' if position == self.mark else ''}{note}{hit}"

    def break_times(self) -> list[int]:
        """Return the times of the events that match an enabled breakpoint. If there are many, return a sample."""
        enabled = self.breakpoints.enabled
        key = (self.tracks.version, *(it.number for it in enabled))
        if self._break_times_key != key:
            self._break_times, self._break_times_key = times_of([it.track for it in enabled], _MOST_BREAK_TIMES), key
        return self._break_times

    def suggestions(self) -> dict[str, tuple[str, ...]]:
        """Return a map from a typed word to the words that can follow it in a condition. "" maps to the first words.

        A key such as "n1." maps to the fields of this node.
        """
        nodes = self.breakpoints.nodes
        fields = {f"{node}.": tuple(f"{node}.{field}" for field in _NODE_FIELDS) for node in nodes}
        return {"": (*WORDS, *nodes, *KINDS), "kind": KINDS, "node": nodes, "message": MESSAGES, **fields}
