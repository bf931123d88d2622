"""A breadth-first search in slices. It knows nothing about Raft."""

from __future__ import annotations

from typing import TYPE_CHECKING, Protocol

if TYPE_CHECKING:
    from collections.abc import Sequence


class Model(Protocol):
    """States, and the steps between them. A state is an integer that only its model understands."""

    start: int

    def successors(self, state: int, /) -> Sequence[int]:
        """Return the state after each possible step, always in the same order."""

    def broken(self, state: int, /) -> str | None:
        """Return the name of a property that this state breaks, or None."""

    def expand(self, states: list[int], search: Search) -> None:
        """Count all steps from these states, and add the new states to the search. Stop at a broken one.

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
    """Visits all states after one step, then all after two steps, and so on. So the first broken one is the nearest.

    `parents` has each known state with the state before it. `levels` counts the states at each distance from the start,
    up to the states in `frontier`. `following` are the new states, one step further. `found` is the broken state.
    No run gets more than `most_steps` steps (0: no limit).
    """

    def __init__(self, model: Model, most_steps: int = 0) -> None:
        self.model = model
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
        """The number of different states so far."""
        return len(self.parents)

    @property
    def depth(self) -> int:
        """The number of steps to the furthest state so far. (TLC counts the start, too, so it says one more.)"""
        return len(self.levels) - 1 + bool(self.following)

    @property
    def waiting(self) -> int:
        """The number of known states whose steps the search hasn't tried yet."""
        return len(self.frontier) - self.place + len(self.following)

    @property
    def done(self) -> bool:
        """Whether the search has found a broken state, or has seen all states."""
        return self.found is not None or not self.frontier

    def advance(self, count: int) -> None:
        """Try all steps from the next `count` states."""
        while count > 0 and not self.done:
            states = self.frontier[self.place : self.place + count]
            self._expand(states)
            self.place += len(states)
            count -= len(states)
            if self.place == len(self.frontier) and self.found is None:
                self.frontier, self.following, self.place = self.following, [], 0
                if self.frontier:
                    self.levels.append(len(self.frontier))
                if self.depth == self.most_steps:
                    self.frontier = []

    def _expand(self, states: list[int]) -> None:
        self.model.expand(states, self)

    def path(self, state: int | None = None) -> list[int]:
        """Return the states from the start to a known state (None: to the broken one, if there is one)."""
        states = []
        state = self.found if state is None else state
        while state is not None:
            states.append(state)
            state = self.parents[state]
        return states[::-1]

    def estimate(self) -> int | None:
        """Guess the number of all states (None: too early). The guess is that the growth slows down as it just did."""
        if len(self.levels) < 6:
            return None
        first, second, third, last = self.levels[-4:]
        growth = last / third
        slowing = (growth * first / second) ** 0.5
        if growth > 3 or (slowing > 0.99 and growth >= 1):  # an earlier guess can be 400 times too high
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
