"""These conditions recognize a node that doesn't listen at the address where the other nodes look for it."""

from __future__ import annotations

import re
from itertools import takewhile
from typing import Final

from msgspec.structs import replace

from raftlab.core.etcd_flags import DEFAULT_PEER_URL
from raftlab.diagnose.case import Case
from raftlab.diagnose.changes import changes_before, is_undone
from raftlab.diagnose.history import IP_URL, ClusterHistory
from raftlab.diagnose.outcome import REPEATS_OLD_ERRORS
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import MOMENT, RECENT_CHANGE, REPORT_DELAY, SECOND, SLACK, START_TIME

_PORT_OPENS: Final = 4 * SECOND
"""A node that has run for less than this time can still have a closed port."""
_SINCE_THE_RESTART: Final = 3 * REPORT_DELAY
"""After a restart at a wrong address, the other nodes can need several tries before they report an error."""
_FAILURES: Final = ("unreachable", "disconnected")


def find_failing_update(case: Case) -> bool:
    """Find a recent `member update` that has set the failing peer URL, if the node's flags don't name this URL."""
    if not (update := _failing_update(case)):
        return False
    history, url = case.history, update.logged.url
    flags = history.last("flags", case.node, end_us=case.marks["first"].at_us)
    _add_urls(case, url)
    later = history.about("address-updated", case.node, update.at_us)
    case.addresses.is_last_update = {it.logged.url for it in later} == {url}
    case.mark("corrected", _address_correction(case, case.addresses.url or ""))
    errors = (it for it in history.signs if it.name == "unreachable" and it.position > update.position)
    first = next((it for it in errors if it.logged.error == case.logged.error), case.marks["first"])
    case.marks["first"], case.start_us = first, min(case.start_us, first.at_us)
    return case.mark("update", update) and not (flags and flags.logged.url == url)


def _failing_update(case: Case) -> Sign | None:
    """Return the recent update that set the address which fails. Skip the updates that a restart logs again."""
    history, at_us = case.history, case.marks["first"].at_us
    for update in history.about("address-updated", case.node, at_us - RECENT_CHANGE, at_us):
        if update.logged.address in case.logged.error and not _is_logged_again(history, update):
            return update
    return None


def _is_logged_again(history: ClusterHistory, update: Sign) -> bool:
    """Return whether a node logs this update only because it applies its old entries after a restart."""
    return history.last("restarted", update.node, update.at_us - START_TIME, update.at_us) is not None


def _add_urls(case: Case, new_url: str) -> None:
    """Add the new peer URL, and another URL of the node: the one in its flags, or else its first one."""

    def other_url(sign: Sign | None) -> str:
        return sign.logged.url if sign and sign.logged.url not in (new_url, DEFAULT_PEER_URL) else ""

    case.addresses.new_url = new_url
    if url := other_url(case.history.last("flags", case.node)):
        case.addresses.url = case.addresses.own_url = url
    elif url := other_url(case.history.last("place", case.node)):
        case.addresses.url = case.addresses.first_url = url
    else:
        case.addresses.no_other_url = True


def add_failed_snapshot(case: Case) -> None:
    """Add the first snapshot that doesn't reach the node during this case."""
    period = case.start_us - REPORT_DELAY, case.end_us + REPORT_DELAY
    case.mark("snapshot", case.history.first_about("snapshot-fails", case.node, *period))


def add_other_wrong_address(case: Case) -> None:
    """Add another node if both nodes have new addresses, and each of them still fails to connect to the other."""
    history = case.history

    def fails(node: str, peer: str) -> bool:
        updates = history.about("address-updated", peer)
        errors = history.about("unreachable", peer, history.end_us - REPORT_DELAY, by=node)
        return bool(updates) and any(updates[-1].logged.address in it.logged.error for it in errors)

    case.addresses.also_wrong = next((it for it in case.others if fails(it, case.node) and fails(case.node, it)), "")


def add_new_peer_urls(case: Case) -> None:
    """Add the nodes that restart with a new peer URL, unless the cluster has stored a new URL or elects a leader."""
    history = case.history
    if history.first("new-leader", start_us=case.start_us):
        return
    if any(history.about("unreachable", it, case.start_us) for it in case.nodes):
        return  # These errors get their own finding, which compares the addresses.
    changes = changes_before(history, case.start_us, history.end_us)
    urls = (it for it in changes if it.is_new_flag and it.flag == "initial-advertise-peer-urls")
    nodes = {it.node for it in urls if it.sign.at_us >= case.start_us - SLACK and not is_undone(history, it)}
    # A node that returns to its first URL hasn't moved.
    values = {it: history.settings("initial-advertise-peer-urls", it) for it in nodes}
    nodes = {it for it in nodes if values[it][0].logged.value != values[it][-1].logged.value}
    case.addresses.moved = sorted(it for it in nodes if not history.about("address-updated", it))


def find_unused_port(case: Case) -> bool:
    """Find a port in the node's last new peer URL that no setting in the node's own log file shows.

    If another node reports a failed connection to the node, that report is better evidence, so return False.
    """
    history, url = case.history, case.logged.url
    updates = history.about("address-updated", case.node)
    is_first_line = case.first is next(it for it in updates if it.logged.url == url)  # Each node logs the update.
    if url != updates[-1].logged.url or not is_first_line or _is_logged_again(history, case.first):
        return False
    old = history.last("flags", case.node) or history.last("place", case.node)
    if not old or history.about("unreachable", case.node, case.start_us):
        return False
    case.logged = replace(case.logged, url="")  # The advice must not offer the new URL as the right one.
    case.addresses.old_url = old.logged.url
    _add_urls(case, url)
    known = " ".join([old.logged.url, *(it.logged.value for it in history.all("setting", case.node))])
    port = url.rpartition(":")[2]
    return old.logged.url not in ("", DEFAULT_PEER_URL) and not re.search(rf":{port}\b", known)


def find_other_address_in_flags(case: Case) -> bool:
    """Find a start of the node with another IP address or port than the one that the failed connection has tried."""
    start = case.history.first("flags", case.node)
    if start and start is case.history.first("line", case.node) and case.marks["first"].at_us < start.at_us:
        # The node's file begins during the errors. Only the later errors can be about the new address.
        later = (it for it in case.signs if it.at_us > start.at_us + _PORT_OPENS)
        case.mark("first", next((it for it in later if it.logged.error == case.logged.error), None))
    starts = case.history.all("flags", case.node, end_us=case.marks["first"].at_us)
    own = re.fullmatch(IP_URL, starts[-1].logged.url) if starts else None
    tried = case.logged.tried_address
    if not (own and tried) or own[1] == tried:
        return False
    case.addresses.url, case.addresses.address, case.addresses.tried_address = own[0], own[1], tried
    case.mark("corrected", _address_correction(case, own[0]))
    # If the node never had the address from `member update`, this command is the cause, and not the node's start.
    update = _failing_update(case)
    if update and all(it.logged.url != update.logged.url for it in starts):
        return False
    if not case.has("corrected") and _fails_after_its_return(case, tried):
        del case.marks["back"]  # The node has opened this connection itself. Its address is still wrong.
    return case.mark("flags", starts[-1])


def _fails_after_its_return(case: Case, address: str) -> bool:
    """Return whether a new connection to this address fails after the mark "back". Skip repeats of old errors."""
    if not (back := case.marks.get("back")):
        return False
    signs = (
        it for name in _FAILURES for it in case.history.about(name, case.node, back.at_us, back.at_us + REPORT_DELAY)
    )
    new = (it for it in signs if it.position > back.position and not REPEATS_OLD_ERRORS.match(it.logged.text))
    return any(f"dial tcp {address}:" in it.logged.text for it in new)  # not translated


def _address_correction(case: Case, url: str) -> Sign | None:
    """Return the event in which the cluster stores this URL, unless the node's last flags name another URL."""
    flags = case.history.last("flags", case.node)
    return None if flags and flags.logged.url != url else _working_update(case, url)


def _working_update(case: Case, url: str) -> Sign | None:
    """Return the event in which the cluster stores the node's own URL, if no connection to the node fails later."""
    history = case.history
    updates = history.about("address-updated", case.node, case.start_us)
    if not updates or updates[-1].logged.url != url:
        return None
    if history.about("unreachable", case.node, updates[-1].at_us + REPORT_DELAY):
        return None
    # After a restart, a node logs its old updates again. So look for the first line about the last real update.
    new = [it for it in updates if not history.last("restarted", it.node, it.at_us - SLACK, it.at_us)]
    return [updates[-1], *takewhile(lambda it: it.logged.url == url, reversed(new))][-1]


def find_proof_that_it_runs(case: Case) -> bool:
    """Find proof that the node runs, although nobody listens at its address: a later line, or an open connection."""
    history, node, at_us = case.history, case.node, case.marks["first"].at_us
    is_closed = case.connection.refused or _has_left_the_address(case)
    if not (is_closed and history.first("line", node, end_us=at_us - _PORT_OPENS)):
        return False
    if history.is_etcd and not any(history.first(it, node) for it in ("started", "connected", "follows", "leads")):
        return False  # With `--log-level=warn`, a restart can hide between two lines.
    case.start_us -= REPORT_DELAY
    if after := history.first("line", node, at_us + MOMENT):
        starts = history.first("started", node, at_us, after.at_us + SLACK)  # A removed node has no "down" period.
        was_down = starts or history.period("down", node, after.at_us, after.at_us - at_us)
        if not was_down:
            return case.mark("still_logs", after)
    return case.mark("connected", _open_connection(case))


def _has_left_the_address(case: Case) -> bool:
    """Return whether the node has listened at the address that fails, but no longer does after a restart."""
    return any(case.logged.tried_address in it.logged.value for it in _settings_if_it_listens_elsewhere(case))


def _settings_if_it_listens_elsewhere(case: Case) -> list[Sign]:
    """Return the node's earlier values of `--listen-peer-urls`, or [] if it listens at the address that fails."""
    tried = case.logged.tried_address
    settings = case.history.settings("listen-peer-urls", case.node, case.marks["first"].at_us)
    if not (tried and settings) or any(it in settings[-1].logged.value for it in ("0.0.0.0", "::", tried)):
        return []
    return settings


def _open_connection(case: Case) -> Sign | None:
    """Return a connection from the node's recent restart that is still open, to the node that reports the error."""
    history, first = case.history, case.marks["first"]
    start = history.last("started", case.node, first.at_us - _SINCE_THE_RESTART, first.at_us)
    if not (start and start.term) or history.first("down", case.node, start.at_us + 1, first.at_us + REPORT_DELAY):
        return None
    if history.about("connection-broke", case.node, start.at_us, by=first.node):
        return None
    return history.first_about("connected", case.node, start.at_us, first.at_us - REPORT_DELAY - 1, by=first.node)


def add_listen_address(case: Case) -> None:
    """Add the node's listen address, if other nodes try its old address or another port of this host."""
    if settings := _settings_if_it_listens_elsewhere(case):
        addresses, tried = [it.logged.value for it in settings], case.logged.tried_address
        earlier = next((it for it in addresses if tried in it), "")
        host = tried.partition(":")[0]
        case.addresses.other_port = not earlier and f"{host}:" in re.findall(r"[\d.]+:", addresses[-1])
        case.addresses.new_address = addresses[-1] if earlier or case.addresses.other_port else ""
        scheme = re.match(r"https?://", earlier or addresses[-1])
        case.addresses.old_address = (scheme[0] if scheme else "") + tried
        case.addresses.url = _as_peer_url(case, addresses[-1])
        last = case.history.settings("listen-peer-urls", case.node, case.history.end_us)[-1]
        if case.addresses.new_address == last.logged.value:
            case.mark("corrected", _working_update(case, case.addresses.url))
        case.mark("listens", settings[-1] if len({*addresses}) == 1 else None)  # A change has its own step.
    case.addresses.connects_itself = case.has("connected") or _connects_from_new_address(case)


def _as_peer_url(case: Case, address: str) -> str:
    """Return the URL at which other nodes can reach the node's listen address, or "" if this URL is unknown."""
    old = case.history.peer_urls.get(case.node, "")
    scheme, _, host = address.rpartition("//")
    scheme = scheme or old.partition("//")[0]  # etcd 3.4 can log the address without a scheme.
    is_local = host.startswith(("127.", "localhost")) and "//127." not in old
    return f"{scheme}//{host}" if scheme and "," not in address and not is_local else ""


def _connects_from_new_address(case: Case) -> bool:
    """Return whether the node gets a connection although the others try a wrong address. So it has opened this one."""
    start = case.history.last("started", case.node, end_us=case.marks["first"].at_us)
    if not (start and case.addresses.new_address):
        return False
    signs = case.history.all("connected", case.node, start.at_us, case.last.at_us)
    return any(it.peer in case.others for it in signs)


def find_failed_lookups(case: Case) -> bool:
    """Find the connections that fail because DNS gives no address, and limit the case to them."""
    hosts = {it: found[1] for it in case.signs if (found := re.search(r"lookup ([\w.-]+)", it.logged.error))}
    if signs := list(hosts):
        case.nodes = sorted({it.peer for it in signs})
        case.addresses.hosts, case.addresses.host = sorted(set(hosts.values())), hosts[signs[0]]
        case.marks["lookup"], case.start_us, case.end_us = signs[0], signs[0].at_us, signs[-1].at_us
    return bool(signs)
