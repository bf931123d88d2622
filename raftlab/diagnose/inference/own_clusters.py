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
        has_followers = history.about("follows", node, start.at_us, end_us + SLACK)
        if leads and not (is_refused or is_restored or has_followers) and _old_cluster_goes_on(history, start, leads):
            found.append(replace(start, name="own-cluster", end_us=end_us, marks={"elected": leads}))
    return found


def is_in_own_cluster(history: ClusterHistory, sign: Sign) -> bool:
    """Return whether the node logs this sign in its own cluster. Such a sign says nothing about the other nodes."""
    return any(_includes(it, sign) for it in history.all("own-cluster"))


def is_beside_the_old_cluster(history: ClusterHistory, sign: Sign) -> bool:
    """Return whether the node logs this sign in its own cluster, and a node of the old cluster runs until the end."""
    return is_in_own_cluster(history, sign) and not all(map(history.final_stop, history.outside_of(sign.node)))


def _includes(period: Sign, sign: Sign) -> bool:
    return period.node == sign.node and period.at_us <= sign.at_us <= period.end_us


def _end_of_own_cluster(history: ClusterHistory, start: Sign) -> int:
    """Return the time just before the node starts with other data, or else the end of the files."""
    for later in history.all("started", start_us=start.at_us):
        if original_name(later.node) != original_name(start.node):
            continue
        following = history.first("started", later.node, later.at_us + 1)
        until_us = following.at_us - 1 if following else EVER
        leads = history.first("leads", later.node, later.at_us, until_us)  # After this, somebody can add nodes.
        lists = history.all("voters", later.node, later.at_us, leads.at_us if leads else until_us)
        if later.node != start.node or any(it.members != {start.node} for it in lists):
            return later.at_us - 1
    return history.end_us


def _old_cluster_goes_on(history: ClusterHistory, start: Sign, leads: Sign) -> bool:
    """Return whether the node has worked with other nodes, and these have removed it or still log after its win."""
    names = {start.node, original_name(start.node)}  # A start without data can change the ID.
    roles = (history.last_with_leader(it, start.at_us - 1) for it in names)
    before = max(filter(None, roles), key=lambda it: it.at_us, default=None)
    others = set(history.voters(before.node, before.at_us) if before else ()).intersection(history.files) - names
    is_removed = before and history.first("removed", before.node, before.at_us, start.at_us)
    return any(is_removed or history.first("line", it, leads.at_us) for it in others)
