"""These conditions recognize a paused process. It logs nothing for a while, and then continues without a start."""

from __future__ import annotations

import re
from typing import Final

from msgspec.structs import replace

from raftlab.diagnose.case import Case
from raftlab.diagnose.counts import OFTEN
from raftlab.diagnose.history import ANY_NODE, ClusterHistory
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import ELECTION_TIME, EVER, LOCK_WARNING, MOMENT, REPORT_DELAY, SECOND, SLACK

_SHORTEST_PAUSE: Final = SECOND
"""A busy node can be silent for this long, too."""
_LONG_PAUSE: Final = 5 * SECOND
"""If the leader is paused for longer than this, each running follower must have started an election."""
_SILENT_BEFORE_THE_WIN: Final = SECOND // 2
_SILENT_AFTER_THE_WIN: Final = 3 * SECOND // 2
"""An old leader that runs logs something this near to the next leader's win: at least, it steps down."""
_ALL_TIMEOUTS: Final = 2 * REPORT_DELAY
"""Within this time, etcd reports all connections that a pause has broken."""


def logs_nothing_while_late(case: Case) -> bool:
    """Check that a heartbeat is very late, and that the node logs nothing in this time."""
    lines_us = case.history.line_times_us(case.node, case.start_us + MOMENT, case.end_us - SLACK)
    return case.end_us - case.start_us > _SHORTEST_PAUSE and not lines_us


def add_blame_of_the_disk(case: Case) -> None:
    """Add whether etcd's warning blames the disk."""
    # The importer gives the old and the new warning the same words. Only the new one has this field and names the disk.
    case.slowness.blames_disk = "expected-duration" in case.logged.text


def add_quiet_followers(case: Case) -> None:
    """Add the followers that log nothing during a long pause of the leader. They can be paused, too."""
    history, period = case.history, (case.start_us + MOMENT, case.end_us - SLACK)
    new = case.marks.get("new_leader")
    if case.end_us - case.start_us > _LONG_PAUSE and not (new and new.at_us < case.end_us):
        followers = {it for it in case.voters if it in history.files and it != case.node}
        silent = (it for it in followers if not history.line_times_us(it, *period))
        quiet = sorted(it for it in silent if not history.period("down", it, case.end_us))
        case.slowness.quiet_followers, case.slowness.all_paused = quiet, sorted([case.node, *quiet]) if quiet else []


def _continues(history: ClusterHistory, node: str, at_us: int) -> bool:
    """Return whether the node's line at this time comes from its old process, and not from a new start."""
    return not (history.period("down", node, at_us, SLACK) or history.first("started", node, at_us, at_us + SLACK))


def _asks_for_votes(history: ClusterHistory, node: str, at_us: int) -> bool:
    """Return whether the node looks for a leader at about this time, as it would if it were cut off."""
    return history.period("search", node, at_us + ELECTION_TIME, after_us=REPORT_DELAY) is not None


def find_late_step_down(case: Case) -> bool:
    """Find the step-down of an old leader that has logged nothing around the next leader's win.

    An etcd leader that wasn't paused would have stepped down earlier.
    """
    history, node = case.history, case.node
    wakes = history.first("line", node, case.start_us - _SILENT_BEFORE_THE_WIN) if node else None
    if not (history.is_etcd and wakes and wakes.at_us > case.start_us + _SILENT_AFTER_THE_WIN):
        return False
    if history.line_times_us(node, case.start_us - _SILENT_BEFORE_THE_WIN, case.start_us + _SILENT_AFTER_THE_WIN):
        return False
    case.end_us = wakes.at_us
    led_before = history.first("line", node, end_us=case.start_us) and not history.has_stepped_down(node, case.start_us)
    was_cut_off = history.period("search", node, wakes.at_us, SLACK)
    if was_cut_off or not (led_before and _continues(history, node, wakes.at_us)):
        return False
    return case.mark("step_down", history.first("higher-term", node, wakes.at_us, wakes.at_us + SLACK))


def find_waiting_vote_requests(case: Case) -> bool:
    """Find several vote requests from the node's own leader that the node reads at the same time.

    This shows a pause: a running node would have handled each request when it arrived.
    """
    history, first = case.history, case.first
    follows = history.last("follows", case.node, end_us=case.start_us)
    if not follows or follows.peer != first.peer:
        return False
    requests = history.about(first.name, first.peer, case.start_us, case.start_us + MOMENT, by=case.node)
    earlier = history.about(first.name, first.peer, case.start_us - MOMENT, case.start_us, by=case.node)
    has_a_case = any(it.position < first.position for it in earlier)  # The first request of a pause starts its case.
    if len(requests) < OFTEN or has_a_case:
        return False
    if follows.at_us > first.at_us - SLACK:  # The requests have waited until the node started or got a connection.
        return False
    if history.line_times_us(case.node, first.at_us - _SHORTEST_PAUSE, first.at_us - MOMENT):
        return False
    if search := history.period("search", first.peer, case.start_us):
        case.marks["vote_request"], case.start_us = search, search.at_us
    return not history.first("election", case.node, follows.at_us, first.at_us - MOMENT)


def find_silence_of_follower(case: Case) -> bool:
    """Find a time in which the node doesn't answer and logs nothing, if the same process continues later."""
    history, node = case.history, case.node
    before = history.last("line", node, end_us=case.start_us)
    if not (history.is_etcd and before and _can_come_from_a_pause(case.logged.error)):
        return False
    wakes, wakes_us = _end_of_silence(case)
    lasts_long_enough = wakes_us > max(case.start_us + _SHORTEST_PAUSE, case.last.at_us - REPORT_DELAY)
    # A second process logs "already-running", so this line doesn't show that the node continues.
    is_second_process = history.first("already-running", node, wakes_us, wakes_us + LOCK_WARNING)
    if is_second_process or not lasts_long_enough or not _continues(history, node, wakes_us):
        return False
    if _misses_a_working_leader(case, wakes_us):
        return False
    case.mark("wakes", wakes)
    case.end_us = min(wakes_us, case.end_us + _ALL_TIMEOUTS)
    if node in case.voters or not case.voters:  # A learner never asks for votes, so its silence proves less.
        last_us = history.line_times_us(node, before.at_us, case.start_us)[-1]
        case.mark("before_wakes", replace(before, at_us=last_us))
    return _all_its_connections_time_out(case, wakes_us) or not _writer_can_be_cut_off(case)


def _misses_a_working_leader(case: Case, wakes_us: int) -> bool:
    """Return whether the node now looks for a leader in vain. After a pause, it would hear the old leader at once."""
    history = case.history
    search = history.first("search", case.node, wakes_us - MOMENT, wakes_us + MOMENT)
    leader = history.last("new-leader", end_us=case.start_us)
    if not (search and leader and search.end_us > wakes_us + ELECTION_TIME):
        return False
    return not history.has_stepped_down(leader.node, search.end_us)


def _can_come_from_a_pause(error: str) -> bool:
    """Return whether a connection has no error text or a timeout. A paused process still accepts connections."""
    return not error or ("timeout" in error and "dial tcp" not in error)  # not translated


def _end_of_silence(case: Case) -> tuple[Sign | None, int]:
    """Return the line with which the silent node continues, and its time. The line is None if it has no event."""
    history, from_us = case.history, case.start_us - ELECTION_TIME
    line = history.first("line", case.node, from_us)
    # Without such a line, the node can still wake up for the shutdown at the end of the files.
    at_us = line.at_us if line else history.last_us.get(case.node, -EVER)
    if earlier_us := history.line_times_us(case.node, from_us, at_us - MOMENT):
        return None, earlier_us[0]
    return line, at_us


def _all_its_connections_time_out(case: Case, wakes_us: int) -> bool:
    """Return whether several connections of the node time out when it continues. This happens after a long pause."""
    history = case.history
    if wakes_us <= case.start_us + REPORT_DELAY or _asks_for_votes(history, case.node, wakes_us):
        return False
    if history.first("heartbeat-late", ANY_NODE, wakes_us - SLACK, wakes_us + SLACK):
        return False  # The leader was paused, too.
    return len({it.peer for it in history.all("unreachable", case.node, wakes_us, wakes_us + MOMENT)}) > 1


def _writer_can_be_cut_off(case: Case) -> bool:
    """Return whether only one node reports the errors, and this node isn't the leader."""
    leader, _ = case.history.leaders_around(case.marks["first"])
    return len(case.others) == 1 and (not leader or leader.node not in case.others)


def find_timeouts_at_once(case: Case) -> bool:
    """Find several connections of a follower that time out at once, after it has logged nothing for a while.

    One of these connections must go to the leader, and at least two must go to nodes without log files.
    """
    history, at_us = case.history, case.start_us
    signs = [it for it in case.signs if it.at_us < at_us + _ALL_TIMEOUTS]
    case.others, case.end_us = sorted({it.peer for it in signs}), signs[-1].at_us
    follows = history.last("follows", case.node, end_us=at_us)
    if not (history.is_etcd and follows and follows.peer in case.others):
        return False
    are_timeouts = all(not it.logged.error or re.match("read tcp .*timeout", it.logged.error) for it in signs)
    are_at_once = case.end_us < at_us + MOMENT
    was_silent = not history.line_times_us(case.node, at_us - _ALL_TIMEOUTS, at_us - MOMENT)
    looks_paused = are_timeouts and are_at_once and was_silent and not _asks_for_votes(history, case.node, at_us)
    return looks_paused and len(set(case.others).difference(history.files)) > 1


def add_end_of_pause(case: Case) -> None:
    """Extend the case until the node continues or crashes, or to the end of the run. raftlab has caused this pause."""
    end = case.history.end_of_pause(case.first)
    case.mark("crash_in_pause" if end and end.name == "ended" else "back", end)
    case.end_us = end.at_us if end else case.history.end_us
    case.mark_new_leader(case.node)
    if crash := case.marks.get("crash_in_pause"):  # The pause doesn't explain an election after the crash.
        case.marks = {name: it for name, it in case.marks.items() if it.position <= crash.position}
