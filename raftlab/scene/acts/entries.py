"""Animate the beats in which nodes copy, commit or delete entries."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.log import UNKNOWN
from raftlab.language import tr, tr_as
from raftlab.scene.acts.director import Act, Director, Flight, crossed_out, majority_bars, with_copied_log
from raftlab.scene.acts.elections import ROUND_TRIP_MS, SOON_US
from raftlab.scene.acts.general import answer_flights, client_of
from raftlab.scene.acts.messages import amount, entries_label
from raftlab.scene.picture import NO, snapshot_text
from raftlab.scene.reach import own_copy, reached

if TYPE_CHECKING:
    from raftlab.scene.story import Beat


def show_send_entry(director: Director, beat: Beat) -> Act:
    """Show how a leader stores an entry and sends it to the other nodes."""
    node, index = beat.node, beat.index
    position = director.after(beat.position)
    cluster = director.state(position)
    near = [name for name in reached(cluster, node) if name != node]
    own = own_copy(cluster.nodes[node], index)
    start = director.show(position, index, bars=director.entry_bars(cluster, node, own, index))
    soon = director.state(director.timeline.index_at(director.timeline.time_of(position) + SOON_US)).nodes
    term = cluster.nodes[node].log.term_at(index)
    late = {it for it in near if soon[it].log.last_index is not UNKNOWN and soon[it].log.term_at(index) != term}
    end = with_copied_log(start, node, set(near) - late)
    flights = tuple(replace(it, is_late=it.target in late) for it in director.entries(cluster, node, near, index))
    if beat.is_about("entry.wait"):
        flights = tuple(replace(it, text=entries_label(beat.entries)) for it in flights)
        # No later beat shows the confirmations, so this beat shows them.
        near = [it for it in near if cluster.nodes[it].stalled_us <= beat.at_us]
        end = replace(end, bars=director.entry_bars(cluster, node, (node, *near), index))
        flights += answer_flights(near, node, end.bars[0].term, ROUND_TRIP_MS)
        if beat.client and len(end.bars) == 1:  # Two bars leave no room for the client.
            client = client_of(beat, tr_as("client", "waits"))
            start, end = replace(start, client=client), replace(end, client=client)
    return Act(start, end, flights)


def show_confirm(director: Director, beat: Beat) -> Act:
    """Show how followers confirm an entry to the leader."""
    node, index, have = beat.node, beat.index, tuple(beat.voters)
    position = director.before(beat.position + 1)
    cluster = director.state(position)
    who = [name for name in have if name != node]
    own = (node,) if node in have else ()
    bars = director.entry_bars(cluster, node, own, index, who)
    start = director.show(position, index, about=have, bars=bars)
    end = replace(start, bars=director.entry_bars(cluster, node, (*own, *who), index))
    return Act(start, end, answer_flights(who, node, bars[0].term))


def show_commit(director: Director, beat: Beat) -> Act:
    """Show all steps of a commit: the leader sends an entry, a majority confirms it, and the leader commits it."""
    node, index = beat.node, _counted_index(director, beat)
    who = [name for name in beat.voters if name != node]
    # The leader counts itself only after it has saved the entry.
    own: tuple[str, ...] = (node,) if node in beat.voters else ()
    position = director.after(beat.action_start if beat.resume_position is None else beat.resume_position)
    cluster = director.state(position)
    done = director.after(beat.position)
    leader = cluster.nodes[node]
    if beat.resume_position is not None and leader.current_term == director.state(done).nodes[node].current_term:
        matches = {name: it.match_index for name, it in leader.progress.items() if it.match_index is not UNKNOWN}
        own += tuple(name for name in who if matches.get(name, 0) >= index)
        who = [name for name in who if name not in own]
    # The voters can change while the entry is on its way, so we use the voters at the time of the commit.
    bars = director.entry_bars(director.state(done), node, own, index, who)
    start = director.show(position, index, about=(node, *own, *who), bars=bars)
    full = director.entry_bars(director.state(done), node, (*own, *who), index)
    end = director.show(done, index, about=(node, *own, *who), bars=full)
    answers = answer_flights(who, node, bars[0].term, ROUND_TRIP_MS)
    return Act(start, end, director.entries(cluster, node, who, index) + answers)


def _counted_index(director: Director, beat: Beat) -> int:
    """Return the index of the entry whose copies decide a commit. An older entry needs one of the leader's term."""
    leader, index = director.state(director.after(beat.position)).nodes[beat.node], beat.index
    newer = leader.log.between(index, leader.commit_index or index)
    return next((it.index for it in newer if it.term == leader.current_term), index)


def show_first_commit(director: Director, beat: Beat) -> Act:
    """Show the first commit.

    If no earlier beat has shown the confirmations, also show how the entry reached a majority.
    """
    return show_committed(director, beat) if beat.has_shown_confirmations else show_commit(director, beat)


def show_committed(director: Director, beat: Beat) -> Act:
    """Show only the moment of a commit: the majority bar is already full, and the entry becomes committed."""
    node, index, have = beat.node, beat.index, tuple(beat.voters)
    before, after = director.before(beat.position), director.after(beat.position)
    bars = director.entry_bars(director.state(before), node, have, index)
    return Act(director.show(before, index, about=have, bars=bars), director.show(after, index, about=have, bars=bars))


def show_copy_entry(director: Director, beat: Beat) -> Act:
    """Show how a leader sends an entry of an older term to more nodes."""
    node, to, index = beat.node, beat.nodes, beat.index
    start, end = (
        director.show(director.before(beat.action_start), index),
        director.show(director.after(beat.position), index),
    )
    return Act(start, end, director.entries(director.state(beat.position), node, to, index))


def show_old_entry(director: Director, beat: Beat) -> Act:
    """Show an entry of an older term that is on a majority, but isn't committed (Figure 8)."""
    position = director.after(beat.position)
    node, old = beat.node, beat.entry_term
    title = tr("the entry is too old")
    bars = tuple(
        replace(bar, blocked=beat.term, title=title)
        for bar in majority_bars(director.state(position), node, beat.voters, old, "old-term")
    )
    picture = director.show(position, beat.index, bars=() if beat.is_simple else bars)
    return Act(picture, picture)


def show_refuse_entries(director: Director, beat: Beat) -> Act:
    """Show how a follower refuses the leader's entries."""
    who, node = beat.nodes, beat.node
    picture = director.show(director.after(beat.position), about=(*who, node))
    return Act(picture, picture, tuple(Flight("no", name, node, NO, back=True) for name in who))


def show_delete(director: Director, beat: Beat) -> Act:
    """Show how followers delete their conflicting entries and store the leader's entries instead."""
    node, who, index, lost = beat.node, (*beat.nodes, *beat.also_storing), beat.index, beat.deleted
    # The columns end one entry after `near`. They must include as many deleted entries as possible.
    last = min(max((at for at, _ in lost), default=index), index + director.stage.width - 1)
    near = max(index, last - 1)
    start = director.show(director.before(beat.action_start), index, near=near, about=(node, *who))
    end = director.show(director.after(beat.position), index, near=near, about=(node, *who))
    if end.row(node) is None:
        return Act(crossed_out(start, who, lost), end)
    flights = director.entries(director.state(beat.position), node, who, index)
    arrival = director.timeline.event(director.timeline.step_start(beat.action_start))
    if isinstance(arrival, e.MessageReceived) and isinstance(sent := arrival.message, m.AppendEntries):
        text = entries_label(tuple(it for it in sent.entries if it.index >= index))
        flights = tuple(replace(it, text=text or it.text) for it in flights)
    cells = ((row.name, it.crossed_out()) for row in start.rows if row.name in who for it in row.log)
    end = replace(end, deleted=tuple((name, it) for name, it in cells if (it.index, it.term) in lost))
    return Act(start, end, tuple(replace(it, replaces=lost) for it in flights))


def show_catch_up(director: Director, beat: Beat) -> Act:
    """Show how nodes get many missing entries at once."""
    node, who = beat.node, beat.nodes
    end = director.show(director.after(beat.position), about=(node, *who))
    start = director.show(beat.action_start, about=(node, *who))
    leader = end.row(node)
    term = 1 if leader is None else leader.term or 0
    return Act(
        start, end, tuple(Flight("entry", node, name, amount(beat.entries_per_node[name]), term) for name in who)
    )


def show_snapshot(director: Director, beat: Beat) -> Act:
    """Show how a leader sends a snapshot to a node."""
    node, target = beat.node, beat.target
    near = director.stage.near_snapshot(beat.index)
    picture = director.show(director.after(beat.position), near=near, about=(node, target))
    leader = picture.row(node)
    term = 1 if leader is None else leader.term or 0
    return Act(picture, picture, (Flight("snapshot", node, target, snapshot_text(beat.index), term),))
