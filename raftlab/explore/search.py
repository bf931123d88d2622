"""This module has a breadth-first search that can pause and continue. It knows nothing about Raft."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Reversible, Sequence
from itertools import islice
from typing import Protocol

Parents = dict[int, int | None]


# `Search.estimate` gives no estimate outside these limits. A growth of 3 means that a level has 3 times as many states
# as the previous level. A slowing of 0.99 means that the growth falls by 1% with each level.
_FEWEST_LEVELS, _MOST_GROWTH, _LEAST_SLOWING, _MOST_STATES = 6, 3, 0.99, 10**12


class Model(Protocol):
    """States, and the steps between them. A state is an integer that only its model understands."""

    start: int

    def successors(self, state: int, /) -> Sequence[int]:
        """Return the state after each possible step, always in the same order."""

    def broken(self, state: int, /) -> str | None:
        """Return the name of a property that this state breaks, or None."""

    def expand(self, states: list[int], parents: Parents) -> tuple[int, int | None]:
        """Add the new successors of `states` to `parents`. Stop if a new state breaks a property.

        Return the number of steps, and that state or None.
        A model can replace this with a faster loop that adds the same states in the same order.
        """
        successors, broken, generated = self.successors, self.broken, 0
        for state in states:
            reached = successors(state)
            generated += len(reached)
            for new in reached:
                if new is not state and new not in parents:
                    parents[new] = state
                    if broken(new):
                        return generated, new
        return generated, None


class Search:
    """A breadth-first search, which finds a shortest path to a state that breaks a property.

    `parents` maps each known state to the state before it, in the order in which the search has found the states.
    The search has tried all steps from the first `expanded` states. A level has all states at the same distance from
    the start. `levels` has the size of each level, up to the level that the search is expanding.
    `found` is the state that breaks a property, or None. A run has at most `most_steps` steps, and 0 means no limit.
    """

    def __init__(self, model: Model, most_steps: int = 0) -> None:
        self.model = model
        self.most_steps = most_steps
        self._parents: Parents = {model.start: None}
        self.parents: Mapping[int, int | None] = self._parents
        self._waiting: Iterator[int] = iter(())
        self.expanded = 0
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
        has_begun_next_level = self.distinct > sum(self.levels)
        return len(self.levels) if has_begun_next_level else len(self.levels) - 1

    @property
    def done(self) -> bool:
        """Return whether the search has found a state that breaks a property, or has seen all states."""
        return self.found is not None or self.expanded == self.distinct or 0 < self.most_steps < len(self.levels)

    def advance(self, count: int) -> None:
        """Try all steps from the next `count` states. A search with workers can take more or fewer states."""
        while count > 0 and not self.done:
            expanded = self._expand_next(count)
            if not expanded:
                return
            self.expanded += expanded
            count -= expanded
            if self.expanded == sum(self.levels) < self.distinct and self.found is None:
                self.levels.append(self.distinct - self.expanded)

    def _expand_next(self, count: int) -> int:
        """Expand up to `count` states of the last level. Return the number of these states."""
        if self.expanded == sum(self.levels[:-1]):
            self._waiting = iter(newest(self._parents, self.levels[-1]))
        states = list(islice(self._waiting, count))
        generated, self.found = self.model.expand(states, self._parents)
        self.generated += generated
        return len(states)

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
        if len(self.levels) < _FEWEST_LEVELS:
            return None
        first, second, third, last = self.levels[-4:]
        growth = last / third
        slowing = (growth * first / second) ** 0.5
        grows_steadily = growth >= 1 and slowing > _LEAST_SLOWING
        if growth > _MOST_GROWTH or grows_steadily:
            return None  # While the levels grow in this way, an estimate can be 400 times too high.
        total, size, depth = float(sum(self.levels)), float(last), len(self.levels) - 1
        while size >= 1 and depth != self.most_steps:
            growth *= min(slowing, _LEAST_SLOWING)
            size *= growth
            total += size
            depth += 1
            if total > _MOST_STATES:
                return None
        return max(self.distinct, int(float(f"{total:.2g}")))  # Keep only two digits.


def newest[Item](items: Reversible[Item], count: int) -> list[Item]:
    """Return the last `count` items, in their order. The other items take no time."""
    return list(islice(reversed(items), count))[::-1]
