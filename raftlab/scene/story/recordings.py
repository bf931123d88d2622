"""Adapt a story to a recording of your own Raft. Such a recording shows no timers, messages or disks."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.language import shown, tr
from raftlab.scene.kinds import ALWAYS
from raftlab.scene.story.beat import Draft
from raftlab.scene.story.beat_families import Commit, EntryBeat, ManyWins, Proof, SplitVote
from raftlab.scene.words import list_or_count

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.scene.story.beat import Beat
    from raftlab.trace import Timeline


NOT_RECORDED: Final = ("elect.lost", "elect.split", "elect.pair", "entry.send", "entry.yes", "entry.wait")
"""These kinds of beats are only about messages, such as the votes that reach a loser. A recording doesn't get them."""
_BEFORE_A_PROOF: Final = (
    "fault", "elect.start", "elect.win", "elect.many", "down.term", "log.drop", "snap.", "entry.can", "entry.commit",
)  # fmt: skip
"""These kinds of beats help to understand how a rule breaks."""
_MOST_BEFORE_A_PROOF: Final = 5


def recorded_draft(beat: Beat) -> Draft:
    """Return the beat's draft, without the words about things that a recording doesn't show."""
    node, term, draft = beat.node, beat.term, beat.draft
    if beat.is_about("elect.start", "elect.again"):
        return Draft(tr("{node} starts an election in term {term}.", node=node, term=term))
    if isinstance(beat, SplitVote):
        who = list_or_count(sorted(beat.votes_by_candidate))
        return Draft(tr("{who} are candidates in term {term}.", who=who, term=term))
    if isinstance(beat, ManyWins):
        return replace(draft, sentence=tr("The nodes elect a leader {count} more times.", count=beat.count))
    if beat.is_about("down.term"):
        return replace(draft, sentence=tr("{node} moves to term {term} and steps down.", node=node, term=term))
    if isinstance(beat, Commit) and beat.is_about("entry.commit", "entry.can"):
        reason = tr("The recording shows entry {index} on {share} nodes.", index=beat.index, share=beat.share)
        return Draft(tr("{node} commits {what}.", node=node, what=beat.what), reason)
    if isinstance(beat, EntryBeat) and beat.is_about("snap.have"):
        return Draft(tr("{node} now has a snapshot up to entry {index}.", node=node, index=beat.index))
    return replace(draft, reason="") if beat.is_about("elect.votes", "log.drop", "log.catchup", "fault") else draft


def way_to_proof(timeline: Timeline, possible: list[Beat], broken: e.InvariantBroken) -> list[Beat]:
    """Return the last few beats that lead to a broken rule. `possible` has all beats before the rule breaks."""
    # A line that proves the broken rule gets no normal beat, because the usual reason may be false for it.
    proofs = {timeline.origin(at) for at, _ in broken.proofs}
    beats = [it for it in possible if it.is_about(*_BEFORE_A_PROOF) and timeline.origin(it.position) not in proofs]
    # An election that starts after another node has won its term would hide the winner.
    wins = {
        win.term: at
        for at in timeline.postings("BecameLeader")
        if isinstance(win := timeline.event(at), e.BecameLeader)
    }
    beats = [it for it in beats if not (it.is_about("elect.start") and wins.get(it.term, it.position) < it.position)]
    return beats[-_MOST_BEFORE_A_PROOF:]


def proof_beats(timeline: Timeline, position: int, broken: e.InvariantBroken) -> Iterator[Proof]:
    """Yield a beat for each event that proves a broken rule, and then the verdict at `position`."""
    for number, (at, text) in enumerate(broken.proofs):
        origin = timeline.origin(at)
        reason = tr("This is line {line} of the recording.", line=origin.line) if origin else ""
        # The last event gets the highest weight, so that a preview of the run shows it.
        yield Proof("proof", at, timeline.time_of(at), shown(text), reason, ALWAYS + number, broken=broken)
    sentence = tr("{sentence}.", sentence=shown(broken.text))
    reason = tr("This breaks the rule {invariant}.", invariant=shown(broken.invariant))
    yield Proof("proven", position, broken.at_us, sentence, reason, ALWAYS, broken=broken)
