"""Decide which case comes first. The first case becomes the main finding.

The cases arrive in the order of kinds.yaml, so causes come before their effects. We change this order in three ways:

1. Minor trouble comes last.
2. A case moves behind a more urgent case. The four functions in `_REASONS_TO_WAIT` say when.
3. If a node has had different errors, its last error comes first, because the user must repair this one now.
"""

from __future__ import annotations

from typing import Final

from raftlab.diagnose.case import Case
from raftlab.diagnose.history import MOMENT, OLD_NEWS
from raftlab.diagnose.outcome import REPEATS_OLD_ERRORS
from raftlab.diagnose.playbook import kinds, kinds_with
from raftlab.diagnose.signs import MINUTE, SECOND


def ranked(cases: list[Case]) -> list[Case]:
    """Return the cases, the most important one first."""
    return _last_certificate_error_first(_last_failed_start_first(_urgent_first(cases)))


def _urgent_first(cases: list[Case]) -> list[Case]:
    """Sort the cases: move each case behind all cases that it must wait for, and put minor trouble last."""
    serious = [it for it in cases if not it.is_minor and not (it.kind in kinds_with("restart") and "back" in it.marks)]
    # A long log file has thousands of cases, so compare only with the newest case of each kind.
    newest = {it.kind: it for it in sorted(serious, key=lambda it: (_lasts(it), it.end_us))}.values()
    places = {case: at for at, case in enumerate(cases)}

    def place(case: Case) -> tuple[bool, float]:
        behind = (places[it] + 0.5 for it in newest if any(waits(case, it) for waits in _REASONS_TO_WAIT))
        return case.is_minor, max([places[case], *behind])

    return sorted(cases, key=place)


def _lasts(case: Case) -> bool:
    return "back" not in case.marks and (case.first.name in ("down", "search") or "ends" in case.marks)


def _is_over(case: Case) -> bool:
    """Return whether the cluster has recovered from this case without a repair."""
    return not (_lasts(case) or kinds()[case.kind].until) and not case.marks.keys().isdisjoint(("back", "new_leader"))


def _cannot_end_the_outage(case: Case, outage: Case) -> bool:
    """Return whether clients can't write because of `outage`, and the advice for `case` wouldn't change this."""
    if outage.kind == "many-elections" and outage.history.never_has_a_leader():
        # The elections also fail without the crashed node, or long after the other trouble has ended.
        middle_us = (outage.start_us + outage.end_us) / 2
        return case.kind == "crashed" or ("back" in case.marks and case.end_us < middle_us)
    if outage.kind not in kinds_with("stops-writes"):
        return False
    is_harmless = case.kind == "removed-still-running"  # The cluster only refuses this node.
    spares_voters = outage.kind == "majority-lost" and bool(case.nodes) and {*case.nodes}.isdisjoint(outage.voters)
    was_earlier = _is_over(case) and case.end_us < outage.start_us
    return is_harmless or (_lasts(outage) and (spares_voters or was_earlier))


def _is_only_a_restart(case: Case, other: Case) -> bool:
    """Return whether `case` only stops or starts nodes, and `other` is the real trouble."""
    if case.kind in ("restored", "all-ended") and other.kind in ("not-listening", "other-address", "other-addresses"):
        return other.start_us > case.start_us and "back" not in other.marks  # The nodes return at wrong addresses.
    if case.kind not in kinds_with("restart"):
        return False
    if "back" not in case.marks:  # The node stays down, but `other` already reports this.
        return case.node in other.values.get("also", ()) or (other.kind == "no-majority" and _lasts(other))
    is_near = case.kind != "killed" and other.end_us > case.start_us - MINUTE  # Perhaps it was a try to repair `other`.
    return is_near or _lasts(other) or other.kind == "first-request-fails" or case.node in other.values.get("also", ())


def _has_ended_before(case: Case, other: Case) -> bool:
    """Return whether `other` still lasts, and `case` ended well before it. After two fatal errors, any time will do."""
    was_only_slow = "took" in case.values  # etcd logs how long an operation took, after this operation has ended.
    are_fatal = "ends" in case.marks and "ends" in other.marks
    is_earlier = case.end_us + 2 * OLD_NEWS < other.start_us
    return _lasts(other) and ("back" in case.marks or was_only_slow) and (is_earlier or are_fatal)


def _is_a_short_silence(case: Case, other: Case) -> bool:
    """Return whether a leader didn't answer for a moment, and the cluster really lost this leader later."""
    is_same_leader = (case.kind, other.kind, other.node) == ("unreachable", "leader-lost", case.node)
    is_short = "back" in case.marks and "new_leader" not in case.marks and case.end_us - case.start_us < OLD_NEWS
    return is_same_leader and is_short and case.end_us < other.start_us


_REASONS_TO_WAIT: Final = (_cannot_end_the_outage, _is_only_a_restart, _has_ended_before, _is_a_short_silence)
"""If any of these functions returns True, its first case comes after its second case."""


def _last_failed_start_first(cases: list[Case]) -> list[Case]:
    """If a node that stays down has failed with different errors, move its last error in front of the earlier ones.

    For example, n1 first fails because of a wrong flag. Somebody corrects the flag, and then n1 fails because its port
    is in use. The case about the port moves to the front, and the case about the flag gets the mark "other_error".
    """
    failed = [it for it in cases if it.node == it.last.node and it.last.values.get("fatal") and "back" not in it.marks]
    lasts = {it.node: it for it in sorted(failed, key=lambda it: it.last.position)}
    ordered: list[Case] = []
    for case in cases:
        last = lasts.get(case.node, case) if case in failed else case
        if _error_of(last) != _error_of(case):
            # One process can log several fatal errors, but only in the same moment.
            later = (it for it in last.signs if it.at_us > case.last.at_us + MOMENT and it.values.get("fatal"))
            if case.mark("other_error", next(later, None)):
                ordered.append(last)
        elif (fatal := lasts.get(case.node)) and case not in failed and _warns_before(case, fatal):
            ordered.append(fatal)
        ordered.append(case)
    return list(dict.fromkeys(ordered))


def _error_of(case: Case) -> tuple[str, object]:
    """Return a value that is equal for two cases of the same error. Some kinds cover many errors: `each` says which."""
    return case.kind, case.values.get(kinds()[case.kind].each)


def _warns_before(case: Case, fatal: Case) -> bool:
    """Return whether the node logs this case during a start that never succeeds, well before a known fatal error."""
    down = case.history.period("down", case.node, case.first.at_us)
    if not down or "back" in down.marks or any(it.node != case.node for it in case.signs):
        return False
    has_just_started = "attempt" in case.marks
    return has_just_started and fatal.first.name != "fatal" and case.last.at_us + SECOND < fatal.first.at_us


def _last_certificate_error_first(cases: list[Case]) -> list[Case]:
    """If the same nodes later refuse a node's certificate only for another reason, move this reason to the front.

    Each earlier case gets the mark "other_refusal". The last case gets the mark "earlier".
    """
    refused = sorted((it for it in cases if it.kind in kinds_with("bad-certificate")), key=lambda it: it.last.position)
    lasts = {it.node: it for it in refused}
    ordered: list[Case] = []
    for case in cases:
        last = lasts[case.node] if case.kind in kinds_with("bad-certificate") else case
        if last.kind != case.kind and {*case.others} <= {*last.others}:
            new = [it for it in case.signs if not REPEATS_OLD_ERRORS.match(it.values.get("text", ""))] or case.signs
            if new[-1].at_us < last.first.at_us:
                case.mark("other_refusal", last.first)
                last.marks["earlier"] = max(case.first, last.marks.get("earlier", case.first), key=lambda it: it.at_us)
                ordered.append(last)
        ordered.append(case)
    return list(dict.fromkeys(ordered))
