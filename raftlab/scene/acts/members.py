"""Animate the beats of membership changes."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core.events import ProgressChanged
from raftlab.core.quorum import majority
from raftlab.language import tr, tr_as
from raftlab.scene.acts.director import Act, Flight, majority_bars, with_copied_log
from raftlab.scene.acts.messages import SOON_US, answer_flights
from raftlab.scene.picture import JOINT, Bar
from raftlab.scene.reach import commits_lists_first, messages_on_their_way, own_copy

if TYPE_CHECKING:
    from raftlab.scene.acts.director import Director
    from raftlab.scene.story.beat_families import ConfigEntry, JointConfirmations, NewNodes


def show_learn(director: Director, beat: NewNodes) -> Act:
    """Show how the leader sends its log to new nodes."""
    node, who, caught_up = beat.node, beat.nodes, beat.caught_up
    position = director.after(beat.position)
    picture = director.show(position, about=(node, *who))
    term = director.state(position).nodes[node].current_term
    end, leader = picture, picture.row(node)
    if leader is not None and not leader.snapshot:  # If the leader has a snapshot, the new nodes need that first.
        end = with_copied_log(picture, node, caught_up)
    flights = tuple(
        Flight("entry", node, name, tr_as("flight", "log"), term, is_late=name not in caught_up) for name in who
    )
    return Act(picture, end, flights)


def show_send_joint(director: Director, beat: ConfigEntry) -> Act:
    """Show how the leader sends a joint configuration to the old and the new voters."""
    node, index, position = beat.node, beat.index, director.after(beat.position)
    cluster = director.state(position)
    term, own = cluster.nodes[node].current_term, own_copy(cluster.nodes[node], index)
    start = director.show(position, index, bars=majority_bars(cluster, node, own, term, "confirmed"))
    voters = dict.fromkeys(beat.voters)  # A node can be both an old and a new voter.
    others = [name for name in voters if name != node and not cluster.is_cut(node, name)]
    # The next beat can begin with the first confirmation. A slow node that lacks the entry there must not get it here.
    last = director.timeline.index_at(beat.at_us + SOON_US)
    events = enumerate(director.timeline.events(position, last), position)
    confirmed = (at for at, it in events if isinstance(it, ProgressChanged) and (it.match_index or 0) >= index)
    soon = director.state(next(confirmed, last))
    have = [name for name in others if name in soon.nodes and soon.nodes[name].log.term_at(index) == term]
    # A slow message that vanishes at its receiver would seem to have arrived.
    slow = {it.to for it in messages_on_their_way(soon) if it.node == node and it.fate == "deliver"} - {*have}
    flights = tuple(
        Flight("entry", node, it, JOINT, term, is_late=it not in have, stays=it in slow, is_slow=it in slow)
        for it in others
    )
    return Act(start, with_copied_log(start, node, have), flights)


def show_confirm_joint(director: Director, beat: JointConfirmations) -> Act:
    """Show how some of the old and the new voters confirm a joint configuration."""
    node, who, already = beat.node, beat.nodes, beat.confirmed_before
    position = director.before(beat.position + 1)
    cluster = director.state(position)
    term = cluster.nodes[node].current_term
    bars = majority_bars(cluster, node, already, term, "confirmed", who)
    start = director.show(position, beat.index, about=(node, *already, *who), bars=bars)
    full = majority_bars(cluster, node, (*already, *who), term, "confirmed")
    return Act(start, replace(start, bars=full), answer_flights([it for it in who if it != node], node, term))


def show_commit_joint(director: Director, beat: JointConfirmations) -> Act:
    """Show how the leader commits a joint configuration. A later beat shows the entry that it adds in the same step."""
    cluster = director.state(beat.position)
    bars = majority_bars(cluster, beat.node, beat.confirmed_before, cluster.nodes[beat.node].current_term, "confirmed")
    start, end = (director.show(at, beat.index, bars=bars) for at in (director.before(beat.position), beat.position))
    return Act(start, end)


def show_new_members(director: Director, beat: ConfigEntry) -> Act:
    """Show the new list of voters. If its entry still waits for the commit, show how many of them must confirm."""
    position = director.after(beat.position)
    node, voters = beat.node, tuple(beat.voters)
    term = director.state(position).nodes[node].current_term
    label = tr("{need} of {total} must confirm", need=majority(len(voters)), total=len(voters))
    bar = Bar(node, voters, (node,) if node in voters else (), term, label)
    bars = () if commits_lists_first(director.state(position)) else (bar,)
    start = director.show(director.before(beat.position), beat.index)
    return Act(start, director.show(position, beat.index, about=(node, *voters), bars=bars))
