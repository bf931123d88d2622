"""Choose the advice for a case. The advice must not wipe a node that works again."""

from __future__ import annotations

import re
from typing import Any, Final

from raftlab.diagnose.case import Case
from raftlab.diagnose.history import OLD_NEWS, History
from raftlab.diagnose.playbook import Advice, System, kinds
from raftlab.diagnose.signs import Sign
from raftlab.language import tr

_DATA_IS_GONE: Final = ("wiped", "already-bootstrapped", "entries-missing", "files-gone")
_DATA_IS_DAMAGED: Final = ("damaged-files", "inconsistent-data", "memory-fault", "unknown-peer-removal")
_PAST_FORM: Final = re.compile(r"\[[\w' ]+\|")
_PLACEHOLDERS: Final = {
    "ALL": tr("ALL lists all nodes, as in `n1=http://10.0.0.1:2380,n2=…`."),
    "BACKUP_DIR": tr("BACKUP_DIR is a new directory for the copy."),
    "CERT": tr("CERT is the certificate file."),
    "CLIENT_URL": tr("CLIENT_URL is an address in the node's `--listen-client-urls`."),
    "CONTROLLER": tr("CONTROLLER is the host and port of a controller."),
    "DATA_DIR": tr("DATA_DIR is the node's data directory."),
    "DIRECTORY": tr("DIRECTORY is the node's data directory."),
    "DISCOVERY_URL": tr("DISCOVERY_URL is the value of `--discovery`."),
    "EACH_NODE": tr("EACH_NODE lists the client URLs of all nodes, with commas between them."),
    "FILE": tr("FILE is the snapshot file."),
    "GROUP": tr("GROUP is the number of the region."),
    "HOST": tr("HOST is the host name in the error."),
    "ID": tr("ID is the node's ID in `etcdctl member list`."),
    "KEY": tr("KEY is the key file."),
    "NAME": tr("NAME is the node's `--name`."),
    "NEW": tr("NEW is any new word, the same on all nodes."),
    "NEW_DIR": tr("NEW_DIR is a new directory: use it as `--data-dir` afterwards."),
    "NEW_ID": tr("NEW_ID is the ID of the added node in `etcdctl member list`."),
    "ONE_NODE": tr("ONE_NODE is the client URL of one node."),
    "OTHER_NODE": tr("OTHER_NODE is the address of another node."),
    "PEER": tr("PEER.crt is the file in `--peer-cert-file`."),
    "PEER_URL": tr("PEER_URL is the URL at which other nodes reach this node."),
    "PID": tr("PID is the ID of the node's process."),
    "QUEUE": tr("QUEUE is the name of the queue."),
    "URL": tr("URL is the URL at which other nodes reach this node."),
    "USER": tr("USER is the client's user name."),
}
"""The reason of an action must explain each other placeholder in its command."""


def mark_comeback(case: Case, system: System) -> None:
    """Add the mark "works_again" to the case if its nodes are back in the cluster at the end of the files.

    This matters only if the advice would wipe a node, or if the headline has a past form.
    """
    wipes = any(it.wipes for it in system.advice.get(case.kind, ()))
    has_past_form = "back" not in case.marks and _PAST_FORM.search(str(kinds()[case.kind].headline))
    # A node with wrong data also seems to work, if somebody turns off the check.
    if case.kind == "inconsistent-data" or "works-again" not in system.advice or not (wipes or has_past_form):
        return
    nodes = case.values["returned"] = [case.node] if case.node else case.nodes
    if case.kind == "forced-new-cluster" and (heir := _replacement(case)):
        case.values |= {"returned": [heir.node], "no_later_start": False}
        case.mark("works_again", heir)
        return
    find = _reunion if case.kind == "forced-new-cluster" else _comeback
    signs = [sign for node in nodes if (sign := find(case.history, node, case.last.at_us))]
    if signs and len(signs) == len(nodes):
        case.mark("works_again", max(signs, key=lambda it: it.at_us))


def advice_for(case: Case, system: System) -> tuple[Advice, ...]:
    """Return the actions for a case. Call `mark_comeback` first."""
    advice = system.advice.get(case.kind, system.advice["other"])
    if case.kind in ("unreachable", "connection-broke") and _is_removed_later(case):
        return system.advice.get("removed-later", advice)
    if "works_again" not in case.marks:
        return advice
    last = max((place for place, it in enumerate(advice) if it.wipes), default=-1)
    return system.advice["works-again"] + advice[last + 1 :]


def placeholder_notes(command: str, words: dict[str, Any]) -> list[str]:
    """Return a sentence for each placeholder that is left in a command after `words` are filled in."""
    found = re.findall(r"\{(\w+)\}|([A-Z][A-Z_]+)", command)
    names = dict.fromkeys(name or str(words.get(key)) for key, name in found)
    return [_PLACEHOLDERS[it] for it in names if it in _PLACEHOLDERS]


def nodes_with_data(case: Case, running: list[str]) -> dict[str, Any]:
    """Return the values that name the nodes with good data, and the nodes whose data is perhaps in another place."""
    history = case.history
    lost = _still_without_data(history, _DATA_IS_GONE)
    damaged = _still_without_data(history, _DATA_IS_DAMAGED)
    bad = {case.node, *lost, *damaged, *history.gone()}
    to_start = [it for it in case.voters if it not in bad and (it not in running or it not in history.files)]
    good = [it for it in running if it not in lost | damaged and (it != case.node or "back" in case.marks)]
    if good or any(it in history.files for it in to_start):
        good = sorted({*good, *to_start})  # A node that is down can have the newest data.
    misplaced = sorted(lost.intersection(case.voters) - {case.node})
    return {
        "to_start": to_start if 2 * len({*good, *to_start, *misplaced}) > len(case.voters) else [],
        "voters_unknown": not case.voters,
        "survivor" if len(good) == 1 else "survivors": good,
        "no_survivor": bool(case.voters) and not good,
        "misplaced": misplaced,
    }


def _still_without_data(history: History, names: tuple[str, ...]) -> set[str]:
    """Return the nodes that log one of these signs, and don't work again after that."""
    signs = sorted((it for name in names for it in history.all(name)), key=lambda it: it.at_us)
    last_us = {it.node: it.at_us for it in signs}
    return {node for node, at_us in last_us.items() if not _comeback(history, node, at_us)}


def _is_removed_later(case: Case) -> bool:
    return case.node in case.history.gone() and bool(case.history.first("removed", case.node, case.start_us))


def _comeback(history: History, node: str, after_us: int) -> Sign | None:
    """Return the event in which a node works with other nodes again, if its last start is later and succeeds."""
    start = history.last("started", node, after_us + 1) if node else None
    if not start or any(history.first(it, "", start.at_us) for it in ("other-cluster", "stranger", "wrong-id")):
        return None
    lines = history.all("line", node, start.at_us)
    if any(it.values.get("fatal") or it.name in ("removed-still-running", "entries-missing") for it in lines):
        return None
    signs = (it for it in history.all("follows", start_us=start.at_us) if it.node != it.peer)
    leads = history.first("leads", node, start.at_us) if len(history.voters(node)) > 1 else None
    return next((it for it in signs if node in (it.node, it.peer)), leads)


def _replacement(case: Case) -> Sign | None:
    """Return the event in which a node that forced a new cluster follows an old voter, with a new ID."""
    history, after_us = case.history, case.last.at_us
    heir = max((it for it in history.files if it.rstrip("+") == case.node.rstrip("+")), key=len, default=case.node)
    if heir == case.node or heir in history.gone() or history.first("forced-new-cluster", "", after_us + 1):
        return None
    if not case.values.get("only_one") or not _comeback(history, heir, after_us):
        return None
    old = set(history.voters(case.node, case.start_us - 1)) - {case.node}
    return next((it for it in history.all("follows", heir, after_us) if it.peer in old), None)


def _reunion(history: History, node: str, forced_us: int) -> Sign | None:
    """Return the event in which a node that forced a new cluster is in one cluster with an old voter again.

    The node must have joined the old voters without its data, or all old voters with a log file must have joined it.
    """
    if history.first("forced-new-cluster", node, forced_us + 1):
        return None
    starts = history.all("started", node, forced_us + OLD_NEWS)
    if starts and not _comeback(history, node, forced_us):
        return None
    if empty := next((it for it in starts if it.values.get("term") == 0), None):
        return next((it for it in history.all("follows", node, empty.at_us) if it.peer != node), None)
    leads = history.first("leads", node, forced_us)
    if not leads:
        return None
    old = set(history.voters(node, forced_us - 1)).intersection(history.files) - {node}
    joins = [it for it in history.all("follows", start_us=leads.at_us) if it.node in old and it.peer == node]
    return joins[0] if joins and old == {it.node for it in joins} else None
