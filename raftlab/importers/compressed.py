"""Unpack gzip and zstd files while we read them. Stop if a small file unpacks to a huge size."""

from __future__ import annotations

import gzip
import io
import zlib
from collections.abc import Callable
from contextlib import suppress
from importlib import import_module
from pathlib import Path
from typing import Any, Final

from raftlab.core.errors import TraceError
from raftlab.files import check_unpacked
from raftlab.language import stored, tr

GZIP_MAGIC: Final = b"\x1f\x8b"
ZSTD_MAGIC: Final = b"\x28\xb5\x2f\xfd"

DAMAGE_ERRORS: Final = (gzip.BadGzipFile, zlib.error, EOFError)
"""Reading a damaged compressed file raises one of these errors."""
READ_ERRORS: Final = (*DAMAGE_ERRORS, OSError)

_BUFFER_BYTES: Final = 1 << 20
_ZSTD_PIECE_BYTES: Final = 1 << 12
"""We unpack only this many bytes of a zstd file at once. In a malicious file, 4 kB can unpack to 128 MB."""


def open_unpacked(path: Path) -> io.BufferedIOBase:
    """Open a file for reading, and unpack it if necessary. Raise OSError if it can't be opened."""
    return unpacked(path.open("rb"))


def unpacked(raw: io.BufferedIOBase, free_zeros: int = 0) -> io.BufferedIOBase:
    """Return a stream with the unpacked content of a file. A file that isn't compressed is returned as it is."""
    magic = raw.read(len(ZSTD_MAGIC))
    packed_bytes = raw.seek(0, io.SEEK_END)
    raw.seek(0)
    stream: io.BufferedIOBase
    if magic.startswith(GZIP_MAGIC):
        stream = gzip.GzipFile(fileobj=raw)
    elif magic == ZSTD_MAGIC:
        stream = io.BufferedReader(_Zstd(raw), _BUFFER_BYTES)
    else:
        return raw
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


def _zstd() -> tuple[Callable[[], Any], type[Exception]]:
    """Return a factory for zstd decompressors, and their error class. A browser has only `compression.zstd`."""
    with suppress(ImportError):
        import zstandard

        return zstandard.ZstdDecompressor().decompressobj, zstandard.ZstdError
    with suppress(ImportError):
        zstd = import_module("compression.zstd")
        return zstd.ZstdDecompressor, zstd.ZstdError
    raise TraceError(tr("this version of Python can't unpack zstd files. Unpack the file with `unzstd` first"))


class _Zstd(io.RawIOBase):
    """Unpacks a zstd file. Like gzip, it raises EOFError if the file is damaged."""

    def __init__(self, raw: io.BufferedIOBase) -> None:
        self._new_frame, self._damage_error = _zstd()
        self._raw, self._frame = raw, self._new_frame()
        self._ready = memoryview(b"")

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        while not self._ready:
            packed = self._frame.unused_data or self._raw.read(_ZSTD_PIECE_BYTES)
            if not packed:
                if not self._frame.eof:
                    raise EOFError(stored("its last frame is incomplete"))
                return 0
            if self._frame.eof:
                self._frame = self._new_frame()
            try:
                self._ready = memoryview(self._frame.decompress(packed))
            except self._damage_error as error:
                raise EOFError(str(error)) from None
        size = min(len(buffer), len(self._ready))
        buffer[:size] = self._ready[:size]
        self._ready = self._ready[size:]
        return size
