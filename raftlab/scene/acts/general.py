"""Animate the beats that belong to no part of Raft, such as a fault or a single message."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.log import UNKNOWN
from raftlab.core.model import LEADER
from raftlab.language import tr
from raftlab.scene.acts.director import Act, Director, Flight, majority_bars
from raftlab.scene.acts.messages import HEARTBEAT, look_of
from raftlab.scene.evidence import evidence
from raftlab.scene.picture import Bar, Client, Picture
from raftlab.scene.reach import config_of, own_copy, reached, share_of
from raftlab.scene.words import is_person
from raftlab.view.quorum import counted_voters, is_quorum

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.core.model import Cluster
    from raftlab.scene.story import Beat

APART_MS: Final = 450
"""Answers leave one after another, with this time between them."""


def show_still(director: Director, beat: Beat) -> Act:
    """Show the cluster without any movement. Each candidate has a bar with the votes that it has counted.

    In a comparison of two clusters, the leader has a bar, too. It counts for the last entry, or else the votes.
    """
    position = director.after(beat.position)
    picture, cluster = director.show(position, beat.lit_index), director.state(position)
    bars = list[Bar]()
    for row in picture.rows:
        node = cluster.nodes[row.name]
        if row.role == "candidate" and node.votes is not UNKNOWN:
            bars += majority_bars(cluster, row.name, counted_voters(node), row.term or 0, "votes")
    picture = _with_client(replace(picture, bars=tuple(bars)), beat)
    if beat.is_side_by_side and (leader := cluster.leader()):
        name, term = leader.name, leader.current_term
        if leader.log.last_index:
            picture = _with_confirmations(director, picture, position, name, leader.log.last_index)
        else:
            yes = tuple(it.name for it in cluster.nodes.values() if (it.voted_for, it.current_term) == (name, term))
            picture = replace(picture, bars=majority_bars(cluster, name, yes, term, "votes"))
    return Act(picture, picture)


def show_broken(director: Director, beat: Beat) -> Act:
    """Show a broken guarantee. If a leader has just committed an older term's entry, a bar counts the copies."""
    picture, name = show_still(director, beat).end, beat.node
    old, node = (director.state(it).nodes.get(name or "") for it in (director.before(beat.position), picture.position))
    if old and node and node.role is LEADER and not director.stage.is_recording:
        index = node.commit_index
        if index > old.commit_index and node.log.term_at(index) != node.current_term:
            picture = _with_confirmations(director, picture, picture.position, node.name, index)
    return Act(picture, picture)


def show_proof(director: Director, beat: Beat) -> Act:
    """Show a recorded event that is proof of a broken rule. If a node votes twice, animate its second vote."""
    assert beat.broken is not None
    end = evidence(director.stage, beat.broken, beat.position)
    bar = end.bars[-1] if end.bars else None
    if bar is None or bar.twice in ("", bar.node) or not beat.is_about("proof") or end.row(bar.node) is None:
        return Act(end, end)
    yes = bar.counted[:-1]
    before = replace(bar, counted=yes, coming=1, label=share_of(len(yes), len(bar.voters), "votes"))
    return Act(replace(end, bars=(*end.bars[:-1], before)), end, answer_flights([bar.twice], bar.node, bar.term))


def show_message(director: Director, beat: Beat) -> Act:
    """Show how one message arrives, and how its receiver reacts."""
    event = director.timeline.event(beat.position)
    assert isinstance(event, e.MessageReceived)
    assert event.message is not None
    flight, candidate, lit, near = look_of(event.message, event.sender, str(event.node))
    before, after = director.before(beat.position), director.after(beat.position)
    start, end = director.show(before, lit, near=near), director.show(after, lit, near=near)
    if candidate:
        if [type(director.timeline.event(it)) for it in (after - 1, after)] == [e.VoteCounted, e.BecameFollower]:
            after -= 1  # In etcd, a candidate gives up after the deciding "no", and forgets its votes.
        start, end = director.with_votes(start, before, candidate), director.with_votes(end, after, candidate)
        if beat.is_about("message"):  # In the game, the player must find the reasons.
            start, end = (director.with_rivals(director.with_reasons(it, candidate), candidate) for it in (start, end))
    commits = {director.state(it).nodes[flight.target].commit_index for it in (before, after)}
    if beat.is_about("message") and flight.text == HEARTBEAT and start.rows == end.rows and len(commits) == 1:
        # Heartbeats change nothing here. Without them, the last picture wouldn't show what the caption says.
        targets = (it for it in reached(director.state(after), event.sender) if it != event.sender)
        return Act(start, end, tuple(replace(flight, target=it, stays=True) for it in targets))
    if beat.is_about("message") and isinstance(event.message, m.AppendEntriesReply) and len(commits - {UNKNOWN}) > 1:
        end = _with_confirmations(director, end, after, flight.target, max(commits))
        start = _with_confirmations(director, start, before, flight.target, max(commits))
    return Act(start, end, (replace(flight, back=is_forward(start, flight.target)),))


def _with_confirmations(director: Director, picture: Picture, position: int, node: str, index: int) -> Picture:
    """Return the picture with the confirmations that a leader has counted for an entry."""
    cluster = director.state(position)
    leader = cluster.nodes[node]
    others = (name for name, it in leader.progress.items() if name != node and (it.match_index or 0) >= index)
    bars = director.entry_bars(cluster, node, (*own_copy(leader, index), *others), index)
    return replace(picture, bars=bars, lit=index)


def show_found(director: Director, beat: Beat) -> Act:
    """Show one step of a run that a search has found. Animate only the messages that arrive."""
    acts = [show_message(director, replace(beat, position=position)) for position in beat.arrival_positions]
    if not acts:
        acts = [Act(director.show(director.before(beat.action_start)), director.show(beat.position))]
    flights = {flight.name: flight for act in acts for flight in act.flights}
    return Act(_with_client(acts[0].start, beat), _with_client(acts[-1].end, beat), tuple(flights.values()))


def show_mistake(director: Director, beat: Beat) -> Act:
    """Dim all nodes except the node that breaks a rule."""
    picture = director.with_candidates(director.show(beat.position, about=(beat.node,)), beat.position)
    return Act(picture, picture)


def show_found_still(director: Director, beat: Beat) -> Act:
    """Show one step of a run that a search has found, without an animation."""
    picture = director.with_candidates(show_still(director, beat).end, beat.position)
    return Act(picture, picture)


def show_fault(director: Director, beat: Beat) -> Act:
    """Show the cluster before and after a fault or a repair, such as a crash or a restart."""
    last = director.after(max(beat.position, beat.action_end))
    end = director.show(last)
    cluster = director.state(last)
    if beat.changes_links:
        end = replace(end, bars=leader_bars(director, cluster, end))
    return Act(director.show(director.before(beat.position)), end)


def show_stays(director: Director, beat: Beat) -> Act:
    """Show a still picture. If a leader can't reach all voters, a bar shows the voters that it can reach."""
    end = director.show(beat.position)
    bars = leader_bars(director, director.state(beat.position), end)
    end = replace(end, bars=tuple(bar for bar in bars if len(bar.counted) < len(bar.voters)))
    return Act(end, end)


def leader_bars(director: Director, cluster: Cluster, picture: Picture) -> tuple[Bar, ...]:
    """Return a bar for each leader, with the voters that it reaches.

    A leader that reaches a node in a higher term gets no bar, because it will step down soon.
    """
    return tuple(
        bar
        for row in picture.rows
        if row.role == "leader"
        or (row.role == "old" and not is_quorum(config_of(cluster, row.name), reached(cluster, row.name)))
        if not _reaches_higher_term(cluster, row.name)
        for bar in director.reach_bars(cluster, row.name, reached(cluster, row.name))
    )


def show_change(director: Director, beat: Beat) -> Act:
    """Show how a snapshot replaces the entries of one node."""
    about, near = (beat.node,), beat.index
    near = director.stage.near_snapshot(near) if beat.is_about("snap.") else near
    before, after = director.before(beat.position), director.after(beat.position)
    return Act(director.show(before, near=near, about=about), director.show(after, near=near, about=about))


def _with_client(picture: Picture, beat: Beat) -> Picture:
    """Return the picture with the beat's client, if the beat has one. A bar leaves no room for the client."""
    has_client = beat.client_words and not picture.bars
    return replace(picture, client=client_of(beat, beat.client_words)) if has_client else picture


def client_of(beat: Beat, words: str) -> Client:
    """Return the client of a beat. A person such as "Ann" keeps the name, and every other client is called "client"."""
    has_answer = beat.is_about("read.answer", "client.told")
    return Client(beat.client if is_person(beat.client) else tr("client"), words, beat.node, has_answer)


def _reaches_higher_term(cluster: Cluster, leader: str) -> bool:
    terms = {name: node.current_term or 0 for name, node in cluster.nodes.items()}
    return any(terms[name] > terms[leader] for name in reached(cluster, leader))


def answer_flights(who: Sequence[str], node: str, term: int, after_ms: int = 0) -> tuple[Flight, ...]:
    """Return a vote or a confirmation from each node in `who` to `node`. They leave one after another."""
    return tuple(
        Flight("vote", name, node, name, term, back=True, after_ms=after_ms + place * APART_MS)
        for place, name in enumerate(who)
    )


def is_forward(picture: Picture, name: str) -> bool:
    row = picture.row(name)
    return row is not None and row.role != "follower"
