"""Animate the beats of a client's requests and reads."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.language import tr_as
from raftlab.scene.acts.director import Act, Flight, majority_bars
from raftlab.scene.acts.general import client_of
from raftlab.scene.acts.messages import ROUND_TRIP_MS, answer_flights
from raftlab.scene.picture import shortened
from raftlab.scene.reach import config_of, enough, reached

if TYPE_CHECKING:
    from raftlab.scene.acts.director import Director
    from raftlab.scene.story.beat_families import ClientBeat, Exchange


def show_request(director: Director, beat: ClientBeat) -> Act:
    """Show how a client sends a request. The next beat shows how the node reacts."""
    return _show_client(director, beat, director.before(beat.position), to_client=False)


def show_refusal(director: Director, beat: ClientBeat) -> Act:
    """Show how a client learns that a node can't take its request."""
    return _show_client(director, beat, director.before(beat.position), to_client=True)


def show_answer(director: Director, beat: ClientBeat) -> Act:
    """Show how a client gets the result of its request, or news about a watched key."""
    return _show_client(director, beat, director.after(beat.position), to_client=True)


def _show_client(director: Director, beat: ClientBeat, position: int, *, to_client: bool) -> Act:
    """Show the client beside its node, and the message between them. Without such a node, show only the cluster."""
    node, picture = beat.node, director.show(position)
    if (row := picture.row(node)) is None:
        return Act(picture, picture)
    client = client_of(beat.client, beat.words, node, has_answer=beat.is_about("read.answer", "client.told"))
    picture, text = director.show(position, about=(node,), client=client), beat.label.replace("`", "")
    if not text:
        return Act(picture, picture)
    if to_client and beat.is_about("client."):  # The client doesn't know the answer before it arrives.
        client = replace(client, words=tr_as("client", "waits"))
    # Only the message shows a refusal, or a request that no log gets.
    is_in_vain = beat.is_about("client.ask", "client.again") and row.role == "follower"
    stays = is_in_vain or beat.is_about("client.hint", "client.wrong", "client.lost")
    flight = Flight("value", node, node, shortened(text), back=to_client, stays=stays)
    return Act(replace(picture, client=client), picture, (flight,))


def show_ask_leader(director: Director, beat: Exchange) -> Act:
    """Show how a follower asks the leader for its commit index before a read."""
    node, leader = beat.node, beat.other
    position = director.after(beat.position)
    picture = director.show(position, about=(node, leader))
    cluster = director.state(position)
    term, arrives = cluster.nodes[node].current_term, not cluster.is_cut(node, leader)
    return Act(picture, picture, (Flight("ask", node, leader, "?", term, back=True, stays=arrives),))


def show_prove(director: Director, beat: ClientBeat) -> Act:
    """Show how a leader prepares a read: it checks that a majority still follows it."""
    node = beat.node
    position = director.before(beat.position)
    cluster = director.state(position)
    reachable = reached(cluster, node)
    term = cluster.nodes[node].current_term
    yes = [name for name in enough(config_of(cluster, node), [node, *reachable]) if name != node]
    client = client_of(beat.client, beat.words, node) if beat.client else None
    start = director.show(position, bars=majority_bars(cluster, node, (node,), term, "follow", yes), client=client)
    full = tuple(replace(it, has_votes=True) for it in majority_bars(cluster, node, (node, *yes), term, "follow"))
    answers = answer_flights(yes, node, term, ROUND_TRIP_MS)
    asks = tuple(Flight("ask", node, name, "?", term) for name in reachable if name != node)
    return Act(start, replace(start, bars=full), asks + answers)
