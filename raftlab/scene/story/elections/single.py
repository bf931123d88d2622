"""Make the beats of an election that isn't part of a split vote: its start, the answers, and its result."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core.events import MessageDropped
from raftlab.core.messages import RequestVote
from raftlab.core.quorum import is_quorum, majority, voters_of
from raftlab.language import listed, sentences, tr, tr_count
from raftlab.scene.reach import both_shares, enough, members, messages_on_their_way
from raftlab.scene.story.beat import Draft, Wording
from raftlab.scene.story.beat_families import Answers, ElectionBeat
from raftlab.scene.story.elections.losses import add_loss
from raftlab.scene.story.elections.records import close_us, win_beat
from raftlab.scene.story.elections.refusals import why_refused
from raftlab.scene.words import NAMED_VOTERS, list_or_count
from raftlab.view.voter_words import count_words, need_words

if TYPE_CHECKING:
    from raftlab.scene.story.beat import Beat
    from raftlab.scene.story.elections.records import Election
    from raftlab.scene.story.elections.refusals import Refusal
    from raftlab.scene.story.walk import Walk
    from raftlab.trace import Timeline


def add_single_election(walk: Walk, election: Election, rivals: list[Election], cause: str) -> Beat:
    """Add the beats of an election, and return the first one. `cause` says why the election starts.

    `rivals` has the other elections that overlap with it. If there are any, one of all these candidates wins.
    """
    start = election.note(walk, _start_beat(walk, election, rivals, cause))
    # Other beats show that a rival is a candidate, and who has voted for a winner. So we skip these refusals.
    rival_win = max((rival.win_position for rival in rivals), default=0)
    names = [rival.node for rival in rivals]
    no = [it for it in election.no if it.node not in names and (it.reason != "voted" or it.position > rival_win)]
    _add_refusals(walk, election, no)
    if election.win_position:
        _add_win(walk, election)
    elif not rivals and not no and election.position + 1 < len(walk.timeline):
        add_loss(walk, election, max(election.last_vote, election.position + 1), end=_last_lost_request(walk, election))
    return start


def _last_lost_request(walk: Walk, election: Election) -> int:
    """Return the position at which the last vote request reaches a crashed node before the next fault, or -1."""
    timeline, start = walk.timeline, election.position
    soon = timeline.index_at(election.at_us + close_us(walk.cluster))
    stop = min(walk.stop, soon + 1, *(it for it in walk.fault_positions if it > start))
    requests = range(start, timeline.step_end(start) + 1)
    drops = ((at, it) for at, it in enumerate(timeline.events(start, stop), start) if isinstance(it, MessageDropped))
    lost = (at for at, it in drops if it.cause in requests and it.reason == "down")
    return max((at for at in lost if not election.has_ended_before(timeline.time_of(at))), default=-1)


def _start_beat(walk: Walk, election: Election, rivals: list[Election], cause: str) -> ElectionBeat:
    name = election.node
    text = tr("{node} asks the others for their votes.", node=name)
    if any(it.position < election.position for it in rivals):
        text = tr("{node} also asks the others for their votes.", node=name)
    outlook = (
        _later_rivals(election, rivals) or _unheard_rival(walk.timeline, election, rivals) or _goal(walk, election)
    )
    return ElectionBeat(
        "elect.start",
        *walk.at(election.position),
        draft=Draft(text, cause if election.is_removed else sentences(cause, outlook)),
        wording=Wording(without_term=tr("{node} starts a new election, and asks for votes.", node=name)),
    )


def _later_rivals(election: Election, rivals: list[Election]) -> str:
    """Return a sentence about the rivals that start after a winner, or else "".

    The story can leave out the beats of these losers, but the picture still shows their rings.
    """
    later = [it.node for it in rivals if it.position > election.position]
    if not (election.win_position and later):
        return ""
    return tr_count(
        "Just after this, {nodes} starts an election, too.",
        "Just after this, {nodes} start elections, too.",
        len(later),
        nodes=list_or_count(sorted(later)),
    )


def _unheard_rival(timeline: Timeline, election: Election, rivals: list[Election]) -> str:
    """Return a sentence about a rival's vote request that is still on its way to a new candidate, or else ""."""
    if not (rivals and timeline.header.is_simulation):
        return ""
    for it in messages_on_their_way(timeline.state(election.position)):
        if isinstance(it.message, RequestVote) and (it.to, it.message.term) == (election.node, election.term):
            text = tr("{rival} started a new election, but {node} doesn't know yet.")
            return text.format(rival=it.node, node=election.node)
    return ""


def _goal(walk: Walk, election: Election) -> str:
    """Return a sentence that says how many votes the candidate needs. If some nodes have no vote, name the voters."""
    needs = need_words(election.config)
    if election.config.outgoing:
        return tr("{node} needs votes from {needs} voters.", node=election.node, needs=needs)
    voters = election.config.voters
    can_name = walk.timeline.header.is_simulation and 1 < len(voters) <= NAMED_VOTERS
    if can_name and set(members(walk.timeline.state(election.position))) - set(voters):
        text = tr("{node} needs {count} votes from its voters: {voters}.")
        return text.format(node=election.node, count=majority(len(voters)), voters=listed(voters))
    return tr("{node} needs {needs} votes.", node=election.node, needs=needs)


def _add_refusals(walk: Walk, election: Election, no: list[Refusal]) -> None:
    """Add one beat for each reason for refusing a vote. If the candidate wins, skip the reasons "voted" and "term"."""
    for reason in dict.fromkeys(it.reason for it in no):
        same = [it for it in no if it.reason == reason]
        because = why_refused(same, election)
        if not because or (election.win_position and reason in ("voted", "term")):
            continue
        who, position = [it.node for it in same], max(it.position for it in same)
        text = tr("{who} do not vote for {node}.") if len(who) > 1 else tr("{who} does not vote for {node}.")
        text = text.format(who=list_or_count(who), node=election.node)
        ignoring = list[str]()
        # HashiCorp's library never ignores a request. It answers "no" instead.
        if same[0].is_silent and walk.timeline.header.source != "hashicorp-raft":
            so_far = walk.timeline.index_at(walk.timeline.time_of(position))
            ignoring = [it.node for it in no if it.is_silent and it.position <= so_far]
            text = tr_count(
                "{who} gets {node}'s request, but ignores it.", "{who} get {node}'s request, but ignore it.", len(who),
                who=list_or_count(who), node=election.node,
            )  # fmt: skip
        draft = Draft(text, because)
        beat = Answers("elect.no", *walk.at(position), nodes=who, refusal_reason=reason, ignoring=ignoring, draft=draft)
        # A node refuses before any answer arrives. So the candidate hasn't counted its votes at this position.
        is_soon = walk.at(election.last_vote)[1] - beat.at_us < close_us(walk.cluster)
        if (
            is_soon
            and not election.win_position
            and not any(position < it < election.last_vote for it in walk.fault_positions)
        ):
            beat.voters = election.yes
            # The picture counts these votes, so it must show a moment at which the voters have given them.
            votes = (it.cause or 0 for it in election.sent_votes if it.node in election.yes)
            beat.position = max([position, *votes])
        election.note(walk, beat)


def _add_win(walk: Walk, election: Election) -> None:
    """Add the beat in which the deciding votes arrive, and the beat for the win."""
    name, config = election.node, election.config
    if walk.timeline.header.is_own_raft and not is_quorum(config, election.yes):
        # A recording can lack the lines of some votes.
        election.note(walk, win_beat(*walk.at(election.win_position), name, election.term, [name], config=None))
        return
    yes = enough(config, election.yes)
    others = yes[1:]
    is_voter = name in voters_of(config)
    no_voter = "" if is_voter else tr("{node} isn't a voter, so its own vote doesn't count.", node=name)
    if others:
        text = tr("{who} vote for {node}.") if len(others) > 1 else tr("{who} votes for {node}.")
        because = tr("With its own vote, {node} gets {share} votes.", node=name, share=count_words(config, yes))
        if config.outgoing:
            because = tr(
                "With its own vote, {node} has votes from {shares}.", node=name, shares=both_shares(config, yes)
            )
        draft = Draft(text.format(who=list_or_count(others), node=name), because, sure_reason=no_voter)
        election.note(walk, Answers("elect.votes", *walk.at(election.win_position - 1), nodes=others, draft=draft))
    win = election.note(walk, win_beat(*walk.at(election.win_position), name, election.term, yes, config))
    win.draft = replace(win.draft, sure_reason=no_voter)
