"""Membership changes (section 6; dissertation 4)."""

from __future__ import annotations

from msgspec import field

from raftlab.core.events.base import STEP, TURN, Event
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CatchUp, Cluster, Config


class ConfigChanged(Event, frozen=True, gc=False):
    """A node uses another configuration from now on (section 6).

    `index` is the entry of the configuration, or 0 for the node's first configuration and for one from a snapshot. If
    `starting` is set, a new process is repeating its old membership changes.
    """

    weight = STEP
    section = "6"
    follows = "see_config"

    config: Config
    index: int = 0
    starting: bool = False

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        if "quorum" in node.timers and node.config is not UNKNOWN:
            # A new voter has had no time to answer, so it counts as active at the next check (etcd).
            node.active_us.update({name: self.at_us for name in self.config.voters if name not in node.config.voters})
        node.config, node.config_index = self.config, self.index


class ConfigRefused(Event, frozen=True, gc=False):
    """A node refuses a membership change.

    Reasons: "pending" (another change isn't committed yet), "leader" (this node isn't the leader; `leader` names the
    leader, if known), "own term" (the leader hasn't committed an entry of its own term yet), "several" (without joint
    consensus, only one voter can change at a time), "joint" (the cluster must leave the joint configuration first),
    "same" (nothing would change), "empty" (no voter would be left), "transferring" (a leadership transfer is under
    way).
    """

    weight = TURN
    section = "6"

    config: Config
    reason: str
    leader: str | None = None

    def rule_id(self) -> str:
        """Return the rule for the reason, if there is one. That rule is more exact than the field `rule`."""
        rules = {  # not for people
            "pending": "one_change_pending", "several": "one_at_a_time", "own term": "commit_before_change",
            "joint": "leave_joint",
        }  # fmt: skip
        return rules.get(self.reason) or self.rule or "change_members"


class CatchUpStarted(Event, frozen=True, gc=False):
    """A leader sends its log to new nodes before they can vote, in rounds (dissertation 4.2.1).

    A round ends when the new nodes have all entries that the log had at its start. After the last round, the leader
    proposes the configuration `target`.
    """

    weight = STEP
    section = "dissertation 4.2.1"
    follows = "catch_up"

    target: Config
    new_nodes: tuple[str, ...] = field(name="servers")  # Old traces call this field `servers`.
    up_to: int

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        node.catch_up = CatchUp(self.target, dict.fromkeys(self.new_nodes, (1, self.up_to, self.at_us)))


class CatchUpRound(Event, frozen=True, gc=False):
    """A new node has all entries of a round, and the next round starts (dissertation 4.2.1).

    If `round` is 0, the new node is ready.
    """

    weight = STEP
    section = "dissertation 4.2.1"
    follows = "catch_up"

    new_node: str = field(name="server")
    round: int
    up_to: int

    def evolve(self, cluster: Cluster) -> None:
        node = cluster.nodes[self.node]
        assert node.catch_up is not None
        rounds = {**node.catch_up.rounds, self.new_node: (self.round, self.up_to, self.at_us)}
        node.catch_up = CatchUp(node.catch_up.target, rounds)


class CatchUpEnded(Event, frozen=True, gc=False):
    """A leader ends the catch-up of new nodes.

    `outcome` is "done" if all new nodes are up to date. It is "slow" if `new_node` needs too much time, and "silent" if
    `new_node` doesn't answer.
    """

    weight = TURN
    section = "dissertation 4.2.1"
    follows = "catch_up"

    outcome: str
    new_node: str | None = field(name="server", default=None)

    def evolve(self, cluster: Cluster) -> None:
        cluster.nodes[self.node].catch_up = None
