"""These functions add details to an error or an alarm that a node logs about itself."""

from __future__ import annotations

import re

from raftlab.diagnose.case import Case
from raftlab.diagnose.counts import count_moments
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import SLACK


def add_end_of_alarm(case: Case) -> None:
    """Extend the case until somebody removes the alarm, or to the end of the files. Also add failed tries to end it."""
    history = case.history
    lasts = {history.clusters.of(it.node, it.at_us): it for it in case.signs}  # Each cluster has its own alarm.
    ends = [history.end_of_alarm(it) for it in lasts.values()]
    if case.mark("back", max(filter(None, ends), key=lambda it: it.at_us) if all(ends) else None):
        _add_return_of_alarm(case)
    elif removed := history.last("alarm-removed", start_us=case.start_us):
        case.mark("removed", removed)
        case.mark("last", history.first(case.first.name, removed.node, removed.at_us + 1))  # Show how soon it returns.
    else:
        case.mark("start_in_alarm", history.last("started", start_us=case.start_us) or _earlier_restart(case))
        case.mark("defragmented", history.last("defragmented", start_us=case.start_us))
    case.end_us = case.marks["back"].at_us if case.is_back else history.end_us


def _add_return_of_alarm(case: Case) -> None:
    """Add the first removal after which the same node logs the alarm again."""
    history = case.history
    for removed in history.all("alarm-removed", start_us=case.start_us, end_us=case.last.at_us):
        later = history.all(case.first.name, removed.node, removed.at_us + 1, case.last.at_us)
        # Just after the removal, an error can be about an earlier request. But a line with an owner raises an alarm.
        new = (it for it in later if it.logged.owner or it.at_us >= removed.at_us + SLACK)
        if again := next((it for it in new if not history.start_that_repeats(it)), None):
            case.marks |= {"removed": removed, "last": again}
            return


def _earlier_restart(case: Case) -> Sign | None:
    """Return the last restart before the case, if no line shows who raised the alarm. The alarm can be older."""
    start = case.history.last("started", end_us=case.start_us)
    return None if not start or start.has_no_data or any(it.logged.owner for it in case.signs) else start


def add_full_database(case: Case) -> None:
    """Quote the line that says whose database is full. The first line often doesn't, but a line right after it does."""
    early = (it for it in case.signs if it.at_us - case.first.at_us < SLACK)
    if named := next((it for it in early if it.logged.limit or it.logged.owner), None):
        case.marks["first"], case.logged = named, named.logged


def add_time_until_restart(case: Case) -> None:
    """Extend the case to the node's next start. Go prints this error without a time, so the exact end is unknown."""
    case.end_us = case.marks["back"].at_us if case.is_back else case.history.end_us
    case.mark_new_leader(case.node)


def add_failed_starts(case: Case) -> None:
    """Add how many starts failed at the same address, if more than one did."""
    starts = count_moments(it for it in case.signs if it.logged.fatal and it.logged.address == case.logged.address)
    case.stops.starts = starts if starts > 1 else 0
    if count_moments(case.signs) == 1:  # One start can log the same error twice.
        case.marks.pop("last", None)


def add_end_of_the_wait(case: Case) -> None:
    """Add the event in which a node loads its data, after it has waited for its locked database file."""
    if not case.has("exits"):
        case.mark("back", case.history.first("started", case.node, case.last.at_us + 1))


def add_old_directory(case: Case) -> None:
    """Add the node's earlier data directory if the error names another, and whether the path has a wrong file."""
    known = (case.history.last(name, case.node, end_us=case.first.at_us) for name in ("flags", "place"))
    old = next((it.logged.directory for it in known if it), "")
    case.stops.old_directory = "" if case.logged.directory in ("", old) else old
    case.stops.is_denied = "permission denied" in case.logged.text  # not translated
    case.stops.wrong_type = bool(re.search("(is|not) a directory", case.logged.text))  # not translated


def add_jwt_error(case: Case) -> None:
    """Add the line that says what is wrong with `--auth-token`. The fatal error gives no reason."""
    case.mark("jwt", case.history.first("jwt-options", case.node, case.first.at_us - SLACK, case.first.at_us))
