"""Find the periods before the first line and after the last line of each node's log file."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from raftlab.diagnose.changes import added_nodes
from raftlab.diagnose.history import ClusterHistory
from raftlab.diagnose.periods.period import Period
from raftlab.diagnose.periods.stops import process_ends
from raftlab.diagnose.windows import ELECTION_TIME, SECOND
from raftlab.trace import Timeline

_START_TAKES: Final = 3 * SECOND
"""If a node's first line comes within this time after the node should exist, its file misses nothing."""


def lifetimes(history: ClusterHistory, timeline: Timeline) -> tuple[dict[str, int], list[Period]]:
    """Return when each node's line in the picture begins, and the "unknown" periods before and after its log file."""
    begins_us, unknown = history.added_us(), []
    if history.simulated or not timeline.header.has_real_times:
        return begins_us, []
    begins_us |= added_nodes(history)
    for node in history.files:
        if not (first := history.first("line", node)):
            continue
        from_us = begins_us.get(node, timeline.time_of(0))
        if first.at_us > from_us + _START_TAKES:
            unknown.append(Period("unknown", node, from_us, first.at_us))
        elif first.name == "started" or first.at_us < from_us:
            begins_us[node] = first.at_us
        # A healthy follower can log nothing for hours. But a running node logs each new leader.
        last_us = history.last_us[node]
        missed = history.first("new-leader", start_us=last_us + ELECTION_TIME)
        if missed and not history.period("down", node, history.end_us) and node not in history.gone():
            unknown.append(Period("unknown", node, last_us, timeline.end_us))
    return begins_us, unknown


def last_lines(history: ClusterHistory, timeline: Timeline, periods: Sequence[Period]) -> list[Period]:
    """Return restarts, removals, and the time after each node's last line, unless one of `periods` covers it."""
    starts = (it.back for it in process_ends(history, ()) if it.back)
    found, gone = [Period("restart", it.node, it.at_us, it.at_us) for it in starts], history.gone()
    for node in history.files if timeline.header.has_real_times else ():
        lasting = (it for it in periods if it.node == node and it.to_us >= history.end_us and it.kind != "lost")
        if node in gone and (removal := history.first("removed", node)):
            found.append(Period("removed", node, removal.at_us, timeline.end_us))
        elif history.last_us[node] + ELECTION_TIME < history.end_us and not any(lasting):
            # A healthy follower logs an election soon after it loses its leader.
            last_us, gaps = history.last_us[node], (it for it in periods if it.kind == "gap")
            is_odd = any(it.to_us - max(it.from_us, last_us) > ELECTION_TIME for it in gaps)
            found.append(Period("unknown" if is_odd else "quiet", node, last_us, timeline.end_us))
    return found
