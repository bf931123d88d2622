"""Which nodes run, and which of them reach each other."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core.log import UNKNOWN
from raftlab.core.model import CRASHED, LEADER, REMOVED, UP
from raftlab.language import tr_as
from raftlab.view.quorum import configuration, is_quorum, majority

if TYPE_CHECKING:
    from collections.abc import Collection, Sequence

    from raftlab.core.model import Cluster, Config, Link

_SHARES: Final = {
    "": tr_as("share", "{count} of {total}"),
    "nodes": tr_as("share", "{count} of {total} nodes"),
    "voters": tr_as("share", "{count} of {total} voters"),
    "old": tr_as("share", "{count} of {total} old voters"),
    "new": tr_as("share", "{count} of {total} new voters"),
    "votes": tr_as("share", "{count} of {total} votes"),
    "pre-votes": tr_as("share", "{count} of {total} pre-votes"),
    "confirmed": tr_as("share", "{count} of {total} confirmed"),
    "have": tr_as("share", "{count} of {total} have entry {index}"),
    "follow": tr_as("share", "{count} of {total} follow {node}"),
    "old-term": tr_as("share", "{count} of {total} nodes, but term {term}"),
    "reaches": tr_as("share", "reaches {count} of {total}"),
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
    """Return a count such as "2 of 5 nodes" for a sentence. In Chinese, it is longer than a label."""
    return _PHRASES[kind].format(count=count, total=total)


def share_of(count: int, total: int, kind: str = "", **values: object) -> str:
    """Return a count such as "2 of 5 votes". It is short enough for the label of a majority bar."""
    return _SHARES[kind].format(count=count, total=total, **values)


def runs(cluster: Cluster, name: str) -> bool:
    """Whether a node runs. A log that doesn't tell counts as yes."""
    node = cluster.nodes.get(name)
    return node is not None and (node.status is UP or node.status is UNKNOWN)


def has_stopped_leading(cluster: Cluster, name: str) -> bool:
    """Whether a node certainly isn't a leader now. Its followers learn of that later."""
    node = cluster.nodes.get(name)
    return node is not None and (node.status in (CRASHED, REMOVED) or node.role not in (LEADER, UNKNOWN))


def config_of(cluster: Cluster, name: str) -> Config:
    """Return the configuration by which a node counts votes and confirmations."""
    config = cluster.nodes[name].config
    return config if config is not UNKNOWN and config.voters else configuration(cluster)


def groups(config: Config) -> list[tuple[str, tuple[str, ...]]]:
    """Return the voters. During a joint change, there are "old" and "new" ones, and each group needs a majority."""
    return [("old", config.outgoing), ("new", config.voters)] if config.outgoing else [("", config.voters)]


def weakest(config: Config, names: Collection[str]) -> tuple[int, int, str]:
    """Count some nodes in the group that decides: how many they are, of how many, and "", "old" or "new"."""
    counts = [(sum(name in names for name in group), len(group), title) for title, group in groups(config)]
    return min(counts, key=lambda it: it[0] - majority(it[1]))


def enough(config: Config, names: Sequence[str]) -> list[str]:
    """Return the first nodes that are a majority together, or all if they aren't."""
    counts = range(1, len(names) + 1)
    return list(next((names[:n] for n in counts if is_quorum(config, names[:n])), names))


def members(cluster: Cluster) -> list[str]:
    """Return all nodes that haven't been removed."""
    return [name for name, node in cluster.nodes.items() if node.status is not REMOVED]


def loses_all(link: Link) -> bool:
    """Whether no message gets through a link."""
    return link.cut or (link.model is not None and link.model.loss_ppm >= 1_000_000)


def reached(cluster: Cluster, name: str) -> list[str]:
    """Return the voters and learners that can answer a node, itself included."""
    return [
        other
        for other in config_of(cluster, name).members()
        if other == name
        or (runs(cluster, other) and not cluster.is_cut(name, other) and not cluster.is_cut(other, name))
    ]


def sides(cluster: Cluster, *, only_running: bool = False) -> list[list[str]]:
    """Return the parts of the network, the smallest first. In one part, all nodes reach each other, perhaps through
    others."""
    left = [name for name in members(cluster) if not only_running or runs(cluster, name)]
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
