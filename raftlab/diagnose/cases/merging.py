"""Merge the cases in which several nodes have the same trouble."""

from __future__ import annotations

from typing import Final

from raftlab.diagnose.case import Case
from raftlab.diagnose.changes import changed_flags, version_change
from raftlab.diagnose.history import OLD_NEWS
from raftlab.diagnose.names import Mark
from raftlab.diagnose.playbook import kinds, kinds_with
from raftlab.diagnose.signs import MINUTE, SECOND

_WAKES: Final[tuple[tuple[Mark, Mark], ...]] = (("wakes", "before_wakes"), ("also_wakes", "before_also_wakes"))
"""For the first two nodes that continue after a pause, these marks name the lines after and before this pause."""


def merged(cases: list[Case]) -> list[Case]:
    """Merge the cases in which several nodes have the same trouble.

    Call this only after all cases are found, because a merged case lasts longer and would hide other trouble.
    """
    lost = [it for it in cases if _merged_kind(it) == "leaders-lost" and it.has("new_leader")]
    if len(lost) > 1:  # These cases have two kinds, so they aren't yet neighbours in the order of time.
        place, others = cases.index(lost[0]), [it for it in cases if it not in lost]
        cases = [*others[:place], *sorted(lost, key=lambda it: it.start_us), *others[place:]]
    rows: list[list[Case]] = []
    for case in cases:
        if rows and _continues(rows[-1], case):
            rows[-1].append(case)
        else:
            rows.append([case])
    return [_as_one(row) if len(row) > 1 else row[0] for row in rows]


def _merged_kind(case: Case) -> str:
    return kinds()[case.kind].merges_into


def _continues(row: list[Case], case: Case) -> bool:
    before = row[-1]
    gap_us = case.start_us - before.end_us
    if not _merged_kind(case) or _merged_kind(case) != _merged_kind(before) or gap_us > 10 * MINUTE:
        return False
    if case.kind in kinds_with("pause"):
        return all(it.node != case.node and abs(it.end_us - case.end_us) < 2 * SECOND for it in row)
    if case.kind == "connection-rejected":
        is_same = all(case.values.get(key) == before.values.get(key) for key in ("address", "error"))
        return is_same and (len(row) > 1 or case.node != before.node)
    if case.kind == "slow-disk":
        overlap = max(case.first.start_us, row[0].first.start_us) < min(case.first.at_us, row[0].first.at_us)
        return overlap and not any(it.has("new_leader") for it in (before, case))
    are_back = before.is_back and case.is_back
    leader = before.marks.get("new_leader")
    is_next_leader = bool(leader and leader.node == case.node and case.has("new_leader"))
    if case.kind == "killed":
        return are_back and is_next_leader
    if _merged_kind(case) == "leaders-lost":
        return is_next_leader
    fits = are_back and gap_us >= 0 if case.kind == "stopped" else gap_us < OLD_NEWS
    return fits and all(it.node != case.node for it in row)


def _as_one(row: list[Case]) -> Case:
    kind = _merged_kind(row[0])
    case = Case(kind, "", [it.marks["new_leader" if kind == "leaders-lost" else "first"] for it in row], row[0].history)
    case.nodes = sorted({it.node for it in row})
    if row[0].kind in ("connection-rejected", "slow-disk"):
        case.values["took_us"] = max(it.values["took_us"] for it in row)
        case.marks["last"] = max((it.last for it in row), key=lambda it: it.at_us)
        case.end_us = case.marks["last"].at_us
    if row[0].kind in kinds_with("pause"):
        case.start_us, case.end_us = min(it.start_us for it in row), max(it.end_us for it in row)
        for (name, before), pause in zip(_WAKES, sorted(row, key=lambda it: it.end_us), strict=False):
            reads = case.values[f"{name}_reads"] = pause.kind == "paused-voter"
            case.mark(name, pause.first if reads else pause.marks.get("wakes"))
            case.mark(before, pause.marks.get("before_wakes"))
    if case.mark("alone", row[0].marks.get("alone")):
        case.values |= {key: row[0].values.get(key, 0) for key in ("alone_for_us", "alone_led")}
        case.start_us = min(case.start_us, case.marks["alone"].at_us)
    if case.kind == "rolling-restart":
        case.values |= version_change(case.history, case.start_us, row[-1].end_us)
        case.values["new_flags"] = changed_flags(case.history, case.start_us, row[-1].end_us)
    case.marks |= zip(("second", "third"), case.signs[1:], strict=False)
    case.mark("flags", row[0].marks.get("flags"))
    case.mark("back", row[-1].marks.get("back"))
    case.values["longest_us"] = max(it.end_us - it.start_us for it in row)
    return case
