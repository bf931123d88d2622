"""These conditions recognize a node that runs, but is slow."""

from __future__ import annotations

from collections import Counter
from typing import Final

from raftlab.diagnose.case import Case
from raftlab.diagnose.counts import OFTEN
from raftlab.diagnose.signs import Sign
from raftlab.diagnose.windows import MOMENT, REPORT_DELAY, SECOND, START_TIME

_SMALL_DELAY: Final = SECOND // 10
"""A heartbeat that is less late than etcd's default heartbeat interval does no harm."""
_LONG_DEFRAGMENTATION: Final = SECOND
"""A node answers nobody during a defragmentation. We report one that takes longer than this."""
_LONG_AFTER: Final = 2 * REPORT_DELAY
"""Requests that are still slow this long after an election are no effect of the election."""
_NOT_RARE: Final = 0.1
"""Costly requests matter if they have at least this share of a node's slow requests."""


def find_delay_that_matters(case: Case) -> bool:
    """Find out whether late heartbeats matter: a delay is large, the delays go on, or they cost the leader its role."""
    if (new := case.marks.get("new_leader")) and (
        case.history.period("down", case.node, new.at_us)
        or case.history.first("forced-new-cluster", new.node, new.at_us - START_TIME, new.at_us)
    ):
        del case.marks["new_leader"]  # The node's end or the forced start explains the election.
        case.marks.pop("election", None)
    goes_on = len(case.signs) >= OFTEN and case.last.at_us - case.first.at_us > MOMENT
    is_small = case.logged.took and case.slowness.took_us < _SMALL_DELAY
    case.slowness.only_small_delays = bool(is_small) and not case.has("new_leader")
    return goes_on or not case.slowness.only_small_delays


def add_earlier_delay(case: Case) -> None:
    """Add the first of the late heartbeats that lead up to a slow write. etcd logs a write only if it takes 1 s."""
    next_us = case.start_us
    for late in reversed(case.history.all("heartbeat-late", case.node, end_us=case.start_us)):
        if late.at_us < next_us - REPORT_DELAY:
            break
        next_us = late.at_us
        if late.at_us < case.start_us - MOMENT and late.took_us >= _SMALL_DELAY:
            case.mark("late", late)


def add_waiting_reads(case: Case) -> None:
    """Add whether reads often wait for ReadIndex. These reads are slow because of Raft, not the database."""
    waits = sum(not it.logged.took for it in case.signs)  # Only the lines about ReadIndex have no duration.
    case.slowness.reads_wait = waits >= OFTEN


def add_slow_requests(case: Case) -> None:
    """Add how many requests are slow, and which other running nodes log no slow request."""
    history = case.history
    case.slowness.requests = _several_requests(case.signs)
    slow = {it.node for name in ("slow-requests", "slow-writes") for it in history.all(name)}
    down = {it.node for it in history.down_at(history.files, case.end_us)}
    case.slowness.not_slow = sorted(set(case.voters).intersection(history.files) - slow - down - history.gone())


def _several_requests(signs: list[Sign]) -> int:
    """Return the lowest number of requests that can explain these lines, or 0 if one request is enough.

    etcd can log a request when it applies it, and again when it answers. For a `get`, we import only the first line.
    A line about ReadIndex has no duration, and can repeat for one request.
    """
    lines = [it.logged for it in signs if it.logged.took]
    messages = Counter(it.text.partition("(")[0] for it in lines if it.operation != "get")
    count = sum(it.operation == "get" for it in lines) + max(messages.values(), default=0)
    return count if count > 1 else 0


def add_failed_requests(case: Case) -> None:
    """Add the slow requests that end without a result, and whether only this follower has such requests."""
    if not (failed := [it for it in case.signs if it.logged.no_result]):
        return
    case.marks["failed"] = longest = max(failed, key=lambda it: it.took_us)
    case.slowness.failed_after_us = longest.took_us
    case.slowness.failures = _several_requests(failed)
    slow = case.history.all("slow-requests", start_us=case.start_us, end_us=case.end_us)
    is_alone = all(it.node == case.node for it in slow if it.logged.no_result)
    most_fail = 2 * len(failed) > sum(bool(it.logged.took) for it in case.signs)
    case.slowness.fails_alone = is_alone and most_fail and case.last_leader not in ("", case.node)


def add_largest_read(case: Case) -> None:
    """Add the slow read request with the largest answer. The slowest request can time out, and then has no answer."""
    reads = (it for it in case.signs if it.logged.key)
    case.mark("large_read", max(reads, key=lambda it: float(it.logged.megabytes), default=None))


def add_costly_request(case: Case) -> None:
    """Add an example of the costly requests with the most bytes, unless a large answer explains the slowness."""
    if case.has("large_read") or not (groups := _costly_requests(case)):
        return
    similar = max(groups, key=lambda group: (sum(int(it.logged.kilobytes or 0) for it in group), len(group)))
    kilobytes = Counter[str]()
    for sign in similar:
        kilobytes[sign.logged.asked_key] += int(sign.logged.kilobytes or 0)
    # The slowest and the first request have their own steps, so take a fast and late one.
    case.marks["costly"] = max(similar, key=lambda it: (kilobytes[it.logged.asked_key], -it.took_us, it.position))
    case.slowness.similar = _several_requests(similar)


def _costly_requests(case: Case) -> list[list[Sign]]:
    """Return the frequent groups of costly requests: a node's large values, or its `txn` or `del` for one range."""
    slow = case.history.all("slow-requests", start_us=case.start_us, end_us=case.end_us)
    totals = Counter(it.node for it in slow if it.logged.took)
    groups: dict[tuple[str, ...], list[Sign]] = {}
    for sign in slow:
        if (line := sign.logged).kilobytes:  # A client can use a new key for each value.
            groups.setdefault((sign.node,), []).append(sign)
        elif line.is_range and line.operation != "get":
            groups.setdefault((sign.node, line.operation, line.asked_key), []).append(sign)
    return [it for it in groups.values() if len(it) >= max(OFTEN, _NOT_RARE * totals[it[0].node])]


def add_lasting_slowness(case: Case) -> None:
    """Add the node's last slow request, if only this node is slow at the end, long after the election."""
    history = case.history
    slow = history.all("slow-requests", start_us=history.end_us - REPORT_DELAY)
    if {it.node for it in slow} == {case.node} and case.end_us + _LONG_AFTER < history.end_us:
        case.mark("still_slow", slow[-1])


def add_lasting_slow_disk(case: Case) -> None:
    """Add the node's last slow write to disk, if only this node's disk has been slow for a while at the end."""
    history = case.history
    slow = history.all("slow-disk", start_us=history.end_us - REPORT_DELAY)
    if len(history.voters(case.node)) == 1 or history.final_stop(case.node):
        return  # This node has no clients that could move to another node.
    if {it.node for it in slow} == {case.node} and case.start_us + _LONG_AFTER < case.end_us and slow[-1] in case.signs:
        case.mark("disk_still_slow", slow[-1])


def find_end_of_defragmentation(case: Case) -> bool:
    """Find the end of a long defragmentation, or else the node's last line until it fails or stops."""
    history, node = case.history, case.node
    ends = (it for name in ("cleanup-fails", "down") for it in history.all(name, node, case.start_us))
    until_us = min((it.at_us - MOMENT if it.unseen else it.at_us for it in ends), default=history.last_us[node])
    case.mark("back", history.first("defragmented", node, case.start_us, until_us))
    case.end_us = (case.marks.get("back") or history.last("line", node, end_us=until_us) or case.first).at_us
    return case.end_us - case.start_us > _LONG_DEFRAGMENTATION
