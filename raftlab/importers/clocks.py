"""Use the messages between nodes to find out how much their clocks differ.

A message can't arrive before it is sent. So a message from a to b gives a limit: `offset(b) - offset(a) <= arrival time
- sending time`. Messages in both directions give two limits, and we use the middle, as NTP does. With only one
direction, we use the smallest possible correction. If no message contradicts the clocks, we don't correct them.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

SLACK_US: Final = 20_000
"""We ignore a difference between two clocks if it is at most SLACK_US plus the resolution of their stamps."""

_NO_BOUND: Final = 1 << 62

Bounds = dict[tuple[str, str], tuple[int, int]]
"""Maps the clocks (a, b) to the upper limit of offset(b) - offset(a) and its tolerance, both in microseconds."""


class Delay(NamedTuple):
    """The time that a message from clock `a` to clock `b` seems to take, and the resolution of the time stamps."""

    a: str
    b: str
    delay_us: int
    resolution_us: int


class _Edge(NamedTuple):
    """The limits for two clocks: offset(b) - offset(a) is from `least` to `most`, with the tolerance `slack`."""

    width: int
    a: str
    b: str
    least: int
    most: int
    slack: int

    @property
    def agree(self) -> bool:
        return self.least - self.slack <= 0 <= self.most + self.slack

    @property
    def guess(self) -> int:
        if self.agree:
            return 0
        if self.width < _NO_BOUND:
            return (self.least + self.most) // 2
        return self.most if self.most < 0 else self.least


def find_offsets(delays: Iterable[Delay]) -> dict[str, int]:
    """Return how far each wrong clock is ahead, in microseconds. We trust the clock that most others agree with."""
    edges = sorted(_edges(_bounds(delays)), key=lambda edge: (edge.width >= _NO_BOUND, not edge.agree, edge))
    clocks = sorted({clock for edge in edges for clock in (edge.a, edge.b)})
    if all(edge.agree for edge in edges):
        return {}
    offsets: dict[str, int] = {}
    for clock in sorted(clocks, key=lambda each: (-_friends(each, edges), each)):
        if clock not in offsets:
            _spread(clock, edges, offsets)
    return {clock: offset for clock, offset in offsets.items() if abs(offset) > SLACK_US}


def contradiction_us(delays: Iterable[Delay]) -> int:
    """Return by how much the messages between two clocks contradict each other, whatever the offset is, or 0."""
    return max([0, *(-edge.width for edge in _edges(_bounds(delays)))])


def _friends(clock: str, edges: Iterable[_Edge]) -> int:
    return sum(edge.agree for edge in edges if clock in (edge.a, edge.b))


def _spread(root: str, edges: Sequence[_Edge], offsets: dict[str, int]) -> None:
    """Add the offsets of all clocks that `edges` connect with `root`. Earlier edges in the list are used first."""
    offsets[root] = 0
    while True:
        edge = next((edge for edge in edges if (edge.a in offsets) != (edge.b in offsets)), None)
        if edge is None:
            return
        if edge.a in offsets:
            offsets[edge.b] = _near(edge, offsets[edge.a])
        else:
            offsets[edge.a] = -_near(edge, -offsets[edge.b])


def _near(edge: _Edge, known: int) -> int:
    """Return one clock's offset from the `known` offset of the other clock. Return 0 if the limits allow that."""
    may_be_right = edge.least - edge.slack <= -known <= edge.most + edge.slack
    return 0 if may_be_right else known + edge.guess


def _edges(bounds: Bounds) -> Iterable[_Edge]:
    for (a, b), (most, slack) in bounds.items():
        back = bounds.get((b, a))
        if back is None:
            yield _Edge(_NO_BOUND, a, b, -_NO_BOUND, most, slack)
        elif a < b:
            yield _Edge(most + back[0], a, b, -back[0], most, slack)


def _bounds(delays: Iterable[Delay]) -> Bounds:
    """Return the shortest delay in each direction between two clocks, with its tolerance."""
    bounds: Bounds = {}
    for a, b, delay_us, resolution_us in delays:
        if a != b:
            bounds[a, b] = min((delay_us, SLACK_US + resolution_us), bounds.get((a, b), (_NO_BOUND, 0)))
    return bounds
