"""Stop a run without a fixed end before its events fill the memory."""

from __future__ import annotations

from raftlab.core.errors import ScenarioError
from raftlab.core.model import Cluster
from raftlab.language import tr

MOST_LIVE_EVENTS = 5_000_000
"""A live run can have at most this many events. This includes `raftlab run` without `--until`."""
_CHECK_EVERY = 200_000
_LEAST_PROGRESS_US = 20_000
"""A live run stops if 200,000 events take less simulated time than this, for example because of a 0 ms timer."""


class EventLimit:
    """The limit for the events after a cluster's current position. Call `check` after the position `next_check`."""

    def __init__(self, cluster: Cluster) -> None:
        self._last_position = cluster.position + MOST_LIVE_EVENTS
        self._plan_check(cluster)

    def check(self, cluster: Cluster) -> None:
        """Raise ScenarioError if the run has too many events, in total or in a short time. Plan the next check."""
        if cluster.position > self._last_position:
            text = tr(
                "this run stopped after {most:,} events, to limit its use of memory. "
                "For a longer run, use `raftlab run` with --until",
                most=MOST_LIVE_EVENTS,
            )
            raise ScenarioError(text)
        if cluster.now_us - self._checked_us < _LEAST_PROGRESS_US:
            text = tr(
                "this run stopped: it had too many events in a very short simulated time. Use longer timers and delays"
            )
            raise ScenarioError(text)
        self._plan_check(cluster)

    def _plan_check(self, cluster: Cluster) -> None:
        self.next_check = min(cluster.position + _CHECK_EVERY, self._last_position)
        self._checked_us = cluster.now_us
