"""The reader's choice in the site's debugger: an event, and perhaps a step of the diagnosis."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Final

from raftlab.core.events import NodeCrashed, NodeObserved, SourceNoted, VoteCounted
from raftlab.diagnose.playbook import kinds_with

if TYPE_CHECKING:
    from raftlab.diagnose.finding import Finding, ProofStep
    from raftlab.scene.scene import Scene
    from raftlab.session.debug.loaded_run import LoadedRun
    from raftlab.session.debug.view import DebugView
    from raftlab.trace import Timeline

_START_OF_MESSAGE: Final = 30
"""A step can shorten the message that it quotes. So raftlab compares only this many characters at the start."""


@dataclass(frozen=True)
class ChosenStep:
    """A step of the diagnosis that the reader has chosen.

    The picture shows the step's effect, at `step.event`. The log line that proves the step can be another event, at
    the position `proof`.

    Attributes:
        is_about_other_event: The proof is from another node, or from a later time. So the event in the picture, and
            its causes, say nothing about the step.
        has_own_line: The picture shows an event other than the proof, such as the candidate's own vote after the
            start of an election. So the page cites the proof, and uses the step's text and time.
    """

    step: ProofStep
    proof: int
    is_about_other_event: bool
    has_own_line: bool

    @classmethod
    def of(cls, step: ProofStep, proof: int, timeline: Timeline) -> ChosenStep:
        shown, proving = timeline.event(step.event), timeline.event(proof)
        is_about_other_event = shown.node != proving.node or shown.at_us < proving.at_us
        is_other_line = timeline.origin(step.event) != timeline.origin(proof)
        return cls(
            step, proof, is_about_other_event, is_about_other_event or is_other_line or isinstance(shown, VoteCounted)
        )


@dataclass(frozen=True)
class Selection:
    """Says which event each part of the page shows.

    Attributes:
        findings: All findings of the run. The one that the reader has chosen comes first.
        view: The event in the picture.
        scene: The picture of this event.
        asked: The panel "Why?" is about the event at this position. After `visit`, the picture shows another event.
        explained: The panel lists the causes of this event. It is the `asked` event, or an effect of it.
        chosen: The step of the diagnosis that has led to this selection, or None.
    """

    run: LoadedRun
    findings: tuple[Finding, ...]
    view: DebugView
    scene: Scene
    asked: int
    explained: DebugView
    chosen: ChosenStep | None = None

    @classmethod
    def at(cls, run: LoadedRun, position: int, findings: tuple[Finding, ...]) -> Selection:
        """Select an event, and ask for its causes. A position outside the run selects the nearest end."""
        view = run.view_at(max(0, min(position, len(run.timeline) - 1)))
        return cls(run, findings, view, run.scene_of(view), view.position, _with_known_causes(run, view))

    def seek(self, position: int) -> Selection:
        """Return the selection of another event."""
        return Selection.at(self.run, position, self.findings)

    def visit(self, position: int) -> Selection:
        """Return a selection that shows another event in the picture, but keeps the list of causes."""
        view = self.run.view_at(position)
        return replace(self, view=view, scene=self.run.scene_of(view), chosen=None)

    def seek_step(self, position: int, finding: Finding | None) -> Selection:
        """Return the selection of an event. Choose `finding`, and its last step that points to this event."""
        diagnosed = self.run.diagnosed
        findings = tuple(sorted(diagnosed.shown_findings, key=lambda it: it is not finding))
        steps = [it for it in finding.steps if it.event == position] if finding else []
        chosen = ChosenStep.of(steps[-1], diagnosed.proofs[steps[-1]], self.run.timeline) if steps else None
        return replace(Selection.at(self.run, position, findings), chosen=chosen)

    @property
    def position(self) -> int:
        """The position of the event in the picture."""
        return self.view.position

    @property
    def marked(self) -> int:
        """The position of the event that the lists highlight."""
        return self.chosen.proof if self.chosen and self.chosen.has_own_line else self.position

    @property
    def is_about_other_event(self) -> bool:
        """Whether the reader has chosen a step that the event in the picture says nothing about."""
        return self.chosen is not None and self.chosen.is_about_other_event

    @property
    def now_us(self) -> int:
        """The time that the time scale marks."""
        return self.chosen.step.at_us if self.chosen and self.is_about_other_event else self.view.now_us

    def needs_step_text(self, step: ProofStep, quote: str) -> bool:
        """Return whether the event's own sentence hides why the event is a step of the diagnosis.

        `quote` has the words that the event repeats from a log file, or "".
        """
        event = self.view.event
        if self.findings[0].kind in kinds_with("unseen-pause"):
            return True  # No event shows a pause of a real node.
        if not isinstance(event, SourceNoted):
            return isinstance(event, NodeObserved)  # Its sentence only lists values.
        corrections = (it for it, where in self.view.corrections if where.start == step.event)
        proves_a_crash = any(isinstance(it, NodeCrashed) and it.node != event.node for it in corrections)
        message = quote.partition(" (")[0]  # The fields of a log line follow in brackets.
        has_own_words = bool(message) and f"`{message[:_START_OF_MESSAGE]}" not in step.text
        return proves_a_crash or has_own_words


def _with_known_causes(run: LoadedRun, view: DebugView) -> DebugView:
    """Return `view`. But if its event has no known cause, prefer an effect whose chain of causes begins earlier.

    Log files seldom show why a message was sent. The chain of the message's effect can still show it.
    """
    if len(view.causes) == 1 and (effects := view.effects):
        later = run.scans.view_at(run.timeline, effects[-1])
        if min(later.causes) < view.position and view.position in later.causes:
            return later
    return view
