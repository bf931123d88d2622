"""Work out which etcd nodes leave a running cluster, and form their own cluster."""

from __future__ import annotations

from msgspec.structs import replace

from raftlab.diagnose.history import ClusterHistory
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import SLACK


def own_clusters(history: ClusterHistory) -> list[Sign]:
    """Return an "own-cluster" period for each node that starts without its data, and then stays the only voter.

    If nodes refuse each other, these refusals already show the second cluster. Then there is no such period.
    """
    found: list[Sign] = []
    for start in history.all("started") if history.is_etcd else ():
        if not start.has_no_data or start.restored or any(_includes(it, start) for it in found):
            continue
        node, end_us = start.node, _end_of_solitude(history, start)
        leads = history.first("leads", node, start.at_us, end_us)
        is_refused = any(history.first(it, start_us=start.at_us) for it in ("other-cluster", "stranger"))
        has_followers = history.about("follows", node, start.at_us, end_us + SLACK)
        if leads and not (is_refused or has_followers) and _old_cluster_goes_on(history, start, leads):
            found.append(replace(start, name="own-cluster", end_us=end_us, marks={"elected": leads}))
    return found


def is_in_own_cluster(history: ClusterHistory, sign: Sign) -> bool:
    """Return whether the node logs this sign in its own cluster. Such a sign says nothing about the other nodes."""
    return any(_includes(it, sign) for it in history.all("own-cluster"))


def _includes(period: Sign, sign: Sign) -> bool:
    return period.node == sign.node and period.at_us <= sign.at_us <= period.end_us


def _end_of_solitude(history: ClusterHistory, start: Sign) -> int:
    """Return the time just before the first start after which the node knows other nodes, or the end of the files."""
    lists = history.all("voters", start.node, start.at_us)
    shared = next((it for it in lists if it.members != {start.node}), None)
    later = shared and history.last("started", start.node, start.at_us, shared.at_us)
    return later.at_us - 1 if later else history.end_us


def _old_cluster_goes_on(history: ClusterHistory, start: Sign, leads: Sign) -> bool:
    """Return whether the node has worked with other nodes, and these have removed it or still log after its win."""
    before = history.last_with_leader(start.node, start.at_us - 1)
    others = set(history.voters(start.node, before.at_us) if before else ()).intersection(history.files) - {start.node}
    is_removed = before and history.first("removed", start.node, before.at_us, start.at_us)
    return any(is_removed or history.first("line", it, leads.at_us) for it in others)
