"""Find files, unpack them, and read their lines.

Only one line is in memory at a time. A line is cut after one mebibyte.
"""

from __future__ import annotations

import gzip
import io
import re
import zlib
from contextlib import suppress
from filecmp import cmp
from importlib import import_module
from itertools import chain
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final, NamedTuple, cast

from raftlab.core.errors import TraceError
from raftlab.files import check_unpacked
from raftlab.importers.imported import A_COPY
from raftlab.language import shown, stored, tr

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence
    from typing import BinaryIO

    Progress = Callable[[int, int], None]
    """Called now and then with (bytes read, bytes in all), packed bytes for packed files."""

GZIP_MAGIC: Final = b"\x1f\x8b"
ZSTD_MAGIC: Final = b"\x28\xb5\x2f\xfd"
HEAD_BYTES: Final = 65_536
LINE_BYTES: Final = 1 << 20
"""How much of a line is looked at."""

_PIECE: Final = 1 << 12
"""So much of a zstd file is unpacked at once: 4 hostile kB become 128 MB."""

_EVERY: Final = 8192
"""How many lines pass between two calls of progress."""

_DAMAGES: Final = (gzip.BadGzipFile, zlib.error, EOFError, OSError)


class Source:
    """One file that exists and isn't empty; `name` is how the person named it.

    `segments` are the files of a log that is cut into several (a WAL); most sources have one. `binary`: its beginning
    holds a zero byte. `found_in_directory`: the person named a directory, not this file. `cut_short` says, once its
    lines have been read, why a packed file breaks off; "" if it doesn't.

    Raises:
        TraceError: it can't be read, or is empty.
    """

    def __init__(self, path: Path | str, *, found_in_directory: bool = False, segments: Sequence[Path] = ()) -> None:
        self.name = str(path)
        self.path = Path(path)
        self.segments = tuple(segments) or (self.path,)
        self.found_in_directory = found_in_directory
        self.cut_short = ""
        self.skip_bytes = 0  # lines before this place are only counted
        self.line_count = 0  # known after the lines are read
        try:
            self.size = sum(segment.stat().st_size for segment in self.segments)
            if self.path.is_dir():
                raise TraceError(tr("this is a folder. Name the log files in it, one for each node"), file=self.name)
            with open_unpacked(self.path) as file:
                self.head = _beginning(file)
        except FileNotFoundError:
            raise TraceError(tr("there is no such file"), file=self.name) from None
        except (gzip.BadGzipFile, zlib.error, EOFError) as error:
            raise TraceError(
                tr("this packed file is damaged ({error}). Copy it again", error=shown(str(error))), file=self.name
            ) from None
        except OSError as error:
            raise TraceError(
                tr("this file can't be read: {error}", error=error.strerror or error), file=self.name
            ) from None
        if not self.head:
            raise TraceError(tr("this file is empty. Use a log file with at least one line"), file=self.name)
        self.binary = b"\0" in self.head[:8192]

    def lines(self, progress: Progress | None = None) -> Iterator[tuple[int, bytes]]:
        """The lines with their numbers, counted from 1, each with its end of line (the last one perhaps without).

        Of a line longer than LINE_BYTES the beginning is handed out, without an end of line. Where a packed file breaks
        off, the lines end, and `cut_short` says so.
        """
        return chain.from_iterable(self._blocks(progress))

    def _blocks(self, progress: Progress | None) -> Iterator[Iterator[tuple[int, bytes]]]:
        number = 0
        with self.path.open("rb") as raw:
            file = unpacked(raw)
            try:
                for lines in _split_lines(file):
                    if raw.tell() >= self.skip_bytes:
                        yield enumerate(lines, number + 1)
                    number += len(lines)
                    if progress is not None and number % _EVERY < len(lines):
                        progress(min(raw.tell(), self.size - 1), self.size)
            except _DAMAGES as error:
                self.cut_short = stored(
                    "the packed file breaks off here, after line {number} ({error}): copy it again",
                    number=number,
                    error=error,
                )
        self.line_count = number
        if progress is not None:
            progress(self.size, self.size)


def _split_lines(file: BinaryIO) -> Iterator[list[bytes]]:
    """Yield many lines at a time, which is faster. No line is longer than LINE_BYTES."""
    rest = b""
    while block := file.read1(HEAD_BYTES):  # type: ignore[attr-defined]
        lines = io.BytesIO(block).readlines()
        lines[0] = (rest + lines[0])[:LINE_BYTES]
        rest = b"" if block.endswith(b"\n") else lines.pop()
        yield lines
    if rest:
        yield [rest]


def unpacked(raw: BinaryIO) -> BinaryIO:
    """Return the content of a file, unpacked if necessary. Reading a damaged file raises EOFError."""
    magic = raw.read(4)
    packed = raw.seek(0, io.SEEK_END)
    raw.seek(0)
    if magic.startswith(GZIP_MAGIC):
        stream = cast("BinaryIO", gzip.GzipFile(fileobj=raw))
    elif magic == ZSTD_MAGIC:
        stream = cast("BinaryIO", io.BufferedReader(_Zstd(raw), 1 << 20))
    else:
        return raw
    return cast("BinaryIO", io.BufferedReader(_Counted(stream, packed, getattr(raw, "name", "")), 1 << 20))


class _Counted(io.RawIOBase):
    """An unpacked stream that ends with an error when too much comes out of it."""

    def __init__(self, stream: BinaryIO, packed: int, name: str) -> None:
        self._stream, self._packed, self._name = stream, packed, name
        self._unpacked = 0

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        piece = self._stream.read1(len(buffer))  # type: ignore[attr-defined]
        buffer[: len(piece)] = piece
        self._unpacked += len(piece)
        check_unpacked(self._unpacked, self._packed, self._name)
        return len(piece)


def _zstd() -> tuple[Callable[[], Any], type[Exception]]:
    """Return what makes an unpacker, and its error. A browser has only the module of Python 3.14."""
    with suppress(ImportError):
        import zstandard

        return zstandard.ZstdDecompressor().decompressobj, zstandard.ZstdError
    with suppress(ImportError):
        zstd = import_module("compression.zstd")
        return zstd.ZstdDecompressor, zstd.ZstdError
    raise TraceError(tr("this Python can't unpack zstd. Unpack the file with `unzstd` first"))


class _Zstd(io.RawIOBase):
    """Unpacks a zstd file. Damage raises EOFError, as it does with gzip."""

    def __init__(self, raw: BinaryIO) -> None:
        self._new, self._damage = _zstd()
        self._raw, self._frame = raw, self._new()
        self._ready = memoryview(b"")

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        while not self._ready:
            packed = self._frame.unused_data or self._raw.read(_PIECE)
            if not packed:
                if not self._frame.eof:
                    raise EOFError(stored("its last frame is incomplete"))
                return 0
            if self._frame.eof:
                self._frame = self._new()
            try:
                self._ready = memoryview(self._frame.decompress(packed))
            except self._damage as error:
                raise EOFError(str(error)) from None
        size = min(len(buffer), len(self._ready))
        buffer[:size] = self._ready[:size]
        self._ready = self._ready[size:]
        return size


def open_unpacked(path: Path) -> BinaryIO:
    """A file to read, unpacked; closing it closes the file.

    Raises:
        OSError: it can't be opened.
    """
    return unpacked(path.open("rb"))


def head_of(data: bytes) -> bytes:
    """The first bytes of what `data` (the beginning of a file) holds, unpacked.

    Raises:
        TraceError: it is packed, and damaged.
    """
    try:
        return _beginning(unpacked(io.BytesIO(data)))
    except (*_DAMAGES, ValueError) as error:
        raise TraceError(
            tr("this compressed data is damaged ({error}). Copy it again", error=shown(str(error)))
        ) from None


def _beginning(file: BinaryIO) -> bytes:
    """The first bytes, as far as they can be unpacked."""
    head = b""
    try:
        while len(head) < HEAD_BYTES and (piece := file.read1(HEAD_BYTES - len(head))):  # type: ignore[attr-defined]
            # After logrotate's `copytruncate`, a log file can begin with megabytes of zeros.
            head = re.sub(rb"\A(\0{4096})\0+", rb"\1", head + piece)
    except _DAMAGES:
        if b"\n" not in head:
            raise
    return head


_SEGMENT: Final = re.compile(r"[0-9a-f]{16}-[0-9a-f]{16}\.wal(\.gz|\.zst)?")
_NO_LOG: Final = {
    ".db": stored("etcd's database: it holds keys and values, not Raft's log"),
    ".tmp": stored("a temporary file of etcd"),
    ".broken": stored("a file that etcd has marked as broken"),
    ".snap": stored("a snapshot file: its index and term are also in the WAL"),
    ".notes.yaml": stored("raftlab's own notes on a trace"),
}


class Unread(NamedTuple):
    """A file in a directory that isn't read, and why."""

    file: str
    reason: str


def gather_sources(paths: Sequence[Path | str]) -> tuple[list[Source], list[Unread]]:
    """The sources in the order named (within a directory, by name), and what was found in directories and isn't read.

    Raises:
        TraceError: a file isn't there, can't be read, or is empty.
    """
    sources: list[Source] = []
    unread: list[Unread] = []
    segments: dict[Path, list[Path]] = {}
    places: dict[Path, tuple[int, bool]] = {}
    for path, found in _files(paths):
        if _SEGMENT.fullmatch(path.name):
            places.setdefault(path.parent, (len(sources), found))
            segments.setdefault(path.parent, []).append(path)
        elif found:
            reason = _reason_not_to(path)
            if reason:
                unread.append(Unread(str(path), reason))
            else:
                sources.append(Source(path, found_in_directory=True))
        else:
            sources.append(Source(path))
    for folder in reversed(segments):
        place, found = places[folder]
        files = sorted(segments[folder])
        sources.insert(place, Source(files[0], found_in_directory=found, segments=files))
    different: list[Source] = []
    for source in sources:
        same = next((other.name for other in different if _same_bytes(source, other)), None)
        if same is None:
            different.append(source)
        else:
            unread.append(Unread(source.name, A_COPY.format(file=same)))
    return different, unread


def _same_bytes(one: Source, other: Source) -> bool:
    """Whether two sources hold the same. Only files of equal size are read for this."""
    return (one.size, one.head, len(one.segments)) == (other.size, other.head, len(other.segments)) and all(
        cmp(*files, shallow=False) for files in zip(one.segments, other.segments, strict=True)
    )


def _files(paths: Sequence[Path | str]) -> Iterator[tuple[Path, bool]]:
    """Each file, and whether it was found in a directory rather than named."""
    for name in paths:
        path = Path(name)
        if not path.is_dir():
            yield path, False
            continue
        for found in sorted(path.rglob("*")):
            if found.is_file() and not _hidden(found.relative_to(path)):
                yield found, True
        if not any(path.iterdir()):
            raise TraceError(tr("this folder is empty. Name log files, or a folder with log files"), file=str(name))


def _hidden(path: Path) -> bool:
    """Return whether the file or one of its folders is hidden, such as .git."""
    return any(part.startswith(".") for part in path.parts)


def _reason_not_to(path: Path) -> str:
    try:
        if not path.stat().st_size:
            return stored("empty")
        with path.open("rb"):
            pass
    except OSError as error:
        return stored("can't be read: {error}", error=error.strerror or error)
    if path.name == "db":
        return _NO_LOG[".db"]
    return next((reason for ending, reason in _NO_LOG.items() if path.name.endswith(ending)), "")
