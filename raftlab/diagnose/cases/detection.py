"""Group the signs into cases. If an earlier case explains a sign, this sign starts no new case."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable
from typing import cast

from raftlab.diagnose.case import Case, separating_value
from raftlab.diagnose.cases.causes import unexplained
from raftlab.diagnose.conditions import CONDITIONS
from raftlab.diagnose.counts import is_most_of_cluster
from raftlab.diagnose.history import UNNAMED, ClusterHistory
from raftlab.diagnose.names import SignName
from raftlab.diagnose.playbook import Kind, kinds
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import JUST_BEFORE, SAME_TROUBLE


def detected(history: ClusterHistory) -> list[Case]:
    """Return a case for each group of signs that meets the conditions of its kind."""
    found: list[Case] = []
    for name, kind in kinds().items():
        signs = history.all(cast(SignName, kind.sign or name))
        causes = [it for it in found if {"any", "node", it.kind} & set(kind.unless)]
        if name == "many-elections" and history.never_has_a_leader():
            causes = []  # Always report a cluster that never has a leader, even if a fault explains it.
        about = zip(_subjects(kind, signs, history), signs, strict=True)
        for node, group in _groups(kind, unexplained(kind, about, causes), history):
            # If a kind lists itself under `unless`, its previous case can explain this one.
            if len(group) < kind.least or (found and name in kind.unless and _repeats(found[-1], name, group[0])):
                continue
            case = Case(name, node, group, history)
            if all(CONDITIONS[condition](case) for condition in kind.when):
                for addition in kind.add:
                    CONDITIONS[addition](case)
                found.append(case)
    return found


def _subjects(kind: Kind, signs: list[Sign], history: ClusterHistory) -> list[str]:
    """Return for each event in `signs` the node that has the trouble, or "" for the whole cluster."""
    if kind.about == "peer-or-node":
        return [it.peer or it.node for it in signs]
    if kind.about != "odd-one":
        return [{"node": it.node, "peer": it.peer, "cluster": ""}[kind.about] for it in signs]
    # Both ends of a connection log errors. A node that logs errors about most nodes has the trouble itself.
    # After a restart, a node can refuse other nodes than before. So count the errors of each process alone.
    processes = [(it.node, len(history.all("started", it.node, end_us=it.at_us))) for it in signs]
    peers = defaultdict(set)
    for process, sign in zip(processes, signs, strict=True):
        peers[process].add(sign.peer)
    voters = history.voters()
    is_odd = {process: is_most_of_cluster(len(it), voters) for process, it in peers.items()}
    subjects = [it.node if is_odd[process] else it.peer for process, it in zip(processes, signs, strict=True)]
    with_file = set(subjects).intersection(history.files)
    if len(set(subjects)) == 2 and len(with_file) == 1 and (name := with_file.pop()).startswith(UNNAMED):
        # Both names mean the same node. The others know it by an ID that its own log file doesn't show.
        return [name] * len(signs)
    return subjects


def _groups(kind: Kind, signs: Iterable[tuple[str, Sign]], history: ClusterHistory) -> list[tuple[str, list[Sign]]]:
    """Group the events by the node that has the trouble, and by `kind.each`. After a long gap, a new group begins."""
    groups: list[tuple[str, list[Sign]]] = []
    current: dict[tuple[str, object], list[Sign]] = {}
    for node, sign in signs:
        key = node, sign.position if kind.each == "sign" else separating_value(kind, sign)
        if kind.each == "win":
            key = node, history.last("new-leader", node, end_us=sign.at_us)
        if kind.each == "restart":
            key = node, history.last("started", node, end_us=sign.at_us)
        if key not in current or _is_new_trouble(history, node, current[key][-1], sign):
            current[key] = []
            groups.append((node, current[key]))
        current[key].append(sign)
    return groups


def _is_new_trouble(history: ClusterHistory, node: str, last: Sign, sign: Sign) -> bool:
    """Return whether a long gap separates two signs. A NOSPACE alarm and a wrong cluster ID last until their repair."""
    if sign.name == "no-space" and not history.first("alarm-removed", start_us=last.at_us, end_us=sign.at_us):
        return False
    if sign.name == "other-cluster" and _keeps_other_cluster(history, node, last.at_us, sign.at_us):
        return False
    return sign.start_us > last.end_us + SAME_TROUBLE


def _keeps_other_cluster(history: ClusterHistory, node: str, from_us: int, to_us: int) -> bool:
    """Return whether nobody reaches the node in this time, and no node gets new data, which can have another ID."""
    for start in history.all("started", start_us=from_us, end_us=to_us):
        # A restored node that has never had a leader looks restored at each start.
        before = history.last("started", start.node, end_us=start.at_us - 1)
        if start.has_no_data or (start.restored and not (before and before.restored)):
            return False
    return not history.about("connected", node, from_us, to_us)


def _repeats(before: Case, kind: str, sign: Sign) -> bool:
    """Return whether the previous case has the same kind, and already covers the node and the time of this sign."""
    if before.is_back and sign.name == "search" and sign.end_us > before.end_us + JUST_BEFORE:
        return False  # The other nodes have a leader again, but this node doesn't.
    return before.kind == kind and sign.start_us <= before.end_us and sign.node in before.nodes
