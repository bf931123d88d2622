"""Find all cases of trouble. If another case explains an event, this event starts no new case."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from typing import TYPE_CHECKING, Final

from raftlab.diagnose.case import Case
from raftlab.diagnose.changes import changed_flags, never_answered, version_change
from raftlab.diagnose.conditions import CONDITIONS
from raftlab.diagnose.history import EVER, MOMENT, OLD_NEWS, UNNAMED
from raftlab.diagnose.outcome import REPEATS_OLD_ERRORS
from raftlab.diagnose.playbook import Kind, kinds
from raftlab.diagnose.signs import SECOND, Sign

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from raftlab.diagnose.history import ClusterHistory

_MINUTE: Final = 60 * SECOND
_AFTER_EFFECTS: Final = {
    "unreachable": OLD_NEWS,
    "connection-rejected": OLD_NEWS,
    "down": 0,
    "slow-requests": 8 * SECOND,
    "error": 8 * SECOND,
    "stranger": _MINUTE,
}
"""This table says how long after the end of its cause an event can still come. For other events, it is 3 s."""

_PAUSES: Final = ("paused", "paused-leader", "paused-follower", "paused-voter")
_TOGETHER: Final = {
    "paused-follower": "paused-together",
    "paused-voter": "paused-together",
    "stopped": "rolling-restart",
    "killed": "leaders-killed",
    "unreachable": "leaders-lost",
    "connection-broke": "leaders-lost",
    "slow-disk": "slow-disks",
    "other-address": "other-addresses",
    "connection-rejected": "connections-rejected",
}
_RESTARTS: Final = ("stopped", "killed", "rolling-restart")
_ANSWERS: Final = ("certificate-expired", "certificate-early", "tls-rejected", "plain-http", "returning-node")
"""In these kinds of trouble, the affected node still answers the other nodes."""
_BAD_CERTIFICATES: Final = ("certificate-expired", "certificate-early", "tls-rejected")
_STOP_WRITES: Final = (
    "majority-lost", "no-majority", "needed-voter-removed", "new-voter-missing", "no-space", "corrupt-alarm",
)  # fmt: skip
_INCLUDES: Final = {
    "plain-http": "trusts-nobody",
    "each-alone": "restored",
    "old-data": "restored",
    "restore-mistake": "restored",
    "restored-differently": "restored",
    "new-voter-missing": "unreachable",
    "one-way-network": "unreachable",
    "slow-disk": "overloaded",
    "certificate-expired": "no-majority",
    "own-certificate": "no-majority",
    "trusts-nobody": "no-majority",
}
"""A finding of the first kind in a pair makes a finding of the second kind about the same nodes unnecessary."""


def find_cases(history: ClusterHistory) -> list[Case]:
    """Return all cases in the order of kinds.yaml, but move minor or finished trouble further back."""
    found = _urgent_first(_joined(_without_effects(_detected(history))))
    found = _last_certificate_error_first(_last_failed_start_first(found))
    stops = Counter(it.node for it in found if it.kind == "stopped")
    return found[:1] + [it for it in found[1:] if not _is_part_of(found[0], it, stops[it.node])]


def _detected(history: ClusterHistory) -> list[Case]:
    """Return a case for each group of signs that meets the conditions of its kind."""
    found: list[Case] = []
    for name, kind in kinds().items():
        signs = history.all(kind.sign or name)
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


def _without_effects(found: list[Case]) -> list[Case]:
    """Drop each case that another case explains. A dropped case can't explain a case in a later filter.

    The filter for stalls comes last, because a dropped case must not add its effect to a stall.
    """
    unused = {it.values.get("unused_id"): it.end_us + _MINUTE for it in found}
    silent = ("unreachable", "learner-missing")
    found = [it for it in found if it.kind not in silent or it.start_us > unused.get(it.node, -EVER)]
    refusals = {sign for it in found for sign in it.values.get("refusals", ())}
    found = [it for it in found if it.last not in refusals]
    searches = [it for it in found if it.kind == "no-majority"]
    found = [it for it in found if not _is_a_silent_voter(it, searches)]
    answers = [it for it in found if it.kind in _ANSWERS]
    found = [it for it in found if not _answers_soon(it, answers) and not _ends_for_a_restore(it)]
    stalls = [it for it in found if it.kind in (*_PAUSES, "slow-disk")]
    return [it for it in found if not _add_to_stalls(it, stalls)]


def _is_a_silent_voter(case: Case, searches: list[Case]) -> bool:
    """Return whether the case only says that a node doesn't answer, and a "no-majority" case says this too."""
    if case.kind not in ("unreachable", "connection-broke") or "new_leader" in case.marks:
        return False
    near = (it for it in searches if 0 <= it.start_us - case.start_us < 2 * OLD_NEWS and case.end_us <= it.end_us)
    return any(case.node in it.values.get("silent", ()) for it in near)


def _answers_soon(case: Case, answers: list[Case]) -> bool:
    """Return whether the case only says that a node doesn't answer, and a case in `answers` soon shows the reason."""
    if case.kind not in ("unreachable", "connection-broke") or "new_leader" in case.marks:
        return False
    near = (it for it in answers if it.node == case.node and 0 <= it.first.at_us - case.start_us < _MINUTE // 2)
    return any(case.end_us <= it.end_us + OLD_NEWS for it in near)


def _ends_for_a_restore(case: Case) -> bool:
    """Return whether the nodes were killed for a restore: each one starts from a restored snapshot within a minute."""
    if case.kind not in ("killed", "all-ended"):
        return False
    nodes = case.nodes if case.kind == "all-ended" else [case.node]
    # A restore can change the ID. If the node has no name, its next start seems to belong to another node.
    if re.fullmatch("[0-9a-f]{8,}", case.node) and "back" not in case.marks:
        nodes = [""]
    starts = (case.history.first("started", it, case.start_us, case.start_us + _MINUTE) for it in nodes)
    return all(it and it.values.get("restored") for it in starts)


def _add_to_stalls(search: Case, stalls: list[Case]) -> bool:
    """Return whether pauses or slow disks of other nodes explain why a node found no majority.

    If so, add this effect to their cases in `stalls`.
    """
    if search.kind not in ("cut-off", "no-majority") or not search.voters:
        return False
    causes = [it for it in stalls if it.node != search.node and _covers(it, search)]
    stalled = {node for it in causes for node in (it.node, *it.values.get("quiet", ()))}
    if len(set(search.voters) - stalled) >= search.majority:
        return False
    for cause in causes:
        if cause.kind == "paused" and search.marks.get("first_try") is cause.marks.get("election"):
            cause.values |= {key: search.values.get(key, 0) for key in ("tries", "silent")}
    # For a paused leader, `periods` measures the whole time in which nobody could write.
    for cause in (it for it in causes if it.kind != "paused"):
        if search.end_us - search.start_us >= cause.values.get("alone_for_us", 0):
            cause.marks["alone"], cause.values["alone_for_us"] = search.first, search.end_us - search.start_us
            cause.values["alone_led"] = "gave_up" in search.marks
    return True


def _covers(stall: Case, search: Case) -> bool:
    """Return whether a pause or a slow disk lasts for about the whole time in which another node has no leader."""
    if "back" not in search.marks or search.end_us > stall.end_us + 5 * SECOND:
        return False
    if stall.kind == "slow-disk":
        times = search.start_us, (search.start_us + search.end_us) // 2
        return all(any(it.start_us - SECOND <= at <= it.end_us + SECOND for it in stall.signs) for at in times)
    # Only a timeout shows a follower's pause, so the pause seems to begin later than it really did.
    late_us = OLD_NEWS if stall.kind == "paused-follower" else SECOND
    return stall.start_us - late_us <= search.start_us <= stall.end_us


def _is_part_of(main: Case, case: Case, stops: int) -> bool:
    """Return whether a case only repeats the main case, or is its effect. `stops` says how often its node stopped."""
    if case.kind == "majority-lost":  # The remarks already say that nobody can write.
        return set(case.values["failed"]) >= set(case.nodes) and "back" not in case.marks
    if main.marks.get("refusal") in case.signs or main.marks.get("still_slow") in case.signs:
        return True
    if main.kind == "rare-heartbeats" and case.kind == "returning-node" and case.first.node == main.node:
        return main.start_us <= case.first.at_us <= main.end_us and not case.values.get("away")
    if main.kind == "short-timeout" and case.kind == "returning-node" and case.first == main.marks.get("old_leader"):
        return not case.values.get("away")
    if main.kind == "late-answers" and case.kind == "many-elections":
        return main.start_us - OLD_NEWS <= case.start_us and case.end_us <= main.end_us + OLD_NEWS
    if main.kind == "log-behind" and case.kind == "unreachable" and main.marks.get("failure") in case.signs:
        return "new_leader" not in case.marks
    if main.kind == "new-voter-missing" and case.kind == "unreachable" and never_answered(case.history, case.node):
        return case.node in (*main.nodes, *main.values.get("new", ()))
    if main.kind == "new-voter-missing" and case.kind == "stopped" and main.marks.get("stopped") is case.first:
        return main.values["signalled"] and stops == 1
    is_included = case.kind == _INCLUDES.get(main.kind)
    if is_included and case.kind == "no-majority" and main.start_us <= case.start_us <= main.end_us:
        running = {it for it in case.values.get("silent", ()) if not case.history.period("down", it, case.start_us)}
        if "gave_up" in case.marks and running == {main.node}:  # Each node that is down has its own finding.
            return True
    troubled = main.nodes or [main.values.get("owner", "")]  # The "owner" of a cluster's alarm has raised this alarm.
    new_voters = main.values.get("new", ())
    if not {*troubled, *new_voters} >= set(case.nodes):
        return False
    if case.node in main.values.get("also", ()):  # This node's trouble is a second cause.
        return False
    if case.kind == "stopped" and stops == 1:  # This restart may be the start of the main trouble.
        return main.first.name != "down" and case.start_us <= main.first.at_us <= case.end_us + 2 * OLD_NEWS
    return is_included and abs(case.start_us - main.start_us) < _MINUTE


def _urgent_first(cases: list[Case]) -> list[Case]:
    """Sort the cases: move each case behind all cases that matter more, and put minor trouble last."""
    serious = [it for it in cases if not _is_minor(it) and not (it.kind in _RESTARTS and "back" in it.marks)]
    # A long log file has thousands of cases, so compare only with the newest case of each kind.
    newest = {it.kind: it for it in sorted(serious, key=lambda it: (_lasts(it), it.end_us))}.values()
    places = {case: at for at, case in enumerate(cases)}

    def place(case: Case) -> tuple[bool, float]:
        behind = (places[it] + 0.5 for it in newest if _matters_more(it, case))
        return _is_minor(case), max([places[case], *behind])

    return sorted(cases, key=place)


def _last_failed_start_first(cases: list[Case]) -> list[Case]:
    """If a node that stays down has failed with different errors, move its last error in front of the earlier ones.

    Each earlier case gets the mark "other_error".
    """
    failed = [it for it in cases if it.node == it.last.node and it.last.values.get("fatal") and "back" not in it.marks]
    lasts = {it.node: it for it in sorted(failed, key=lambda it: it.last.position)}
    ordered: list[Case] = []
    for case in cases:
        last = lasts.get(case.node, case) if case in failed else case
        each = kinds()[case.kind].each
        if (last.kind, last.values.get(each)) != (case.kind, case.values.get(each)):
            # One process can log several fatal errors, but only in the same moment.
            later = (it for it in last.signs if it.at_us > case.last.at_us + MOMENT and it.values.get("fatal"))
            if case.mark("other_error", next(later, None)):
                ordered.append(last)
        elif (fatal := lasts.get(case.node)) and case not in failed and _warns_before(case, fatal):
            ordered.append(fatal)
        ordered.append(case)
    return list(dict.fromkeys(ordered))


def _warns_before(case: Case, fatal: Case) -> bool:
    """Return whether the node logs this case during a start that never succeeds, well before a known fatal error."""
    down = case.history.period("down", case.node, case.first.at_us)
    if not down or "back" in down.marks or any(it.node != case.node for it in case.signs):
        return False
    return "attempt" in case.marks and fatal.first.name != "fatal" and case.last.at_us + SECOND < fatal.first.at_us


def _last_certificate_error_first(cases: list[Case]) -> list[Case]:
    """If the same nodes later refuse a node's certificate only for another reason, move this reason to the front.

    Each earlier case gets the mark "other_refusal". The last case gets the mark "earlier".
    """
    refused = sorted((it for it in cases if it.kind in _BAD_CERTIFICATES), key=lambda it: it.last.position)
    lasts = {it.node: it for it in refused}
    ordered: list[Case] = []
    for case in cases:
        last = lasts[case.node] if case.kind in _BAD_CERTIFICATES else case
        if last.kind != case.kind and {*case.others} <= {*last.others}:
            new = [it for it in case.signs if not REPEATS_OLD_ERRORS.match(it.values.get("text", ""))] or case.signs
            if new[-1].at_us < last.first.at_us:
                case.mark("other_refusal", last.first)
                last.marks["earlier"] = max(case.first, last.marks.get("earlier", case.first), key=lambda it: it.at_us)
                ordered.append(last)
        ordered.append(case)
    return list(dict.fromkeys(ordered))


def _is_minor(case: Case) -> bool:
    return kinds()[case.kind].minor and "new_leader" not in case.marks


def _lasts(case: Case) -> bool:
    return "back" not in case.marks and (case.first.name in ("down", "search") or "ends" in case.marks)


def _is_over(case: Case) -> bool:
    """Return whether the cluster has recovered from this case without a repair."""
    return not (_lasts(case) or kinds()[case.kind].until) and not case.marks.keys().isdisjoint(("back", "new_leader"))


def _matters_more(other: Case, case: Case) -> bool:
    """Return whether `other` must come before `case` in the diagnosis.

    Normally, `case` keeps its place in the list. Each test here is an exception, and the first one that fits decides.
    For example, `case` can be only a part of `other`, or a restart that is over.
    """
    if other.kind == "many-elections" and other.history.never_has_a_leader():
        # The failed elections matter more than a crash, and more than a fault that ended in their first half.
        middle_us = (other.start_us + other.end_us) / 2
        is_over_early = "back" in case.marks and case.end_us < middle_us
        return case.kind == "crashed" or is_over_early
    if (
        case.kind == "unreachable"
        and (other.kind, other.node) == ("leader-lost", case.node)
        and "new_leader" not in case.marks
    ):
        return case.end_us - case.start_us < OLD_NEWS and case.end_us < other.start_us and "back" in case.marks
    if case.kind == "removed-still-running" and other.kind in _STOP_WRITES:
        return True  # The cluster only refuses the removed node, and this harms nobody.
    if case.kind in _RESTARTS and case.node in other.values.get("also", ()):
        return True
    if case.kind in _RESTARTS and other.kind == "no-majority" and _lasts(other):
        return True  # The majority is still lost, and this matters more than the stop of one node.
    if other.kind == "majority-lost" and _lasts(other) and case.nodes and {*case.nodes}.isdisjoint(other.voters):
        return True  # Only a voter can end the outage, so the trouble of other nodes can wait.
    if other.kind in _STOP_WRITES and _lasts(other) and _is_over(case) and case.end_us < other.start_us:
        return True  # The advice for finished trouble can't end the outage.
    if case.kind in _RESTARTS and other.kind == "first-request-fails":
        return "back" in case.marks
    if case.kind in ("restored", "all-ended") and other.kind in ("not-listening", "other-address", "other-addresses"):
        return other.start_us > case.start_us and "back" not in other.marks
    was_only_slow = "took" in case.values  # etcd logs how long an operation took, after this operation has ended.
    if "back" not in case.marks and not was_only_slow:
        return False
    if _lasts(other) and (case.kind in _RESTARTS or ("ends" in case.marks and "ends" in other.marks)):
        return True
    if case.kind in ("stopped", "rolling-restart"):
        return other.end_us > case.start_us - _MINUTE
    return _lasts(other) and case.end_us + 2 * OLD_NEWS < other.start_us


def _joined(cases: list[Case]) -> list[Case]:
    """Merge the cases in which several nodes have the same trouble.

    Call this only after all cases are found, because a merged case lasts longer and would hide other trouble.
    """
    lost = [it for it in cases if _TOGETHER.get(it.kind) == "leaders-lost" and "new_leader" in it.marks]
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


def _continues(row: list[Case], case: Case) -> bool:
    before = row[-1]
    gap_us = case.start_us - before.end_us
    if case.kind not in _TOGETHER or _TOGETHER[case.kind] != _TOGETHER.get(before.kind) or gap_us > 10 * _MINUTE:
        return False
    if case.kind in _PAUSES:
        return all(it.node != case.node and abs(it.end_us - case.end_us) < 2 * SECOND for it in row)
    if case.kind == "connection-rejected":
        is_same = all(case.values.get(key) == before.values.get(key) for key in ("address", "error"))
        return is_same and (len(row) > 1 or case.node != before.node)
    if case.kind == "slow-disk":
        overlap = max(case.first.start_us, row[0].first.start_us) < min(case.first.at_us, row[0].first.at_us)
        return overlap and not any("new_leader" in it.marks for it in (before, case))
    are_back = "back" in before.marks and "back" in case.marks
    leader = before.marks.get("new_leader")
    is_next_leader = bool(leader and leader.node == case.node and "new_leader" in case.marks)
    if case.kind == "killed":
        return are_back and is_next_leader
    if _TOGETHER[case.kind] == "leaders-lost":
        return is_next_leader
    fits = are_back and gap_us >= 0 if case.kind == "stopped" else gap_us < OLD_NEWS
    return fits and all(it.node != case.node for it in row)


def _as_one(row: list[Case]) -> Case:
    kind = _TOGETHER[row[0].kind]
    mark = "new_leader" if kind == "leaders-lost" else "first"
    case = Case(kind, "", [it.marks[mark] for it in row], row[0].history)
    case.nodes = sorted({it.node for it in row})
    if row[0].kind in ("connection-rejected", "slow-disk"):
        case.values["took_us"] = max(it.values["took_us"] for it in row)
        case.marks["last"] = max((it.last for it in row), key=lambda it: it.at_us)
        case.end_us = case.marks["last"].at_us
    if row[0].kind in _PAUSES:
        case.start_us, case.end_us = min(it.start_us for it in row), max(it.end_us for it in row)
        for name, pause in zip(("wakes", "also_wakes"), sorted(row, key=lambda it: it.end_us), strict=False):
            reads = case.values[f"{name}_reads"] = pause.kind == "paused-voter"
            case.mark(name, pause.first if reads else pause.marks.get("wakes"))
            case.mark(f"before_{name}", pause.marks.get("before_wakes"))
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


def _unexplained(kind: Kind, signs: Iterable[tuple[str, Sign]], causes: list[Case]) -> Iterator[tuple[str, Sign]]:
    """Yield the events that no case in `causes` explains. For speed, try only the causes that are near in time."""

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
    if sign.name == "unreachable" and node and node == cause.values.get("unused_id") and "back" not in cause.marks:
        return True
    is_over = cause.kind in ("killed", "stopped") and cause.history.first(
        "follows", sign.node, cause.end_us, sign.at_us
    )
    can_connect = is_over or cause.kind == "not-listening"
    is_about = node in cause.nodes or (sign.name == "unreachable" and sign.node in cause.nodes and not can_connect)
    if sign.name == "refused-lease" and cause.kind in (*_PAUSES, "pause") and sign.node in cause.nodes:
        is_about = True  # After a pause, a node reads old requests, and still trusts its old leader.
    if sign.name == "unreachable" and node in cause.values.get("quiet", ()):
        is_about = True  # After a pause of all nodes, each old connection has a timeout.
    if not ("any" in kind.unless or cause.kind in kind.unless or is_about):
        return False
    if _is_minor(cause) and not (is_about or kind.minor):
        return False
    if sign.name == "down" and cause.kind not in kind.unless and "stop" not in kinds()[cause.kind].steps:
        return False  # Some causes, such as a slow disk, can't end a process.
    if sign is cause.marks.get("stop") or (cause.kind == "unreachable" and sign is cause.marks.get("new_leader")):
        return True
    after_us = _AFTER_EFFECTS.get(sign.name, 3 * SECOND)
    # Trouble that began long before this cause must have another reason.
    before_us = OLD_NEWS if sign.name in ("own-certificate", "client-expired", "connection-rejected") else 2 * SECOND
    return cause.start_us - before_us <= sign.at_us and sign.start_us <= cause.end_us + after_us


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


def _groups(kind: Kind, signs: Iterable[tuple[str, Sign]], history: ClusterHistory) -> list[tuple[str, list[Sign]]]:
    """Group the events by the node that has the trouble. After a gap of more than a minute, a new group begins."""
    groups: list[tuple[str, list[Sign]]] = []
    current: dict[tuple[str, object], list[Sign]] = {}
    for node, sign in signs:
        key = node, sign.position if kind.each == "sign" else sign.values.get(kind.each)
        if kind.each == "win":
            key = node, history.last("new-leader", node, end_us=sign.at_us)
        if key not in current or sign.start_us > current[key][-1].end_us + _MINUTE:
            current[key] = []
            groups.append((node, current[key]))
        current[key].append(sign)
    return groups
