"""Say why a read in the game gets no value. The texts tell only what the nodes do, so they keep the game's secret."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from raftlab.core import events as e
from raftlab.core.messages import ReadIndex
from raftlab.core.model import LEADER, UP
from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.core.model import Node
    from raftlab.trace import Timeline


class UnansweredRead(NamedTuple):
    """The caption for a read without a value. If the read still waits, `waits_at` names its node."""

    sentence: str
    reason: str
    waits_at: str = ""


def unanswered_reads(timeline: Timeline, start: int) -> Iterator[UnansweredRead]:
    """Yield each read that gets no value during an action, also for older reads.

    The events of the action go from `start` to the end of the timeline.
    """
    events = timeline.events(start)
    before, after = timeline.state(start - 1).nodes, timeline.state(len(timeline) - 1).nodes
    for at, event in enumerate(events, start):
        name = event.node or ""
        if isinstance(event, e.NodeCrashed) and any(it.origin is None for it in before[name].reads.values()):
            yield UnansweredRead(
                tr("The read at {name} gets no answer.", name=name), tr("A crash deletes all waiting reads.")
            )
        if (
            isinstance(event, e.ReadAbandoned)
            and timeline.state(at - 1).nodes[name].reads[event.context].origin is None
        ):
            yield UnansweredRead(
                tr("{name} refuses the waiting read.", name=name), tr("Its term has changed since the read arrived.")
            )
        if isinstance(event, e.ReadStarted) and event.origin is None and event.context in after[name].reads:
            why = _why_waiting(after, name, event.context, events)
            yield UnansweredRead(tr("{name} can't answer the read yet.", name=name), why, name)
    for name, node in after.items():
        if any(it.origin is None and context in before[name].reads for context, it in node.reads.items()):
            why = tr("The client sent this read earlier. In this game, the nodes send messages only when you act.")
            yield UnansweredRead(tr("A client still waits for {name} to answer its read.", name=name), why, name)


def _why_waiting(nodes: dict[str, Node], name: str, context: str, events: list[e.Event]) -> str:
    """Say what a new read at the node `name` waits for."""
    node, read = nodes[name], nodes[name].reads[context]
    if node.role is LEADER:
        return _why_leader_waits(node)
    if read.is_confirmed:
        return tr(
            "{name} doesn't know yet that entry {index} is committed. Send a command to the leader.",
            name=name,
            index=read.index,
        )
    asked = next(it for it in events if isinstance(it, e.MessageSent) and isinstance(it.message, ReadIndex))
    leader = nodes[asked.to]
    if leader.status is not UP:
        return tr("{name} waits for {leader}, but {leader} is not running.", name=name, leader=leader.name)
    if asked.fate != "deliver":
        return tr(
            "{name} must ask {leader} whether its data is up to date. But this question never arrived.",
            name=name,
            leader=leader.name,
        )
    if leader.role is not LEADER:
        return tr("{name} waits for {leader}, but {leader} is no longer the leader.", name=name, leader=leader.name)
    if context in leader.reads:
        return _why_leader_waits(leader)
    return tr("{name} waits for {leader}, but {leader} has moved to a higher term.", name=name, leader=leader.name)


def _why_leader_waits(leader: Node) -> str:
    if leader.log.term_at(leader.commit_index) != leader.current_term:
        return tr(
            "{leader} must first commit an entry of its own term. If you send a command, it tries again.",
            leader=leader.name,
        )
    return tr("{leader} doesn't know yet whether a majority still follows it.", leader=leader.name)
