"""Unpack gzip and zstd files while we read them. Stop if a small file unpacks to a huge size."""

from __future__ import annotations

import gzip
import io
import re
import zlib
from pathlib import Path
from typing import Any, Final

from raftlab.core.errors import TraceError
from raftlab.files import check_unpacked
from raftlab.language import stored, tr

PACKED: Final = re.compile(rb"(?P<gzip>\x1f\x8b)|\x28\xb5\x2f\xfd|[\x50-\x5f]\x2a\x4d\x18")
"""Matches the beginning of a gzip file or a zstd file. `pzstd` begins with a frame that readers skip."""

DAMAGE_ERRORS: Final = (gzip.BadGzipFile, zlib.error, EOFError)
"""Reading a damaged compressed file raises one of these errors."""
READ_ERRORS: Final = (*DAMAGE_ERRORS, OSError)

_BUFFER_BYTES: Final = 1 << 20


def open_unpacked(path: Path) -> io.BufferedIOBase:
    """Open a file for reading, and unpack it if necessary. Raise OSError if it can't be opened."""
    return unpacked(path.open("rb"))


def unpacked(raw: io.BufferedIOBase, free_zeros: int = 0) -> io.BufferedIOBase:
    """Return a stream with the unpacked content of a file. A file that isn't compressed is returned as it is."""
    packed = PACKED.match(raw.read(4))
    packed_bytes = raw.seek(0, io.SEEK_END)
    raw.seek(0)
    if not packed:
        return raw
    stream = gzip.GzipFile(fileobj=raw) if packed["gzip"] else io.BufferedReader(_Zstd(raw), _BUFFER_BYTES)
    limit = SizeLimit(packed_bytes, getattr(raw, "name", ""), free_zeros)
    return io.BufferedReader(_Limited(stream, limit), _BUFFER_BYTES)


def has_only_zeros(piece: bytes) -> bool:
    """Return whether all bytes of a piece are zero."""
    return piece.startswith(b"\0") and piece == bytes(len(piece))


class SizeLimit:
    """Counts unpacked bytes and lines. The first `free_zeros` bytes in pieces with only zeros don't count."""

    def __init__(self, packed: int, file: str, free_zeros: int) -> None:
        self._packed, self._file, self._free_zeros = packed, file, free_zeros
        self._size = self._lines = 0

    def add(self, piece: bytes) -> None:
        """Count a piece. Raise TraceError if the data has grown too large."""
        if self._free_zeros > 0 and has_only_zeros(piece):
            self._free_zeros -= len(piece)
        else:
            self._size += len(piece)
            self._lines += piece.count(b"\n")
        check_unpacked(self._size, self._packed, self._file, self._lines)


class _Limited(io.RawIOBase):
    """An unpacked stream that raises an error if the data grows too large."""

    def __init__(self, stream: io.BufferedIOBase, limit: SizeLimit) -> None:
        self._stream, self._limit = stream, limit

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        piece = self._stream.read1(len(buffer))
        buffer[: len(piece)] = piece
        self._limit.add(piece)
        return len(piece)


class _Zstd(io.RawIOBase):
    """Unpacks a zstd file. Like gzip, it raises EOFError if the file is damaged."""

    def __init__(self, raw: io.BufferedIOBase) -> None:
        try:
            from compression import zstd  # Some builds of Python lack this module.
        except ImportError:
            text = tr("this Python can't unpack zstd files. Unpack the file with `unzstd` first")
            raise TraceError(text, file=str(getattr(raw, "name", ""))) from None
        window = zstd.DecompressionParameter.window_log_max  # The default is too small for `zstd --long=31`.
        self._file, self._damage_error = zstd.ZstdFile(raw, options={window: window.bounds()[1]}), zstd.ZstdError

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        try:
            return self._file.readinto1(buffer)
        except EOFError:
            raise EOFError(stored("its last frame is incomplete")) from None
        except self._damage_error as error:
            raise EOFError(str(error)) from None
