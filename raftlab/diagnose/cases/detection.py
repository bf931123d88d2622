"""Group the signs into cases. If an earlier case explains a sign, this sign starts no new case."""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, Final, cast

from raftlab.diagnose.case import Case
from raftlab.diagnose.conditions import CONDITIONS
from raftlab.diagnose.history import OLD_NEWS, UNNAMED
from raftlab.diagnose.names import SignName
from raftlab.diagnose.playbook import Kind, kinds, kinds_with
from raftlab.diagnose.signs import MINUTE, SECOND, Sign

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from raftlab.diagnose.history import ClusterHistory

_AFTER_EFFECTS: Final[dict[SignName, int]] = {
    "unreachable": OLD_NEWS,
    "connection-rejected": OLD_NEWS,
    "down": 0,
    "slow-requests": 8 * SECOND,
    "error": 8 * SECOND,
    "stranger": MINUTE,
}
"""This table says how long after the end of its cause an event can still come. For other events, it is 3 s."""


def detected(history: ClusterHistory) -> list[Case]:
    """Return a case for each group of signs that meets the conditions of its kind."""
    found: list[Case] = []
    for name, kind in kinds().items():
        signs = history.all(cast(SignName, kind.sign or name))
        causes = [it for it in found if {"any", "node", it.kind} & set(kind.unless)]
        if name == "many-elections" and history.never_has_a_leader():
            causes = []  # Always report a cluster that never has a leader, even if a fault explains it.
        about = zip(_subjects(kind, signs, history), signs, strict=True)
        for node, group in _groups(kind, _unexplained(kind, about, causes), history):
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
    if kind.about != "odd-one":
        return [{"node": it.node, "peer": it.peer, "cluster": ""}[kind.about] for it in signs]
    # Both ends of a connection log errors. A node that logs errors about most nodes has the trouble itself.
    peers = defaultdict(set)
    for sign in signs:
        peers[sign.node].add(sign.peer)
    size = max(3, len(history.voters()))
    subjects = [it.node if 2 * len(peers[it.node]) > size else it.peer for it in signs]
    odd = sorted(set(subjects), key=lambda it: it in history.files)
    if len(odd) == 2 and odd[0] not in history.files and odd[1].startswith(UNNAMED):
        # Both names mean the same node. The others know it by an ID that its own log file doesn't show.
        return [odd[1]] * len(signs)
    return subjects


def _unexplained(kind: Kind, signs: Iterable[tuple[str, Sign]], causes: list[Case]) -> Iterator[tuple[str, Sign]]:
    """Yield the events that no case in `causes` explains. For speed, try only the causes that are near in time."""

    def begins_us(case: Case) -> int:
        return min(case.start_us, case.marks.get("stop", case.first).at_us)

    waiting = sorted(causes, key=begins_us, reverse=True)
    near: list[Case] = []
    for node, sign in signs:
        while waiting and begins_us(waiting[-1]) < sign.at_us + MINUTE:
            near.append(waiting.pop())
        near = [it for it in near if it.end_us + MINUTE > sign.start_us]
        if not any(_explains(it, kind, node, sign) for it in near):
            yield node, sign


def _explains(cause: Case, kind: Kind, node: str, sign: Sign) -> bool:
    if sign.name == "unreachable" and node and node == cause.values.get("unused_id") and not cause.is_back:
        return True
    is_over = cause.kind in ("killed", "stopped") and cause.history.first(
        "follows", sign.node, cause.end_us, sign.at_us
    )
    can_connect = is_over or cause.kind == "not-listening"
    is_about = node in cause.nodes or (sign.name == "unreachable" and sign.node in cause.nodes and not can_connect)
    if sign.name == "refused-lease" and cause.kind in (*kinds_with("pause"), "pause") and sign.node in cause.nodes:
        is_about = True  # After a pause, a node reads old requests, and still trusts its old leader.
    if sign.name == "unreachable" and node in cause.values.get("quiet", ()):
        is_about = True  # After a pause of all nodes, each old connection has a timeout.
    if not ("any" in kind.unless or cause.kind in kind.unless or is_about):
        return False
    if cause.is_minor and not (is_about or kind.minor):
        return False
    if sign.name == "down" and cause.kind not in kind.unless and "stop" not in kinds()[cause.kind].steps:
        return False  # Some causes, such as a slow disk, can't end a process.
    if sign is cause.marks.get("stop") or (cause.kind == "unreachable" and sign is cause.marks.get("new_leader")):
        return True
    after_us = _AFTER_EFFECTS.get(sign.name, 3 * SECOND)
    # Trouble that began long before this cause must have another reason.
    before_us = OLD_NEWS if sign.name in ("own-certificate", "client-expired", "connection-rejected") else 2 * SECOND
    return cause.start_us - before_us <= sign.at_us and sign.start_us <= cause.end_us + after_us


def _groups(kind: Kind, signs: Iterable[tuple[str, Sign]], history: ClusterHistory) -> list[tuple[str, list[Sign]]]:
    """Group the events by the node that has the trouble. After a gap of more than a minute, a new group begins."""
    groups: list[tuple[str, list[Sign]]] = []
    current: dict[tuple[str, object], list[Sign]] = {}
    for node, sign in signs:
        key = node, sign.position if kind.each == "sign" else sign.values.get(kind.each)
        if kind.each == "win":
            key = node, history.last("new-leader", node, end_us=sign.at_us)
        if key not in current or sign.start_us > current[key][-1].end_us + MINUTE:
            current[key] = []
            groups.append((node, current[key]))
        current[key].append(sign)
    return groups


def _repeats(before: Case, kind: str, sign: Sign) -> bool:
    return before.kind == kind and sign.start_us <= before.end_us and sign.node in before.nodes
