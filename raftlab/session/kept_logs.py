"""Keep a temporary copy of each log file that raftlab follows, so that log rotation can't take lines away.

A copy only grows. If its log file starts again, the new lines go to the end of the copy. So the line numbers continue.
Rotation can give a file any name. So raftlab compares the lines of a new file with the copies, and ignores its name.
This could be better, because a WAL and a compressed file have no copy.
"""

from __future__ import annotations

import io
import os
import shutil
import tempfile
import weakref
from contextlib import ExitStack, suppress
from itertools import count
from pathlib import Path
from threading import RLock
from typing import IO, TYPE_CHECKING, Final

from raftlab.core.errors import TraceError
from raftlab.files import temporary_folder
from raftlab.importers.etcd.rotation import unrotated
from raftlab.importers.registry import detect
from raftlab.importers.source import GZIP_MAGIC, HEAD_BYTES, ZSTD_MAGIC, Source, reason_to_skip
from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable

_PIECE: Final = 1 << 20
_SEAL: Final = 4096
"""If this many bytes before the read offset are unchanged, a file still has the lines that raftlab has copied."""
_FIRST_LINES: Final = 50
"""If a copy has this many first lines of a new file, the new file only repeats that copy."""


class KeptLogs:
    """Keeps the copies of the text files in `logs`, and of later log files. The copies are deleted with this object.

    `kind` is the format of the log files. With None, raftlab detects the format.
    """

    def __init__(self, logs: Iterable[Path], kind: str | None) -> None:
        self._first, self._kind = list(logs), kind
        self._waiting = list(self._first)
        self._growing: dict[Path, _Copy] = {}
        self._rotated: dict[Path, Path] = {}
        self._left_out: set[Path] = set()
        self._judged: dict[Path, tuple[int, int, int]] = {}  # This has the inode, size and time of each other file.
        self._doubted: set[Path] = set()
        self._folder: Path | None = None
        self._numbers = count()
        self._lock = RLock()
        self._cleanup = ExitStack()
        weakref.finalize(self, self._cleanup.close)

    def catch_up(self, present: Iterable[Path]) -> None:
        """Copy the new lines, and the new log files in `present`. Raise TraceError if there is no room for them."""
        try:
            with self._lock:
                while self._waiting:
                    self._begin(self._waiting[0])
                    del self._waiting[0]
                self._catch_up(list(present))
        except OSError as error:
            words = tr(
                "raftlab can't copy the log files to {folder}: {reason}. Make room there, or set TMPDIR to another "
                "folder",
                folder=tempfile.gettempdir(),
                reason=error.strerror,
            )
            raise TraceError(words) from None

    def copies(self) -> dict[Path, Path | None]:
        """Return the copy of each log file. A file gets None if it has no lines that are missing in the copies."""
        with self._lock:
            growing = {log: copy.path for log, copy in self._growing.items()}
            return {**dict.fromkeys(self._left_out), **self._rotated, **growing}

    def doubt_others(self, good: Iterable[Path]) -> None:
        """After an error, forget each file that is not in `good` as soon as the user removes it."""
        with self._lock:
            self._doubted = self._growing.keys() - set(good)

    def close(self) -> None:
        """Delete the copies now."""
        self._cleanup.close()

    def _begin(self, log: Path) -> None:
        if unrotated(log) != log and unrotated(log) in self._first:
            # The next rotation gives this name to other lines.
            with suppress(FileNotFoundError):
                self._rotated[log] = Path(shutil.copy2(log, self._free_path()))
        else:
            self._keep(log)

    def _keep(self, log: Path) -> None:
        if _is_text(log):
            copy = _Copy(log, self._free_path(), self._copied_lines)
            self._cleanup.callback(copy.close)
            self._growing[log] = copy

    def _free_path(self) -> Path:
        self._folder = self._folder or self._cleanup.enter_context(temporary_folder("follow"))
        return self._folder / str(next(self._numbers))

    def _catch_up(self, present: list[Path]) -> None:
        for path in self._doubted.difference(present):
            self._growing.pop(path, None)
        others = {path: _state(path) for path in present if path not in self._growing and path not in self._rotated}
        # Read these lines first. A node can add lines to a moved file, and its copy must not be behind.
        changed = {path: _first_lines(path) for path, state in others.items() if state != self._judged.get(path)}
        for copy in self._growing.values():
            copy.read(present)  # A node can still write to a file that was moved away.
        for copy in self._growing.values():
            copy.open_new_file(self._growing.values())
        self._left_out &= others.keys() - changed.keys()
        for path, lines in sorted(changed.items()):
            if lines is None or reason_to_skip(path) or not (self._kind or detect(b"".join(lines))):
                continue
            if self._copied_lines().issuperset(map(hash, lines[:_FIRST_LINES])):
                self._left_out.add(path)
            else:
                self._keep(path)
                if path in self._growing:
                    self._growing[path].read()
        self._judged = others

    def _copied_lines(self) -> set[int]:
        """Return the hashes of the lines in all copies."""
        found: set[int] = set()
        for path in (*self._rotated.values(), *(it.path for it in self._growing.values())):
            with suppress(TraceError):  # A copy can still be empty.
                found.update(hash(line.lstrip(b"\0")) for _, line in Source(path).lines())
        return found


def _state(path: Path) -> tuple[int, int, int]:
    try:
        status = path.stat()
    except OSError:
        return 0, 0, 0
    return status.st_ino, status.st_size, status.st_ctime_ns


def _first_lines(path: Path) -> list[bytes] | None:
    """Return the complete lines at the start of a text file, packed or not. Return None for any other file."""
    if not os.path.isfile(path):
        return None
    try:
        head = Source(path).head.lstrip(b"\0")
    except TraceError:
        return None
    return None if b"\0" in head[:64] else io.BytesIO(head[: head.rfind(b"\n") + 1]).readlines()


def _is_text(path: Path) -> bool:
    with suppress(OSError), path.open("rb") as file:
        head = file.read(HEAD_BYTES)
        return not head.startswith((GZIP_MAGIC, ZSTD_MAGIC)) and b"\0" not in head.lstrip(b"\0")[:64]
    return False


class _Copy:
    """Appends the new lines of the file `log` to the file `path`. `copied_lines` returns the hashes of old lines."""

    def __init__(self, log: Path, path: Path, copied_lines: Callable[[], set[int]]) -> None:
        self.path, self._log, self._copied_lines = path, log, copied_lines
        self._file: IO[bytes] = log.open("rb", buffering=0)
        self._offset, self._seal = 0, b""
        self._size = 0  # This is the size of the copy.
        self._known: set[int] = set()  # After a new start, this has the hashes of the old lines until a new line comes.
        path.touch()

    def open_new_file(self, copies: Iterable[_Copy]) -> None:
        """If another file has the log's name now, continue with that file, unless one of `copies` is reading it."""
        try:
            there = self._log.stat()
            is_open = any(os.path.samestat(there, os.fstat(it._file.fileno())) for it in copies)
            if not there.st_size or is_open or not _is_text(self._log):
                return
            new = self._log.open("rb", buffering=0)
        except OSError:
            return  # The new file can come later.
        self._file.close()
        self._file = new
        self.read()

    def close(self) -> None:
        self._file.close()

    def read(self, others: Iterable[Path] = ()) -> None:
        """Copy the new lines. If rotation has emptied the file, first look for its last lines in the files `others`."""
        if not self._has_seal(self._file):
            for path in others:
                with suppress(OSError), path.open("rb", buffering=0) if os.path.isfile(path) else io.BytesIO() as file:
                    # A shorter seal could be only a greeting that all nodes print.
                    if len(self._seal) == _SEAL and self._has_seal(file):
                        self._known = self._copied_lines()  # That file can have a copy of its own.
                        self._copy_rest(file)
            self._start_again()
        self._copy_rest(self._file)

    def _has_seal(self, file: IO[bytes]) -> bool:
        file.seek(self._offset - len(self._seal))
        return file.read(len(self._seal)) == self._seal

    def _copy_rest(self, file: IO[bytes]) -> None:
        while piece := file.read(_PIECE):
            repeated = self._repeated(piece) if self._known else 0
            if self._known:  # No new line has come. Read an incomplete last line again later.
                piece = piece[:repeated]
                if not piece:
                    return
            self._append(piece[repeated:])
            self._offset, self._seal = self._offset + len(piece), (self._seal + piece[-_SEAL:])[-_SEAL:]
            file.seek(self._offset)

    def _start_again(self) -> None:
        self._known = self._copied_lines()
        if self._seal and not self._seal.endswith((b"\n", b"\0")):
            self._append(b"\n")
        self._offset, self._seal = self._file.seek(0), b""

    def _repeated(self, piece: bytes) -> int:
        """Return how many bytes at the start of `piece` are old lines, or the zeros that `copytruncate` can leave."""
        start = len(piece) - len(piece.lstrip(b"\0"))
        while end := piece.find(b"\n", start) + 1:
            if hash(piece[start:end]) not in self._known:
                self._known = set()
                break
            start = end
        if not start and len(piece) == _PIECE:
            self._known = set()  # Don't wait for ever for the end of a huge line.
        return start

    def _append(self, data: bytes) -> None:
        if not self._size:
            data = data.lstrip(b"\0")  # `copytruncate` can leave gigabytes of zeros.
        if data:
            with self.path.open("r+b") as copy:
                copy.seek(self._size)  # This overwrites the rest of a write that has failed.
                copy.write(data)
            self._size += len(data)
            # Some log lines have no year. The importer takes the year from the file's time.
            status = os.fstat(self._file.fileno())
            os.utime(self.path, ns=(status.st_atime_ns, status.st_mtime_ns))
