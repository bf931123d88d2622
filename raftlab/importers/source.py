"""Find files, unpack them, and read their lines.

We read a file in small blocks, to save memory. A line is cut after 1 MiB.
"""

from __future__ import annotations

import gzip
import io
import os
import re
import zlib
from contextlib import suppress
from filecmp import cmp
from functools import cache
from importlib import import_module
from itertools import chain
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final, NamedTuple, cast

from raftlab.core.errors import TraceError
from raftlab.files import is_notes
from raftlab.importers.archives import FREE_ZEROS, SizeLimit, is_archive, unpack
from raftlab.language import shown, stored, tr

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Mapping, Sequence
    from typing import BinaryIO

    Progress = Callable[[int, int], None]
    """A function that gets (bytes read, total bytes) from time to time. Both numbers count bytes on the disk."""
    Copies = Mapping[Path, Path | None]
    """This maps a file to the copy that raftlab reads instead. None means that raftlab leaves the file out."""

GZIP_MAGIC: Final = b"\x1f\x8b"
ZSTD_MAGIC: Final = b"\x28\xb5\x2f\xfd"
HEAD_BYTES: Final = 65_536
LINE_BYTES: Final = 1 << 20
"""A line is cut after this many bytes."""

_PIECE: Final = 1 << 12
"""We unpack only this many bytes of a zstd file at once. In a malicious file, 4 kB can unpack to 128 MB."""

_ZEROS: Final = bytes(4096)
_MOST_ZEROS: Final = 1 << 30

_EVERY: Final = 8192
"""The progress function is called after about this many lines."""

_DAMAGES: Final = (gzip.BadGzipFile, zlib.error, EOFError, OSError)


class Source:
    """One input file. The constructor raises TraceError if the file is empty or can't be read.

    `name` is the path as the user gave it. `segments` has all files of a WAL, or else only this file. `binary` is true
    if the file has a zero byte near its start. `found_in_directory` is true if the user named only the file's folder.
    After reading, `cut_short` says why a compressed file ends too early, or is "". If `copy` is given, we read that
    file instead of `path`.
    """

    def __init__(
        self,
        path: Path | str,
        *,
        found_in_directory: bool = False,
        segments: Sequence[Path] = (),
        copy: Path | None = None,
    ) -> None:
        self.name = str(path)
        self.path = copy or on_disk(Path(path))
        self.segments = tuple(map(on_disk, segments)) or (self.path,)
        self.found_in_directory = found_in_directory
        self.cut_short = ""
        self.skip_bytes = 0  # Lines before this offset are counted, but not returned.
        self.line_count = 0  # This is set after the lines are read.
        try:
            self.size = sum(segment.stat().st_size for segment in self.segments)
            if self.path.is_dir():
                raise TraceError(
                    tr("this is a folder. Give the paths of the log files in it, one file for each node"),
                    file=self.name,
                )
            with open_unpacked(self.path) as file:
                self.head = _beginning(file)
        except (FileNotFoundError, NotADirectoryError):
            raise TraceError(tr("there is no such file"), file=self.name) from None
        except (gzip.BadGzipFile, zlib.error, EOFError) as error:
            raise TraceError(
                tr("this compressed file is damaged ({error}). Copy it again", error=shown(str(error))), file=self.name
            ) from None
        except OSError as error:
            raise TraceError(
                tr("this file can't be read: {error}", error=error.strerror or error), file=self.name
            ) from None
        if not self.head:
            raise TraceError(tr("this file is empty. Use a log file with at least one line"), file=self.name)
        self.binary = b"\0" in self.head[:8192]

    def lines(self, progress: Progress | None = None) -> Iterator[tuple[int, bytes]]:
        """Return (number, line) for each line, counted from 1. The lines keep their line breaks.

        A line is cut after LINE_BYTES. If a compressed file is damaged, the lines end there and `cut_short` is set.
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
                    "the compressed file ends too early, after line {number} ({error}). Copy it again",
                    number=number,
                    error=error,
                )
        self.line_count = number
        if progress is not None:
            progress(self.size, self.size)


def _pieces(file: BinaryIO) -> Iterator[bytes]:
    """Yield a file's bytes in pieces. Raise TraceError after too many zeros, because a sparse file can be huge."""
    zeros = 0
    while piece := file.read1(HEAD_BYTES):  # type: ignore[attr-defined]
        zeros = zeros + len(piece) if piece[0] == 0 and piece == bytes(len(piece)) else 0
        if zeros > _MOST_ZEROS:
            text = tr("this file has more than 1 GB of zero bytes in a row. Remove these bytes, or choose another file")
            raise TraceError(text, file=getattr(file, "name", ""))
        yield piece


def _split_lines(file: BinaryIO) -> Iterator[list[bytes]]:
    """Yield the lines in lists, which is faster than one by one. No line is longer than LINE_BYTES."""
    rest = b""
    for block in _pieces(file):
        lines = io.BytesIO(block).readlines()
        lines[0] = (rest + lines[0])[:LINE_BYTES]
        rest = b"" if block.endswith(b"\n") else lines.pop()
        yield lines
    if rest:
        yield [rest]


def unpacked(raw: BinaryIO, free_zeros: int = 0) -> BinaryIO:
    """Return a stream with the unpacked content of a file. A file that isn't compressed is returned as it is."""
    magic = raw.read(4)
    packed = raw.seek(0, io.SEEK_END)
    raw.seek(0)
    if magic.startswith(GZIP_MAGIC):
        stream = cast("BinaryIO", gzip.GzipFile(fileobj=raw))
    elif magic == ZSTD_MAGIC:
        stream = cast("BinaryIO", io.BufferedReader(_Zstd(raw), 1 << 20))
    else:
        return raw
    limit = SizeLimit(packed, getattr(raw, "name", ""), free_zeros)
    return cast("BinaryIO", io.BufferedReader(_Counted(stream, limit), 1 << 20))


class _Counted(io.RawIOBase):
    """An unpacked stream that raises an error if the data grows too large."""

    def __init__(self, stream: BinaryIO, limit: SizeLimit) -> None:
        self._stream, self._limit = stream, limit

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> int:
        piece = self._stream.read1(len(buffer))  # type: ignore[attr-defined]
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
    """Open a file for reading, and unpack it if necessary. Raise OSError if it can't be opened."""
    return unpacked(path.open("rb"))


def on_disk(path: Path) -> Path:
    """Return the path itself, or the path of a temporary copy if the file is in an archive."""
    return path if os.path.isfile(path) else _members(path).get(path, path)


def _members(inside: Path) -> dict[Path, Path]:
    """Map each file in an archive to its copy. `inside` is the archive or a path in it. Otherwise return {}."""
    path = next((it for it in (inside, *inside.parents) if os.path.isfile(it)), None)
    if path is None:
        return {}
    try:
        with open_unpacked(path) as file:
            head = file.read(512)
    except _DAMAGES:  # `Source` reports this error later.
        return {}
    status = path.stat()
    return _unpack_once(path, status.st_ino, status.st_mtime_ns) if is_archive(head) else {}


@cache
def _unpack_once(archive: Path, inode: int, changed_ns: int) -> dict[Path, Path]:
    """Unpack an archive. `inode` and `changed_ns` are in the cache key, so raftlab unpacks a changed file again."""
    with archive.open("rb") as raw:
        return unpack(archive, unpacked(raw, FREE_ZEROS))


def head_of(data: bytes) -> bytes:
    """Return the first unpacked bytes of `data`. Raise TraceError if the data is compressed and damaged."""
    try:
        return _beginning(unpacked(io.BytesIO(data)))
    except (*_DAMAGES, ValueError) as error:
        raise TraceError(
            tr("this compressed data is damaged ({error}). Copy it again", error=shown(str(error)))
        ) from None


def _beginning(file: BinaryIO) -> bytes:
    """Return up to HEAD_BYTES from the start of a file. Ignore damage that comes after the first line."""
    head = b""
    try:
        for piece in _pieces(file):
            # After logrotate's `copytruncate`, a log file can begin with megabytes of zeros.
            if head != _ZEROS or piece != bytes(len(piece)):  # This test is much faster than the pattern.
                head = re.sub(rb"\A(\0{4096})\0+", rb"\1", head + piece)
            if len(head) >= HEAD_BYTES:
                break
    except _DAMAGES:
        if b"\n" not in head:
            raise
    return head[:HEAD_BYTES]


_SEGMENT: Final = re.compile(r"[0-9a-f]{16}-[0-9a-f]{16}\.wal(\.gz|\.zst)?")
_NO_LOG: Final = {
    ".db": stored("etcd's database: it contains keys and values, not Raft's log"),
    ".tmp": stored("a temporary file of etcd"),
    ".broken": stored("a file that etcd has marked as broken"),
    ".snap": stored("a snapshot file: its index and term are also in the WAL"),
}


class Unread(NamedTuple):
    """A file that raftlab doesn't read, and the reason. If the file is a copy, `copy_of` names the original."""

    file: str
    reason: str
    copy_of: str = ""


def gather_sources(paths: Sequence[Path | str], copies: Copies | None = None) -> tuple[list[Source], list[Unread]]:
    """Return the files to read and the skipped files. The files in a folder are sorted by name.

    Raise TraceError if a named file is missing, is empty, or can't be read.
    """
    sources: list[Source] = []
    unread: list[Unread] = []
    segments: dict[Path, list[Path]] = {}
    places: dict[Path, tuple[int, bool]] = {}
    copies = copies or {}
    for path, found in _files(paths, copies):
        if path in copies:
            if copies[path] is not None:
                sources.append(Source(path, found_in_directory=found, copy=copies[path]))
        elif _SEGMENT.fullmatch(path.name):
            places.setdefault(path.parent, (len(sources), found))
            segments.setdefault(path.parent, []).append(path)
        elif found:
            reason = reason_to_skip(on_disk(path))
            if reason:
                unread.append(Unread(str(path), reason))
            else:
                sources.append(Source(path, found_in_directory=True))
        else:
            sources.append(Source(path))
    # All WAL files of a folder are one source. Insert from the end, so that the earlier places stay valid.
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
            unread.append(Unread(source.name, stored("the same bytes as {file}", file=same), same))
    return different, unread


def _same_bytes(one: Source, other: Source) -> bool:
    """Return whether two sources have the same bytes. The files are read only if their sizes are equal."""
    return (one.size, one.head, len(one.segments)) == (other.size, other.head, len(other.segments)) and all(
        cmp(*files, shallow=False) for files in zip(one.segments, other.segments, strict=True)
    )


def _files(paths: Sequence[Path | str], copies: Copies) -> Iterator[tuple[Path, bool]]:
    """Yield each file, and whether it was found in a folder or an archive (True) or named by the user (False)."""
    for name in paths:
        path = Path(name)
        copied = {it for it in copies if path in it.parents}
        if not os.path.isdir(path) and not copied:
            members = sorted(it for it in _members(path) if path in it.parents)
            yield from [(it, True) for it in members] or [(path, False)]
            continue
        for found in sorted({*files_in(path), *copied}):
            yield found, True
        if not copied and not any(path.iterdir()):
            raise TraceError(
                tr("this folder is empty. Choose log files, or a folder that contains log files"), file=str(name)
            )


def files_in(folder: Path) -> Iterator[Path]:
    """Yield the files in a folder and its subfolders. Leave out hidden files and folders, such as .git.

    A file that raftlab can't look at is yielded too, so that the user learns why it is skipped.
    """
    for parent, folders, names in os.walk(folder):
        folders[:] = [it for it in folders if not it.startswith(".")]
        for path in (Path(parent, it) for it in names if not it.startswith(".")):
            if os.path.isfile(path) or not os.path.lexists(path):
                yield path


def reason_to_skip(path: Path) -> str:
    """Return why raftlab doesn't read this file of a folder, or ""."""
    try:
        if not path.stat().st_size:
            return stored("empty")
        with path.open("rb"):
            pass
    except OSError as error:
        return stored("can't be read: {error}", error=error.strerror or error)
    if is_notes(path):
        return stored("raftlab's own notes on a trace")
    if path.name == "db":
        return _NO_LOG[".db"]
    return next((reason for ending, reason in _NO_LOG.items() if path.name.endswith(ending)), "")
