"""The part of a run that the debug page's time scale shows, and how the page chooses this part."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from raftlab.diagnose.periods import Period
from raftlab.trace import Timeline

_SECOND_US: Final = 1_000_000
_SOON_US: Final = 60 * _SECOND_US
"""A lasting change belongs to a finding's picture if it begins within this time after the last step."""
_SHORTEST_FINDING_US: Final = 5 * _SECOND_US
"""A shorter finding gets as much room as a finding of this length."""
_SHORTEST_END_US: Final = 200_000
_SHORTEST_END_IN_SECONDS_US: Final = 6 * _SECOND_US
"""The end of a run is shown with at least these lengths. The second one is for log lines with only whole seconds."""


class TimeWindow:
    """The visible part of a run begins at `start_us`, and has `length_us`. The whole run begins at `first_us`."""

    def __init__(self, timeline: Timeline, first_us: int) -> None:
        self._timeline = timeline
        self.start_us = self.first_us = first_us
        self.length_us = self.whole_us = max(1, timeline.end_us - first_us)

    @property
    def end_us(self) -> int:
        return self.start_us + self.length_us

    def shows(self, time_us: int) -> bool:
        return self.start_us <= time_us <= self.end_us

    def zoom(self, middle_us: int, length_us: int) -> None:
        """Show `length_us` around `middle_us`. Move the window if it would reach beyond the run."""
        least = 10 if self._timeline.header.unit == "step" else 10_000  # 10 events, or 10 ms
        self.length_us = min(max(length_us, least), self.whole_us)
        latest_us = self.first_us + self.whole_us - self.length_us
        self.start_us = max(self.first_us, min(middle_us - self.length_us // 2, latest_us))

    def show_steps(self, times: Sequence[int], periods: Sequence[Period]) -> None:
        """Make the `times` of a finding's steps visible, and zoom in if their marks would crowd together."""
        run_end_us = self._timeline.end_us
        # If a node went down at an unknown time before a step, show this whole period.
        silent = (it for it in periods if it.kind == "silent")
        times = [*times, *(it.from_us for it in silent if any(it.from_us < at_us <= it.to_us for at_us in times))]
        if not times:
            return
        if not all(map(self.shows, times)):
            self.zoom(0, self.whole_us)
        # Don't hide an outage or a leadership that begins soon after the steps, and never ends.
        lasting = (it for it in periods if it.kind in ("gap", "crashed", "down", "leads") and it.to_us >= run_end_us)
        times = [*times, *(it.from_us for it in lasting if 0 < it.from_us - max(times) < _SOON_US)]
        steps_us, rest_us = max(max(times) - min(times), _SHORTEST_FINDING_US), run_end_us - min(times)
        if 10 * steps_us < self.length_us:  # The steps fill less than a tenth of the window. Give them a third.
            self.zoom((min(times) + max(times)) // 2, 3 * steps_us)
        elif len(set(times)) > 2 and 4 * rest_us < self.length_us:  # They crowd in the last quarter. Give them half.
            least_us = _SHORTEST_END_US if all(it % _SECOND_US for it in times) else _SHORTEST_END_IN_SECONDS_US
            self.zoom(run_end_us, max(2 * rest_us, least_us))
        elif self._timeline.header.is_simulation:  # Leave out the quiet end, but keep 10% after the last change.
            self.zoom(0, max([*times, *(it.from_us for it in periods)]) * 11 // 10)
