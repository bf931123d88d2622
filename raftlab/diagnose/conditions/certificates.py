"""These conditions recognize trouble with certificates and tokens."""

from __future__ import annotations

from typing import Final

from msgspec.structs import replace

from raftlab.diagnose.case import Case
from raftlab.diagnose.history import EVER, OLD_NEWS
from raftlab.diagnose.names import SignName
from raftlab.diagnose.signs import SECOND


def find_jwt_error(case: Case) -> None:
    """Add to the case the line that says what is wrong with `--auth-token`. The fatal error gives no reason."""
    case.mark("jwt", case.history.first("jwt-options", case.node, case.first.at_us - SECOND, case.first.at_us))


def add_rejected_connections(case: Case) -> None:
    """Add the log lines with the same certificate error that name only the node's host, and not the node."""
    history, first = case.history, case.first
    flags = history.last("flags", case.node, end_us=first.at_us)
    url = flags.values["url"] if flags else ""
    other_urls = [it.values["url"] for it in history.all("flags") if it.node != case.node]

    def is_from_the_node(address: str) -> bool:
        host = f"//{address}:"
        return host in url and not address.startswith("127.") and not any(host in it for it in other_urls)

    has_expired = case.kind == "certificate-expired"
    name: SignName = "client-expired" if has_expired else "connection-rejected"
    date = f"is {'after' if has_expired else 'before'} {first.values['date']}"  # not translated
    start_us = max(case.start_us - OLD_NEWS, case.marks["start"].at_us if case.has("start") else -EVER)
    rejected = [
        replace(it, name=first.name, values=first.values | {"text": it.values["text"]})
        for it in history.all(name, "", start_us, case.end_us)
        if it.node != case.node and date in it.values["text"] and is_from_the_node(it.values["address"])
    ]
    if rejected:
        case.signs = sorted(case.signs + rejected, key=lambda it: it.position)
        case.first = case.marks["first"] = case.marks["worst"] = case.signs[0]
        case.last = case.marks["last"] = case.signs[-1]
        case.start_us = min(case.start_us, case.first.at_us)


def find_certificate_owner(case: Case) -> None:
    """Add to the case the node whose certificate is refused, if there is only one such node and one reason."""
    history, first = case.history, case.first
    span = first.at_us - SECOND, first.at_us + SECOND
    refused = history.about("own-certificate", first.node, *span)
    names: Final = ("key-usage", "client-expired", "name-not-allowed", "connection-rejected")
    reasons = {(name, it.values.get("address")) for name in names for it in history.all(name, first.node, *span)}
    if len(reasons) == len({it.node for it in refused}) == 1:
        case.mark("owner", refused[0])


def is_rejected_often(case: Case) -> bool:
    """Check that a connection is rejected at least 3 times. For a certificate error, count the lines of all nodes."""
    near = case.history.all(case.first.name, "", case.start_us - OLD_NEWS, case.end_us + OLD_NEWS)
    same = [it for it in near if all(it.values.get(key) == case.values.get(key) for key in ("address", "error"))]
    # Clients and port scans both try one node after the other. But only a client causes certificate errors.
    is_repeated = any(sum(it.node == node for it in same) >= 3 for node in case.history.files)
    return len(case.signs) >= 3 or is_repeated or (len(same) >= 3 and "x509" in case.values.get("error", ""))


def find_refusing_client(case: Case) -> None:
    """Add to the case the log line in which a client refuses the node's certificate.

    This client can be etcd itself, which uses the same certificate to connect to its own port.
    """
    near = case.history.all("connection-rejected", case.first.node, case.start_us - OLD_NEWS, case.end_us + OLD_NEWS)
    case.mark("refusal", next((it for it in near if "refused" in it.values and "local" in case.values), None))


def adds_a_reason(case: Case) -> bool:
    """Check that the error says more than "bad certificate", or that no other line reports this refusal."""
    named = case.history.first("own-certificate", "", case.start_us - OLD_NEWS, case.start_us + OLD_NEWS)
    return not named or "bad certificate" not in case.values["error"]  # not translated
