"""These conditions recognize mistakes in a restore from a snapshot."""

from __future__ import annotations

from typing import Final

from raftlab.diagnose.case import Case
from raftlab.diagnose.counts import OFTEN
from raftlab.diagnose.history import ANY_NODE, ClusterHistory
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import EVER, MINUTE, SLACK, START_TIME

_ONE_RESTORE: Final = 10 * MINUTE
"""We allow this long for somebody to restore all nodes by hand."""
_DATABASE_OPENS: Final = MINUTE
"""A node logs the revision of its database within this time after its start."""
_OLD_NODE_RETURNS: Final = 60 * MINUTE
"""After a restore, we look this long for a node that returns with its old data."""
_OWN_ENTRIES: Final = 10
"""Without clients, an etcd cluster usually writes fewer entries than this for each term."""


def find_restored_start(case: Case) -> bool:
    """Find the node's last start, if this start was from a restored snapshot, and can have caused the errors."""
    start = case.history.last("started", case.node, end_us=case.first.at_us + SLACK)
    return bool(start and start.restored) and not _restore_has_worked(case) and case.mark("start", start)


def add_later_repair(case: Case) -> None:
    """Add the end of the trouble, if the node later restarts, and then follows or leads another node."""
    history = case.history
    start = history.first("started", case.node, case.end_us)
    if start and not history.first("other-cluster", start_us=start.at_us):
        signs = (it for it in history.all("follows", start_us=start.at_us) if it.node != it.peer)
        case.mark("back", next((it for it in signs if case.node in (it.node, it.peer)), None))
    if back := case.marks.get("back"):
        starts = history.all("started", ANY_NODE, case.first.at_us, back.at_us + SLACK)
        restored = {it.node for it in starts if it.restored} - {case.node}
        case.lost_data.also_restored = sorted(restored) if restored & {back.node, back.peer} else []
        case.lost_data.partner = back.peer if back.node == case.node else back.node
        case.mark(
            "restored_too", next((it for it in reversed(starts) if it.node in case.lost_data.also_restored), None)
        )


def find_different_restores(case: Case) -> bool:
    """Find at least two nodes that were restored together, and then complain about each other's cluster IDs.

    For example, n1 and n2 were restored with different values of `--initial-cluster-token`.
    """
    starts = _starts_of_the_last_attempt(case)
    restored = {it.node for it in starts if it.restored}
    case.nodes = sorted({name for it in case.signs if {it.node, it.peer} <= restored for name in (it.node, it.peer)})
    # A node that starts only after the errors have begun didn't cause them. Its restore can be the repair.
    early = {it.node for it in starts if it.at_us < case.start_us + SLACK}
    if all(_works_after(case.history, it, case.end_us) for it in case.nodes):
        # The repair has worked. So a start after the last error is the repair, even if it comes within `SLACK`.
        early &= {it.node for it in starts if it.at_us <= case.end_us}
    return len(early.intersection(case.nodes)) > 1 and not _restore_has_worked(case)


def _restore_has_worked(case: Case) -> bool:
    """Return whether the two nodes of the first error were in one cluster after the last restore."""
    history, error = case.history, case.first
    since_us = max((it.at_us for it in history.all("started", end_us=error.at_us + SLACK) if it.restored), default=EVER)
    own, other = (
        {node, *(it.peer for it in history.all("follows", node, since_us, error.at_us))}
        for node in (error.node, error.peer)
    )
    return not own.isdisjoint(other)


def _starts_of_the_last_attempt(case: Case) -> list[Sign]:
    """Return the starts that can belong to the restore which has caused the errors.

    An older restore is over if the cluster had a leader long before the errors. It is also over if one of its nodes
    had a leader, and was then restored again.
    """
    history = case.history
    old_leader = history.last("new-leader", end_us=case.start_us - _ONE_RESTORE)
    starts = history.all("started", ANY_NODE, old_leader.at_us if old_leader else -EVER, case.end_us + SLACK)
    followed = (history.last("follows", it.node, end_us=min(it.at_us, case.start_us)) for it in starts if it.restored)
    since_us = max((it.at_us for it in followed if it), default=-EVER)
    return [it for it in starts if it.at_us > since_us]


def _works_after(history: ClusterHistory, node: str, after_us: int) -> bool:
    """Return whether the node starts after this time, and then leads or follows."""
    start = history.first("started", node, after_us + 1)
    return start is not None and any(history.first(role, node, start.at_us) for role in ("leads", "follows"))


def find_restored_nodes(case: Case) -> bool:
    """Find the starts from a restored snapshot, and limit the case to them."""
    restored = [it for it in case.signs if it.restored]
    if restored:
        case.signs, case.nodes = restored, sorted({it.node for it in restored})
        case.marks["last_restored"] = restored[-1]
        case.marks["first"], case.start_us, case.end_us = restored[0], restored[0].at_us, restored[-1].at_us
    return bool(restored)


def find_new_databases(case: Case) -> bool:
    """Find the starts with which etcd nodes can have made a new database from their WAL. Limit the case to them."""
    history = case.history
    nodes = {it.node for it in case.signs if history.newest_name(it.node) == it.node} - history.gone()
    starts = [it for node in nodes if history.is_etcd and (it := _start_from_the_wal(history, node)) in case.signs]
    if not (signs := sorted(filter(None, starts), key=lambda it: it.position)):
        return False
    case.signs, case.nodes = signs, sorted(it.node for it in signs)
    case.marks["first"], case.start_us, case.end_us = signs[0], signs[0].at_us, signs[-1].at_us
    case.marks["last"] = signs[-1]
    if all(opened := [_opened_database(history, it) for it in signs]):
        case.mark("low_revision", opened[0])
    earlier = history.all("started", signs[0].node, end_us=case.start_us)
    case.mark("last_restored", next((it for it in reversed(earlier) if it.restored), None))
    return True


def _start_from_the_wal(history: ClusterHistory, node: str) -> Sign | None:
    """Return the first start at which the node has no snapshot and perhaps no keys, although it should have some."""
    starts = history.all("started", node)
    origin = next((it for it in reversed(starts) if it.restored or it.has_no_data), None)
    if origin and origin.has_no_data:
        return None  # This node's data doesn't come from a restore, so its WAL has all keys.
    starts = [it for it in starts if it.id == starts[-1].id and (not origin or it.at_us >= origin.at_us)]
    # etcd compares its database with a snapshot only if it has a snapshot.
    errors = (it for it in history.all("damaged-files", node) if it.logged.behind)
    snapshot = origin or next((it for it in starts if it.applied), None) or next(errors, None)
    for start in (it for it in starts if not it.applied):
        had_snapshot = snapshot is not None and snapshot.at_us < start.at_us
        had_clients = start.commit > _OWN_ENTRIES * (start.term or 1)
        opened = _opened_database(history, start)
        is_empty = opened is not None and opened.logged.revision == "1"
        if (is_empty and (had_snapshot or had_clients)) or (had_snapshot and not opened):
            return start
    return None


def _opened_database(history: ClusterHistory, start: Sign) -> Sign | None:
    """Return the line with the database's revision at this start. etcd 3.4 logs no such line."""
    return history.first("database-opened", start.node, start.at_us, start.at_us + START_TIME)


def find_too_few_restored(case: Case) -> bool:
    """Find elections that fail again and again, because the restored nodes are too few for a majority."""
    case.voters = case.history.voters(case.nodes[0])
    case.general.other_voters = [name for name in case.voters if name not in case.nodes]
    elections = case.history.all("election", case.nodes[0], case.start_us)
    are_too_few = len(case.nodes) <= len(case.general.other_voters)
    return are_too_few and len(elections) >= OFTEN and case.mark("vote_request", elections[-1])


def find_different_revisions(case: Case) -> bool:
    """Find two restored nodes whose databases have different revisions."""
    history, starts_us = case.history, {it.node: it.at_us for it in case.signs}
    opened = (history.first("database-opened", it, at_us, at_us + _DATABASE_OPENS) for it, at_us in starts_us.items())
    found = {int(it.logged.revision): it for it in opened if it}
    case.mark("middle_revision", found[sorted(found)[1]] if len(found) > 2 else None)
    return (
        len(found) > 1
        and case.mark("low_revision", found[min(found)])
        and case.mark("high_revision", found[max(found)])
    )


def find_node_with_old_data(case: Case) -> bool:
    """Find a node that forms one cluster with a restored majority, but still has its data from before the restore."""
    history = case.history
    before = history.last_with_leader(case.marks["first"].node, case.start_us - 1)
    if not (before and len(case.nodes) >= case.majority):
        return False
    for sign in history.all("follows", ANY_NODE, case.start_us, case.end_us + _OLD_NODE_RETURNS):
        # The restored node can be the follower or the leader.
        new, old = (sign.node, sign.peer) if sign.node in case.nodes else (sign.peer, sign.node)
        start = history.last("started", new, case.start_us, sign.at_us)
        if not (start and start.restored and history.first("line", old, end_us=case.start_us)):
            continue
        # An empty or restored node starts in term 0 or 1.
        own = history.last_with_leader(old, case.start_us - 1) or before
        starts = history.all("started", old, max(before.at_us, own.at_us), sign.at_us)
        if old in case.nodes or not all((it.term or 0) > 1 for it in starts):
            continue
        if starts:
            return case.mark("start_with_old_data", starts[-1]) and case.mark("old_meets_restored", sign)
        role = history.last_with_leader(old, EVER)
        # Without a later line, the file can end before the node's own restore.
        if role and (role.at_us > case.start_us or history.first("line", old, sign.at_us)):
            case.lost_data.not_restarted = old
            return case.mark("old_meets_restored", sign)
    return False
