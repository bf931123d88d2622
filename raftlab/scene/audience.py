"""Fit the captions of a show to its audience: beginners who don't know terms yet, or the people in a lecture."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from raftlab.core.model import CANDIDATE
from raftlab.language import listed, sentences, tr, tr_count
from raftlab.scene.lecture.tickets import buyer_without_ticket
from raftlab.scene.reach import reached
from raftlab.scene.story.beat_families import Commit, OldEntry
from raftlab.scene.story.entries.commits import confirmed_copies
from raftlab.scene.words import RING, as_sentence, entry_name

if TYPE_CHECKING:
    from raftlab.scene.picture import Picture
    from raftlab.scene.story import Beat, Story
    from raftlab.trace import Timeline

OLD_ENTRY: Final = tr("For safety, an older term's entry waits until a new entry is committed.")


def simplify_commit(beat: Beat, timeline: Timeline, *, is_lecture: bool) -> None:
    """Give a beat the caption for people who don't know the commit rule (5.4.2) yet."""
    beat.wording.is_simple = True
    if beat.wording.simple_reason is not None:
        beat.reason = beat.wording.simple_reason
    if isinstance(beat, OldEntry):
        entry = timeline.state(beat.position).nodes[beat.node].log.entry(beat.index)
        if is_lecture and entry:
            beat.sentence = tr("{node} can't commit {what} yet.", node=beat.node, what=entry_name(entry))
            beat.reason = OLD_ENTRY
        else:
            beat.sentence = as_sentence(tr("{node} can't commit entry {index} yet.", node=beat.node, index=beat.index))
            beat.reason = tr("A new leader commits older entries only together with a new entry. Lesson 11 shows why.")
    elif isinstance(beat, Commit) and beat.commits_older:
        if is_lecture:
            beat.reason = tr("A majority has an entry of the leader's own term. So all earlier entries are safe, too.")
        else:
            beat.reason = tr("A majority has a new entry. So the new entry and all entries before it are safe.")


def authors_reasons(story: Story) -> set[str]:
    """Return the reasons that a story's author has written."""
    return {tr(line.why) for line in story.lines if line.why}


def remove_terms(story: Story, *, explains_ring: bool) -> None:
    """Give the beats their sentences without a term, and drop each reason that names a term.

    Without terms, people need other hints: what a candidate's ring means, and who the rivals and the old leader are.
    """
    ring = RING if explains_ring else ""
    for beat in story.beats:
        beat.sentence = beat.wording.without_term or beat.sentence
        if beat.is_about("elect.start", "elect.two") and beat.reason not in authors_reasons(story):
            beat.reason, ring = ring, ""  # Explain the ring only once.
        elif re.search(rf"(?i)(?<![a-z]){tr('term')}s?(?![a-z])", beat.reason):
            beat.reason = ""
        if hint := _about_rivals(beat, story.timeline):
            beat.reason = sentences(beat.reason, hint)


def _about_rivals(beat: Beat, timeline: Timeline) -> str:
    """Return a sentence about the old leader after a win, or about the other candidates after a lost election."""
    if beat.is_about("elect.win") and (old := timeline.state(beat.position).leaders()[1:]):
        return tr("The grey crown marks the old leader, {node}. It doesn't know about this election.", node=old[0].name)
    if beat.is_about("elect.lost"):
        nodes = timeline.state(beat.position).nodes.values()
        if rivals := [it.name for it in nodes if it.role is CANDIDATE and it.name != beat.node]:
            return tr_count(
                "{nodes} asks for votes, too.", "{nodes} ask for votes, too.", len(rivals), nodes=listed(rivals)
            )
    return ""


def surprise_of_commit(beat: Commit, timeline: Timeline, term: int, before: Picture, after: Picture) -> str:
    """Return a reason for a commit in `term` that fills an entry which people don't expect. Otherwise return "".

    Such an entry is from an older term and its buyer gets no ticket, or it is on a node that the leader can't reach.
    If the older entries were already filled, return the usual reason. Otherwise they would seem to have been unsafe.
    """
    dashed = {(row.name, it.index, it.term) for row in before.rows for it in row.log if it.state == "waiting"}
    committed = ((row.name, it) for row in after.rows for it in row.log if it.state == "committed")
    filled = [(name, it) for name, it in committed if (name, it.index, it.term) in dashed]
    informed = {*reached(timeline.state(beat.position), beat.node), *beat.voters}
    uninformed = [(name, it) for name, it in filled if name not in informed]
    older = [it for _, it in filled if it.term < term and it.index != beat.index]
    if unsold := [it for it in older if buyer_without_ticket(timeline, it)]:
        last = max(unsold, key=lambda it: it.index)
        text = tr("{what} is committed, too. But nobody has told {person}, so {person} must ask again for the ticket.")
        if beat.commits_older and not uninformed:
            text = tr(
                "An entry of the leader's own term also commits {what}. Nobody has told {person}, who must ask again."
            )
        return text.format(what=f"`{last.text}`", person=buyer_without_ticket(timeline, last))
    if uninformed:
        last = max((it for _, it in uninformed), key=lambda it: it.index)
        text = tr("{what} is committed. But {who} can't know about the commit.")
        if last.index != beat.index:
            text = tr("{what} is committed, too. But {who} can't know about the commit.")
        who = listed(sorted(name for name, it in uninformed if it.index == last.index))
        return text.format(what=f"`{last.text}`", who=who)
    return confirmed_copies(beat) if beat.commits_older and not older else ""


def before_commit(beat: Commit, timeline: Timeline, shown: Picture, *, is_lecture: bool, hides_terms: bool) -> str:
    """Return the sentence that says what a leader waits for. `shown` is on the screen when the beat begins."""
    node, index = beat.node, beat.index
    leader = timeline.state(beat.position).nodes[node]
    entry = leader.log.entry(index)
    last = leader.log.entry(leader.commit_index) if leader.commit_index >= index else None
    counts_copies = last and last.term != leader.current_term  # Only a wrong rule commits an old entry alone.
    if entry and entry.term != leader.current_term and not (hides_terms or counts_copies):
        if beat.wording.is_simple:
            return tr("{node} waits until a majority has a new entry.", node=node)
        return tr("{node} waits until a majority has an entry of its own term.", node=node)
    # We quote only a command such as `x=Ann`. A name alone would sound like a person.
    if entry and is_lecture and "=" in entry.text:
        return tr("{node} waits until a majority has confirmed {what}.", node=node, what=entry_name(entry))
    author_skips_arrival = beat.wording.is_written and all(it.index != index for row in shown.rows for it in row.log)
    if entry and author_skips_arrival and "=" in entry_name(entry):
        return tr("A client sends {what}. {node} waits for a majority.", node=node, what=entry_name(entry))
    return tr("{node} waits until a majority has confirmed entry {index}.", node=node, index=index)
