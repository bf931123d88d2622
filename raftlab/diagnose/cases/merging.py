"""Merge the cases in which several nodes have the same trouble."""

from __future__ import annotations

from typing import Final

from raftlab.diagnose.case import Case
from raftlab.diagnose.changes import changed_flags, upgrade
from raftlab.diagnose.playbook import kinds
from raftlab.diagnose.windows import MINUTE, REPORT_DELAY, SECOND

_LONGEST_GAP: Final = 10 * MINUTE
"""A rolling restart or a series of crashes can have this much time between two nodes."""
_CONTINUE_TOGETHER: Final = 2 * SECOND
"""Nodes that were paused together log their next lines at most this far apart."""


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
    """Return whether the case belongs to the same trouble as the earlier cases in `row`."""
    before = row[-1]
    gap_us = case.start_us - before.end_us
    if not _merged_kind(case) or _merged_kind(case) != _merged_kind(before) or gap_us > _LONGEST_GAP:
        return False
    is_new_node = all(it.node != case.node for it in row)
    leader = before.marks.get("new_leader")
    hits_next_leader = bool(leader and leader.node == case.node and case.has("new_leader"))
    match _merged_kind(case):
        case "paused-together":
            return is_new_node and all(abs(it.end_us - case.end_us) < _CONTINUE_TOGETHER for it in row)
        case "connections-rejected":
            is_same = (case.logged.address, case.logged.error) == (before.logged.address, before.logged.error)
            return is_same and (len(row) > 1 or is_new_node)
        case "slow-disks":
            overlap = max(case.first.start_us, row[0].first.start_us) < min(case.first.at_us, row[0].first.at_us)
            return overlap and not any(it.has("new_leader") for it in (before, case))
        case "leaders-killed":
            return hits_next_leader and before.is_back and case.is_back
        case "leaders-lost":
            return hits_next_leader
        case "rolling-restart":
            return is_new_node and before.is_back and case.is_back and gap_us >= 0
    return is_new_node and gap_us < REPORT_DELAY


def _as_one(row: list[Case]) -> Case:
    """Return one case for several cases. It has one sign of each of them."""
    kind = _merged_kind(row[0])
    case = Case(kind, "", [it.marks["new_leader" if kind == "leaders-lost" else "first"] for it in row], row[0].history)
    case.nodes, details = sorted({it.node for it in row}), case.details
    if kind in ("connections-rejected", "slow-disks"):
        details.took_us = max(it.details.took_us for it in row)
        case.marks["last"] = max((it.last for it in row), key=lambda it: it.at_us)
        case.end_us = case.marks["last"].at_us
    if kind == "paused-together":
        case.start_us, case.end_us = min(it.start_us for it in row), max(it.end_us for it in row)
        one, other, *_ = sorted(row, key=lambda it: it.end_us)
        details.wakes_reads, details.also_wakes_reads = one.kind == "paused-voter", other.kind == "paused-voter"
        case.mark("wakes", one.first if details.wakes_reads else one.marks.get("wakes"))
        case.mark("before_wakes", one.marks.get("before_wakes"))
        case.mark("also_wakes", other.first if details.also_wakes_reads else other.marks.get("wakes"))
        case.mark("before_also_wakes", other.marks.get("before_wakes"))
    if case.mark("alone", row[0].marks.get("alone")):
        details.alone_for_us, details.alone_led = row[0].details.alone_for_us, row[0].details.alone_led
        case.start_us = min(case.start_us, case.marks["alone"].at_us)
    if kind == "rolling-restart":
        if found := upgrade(case.history, case.start_us, row[-1].end_us):
            details.version, details.changed, details.unchanged = found.version, found.changed, found.unchanged
        details.new_flags = changed_flags(case.history, case.start_us, row[-1].end_us)
    case.marks |= zip(("second", "third"), case.signs[1:], strict=False)
    case.mark("flags", row[0].marks.get("flags"))
    case.mark("back", row[-1].marks.get("back"))
    details.longest_us = max(it.end_us - it.start_us for it in row)
    return case
