"""Find out which entries and keys an etcd database or a backup already has.

The file is a bbolt database: a tree of pages. Its top level has buckets, and each bucket is another tree.
"""

from __future__ import annotations

import hashlib
import struct
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import BinaryIO, Final, NamedTuple

from raftlab.core.errors import RaftlabError
from raftlab.importers.etcd.wal.proto import integer, message, octets
from raftlab.language import tr

_META: Final = struct.Struct("<16xI4xI4xQ24xQQ")
"""A meta page has a magic number, the page size, the root page, the number of its transaction, and a checksum."""
_MAGIC: Final = 0xED0CDAED
_PAGE_SIZES: Final = (4096, 8192, 16384, 65536)
_HEADER: Final = struct.Struct("<QHHI")
"""A page has its own number, flags, the number of its elements, and the number of pages that continue it."""
_IS_BRANCH, _IS_LEAF = 1, 2
_BRANCH: Final = struct.Struct("<8xQ")
"""An element of a branch page has the number of another page."""
_LEAF: Final = struct.Struct("<4xIII")
"""An element of a leaf page has the distance to its key, and the lengths of its key and its value."""
_BUCKET: Final = struct.Struct("<Q8x")
"""A bucket begins with the number of its root page."""
_REVISION: Final = struct.Struct(">Q")
_PLACE_BYTES: Final = 17
"""etcd stores each change under this many bytes, which begin with its revision. A deletion has one more byte."""
_HASH_BYTES: Final = 32
_MOST_BYTES: Final = 64 << 20
"""With this limit, a damaged length can't fill the memory."""


class Database(NamedTuple):
    """The facts that raftlab needs from a database.

    Attributes:
        last_entry: The database has all older entries. etcd 3.5.0 to 3.5.2 can save this index before the entry's data.
        nodes: The IDs of the cluster's nodes.
        voters: The IDs of the nodes that the database doesn't mark as learners.
        alarms: The node and the kind of each alarm that was on at the last entry.
        newest: The key and the value of the last change. Both are empty if there is no change.
        checks_rights: Whether authentication was on at the last entry.
    """

    last_entry: int
    nodes: set[int]
    voters: set[int]
    alarms: set[tuple[int, int]]
    newest: tuple[bytes, bytes]
    checks_rights: bool = False


class Version(NamedTuple):
    """A key has had this value since this revision. After a deletion, `value_hash` is None."""

    revision: int
    value_hash: int | None


class Change(NamedTuple):
    """A key gets a value at this revision. If `value` is None, a client deletes the key."""

    revision: int
    key: bytes
    value: bytes | None
    has_lease: bool

    @property
    def version(self) -> Version:
        """Return the key's new version. We keep only the value's hash, because a database can have gigabytes."""
        return Version(self.revision, None if self.value is None else hash(self.value))


class Keys(NamedTuple):
    """The keys of a database.

    Attributes:
        revision: This is the revision of the last change or of the last `compact`. A new cluster has revision 1.
        compacted: The database can lack changes up to this revision, because of `compact`.
        last: Each key has its last version. After `compact`, a deleted key can be missing here.
        history: This set has each version that the database still stores.
    """

    revision: int
    compacted: int
    last: dict[bytes, Version]
    history: set[tuple[bytes, Version]]

    @property
    def existing(self) -> int:
        """Return the number of keys that aren't deleted."""
        return sum(it.value_hash is not None for it in self.last.values())

    def value_hash(self, key: bytes) -> int | None:
        """Return the hash of the key's current value, or None if the key doesn't exist."""
        return self.last[key].value_hash if key in self.last else None


def database_in(path: Path) -> Path:
    """Return the database in a data directory, or in its folder `member` or `snap`. Return other paths unchanged."""
    files = [path / it for it in ("member/snap/db", "snap/db", "db")]
    return next((it for it in files if it.is_file()), files[0] if path.is_dir() else path)


def read_database(path: Path) -> Database:
    """Read a backup, or a node's `member/snap/db`."""
    with _opened(path) as pages:
        buckets = dict(pages.items(pages.root))
        # etcd 3.4 saves no index before the first put.
        index = dict(pages.bucket(buckets[b"meta"])).get(b"consistent_index", struct.pack(">Q", 1))
        nodes = {int(key, 16): facts for key, facts in pages.bucket(buckets[b"members"])}
        voters = {it for it, facts in nodes.items() if b'"isLearner":true' not in facts}
        alarm_keys = [message(key) for key, _ in pages.bucket(buckets[b"alarm"])] if b"alarm" in buckets else []
        alarms = {(integer(it, 1), integer(it, 2)) for it in alarm_keys}
        change = message(next((data for _, data in pages.bucket(buckets[b"key"])), b""))
        newest = octets(change, 1), octets(change, 5)
        checks_rights = b"auth" in buckets and (b"authEnabled", b"\1") in pages.bucket(buckets[b"auth"])
        return Database(struct.unpack(">Q", index)[0], set(nodes), voters, alarms, newest, checks_rights)


def read_keys(path: Path) -> Keys:
    """Read all keys of a backup, or of a node's `member/snap/db`."""
    with _opened(path) as pages:
        facts = dict(pages.named(b"meta"))
        (compacted,) = _REVISION.unpack_from(facts.get(b"scheduledCompactRev", bytes(8)))
        last: dict[bytes, Version] = {}
        revision, history = max(compacted, 1), set()
        for change in _changes(pages):
            revision = max(revision, change.revision)
            if change.key:  # `--bump-revision` stores a change without a key.
                last.setdefault(change.key, change.version)
                history.add((change.key, change.version))
        return Keys(revision, compacted, last, history)


def read_changes(path: Path, versions: dict[bytes, Version]) -> list[Change]:
    """Return the changes that have made these versions of keys, the oldest one first."""
    with _opened(path) as pages:
        return [it for it in _changes(pages) if it.version == versions.get(it.key)][::-1]


def _changes(pages: _Pages) -> Iterator[Change]:
    """Yield the changes of keys, the newest one first."""
    for place, data in pages.named(b"key"):
        fields, (revision,) = message(data), _REVISION.unpack_from(place)
        value = None if place[_PLACE_BYTES:] else octets(fields, 5)
        yield Change(revision, octets(fields, 1), value, has_lease=bool(integer(fields, 6)))


@contextmanager
def _opened(path: Path) -> Iterator[_Pages]:
    """Yield the pages of a database. Turn each error in its content into a RaftlabError."""
    if path.exists() and not path.is_file():
        raise RaftlabError(tr("{file} is not a normal file. Name a backup, or a node's `member/snap/db`", file=path))
    with path.open("rb") as file:
        try:
            _check_hash(file, path.stat().st_size)
            yield _Pages(file)
        except KeyError, ValueError, OSError, OverflowError, RecursionError, struct.error:
            text = tr("{file} is not an etcd database, or it is damaged. Name a backup, or a node's `member/snap/db`")
            raise RaftlabError(text.format(file=path)) from None


def _check_hash(file: BinaryIO, size: int) -> None:
    """Raise a ValueError if a backup is damaged. A backup ends with its SHA-256, but a node's database doesn't."""
    if rest := size % _PAGE_SIZES[0]:
        digest = hashlib.sha256()
        for left in range(size - _HASH_BYTES, 0, -_MOST_BYTES):
            digest.update(file.read(min(left, _MOST_BYTES)))
        if rest != _HASH_BYTES or digest.digest() != file.read():
            raise ValueError


class _Pages:
    """The pages of a file. `root` is the page with the buckets."""

    def __init__(self, file: BinaryIO) -> None:
        self._file = file
        # The first two pages are meta pages. The one with the higher transaction is valid, unless a crash has torn it.
        metas = [it for offset in (0, *_PAGE_SIZES) if (it := self._meta(offset))]
        _, self._size, root = max(metas)
        self.root = self._page(root)

    def _meta(self, offset: int) -> tuple[int, int, int] | None:
        self._file.seek(offset)
        data = self._file.read(_META.size).ljust(_META.size, b"\0")
        magic, size, root, transaction, checksum = _META.unpack(data)
        is_valid = magic == _MAGIC and offset in (0, size) and checksum == _fnv(data[_HEADER.size : -8])
        return (transaction, size, root) if is_valid else None

    def _page(self, number: int) -> bytes:
        self._file.seek(number * self._size)
        page = self._file.read(self._size)
        own_number, flags, _, more_pages = _HEADER.unpack_from(page)
        if own_number != number or flags not in (_IS_BRANCH, _IS_LEAF):
            raise ValueError
        return page + self._file.read(min(more_pages * self._size, _MOST_BYTES))

    def named(self, name: bytes) -> Iterator[tuple[bytes, bytes]]:
        """Yield the keys and values of the bucket with this name."""
        buckets = dict(self.items(self.root))
        # A start that fails can leave a database without these buckets, or with only an empty bucket "meta".
        is_new = b"key" not in buckets and not (b"meta" in buckets and any(self.bucket(buckets[b"meta"])))
        return iter(()) if is_new else self.bucket(buckets[name])

    def bucket(self, value: bytes) -> Iterator[tuple[bytes, bytes]]:
        """Yield a bucket's keys and values. A small bucket has its page inside `value`."""
        (root,) = _BUCKET.unpack_from(value)
        return self.items(self._page(root) if root else value[_BUCKET.size :])

    def items(self, page: bytes, seen: set[int] | None = None) -> Iterator[tuple[bytes, bytes]]:
        """Yield the keys and values in the tree that begins at this page, from the last key to the first."""
        number, flags, count, _ = _HEADER.unpack_from(page)
        seen = seen or set()
        if number in seen:  # In a damaged file, a few pages can form a tree without an end.
            raise ValueError
        seen.add(number)
        for at in reversed(range(_HEADER.size, _HEADER.size + count * _LEAF.size, _LEAF.size)):
            if flags & _IS_BRANCH:
                yield from self.items(self._page(*_BRANCH.unpack_from(page, at)), seen)
            else:
                distance, key_bytes, value_bytes = _LEAF.unpack_from(page, at)
                middle = at + distance + key_bytes
                yield page[at + distance : middle], page[middle : middle + value_bytes]


def _fnv(data: bytes) -> int:
    """Return the 64-bit checksum FNV-1a."""
    checksum = 0xCBF29CE484222325
    for byte in data:
        checksum = (checksum ^ byte) * 0x100000001B3 % (1 << 64)
    return checksum
