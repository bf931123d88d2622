"""Finds the cases of all kinds. A sign that an earlier cause explains starts no case of its own."""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, Final

from raftlab.diagnose import conditions
from raftlab.diagnose.case import Case
from raftlab.diagnose.history import OLD_NEWS
from raftlab.diagnose.playbook import Kind, kinds
from raftlab.diagnose.signs import SECOND, Sign

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from raftlab.diagnose.history import History

_MINUTE: Final = 60 * SECOND
_AFTER_EFFECTS: Final = {"unreachable": OLD_NEWS, "down": 0, "slow-requests": 8 * SECOND, "error": 8 * SECOND}
"""So long after its cause a sign can still come. For other signs it is 3 s."""


def find_cases(history: History) -> list[Case]:
    """Return the cases in the order of kinds.yaml."""
    found: list[Case] = []
    for name, kind in kinds().items():
        signs = history.all(kind.sign or name)
        causes = [it for it in found if {"any", "node", it.kind} & set(kind.unless)]
        about = zip(_subjects(kind, signs, history), signs, strict=True)
        for node, group in _groups(kind, _unexplained(kind, about, causes)):
            if len(group) < kind.least or (found and name in kind.unless and _repeats(found[-1], name, group[0])):
                continue
            case = Case(name, node, group, history)
            if all(getattr(conditions, condition)(case) for condition in kind.when):
                found.append(case)
    return _with_rolling_restarts(found)


def _with_rolling_restarts(cases: list[Case]) -> list[Case]:
    """Join restarts that follow each other. This comes last, so that trouble between two restarts isn't hidden."""
    rows: list[list[Case]] = []
    for case in cases:
        if rows and _is_next_restart(rows[-1], case):
            rows[-1].append(case)
        else:
            rows.append([case])
    return [_rolling_restart(row) if len(row) > 1 else row[0] for row in rows]


def _is_next_restart(row: list[Case], case: Case) -> bool:
    return (
        all(it.kind == "stopped" and "back" in it.marks for it in (row[-1], case))
        and all(it.node != case.node for it in row)
        and 0 <= case.start_us - row[-1].end_us <= 10 * _MINUTE
    )


def _rolling_restart(row: list[Case]) -> Case:
    case = Case("rolling-restart", "", [it.first for it in row], row[0].history)
    case.nodes = sorted(it.node for it in row)
    case.marks |= {"second": row[1].first, "back": row[-1].marks["back"]}
    case.values["longest_us"] = max(it.end_us - it.start_us for it in row)
    return case


def _unexplained(kind: Kind, signs: Iterable[tuple[str, Sign]], causes: list[Case]) -> Iterator[tuple[str, Sign]]:
    """Yield the signs that no cause explains. Only causes near in time are tried: a long log file has thousands."""

    def begins_us(case: Case) -> int:
        return min(case.start_us, case.marks.get("stop", case.first).at_us)

    waiting = sorted(causes, key=begins_us, reverse=True)
    near: list[Case] = []
    for node, sign in signs:
        while waiting and begins_us(waiting[-1]) < sign.at_us + _MINUTE:
            near.append(waiting.pop())
        near = [it for it in near if it.end_us + _MINUTE > sign.start_us]
        if not any(_explains(it, kind, node, sign) for it in near):
            yield node, sign


def _repeats(before: Case, kind: str, sign: Sign) -> bool:
    return before.kind == kind and sign.start_us <= before.end_us and sign.node in before.nodes


def _explains(cause: Case, kind: Kind, node: str, sign: Sign) -> bool:
    is_about = node in cause.nodes or (sign.name == "unreachable" and sign.node in cause.nodes)
    if not ("any" in kind.unless or cause.kind in kind.unless or is_about):
        return False
    if sign.name == "down" and cause.kind not in kind.unless and "stop" not in kinds()[cause.kind].steps:
        return False  # a slow disk, for example, ends no process
    if sign is cause.marks.get("stop"):
        return True
    after_us = _AFTER_EFFECTS.get(sign.name, 3 * SECOND)
    # A period that began long before the cause has another reason.
    return cause.start_us - 2 * SECOND <= sign.at_us and sign.start_us <= cause.end_us + after_us


def _subjects(kind: Kind, signs: list[Sign], history: History) -> list[str]:
    """Return for each sign the node that has the trouble."""
    if kind.about != "odd-one":
        return [{"node": it.node, "peer": it.peer, "cluster": ""}[kind.about] for it in signs]
    # Both sides complain. A node that complains about a majority is the odd one itself.
    peers = defaultdict(set)
    for sign in signs:
        peers[sign.node].add(sign.peer)
    size = max(3, len(history.voters()))
    return [it.node if 2 * len(peers[it.node]) > size else it.peer for it in signs]


def _groups(kind: Kind, signs: Iterable[tuple[str, Sign]]) -> list[tuple[str, list[Sign]]]:
    """Put the signs about one node together, until none comes for a minute."""
    groups: list[tuple[str, list[Sign]]] = []
    current: dict[tuple[str, object], list[Sign]] = {}
    for node, sign in signs:
        key = node, sign.position if kind.each == "sign" else sign.values.get(kind.each)
        if key not in current or sign.start_us > current[key][-1].end_us + _MINUTE:
            current[key] = []
            groups.append((node, current[key]))
        current[key].append(sign)
    return groups
