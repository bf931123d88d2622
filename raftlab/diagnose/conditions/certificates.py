"""Conditions about certificates and tokens."""

from __future__ import annotations

from raftlab.diagnose.case import Case
from raftlab.diagnose.history import OLD_NEWS
from raftlab.diagnose.signs import SECOND


def find_jwt_error(case: Case) -> bool:
    """Mark the line that says what is wrong with `--auth-token`. The fatal line after it doesn't."""
    case.mark("jwt", case.history.first("jwt-options", case.node, case.first.at_us - SECOND, case.first.at_us))
    return True


def find_certificate_owner(case: Case) -> bool:
    """Mark the only node whose certificate is refused at this moment, unless other lines can be the reason."""
    history, first = case.history, case.first
    span = first.at_us - SECOND, first.at_us + SECOND
    refused = [it for it in history.all("own-certificate", "", *span) if it.peer == first.node]
    names = ("key-usage", "client-expired", "name-not-allowed", "connection-rejected")
    reasons = {(name, it.values.get("address")) for name in names for it in history.all(name, first.node, *span)}
    if len(reasons) == len({it.node for it in refused}) == 1:
        case.mark("owner", refused[0])
    return True


def is_rejected_often(case: Case) -> bool:
    """There are at least 3 such lines. A client tries one node after the other, so its lines on all nodes count."""
    near = case.history.all(case.first.name, "", case.start_us - OLD_NEWS, case.end_us + OLD_NEWS)
    same = [it for it in near if all(it.values.get(key) == case.values.get(key) for key in ("address", "error"))]
    # A port scan also visits all nodes, but it shows no certificate.
    is_repeated = any(sum(it.node == node for it in same) >= 3 for node in case.history.files)
    return len(case.signs) >= 3 or is_repeated or (len(same) >= 3 and "x509" in case.values.get("error", ""))


def find_refusing_client(case: Case) -> bool:
    """Mark a client that refuses the node's certificate. etcd uses the same one when it connects to itself."""
    near = case.history.all("connection-rejected", case.first.node, case.start_us - OLD_NEWS, case.end_us + OLD_NEWS)
    case.mark("refusal", next((it for it in near if "refused" in it.values and "local" in case.values), None))
    return True


def adds_a_reason(case: Case) -> bool:
    """The line says more than "bad certificate", or no other line names the node that refuses."""
    named = case.history.first("own-certificate", "", case.start_us - OLD_NEWS, case.start_us + OLD_NEWS)
    return not named or "bad certificate" not in case.values["error"]  # not for people
