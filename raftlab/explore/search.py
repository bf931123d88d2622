"""This module has a breadth-first search that can pause and continue. It knows nothing about Raft."""

from __future__ import annotations

from collections import deque
from itertools import islice
from typing import TYPE_CHECKING, Protocol

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Sequence


class Model(Protocol):
    """States, and the steps between them. A state is an integer that only its model understands."""

    start: int

    def successors(self, state: int, /) -> Sequence[int]:
        """Return the state after each possible step, always in the same order."""

    def broken(self, state: int, /) -> str | None:
        """Return the name of a property that this state breaks, or None."""

    def expand(self, states: list[int], search: Search) -> None:
        """Add the new successors of `states` to the search, and count all steps. Stop if a new state breaks a property.

        A model can replace this with a faster loop that adds the same states in the same order.
        """
        parents, following, successors, broken = search.parents, search.following, self.successors, self.broken
        for state in states:
            reached = successors(state)
            search.generated += len(reached)
            for new in reached:
                if new is not state and new not in parents:
                    parents[new] = state
                    following.append(new)
                    if broken(new):
                        search.found = new
                        return


class Search:
    """A breadth-first search, which finds a shortest path to a state that breaks a property.

    `parents` maps each known state to the state before it. `frontier` has the states at the current distance from the
    start, and `following` has the new states one step further. `levels` counts the states at each distance, up to
    `frontier`. `found` is the state that breaks a property, or None. A run has at most `most_steps` steps, and 0 means
    no limit.
    """

    def __init__(self, model: Model, most_steps: int = 0) -> None:
        self.model = model
        self.expand: Callable[[list[int], Search], None] = model.expand
        self.most_steps = most_steps
        self.parents: dict[int, int | None] = {model.start: None}
        self.frontier = [model.start]
        self.place = 0
        self.following: list[int] = []
        self.levels = [1]
        self.generated = 1
        self.found = model.start if model.broken(model.start) else None

    @property
    def distinct(self) -> int:
        """Return the number of different states so far."""
        return len(self.parents)

    @property
    def depth(self) -> int:
        """Return the number of steps to the furthest state so far. The model checker TLC reports one more."""
        return len(self.levels) - 1 + bool(self.following)

    @property
    def done(self) -> bool:
        """Return whether the search has found a state that breaks a property, or has seen all states."""
        return self.found is not None or not self.frontier

    def advance(self, count: int) -> None:
        """Try all steps from the next `count` states. A search with workers can take more or fewer states."""
        while count > 0 and not self.done:
            expanded = self._expand_next(count)
            if not expanded:
                return
            self.place += expanded
            count -= expanded
            if self.place == len(self.frontier) and self.found is None:
                self.frontier, self.following, self.place = self.following, [], 0
                if self.frontier:
                    self.levels.append(len(self.frontier))
                if self.depth == self.most_steps:
                    self.frontier = []

    def _expand_next(self, count: int) -> int:
        """Expand up to `count` states of the frontier, from `place` on. Return the number of these states."""
        states = self.frontier[self.place : self.place + count]
        self.expand(states, self)
        return len(states)

    def add(self, states: Iterable[int], parents: Iterable[int | None], generated: int) -> None:
        """Add each state that is new, with its parent. The caller must check the properties."""
        known = self.distinct
        deque(map(self.parents.setdefault, states, parents), maxlen=0)  # This loop runs in C, which is faster.
        self.following += list(islice(reversed(self.parents), self.distinct - known))[::-1]
        self.generated += generated

    def path(self, state: int | None = None) -> list[int]:
        """Return the states from the start to `state`, which is `found` by default. If both are None, return []."""
        states = []
        state = self.found if state is None else state
        while state is not None:
            states.append(state)
            state = self.parents[state]
        return states[::-1]

    def estimate(self) -> int | None:
        """Estimate the total number of states, or return None if it is too early for that.

        The estimate assumes that the growth from level to level continues to slow down at its recent rate.
        """
        if len(self.levels) < 6:
            return None
        first, second, third, last = self.levels[-4:]
        growth = last / third
        slowing = (growth * first / second) ** 0.5
        if growth > 3 or (slowing > 0.99 and growth >= 1):
            # While the levels grow in this way, an estimate can be 400 times too high.
            return None
        total, size, depth = float(sum(self.levels)), float(last), len(self.levels) - 1
        while size >= 1 and depth != self.most_steps:
            growth *= min(slowing, 0.99)
            size *= growth
            total += size
            depth += 1
            if total > 1e12:
                return None
        return max(self.distinct, int(float(f"{total:.2g}")))
