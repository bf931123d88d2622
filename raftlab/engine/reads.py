"""How a node answers a client's read (dissertation 6.4).

Sometimes an old leader doesn't know yet that there is a new leader. So its state machine can be out of date. A
linearizable read must never return old data. The parameter `read_mode` chooses one of three ways to avoid old data:

- "log": The read becomes an entry.
- "read_index": The leader sends heartbeats. The answers prove that this node still led when the read arrived.
- "lease": After a heartbeat, followers refuse candidates for a while. All clocks must run at about the same speed.

In the last two modes, a follower can answer too. First the follower asks the leader which entries to apply. A
serializable read (etcd's word) needs no check: the node answers at once from its own state, which can be old.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.events import (
    ClientAnswered,
    ReadAbandoned,
    ReadAnswered,
    ReadConfirmed,
    ReadForwarded,
    ReadStarted,
    RequestIgnored,
)
from raftlab.core.log import UNKNOWN
from raftlab.core.messages import ReadIndex, ReadIndexReply
from raftlab.core.model import LEADER
from raftlab.engine.leadership import led_at_us

if TYPE_CHECKING:
    from raftlab.engine.step import Step


_TICK_US = 2
"""In this time, each clock with at least half the normal speed moves on."""


def accept_read(step: Step, key: str, client: str, sequence: int, consistency: str) -> None:
    """Handle a client's request to read a key at this node (dissertation 6.4)."""
    node, rules = step.node, step.rules
    context = f"{client}/{sequence}@{node.name}"
    if consistency == "serializable":
        _answer(step, "serializable_read", context, key, client, sequence, consistency)
    elif step.cluster.parameters.read_mode == "log":
        rules.accept_proposal(step, f"get {key}", client, sequence)  # not translated
    elif node.role is LEADER:
        start_read(step, context, key, client, sequence, None)
    elif node.leader is None:
        step.emit(ClientAnswered(*step.stamp, "read_index", client, sequence, "refused", 0, None))
    else:
        ask_leader(step, node.leader, context, key, client, sequence)


def ask_leader(step: Step, leader: str, context: str, key: str, client: str, sequence: int) -> None:
    """Ask the leader which entries this follower must apply before it answers the read (dissertation 6.4)."""
    step.emit(ReadStarted(*step.stamp, "follower_read", context, key, client, sequence))
    step.send(leader, ReadIndex(step.node.current_term, context), "follower_read")


def ask_again(step: Step, leader: str) -> None:
    """If a read has waited for a whole election timeout, ask the leader about it again (dissertation 6.4)."""
    node, timeout_us = step.node, step.cluster.parameters.election_timeout_min_us
    for context, read in list(node.reads.items()):
        if not read.is_confirmed and step.clock_us - node.clock(read.asked_us) >= timeout_us:
            ask_leader(step, leader, context, read.key, read.client, read.sequence)


def start_read(step: Step, context: str, key: str, client: str, sequence: int, origin: str | None) -> None:
    """Record the leader's commit index for a read, and check that the leader still leads (dissertation 6.4)."""
    node, rules = step.node, step.rules
    if context in node.reads:
        return  # The follower's message has arrived twice.
    index = node.commit_index if rules.read_after_own_commit(step) else UNKNOWN
    since_us = step.clock_us
    if node.clock(step.now_us - _TICK_US) == since_us and _needs_heartbeat(step):
        # A very slow clock can show the same time before and after the read arrives.
        # So only an answer to a message with a later clock time proves that the node still led.
        since_us += 1
    lease = _has_lease(step)
    after_transfer = lease is False and node.lease_broken
    started = ReadStarted(
        *step.stamp, "read_index", context, key, client, sequence, index, since_us, origin, lease, after_transfer
    )
    step.because(step.emit(started))
    if index is UNKNOWN and node.log.last_term != node.current_term and node.transfer_to is None:
        # A leader knows the newest commit index only after it commits an entry of its own term (dissertation 6.4).
        rules.append_noop(step)
        rules.send_out(step)
    if _needs_heartbeat(step):
        rules.send_heartbeat(step)
    else:
        rules.confirm_reads(step)


def _needs_heartbeat(step: Step) -> bool:
    """Return whether the leader must ask its followers before a read: it has no lease, and is no majority alone."""
    return not step.rules.lease_holds(step) and not step.rules.is_quorum(step, [step.node.name])


def _has_lease(step: Step) -> bool | None:
    """Return whether the read lease is valid, or None if the leader doesn't rely on a lease."""
    if step.cluster.parameters.read_mode != "lease" or step.rules.is_quorum(step, [step.node.name]):
        return None
    holds = lease_holds(step)
    return holds if holds == step.rules.lease_holds(step) else None  # A broken variant may ignore the lease.


def read_after_own_commit(step: Step) -> bool:
    """Return whether the leader has committed an entry of its term (dissertation 6.4). Until then, reads must wait."""
    node = step.node
    return node.commit_index > 0 and node.log.term_at(node.commit_index) == node.current_term


def lease_holds(step: Step) -> bool:
    """Return whether the leader can answer a read without asking its followers (dissertation 6.4.1).

    A read lease starts when the leader sends a message that a majority answers. The lease lasts for `lease_us`. During
    that time, this majority refuses all candidates. A leadership transfer ends the lease.
    """
    node, parameters = step.node, step.cluster.parameters
    if parameters.read_mode != "lease" or node.lease_broken:
        return False
    led_us = led_at_us(step)
    # A change of `read_mode` or of the shortest election timeout ends the lease.
    # Only the answers to later messages can start a new lease.
    return led_us > node.lease_after_us and step.clock_us < led_us + step.rules.lease_us(step)


def lease_us(step: Step) -> int:
    """Return how long a read lease lasts: the shortest election timeout, minus clock drift (dissertation 6.4.1)."""
    return step.cluster.parameters.read_lease_us


def confirm_reads(step: Step) -> None:
    """Confirm a waiting read if this node can prove that it led when the read arrived (dissertation 6.4)."""
    node, rules = step.node, step.rules
    if all(read.is_confirmed for read in node.reads.values()) or not rules.read_after_own_commit(step):
        return
    proof_us = step.clock_us if rules.lease_holds(step) else led_at_us(step)
    for context, read in list(node.reads.items()):
        if not read.is_confirmed and read.since_us <= proof_us:
            index = node.commit_index if read.index is UNKNOWN else read.index
            if read.origin is None:
                step.emit(ReadConfirmed(*step.stamp, "read_index", context, index))
            else:
                step.emit(ReadForwarded(*step.stamp, "read_index", context))
                step.send(read.origin, ReadIndexReply(node.current_term, index, context), "read_index")
    rules.answer_reads(step)


def handle_read_index(step: Step, follower: str, message: ReadIndex) -> None:
    """Handle a ReadIndex: a follower asks which entries it must apply before a read (dissertation 6.4)."""
    if step.node.role is LEADER:
        start_read(step, message.context, "", "", 0, follower)
    else:
        step.emit(RequestIgnored(*step.stamp, "follower_read", follower, "leader", is_read=True))


def handle_read_index_reply(step: Step, leader: str, message: ReadIndexReply) -> None:
    """Record the index that the leader sent (dissertation 6.4). Answer the read after applying this index."""
    if message.context in step.node.reads and message.read_index is not UNKNOWN:
        step.because(step.emit(ReadConfirmed(*step.stamp, "follower_read", message.context, message.read_index)))
        step.rules.answer_reads(step)


def answer_reads(step: Step) -> None:
    """Answer each confirmed read if this node has applied all entries up to the read's index (dissertation 6.4)."""
    node = step.node
    for context, read in list(node.reads.items()):
        if read.is_confirmed and node.last_applied >= read.index:
            _answer(step, "read_index", context, read.key, read.client, read.sequence, "linearizable")


def _answer(step: Step, rule: str, context: str, key: str, client: str, sequence: int, consistency: str) -> None:
    value, revision = step.node.machine.value(key), step.node.machine.revision
    step.emit(ReadAnswered(*step.stamp, rule, context, key, value, client, sequence, consistency, revision))


def abandon_reads(step: Step, rule: str) -> None:
    """Refuse all unconfirmed reads, because this node's term or role has changed (dissertation 6.4)."""
    node = step.node
    for context, read in list(node.reads.items()):
        if not read.is_confirmed:
            step.emit(ReadAbandoned(*step.stamp, rule, context))
            if read.origin is None:  # A follower that has forwarded a read answers the client itself.
                step.emit(ClientAnswered(*step.stamp, rule, read.client, read.sequence, "refused"))
