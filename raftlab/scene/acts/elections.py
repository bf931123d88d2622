"""Animate the beats of elections."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core.log import UNKNOWN
from raftlab.core.model import CANDIDATE
from raftlab.language import tr, tr_as
from raftlab.scene.acts.director import Act, Director, Flight, asking, majority_bars, with_changed_rows, with_roles
from raftlab.scene.acts.general import APART_MS, answer_flights, is_forward, leader_bars
from raftlab.scene.acts.messages import look_of
from raftlab.scene.picture import ASK, NO, Picture
from raftlab.scene.reach import config_of, runs
from raftlab.view.quorum import counted_voters, voters_of

if TYPE_CHECKING:
    from collections.abc import Collection

    from raftlab.scene.story import Beat

SOON_US: Final = 200_000
"""We assume that a request reaches a running node within this time."""
ROUND_TRIP_MS: Final = 1_150
"""This is the time from sending the requests to sending the first answer."""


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
    heard = [
        name
        for name in others
        if runs(cluster, name) and (soon[name].current_term or 0) >= term and soon[name].voted_for != name
    ]
    end = start if is_pre else _in_term(start, heard, term)
    flights = tuple(Flight("ask", node, name, ASK, term) for name in others)
    return Act(start, _asked(end, flights), flights)


def show_votes(director: Director, beat: Beat) -> Act:
    """Show how the votes reach the candidate and fill its majority bar, one by one."""
    position = director.before(beat.position + 1)
    cluster = director.state(position)
    node, who, term = beat.node, beat.nodes, beat.term
    bars = majority_bars(cluster, node, (node,), term, "votes", who)
    start = director.show(position, about=(node, *who), bars=bars)
    start = with_roles(start, {node: "candidate"})
    full = majority_bars(cluster, node, (node, *who), term, "votes")
    return Act(start, replace(start, bars=full), answer_flights(who, node, term))


def show_refuse_vote(director: Director, beat: Beat) -> Act:
    """Show how some nodes refuse to vote for a candidate."""
    position = director.after(beat.position)
    cluster = director.state(position)
    node, who, term = beat.node, beat.nodes, beat.term
    yes = (node,) if cluster.nodes[node].votes is UNKNOWN else counted_voters(cluster.nodes[node]) or (node,)
    picture = director.show(position, about=(node, *who), bars=majority_bars(cluster, node, yes, term, "votes"))
    picture = with_roles(picture, {node: "candidate"})
    refusal = director.timeline.event(beat.position)
    if isinstance(refusal, e.VoteRefused) and refusal.reason == "lease" and not refusal.pre:  # No answer is sent.
        return Act(picture, with_changed_rows(picture, who, lambda row: replace(row, group=tr("ignores the request"))))
    flights = tuple(Flight("no", name, node, NO, term, back=True) for name in who)
    return Act(picture, director.with_reasons(replace(picture, refused=tuple(who)), node), flights)


def show_win(director: Director, beat: Beat) -> Act:
    """Show the result of an election: the candidate's votes, and a crown if it becomes the leader."""
    position = director.after(beat.position)
    cluster = director.state(position)
    node, yes = beat.node, tuple(beat.voters)
    bars = () if beat.has_unknown_votes else majority_bars(cluster, node, yes, beat.term, "votes")
    # If the author's caption names another candidate, people must be able to compare the votes.
    named = re.findall(r"[a-z]+\d+", beat.reason) if beat.is_written else ()
    others = (it for it in cluster.nodes.values() if it.name != node and it.name in named)
    rivals = [it for it in others if it.role is CANDIDATE and it.current_term == beat.term]
    for rival in rivals:
        bars += majority_bars(cluster, rival.name, counted_voters(rival), rival.current_term, "votes")
    about = (node, *yes, *(it.name for it in cluster.leaders()), *(name for bar in bars for name in bar.counted))
    end = with_roles(director.show(position, about=about, bars=bars), {it.name: "candidate" for it in rivals})
    role = "candidate" if beat.is_about("elect.lost", "elect.seen") else "leader"
    end = with_roles(end, {node: role})
    can_compare = any(it.last for it in end.rows)
    if (
        can_compare
        and cluster.nodes[node].log.last_index is UNKNOWN
        and (winner := director.show(beat.position).row(node))
    ):
        # Log files don't show what a leader adds to its log. So we show where the log ends when the node wins.
        end = replace(end, rows=tuple(replace(it, last=winner.last) if it.name == node else it for it in end.rows))
    start = with_roles(end, {node: "candidate"})
    if (last := director.state(director.before(beat.position)).nodes[node].log.last_index) is not UNKNOWN:
        # Only a leader adds the empty entry of its term.
        log = tuple(it for row in start.rows if row.name == node for it in row.log if it.index <= last)
        start = with_changed_rows(start, (node,), lambda row: replace(row, log=log))
    return Act(start, with_roles(start, {node: role}) if beat.stores_later else end)


def show_rivals(director: Director, beat: Beat) -> Act:
    """Show several candidates that ask for votes or count votes in the same term."""
    position = director.after(beat.position)
    cluster = director.state(position)
    term, counted = beat.term, beat.votes_by_candidate
    empty = tuple(bar for node in counted for bar in majority_bars(cluster, node, (node,), term, "votes"))
    full = tuple(bar for node, yes in counted.items() for bar in majority_bars(cluster, node, yes, term, "votes"))
    start = director.show(position, bars=empty)
    earlier = {row.name: "follower" for row in start.rows if row.role == "candidate"}
    start = with_roles(start, earlier | dict.fromkeys(counted, "candidate"))
    if beat.is_about("elect.two"):
        voters = voters_of(config_of(cluster, next(iter(counted))))
        flights = [
            Flight("ask", node, name, ASK, term)
            for node in counted
            for name in voters
            if name != node and not cluster.is_cut(node, name)
        ]
        return Act(start, _asked(start, flights), tuple(flights))
    end = replace(start, bars=full)
    if beat.is_about("elect.split"):
        end = replace(end, refused=beat.refusers)
        return Act(end, end)
    votes = [
        Flight("vote", name, node, name, term, back=True, after_ms=place * APART_MS)
        for place, (node, name) in enumerate((node, name) for node, yes in counted.items() for name in yes[1:])
    ]
    coming = tuple(
        bar for node, yes in counted.items() for bar in majority_bars(cluster, node, (node,), term, "votes", yes[1:])
    )
    return Act(replace(start, bars=coming), end, tuple(votes))


def show_step_down(director: Director, beat: Beat) -> Act:
    """Show how a leader steps down. If a message with a higher term is the cause, animate this message.

    If this message is an answer, first animate the leader's own message.
    """
    node, sender = beat.node, beat.sender if beat.is_about("down.term") else None
    start = director.show(director.before(beat.position), about=(node, sender) if sender else (node,))
    end = director.show(director.after(beat.position), about=(node, sender) if sender else (node,))
    if beat.is_about("down.quorum"):
        bars = leader_bars(director, director.state(director.before(beat.position)), start)
        few = tuple(bar for bar in bars if bar.node == node and len(bar.counted) <= len(bar.voters) // 2)
        start, end = replace(start, bars=few), replace(end, bars=few)
    if beat.is_about("down.left"):
        # The leader steps down because the new voters have confirmed their list.
        cluster = director.state(beat.position - 1)
        index, progress = cluster.nodes[node].commit_index, cluster.nodes[node].progress
        have = [name for name, it in progress.items() if it.match_index >= index]
        bars = director.entry_bars(cluster, node, have, index)
        start, end = (replace(it.without_pale_nodes(), bars=bars) for it in (start, end))
    if sender is None or start.row(sender) is None:
        return Act(start, end)
    # The node can delete entries in the same step. The next beat shows the deletion, so we keep the old log here.
    pairs = ((start.row(new.name) or new, new) for new in end.rows)
    rows = tuple(new.with_log_of(old) for old, new in pairs)
    end = replace(end, rows=rows, columns=start.columns)
    term = beat.term
    text = tr("term {term}", term=term)
    higher = Flight("term", sender, node, text, term, back=is_forward(start, node), stays=True)
    request = beat.answered_message
    if request is None or request.message is None or (request.sender, request.node) != (node, sender):
        return Act(start, end, (higher,))
    text = look_of(request.message, node, sender).flight.text
    sent = Flight("term", node, sender, text, request.message.term, stays=True, is_paired=True)
    text = tr_as("flight", "no: term {term}", term=term)
    return Act(start, end, (sent, replace(higher, text=text, after_ms=ROUND_TRIP_MS, is_paired=True)))


def show_transfer(director: Director, beat: Beat) -> Act:
    """Show how a leader asks another node to become the leader."""
    node, target = beat.node, beat.target
    position = director.after(beat.position)
    picture = director.show(position, about=(node, target))
    term = director.state(position).nodes[node].current_term
    return Act(picture, picture, (Flight("entry", node, target, tr_as("flight", "lead!"), term),))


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
