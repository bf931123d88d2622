"""One node without time: the engine's rules answer an action, and the answer is computed only once.

A million states of a cluster contain only some thousand states of single nodes. So the rules run rarely.
"""

from __future__ import annotations

from operator import attrgetter
from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.core.chance import Chance
from raftlab.core.events import FsyncStarted
from raftlab.core.model import CANDIDATE, UP, Cluster
from raftlab.engine import Rules, Step
from raftlab.explore.actions import Action, Receive
from raftlab.explore.guarantees import WITH_FACTS, Fact, facts_of
from raftlab.explore.tables import Memo, Numbers, Originals

if TYPE_CHECKING:
    from collections.abc import Collection, Hashable

    from raftlab.core.events import Event
    from raftlab.core.messages import Message
    from raftlab.core.model import Node
    from raftlab.core.scenario import Scenario

_PLAIN_FIELDS: Final = attrgetter(
    "name", "current_term", "voted_for", "commit_index", "last_applied", "config", "config_index", "receiving", "disk",
    "clock_us", "held", "log.snapshot_index", "log.snapshot_term", "status._value_", "role._value_",
)  # fmt: skip
_INDICES: Final = attrgetter("match_index", "next_index")


class Reaction(NamedTuple):
    """What an action does: the number of the node's new state, the messages that it sends, and new facts."""

    node: int
    sent: tuple[Receive, ...] = ()
    facts: tuple[Fact, ...] = ()


class NodeStates:
    """Gives numbers to the states of nodes, and is the world around their rules (engine.World).

    `reactions[number, action]` is what an action does. `stuck` says that a broken variant has led to a state in which
    an assertion of the engine fails. The node ignores such an action.

    Args:
        guarantees: the guarantees whose facts count.
        with_leader: two states differ if the node knows another leader. No rule needs this within a search.
        with_flow: all that a leader knows about a follower counts, not only matchIndex and nextIndex. The rest decides
            what the leader sends after an answer. So it doesn't matter if the round ends there and loses the message.
        longest_log: a longer log counts as `stuck`. A variant that stores entries twice could go on for ever.
    """

    def __init__(
        self, scenario: Scenario, guarantees: Collection[str], *, with_leader: bool, with_flow: bool, longest_log: int
    ) -> None:
        self._cluster = Cluster.empty()
        scenario.created().evolve(self._cluster)
        self._step = Step(self._cluster, Rules(scenario.off), Chance(0), self)
        self._guarantees, self._with_leader = guarantees, with_leader
        self._with_flow, self._longest_log = with_flow, longest_log
        self._sent: list[Receive] = []
        self._facts: list[Fact] = []
        self._messages: Originals[Receive] = Originals()
        self.numbers: Numbers[Hashable] = Numbers()
        self.nodes: list[Node] = []
        self.reactions: Memo[tuple[int, Action], Reaction] = Memo(lambda key: self.react(*key))
        self.stuck = False
        self.first = [self.number(node) for node in self._cluster.nodes.values()]

    def number(self, node: Node) -> int:
        """Return the number of a node's state. Times and counters don't count. The node must never change again."""
        if node.held:
            node.held = tuple(dict.fromkeys(node.held))  # without this, heartbeats could fill the list for ever
        key = (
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
        number = self.numbers[key]
        if number == len(self.nodes):
            self.nodes.append(node)
        return number

    def enter(self, node: Node) -> Step:
        """Return a step at this node."""
        self._cluster.nodes[node.name] = node
        self._step.enter(node, 0, None)
        return self._step

    def cluster(self, numbers: list[int]) -> Cluster:
        """Return a cluster of these nodes. It is valid until the next call of any method."""
        for number in numbers:
            self.enter(self.nodes[number])
        return self._cluster

    def react(self, number: int, action: Action) -> Reaction:
        """Run the rules, and return what an action does. `reactions` also remembers the answer."""
        node = self.nodes[number].copy()
        if node.status is not UP:
            return Reaction(number)
        self._sent, self._facts = [], []
        try:
            action.run(self.enter(node))
            assert node.log.last_index <= self._longest_log, "the log has more entries than all leaders have made"
        except AssertionError:
            if not self._cluster.off:
                raise
            self.stuck = True
            return Reaction(number)
        if len(self._sent) > 1:  # a story is clearer if a follower gives the deciding vote, and n1 mostly leads
            self._sent.sort(key=lambda it: it.node == "n1")
        return Reaction(self.number(node), tuple(self._sent), tuple(self._facts))

    def emit(self, event: Event) -> int:
        """Let an event change the node, and note its facts."""
        if type(event) in WITH_FACTS:
            self._facts += [fact for fact in facts_of(event, self._step.node) if fact.guarantee in self._guarantees]
        event.evolve(self._cluster)
        return 0

    def send(self, step: Step, to: str, message: Message, rule: str) -> None:
        """Note a message."""
        self._sent.append(self._messages[Receive(to, step.node.name, message)])

    def set_timer(self, step: Step, timer: str, after_us: int, rule: str, drawn: bool) -> None:
        """Do nothing: in a search, a timer can run out at any moment."""

    def start_fsync(self, step: Step) -> None:
        """Start an fsync that can end at any moment."""
        node = step.node
        self.emit(FsyncStarted(*step.stamp, "persist", 0, node.log.last_index, node.current_term, node.voted_for))
