"""These conditions recognize trouble with the connections between nodes."""

from __future__ import annotations

import re
from typing import Final

from raftlab.diagnose.case import Case
from raftlab.diagnose.ending import state_at_the_end
from raftlab.diagnose.history import EVER, MOMENT, OLD_NEWS
from raftlab.diagnose.signs import MINUTE, SECOND, Sign

_READ_TIMEOUT: Final = 5 * SECOND
"""etcd logs a timeout after it has got no data for this time."""


def should_answer(case: Case) -> bool:
    """Check that a connection fails although both nodes started a while ago. Failures around a start are normal."""
    history = case.history
    signs = [it for it in case.signs if not _is_near_a_start(case, it)]
    if not signs:
        return False
    case.start_us, case.others = signs[0].at_us, sorted({it.node for it in signs})
    case.marks["first"] = next((it for it in signs[:4] if it.values.get("error")), signs[0])
    case.values["error"] = case.marks["first"].values.get("error", "")
    case.values["refused"] = "refused" in case.values["error"]
    case.values["was_open"] = bool(re.match("read tcp .*timeout", case.values["error"]))
    case.values["no_answer"] = case.values["was_open"] or not case.values["error"]
    case.values["tls"] = bool(re.search("tls: |x509: ", case.values["error"]))
    broke = history.all("connection-broke", "", case.start_us - 10 * SECOND, case.start_us)
    if case.node not in history.files:  # The next error about a lost connection can come much later.
        since_us = case.start_us - MINUTE
        contacts = (it.at_us for it in history.about("connected", case.node, since_us, case.start_us))
        broke = [*history.all("connection-broke", "", max([since_us, *contacts]), case.start_us), *broke]
    if broken := next((it for it in broke if it.peer == case.node), None):
        case.marks["broke"], case.start_us = broken, broken.at_us
        case.mark_new_leader(case.node)
    case.mark("back", history.first_about("connected", case.node, max(case.start_us, case.end_us - 5 * SECOND)))
    return case.start_us < history.end_us - SECOND // 2 or "EOF" not in case.values["error"]


def find_other_id(case: Case) -> None:
    """Record the first connection that failed because the process at the node's address has another ID."""
    if case.mark("mismatch", next((it for it in case.signs if "other_id" in it.values), None)):
        case.marks.pop("back", None)  # A later connection can reach the same wrong process.


def find_lost_connection(case: Case) -> None:
    """If a connection was lost shortly before the first error, move the start of the case back to that loss."""
    history, first = case.history, case.marks["first"]
    for sign in history.about("disconnected", case.node, case.start_us - 10 * SECOND, case.start_us, by=first.node):
        if not (case.has("broke") or history.about("connected", case.node, sign.at_us, first.at_us, by=first.node)):
            case.marks["broke"], case.start_us = sign, sign.at_us


def since_the_error(case: Case) -> None:
    """Begin the case at the error that its step quotes.

    If the node has no log file, also record a leader that replaced it while a read was waiting for its timeout.
    """
    if not case.has("broke"):
        case.start_us = case.marks["first"].at_us
        if case.values["was_open"] and not case.has("new_leader") and case.node not in case.history.files:
            case.mark_new_leader(case.node, _READ_TIMEOUT)


def _is_near_a_start(case: Case, sign: Sign) -> bool:
    history, at_us = case.history, sign.at_us
    if _waits_for_first_contact(case, sign):
        return True
    if history.about("own-certificate", case.node, at_us, at_us + OLD_NEWS):
        return True  # The node soon answers and refuses a certificate. That refusal is the real finding.
    start = history.first("started", case.node, at_us - OLD_NEWS, at_us + 30 * SECOND)
    if start and start.at_us > at_us:
        # The node is new, and hasn't started yet.
        return start is history.first("line", case.node) and not start.values.get("term")
    just_started = start and (start.values.get("term") or at_us < start.at_us + 4 * SECOND)
    # etcd logs "<nil>" while its first health check has no result yet.
    wait_us = 2 * OLD_NEWS if "<nil>" in sign.values.get("text", "") else 2 * SECOND
    return bool(just_started or history.first("started", sign.node, at_us - wait_us, at_us))


def _waits_for_first_contact(case: Case, sign: Sign) -> bool:
    """Return whether a new node only waits for its first connection to another node, for at most 30 s."""
    start = case.history.last("started", sign.node, end_us=sign.at_us)
    if not start or start.values.get("term"):
        return False
    contact = case.history.first_about("connected", sign.peer, start.at_us, start.at_us + 30 * SECOND, by=sign.node)
    return contact is not None and contact.at_us > sign.at_us - MOMENT


def only_one_link_fails(case: Case) -> bool:
    """Check that only the link between two nodes fails. We need the log file of a third node to prove this."""
    history, first = case.history, case.marks["first"]
    case.nodes = sorted({case.node, first.node})
    near = history.all("unreachable", "", first.at_us - OLD_NEWS, first.at_us + OLD_NEWS)
    if {(it.node, it.peer) for it in near} != {(first.node, case.node), (case.node, first.node)}:
        return False
    if case.marks.get("broke", first).node not in case.nodes:
        return False
    case.marks["other"] = other = next(it for it in near if it.node == case.node)
    case.end_us = max(case.end_us, case.marks.get("back", other).at_us)
    searches = (history.period("search", it, first.at_us) for it in case.nodes)
    if search := next(filter(None, searches), None):
        case.marks["asks"], case.values["leaderless_us"] = search, search.end_us - search.at_us
    case.values["observer"] = observer = _reaches_both(case, first.at_us)
    return bool(observer) and near[0].node == first.node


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
    asks = case.marks.get("asks")
    ignored = history.all("refused-lease", "", asks.at_us, at_us + OLD_NEWS) if asks else []
    hearing = {it.node for it in ignored if it.peer in case.nodes}
    return min(hearing, default="") if hearing.isdisjoint(case.nodes) else ""


def gets_plain_http(case: Case) -> bool:
    """Check that the node closes connections because they don't use TLS."""
    if not re.search("EOF|reset by peer", case.values["error"]):
        return False
    history = case.history
    leader = history.last("new-leader")
    if leader and leader.at_us < case.start_us and leader.node == state_at_the_end(history).leader in history.files:
        case.values["kept"] = leader.node
    return _logs_plain_http(case) or _listens_with_https(case)


def _listen_addresses(case: Case) -> list[Sign]:
    return case.history.settings("listen-peer-urls", case.node, case.marks["first"].at_us)


def _listens_with_https(case: Case) -> bool:
    """Return whether the node listens only at `https` addresses, and another node tries one of them with `http`."""
    urls = [it.values["value"] for it in _listen_addresses(case)]
    tried = (re.search(r"http://[^/\s]+:(\d+)/version", it.values.get("text", "")) for it in case.signs)
    found = next(filter(None, tried), None)
    if not (urls and found) or "http:" in urls[-1] or not re.search(rf"https://\S+:{found[1]}\b", urls[-1]):
        return False
    case.values["url"] = found[0].replace("http:", "https:").removesuffix("/version")
    return True


def _logs_plain_http(case: Case) -> bool:
    """Return whether the node logs that it refuses connections without TLS. If so, limit the case to these lines."""
    history, at_us = case.history, case.marks["first"].at_us
    flags = history.last("flags", case.node, end_us=at_us)
    rejected = history.all("connection-rejected", case.node, flags.at_us if flags else -EVER, case.end_us + OLD_NEWS)
    plain = [it for it in rejected if "not look like a TLS" in it.values["error"]]  # not translated
    if sum(abs(it.at_us - at_us) < SECOND for it in plain) < 3 or (flags and flags.values["url"].startswith("http:")):
        return False
    case.marks["plain"], case.start_us, case.end_us = plain[0], plain[0].at_us, plain[-1].at_us
    return True


def lookup_fails(case: Case) -> bool:
    """Check that connections fail because DNS gives no address. Limit the case to the nodes with this problem."""
    hosts = {it: found[1] for it in case.signs if (found := re.search(r"lookup ([\w.-]+)", it.values.get("error", "")))}
    if signs := list(hosts):
        case.nodes = sorted({it.peer for it in signs})
        case.values |= {"hosts": sorted(set(hosts.values())), "host": hosts[signs[0]]}
        case.marks["lookup"], case.start_us, case.end_us = signs[0], signs[0].at_us, signs[-1].at_us
    return bool(signs)


def peer_runs(case: Case) -> bool:
    """Check that the node still runs, although its address refuses connections.

    As proof, we need later log lines of the node, or another connection that stays open.
    """
    history, node, at_us = case.history, case.node, case.marks["first"].at_us
    after = history.first("line", node, at_us + MOMENT)
    before = history.first("line", node, end_us=at_us - 4 * SECOND)
    if not (before and case.values["refused"] and (after or _stays_connected(case))):
        return False
    case.start_us -= OLD_NEWS
    if not after:
        return True
    return not history.period("down", node, after.at_us, after.at_us - at_us) and case.mark("runs", after)


def find_new_listen_address(case: Case) -> None:
    """Add the node's listen address to the case, if other nodes try its old address or another port of this host."""
    settings = _listen_addresses(case)
    addresses = [it.values["value"] for it in settings]
    tried = re.search(r"dial tcp (([\d.]+):\d+)", case.values["error"])
    if tried and addresses and not re.search(rf"0\.0\.0\.0|::|{re.escape(tried[1])}", addresses[-1]):
        has_moved = any(tried[1] in it for it in addresses)
        case.values["other_port"] = not has_moved and f"{tried[2]}:" in re.findall(r"[\d.]+:", addresses[-1])
        case.values["new_address"] = addresses[-1] if has_moved or case.values["other_port"] else ""
        scheme = re.match(r"https?://", next((it for it in addresses if tried[1] in it), addresses[-1]))
        case.values["old_address"] = (scheme[0] if scheme else "") + tried[1]
        case.values["url"] = _as_peer_url(case, addresses[-1])
        case.mark("listens", settings[-1] if len({*addresses}) == 1 else None)  # A change has its own step.
    case.values["opens"] = case.has("connected") or _connects_from_new_address(case)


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
    if not (start and case.values.get("new_address")):
        return False
    signs = case.history.all("connected", case.node, start.at_us, case.last.at_us)
    return any(it.peer in case.others for it in signs)


def _stays_connected(case: Case) -> bool:
    """Return whether the node has just restarted, and stays connected to the node that reports the error."""
    history, first = case.history, case.marks["first"]
    start = history.last("started", case.node, first.at_us - 3 * OLD_NEWS, first.at_us)
    if not (start and start.values.get("term")) or history.first("down", case.node, start.at_us + 1):
        return False
    connected = history.first_about("connected", case.node, start.at_us, first.at_us - OLD_NEWS - 1, by=first.node)
    broke = history.about("connection-broke", case.node, start.at_us, by=first.node)
    return not broke and case.mark("connected", connected)


def others_go_on(case: Case) -> bool:
    """Check that the other nodes elect a new leader while the old leader still runs."""
    case.start_us -= OLD_NEWS
    case.mark_new_leader(case.node)
    return case.has("new_leader") and not case.history.period("down", case.node, case.first.at_us, OLD_NEWS)


def reconnects_at_once(case: Case) -> bool:
    """Check that a connection between two running nodes breaks at least 3 times, and is always back within 1 s."""
    links: dict[tuple[str, str], list[tuple[Sign, Sign]]] = {}
    for sign in case.signs:
        back = case.history.first_about("connected", sign.peer, sign.at_us, sign.at_us + SECOND, by=sign.node)
        if back and "failed to read" in sign.values.get("text", ""):  # not translated
            breaks = links.setdefault((sign.node, sign.peer), [])
            if not breaks or sign.at_us > breaks[-1][1].at_us:
                breaks.append((sign, back))
    case.nodes = sorted({node for link, breaks in links.items() if len(breaks) >= 3 for node in link})
    if not case.nodes:
        return False
    breaks = max(links.values(), key=len)
    (first, connected), (last, _) = breaks[0], breaks[-1]
    case.marks |= {"first": first, "connected": connected, "last": last}
    case.start_us, case.end_us = first.at_us, last.at_us
    case.values["interval_us"] = (last.at_us - first.at_us) // (len(breaks) - 1)
    return not any(case.history.first("started", it, case.start_us, case.end_us) for it in case.nodes)


def note_waiting_reads(case: Case) -> None:
    """Record whether at least 3 reads wait for ReadIndex. These reads are slow because of Raft, not the database."""
    waits = sum("waiting for ReadIndex" in it.values.get("text", "") for it in case.signs)  # not translated
    case.values["reads_wait"] = waits >= 3


def is_not_the_end(case: Case) -> bool:
    """Check that the files go on for more than half a second after the trouble begins."""
    return case.start_us < case.history.end_us - SECOND // 2


def until_finished(case: Case) -> bool:
    """Check that a defragmentation takes more than 1 s. Extend the case to the end of the defragmentation."""
    case.mark("back", case.history.first("defragmented", case.node, case.start_us))
    case.end_us = case.marks["back"].at_us if case.is_back else case.history.last_us[case.node]
    return case.end_us - case.start_us > SECOND


def in_many_groups(case: Case) -> bool:
    """Check that the notes name at least 2 Raft groups. Also add the elections of the group that the trace shows."""
    groups = len({it.values["group"] for it in case.signs})
    period = case.start_us - MINUTE, case.end_us + MINUTE
    own = [it for name in ("voted", "leads", "follows") for it in case.history.all(name, case.node, *period)]
    own = sorted((it for it in own if it.values.get("term") != 1), key=lambda it: it.position)
    if own:
        case.marks["own"], case.values["own_vote"] = own[-1], own[-1].name == "voted"
        case.start_us, case.end_us = min(case.start_us, own[0].at_us), max(case.end_us, own[-1].at_us)
    case.values["groups"] = groups + bool(own)
    voted_in = {it.values["group"] for it in case.signs if it.values.get("voted_for")}
    candidates = {it.values.get("voted_for") for it in case.signs} | {it.peer for it in own}
    case.values["only_candidate"] = candidates.pop() if len(candidates) == 1 else ""
    case.values["only_votes"] = len(voted_in) == groups and (not own or case.values["own_vote"])
    return groups > 1


def find_failed_snapshot(case: Case) -> None:
    """Mark the first snapshot that doesn't reach the node during this case."""
    period = case.start_us - OLD_NEWS, case.end_us + OLD_NEWS
    case.mark("snapshot", case.history.first_about("snapshot-fails", case.node, *period))
