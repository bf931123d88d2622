"""Work out which node becomes the leader, and when a node looks for a leader."""

from __future__ import annotations

from msgspec.structs import replace

from raftlab.diagnose.history import ANY_NODE, UNNAMED, ClusterHistory
from raftlab.diagnose.inference.own_clusters import is_in_own_cluster
from raftlab.diagnose.signs import Sign


def new_leaders(history: ClusterHistory) -> list[Sign]:
    """Return a "new-leader" event for each win. If the winner's own line is missing, use a follower's line."""
    found: list[Sign] = []
    elected = {(it.node, it.term) for it in history.all("leads")}
    for sign in history.before_the_shutdown():
        if sign.name not in ("leads", "follows") or not sign.peer or is_in_own_cluster(history, sign):
            continue
        before = found[-1] if found else None
        has_own_line = (sign.peer, sign.term) in elected
        if sign.name == "follows" and (has_own_line or (before and _is_known(history, sign, before))):
            continue
        old = _replaced_leader(history, found, sign) if found else _leader_before(history, sign)
        found.append(replace(sign, name="new-leader", node=sign.peer, peer=old))
    return found


def _is_known(history: ClusterHistory, follows: Sign, last_win: Sign) -> bool:
    """Return whether a follower's line is about the last win or an older one, and so shows no new leader."""
    is_old = last_win.node == follows.peer if follows.term is None else follows.term <= (last_win.term or 0)
    is_second_winner = history.is_etcd and follows.term == last_win.term and follows.peer != last_win.node
    if not is_old or is_second_winner:
        return False
    # If the follower has lost its data and has voted again, an old term can get a second leader.
    wiped = history.last("wiped", follows.node, last_win.at_us + 1, follows.at_us)
    vote = history.last("voted", follows.node, wiped.at_us, follows.at_us) if wiped else None
    return not (vote and (vote.peer, vote.term) == (follows.peer, follows.term))


def _replaced_leader(history: ClusterHistory, wins: list[Sign], new: Sign) -> str:
    """Return the previous leader of the same cluster, or "" if `--force-new-cluster` can have removed this leader."""
    old = next((it for it in reversed(wins) if not history.clusters.differ(it, new)), None)
    if not old or old is wins[-1]:
        return old.node if old else ""
    # Another cluster has had a leader in between. If a forced start made that cluster, it has stopped the old leader.
    return "" if history.first("forced-new-cluster", ANY_NODE, old.at_us, new.at_us) else old.node


def _leader_before(history: ClusterHistory, first: Sign) -> str:
    """Return the node that was the leader when the files begin, or "" if this node is unknown."""
    if lost := history.first("lost-leader", end_us=first.at_us):
        return lost.peer
    for name in ("lost-majority", "heartbeat-late"):  # Only a leader logs these events.
        sign = history.first(name)
        if sign and not sign.node.startswith(UNNAMED) and not history.first("leads", sign.node, end_us=sign.at_us):
            return sign.node if sign.node != first.peer or sign.at_us < first.at_us else ""
    return ""


def searches(own: list[Sign]) -> list[Sign]:
    """Return the periods in which a node looked for a leader. `own` has the signs of this node."""
    found: list[Sign] = []
    search = None
    for sign in own:
        if sign.name in ("election", "lost-majority"):
            if not search:
                search = Sign("search", sign.position, sign.node, sign.at_us, sign.start_us, sign.end_us)
                found.append(search)
            before = search.marks.get("last_try")
            search.end_us = sign.at_us
            search.marks.setdefault("first_try" if sign.name == "election" else "lost_majority", sign)
            if sign.name == "election":
                # A PreVote round and the real election after it count as one try.
                won_pre_vote = before and sign.real and not before.real
                search.tries += 0 if won_pre_vote else 1
                search.marks["last_try"] = sign
        elif search and sign.name in ("leads", "follows"):
            search.end_us, search.marks["back"] = sign.at_us, sign
            search = None
        elif sign.name in ("ended", "signal", "removed"):
            search = None
    return found
