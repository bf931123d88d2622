"""Keep a temporary copy of each log file that raftlab follows, so that log rotation can't take lines away.

After a rotation, the lines of the new log file go to the end of the same copy. So the line numbers continue.
Rotation can give a file any name. So raftlab compares each file that has no copy with the existing copies.
If a copy already has the file's first lines, raftlab inserts only the remaining lines after them.
This could be better, because a WAL and a compressed file have no copy. Also, two quick rotations can delete lines
before raftlab reads them, and leave no sign of this. So `may_lack_lines` is true after every rotation.
"""

from __future__ import annotations

import os
import re
import shutil
import tempfile
import weakref
from collections import deque
from contextlib import ExitStack, suppress
from itertools import count, pairwise, takewhile
from pathlib import Path
from threading import RLock
from typing import IO, TYPE_CHECKING, Final

from raftlab.core.errors import TraceError
from raftlab.files import temporary_folder
from raftlab.importers.compressed import PACKED, open_unpacked
from raftlab.importers.etcd.rotation import name_order, unrotated
from raftlab.importers.folders import reason_to_skip
from raftlab.importers.registry import detect
from raftlab.importers.source import HEAD_BYTES, Source
from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Callable, Container, Iterable, Iterator

_PIECE: Final = 1 << 20
_TEXT_TEST_BYTES: Final = 64
"""A file counts as binary if it has a zero byte among this many bytes, after the zeros at its beginning."""
_TAIL_BYTES: Final = 4096
"""raftlab remembers the last bytes that it has read, up to this many. If they change, a rotation has happened."""
_TIME: Final = re.compile(rb"(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d:\d\d:\d\d[.,\d]*)")


class KeptLogs:
    """Keeps copies of the text files in `logs`, and of new log files.

    The copies exist only as long as this object. `kind` is the format of the log files. With None, raftlab detects the
    format.

    A file is in at most one of these four collections:

    - `_waiting`: the file is one of `logs`. The first `catch_up` takes it out, and copies it if it can.
    - `_growing`: raftlab keeps the file open, and adds its new lines to its copy.
    - `_rotated`: the file was already rotated at the start. raftlab has copied it once, and keeps that copy.
    - `_left_out`: other copies have all lines of the file. If the file changes, raftlab checks it again.
    """

    def __init__(self, logs: Iterable[Path], kind: str | None) -> None:
        self._first_logs, self._kind = list(logs), kind
        self._first_times_ns = {log: _written_ns(log) for log in self._first_logs}
        self._waiting = list(self._first_logs)
        self._growing: dict[Path, _Copy] = {}
        self._rotated: dict[Path, Path] = {}
        self._left_out: set[Path] = set()
        self._ends: dict[bytes, set[Path]] = {}  # This maps the last known line of a rotated file to its copies.
        self._has_new_rotated_file = False
        self._seen_states: dict[Path, tuple[int, int, int]] = {}  # `_file_state` of each file outside `_growing`
        self._suspects: set[Path] = set()  # These new files in `_growing` can have caused an error.
        self._folder: Path | None = None
        self._numbers = count()
        self._lock = RLock()
        self._cleanup = ExitStack()
        weakref.finalize(self, self._cleanup.close)

    def catch_up(self, present: Iterable[Path]) -> None:
        """Copy the new lines, and the new log files in `present`. Raise TraceError if the copying fails."""
        try:
            with self._lock:
                is_start = bool(self._waiting)
                while self._waiting:
                    self._begin(self._waiting[0])
                    del self._waiting[0]
                self._catch_up(set(present), is_start)
        except OSError as error:
            if not all(os.path.exists(it) for it in (self._folder, *self.copies().values()) if it):
                raise TraceError(tr("a temporary copy of a log file was deleted. Start raftlab again")) from None
            words = tr(
                "raftlab can't copy the log files to {folder}: {reason}. Free some space there, or set TMPDIR to "
                "another folder",
                folder=tempfile.gettempdir(),
                reason=error.strerror,
            )
            raise TraceError(words) from None

    def copies(self) -> dict[Path, Path | None]:
        """Map each log file to its copy. The value is None if the other copies already have all lines of the file."""
        with self._lock:
            growing = {log: copy.path for log, copy in self._growing.items()}
            return {**dict.fromkeys(self._left_out), **self._rotated, **growing}

    def may_lack_lines(self) -> bool:
        """Return whether raftlab has seen a rotation. The files can't prove that it has lost no lines."""
        with self._lock:
            return self._has_new_rotated_file or bool(self.joined_logs())

    def joined_logs(self) -> set[str]:
        """Return the log files whose copies can consist of several files, with gaps between them."""
        with self._lock:
            return {str(log) for log, copy in self._growing.items() if copy.was_rotated}

    def suspect_others(self, good: Iterable[Path]) -> None:
        """Mark the files that are not in `good`. If the user deletes a marked file, raftlab stops using its copy."""
        with self._lock:
            self._suspects = self._growing.keys() - set(good)

    def close(self) -> None:
        """Delete the copies now."""
        self._cleanup.close()

    def _begin(self, log: Path) -> None:
        if unrotated(log) != log and unrotated(log) in self._first_logs:
            # Copy this file only once, because the next rotation gives its name to another file.
            with suppress(FileNotFoundError, NotADirectoryError):  # A file in an archive needs no copy.
                self._rotated[log] = Path(shutil.copy2(log, self._free_path()))
                self._mark_end(self._rotated[log])
        else:
            self._keep(log)

    def _keep(self, log: Path) -> None:
        if _is_plain_text(log):
            copy = _Copy(log, self._free_path(), self._mark_end, self._copied_lines)
            self._cleanup.callback(copy.close)
            self._growing[log] = copy

    def _free_path(self) -> Path:
        self._folder = self._folder or self._cleanup.enter_context(temporary_folder("follow"))
        return self._folder / str(next(self._numbers))

    def _catch_up(self, present: set[Path], is_start: bool) -> None:
        for path in self._suspects - present:
            self._growing.pop(path, None)
        files = present.union(self._rotated_since_start())
        others = {path: _file_state(path) for path in files if path not in self._growing}
        # A node can add lines to a moved file. Read it before the copies grow, or its last lines would seem new.
        changed = {
            path: self._log_lines(path) for path, state in others.items() if state != self._seen_states.get(path)
        }
        for copy in self._growing.values():
            copy.read()  # A node can still write to a file after a rotation has moved it.
        for copy in self._growing.values():
            copy.open_new_file(self._growing.values())
        self._left_out &= others.keys() - changed.keys()
        order = _oldest_first(files) if changed else []
        for place, path in enumerate(order):
            if not (lines := changed.get(path)):
                continue
            is_known = self._merge_if_known(path, lines) or self._merge_if_missed(path, lines, order[:place])
            if path in present and path not in self._rotated:
                self._add_file(path, is_known)
            self._has_new_rotated_file |= not is_start and unrotated(path) != path
        self._seen_states = others

    def _add_file(self, path: Path, is_known: bool) -> None:
        """Give a new file its own copy. But leave the file out if the other copies have all its lines."""
        if is_known:
            self._left_out.add(path)
            return
        self._keep(path)
        if path in self._growing:
            self._growing[path].read()

    def _rotated_since_start(self) -> Iterator[Path]:
        """Yield the files such as n1.log.1 that can have new lines of the first log files."""
        for folder in {log.parent for log in self._first_logs}:
            with suppress(OSError):
                for path in folder.iterdir():
                    start_ns = self._first_times_ns.get(unrotated(path))
                    if start_ns is not None and _written_ns(path) >= start_ns:
                        yield path

    def _log_lines(self, path: Path) -> list[bytes]:
        """Return the complete lines of a log file, which can be compressed. Return [] if it is not a log file."""
        with suppress(TraceError, OSError):
            if os.path.isfile(path) and not reason_to_skip(path):
                head = Source(path).head.lstrip(b"\0")
                if not _is_binary(head) and (self._kind or detect(head)):
                    return list(_lines(path))
        return []

    def _merge_if_known(self, path: Path, lines: list[bytes]) -> bool:
        """If these lines continue a copy, add the new lines to it. Return whether the copies now have all lines."""
        known = self._copied_lines()
        repeated = list(takewhile(lambda it: hash(it) in known, lines))
        if len(repeated) == len(lines):
            return True
        # All nodes can start with the same lines. So one repeated line must be the last known line of a rotated file.
        for number, line in reversed(list(enumerate(repeated, 1))):
            if copies := self._ends.get(line):
                copy = self._most_similar(copies, path, repeated)
                _insert(copy, line, lines[number:])  # Keep repeated lines: a node can write a line twice.
                self._ends.setdefault(lines[-1], set()).add(copy)
                return True
        return False

    def _merge_if_missed(self, path: Path, lines: list[bytes], earlier: list[Path]) -> bool:
        """Insert a rotated file where its times fit, or else after the previous file. Return whether this worked.

        After two quick rotations, raftlab has seen no line of the file in the middle.
        For example, the copy has the lines A B E F, and B is in `_ends`. n1.log.1 has C D, so they go after B.
        """
        log = unrotated(path)
        if not (copy := self._growing.get(log)):
            return False
        if not _file_state(log)[1]:  # The new file is still missing or empty.
            self._mark_end(copy.path)
        copied = list(_lines(copy.path))
        older = (it for it in reversed(earlier) if unrotated(it) == log and name_order(it) != name_order(path))
        previous = _lines_before(lines, copied, self._ends) or next(filter(None, map(self._log_lines, older)), [])
        if not (previous and previous[-1] in copied):
            return False
        _insert(copy.path, previous[-1], lines)
        self._ends.setdefault(lines[-1], set()).add(copy.path)
        return True

    def _most_similar(self, copies: set[Path], path: Path, lines: list[bytes]) -> Path:
        """Return the copy that has most of these lines of the file `path`. If several do, the file's name decides."""
        named = self.copies().get(unrotated(path))
        return max(sorted(copies), key=lambda it: (len(set(lines).intersection(_lines(it))), it == named))

    def _mark_end(self, copy: Path) -> None:
        for line in deque(_lines(copy), maxlen=1):
            self._ends.setdefault(line, set()).add(copy)

    def _copied_lines(self) -> dict[int, bool]:
        """Map the hash of each line in the copies to whether a copy or a rotated file ends with this line."""
        copies = (*self._rotated.values(), *(it.path for it in self._growing.values()))
        hashes = [list(map(hash, _lines(copy))) for copy in copies]
        ends = {*map(hash, self._ends), *(lines[-1] for lines in hashes if lines)}
        return {line: line in ends for lines in hashes for line in lines}


def _lines_before(missed: list[bytes], copied: list[bytes], ends: Container[bytes]) -> list[bytes]:
    """Return the lines of `copied` up to the end of a file after which the times of `missed` fit. Or return []."""
    first, last = _first_time(missed), _first_time(reversed(missed))
    if first is None or last is None or last < first:
        return []
    for place in (number for number, line in enumerate(copied, 1) if line in ends):
        time_before, time_after = _first_time(reversed(copied[:place])), _first_time(copied[place:])
        if time_before is not None and time_before <= first and (time_after is None or last <= time_after):
            return copied[:place]
    return []


def _first_time(lines: Iterable[bytes]) -> bytes | None:
    """Return the first date and time in these lines in a form that sorts by age, or None."""
    return next((b"".join(it.groups()) for it in map(_TIME.search, lines) if it), None)


def _oldest_first(files: set[Path]) -> list[Path]:
    """Sort the files of each log by age. n1.log.2 is older than n1.log.1, unless the files' times show the opposite.

    Only the times of plain files count, because compression can give an old file a new time.
    """
    order = sorted(files, key=lambda it: (name_order(it), it))
    rotated: dict[Path, list[Path]] = {}
    for path in order:
        if unrotated(path) != path:
            rotated.setdefault(unrotated(path), []).append(path)
    swaps: dict[Path, Path] = {}
    for log, usual in rotated.items():
        times_ns = [_written_ns(it) for it in reversed(usual) if _is_plain_text(it)]
        if len(times_ns) > 1 and all(a < b for a, b in pairwise([*times_ns, _written_ns(log)])):
            swaps.update(zip(usual, reversed(usual), strict=True))
    return [swaps.get(it, it) for it in order]


def _file_state(path: Path) -> tuple[int, int, int]:
    try:
        status = path.stat()
    except OSError:
        return 0, 0, 0
    return status.st_ino, status.st_size, status.st_ctime_ns


def _written_ns(path: Path) -> int:
    with suppress(OSError):
        return path.stat().st_mtime_ns
    return 0


def _lines(path: Path) -> Iterator[bytes]:
    """Yield the complete lines of a file, without the zeros that `copytruncate` can leave."""
    with suppress(TraceError):  # A copy can still be empty.
        yield from (line.lstrip(b"\0") for _, line in Source(path).lines() if line.endswith(b"\n"))


def _insert(copy: Path, after: bytes, new: list[bytes]) -> None:
    """Insert the lines `new` into a copy, after the last line that is equal to `after`."""
    with open_unpacked(copy) as file:
        lines = file.readlines()
    place = max((number for number, line in enumerate(lines, 1) if line.lstrip(b"\0") == after), default=len(lines))
    if place < len(lines) and new[0].startswith(lines[place].rstrip(b"\n")):
        del lines[place]  # The copy has only the beginning of this line.
    lines[place:place] = new
    draft = copy.with_suffix(".new")
    draft.write_bytes(b"".join(lines))
    shutil.copystat(copy, draft)
    draft.replace(copy)


def _is_binary(head: bytes) -> bool:
    return b"\0" in head.lstrip(b"\0")[:_TEXT_TEST_BYTES]


def _is_plain_text(path: Path) -> bool:
    with suppress(OSError), path.open("rb") as file:
        head = file.read(HEAD_BYTES)
        return not PACKED.match(head) and not _is_binary(head)
    return False


def _old_start(piece: bytes, old_lines: dict[int, bool]) -> tuple[int, bool]:
    """Return how many bytes at the start of `piece` are old lines or zeros, and whether `piece` has a new line.

    A node can write the same line again. So repeated lines count as old only if they end with the last line of a copy,
    or if they fill a whole piece. In all other cases, showing a line twice is better than losing it.
    """
    start = old_bytes = len(piece) - len(piece.lstrip(b"\0"))
    while end := piece.find(b"\n", start) + 1:
        is_last_of_copy = old_lines.get(hash(piece[start:end]))
        if is_last_of_copy is None:
            return old_bytes, True
        if is_last_of_copy:
            old_bytes = end
        start = end
    if len(piece) == _PIECE:
        return start, start == 0  # Don't wait for ever for the end of a huge line.
    return old_bytes, False


class _Copy:
    """Appends the new lines of the file `log` to the file `path`.

    After a rotation, this class calls `mark_end(path)`. `copied_lines` is `KeptLogs._copied_lines`.
    """

    def __init__(
        self, log: Path, path: Path, mark_end: Callable[[Path], None], copied_lines: Callable[[], dict[int, bool]]
    ) -> None:
        self.path, self._log, self._mark_end, self._copied_lines = path, log, mark_end, copied_lines
        self._file: IO[bytes] = log.open("rb", buffering=0)
        self._offset, self._tail = 0, b""
        self._old_lines: dict[int, bool] = {}  # This has `copied_lines()` from a rotation until the first new line.
        self._undecided = b""  # These bytes follow `_offset`. Only a later line can show whether they are old.
        self.was_rotated = False
        path.touch()

    def open_new_file(self, copies: Iterable[_Copy]) -> None:
        """Switch to the new log file after a rotation. Do nothing if one of `copies` already reads that file."""
        try:
            there = self._log.stat()
            is_open = any(os.path.samestat(there, os.fstat(it._file.fileno())) for it in copies)
            self.was_rotated |= not (there.st_size or is_open)
            if not there.st_size or is_open or not _is_plain_text(self._log):
                return
            new = self._log.open("rb", buffering=0)
        except OSError:
            self.was_rotated = True
            return  # The new file might not exist yet. The next call tries again.
        self._file.close()
        self._file = new
        if self._undecided:
            self._start_again()
        self.read()

    def close(self) -> None:
        self._file.close()

    def read(self) -> None:
        """Copy the new lines."""
        file = self._file
        file.seek(self._offset - len(self._tail))
        seen = self._tail + self._undecided
        if file.read(len(seen)) != seen:
            self._start_again()
        file.seek(self._offset)
        while piece := file.read(_PIECE):
            old_bytes, has_news = _old_start(piece, self._old_lines) if self._old_lines else (0, True)
            if has_news:
                self._append(piece[old_bytes:])
                self._old_lines = {}
            elif old_bytes:
                piece = piece[:old_bytes]
            else:
                self._undecided = piece
                return
            self._undecided = b""
            self._offset, self._tail = self._offset + len(piece), (self._tail + piece[-_TAIL_BYTES:])[-_TAIL_BYTES:]
            file.seek(self._offset)

    def _start_again(self) -> None:
        """Read the log file from its beginning, because a rotation has changed it. Its old lines aren't copied."""
        self.was_rotated = True
        if self._undecided:  # No later line will come. Showing a line twice is better than losing it.
            self._append(self._undecided.removesuffix(b"\n") + b"\n")
        else:
            self._mark_end(self.path)
            self._old_lines = self._copied_lines()
            if self._tail and not self._tail.endswith((b"\n", b"\0")):
                self._append(b"\n")
        self._offset, self._tail, self._undecided = 0, b"", b""

    def _append(self, data: bytes) -> None:
        size = self.path.stat().st_size
        if not size:
            data = data.lstrip(b"\0")  # `copytruncate` can leave gigabytes of zeros.
        if data:
            try:
                with self.path.open("ab") as copy:
                    copy.write(data)
            except OSError:
                os.truncate(self.path, size)  # The next try writes all of `data` again.
                raise
            # Some log lines have no year. The importer takes the year from the file's time.
            status = os.fstat(self._file.fileno())
            os.utime(self.path, ns=(status.st_atime_ns, status.st_mtime_ns))
