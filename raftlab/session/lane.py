"""A `Lane` is one run of a cluster: its timeline, the current position, and perhaps a simulation that adds events.

You can fork a recorded simulation: drop the events after any position, and simulate again from there. A simulation step
is atomic. So if you fork in the middle of a step, the simulation first finishes that step.

This module imports the simulation and the checker late, so that a trace opens quickly.
"""

from __future__ import annotations

from contextlib import contextmanager
from typing import TYPE_CHECKING

from raftlab.core.errors import CommandError
from raftlab.core.origin import FOUND_RUN
from raftlab.language import tr
from raftlab.trace import Timeline, TraceHeader
from raftlab.trace.checks import MISFITS

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.core.commands import AnyCommand
    from raftlab.core.events import Event
    from raftlab.core.model import Cluster
    from raftlab.core.scenario import Scenario
    from raftlab.sim import Simulation

_LONGEST_GAP_US = 60_000_000
"""In a trace from a file, an event with a longer distance to the previous event counts as damaged."""


@contextmanager
def continuing(timeline: Timeline) -> Iterator[None]:
    """Turn a failure of the simulator into a CommandError.

    Do this only for a trace from a file, because the file may be damaged.
    """
    try:
        yield
    except MISFITS as error:
        if not timeline.is_from_file:
            raise
        raise CommandError(tr("raftlab can't continue this trace. Record the trace again")) from error


class Lane:
    """A lane is one run of a cluster. It has the run's timeline, and the position that the user sees.

    `position` is the position of the last event that has happened (-1: none). A live run begins at its last event.
    `live` is the simulation that adds events. It is None if the events come from a file or an earlier simulation.
    With `scripted`, the rest of the scenario's script continues after a fork.
    """

    def __init__(
        self, timeline: Timeline, *, live: Simulation | None = None, title: str = "", position: int = -1
    ) -> None:
        self.timeline = timeline
        self.live = live
        self.title = title
        self.scripted = True
        self.position = len(timeline) - 1 if live is not None else position

    @classmethod
    def forked(cls, timeline: Timeline, position: int, title: str) -> Lane:
        """Return a new live run that continues from `position` in `timeline`. The old timeline doesn't change."""
        lane = cls(timeline, title=title, position=position)
        lane.fork()
        return lane

    @classmethod
    def begin(cls, scenario: Scenario, until_us: int = 0) -> Lane:
        """Start a scenario, and simulate it until `until_us`. Raise ScenarioError if it makes too many events."""
        from raftlab.core.invariants import Checker
        from raftlab.sim import Simulation

        timeline = Timeline(TraceHeader.of(scenario))
        simulation = Simulation.begin(scenario, timeline.append, checker=Checker())
        timeline.follow(simulation.cluster)
        if until_us:
            simulation.run_limited(until_us)
        simulation.limit_events()
        return cls(timeline, live=simulation, title=scenario.title or scenario.name)

    @property
    def can_fork(self) -> bool:
        """Return whether the user can change this run. This is true only for a live or recorded raftlab simulation."""
        return self.timeline.header.is_simulation and self.timeline.header.unit == "us"

    @property
    def at_end(self) -> bool:
        """Return whether the timeline has no event after `position`."""
        return self.position >= len(self.timeline) - 1

    @property
    def now_us(self) -> int:
        """Return the time of the event at `position`."""
        return self.timeline.time_of(self.position)

    def state(self) -> Cluster:
        """Return a copy of the cluster's state at `position`."""
        return self.timeline.state(self.position)

    def event(self) -> Event | None:
        """Return the event at `position`, or None before the first event."""
        return self.timeline.event(self.position) if self.position >= 0 else None

    def move_to(self, time_us: int) -> None:
        """Go to a time. If the timeline ends earlier, a live cluster first runs until this time."""
        if self.live is not None and time_us > self.timeline.end_us:
            with continuing(self.timeline):
                self.live.run(time_us)
        self.position = self.timeline.index_at(time_us)

    def run_limited(self, until_us: int, most_in_total: int) -> None:
        """Simulate until a time. Raise ScenarioError if the whole run gets more than `most_in_total` events."""
        assert self.live is not None
        with continuing(self.timeline):
            self.live.run_limited(until_us, most_in_total)

    def forward(self) -> bool:
        """Go to the next event. Return False if there is none."""
        if self.at_end and self.live is not None:
            with continuing(self.timeline):
                while self.at_end and (due_us := self.live.next_due_us()) is not None:
                    self.live.run(due_us)  # An outdated item, such as a cancelled timer, makes no event.
        if self.at_end:
            return False
        self.position += 1
        return True

    def back(self) -> bool:
        """Go back one event. Return False if the position is already before the first event."""
        if self.position < 0:
            return False
        self.position -= 1
        return True

    def do(self, command: AnyCommand, at_us: int) -> None:
        """Run a command at the current position. Drop the later events, and continue the simulation from here.

        Raises:
            CommandError: the command isn't possible, or the timeline is imported. The position stays, and no event is
                dropped. But a live run may already have continued up to `at_us`.
        """
        before = (self.timeline, self.live, self.position)
        if not (self.live is not None and self.at_end):
            self.fork()
        assert self.live is not None
        try:
            with continuing(self.timeline):
                self.live.give(command, at_us)
        except CommandError:
            self.timeline, self.live, self.position = before
            raise
        self.position = len(self.timeline) - 1

    def fork(self) -> None:
        """Drop the later events, and continue the simulation from here.

        Raises:
            CommandError: raftlab can't simulate this run, or its trace is damaged.
        """
        self.require_simulation()
        from raftlab.core.invariants import Checker
        from raftlab.sim import Simulation

        old = self.timeline
        start = old.step_start(self.position)
        # A search for bugs chooses each event of its run. The simulation would make different, random
        # choices in the rest of the current step. So fork after the step.
        if old.header.scenario == FOUND_RUN:
            start = next((it for it in range(start + 1, len(old)) if old.event(it).starts_step), len(old))
            self.position = start - 1
        done = old.events(start, self.position + 1)
        timeline, checker = old.fork(self.position), Checker()
        with continuing(old):
            for position, event in enumerate(old.events(0, start)):
                checker.observe(position, event)
            simulation = Simulation.resume(
                old.state(start - 1), timeline.append, done=done, checker=checker, scripted=self.scripted
            )
            if old.is_from_file and done and done[-1].at_us > simulation.cluster.now_us + _LONGEST_GAP_US:
                raise ValueError(done[-1])  # The event's time is damaged. Simulating up to it could take hours.
        self.timeline = timeline
        timeline.follow(simulation.cluster)
        simulation.limit_events()
        self.live = simulation
        self.position = len(self.timeline) - 1

    def require_simulation(self) -> None:
        """Raise CommandError if raftlab can't simulate this run."""
        if not self.can_fork:
            raise CommandError(tr("raftlab can't simulate this run, so you can't change it"))
