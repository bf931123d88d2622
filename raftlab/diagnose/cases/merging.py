"""Merge the cases in which several nodes have the same trouble."""

from __future__ import annotations

from typing import Final

from raftlab.diagnose.case import Case
from raftlab.diagnose.changes import changed_flags, upgrade
from raftlab.diagnose.playbook import kinds
from raftlab.diagnose.windows import MINUTE, REPORT_DELAY, SECOND, SLACK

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
    groups: list[list[Case]] = []
    for case in cases:
        if groups and _continues(groups[-1], case):
            groups[-1].append(case)
        else:
            groups.append([case])
    return [_as_one(group) if len(group) > 1 else group[0] for group in groups]


def _merged_kind(case: Case) -> str:
    return kinds()[case.kind].merges_into


def _continues(group: list[Case], case: Case) -> bool:
    """Return whether the case belongs to the same trouble as the earlier cases in `group`."""
    before = group[-1]
    gap_us = case.start_us - before.end_us
    if not _merged_kind(case) or _merged_kind(case) != _merged_kind(before) or gap_us > _LONGEST_GAP:
        return False
    is_new_node = all(it.node != case.node for it in group)
    leader = before.marks.get("new_leader")
    hits_next_leader = bool(leader and leader.node == case.node and case.has("new_leader"))
    match _merged_kind(case):
        case "paused-together":
            return is_new_node and all(abs(it.end_us - case.end_us) < _CONTINUE_TOGETHER for it in group)
        case "connections-rejected":
            is_same = (case.logged.address, case.logged.error) == (before.logged.address, before.logged.error)
            return is_same and (len(group) > 1 or is_new_node)
        case "slow-disks":
            overlap = max(case.first.start_us, group[0].first.start_us) < min(case.first.at_us, group[0].first.at_us)
            return overlap and not any(it.has("new_leader") for it in (before, case))
        case "defragmentations":  # Each one must have ended, because the merged case has only one end.
            overlap = all(it.is_back and case.start_us + SLACK < it.end_us for it in group)
            return overlap and is_new_node and case.is_back
        case "leaders-killed":
            return hits_next_leader and before.is_back and case.is_back
        case "leaders-lost":
            return hits_next_leader
        case "rolling-restart":
            # If the node has had its turn just before, a second series begins.
            had_its_turn = case.history.first("signal", case.node, group[0].start_us - MINUTE, group[0].start_us)
            is_next = is_new_node and not had_its_turn and before.is_back and case.is_back and gap_us >= 0
            overlaps = (_can_be_down_during(it.node, case) or _can_be_down_during(case.node, it) for it in group)
            return is_next and not any(overlaps)
        case "other-addresses" if before.is_back != case.is_back or before.has("corrected") or case.has("corrected"):
            return False  # The repair of one address says nothing about the other one.
    return is_new_node and gap_us < REPORT_DELAY


def _can_be_down_during(node: str, case: Case) -> bool:
    """Return whether this node can be down during the case. If no line shows a stop, it can be earlier."""
    down = case.history.last("down", node, end_us=case.end_us + SLACK)
    return bool(down and down.end_us > case.start_us and (down.unseen or down.at_us < case.end_us))


def _as_one(group: list[Case]) -> Case:
    """Return one case for several cases. It has one sign of each of them."""
    kind = _merged_kind(group[0])
    signs = [it.marks["new_leader" if kind == "leaders-lost" else "first"] for it in group]
    case = Case(kind, "", signs, group[0].history)
    case.nodes = sorted({it.node for it in group})
    if kind in ("connections-rejected", "slow-disks"):
        case.slowness.took_us = max(it.slowness.took_us for it in group)
        case.marks["last"] = max((it.last for it in group), key=lambda it: it.at_us)
        case.end_us = case.marks["last"].at_us
    if kind == "paused-together":
        case.start_us, case.end_us = min(it.start_us for it in group), max(it.end_us for it in group)
        one, other, *_ = sorted(group, key=lambda it: it.end_us)
        case.slowness.reads_old_requests = one.kind == "paused-voter"
        case.slowness.also_reads_old_requests = other.kind == "paused-voter"
        case.mark("wakes", one.first if case.slowness.reads_old_requests else one.marks.get("wakes"))
        case.mark("before_wakes", one.marks.get("before_wakes"))
        case.mark("also_wakes", other.first if case.slowness.also_reads_old_requests else other.marks.get("wakes"))
        case.mark("before_also_wakes", other.marks.get("before_wakes"))
    if case.mark("alone", group[0].marks.get("alone")):
        case.slowness.alone_for_us = group[0].slowness.alone_for_us
        case.slowness.alone_led = group[0].slowness.alone_led
        case.start_us = min(case.start_us, case.marks["alone"].at_us)
    if kind == "rolling-restart":
        if found := upgrade(case.history, case.start_us, group[-1].end_us):
            case.stops.version, case.stops.changed, case.stops.unchanged = found.version, found.changed, found.unchanged
        case.stops.new_flags, case.stops.flags_to_undo = changed_flags(case.history, case.start_us, group[-1].end_us)
    if kind == "leaders-killed":
        slow = (case.history.all("slow-requests", it.node, it.at_us - REPORT_DELAY, it.at_us) for it in signs)
        case.mark("large_read", next((it for lines in slow for it in reversed(lines) if it.logged.key), None))
    case.marks |= zip(("second", "third"), case.signs[1:], strict=False)
    if kind == "other-addresses":  # A restart is no repair if the errors go on after it.
        case.signs = sorted({*signs, *(it.last for it in group)}, key=lambda it: it.position)
        case.last = case.signs[-1]
    case.mark("flags", group[0].marks.get("flags"))
    last = max(group, key=lambda it: it.end_us) if kind == "defragmentations" else group[-1]
    case.mark("back", last.marks.get("back"))
    case.general.longest_us = max(it.end_us - it.start_us for it in group)
    return case
