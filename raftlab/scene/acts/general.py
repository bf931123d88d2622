"""Animate the beats that fit any part of Raft: a still picture, a single message, a fault, or the final state."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.log import UNKNOWN
from raftlab.core.model import LEADER
from raftlab.core.quorum import counted_voters, is_quorum, voters_of
from raftlab.language import tr
from raftlab.scene.acts.director import Act, majority_bars
from raftlab.scene.acts.messages import HEARTBEAT, as_outdated, is_back, look_of
from raftlab.scene.picture import PRE_ASK, Bar, Client
from raftlab.scene.reach import config_of, confirmed_by, own_copy, reached
from raftlab.scene.words import is_person

if TYPE_CHECKING:
    from raftlab.core.model import Cluster
    from raftlab.scene.acts.director import Director
    from raftlab.scene.acts.messages import MessageLook
    from raftlab.scene.picture import Picture
    from raftlab.scene.story.beat import Beat
    from raftlab.scene.story.beat_families import Fault


def show_still(director: Director, beat: Beat) -> Act:
    """Show the cluster without any movement. Each candidate has a bar with the votes that it has counted.

    In a comparison of two clusters, the leader has a bar, too. It counts the copies of the last entry, or its votes.
    """
    position = director.after(beat.position)
    picture, cluster = director.show(position, beat.look.lit_index), director.state(position)
    bars = list[Bar]()
    for row in picture.rows:
        node = cluster.nodes[row.name]
        if row.role == "candidate" and node.votes is not UNKNOWN:
            bars += majority_bars(cluster, row.name, counted_voters(node), row.term or 0, "votes")
    picture = with_client(replace(picture, bars=tuple(bars)), beat)
    if beat.look.is_side_by_side and (leader := cluster.leader()):
        name, term = leader.name, leader.current_term
        if leader.log.last_index:
            picture = _with_confirmations(director, picture, name, leader.log.last_index)
        else:
            yes = tuple(it.name for it in cluster.nodes.values() if (it.voted_for, it.current_term) == (name, term))
            picture = replace(picture, bars=majority_bars(cluster, name, yes, term, "votes"))
    return Act(picture, picture)


def show_broken(director: Director, beat: Beat) -> Act:
    """Show a broken guarantee. If a leader has just committed an older term's entry, a bar counts the copies."""
    picture, name = show_still(director, beat).end, beat.node
    old, node = (director.state(it).nodes.get(name) for it in (director.before(beat.position), picture.position))
    if old and node and node.role is LEADER and not director.stage.is_own_raft:
        index = node.commit_index
        if index > old.commit_index and node.log.term_at(index) != node.current_term:
            picture = _with_confirmations(director, picture, node.name, index)
    return Act(picture, picture)


def show_message(director: Director, beat: Beat) -> Act:
    """Show how one message arrives or gets lost, with the details that an author's caption can be about.

    An election also shows the rivals and the reasons for refusals. A confirmation shows the leader's count.
    """
    if isinstance(loss := director.timeline.event(beat.position), e.MessageDropped) and loss.cause is not None:
        sent, picture = director.timeline.event(loss.cause), director.show(beat.position)
        assert isinstance(sent, e.MessageSent)
        flight = look_of(sent.message, loss.sender, sent.to).flight
        return Act(picture, picture, (replace(flight, stays=True, is_lost=True),))
    act, arrival = show_arrival(director, beat.position), _arrival_at(director, beat.position)
    start, end, (flight,) = act.start, act.end, act.flights
    if candidate := _look_of(arrival).candidate:
        start, end = (director.with_rivals(director.with_reasons(it, candidate), candidate) for it in (start, end))
    old_commit, new_commit = (director.state(it.position).nodes[flight.target].commit_index for it in (start, end))
    if flight.text == HEARTBEAT and start.rows == end.rows and old_commit == new_commit:
        # This heartbeat changes nothing. To show what the caption says, the heartbeats to all nodes stay visible.
        targets = (it for it in reached(director.state(end.position), arrival.sender) if it != arrival.sender)
        return Act(start, end, tuple(replace(flight, target=it, stays=True, back=False) for it in targets))
    if isinstance(arrival.message, m.PreVote):  # A voter stores no pre-vote, so only the arrows show the requests.
        cluster, sender = director.state(end.position), arrival.sender
        asked = (it for it in voters_of(config_of(cluster, sender)) if it != sender and not cluster.is_cut(sender, it))
        return Act(start, end, tuple(replace(flight, target=it, text=PRE_ASK, stays=True, back=False) for it in asked))
    tells_commit = flight.text == HEARTBEAT and old_commit != new_commit
    if isinstance(arrival.message, m.TimeoutNow | m.ReadIndexReply) or tells_commit:
        # Only the message shows why its receiver starts an election, answers a read, or knows of a commit.
        return Act(start, end, (replace(flight, stays=True),))
    if isinstance(arrival.message, m.AppendEntriesReply) and not arrival.message.success:
        end = replace(end, refused=(arrival.sender,))  # No log changes, so only this label shows the refusal.
    has_committed = UNKNOWN not in (old_commit, new_commit) and old_commit != new_commit
    if isinstance(arrival.message, m.AppendEntriesReply) and has_committed:
        start, end = (_with_confirmations(director, it, flight.target, new_commit) for it in (start, end))
    elif index := _waiting_index(director.state(end.position), arrival):
        start, end = (_with_confirmations(director, it, flight.target, index) for it in (start, end))
        flight = replace(flight, stays=start.bars == end.bars)  # A repeated confirmation doesn't change the bar.
    elif isinstance(arrival.message, m.AppendEntriesReply) and arrival.message.success and start.rows == end.rows:
        flight = replace(flight, stays=True)  # No bar counts this confirmation, so only the message can show it.
        if (receiver := end.row(flight.target)) and flight.term < (receiver.term or 0):
            flight = as_outdated(flight)
    return Act(start, end, (flight,))


def _waiting_index(cluster: Cluster, arrival: e.MessageReceived) -> int:
    """Return the index of the entry that a message confirms, if this entry only waits for a majority. Else return 0."""
    node, reply = cluster.nodes[str(arrival.node)], arrival.message
    if not (isinstance(reply, m.AppendEntriesReply) and reply.success and node.role is LEADER):
        return 0
    index = reply.match_index
    return index if index > node.commit_index and reply.term == node.log.term_at(index) == node.current_term else 0


def show_arrival(director: Director, position: int) -> Act:
    """Show how the message at `position` arrives, and how its receiver reacts. A candidate's bar counts its votes."""
    flight, candidate, lit, near = _look_of(_arrival_at(director, position))
    before, after = director.before(position), _end_of_count(director, position)
    start, end = director.show(before, lit, near=near), director.show(after, lit, near=near)
    if candidate:
        start, end = director.with_votes(start, before, candidate), director.with_votes(end, after, candidate)
    return Act(start, end, (replace(flight, back=is_back(start, flight.target)),))


def _end_of_count(director: Director, position: int) -> int:
    """Return the end of the receiver's step. If a count makes it a candidate or a follower, stop at this count.

    The node forgets the count in its new role, so people would never see the deciding pre-vote or confirmation.
    """
    last = director.after(position)
    events = enumerate(director.timeline.events(position, last + 1), position)
    count = next((at for at, it in events if isinstance(it, e.VoteCounted | e.CommitAdvanced)), last)
    rest = director.timeline.events(count, last + 1)
    return count if any(isinstance(it, e.BecameCandidate | e.BecameFollower) for it in rest) else last


def _arrival_at(director: Director, position: int) -> e.MessageReceived:
    event = director.timeline.event(position)
    assert isinstance(event, e.MessageReceived)
    return event


def _look_of(arrival: e.MessageReceived) -> MessageLook:
    assert arrival.message is not None
    return look_of(arrival.message, arrival.sender, str(arrival.node))


def _with_confirmations(director: Director, picture: Picture, node: str, index: int) -> Picture:
    """Return the picture with the confirmations that a leader has counted for an entry."""
    cluster = director.state(picture.position)
    leader = cluster.nodes[node]
    others = (name for name in confirmed_by(leader, index) if name != node)
    bars = director.entry_bars(cluster, node, (*own_copy(leader, index), *others), index)
    return replace(picture, bars=bars, lit=index)


def show_fault(director: Director, beat: Fault) -> Act:
    """Show the cluster before and after a fault or a repair, such as a crash or a restart."""
    last = director.after(beat.last_position)
    end = director.show(last)
    cluster = director.state(last)
    if beat.changes_links:
        end = replace(end, bars=leader_bars(director, cluster, end))
    return Act(director.show(director.before(beat.position)), end)


def show_stays(director: Director, beat: Beat) -> Act:
    """Show a still picture. If a leader can't reach all voters, a bar shows the voters that it can reach."""
    end = director.show(beat.position, beat.look.lit_index)
    bars = leader_bars(director, director.state(beat.position), end)
    end = replace(end, bars=tuple(bar for bar in bars if len(bar.counted) < len(bar.voters)))
    return Act(end, end)


def leader_bars(director: Director, cluster: Cluster, picture: Picture) -> tuple[Bar, ...]:
    """Return bars with the voters that each leader reaches. An old leader gets a bar only if it has no majority.

    A leader that reaches a node in a higher term gets no bar, because it will step down soon.
    """
    terms = {name: node.current_term or 0 for name, node in cluster.nodes.items()}
    bars = list[Bar]()
    for row in (it for it in picture.rows if it.role in ("leader", "old")):
        reachable = reached(cluster, row.name)
        is_misleading = row.role == "old" and is_quorum(config_of(cluster, row.name), reachable)
        will_step_down = any(terms[name] > terms[row.name] for name in reachable)
        if not is_misleading and not will_step_down:
            bars += director.reach_bars(cluster, row.name, reachable)
    return tuple(bars)


def with_client(picture: Picture, beat: Beat) -> Picture:
    """Return the picture with the client from the beat's look, if it has one. A bar leaves no room for the client."""
    words = beat.look.client_words
    return replace(picture, client=client_of("", words, beat.node)) if words and not picture.bars else picture


def client_of(name: str, words: str, node: str, *, has_answer: bool = False) -> Client:
    """Return a client that stands beside `node`. A person such as "Ann" keeps the name, and others are "client"."""
    return Client(name if is_person(name) else tr("client"), words, node, has_answer)
