"""Decide which case comes first. The first case becomes the main finding.

The cases arrive in the order of kinds.yaml, so causes come before their effects. We change this order in these ways:

1. Among slow requests, failures come first, and then the leader. Pauses of leaders are in the order of time.
2. Minor trouble comes last. There, requests that wait long come before heartbeats that are a little late.
3. A case moves behind a more urgent case. The functions in `_REASONS_TO_WAIT` say when.
4. If a node has had different errors, its last error comes first, because the user must repair this one now.
"""

from __future__ import annotations

from collections.abc import Callable, Collection
from typing import Final

from raftlab.diagnose.case import Case
from raftlab.diagnose.history import ClusterHistory, is_majority
from raftlab.diagnose.playbook import WITHOUT_MAJORITY, kinds, kinds_with
from raftlab.diagnose.windows import ELECTION_TIMEOUT, JUST_BEFORE, REPORT_DELAY, START_TIME

_WELL_BEFORE: Final = 2 * REPORT_DELAY
"""Two cases that are further apart than this can't be late reports of the same trouble."""
_LEADER_PAUSES: Final = ("paused", "paused-leader")


def ranked(cases: list[Case]) -> list[Case]:
    """Return the cases, the most important one first."""
    # The leader's slow requests matter more, because all nodes wait for it.
    slow_kinds = kinds_with("slows-clients")
    cases = _sorted_among(cases, slow_kinds, lambda it: (not it.slowness.failures, it.last_leader != it.node))
    cases = _sorted_among(cases, _LEADER_PAUSES, lambda it: (it.start_us,))
    return list(dict.fromkeys(it for case in _urgent_first(cases) for it in (case.later_error, case) if it))


def _sorted_among(cases: list[Case], chosen: Collection[str], key: Callable[[Case], tuple[int, ...]]) -> list[Case]:
    """Sort only the cases of the chosen kinds. All other cases keep their places."""
    in_order = iter(sorted((it for it in cases if it.kind in chosen), key=key))
    return [next(in_order) if it.kind in chosen else it for it in cases]


def _urgent_first(cases: list[Case]) -> list[Case]:
    """Sort the cases: move each case behind all cases that it must wait for, and put minor trouble last."""
    serious = [it for it in cases if not it.is_minor and not (it.kind in kinds_with("restart") and it.is_back)]
    # A long log file has thousands of cases, so compare only with the newest case of each kind on each node.
    newest = {(it.kind, it.node): it for it in sorted(serious, key=lambda it: (_lasts(it), it.end_us))}.values()
    places = {case: at for at, case in enumerate(cases)}
    slow_kinds = kinds_with("slows-clients")
    long_waits = (it for it in cases if it.kind in slow_kinds and it.slowness.took_us >= ELECTION_TIMEOUT)
    last_wait = max((places[it] for it in long_waits), default=-1)

    def place(case: Case) -> tuple[bool, float]:
        # The half puts the case between the case that it waits for and the next one.
        behind = (places[it] + 0.5 for it in newest if any(waits(case, it) for waits in _REASONS_TO_WAIT))
        return case.is_minor, max([places[case], *behind, last_wait + 0.5 if case.is_small_delay else 0])

    return sorted(cases, key=place)


def _lasts(case: Case) -> bool:
    """Return whether the node stays down, stays without a leader, or stays in its own cluster."""
    is_apart = case.kind == "own-cluster" and _reaches_the_end(case)
    return is_apart or (not case.is_back and (case.first.name in ("down", "search") or case.has("exits")))


def _is_over(case: Case) -> bool:
    """Return whether the cluster has recovered from this case without a repair."""
    return not (_lasts(case) or kinds()[case.kind].until) and (case.is_back or case.has("new_leader"))


def _is_pause(case: Case) -> bool:
    """Return whether the case is a pause in log files. Only its end shows such a pause, so it is always over."""
    return case.kind in kinds_with("pause") | kinds_with("unseen-pause")


def _cannot_end_the_outage(case: Case, outage: Case) -> bool:
    """Return whether clients can't write because of `outage`, and the advice for `case` wouldn't change this."""
    if outage.kind == "many-elections" and outage.history.never_has_a_leader():
        # The elections also fail without the crashed node, or long after the other trouble has ended.
        middle_us = (outage.start_us + outage.end_us) / 2
        return case.kind == "crashed" or (case.is_back and case.end_us < middle_us)
    if outage.kind not in kinds_with("stops-writes") and not (_lasts(outage) and _is_blocked(outage.history)):
        return False
    spares_voters = outage.kind == "majority-lost" and bool(case.nodes) and {*case.nodes}.isdisjoint(outage.voters)
    names_no_cause = kinds()[case.kind].symptom and not (_lasts(case) or kinds()[case.kind].until)
    was_earlier = (_is_over(case) or _is_pause(case) or names_no_cause) and case.end_us < outage.start_us
    can_wait = spares_voters or was_earlier or case.kind == "new-database"  # Its repair needs a majority.
    return case.kind in kinds_with("spares-the-cluster") or (_lasts(outage) and can_wait)


def _is_before_a_larger_loss(case: Case, outage: Case) -> bool:
    """Return whether an error stops a node, and later the cluster loses so many others that it has no majority."""
    if outage.kind not in WITHOUT_MAJORITY or not (case.has("exits") and _lasts(outage)):
        return False
    absent = outage.nodes if outage.kind == "majority-lost" else outage.election.silent
    lost_later = {*absent} - {*case.nodes, *outage.stops.ended_with_error}
    is_earlier = case.start_us + REPORT_DELAY < outage.start_us
    return is_earlier and bool(lost_later) and not is_majority({*outage.voters} - lost_later, outage.voters)


def _is_only_a_restart(case: Case, other: Case) -> bool:
    """Return whether `case` only stops or starts nodes, and `other` is the real trouble."""
    if case.kind in ("restored", "all-ended") and other.kind in kinds_with("wrong-address"):
        if other.start_us > case.start_us:
            return not other.is_back  # The nodes return at wrong addresses.
        return case.kind == "all-ended" and case.is_during(other, REPORT_DELAY)  # The repair needs these restarts.
    if case.kind == "already-running" and not case.history.final_stop(case.node):
        return _lasts(other) and other.first.name == "down"  # The node's old process still runs.
    if case.kind not in kinds_with("restart"):
        return False
    if not case.is_back:  # The node stays down, but `other` already reports this.
        return case.node in other.membership.also_silent or (
            other.kind in ("no-majority", "all-cut-off") and _lasts(other)
        )
    if other.marks.get("leader_down") is case.first:
        return True  # Without the added voter, the other nodes could have replaced this leader.
    if other.has("restart") and other.node == case.node and other.start_us < case.start_us <= other.marks["back"].at_us:
        return True  # Somebody has probably restarted the node because it had no leader.
    is_planned = case.kind != "killed"
    return (
        is_planned or _lasts(other) or other.kind == "first-request-fails" or case.node in other.membership.also_silent
    )


def _is_back_while_a_node_asks(case: Case, other: Case) -> bool:
    """Return whether a node runs again after its end, and some node still asks for votes at the end of the files."""
    still_asks = other.has("last_try") and not other.is_back and _reaches_the_end(other)
    return case.kind in ("killed", "shutdown-hangs") and case.is_back and still_asks


def _is_part_of_a_mixed_restore(case: Case, other: Case) -> bool:
    """Return whether a restored node stops, because it has met a node that nobody has restored."""
    return case.kind == "old-data" and other.kind == "not-restored" and case.node in other.nodes


def _is_a_restart_during(case: Case, other: Case) -> bool:
    """Return whether nodes stop and restart during older trouble, which keeps nodes without a leader anyway."""
    is_cause = other.first.name != "down" and not kinds()[other.kind].symptom
    if not (case.first.name == "down" and case.is_back and is_cause and case.is_during(other, 0)):
        return False
    # For example, n2 has a wrong address, and somebody restarts n1. After START_TIME, n1 has had time to meet the
    # others. If n2 still asks for votes then, the restart no longer explains why n2 has no leader.
    searches = (case.history.period("search", it, case.end_us + START_TIME) for it in other.nodes)
    return other.kind in kinds_with("stops-writes") or any(searches)


def _has_ended_before(case: Case, other: Case) -> bool:
    """Return whether `other` still lasts, and `case` ended well before it. After two fatal errors, any time will do."""
    was_only_slow = bool(case.logged.took)  # etcd logs how long an operation took, after this operation has ended.
    are_fatal = case.has("exits") and other.has("exits")
    is_earlier = case.end_us + _WELL_BEFORE < other.start_us
    return _lasts(other) and (case.is_back or was_only_slow) and (is_earlier or are_fatal)


def _is_over_before_a_partition(case: Case, other: Case) -> bool:
    """Return whether `case` is over, and then a node is cut off until the end of the files."""
    return other.kind == "cut-off" and _lasts(other) and _is_over(case) and case.end_us < other.start_us


def _is_over_while_a_node_hangs(case: Case, other: Case) -> bool:
    """Return whether `case` is over, and a node still doesn't answer at the end of the files."""
    # A cluster that has lost its majority can still lack it while this node is silent.
    has_ended = _is_pause(case) or (case.is_back and _is_over(case) and case.kind not in kinds_with("stops-writes"))
    still_fails = other.kind in ("unreachable", "not-listening") and other.end_us > other.history.end_us - _WELL_BEFORE
    hangs = other.kind == "silent-leader" or (still_fails and not other.is_back)
    is_separate = other.node not in case.nodes or case.end_us + REPORT_DELAY < other.start_us
    return has_ended and hangs and is_separate and not other.history.first("removed", other.node, other.start_us)


def _has_ended_with_a_new_database(case: Case, other: Case) -> bool:
    """Return whether a node starts again after a fatal error, but can now lack old keys."""
    is_later = other.kind == "new-database" and case.node in other.nodes and case.start_us < other.end_us
    return is_later and case.has("exits") and case.is_back


def _is_a_short_silence(case: Case, other: Case) -> bool:
    """Return whether a leader didn't answer for a moment, and the cluster really lost this leader later."""
    is_same_leader = (case.kind, other.kind, other.node) == ("unreachable", "leader-lost", case.node)
    is_short = case.is_back and not case.has("new_leader") and case.end_us - case.start_us < REPORT_DELAY
    return is_same_leader and is_short and case.end_us < other.start_us


def _is_shorter_than_the_outage(case: Case, other: Case) -> bool:
    """Return whether a returning node costs one election, but its absence has cost the majority for longer."""
    is_longer = other.election.nobody_leads_us > case.election.leaderless_us
    return (
        case.kind == "returning-node" and case.node in other.election.silent and is_longer and other.is_during(case, 0)
    )


def _is_shorter_than_refusals(case: Case, other: Case) -> bool:
    """Return whether `case` is over, and nodes then refuse clients for a longer time, until the files end."""
    # A port scan or a probe can also be rejected all the time, but it causes no certificate error.
    refuses = _refuses_certificates(other) or other.kind in kinds_with("refuses-clients")
    if not (refuses and case.is_back and _is_over(case)):
        return False
    is_longer = other.end_us - other.start_us > case.end_us - case.start_us
    return is_longer and other.start_us > case.start_us and _reaches_the_end(other)


def _matters_less_than_a_blockade(case: Case, other: Case) -> bool:
    """Return whether `case` is over or only shows silence, and refused certificates can explain a lasting outage."""
    if not (_refuses_certificates(other) and _reaches_the_end(other)):
        return False
    needs_a_repair = kinds()[case.kind].until and case.kind not in kinds_with("reloads-files")
    has_ended = not (_reaches_the_end(case) or needs_a_repair)
    return _is_blocked(other.history) and (has_ended or case.kind in kinds_with("no-answer"))


def _is_blocked(history: ClusterHistory) -> bool:
    """Return whether a majority of the voters still looks for a leader at the end of the files."""
    searches = (history.period("search", it, history.end_us, JUST_BEFORE) for it in history.voters())
    return is_majority((it.node for it in searches if it and not it.is_back), history.voters())


def _refuses_certificates(case: Case) -> bool:
    return case.kind == "key-usage" or (case.first.name == "connection-rejected" and "x509" in case.logged.error)


def _reaches_the_end(case: Case) -> bool:
    return case.end_us > case.history.end_us - JUST_BEFORE


_REASONS_TO_WAIT: Final = (
    _cannot_end_the_outage,
    _is_before_a_larger_loss,
    _is_only_a_restart,
    _is_a_restart_during,
    _is_back_while_a_node_asks,
    _is_part_of_a_mixed_restore,
    _has_ended_before,
    _is_over_before_a_partition,
    _is_over_while_a_node_hangs,
    _has_ended_with_a_new_database,
    _is_a_short_silence,
    _is_shorter_than_the_outage,
    _is_shorter_than_refusals,
    _matters_less_than_a_blockade,
)
"""If any of these functions returns True, its first case comes after its second case."""
