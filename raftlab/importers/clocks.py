"""Use the messages between nodes to find out how much their clocks differ.

A message can't arrive before it is sent. So a message from a to b gives a limit: `offset(b) - offset(a) <= arrival time
- sending time`. Messages in both directions give two limits, and we use the middle, as NTP does. With only one
direction, we use the smallest possible correction. If no message contradicts the clocks, we don't correct them.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Sequence
from typing import Final, NamedTuple

TOLERANCE_US: Final = 20_000
"""We ignore a difference between two clocks if it is at most TOLERANCE_US plus the resolution of their stamps."""

_NO_BOUND: Final = 1 << 62


class Delay(NamedTuple):
    """The time that a message from clock `a` to clock `b` seems to take, and the resolution of the time stamps."""

    a: str
    b: str
    delay_us: int
    resolution_us: int


class _Edge(NamedTuple):
    """The limits for two clocks: offset(b) - offset(a) is from `least` to `most`. They are `width` apart."""

    width: int
    a: str
    b: str
    least: int
    most: int
    tolerance: int

    @property
    def agrees(self) -> bool:
        """Whether the two clocks can show the same time."""
        return self.least - self.tolerance <= 0 <= self.most + self.tolerance

    @property
    def guess(self) -> int:
        """The best guess for offset(b) - offset(a)."""
        if self.agrees:
            return 0
        if self.width < _NO_BOUND:
            return (self.least + self.most) // 2
        return self.most if self.most < 0 else self.least


def find_offsets(delays: Iterable[Delay]) -> dict[str, int]:
    """Return how far each wrong clock is ahead, in microseconds. We trust the clock that most others agree with."""
    # The best edges come first: those with messages in both directions, then those that agree, then the narrow ones.
    edges = sorted(_edges(delays), key=lambda edge: (edge.width >= _NO_BOUND, not edge.agrees, edge))
    if all(edge.agrees for edge in edges):
        return {}
    clocks = {clock for edge in edges for clock in (edge.a, edge.b)}
    agreements = Counter(clock for edge in edges if edge.agrees for clock in (edge.a, edge.b))
    offsets: dict[str, int] = {}
    for clock in sorted(clocks, key=lambda each: (-agreements[each], each)):
        if clock not in offsets:
            _spread(clock, edges, offsets)
    return {clock: offset for clock, offset in offsets.items() if abs(offset) > TOLERANCE_US}


def contradiction_us(delays: Iterable[Delay]) -> int:
    """Return by how much the messages between two clocks contradict each other, whatever the offset is, or 0."""
    return max([0, *(-edge.width for edge in _edges(delays))])


def _spread(root: str, edges: Sequence[_Edge], offsets: dict[str, int]) -> None:
    """Add the offsets of all clocks that `edges` connect with `root`. Earlier edges in the list are used first."""
    offsets[root] = 0
    while edge := next((it for it in edges if (it.a in offsets) != (it.b in offsets)), None):
        if edge.a in offsets:
            offsets[edge.b] = _near(edge, offsets[edge.a])
        else:
            offsets[edge.a] = -_near(edge, -offsets[edge.b])


def _near(edge: _Edge, known: int) -> int:
    """Return one clock's offset from the `known` offset of the other clock. Return 0 if the limits allow that."""
    may_be_right = edge.least - edge.tolerance <= -known <= edge.most + edge.tolerance
    return 0 if may_be_right else known + edge.guess


def _edges(delays: Iterable[Delay]) -> Iterable[_Edge]:
    """Yield the limits for each pair of clocks. The shortest delay in each direction gives one limit."""
    shortest: dict[tuple[str, str], tuple[int, int]] = {}  # the delay and its tolerance, for each (a, b)
    for a, b, delay_us, resolution_us in delays:
        if a != b:
            shortest[a, b] = min((delay_us, TOLERANCE_US + resolution_us), shortest.get((a, b), (_NO_BOUND, 0)))
    for (a, b), (most, tolerance) in shortest.items():
        if (b, a) not in shortest:
            yield _Edge(_NO_BOUND, a, b, -_NO_BOUND, most, tolerance)
        elif a < b:
            back_us, _ = shortest[b, a]
            yield _Edge(most + back_us, a, b, -back_us, most, tolerance)
