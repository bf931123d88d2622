"""Fill the values into an action, and explain the placeholders that are left in its command."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Any, Final

from msgspec.structs import replace

from raftlab.diagnose.evidence import Evidence
from raftlab.diagnose.filling import fill, first_known, shown_values
from raftlab.diagnose.finding import Finding
from raftlab.diagnose.playbook import Action, Advice
from raftlab.language import sentences, tr

_NO_ENDPOINTS: Final = re.compile(r"\betcdctl(?: (?!--endpoints)[^\s;&|>]+)+(?= [&|>]|;|$)", re.MULTILINE)
"""Matches a whole `etcdctl` command without `--endpoints`."""
RUNNING_NODE: Final = tr("RUNNING_NODE is the client URL of a running node, such as `http://HOST:2379`.")
EACH_NODE: Final = tr("EACH_NODE lists the client URLs of all nodes, with commas between them.")
TLS_NOTE: Final = tr("If your client URLs begin with `https://`, add your TLS flags.")
_USER_NOTE: Final = tr("If authentication is still on, first run `export ETCDCTL_USER=root:PASSWORD`.")
_OLD_TOOL: Final = tr("If your etcd is older than 3.5, use `etcdctl` instead of `etcdutl`.")
_PLACEHOLDERS: Final = {
    "ALL": tr("ALL lists the name and peer URL of each node, as in `n1=http://10.0.0.1:2380,n2=…`."),
    "BACKUP_DIR": tr("BACKUP_DIR is a new directory for the copy. If the node uses `--wal-dir`, also copy its WAL."),
    "CERT": tr("CERT is the certificate file."),
    "CLIENT_URL": tr("CLIENT_URL is an address in the node's `--listen-client-urls`, such as `http://HOST:2379`."),
    "CONTROLLER": tr("CONTROLLER is the host and port of a controller."),
    "DATA_DIR": tr("DATA_DIR is the node's data directory."),
    "DB": tr("DB is a backup, or `member/snap/db` in a data directory."),
    "DENIED_USER": tr("DENIED_USER is the name of this user."),
    "DISCOVERY_URL": tr("DISCOVERY_URL is the value of `--discovery`."),
    "EACH_NODE": EACH_NODE,
    "FILE": tr("FILE is the snapshot file."),
    "GROUP": tr("GROUP is the number of the region."),
    "HOST": tr("HOST is the host name in the error."),
    "ID": tr("ID is the node's ID in `etcdctl member list`."),
    "KEY": tr("KEY is the key file."),
    "NAME": tr("NAME is the node's `--name`."),
    "NEW": tr("NEW is a new cluster token: one word that you choose for the whole cluster."),
    "NEW_DIR": tr(
        "NEW_DIR is a new directory. After the restore, start the node with `--data-dir NEW_DIR`, "
        "and without `--wal-dir`."
    ),
    "NEW_ID": tr("NEW_ID is the ID of the added node in `etcdctl member list`."),
    "OLD_DIR": tr("OLD_DIR is a data directory that a node used before the repair, or its copy."),
    "OLD_WAL": tr("OLD_WAL is the earlier value of `--wal-dir`."),
    "OTHER_NODE": tr("OTHER_NODE is the address of another node."),
    "PEER": tr("PEER.crt is the file that `--peer-cert-file` names."),
    "PEER_URL": tr("PEER_URL is the URL at which other nodes reach this node."),
    "PID": tr("PID is the ID of the node's process."),
    "QUEUE": tr("QUEUE is the name of the queue."),
    "RAFT_HOST": tr(
        "Replace RAFT_HOST and RAFT_PORT with the host and the port of {tested}'s Raft address. "
        "Look in the settings of {tested}. etcd calls this address the peer URL."
    ),
    "URL": tr("URL is the peer URL of the node that you add or change."),
    "USER": tr("USER is the client's user name."),
}
"""The reason of an action must explain each other placeholder in its command."""
_EXPLAINED_ONCE: Final = ("CLIENT_URL", "DATA_DIR", "DB", "FILE", "ID", "NAME", "PEER_URL")
"""The notes for these placeholders contain no warning, so a finding doesn't repeat them."""


def filled(advice: Advice, values: dict[str, Any]) -> Action:
    """Return the action with its values. Its text is "" if it lacks a value, or if its conditions don't fit."""
    needed = {key: it for key, it in values.items() if f"{{{key}}}" in advice.command}
    # Users copy commands into a shell. So we put a word from a log file into a command only if it is harmless.
    words = {key: it if re.fullmatch(r"(?!-)[\w./:@-]+", str(it)) else key.upper() for key, it in needed.items()}
    texts = (advice.text, *advice.ends_with) if first_known(advice.text, values) else ()
    return Action(
        sentences(*(fill(it, values) for it in texts)),
        fill(advice.command, words),
        fill(advice.reason, values),
        advice.is_fallback,
        risk=fill(advice.risk, values),
        purpose=advice.purpose,
        skips_through=advice.skips_through,
        repair_first=_nodes_in(values, advice.repair_first),
        starts=_nodes_in(values, advice.starts),
        stops=_nodes_in(values, advice.stops),
        needs_nothing=advice.needs_nothing,
        begins_certain_rebuild=advice.begins_certain_rebuild,
        if_certain=fill(advice.if_certain, values),
        mentions=frozenset(value for it in texts for value in shown_values(it, values)),
        placeholder_notes=tuple(fill(it, values) for it in _placeholder_notes(advice, words)),
    )


def _nodes_in(values: dict[str, Any], keys: Iterable[str]) -> tuple[str, ...]:
    """Return the nodes in the values with these names. Each value is one node or a list of nodes."""
    found = (values.get(key) or () for key in keys)
    return tuple(node for it in found for node in ([it] if isinstance(it, str) else it))


def _placeholder_notes(advice: Action, words: dict[str, Any]) -> list[str]:
    """Return a sentence for each placeholder that is left in a command after `words` are filled in."""
    found = re.findall(r"\{(\w+)\}|([A-Z][A-Z_]+)", advice.command)
    names = dict.fromkeys(name or str(words.get(key)) for key, name in found)
    explained = re.findall(r"Here, ([A-Z_]+) is ", advice.reason)  # not translated
    return [_PLACEHOLDERS[it] for it in names if it in _PLACEHOLDERS and it not in explained]


def with_placeholder_notes(finding: Finding) -> Finding:
    """Begin each reason with one line for each placeholder. Explain each simple placeholder only once.

    The user reads only one of several alternatives, so their notes don't count for other actions.
    """
    simple, actions, explained = {_PLACEHOLDERS[it] for it in _EXPLAINED_ONCE}, [], set[str]()
    for place, action in enumerate(finding.do_first):
        notes = [it for it in action.placeholder_notes if it not in explained]
        if not any(it.is_fallback for it in finding.do_first[place : place + 2]):
            explained |= simple.intersection(notes)
        reason = "\n".join(filter(None, (*notes, action.reason)))
        actions.append(replace(action, reason=reason, placeholder_notes=()))
    return replace(finding, do_first=tuple(actions))


def with_endpoints(known: Evidence, finding: Finding) -> Finding:
    """Give `--endpoints` to each `etcdctl` command. Add each note about `etcdctl` where it is first needed."""
    actions = [
        replace(it, command=_NO_ENDPOINTS.sub(r"\g<0> --endpoints=RUNNING_NODE", it.command)) for it in finding.do_first
    ]
    first_placeholder = next((it for it in actions if "RUNNING_NODE" in it.command), None)
    first_command = next((it for it in actions if "etcdctl" in it.command), None)
    first_mention = next((it for it in actions if "etcdctl" in it.text + it.command + it.reason), None)
    has_users = known.history.first("auth-enabled") or known.history.first("access-denied")

    def explained(action: Action) -> Action:
        needs_tls_note = action is first_command and not known.timeline.header.plain_clients
        note = sentences(
            known.old_etcd if action is first_mention else "",
            TLS_NOTE if needs_tls_note else "",
            _USER_NOTE if action is first_command and has_users else "",
        )
        running_node = (RUNNING_NODE,) if action is first_placeholder else ()
        return replace(action, note=note, placeholder_notes=running_node + action.placeholder_notes)

    return replace(finding, do_first=tuple(map(explained, actions)))


def with_right_tool(known: Evidence, finding: Finding) -> Finding:
    """Replace `etcdutl` with `etcdctl` if etcd is older than 3.5. If its version is unknown, add one note instead."""
    is_old, actions = known.is_etcd_before(5), list(finding.do_first)
    for place, it in enumerate(actions):
        if is_old:
            command, reason = (text.replace("etcdutl", "etcdctl") for text in (it.command, it.reason))
            actions[place] = replace(it, command=command, reason=reason)
        elif is_old is None and "etcdutl" in it.command + it.reason:
            actions[place] = replace(it, reason=sentences(it.reason, _OLD_TOOL))
            break
    return replace(finding, do_first=tuple(actions))
