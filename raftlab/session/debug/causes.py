"""Answer "Why?" for the selected event: with its chain of causes, or else with the diagnosis."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Final

from raftlab.core.events import CommandGiven, InvariantBroken, SourceNoted
from raftlab.language import tr

if TYPE_CHECKING:
    from raftlab.diagnose.finding import Finding, ProofStep
    from raftlab.session.debug.selection import Selection

_SAME_TIME_US: Final = 10_000
"""A node logs one warning for each other node, at slightly different times. So a finding also covers this margin."""


@dataclass(frozen=True)
class Causes:
    """An answer to "Why?".

    Attributes:
        introduction: This sentence comes before the events. It can be empty.
        events: The keys are the positions of the events. A value says why that event matters.
        steps: At these positions, a step of the diagnosis replaces the event's own sentence.
        remark: This sentence follows the events. It can be empty.
    """

    introduction: str
    events: Mapping[int, str]
    steps: Mapping[int, ProofStep] = field(default_factory=dict)
    remark: str = ""


def causes_of(selection: Selection) -> Causes:
    """Return the answer for the event that the reader has asked about."""
    finding = next((it for it in selection.findings if any(step.event == selection.asked for step in it.steps)), None)
    # A step can point to a later event than its proof. The step's text belongs to the proof.
    steps = {selection.run.diagnosed.proofs[it]: it for it in finding.steps} if finding else {}
    if len(selection.explained.causes) > 1:
        timeline = selection.run.timeline
        # Only a quoted log line needs the plainer words of its step.
        at_notes = {at: it for at, it in steps.items() if isinstance(timeline.event(at), SourceNoted)}
        return Causes(_about_chain(selection), selection.explained.causes, at_notes, _about_others(selection, finding))
    if finding:
        introduction = tr("This event is a step of this diagnosis: {headline}", headline=finding.headline)
        return Causes(introduction if selection.asked in steps else "", dict.fromkeys(steps, ""), steps)
    return Causes(_about_lone_event(selection), selection.explained.causes)


def _about_chain(selection: Selection) -> str:
    """Return the sentence that introduces a chain of causes."""
    steps = selection.findings[0].steps if selection.findings else ()
    for number, step in enumerate(steps, 1):
        if step.event == selection.asked:  # The last event of the chain can differ from the step's text.
            return tr("Step {number} of the diagnosis is part of this chain of events:", number=number)
    last = max(selection.explained.causes)
    if isinstance(selection.run.timeline.event(last), InvariantBroken):
        return tr("These events lead to the broken rule:")
    return tr("The events below lead to this result: {quotation}", quotation=selection.view.words_at(last))


def _about_others(selection: Selection, finding: Finding | None) -> str:
    """Point to the finding if the chain stays in one node's log file, but the finding is also about other nodes."""
    nodes = {selection.run.timeline.event(it).node for it in selection.explained.causes}
    if finding and selection.run.has_lines and len(nodes) == 1 and nodes != {*finding.nodes}:
        text = tr("These lines show only what one node noticed. The diagnosis uses the lines of all nodes: {headline}")
        return text.format(headline=finding.headline)
    return ""


def _about_lone_event(selection: Selection) -> str:
    """Return a sentence about an event that has no known cause, and is no step of the diagnosis."""
    event = selection.run.timeline.event(selection.asked)
    if isinstance(event, SourceNoted) and (finding := _finding_at(selection.findings, event.at_us)):
        return tr("The diagnosis for the time of this event: {headline}", headline=finding.headline)
    return "" if isinstance(event, CommandGiven) else tr("raftlab found no earlier event that caused this event.")


def _finding_at(findings: Sequence[Finding], at_us: int) -> Finding | None:
    """Return the finding that can explain a warning at this time."""
    begun = [it for it in findings if it.from_us - _SAME_TIME_US <= at_us]
    # If several findings are about the same nodes, only the newest one can explain a warning.
    newest = (it for it in begun if not any(new.nodes == it.nodes and new.from_us > it.from_us for new in begun))
    return next((it for it in newest if at_us <= it.to_us + _SAME_TIME_US), None)
