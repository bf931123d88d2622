"""Paxos for one decision, as in Lamport's "Paxos Made Simple", section 2.2.

This model is simpler than real Paxos in two ways. A message arrives at once or never. A new ballot is always higher
than all earlier ballots, so no node refuses to promise.
"""

from __future__ import annotations

from collections import Counter
from typing import NamedTuple

from msgspec import Struct
from msgspec.structs import replace


class Accepted(NamedTuple):
    """A value, and the ballot in which a node has accepted it."""

    ballot: int
    value: str


class Round(Struct, frozen=True):
    """A proposer's ballot, and the nodes that promised or accepted it. `value` is empty unless a majority promised."""

    ballot: int
    value: str
    promises: tuple[str, ...]
    accepts: tuple[str, ...] = ()


class Node(Struct, frozen=True):
    """One node. A node that `wants` a value can be a proposer. In a crash, the node forgets only its `round`.

    A real node stores only its last accepted value. `history` keeps all values, so we can see which were chosen.
    """

    name: str
    wants: str = ""
    promised: int = 0
    history: tuple[Accepted, ...] = ()
    round: Round | None = None
    is_up: bool = True

    @property
    def accepted(self) -> Accepted | None:
        """The last value that the node has accepted, with its ballot, or None."""
        return self.history[-1] if self.history else None


class Paxos(Struct, frozen=True):
    """All nodes and the cut links. With `own_value`, proposers break a rule: they ignore the values in the promises."""

    nodes: tuple[Node, ...]
    cuts: frozenset[frozenset[str]] = frozenset()
    own_value: bool = False

    @property
    def majority(self) -> int:
        """The smallest number of nodes that is more than half."""
        return len(self.nodes) // 2 + 1

    @property
    def ballot(self) -> int:
        """The highest ballot so far."""
        return max(node.promised for node in self.nodes)

    @property
    def chosen(self) -> tuple[str, ...]:
        """The values that a majority has ever accepted in the same ballot, the oldest first."""
        counts = Counter(it for node in self.nodes for it in node.history)
        return tuple(dict.fromkeys(it.value for it in sorted(counts) if counts[it] >= self.majority))

    def node(self, name: str) -> Node:
        return next(node for node in self.nodes if node.name == name)

    def round_of(self, name: str) -> Round:
        """Return the round of a node that has prepared a ballot."""
        found = self.node(name).round
        assert found is not None
        return found

    def is_cut(self, one: str, other: str) -> bool:
        return frozenset((one, other)) in self.cuts

    def reached(self, name: str) -> list[Node]:
        """Return the nodes that get a proposer's messages, the proposer first."""
        others = (it for it in self.nodes if it.name != name and it.is_up and not self.is_cut(name, it.name))
        return [self.node(name), *others]

    def highest(self, name: str) -> Accepted | None:
        """Look at the nodes that the proposer reaches. Return their accepted value with the highest ballot, or None."""
        return max((it.accepted for it in self.reached(name) if it.accepted), default=None)

    def prepare(self, name: str) -> Paxos:
        """Run round 1: the nodes promise a new ballot, and their answers decide the proposer's value."""
        ballot, reached, highest = self.ballot + 1, self.reached(name), self.highest(name)
        value = self.node(name).wants if highest is None or self.own_value else highest.value
        begun = Round(ballot, value if len(reached) >= self.majority else "", tuple(it.name for it in reached))
        return self._with(*(replace(it, promised=ballot) for it in reached)).with_round(name, begun)

    def accept(self, name: str) -> Paxos:
        """Run round 2: a node accepts the proposer's value, unless it has promised a higher ballot."""
        own = self.round_of(name)
        sent = Accepted(own.ballot, own.value)
        new = [it for it in self.reached(name) if it.promised <= own.ballot and it.name not in own.accepts]
        after = self._with(*(replace(it, promised=own.ballot, history=(*it.history, sent)) for it in new))
        return after.with_round(name, replace(own, accepts=(*own.accepts, *(it.name for it in new))))

    def refusing(self, name: str) -> list[str]:
        """Return the nodes that have just refused a proposer's value."""
        return [it.name for it in self.reached(name) if it.name not in self.round_of(name).accepts]

    def crash(self, name: str) -> Paxos:
        """Return the state after a node crashes. The node keeps its promise and its accepted value."""
        return self._with(replace(self.node(name), is_up=False, round=None))

    def restart(self, name: str) -> Paxos:
        return self._with(replace(self.node(name), is_up=True))

    def cut(self, *ends: str) -> Paxos:
        """Return the state in which the link between two nodes is cut."""
        return replace(self, cuts=self.cuts | {frozenset(ends)})

    def repair(self, *ends: str) -> Paxos:
        """Return the state in which the link between two nodes works again."""
        return replace(self, cuts=self.cuts - {frozenset(ends)})

    def with_round(self, name: str, own: Round | None) -> Paxos:
        """Return the state in which the proposer's `round` is `own`. Pass None to end its ballot."""
        return self._with(replace(self.node(name), round=own))

    def _with(self, *nodes: Node) -> Paxos:
        changed = {node.name: node for node in nodes}
        return replace(self, nodes=tuple(changed.get(node.name, node) for node in self.nodes))
