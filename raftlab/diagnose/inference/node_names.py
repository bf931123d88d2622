"""Give each node one name for the whole diagnosis. The trace can have several names for it, or none."""

from __future__ import annotations

import re
from operator import attrgetter
from pathlib import PurePath
from typing import Final

from msgspec.structs import replace

from raftlab.diagnose.history import NO_PROOF_OF_LIFE, ONLY_AN_ID, UNNAMED, UUID
from raftlab.diagnose.signs import Sign
from raftlab.trace import Timeline

_NEW_ID: Final = re.compile(rf"{ONLY_AN_ID}(@.+)?|.+\+")
"""Matches the names that the importer gives to a node with a new ID: the ID itself, or a name such as "n1+"."""
_ID_AND_ADDRESS: Final = re.compile(rf"({UUID}) (?:Address:)?([^\s}}]+)\}}")


def with_lasting_names(timeline: Timeline, signs: list[Sign]) -> list[Sign]:
    """Change the names in these signs, and return the signs in the order of the trace.

    A node keeps its old name if its log file continues with a new ID. Then it also gets an "ended" sign before this
    start. A node without a name gets its name from its file.
    """
    last = {it.node: it.position for it in signs if it.name not in NO_PROOF_OF_LIFE}
    names: dict[str, str] = {}  # This maps each name in the trace to its name in the diagnosis.
    writers: dict[str, str] = {}  # This maps each file to the node that has last written to it.
    removed = {it.node for it in signs if it.name == "removed-still-running"}
    started = {it.node for it in signs if it.name == "started"}
    ends, old_removals = [], set()
    for sign in signs:
        is_new = sign.node not in names and sign.name not in NO_PROOF_OF_LIFE
        if not (is_new or sign.name == "removed") or not (origin := timeline.origin(sign.position)):
            continue
        before, name = writers.get(origin.file), sign.node
        if not is_new:
            # A node with a new ID applies all old entries. The removal of its old ID doesn't stop this node.
            if before and before != name and names[before] == names.get(name):
                old_removals.add(sign.position)
            continue
        # A slow start or a failed start logs errors before the ID. These lines can already have the new name.
        starts_with_new_id = name in started and _NEW_ID.fullmatch(name)
        if name.startswith("unnamed") or (not name and sign.logged.text):
            name = UNNAMED + PurePath(origin.file).name
        elif starts_with_new_id and before and last.get(before, 0) < sign.position:  # The old ID logs nothing more.
            name = names[before]
            if before not in removed:
                ends.append(replace(sign, name="ended", node=name))
        names[sign.node], writers[origin.file] = name, sign.node
        node = timeline.state(sign.position).nodes.get(sign.node)
        if node and isinstance(node.id, str) and ":" in node.id:  # The lines of other nodes use this address.
            names.setdefault(node.id, name)
    # Some systems name a node by its ID in one line, and by its address in another.
    for sign in signs if "etcd" not in timeline.header.source else ():
        for node_id, address in _ID_AND_ADDRESS.findall(sign.logged.text):
            names.setdefault(node_id, names.get(address, address))
    if any(it.name == "other-cluster" for it in signs):
        other_ids = _names_by_url(timeline.header.peer_urls, names)
        old_removals |= {it.position for it in signs if it.name == "removed" and it.node in other_ids}
        names |= other_ids
    for sign in signs:
        _rename(sign, names)
    return sorted(ends + [it for it in signs if it.position not in old_removals], key=attrgetter("position"))


def _names_by_url(urls: dict[str, str], names: dict[str, str]) -> dict[str, str]:
    """Name each ID without log lines after the only node with its peer URL. Each cluster has its own ID for a node."""
    found = {}
    for node, url in urls.items():
        owners = {name for it, name in names.items() if urls.get(it) == url}
        if node not in names and re.fullmatch(ONLY_AN_ID, node) and len(owners) == 1:
            found[node] = owners.pop()
    return found


def _rename(sign: Sign, names: dict[str, str]) -> None:
    sign.node = names.get(sign.node, sign.node)
    if sign.peer:
        sign.peer = names.get(sign.peer, sign.peer)
    if sign.voters or sign.learners or sign.asked:
        lists = sign.voters, sign.learners, sign.asked
        sign.voters, sign.learners, sign.asked = ([names.get(it, it) for it in nodes] for nodes in lists)
