"""The Ready cycle of etcd. A Ready lists a node's waiting work: entries to store or apply, and messages to send.

Normally, the whole work of a Ready is done at once. With `async-storage-writes`, one thread stores the entries and
another thread applies them. These threads answer with messages, which can come late.
"""

from __future__ import annotations

from msgspec import Struct

from raftlab.core.events import ClientAnswered, EntryApplied
from raftlab.core.log import Entry
from raftlab.core.model import Node
from raftlab.dialect import facts
from raftlab.dialect.member import (
    AppendWork,
    Applied,
    ApplyWork,
    Envelope,
    HardState,
    Member,
    ReceivedSnapshot,
    SoftState,
    Stored,
)
from raftlab.dialect.world import World

_ENTRY_BYTES = 5
"""In etcd's encoding, an entry needs about this many bytes in addition to its term, its index and its text."""


class Ready(Struct, frozen=True):
    """A node's waiting work. `soft` and `hard` are None if unchanged."""

    soft: SoftState | None
    hard: HardState | None
    entries: tuple[Entry, ...]
    snapshot: ReceivedSnapshot | None
    committed: tuple[Entry, ...]
    sends: tuple[Envelope, ...]
    after_write: tuple[Envelope, ...]

    def __bool__(self) -> bool:
        parts = (self.soft, self.hard, self.entries, self.snapshot, self.committed, self.sends, self.after_write)
        return any(parts)


def next_ready(world: World, name: str) -> Ready:
    """Return a node's next Ready, without changing the node."""
    node, member = world.cluster.nodes[name], world.members[name]
    soft, hard = SoftState(node.leader, node.role), HardState(node.current_term, node.voted_for, node.commit_index)
    return Ready(
        soft if soft != member.soft else None,
        hard if hard != member.hard else None,
        node.log.between(member.handed + 1, node.log.last_index),
        None if member.restored_handed else member.restored,
        _committed(node, member),
        tuple(member.sends),
        tuple(member.after_write),
    )


def process_ready(world: World, name: str) -> None:
    """Do the work of a node's next Ready. With `async-storage-writes`, leave storing and applying to the threads."""
    node, member = world.cluster.nodes[name], world.members[name]
    ready = next_ready(world, name)
    _add_facts(world, name, ready)
    _accept(node, member, ready)
    append_work, apply_work = _append_work(node, member, ready), _apply_work(name, ready)
    if member.options.asynchronous:
        for envelope in ready.sends:
            world.release(envelope)
        if ready.hard or ready.entries or ready.snapshot or ready.after_write:
            member.append_work.append(append_work)
        if apply_work is not None:
            member.apply_work.append(apply_work)
        return
    _write(member, append_work)
    apply_entries(world, name, ready.committed)
    for envelope in (*ready.sends, *(it for it in append_work.responses if it.to != name)):
        world.release(envelope)
    for envelope in (it for it in append_work.responses if it.to == name):
        world.deliver_own(envelope)
    if apply_work is not None:
        world.deliver_own(apply_work.response)


def _append_work(node: Node, member: Member, ready: Ready) -> AppendWork:
    """Return the disk's part of a Ready. If entries or a snapshot are unsaved, the disk also answers the node."""
    snapshot_index = 0 if ready.snapshot is None else ready.snapshot.last_index
    has_unsaved_entries = node.log.last_index > member.stable
    responses = ready.after_write
    if has_unsaved_entries or ready.snapshot is not None:
        index, term = (node.log.last_index, node.log.last_term) if has_unsaved_entries else (0, 0)
        responses += (Envelope(node.name, node.name, Stored(node.current_term, index, term, snapshot_index)),)
    return AppendWork(ready.hard, ready.entries, snapshot_index, responses)


def _apply_work(name: str, ready: Ready) -> ApplyWork | None:
    """Return the state machine's part of a Ready, or None if there is nothing to apply."""
    if not ready.committed:
        return None
    applied = Applied(ready.committed[-1].index, _size(ready.committed))
    return ApplyWork(ready.committed, Envelope(name, name, applied))


def process_append(world: World, name: str) -> None:
    """Let the append thread do its next piece of work, if there is one."""
    member = world.members[name]
    if member.append_work:
        work = member.append_work.pop(0)
        _write(member, work)
        for envelope in work.responses:
            world.release(envelope)


def process_apply(world: World, name: str) -> None:
    """Let the apply thread do its next piece of work, if there is one."""
    member = world.members[name]
    if member.apply_work:
        work = member.apply_work.pop(0)
        apply_entries(world, name, work.entries)
        world.release(work.response)


def apply_entries(world: World, name: str, entries: tuple[Entry, ...]) -> None:
    """Apply committed entries (§5.3). A configuration takes effect when its entry is applied."""
    node, rules = world.cluster.nodes[name], world.rules
    for entry in entries:
        if entry.index <= node.last_applied:
            continue
        step = world.enter(name, None)
        (result,) = rules.execute(step, (entry,))
        step.because(world.emit(EntryApplied(*step.stamp, "apply_committed", entry.index, result)))
        request = node.waiting.get(entry.index)
        if request is not None:
            fields = (*step.stamp, "apply_committed", *request, "ok", entry.index, None, result.answer)
            world.emit(ClientAnswered(*fields, result=result.client_outcome))
        if entry.kind == "config":
            rules.use_config(step, entry)


def _add_facts(world: World, name: str, ready: Ready) -> None:
    if ready.soft is not None:
        world.facts.add(facts.soft(name, *ready.soft))
    if ready.hard is not None:
        world.facts.add(facts.hard(name, *ready.hard))
    for entry in ready.entries:
        world.facts.add(facts.stores(name, entry))
    if ready.snapshot is not None:
        world.facts.add(facts.restores(name, *ready.snapshot))
    for entry in ready.committed:
        world.facts.add(facts.applies(name, entry))


def _accept(node: Node, member: Member, ready: Ready) -> None:
    """Record that the work of this Ready has started, so that the next Ready doesn't repeat it."""
    member.soft = ready.soft or member.soft
    member.hard = ready.hard or member.hard
    member.sends, member.after_write = [], []
    member.handed = node.log.last_index
    if ready.snapshot is not None:
        member.restored_handed = True
    if ready.committed:
        limit = member.options.committed_bytes
        member.applying = ready.committed[-1].index
        member.applying_bytes += _size(ready.committed)
        is_full = member.applying_bytes >= limit or member.applying < _last_to_apply(node, member)
        member.applying_paused = limit > 0 and is_full


def _last_to_apply(node: Node, member: Member) -> int:
    """Return the index of the last entry that the node can apply. With storage threads, it must be on disk."""
    return min(node.commit_index, member.stable) if member.options.asynchronous else node.commit_index


def _committed(node: Node, member: Member) -> tuple[Entry, ...]:
    """Return the committed entries to apply next. With a limit in bytes, return at least one waiting entry."""
    if member.applying_paused or member.restored is not None:
        return ()
    entries = node.log.between(member.applying + 1, _last_to_apply(node, member))
    limit = member.options.committed_bytes
    if not limit:
        return entries
    room, count = limit - member.applying_bytes, 0
    while count < len(entries) and (count == 0 or _size(entries[: count + 1]) <= room):
        count += 1
    return entries[:count]


def _size(entries: tuple[Entry, ...]) -> int:
    """Return the approximate size of the entries in etcd's encoding, in bytes."""
    return sum(
        _ENTRY_BYTES + _number_bytes(it.term) + _number_bytes(it.index) + len(it.text.encode()) for it in entries
    )


def _number_bytes(number: int) -> int:
    """Return the size of a number in etcd's encoding: one byte for the field's tag, and one for every 7 bits."""
    return 1 + max(1, (number.bit_length() + 6) // 7)


def _write(member: Member, work: AppendWork) -> None:
    storage = member.storage
    if work.hard is not None:
        storage.term, storage.vote = work.hard.term, work.hard.vote
    if work.snapshot:
        storage.install(work.snapshot)
    storage.append(work.entries)
