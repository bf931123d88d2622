"""After a run, check that the clients got correct answers, and that the cluster still commits commands."""

from __future__ import annotations

from functools import cached_property
from typing import Any

from raftlab.core.events import Event
from raftlab.core.linearizability import History, Outcome, Verdict, check
from raftlab.core.scenario import Scenario
from raftlab.language import shown, tr
from raftlab.sim.campaign import LINEARIZABILITY
from raftlab.sim.liveness import LIVENESS, LateWrites, costs_life
from raftlab.view.history_words import histories_line


class FinalChecks:
    """Watch a run of a scenario, and check it when it is over. The scenario must have an `end_us`."""

    def __init__(self, scenario: Scenario) -> None:
        self._history = History()
        self._note = self._history.handlers.get
        # Check liveness only if a rule that protects it is off. Other scenarios can end during a fault.
        self._writes = LateWrites(scenario.end_us or 0) if costs_life(scenario.off) else None
        self._position = -1

    def observe(self, event: Event) -> None:
        """Record the next event. The caller must pass every event of the run, in order."""
        self._position += 1
        handler = self._note(type(event))
        if handler is not None:
            handler(self._position, event)
            if self._writes is not None:
                self._writes.observe(event)

    def broken(self) -> list[dict[str, Any]]:
        """Return the broken guarantees for the summary. A liveness failure gets the number of the last event."""
        found = [
            {"invariant": LINEARIZABILITY, "event": it.offender.complete, "text": it.words}
            for it in self._verdicts
            if it.outcome is Outcome.VIOLATED and it.offender is not None
        ]
        if self._writes is not None and not self._writes.lives:
            found.append({"invariant": LIVENESS, "event": self._position, "text": self._writes.words()})
        return found

    def lines(self) -> list[str]:
        """Return lines of text about the client histories, and about liveness if it holds."""
        said = [histories_line(self._verdicts, self._history.left_out(), len(self._history.serializable))]
        if self._writes is not None and self._writes.lives:
            said.append(f"{shown(LIVENESS)}: {self._writes.words()}")
        return [*said, *self.doubts()]

    def doubts(self) -> list[str]:
        """Return a line for each check that has no result."""
        return [tr("unknown: {words}", words=it.words) for it in self._verdicts if it.outcome is Outcome.UNKNOWN]

    @cached_property
    def _verdicts(self) -> tuple[Verdict, ...]:
        return check(self._history.operations(), when=self._history.when)
