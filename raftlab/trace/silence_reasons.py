"""Find out why a node didn't hear its leader, or why a leader didn't hear a majority.

A node starts an election when no message comes from a leader. But a trace has no event for such a silence. So this
module finds the last message that arrived. Then it looks for a later crash, pause, cut link or lost message.
"""

from __future__ import annotations

import re
from itertools import islice
from typing import Final

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.language import listed, tr
from raftlab.trace.looking_back import Past, Reason, if_found

_MOST_NOTES: Final = 3
_RECENT_US: Final = 5_000_000
"""An older log line rarely explains a timeout."""
_SIGNAL: Final = "received signal"  # not translated
_CONNECTED: Final = "peer became active"  # not translated


def heard_nobody(past: Past, name: str | None) -> list[Reason]:
    """Find what a node heard last before its election timeout, and what stopped the leader's messages."""
    if past.timeline.header.is_own_raft:
        return []  # A recording shows no messages, and doesn't say which leader a node follows.
    learned, leader = _leader_of(past, name)
    if learned is not None and leader is not None and leader == name:  # The node itself was its last leader.
        stepped_down = past.last(e.BecameFollower, node=name, since=learned)
        return [*_stopped_leading(past, leader, learned), *_failed_election(past, name, stepped_down or learned)]
    heard = past.last(e.MessageReceived, node=name, where=from_leader)
    last_contact = max(heard or 0, learned or 0)
    silent_since = past.last(e.NodeRestarted, node=name, since=last_contact) or last_contact
    if silent_since == last_contact and past.timeline.origin(last_contact):  # Log files don't show each heartbeat.
        words = tr("at some later time, {name} stopped hearing from this leader", name=name)
    else:
        words = tr("after this, {name} heard from no leader for some time", name=name)
    found = [] if heard is None and learned is None else [Reason(silent_since, words, ends=True)]
    if leader is not None:
        found += _why_leader_silent(past, leader, name, learned or 0, last_contact)
    return found + _failed_election(past, name, silent_since)


def from_leader(event: e.MessageReceived) -> bool:
    """Return whether only a leader sends this type of message."""
    return isinstance(event.message, m.AppendEntries | m.Heartbeat | m.InstallSnapshot)


def _leader_of(past: Past, name: str | None) -> tuple[int | None, str | None]:
    """Return (position, leader) for the last event that gave this node a leader, or (None, None)."""
    for position, event in past.back(e.LeaderLearned, e.BecameFollower, e.BecameLeader, node=name):
        if (leader := _leader_in(event)) is not None:
            return position, leader
    return None, None


def _failed_election(past: Past, name: str | None, since: int) -> list[Reason]:
    """Find the last election that the node started after the position `since`. The node didn't win it.

    If the node has learned a higher term since then, also find this event. It explains why the term jumps.
    """
    tried = past.last(e.BecameCandidate, e.BecamePreCandidate, node=name, since=since)
    if tried is None:
        return []
    term = past.timeline.state(tried).nodes[str(name)].current_term or 0
    raised = past.last(e.BecameFollower, node=name, since=tried, where=lambda it: 0 < term < (it.term or 0))
    return [
        Reason(tried, tr("{name} did not get a majority", name=name), ends=True),
        *if_found(raised, tr("as a result, {name} needed an even higher term for its next election", name=name)),
    ]


def _why_leader_silent(past: Past, leader: str, name: str | None, learned: int, heard: int) -> list[Reason]:
    """Find out why a leader's messages stopped: a crash, a pause, a step down, a cut link or a lost message."""
    found = _down(past, leader, learned, heard)
    found += _stopped_leading(past, leader, learned) or _asks_again(past, leader, name, learned)
    found += _lost_on_link(past, leader, name, heard)
    return found or _notes(past, name, leader, heard)


def _stopped_leading(past: Past, leader: str, since: int) -> list[Reason]:
    """Find the first event from the position `since` on in which `leader` became a follower."""
    gone = min((at for at, _ in past.back(e.BecameFollower, node=leader, since=since)), default=None)
    if gone is None:
        return []
    before = Past(past.timeline, gone)
    if before.last(e.NodeRestarted, node=leader, since=since) is not None:
        return [Reason(gone, tr("after its restart, {leader} was not the leader", leader=leader), ends=True)]
    role = before.last(e.BecameLeader, e.BecameFollower, node=leader)
    if role is not None and isinstance(past.timeline.event(role), e.BecameFollower):
        return []  # The node was a follower already. etcd logs "became follower" again in each higher term.
    return [Reason(gone, tr("as a result, {leader} was no longer the leader", leader=leader), ends=True)]


def _asks_again(past: Past, leader: str, name: str | None, learned: int) -> list[Reason]:
    """Find the first vote request of a higher term that a node got from its own leader."""
    for at in sorted(it.cause for _, it in past.back(e.TermAdvanced, node=name, since=learned) if it.cause):
        got = past.timeline.event(at)
        if isinstance(got, e.MessageReceived) and got.sender == leader and isinstance(got.message, m.RequestVote):
            return [
                Reason(at, tr("this request shows that {leader} was no longer the leader", leader=leader), ends=True)
            ]
    return []


def _down(past: Past, name: str, since: int, heard: int) -> list[Reason]:
    """Find a node's last crash, pause, removal or shutdown.

    Ignore this event if the node later ran again, and one of its messages arrived after the event.
    """
    down = past.last(e.NodeCrashed, e.NodePaused, e.NodeRemoved, node=name, since=since)
    down = down or past.last(e.SourceNoted, node=name, since=since, where=lambda it: it.text.startswith(_SIGNAL))
    back = past.last(e.NodeRestarted, e.NodeResumed, node=name, since=down or 0)
    if down is None or (back is not None and down < heard):
        return []
    return [Reason(down, tr("as a result, {name} sent no messages", name=name), ends=True)]


def _notes(past: Past, name: str | None, other: str, since: int) -> list[Reason]:
    """Look in the log file of the node `name`, and find up to 3 recent lines that mention the node `other`."""
    start_us = past.timeline.time_of(past.position) - _RECENT_US
    # A node that shuts down closes its own connections. These lines don't explain a silence.
    since = past.last(e.NodeRestarted, node=name, since=since) or since
    if past.last(e.SourceNoted, node=name, since=since, where=lambda it: it.text.startswith(_SIGNAL)):
        return []
    lines = (it for it in past.back(e.SourceNoted, node=name, since=since) if not it[1].text.startswith(_CONNECTED))
    notes = (at for at, note in lines if note.at_us >= start_us and mentions(note.text, other))
    return [
        Reason(at, tr("this line mentions {other}, and perhaps shows the cause", other=other), ends=True)
        for at in islice(notes, _MOST_NOTES)
    ]


def mentions(text: str, name: str) -> bool:
    """Return whether a text has a node's name as a whole word."""
    return re.search(rf"(?<!\w){re.escape(name)}(?!\w)", text) is not None


def _lost_on_link(past: Past, source: str, target: str | None, since: int) -> list[Reason]:
    """Find why messages didn't reach a node: a cut link, or a lost message."""
    dropped = past.last(e.MessageDropped, node=target, since=since, where=lambda it: _was_lost(it, source))
    cut = _cut(past, source, target)
    if cut is None and dropped is not None:
        # The link may have been repaired later, so check it at the time when the message was lost.
        cut = _cut(Past(past.timeline, dropped), source, target)
    stopped = tr("this change stopped the messages from {source} to {target}", source=source, target=target)
    lost = tr("as a result, {target} didn't get a message from {source}", target=target, source=source)
    return if_found(cut, stopped) + if_found(dropped, lost)


def _was_lost(event: e.MessageDropped, source: str) -> bool:
    """Return whether the trace proves that a message from `source` was lost. An "unseen" message may have arrived."""
    return event.sender == source and event.reason != "unseen"


def _cut(past: Past, source: str, target: str | None) -> int | None:
    """Return the position of the event that cut a link, or None if the link isn't cut."""
    for position, event in past.back(e.LinkChanged):
        if event.source == source and event.target == target:
            return position if event.cut else None
    return None


def quorum_lost(past: Past, event: e.Event) -> list[Reason]:
    """Find out why the leader doesn't hear the other voters."""
    name = str(event.node)
    nodes = past.timeline.state(past.position - 1).nodes
    changed, config = next(((at, it.config) for at, it in past.back(e.ConfigChanged, node=name)), (0, None))
    voters = (*config.voters, *config.outgoing) if config else ()
    others = [other for other in nodes if other != name and other in (voters or nodes)]
    elected = past.last(e.BecameLeader, node=name) or 0
    found = [reason for other in others for reason in _silent_peer(past, name, other, elected)]
    if unseen := sorted({*voters} - {*nodes}):
        words = tr(
            "raftlab found no sign that {nodes} had started, but each voter counts for the majority",
            nodes=listed(unseen),
        )
        found.append(Reason(changed, words, ends=True))
    return found


def _silent_peer(past: Past, name: str, other: str, elected: int) -> list[Reason]:
    """Find one reason in the trace why a leader doesn't hear a node."""
    heard = past.last(e.MessageReceived, node=name, since=elected, where=lambda it: it.sender == other) or elected
    found = _down(past, other, elected, heard)
    found = found or _lost_on_link(past, other, name, heard)[:1] or _lost_on_link(past, name, other, heard)[:1]
    if found:
        return found
    new_leader = past.last(
        e.LeaderLearned, e.BecameLeader, node=other, since=elected, where=lambda it: _leader_in(it) not in (name, None)
    )
    words = tr("as a result, {other} no longer followed {name}", other=other, name=name)
    return _notes(past, name, other, heard) + if_found(new_leader, words)


def _leader_in(event: e.LeaderLearned | e.BecameFollower | e.BecameLeader) -> str | None:
    return event.node if isinstance(event, e.BecameLeader) else event.leader


def stopped_message(past: Past, event: e.MessageDropped) -> list[Reason]:
    """Find the event that stopped a message: the cut of its link, or the crash or removal of its receiver."""
    if event.reason == "cut":
        cut = _cut(past, event.sender, event.node)
        return if_found(cut, tr("as a result, the message was lost"))
    if event.reason == "down":
        down = past.last(e.NodeCrashed, e.NodeRemoved, node=event.node)
        return if_found(down, tr("as a result, the message was lost"))
    return []
