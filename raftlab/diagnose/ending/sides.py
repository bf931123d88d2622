"""Find the clusters that matter at the end of the files. If there are several, each of them is a side."""

from __future__ import annotations

from typing import Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.diagnose.clusters import SeenCluster
from raftlab.diagnose.ending.roles import can_trust_its_file, has_lost_its_leader
from raftlab.diagnose.history import ClusterHistory, is_majority
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import SLACK


class Side(Struct, frozen=True, kw_only=True):
    """The state of one of several clusters that matter at the end of the files.

    Attributes:
        nodes: These nodes are in this cluster. Some of them can be down, or have no log file.
        down: These voters are down.
        moved: These voters are now in other clusters.
        leader: This node still leads.
        is_alone: The leader is the only voter.
        is_lost: No node leads, and a running node has logged that it lost its leader.
        has_too_few: Without `down` and `moved`, the voters are no majority.
        silent: The files don't show whether these nodes still run.
    """

    cluster: SeenCluster
    nodes: list[str]
    down: list[str]
    moved: list[str]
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
    """Return the clusters that matter at the end, the oldest one first. Usually these are the ones that still run."""
    found = [it for it in history.clusters.all if history.running_in(it) and not _is_abandoned(history, it)]
    if not (found and _is_empty_by_mistake(history, found[0])):
        return found
    # The old cluster is down, but only it has the user's keys. So it matters too.
    older = [it for it in history.clusters.all if it.start_us < found[0].start_us and _has_voters(history, it)]
    return older[-1:] + found


def _is_empty_by_mistake(history: ClusterHistory, cluster: SeenCluster) -> bool:
    """Return whether one node has begun this cluster without data, and this seems to be no rebuild."""
    start = cluster.first_start
    if not (start and start.has_no_data and history.clusters.begins_alone(cluster)):
        return False
    is_own = history.first("own-cluster", start.node, start.at_us, start.at_us)
    return bool(is_own) or history.clusters.nodes_in(cluster) == [start.node]


def _side(history: ClusterHistory, cluster: SeenCluster) -> Side:
    """Return the state of one of several clusters."""
    win, running, inside = _last_win(history, cluster), history.running_in(cluster), history.clusters.nodes_in(cluster)
    is_inside = win.node in inside and history.newest_name(win.node) == win.node
    voters = history.voters(win.node if is_inside else next(iter(running or inside)))
    moved = [it for it in voters if history.clusters.of(it) not in (cluster, None)]
    nodes = sorted({*running, *voters}.difference(moved))
    down = [it for it in nodes if it in inside and it not in running]
    leads = is_inside and _leads_its_side(history, win)
    return Side(
        cluster=cluster,
        nodes=nodes,
        down=down,
        moved=moved,
        leader=win.node if leads else "",
        is_alone=voters == [win.node],
        is_lost=not leads and any(has_lost_its_leader(history, it) for it in running),
        has_too_few=bool(voters) and not is_majority(set(voters).difference(down, moved), voters),
        silent=[it for it in running if _is_silent(history, cluster) or not can_trust_its_file(history, it)],
    )


def _last_win(history: ClusterHistory, cluster: SeenCluster) -> Sign:
    """Return the last win in this cluster."""
    wins = (it for it in reversed(history.all("new-leader")) if history.clusters.of(it.node, it.at_us) is cluster)
    # The wins in a node's own cluster have no "new-leader" event.
    return next(wins, None) or replace(last := cluster.roles[-1], node=last.peer)


def _has_voters(history: ClusterHistory, cluster: SeenCluster) -> bool:
    """Return whether a node that nobody has removed is still in this cluster. This node can be down."""
    return bool(set(history.clusters.nodes_in(cluster)) - history.gone())


def _is_abandoned(history: ClusterHistory, cluster: SeenCluster) -> bool:
    """Return whether the cluster has lost most of its voters, and the others are silent since a newer cluster began."""
    return _is_silent(history, cluster) and _side(history, cluster).has_too_few


def _is_silent(history: ClusterHistory, cluster: SeenCluster) -> bool:
    """Return whether the running nodes of the cluster log nothing after the newest cluster has begun."""
    newest_us, nodes = history.clusters.all[-1].start_us, history.running_in(cluster)
    return cluster.start_us < newest_us and all(history.last_us[it] < newest_us + SLACK for it in nodes)


def _leads_its_side(history: ClusterHistory, win: Sign) -> bool:
    """Return whether the winner's own lines show no end of its role. A removal by another cluster doesn't end it."""
    ends: Final = ("down", "search", "follower", "removed-still-running")
    return not any(history.first(it, win.node, win.at_us + 1) for it in ends)
