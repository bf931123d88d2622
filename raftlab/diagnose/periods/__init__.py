"""Find the periods in which each node was the leader, down, paused or cut off, for a picture with a time axis."""

from __future__ import annotations

from collections.abc import Sequence

from raftlab.diagnose.finding import Finding
from raftlab.diagnose.history import ClusterHistory
from raftlab.diagnose.periods.cuts import cut_link_periods, cut_off_periods
from raftlab.diagnose.periods.elections import lost_elections, lost_elections_of_others
from raftlab.diagnose.periods.file_ends import last_lines, lifetimes
from raftlab.diagnose.periods.leaders import Leadership, has_known_start, shutdown_gaps
from raftlab.diagnose.periods.period import Period, PeriodKind
from raftlab.diagnose.periods.positions import down_ranges, hidden_losses, shown_at
from raftlab.diagnose.periods.stops import inferred_pauses, silent_periods, stop_periods, without_untimed_crashes

__all__ = [
    "Period",
    "PeriodKind",
    "down_ranges",
    "has_known_start",
    "hidden_losses",
    "last_lines",
    "lifetimes",
    "periods",
    "shown_at",
    "shutdown_gaps",
    "without_untimed_crashes",
]


def periods(history: ClusterHistory, findings: Sequence[Finding], end_us: int) -> list[Period]:
    """Return all periods of a trace that ends at `end_us`."""
    pauses = list(inferred_pauses(history, findings))
    leaders = Leadership(history, findings, pauses, end_us)
    return [
        *leaders.leads,
        *leaders.unsure,
        *sorted([*leaders.old, *leaders.gaps], key=lambda it: it.from_us),
        *(cut_link_periods(history) if history.simulated else cut_off_periods(history, findings)),
        *silent_periods(history, findings, leaders.unsure),
        *stop_periods(history, findings, end_us),
        *pauses,
        *lost_elections(history.signs),
        *lost_elections_of_others(history),
    ]
