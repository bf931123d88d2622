"""Choose the advice for a case. The advice must not wipe a node that works again."""

from __future__ import annotations

import re
from collections.abc import Callable
from itertools import chain
from typing import Any, Final

from msgspec.structs import replace

from raftlab.diagnose.case import Case
from raftlab.diagnose.history import History, is_majority
from raftlab.diagnose.outcome import Outcome, State, comeback
from raftlab.diagnose.playbook import Advice, System
from raftlab.language import tr

_DATA_IS_GONE: Final = ("wiped", "already-bootstrapped", "entries-missing", "files-gone")
_DATA_IS_DAMAGED: Final = ("damaged-files", "inconsistent-data", "memory-fault", "unknown-peer-removal")
_PLACEHOLDERS: Final = {
    "ALL": tr("ALL lists the name and peer URL of each node, as in `n1=http://10.0.0.1:2380,n2=…`."),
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
    "NEW": tr("NEW is a new cluster token: any word that you choose. Use the same word on all nodes."),
    "NEW_DIR": tr("NEW_DIR is a new directory. After the restore, start the node with `--data-dir NEW_DIR`."),
    "NEW_ID": tr("NEW_ID is the ID of the added node in `etcdctl member list`."),
    "ONE_NODE": tr("ONE_NODE is the client URL of one node."),
    "OTHER_NODE": tr("OTHER_NODE is the address of another node."),
    "PEER": tr("PEER.crt is the file that `--peer-cert-file` names."),
    "PEER_URL": tr("PEER_URL is the URL at which other nodes reach this node."),
    "PID": tr("PID is the ID of the node's process."),
    "QUEUE": tr("QUEUE is the name of the queue."),
    "RAFT_HOST": tr(
        "RAFT_HOST and RAFT_PORT are the host and the port at which {tested} gets Raft messages. "
        "Look in the settings of {tested}. etcd calls this address the peer URL."
    ),
    "URL": tr("URL is the URL at which other nodes reach this node."),
    "USER": tr("USER is the client's user name."),
}
"""The reason of an action must explain each other placeholder in its command."""


def advice_for(case: Case, outcome: Outcome, system: System, applies: Callable[[Advice], object]) -> list[Advice]:
    """Return the actions for a case, but only those for which `applies` is true."""
    advice = system.advice.get(case.kind, system.advice["other"])
    last = max((place for place, it in enumerate(advice) if it.wipes), default=len(advice))
    if outcome.works_again:
        advice = system.advice["works-again"] + advice[last + 1 :]
    elif outcome.state is State.REMOVED:
        advice = system.advice.get("removed-later", advice)
    elif outcome.state is State.PERHAPS_REPAIRED and any(it.wipes and applies(it) for it in advice):
        advice = system.advice["perhaps-repaired"] + advice
    return [it for it in with_own_commands(advice, case.history, system) if applies(it)]


def with_own_commands(advice: tuple[Advice, ...], history: History, system: System) -> list[Advice]:
    """Return the actions with the commands of the program that wrote the files."""
    program = _program(history, system) if any(it.commands for it in advice) else ""
    return [replace(it, command=it.commands.get(program, it.command)) for it in advice]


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
        "to_start": to_start if is_majority((*good, *to_start, *misplaced), case.voters) else [],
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
    return {node for node, at_us in last_us.items() if not comeback(history, node, at_us)}


def raft_address(case: Case, url: str) -> dict[str, str]:
    """Return the node for a connection test (`tested`), and its host and port, or placeholders for them.

    This is a node that didn't answer, or else the case's own node, whose peer URL is `url`.
    """
    node = case.values.get("silent_node") or case.node
    earlier = reversed(case.history.all("unreachable", end_us=case.end_us))
    signs = chain(earlier, case.marks.values(), case.history.all("unreachable", start_us=case.end_us))
    failed = (it for it in signs if it.name == "unreachable" and it.peer == node)
    # In these errors, the last address belongs to the other end.
    errors = (re.search(r"(?:dial|read) tcp (?:\S+->)?(\S+):", it.values.get("error", "")) for it in failed)
    for address in chain([node], (it[1] for it in errors if it), [url.partition("//")[2]] if node == case.node else []):
        if found := re.fullmatch(r"(\w[\w.-]*):(\d+)", address):
            return {"tested": node, "raft_host": found[1], "raft_port": found[2]}
    return {"tested": node, "raft_host": "RAFT_HOST", "raft_port": "RAFT_PORT"}


def stopped_by_signal(history: History, nodes: set[str]) -> list[str]:
    """Return the nodes whose last stop came from a signal, and that haven't tried to start since then."""
    stops = (it for node in sorted(nodes) if (it := history.last("down", node)))
    return [it.node for it in stops if it.values["is_signal"] and not history.first("flags", it.node, it.at_us)]
