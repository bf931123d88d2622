"""Broken variants of the rules for disks, sessions and snapshots (see core.rulebook.logs)."""

from __future__ import annotations

from msgspec.structs import replace

from raftlab.core.messages import Message, RequestVoteReply
from raftlab.core.model import Entry, Node
from raftlab.core.store import Result
from raftlab.engine import durability, replication
from raftlab.engine.rules import Variants
from raftlab.engine.step import Step


def send_at_once(step: Step, to: str, message: Message, rule: str) -> None:
    """Wrong: a node sends its votes and confirmations without waiting for the disk."""
    step.send(to, message, rule)


def vote_at_once(step: Step, to: str, message: Message, rule: str) -> None:
    """Wrong: a node sends its vote before the vote is on disk. After a crash, the node can vote again."""
    if isinstance(message, RequestVoteReply):
        step.send(to, message, rule)
    else:
        durability.wait_for_disk(step, to, message, rule)


def start_from_any_disk(node: Node) -> bool:
    """Wrong: a node starts although its disk has lost the last entries of its log."""
    return False


def execute_without_sessions(step: Step, entries: tuple[Entry, ...]) -> tuple[Result, ...]:
    """Wrong: a node applies every entry, so it applies a repeated request twice."""
    return step.node.machine.plan_without_sessions(entries)


def append_compacted_again(step: Step, entries: tuple[Entry, ...]) -> None:
    """Wrong: a node stores an entry in its log although its snapshot already contains that entry.

    A real implementation had this bug. Its entries didn't carry their index, so the old entries went to the end of the
    log.
    """
    log = step.node.log
    if entries[0].index > log.snapshot_index:
        replication.append_entries(step, entries)
        return
    following = range(log.last_index + 1, log.last_index + 1 + len(entries))
    again = tuple([replace(entry, index=index) for entry, index in zip(entries, following, strict=True)])
    replication.store_entries(step, again)


DURABILITY: Variants = {
    "acknowledge-before-fsync": {"wait_for_disk": send_at_once},
    "vote-before-fsync": {"wait_for_disk": vote_at_once},
    "start-from-torn-disk": {"refuse_torn_disk": start_from_any_disk},
    "no-sessions": {"execute": execute_without_sessions},
    "append-compacted-again": {"append_entries": append_compacted_again},
}
