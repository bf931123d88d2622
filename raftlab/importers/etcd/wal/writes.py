"""Read the writes in a WAL as `etcdctl` commands, so that the user can repeat them after a restore."""

from __future__ import annotations

import re
import shlex
from base64 import b64encode
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Final, NamedTuple

from raftlab.core.errors import RaftlabError
from raftlab.importers.etcd.wal.frames import CRC, ENTRY, HARD_STATE, METADATA, SNAPSHOT, Frames, Record, Trouble
from raftlab.importers.etcd.wal.proto import Fields, integer, message, messages, octets
from raftlab.importers.etcd.wal.requests import describe
from raftlab.importers.etcd.wal.requests import shown as printable
from raftlab.language import shown, tr

_V2, _RANGE, _PUT, _DELETE, _TRANSACTION, _REVOKE, _ALARM = 2, 3, 4, 5, 6, 9, 10
"""These are field numbers in etcd's InternalRaftRequest. Inside a transaction, each number is lower by 2."""
_ID, _HEADER, _AUTH_ENABLE, _AUTH_DISABLE = 1, 100, 1000, 1011
"""The header names the request's user. etcd checks the users' rights only between `auth enable` and `auth disable`."""
_LEASE, _KEEPS_VALUE, _KEEPS_LEASE = 3, 5, 6
"""These are field numbers in a PutRequest."""
_CONDITION: Final = 1
"""This is a field number in a TxnRequest."""
_CHANGED_NODE: Final = 3
"""This is a field number in a ConfChange."""
_ACTIVATE, _DEACTIVATE = b"\x08\x01", b"\x08\x02"
"""An AlarmRequest begins with these bytes to turn an alarm on or off. A health check only asks for the alarms."""
_NO_SPACE: Final = 1
"""This is the number of the alarm NOSPACE."""
_LONGEST_ARGUMENT: Final = 4096
_LONGEST_KEY: Final = 130_000
"""Linux refuses an argument of 128 KiB."""
_FULL_FILE_BYTES: Final = 64_000_000
"""etcd reserves this space for each WAL file. When a file grows beyond it, etcd begins the next file."""
_MOST_DAMAGED: Final = 100
"""Each damaged record can make raftlab read the rest of its file again."""
_NO_COMMAND: Final = tr("raftlab has no command for this write.")
_NO_COMMIT: Final = tr("raftlab found no proof that the cluster has committed this write.")
_ASSUMED: Final = tr(
    "The WALs don't show whether etcd has confirmed this write. The command runs, unless you delete it."
)


class Write(NamedTuple):
    """An entry that can change keys. `data` is its request. With `needs_rights`, etcd has perhaps refused it.

    With `has_damaged_wal`, the WAL has a damaged record. That record has perhaps replaced this write.
    With `is_replaced`, a snapshot from the leader has replaced the entry before this node committed it.
    With `is_dropped`, a start with `--force-new-cluster` has replaced the entry.
    With `is_above_commit`, the WAL's commit index is lower than the entry's index. A crash can hide the last commit.
    With `is_assumed`, no WAL shows the commit, but a majority of the voters can have the entry.
    With `alarm_can_refuse`, an alarm that refuses such writes has perhaps been on.
    `warning` says why the write can do harm in the cluster that will get it.
    """

    entry: int
    data: bytes
    needs_rights: bool = False
    has_damaged_wal: bool = False
    is_replaced: bool = False
    is_dropped: bool = False
    is_above_commit: bool = False
    is_assumed: bool = False
    alarm_can_refuse: bool = False
    term: int = 0
    warning: str = ""

    def lines(self) -> list[str]:
        """Return lines for a shell: a comment about the entry, and then its commands."""
        commands, doubts = self._commands_and_doubts()
        if doubts:
            reasons = [_NO_COMMIT, *doubts] if self.is_assumed else doubts
            commands = [f"# {it}" for it in (*reasons, *commands)]
        elif self.is_assumed:
            commands.insert(0, f"# {_ASSUMED}")
        return [f"# {self.entry}: {describe(0, self.data).text}", *commands]

    def during_alarms(self, kinds: set[int]) -> Write:
        """Return this write, with a mark if these kinds of alarm can refuse it. A full database still deletes keys."""
        if not kinds or (kinds == {_NO_SPACE} and _DELETE in message(self.data)):
            return self
        return self._replace(alarm_can_refuse=True)

    def certain_put(self) -> tuple[bytes, bytes] | None:
        """Return the key and the value if this write is a put that raftlab has no doubts about."""
        _, doubts = self._commands_and_doubts()
        return None if doubts else self.put()

    def put(self) -> tuple[bytes, bytes] | None:
        """Return the key and the value if this write is a put."""
        return self._first_two_fields(_PUT)

    def deleted_range(self) -> tuple[bytes, bytes] | None:
        """Return the first key and the end of the range if this write is a deletion. For one key, the end is empty."""
        return self._first_two_fields(_DELETE)

    def _first_two_fields(self, kind: int) -> tuple[bytes, bytes] | None:
        try:
            return next(((octets(it, 1), octets(it, 2)) for it in messages(message(self.data), kind)), None)
        except ValueError:
            return None

    def _commands_and_doubts(self) -> tuple[list[str], list[str]]:
        request = message(self.data)
        try:
            commands = [*_commands(request)] if len(request.keys() - {_ID, _HEADER}) == 1 else []
            return commands, [*self._doubts(request, has_commands=bool(commands))]
        except ValueError, RecursionError:
            return [], [_NO_COMMAND]

    def _doubts(self, request: Fields, *, has_commands: bool) -> Iterator[str]:
        """Yield the reasons why a command can do something else than this write did."""
        if self.warning:
            yield self.warning
        if self.has_damaged_wal:
            yield tr("This WAL is damaged. So perhaps etcd has never applied this write.")
        if self.is_dropped:
            yield tr(
                "`--force-new-cluster` has dropped this write from the log. "
                "If your cluster lacks it, you can repeat it."
            )
        elif self.is_replaced:
            yield tr("A snapshot has replaced this entry. So perhaps etcd has never applied this write.")
        elif self.is_above_commit and not self.has_damaged_wal:
            yield _NO_COMMIT
        if self.alarm_can_refuse:
            yield tr("Perhaps an alarm was on, and etcd refused this write.")
        if self.needs_rights and (user := _user(request)):
            yield tr(
                "The user {user} sent this write. If this user had no permission, etcd refused it.",
                user=printable(user),
            )
        elif self.needs_rights:
            yield tr("Perhaps etcd has refused this write, because it has no user.")
        if any(_CONDITION not in it for it in messages(request, _TRANSACTION)):
            yield tr("This transaction has no condition. If etcd accepted it, etcd ran the lines below `then`.")
        elif _TRANSACTION in request:
            yield tr("The WAL doesn't say whether etcd ran the lines below `then` or those below `else`.")
        elif _REVOKE in request:
            yield tr("If this lease existed, etcd has deleted its keys. This entry doesn't name them.")
        elif not has_commands:
            yield _NO_COMMAND
        elif any(map(_has_lease, messages(request, _PUT))):
            yield tr("This put needs a lease, or etcd refuses it. With this command, the key would never expire.")


def wal_files(directory: Path) -> tuple[list[Path], list[str]]:
    """Return the files of a WAL in their order, and a note for each other file that looks like a part of it.

    If the directory has no WAL, the first list is empty.
    """
    if directory.is_file():  # A later file can replace the entries of this one.
        raise RaftlabError(tr("{file} is a file. Give the path of the folder with all `.wal` files", file=directory))
    notes = []
    for folder in (directory / "member/wal", directory / "wal", directory):
        paths = folder.iterdir() if folder.is_dir() else ()  # `glob` would hide a missing permission.
        segments: dict[str, Path] = {}
        found = (it for it in paths if ".wal" in it.name and (it.is_file() or not it.exists()))
        # When etcd repairs a file, it keeps a copy with the ending `.broken`. Prefer the repaired file.
        for path in sorted(found, key=lambda it: (it.name.partition(".")[0], it.suffix == ".broken", it.name)):
            if not (name := re.fullmatch(r"([0-9a-f]{16}-[0-9a-f]{16})\.wal(\.gz|\.zst|\.broken)?", path.name)):
                notes.append(
                    tr("raftlab doesn't read {file}, because this isn't the name of a WAL file", file=path.name)
                )
            elif (first := segments.setdefault(name[1], path)) != path:
                notes.append(
                    tr(
                        "raftlab skips {copy}. To read it, copy the whole folder, and delete {file} in the new folder",
                        copy=path.name,
                        file=first.name,
                    )
                )
        if segments:
            return [*segments.values()], notes
    return [], notes


class LogEnd(NamedTuple):
    """A log's last entry. The higher one of two ends belongs to the more up-to-date log."""

    term: int
    entry: int


class AlarmChange(NamedTuple):
    """An entry that turns an alarm on or off. `alarm` has the alarm's node and kind."""

    entry: int
    is_on: bool
    alarm: tuple[int, int]
    checksum: int = 0


class Wal:
    """The writes in a WAL, without those that a leader has replaced.

    Attributes:
        notes: A note for each damage.
        checksums: For each index in the log, a checksum of its entry.
        end: The log's last entry, which can be inside a snapshot.
        membership_changes: The index and the node of each membership entry. A leader can have replaced some.
        alarm_changes: The entries that turn an alarm on or off. A leader can have replaced some.
        damaged: The number of damaged records.
        can_lack_last_file: Whether the last file is full, so that etcd has probably begun another one.
    """

    def __init__(self, segments: Sequence[Path], *, checks_rights: bool | None = None) -> None:
        """`checks_rights` says whether a database shows authentication. Without a database, it is None."""
        self.writes: list[Write] = []
        self.notes: list[str] = []
        self.checksums: dict[int, int] = {}
        self.end = LogEnd(0, 0)
        self.node = self.cluster = self._last_index = self._commit_index = 0
        self.membership_changes: list[tuple[int, int]] = []
        self.alarm_changes: list[AlarmChange] = []
        self.damaged = 0
        self._certain_up_to = 0  # A crash often damages only the last record. Then the older writes are still certain.
        self._has_database = checks_rights is not None
        self._checks_rights = bool(
            checks_rights
        )  # After a restore, only the database can show that authentication is on.
        self._terms: dict[int, int] = {}
        for record in Frames(segments, skips_damage=True).records():
            self._read(record)
            if self.damaged == _MOST_DAMAGED:
                self.notes.append(tr("raftlab stops after {count} damaged records", count=self.damaged))
                break
        self.writes = [self._with_doubts(it) for it in self.writes]
        self.notes = list(dict.fromkeys(self.notes))
        self.can_lack_last_file = segments[-1].exists() and segments[-1].stat().st_size > _FULL_FILE_BYTES
        if self.can_lack_last_file:
            text = tr("{file} is full, so the next WAL file is probably missing. Copy the whole folder again")
            self.notes.append(text.format(file=segments[-1].name))

    def is_committed(self, index: int) -> bool:
        """Return whether this WAL proves that its entry at `index` is committed."""
        return index <= (self._certain_up_to if self.damaged else self._commit_index)

    def has(self, write: Write) -> bool:
        """Return whether this write is the log's entry at its index."""
        return self.checksums.get(write.entry) == hash((write.term, write.data))

    def shows_commit(self, write: Write) -> bool:
        """Return whether the readable records say that this write is committed. Damage can make them wrong."""
        return write.entry <= self._commit_index and self.has(write)

    def _with_doubts(self, write: Write) -> Write:
        return write._replace(
            has_damaged_wal=self.damaged > 0 and write.entry > self._certain_up_to,
            is_above_commit=0 < self._commit_index < write.entry,
            # etcd checks the rights only when it applies an entry. So refused writes are in the WAL, too.
            needs_rights=self._checks_rights and _user(message(write.data)) != b"root",
        )

    def _read(self, record: Record | Trouble) -> None:
        """Take the next record of the WAL."""
        if isinstance(record, Trouble):
            self.damaged, self._certain_up_to = self.damaged + 1, 0
            self.notes.append(shown(record.text))
            return
        try:
            if not _fits_its_kind(record):
                self._skip()
            elif record.kind == ENTRY:
                self._entry(message(record.data))
            elif record.kind == HARD_STATE:
                self._commit_index = integer(message(record.data), 3)
            elif record.kind == METADATA:
                self.node, self.cluster = (integer(message(record.data), it) for it in (1, 2))
            elif record.kind == SNAPSHOT:
                self._snapshot(message(record.data))
        except ValueError:
            self._skip()

    def _skip(self) -> None:
        if not self.damaged:
            self._certain_up_to = self._commit_index
        self.damaged += 1
        self.notes.append(tr("raftlab skips a damaged record after entry {index}", index=self._last_index))

    def _entry(self, entry: Fields) -> None:
        term, index, data, request = integer(entry, 2), integer(entry, 3), octets(entry, 4), _readable_request(entry)
        self._last_index, self._terms[index], self.end = index, term, LogEnd(term, index)
        self._certain_up_to = 0  # If an entry follows the damage, a crash is not the only possible cause.
        # A client's certificate also gives a user's name. So this name is only a hint that authentication is on.
        is_hint = bool(_user(request)) and not self._has_database
        self._checks_rights |= is_hint or _AUTH_ENABLE in request or _AUTH_DISABLE in request
        # A client's value can look like a record. So an entry that follows damage must not hide an earlier write.
        if not self.damaged:
            self._replace_from(index, by_membership_entry=bool(integer(entry, 1)))
        self.checksums[index] = hash((term, data))
        if integer(entry, 1):
            self.membership_changes.append((index, integer(message(data), _CHANGED_NODE)))
        if (alarm := octets(request, _ALARM)).startswith((_ACTIVATE, _DEACTIVATE)):
            which = integer(message(alarm), 2), integer(message(alarm), 3)
            self.alarm_changes.append(AlarmChange(index, alarm.startswith(_ACTIVATE), which, self.checksums[index]))
        if request.keys() & {_PUT, _DELETE, _TRANSACTION, _REVOKE}:
            self.writes.append(Write(index, data, term=term))

    def _replace_from(self, index: int, *, by_membership_entry: bool) -> None:
        """Forget the writes that a leader has replaced, but keep those that `--force-new-cluster` has dropped.

        A leader's first conflicting entry is an empty one, except after a snapshot. The flag writes membership entries.
        In a cluster of one node, the flag writes no entry. So raftlab can't see what it has dropped there.
        """
        self._forget_from(index)
        old = []
        while self.writes and self.writes[-1].entry >= index and not self.writes[-1].is_dropped:
            old.append(self.writes.pop())
        if by_membership_entry:
            self.writes += (it._replace(is_dropped=True) for it in reversed(old) if not it.is_replaced)

    def _forget_from(self, index: int) -> None:
        while self.checksums and next(reversed(self.checksums)) >= index:
            self.checksums.popitem()

    def _snapshot(self, snapshot: Fields) -> None:
        """Mark the uncommitted entries as replaced, unless the snapshot's term proves that it continues this log."""
        index, term = integer(snapshot, 1), integer(snapshot, 2)
        self.end = max(self.end, LogEnd(term, index))
        if index <= self._commit_index or self._terms.get(min(index, self._last_index)) == term:
            return
        self._forget_from(self._commit_index + 1)
        self.writes = [it._replace(is_replaced=True) if it.entry > self._commit_index else it for it in self.writes]


def _fits_its_kind(record: Record) -> bool:
    """Return whether a record's fields are possible for its kind. The checksum doesn't cover the kind."""
    fields = message(record.data)
    if record.kind == ENTRY:  # Where an entry has its term, a HardState has its vote: 0, or a long ID.
        return 0 < integer(fields, 2) < 1 << 32
    if record.kind == HARD_STATE:  # Where a HardState has its term, a normal entry has 0.
        return integer(fields, 1) > 0 and 4 not in fields
    return record.kind in (METADATA, CRC, SNAPSHOT)


def _user(request: Fields) -> bytes:
    return octets(message(octets(request, _HEADER)), 2)


def _readable_request(entry: Fields) -> Fields:
    """Return the entry's request. Return {} for a membership change, a request of the v2 store, or damaged data."""
    try:
        request = message(octets(entry, 4))
        _user(request)  # The header must be readable, too.
    except ValueError:
        return {}
    return {} if integer(entry, 1) or _V2 in request else request


def _commands(request: Fields) -> Iterator[str]:
    """Yield the commands for a request. In a transaction, a line with the branch comes before each command."""
    for put in messages(request, _PUT):
        if not integer(put, _KEEPS_VALUE) and (command := change_command(octets(put, 1), octets(put, 2))):
            yield command
    for delete in messages(request, _DELETE):
        first, end = octets(delete, 1), octets(delete, 2)
        keys = [_word(it) for it in (first, end) if it]
        if first == end == b"\0":
            yield "etcdctl del --from-key -- ''"  # not translated
        elif end == b"\0" and _word(first):  # This range has no end.
            yield f"etcdctl del --from-key -- {_word(first)}"  # not translated
        elif end == first + b"\0" and _word(first):  # This range has only one key.
            yield f"etcdctl del -- {_word(first)}"  # not translated
        elif first and all(keys):
            yield f"etcdctl del -- {' '.join(keys)}"  # not translated
    for revoke in messages(request, _REVOKE):
        yield f"etcdctl lease revoke {integer(revoke, 1):016x} || true"  # not translated
    for transaction in messages(request, _TRANSACTION):
        for branch, field in (("then", 2), ("else", 3)):
            for operation in messages(transaction, field):
                inner = {number + 2: values for number, values in operation.items()}
                if _RANGE not in inner:  # A read changes nothing.
                    lease = "  # " + tr("with a lease") if any(map(_has_lease, messages(inner, _PUT))) else ""
                    yield f"{branch}:"
                    yield from (f"{it}{lease}" for it in [*_commands(inner)] or [_NO_COMMAND])


def change_command(key: bytes, value: bytes | None) -> str:
    """Return the command for bash that gives a key this value, or deletes it. Return "" if there is no such command."""
    if not (word := _word(key)):
        return ""
    if value is None:
        return f"etcdctl del -- {word}"  # not translated
    if _is_plain(value) and len(value) <= _LONGEST_ARGUMENT:
        return f"etcdctl put -- {word} {shlex.quote(value.decode())}"  # not translated
    return f"echo {b64encode(value).decode()} | base64 -d | etcdctl put -- {word}"  # not translated


def _has_lease(put: Fields) -> bool:
    """Return whether a put gives its key a lease, or keeps the key's lease."""
    return bool(integer(put, _LEASE) or integer(put, _KEEPS_LEASE))


def _is_plain(data: bytes) -> bool:
    return data.isascii() and data.decode().isprintable()


def _word(key: bytes) -> str:
    """Return a key as one word for bash. Return "" if the key is too long for an argument, or has a zero byte."""
    if len(key) > _LONGEST_KEY:
        return ""
    if _is_plain(key):
        return shlex.quote(key.decode())
    return "" if 0 in key else "$'" + "".join(f"\\x{it:02x}" for it in key) + "'"
