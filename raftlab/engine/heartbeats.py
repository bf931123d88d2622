"""Heartbeats (§5.2): a leader sends regular messages, so that its followers start no election.

In the paper, a heartbeat is an AppendEntries without entries. etcd has a separate kind of message for this purpose.
The parameter `separate_heartbeats` chooses etcd's way.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core.messages import Heartbeat, HeartbeatReply
from raftlab.core.model import LEADER
from raftlab.engine.progress import set_progress
from raftlab.engine.replication import commit_up_to, entries_message

if TYPE_CHECKING:
    from raftlab.engine.step import Step


def begin_lead(step: Step) -> None:
    """Send a new leader's first messages, and start its heartbeat timer (§5.2)."""
    if step.cluster.parameters.separate_heartbeats:
        set_heartbeat_timer(step)
        for peer in list(step.node.progress):
            step.rules.replicate(step, peer, "become_leader")
    else:
        step.rules.send_heartbeat(step)


def set_heartbeat_timer(step: Step) -> None:
    """Start the timer for the next heartbeat (§5.2)."""
    step.set_timer("heartbeat", step.cluster.parameters.heartbeat_interval_us, "send_heartbeat")


def send_heartbeat(step: Step) -> None:
    """Send a message to every other node, and start the timer for the next heartbeat (§5.2)."""
    set_heartbeat_timer(step)
    if step.node.catch_up is not None:
        step.rules.give_up_catch_up(step)  # The heartbeat timer also serves to notice a new node that is too slow.
    if step.cluster.parameters.separate_heartbeats:
        _send_as_in_etcd(step)
    else:
        _send_as_in_paper(step)


def _send_as_in_paper(step: Step) -> None:
    """Send an empty AppendEntries to each follower. A follower that is behind gets what it lacks instead."""
    last_index = step.node.log.last_index
    heartbeat = entries_message(step, last_index, ())
    for peer, progress in step.node.progress.items():
        if progress.next_index <= last_index or progress.state == "snapshot":
            step.rules.replicate(step, peer, "send_heartbeat")
        else:
            step.send(peer, heartbeat, "send_heartbeat")


def _send_as_in_etcd(step: Step) -> None:
    """Send a Heartbeat to each follower."""
    node, clock_us = step.node, step.rules.time_stamp(step)
    for peer, progress in node.progress.items():
        # A Heartbeat has no consistency check. So the follower can commit only entries that it has confirmed.
        leader_commit = min(progress.match_index, node.commit_index)
        step.send(peer, Heartbeat(node.current_term, leader_commit, clock_us=clock_us), "send_heartbeat")


def handle_heartbeat(step: Step, leader: str, message: Heartbeat) -> None:
    """Handle an etcd heartbeat: follow the leader, update the commit index, and answer."""
    node, rules = step.node, step.rules
    if node.role is LEADER:
        return
    rules.hear_leader(step, leader)
    if node.reads:
        rules.ask_again(step, leader)
    commit_up_to(step, min(message.leader_commit, node.log.last_index))
    step.send(leader, HeartbeatReply(node.current_term, clock_us=message.clock_us), "send_heartbeat")


def handle_heartbeat_reply(step: Step, peer: str, reply: HeartbeatReply) -> None:
    """Handle the answer to an etcd heartbeat. Send missing entries again, in case the last message was lost."""
    node = step.node
    if node.role is not LEADER or peer not in node.progress:
        return
    if reply.clock_us or step.cluster.parameters.check_quorum:
        step.rules.confirm_lead(step, peer, reply.clock_us)
    old = node.progress[peer]
    if old.state == "probe" and old.inflight:
        set_progress(step, "record_progress", peer, replace(old, inflight=()))  # Make room for the next probe.
    if old.match_index < node.log.last_index or old.state == "probe":
        step.rules.replicate(step, peer, "send_heartbeat")
    if node.catch_up is not None:
        step.rules.count_round(step, peer)
