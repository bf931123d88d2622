"""Find out whether the cluster has split, for example after a start with `--force-new-cluster`."""

from __future__ import annotations

from typing import Final

from msgspec import Struct

from raftlab.diagnose.history import ClusterHistory
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import ELECTION_TIMEOUT


def no_longer_leads(history: ClusterHistory, win: Sign) -> bool:
    """Return whether the winner later stops, looks for a leader, knows no leader, or is removed."""
    names: Final = ("down", "search", "follower", "removed", "removed-still-running")
    return any(history.first(it, win.node, win.at_us + 1) for it in names)


class SharedTerm(Struct, frozen=True):
    """Two nodes have led the same term."""

    first: str
    second: str
    term: int | None


def shared_term(history: ClusterHistory) -> SharedTerm | None:
    """Return two leaders of one term, if a second cluster explains them."""
    firsts = {it.term: it for it in reversed(history.all("leads"))}
    for second in history.all("leads"):
        first = firsts[second.term]
        if first.node == second.node:
            continue
        starts = history.all("started", second.node, first.at_us, second.at_us)
        voters = history.voters(second.node, second.at_us)
        is_apart = (voters and first.node not in voters) or any(it.has_no_data for it in starts)
        ignored = (it for it in history.all("other-cluster") if {it.node, it.peer} == {first.node, second.node})
        forced = (history.first("forced-new-cluster", it.node, end_us=it.at_us) for it in (first, second))
        if (is_apart and any(ignored)) or any(forced):
            return SharedTerm(first.node, second.node, second.term)
    return None


def old_leader_beside(history: ClusterHistory, node: str, forced_us: int) -> Sign | None:
    """Return the old leader's last log line, if it still leads a while after `node` has forced a new cluster."""
    won = history.last("new-leader", end_us=forced_us)
    if not won or won.node == node or no_longer_leads(history, won):
        return None
    return history.last("line", won.node, forced_us + ELECTION_TIMEOUT)


def old_side_leader(history: ClusterHistory, node: str) -> Sign | None:
    """Return the last election that a node won after `node` had removed it with `--force-new-cluster`."""
    forced = history.last("forced-new-cluster", node)
    if not forced:
        return None
    removed = set(history.voters(node, forced.at_us - 1)).difference(history.voters(node))
    wins = (it for it in reversed(history.all("leads", start_us=forced.at_us)) if it.node in removed)
    return next((it for it in wins if node in history.voters(it.node, it.at_us)), None)


def has_left(history: ClusterHistory, node: str) -> bool:
    """Return whether the node has forced a new cluster, and the old cluster has had a leader since then."""
    forced = history.last("forced-new-cluster", node)
    if not forced or history.first("wiped", node, forced.at_us):
        return False
    return bool(old_side_leader(history, node) or old_leader_beside(history, node, forced.at_us))


def down_when_forced_out(history: ClusterHistory) -> list[str]:
    """Return the voters that were down when `--force-new-cluster` removed them, and that stay down."""
    gone, found = history.gone(), set()
    for forced in history.all("forced-new-cluster"):
        for node in gone.intersection(history.voters(forced.node, forced.at_us - 1)):
            down = history.period("down", node, forced.at_us)
            if down and not down.is_back and history.newest_name(node) == node:
                found.add(node)
    return sorted(found)
