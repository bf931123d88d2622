"""These conditions recognize nodes that have lost their data."""

from __future__ import annotations

import re
from typing import Final

from msgspec.structs import replace

from raftlab.core.model import original_name
from raftlab.diagnose.case import Case
from raftlab.diagnose.changes import changes_before, never_answered
from raftlab.diagnose.counts import OFTEN
from raftlab.diagnose.history import ClusterHistory
from raftlab.diagnose.outcome import empty_vote
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import EVER, MOMENT, SAME_TROUBLE, SECOND, SLACK, START_TIME

_PUBLISH_TIMEOUT: Final = 30 * SECOND
"""After a start, etcd first sends a request of its own ("publish"). We wait this long for its timeout."""
_SLOW_SNAPSHOT: Final = 40 * SECOND
"""etcd reports a slow snapshot after 30 s. The leader needs a few more seconds to begin the transfer."""


def find_empty_majority(case: Case) -> bool:
    """Find a majority that starts without data, and the win of one of these nodes."""
    history = case.history
    if not (new := history.first("new-leader", start_us=case.start_us)):
        return False
    if (start := history.last("started", new.node, case.start_us, new.at_us)) and start.restored:
        return False  # The winner has the data of a snapshot, so its cluster isn't empty.
    # A starting node reads its voters one by one, so its list can still be too short.
    first = history.first("started", start_us=case.start_us - SLACK, end_us=case.start_us) or case.first
    voters = history.voters(at_us=first.at_us - 1) or history.voters()
    case.voters = [it for it in voters if it in history.files or not never_answered(history, it)]
    case.lost_data.empty_nodes = sorted({it.node for it in case.signs})
    case.lost_data.without_file = _empty_without_a_file(case, new)
    case.nodes = sorted(case.lost_data.empty_nodes + case.lost_data.without_file)
    if _others_are_new(case, new):
        return False
    return new.node in case.nodes and len(case.nodes) >= case.majority and case.mark("new_leader", new)


def _others_are_new(case: Case, new: Sign) -> bool:
    """Return whether the winner is the only voter, and the other empty nodes were never voters of the old cluster."""
    others = set(case.nodes) - {new.node}
    is_alone = case.history.voters(new.node, new.at_us) == [new.node]
    return is_alone and bool(others) and {*map(original_name, others)}.isdisjoint(map(original_name, case.voters))


def _empty_without_a_file(case: Case, new: Sign) -> list[str]:
    """Return the nodes that win or vote in a term which already had a leader. Skip nodes whose log file we have."""
    history = case.history
    old = history.last("new-leader", end_us=case.start_us)
    if not old or new.term is None or new.term > (old.term or 0):
        return []
    votes = history.all("yes", new.node, case.start_us, new.at_us)
    return sorted({new.node, *(it.peer for it in votes)}.difference(history.files))


def add_the_old_cluster(case: Case) -> None:
    """Add the old leader, and the nodes that can still have the old data. The case lasts until the files end."""
    history = case.history
    case.lost_data.is_etcd = history.is_etcd
    config = history.last("voters", end_us=case.start_us - 1)
    learners = [it for it in config.learners if it in history.files or history.about("connected", it)] if config else []
    case.general.other_voters = [name for name in dict.fromkeys((*case.voters, *learners)) if name not in case.nodes]
    changes = changes_before(history, case.start_us, case.end_us)
    case.lost_data.has_new_directory = {it.node for it in changes if it.flag == "data-dir"}.issuperset(case.nodes)
    case.mark("before", history.last("new-leader", end_us=case.start_us))
    first_starts = {it.node: it for it in reversed(case.signs)}
    case.mark("last_start", max(first_starts.values(), key=lambda it: it.at_us))
    for name in case.general.other_voters:
        joins = history.first("follows", name, case.marks["new_leader"].at_us)
        if joins and not _can_have_old_data(case, joins):
            case.mark("joins", joins)
            start = history.last("started", joins.peer, case.marks["new_leader"].at_us, joins.at_us)
            case.lost_data.can_be_repaired = bool(start and not start.has_no_data)
            case.mark("stuck", _still_times_out(history, joins))
    case.end_us = history.end_us
    # Without its WAL, a node begins in term 0, but it keeps its database. etcd 3.4 doesn't log the revision.
    new = case.marks["new_leader"]
    opened = history.last("database-opened", new.node, case.start_us, new.at_us)
    databases = [it for it in (opened, *(_kept_database(history, it) for it in first_starts.values())) if it]
    best = max(databases, key=lambda it: int(it.logged.revision), default=None)
    if best and int(best.logged.revision) > 1:
        case.mark("high_revision", best)
        case.mark("low_revision", None if best is opened else opened)  # With empty logs, any node can win.
    case.lost_data.has_unknown_database = history.is_etcd and not (opened or case.lost_data.has_new_directory)


def _can_have_old_data(case: Case, joins: Sign) -> bool:
    """Return whether the leader of `joins` was restored, or has restarted with the commit index of its follower.

    A higher commit index says nothing, because the new cluster commits entries, too.
    """
    starts = case.history.all("started", joins.peer, case.start_us, joins.at_us)
    own = case.history.last("started", joins.node, end_us=joins.at_us)
    return any(it.restored for it in starts) or bool(starts and own and starts[-1].commit == own.commit > 0)


def _still_times_out(history: ClusterHistory, joins: Sign) -> Sign | None:
    """Return the last timeout of a node's first request, if the node has restarted and stays stuck with a leader."""
    start = history.last("started", joins.node, joins.at_us)
    follows = history.first("follows", joins.node, start.at_us) if start else None
    errors = history.all("error", joins.node, follows.at_us) if follows else []
    failures = [it for it in errors if re.search("publish.*timed out", it.logged.text)]
    return failures[-1] if len(failures) >= OFTEN else None


def find_lost_commits(case: Case) -> bool:
    """Find a winner whose log ends before an entry that was committed in an older term. Raft forbids this (5.4)."""
    history, win = case.history, case.first
    election = history.last("election", win.node, end_us=win.at_us)
    if not (history.is_etcd and election and election.log_end and election.term == win.term):
        return False
    starts = _starts_with_more_commits(history, election)
    best = max(starts, key=lambda it: it.commit, default=None)
    if not best or history.can_be_two_clusters(max(win.at_us, best.at_us) + START_TIME):
        return False
    # Only the line of the vote request shows where the log ends.
    case.marks |= {"vote_request": replace(election, proof=election.request), "start_with_old_data": best}
    case.mark("joins", history.first_about("follows", win.node, max(win.at_us, best.at_us), by=best.node))
    case.general.other_voters = sorted(it.node for it in starts)
    case.lost_data.first_lost = election.log_end + 1
    case.lost_data.last_lost = best.commit if best.commit > case.lost_data.first_lost else 0
    case.nodes = sorted({win.node, *case.voters}.difference(case.general.other_voters))
    case.end_us = history.end_us
    return True


def _starts_with_more_commits(history: ClusterHistory, election: Sign) -> list[Sign]:
    """Return the voters' nearest starts in an older term, if their commit index is after the candidate's log end."""
    found = []
    for node in election.asked:
        near = history.first("started", node, election.at_us), history.last("started", node, end_us=election.at_us)
        start = next((it for it in near if it and it.term and it.term < (election.term or 0)), None)
        if start and start.commit > election.log_end:
            found.append(start)
    return found


def find_rolled_back_majority(case: Case) -> bool:
    """Find a majority that restarts in an older term than before, and the next win of one of these nodes."""
    history = case.history
    roles = {start: role for start in case.signs if (role := history.role_in_higher_term(start))}
    case.nodes = sorted({it.node for it in roles})
    if len(case.nodes) < case.majority:
        return False
    start = next(iter(roles))
    win = history.first("leads", start_us=start.at_us)
    if not win or win.node not in case.nodes:
        return False
    case.marks = {"first": win, "before": roles[start], "start_with_old_data": start}
    case.general.other_voters = [it for it in case.voters if it not in case.nodes]
    for node in case.general.other_voters:
        case.mark("joins", history.first("follows", node, win.at_us))
    case.start_us, case.end_us = start.at_us, history.end_us
    return True


def find_kept_databases(case: Case) -> bool:
    """Find nodes that have lost only their WALs, and then follow a leader that an empty log has helped to elect."""
    history = case.history
    votes = (vote for it in case.signs if (vote := empty_vote(history, it)))
    kept = [(it, opened) for it in case.signs if (opened := _kept_database(history, it))]
    if not (kept and case.mark("empty_vote", next(votes, None))):
        return False
    case.nodes = sorted({it.node for it, _ in kept})
    case.marks["first"], case.marks["high_revision"] = kept[0]
    return True


def _kept_database(history: ClusterHistory, wipe: Sign) -> Sign | None:
    """Return the event in which this process opens a database with keys, before a leader can send it a snapshot."""
    follows = history.first("follows", wipe.node, wipe.at_us)
    if not follows or history.first("started", wipe.node, wipe.at_us + 1, follows.at_us):
        return None
    opened = history.first("database-opened", wipe.node, wipe.at_us, follows.at_us)
    return opened if opened and int(opened.logged.revision) > 1 else None


def find_second_win_of_a_term(case: Case) -> bool:
    """Find a second election for the restarted node's old term, if the winner's log file is missing."""
    history, node, start = case.history, case.node, case.first
    old, new = history.last_with_leader(node, start.at_us - 1), history.first("follows", node, start.at_us)
    if not (history.is_etcd and old and new) or new.peer in history.files or start.restored:
        return False
    if not new.term or new.term != old.term or start is not history.last("started", node, end_us=new.at_us):
        return False
    case.marks |= {"first_win": old, "second_win": new}
    case.lost_data.has_data = start.term == new.term
    broke = history.first("connection-broke", node, max(old.at_us, start.at_us - SAME_TROUBLE), start.at_us)
    case.start_us, case.end_us = (broke or start).at_us, new.at_us
    votes_again = start.has_no_data and history.first("voted", node, start.at_us, new.at_us)
    return bool(votes_again or (case.lost_data.has_data and new.peer != old.peer))


def find_failed_first_request(case: Case) -> bool:
    """Find a timeout of a restarted node's first request, although the node has found its leader at once."""
    history, node, start = case.history, case.node, case.first
    follows = history.first("follows", node, start.at_us, start.at_us + SLACK)
    errors = history.all("error", node, start.at_us, start.at_us + _PUBLISH_TIMEOUT)
    failures = [it for it in errors if re.search("publish.*timed out", it.logged.text)]
    if not (follows and failures) or (follows.term != start.term and len(failures) < OFTEN):
        return False  # A change of the leader can explain a failure, but not a series.
    failed = failures[0]
    timeout = re.search(r"publish-timeout: `?(\d+)s", failed.logged.text)
    retry_us = failed.at_us + int(timeout[1]) * SECOND + MOMENT if timeout else EVER
    if len(failures) == 1 and retry_us < history.last_us[node] and not history.first("down", node, start.at_us):
        return False  # etcd repeats the request. The second attempt has succeeded.
    if any(history.about(it, node, start.at_us, failed.at_us) for it in ("wrong-id", "snapshot-fails")):
        return False  # The ID of another node or a missing snapshot explains the failed request.
    if history.first("snapshot-slow", follows.peer, start.at_us, start.at_us + _SLOW_SNAPSHOT):
        return False  # The node probably waits for this snapshot.
    case.marks |= {"follows": follows, "failed": failed}
    case.start_us = case.end_us = failed.at_us
    reasons: Final = ("election", "unreachable", "slow-disk", "lost-leader", "down")
    return not any(history.first(it, node, follows.at_us, failed.at_us) for it in reasons)


def had_data(case: Case) -> bool:
    """Check that the node had data before: it once led or followed a leader, or the system itself reports the loss."""
    return case.first.had_data


def worked_since_its_start(case: Case) -> bool:
    """Check that the same process has had a leader for a while before it finds that entries are missing.

    A node that starts with too few entries fails at the first heartbeat. A later failure proves no loss of data.
    """
    history, node, at_us = case.history, case.node, case.first.at_us
    start = history.last("started", node, end_us=at_us)
    if not (start and case.logged.from_leader):
        return False
    if start.restored or case.logged.has == "0" or history.first("wiped", node, start.at_us, at_us):
        return False
    starts = (history.last(it, node, end_us=at_us) for it in ("started", "restarted", "flags"))
    since_us = max(it.at_us for it in starts if it)
    return any(history.first(it, node, since_us, at_us - START_TIME) for it in ("follows", "leads"))


def log_is_empty(case: Case) -> bool:
    """Check that the node's log is empty, or that the node has just started without data."""
    start = case.history.last("started", case.node, case.start_us - SAME_TROUBLE, case.first.at_us)
    return case.logged.has == "0" or bool(start and start.has_no_data)


def add_start_as_new_node(case: Case) -> None:
    """Begin the case at the node's stop, and add an earlier try to start as a new node."""
    case.start_us = case.marks.get("stop", case.first).at_us
    case.mark("as_new", case.history.first("already-bootstrapped", case.node, case.start_us, case.first.at_us))


def add_new_directory(case: Case) -> None:
    """Add whether a changed `--data-dir` or `--wal-dir` explains the missing data. The old data can still exist."""
    for change in changes_before(case.history, case.start_us, case.first.at_us):
        is_this_start = change.sign.node == case.node and change.sign.at_us >= case.first.at_us - SAME_TROUBLE
        if is_this_start and change.flag in ("data-dir", "wal-dir"):
            case.lost_data.directory_flag = change.flag
            case.lost_data.old_wal = change.old if change.flag == "wal-dir" else ""
