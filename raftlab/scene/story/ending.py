"""Make the last beat of a story. It describes the final state, sums up the scenario, or names a broken guarantee."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.origin import RANDOM_RUN
from raftlab.language import sentences, tr
from raftlab.scene.kinds import ALWAYS
from raftlab.scene.reach import longer_logs
from raftlab.scene.story.beat import Beat, Draft
from raftlab.scene.story.invariants import broken_words
from raftlab.scene.story.searched.broken import broken_sentence
from raftlab.scene.story.status import (
    no_majority,
    rival_leaders,
    status,
    why_it_leads,
    why_leader_is_stuck,
    why_logs_differ,
    why_nobody_takes_over,
    why_nobody_wins,
    why_request_waits,
)
from raftlab.scene.words import first_sentence_and_rest

if TYPE_CHECKING:
    from raftlab.scene.story.observers import Observed
    from raftlab.trace import Timeline

_EARLIER: Final = {
    "Leader Completeness": tr("Earlier, a leader didn't have a committed entry."),
    "Own Term": tr("Earlier, a leader committed an old entry too soon."),
    "State Machine Safety": tr("Earlier, nodes began to disagree about a committed entry."),
    "Linearizable Read": tr("Earlier, a node answered a read with old data."),
    "At Most Once": tr("Earlier, a request took effect more than once."),
}
"""A lecture uses these sentences, because its students don't know the names of the guarantees."""


def last_beat(timeline: Timeline, observed: Observed, teaches: str, *, is_lecture: bool) -> Beat:
    """Return the last beat. `teaches` has the two sentences that sum up the scenario, or is ""."""
    cluster, end = observed.cluster, observed.end
    beat = Beat("stays", end, timeline.time_of(end), weight=ALWAYS)
    # The usual sentence could hide that a guarantee is broken. So we replace it, unless it names rival leaders.
    if not rival_leaders(cluster) and (damage := damage_in(timeline, end)) is not None:
        beat.draft = _damage_draft(timeline, observed, damage, is_lecture=is_lecture)
        return beat
    beat.wording.is_summary = bool(teaches) and not cluster.off  # If a rule is off, `teaches` can be false.
    text, *rest = first_sentence_and_rest(teaches) if beat.wording.is_summary else [status(cluster)]
    because = sentences(*rest)
    if timeline.header.is_live_etcd:
        because = why_it_leads(cluster)
    elif not teaches and timeline.header.is_simulation:
        because = why_nobody_takes_over(cluster) or no_majority(cluster) or why_nobody_wins(cluster)
        because = because or why_logs_differ(cluster)
        if not is_lecture and longer_logs(cluster) and (leader := cluster.leader()):
            beat.look.lit_index = leader.log.last_index + 1  # A narrow picture must show where the extra entries begin.
        if not (because or is_lecture):  # A lecture's last picture says what has become of the buyers.
            because = why_request_waits(cluster) or why_leader_is_stuck(cluster)
    beat.draft = Draft(text if text.endswith((".", "。")) else tr("{sentence}.", sentence=text), because)
    return beat


def damage_in(timeline: Timeline, end: int) -> int | None:
    """Return the position of a run's damage up to the position `end`, or None if the run breaks no guarantee.

    One broken guarantee often leads to another. So the damage is the first break of the guarantee that breaks last.
    """
    first: dict[str, int] = {}
    for position in timeline.postings("InvariantBroken"):
        if position <= end and isinstance(broken := timeline.event(position), e.InvariantBroken):
            first.setdefault(broken.invariant, position)
    return max(first.values(), default=None)


def _damage_draft(timeline: Timeline, observed: Observed, damage: int, *, is_lecture: bool) -> Draft:
    """Return the words for the last beat of a run that breaks a guarantee at the position `damage`."""
    broken = timeline.event(damage)
    assert isinstance(broken, e.InvariantBroken)
    if is_lecture and observed.cluster.off and broken.invariant in _EARLIER:
        return Draft(_EARLIER[broken.invariant], tr("Raft must never let this happen. But a rule is off in this run."))
    texts = (it.draft.sentence for it in observed.beats if it.is_about("broken") and it.position == damage)
    what = next(texts, broken_words(broken))
    verdict = broken_sentence(broken)
    if broken.invariant == "Liveness" or timeline.header.scenario == RANDOM_RUN:  # An earlier beat has the details.
        return Draft(verdict)
    if timeline.time_of(observed.end) == broken.at_us:
        first, *rest = first_sentence_and_rest(what)
        return Draft(first, sentences(*rest, verdict))
    if broken.invariant == "At Most Once":  # As a headline, this name reads like "the run breaks at most once".
        return Draft(_EARLIER[broken.invariant], verdict)
    return Draft(verdict, tr("This is what went wrong: {sentence}", sentence=what))
