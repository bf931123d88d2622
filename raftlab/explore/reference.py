"""Let the search explore raft.tla, the specification by Raft's authors.

The search must count exactly as many states as the model checker TLC does. As in the module `cluster`, a state is one
integer. It has a bit field for the messages in the network, and one for each node.
"""

from __future__ import annotations

from functools import partial
from hashlib import sha256
from itertools import combinations, permutations
from typing import Any, Final

from msgspec.structs import asdict, replace

from raftlab.core.errors import RaftlabError
from raftlab.explore.fields import BITS, FIELD
from raftlab.explore.limits import Limits
from raftlab.explore.result import Result, SearchedRuns
from raftlab.explore.search import Parents, Search
from raftlab.explore.specification import Message, Node, Peer, broken_between, steps
from raftlab.explore.tables import Memo, Numbers, Originals
from raftlab.language import shown, tr

LIMITS: Final = Limits(step="message", nodes=3, terms=2, commands=1, messages=1)
"""We know TLC's counts for these limits.

In this model, `commands` limits the length of a log, and nodes start in term 1.
"""
_USED: Final = ("nodes", "terms", "commands", "messages", "depth")

Steps = tuple[int, tuple[tuple[int, bool], ...]]
"""This has the number of a node's possible steps, and one pair for each step that changes the state.

A pair has the difference to add to the state, and whether the guarantees must be checked again.
"""


class ReferenceModel:
    """The states and steps of the specification within limits (see search.Model)."""

    _symmetric = False

    def __init__(self, limits: Limits) -> None:
        self.limits = limits
        self._nodes: Numbers[Node] = Numbers()
        self._networks: Numbers[frozenset[Message]] = Numbers()
        self._shifts = [BITS * (name + 1) for name in range(limits.nodes)]
        self.start = self._networks[frozenset()]
        self.start += sum(self._field(Node(name, (Peer(),) * limits.nodes)) for name in range(limits.nodes))
        self.steps: Memo[int, list[tuple[int, Memo[int, Steps]]]]
        self.steps = Memo(lambda network: [(it, Memo(partial(self._differences, network))) for it in self._shifts])
        self._originals: Originals[Any] = Originals()
        self._arriving = Memo(self._messages_to)
        self._outcomes = Memo(self._steps_of)
        self._network_changes: Memo[tuple[Message | None, Message | None], Memo[int, int | None]]
        self._network_changes = Memo(lambda change: Memo(partial(self._change_network, *change)))
        self._verdicts = Memo(self._check)
        self.verdicts = self._verdicts[()]

    def successors(self, state: int) -> list[int]:
        """Return the state after each possible step. Leave out steps that change nothing or exceed the limits."""
        reached = []
        for shift, table in self.steps[state & FIELD]:
            _count, differences = table[state >> shift & FIELD]
            reached += [self._lowest(state + difference) for difference, _ in differences]
        return reached

    def expand(self, states: list[int], parents: Parents) -> tuple[int, int | None]:
        """Add the successors of `states` to `parents`. Check the guarantees only after steps that can affect them."""
        tables, symmetric, generated, found = self.steps, self._symmetric, 0, None
        for state in states:
            for shift, table in tables[state & FIELD]:
                count, differences = table[state >> shift & FIELD]
                generated += count
                if not differences:
                    continue
                for difference, check in differences:
                    new = self._lowest(state + difference) if symmetric else state + difference
                    if new not in parents and found is None:
                        parents[new] = state
                        if check and self.broken(new):
                            found = new
            if found is not None:
                break
        return generated, found

    def broken(self, state: int) -> str | None:
        """Return the name of a guarantee that is broken in this state, or None."""
        table = self.verdicts
        for shift in self._shifts:
            table = table[state >> shift & FIELD]
        verdict: str | None = table
        return verdict

    def _lowest(self, state: int) -> int:
        """Return the state unchanged. `SymmetricModel` returns one fixed state for each group of symmetric states."""
        return state

    def _field(self, node: Node) -> int:
        return self._nodes[node] << self._shifts[node.name]

    def _differences(self, network: int, node: int) -> Steps:
        outcomes = self._outcomes[node, self._arriving[network, self._nodes.key[node].name]]
        within = [
            (own + more, check)
            for own, check, changes in outcomes
            if own is not None and (more := changes[network]) is not None and own + more != 0
        ]
        found: Steps = self._originals[len(outcomes), tuple([self._originals[it] for it in within])]
        return found

    def _messages_to(self, key: tuple[int, int]) -> tuple[Message, ...]:
        network, name = key
        return tuple(sorted([it for it in self._networks.key[network] if it.to == name], key=repr))

    def _steps_of(self, key: tuple[int, tuple[Message, ...]]) -> list[tuple[int | None, bool, Memo[int, int | None]]]:
        """Return a tuple for each step that a node can take.

        The tuple has the difference for the node's field, whether to check the guarantees, and a table. The table gives
        the difference for each value of the network's field. A difference is None if the step exceeds the limits.
        """
        number, arriving = key
        old, outcomes = self._nodes.key[number], []
        for new, sent, removed in steps(old, arriving):
            within = new.term <= self.limits.terms and len(new.log) <= self.limits.commands
            difference = self._field(new) - self._field(old) if within else None
            outcomes.append(
                (difference, _checked_part(new) != _checked_part(old), self._network_changes[sent, removed])
            )
        return outcomes

    def _change_network(self, sent: Message | None, removed: Message | None, network: int) -> int | None:
        rest = self._networks.key[network] - {removed}
        if sent and (len(rest) == self.limits.messages or sent in rest):
            return None
        return self._networks[rest | {sent} if sent else rest] - network

    def _check(self, nodes: tuple[Node, ...]) -> Any:
        """Return the guarantee that these nodes break, or None.

        If `nodes` is not the whole cluster yet, return a table instead. Its key is the number of the next node's state.
        """
        if len(nodes) < self.limits.nodes:
            return Memo(lambda it: self._verdicts[*nodes, _checked_part(self._nodes.key[it])])
        return next(filter(None, (broken_between(*pair) for pair in combinations(nodes, 2))), None)


def _checked_part(node: Node) -> Node:
    """Return a copy of a node without `voted_for` and `peers`. No guarantee depends on these fields."""
    return replace(node, peers=(), voted_for=None)


class SymmetricModel(ReferenceModel):
    """A model that treats two states as equal if they differ only in the names of the nodes.

    The search keeps the state with the lowest hash. The hash depends only on the content, so all processes keep the
    same state.
    """

    _symmetric = True

    def __init__(self, limits: Limits) -> None:
        super().__init__(limits)
        self._orders = list(permutations(range(limits.nodes)))
        self._size = BITS * (limits.nodes + 1)
        self._renamed = [(shift, Memo(partial(self._rename, shift))) for shift in (0, *self._shifts)]

    def _lowest(self, state: int) -> int:
        fields = [renamed[state >> shift & FIELD] for shift, renamed in self._renamed]
        lowest: int = min(map(sum, zip(*fields, strict=True)))
        return lowest & (1 << self._size) - 1

    def _rename(self, shift: int, number: int) -> list[int]:
        """Return the value of one field for each way to rename the nodes.

        Each value also has a hash of the field's content, in the bits above the state. `_lowest` adds up these hashes.
        """
        fields = []
        for names in self._orders:
            if shift:
                node = self._nodes.key[number]
                peers = tuple(node.peers[names.index(name)] for name in range(len(names)))
                vote = None if node.voted_for is None else names[node.voted_for]
                node = replace(node, name=names[node.name], peers=peers, voted_for=vote)
                field, text = self._field(node), repr(node)
            else:
                network = [replace(it, sender=names[it.sender], to=names[it.to]) for it in self._networks.key[number]]
                field, text = self._networks[frozenset(network)], repr(sorted(network, key=repr))
            fields.append(field + (int.from_bytes(sha256(text.encode()).digest()[:8]) << self._size))
        return fields


class ReferenceRuns(SearchedRuns):
    """Searches all runs of the specification (see result.Exploration)."""

    def __init__(self, limits: Limits = LIMITS, *, symmetry: bool = False) -> None:
        self._limits = {name: value for name, value in asdict(limits).items() if name in _USED}
        if replace(LIMITS, **self._limits) != limits:
            raise RaftlabError(
                tr("this model has only these limits: {names}. Remove all other limits", names=", ".join(_USED))
            )
        self.search = Search((SymmetricModel if symmetry else ReferenceModel)(limits), limits.depth)

    def result(self) -> Result:
        """Return the result so far. It has no trace, because the specification doesn't use raftlab's engine."""
        search = self.search
        name = None if search.found is None else search.model.broken(search.found)
        answer = tr("The answer is partial: the search stopped early. It has found nothing so far.")
        if name:
            answer = tr("A run of the specification breaks {name}.", name=shown(name))
        elif self.done:
            answer = tr("No state within the limits breaks Election Safety, Log Matching or State Machine Safety.")
        limits = " ".join(f"{key}={value}" for key, value in self._limits.items() if value or getattr(LIMITS, key))
        depth = search.depth + 1
        counts = tr(
            "raftlab counts in the same way as the model checker TLC: {generated:,} states generated, "
            "{distinct:,} distinct, depth {depth}.",
            generated=search.generated,
            distinct=search.distinct,
            depth=depth,
        )
        why = tr("In TLC, the depth includes the first state. So the depth is the number of steps plus 1.")
        doubts = self._doubts() if self.done and not name else ()
        sentences = answer, *doubts, tr("The limits are `{limits}`.", limits=limits), counts, why
        return Result(bool(name), self.done, name, None, self.progress(), self._limits, sentences)

    def _doubts(self) -> tuple[str, ...]:
        """Return a warning if the limits leave no chance to break some guarantees."""
        if self._limits["terms"] < 2:
            return (tr("But no node can start an election: the specification begins in term 1. Try `terms=2`."),)
        if self._limits["terms"] == 2:
            return (
                tr("But the specification begins in term 1, so only term 2 can have a leader."),
                tr("With only one leader, these runs can't show a conflict between two logs."),
            )
        return ()
