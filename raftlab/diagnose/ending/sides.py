"""Find the clusters that matter at the end of the files. If there are several, each of them is a side."""

from __future__ import annotations

from typing import Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.diagnose.clusters import SeenCluster
from raftlab.diagnose.ending.splits import no_longer_leads
from raftlab.diagnose.history import ClusterHistory, is_majority
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import REPORT_DELAY, SLACK


class Side(Struct, frozen=True, kw_only=True):
    """The state of one of several clusters that seem to run at the end of the files.

    Attributes:
        nodes: These nodes have log files, and are in this cluster. Some of them can be down.
        down: These voters are down.
        leader: This node still leads.
        is_alone: The leader is the only voter.
        is_lost: No node leads, or a node that runs finds no leader.
        has_too_few: Without `down` and the nodes that are now in other clusters, the voters are no majority.
        silent: The files don't show whether these nodes still run.
    """

    cluster: SeenCluster
    nodes: list[str]
    down: list[str]
    leader: str
    is_alone: bool
    is_lost: bool
    has_too_few: bool
    silent: list[str]


def sides_at_the_end(history: ClusterHistory) -> list[Side]:
    """Return the state of each cluster that matters at the end. Return nothing if there is only one such cluster."""
    clusters = _last_clusters(history)
    return [_side(history, it) for it in clusters] if len(clusters) > 1 else []


def last_win(history: ClusterHistory) -> Sign | None:
    """Return the last win in the oldest cluster that matters at the end, or else the last win of all."""
    clusters = _last_clusters(history)
    return _last_win(history, clusters[0]) if clusters else history.last("new-leader")


def _last_clusters(history: ClusterHistory) -> list[SeenCluster]:
    """Return the clusters that matter at the end, the oldest one first. These are the clusters that can still work.

    If one node has begun a new cluster without data, the old cluster matters even if it is down: it has the keys.
    """
    found = [it for it in history.clusters.all if history.running_in(it) and not _is_abandoned(history, it)]
    start = found[0].first_start if found else None
    # If other nodes have joined the new cluster, and it is no "own-cluster", somebody rebuilds the old cluster.
    is_mistake = start and (history.first("own-cluster") or history.clusters.nodes_in(found[0]) == [start.node])
    if start and start.has_no_data and is_mistake and history.clusters.begins_alone(found[0]):
        older = [it for it in history.clusters.all if it.start_us < start.at_us and history.clusters.nodes_in(it)]
        return older[-1:] + found
    return found


def _side(history: ClusterHistory, cluster: SeenCluster) -> Side:
    """Return the state of one of several clusters."""
    win, running, inside = _last_win(history, cluster), history.running_in(cluster), history.clusters.nodes_in(cluster)
    stays = win.node in inside and history.newest_name(win.node) == win.node
    voters = history.voters(win.node if stays else next(iter(running or inside)))
    nodes = [it for it in inside if it in running or it in voters]
    left = {it for it in history.files if history.clusters.of(it) not in (cluster, None)}
    down, leads = [it for it in nodes if it not in running], stays and _leads_its_side(history, win)
    return Side(
        cluster=cluster,
        nodes=nodes,
        down=down,
        leader=win.node if leads else "",
        is_alone=voters == [win.node],
        is_lost=not leads and any(has_lost_its_leader(history, it) for it in running),
        has_too_few=bool(voters) and not is_majority(set(voters).difference(down, left), voters),
        silent=[it for it in running if _is_silent(history, cluster) or not can_trust_its_file(history, it)],
    )


def _last_win(history: ClusterHistory, cluster: SeenCluster) -> Sign:
    """Return the last win in this cluster."""
    wins = (it for it in reversed(history.all("new-leader")) if history.clusters.of(it.node, it.at_us) is cluster)
    # The wins in a node's own cluster have no "new-leader" event.
    return next(wins, None) or replace(last := cluster.roles[-1], node=last.peer)


def _is_abandoned(history: ClusterHistory, cluster: SeenCluster) -> bool:
    """Return whether the cluster has lost most of its voters, and the others are silent since a newer cluster began."""
    return _is_silent(history, cluster) and _side(history, cluster).has_too_few


def _is_silent(history: ClusterHistory, cluster: SeenCluster) -> bool:
    """Return whether the running nodes of the cluster log nothing after the newest cluster has begun."""
    newest_us, nodes = history.clusters.all[-1].start_us, history.running_in(cluster)
    return cluster.start_us < newest_us and all(history.last_us[it] < newest_us + SLACK for it in nodes)


def _leads_its_side(history: ClusterHistory, win: Sign) -> bool:
    """Return whether the winner's own lines show no end of its role. A removal by another cluster doesn't end it."""
    ends: Final = ("down", "search", "follower", "lost-majority", "higher-term", "removed-still-running")
    return not any(history.first(it, win.node, win.at_us + 1) for it in ends)


def can_trust_its_file(history: ClusterHistory, node: str) -> bool:
    """Return whether the node has a log file, and doesn't refuse connections long after the end of this file."""
    if node not in history.files:
        return False
    errors = history.about("unreachable", node, history.last_us[node] + REPORT_DELAY)
    return not (errors and "refused" in errors[-1].logged.error)


def has_lost_its_leader(history: ClusterHistory, node: str) -> bool:
    """Return whether the node's last news about a leader is that it has lost this leader."""
    news = (history.last(it, node) for it in ("follows", "leads", "lost-leader", "leaderless", "election", "follower"))
    last = max(filter(None, news), key=lambda it: it.position, default=None)
    return last is not None and (has_lost_its_role(history, last) if last.name == "leads" else last.name != "follows")


def has_lost_its_role(history: ClusterHistory, leader: Sign) -> bool:
    """Return whether the leader later stops or steps down. With whole seconds, a later line can have the same time."""
    if no_longer_leads(history, leader):
        return True
    reasons = (history.last(it, leader.node) for it in ("lost-majority", "higher-term"))
    return any(it and it.position > leader.position for it in reasons)
