"""These conditions recognize trouble with certificates and TLS."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Final

from msgspec.structs import replace

from raftlab.diagnose.case import Case
from raftlab.diagnose.counts import OFTEN
from raftlab.diagnose.history import ANY_NODE, ClusterHistory, is_majority
from raftlab.diagnose.names import SignName
from raftlab.diagnose.outcome import surely_wrong_us
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import EVER, REPORT_DELAY, SLACK


def add_rejected_connections(case: Case) -> None:
    """Add the log lines with the same certificate error that name only the node's host, and not the node."""
    history, first = case.history, case.first
    flags = history.last("flags", case.node, end_us=first.at_us)
    url = flags.logged.url if flags else ""
    other_urls = [it.logged.url for it in history.all("flags") if it.node != case.node]

    def is_from_the_node(address: str) -> bool:
        host = f"//{address}:"
        return host in url and not address.startswith("127.") and not any(host in it for it in other_urls)

    has_expired = case.kind == "certificate-expired"
    name: SignName = "client-expired" if has_expired else "connection-rejected"
    date = f"is {'after' if has_expired else 'before'} {first.logged.date}"  # not translated
    start_us = max(case.start_us - REPORT_DELAY, case.marks["start"].at_us if case.has("start") else -EVER)
    rejected = [
        replace(it, name=first.name, peer=first.peer, logged=replace(first.logged, text=it.logged.text))
        for it in history.all(name, ANY_NODE, start_us, case.end_us)
        if it.node != case.node and date in it.logged.text and is_from_the_node(it.logged.address)
    ]
    if rejected:
        case.signs = sorted(case.signs + rejected, key=lambda it: it.position)
        case.first = case.marks["first"] = case.marks["worst"] = case.signs[0]
        case.last = case.marks["last"] = case.signs[-1]
        case.start_us = min(case.start_us, case.first.at_us)


def find_nodes_with_the_old_ca(case: Case) -> bool:
    """Find the nodes that a change of the CA has left behind: the majority has restarted, and works without them."""
    case.nodes = sorted(it for it in {it.node for it in case.signs} if _is_left_behind(case, it))
    if not case.nodes:
        return False
    refusals = [it for it in case.signs if it.node in case.nodes]
    case.others = sorted({it.peer for it in refusals}.difference(case.nodes))
    theirs = next(it for it in reversed(case.signs) if it.node in case.others and it.peer in case.nodes)
    start = max(_last_starts(case.history, case.others, refusals[-1].at_us), key=lambda it: it.at_us)
    case.marks = {"first": refusals[-1], "refusal": theirs, "start": start}
    return True


def _is_left_behind(case: Case, node: str) -> bool:
    """Return whether this node and a majority refuse each other's CA, since each node of that majority restarted."""
    history, signs = case.history, [it for it in case.signs if it.logged.unknown_ca]
    own = [it for it in signs if it.node == node]
    others, last_us = {it.peer for it in own}, own[-1].at_us if own else -EVER
    starts = _last_starts(history, others, last_us)
    if not is_majority(others, case.voters) or len(starts) < len(others):
        return False
    first_us, all_us = min(it.at_us for it in starts), max(it.at_us for it in starts)
    role = history.last_with_leader(node, first_us)
    has_worked = role and not history.first("started", node, role.at_us + 1, last_us)
    have_a_leader = any(it.node in others and it.peer in others for it in history.all("follows", start_us=all_us))
    refused = {it.peer for it in signs if it.node in others and it.at_us > all_us + REPORT_DELAY}
    return bool(has_worked) and have_a_leader and node in refused and not refused & others


def _last_starts(history: ClusterHistory, nodes: Iterable[str], end_us: int) -> list[Sign]:
    """Return the last start of each of these nodes until this time, if the files show it."""
    return [it for node in nodes if (it := history.last("started", node, end_us=end_us))]


def add_certificate_owner(case: Case) -> None:
    """Add the node whose certificate is refused, if there is only one such node and one reason."""
    history, first = case.history, case.first
    near = history.about("own-certificate", first.node, first.at_us - SLACK, first.at_us + SLACK)
    refused = near or history.about("own-certificate", first.node, first.at_us, first.at_us + REPORT_DELAY)
    reasons = {reason for it in (first, *refused[:1]) for reason in _reasons(history, first.node, it.at_us)}
    if len(reasons) == len({it.node for it in refused}) == 1:
        case.mark("owner", refused[0])


def add_all_owners(case: Case) -> None:
    """Add the nodes whose certificates are refused for the reason of this case, if there are several such nodes."""
    history, reason = case.history, (case.first.name, case.logged.address)
    refused = history.all("own-certificate", ANY_NODE, case.start_us, case.end_us)
    firsts = {(it.node, it.peer): it for it in reversed(refused) if it.peer}
    owners = {it.node for it in firsts.values() if _reasons(history, it.peer, it.at_us) == {reason}}
    case.connection.owners = sorted(owners) if len(owners) > 1 else []


def _reasons(history: ClusterHistory, node: str, at_us: int) -> set[tuple[str, str]]:
    """Return why the node rejects connections around this time, each reason with the sender's address."""
    names: Final = ("key-usage", "client-expired", "name-not-allowed", "connection-rejected")
    return {(name, it.logged.address) for name in names for it in history.all(name, node, at_us - SLACK, at_us + SLACK)}


def add_time_since_restart(case: Case) -> None:
    """Move the start of the case back to the node's restart, because etcd reports failed connections late."""
    case.start_us = case.marks.get("start", case.first).at_us


def outlasts_a_renewal(case: Case) -> bool:
    """Check that the error lasts. During a renewal, the key and the certificate don't match for a moment."""
    # Nodes retry all the time, so their errors would go on. A client can fail once, and never try again.
    is_between_nodes = all(it.peer or "peer endpoint" in it.logged.text for it in case.signs)  # not translated
    last_us = max(map(surely_wrong_us, case.signs))
    is_short = last_us < case.first.at_us + (2 * SLACK if is_between_nodes else SLACK)
    until_us = case.history.end_us if is_between_nodes else case.last.at_us + SLACK
    return not (is_short and case.history.first("connected", case.node, last_us, until_us))


def is_rejected_often(case: Case) -> bool:
    """Check that some node often rejects this connection. For a certificate error, count the lines of all nodes."""
    near = case.history.all(case.first.name, ANY_NODE, case.start_us - REPORT_DELAY, case.end_us + REPORT_DELAY)
    same = [it for it in near if (it.logged.address, it.logged.error) == (case.logged.address, case.logged.error)]
    # Clients and port scans both try one node after the other. But only a client causes certificate errors.
    is_repeated = any(sum(it.node == node for it in same) >= OFTEN for node in case.history.files)
    return len(case.signs) >= OFTEN or is_repeated or (len(same) >= OFTEN and "x509" in case.logged.error)


def add_refusing_client(case: Case) -> None:
    """Add the log line in which a client on the node's machine refuses the node's certificate.

    This client can be etcd itself, which uses the same certificate to connect to its own port.
    """
    if case.logged.local:
        period = case.start_us - REPORT_DELAY, case.end_us + REPORT_DELAY
        near = case.history.all("connection-rejected", case.first.node, *period)
        case.mark("refusal", next((it for it in near if it.logged.refused), None))


def find_cipher_error(case: Case) -> bool:
    """Find a line that says that no cipher suite fits. Read the other node's file, if there is one."""
    period = case.start_us - REPORT_DELAY, case.start_us + REPORT_DELAY
    node = case.first.peer if case.first.peer in case.history.files else case.first.node
    lines = case.history.all("connection-rejected", node, *period)
    refusal = next((it for it in lines if "no cipher suite" in it.logged.error), None)  # not translated
    flags = {it: case.history.settings("cipher-suites", it, case.end_us) for it in case.others}
    # A repair must restart only the nodes that limit their suites.
    case.nodes = [node for node, it in flags.items() if it and it[-1].logged.value] or case.others
    return "handshake failure" in case.logged.error and case.mark("refusal", refusal)  # not translated


def is_version_error(case: Case) -> bool:
    """Check that the other end refuses the version of TLS."""
    return "protocol version not supported" in case.logged.error  # not translated


def gives_a_new_reason(case: Case) -> bool:
    """Check that the error says more than "bad certificate", or that no other line reports this refusal."""
    named = case.history.first("own-certificate", ANY_NODE, case.start_us - REPORT_DELAY, case.start_us + REPORT_DELAY)
    return not named or "bad certificate" not in case.logged.error  # not translated


def find_plain_http(case: Case) -> bool:
    """Find proof that the node closes connections because they don't use TLS."""
    if not re.search("EOF|reset by peer", case.logged.error):
        return False
    return _find_refusals_of_plain_http(case) or _find_https_address(case)


def _find_https_address(case: Case) -> bool:
    """Find an address that another node tries with `http`, although the node listens only with `https`."""
    settings = case.history.settings("listen-peer-urls", case.node, case.marks["first"].at_us)
    urls = settings[-1].logged.value if settings else ""
    tried = (re.search(r"http://[^/\s]+:(?P<port>\d+)/version", it.logged.text) for it in case.signs)
    found = next(filter(None, tried), None)
    if not found or "http:" in urls or not re.search(rf"https://\S+:{found['port']}\b", urls):
        return False
    case.addresses.url = found[0].replace("http:", "https:").removesuffix("/version")
    return True


def _find_refusals_of_plain_http(case: Case) -> bool:
    """Find the lines in which the node refuses connections without TLS, and limit the case to their time."""
    history, at_us = case.history, case.marks["first"].at_us
    flags = history.last("flags", case.node, end_us=at_us)
    if flags and flags.logged.url.startswith("http:"):
        return False
    since_us = flags.at_us if flags else -EVER
    rejected = history.all("connection-rejected", case.node, since_us, case.end_us + REPORT_DELAY)
    plain = [it for it in rejected if "not look like a TLS" in it.logged.error]  # not translated
    if sum(abs(it.at_us - at_us) < SLACK for it in plain) < OFTEN:
        return False
    case.marks["without_tls"], case.start_us, case.end_us = plain[0], plain[0].at_us, plain[-1].at_us
    return True
