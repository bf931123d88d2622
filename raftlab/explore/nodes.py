"""Compute what an action does to one node, and cache the result.

A million states of a cluster contain only a few thousand different states of single nodes. So the engine's rules rarely
need to run.
"""

from __future__ import annotations

from collections.abc import Collection, Hashable
from operator import attrgetter
from typing import Final, NamedTuple

from raftlab.core.chance import Chance
from raftlab.core.events import Event, FsyncStarted
from raftlab.core.messages import Message
from raftlab.core.model import CANDIDATE, UP, Cluster, Node
from raftlab.core.scenario import Scenario
from raftlab.engine import Rules, Step
from raftlab.explore.actions import Action, Receive
from raftlab.explore.guarantees import WITH_FACTS, Fact, facts_of
from raftlab.explore.tables import Memo, Numbers, Originals

_PLAIN_FIELDS: Final = attrgetter(
    "name", "current_term", "voted_for", "commit_index", "last_applied", "config", "config_index", "receiving", "disk",
    "clock_us", "held", "log.snapshot_index", "log.snapshot_term", "status._value_", "role._value_",
)  # fmt: skip
_INDICES: Final = attrgetter("match_index", "next_index")


class Reaction(NamedTuple):
    """The result of an action: the number of the node's new state, the messages that the node sends, and new facts."""

    node: int
    sent: tuple[Receive, ...] = ()
    facts: tuple[Fact, ...] = ()


class NodeStates:
    """Gives each state of a node a number, and runs the engine's rules on it (as an `engine.World`).

    `reactions[number, action]` is the cached result of an action. With a broken rule, an action can make an assertion
    in the engine fail. Then the node ignores the action, and `stuck` gets the reason (see `_why_stuck`).

    Args:
        guarantees: Only the facts for these guarantees are recorded.
        with_leader: If True, the leader that a node knows is part of its state. Only `--reach` needs this.
        with_flow: If True, a leader's state includes its flow control for each follower, not only matchIndex and
            nextIndex. Flow control decides what the leader sends after a reply.
            If the search always loses what the leader then sends, pass False.
        longest_log: We treat a longer log like a failed assertion, because a broken rule can make a log grow for ever.
    """

    def __init__(
        self,
        scenario: Scenario,
        rules: Rules,
        guarantees: Collection[str],
        *,
        with_leader: bool,
        with_flow: bool,
        longest_log: int,
    ) -> None:
        self._cluster = Cluster.empty()
        scenario.created().evolve(self._cluster)
        self._step = Step(self._cluster, rules, Chance(0), self)
        self._guarantees, self._with_leader = guarantees, with_leader
        self._with_flow, self._longest_log = with_flow, longest_log
        self._sent: list[Receive] = []
        self._facts: list[Fact] = []
        self._messages: Originals[Receive] = Originals()
        self.numbers: Numbers[Hashable] = Numbers()
        self.nodes: list[Node] = []
        self.reactions: Memo[tuple[int, Action], Reaction] = Memo(lambda key: self.react(*key))
        self.stuck: set[str] = set()
        self.first = [self.number(node) for node in self._cluster.nodes.values()]

    def number(self, node: Node) -> int:
        """Return the number of a node's state. Timers and counters are ignored. Never change `node` after this call."""
        if node.held:
            # Remove duplicates. Otherwise the number of waiting heartbeat replies could grow without limit.
            node.held = tuple(dict.fromkeys(node.held))
        number = self.numbers[self.key(node)]
        if number == len(self.nodes):
            self.nodes.append(node)
        return number

    def key(self, node: Node) -> Hashable:
        """Return the values that tell two states of a node apart.

        If a field is missing here, the search merges different states, and it can miss a bug.
        So tests/explore/test_nodes.py lists the fields that we ignore on purpose.
        """
        return (
            _PLAIN_FIELDS(node),
            tuple(node.log),
            tuple(node.progress),
            tuple(node.progress.values() if self._with_flow else map(_INDICES, node.progress.values())),
            tuple(node.waiting),
            tuple(node.reads.items()),
            tuple(sorted(node.acked.items())),
            node.role is CANDIDATE and tuple(sorted(node.votes.items())),
            node.last_applied and node.machine.dump(),
            node.snapshot and (node.snapshot.config, node.snapshot.machine.dump()),
            self._with_leader and node.leader,
        )

    def enter(self, node: Node) -> Step:
        """Put `node` into the cluster, and return the `Step` with which rules can run at this node."""
        self._cluster.nodes[node.name] = node
        self._step.enter(node, 0, None)
        return self._step

    def cluster(self, numbers: list[int]) -> Cluster:
        """Return a cluster whose nodes have the states with these numbers.

        It is valid only until the next method call.
        """
        for number in numbers:
            self.enter(self.nodes[number])
        return self._cluster

    def react(self, number: int, action: Action) -> Reaction:
        """Return the result of an action in the node state `number`. `reactions` is the cached version."""
        if self.nodes[number].status is not UP:
            return Reaction(number)
        node = self.nodes[number].copy()
        self._sent, self._facts = [], []
        try:
            action.run(self.enter(node))
            assert node.log.last_index <= self._longest_log, "the log has more entries than all leaders have made"
        except AssertionError:
            if not self._cluster.off:
                raise
            self.stuck.add(self._why_stuck(node))
            return Reaction(number)
        # This order only makes the runs that we show easier to read. n1 is usually the first leader. If n2 starts an
        # election and asks n3 first, n2 gets its majority from a follower, and not from the old leader n1.
        # We sort here because the result is cached: the search doesn't have to sort in each step.
        if len(self._sent) > 1:
            self._sent.sort(key=lambda it: it.node == "n1")
        return Reaction(self.number(node), tuple(self._sent), tuple(self._facts))

    def _why_stuck(self, node: Node) -> str:
        """Return a name for the impossible state in which the engine has stopped."""
        last_index = node.log.last_index
        if last_index > self._longest_log:
            return "long_log"
        if node.commit_index > last_index:
            return "commit_index"
        return "next_index" if any(it.next_index > last_index + 1 for it in node.progress.values()) else "other"

    def emit(self, event: Event) -> int:
        """Apply an event to the node, and record the event's facts."""
        if type(event) in WITH_FACTS:
            self._facts += [fact for fact in facts_of(event, self._step.node) if fact.guarantee in self._guarantees]
        event.evolve(self._cluster)
        return 0

    def send(self, to: str, message: Message, rule: str) -> None:
        """Record that the node sends a message."""
        self._sent.append(self._messages[Receive(to, self._step.node.name, message)])

    def set_timer(self, timer: str, after_us: int, rule: str, drawn: bool = False) -> None:
        """Do nothing: in a search, a timer can run out at any moment."""

    def start_fsync(self) -> None:
        """Start an fsync that can end at any moment."""
        node = self._step.node
        self.emit(FsyncStarted(*self._step.stamp, "persist", 0, node.log.last_index, node.current_term, node.voted_for))
