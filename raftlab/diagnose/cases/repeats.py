"""Drop the cases that only repeat the main case, or that are its effects."""

from __future__ import annotations

from collections import Counter
from typing import Final

from raftlab.diagnose.case import Case
from raftlab.diagnose.changes import never_answered
from raftlab.diagnose.history import ANY_NODE, is_majority
from raftlab.diagnose.names import SignName
from raftlab.diagnose.playbook import kinds, kinds_with
from raftlab.diagnose.windows import JUST_BEFORE, REPORT_DELAY, SAME_TROUBLE, SLACK, START_TIME

_TROUBLE_AFTER_A_START: Final = START_TIME + REPORT_DELAY
"""If a restart causes trouble, the first sign comes within this time after the start."""
_ARRIVALS: Final[tuple[SignName, ...]] = ("higher-term", "late-answer", "refused-lease", "refused-term", "voted")
"""These signs prove that a message of Raft has arrived."""


def without_repeats(cases: list[Case]) -> list[Case]:
    """Return the first case, and each other case that says something new."""
    stops = Counter(it.node for it in cases if it.kind == "stopped")
    overloaded = {it.node for it in cases if it.kind == "overloaded"}
    losses = _losses_from_failed_starts(cases)
    mains = [it for it in cases if it.kind == cases[0].kind]
    kept = cases[:1]
    for case in cases[1:]:
        comes_from_load = case.kind == "heartbeat-late" and case.is_small_delay and case.node in overloaded
        is_effect = comes_from_load or case in losses or _waits_because_of(mains, case) or _all_have_moved(mains, case)
        is_step = _is_told_as_step(case, cases) or _is_told_as_lost_majority(case, cases)
        is_step = is_step or _has_two_known_causes(mains, case, cases)
        wholes = mains if case.kind == kinds()[cases[0].kind].includes else mains[:1]
        is_part = any(_is_part_of(it, case, stops_once=stops[case.node] == 1) for it in wholes)
        if not (is_effect or is_step or is_part):
            kept.append(case)
    return kept


def _is_told_as_step(case: Case, cases: list[Case]) -> bool:
    """Return whether one of `cases` already uses a log line of this case as a step of its explanation.

    For example, n1 can't connect, and the next step is "n2 refuses a connection". Both lines show the same problem.
    But slow requests after a leader change can be a problem of their own. So only the main case can hide them.
    """
    steps = {it.marks.get("refusal") for it in cases} | {cases[0].marks.get(it) for it in ("still_slow", "late")}
    return not steps.isdisjoint(case.signs)


def _is_told_as_lost_majority(case: Case, cases: list[Case]) -> bool:
    """Return whether the main case tells why an added voter is silent, and another case tells the lost majority."""
    added, others = case.membership.new_voter, case.membership.also_silent
    if case.kind != "new-voter-missing" or cases[0].node not in added or not others:
        return False  # If only the added voter is silent, only this case has the advice for a rebuild without it.
    losses = (it for it in cases if it.kind == "majority-lost" and case.is_during(it, REPORT_DELAY))
    return any({*it.nodes} == {*added, *others} for it in losses)


def _has_two_known_causes(mains: list[Case], case: Case, cases: list[Case]) -> bool:
    """Return whether a leader first refuses the silent nodes, and these nodes are then down until the case ends."""
    if case.kind != "no-majority" or mains[0].kind not in kinds_with("refused-node") or not case.election.silent:
        return False
    refused = [it for it in mains if it.start_us <= case.start_us <= it.end_us]
    if not {it.node for it in refused}.issuperset(case.election.silent):
        return False
    end_us = max(it.end_us for it in refused)
    losses = (it for it in cases if it.kind == "majority-lost" and it.start_us < end_us + SAME_TROUBLE)
    return any(case.end_us <= it.end_us + _TROUBLE_AFTER_A_START for it in losses)


def _waits_because_of(mains: list[Case], case: Case) -> bool:
    """Return whether a node misses answers only during the main trouble, and no partition separates the nodes.

    The files don't show every contact. For example, n1 misses the answers of n2 and n3. The files show only that
    n1 reaches n2, and that n2 reaches n3. Then all three nodes are still in the same part of the network.
    A silent node that is down doesn't count, because it has its own finding.
    """
    if case.kind not in kinds_with("misses-answers"):
        return False
    troubled = {it.node for it in mains if case.is_during(it, JUST_BEFORE)}
    if not troubled:
        return False
    if mains[0].kind == "certificate-reload" and case.election.silent and troubled.issuperset(case.election.silent):
        return True  # Without its certificate, a node can neither open nor accept a connection.
    # Look at the middle of the case: a real partition also has contacts at its start and at its end.
    history, from_us = case.history, (case.start_us + case.end_us - REPORT_DELAY) // 2
    signs = (it for name in _contacts(mains[0]) for it in history.all(name, ANY_NODE, from_us, from_us + REPORT_DELAY))
    links = {(it.node, it.peer) for it in signs if it.peer}
    near = {node for link in links if case.node in link for node in link}
    reached = {node for link in links if near.intersection(link) for node in link}
    return bool(near) and all(it in reached or history.period("down", it, case.start_us) for it in case.election.silent)


def _all_have_moved(mains: list[Case], case: Case) -> bool:
    """Return whether the nodes get no answers from each other while each of them has a wrong address."""
    if case.kind != "all-cut-off" or mains[0].kind not in kinds_with("wrong-address"):
        return False
    during = (
        it for it in mains if it.start_us - JUST_BEFORE <= case.start_us and case.end_us <= it.end_us + JUST_BEFORE
    )
    return bool(case.voters) and {node for it in during for node in it.nodes}.issuperset(case.voters)


def _contacts(main: Case) -> tuple[SignName, ...]:
    """Return the signs of this trouble in which one node reaches another node."""
    if main.kind in kinds_with("refused-tls"):
        return "own-certificate", main.first.name  # A node can refuse only a connection that arrives.
    return _ARRIVALS if main.kind in kinds_with("disturbs-elections") else ()


def _losses_from_failed_starts(cases: list[Case]) -> set[Case]:
    """Return the losses of the majority, if the main error causes several. The remarks add up such a series."""
    errors = [it for it in cases if it.subkind == cases[0].subkind and it.has("retry")]

    def failing(at_us: int) -> set[str]:
        return {it.node for it in errors if it.marks.get("stop", it.first).at_us <= at_us <= it.end_us + SLACK}

    losses = {it for it in cases if it.kind == "majority-lost" and failing(it.start_us) >= set(it.nodes)}
    return losses if len(losses) > 1 else set()


def _is_part_of(main: Case, case: Case, *, stops_once: bool) -> bool:
    """Return whether a case says nothing new after the main case. With `stops_once`, its node has only one stop."""
    if case.kind == "majority-lost":  # The remarks already say that nobody can write.
        if main.kind == "already-running" and (case.has("unblocked") or case.first.position == main.first.position):
            return all(case.history.first(main.first.name, it, main.start_us, case.end_us) for it in case.nodes)
        is_same_outage = not case.is_back or (case.start_us >= main.start_us and not main.is_back)
        return {*case.stops.ended_with_error, *case.stops.blocked} >= set(case.nodes) and is_same_outage
    match main.kind, case.kind:
        case "rare-heartbeats", "returning-node" if case.first.node == main.node:
            # The impatient follower makes the leader step down.
            return main.start_us <= case.first.at_us <= main.end_us and not case.election.was_cut_off
        case "short-timeout", "returning-node" if case.first is main.marks.get("old_leader"):
            return not case.election.was_cut_off
        case "one-way-network", "cut-off" if case.node == main.node:  # On a slow link, the same requests arrive later.
            return main.start_us - JUST_BEFORE <= case.start_us and case.end_us <= main.end_us
        case "broken-link", "one-way-network" if search := main.marks.get("vote_request"):
            is_same_search = search.node == case.node and search.start_us - SLACK <= case.start_us <= search.end_us
            # etcd 3.4 can log a broken link only once. It explains the rest if the leader gets none of the requests.
            stays_broken = not main.is_back and case.election.leader in {*main.nodes} - {*case.others}
            return is_same_search and (search.end_us <= main.end_us + REPORT_DELAY or stays_broken)
        case "slow-disks", "one-way-network" if case.has("lost_majority") and case.is_back:
            # The old leader waits for these disks. But if another node leads, the old leader should hear it.
            winners = {it.node for it in case.history.all("new-leader", ANY_NODE, case.start_us, case.end_us)}
            are_needed = not is_majority({*case.voters} - {*main.nodes}, case.voters)
            return are_needed and winners == {case.node} and case.is_during(main, REPORT_DELAY)
        case "late-answers", "many-elections" | "votes-refused":
            return case.is_during(main, REPORT_DELAY)
        case "late-answers", "clock-difference":  # etcd counts the network delay as a difference between the clocks.
            return case.is_during(main, SAME_TROUBLE)
        case "returning-node", "many-elections" if main.has("failed"):
            # The old leader still looks for a new one. The failed connection is a better hint than the timeouts.
            follows_soon = 0 <= case.start_us - main.end_us < SAME_TROUBLE
            return follows_soon and case.nodes == [main.first.node] and not main.has("new_leader")
        case "log-behind", "unreachable" if main.marks.get("failed") in case.signs:
            return not case.has("new_leader")
        case "old-ca", "rolling-restart" | "stopped":
            return {*case.nodes} <= {*main.others} and case.start_us <= main.marks["start"].at_us
        case _, "killed" if _is_stop_for_a_repair(main, case):
            return True
        case "new-voter-missing", "unreachable" if never_answered(case.history, case.node):
            return case.node in (*main.nodes, *main.membership.new_voter)
        case "new-voter-missing", "stopped" if main.marks.get("voter_signal") is case.first:
            return main.membership.all_signalled and stops_once
    is_included = case.kind == kinds()[main.kind].includes
    if is_included and _leader_misses_only(main, case):
        return True
    troubled = main.nodes or [main.logged.owner]  # The "owner" of a cluster's alarm has raised this alarm.
    is_second_cause = case.node in main.membership.also_silent
    if is_second_cause or not {*troubled, *main.membership.new_voter} >= set(case.nodes):
        return False
    if case.kind == "stopped" and stops_once:  # This restart can be the start of the main trouble.
        return main.first.name != "down" and case.start_us <= main.first.at_us <= case.end_us + _TROUBLE_AFTER_A_START
    return is_included and main.start_us - SAME_TROUBLE < case.start_us < max(main.start_us + SAME_TROUBLE, main.end_us)


def _is_stop_for_a_repair(main: Case, case: Case) -> bool:
    """Return whether the main case's node ends before it has found a leader, and a quick restart repairs it.

    Until its start is complete, etcd logs no signal. So such an end is no sign of a crash.
    """
    history, node = case.history, case.node
    if kinds()[main.kind].until != "works-again" or node != main.node or case.start_us < main.start_us:
        return False
    start = history.last("started", node, end_us=case.start_us - SLACK)
    if not (history.is_etcd and start and case.is_back) or history.last("down", node) is not case.first:
        return False
    has_worked = any(history.first(it, node, start.at_us, case.start_us - SLACK) for it in ("follows", "leads"))
    is_quick = case.end_us < case.marks.get("alive", case.first).at_us + SAME_TROUBLE
    return is_quick and not has_worked and bool(history.first("follows", history.newest_name(node), case.end_us))


def _leader_misses_only(main: Case, case: Case) -> bool:
    """Return whether a leader loses its majority during the main case, whose node is the only silent one that runs.

    Each node that is down has its own finding.
    """
    if case.kind != "no-majority" or not case.has("lost_majority") or not main.start_us <= case.start_us <= main.end_us:
        return False
    return {it for it in case.election.silent if not case.history.period("down", it, case.start_us)} == {main.node}
