"""After a run, check that the clients got correct answers, and that the cluster still commits commands."""

from __future__ import annotations

from functools import cached_property
from typing import Any

from msgspec.structs import replace

from raftlab.core.events import ClockChanged, Event, ParameterSet
from raftlab.core.linearizability import CheckOutcome, ClientHistory, Verdict, check
from raftlab.core.scenario import Scenario
from raftlab.language import shown, tr
from raftlab.sim.campaign import LINEARIZABILITY
from raftlab.sim.liveness import LIVENESS, LateWrites, breaks_only_liveness
from raftlab.view.clauses import followed_by
from raftlab.view.command_words import parameter_value
from raftlab.view.history_words import histories_line


class LeaseClocks:
    """Find clocks that are too fast or slow for lease reads. They can make even correct Raft return an old value."""

    def __init__(self, scenario: Scenario) -> None:
        self._parameters = scenario.parameters
        self._rates_ppm = dict(scenario.clocks)
        self.warnings: dict[str, str] = {}
        self._check()

    def observe(self, event: Event) -> None:
        """Record the next event. `warnings` gets a line for each clock that drifts more than `clock-drift` allows."""
        if type(event) is ClockChanged:
            self._rates_ppm[str(event.node)] = event.rate_ppm
            self._check()
        elif type(event) is ParameterSet:
            self._parameters = replace(self._parameters, **{event.name: event.value})
            self._check()

    def _check(self) -> None:
        drift_ppm = self._parameters.clock_drift_ppm
        for node, rate_ppm in self._rates_ppm.items():
            if self._parameters.read_mode == "lease" and abs(rate_ppm - 1_000_000) > drift_ppm:
                self.warnings[node] = tr(
                    "The clock of {node} ran at {speed} of the correct speed. But `clock-drift` allows an error of "
                    "only {drift}. With such a clock, a lease read can return an old value.",
                    node=node,
                    speed=parameter_value("rate_ppm", rate_ppm),
                    drift=parameter_value("clock_drift_ppm", drift_ppm),
                )


class FinalChecks:
    """Watch a run of a scenario, and check it when it is over. The scenario must have an `end_us`."""

    def __init__(self, scenario: Scenario) -> None:
        self._history = ClientHistory()
        self._handler_for = self._history.handlers.get
        # Many scenarios end during a fault. So check liveness only if a rule for liveness is off.
        self._writes = LateWrites(scenario.end_us or 0) if breaks_only_liveness(scenario.off) else None
        self._position = -1

    def observe(self, event: Event) -> None:
        """Record the next event. The caller must pass every event of the run, in order."""
        self._position += 1
        handler = self._handler_for(type(event))
        if handler is not None:
            handler(self._position, event)
            if self._writes is not None:  # It needs only requests and answers, and each of those has a handler.
                self._writes.observe(event)

    def broken(self) -> list[dict[str, Any]]:
        """Return the broken guarantees for the summary. A liveness failure is reported at the last event."""
        found = [
            {"invariant": LINEARIZABILITY, "event": it.offender.complete, "text": it.words}
            for it in self._verdicts
            if it.outcome is CheckOutcome.VIOLATED and it.offender is not None
        ]
        if self._writes is not None and not self._writes.lives:
            found.append({"invariant": LIVENESS, "event": self._position, "text": self._writes.words()})
        return found

    def lines(self) -> list[str]:
        """Return lines of text about the client histories. If the liveness check has passed, add a line about it."""
        lines = [histories_line(self._verdicts, self._history.left_out(), len(self._history.serializable))]
        if {it.outcome for it in self._verdicts} == {CheckOutcome.LINEARIZABLE}:
            lines[0] = followed_by(lines[0], tr("In this run, raftlab found no wrong answer to a client"))
        if self._writes is not None and self._writes.lives:
            lines.append(f"{shown(LIVENESS)}: {self._writes.words()}")
        return [*lines, *self.doubts()]

    def doubts(self) -> list[str]:
        """Return a line for each check that has no result."""
        return [tr("unknown: {words}", words=it.words) for it in self._verdicts if it.outcome is CheckOutcome.UNKNOWN]

    @cached_property
    def _verdicts(self) -> tuple[Verdict, ...]:
        return check(self._history.operations(), when=self._history.when)
