"""Find the cases whose node later fails with another error. The user must repair the last error now."""

from __future__ import annotations

from raftlab.diagnose.case import Case
from raftlab.diagnose.outcome import REPEATS_OLD_ERRORS
from raftlab.diagnose.playbook import kinds_with
from raftlab.diagnose.windows import MOMENT, SLACK


def mark_later_errors(cases: list[Case]) -> None:
    """Set `later_error` in each case that another error has replaced."""
    _mark_failed_starts(cases)
    _mark_certificate_errors([it for it in cases if it.kind in kinds_with("bad-certificate")])


def _mark_failed_starts(cases: list[Case]) -> None:
    """Mark the earlier errors of a node that stays down.

    For example, n1 first fails because of a wrong flag. Somebody corrects the flag, and then n1 fails because its port
    is in use. The case about the flag gets the mark "other_error", and its `later_error` is the case about the port.
    """
    failed = [it for it in cases if it.node == it.last.node and it.last.logged.fatal and not it.is_back]
    lasts = {it.node: it for it in sorted(failed, key=lambda it: it.last.position)}
    for case in (it for it in cases if it.node in lasts):
        last = lasts[case.node]
        if case not in failed:
            # etcd checks `--initial-cluster` only if the node has no data. So an error of this check, such as
            # "member count is unequal", shows that the node no longer uses the data with the wrong ID.
            joins = (case.kind, last.kind) == ("wrong-id", "peer-url-mismatch") and case.last.at_us < last.first.at_us
            case.later_error = last if joins or _warns_before(case, last) else None
        elif last.subkind != case.subkind:
            # One process can log several fatal errors, but only in the same moment.
            later = (it for it in last.signs if it.at_us > case.last.at_us + MOMENT and it.logged.fatal)
            case.later_error = last if case.mark("other_error", next(later, None)) else None


def _warns_before(case: Case, fatal: Case) -> bool:
    """Return whether the node logs this case during a start that never succeeds, well before a known fatal error."""
    down = case.history.period("down", case.node, case.first.at_us)
    if not down or down.is_back or any(it.node != case.node for it in case.signs):
        return False
    has_just_started = case.has("attempt")
    return has_just_started and fatal.first.name != "fatal" and case.last.at_us + SLACK < fatal.first.at_us


def _mark_certificate_errors(cases: list[Case]) -> None:
    """Mark a certificate error if the same nodes later refuse this certificate only for another reason.

    Each earlier case gets the mark "other_refusal". The last case gets the mark "earlier".
    """
    lasts = {it.node: it for it in sorted(cases, key=lambda it: it.last.position)}
    for case in cases:
        last = lasts[case.node]
        new = [it for it in case.signs if not REPEATS_OLD_ERRORS.match(it.logged.text)] or case.signs
        if last.kind != case.kind and {*case.others} <= {*last.others} and new[-1].at_us < last.first.at_us:
            case.later_error, case.marks["other_refusal"] = last, last.first
            last.marks["earlier"] = max(case.first, last.marks.get("earlier", case.first), key=lambda it: it.at_us)
