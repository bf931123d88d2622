"""Find the voters that still follow the last leader at the end of the files."""

from __future__ import annotations

from typing import Final

from msgspec import Struct

from raftlab.diagnose.history import ANY_NODE, ClusterHistory, is_majority
from raftlab.diagnose.outcome import REPEATS_OLD_ERRORS
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import LAST_MOMENT, MOMENT, REPORT_DELAY

_CONNECTION_NEWS: Final = ("connected", "connection-broke", "unreachable")
_ENDS_OF_A_ROLE: Final = ("started", "restarted", "election", "lost-leader", "lost-majority")
_TWO_REPORTS: Final = 2 * REPORT_DELAY
"""etcd reports a connection that keeps failing about twice in this time."""


class Support(Struct, frozen=True, kw_only=True):
    """Says which voters still follow the last leader.

    At most one of `has_majority`, `just_cut` and `early` is set. After a shutdown, the first two are never set.

    Attributes:
        has_majority: A majority follows the leader until the files end.
        just_cut: The connections to these followers break in the last half second, and the rest is no majority.
            Perhaps only the recording stops.
        early: These nodes seem to be a majority. But their files end before the trouble of another voter begins.
        has_all: All voters follow the leader.
        majority: If a majority follows the leader at the end or half a second before, these nodes are still with it.
            The leader comes first.
        half_cut: These nodes follow, but connections to or from them fail. With them, the leader has a majority.
        copy: The process of this follower has the ID of the voter `owner`.
    """

    has_majority: bool = False
    has_all: bool = False
    majority: list[str] = []
    just_cut: list[str] = []
    early: list[str] = []
    half_cut: list[str] = []
    copy: str = ""
    owner: str = ""


def support_of(history: ClusterHistory, leader: Sign, voters: set[str], up: set[str]) -> Support:
    """Return which voters follow the leader. The voters in `up` run, and don't look for a leader."""

    def is_enough(nodes: set[str]) -> bool:
        return len(nodes) > 1 and is_majority(nodes, voters)

    followers = _followers(history, leader)
    at_the_end = up & _connected(history, leader, followers, history.end_us)
    just_before = up & _connected(history, leader, followers, history.end_us - LAST_MOMENT)
    if is_enough(at_the_end) and any(_misses_trouble(history, at_the_end | just_before, it) for it in voters - up):
        return Support(early=sorted(at_the_end))

    owners = {it: owner for it in history.files if (owner := history.id_owner(it))}
    copy = next((it for it in sorted(at_the_end) if owners.get(it) in voters - at_the_end), "")
    ids = {owners.get(it, it) for it in at_the_end}  # The leader counts IDs, not processes.
    has_majority = is_enough(ids) and not history.shutdown
    had_majority = is_enough(just_before) and not history.shutdown
    disconnected = up.intersection(it.node for it in followers) - at_the_end
    half_cut = sorted(it for it in disconnected if _follows_despite_errors(history, it))
    return Support(
        has_majority=has_majority,
        has_all=len(ids) > 1 and ids == voters,
        majority=sorted(ids, key=lambda it: (it != leader.node, it)) if has_majority or had_majority else [],
        just_cut=sorted(just_before - ids) if had_majority and not (has_majority or owners) else [],
        half_cut=half_cut if is_majority(ids.union(half_cut), voters) else [],
        copy=copy,
        owner=owners.get(copy, ""),
    )


def _followers(history: ClusterHistory, leader: Sign) -> list[Sign]:
    """Return the leader's own win, and the event in which each node begins to follow it in this term.

    Leave out a node that later starts or looks for a leader. If the leader does this, return nothing.
    """
    found = []
    for node in history.files:
        sign = history.last("leads" if node == leader.node else "follows", node)
        if sign and sign.peer == leader.node and sign.term == leader.term:
            ends = (history.last(it, node) for it in _ENDS_OF_A_ROLE)
            if all(it.position < sign.position for it in ends if it):
                found.append(sign)
    return found if any(it.node == leader.node for it in found) else []


def _connected(history: ClusterHistory, leader: Sign, followers: list[Sign], at_us: int) -> set[str]:
    """Return the nodes of `followers` whose connection to the leader isn't broken at this time."""
    nodes = {it.node for it in followers if not _is_cut(history, it, at_us)}
    return nodes if leader.node in nodes else set()


def _is_cut(history: ClusterHistory, follows: Sign, end_us: int) -> bool:
    """Return whether the last news about the connection between this follower and its leader is a failure."""
    signs = (it for name in _CONNECTION_NEWS for it in history.all(name, ANY_NODE, follows.at_us, end_us))
    own = (it for it in signs if {it.node, it.peer} == {follows.node, follows.peer})
    last = max(own, key=lambda it: it.position, default=None)
    return last is not None and last.name != "connected"


def _follows_despite_errors(history: ClusterHistory, node: str) -> bool:
    """Return whether the leader can't connect to the node, both before and after the node begins to follow it.

    This happens if only the node can open connections. Messages then still flow in both directions.
    """
    if not (follows := history.last("follows", node)):
        return False
    news = (it for name in _CONNECTION_NEWS for it in history.all(name, start_us=follows.at_us - _TWO_REPORTS))
    own = [it for it in news if {it.node, it.peer} == {node, follows.peer}]

    def has_moved(name: str) -> bool:
        return len({it.logged.value for it in history.settings("listen-peer-urls", name, follows.at_us)}) > 1

    if has_moved(follows.peer) or history.about("address-updated", follows.peer, end_us=follows.at_us):
        # The opposite case: the leader has a wrong address, so only the leader can open connections.
        later = (it for it in own if it.at_us >= follows.at_us and it.name != "connected")
        errors = {(it.name, it.node) for it in later}
        if history.about("address-updated", node, end_us=follows.at_us):  # Both are wrong, but old connections stay.
            errors.discard(("unreachable", follows.peer))
        if errors == {("unreachable", node)}:
            return True
    only_errors = all(it.name == "unreachable" and it.peer == node for it in own if it.at_us >= follows.at_us)
    fails_before = any(it.name == "unreachable" and it.at_us < follows.at_us for it in own)
    has_wrong_address = has_moved(node) and not history.about("address-updated", node)
    return history.is_etcd and only_errors and (fails_before or has_wrong_address)


def _misses_trouble(history: ClusterHistory, nodes: set[str], failed: str) -> bool:
    """Return whether the files of all `nodes` end before the voter `failed` stops or begins to look for a leader.

    A healthy node can log nothing for hours. But if another voter fails, some node of a working majority notices it.
    """
    worked_us = max((it.at_us for name in ("follows", "leads") for it in history.all(name, failed)), default=0)
    signs = [it for name in ("down", "search") for it in history.all(name, failed)]
    start_us = min((it.at_us for it in signs if it.at_us >= worked_us), default=worked_us)
    # The other nodes can notice a broken connection before the failed node does.
    lines = (it for node in nodes for it in history.all("line", node, start_us - REPORT_DELAY))
    return not any(it.at_us >= start_us - MOMENT or (it.peer == failed and it.logged.error) for it in lines)


def unreached_voters(history: ClusterHistory, voters: set[str]) -> list[str]:
    """Return the voters without log lines, if the last news about a connection to them is a failed attempt."""
    news = sorted((it for name in _CONNECTION_NEWS for it in history.all(name)), key=lambda it: it.position)
    last: dict[str, Sign] = {}
    for sign in news:
        before = last.get(sign.peer)
        has_just_connected = before and before.name == "connected" and sign.at_us < before.at_us + REPORT_DELAY
        if not (has_just_connected and REPEATS_OLD_ERRORS.match(sign.logged.text)):
            last[sign.peer] = sign
    return sorted(it for it in voters.difference(history.files) if it in last and last[it].name == "unreachable")
