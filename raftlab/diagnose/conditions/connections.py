"""These conditions recognize connections between nodes that fail or break."""

from __future__ import annotations

import re
from typing import Final, NamedTuple

from msgspec.structs import replace

from raftlab.diagnose.case import Case
from raftlab.diagnose.counts import OFTEN
from raftlab.diagnose.history import ANY_NODE, ClusterHistory
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import (
    CLUSTER_START,
    JUST_BEFORE,
    LAST_MOMENT,
    MOMENT,
    READ_TIMEOUT,
    REPORT_DELAY,
    SAME_TROUBLE,
    SECOND,
    START_TIME,
)

_FIRST_ERRORS: Final = 4
"""etcd's first lines about a failed connection can lack the reason. We look for it in this many lines."""
_FIRST_CONNECTIONS: Final = 4 * SECOND
"""A new node needs up to this long before it accepts connections."""
_OWN_CONNECTIONS: Final = 2 * SECOND
"""A node that has just started needs up to this long for its own connections."""
_AT_ONCE: Final = SECOND
"""If a connection is back within this time, its other end has not restarted, and the network works."""


def find_failed_connection(case: Case) -> bool:
    """Find a connection that fails although both nodes started a while ago. Failures around a start are normal."""
    history = case.history
    signs = [it for it in case.signs if not _is_near_a_start(case, it)]
    if not signs:
        return False
    case.start_us, case.others = signs[0].at_us, sorted({it.node for it in signs})
    case.marks["first"] = next((it for it in signs[:_FIRST_ERRORS] if it.logged.error), signs[0])
    error = case.marks["first"].logged.error
    case.logged = replace(case.logged, error=error)
    case.connection.refused = "refused" in error
    case.connection.was_open = bool(re.match("read tcp .*timeout", error))
    case.connection.no_answer = case.connection.was_open or not error
    case.connection.tls = bool(re.search("tls: |x509: ", error))
    case.connection.by_proxy = bool(re.search("HTTP status code (403|407|50[234]) .*/raft/probing", error))
    if broke := _earlier_break(case):
        case.marks["link_lost"], case.start_us = broke, broke.at_us
        case.mark_new_leader(case.node)
    # The last error can be a timeout of the old connection, after the new one has opened.
    case.mark("back", history.first_about("connected", case.node, max(case.start_us, case.end_us - READ_TIMEOUT)))
    return is_not_the_end(case) or "EOF" not in error


def _earlier_break(case: Case) -> Sign | None:
    """Return the event in which a connection to the node breaks shortly before the first error, or None."""
    history, since_us = case.history, case.start_us - JUST_BEFORE
    if case.node not in history.files:  # The next error about a lost connection can come much later.
        long_ago_us = case.start_us - SAME_TROUBLE
        contacts_us = (it.at_us for it in history.about("connected", case.node, long_ago_us, case.start_us))
        if broke := history.first_about("connection-broke", case.node, max([long_ago_us, *contacts_us]), case.start_us):
            return broke
    return history.first_about("connection-broke", case.node, since_us, case.start_us)


def _is_near_a_start(case: Case, sign: Sign) -> bool:
    """Return whether this connection fails only because one of its two nodes has just started, or starts soon."""
    history, at_us = case.history, sign.at_us
    if _waits_for_first_contact(history, sign) or _is_a_slow_first_check(case, sign) or _is_joining(history, sign):
        return True
    if history.about("own-certificate", case.node, at_us, at_us + REPORT_DELAY):
        return True  # The node soon answers and refuses a certificate. That refusal is the real finding.
    start = history.first("started", case.node, at_us - REPORT_DELAY, at_us + CLUSTER_START)
    if start and start.at_us > at_us:
        # The node is new, and hasn't started yet. A slow start can log errors before it is complete.
        return not (start.term or history.first("line", case.node, end_us=at_us))
    just_started = start and (start.term or at_us < start.at_us + _FIRST_CONNECTIONS)
    # etcd logs "<nil>" while its first health check has no result yet. A JSON line then has no error.
    # A paused node causes that JSON line too, but more than once.
    has_no_result = "<nil>" in sign.logged.text or (len(case.signs) == 1 and not sign.logged.error)
    wait_us = START_TIME + REPORT_DELAY if has_no_result else _OWN_CONNECTIONS
    return bool(just_started or history.first("started", sign.node, at_us - wait_us, at_us))


def _is_joining(history: ClusterHistory, sign: Sign) -> bool:
    """Return whether a connection fails only for a moment, while its other end is new and finds its first leader."""
    if sign.logged.error and not history.about("connected", sign.peer, sign.at_us, sign.at_us + _AT_ONCE, by=sign.node):
        return False
    start, follows = history.first("started", sign.peer), history.first("follows", sign.peer)
    return bool(start and not start.term and follows and abs(sign.at_us - follows.at_us) < _OWN_CONNECTIONS)


def _is_a_slow_first_check(case: Case, sign: Sign) -> bool:
    """Return whether only one health check after a slow start has no result, although the nodes have connected."""
    is_one_check = "prober" in sign.logged.text and case.last.at_us - case.first.at_us < _AT_ONCE
    start = case.history.last("started", sign.node, sign.at_us - CLUSTER_START, sign.at_us)
    if not (is_one_check and start) or sign.logged.error or case.has("new_leader"):
        return False
    return bool(case.history.about("connected", sign.peer, start.at_us, sign.at_us, by=sign.node))


def _waits_for_first_contact(history: ClusterHistory, sign: Sign) -> bool:
    """Return whether a new node only waits for its first connection to another node of a new cluster."""
    start = history.last("started", sign.node, end_us=sign.at_us)
    if not start or start.term:
        return False
    contact = history.first_about("connected", sign.peer, start.at_us, start.at_us + CLUSTER_START, by=sign.node)
    return contact is not None and contact.at_us > sign.at_us - MOMENT


def is_not_the_end(case: Case) -> bool:
    """Check that the files go on after the trouble begins."""
    return case.start_us < case.history.end_us - LAST_MOMENT


def is_the_writer(case: Case) -> bool:
    """Check that all log lines of the case come from the node that has the trouble."""
    return all(it.node == case.node for it in case.signs)


def find_other_id(case: Case) -> bool:
    """Find the first connection that failed because the process at the node's address has another ID."""
    if not case.mark("mismatch", next((it for it in case.signs if it.logged.other_id), None)):
        return False
    has_failed = find_failed_connection(case)
    case.first = case.marks["first"] = case.marks["mismatch"]  # Earlier errors can come from a normal stop.
    case.start_us = case.first.at_us
    case.marks.pop("back", None)  # A later connection can reach the same wrong process.
    return has_failed and not case.history.about("wrong-id", case.node)


def add_lost_connection(case: Case) -> None:
    """If a connection was lost shortly before the first error, move the start of the case back to that loss."""
    history, first = case.history, case.marks["first"]
    for sign in history.about("disconnected", case.node, case.start_us - JUST_BEFORE, case.start_us, by=first.node):
        if not (case.has("link_lost") or history.about("connected", case.node, sign.at_us, first.at_us, by=first.node)):
            case.marks["link_lost"], case.start_us = sign, sign.at_us


def add_time_of_the_error(case: Case) -> None:
    """Unless a connection has broken earlier, begin the case at the error that its step quotes.

    If the node has no log file, also add a leader that replaced it while a read was waiting for its timeout.
    """
    if not case.has("link_lost"):
        case.start_us = case.marks["first"].at_us
        if case.connection.was_open and not case.has("new_leader") and case.node not in case.history.files:
            case.mark_new_leader(case.node, READ_TIMEOUT)


def find_single_broken_link(case: Case) -> bool:
    """Find two nodes that can't reach each other, while a third node reaches both."""
    history, first = case.history, case.marks["first"]
    case.nodes = sorted({case.node, first.node})
    near = history.all("unreachable", ANY_NODE, first.at_us - REPORT_DELAY, first.at_us + REPORT_DELAY)
    if {(it.node, it.peer) for it in near} != {(first.node, case.node), (case.node, first.node)}:
        return False
    if case.marks.get("link_lost", first).node not in case.nodes:
        return False
    case.marks["other"] = other = next(it for it in near if it.node == case.node)
    case.end_us = max(case.end_us, case.marks.get("back", other).at_us)
    searches = (history.period("search", it, first.at_us) for it in case.nodes)
    if search := next(filter(None, searches), None):
        case.marks["vote_request"], case.election.leaderless_us = search, search.end_us - search.at_us
    case.general.observer = _reaches_both(case, first.at_us)
    return bool(case.general.observer) and near[0].node == first.node  # Both ends report it, and the first one counts.


def _reaches_both(case: Case, at_us: int) -> str:
    """Return a third node that is in contact with both ends of a broken link at this time, or ""."""
    history = case.history
    leader = history.last("new-leader", end_us=at_us)
    if not leader or leader.node not in history.files or history.has_stepped_down(leader.node, at_us):
        return ""
    if leader.node not in case.nodes:
        return leader.node
    # A follower that ignores a vote request hears both the candidate and the leader.
    # If the leader also gets this request, the link still works in one direction.
    asks = case.marks.get("vote_request")
    ignored = history.all("refused-lease", ANY_NODE, asks.at_us, at_us + REPORT_DELAY) if asks else []
    hearing = {it.node for it in ignored if it.peer in case.nodes}
    return min(hearing, default="") if hearing.isdisjoint(case.nodes) else ""


def find_repeated_breaks(case: Case) -> bool:
    """Find a connection between two running nodes that often breaks, and is always back at once."""
    links: dict[tuple[str, str], list[_Break]] = {}
    for sign in case.signs:
        back = case.history.first_about("connected", sign.peer, sign.at_us, sign.at_us + _AT_ONCE, by=sign.node)
        if back and "failed to read" in sign.logged.text:  # not translated
            breaks = links.setdefault((sign.node, sign.peer), [])
            # A connection has two streams, and the second one can break after the first one is back.
            if not breaks or sign.at_us > breaks[-1].back.at_us + MOMENT:
                breaks.append(_Break(sign, back))
    case.nodes = sorted({node for link, breaks in links.items() if len(breaks) >= OFTEN for node in link})
    if not case.nodes:
        return False
    breaks = max(links.values(), key=len)
    case.marks |= {"first": breaks[0].error, "connected": breaks[0].back, "last": breaks[-1].error}
    case.start_us, case.end_us = breaks[0].error.at_us, breaks[-1].error.at_us
    case.connection.interval_us = (case.end_us - case.start_us) // (len(breaks) - 1)
    return not any(case.history.first("started", it, case.start_us, case.end_us) for it in case.nodes)


class _Break(NamedTuple):
    error: Sign
    back: Sign


def add_end_of_cut(case: Case) -> None:
    """Add the simulated cut's links, and extend the case until all of them work again, or to the end of the run."""
    history = case.history
    ends = {(it.source, it.peer): it for it in reversed(history.all("healed", start_us=case.end_us + 1))}
    links = {(it.source, it.peer) for it in case.signs}
    back = max((ends[link] for link in links), key=lambda it: it.position) if links <= ends.keys() else None
    case.connection.near, case.connection.far = _two_sides(links)
    case.connection.links = "" if case.connection.near else _arrows(links)
    case.mark("back", back)
    case.end_us = back.at_us if back else history.end_us
    leader = history.last("new-leader", end_us=case.start_us)
    case.mark_new_leader(leader.node if leader else "")
    if (new := case.marks.get("new_leader")) and case.start_us < new.at_us <= case.end_us:
        case.election.until_leader_us = new.at_us - case.start_us


def _two_sides(links: set[tuple[str, str]]) -> tuple[str, str]:
    """Return the sides of a partition, such as "n1" and "n2+n3". Both are "" if the cut links are no partition."""
    far = sorted({b for a, b in links if a == min(links)[0]})
    near = sorted({name for link in links for name in link}.difference(far))
    is_partition = links == {link for a in near for b in far for link in ((a, b), (b, a))}
    return ("+".join(near), "+".join(far)) if is_partition else ("", "")


def _arrows(links: set[tuple[str, str]]) -> str:
    """Return the cut links as a list such as "n1↔n2, n1→n3"."""
    shown = ((a, b) for a, b in sorted(links) if a < b or (b, a) not in links)
    return ", ".join(f"{a}↔{b}" if (b, a) in links else f"{a}→{b}" for a, b in shown)
