"""Work out which etcd nodes leave a running cluster, and form their own cluster."""

from __future__ import annotations

from msgspec.structs import replace

from raftlab.core.model import original_name
from raftlab.diagnose.history import ClusterHistory
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import EVER, SLACK


def own_clusters(history: ClusterHistory) -> list[Sign]:
    """Return an "own-cluster" period for each node that starts without its data, and then leads as the only voter.

    We skip the node if nodes refuse each other, or if somebody restores a node later. Other findings cover that.
    """
    found: list[Sign] = []
    for start in history.all("started") if history.is_etcd else ():
        if not start.has_no_data or start.restored or any(_includes(it, start) for it in found):
            continue
        node, end_us = start.node, _end_of_own_cluster(history, start)
        leads = history.first("leads", node, start.at_us, end_us)
        is_refused = any(history.first(it, start_us=start.at_us) for it in ("other-cluster", "stranger"))
        is_restored = any(it.restored for it in history.all("started", start_us=start.at_us))
        joins = history.about("follows", node, start.at_us, end_us + SLACK)
        # If an old node follows this node, somebody rebuilds the cluster.
        is_rebuilt = any(history.last_with_leader(original_name(it.node), start.at_us) for it in joins)
        if leads and not (is_refused or is_restored or is_rebuilt) and _old_cluster_goes_on(history, start, leads):
            members = sorted({node, *(it.node for it in joins if not _is_wiped_after(history, it))})
            found.append(replace(start, name="own-cluster", end_us=end_us, voters=members, marks={"elected": leads}))
    return found


def is_in_own_cluster(history: ClusterHistory, sign: Sign) -> bool:
    """Return whether the node logs this sign in its own cluster. Such a sign says nothing about the other nodes."""
    return any(_includes(it, sign) for it in history.all("own-cluster"))


def is_beside_the_old_cluster(history: ClusterHistory, sign: Sign) -> bool:
    """Return whether the node logs this sign in its own cluster, and a node of the old cluster runs until the end."""
    return is_in_own_cluster(history, sign) and not all(map(history.final_stop, history.outside_of(sign.node)))


def _is_wiped_after(history: ClusterHistory, join: Sign) -> bool:
    """Return whether the node later starts without data. Then it can be in any cluster."""
    return any(it.has_no_data for it in history.all("started", join.node, join.at_us + SLACK))


def _includes(period: Sign, sign: Sign) -> bool:
    return sign.node in period.voters and period.at_us <= sign.at_us <= period.end_us


def _end_of_own_cluster(history: ClusterHistory, start: Sign) -> int:
    """Return the time just before the node starts with other data, or else the end of the files."""
    known, known_us = {start.node}, start.at_us  # The node has listed these nodes before this time.
    for later in history.all("started", start_us=start.at_us):
        if original_name(later.node) != original_name(start.node):
            continue
        following = history.first("started", later.node, later.at_us + 1)
        until_us = following.at_us - 1 if following else EVER
        leads = history.first("leads", later.node, later.at_us, until_us)  # After this, somebody can add nodes.
        lists = history.all("voters", later.node, later.at_us, leads.at_us if leads else until_us)
        known.update(*(it.members for it in history.all("voters", start.node, known_us, later.at_us - SLACK)))
        known_us = max(known_us, later.at_us - SLACK)
        if later.node != start.node or not all(it.members <= known for it in lists):
            return later.at_us - 1
    return history.end_us


def _old_cluster_goes_on(history: ClusterHistory, start: Sign, leads: Sign) -> bool:
    """Return whether the node has worked with other nodes, and these have removed it or can still run after its win."""
    names = {start.node, original_name(start.node)}  # A start without data can change the ID.
    roles = (history.last_with_leader(it, start.at_us - 1) for it in names)
    before = max(filter(None, roles), key=lambda it: it.at_us, default=None)
    if not before or not (voters := set(history.voters(before.node, before.at_us)) - names):
        return False
    others = voters.intersection(history.files)
    if history.first("removed", before.node, before.at_us, start.at_us):
        return True
    if not others:  # If somebody adds nodes, these can be the old ones.
        return all(it.members == {start.node} for it in history.all("voters", start.node, leads.at_us))
    stop = history.last("signal", before.node, before.at_us, start.at_us)
    return any(history.line_times_us(it, leads.at_us) or (stop and _outlives(history, it, stop)) for it in others)


def _outlives(history: ClusterHistory, node: str, stop: Sign) -> bool:
    """Return whether the node still logs after the stop of another node, and doesn't log an end of its own."""
    has_ended = any(history.first(it, node, stop.at_us - SLACK) for it in ("signal", "ended", "fatal"))
    return not has_ended and bool(history.line_times_us(node, stop.at_us))
