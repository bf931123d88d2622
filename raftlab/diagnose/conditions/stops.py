"""These conditions recognize processes that stop or crash."""

from __future__ import annotations

from typing import Final

from msgspec.structs import replace

from raftlab.core.model import original_name
from raftlab.core.quorum import majority
from raftlab.diagnose.case import Case, is_handover
from raftlab.diagnose.changes import never_answered
from raftlab.diagnose.history import ANY_NODE, ClusterHistory
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import MOMENT, RECENT_CHANGE, REPORT_DELAY, SECOND, SLACK, START_TIME

_FIRST_MESSAGE_US: Final = 10_000
"""If the leader's first message makes a node crash, the node follows this leader for at most so many microseconds."""
_SHORTEST_OUTAGE: Final = SECOND // 2
"""In a rolling restart, the times of two real stops can seem to overlap by this much."""


def by_signal(case: Case) -> bool:
    """Check that the node got a signal to stop."""
    return case.first.is_signal


def ends_suddenly(case: Case) -> bool:
    """Check that the node ended without a log line about a signal or a fatal error."""
    return case.first.is_crash


def done_by_raftlab(case: Case) -> bool:
    """Check that raftlab itself caused the fault, in a simulation or by a command in `raftlab etcd up`."""
    return case.history.simulated or case.first.position in case.history.commanded


def add_transfer(case: Case) -> None:
    """Add that a leader tries to transfer its leadership when it shuts down, and add a success."""
    history = case.history
    if case.mark("handover", history.first("handover", case.node, case.start_us, case.first.at_us + SLACK)):
        new = history.first("new-leader", ANY_NODE, case.start_us, case.end_us)
        case.mark("next_leader", new if new and is_handover(history, new) else None)


def find_hung_shutdown(case: Case) -> bool:
    """Find out how long the node's process still runs after its signal. The case fits if its shutdown hangs."""
    if line := case.marks.get("still_logs"):
        case.stops.shutdown_us = line.at_us - case.start_us
    return line is not None


def add_last_line(case: Case) -> None:
    """Add the last log line up to which all nodes of the case surely ran, if it shows an earlier second."""
    lines = [line for it in case.nodes if (line := case.history.last("line", it, end_us=case.start_us - MOMENT))]
    if lines and len(lines) == len(case.nodes):
        first = min(lines, key=lambda it: it.at_us)
        case.mark("alive", first if first.at_us // SECOND < case.start_us // SECOND else None)
    case.stops.begins_later = not case.history.first("line", case.node, end_us=case.start_us)


def find_crash_of_all(case: Case) -> bool:
    """Find a sudden end of each running voter, if none of them logs anything until the first restart."""
    history, back = case.history, case.marks.get("back")
    if history.simulated or not back:
        return False
    stops = history.down_at(case.voters, case.start_us - SLACK)
    case.stops.down_earlier = [it.node for it in stops if it.at_us < case.start_us - REPORT_DELAY]
    case.nodes = [it for it in case.voters if it not in case.stops.down_earlier]

    def ends_now(down: Sign) -> bool:
        logs_later = history.first("line", down.node, case.start_us + MOMENT, down.at_us - MOMENT)
        can_be_now = down.unseen or down.at_us <= min(case.start_us + MOMENT, back.at_us)
        return down.is_crash and can_be_now and not logs_later

    downs = [down for it in case.nodes if (down := history.first("down", it, case.start_us)) and ends_now(down)]
    if len(downs) < 2 or len(downs) < len(case.nodes):
        return False
    case.end_us = max(it.end_us for it in downs)
    case.marks.pop("stop", None)  # An earlier stop of this node is a separate case.
    if case.first.unseen and not case.first.observer and history.began_us(back) > case.start_us + SLACK:
        case.mark("new_start", case.first)  # This start has failed, so the restart comes later.
    first_back = min([back, *(it.marks["back"] for it in downs if it.is_back)], key=lambda it: it.at_us)
    if first_back.at_us < back.at_us - START_TIME:  # This node can need a repair, so its start proves little.
        case.marks["back"] = first_back
    case.mark("leader_again", history.first("new-leader", start_us=case.marks["back"].at_us))
    return True


def find_time_without_majority(case: Case) -> bool:
    """Find the time after the node's stop in which the running voters are no majority."""
    history, case.start_us = case.history, case.first.at_us
    downs = history.down_at(case.voters, case.start_us)
    if len(case.voters) < 2 or case.node not in case.voters or len(case.voters) - len(downs) >= case.majority:
        return False
    never_joined = never_answered(history, case.node) and not history.first("follows", case.node)
    if never_joined and len(downs) == 1 and history.first("lost-majority", start_us=case.start_us - REPORT_DELAY):
        return False  # Its failed start changes nothing. The cluster lost its majority when somebody added this voter.
    needed = _until_a_majority_runs(case)
    start = _start_with_other_voters(case, needed.end_us)
    case.end_us = start.at_us if start else needed.end_us
    case.marks = {"first": case.first}
    if case.mark("signal", case.first.marks.get("signal")):
        case.marks["slow_stop"] = replace(case.first, marks={})
    case.mark("back", start or needed.marks.get("back"))
    case.mark("stop", min((it for it in downs if it is not case.first), key=lambda it: it.at_us, default=None))
    first_stops = {it.node: it for it in reversed(_stops_of_voters(case))}
    case.nodes = sorted(first_stops)
    case.stops.down_later = [it for it in case.nodes if _is_after(history, first_stops[it], case.start_us + SLACK)]
    case.stops.down_first = [it for it in case.nodes if it not in case.stops.down_later]
    running_observer = {case.first.observer}.difference(it.node for it in downs)
    case.stops.down_but_observer = [it for it in case.stops.down_first if it not in running_observer]
    case.mark("last_node", max(first_stops.values(), key=lambda it: it.at_us, default=None))
    return case.end_us - case.start_us > (0 if history.simulated else _SHORTEST_OUTAGE)


def _is_after(history: ClusterHistory, stop: Sign, at_us: int) -> bool:
    """Return whether the node surely stops after this time. If no line shows the stop, it can be much earlier."""
    return bool(history.first("line", stop.node, at_us, stop.at_us - SLACK)) if stop.unseen else stop.at_us > at_us


def _stops_of_voters(case: Case) -> list[Sign]:
    """Return the "down" periods of the voters that include the start of the case, or that begin during the case."""
    later = [it for it in case.history.all("down", ANY_NODE, case.start_us, case.end_us) if it.node in case.voters]
    return case.history.down_at(case.voters, case.start_us) + later


def _until_a_majority_runs(case: Case) -> Sign:
    """Return the "down" period at whose end a majority runs again. A start that fails at once doesn't count.

    If a majority never runs again, return a period that lasts to the end of the files.
    """
    history, needed, at_us = case.history, case.first, case.start_us
    while True:
        # A start can be the last line of the files. The other nodes are then still down.
        downs = history.down_at(case.voters, min(at_us, history.end_us))
        downs = [it for it in downs if it.end_us >= at_us or not it.is_back]
        if len(case.voters) - len(downs) >= case.majority:
            again = _next_stop(case, needed, at_us)
            if not again or _has_a_leader(history, needed.node, at_us, again):
                return needed  # A short run with a leader is enough to commit entries.
            at_us = again.at_us
            continue
        needed = min(downs, key=lambda it: (it.end_us, not it.is_back))
        if not needed.is_back:
            return needed
        at_us = needed.end_us + 1


def _next_stop(case: Case, needed: Sign, at_us: int) -> Sign | None:
    """Return a stop that ends the majority again, soon after `at_us`. The period `needed` has just ended."""
    history = case.history
    restarted = {needed.node, *(it.node for it in history.all("started", ANY_NODE, needed.end_us, at_us))}
    for stop in history.all("down", ANY_NODE, at_us + 1, at_us + SLACK):
        # A restarted voter can fail at once. If no line shows the stop of another voter, it can already be down.
        if stop.node in case.voters and (stop.node in restarted or stop.unseen):
            return stop
    return _stop_of_a_silent_voter(case, at_us)


def _has_a_leader(history: ClusterHistory, node: str, from_us: int, stop: Sign) -> bool:
    """Return whether some node wins, or `node` follows a leader, between this time and the stop."""
    to_us = stop.at_us - _FIRST_MESSAGE_US if stop.how == "fatal" else stop.at_us + MOMENT
    return bool(history.first("leads", ANY_NODE, from_us, to_us) or history.first("follows", node, from_us, to_us))


def _stop_of_a_silent_voter(case: Case, at_us: int) -> Sign | None:
    """Return the stop of a voter that logs nothing from this time until the files show that it is down."""
    history = case.history
    stops = (history.final_stop(it) for it in case.voters if it in history.files)
    later = (it for it in stops if it and it.unseen and it.at_us > at_us)
    return next((it for it in later if not history.first("line", it.node, at_us, it.at_us - MOMENT)), None)


def _start_with_other_voters(case: Case, end_us: int) -> Sign | None:
    """Return a start after which a voter leads without the old majority, as after a restore or a forced start."""
    history, names = case.history, {original_name(it) for it in case.voters}
    for leads in history.all("leads", ANY_NODE, case.start_us, end_us):
        if original_name(leads.node) in names and history.voters(leads.node, leads.at_us) != case.voters:
            return history.last("started", leads.node, case.start_us, leads.at_us)
    return None


def add_reasons_of_the_stops(case: Case) -> None:
    """Sort the stopped voters by the reason of their stop, and add those that stay down."""
    history, stops = case.history, _stops_of_voters(case)
    errors = [it for name in case.voters if (it := _last_fatal_error(history, name))]
    case.mark("fatal", errors[0] if errors else None)
    case.stops.ended_with_error = [it.node for it in errors]
    case.stops.commanded = sorted({it.node for it in stops if it.position in history.commanded})
    others = [it for it in stops if it.position not in history.commanded]
    case.stops.signalled = sorted({it.node for it in others if it.is_signal and not _is_for_a_rebuild(case, it)})
    silent = {it.node for it in others if it.how in ("sudden", "unknown") and not _fails_to_join(history, it)}
    case.stops.ended_without_reason = sorted(silent.difference(case.stops.ended_with_error))
    away = {it.node for it in stops if not it.is_back}.difference(history.gone())
    case.stops.blocked = sorted(it for it in away if history.waits_for_a_lock(it, history.end_us))
    case.stops.starting = sorted(filter(history.unfinished_start, away))
    never_joined = (it for it in case.stops.ended_with_error if never_answered(history, it))
    case.stops.to_restart = sorted(away.difference(case.stops.blocked, case.stops.starting, never_joined))
    if (back := case.marks.get("back")) and history.waits_for_a_lock(back.node, back.at_us):
        case.mark("unblocked", back)


def _is_for_a_rebuild(case: Case, down: Sign) -> bool:
    """Return whether a node stops after the loss of the majority, and returns restored or as a forced new cluster."""
    back = down.marks.get("back")
    if not back or down.at_us <= case.start_us:
        return False
    return back.restored or bool(case.history.first("forced-new-cluster", down.node, down.at_us, back.at_us + SLACK))


def _fails_to_join(history: ClusterHistory, down: Sign) -> bool:
    """Return whether only a failed start shows this stop, and the node has never answered before."""
    has_failed = any(it.logged.fatal for it in history.all("line", down.node, down.at_us, down.at_us + SLACK))
    has_run = history.first("started", down.node, end_us=down.at_us) or history.about(
        "connected", down.node, end_us=down.at_us
    )
    return down.unseen and has_failed and not has_run


def _last_fatal_error(history: ClusterHistory, node: str) -> Sign | None:
    """Return the node's last fatal error if the node stays down. Otherwise return None."""
    down = history.final_stop(node)
    lines = history.all("line", node, down.at_us) if down else []
    return next((it for it in reversed(lines) if it.logged.fatal), None)


def add_the_remaining_nodes(case: Case) -> None:
    """Add why the running nodes are too few: the size of a majority, the learners, a removal, and a failed search."""
    history = case.history
    config = history.last("voters", case.node, end_us=case.start_us)
    case.election.needed, case.stops.learners = majority(len(case.voters)), list(config.learners) if config else []
    case.mark("removed", _recent_removal(case))
    case.mark("rival", history.rival_of(case.node or case.nodes[0], case.start_us))
    searches = history.all("search", ANY_NODE, case.start_us, case.end_us)
    if case.first.unseen:  # The node can have ended long before, so an earlier search counts too.
        earlier = filter(None, (history.period("search", it, case.start_us) for it in case.voters))
        searches = [it for it in earlier if not _is_after(history, case.first, it.at_us + SLACK)] + searches
    # A leader can still vote while it shuts down. So we ignore an election that succeeds in this time.
    case.mark("alone", next((it for it in searches if not it.is_back or it.end_us >= case.end_us), None))
    if (alone := case.marks.get("alone")) and alone.node in case.nodes:
        case.stops.runs_again = bool(history.first("started", alone.node, case.start_us, alone.at_us - 1))


def _recent_removal(case: Case) -> Sign | None:
    """Return the last removal shortly before the case, if a majority would still run with the removed node.

    Ignore removals by `--force-new-cluster`. Also ignore old removals that a new node logs again.
    """
    history = case.history
    sign = history.last("removed", ANY_NODE, case.start_us - RECENT_CHANGE, case.start_us)
    if not sign or history.first("forced-new-cluster", ANY_NODE, sign.at_us - START_TIME, case.start_us):
        return None
    is_half_down = 2 * len(history.down_at(case.voters, case.start_us)) == len(case.voters)
    if not is_half_down or history.period("down", sign.node, sign.at_us - SLACK):
        return None
    leader, _ = history.leaders_around(sign)
    before = history.last("voters", leader.node, end_us=sign.at_us - START_TIME) if leader else None
    has_shrunk = not before or (sign.node in before.voters and len(case.voters) < len(before.voters))
    return sign if has_shrunk else None
