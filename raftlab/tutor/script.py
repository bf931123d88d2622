"""A script is a list of actions from lesson.yaml. The caller asks for the action that is due, and runs it."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable, Mapping

from raftlab.core.events import Event
from raftlab.core.model import Cluster
from raftlab.tutor.goals import WatchedGoal
from raftlab.tutor.lesson import Action, Answer, Give, Move, Until, Wait


class Script:
    """The actions that are not done yet."""

    def __init__(self, actions: Iterable[Action] = ()) -> None:
        self._left = deque(actions)
        self._wait_until_us: int | None = None
        self._expected: WatchedGoal | None = None

    def add(self, actions: Iterable[Action]) -> None:
        """Add actions at the end of the script."""
        self._left.extend(actions)

    @property
    def finished(self) -> bool:
        """Return whether no action is left."""
        return not self._left

    def next_action(self, clusters: Mapping[str, Cluster], now_us: int) -> Give | Answer | Move | None:
        """Return the action that is due now, or None if the script waits or is finished."""
        while self._left:
            action = self._left[0]
            if isinstance(action, Give | Answer | Move):
                self._left.popleft()
                return action
            if not self._is_over(action, clusters, now_us):
                return None
            self._left.popleft()
            self._wait_until_us = self._expected = None
        return None

    def see(self, name: str, event: Event, cluster: Cluster) -> None:
        """Pass an event to the goal that the script waits for."""
        if self._expected is not None:
            self._expected.see(name, event, cluster)

    def due_us(self) -> int | None:
        """Return the time at which the script stops waiting, unless an event ends the wait earlier."""
        return self._expected.due_us() if self._expected is not None else self._wait_until_us

    def _is_over(self, action: Wait | Until, clusters: Mapping[str, Cluster], now_us: int) -> bool:
        if isinstance(action, Wait):
            if self._wait_until_us is None:
                self._wait_until_us = now_us + action.for_us
            return now_us >= self._wait_until_us
        if self._expected is None:
            self._expected = WatchedGoal(action.goal, clusters, now_us)
        self._expected.pass_time(now_us)
        return self._expected.met or self._expected.is_over(now_us)
