"""Find the direct reasons for an event: its cause, and the earlier events that shaped its node's state.

Some events depend not only on their cause, but also on the node's state. `_STATE_REASONS` has a function for each such
kind of event. These functions give only reasons that the trace shows.
"""

from __future__ import annotations

from collections.abc import Callable
from itertools import pairwise
from typing import Any

from raftlab.core import events as e
from raftlab.core import messages as m
from raftlab.core.etcd_flags import FORCED_START
from raftlab.core.events.replication import appended_by
from raftlab.core.log import UNKNOWN
from raftlab.core.model import LEADER, Node
from raftlab.language import tr
from raftlab.trace.broken_reasons import broken
from raftlab.trace.looking_back import Past, Reason, if_found
from raftlab.trace.silence_reasons import from_leader, heard_nobody, quorum_lost, stopped_message
from raftlab.trace.timeline import Timeline

_REPEATING_TIMERS = ("heartbeat", "quorum", "batch", "lease")
"""A leader sets each of these timers again whenever the timer runs out."""
_MOST_CAUSES = 8
"""`_tried_again` follows at most this many causes, from the start of a timer back to the previous timeout."""


def reasons(timeline: Timeline, position: int) -> list[Reason]:
    """Return the direct reasons for an event, its cause first."""
    event = timeline.event(position)
    past = Past(timeline, position)
    if isinstance(event, e.TimerFired) and event.timer in _REPEATING_TIMERS:
        elected = if_found(past.last(e.BecameLeader, node=event.node), tr("only a leader has this timer"))
        return elected + (quorum_lost(past, event) if event.timer == "quorum" else [])
    if isinstance(event, e.InvariantBroken) and event.proofs:  # The proof is complete, so other causes would distract.
        return broken(past, event)
    cause = _cause(timeline, event)
    found = [] if cause is None else [Reason(cause, ends=_tried_again(timeline, event))]
    more = _STATE_REASONS.get(type(event))
    return found if more is None else [*found, *more(past, event)]


def _cause(timeline: Timeline, event: e.Event) -> int | None:
    """Return an event's cause. For an AppendEntriesReply, skip the commit that the same AppendEntries caused."""
    cause = event.cause
    if isinstance(event, e.MessageSent) and isinstance(event.message, m.AppendEntriesReply):
        while cause is not None and isinstance(timeline.event(cause), e.CommitAdvanced):
            cause = timeline.event(cause).cause
    return cause


def _tried_again(timeline: Timeline, event: e.Event) -> bool:
    """Return whether `event` is an election timeout, and the previous timeout started its timer."""
    if not isinstance(event, e.TimerFired) or event.timer != "election" or event.cause is None:
        return False
    at_us, cause = timeline.event(event.cause).at_us, event.cause
    for _ in range(_MOST_CAUSES):
        earlier = timeline.event(cause)
        if earlier.at_us != at_us or earlier.cause is None:
            return False
        if isinstance(earlier, e.TimerFired):
            return True
        cause = earlier.cause
    return False


def _silence(past: Past, name: str | None) -> list[Reason]:
    """Find out why a node heard no leader. After `--force-new-cluster`, the old leader doesn't matter."""
    return [] if _forced_start(past, str(name)) else heard_nobody(past, name)


def _why_timeout(past: Past, event: e.TimerFired) -> list[Reason]:
    return _silence(past, event.node) if event.timer == "election" else []


def _why_election(past: Past, event: Any) -> list[Reason]:
    """Find out what stopped the leader's heartbeats. Do this only for an election without a `cause`."""
    return _silence(past, event.node) if event.cause is None else []


def _why_higher_term(past: Past, event: e.TermAdvanced) -> list[Reason]:
    """Find the election that began the node's new term. Do this only if the term came in a message."""
    cause = None if event.cause is None else past.timeline.event(event.cause)
    if isinstance(cause, e.MessageReceived):
        return _term_begun(past, event.term, str(event.node), cause.sender)
    return []


def _term_begun(past: Past, term: int, name: str, sender: str) -> list[Reason]:
    """Find the election that began a term. Prefer the sender's own election, and otherwise take the earliest."""
    started = [at for at, it in past.back(e.BecameCandidate) if it.term == term and it.node == sender]
    if not started:
        started = [at for at, it in past.back(e.BecameCandidate) if it.term == term and it.node != name]
    return if_found(
        started[-1] if started else None, tr("this election raised the term to {term}", term=term), ends=False
    )


def _why_follower(past: Past, event: e.BecameFollower) -> list[Reason]:
    """Find out why a node became a follower. If the trace names no cause, use the node's events at the same time."""
    found = quorum_lost(past, event) if "quorum" in event.reason else []
    if event.cause is None:
        changed = _at_same_time(past, event, e.TermAdvanced, e.NodeRestarted)
        found += if_found(changed, tr("at the same time"), ends=False)
        noted = _at_same_time(past, event, e.SourceNoted)
        return found + if_found(noted, tr("the trace has this note at the same time"))
    cause = past.timeline.event(event.cause)
    raised = past.last(e.TermAdvanced, node=event.node, since=event.cause + 1)
    if isinstance(cause, e.MessageReceived) and raised is not None:
        found += _term_begun(past, event.term, str(event.node), cause.sender)
    return found


def _why_sent(past: Past, event: e.MessageSent) -> list[Reason]:
    """For a TimeoutNow, find the start of the leadership transfer."""
    if not isinstance(event.message, m.TimeoutNow):
        return []
    begun = past.last(e.TransferStarted, node=event.node, where=lambda it: it.target == event.to)
    return if_found(begun, tr("as a result, {node} asked {to} to start an election", node=event.node, to=event.to))


def _why_received(past: Past, event: e.MessageReceived) -> list[Reason]:
    """Find the election that the sender won. Do this only for a leader's message without a `cause`."""
    if event.cause is not None or not from_leader(event):
        return []
    elected = past.last(e.BecameLeader, node=event.sender)
    return if_found(elected, tr("as a result, {sender} sent messages as the leader", sender=event.sender))


def _at_same_time(past: Past, event: e.Event, *kinds: type[e.Event]) -> int | None:
    """Find the last event of these kinds that has the same node and the same time as `event`."""
    return past.last(*kinds, node=event.node, where=lambda it: it.at_us == event.at_us)


def _why_leader(past: Past, event: e.BecameLeader) -> list[Reason]:
    """Find the votes that made the node the leader."""
    started = past.last(e.BecameCandidate, node=event.node) or 0
    votes = past.back(e.VoteCounted, node=event.node, since=started)
    return [
        Reason(position, tr("one of the votes for {node}", node=event.node))
        for position, vote in votes
        if vote.granted and not vote.pre and position != event.cause
    ] + _forced_start(past, str(event.node))


def _forced_start(past: Past, name: str) -> list[Reason]:
    """Find the start with `--force-new-cluster`, if the node is the only voter and hasn't led since then."""
    configs = (it.config for _, it in past.back(e.ConfigChanged, node=name))
    if not (config := next(configs, None)) or config.voters != (name,):
        return []
    led = past.last(e.BecameLeader, node=name) or 0
    forced = past.last(e.SourceNoted, node=name, since=led, where=lambda it: it.text == FORCED_START)
    return if_found(forced, tr("after this start, {name} was the only voter", name=name))


def forced_removal(timeline: Timeline, position: int) -> int | None:
    """Return the position of the start with `--force-new-cluster` that has removed a node in this event, or None."""
    event, past = timeline.event(position), Past(timeline, position + 1)
    start = past.last(e.SourceNoted, where=lambda it: it.text == FORCED_START)
    if start is None:
        return None
    name = timeline.event(start).node
    led = [at for at, _ in past.back(e.BecameLeader, node=name, since=start)]
    # The node applies the removals of this flag before it leads. As the leader, it can make normal changes.
    changes = Past(timeline, min(led, default=position + 1)).back(e.ConfigChanged, node=name, since=start)
    for (at, new), (_, old) in pairwise(changes):
        removed = () if new.starting else {*old.config.voters} - {*new.config.voters}
        if isinstance(event, e.NodeRemoved) and event.node in removed:
            return None if _is_removed_by_others(past, str(event.node), start) else start
        if at == position and removed:
            return start
    return None


def _is_removed_by_others(past: Past, name: str, start: int) -> bool:
    """Return whether a node other than the one with the forced `start` has a configuration without `name`."""
    forced = past.timeline.event(start).node
    changes = (it for _, it in past.back(e.ConfigChanged, since=start) if it.node != forced and not it.starting)
    return any(name not in it.config.voters for it in changes)


def _why_removed(past: Past, event: e.Event) -> list[Reason]:
    return if_found(forced_removal(past.timeline, past.position), "")


def _why_counted(past: Past, event: e.VoteCounted) -> list[Reason]:
    """Find the event in which the voter decided. Do this only if the trace lacks the message with the answer."""
    if event.cause is not None:
        return []
    granted = past.last(
        e.VoteGranted if event.granted else e.VoteRefused,
        node=event.voter,
        where=lambda it: it.candidate == event.node and it.term == event.term and it.pre == event.pre,
    )
    return if_found(granted, tr("this was the voter's answer"), ends=False)


def _why_vote_refused(past: Past, event: e.VoteRefused) -> list[Reason]:
    """Find out why a voter refused: it heard a leader, had voted, had a newer log, or was in a higher term."""
    name = event.node
    if event.reason == "lease":
        return _heard(past, str(name))
    if event.reason == "voted":
        given = past.last(e.VoteGranted, node=name, where=lambda it: not it.pre and it.term == event.term)
        return if_found(
            given, tr("as a result, {name} could not vote again in term {term}", name=name, term=event.term)
        )
    if event.reason == "log":
        stored = past.last(e.EntryAppended, e.EntriesAppended, e.SnapshotInstalled, node=name)
        return if_found(stored, tr("as a result, the log of {candidate} was behind", candidate=event.candidate))
    if event.reason == "term":
        return _term_raised(past, event)
    return []


def _why_append_refused(past: Past, event: e.AppendRefused) -> list[Reason]:
    if event.reason == "term":
        return _term_raised(past, event)
    changed = past.last(e.EntryAppended, e.EntriesAppended, e.LogTruncated, e.SnapshotInstalled, node=event.node)
    return if_found(changed, tr("this was the last change in the log of {node}", node=event.node))


def _why_noted(past: Past, event: e.SourceNoted) -> list[Reason]:
    """Explain a note such as "ignored a late vote answer from n2": the node was already in a higher term."""
    return _term_raised(past, event) if event.text.startswith("ignored a late") else []  # not translated


def _term_raised(past: Past, event: e.Event) -> list[Reason]:
    raised = past.last(e.TermAdvanced, node=event.node)
    return if_found(raised, tr("as a result, {node} was already in a higher term", node=event.node))


def _heard(past: Past, name: str) -> list[Reason]:
    """Find the last event in which a node got a message from a leader, or learned who the leader is."""
    heard = past.last(e.MessageReceived, node=name, where=from_leader)
    learned = past.last(e.LeaderLearned, node=name, where=lambda it: it.leader is not None)
    if heard is None or (learned is not None and learned > heard):
        return if_found(learned, tr("{name} followed this leader", name=name))
    return if_found(heard, tr("this was the last message that {name} got from a leader", name=name))


def _why_commit(past: Past, event: e.CommitAdvanced) -> list[Reason]:
    """Find the reasons for a commit. A leader needs the answers of a majority. A follower needs the leader's commit."""
    name, index = str(event.node), event.index
    node = past.timeline.state(past.position - 1).nodes.get(name)
    if index is UNKNOWN or node is None:
        return []
    if node.role is not LEADER:
        committed = past.last(e.CommitAdvanced, where=lambda it: it.node == node.leader and it.index >= index)
        return if_found(committed, tr("as a result, entry {index} was already committed", index=index), ends=False)
    words = tr("later, {name} commits entry {index}", name=name, index=index)
    return if_found(_stored_at(past, name, index), words, ends=False) + _confirmations(past, node, index, event.cause)


def _confirmations(past: Past, leader: Node, index: int, cause: int | None) -> list[Reason]:
    """Find the events in which the leader learned that other nodes have the entry. Leave out the event `cause`."""
    name = leader.name
    found: list[Reason] = []
    seen = set() if cause is None else {getattr(past.timeline.event(cause), "peer", None)}
    elected = past.last(e.BecameLeader, node=name) or 0
    for position, progress in past.back(e.ProgressChanged, node=name, since=elected):
        if progress.peer in seen:
            continue  # Only the newest event about each follower counts.
        seen.add(progress.peer)
        if progress.match_index is not UNKNOWN and progress.match_index >= index:
            words = tr("now {name} knows that {peer} has the entry", name=name, peer=progress.peer)
            found.append(Reason(position, words, ends=True))
        if leader.progress and seen.issuperset(leader.progress):
            break
    return found


def _stored_at(past: Past, name: str | None, index: int) -> int | None:
    """Return the position of the last event in which a node stored an entry at this index, or None."""
    stored = past.back(e.EntryAppended, e.EntriesAppended, node=name)
    return next((at for at, event in stored if any(entry.index == index for entry in appended_by(event))), None)


def _why_truncated(past: Past, event: e.LogTruncated) -> list[Reason]:
    words = tr("later, {node} deletes entry {from_index}", node=event.node, from_index=event.from_index)
    return if_found(_stored_at(past, event.node, event.from_index), words)


_STATE_REASONS: dict[type[e.Event], Callable[[Past, Any], list[Reason]]] = {
    e.TimerFired: _why_timeout,
    e.BecameCandidate: _why_election,
    e.BecamePreCandidate: _why_election,
    e.TermAdvanced: _why_higher_term,
    e.BecameFollower: _why_follower,
    e.BecameLeader: _why_leader,
    e.VoteCounted: _why_counted,
    e.VoteRefused: _why_vote_refused,
    e.AppendRefused: _why_append_refused,
    e.CommitAdvanced: _why_commit,
    e.LogTruncated: _why_truncated,
    e.MessageDropped: stopped_message,
    e.MessageSent: _why_sent,
    e.SourceNoted: _why_noted,
    e.ConfigChanged: _why_removed,
    e.NodeRemoved: _why_removed,
    e.MessageReceived: _why_received,
    e.InvariantBroken: broken,
}
