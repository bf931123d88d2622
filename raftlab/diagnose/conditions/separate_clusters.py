"""These conditions recognize nodes that should form one cluster, but are in different clusters."""

from __future__ import annotations

from typing import Final

from raftlab.core.model import original_name
from raftlab.diagnose.case import Case
from raftlab.diagnose.changes import never_answered
from raftlab.diagnose.counts import is_most_of_cluster
from raftlab.diagnose.ending.splits import old_leader_beside, old_side_leader
from raftlab.diagnose.history import ANY_NODE, ClusterHistory, is_majority
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import EVER, REPORT_DELAY, START_TIME


def find_lone_leaders(case: Case) -> bool:
    """Find at least two leaders, each in a cluster in which it is the only voter."""
    history = case.history
    most = history.lone_leaders()
    # If one restored node still runs, the stopped ones matter too: each of them can have its own keys.
    if running := _restored_and_still_alone(history, EVER):
        earlier = (_restored_and_still_alone(history, it.at_us - 1) for it in history.all("down"))
        most = max([most, *(it for it in earlier if running[0] in it)], key=len)
    leads = sorted(most, key=lambda it: it.position)
    if len(leads) < 2 or leads[0] not in case.signs:
        return False
    case.nodes, case.start_us, case.end_us = sorted(it.node for it in leads), leads[1].at_us, case.history.end_us
    case.marks = {"first": leads[0], "other": leads[1]}
    starts = (history.last("started", it.node, end_us=it.at_us) for it in leads)
    case.lost_data.restored = all(it and it.restored for it in starts)
    return True


def _restored_and_still_alone(history: ClusterHistory, at_us: int) -> list[Sign]:
    """Return the win of each node that was restored alone, unless somebody has added a voter to its cluster."""
    return [it for it in history.restored_alone(at_us) if history.voters(it.node, at_us) == [it.node]]


def add_trouble_of_the_own_cluster(case: Case) -> None:
    """Add the nodes of the node's own cluster, a full database there, and a lasting loss of its majority."""
    history, node, period = case.history, case.node, case.first
    case.clusters.apart = list(period.voters)
    case.mark("error", history.first("no-space", node, period.at_us, period.end_us))
    if full := history.last("no-space", node, period.at_us, period.end_us):
        case.mark("disarmed", history.first("alarm-removed", node, full.at_us, period.end_us))
    won = history.last("leads", node, period.at_us, period.end_us) or period
    case.mark("step_down", history.first("lost-majority", node, won.at_us, period.end_us))


def add_removal(case: Case) -> None:
    """Add the node's removal, if the cluster hasn't added the node again. The node can have had several IDs."""
    history, name = case.history, original_name(case.node)
    followed_us = max((it.at_us for it in history.all("follows") if original_name(it.node) == name), default=-EVER)
    removals = (it for it in history.all("removed", start_us=followed_us) if original_name(it.node) == name)
    if not (removal := next(removals, None)):
        return
    # A node that starts logs its old lists again, so these lists show no addition.
    lists = history.all("voters", start_us=removal.at_us)
    news = (it for it in lists if not history.first("started", it.node, it.at_us - START_TIME, it.at_us))
    if not any(name in map(original_name, it.members) for it in news):
        case.mark("removed", removal)


def is_the_first_report(case: Case) -> bool:
    """Check that this case isn't a duplicate. If two nodes complain about each other, the first one counts."""
    own = case.history.all(case.first.name, case.node, case.start_us - REPORT_DELAY, case.start_us - 1)
    return not any(case.others == [it.peer] for it in own)


def add_other_cluster(case: Case) -> None:
    """Add the nodes of the other cluster. Unless they are a majority, it is unsure whose cluster ID is wrong."""
    case.general.weak_evidence = not is_most_of_cluster(len(case.others), case.voters)
    # Each cluster has its own IDs for the same nodes. So a name without a file can mean one of the nodes with a file.
    if case.node in case.history.files and not case.general.weak_evidence:
        case.clusters.strangers = [it for it in case.others if it in case.history.files]


def no_cluster_id_differs(case: Case) -> bool:
    """Check that no node reports a different cluster ID after the case begins."""
    return not case.history.first("other-cluster", start_us=case.start_us)


def add_start_with_defaults(case: Case) -> None:
    """Add a process that starts without `--data-dir` while the node is down, and then leads alone."""
    history = case.history
    if down := history.period("down", case.node, case.first.at_us):
        alone = {it.node for it in history.lone_leaders() if history.first("stranger", it.node)}
        starts = history.all("default-directory", ANY_NODE, down.at_us, case.first.at_us)
        case.mark("defaults", next((it for it in starts if it.node in alone), None))


def add_different_tokens(case: Case) -> None:
    """Add the cluster tokens of the two nodes in the first error, if these tokens differ."""
    other = case.first.peer if case.first.node == case.node else case.first.node
    token, other_token = map(case.history.cluster_tokens.get, (case.node, other))
    if token and other_token and token != other_token:
        case.clusters.token, case.clusters.other_token, case.clusters.token_peer = token, other_token, other
        history, starts = case.history, case.history.all("started", case.node)
        is_new = bool(starts) and starts[0].has_no_data and not any(it.restored for it in starts)
        has_worked = history.last_with_leader(case.node, EVER) or history.about("connected", case.node)
        case.clusters.never_joined = is_new and not has_worked


def add_start_alone(case: Case) -> None:
    """Add the node's last start without data after which it leads as the only voter."""
    history, node = case.history, case.node
    for start in history.all("started", node, case.start_us - START_TIME, case.end_us):
        following = history.first("started", node, start.at_us + 1)
        until_us = following.at_us - 1 if following else EVER
        leads = history.first("leads", node, start.at_us, until_us)
        if not leads or not start.has_no_data or start.restored:
            continue
        # Each new node lists its voters one by one, so a first list with one voter proves nothing.
        configs = history.all("voters", node, start.at_us, leads.at_us)
        if {name for it in configs for name in it.members} == {node}:
            refusal = history.first("stranger", node, start.at_us + 1, until_us)
            case.marks["starts_alone"] = start
            case.clusters.new_cluster = refusal.logged.own_cluster if refusal else ""
            is_changed = not refusal or case.clusters.new_cluster != case.logged.own_cluster
            case.clusters.is_second_cause = is_changed and start.at_us > case.start_us


def add_last_harmful_start(case: Case) -> None:
    """Begin the case at the last start with `--force-new-cluster` that removes nodes.

    If the flag stays set, a later start also removes the nodes that were added in between.
    """
    for sign in case.signs[1:]:
        grown = case.history.last("voters", case.node, case.start_us, sign.at_us - 1)
        if grown and len(grown.voters) > 1:
            case.first = case.marks["first"] = sign
            case.start_us = sign.at_us
            case.marks.pop("stop", None)


def add_earlier_forced_start(case: Case) -> None:
    """Add the node's earlier start with `--force-new-cluster`, if another old voter has joined the cluster from it."""
    history, before_us = case.history, case.start_us - 1
    forced = history.last("forced-new-cluster", case.node, end_us=before_us)
    win = history.first("leads", case.node, forced.at_us, before_us) if forced else None
    if not (win and (cluster := history.clusters.of(case.node, win.at_us))):
        return
    joined = _old_voters(case).intersection(history.clusters.nodes_in(cluster, before_us))
    if any(it.has_no_data for node in joined for it in history.all("started", node, win.at_us, before_us)):
        case.mark("earlier_force", forced)


def add_nodes_forced_out(case: Case) -> None:
    """Add the nodes that stop because the start with `--force-new-cluster` has removed them."""
    expelled = _stops_at_once(case)
    stopped = {it.node for it in expelled}
    old_voters = set(case.history.voters(min(stopped), case.start_us - 1) if stopped else ()) - {case.node}
    case.clusters.refusals = _stops_after_a_restart(case)
    case.clusters.forced_out = sorted(stopped.union(it.node for it in case.clusters.refusals))
    case.clusters.all_gone = bool(stopped) and stopped == old_voters
    case.clusters.old_nodes = sorted({*case.clusters.forced_out, *old_voters} - {case.node})
    case.clusters.also_expelled = sorted(stopped - {it.node for it in expelled[:1]})
    case.mark("expelled", next(iter(expelled + case.clusters.refusals), None))


def _stops_at_once(case: Case) -> list[Sign]:
    """Return the events in which a node stops when it first meets the forced node, and hears that it was removed.

    After a partition, they meet later. Then we need the stops of all old voters, because a real removal spares some.
    """
    history = case.history
    stops = history.all("removed-still-running", ANY_NODE, case.start_us)
    if at_once := [it for it in stops if it.at_us <= case.end_us + START_TIME]:
        return at_once
    if not stops or history.first("started", stops[0].node, case.start_us, stops[0].at_us):
        return []
    together, old = [it for it in stops if it.at_us <= stops[0].at_us + START_TIME], _old_voters(case)
    return together if len(old) > 1 and {it.node for it in together} == old else []


def _old_voters(case: Case) -> set[str]:
    """Return the other voters that the node's cluster has just before the forced start."""
    return set(case.history.voters(case.node, case.start_us - 1)) - {case.node}


def _stops_after_a_restart(case: Case) -> list[Sign]:
    """Return the events in which a node restarts and stops again, only because of the forced start."""
    history, old = case.history, _old_voters(case)
    return [
        it
        for it in history.all("removed-still-running", start_us=case.start_us)
        if it.node in old
        and history.first("started", it.node, case.start_us, it.at_us)
        and not history.first("removed", it.node, case.end_us + START_TIME, it.at_us - START_TIME)
    ]


def add_newer_commits(case: Case) -> None:
    """Add a node of the old cluster that starts with a higher commit index than the node of the forced start."""
    own = case.history.first("started", case.node, case.first.at_us, case.first.at_us + START_TIME)
    if not (own and own.commit and own.term):
        return
    starts = (it for name in case.clusters.old_nodes for it in case.history.all("started", name))
    # A node with another term can have its entries from another cluster.
    older = (it for it in starts if it.term == own.term and it.commit > own.commit)
    if best := max(older, key=lambda it: it.commit, default=None):
        case.clusters.ahead = best.node


def add_later_start_without_data(case: Case) -> None:
    """Add a start without data after the forced start. A failed start counts only until the node finds its data."""
    history, node = case.history, case.node
    names = dict.fromkeys((node, history.newest_name(node)))  # A start without data can change the ID.
    starts = [it for name in names for it in history.all("started", name, case.last.at_us)]
    since_us = starts[-1].at_us if starts else case.last.at_us
    errors: Final = ("nobody-to-join", "already-bootstrapped", "peer-url-mismatch", "not-added")
    failed = (it for error in errors for name in names for it in history.all(error, name, since_us))
    case.mark("empty", next((it for it in reversed(starts) if it.has_no_data), None) or next(failed, None))


def add_leaders_after_the_forced_start(case: Case) -> None:
    """Add who leads after the start with `--force-new-cluster`: the node alone, or a node of the old cluster."""
    history = case.history
    case.clusters.only_one = len({it.node for it in history.all("forced-new-cluster")}) == 1
    voters = history.voters(case.node, case.start_us - 1)
    case.clusters.old_needs_node = len(voters) > 1 and not is_majority({*voters} - {case.node}, voters)
    forced = history.last("forced-new-cluster", case.node) or case.last
    starts = history.all("started", case.node, forced.at_us)  # etcd logs the forced start itself after the flag.
    case.clusters.no_later_start = len(starts) < 2 and all(it.at_us < forced.at_us + START_TIME for it in starts)
    elected = history.first("new-leader", case.node, case.first.at_us)
    if elected and history.voters(case.node, elected.at_us) == [case.node]:
        case.mark("elected", elected)
        old = _old_voters(case)
        case.clusters.was_alone = bool(old) and all(never_answered(history, it) for it in old)
    if case.clusters.only_one and not _stops_at_once(case):
        case.mark("rival", old_leader_beside(history, case.node, case.start_us))
    leads, stop = old_side_leader(history, case.node), history.period("down", case.node, history.end_us)
    if leads and stop and not stop.is_back and not history.first("down", leads.node, leads.at_us):
        case.mark("old_side", leads)
