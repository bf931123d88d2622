"""Store the results of all applied entries, in the order of the log. All state machines share these results.

A store only grows. As in etcd, changing a key adds a new version and keeps the old versions. A Machine (see
machine.py) remembers only its revision and how many results it has applied. To read a key, the Machine searches the
store for the version at that revision.

Positions in `results` count from 0. An empty store has revision 1. Each result that changes keys adds 1 to the
revision.

One thread can write while other threads read. This is safe because the writer appends to `results` as its last step.
A thread must lock the store before it writes. A thread never waits for the lock: it continues with its own copy of
the store. If Ctrl+C interrupts a writer, the store stays locked. So no thread can add to a store whose last
result is incomplete.
"""

from __future__ import annotations

from bisect import bisect_left, bisect_right
from operator import attrgetter
from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.core.log import Entry

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from raftlab.core.machine import Machine


class Change(Struct, frozen=True, gc=False, array_like=True, omit_defaults=True):
    """A key gets a new value, and perhaps a lease. If `value` is None, the key is deleted."""

    key: str
    value: str | None
    lease: str | None = None


class LeaseChange(Struct, frozen=True, gc=False, array_like=True, omit_defaults=True):
    """A lease begins and lasts `ttl_us` microseconds. If `ttl_us` is None, the lease ends."""

    lease: str
    ttl_us: int | None


class Result(Struct, frozen=True, gc=False, array_like=True, omit_defaults=True):
    """The changes that one applied entry made, and the answer for the client.

    `outcome` is one of these words:
    - "ok": The command worked.
    - "else": A comparison of the transaction was false.
    - "repeated": The request was applied before, so nothing changes.
    - "nothing": The entry has no command. It is an empty entry or a configuration.
    - "error": The command failed, and `answer` says why.

    `revision` is the store's revision after the entry, or 0 for an entry without a command. If the client has a
    session, `client` and `sequence` name its request. After a `compact` command, `compacted` is the oldest readable
    revision. For a repeated request, `first_outcome` is the outcome that the session has stored, if it still has one.
    """

    outcome: str = "ok"
    answer: str | None = None
    changes: tuple[Change, ...] = ()
    revision: int = 0
    client: str | None = None
    sequence: int = 0
    lease: LeaseChange | None = None
    compacted: int = 0
    first_outcome: str = ""

    @property
    def client_outcome(self) -> str:
        """The outcome that the client gets. It is "repeated" only if the first outcome is no longer stored."""
        return self.first_outcome or self.outcome


NOTHING: Final = Result("nothing")
"""The result of an entry without a command."""


class KeyValue(Struct, frozen=True, gc=False, array_like=True):
    """One version of a key, with the numbers that etcd gives it.

    The key was created at `create_revision`, and last changed at `mod_revision`. `version` is 1 for a new key, and
    grows by 1 with each change. A deleted key has version 0.
    """

    value: str
    create_revision: int
    mod_revision: int
    version: int
    lease: str | None = None


_MISSING: Final = KeyValue("", 0, 0, 0)
_mod_revision = attrgetter("mod_revision")


class KeyValueStore:
    """The results of a state machine, and all versions of its keys. Only a Machine adds to a store."""

    __slots__ = (
        "_token", "attached", "base", "compactions", "entries", "from_snapshot", "leases", "results", "sessions",
        "sizes", "snapshots", "versions",
    )  # fmt: skip

    def __init__(self, base: int = 1, versions: dict[str, list[KeyValue]] | None = None) -> None:
        """Start at revision `base`. `versions` has one version of each key that exists at this revision."""
        self._token = [True]  # This list works as a lock, because `core` can't import `threading`.
        self.base = base
        self.from_snapshot = False
        self.results: list[Result] = []
        # `entries[i]` is the entry that gave `results[i]`, or None if it is unknown.
        # The next node that applies the same entry reuses the result.
        self.entries: list[Entry | None] = []
        self.versions = versions if versions is not None else {}
        # This list has the number of keys at each revision, from `base` on.
        self.sizes = [len(self.versions)]
        # The next three fields list positions in `results`: for each client, for each lease, and of all compactions.
        self.sessions: dict[str, list[int]] = {}
        self.leases: dict[str, list[int]] = {}
        self.compactions: list[int] = []
        # For each lease, this table has all keys that were ever attached to it.
        # `versions` tells whether a key is still attached.
        self.attached: dict[str, dict[str, None]] = {}
        self.snapshots: dict[str, Machine] = {}

    def try_lock(self) -> bool:
        """Lock the store for writing, and return True. Return False if the store is already locked."""
        try:
            return self._token.pop()
        except IndexError:
            return False

    def unlock(self) -> None:
        """Allow other threads to write again."""
        self._token.append(True)

    def key_value(self, key: str, revision: int) -> KeyValue | None:
        """Return the version of a key at a revision, or None if the key didn't exist then."""
        versions = self.versions.get(key)
        if versions is None:
            return None
        found = versions[-1]
        if found.mod_revision > revision:
            place = bisect_right(versions, revision, key=_mod_revision)
            if not place:
                return None
            found = versions[place - 1]
        return found if found.version else None

    def last(self, positions: list[int] | None, length: int) -> Result | None:
        """Find the highest position in `positions` that is below `length`. Return the result there, or None."""
        if not positions:
            return None
        place = positions[-1]
        if place >= length:
            before = bisect_left(positions, length)
            if not before:
                return None
            place = positions[before - 1]
        return self.results[place]

    def write(self, result: Result) -> None:
        """Add a result at the end. The caller must have the lock."""
        if result.changes:
            self._write_changes(result)
        assert not result.revision or 0 <= result.revision - self.base < len(self.sizes), "a revision is missing"
        if result.client is not None:
            self.sessions.setdefault(result.client, []).append(len(self.results))
        if result.lease is not None:
            self.leases.setdefault(result.lease.lease, []).append(len(self.results))
        if result.compacted:
            self.compactions.append(len(self.results))
        self.results.append(result)

    def put_simple(self, entries: Iterator[Entry], revision: int) -> tuple[Entry | None, int]:
        """Apply simple writes such as `x=3`, faster than `execute` and `write`. The caller must have the lock.

        Stop at the first entry that isn't simple. Return this entry, or None at the end. Also return the new revision.
        """
        all_versions, sizes, results, size = self.versions, self.sizes, self.results, self.sizes[-1]
        for entry in entries:
            key, _, value = entry.text.partition("=")
            if not (entry.client is None and entry.kind == "normal" and key.isalnum() and value.isalnum()):
                return entry, revision
            revision += 1
            if (versions := all_versions.get(key)) is None:
                all_versions[key] = [KeyValue(value, revision, revision, 1)]
                size += 1
            elif (before := versions[-1]).version:
                versions.append(KeyValue(value, before.create_revision, revision, before.version + 1))
            else:  # The key was deleted.
                versions.append(KeyValue(value, revision, revision, 1))
                size += 1
            sizes.append(size)
            results.append(Result("ok", None, (Change(key, value),), revision))
        return None, revision

    def remember(self, start: int, entries: Sequence[Entry]) -> None:
        """Remember which entries gave the results from position `start` on. The caller must have the lock."""
        missing = start - len(self.entries)
        if missing > 0:
            self.entries.extend([None] * missing)
        self.entries[start : start + len(entries)] = entries

    def fork(self, length: int, revision: int) -> KeyValueStore:
        """Return a new store with only the first `length` results. `revision` is the revision after these results."""
        twin = KeyValueStore(self.base)
        twin.from_snapshot = self.from_snapshot
        twin.results = self.results[:length]
        twin.entries = self.entries[:length]
        twin.sizes = self.sizes[: revision - self.base + 1]
        twin.sessions = _before(self.sessions, length)
        twin.leases = _before(self.leases, length)
        twin.compactions = self.compactions[: bisect_left(self.compactions, length)]
        twin.attached = {lease: dict(keys) for lease, keys in list(self.attached.items())}
        for key, versions in list(self.versions.items()):
            kept = versions[: bisect_right(versions, revision, key=_mod_revision)]
            if kept:
                twin.versions[key] = kept
        return twin

    def _write_changes(self, result: Result) -> None:
        revision, size = result.revision, self.sizes[-1]
        for change in result.changes:
            key, value = change.key, change.value
            versions = self.versions.get(key)
            before = versions[-1] if versions is not None else _MISSING
            if value is None:
                after = KeyValue("", 0, revision, 0)
                if before.version:
                    size -= 1
            elif before.version:
                after = KeyValue(value, before.create_revision, revision, before.version + 1, change.lease)
            else:
                after = KeyValue(value, revision, revision, 1, change.lease)
                size += 1
            if versions is None:
                self.versions[key] = [after]
            else:
                versions.append(after)
            if change.lease is not None:
                self.attached.setdefault(change.lease, {})[key] = None
        self.sizes.append(size)


def _before(positions: dict[str, list[int]], length: int) -> dict[str, list[int]]:
    """Return a copy of the table with only the positions below `length`. Leave out keys without such a position."""
    kept = {name: found[: bisect_left(found, length)] for name, found in list(positions.items())}
    return {name: found for name, found in kept.items() if found}
