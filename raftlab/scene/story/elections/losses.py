"""Make the beats of elections that fail: a single candidate gets too few votes, or several candidates split them."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core.messages import RequestVote, RequestVoteReply
from raftlab.core.model import Config
from raftlab.core.quorum import is_quorum, majority
from raftlab.language import listed, sentences, tr, tr_count
from raftlab.scene.reach import groups, messages_on_their_way, reached, weakest
from raftlab.scene.story.beat import Draft
from raftlab.scene.story.beat_families import ElectionResult, SplitVote
from raftlab.scene.words import list_or_count
from raftlab.view.voter_words import count_words, need_words

if TYPE_CHECKING:
    from raftlab.core.model import Cluster
    from raftlab.scene.story.elections.records import Election
    from raftlab.scene.story.elections.refusals import Refusal
    from raftlab.scene.story.walk import Walk
    from raftlab.trace import Timeline


_SPLIT: Final = {
    "": tr("Each candidate needs {need} votes, but has only {yes}."),
    "old": tr("Each candidate has votes from {yes} of {total} old voters. That is too few."),
    "new": tr("Each candidate has votes from {yes} of {total} new voters. That is too few."),
}
"""These sentences describe a split vote. In joint consensus, the key says in which list the votes are too few."""
_NOT_IN_LIST: Final = {
    "old": tr("{node} needs a majority of each list. The old list doesn't include {voters}."),
    "new": tr("{node} needs a majority of each list. The new list doesn't include {voters}."),
}
_LOST: Final = {
    "": (tr("{node} has only {yes} of {total} votes."), tr("It needs {need} votes.")),
    "old": (
        tr("{node} has votes from only {yes} of {total} old voters."),
        tr("It needs votes from {need} old voters."),
    ),
    "new": (
        tr("{node} has votes from only {yes} of {total} new voters."),
        tr("It needs votes from {need} new voters."),
    ),
}
"""This has a sentence and a reason for a lost election. The keys are those of `_SPLIT`."""
_NO_VOTE: Final = {
    "old": tr("{node} started an election, but has no vote from an old voter."),
    "new": tr("{node} started an election, but has no vote from a new voter."),
}
_NAMED_RIVALS: Final = 2
"""A caption has room for the voters of this many candidates."""


def add_loss(walk: Walk, election: Election, position: int, cause: str = "", end: int = -1) -> None:
    """Add the beat in which a candidate has too few votes. `cause` replaces its usual reason.

    The beat lasts at least until the position `end`.
    """
    if is_quorum(election.config, election.yes):
        return  # The candidate has enough votes, but perhaps its own vote isn't on disk yet.
    yes, total, title = weakest(election.config, election.yes)
    text, needs = (it.format(node=election.node, yes=yes, total=total, need=majority(total)) for it in _LOST[title])
    if title and not any(is_quorum(Config(voters=it), election.yes) for _, it in groups(election.config)):
        share = count_words(election.config, election.yes)
        text = tr("{node} has votes from only {share} voters.", node=election.node, share=share)
        needs = tr("It needs a majority of each list.")
    elif not yes and title in _NO_VOTE:
        text = _NO_VOTE[title].format(node=election.node)
    elif not yes and election.node not in election.config.voters:
        text = tr("{node} has no votes. It isn't in its own list of voters.", node=election.node)
    then = tr("Later, it can ask again in a new term.")
    if _is_open(election, walk.cluster):
        then = tr("Requests or answers are still on their way.")
    draft = Draft(text, sentences(needs if total > 1 else "", then), sure_reason=_missing_votes(election) or cause)
    beat = ElectionResult("elect.lost", *walk.at(position), voters=election.yes, draft=draft, action_end=end)
    if not title:  # A reader who doesn't know elections yet must learn what the votes are for.
        text = tr("{node} wants to lead, but has only {yes} of {total} votes.")
        beat.wording.without_term = text.format(node=election.node, yes=yes, total=total)
    election.note(walk, beat)


def _missing_votes(election: Election) -> str:
    """Return a sentence about the votes that the network loses or delays too long, or "" if there are none."""
    missing = [it for it in election.sent_votes if it.node not in election.yes]
    if lost := sorted({str(it.node) for it in missing if it.fate != "deliver"}):
        return tr_count(
            "{nodes} will send its vote, but the network will lose it.",
            "{nodes} will send their votes, but the network will lose them.",
            len(lost),
            nodes=list_or_count(lost),
        )
    if late := sorted({str(it.node) for it in missing if election.has_ended_before(it.due_us or 0)}):
        return tr_count(
            "{nodes} will send its vote, but the vote will arrive after the election has ended.",
            "{nodes} will send their votes, but the votes will arrive after the election has ended.",
            len(late),
            nodes=list_or_count(late),
        )
    return ""


def _is_open(election: Election, last_state: Cluster) -> bool:
    """Return whether the story ends before all messages of this election have arrived."""
    sent = messages_on_their_way(last_state)
    asking = {it.node for it in sent if isinstance(it.message, RequestVote)}
    answered = {it.to for it in sent if isinstance(it.message, RequestVoteReply)}
    return election.end_us is None and election.node in asking | answered


def add_split_vote(walk: Walk, group: list[Election]) -> None:
    """Add the beats of a split vote: several candidates ask in the same term, and none wins."""
    first, votes = group[0], {it.node: it.yes for it in group}
    start = max(it.position for it in group)
    rivals = SplitVote("elect.two", *walk.at(start), votes_by_candidate=votes, draft=_rivals_draft(group))
    rivals.wording.without_term = tr("Several nodes ask for votes.")
    first.note(walk, rivals)

    last_vote = max(start, *(it.last_vote for it in group))
    if text := _who_votes(group):
        draft = Draft(text, _votes_from_other_list(group) or tr("Each node votes only once in a term."))
        first.note(walk, SplitVote("elect.pair", *walk.at(last_vote), votes_by_candidate=votes, draft=draft))

    no, behind = _refused_for_logs(group)
    last_answer = max([last_vote, *(it.position for it in no)])
    if last_answer + 1 == len(walk.timeline):
        return  # The run ends here, so the result is unknown.
    refusers = sorted({it.node for it in no})
    cause = _newer_logs(refusers, behind) if no else ""
    is_tie = len({weakest(it.config, it.yes) for it in group}) == 1
    if not is_tie:
        best = max(group, key=lambda it: len(it.yes))
        add_loss(walk, best, last_answer, cause if best.node in behind else "")
        return
    yes, total, title = weakest(first.config, first.yes)
    text = _SPLIT[title].format(yes=yes, total=total, need=majority(total))
    draft = Draft(text, cause or _outlook(walk.timeline, group, last_answer))
    split = first.note(walk, SplitVote("elect.split", *walk.at(last_answer + 1), votes_by_candidate=votes, draft=draft))
    if len(behind) == len(group):  # A "no" in the picture doesn't show which candidate gets it.
        split.refusers, split.look.compares_logs = tuple(refusers), True


def _rivals_draft(group: list[Election]) -> Draft:
    text = tr("{who} ask for votes in the same term.", who=list_or_count(sorted(it.node for it in group)))
    term, needs = group[0].term, need_words(group[0].config)
    if any(need_words(it.config) != needs for it in group):
        return Draft(text, tr("They are candidates in term {term}, but they use different lists of voters.", term=term))
    return Draft(text, tr("They are candidates in term {term}. Each needs {needs} votes.", term=term, needs=needs))


def _who_votes(group: list[Election]) -> str:
    """Return a text that names the voters of the first candidates. Return "" if all have only their own vote."""
    with_votes = [(it.node, it.yes[1:]) for it in group if len(it.yes) > 1][:_NAMED_RIVALS]
    texts = (
        tr_count("{nodes} votes for {node}.", "{nodes} vote for {node}.", len(yes), nodes=list_or_count(yes), node=name)
        for name, yes in with_votes
    )
    return sentences(*texts)


def _votes_from_other_list(group: list[Election]) -> str:
    """In joint consensus, say so if a candidate gets no vote from the list that it needs most. Otherwise return ""."""
    for it in [one for one in group if len(one.yes) > 1][:_NAMED_RIVALS]:
        voters, title = it.yes[1:], weakest(it.config, it.yes)[2]
        if title and set(voters).isdisjoint(dict(groups(it.config))[title]):
            return _NOT_IN_LIST[title].format(node=it.node, voters=list_or_count(voters))
    return ""


def _refused_for_logs(group: list[Election]) -> tuple[list[Refusal], list[str]]:
    """Return the refusals by voters with newer logs, and the candidates that all these voters refuse.

    If no candidate gets a refusal from all these voters, return two empty lists.
    """
    candidates = {it.node for it in group}
    no = {one.node: [it for it in one.no if it.reason == "log" and it.node not in candidates] for one in group}
    voters = {it.node for refusals in no.values() for it in refusals}
    losers = sorted(name for name in no if voters and {it.node for it in no[name]} == voters)
    return [it for name in losers for it in no[name]], losers


def _newer_logs(voters: list[str], candidates: list[str]) -> str:
    return tr_count(
        '{nodes} has a newer log than {candidates}, so it answers "no".',
        '{nodes} have newer logs than {candidates}, so they answer "no".',
        len(voters),
        nodes=listed(voters),
        candidates=listed(candidates),
    )


def _outlook(timeline: Timeline, group: list[Election], position: int) -> str:
    """Return a text that says what can happen after a split vote that ends at `position`."""
    cluster = timeline.state(position)
    if not any(is_quorum(it.config, reached(cluster, it.node)) for it in group):
        return tr("Each one has voted for itself. Too few nodes can answer them, so none can win.")
    if has_random_timers(timeline, group[0]):
        return tr("Each node has a random timer. When one runs out, a new election starts.")
    return tr("Later, the candidates can ask again in a new term.")


def has_random_timers(timeline: Timeline, election: Election) -> bool:
    """Return whether only chance decides whose timeout ends first, at the start of this election."""
    cluster = timeline.state(election.position)
    has_range = cluster.parameters.election_timeout_min_us < cluster.parameters.election_timeout_max_us
    has_equal_clocks = len({node.clock_rate_ppm for node in cluster.nodes.values()}) == 1
    return has_range and has_equal_clocks and "same-timeout" not in cluster.off
