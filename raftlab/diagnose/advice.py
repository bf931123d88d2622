"""Choose the advice for a case. The advice must not wipe a node that works again."""

from __future__ import annotations

import re
from collections.abc import Callable
from typing import Any, Final

from msgspec.structs import replace

from raftlab.diagnose.case import Case
from raftlab.diagnose.history import OLD_NEWS, History
from raftlab.diagnose.playbook import Advice, System, kinds
from raftlab.diagnose.signs import Sign
from raftlab.language import tr

_DATA_IS_GONE: Final = ("wiped", "already-bootstrapped", "entries-missing", "files-gone")
_DATA_IS_DAMAGED: Final = ("damaged-files", "inconsistent-data", "memory-fault", "unknown-peer-removal")
_REPEATS_OLD_ERRORS: Final = re.compile("prober detected|health check for peer")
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
    "FLAGS": tr("FLAGS are the node's usual flags."),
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


def mark_repair(case: Case, system: System) -> None:
    """Record what the files show about a repair, for each kind that has `until` in kinds.yaml.

    The mark "works_again" means that the trouble has ended. The mark "later_start" means that it has perhaps ended.
    The value "no_end" is true if nothing points to a repair.
    """
    until = kinds()[case.kind].until
    if not until or "works-again" not in system.advice:
        return
    if until == "unknown" or not case.mark("works_again", _end_of(case)):
        is_unsure = case.mark("later_start", _later_start(case))
        case.values["no_end"] = not (is_unsure or {"back", "corrected"} & case.marks.keys() or _is_removed_later(case))


def advice_for(case: Case, system: System, applies: Callable[[Advice], object]) -> list[Advice]:
    """Return the actions for a case, but only those for which `applies` is true. Call `mark_repair` first."""
    advice = system.advice.get(case.kind, system.advice["other"])
    last = max((place for place, it in enumerate(advice) if it.wipes), default=len(advice))
    if "works_again" in case.marks:
        advice = system.advice["works-again"] + advice[last + 1 :]
    elif _is_removed_later(case):
        advice = system.advice.get("removed-later", advice)
    elif {"later_start", "back"} & case.marks.keys() and any(it.wipes and applies(it) for it in advice):
        advice = system.advice["perhaps-repaired"] + advice
    program = _program(case.history, system) if any(it.commands for it in advice) else ""
    return [replace(it, command=it.commands.get(program, it.command)) for it in advice if applies(it)]


def _program(history: History, system: System) -> str:
    """Return the program that wrote the files, such as "nomad". Return "" if the files don't show one program."""
    text = " ".join([*history.files, *(f"{it.peer} {it.values.get('text', '')}" for it in history.signs[:1000])])
    found = [name for name, pattern in system.programs.items() if re.search(pattern, text)]
    return found[0] if len(found) == 1 else ""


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
        "survivor": good if len(good) == 1 else [],
        "survivors": good if len(good) > 1 else [],
        "no_survivor": bool(case.voters) and not good,
        "misplaced": misplaced,
    }


def _still_without_data(history: History, names: tuple[str, ...]) -> set[str]:
    """Return the nodes that log one of these signs, and don't work again after that."""
    signs = sorted((it for name in names for it in history.all(name)), key=lambda it: it.at_us)
    last_us = {it.node: it.at_us for it in signs}
    return {node for node, at_us in last_us.items() if not _comeback(history, node, at_us)}


def _is_removed_later(case: Case) -> bool:
    """Return whether the node failed or didn't answer, and somebody then removed it."""
    history, node = case.history, case.node
    is_fatal = bool(kinds()[case.kind].until) and "ends" in case.marks
    removal = history.first("removed", node, case.last.at_us if is_fatal else case.start_us)
    return (is_fatal or case.kind in ("unreachable", "connection-broke")) and bool(removal) and node in history.gone()


def _end_of(case: Case) -> Sign | None:
    """Return the event in which the last node of the case is back in the cluster, perhaps with a new ID."""
    history = case.history
    if case.kind == "forced-new-cluster":
        heir = _replacement(case)
        case.values["returned"] = [heir.node if heir else case.node]
        if heir:
            case.values["no_later_start"] = False
        return heir or _reunion(history, case.node, case.last.at_us)
    nodes = case.values["returned"] = [history.heir(it) for it in ([case.node] if case.node else case.nodes)]
    # The other nodes can repeat an old error for a few seconds after the repair.
    late_us = OLD_NEWS if history.end_us > case.last.at_us + OLD_NEWS else 0
    times = (it.at_us - late_us * bool(_REPEATS_OLD_ERRORS.match(it.values.get("text", ""))) for it in case.signs)
    after_us = max(_shown_us(case), *times)
    signs = [sign for node in nodes if (sign := _comeback(history, node, after_us))]
    return max(signs, key=lambda it: it.at_us) if signs and len(signs) == len(nodes) else None


def _shown_us(case: Case) -> int:
    """Return the time of the last step that belongs to the beginning of the trouble."""
    names = kinds()[case.kind].steps.keys() - {"last", "back", "corrected"}
    return max(case.first.at_us, *(it.at_us for name, it in case.marks.items() if name in names))


def _later_start(case: Case) -> Sign | None:
    """Return the last start that can have been a repair. Return None if a node of the case is down at the end."""
    history = case.history
    if any((it := history.last("down", history.heir(node))) and "back" not in it.marks for node in case.nodes):
        return None
    names = {it.rstrip("+") for it in (*case.voters, *case.nodes, *case.others)}
    starts = (it for it in history.all("started", "", _shown_us(case) + 1)[::-1] if it.node.rstrip("+") in names)
    return next((it for it in starts if it not in case.signs and _comeback(history, it.node, it.at_us - 1)), None)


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
    heir = history.heir(case.node)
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
    old = {history.heir(it) for it in history.voters(node, forced_us - 1) if it in history.files and it != node}
    joins = [it for it in history.all("follows", start_us=leads.at_us) if it.node in old and it.peer == node]
    return joins[0] if joins and old == {it.node for it in joins} else None
