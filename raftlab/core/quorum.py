"""Find the voters, the size of a majority, the committed entries and the age of a lease.

This code looks at the whole cluster, which no node can do. So the engine and the checker count their own majorities.
"""

from __future__ import annotations

from collections.abc import Collection

from raftlab.core.model import CRASHED, LEADER, PAUSED, UNKNOWN, UP, Cluster, Config, Node


def majority(size: int) -> int:
    """Return the smallest number that is more than half of `size`."""
    return size // 2 + 1


def configuration(cluster: Cluster, side: Collection[str] = ()) -> Config:
    """Return the configuration to show for the cluster, or for the nodes on one side of a partition.

    During a membership change, nodes have different configurations. Use the leader's configuration. Without a leader,
    use the configuration of the running node with the most up-to-date log. That node can win the next election.
    If that node has missed a committed change and no `side` is given, use the committed configuration.
    """
    leaders = () if side else cluster.leaders()
    if len(leaders) == 1 and (config := leaders[0].config) is not UNKNOWN and config.voters:
        return config  # This test only saves time: a query can ask after each event, and sorting is slow.
    nodes = [node for name, node in cluster.nodes.items() if name in side or not side]
    for node in sorted(nodes, key=_rank, reverse=True):
        if node.config is not UNKNOWN and node.config.voters:
            if side or node.role is LEADER:
                return node.config
            return missed_configuration(cluster, node) or node.config
    return configuration(cluster) if side else Config(voters=tuple(cluster.nodes))


def missed_configuration(cluster: Cluster, node: Node) -> Config | None:
    """Return the newest committed configuration that this node's log lacks and that another node uses, or None."""
    newest, found = node.log.last_index, None
    if newest is UNKNOWN:
        return None
    for other in cluster.nodes.values():
        if other.config is not UNKNOWN and newest < _or_zero(other.config_index) <= committed_index(cluster, other):
            newest, found = other.config_index, other.config
    return found


def is_removed(cluster: Cluster, name: str) -> bool:
    """Return whether a committed entry has removed the node, and the node's log lacks this entry."""
    missed = missed_configuration(cluster, cluster.nodes[name])
    return missed is not None and name not in missed.members()


def _rank(node: Node) -> tuple[int, ...]:
    """Return a key that sorts nodes first by whether they run, then by whether they lead, then by their logs."""
    runs, leads = node.status in (UP, PAUSED), node.role is LEADER
    term = node.current_term if leads else node.log.last_term
    numbers = (term, node.log.last_index)
    return (runs, leads, *(-1 if number is UNKNOWN else number for number in numbers))


def is_quorum(config: Config, names: Collection[str]) -> bool:
    """Return whether these nodes are a majority. In a joint configuration, count old and new voters separately."""
    halves = [half for half in (config.voters, config.outgoing) if half]
    return all(sum(name in names for name in half) >= majority(len(half)) for half in halves)


def voters_of(config: Config) -> tuple[str, ...]:
    """Return each voter once. A joint configuration has old and new voters."""
    return tuple(dict.fromkeys(config.voters + config.outgoing))


def counted_voters(node: Node) -> tuple[str, ...]:
    """Return the nodes whose votes or pre-votes this node has counted."""
    return tuple(name for name, granted in node.votes.items() if granted)


def uncounted_voters(cluster: Cluster, name: str) -> list[str]:
    """Return the other nodes that have voted for `name` in its term, if `name` hasn't counted their votes."""
    own = cluster.nodes[name]
    yes = (it for it in cluster.nodes.values() if (it.voted_for, it.current_term) == (name, own.current_term))
    return [it.name for it in yes if it is not own and it.name not in own.votes]


def committed_index(cluster: Cluster, node: Node) -> int:
    """Return the index of the last entry in a node's log that is known to be committed, or 0.

    For a running node, this is its commit index. A crashed node has forgotten its commit index (Figure 2), but its
    entries stay committed. So for a crashed node, the function also uses the commit indexes of the other nodes.
    """
    if node.status is not CRASHED:
        return _or_zero(node.commit_index)
    last = _or_zero(node.log.last_index)
    found = min(_or_zero(node.committed_at_crash), last)
    for other in cluster.nodes.values():
        index = min(_or_zero(other.committed_at_crash if other.status is CRASHED else other.commit_index), last)
        # If two logs have the same term at an index, they are equal up to there (5.3). Find the highest such index.
        # `or UNKNOWN` keeps two missing entries (both None) from counting as equal.
        while index > found and node.log.term_at(index) != (other.log.term_at(index) or UNKNOWN):
            index -= 1
        found = max(found, index)
    return found


def _or_zero(index: int) -> int:
    return 0 if index is UNKNOWN else index


def lease_length_us(cluster: Cluster) -> int:
    """Return how long a leader trusts its read lease."""
    parameters = cluster.parameters
    return parameters.election_timeout_min_us if "lease-without-drift" in cluster.off else parameters.read_lease_us


def lease_age_us(leader: Node, cluster: Cluster) -> int:
    """Return the age of the newest message that a majority has answered, on the leader's clock."""
    now_us = leader.clock(cluster.now_us)
    answered_us = sorted(now_us if it == leader.name else leader.acked.get(it, 0) for it in leader.config.voters)
    return now_us - answered_us[-majority(len(answered_us))]
