"""The replicated state machine (5.3): a small etcd with revisions, transactions, leases and client sessions.

The machines of all nodes share one KeyValueStore. A Machine stores only its revision and its number of results.
So copying a Machine with many keys is as fast as copying an empty one. All nodes apply the same entries, so the next
result is usually in the store already. Then the Machine only counts one more result. If the Machine's next result
differs from the next result in the store, the Machine makes its own copy of the store.

Applying entries takes two steps. First `plan` computes the results, and the engine puts them into an event. Then the
event calls `record`, which stores the results in the Machine. `record` computes nothing, so a saved trace always gives
the same Machine.

`plan` also writes its results to the shared store, so that other nodes can reuse them. But a Machine sees these
results only after its own call of `record`.
"""

from __future__ import annotations

from collections.abc import Sequence

import msgspec
from msgspec import Struct

from raftlab.core.execution import execute
from raftlab.core.log import Entry
from raftlab.core.store import NOTHING, Change, KeyValue, KeyValueStore, LeaseChange, Result

__all__ = ["NOTHING", "Change", "KeyValue", "Lease", "LeaseChange", "Machine", "Result"]

_SNAPSHOTS_KEPT = 8


class Lease(Struct, frozen=True, gc=False):
    """An etcd lease. It lasts `ttl_us` microseconds. When it ends, its `keys` are deleted."""

    ttl_us: int
    keys: tuple[str, ...] = ()


class Machine:
    """The state machine of one node. It starts at revision 1, and the first write makes revision 2.

    Two machines are equal if their keys, leases, sessions and revisions are equal. The comparison ignores the values at
    older revisions, because a snapshot doesn't contain these values.
    """

    __slots__ = ("_length", "_store", "_text", "revision")

    def __init__(self) -> None:
        self._store = KeyValueStore()
        self.revision = 1
        self._length = 0
        self._text: str | None = None

    def copy(self) -> Machine:
        """Return a copy, in constant time."""
        twin = Machine.__new__(Machine)
        twin._store = self._store
        twin._length = self._length
        twin._text = self._text
        twin.revision = self.revision
        return twin

    def restarted(self) -> Machine:
        """Return an empty machine for a node that restarts.

        The node will apply the same entries again. So the new machine shares this store if possible, and reuses the
        results.
        """
        twin = Machine()
        if not self._store.from_snapshot:
            twin._store = self._store
        return twin

    @property
    def has_leases(self) -> bool:
        """Whether the shared store has ever had a lease. This check is faster than calling `leases`."""
        return bool(self._store.leases)

    def __len__(self) -> int:
        """Return the number of keys."""
        return self._store.sizes[self.revision - self._store.base]

    def __bool__(self) -> bool:
        """Return True. Without this method, a machine with no keys would be false, because its length is 0."""
        return True

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Machine):
            return NotImplemented
        if self._store is other._store and self._length == other._length:
            return True
        return self.revision == other.revision and self._content() == other._content()

    def __repr__(self) -> str:
        return f"Machine(revision {self.revision}, {len(self)} keys)"  # not translated

    # --- applying --------------------------------------------------------------------------------------------------

    def plan(self, entries: Sequence[Entry]) -> tuple[Result, ...]:
        """Return the results of applying these entries. The machine's keys and revision don't change.

        The fastest way comes first: reuse the results of another node, or else continue at the end of the shared
        store, or else apply the entries one by one to a copy.
        """
        store, start = self._store, self._length
        if len(entries) == 1 and start < len(store.entries) and store.entries[start] is entries[0]:
            return (store.results[start],)  # Another node has already applied this entry.
        stop = start + len(entries)
        if store.entries[start:stop] == [*entries]:
            return tuple(store.results[start:stop])
        scratch = self.copy()
        if store.try_lock():
            results = scratch._continue(entries) if start == len(store.results) else None
            store.unlock()
            if results is not None:
                return results
        for entry in entries:
            scratch.record((execute(scratch, entry),))
        store = self._store = scratch._store
        if store.try_lock():
            store.remember(start, entries)
            store.unlock()
        return tuple(store.results[start:stop])

    def plan_without_sessions(self, entries: Sequence[Entry]) -> tuple[Result, ...]:
        """Return the results as `plan` does, but ignore client sessions. So a repeated request is applied again."""
        return self.plan([Entry(entry.index, entry.term, entry.kind, entry.text) for entry in entries])

    def record(self, results: Sequence[Result]) -> None:
        """Update the machine with the results of applied entries. Only events can call this."""
        if not results:
            return
        start = self._length
        stop = start + len(results)
        if self._store.results[start:stop] != [*results]:
            self._write(start, results)
        self._length = stop
        self._text = None
        for result in reversed(results):
            if result.revision:
                self.revision = result.revision
                break

    def record_one(self, result: Result) -> None:
        """Update the machine with one result. This does the same as `record`, but is usually faster."""
        start, existing = self._length, self._store.results
        if start < len(existing) and existing[start] is result:
            self._length = start + 1
            self._text = None
            if result.revision:
                self.revision = result.revision
        else:
            self.record((result,))

    def _continue(self, entries: Sequence[Entry]) -> tuple[Result, ...]:
        """Apply entries at the end of the store. The caller must have the store's lock."""
        store, start, rest = self._store, self._length, iter(entries)
        while True:
            entry, self.revision = store.put_simple(rest, self.revision)
            self._length = len(store.results)
            if entry is None:
                break
            result = execute(self, entry)
            store.write(result)
            self.revision = result.revision or self.revision
        store.remember(start, entries)
        return tuple(store.results[start:])

    def _write(self, start: int, results: Sequence[Result]) -> None:
        """Add results to the store, from position `start` on. If it has different results there, first copy it."""
        store = self._store
        if store.try_lock():
            existing = store.results[start : start + len(results)]
            fits = existing == [*results[: len(existing)]]
            if fits:
                for result in results[len(existing) :]:
                    store.write(result)
            store.unlock()
            if fits:
                return
        self._store = store.fork(start, self.revision)
        for result in results:
            self._store.write(result)

    # --- looking ---------------------------------------------------------------------------------------------------

    @property
    def compacted_revision(self) -> int:
        """The last compacted revision, or 0 if there is none."""
        found = self._store.last(self._store.compactions, self._length)
        return 0 if found is None else found.compacted

    def get(self, key: str) -> KeyValue | None:
        """Return the version of a key, or None if the key doesn't exist."""
        return self._store.key_value(key, self.revision)

    def value(self, key: str) -> str | None:
        """Return the value of a key, or None if the key doesn't exist."""
        found = self._store.key_value(key, self.revision)
        return None if found is None else found.value

    def items(self) -> list[tuple[str, str]]:
        """Return all keys with their values, sorted by key."""
        return [(key, found.value) for key, found in self.key_values()]

    def key_values(self) -> list[tuple[str, KeyValue]]:
        """Return all keys with their versions, sorted by key."""
        store, revision = self._store, self.revision
        # `sorted` reads all keys at once, so no other thread can add a key in between.
        pairs = ((key, store.key_value(key, revision)) for key in sorted(store.versions))
        return [(key, found) for key, found in pairs if found is not None]

    def last_result(self, client: str) -> Result | None:
        """Return the result of a client's last applied request (dissertation 6.3)."""
        store = self._store
        return store.last(store.sessions.get(client), self._length)

    def sessions(self) -> dict[str, tuple[int, str | None]]:
        """Return the sequence number and the answer of each client's last request. Sort the clients by name."""
        found = ((client, self.last_result(client)) for client in sorted(self._store.sessions))
        return {client: (last.sequence, last.answer) for client, last in found if last is not None}

    def lease_ttl_us(self, lease: str) -> int | None:
        """Return how many microseconds a lease lasts, or None if there is no such lease."""
        found = self._store.last(self._store.leases.get(lease), self._length)
        return None if found is None or found.lease is None else found.lease.ttl_us

    def lease_keys(self, lease: str) -> tuple[str, ...]:
        """Return the keys that are attached to a lease, sorted."""
        ever = sorted(self._store.attached.get(lease, ()))  # Some of these keys may have left the lease since.
        return tuple(key for key in ever if (found := self.get(key)) is not None and found.lease == lease)

    def leases(self) -> dict[str, Lease]:
        """Return all leases, sorted by name."""
        found = ((lease, self.lease_ttl_us(lease)) for lease in sorted(self._store.leases))
        return {lease: Lease(ttl_us, self.lease_keys(lease)) for lease, ttl_us in found if ttl_us is not None}

    # --- snapshots (section 7) -------------------------------------------------------------------------------------

    def dump(self) -> str:
        """Return the machine as compact JSON, without older revisions. Equal machines give equal text.

        etcd's snapshots contain every revision since the last compaction. raftlab leaves out the older revisions to
        keep snapshots small.
        """
        if self._text is None:
            self._text = _encoder.encode(self._content()).decode()
            _cache_snapshot(self._store, self._text, self)
        return self._text

    @classmethod
    def load(cls, text: str) -> Machine:
        """Build a machine from the text of a snapshot. The machine gets its own store.

        Raises:
            msgspec.MsgspecError: The text is not a snapshot.
        """
        content = _decoder.decode(text)
        machine = cls.__new__(cls)
        store = KeyValueStore(content.revision, {key: [found] for key, found in content.keys})
        for key, found in content.keys:
            if found.lease is not None:
                store.attached.setdefault(found.lease, {})[key] = None
        # A store finds leases, sessions and compactions in its results. So create such results for the snapshot.
        results = [Result("nothing", lease=LeaseChange(lease, ttl_us)) for lease, ttl_us in content.leases]
        results += [Result(it.outcome, it.answer, (), 0, it.client, it.sequence) for it in content.sessions]
        if content.compacted:
            results.append(Result("nothing", compacted=content.compacted))
        store.from_snapshot = True
        for result in results:
            store.write(result)
        machine._store = store
        machine._length = len(results)
        machine.revision = content.revision
        machine._text = text
        _cache_snapshot(store, text, machine)
        return machine

    def install(self, text: str) -> None:
        """Replace the state of this machine with a snapshot (section 7). Only events can call this.

        A snapshot can come from the store that this machine uses. If this snapshot is still in the cache, the machine
        keeps sharing the store.

        Raises:
            msgspec.MsgspecError: The text is not a snapshot.
        """
        known = self._store.snapshots.get(text)
        if known is None:
            known = Machine.load(text)
            _cache_snapshot(self._store, text, known)
        self._store = known._store
        self._length = known._length
        self._text = text
        self.revision = known.revision

    def _content(self) -> _Content:
        results = ((client, self.last_result(client)) for client in sorted(self._store.sessions))
        return _Content(
            self.revision,
            self.compacted_revision,
            self.key_values(),
            [(lease, found.ttl_us) for lease, found in self.leases().items()],
            [_Session(client, last.sequence, last.answer, last.outcome) for client, last in results if last],
        )


class _Session(Struct, array_like=True, omit_defaults=True):
    """A client's last request and its result, as a snapshot stores them."""

    client: str
    sequence: int
    answer: str | None
    outcome: str = "ok"


class _Content(Struct):
    """The content of a snapshot. The lease of a key is stored with the key, not in `leases`."""

    revision: int
    compacted: int
    keys: list[tuple[str, KeyValue]]
    leases: list[tuple[str, int]]
    sessions: list[_Session]


_encoder = msgspec.json.Encoder()
_decoder = msgspec.json.Decoder(_Content)


def _cache_snapshot(store: KeyValueStore, text: str, machine: Machine) -> None:
    """Cache the machine of a snapshot, so that `install` doesn't have to parse the text. The cache is small."""
    if len(store.snapshots) >= _SNAPSHOTS_KEPT:
        store.snapshots.clear()
    store.snapshots[text] = machine.copy()
