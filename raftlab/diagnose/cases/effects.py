"""Drop the cases that are only effects of other cases."""

from __future__ import annotations

import re
from typing import Final

from raftlab.diagnose.case import Case
from raftlab.diagnose.history import ANY_NODE, ONLY_AN_ID
from raftlab.diagnose.playbook import kinds_with
from raftlab.diagnose.windows import EVER, REPORT_DELAY, SAME_TROUBLE, SECOND, SLACK

_ELECTION_AFTER_ERROR: Final = 2 * REPORT_DELAY
"""If a voter's silence costs the majority, the failed elections begin within this time after the first error."""
_REASON_COMES: Final = 30 * SECOND
"""If a node first doesn't answer and then fails in a clearer way within this time, both are the same trouble."""
_RECOVERY_TIME: Final = 5 * SECOND
"""After a pause or a slow write, the cluster needs up to this long for a new leader."""


def without_effects(found: list[Case]) -> list[Case]:
    """Drop or merge each case that another case explains. A dropped case can't explain a case in a later filter."""
    # If a new node fails before it uses its ID, it is no news that nobody reaches this ID.
    unused_until_us = {it.membership.unused_id: it.end_us + SAME_TROUBLE for it in found if it.membership.unused_id}
    silent = ("unreachable", "learner-missing")
    found = [it for it in found if it.kind not in silent or it.start_us > unused_until_us.get(it.node, -EVER)]
    # The case about `--force-new-cluster` already names the nodes that the cluster refuses afterwards.
    refusals = {sign for it in found for sign in it.clusters.refusals}
    found = [it for it in found if it.last not in refusals]
    searches = [it for it in found if it.kind == "no-majority"]
    found = [it for it in found if not (_is_only_silent(it) and _is_a_missing_voter(it, searches))]
    cuts = [it for it in found if it.kind == "cut-off"]
    found = [it for it in found if not (_is_only_silent(it) and _begins_a_partition(it, cuts))]
    # The case about a missing new voter already shows the failed connection to this voter.
    outages = [it for it in found if it.kind == "new-voter-missing" and not it.is_back]
    shown = {it.marks.get("failed") for it in outages}
    found = [it for it in found if not (_is_only_silent(it) and shown.intersection(it.signs))]
    answers = [it for it in found if it.kind in kinds_with("still-answers")]
    found = [it for it in found if not (_is_only_silent(it) and _answers_soon(it, answers))]
    found = [it for it in found if not (_ends_for_a_restore(it) or _sends_to_a_blocked_node(it))]
    found = _merge_later_outages(found)
    removals = [it for it in found if it.kind == "needed-voter-removed" and it.is_back]
    found = [it for it in found if not _is_covered_by_a_removal(it, removals)]
    # This filter comes last, because a dropped case must not add its effect to a pause or a slow disk.
    stalls = [it for it in found if it.kind in (*kinds_with("pause"), "slow-disk")]
    kept = []
    for case in found:
        causes = _stalls_behind(case, stalls)
        for cause in causes:
            _add_lost_majority(cause, case)
        if not causes:
            kept.append(case)
    return kept


def _merge_later_outages(found: list[Case]) -> list[Case]:
    """If a missing new voter has cost the majority, drop later outages.

    Set its `to_restart` to their nodes that are still down, except the nodes in its `also_silent`.
    Its mark "last_node" is the last stop of these nodes.
    """
    for outage in [it for it in found if it.kind == "new-voter-missing"]:
        later = [it for it in found if _majority_was_already_lost(it, outage)]
        down = {node for it in later for node in it.stops.still_down}  # The advice must still start these nodes.
        outage.stops.to_restart = sorted(down.difference(outage.membership.also_silent))
        stops = filter(None, map(outage.history.final_stop, outage.stops.to_restart))
        outage.mark("last_node", max(stops, key=lambda it: it.at_us, default=None))
        found = [it for it in found if it not in later]
    return found


def _is_only_silent(case: Case) -> bool:
    """Return whether the case only says that a node doesn't answer."""
    return case.kind in kinds_with("no-answer") and not case.has("new_leader")


def _is_a_missing_voter(case: Case, searches: list[Case]) -> bool:
    """Return whether a "no-majority" case soon says that the same node doesn't answer."""
    near = (it for it in searches if 0 <= it.start_us - case.start_us < _ELECTION_AFTER_ERROR)
    return any(case.node in it.election.silent and case.end_us <= it.end_us for it in near)


def _begins_a_partition(case: Case, cuts: list[Case]) -> bool:
    """Return whether a "cut-off" case soon says that one end of each failed connection is cut off."""
    near = (it for it in cuts if 0 <= it.start_us - case.start_us < _ELECTION_AFTER_ERROR)
    nodes = {it.node for it in near if case.end_us <= it.end_us + REPORT_DELAY}
    return all(it.node in nodes or it.peer in nodes for it in case.signs)


def _answers_soon(case: Case, answers: list[Case]) -> bool:
    """Return whether a case in `answers` soon shows why the same node seemed to be silent."""
    near = (it for it in answers if it.node == case.node and 0 <= it.first.at_us - case.start_us < _REASON_COMES)
    return any(case.end_us <= it.end_us + REPORT_DELAY for it in near)


def _ends_for_a_restore(case: Case) -> bool:
    """Return whether the nodes were killed for a restore: each one starts from a restored snapshot soon."""
    if case.kind not in ("killed", "all-ended"):
        return False
    nodes = case.nodes if case.kind == "all-ended" else [case.node]
    # A restore can change the ID. If the node has no name, its next start seems to belong to another node.
    if re.fullmatch(ONLY_AN_ID, case.node) and not case.is_back:
        nodes = [ANY_NODE]
    starts = (case.history.first("started", it, case.start_us, case.start_us + SAME_TROUBLE) for it in nodes)
    return all(it and it.restored for it in starts)


def _sends_to_a_blocked_node(case: Case) -> bool:
    """Return whether a node drops messages only while their receiver waits for its database file, or just after."""
    are_blocked = (case.history.waits_for_a_lock(it.peer, it.at_us - SLACK) for it in case.signs)
    return case.kind == "send-buffer-full" and all(are_blocked)


def _majority_was_already_lost(case: Case, outage: Case) -> bool:
    """Return whether stops only seem to cost the majority: no node has won since an earlier outage began."""
    is_later = case.kind == "majority-lost" and outage.start_us < case.start_us
    return is_later and not case.history.first("new-leader", ANY_NODE, outage.start_us, case.start_us)


def _is_covered_by_a_removal(case: Case, removals: list[Case]) -> bool:
    """Return whether nodes stop and restart, all while a removal keeps the cluster without a majority."""
    longer = (it for it in removals if case.end_us <= it.end_us)
    return any(_majority_was_already_lost(case, it) for it in longer) and not case.stops.still_down


def _stalls_behind(search: Case, stalls: list[Case]) -> list[Case]:
    """Return the pauses and slow disks of other nodes, if together they explain why a node has found no majority."""
    if search.kind not in ("cut-off", "no-majority") or not search.voters:
        return []
    causes = [it for it in stalls if it.node != search.node and _covers(it, search)]
    stalled = {node for it in causes for node in (it.node, *it.slowness.quiet_followers)}
    stalled.update(node for it in causes for node in _down_during(it, search))
    return causes if len(set(search.voters) - stalled) < search.majority else []


def _down_during(stall: Case, search: Case) -> list[str]:
    """Return the voters that are down during the search, if a majority therefore needs the node with the slow disk."""
    stops = search.history.down_at(search.voters, search.start_us)
    down = [it.node for it in stops if it.end_us >= search.end_us - _RECOVERY_TIME]
    running = set(search.voters).difference(down)
    return down if stall.kind == "slow-disk" and stall.node in running and len(running) == search.majority else []


def _add_lost_majority(cause: Case, search: Case) -> None:
    """Add to a pause or a slow disk that another node has found no majority because of it."""
    if cause.kind == "paused":  # For a paused leader, `periods` measures the time in which nobody could write.
        if search.marks.get("first_try") is cause.marks.get("election"):
            cause.election.tries, cause.election.silent = search.election.tries, search.election.silent
    elif search.end_us - search.start_us >= cause.slowness.alone_for_us:
        cause.marks["alone"], cause.slowness.alone_for_us = search.first, search.end_us - search.start_us
        cause.slowness.alone_led = search.has("lost_majority")
        cause.slowness.already_down = _down_during(cause, search)


def _covers(stall: Case, search: Case) -> bool:
    """Return whether a pause or a slow disk lasts for about the whole time in which another node has no leader."""
    if not search.is_back or search.end_us > stall.end_us + _RECOVERY_TIME:
        return False
    if stall.kind == "slow-disk":
        times = search.start_us, (search.start_us + search.end_us) // 2
        return all(any(it.start_us - SLACK <= at <= it.end_us + SLACK for it in stall.signs) for at in times)
    # Only a timeout shows a follower's pause, so the pause seems to begin later than it really did.
    late_us = REPORT_DELAY if stall.kind == "paused-follower" else SLACK
    return stall.start_us - late_us <= search.start_us <= stall.end_us
