"""Membership changes (section 6; dissertation 4)."""

from __future__ import annotations

from msgspec import field

from raftlab.core.events.base import MAJOR, NORMAL, Event
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CatchUp, Cluster, Config
from raftlab.core.node_parts import Round


class ConfigChanged(Event, frozen=True, gc=False):
    """A node uses another configuration from now on (section 6).

    `index` is the log index of the configuration's entry. It is 0 for a node's first configuration, and for a
    configuration from a snapshot. If `starting` is set, the change is not new: the node is starting, and reads the
    change from its log.
    """

    weight = NORMAL
    section = "6"
    default_rule = "see_config"

    config: Config
    index: int = 0
    starting: bool = False

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        if "quorum" in node.timers and node.config is not UNKNOWN:
            # A new voter has had no time to answer. So CheckQuorum counts it as active once.
            node.active_us.update({name: self.at_us for name in self.config.voters if name not in node.config.voters})
        node.config, node.config_index = self.config, self.index


class ConfigRefused(Event, frozen=True, gc=False):
    """A node refuses a membership change.

    `reason` is one of these words:
    - "pending": Another change isn't committed yet.
    - "leader": This node isn't the leader. `leader` names the leader, if the node knows it.
    - "own term": The leader hasn't committed an entry of its own term yet.
    - "several": Without a joint configuration, a change can add or remove only one voter.
    - "joint": The cluster must leave the joint configuration first.
    - "same": Nothing would change.
    - "empty": No voter would be left.
    - "transferring": The leader is transferring its leadership.
    """

    weight = MAJOR
    section = "6"

    config: Config
    reason: str
    leader: str | None = None

    def rule_id(self) -> str:
        """Return the rule that forbids the change. If `reason` has no rule of its own, return the event's rule."""
        rules = {  # not translated
            "pending": "one_change_pending", "several": "one_at_a_time", "own term": "commit_before_change",
            "joint": "leave_joint",
        }  # fmt: skip
        return rules.get(self.reason) or self.rule or "change_members"


class CatchUpStarted(Event, frozen=True, gc=False):
    """A leader starts to send its log to new nodes, which can't vote yet (dissertation 4.2.1).

    The leader sends the log in rounds. A round ends when a new node has all entries that existed when the round began.
    After the last round, the leader proposes the configuration `target`.
    """

    weight = NORMAL
    section = "dissertation 4.2.1"
    default_rule = "catch_up"

    target: Config
    new_nodes: tuple[str, ...] = field(name="servers")  # Old traces call this field `servers`.
    up_to: int

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.catch_up = CatchUp(self.target, dict.fromkeys(self.new_nodes, Round(1, self.up_to, self.at_us)))


class CatchUpRound(Event, frozen=True, gc=False):
    """A new node has finished one round of copying the leader's log. The next round starts (dissertation 4.2.1).

    If `round` is 0, no further round is needed.
    """

    weight = NORMAL
    section = "dissertation 4.2.1"
    default_rule = "catch_up"

    new_node: str = field(name="server")
    round: int
    up_to: int

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        assert node.catch_up is not None
        rounds = {**node.catch_up.rounds, self.new_node: Round(self.round, self.up_to, self.at_us)}
        node.catch_up = CatchUp(node.catch_up.target, rounds)


class CatchUpEnded(Event, frozen=True, gc=False):
    """A leader stops waiting for new nodes to copy its log.

    `outcome` is "done" if all new nodes are up to date. It is "slow" if `new_node` needs too much time, and "silent" if
    `new_node` doesn't answer. `stays_learner` is set if `new_node` is a learner in the leader's configuration.
    """

    weight = MAJOR
    section = "dissertation 4.2.1"
    default_rule = "catch_up"

    outcome: str
    new_node: str | None = field(name="server", default=None)
    stays_learner: bool = False

    def evolve(self, cluster: Cluster) -> None:
        cluster.nodes[self.node].catch_up = None
