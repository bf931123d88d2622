"""Animate the beats of elections."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE
from raftlab.core.quorum import counted_voters, majority, voters_of
from raftlab.language import tr, tr_as
from raftlab.scene.acts.director import Act, Flight, asking, majority_bars, with_changed_rows, with_old_logs, with_roles
from raftlab.scene.acts.general import leader_bars
from raftlab.scene.acts.messages import APART_MS, ROUND_TRIP_MS, SOON_US, answer_flights, is_back, look_of
from raftlab.scene.picture import ASK, NEWER_LOG, NO, PRE_ASK, Bar
from raftlab.scene.reach import config_of, confirmed_by, loses_all, reached, runs
from raftlab.scene.words import names_node

if TYPE_CHECKING:
    from collections.abc import Collection

    from raftlab.core.model import Cluster, Node
    from raftlab.scene.acts.director import Director
    from raftlab.scene.picture import Picture
    from raftlab.scene.story.beat import Beat
    from raftlab.scene.story.beat_families import (
        Answers,
        ElectionResult,
        Exchange,
        RepeatedElection,
        SplitVote,
        StepDown,
    )


def show_ask_votes(director: Director, beat: Beat) -> Act:
    """Show how a candidate asks the other voters for their votes."""
    position = director.after(beat.position)
    cluster = director.state(position)
    node = beat.node
    term = cluster.nodes[node].current_term or 0
    voters = voters_of(config_of(cluster, node))
    others = [name for name in voters if name != node and not cluster.is_cut(node, name)]
    is_pre = beat.is_about("pre.")
    start = asking(director.show(position), cluster, node, (node,), is_pre=is_pre)
    soon = director.state(director.timeline.index_at(beat.at_us + SOON_US)).nodes
    heard = [  # These nodes will take the new term, and won't start an election of their own.
        name
        for name in others
        if runs(cluster, name) and (soon[name].current_term or 0) >= term and soon[name].voted_for != name
    ]
    end = start if is_pre else _in_term(start, heard, term)
    flights = tuple(Flight("ask", node, name, PRE_ASK if is_pre else ASK, term) for name in others)
    return Act(start, _asked(end, flights), flights)


def show_ask_again(director: Director, beat: RepeatedElection) -> Act:
    """Show how a loser asks for votes again. If some nodes vote for it, end with these votes."""
    act, node = show_ask_votes(director, beat), beat.node
    asked = [it.target for it in act.flights]
    if not (yes := [name for name in beat.voters if name in asked]):
        return act
    end = asking(act.end, director.state(act.end.position), node, (node, *yes), is_pre=False)
    return Act(act.start, end, (*act.flights, *answer_flights(yes, node, beat.term, after_ms=ROUND_TRIP_MS)))


def show_failed_pre_vote(director: Director, beat: Answers) -> Act:
    """Show how a node asks for pre-votes. If some nodes refuse, end with the answers."""
    act = show_ask_votes(director, beat)
    if not beat.nodes:
        return act
    end = asking(act.end, director.state(act.end.position), beat.node, beat.voters, is_pre=True)
    return replace(act, end=replace(end, refused=tuple(beat.nodes)))


def show_votes(director: Director, beat: Answers) -> Act:
    """Show how the votes reach the candidate and fill its majority bar, one by one."""
    position = director.before(beat.position + 1)
    cluster = director.state(position)
    node, who, term = beat.node, beat.nodes, beat.term
    bars = majority_bars(cluster, node, (node,), term, "votes", who)
    start = director.show(position, about=(node, *who), bars=bars)
    start = with_roles(start, {node: "candidate"})
    full = majority_bars(cluster, node, (node, *who), term, "votes")
    return Act(start, replace(start, bars=full), answer_flights(who, node, term))


def show_refuse_vote(director: Director, beat: Answers) -> Act:
    """Show how some nodes refuse to vote for a candidate."""
    position = director.after(beat.position)
    cluster = director.state(position)
    node, who, term = beat.node, beat.nodes, beat.term
    yes = (node,) if cluster.nodes[node].votes is UNKNOWN else counted_voters(cluster.nodes[node]) or (node,)
    bars = majority_bars(cluster, node, beat.voters or yes, term, "votes")
    picture = director.show(position, about=(node, *who, *beat.voters, *beat.ignoring), bars=bars)
    picture = with_roles(_in_term(picture, beat.voters, term), {node: "candidate"})
    if ignoring := tuple(beat.ignoring):  # The requests keep their arrows. Otherwise they would seem to be lost.
        picture = replace(picture, bars=tuple(replace(it, asked=ignoring) for it in bars), ignoring=ignoring)
        return Act(picture, picture)
    flights = tuple(Flight("no", name, node, NO, term, back=True) for name in who)
    start = replace(picture, bars=tuple(replace(it, hides_yes=True) for it in bars))
    return Act(start, director.with_reasons(replace(picture, refused=tuple(who)), node), flights)


def show_result(director: Director, beat: ElectionResult) -> Act:
    """Show the result of an election: the candidate's votes, and a crown if it becomes the leader."""
    position = director.after(beat.position)
    cluster, node = director.state(position), beat.node
    bars = () if beat.has_unknown_votes else majority_bars(cluster, node, beat.voters, beat.term, "votes")
    rivals = _named_rivals(cluster, beat)
    for rival in rivals:
        bars += majority_bars(cluster, rival.name, counted_voters(rival), rival.current_term, "votes")
    refused = _with_newer_logs(director, beat) if beat.is_about("elect.win") and not rivals else ()
    about = (node, *beat.voters, *(it.name for it in cluster.leaders()), *(it for bar in bars for it in bar.counted))
    role = "candidate" if beat.is_about("elect.lost", "elect.seen") else "leader"
    end = replace(director.show(position, about=(*about, *refused), bars=bars), refused=refused)
    end = with_roles(end, {it.name: "candidate" for it in rivals} | {node: role})
    # Log files don't show what a leader adds to its log. To compare the logs, we show where it ends at the win.
    is_end_missing = cluster.nodes[node].log.last_index is UNKNOWN and any(it.last for it in end.rows)
    if is_end_missing and (winner := director.show(beat.position).row(node)):
        end = with_changed_rows(end, (node,), lambda row: replace(row, last=winner.last))
    start = with_roles(end, {node: "candidate"})
    if (last := director.state(director.before(beat.position)).nodes[node].log.last_index) is not UNKNOWN:
        # Only a leader adds the empty entry of its term.
        log = tuple(it for row in start.rows if row.name == node for it in row.log if it.index <= last)
        start = with_changed_rows(start, (node,), lambda row: replace(row, log=log))
    return Act(start, with_roles(start, {node: role}) if beat.stores_later else end)


def _with_newer_logs(director: Director, win: Beat) -> tuple[str, ...]:
    """Return the nodes that have refused to vote for a winner because of its log, if it still reaches them."""
    picture = director.show(max(0, win.position - 1))  # The winner hasn't added its empty entry yet.
    # `with_reasons` looks for the refusals of the nodes in `refused`. We let it check all reachable nodes.
    picture = replace(picture, refused=tuple(reached(director.state(win.position), win.node)))
    return tuple(name for name, words in director.with_reasons(picture, win.node).reasons if words == NEWER_LOG)


def _named_rivals(cluster: Cluster, beat: Beat) -> list[Node]:
    """Return the other candidates of this term that an author's reason names. People want to compare their votes."""
    reason = beat.reason if beat.wording.is_written else ""
    others = (it for it in cluster.nodes.values() if it.name != beat.node and names_node(reason, it.name))
    return [it for it in others if it.role is CANDIDATE and it.current_term == beat.term]


def show_rivals(director: Director, beat: SplitVote) -> Act:
    """Show how several candidates ask for votes in the same term."""
    start = _rivals_picture(director, beat)
    cluster = director.state(start.position)
    voters = voters_of(config_of(cluster, beat.node))
    flights = tuple(
        Flight("ask", node, name, ASK, beat.term)
        for node in beat.votes_by_candidate
        for name in voters
        if name != node and not cluster.is_cut(node, name)
    )
    return Act(start, _asked(start, flights), flights)


def show_rival_votes(director: Director, beat: SplitVote) -> Act:
    """Show how the votes reach several candidates, one by one."""
    picture, term, votes = _rivals_picture(director, beat), beat.term, beat.votes_by_candidate
    cluster = director.state(picture.position)
    coming, flights = list[Bar](), list[Flight]()
    for node, (_, *others) in votes.items():
        coming += majority_bars(cluster, node, (node,), term, "votes", others)
        flights += answer_flights(others, node, term, after_ms=len(flights) * APART_MS)
    start, end = replace(picture, bars=tuple(coming)), replace(picture, bars=_vote_bars(cluster, votes, term))
    return Act(start, end, tuple(flights))


def show_split(director: Director, beat: SplitVote) -> Act:
    """Show the votes of several candidates, of which none has a majority."""
    picture = _rivals_picture(director, beat)
    bars = _vote_bars(director.state(picture.position), beat.votes_by_candidate, beat.term)
    picture = replace(picture, bars=bars, refused=beat.refusers)
    return Act(picture, picture)


def _rivals_picture(director: Director, beat: SplitVote) -> Picture:
    """Return the picture with these rivals in front, each with only its own vote. Other candidates keep their ring."""
    position, own_votes = director.after(beat.position), {node: [node] for node in beat.votes_by_candidate}
    picture = director.show(position, bars=_vote_bars(director.state(position), own_votes, beat.term))
    others = [row.name for row in picture.rows if row.role == "candidate" and row.name not in own_votes]
    picture = with_changed_rows(picture, others, lambda row: replace(row, role="follower", is_passed_candidate=True))
    return with_roles(picture, dict.fromkeys(own_votes, "candidate"))


def _vote_bars(cluster: Cluster, votes: dict[str, list[str]], term: int) -> tuple[Bar, ...]:
    return tuple(bar for node, yes in votes.items() for bar in majority_bars(cluster, node, yes, term, "votes"))


def show_step_down(director: Director, beat: StepDown) -> Act:
    """Show how a leader steps down, with the cause: a message with a higher term, or a bar that counts nodes."""
    node, sender = beat.node, beat.sender if beat.is_about("down.term") else None
    act = director.step(beat.position, about=(node, sender) if sender else (node,))
    if beat.is_about("down.quorum"):
        bars = leader_bars(director, director.state(act.start.position), act.start)
        few = tuple(bar for bar in bars if bar.node == node and len(bar.counted) < majority(len(bar.voters)))
        if few:  # The node stays beside its bar.
            act = replace(act, end=with_roles(act.end, {node: "former"}))
        return act.changed(lambda it: replace(it, bars=few))
    if beat.is_about("down.left"):
        # The leader steps down because the new voters have confirmed their list.
        cluster = director.state(beat.position - 1)
        index = cluster.nodes[node].commit_index
        bars = director.entry_bars(cluster, node, confirmed_by(cluster.nodes[node], index), index)
        start = director.show(beat.position - 1)  # The previous beat can have shown the commit.
        act = Act(start, with_roles(act.end, {node: "former"}))
        return act.changed(lambda it: replace(it.without_pale_nodes(), bars=bars))
    if sender is None or act.start.row(sender) is None:
        return act
    # The node can delete entries in the same step. The next beat shows the deletion, so we keep the old log here.
    end = replace(act.end, rows=with_old_logs(act.end.rows, act.start), columns=act.start.columns)
    return Act(act.start, end, _higher_term(beat, sender, back=is_back(act.start, node)))


def _higher_term(beat: StepDown, sender: str, *, back: bool) -> tuple[Flight, ...]:
    """Return the message with the higher term. If it is an answer, the leader's own message flies first."""
    node, term, request = beat.node, beat.term, beat.answered_message
    higher = Flight("term", sender, node, tr("term {term}", term=term), term, back=back, stays=True)
    if request is None or request.message is None or (request.sender, request.node) != (node, sender):
        return (higher,)
    text = look_of(request.message, node, sender).flight.text
    sent = Flight("term", node, sender, text, request.message.term, stays=True, is_paired=True)
    text = tr_as("flight", "no: term {term}", term=term)
    return sent, replace(higher, text=text, after_ms=ROUND_TRIP_MS, is_paired=True)


def show_transfer(director: Director, beat: Exchange) -> Act:
    """Show how a leader begins a transfer. In a simulation, a message flies only if the leader needn't wait."""
    node, target = beat.node, beat.other
    position = director.after(beat.position)
    picture = director.show(position, about=(node, target))
    cluster = director.state(position)
    leader = cluster.nodes[node]
    must_wait = director.timeline.header.is_simulation and target not in confirmed_by(leader, leader.log.last_index)
    if must_wait or loses_all(cluster.link(node, target)):
        return Act(picture, picture)
    flight = Flight("entry", node, target, tr_as("flight", "election!"), leader.current_term)
    return Act(picture, picture, (flight,))


def _asked(picture: Picture, requests: Collection[Flight]) -> Picture:
    """Return the picture with an arrow for each vote request."""
    bars = (replace(bar, asked=tuple(it.target for it in requests if it.source == bar.node)) for bar in picture.bars)
    return replace(picture, bars=tuple(bars))


def _in_term(picture: Picture, names: Collection[str], term: int) -> Picture:
    """Return the picture after the followers in `names` have heard of `term`."""
    behind = [
        row.name for row in picture.rows if row.name in names and row.role == "follower" and (row.term or 0) < term
    ]
    return with_changed_rows(picture, behind, lambda row: replace(row, term=term, is_passed_candidate=False))
