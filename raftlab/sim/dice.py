"""Draw one random value after the other, such as the parameters and faults of a campaign."""

from __future__ import annotations

from collections.abc import Sequence

from raftlab.core.chance import Chance


class Dice:
    """A source of random values that depend only on the seed."""

    def __init__(self, seed: int) -> None:
        self._chance = Chance(seed)
        self._count = 0

    def between(self, low: int, high: int) -> int:
        self._count += 1
        return self._chance.between(low, high, "campaign", "", self._count)

    def one_in(self, n: int) -> bool:
        return self.between(1, n) == 1

    def pick(self, names: Sequence[str]) -> str:
        return names[self.between(0, len(names) - 1)]

    def shuffled(self, names: Sequence[str]) -> list[str]:
        """Return the names in a random order."""
        left, order = list(names), []
        while left:
            order.append(self.pick(left))
            left.remove(order[-1])
        return order
