"""Find the beats about broken invariants."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.rulebook import VARIANTS_BY_ID
from raftlab.language import sentences, shown, tr
from raftlab.scene.story.beat import Beat, Draft
from raftlab.scene.story.searched.broken import broken_beat, several_leaders
from raftlab.scene.words import first_sentence_and_rest
from raftlab.trace.looking_back import Past

if TYPE_CHECKING:
    from raftlab.scene.story.walk import Handlers, Walk
    from raftlab.trace import Timeline

_RULE_IS_OFF: Final = tr("In this run, the nodes skip a rule of Raft.")


def broken_words(event: e.InvariantBroken) -> str:
    """Return a sentence that says what is broken. It names no revisions or request numbers: the picture shows none."""
    if event.invariant == "Linearizable Read":
        return tr("{node} answers a read with old data.", node=event.node)
    if event.invariant == "At Most Once":
        return tr("{node} applies the same request more than once.", node=event.node)
    return tr("{sentence}.", sentence=shown(event.text))


def name_evidence(timeline: Timeline, beats: list[Beat]) -> None:
    """Name the command that an old read has missed, or the entries that differ. The checker doesn't know them.

    This reads the whole run for each such beat, so pass only the beats that the story keeps.
    """
    for beat in (it for it in beats if it.kind == "broken" and it.draft.reason.endswith(_RULE_IS_OFF)):
        event = timeline.event(beat.position)
        if not isinstance(event, e.InvariantBroken):
            continue
        if event.invariant == "State Machine Safety":
            first, *rest = first_sentence_and_rest(broken_beat(timeline, beat.position, event).reason)
            beat.draft = Draft(first, sentences(*rest, _RULE_IS_OFF))
        elif event.invariant in ("Linearizable Read", "Log Matching"):
            evidence = broken_beat(timeline, beat.position, event).reason.removeprefix(beat.draft.sentence)
            beat.draft = Draft(beat.draft.sentence, sentences(evidence.strip(), _RULE_IS_OFF))


class Invariants:
    """Creates a beat for each broken invariant."""

    def __init__(self, walk: Walk) -> None:
        self.walk = walk
        self.handlers: Handlers = {e.InvariantBroken: self.broken}

    def broken(self, event: e.InvariantBroken) -> None:
        """Add a beat for a broken invariant."""
        self.walk.note(Beat("broken", *self.walk.now, node=event.node or "", draft=self._draft(event)))

    def _draft(self, event: e.InvariantBroken) -> Draft:
        """Say what is broken. If a disabled rule or a lease can explain it, say so in the reason."""
        cluster, is_old_read = self.walk.cluster, event.invariant == "Linearizable Read"
        rivals = several_leaders(cluster, event.node or "") if event.invariant == "Election Safety" else ""
        text = rivals or broken_words(event)
        off, variants = set(cluster.off), [it for it in VARIANTS_BY_ID.values() if it.id in cluster.off]
        if off == {"no-pre-vote"}:
            return Draft(text, tr("PreVote, an extension of Raft, is off in this run."))
        if off == {"no-sessions"}:
            return Draft(text, tr("In this cluster, no node checks whether a request has already run."))
        if off == {"lease-without-drift"} and is_old_read:
            return self._lease_read(event.node, text)
        if len(variants) == 1 and event.invariant == "Liveness":
            return Draft(text, tr("A rule is off, so this happens: {sentence}", sentence=variants[0].sentence))
        if off:
            first, *details = first_sentence_and_rest(text)  # Two sentences don't fit into the first line.
            return Draft(first, sentences(*details, _RULE_IS_OFF))
        if is_old_read and cluster.parameters.read_mode == "lease":
            return Draft(text, tr("A lease is safe only if all clocks run at about the same speed."))
        return Draft(text)

    def _lease_read(self, name: str | None, usual: str) -> Draft:
        """Return the words for an old read because of a lease. Without two values to show, keep the `usual` text."""
        walk, because = self.walk, tr("{node}'s lease lasts too long, but {node} trusts it.", node=name)
        reads = Past(walk.timeline, walk.position).back(e.ReadAnswered, node=name)
        read = next((it for _, it in reads), None)
        newest = max(walk.cluster.nodes.values(), key=lambda it: it.last_applied)
        new = newest.machine.value(read.key) if read else None
        if not (read and read.value and new) or new == read.value:
            return Draft(usual, because)
        key = read.key
        text = tr("{node} answers a read with old data: `{key}={value}`.", node=name, key=key, value=read.value)
        newer = tr("{node} has already applied a newer command, `{key}={value}`.", node=newest.name, key=key, value=new)
        return Draft(text, sentences(newer, because))
