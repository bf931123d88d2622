"""Drop the cases that are only effects of other cases."""

from __future__ import annotations

import re
from collections import Counter

from raftlab.diagnose.case import Case
from raftlab.diagnose.changes import never_answered
from raftlab.diagnose.history import EVER, OLD_NEWS
from raftlab.diagnose.playbook import kinds, kinds_with
from raftlab.diagnose.signs import MINUTE, SECOND


def without_effects(found: list[Case]) -> list[Case]:
    """Drop each case that another case explains. A dropped case can't explain a case in a later filter.

    The filter for stalls comes last, because a dropped case must not add its effect to a stall.
    """
    unused = {it.values.get("unused_id"): it.end_us + MINUTE for it in found}
    silent = ("unreachable", "learner-missing")
    found = [it for it in found if it.kind not in silent or it.start_us > unused.get(it.node, -EVER)]
    refusals = {sign for it in found for sign in it.values.get("refusals", ())}
    found = [it for it in found if it.last not in refusals]
    searches = [it for it in found if it.kind == "no-majority"]
    found = [it for it in found if not _is_a_silent_voter(it, searches)]
    answers = [it for it in found if it.kind in kinds_with("still-answers")]
    found = [it for it in found if not _answers_soon(it, answers) and not _ends_for_a_restore(it)]
    stalls = [it for it in found if it.kind in (*kinds_with("pause"), "slow-disk")]
    return [it for it in found if not _add_to_stalls(it, stalls)]


def _is_a_silent_voter(case: Case, searches: list[Case]) -> bool:
    """Return whether the case only says that a node doesn't answer, and a "no-majority" case says this too."""
    if case.kind not in kinds_with("no-answer") or case.has("new_leader"):
        return False
    near = (it for it in searches if 0 <= it.start_us - case.start_us < 2 * OLD_NEWS and case.end_us <= it.end_us)
    return any(case.node in it.values.get("silent", ()) for it in near)


def _answers_soon(case: Case, answers: list[Case]) -> bool:
    """Return whether the case only says that a node doesn't answer, and a case in `answers` soon shows the reason."""
    if case.kind not in kinds_with("no-answer") or case.has("new_leader"):
        return False
    near = (it for it in answers if it.node == case.node and 0 <= it.first.at_us - case.start_us < MINUTE // 2)
    return any(case.end_us <= it.end_us + OLD_NEWS for it in near)


def _ends_for_a_restore(case: Case) -> bool:
    """Return whether the nodes were killed for a restore: each one starts from a restored snapshot within a minute."""
    if case.kind not in ("killed", "all-ended"):
        return False
    nodes = case.nodes if case.kind == "all-ended" else [case.node]
    # A restore can change the ID. If the node has no name, its next start seems to belong to another node.
    if re.fullmatch("[0-9a-f]{8,}", case.node) and not case.is_back:
        nodes = [""]
    starts = (case.history.first("started", it, case.start_us, case.start_us + MINUTE) for it in nodes)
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
            cause.values["alone_led"] = search.has("gave_up")
    return True


def _covers(stall: Case, search: Case) -> bool:
    """Return whether a pause or a slow disk lasts for about the whole time in which another node has no leader."""
    if not search.is_back or search.end_us > stall.end_us + 5 * SECOND:
        return False
    if stall.kind == "slow-disk":
        times = search.start_us, (search.start_us + search.end_us) // 2
        return all(any(it.start_us - SECOND <= at <= it.end_us + SECOND for it in stall.signs) for at in times)
    # Only a timeout shows a follower's pause, so the pause seems to begin later than it really did.
    late_us = OLD_NEWS if stall.kind == "paused-follower" else SECOND
    return stall.start_us - late_us <= search.start_us <= stall.end_us


def without_repeats(cases: list[Case]) -> list[Case]:
    """Drop each case that only repeats the first case, or that is its effect."""
    stops = Counter(it.node for it in cases if it.kind == "stopped")
    return cases[:1] + [it for it in cases[1:] if not _is_part_of(cases[0], it, stops[it.node])]


def _is_part_of(main: Case, case: Case, stops: int) -> bool:
    """Return whether a case only repeats the main case, or is its effect. `stops` says how often its node stopped."""
    if case.kind == "majority-lost":  # The remarks already say that nobody can write.
        return set(case.values["failed"]) >= set(case.nodes) and not case.is_back
    if main.marks.get("refusal") in case.signs or main.marks.get("still_slow") in case.signs:
        return True
    if main.kind == "rare-heartbeats" and case.kind == "returning-node" and case.first.node == main.node:
        return main.start_us <= case.first.at_us <= main.end_us and not case.values.get("away")
    if main.kind == "short-timeout" and case.kind == "returning-node" and case.first == main.marks.get("old_leader"):
        return not case.values.get("away")
    if main.kind == "late-answers" and case.kind == "many-elections":
        return main.start_us - OLD_NEWS <= case.start_us and case.end_us <= main.end_us + OLD_NEWS
    if main.kind == "returning-node" and case.kind == "many-elections" and main.has("failed"):
        # The old leader still looks for a new one. The failed connection is a better hint than the timeouts.
        return (
            not main.has("new_leader") and case.nodes == [main.first.node] and 0 <= case.start_us - main.end_us < MINUTE
        )
    if main.kind == "log-behind" and case.kind == "unreachable" and main.marks.get("failure") in case.signs:
        return not case.has("new_leader")
    if main.kind == "new-voter-missing" and case.kind == "unreachable" and never_answered(case.history, case.node):
        return case.node in (*main.nodes, *main.values.get("new", ()))
    if main.kind == "new-voter-missing" and case.kind == "stopped" and main.marks.get("stopped") is case.first:
        return main.values["signalled"] and stops == 1
    is_included = case.kind == kinds()[main.kind].includes
    if is_included and case.kind == "no-majority" and main.start_us <= case.start_us <= main.end_us:
        running = {it for it in case.values.get("silent", ()) if not case.history.period("down", it, case.start_us)}
        if case.has("gave_up") and running == {main.node}:  # Each node that is down has its own finding.
            return True
    troubled = main.nodes or [main.values.get("owner", "")]  # The "owner" of a cluster's alarm has raised this alarm.
    new_voters = main.values.get("new", ())
    if not {*troubled, *new_voters} >= set(case.nodes):
        return False
    if case.node in main.values.get("also", ()):  # This node's trouble is a second cause.
        return False
    if case.kind == "stopped" and stops == 1:  # This restart may be the start of the main trouble.
        return main.first.name != "down" and case.start_us <= main.first.at_us <= case.end_us + 2 * OLD_NEWS
    return is_included and abs(case.start_us - main.start_us) < MINUTE
