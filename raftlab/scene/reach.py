"""Find out which nodes run, which nodes reach each other, and whether they are a majority."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.events import MessageSent
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE, CRASHED, LEADER, REMOVED, UP
from raftlab.core.quorum import committed_index, configuration, is_quorum, majority, voters_of
from raftlab.language import listed, tr_as

if TYPE_CHECKING:
    from collections.abc import Collection, Sequence

    from raftlab.core.log import Log
    from raftlab.core.model import Cluster, Config, Link, Node

_SHARES: Final = {
    "": tr_as("share", "{count} of {total}"),
    "nodes": tr_as("share", "{count} of {total} nodes"),
    "old": tr_as("share", "{count} of {total} old voters"),
    "new": tr_as("share", "{count} of {total} new voters"),
    "votes": tr_as("share", "{count} of {total} votes"),
    "voted": tr_as("share", "{count} of {total} voted for {node}"),
    "pre-votes": tr_as("share", "{count} of {total} pre-votes"),
    "confirmed": tr_as("share", "{count} of {total} confirmed"),
    "confirmed-old": tr_as("share", "{count} of {total} old voters confirmed"),
    "confirmed-new": tr_as("share", "{count} of {total} new voters confirmed"),
    "have": tr_as("share", "{count} of {total} have entry {index}"),
    "have-same": tr_as("share", "{count} of {total} have {node}'s entry {index}"),
    "confirmed-entry": tr_as("share", "{count} of {total} confirmed entry {index}"),
    "follow": tr_as("share", "{count} of {total} follow {node}"),
    "old-term": tr_as("share", "{count} of {total} have the old entry"),
    "reaches": tr_as("share", "reaches {count} of {total} nodes"),
    "reaches-voters": tr_as("share", "reaches {count} of {total} voters"),
    "reaches-old": tr_as("share", "reaches {count} of {total} old voters"),
    "reaches-new": tr_as("share", "reaches {count} of {total} new voters"),
}
_PHRASES: Final = {
    "nodes": tr_as("in a sentence", "{count} of {total} nodes"),
    "voters": tr_as("in a sentence", "{count} of {total} voters"),
    "old": tr_as("in a sentence", "{count} of {total} old voters"),
    "new": tr_as("in a sentence", "{count} of {total} new voters"),
}


def share_in_words(count: int, total: int, kind: str) -> str:
    """Return a count such as "2 of 5 nodes" for a sentence. In Chinese, it is longer than the label of `share_of`."""
    return _PHRASES[kind].format(count=count, total=total)


def share_of(count: int, total: int, kind: str = "", **values: object) -> str:
    """Return a count such as "2 of 5 votes". It is short enough for the label of a majority bar."""
    return _SHARES[kind].format(count=count, total=total, **values)


def is_share_of_votes(label: str, count: int, total: int) -> bool:
    """Return whether a label such as "2 of 5 votes" counts votes or pre-votes, and names no candidate."""
    return label in (share_of(count, total, "votes"), share_of(count, total, "pre-votes"))


def runs(cluster: Cluster, name: str) -> bool:
    """Return whether a node runs. If its status is unknown, return True."""
    node = cluster.nodes.get(name)
    return node is not None and (node.status is UP or node.status is UNKNOWN)


def has_stopped_leading(cluster: Cluster, name: str) -> bool:
    """Return whether we know that a node isn't a leader now. Its followers may not have noticed this yet."""
    node = cluster.nodes.get(name)
    return node is not None and (node.status in (CRASHED, REMOVED) or node.role not in (LEADER, UNKNOWN))


def is_outdated(cluster: Cluster, name: str) -> bool:
    """Return whether a majority of the voters has a higher term than this node."""
    term = cluster.nodes[name].current_term or 0
    return is_quorum(
        configuration(cluster), [it.name for it in cluster.nodes.values() if (it.current_term or 0) > term]
    )


def commits_lists_first(cluster: Cluster) -> bool:
    """Return whether the nodes use a new list of voters only after its commit, as in etcd."""
    return cluster.parameters.config_on == "apply" or "config-from-commit" in cluster.off


def own_copy(leader: Node, index: int) -> tuple[str, ...]:
    """Return (the leader's name,) if its disk has the entry, or else (). Only then does a leader count itself."""
    return (leader.name,) if leader.durable_index is UNKNOWN or leader.durable_index >= index else ()


def confirmed_by(leader: Node, index: int) -> list[str]:
    """Return the nodes that have confirmed the entry at `index` to this leader."""
    matches = {name: it.match_index for name, it in leader.progress.items()}
    return [name for name, match in matches.items() if match is not UNKNOWN and match >= index]


def messages_on_their_way(cluster: Cluster) -> list[MessageSent]:
    """Return the messages that are in the network."""
    return [it for it in cluster.flights.values() if isinstance(it, MessageSent)]


def config_of(cluster: Cluster, name: str) -> Config:
    """Return the configuration that a node uses to count votes and confirmations."""
    own = cluster.nodes[name].config
    config = own if own is not UNKNOWN and own.voters else configuration(cluster)
    if config.outgoing and "quorum-of-the-union" in cluster.off:  # This wrong rule counts all voters as one group.
        return replace(config, voters=tuple(sorted(voters_of(config))), outgoing=())
    return config


def can_elect(cluster: Cluster, names: Collection[str]) -> bool:
    """Return whether one of these nodes can win with only their votes. Each node counts with its own list of voters."""
    logs = {name: cluster.nodes[name].log for name in names if runs(cluster, name)}
    ends = {name: (log.last_term or 0, log.last_index or 0) for name, log in logs.items()}
    votes = ((config_of(cluster, name), [it for it in ends if ends[it] <= end]) for name, end in ends.items())
    return any(config.voters and is_quorum(config, voters) for config, voters in votes)


def is_list_committed(cluster: Cluster, node: Node) -> bool:
    """Return whether the list of voters that a node uses is committed. If its index is unknown, return True."""
    same = (it for it in cluster.nodes.values() if (it.config_index, it.config) == (node.config_index, node.config))
    return node.config_index is UNKNOWN or any(node.config_index <= committed_index(cluster, it) for it in same)


def is_voter(cluster: Cluster, node: Node) -> bool:
    """Return whether a picture shows a node as a voter.

    During a membership change, the nodes have different lists of voters. So we ask the leaders, and the candidates
    of the highest term. If there are none, we ask the nodes that use the list from `configuration`.
    One "yes" is enough. Each asked node answers from its own list. In three cases, the list of `node` answers instead:

    - The list of `node` has a higher log index. Example: n3 has entry 5, which removes n3. Leader n1 lacks this entry
      and still lists n3. The picture shows n3 without a vote.
    - `node` lists itself as a voter, and the link from the asked node to `node` is cut. Example: leader n1 removes n3,
      but n3 is cut off and can't know this. The picture still shows n3 as a voter.
    - `node` uses "old+new", and the asked node hasn't committed this change yet. Then an old voter can be needed.
    """

    def keeps_own_list(other: Node) -> bool:
        is_later = UNKNOWN not in (node.config_index, other.config_index) and node.config_index > other.config_index
        is_own_voter = node.name in voters_of(config_of(cluster, node.name))
        is_same = own is not UNKNOWN and bool(own.outgoing) and own.voters == config_of(cluster, other.name).voters
        is_joint = is_same and not is_list_committed(cluster, other)
        return is_later or (is_own_voter and (is_joint or cluster.is_cut(other.name, node.name)))

    own = node.config
    if own is not UNKNOWN and own.voters and all(it.config == own for it in cluster.nodes.values()):
        return node.name in own.voters or node.name in own.outgoing  # Most pictures need only this quick answer.
    common = configuration(cluster)
    running = [it for it in cluster.nodes.values() if runs(cluster, it.name) and it.current_term is not UNKNOWN]
    newest = max((it.current_term for it in running), default=0)
    candidates = [it for it in running if it.role is CANDIDATE and it.current_term == newest]
    deciders = [*cluster.leaders(), *candidates] or [it for it in cluster.nodes.values() if it.config == common]
    lists = [config_of(cluster, node.name if keeps_own_list(it) else it.name) for it in deciders]
    return any(node.name in voters_of(config) for config in lists or [common])


def unlisted_by(cluster: Cluster, node: Node) -> str:
    """Return a leader whose list of voters lacks `node`, although the node's own list has it. Otherwise return ""."""
    if node.config is UNKNOWN or node.name not in voters_of(node.config) or is_voter(cluster, node):
        return ""
    return next((it.name for it in cluster.leaders() if node.name not in voters_of(config_of(cluster, it.name))), "")


def groups(config: Config) -> list[tuple[str, tuple[str, ...]]]:
    """Return (name, voters) for each group that needs a majority.

    During joint consensus, the names are "old" and "new". Otherwise the only group has the name "".
    """
    return [("old", config.outgoing), ("new", config.voters)] if config.outgoing else [("", config.voters)]


def both_shares(config: Config, names: Collection[str]) -> str:
    """Count `names` in each list of a joint configuration: "2 of 3 old voters and 3 of 3 new voters"."""
    return listed(
        share_in_words(sum(it in names for it in group), len(group), title) for title, group in groups(config)
    )


def weakest(config: Config, names: Collection[str]) -> tuple[int, int, str]:
    """Return three values for a group of voters: how many of them are in `names`, the group's size, and its name.

    The name is normally "". During joint consensus, count only the group with the worse result: "old" or "new".
    """
    counts = [(sum(name in names for name in group), len(group), title) for title, group in groups(config)]
    return min(counts, key=lambda it: it[0] - majority(it[1]))


def enough(config: Config, names: Sequence[str]) -> list[str]:
    """Take nodes from the start of `names` until they are a majority, and return them.

    If all `names` together are not a majority, return them all.
    """
    counts = range(1, len(names) + 1)
    return list(next((names[:n] for n in counts if is_quorum(config, names[:n])), names))


def members(cluster: Cluster) -> list[str]:
    """Return all nodes that haven't been removed."""
    return [name for name, node in cluster.nodes.items() if node.status is not REMOVED]


def loses_all(link: Link) -> bool:
    """Return whether a link loses all messages."""
    return link.cut or (link.model is not None and link.model.loss_ppm >= 1_000_000)


def _has_both_links(cluster: Cluster, one: str, other: str) -> bool:
    """Return whether at least some messages get through in each direction between two nodes."""
    return not (loses_all(cluster.link(one, other)) or loses_all(cluster.link(other, one)))


def reached(cluster: Cluster, name: str) -> list[str]:
    """Return the running members that a node reaches in both directions. If it is a member, it reaches itself.

    A link is broken if it is cut, or if it loses all messages.
    """
    known = config_of(cluster, name).members()
    return [it for it in known if it == name or (runs(cluster, it) and _has_both_links(cluster, name, it))]


def longer_logs(cluster: Cluster) -> list[str]:
    """Return the followers that have the leader's last entry and later entries.

    They delete these later entries only when the leader sends a new entry.
    """
    pairs = _logs_beside_leader(cluster).items()
    return [name for name, (own, led) in pairs if own.last_index > led.last_index and not _conflict(own, led)]


def conflicting_logs(cluster: Cluster) -> list[str]:
    """Return the followers that have another entry than the leader at some index.

    The leader repairs their logs without a new entry.
    """
    return [name for name, logs in _logs_beside_leader(cluster).items() if _conflict(*logs)]


def _logs_beside_leader(cluster: Cluster) -> dict[str, tuple[Log, Log]]:
    """Return the node's log and the leader's log, for each node of the leader's term that the leader reaches."""
    leader = cluster.leader()
    if leader is None or cluster.off or not runs(cluster, leader.name) or leader.log.last_index is UNKNOWN:
        return {}
    near = (cluster.nodes[name] for name in reached(cluster, leader.name))
    known = (it for it in near if it.log.last_index is not UNKNOWN and it.current_term == leader.current_term)
    return {it.name: (it.log, leader.log) for it in known}


def _conflict(one: Log, other: Log) -> bool:
    index = min(one.last_index, other.last_index)  # If two logs agree here, they agree before, too.
    return len({one.term_at(index), other.term_at(index)} - {None}) == 2


def has_majority(cluster: Cluster) -> bool:
    """Return whether the running nodes in some part of the network are a majority."""
    # We use each node's own list of voters, because a node may have missed a membership change.
    return any(is_quorum(config_of(cluster, name), part) for part in sides(cluster, only_running=True) for name in part)


def sides(cluster: Cluster, *, only_running: bool = False) -> list[list[str]]:
    """Return the parts of the network, the smallest first.

    Two nodes are in the same part if a chain of links joins them.
    This chain can include links that work in only one direction.
    Only a cut separates two parts. A link that loses all messages doesn't: captions would tell of a partition that
    nobody made. To find out who gets answers from whom, use `reached`.
    """
    left = [name for name in members(cluster) if not only_running or runs(cluster, name)]
    if left and not cluster.links:
        return [left]
    found = []
    while left:
        side, todo = [], [left.pop(0)]
        while todo:
            one = todo.pop()
            side.append(one)
            near = [other for other in left if not cluster.is_cut(one, other) or not cluster.is_cut(other, one)]
            left = [other for other in left if other not in near]
            todo += near
        found.append([name for name in cluster.nodes if name in side])
    return sorted(found, key=len)
