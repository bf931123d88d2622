"""Diagnose a run, and work out what the diagnosis adds to a debugger's picture."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property
from operator import attrgetter
from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.diagnose.answer import diagnose, history_of
from raftlab.diagnose.ending import state_at_the_end
from raftlab.diagnose.finding import Diagnosis
from raftlab.diagnose.history import UNNAMED, ClusterHistory
from raftlab.diagnose.periods import (
    Period,
    down_ranges,
    hidden_losses,
    last_lines,
    lifetimes,
    periods,
    shown_at,
    shutdown_gaps,
    without_untimed_crashes,
)
from raftlab.session.clock import short_time

if TYPE_CHECKING:
    from collections.abc import Collection, Sequence

    from raftlab.core.events import Event
    from raftlab.diagnose.finding import Finding, ProofStep
    from raftlab.session.opening import Opened
    from raftlab.trace import Timeline


@dataclass(frozen=True)
class DiagnosedRun:
    """A whole run and its diagnosis. Each property is computed only if a screen asks for it."""

    opened: Opened
    history: ClusterHistory
    diagnosis: Diagnosis

    @classmethod
    def of(cls, opened: Opened, name: str = "trace") -> DiagnosedRun:
        """Diagnose a run. A step shows the file name `name` if its event doesn't come from a log file."""
        history = history_of(opened.timeline, opened.broken)
        return cls(opened, history, diagnose(opened.timeline, name, history=history, has_picture=True))

    @classmethod
    def without_findings(cls, opened: Opened) -> DiagnosedRun:
        """Return the run with an empty diagnosis. Then the picture shows only what the events say."""
        return cls(opened, ClusterHistory(opened.timeline, [], None, simulated=False), Diagnosis(None, ""))

    @property
    def timeline(self) -> Timeline:
        return self.opened.timeline

    # -- what the events don't show -----------------------------------------------------------------------------------

    @cached_property
    def periods(self) -> Sequence[Period]:
        """The times in which a node leads or is down, and the times without a leader."""
        return periods(self.history, self.diagnosis.findings, self.timeline.end_us)

    @cached_property
    def corrections(self) -> Sequence[tuple[Event, range]]:
        """Log files can miss a crash or a start. Each of these events corrects the state at its range of positions."""
        return down_ranges(self.history, self.timeline, self.diagnosis.findings)

    @cached_property
    def losses(self) -> Collection[int]:
        """The positions at which a real cluster loses its leader, although no leader steps down there."""
        return () if self.history.simulated else hidden_losses(self.periods, self.timeline)

    @cached_property
    def interruptions(self) -> Sequence[Period]:
        """The periods in which a real cluster has no leader, or a node perhaps doesn't run. The earliest is first."""
        real = () if self.history.simulated else self.periods
        return sorted(
            (it for it in real if it.kind in ("gap", "unsure", "silent", "paused")), key=attrgetter("from_us")
        )

    @cached_property
    def ends(self) -> Sequence[Period]:
        """The periods in which a real node is down. Their kind says whether the node has crashed."""
        real = () if self.history.simulated else self.periods
        return [it for it in real if it.kind in ("stopped", "down", "crashed")]

    @cached_property
    def restored_names(self) -> Collection[str]:
        """The nodes, such as "n3+", that got their ID from a restore."""
        return self.history.restored_names()

    @cached_property
    def has_two_clusters(self) -> bool:
        """Whether a node logs that another node belongs to another cluster."""
        return bool(self.history.first("other-cluster"))

    # -- the site's time scale ----------------------------------------------------------------------------------------

    @cached_property
    def _lifetimes(self) -> tuple[dict[str, int], list[Period]]:
        return lifetimes(self.history, self.timeline)

    @property
    def added_us(self) -> dict[str, int]:
        """The time at which a node's row begins. The row of a node without such a time begins at the start."""
        added_us, _ = self._lifetimes
        return added_us

    @cached_property
    def periods_to_draw(self) -> Sequence[Period]:
        """The `periods`, together with the times in which the files say nothing new about a node."""
        history, (_, unknown) = self.history, self._lifetimes
        # Without a mark, a node whose first line is at the very end would seem to have no line.
        firsts = (it for it in unknown if not history.first("line", it.node, end_us=it.from_us))
        found = [*self.periods, *(Period("first-line", it.node, it.to_us, it.to_us) for it in firsts)]
        found += [] if history.simulated else last_lines(history, self.timeline, found + unknown)
        found += shutdown_gaps(history, self.periods, self.timeline.end_us)
        if any(it.kind == "forced-new-cluster" for it in self.diagnosis.findings):
            found = [it for it in found if it.kind != "removed"]  # Only the new cluster has removed these nodes.
        return without_untimed_crashes(found) + unknown

    @cached_property
    def can_miss_a_leader(self) -> bool:
        """Whether a time without a leader can also be a time with a leader that no file shows."""
        history = self.history
        if not history.simulated and (self.lacks_files or state_at_the_end(history).no_leader):
            return True
        gaps_us = [it.from_us for it in self.periods if it.kind == "gap"]
        return bool(gaps_us) and not history.first("new-leader", end_us=min(gaps_us))  # No leader is known before it.

    # -- nodes without log lines --------------------------------------------------------------------------------------

    @property
    def lacks_files(self) -> bool:
        """Whether the run comes from log files, but a voter has no file, or only one node has a file."""
        return bool(self.opened.files) and (bool(self.diagnosis.missing) or len(self.history.files) == 1)

    @cached_property
    def missing_in_picture(self) -> tuple[str, ...]:
        """The voters that have no log lines. A removed voter counts only if it can have caused the trouble."""
        history, findings = self.history, self.diagnosis.findings
        shown = [it.in_headline for it in findings]
        shown += [step.mentions for it in findings if it.kind == "new-voter-missing" for step in it.steps]
        named = (it for it in sorted(history.gone()) if any(it in values for values in shown))
        return *self.diagnosis.missing, *(it for it in named if it not in history.files)

    @cached_property
    def missing_on_time_scale(self) -> Sequence[str]:
        """The missing voters. If no file has a list of voters, the known leaders without a file count, too."""
        history = self.history
        leaders = [it.node for it in history.all("new-leader")] if self._has_names and not history.voters() else []
        return (
            [] if history.simulated else [it for it in (*self.missing_in_picture, *leaders) if it not in history.files]
        )

    @cached_property
    def missing_in_notes(self) -> Sequence[str]:
        """The nodes in `missing_on_time_scale`, and the nodes in the headline that have no file either."""
        peers = {it.peer for it in self.history.signs if it.peer} if self._has_names else set()
        findings = self.diagnosis.findings
        lost = (it.peer for it in self.history.all("connection-broke"))  # An answer without findings is about these.
        in_headline = peers.intersection(findings[0].in_headline if findings else lost)
        return sorted(in_headline.difference(self.history.files).union(self.missing_on_time_scale))

    @property
    def _has_names(self) -> bool:
        """Whether each file has a node name. A file without a name can belong to any node that seems to have none."""
        return not any(it.startswith(UNNAMED) for it in self.history.files)

    # -- findings beside a picture ------------------------------------------------------------------------------------

    @cached_property
    def shown_findings(self) -> tuple[Finding, ...]:
        """Copies of the findings, in which each step points to the event that shows the step's effect."""
        return tuple(finding for finding, _ in self._shown)

    @cached_property
    def proofs(self) -> dict[ProofStep, int]:
        """A map from each step of `shown_findings` to the event of the log line that proves the step."""
        return {step: event for _, proofs in self._shown for step, event in proofs.items()}

    @cached_property
    def _shown(self) -> list[tuple[Finding, dict[ProofStep, int]]]:
        findings = self.diagnosis.findings
        return [self._as_shown(_simulated(it) if self.history.simulated else it) for it in findings]

    def _as_shown(self, finding: Finding) -> tuple[Finding, dict[ProofStep, int]]:
        """Return the shown copy of a finding, and the proofs of its steps."""
        moved = {it.event: shown_at(it, self.history, self.timeline) for it in finding.steps}
        proofs = {replace(it, event=moved[it.event]): it.event for it in finding.steps}
        main = moved.get(finding.main, finding.main)
        # Before the first node starts, the picture is empty.
        drawn = (it for it in (main, *moved.values()) if self.timeline.state(it).nodes)
        return replace(finding, steps=tuple(proofs), main=next(drawn, main)), proofs


def _simulated(finding: Finding) -> Finding:
    """Return the finding with short time labels and without advice. The advice only helps with real machines."""
    steps = tuple(replace(it, when=short_time(it.at_us, "us")) for it in finding.steps)
    return replace(finding, steps=steps, do_first=())
