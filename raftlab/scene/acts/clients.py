"""Animate the beats of a client's requests and reads."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.language import tr_as
from raftlab.scene.acts.director import Act, Director, Flight, majority_bars
from raftlab.scene.acts.elections import ROUND_TRIP_MS
from raftlab.scene.acts.general import answer_flights, client_of
from raftlab.scene.picture import shortened
from raftlab.scene.reach import config_of, enough, reached

if TYPE_CHECKING:
    from raftlab.scene.story import Beat


def show_client(words: str, label: str, director: Director, beat: Beat, *, to_client: bool = False) -> Act:
    """Show how a client sends a request, or gets an answer. The client has `words`, and the message has `label`."""
    node = beat.node
    is_answer = beat.is_about("read.answer", "read.no", "client.told", "watch")
    # The next beat shows how the node reacts to a request.
    position = director.after(beat.position) if is_answer else director.before(beat.position)
    picture = director.show(position)
    if picture.row(node) is None:
        return Act(picture, picture)
    words, text = beat.fill(words), beat.fill(label).replace("`", "")
    picture = director.show(position, about=(node,), client=client_of(beat, words))
    if not text:
        return Act(picture, picture)
    return Act(picture, picture, (Flight("value", node, node, shortened(text), back=to_client),))


def show_ask_leader(director: Director, beat: Beat) -> Act:
    """Show how a follower asks the leader for its commit index before a read."""
    node, leader = beat.node, beat.leader
    position = director.after(beat.position)
    picture = director.show(position, about=(node, leader))
    term = director.state(position).nodes[node].current_term
    return Act(picture, picture, (Flight("ask", node, leader, "?", term, back=True),))


def show_prove(director: Director, beat: Beat) -> Act:
    """Show how a leader prepares a read: it checks that a majority still follows it."""
    node = beat.node
    position = director.before(beat.position)
    cluster = director.state(position)
    near = reached(cluster, node)
    term = cluster.nodes[node].current_term
    yes = [name for name in enough(config_of(cluster, node), [node, *near]) if name != node]
    client = client_of(beat, tr_as("client", "waits")) if beat.client else None
    start = director.show(position, bars=majority_bars(cluster, node, (node,), term, "follow", yes), client=client)
    full = tuple(replace(it, has_votes=True) for it in majority_bars(cluster, node, (node, *yes), term, "follow"))
    answers = answer_flights(yes, node, term, ROUND_TRIP_MS)
    asks = tuple(Flight("ask", node, name, "?", term) for name in near if name != node)
    return Act(start, replace(start, bars=full), asks + answers)
