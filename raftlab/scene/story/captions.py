"""Turn the drafts of a story's beats into their captions.

A caption has two lines: `Beat.sentence` and `Beat.reason`. The words get there in this order:

1. The observer that creates a beat writes its `Beat.draft`. It knows the events, but not which beats the story keeps.
2. An author can set the sentence or the reason directly (`story.lines`). The draft never overwrites these words.
3. `invariants.name_evidence` and then `write_captions` adapt the drafts of the kept beats. Each becomes a caption.
4. `story.choose.tell` adds explanations for a running etcd or a random run. `scene.audience` adapts the words to the
   audience of a lesson or a lecture.
5. The screen that plays the story can rewrite the caption. Each line lists its rewrites from the first to the last:
   - a lesson: `session.lesson.playlist.adapt_beats`, `session.lesson.details.add_details`, and for a step
     that has ended, `session.lesson.show.LessonShow.show_last_picture`
   - a live action: `session.action_effects.ActionEffects.show`, which also asks the `session.live_questions`
   - a lecture: the rewrites of a live action, if there is one, then the remarks in `session.presenter.story`
   - the game: `session.room.secret_run` or `session.room.trial`
   - the home page: `web.pages.home.Home.view`

Backticks in a caption mark a command. `acts.choosing` and `story.after_action` look for them in the finished words,
because an author's words can name a command, too. So a new sentence or a translation must keep the backticks.

Beats without a draft skip the steps 1 and 3. They get their captions when they are created.
"""

from __future__ import annotations

from itertools import pairwise
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.quorum import is_quorum
from raftlab.language import tr
from raftlab.scene.story.beat_families import (
    ClientBeat,
    Commit,
    ElectionBeat,
    ElectionResult,
    RepeatedElection,
    SplitVote,
)
from raftlab.scene.story.recordings import recorded_draft
from raftlab.scene.words import as_sentence, tight

if TYPE_CHECKING:
    from collections.abc import Collection

    from raftlab.scene.story.beat import Beat, Draft


_BY_RULES: Final = ("elect.win", "elect.pair", "elect.split", "elect.lost", "entry.", "conf.", "read.", "log.drop")
"""The usual reasons of these kinds of beats are true only if the nodes follow the rules of Raft."""


def write_captions(beats: list[Beat], *, has_rule_off: bool, is_own_raft: bool) -> None:
    """Write the caption of each beat that has a draft and no sentence yet."""
    _name_terms_of_lost_elections(beats)
    _name_leader_once(beats)
    general_reasons: set[str] = set()
    for beat in beats:
        if beat.sentence or not beat.draft.sentence:
            continue
        draft = _with_tries(beat, beats) if isinstance(beat, RepeatedElection) else beat.draft
        if is_own_raft:
            draft = recorded_draft(beat)
        if isinstance(beat, ElectionBeat | Commit) and beat.is_alone:
            draft = _for_only_voter(beat, draft)
        usual = draft.reason if _has_usual_reason(beat, has_rule_off=has_rule_off) else ""
        beat.sentence = as_sentence(tight(draft.sentence))
        beat.reason = beat.reason or draft.sure_reason or tight(usual.strip())
        if beat.reason in general_reasons:
            beat.reason = ""
        elif not any(map(str.isdigit, beat.reason)):
            general_reasons.add(beat.reason)  # The story repeats only reasons with a digit, as in "n1" or "term 2".


def _name_terms_of_lost_elections(beats: list[Beat]) -> None:
    """If the starts of several lost elections have the same sentence, name their terms to tell them apart."""
    won = {(it.node, it.term) for it in beats if it.is_about("elect.win")}
    lost = [it for it in beats if it.is_about("elect.start") and (it.node, it.term) not in won]
    texts = [it.draft.sentence for it in lost]
    for beat in [it for it in lost if texts.count(it.draft.sentence) > 1]:
        text = tr("{node} asks for votes in term {term}.", node=beat.node, term=beat.term)
        beat.draft = replace(beat.draft, sentence=text)


def _name_leader_once(beats: list[Beat]) -> None:
    """If the answer that names the leader has its own beat, take this answer out of the request's beat."""
    for asks, hint in pairwise(beats):
        if isinstance(asks, ClientBeat) and hint.is_about("client.hint") and asks.position + 1 == hint.position:
            if asks.is_about("client.again"):
                text = tr("{client} sends {what} again.", client=asks.client, what=asks.label)
                asks.draft = replace(asks.draft, sentence=text)
            elif asks.is_about("client.ask"):
                asks.draft = replace(asks.draft, reason="")


def _with_tries(again: RepeatedElection, beats: list[Beat]) -> Draft:
    """Return the beat's draft. It says "again and again" if the node has tried several times since its last beat."""
    own = (it.position for it in beats if it.position < again.position and again.node in _candidates(it))
    since = max(own, default=0)
    if sum(since < position <= again.position for position in again.election_positions) < 2:
        return again.draft
    return replace(again.draft, sentence=tr("{node} asks for votes again and again.", node=again.node))


def _candidates(beat: Beat) -> Collection[str]:
    """Return the nodes whose election the beat shows."""
    if isinstance(beat, SplitVote):
        return beat.votes_by_candidate
    return [beat.node] if beat.is_about("elect.") else []


def _for_only_voter(beat: Beat, draft: Draft) -> Draft:
    """Return the draft for a node that needs no vote and no confirmation from another node."""
    if isinstance(beat, Commit) and beat.is_about("entry.can"):
        draft = replace(draft, sentence=tr("{node} commits {what}.", node=beat.node, what=beat.what))
    return replace(draft, reason=tr("It is the only voter."))


def _has_usual_reason(beat: Beat, *, has_rule_off: bool) -> bool:
    """Return whether we can be sure that the usual reason of a beat is true."""
    if has_rule_off and beat.is_about(*_BY_RULES):
        return False
    if isinstance(beat, Commit) and beat.is_about("entry.commit"):  # Log files don't always show the confirmations.
        return is_quorum(beat.config, beat.voters)
    return not (isinstance(beat, ElectionResult) and beat.has_unknown_votes)
