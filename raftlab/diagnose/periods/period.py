"""Define a period: one bar or one mark in a picture with a time axis."""

from __future__ import annotations

from typing import Final, Literal

from msgspec import Struct

from raftlab.diagnose.windows import SECOND

PeriodKind = Literal[
    "leads",  # The node is the leader.
    "old",  # The node still leads, although a higher term has a leader.
    "unsure",  # The files show nothing about a leader, so its role begins or ends at an unknown time in this period.
    "gap",  # The cluster has no leader. Such a period has no node.
    "shutdown",  # No leader is known during the final shutdown. This is no outage. Such a period has no node.
    "lost",  # The files show no win for an election. Such a period has no length.
    "cut",  # The node is cut off from the majority.
    "paused",
    "crashed",
    "stopped",  # A signal or a removal has stopped the node.
    "down",  # The node doesn't run, but the files don't show whether it has crashed.
    "silent",  # The node ends at an unknown time in this period.
    "restart",  # The node starts again. Such a period has no length.
    "removed",  # The node no longer belongs to the cluster.
    "quiet",  # The node has logged its last line, but can still be healthy.
    "unknown",  # The node's log file doesn't show whether the node runs.
    "first-line",  # The node's log file begins, after an "unknown" period.
]


class Period(Struct):
    """A period says what a node did from `from_us` to `to_us`. `term` is 0 if the term is unknown.

    If `is_stall` is true, the gap begins with a pause of the leader, and no other node replaces it in this pause.
    If `is_error` is true, a "crashed" node has logged a fatal error, as in a failed start.
    """

    kind: PeriodKind
    node: str
    from_us: int
    to_us: int
    term: int = 0
    is_stall: bool = False
    is_error: bool = False


SHORTEST_PERIOD: Final = SECOND
"""If no log line shows a pause or a silence directly, we draw it only from this length on."""
