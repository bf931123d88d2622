"""Find from the messages how far the clocks of the nodes differ, and correct them.

A message can't arrive before it is sent. So each message from a to b gives a bound: offset(b) - offset(a) <= arrival -
sending. Only messages that occur once are used.

Clocks that can agree are left alone. For the others, the correction is the middle of both bounds, as in NTP. If
messages went only one way, it is the smallest one that puts each arrival after its sending.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.importers.etcd.pairing import arrived_key, sent_key
from raftlab.importers.etcd.wire.joining import wire_key

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Sequence

    from raftlab.importers.etcd.pairing import Key
    from raftlab.importers.fact import Fact, Stream

    Placed = tuple[Fact, Stream]
    Passing = dict[Key, list[Placed]]

SLACK_US: Final = 20_000
"""Clocks that seem further apart than this (and than their stamps are coarse) are put right."""

_NO_BOUND: Final = 1 << 62

_REACHES: Final = frozenset({"became_follower", "became_candidate", "became_leader"})

Bounds = dict[tuple[str, str], tuple[int, int]]
"""(a, b): offset(b) - offset(a) is at most the first, give or take the second, in microseconds."""


class _Edge(NamedTuple):
    """Two clocks: offset(b) - offset(a) is between `least` and `most`, give or take `slack`."""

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


def set_right(streams: Sequence[Stream]) -> dict[str, int]:
    """Shift the facts of each wrong clock. Return by how many microseconds each wrong clock was ahead."""
    offsets = estimate(streams)
    for stream in streams:
        offset = offsets.get(stream.clock or "", 0)
        if offset:
            for fact in stream.facts:
                fact.at_us -= offset
    return offsets


def estimate(streams: Sequence[Stream]) -> dict[str, int]:
    """Return by how many microseconds each wrong clock is ahead of the clock that agrees with most others."""
    edges = sorted(_edges(_bounds(streams)), key=lambda edge: (edge.width >= _NO_BOUND, not edge.agree, edge))
    clocks = sorted({clock for edge in edges for clock in (edge.a, edge.b)})
    if all(edge.agree for edge in edges):
        return {}
    offsets: dict[str, int] = {}
    for clock in sorted(clocks, key=lambda each: (-_friends(each, edges), each)):
        if clock not in offsets:
            _spread(clock, edges, offsets)
    return {clock: offset for clock, offset in offsets.items() if abs(offset) > SLACK_US}


def _friends(clock: str, edges: Iterable[_Edge]) -> int:
    return sum(edge.agree for edge in edges if clock in (edge.a, edge.b))


def _spread(root: str, edges: Sequence[_Edge], offsets: dict[str, int]) -> None:
    """Find the offsets of all clocks that are connected with `root`, by the surest edge first."""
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
    """Return one clock's offset from that of the other. Prefer 0 if it is possible."""
    may_be_right = edge.least - edge.slack <= -known <= edge.most + edge.slack
    return 0 if may_be_right else known + edge.guess


def _edges(bounds: Bounds) -> Iterable[_Edge]:
    for (a, b), (most, slack) in bounds.items():
        back = bounds.get((b, a))
        if back is None:
            yield _Edge(_NO_BOUND, a, b, -_NO_BOUND, most, slack)
        elif a < b:
            yield _Edge(most + back[0], a, b, -back[0], most, slack)


def _bounds(streams: Sequence[Stream]) -> Bounds:
    """Return the quickest message in each direction between two clocks."""
    bounds: Bounds = {}
    for (sending, there), (arrival, here) in _surely_paired(streams):
        a, b = there.clock, here.clock
        if a is not None and b is not None and a != b:
            slack = SLACK_US + max(there.resolution_us, here.resolution_us)
            bounds[a, b] = min((arrival.at_us - sending.at_us, slack), bounds.get((a, b), (_NO_BOUND, 0)))
    return bounds


def _surely_paired(streams: Sequence[Stream]) -> Iterator[tuple[Placed, Placed]]:
    """Yield the pairs of cause and effect that don't depend on any clock."""
    placed = [(fact, stream) for stream in streams for fact in stream.facts]
    sendings: Passing = {}
    arrivals: Passing = {}
    elected: dict[tuple[str, str], Placed] = {}
    for each in placed:
        fact = each[0]
        for key, found in ((sent_key(fact), sendings), (arrived_key(fact), arrivals)):
            if key is not None:
                found.setdefault(key, []).append(each)
        if fact.form == "became_leader":
            elected.setdefault((fact.node, fact.args[0]), each)
    for key, sent in sendings.items():
        arrived = arrivals.get(key, ())
        # Without a term, two lines of files that cover different times can look like one message.
        if key[3] and len(sent) == len(arrived) == 1:
            yield sent[0], arrived[0]
    for each in placed:
        if each[0].form == "leader_learned" and each[0].args in elected:
            yield elected[each[0].args], each
    yield from _tapped(placed, sendings, arrivals)
    yield from _polled(placed)


def _tapped(placed: Sequence[Placed], sendings: Passing, arrivals: Passing) -> Iterator[tuple[Placed, Placed]]:
    """Yield the sending before a captured message, and the arrival after it, if the message occurs once."""
    passing: Passing = {}
    for each in placed:
        key = wire_key(each[0]) if each[0].form == "wire" else None
        if key is not None:
            passing.setdefault(key, []).append(each)
    for key, passed in passing.items():
        if len(passed) == 1:
            sent, arrived = sendings.get(key, ()), arrivals.get(key, ())
            if len(sent) == 1:
                yield sent[0], passed[0]
            # One arrival can have two lines: the higher term, and the answer.
            if arrived and all(each[1] is arrived[0][1] for each in arrived):
                yield passed[0], arrived[0]


def _polled(placed: Sequence[Placed]) -> Iterator[tuple[Placed, Placed]]:
    """Yield the polls just before and just after the line in which a node reaches a term."""
    polls: dict[str, list[tuple[int, Placed]]] = {}
    for each in placed:
        fact = each[0]
        if fact.form == "poll" and fact.payload.raft is not None:
            polls.setdefault(fact.node, []).append((fact.payload.raft.term, each))
    if not polls:
        return
    reached: dict[tuple[str, int], Placed] = {}
    for each in placed:
        if each[0].form in _REACHES:
            reached.setdefault((each[0].node, int(each[0].args[0])), each)
    for (node, term), line in reached.items():
        found = polls.get(node, [])
        after = next((poll for seen, poll in found if seen >= term), None)
        before = next((poll for seen, poll in reversed(found) if seen < term), None)
        if after is not None and before is not None:
            # One alone would say hardly anything, and tie the poller's clock to that of any member.
            yield line, after
            yield before, line
