"""Animate the beats in which nodes copy, commit or delete entries."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.log import UNKNOWN
from raftlab.language import tr, tr_as
from raftlab.scene.acts.director import Act, Flight, crossed_out, majority_bars, with_copied_log
from raftlab.scene.acts.general import client_of
from raftlab.scene.acts.messages import ROUND_TRIP_MS, SOON_US, amount, answer_flights, entries_label
from raftlab.scene.picture import NO, snapshot_text
from raftlab.scene.reach import confirmed_by, own_copy, reached

if TYPE_CHECKING:
    from raftlab.scene.acts.director import Director
    from raftlab.scene.picture import Picture
    from raftlab.scene.story.beat_families import (
        CatchUp,
        Commit,
        ConfigEntry,
        Deletion,
        EntryBeat,
        Exchange,
        OldEntry,
        OldEntryCopy,
        SnapshotCopy,
        WaitingEntries,
    )


def show_send_entry(director: Director, beat: EntryBeat) -> Act:
    """Show how a leader stores an entry and sends it to the other nodes."""
    node, index = beat.node, beat.index
    position = director.after(beat.position)
    cluster = director.state(position)
    reachable = [name for name in reached(cluster, node) if name != node]
    own = own_copy(cluster.nodes[node], index)
    start = director.show(position, index, bars=director.entry_bars(cluster, node, own, index))
    soon = director.state(director.timeline.index_at(director.timeline.time_of(position) + SOON_US)).nodes
    term = cluster.nodes[node].log.term_at(index)
    # A node that won't store the entry soon gets a message, but the picture doesn't change its log.
    late = {it for it in reachable if soon[it].log.last_index is not UNKNOWN and soon[it].log.term_at(index) != term}
    end = with_copied_log(start, node, set(reachable) - late)
    flights = tuple(
        replace(it, is_late=it.target in late) for it in director.entry_flights(cluster, node, reachable, index)
    )
    return Act(start, end, flights)


def show_waiting_entries(director: Director, beat: WaitingEntries) -> Act:
    """Show how a leader sends entries, and gets too few confirmations. No later beat shows these confirmations."""
    act, node = show_send_entry(director, beat), beat.node
    cluster = director.state(act.start.position)
    sent = tuple(replace(it, text=entries_label(beat.entries)) for it in act.flights)
    answering = [it.target for it in sent if cluster.nodes[it.target].stalled_us <= beat.at_us]
    bars = director.entry_bars(cluster, node, (node, *answering), beat.index)
    answers = answer_flights(answering, node, bars[0].term, ROUND_TRIP_MS)
    # This beat is about the missing followers. So the leader counts at once, although its disk needs a moment.
    start = replace(act.start, bars=director.entry_bars(cluster, node, (node,), beat.index))
    act = Act(start, replace(act.end, bars=bars), sent + answers)
    if not beat.client or len(bars) > 1:  # Two bars leave no room for the client.
        return act
    client = client_of(beat.client, tr_as("client", "waits"), node)
    return act.changed(lambda it: replace(it, client=client))


def show_confirm(director: Director, beat: Commit) -> Act:
    """Show how followers confirm an entry to the leader."""
    node, index, have = beat.node, beat.index, tuple(beat.voters)
    position = director.before(beat.position + 1)
    cluster = director.state(position)
    who, own = beat.followers, (node,) if node in have else ()
    bars = director.entry_bars(cluster, node, own, index, who)
    start = director.show(position, index, about=have, bars=bars)
    end = replace(start, bars=director.entry_bars(cluster, node, (*own, *who), index))
    return Act(start, end, answer_flights(who, node, bars[0].term))


def show_commit(director: Director, beat: Commit) -> Act:
    """Show all steps of a commit: the leader sends an entry, a majority confirms it, and the leader commits it."""
    node, index, who = beat.node, _counted_index(director, beat), beat.followers
    # The leader counts itself only after it has saved the entry.
    own: tuple[str, ...] = (node,) if node in beat.voters else ()
    position = director.after(beat.action_start if beat.resume_position is None else beat.resume_position)
    cluster = director.state(position)
    done = director.after(beat.position)
    leader = cluster.nodes[node]
    if beat.resume_position is not None and leader.current_term == director.state(done).nodes[node].current_term:
        # The entry has waited. Some confirmations have arrived before the animation begins.
        own += tuple(name for name in who if name in confirmed_by(leader, index))
        who = [name for name in who if name not in own]
    # The voters can change while the entry is on its way, so we use the voters at the time of the commit.
    bars = director.entry_bars(director.state(done), node, own, index, who)
    start = director.show(position, index, about=(node, *own, *who), bars=bars)
    full = director.entry_bars(director.state(done), node, (*own, *who), index)
    end = director.show(done, index, about=(node, *own, *who), bars=full)
    answers = answer_flights(who, node, bars[0].term, ROUND_TRIP_MS)
    act = Act(start, end, director.entry_flights(cluster, node, who, index) + answers)
    return _with_older_entry(act, beat.index, index)


def _with_older_entry(act: Act, named: int, counted: int) -> Act:
    """If the caption names an older entry than the one that the bar counts, highlight both entries."""
    return act if named == counted else act.changed(lambda it: replace(it, also_lit=(named, counted)))


def _counted_index(director: Director, beat: Commit | ConfigEntry) -> int:
    """Return the index of the entry whose copies decide a commit. An older entry needs one of the leader's term."""
    leader, index = director.state(director.after(beat.position)).nodes[beat.node], beat.index
    newer = leader.log.between(index, leader.commit_index or index)
    return next((it.index for it in newer if it.term == leader.current_term), index)


def show_first_commit(director: Director, beat: Commit) -> Act:
    """Show the first commit. If no earlier beat has shown the confirmations, also show these."""
    return show_committed(director, beat) if beat.has_shown_confirmations else show_commit(director, beat)


def show_committed(director: Director, beat: Commit | ConfigEntry) -> Act:
    """Show only the moment of a commit: the majority bar is already full, and the entry becomes committed."""
    node, index, have = beat.node, _counted_index(director, beat), tuple(beat.voters)
    before = director.before(beat.position)
    after = beat.position if beat.is_about("conf.left") else director.after(beat.position)  # The step-down comes later.
    bars = director.entry_bars(director.state(before), node, have, index)
    start, end = (director.show(at, index, about=(node, *have), bars=bars) for at in (before, after))
    return _with_older_entry(Act(start, end), beat.index, index)


def show_copy_entry(director: Director, beat: OldEntryCopy) -> Act:
    """Show how a leader sends an entry of an older term to more nodes."""
    start = director.show(director.before(beat.action_start), beat.index)
    end = director.show(director.after(beat.position), beat.index)
    return Act(start, end, director.entry_flights(director.state(beat.position), beat.node, beat.nodes, beat.index))


def show_old_entry(director: Director, beat: OldEntry) -> Act:
    """Show an entry of an older term that is on a majority, but isn't committed (Figure 8)."""
    position = director.after(beat.position)
    node, old = beat.node, beat.entry_term
    title = tr("majority isn't enough")
    bars = tuple(
        replace(bar, blocked=beat.term, title=title)
        for bar in majority_bars(director.state(position), node, beat.voters, old, "old-term")
    )
    picture = director.show(position, beat.index, bars=() if beat.wording.is_simple else bars)
    return Act(picture, picture)


def show_refuse_entries(director: Director, beat: Exchange) -> Act:
    """Show how a follower refuses the leader's entries."""
    leader, follower = beat.node, beat.other
    picture = director.show(director.after(beat.position), about=(follower, leader))
    return Act(picture, replace(picture, refused=(follower,)), (Flight("no", follower, leader, NO, back=True),))


def show_delete(director: Director, beat: Deletion) -> Act:
    """Show how followers delete their conflicting entries and store the leader's entries instead."""
    node, who, index, lost = beat.node, (*beat.nodes, *beat.also_storing), beat.index, beat.deleted
    # The columns end one entry after `near`. They must include as many deleted entries as possible.
    last = min(max((at for at, _ in lost), default=index), index + director.stage.width - 1)
    near = max(index, last - 1)
    start = director.show(director.before(beat.action_start), index, near=near, about=(node, *who))
    end = director.show(director.after(beat.position), index, near=near, about=(node, *who))
    if end.row(node) is None:
        return Act(crossed_out(start, who, lost), end)
    flights = director.entry_flights(director.state(beat.position), node, who, index)
    arrival = director.timeline.event(director.timeline.step_start(beat.action_start))
    if isinstance(arrival, e.MessageReceived) and isinstance(sent := arrival.message, m.AppendEntries):
        text = entries_label(tuple(it for it in sent.entries if it.index >= index))
        flights = tuple(replace(it, text=text or it.text) for it in flights)
    cells = ((row.name, it.crossed_out()) for row in start.rows if row.name in who for it in row.log)
    end = replace(end, deleted=tuple((name, it) for name, it in cells if (it.index, it.term) in lost))
    return Act(start, end, tuple(replace(it, replaces=lost) for it in flights))


def show_catch_up(director: Director, beat: CatchUp) -> Act:
    """Show how nodes get many missing entries at once."""
    node, who = beat.node, beat.nodes
    end = director.show(director.after(beat.position), about=(node, *who))
    start = director.show(beat.action_start, about=(node, *who))
    flights = (Flight("entry", node, name, amount(beat.entries_per_node[name]), _term_of(end, node)) for name in who)
    return Act(start, end, tuple(flights))


def show_new_snapshot(director: Director, beat: EntryBeat) -> Act:
    """Show how a snapshot replaces the entries of one node."""
    return director.step(beat.position, near=director.stage.near_snapshot(beat.index), about=(beat.node,))


def show_send_snapshot(director: Director, beat: SnapshotCopy) -> Act:
    """Show how a leader sends a snapshot to a node."""
    node, target = beat.node, beat.target
    near = director.stage.near_snapshot(beat.index)
    picture = director.show(director.after(beat.position), near=near, about=(node, target))
    flight = Flight("snapshot", node, target, snapshot_text(beat.index), _term_of(picture, node), stays=True)
    return Act(picture, picture, (flight,))


def _term_of(picture: Picture, sender: str) -> int:
    """Return the term whose colour a message gets. If the picture lacks the sender, we use term 1."""
    row = picture.row(sender)
    return 1 if row is None else row.term or 0
