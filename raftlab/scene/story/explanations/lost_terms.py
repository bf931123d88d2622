"""Explain the terms that nobody wins, so that the term in the picture never jumps without a reason."""

from __future__ import annotations

from itertools import pairwise
from typing import TYPE_CHECKING, Final

from raftlab.core import events as e
from raftlab.core.messages import RequestVote
from raftlab.core.model import CANDIDATE, CRASHED
from raftlab.core.quorum import counted_voters, uncounted_voters, voters_of
from raftlab.language import listed, sentence_count, sentences, tr, tr_count
from raftlab.scene.reach import (
    commits_lists_first,
    config_of,
    has_majority,
    is_voter,
    members,
    messages_on_their_way,
    runs,
)
from raftlab.scene.story.beat import Beat
from raftlab.scene.story.beat_families import ElectionBeat, ElectionResult, SplitVote, StepDown
from raftlab.scene.words import list_or_count
from raftlab.view.voter_words import count_words, need_words

if TYPE_CHECKING:
    from raftlab.core.model import Cluster
    from raftlab.trace import Timeline


_NAMED_TERMS: Final = 3
"""A sentence lists at most this many terms. For more, it names the first and the last one."""
_MOST_SENTENCES: Final = 3
"""A reason has room for this many sentences."""


def _term_at(timeline: Timeline, position: int) -> int:
    """Return the term of the node whose event is at `position`."""
    return timeline.state(position).nodes[str(timeline.event(position).node)].current_term


def won_terms(timeline: Timeline) -> set[int]:
    """Return all terms that have a leader in this run."""
    return {_term_at(timeline, at) for at in timeline.postings("BecameLeader")}


def explain_gaps(timeline: Timeline, beats: list[Beat]) -> None:
    """Rewrite the reasons of a lecture's beats, so that they explain what the beats skip, above all lost terms."""
    if timeline.header.modified:
        return  # These reasons rely on the rules of Raft.
    wins = {at: _term_at(timeline, at) for at in timeline.postings("BecameLeader")}
    for beat in beats:
        last_won = max((term for at, term in wins.items() if at < beat.position), default=0)
        if isinstance(beat, ElectionResult) and beat.is_about("elect.win"):
            beat.reason = sentences(_why_it_wins(timeline, beat, last_won) or beat.reason, empty_entry(timeline, beat))
        elif isinstance(beat, ElectionBeat) and beat.is_about("elect.start", "elect.two", "elect.again"):
            beat.reason = _why_this_term(timeline, beat, last_won) or beat.reason
        elif beat.is_about("elect.no") and beat.term not in wins.values():
            beat.reason = sentences(beat.reason, _other_votes(timeline, beat))
        elif beat.is_about("entry.copy") and not beat.reason:
            beat.reason = tr("A leader also copies its entries from older terms.")
        elif beat.is_about("conf.new"):
            beat.sentence = _after_joint_commit(timeline, beat) or beat.sentence
        elif isinstance(beat, StepDown):
            beat.reason = sentences(beat.reason, _former_voter(timeline, beat))


def _after_joint_commit(timeline: Timeline, beat: Beat) -> str:
    """If a leader adds the new list because it has committed both lists, say so. Otherwise return ""."""
    before = timeline.state(timeline.step_start(beat.position) - 1)
    if before.nodes[beat.node].config.outgoing and not commits_lists_first(before):
        return tr('"old+new" is committed. So {node} adds the entry "new".', node=beat.node)
    return ""


def _why_it_wins(timeline: Timeline, beat: ElectionResult, won: int) -> str:
    """If nodes have refused other candidates since term `won` because of their logs, compare them with the winner."""
    refusals = (timeline.event(at) for at in timeline.postings("VoteRefused") if at < beat.position)
    behind = {it.candidate for it in refusals if isinstance(it, e.VoteRefused) and it.reason == "log" and it.term > won}
    logs = {name: (it.log.last_term, it.log.last_index) for name, it in timeline.state(beat.position).nodes.items()}
    node = beat.node
    if not (older := sorted(it for it in behind if logs[it] < logs[node])):
        return ""
    text = tr("{node} has a newer log than {nodes}, and gets {count} votes. That is a majority.")
    return text.format(node=node, count=beat.share, nodes=list_or_count(older))


def empty_entry(timeline: Timeline, beat: Beat) -> str:
    """If the winner of an election begins its term with an empty entry, say so. Otherwise return ""."""
    node = timeline.state(timeline.index_at(beat.at_us)).nodes[beat.node]
    if any(it.kind == "noop" and it.term == beat.term for it in node.log):
        return tr("{node} adds an empty entry (–).", node=node.name)
    return ""


def _why_this_term(timeline: Timeline, beat: ElectionBeat, won: int) -> str:
    """Explain a candidate's term, if the term doesn't follow the last leader's term `won`.

    If the running nodes use different lists of voters, also name the candidate's list.
    """
    cluster, node, term = timeline.state(beat.position), beat.node, beat.term
    if term <= won + 1:
        return _missed_removal(cluster, node) or _own_list(cluster, node)
    terms = [str(it) for it in range(won + 1, term)]
    failed = tr_count("Nobody has won term {terms}.", "Nobody has won terms {terms}.", len(terms), terms=listed(terms))
    if len(terms) > _NAMED_TERMS:
        failed = tr("Nobody has won terms {first} to {last}.", first=terms[0], last=terms[-1])
    text = tr("In term {term}, a candidate again needs {needs} votes.", term=term, needs=need_words(beat.config))
    return sentences(failed, _own_list(cluster, node) or text)


def _missed_removal(cluster: Cluster, node: str) -> str:
    """If a candidate doesn't know that the leader has removed it, say why it starts. Otherwise return ""."""
    leader = cluster.leader()
    if leader and node not in leader.config.members() and cluster.nodes[node].log.last_index < leader.config_index:
        return tr(
            "{node} never got the entry that removes it. It gets no heartbeats, so its timer has run out.", node=node
        )
    return ""


def _own_list(cluster: Cluster, node: str) -> str:
    """If other running nodes use another list of voters, say whose votes a candidate needs. Otherwise return ""."""
    own = config_of(cluster, node)
    configs = {name: config_of(cluster, name) for name in cluster.nodes if runs(cluster, name)}
    own_lists = (set(own.voters), set(own.outgoing))
    others = [name for name, it in configs.items() if (set(it.voters), set(it.outgoing)) != own_lists]
    if not others:
        return ""
    needs = tr("{node} needs a majority of {voters}.", node=node, voters=listed(sorted(own.voters)))
    if own.outgoing:
        needs = tr("{node} needs majorities of the old and the new voters.", node=node)
    nodes = list_or_count(others)
    differ = tr_count("But {nodes} uses another list.", "But {nodes} use another list.", len(others), nodes=nodes)
    return sentences(needs, differ)


def _other_votes(timeline: Timeline, refusal: Beat) -> str:
    """Name the nodes that have voted for a refused candidate, if it hasn't counted them yet. Otherwise return ""."""
    late = uncounted_voters(timeline.state(timeline.index_at(refusal.at_us)), refusal.node)
    return tr("A yes from {nodes} won't be enough.", nodes=listed(late)) if late else ""


def _former_voter(timeline: Timeline, beat: StepDown) -> str:
    """If a leader steps down because of a node that is a voter only in its own list, say so. Otherwise return ""."""
    cluster, leader, node = timeline.state(beat.position), beat.node, beat.sender
    if node and node in {*voters_of(config_of(cluster, node))} - {*voters_of(config_of(cluster, leader))}:
        return tr("{node} counts itself as a voter, but {leader} doesn't count it.", node=node, leader=leader)
    return ""


def delay_losses(timeline: Timeline, beats: list[Beat]) -> None:
    """Move each beat of a lost election to the time when the candidate's requests have reached the crashed nodes.

    The teacher can restart a node at this beat. If a request were still on its way, this node could vote, and the
    candidate could win after we have said that it lost. A beat never moves past the next beat.
    """
    for beat, following in pairwise(beats):
        if not beat.is_about("elect.lost"):
            continue
        cluster = timeline.state(timeline.index_at(beat.at_us))
        crashed = {it.name for it in cluster.nodes.values() if it.status is CRASHED}
        for it in messages_on_their_way(cluster):
            if it.node == beat.node and it.to in crashed and it.due_us and beat.at_us < it.due_us < following.at_us:
                beat.position, beat.at_us = timeline.index_at(it.due_us), it.due_us


def with_open_election(timeline: Timeline, beats: list[Beat], action: int, seen: list[Beat]) -> list[Beat]:
    """If the action comes during an election that nobody wins, return the beats and one more beat that says so."""
    term = max(it.current_term for it in timeline.state(action).nodes.values())
    later = (at for at in timeline.postings("BecameCandidate") if at > action and _term_at(timeline, at) > term)
    end = timeline.step_start(next(later, 0)) - 1  # The next term begins after this position. Without one, it is -1.
    sentence = tr("Nobody wins term {term}.", term=term)
    has_result = any(it.term == term and it.is_about("elect.lost", "elect.split", "custom") for it in seen)
    has_authors_result = any(it.sentence.startswith(sentence) for it in seen)  # An author's beat has no term.
    if term in won_terms(timeline) or has_result or has_authors_result:
        return beats
    # A beat about this election says enough. And we don't want to interrupt the beats of another election.
    is_in_the_way = any(it.is_about("elect.") and (it.term == term or it.position <= end) for it in beats)
    if is_in_the_way or not beats[0].position <= end < beats[-1].position:
        return beats
    cluster = timeline.state(end)
    counts = [
        tr("{node} has {count} votes.", node=name, count=count_words(config_of(cluster, name), counted_voters(node)))
        for name, node in cluster.nodes.items()
        if node.role is CANDIDATE and node.current_term == term
    ]
    if not counts:
        return beats
    if len(counts) > 2:  # Nobody could read so many numbers in one line, and the picture has them.
        counts = [tr("This election has {count} candidates.", count=len(counts))]
    reason = sentences(*counts, _why_nobody_wins(timeline, term, end))
    lost = Beat("custom", end, timeline.time_of(end), sentence, reason, term=term)
    lost.wording.without_term = tr("Nobody wins this election.")
    return sorted([*beats, lost], key=lambda it: it.position)


def _why_nobody_wins(timeline: Timeline, term: int, end: int) -> str:
    """Return a sentence that says why no candidate has won `term` at the position `end`."""
    cluster, events = timeline.state(end), timeline.events(0, end + 1)
    refusals = (it for it in events if isinstance(it, e.VoteRefused))
    newer = [it for it in refusals if (it.term, it.reason) == (term, "log") and runs(cluster, str(it.node))]
    if len({it.candidate for it in newer}) == 1 and "vote-by-length" not in cluster.off:
        nodes = list_or_count(sorted({str(it.node) for it in newer}))
        return tr("{nodes} refused because of {candidate}'s older log.", nodes=nodes, candidate=newer[0].candidate)
    arrivals = (it for it in events if isinstance(it, e.MessageReceived))
    asked = {it.node for it in arrivals if isinstance(it.message, RequestVote) and it.message.term == term}
    asked |= {it.name for it in cluster.nodes.values() if it.role is CANDIDATE}
    unasked = [it for it in members(cluster) if runs(cluster, it) and it not in asked]
    if unasked and has_majority(cluster):
        return tr("The vote requests never reached {nodes}.", nodes=list_or_count(unasked))
    candidates = (it for it in cluster.nodes.values() if it.role is CANDIDATE and it.current_term == term)
    voters = {name for it in candidates for name in counted_voters(it)}
    if crashed := [name for name, it in cluster.nodes.items() if name in voters and it.status is CRASHED]:
        return tr_count(
            "{nodes} voted before it crashed.",
            "{nodes} voted before they crashed.",
            len(crashed),
            nodes=listed(crashed),
        )
    return tr("Nobody has enough votes.")


def why_term_is_old(cluster: Cluster, node: str, term: int) -> str:
    """If a candidate starts a term that is too low or already has a leader, say why. Otherwise return ""."""
    if not is_voter(cluster, cluster.nodes[node]):
        return ""  # People first need to know why a node without a vote starts an election at all.
    highest, leader = max(it.current_term for it in cluster.nodes.values()), cluster.leader()
    if term < highest:
        text = tr("{node} hasn't heard of term {highest}, so it starts only term {term}.")
        return text.format(node=node, highest=highest, term=term)
    if leader is None or leader.current_term != term:
        return ""
    text = tr("{node} has started term {term}, but {winner} has already won this term.")
    return text.format(node=node, term=term, winner=leader.name)


def name_skipped_elections(timeline: Timeline, beats: list[Beat], action: int) -> None:
    """If `beats` skip terms that nobody wins, name the candidates of these terms in the next election's reason.

    If only the loss of an election has a beat, also say that this election has started.
    """
    won = won_terms(timeline)
    starts = {at: _term_at(timeline, at) for at in timeline.postings("BecameCandidate") if at > action}
    shown_term = max(it.current_term for it in timeline.state(action).nodes.values())
    unshown = {(timeline.event(at).node, term): at for at, term in starts.items()}
    for beat in (it for it in beats if it.is_about("elect.")):
        earlier = {at: term for at, term in starts.items() if at < beat.position}
        # The terms `first` to `last` have had no beat and no winner.
        first, last = max([shown_term, *(it for it in won if it < beat.term)]) + 1, beat.term - 1
        losers = {str(timeline.event(at).node) for at, term in earlier.items() if first <= term <= last}
        has_room = sentence_count(beat.reason) < _MOST_SENTENCES
        if losers and has_room and beat.is_about("elect.start", "elect.two", "elect.win"):
            text = tr("In term {first}, {nodes} tried and didn't win.")
            if first < last:
                text = tr("In terms {first} to {last}, {nodes} tried and didn't win.")
            nodes = list_or_count(sorted(losers))
            beat.reason = sentences(beat.reason, text.format(first=first, last=last, nodes=nodes))
        elif beat.is_about("elect.lost") and (start := unshown.get((beat.node, beat.term))):
            news = tr("{node} has started term {term}.", node=beat.node, term=beat.term)
            beat.reason = why_term_is_old(timeline.state(start), beat.node, beat.term) or sentences(news, beat.reason)
        for node in beat.votes_by_candidate if isinstance(beat, SplitVote) else [beat.node]:
            unshown.pop((node, beat.term), None)
        if not beat.is_about("elect.again"):  # "Asks again" shows no result.
            shown_term = max(shown_term, beat.term)
