"""Save a node's state before the node answers a message (Figure 2: "updated on stable storage before responding").

After a crash, a node must still have its vote and the entries that it has confirmed. So the node sends votes and
confirmations only after the fsync. If a node writes data during an fsync, the next fsync saves all that data together
(group commit). A leader can *send* entries at once. But the leader counts its own copy only when that copy is on disk
(dissertation 10.2.1).
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.events import HeldReleased, MessageHeld
from raftlab.core.model import CANDIDATE, LEADER

if TYPE_CHECKING:
    from raftlab.core.messages import Message
    from raftlab.core.model import Node
    from raftlab.engine.step import Step


def is_durable(node: Node) -> bool:
    """Return whether everything that a node has written is on its disk."""
    disk = node.disk
    if disk is None:
        return True
    return disk.index >= node.log.last_index and disk.term == node.current_term and disk.vote == node.voted_for


def wait_for_disk(step: Step, to: str, message: Message, rule: str) -> None:
    """Send a message as soon as the node's term, vote and log are on disk (Figure 2)."""
    node = step.node
    if is_durable(node):
        step.send(to, message, rule)
        return
    pending = node.disk.pending if node.disk is not None else None
    written = (node.log.last_index, node.current_term, node.voted_for)
    # The running fsync doesn't save what the node has written after its start.
    needs_next_fsync = pending is not None and (pending.up_to, pending.term, pending.vote) != written
    step.emit(MessageHeld(*step.stamp, rule, to, message, needs_next_fsync))  # type: ignore[arg-type]


def persist(step: Step) -> None:
    """Start an fsync if the node has unsaved data, unless an fsync is already running (Figure 2)."""
    node = step.node
    if node.disk is not None and node.disk.pending is None and not is_durable(node):
        step.start_fsync()


def refuse_torn_disk(node: Node) -> bool:
    """Return whether a node's disk has lost data that an fsync had saved.

    Such a node must not start: it may have forgotten entries that it has confirmed to a leader.
    """
    return node.torn


def recover(step: Step) -> None:
    """After a restart, start the election timer and wait for a leader (§5.1, §5.2).

    The node also applies the entries up to its commit index. In the paper, there are no such entries after a restart,
    because the commit index isn't on disk.
    """
    step.rules.randomize_timeout(step)
    if step.node.commit_index > step.node.last_applied:
        step.rules.apply_committed(step)


def fsync_done(step: Step) -> None:
    """Send the messages that waited for this fsync. Then a leader tries to commit, and a candidate counts its votes."""
    node, rules = step.node, step.rules
    if node.held:
        ready = [held for held in node.held if not held.next]
        step.emit(HeldReleased(*step.stamp, "persist"))
        for held in ready:
            if held.message.term == node.current_term:  # Drop messages from an older term.
                step.send(held.to, held.message, held.rule)
    if node.role is LEADER:
        if node.durable_index > node.commit_index:
            rules.advance_commit(step)
    elif node.role is CANDIDATE:
        rules.count_votes(step)
    step.finish()
