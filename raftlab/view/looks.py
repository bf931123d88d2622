"""Choose the word and the symbol for a node's role. Crashed, paused and removed nodes have their own symbols.

The symbol and the word carry the meaning, so a picture is also clear without colours.
"""

from __future__ import annotations

from enum import Enum

from raftlab.core.model import CRASHED, FOLLOWER, LEADER, PAUSED, REMOVED, UNKNOWN, Cluster, Node, Role, Status
from raftlab.language import tr, tr_as


class Look(Enum):
    """A look is the role or status that a screen shows for a node.

    The look for a `Role` or a `Status` has the same name as this role or status.
    """

    LEADER = "leader"
    OLD_LEADER = "old leader"  # not translated
    CANDIDATE = "candidate"
    PRE_CANDIDATE = "pre-candidate"
    FOLLOWER = "follower"
    LEARNER = "learner"
    CRASHED = "crashed"
    PAUSED = "paused"
    REMOVED = "removed"
    UNKNOWN = "unknown"


_WORDS = {
    "LEADER": tr("leader"), "OLD_LEADER": tr("old leader"), "CANDIDATE": tr("candidate"),
    "PRE_CANDIDATE": tr("pre-candidate"), "FOLLOWER": tr("follower"), "LEARNER": tr("learner"),
    "CRASHED": tr("crashed"), "PAUSED": tr("paused"), "REMOVED": tr("removed"), "UNKNOWN": tr("unknown"),
    "UP": tr_as("state", "up"),
}  # fmt: skip

GLYPHS: dict[Look, str] = {
    Look.LEADER: "♛",
    Look.OLD_LEADER: "♕",
    Look.CANDIDATE: "◆",
    Look.PRE_CANDIDATE: "◇",
    Look.FOLLOWER: "●",
    Look.LEARNER: "◌",
    Look.CRASHED: "✕",
    Look.PAUSED: "‖",
    Look.REMOVED: "·",
    Look.UNKNOWN: "?",
}
"""A terminal shows this character for each look."""


def look_of(cluster: Cluster, node: Node) -> Look:
    """Return the role or status to show for a node. A leader is an old leader if another node leads a higher term."""
    if node.status in (CRASHED, PAUSED, REMOVED):
        return Look[node.status.name]
    if node.role is UNKNOWN:
        return Look.UNKNOWN
    if node.role is LEADER:
        newest = cluster.leader()
        behind = newest is not None and _term(newest) > _term(node)
        return Look.OLD_LEADER if behind else Look.LEADER
    return Look.LEARNER if node.role is FOLLOWER and not _has_vote(cluster, node) else Look[node.role.name]


def state_word(state: Look | Role | Status) -> str:
    """Return the word for a look, a role or a status."""
    return _WORDS[state.name]


def to_the_leader(cluster: Cluster) -> str:
    """Return the label for a request to the leader. The label names this leader, or says that none runs."""
    leaders = cluster.leaders()
    return tr("to the leader {name}", name=leaders[0].name) if leaders else tr("to the leader (there is none now)")


def word_for(cluster: Cluster, node: Node) -> str:
    """Return the label under a node, such as "leader", "voted n2" or "leader → n3"."""
    look = look_of(cluster, node)
    if node.never_ran:
        return tr("not started")
    if look is Look.FOLLOWER and node.leader is None and node.voted_for not in (None, UNKNOWN, node.name):
        return tr("voted {voted_for}", voted_for=node.voted_for)
    if look is Look.PRE_CANDIDATE:
        return tr("wants an election")
    if look is Look.LEADER and node.transfer_to:
        return tr("leader → {transfer_to}", transfer_to=node.transfer_to)
    if look is Look.LEARNER and node.name not in (*node.config.learners, *_learners(cluster)):
        return tr("new node") if not node.config.voters else tr("not a voter")
    return state_word(look)


def _has_vote(cluster: Cluster, node: Node) -> bool:
    """Return whether a node is a voter in its own configuration. Return True if the configuration is unknown."""
    config = node.config
    if config is UNKNOWN or node.name in (*config.voters, *config.outgoing):
        return True
    # In an imported trace, the names in a configuration might not match the nodes. If so, assume that the node votes.
    return bool(config.voters) and not any(name in cluster.nodes for name in config.voters)


def _learners(cluster: Cluster) -> tuple[str, ...]:
    """Return the learners in the leader's configuration. A new learner might not have this configuration yet."""
    leader = cluster.leader()
    return () if leader is None or leader.config is UNKNOWN else leader.config.learners


def _term(node: Node) -> int:
    return -1 if node.current_term is UNKNOWN else node.current_term
