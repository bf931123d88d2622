"""Keep a temporary copy of each log file that raftlab follows, so that log rotation can't take lines away.

A copy only grows. If its log file starts again, the new lines go to the end of the copy. So the line numbers continue.
This could be better, because a WAL and a compressed file have no copy.
"""

from __future__ import annotations

import os
import shutil
import tempfile
import weakref
from contextlib import ExitStack, suppress
from pathlib import Path
from threading import RLock
from typing import IO, TYPE_CHECKING, Final

from raftlab.core.errors import TraceError
from raftlab.importers.etcd.rotation import unrotated
from raftlab.importers.source import GZIP_MAGIC, HEAD_BYTES, ZSTD_MAGIC
from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Iterable

_PIECE: Final = 1 << 20
_SEAL: Final = 4096
"""If this many bytes before the read offset are unchanged, a file still has the lines that raftlab has copied."""


class KeptLogs:
    """Keeps the copies of the text files in `logs`. The copies are deleted with this object."""

    def __init__(self, logs: Iterable[Path]) -> None:
        self._waiting = list(logs)
        self._growing: dict[Path, _Copy] = {}
        self._rotated: dict[Path, Path] = {}
        self._lock = RLock()
        self._cleanup = ExitStack()
        weakref.finalize(self, self._cleanup.close)

    def catch_up(self) -> None:
        """Copy the new lines. Raise TraceError if there is no room for them."""
        try:
            with self._lock:
                if self._waiting:
                    self._begin()
                for copy in self._growing.values():
                    copy.catch_up()
        except OSError as error:
            words = tr(
                "raftlab can't copy the log files to {folder}: {reason}. Make room there, or set TMPDIR to another "
                "folder",
                folder=tempfile.gettempdir(),
                reason=error.strerror,
            )
            raise TraceError(words) from None

    def copies(self, present: Iterable[Path]) -> dict[Path, Path | None]:
        """Return the copy of each log file.

        A file in `present` gets None if rotation has made it after the start, because a copy already has its lines.
        """
        repeated = {path: None for path in present if unrotated(path) in self._growing}
        return {**repeated, **self._rotated, **{log: copy.path for log, copy in self._growing.items()}}

    def close(self) -> None:
        """Delete the copies now."""
        self._cleanup.close()

    def _begin(self) -> None:
        folder = Path(self._cleanup.enter_context(tempfile.TemporaryDirectory(prefix="raftlab-follow-")))
        logs, self._waiting = self._waiting, []
        for number, log in enumerate(logs):
            copy = folder / str(number)
            if unrotated(log) != log and unrotated(log) in logs:
                self._rotated[log] = Path(shutil.copy2(log, copy))  # The next rotation gives this name to other lines.
            elif _is_text(log) and (unrotated(log) == log or not unrotated(log).exists()):
                self._growing[log] = _Copy(log, copy)
                self._cleanup.callback(self._growing[log].close)


def _is_text(path: Path) -> bool:
    with suppress(OSError), path.open("rb") as file:
        head = file.read(HEAD_BYTES)
        return not head.startswith((GZIP_MAGIC, ZSTD_MAGIC)) and b"\0" not in head.lstrip(b"\0")[:64]
    return False


class _Copy:
    """Appends the new lines of the file `log` to the file `path`."""

    def __init__(self, log: Path, path: Path) -> None:
        self.path, self._log = path, log
        self._file: IO[bytes] = log.open("rb", buffering=0)
        self._offset, self._seal = 0, b""
        self._size = 0  # This is the size of the copy.
        self._known: set[int] = set()  # After a new start, this has the hashes of the old lines until a new line comes.
        path.touch()

    def catch_up(self) -> None:
        self._read()  # A node can still write to a file that was moved away.
        try:
            there = self._log.stat()
            if not there.st_size or os.path.samestat(there, os.fstat(self._file.fileno())):
                return
            new = self._log.open("rb", buffering=0)
        except OSError:
            return  # The new file can come later.
        self._file.close()
        self._file = new
        self._read()

    def close(self) -> None:
        self._file.close()

    def _read(self) -> None:
        self._file.seek(self._offset - len(self._seal))
        if self._file.read(len(self._seal)) != self._seal:
            self._start_again()
        while piece := self._file.read(_PIECE):
            repeated = self._repeated(piece) if self._known else 0
            if self._known:  # No new line has come. Read an incomplete last line again later.
                piece = piece[:repeated]
                if not piece:
                    return
            self._append(piece[repeated:])
            self._offset, self._seal = self._offset + len(piece), (self._seal + piece[-_SEAL:])[-_SEAL:]
            self._file.seek(self._offset)

    def _start_again(self) -> None:
        with self.path.open("rb") as copy:
            self._known = {hash(line) for line in copy}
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
        if data:
            with self.path.open("r+b") as copy:
                copy.seek(self._size)  # This overwrites the rest of a write that has failed.
                copy.write(data)
            self._size += len(data)
            # Some log lines have no year. The importer takes the year from the file's time.
            status = os.fstat(self._file.fileno())
            os.utime(self.path, ns=(status.st_atime_ns, status.st_mtime_ns))
