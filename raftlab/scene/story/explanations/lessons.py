"""Add the explanations that learners need: in some lessons, and in the story of `etcd up`."""

from __future__ import annotations

from itertools import groupby, pairwise
from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.model import CANDIDATE
from raftlab.core.quorum import uncounted_voters
from raftlab.language import listed, sentence_count, sentences, tr, tr_count
from raftlab.scene.story.beat_families import Answers, Commit
from raftlab.scene.words import as_sentence
from raftlab.view.message_words import change_text

if TYPE_CHECKING:
    from collections.abc import Iterable

    from raftlab.core.store import Result
    from raftlab.scene.story.beat import Beat
    from raftlab.trace import Timeline


_MOST_SENTENCES: Final = 2
"""A win's reason has room for this many sentences."""


def explain_late_votes(timeline: Timeline, beats: list[Beat]) -> None:
    """If a winner hasn't counted a vote yet, say so. Otherwise the missing arrow would look like a refusal."""
    for win in (it for it in beats if it.is_about("elect.win") and sentence_count(it.reason) < _MOST_SENTENCES):
        name = win.node
        if late := uncounted_voters(timeline.state(win.position), name):
            text = tr_count(
                "{node} doesn't need {late}'s late vote.",
                "{node} doesn't need the late votes of {late}.",
                len(late), late=listed(late), node=name,
            )  # fmt: skip
            if len(late) == 1 and len(late[0]) == 1:  # Alone, the name "a" would look like the English article.
                text = tr("{node} doesn't need the late vote of node {late}.", late=late[0], node=name)
            win.reason = sentences(win.reason, as_sentence(text))


def _results_in(timeline: Timeline) -> dict[int, Result]:
    """Map the index of each applied entry to its result."""
    found: dict[int, Result] = {}
    for event in map(timeline.event, (*timeline.postings("EntryApplied"), *timeline.postings("EntriesApplied"))):
        if isinstance(event, e.EntryApplied):
            found[event.index] = event.result
        elif isinstance(event, e.EntriesApplied):
            found.update(enumerate(event.results, event.first))
    return found


def outcomes_in(timeline: Timeline) -> dict[int, str]:
    """Map the index of each applied entry to its outcome, such as "ok"."""
    return {index: it.outcome for index, it in _results_in(timeline).items()}


def explain_results(timeline: Timeline, beats: list[Beat]) -> None:
    """At the commit of a transaction or of a lease's end, say what this entry does."""
    results = _results_in(timeline)
    commits = (it for it in beats if isinstance(it, Commit) and it.is_about("entry.commit", "entry.can"))
    explained = [it for it in commits if not it.wording.is_written and it.index in results]
    for beat in explained:
        entry = timeline.state(beat.position).nodes[beat.node].log.entry(beat.index)
        text, result = entry.text if entry else "", results[beat.index]
        if result.outcome in ("ok", "else") and text.startswith("if "):
            if beat.kind == "entry.can":  # The usual sentence ends before the commit.
                beat.sentence = tr("{node} commits {what}.", node=beat.node, what=beat.what)
            beat.reason = _transaction_result(text, result)
        elif result.outcome == "ok" and text.startswith("lease revoke"):  # not translated
            beat.reason = tr("This entry ends the lease, and deletes its keys.")
    for _, group in groupby(explained, lambda it: it.position):
        first, *later = together = list(group)
        if later:  # One event commits these entries, so the first picture and its table already show all results.
            text = tr("{node} commits entries {indices} together.")
            first.sentence = text.format(node=first.node, indices=listed([str(it.index) for it in together]))
            first.reason = _changes(results[it.index] for it in together)
        for before, beat in pairwise(together):
            text = tr("{node} has applied entry {index} after entry {before}.")
            beat.sentence = text.format(node=beat.node, index=beat.index, before=before.index)


def _transaction_result(command: str, result: Result) -> str:
    """Say whether a transaction's condition is true, and which values change."""
    condition = command.removeprefix("if ").partition(" then ")[0]  # not translated
    true, false = tr("The condition `{text}` is true."), tr("The condition `{text}` is false (✗).")
    text = true if result.outcome == "ok" else false
    return sentences(text.format(text=condition), _changes([result]))


def _changes(results: Iterable[Result]) -> str:
    """Say which values these results change."""
    changes = [change_text(it.key, it.value) for result in results for it in result.changes]
    return sentences(*(tr("{sentence}.", sentence=it) for it in changes)) or tr("Nothing changes.")


def name_old_candidates(timeline: Timeline, beats: list[Beat]) -> None:
    """In a split vote, name each node that is still a candidate in a lower term."""
    for beat in (it for it in beats if it.is_about("elect.two", "elect.split") and not it.wording.is_written):
        candidates = (it for it in timeline.state(beat.position).nodes.values() if it.role is CANDIDATE)
        if old := [it.name for it in candidates if it.current_term < beat.term]:
            text = tr_count(
                "{nodes} is still a candidate in a lower term.",
                "{nodes} are still candidates in a lower term.",
                len(old),
                nodes=listed(old),
            )
            beat.reason = sentences(beat.reason, text)


def explain_terms(timeline: Timeline, beats: list[Beat]) -> None:
    """Explain in some beats what a Raft term means. Perhaps a user of `etcd up` hasn't done the lessons."""
    for number, win in enumerate(it for it in beats if it.is_about("elect.win")):
        leaders = timeline.state(win.position).leaders()
        if old := next((it for it in leaders if it.current_term < win.term), None):
            text = tr(
                "{old} is still the leader of the older term {term}. "
                "This is safe: without a majority, {old} can't commit new entries."
            )
            win.reason = sentences(win.reason, text.format(old=old.name, term=old.current_term))
        elif number == 0:
            win.reason = sentences(win.reason, tr("A term is the number of an election period."))
    for beat in beats:
        if isinstance(beat, Answers) and beat.refusal_reason == "log":
            beat.reason = tr("{node}'s log is behind. A high term isn't enough to get a vote.", node=beat.node)
