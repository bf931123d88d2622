"""Apply committed entries to the state machine, and answer the waiting clients (§5.3; dissertation 6.3).

The state machine (core.machine) is deterministic: each result depends only on its entry and on the earlier entries. So
all nodes get the same state. As in etcd, a key can belong to a lease, and is deleted when the lease ends. Only the
leader measures a lease's time. When the time is over, the leader appends an entry that ends the lease.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.events import (
    ClientAnswered,
    EntriesApplied,
    EntryApplied,
    LeaseExpired,
    LeaseRenewed,
    TimerCancelled,
    WatchNotified,
)
from raftlab.core.model import LEADER
from raftlab.core.operations import Delete, Get, Revoke, parse

if TYPE_CHECKING:
    from raftlab.core.machine import Lease, Result
    from raftlab.core.model import Entry, Node
    from raftlab.engine.step import Step


def apply_committed(step: Step) -> None:
    """Apply committed entries in order (§5.3). A leader then answers its clients."""
    node = step.node
    first = node.last_applied + 1
    entries = node.log.between(first, node.commit_index)
    assert len(entries) == node.commit_index - first + 1, f"{node.name} has committed entries that it doesn't have"
    results = step.rules.execute(step, entries)
    if len(results) == 1:
        step.emit(EntryApplied(step.now_us, node.name, step.cause, "apply_committed", first, results[0]))
    else:
        step.emit(EntriesApplied(*step.stamp, "apply_committed", first, results))
    if node.waiting:
        _answer_clients(step, entries, results)
    if node.watches:
        notify_watches(step, results)
    if node.leases:
        for result in results:
            if result.lease is not None and result.lease.lease in node.leases:
                # This lease has ended. Forget its deadline, so that a new lease with the same name gets its full time.
                step.emit(LeaseRenewed(*step.stamp, "expire_leases", result.lease.lease, None))
    follow_up(step, entries)


def _answer_clients(step: Step, entries: tuple[Entry, ...], results: tuple[Result, ...]) -> None:
    """Answer each client that waits for one of these applied entries."""
    for entry, result in zip(entries, results, strict=True):
        if entry.index in step.node.waiting:
            client, sequence = step.node.waiting[entry.index]
            outcome = result.client_outcome
            answered = ClientAnswered(
                *step.stamp, "apply_committed", client, sequence, "ok", entry.index, None, result.answer,
                _missing_key(entry, result), _deleted_keys(entry, result), outcome == "repeated", outcome,
            )  # fmt: skip
            step.emit(answered)


def _missing_key(entry: Entry, result: Result) -> str | None:
    """Return the key that a `get` command didn't find, or None for every other result."""
    if result.answer is not None or result.changes or result.client_outcome != "ok":
        return None
    operation = parse(entry.text)
    return operation.key if isinstance(operation, Get) else None


def _deleted_keys(entry: Entry, result: Result) -> int | None:
    """Return how many keys a `del` or a `lease revoke` has deleted, or None for every other result."""
    if result.answer is None or not result.answer.isdecimal():
        return None
    return int(result.answer) if isinstance(parse(entry.text), Delete | Revoke) else None


def execute(step: Step, entries: tuple[Entry, ...]) -> tuple[Result, ...]:
    """Return the result of each entry, without changing the state machine.

    If a client with a session has sent a request twice, the second entry has no effect (dissertation 6.3).
    """
    return step.node.machine.plan(entries)


def follow_up(step: Step, entries: tuple[Entry, ...]) -> None:
    """Handle membership changes (etcd), leases, reads and snapshots after the node has applied entries."""
    node, parameters = step.node, step.cluster.parameters
    if parameters.config_on == "apply":
        for entry in entries:
            if entry.kind == "config" and entry.index > node.config_index:
                step.rules.use_config(step, entry)
    if node.role is LEADER and (node.leases or node.machine.has_leases):
        step.rules.look_after_leases(step)
    if node.reads:
        if node.role is LEADER:
            step.rules.confirm_reads(step)
        step.rules.answer_reads(step)
    if parameters.snapshot_count:
        step.rules.snapshot_if_due(step)


def notify_watches(step: Step, results: tuple[Result, ...]) -> None:
    """If a client watches a key, tell the client about each change of this key, in order (as in etcd)."""
    for result in results:
        for change in result.changes:
            for name, watch in step.node.watches.items():
                if change.key == watch.key or (watch.key.endswith("*") and change.key.startswith(watch.key[:-1])):
                    step.emit(
                        WatchNotified(
                            *step.stamp, "notify_watches", name, watch.client, change.key, change.value, result.revision
                        )
                    )


def running_leases(node: Node) -> dict[str, Lease]:
    """Return a node's leases by name. Leave out a lease if its `lease revoke` entry is already waiting in the log."""
    leases = node.machine.leases()
    if not leases:
        return leases
    entries = node.log.between(node.last_applied + 1, node.log.last_index)
    waiting = [parse(entry.text) for entry in entries if "revoke" in entry.text]  # Parsing all entries would be slow.
    return {name: lease for name, lease in leases.items() if Revoke(name) not in waiting}


def look_after_leases(step: Step) -> None:
    """Give new leases a deadline, forget ended leases, and set the timer for the earliest deadline.

    As in etcd, only the leader knows the deadlines. So after an election, each lease gets its full time again.
    """
    node = step.node
    alive = running_leases(node)
    clock_us = step.clock_us
    for name in [name for name in node.leases if name not in alive]:
        step.emit(LeaseRenewed(*step.stamp, "expire_leases", name, None))
    for name, lease in alive.items():
        if name not in node.leases:
            step.emit(LeaseRenewed(*step.stamp, "expire_leases", name, clock_us + lease.ttl_us))
    if node.leases:
        after_us = max(1, min(node.leases.values()) - clock_us)
        step.set_timer("lease", after_us, "expire_leases")
    elif "lease" in node.timers:
        step.emit(TimerCancelled(*step.stamp, "expire_leases", "lease"))


def can_renew(node: Node, lease: str, clock_us: int) -> bool:
    """Return whether a lease is still running. During a transfer, an expired lease has no revoke entry yet."""
    return lease in running_leases(node) and node.leases.get(lease, clock_us) >= clock_us


def renew_lease(step: Step, lease: str) -> None:
    """Give a lease its full time again (etcd's keep-alive). Only the leader does this, and it appends no entry."""
    node = step.node
    if node.role is LEADER and can_renew(node, lease, step.clock_us):
        due_us = step.clock_us + node.machine.leases()[lease].ttl_us
        step.emit(LeaseRenewed(*step.stamp, "expire_leases", lease, due_us))
        step.rules.look_after_leases(step)


def expire_leases(step: Step) -> None:
    """Append a revoke entry for each expired lease. That entry deletes the lease's keys on every node."""
    node = step.node
    clock_us = step.clock_us
    if node.transfer_to is not None:
        # The leader appends nothing during a transfer, so it revokes the leases later.
        step.set_timer("lease", step.cluster.parameters.heartbeat_interval_us, "expire_leases")
        return
    # Don't revoke a lease twice: the second entry could end a new lease with the same name.
    alive = running_leases(node)
    for name in [name for name, due_us in node.leases.items() if due_us <= clock_us and name in alive]:
        step.emit(LeaseExpired(*step.stamp, "expire_leases", name))
        step.rules.accept_batch(step, [f"lease revoke {name}"])  # not translated
    if node.role is LEADER:
        step.rules.look_after_leases(step)
