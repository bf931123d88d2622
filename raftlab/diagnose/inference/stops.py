"""Work out when a node's process doesn't run.

A killed process logs nothing. So we often need the lines of other nodes, or the node's next start.
The findings use these times. `periods.stops` adjusts them for pictures.
"""

from __future__ import annotations

import re
from typing import Final

from msgspec.structs import replace

from raftlab.diagnose.history import ANY_NODE, IP_URL, ClusterHistory
from raftlab.diagnose.signs import HowEnded, Sign
from raftlab.diagnose.windows import (
    ELECTION_TIME,
    EVER,
    HUNG_SHUTDOWN,
    LAST_MOMENT,
    LOCK_WARNING,
    MOMENT,
    REPORT_DELAY,
    SECOND,
    SLACK,
)

_RAFT_WORK: Final = ("election", "voted", "refused-lease", "follows", "leads")
_SIGNS_OF_A_RUNNING_NODE: Final = ("election", "follows", "leads", "connected", "unreachable", "restarted")
_CLOSES_CONNECTION: Final = re.compile("failed to read .* on stream .*context canceled")
"""Matches the line in which etcd itself closes a connection to another node."""
_NETWORK_FAILS: Final = re.compile("timed out|no such host|tls: |x509: ")
"""Matches the network errors that give the sign "disconnected". Most other network errors give "unreachable"."""
_LONGEST_SHUTDOWN: Final = 10 * SECOND
"""If a file begins less than this before its process ends, the line about a signal can be missing."""
_QUICK_SHUTDOWN: Final = SECOND // 2
"""If a node leaves Raft within this time after its signal, it counts as down from the signal on."""


def downs(history: ClusterHistory, node: str, own: list[Sign]) -> list[Sign]:
    """Return the periods in which a node didn't run. `own` has the signs of this node."""
    found: list[Sign] = []
    down, started_us, ended_us = None, -EVER, -EVER
    for sign in own:
        if not down and (down := _end_at(history, sign, started_us)):
            found.append(down)
            ended_us = sign.at_us  # The period can begin earlier, when another node loses its connection.
        if down and sign.name in ("started", "restarted"):
            down.end_us, down.marks["back"] = sign.at_us, sign
            down, started_us = None, sign.at_us
    if node not in history.last_us:
        return found
    found[:1] = _with_earlier_runs(history, found[0]) if found else ()
    contact = _contact_after_the_file(history, node)
    if down and (work := _work_after(history, down, ended_us)):
        down.end_us, down.marks["back"], down.marks["work"] = work.at_us, work, work
    elif down and contact and contact.at_us > down.at_us:
        down.end_us, down.marks["back"] = contact.at_us, replace(contact, node=node)
    elif not (down or contact) and (last := _end_after_the_file(history, node, started_us)):
        found.append(last)
    elif not down and contact and (refusal := _port_closes_after_the_file(history, node, started_us, contact.at_us)):
        down = _down(history, node, refusal, "unknown", unseen=True)
        found.append(replace(down, end_us=contact.at_us, marks={"back": replace(contact, node=node)}))
    return found


def _with_earlier_runs(history: ClusterHistory, down: Sign) -> list[Sign]:
    """Split a period that lies before the node's log file. In Kubernetes, each process has its own file."""
    node, parts = down.node, [down]
    while down.observer and not history.first("line", node, end_us=down.at_us):
        contact = history.first_about("connected", node, down.at_us + MOMENT, down.end_us - SECOND)
        if not (contact and (lost := _loss_after(history, contact, down.end_us))):
            break
        earlier = replace(down, end_us=contact.at_us, marks={"back": replace(contact, node=node)})
        down = replace(_down(history, node, lost, "sudden"), end_us=down.end_us, marks=down.marks)
        # If only a proxy closes the connection, it returns at once.
        parts[-1:] = [earlier, down] if earlier.end_us > earlier.at_us + SECOND else [down]
    # If no connection broke, the process probably got a signal. We must not call that a crash.
    for part in parts[1:]:
        if not history.first_about("connection-broke", node, part.at_us - MOMENT, part.end_us):
            part.how = "unknown"
    return parts


def _loss_after(history: ClusterHistory, contact: Sign, end_us: int) -> Sign | None:
    """Return the first event in which a node loses its connection to the other end of `contact`."""
    broke = history.first_about("connection-broke", contact.peer, contact.at_us + 1, end_us)
    # After a signal, the connection closes without an error. But it also does so for a moment during a start.
    ends = history.about("disconnected", contact.peer, contact.at_us + SECOND, end_us)
    closed = next((it for it in ends if not _CLOSES_CONNECTION.search(it.logged.text)), None)
    return min(filter(None, (broke, closed)), key=lambda it: it.at_us, default=None)


def peer_is_down(history: ClusterHistory, sign: Sign) -> bool:
    """Return whether a connection fails because its other end doesn't run, and not because of the network."""
    later = history.first("down", sign.peer, sign.at_us)
    can_be_down = later and later.unseen and not history.first("line", sign.peer, sign.at_us, later.at_us - MOMENT)
    if can_be_down and not _has_moved(history, sign):
        return True
    return history.period("down", sign.peer, sign.at_us + MOMENT, REPORT_DELAY) is not None


def _down(history: ClusterHistory, node: str, sign: Sign, how: HowEnded, *, unseen: bool = False) -> Sign:
    """Return a "down" period from `sign` to the end of the files."""
    observer = sign.node if sign.node != node else ""
    down = Sign("down", sign.position, node, sign.at_us, sign.start_us, history.end_us)
    return replace(down, how=how, unseen=unseen, observer=observer)


def _end_at(history: ClusterHistory, sign: Sign, started_us: int) -> Sign | None:
    """Return a new "down" period if this event shows that the node's process has ended. Otherwise return None.

    The process has started at `started_us`.
    """
    node, is_fatal = sign.node, sign.logged.fatal
    if sign.name == "signal":
        return _down_after_signal(history, sign)
    if sign.name == "ended" and (history.is_own_raft or sign.position in history.commanded):
        return _down(history, node, sign, "sudden")
    first = history.first("line", node) or sign
    # If the node's file begins with a start, the other nodes can have seen the end of an earlier process.
    if not (is_fatal or sign.name == "ended" or (sign is first and sign.name == "started")):
        return None
    has_just_started = sign.at_us < started_us + SLACK and not _goes_on(history, sign)
    following = history.all("line", node, sign.at_us, sign.at_us + MOMENT)
    if has_just_started and not is_fatal and any(it.logged.fatal for it in following):
        return None  # etcd first logs that it closes, and then why its start failed.
    if seen := _broken_connection(history, node, started_us, sign.at_us):
        return _down(history, node, seen, "sudden")
    if _is_from_a_second_process(history, sign, has_just_started=has_just_started):
        return None
    if is_fatal or history.simulated:
        return _down(history, node, sign, "fatal" if is_fatal else "sudden")
    if sign.name != "ended":
        lost = _loss_before_the_file(history, sign)
        return _down(history, node, lost, "unknown") if lost else None
    has_start = history.first("started", node, end_us=sign.at_us - 1)
    would_show_signal = has_start or first.at_us < sign.at_us - _LONGEST_SHUTDOWN
    proof = _first_refusal(history, node, started_us, sign.at_us) or sign
    return _down(history, node, proof, "sudden" if would_show_signal else "unknown", unseen=True)


def _loss_before_the_file(history: ClusterHistory, start: Sign) -> Sign | None:
    """Return the event in which another node loses its last connection to the process before this first start.

    In Kubernetes, a log file begins with the last start. After a signal, the connections close without an error.
    """
    contacts = history.about("connected", start.node, end_us=start.at_us - MOMENT)
    if not (contacts and history.is_etcd) or start.has_no_data or start.restored or history.first("wrong-id"):
        return None
    ends = history.about("disconnected", start.node, contacts[-1].at_us + SECOND, start.at_us)
    return next((it for it in ends if _shows_the_peers_end(history, it)), None)


def _shows_the_peers_end(history: ClusterHistory, loss: Sign) -> bool:
    """Return whether the other end has closed this connection. The network and the node's own end can close it, too."""
    if _CLOSES_CONNECTION.search(loss.logged.text) or _NETWORK_FAILS.search(loss.logged.text):
        return False
    return not any(
        history.first(it, loss.node, loss.at_us - REPORT_DELAY, loss.at_us + SLACK) for it in ("signal", "removed")
    )


def _down_after_signal(history: ClusterHistory, signal: Sign) -> Sign | None:
    """Return a "down" period that begins when the node leaves Raft, or else at the signal.

    etcd first waits for the open requests of its clients, often for 7 s. In this time, it still confirms entries.
    After such a slow shutdown, the period has the mark "signal", and `start_us` is the time of the signal.
    Return None if nothing shows an end, and the node's port is still in use: then the shutdown still goes on.
    """
    node = signal.node
    # If the node returns with a new ID, only its start shows that the old process has ended.
    ends = (history.first(it, node, signal.at_us) for it in ("ended", "started"))
    ended = min(filter(None, ends), key=lambda it: it.at_us, default=None)
    period = signal.at_us, ended.at_us if ended else EVER
    if hung := _hung_leader(history, signal, period[1]):
        return hung
    own = (it for it in history.all("line", node, *period) if _CLOSES_CONNECTION.search(it.logged.text))
    proofs = next(own, None), history.first_about("connection-broke", node, signal.at_us - MOMENT, period[1])
    if not (ended or any(proofs)) and any(it.logged.address for it in history.all("already-running", node, *period)):
        return None
    leaves = min(filter(None, proofs), key=lambda it: it.at_us, default=signal)
    if leaves.at_us <= signal.at_us + _QUICK_SHUTDOWN:
        return _down(history, node, signal, "signal")
    return replace(_down(history, node, leaves, "signal"), start_us=signal.at_us, marks={"signal": signal})


def _hung_leader(history: ClusterHistory, signal: Sign, end_us: int) -> Sign | None:
    """Return a "down" period with the mark "still_logs", if a leader hangs in its shutdown. Otherwise return None.

    Such a leader sends no heartbeats, but it still ignores vote requests. The period begins at the first request.
    """
    node = signal.node
    line = history.last("refused-lease", node, signal.at_us + HUNG_SHUTDOWN, end_us - SLACK)
    if not line or history.file_of(line) != history.file_of(signal):
        return None
    role = history.last_with_leader(node, line.at_us)
    if not (role and role.name == "leads") or history.first("leads", ANY_NODE, signal.at_us, line.at_us):
        return None
    # A follower that has already asked for votes before the signal has other trouble.
    requests = history.all("refused-lease", node, signal.at_us - ELECTION_TIME, line.at_us)
    firsts = {it.peer: it for it in reversed(requests)}.values()  # These are the first requests of each node.
    if not (misses := [it for it in firsts if it.at_us > signal.at_us]):
        return None
    down = _down(history, node, min(misses, key=lambda it: it.at_us), "signal")
    return replace(down, start_us=signal.at_us, marks={"signal": signal, "still_logs": line})


def _is_from_a_second_process(history: ClusterHistory, end: Sign, *, has_just_started: bool) -> bool:
    """Return whether the node only seems to end, because a second process writes to its file and can't start."""
    blocked = history.first("already-running", end.node, end.at_us, end.at_us + LOCK_WARNING)
    if not blocked or history.first("started", end.node, end.at_us + 1, blocked.at_us):
        return False  # A process that has loaded its data wasn't blocked.
    fails_at_once = blocked.at_us <= end.at_us + SLACK
    waits_for_the_lock = not (blocked.logged.fatal or end.logged.fatal)
    return waits_for_the_lock or (fails_at_once and not (has_just_started or _never_ran(history, end)))


def _never_ran(history: ClusterHistory, error: Sign) -> bool:
    """Return whether the node's lines begin with this error, and nobody reaches the node before its next start."""
    if history.first("line", error.node, end_us=error.at_us - SLACK) or _goes_on(history, error):
        return False
    start = history.first("started", error.node, error.at_us)
    reached = history.about("connected", error.node, -EVER, start.at_us - MOMENT if start else EVER)
    return not reached and bool(history.about("unreachable", error.node, error.at_us))


def _goes_on(history: ClusterHistory, sign: Sign) -> bool:
    """Return whether the node still takes part in Raft after this event, without a new start."""
    line = history.first("line", sign.node, sign.at_us + MOMENT)
    if not line or line.name not in _SIGNS_OF_A_RUNNING_NODE:
        return False
    return not history.first("started", sign.node, sign.at_us, line.at_us + MOMENT)


def _contact_after_the_file(history: ClusterHistory, node: str) -> Sign | None:
    """Return a connection which shows that the node still runs after its log file ends, or None."""
    signs = history.about("connected", node, history.last_us[node] + MOMENT)
    # A process with the ID of another node can answer at this node's address.
    own = (it for it in signs if not history.first("second-process", ANY_NODE, it.at_us - SLACK, it.at_us + SLACK))
    return next(own, None)


def _work_after(history: ClusterHistory, down: Sign, ended_us: int) -> Sign | None:
    """Return an event in which the node takes part in Raft after its end, although the files show no start."""
    if history.first("wrong-id"):  # Two processes can log lines with the same ID.
        return None
    file = history.file_of(history.last("line", down.node, end_us=down.at_us))
    lines = (it for it in history.all("line", down.node, ended_us + SLACK) if it.name in _RAFT_WORK)
    # After a signal, the same process can still work for a while.
    return next((it for it in lines if down.how == "fatal" or history.file_of(it) != file), None)


def _end_after_the_file(history: ClusterHistory, node: str, started_us: int) -> Sign | None:
    """Return a "down" period if other nodes show that the node ends after its last log line. Otherwise return None."""
    last_us, seen = history.last_us[node], _broken_connection(history, node, started_us, EVER)
    if seen and last_us - MOMENT <= seen.at_us < history.end_us - LAST_MOMENT:
        return _down(history, node, seen, "sudden")
    alone = next((it for it in history.restored_alone() if it.node == node), None)
    if alone and not history.first("other-cluster", ANY_NODE, alone.at_us):
        return None  # The old nodes have never reached the restored node. It can have another address.
    # If all nodes lose power together, no node logs a broken connection. But a node that restarts finds a closed port.
    for start in history.all("restarted", start_us=last_us + MOMENT):
        for sign in history.all("unreachable", start.node, start.at_us, start.at_us + REPORT_DELAY):
            if _finds_closed_port(history, sign, node):
                return _down(history, node, sign, "unknown", unseen=True)
    refusal = _port_closes_after_the_file(history, node, started_us, EVER)
    return _down(history, node, refusal, "unknown", unseen=True) if refusal else None


def _port_closes_after_the_file(history: ClusterHistory, node: str, started_us: int, end_us: int) -> Sign | None:
    """Return the first refused connection, if the node's port closes soon after its last line and stays closed.

    A node that is already cut off has no connection that could break when its process ends.
    """
    last_us = history.last_us[node]
    signs = history.about("unreachable", node, started_us + 2 * REPORT_DELAY, end_us)  # etcd can repeat an old error.
    refusals = [it for it in signs if _finds_closed_port(history, it, node)]
    is_proof = refusals and last_us < refusals[0].at_us < last_us + 2 * REPORT_DELAY < refusals[-1].at_us
    return refusals[0] if is_proof else None


def _broken_connection(history: ClusterHistory, node: str, started_us: int, next_start_us: int) -> Sign | None:
    """Return the event in which another node loses its connection to `node`, after the last log line of `node`."""
    last = history.last("line", node, end_us=next_start_us - MOMENT)
    since_us = max(started_us, last.at_us - MOMENT if last else -EVER)
    return history.first_about("connection-broke", node, since_us, next_start_us - 1)


def _first_refusal(history: ClusterHistory, node: str, started_us: int, next_start_us: int) -> Sign | None:
    """Return the event in which another node finds this node's port closed, after the last log line of `node`."""
    until_us = next_start_us - MOMENT
    if not (last := history.last("line", node, end_us=until_us)):
        return None
    connections_us = (it.at_us for it in history.about("connected", node, last.at_us, until_us))
    signs = history.all("unreachable", ANY_NODE, max(started_us, last.at_us, *connections_us) + REPORT_DELAY, until_us)
    return next((it for it in signs if _finds_closed_port(history, it, node)), None)


def _finds_closed_port(history: ClusterHistory, sign: Sign, node: str) -> bool:
    """Return whether the node refuses a connection. An address from `member update` can be wrong, so skip it."""
    error, updates = sign.logged.error, history.all("address-updated", end_us=sign.at_us)
    is_refused = sign.peer == node and "refused" in error
    return is_refused and all(it.logged.address not in error for it in updates) and not _has_moved(history, sign)


def _has_moved(history: ClusterHistory, refusal: Sign) -> bool:
    """Return whether the peer has started with another address than the refused one. Then it can still be running."""
    if not (tried := refusal.logged.tried_address):
        return False
    flags = history.last("flags", refusal.peer, end_us=refusal.at_us)
    advertised = flags and re.fullmatch(IP_URL, flags.logged.url)
    if advertised and advertised[1] != tried:
        return True
    host, _, port = tried.partition(":")
    settings = history.settings("listen-peer-urls", refusal.peer, refusal.at_us)
    with_this_port = [it for it in settings if port in re.findall(r":(\d+)", it.logged.value)]
    # A listen address can stand for all hosts. Then only its port counts.
    own_host = r"localhost|127\.0\.0\.1" if host == "127.0.0.1" else re.escape(host)
    reachable = rf"\b(0\.0\.0\.0|{own_host}):|::"
    with_this_host = [it for it in with_this_port if re.search(reachable, it.logged.value)]
    return bool(with_this_port) and settings[-1] not in (with_this_host or with_this_port)
