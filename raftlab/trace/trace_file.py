"""Read the bytes of a trace file in pieces. The file may be compressed, or may still be growing.

This module doesn't use mmap. With mmap, the file's pages would count as used memory, and the process would crash if the
file got shorter. All offsets count unpacked bytes.
"""

from __future__ import annotations

import gzip
import io
import os
import threading
import zlib
from pathlib import Path
from typing import IO

from raftlab.core.errors import TraceError
from raftlab.files import check_unpacked
from raftlab.language import stored, tr

_GZIP_START = b"\x1f\x8b"
_COMPARED_BYTES = 64
"""The reader remembers this many bytes from the file's end. If they change, somebody has overwritten the file."""


class TraceFile:
    """Reads an open trace file. It recognizes gzip by the file's first bytes, not by its name.

    `size` is the number of readable bytes. For gzip, `size` counts only the bytes that are already unpacked.
    `damage` describes an error in a gzip file.

    Raises:
        TraceError: There is no such file, or raftlab can't read it.
    """

    def __init__(self, path: Path) -> None:
        self.path = path
        self.damage = ""
        self._raw = _open(path)
        self._lock = threading.Lock()
        self.packed = self._raw.read(2) == _GZIP_START
        self._raw.seek(0)
        self._size_on_disk = os.fstat(self._raw.fileno()).st_size
        self._packed_read = 0  # The reader has read this many bytes of the gzip file.
        self._stream: IO[bytes] | None = None
        if self.packed:
            import tempfile  # Import late: the web site starts faster without this module.

            self._stream = gzip.GzipFile(fileobj=io.BufferedReader(self._raw, 1 << 18))  # type: ignore[type-var,assignment]
            self._plain: IO[bytes] = tempfile.TemporaryFile(buffering=0)  # noqa: SIM115 (later reads need it)
            self.size = 0
        else:
            self._plain = self._raw
            self.size = self._size_on_disk

    def read(self, start: int, stop: int) -> bytes:
        """Return the bytes from `start` to `stop - 1`, or fewer bytes if the file ends earlier."""
        with self._lock:
            self._plain.seek(start)
            piece = self._plain.read(stop - start)
            while len(piece) < stop - start and (more := self._plain.read(stop - start - len(piece))):
                piece += more
        return piece

    def unpack_more(self) -> bool:
        """Unpack the next piece of a packed file. Return False if there is no more.

        Raises:
            TraceError: The disk has no room for the piece, or the unpacked file grows too much.
        """
        stream = self._stream
        if stream is None:
            return False
        piece = b""
        try:
            # If the file is cut off, `read1` still returns the data before the cut. `read` would fail at once.
            piece = stream.read1(1 << 20)  # type: ignore[attr-defined]
        except EOFError:
            self.damage = stored("the trace is incomplete: its compressed file ends too early")
        except gzip.BadGzipFile, zlib.error:
            self.damage = stored("the compressed file is damaged, so events can be wrong or missing")
        if not piece:
            self._stream = None
            return False
        rest = memoryview(piece)
        with self._lock:
            self._plain.seek(self.size)
            try:
                while rest:
                    # On a nearly full disk, one call may write only some of the bytes.
                    rest = rest[self._plain.write(rest) :]
            except OSError as error:
                import tempfile

                raise TraceError(
                    tr(
                        "there is not enough space to unpack this file in {folder} ({error})",
                        folder=tempfile.gettempdir(),
                        error=error.strerror,
                    ),
                    file=str(self.path),
                ) from None
        self._packed_read = self._raw.tell()
        self.size += len(piece)
        check_unpacked(self.size, self._size_on_disk, str(self.path))
        return True

    def part(self, offset: int) -> float:
        """Return the fraction of the file that lies before an offset, from 0 to 1. For gzip, this is an estimate."""
        if self._stream is not None:
            return min(0.99, self._packed_read / max(1, self._size_on_disk))
        return min(1.0, offset / max(1, self.size))

    def bytes_before(self, end: int) -> bytes:
        """Return the last 64 bytes before an offset. `grow` compares these bytes to notice a changed file."""
        return self.read(max(0, end - _COMPARED_BYTES), end)

    def grow(self, end: int, last_bytes: bytes) -> bool:
        """Check the file again, and return whether it has grown.

        Args:
            end: The file is loaded up to this offset.
            last_bytes: `bytes_before(end)` returned these bytes when the file was loaded.

        Raises:
            TraceError: The file is gone, was replaced, got shorter, or is packed with gzip.
        """
        if self.packed:
            raise TraceError(
                tr("raftlab can't watch a compressed trace for new events. Unpack the file first"), file=str(self.path)
            )
        ours = os.fstat(self._raw.fileno())
        try:
            there = self.path.stat()
        except OSError:
            raise TraceError(
                tr("the file no longer exists. You can still see the events that raftlab has read"), file=str(self.path)
            ) from None
        if not os.path.samestat(ours, there):
            raise TraceError(
                tr("another file has replaced this file. Open the file again to see the new data"), file=str(self.path)
            )
        if ours.st_size < end or (ours.st_size != self.size and self.bytes_before(end) != last_bytes):
            raise TraceError(tr("the file has changed. Open it again"), file=str(self.path))
        more = ours.st_size > self.size
        self.size = ours.st_size
        return more


def _open(path: Path) -> IO[bytes]:
    try:
        file = path.open("rb", buffering=0)
    except IsADirectoryError:
        raise TraceError(tr("this is a folder. Choose a trace file"), file=str(path)) from None
    except FileNotFoundError:
        raise TraceError(tr("there is no such file"), file=str(path)) from None
    except OSError as error:
        raise TraceError(tr("the file can't be read: {strerror}", strerror=error.strerror), file=str(path)) from None
    if not file.seekable():
        raise TraceError(
            tr("this is a pipe or a device, not a file. Save its output in a file, and use that file"), file=str(path)
        )
    return file
