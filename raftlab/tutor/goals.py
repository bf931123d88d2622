"""Check whether the queries of a goal are true, and whether they have been true for long enough.

The caller reports every event and the time. Each query checks one cluster. All queries must be true at the same time.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.trace.scope import UNASKED_KINDS

if TYPE_CHECKING:
    from collections.abc import Mapping

    from raftlab.boards.board import Board
    from raftlab.core.events import Event
    from raftlab.core.model import Cluster
    from raftlab.tutor.lesson import Goal


class WatchedGoal:
    """Checks one goal, beginning at `now_us`.

    Args:
        goal: the goal to check.
        clusters: the states as they are now, by name.
        now_us: the current time. The goal's `within` counts from this time.
    """

    def __init__(self, goal: Goal, clusters: Mapping[str, Cluster], now_us: int) -> None:
        self.goal = goal
        self.began_us = now_us
        self.met = False
        self._since_us: int | None = None  # All queries have been true since this time.
        self._holding = {name: query.holds(clusters[name]) for name, query in goal.queries}
        self._seen: dict[str, tuple[int, int]] = {}  # the last position and number of nodes of each cluster
        self._board_holds = goal.on_board is None
        self._update_met(now_us)

    def see_board(self, board: Board, now_us: int) -> None:
        """Check the goal against a new state of the step's board."""
        self._board_holds = self.goal.on_board is None or self.goal.on_board.holds_with(board.facts())
        self._update_met(now_us)

    def see(self, name: str, event: Event, cluster: Cluster) -> None:
        """Check the goal after an event. `cluster` is the state after this event."""
        self.pass_time(event.at_us)
        # Most events change only timers and messages. But after a rewind, the last answer is about another state.
        follows_last_event = self._seen.get(name) == (cluster.position - 1, len(cluster.nodes))
        is_quiet = follows_last_event and type(event) in UNASKED_KINDS
        self._seen[name] = (cluster.position, len(cluster.nodes))
        for wanted, query in self.goal.queries:
            if wanted == name and not (is_quiet and query.about_state_alone):
                self._holding[name] = query.holds(cluster, event)
        self._update_met(event.at_us)

    def pass_time(self, now_us: int) -> None:
        """Check the goal at `now_us`. No event has happened since the last check."""
        if self._since_us is not None and now_us - self._since_us >= self.goal.holds_for_us:
            self.met = True

    @property
    def deadline_us(self) -> int | None:
        """Return the time by which the goal must be met, or None if there is no limit."""
        return None if self.goal.within_us is None else self.began_us + self.goal.within_us

    def is_over(self, now_us: int) -> bool:
        """Return whether the deadline has come and the goal is not met."""
        return not self.met and self.deadline_us is not None and now_us >= self.deadline_us

    def due_us(self) -> int | None:
        """Return the next time at which the result can change without an event, or None if there is no such time."""
        held_us = None if self._since_us is None else self._since_us + self.goal.holds_for_us
        return None if self.met else min((due for due in (held_us, self.deadline_us) if due is not None), default=None)

    def _update_met(self, now_us: int) -> None:
        """Note since when all queries are true, and whether this is long enough."""
        if not (self._board_holds and all(self._holding.values())):
            self._since_us = None
        elif self._since_us is None or self._since_us > now_us:
            # `_since_us` can be in the future, because the learner can rewind the run.
            self._since_us = now_us
        self.pass_time(now_us)
