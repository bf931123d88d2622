"""A session shows runs (`Lane`) side by side, all at the same simulated time.

The run in focus moves event by event, and the other runs follow its time.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.session.lane import Lane

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.commands import AnyCommand
    from raftlab.core.events import Event
    from raftlab.core.model import Cluster
    from raftlab.trace import Timeline


class Session:
    """The runs on the screen.

    `now_us` is the simulated time that the user sees. Steps and commands go to `lanes[focus]`.
    """

    def __init__(self, lanes: Sequence[Lane]) -> None:
        self.lanes = list(lanes)
        self.focus = 0
        self.now_us = 0  # Some steps of a lesson have no cluster.
        if lanes:
            self.now_us = max(lane.now_us for lane in lanes) if lanes[0].live else lanes[0].timeline.time_of(0)

    @classmethod
    def at(cls, timeline: Timeline, position: int) -> Session:
        """Return a session that shows one recorded run, at the event `position`."""
        session = cls([Lane(timeline)])
        session.seek(position)
        return session

    # -- looking ---------------------------------------------------------------------------------------------

    @property
    def lane(self) -> Lane:
        """Return the run in focus."""
        return self.lanes[self.focus]

    @property
    def timeline(self) -> Timeline:
        """Return the timeline in focus."""
        return self.lane.timeline

    @property
    def position(self) -> int:
        """Return the current position of the run in focus, or -1 before the first event."""
        return self.lane.position

    def state(self) -> Cluster:
        """Return a copy of the state of the cluster in focus."""
        return self.lane.state()

    def event(self) -> Event | None:
        """Return the current event of the run in focus, or None before the first event."""
        return self.lane.event()

    # -- moving ----------------------------------------------------------------------------------------------

    def move_to(self, time_us: int) -> None:
        """Move all runs to a time. Simulate each live cluster up to this time."""
        for lane in self.lanes:
            lane.move_to(time_us)
        self.now_us = time_us

    def step(self, way: int = 1) -> bool:
        """Go to the next (`way` = 1) or previous (-1) event of the run in focus. Return False if it can't move."""
        moved = self.lane.forward() if way > 0 else self.lane.back()
        self._follow()
        return moved

    def seek(self, position: int) -> None:
        """Go to an event of the run in focus. The position -1 is before the first event."""
        self.lane.position = max(-1, min(position, len(self.timeline) - 1))
        self._follow()

    # -- acting ----------------------------------------------------------------------------------------------

    def do(self, command: AnyCommand, lane: int | None = None) -> None:
        """Give a command now. `lane` is the number of the run that gets the command. The default is the run in focus.

        Raises:
            CommandError: the command isn't possible.
        """
        target = self.lane if lane is None else self.lanes[lane]
        target.do(command, max(self.now_us, target.now_us))
        self.now_us = max(self.now_us, target.now_us)

    def _follow(self) -> None:
        """Move the other runs to the time of the run in focus."""
        self.now_us = self.lane.now_us
        for number, lane in enumerate(self.lanes):
            if number != self.focus:
                lane.move_to(self.now_us)
