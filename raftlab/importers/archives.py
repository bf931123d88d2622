"""Unpack a tar or zip file into a temporary folder, so that raftlab can read it like a folder.

A file in an archive has a path such as `bundle.tgz/n1/etcd.log`. raftlab chooses the place of each copy itself, and
unpacks no links. So an archive can't write or read other files.
"""

from __future__ import annotations

import atexit
import errno
import os
import re
import time
import zlib
from collections import Counter
from contextlib import ExitStack
from pathlib import Path
from typing import IO, TYPE_CHECKING, Final, cast

from raftlab.core.errors import TraceError
from raftlab.files import check_unpacked, temporary_folder
from raftlab.language import shown, stored, tr

if TYPE_CHECKING:
    from collections.abc import Iterator

    Members = Iterator[tuple[str, float, IO[bytes]]]
    """The name, the time of the last change, and the content of each file in an archive."""

_ZIP_MAGIC: Final = b"PK\x03\x04"
_DISK_BLOCK: Final = b"x" * 4096
"""Even an empty file needs about this many bytes on the disk."""
_PIECE: Final = 1 << 18
_DAMAGED: Final = stored("it is damaged or incomplete")

FREE_ZEROS: Final = 1 << 30
"""This many zeros don't count for an archive's size limit. A running etcd has up to 128 MB of zeros in its folder."""


class SizeLimit:
    """Counts unpacked bytes and lines. The first `free_zeros` bytes in pieces with only zeros don't count."""

    def __init__(self, packed: int, file: str, free_zeros: int) -> None:
        self._packed, self._file, self._free_zeros = packed, file, free_zeros
        self._size = self._lines = 0

    def add(self, piece: bytes) -> None:
        """Count a piece. Raise TraceError if the data has grown too large."""
        if self._free_zeros > 0 and piece == bytes(len(piece)):
            self._free_zeros -= len(piece)
        else:
            self._size += len(piece)
            self._lines += piece.count(b"\n")
        check_unpacked(self._size, self._packed, self._file, self._lines)


def is_archive(head: bytes) -> bool:
    """Return whether a file that begins with these unpacked bytes is a tar or zip file."""
    return head.startswith(_ZIP_MAGIC) or (head[257:262] == b"ustar" and b"\0" in head[:512])


def unpack(archive: Path, content: IO[bytes]) -> dict[Path, Path]:
    """Map the path of each file in an archive to its copy. The copies exist until raftlab ends.

    `content` is the archive without its outer compression. Raise TraceError if the archive is damaged or too large.
    """
    from tarfile import TarError  # Import late: most users open no archive.
    from tempfile import gettempdir
    from zipfile import BadZipFile

    with ExitStack() as cleanup:
        try:
            is_zip = content.peek(4).startswith(_ZIP_MAGIC)  # type: ignore[attr-defined]
            members = _zip_members(archive, content) if is_zip else _tar_members(content)
            copies = _copy(archive, members, cleanup.enter_context(temporary_folder("archive")))
        except (TarError, BadZipFile, zlib.error, EOFError, OSError, RuntimeError, ValueError, OverflowError) as error:
            text = tr(
                "raftlab can't unpack this file ({error}). Copy it again, or unpack it yourself",
                error=shown(str(error)),
            )
            if isinstance(error, OSError) and error.errno in (errno.ENOSPC, errno.EDQUOT, errno.EFBIG):
                text = tr(
                    "raftlab can't unpack this file to {folder}: {reason}. Free some space there, or set TMPDIR to "
                    "another folder",
                    folder=gettempdir(),
                    reason=error.strerror,
                )
            raise TraceError(text, file=str(archive)) from None
        atexit.register(cleanup.pop_all().close)
    return copies


def _copy(archive: Path, members: Members, folder: Path) -> dict[Path, Path]:
    """Copy the files of an archive into `folder`. Leave out hidden files.

    Hidden folders are copied, because an archive often has the whole path of a file, such as `home/.local/n1.log`.
    """
    copies: dict[Path, Path] = {}
    repeats: Counter[str] = Counter()
    limit = SizeLimit(archive.stat().st_size, str(archive), FREE_ZEROS)
    for number, (name, changed_s, content) in enumerate(members):
        parts = [it for it in re.split(r"[/\\]", name) if it.strip(".")]
        if not parts or parts[-1].startswith("."):
            continue
        inner = "/".join(parts)
        path = Path(f"{archive}/{inner}")
        while path in copies:
            repeats[inner] += 1
            path = Path(f"{archive}/same-name-{repeats[inner] + 1}/{inner}")
        # The copy needs a similar name, because the name of a WAL file says where it belongs in the log.
        copy = folder / str(number) / re.sub(r"(?a)[^\w.-]", "_", parts[-1])[-100:]
        copy.parent.mkdir()
        limit.add(_DISK_BLOCK)
        with copy.open("xb") as file:
            while piece := content.read(_PIECE):
                limit.add(piece)
                if piece == bytes(len(piece)):
                    file.seek(len(piece), os.SEEK_CUR)  # On most disks, such a gap needs no space.
                else:
                    file.write(piece)
            file.truncate()
        os.utime(copy, (changed_s, changed_s))  # If a log line has no year, the importer uses the file's time.
        copies[path] = copy
    return copies


class _TarStream:
    """Protects tarfile from wrong sizes in headers. tarfile would fill the memory, or skip bytes for ever."""

    def __init__(self, content: IO[bytes]) -> None:
        self._content, self._position = content, 0

    def read(self, size: int) -> bytes:
        if not 0 <= size <= _PIECE or len(data := self._content.read(size)) < size:
            raise EOFError(_DAMAGED)
        self._position += size
        return data

    def seek(self, position: int) -> None:
        while position != self._position:
            self.read(min(position - self._position, _PIECE))

    def tell(self) -> int:
        return self._position


def _tar_members(content: IO[bytes]) -> Members:
    import tarfile

    stream = cast("IO[bytes]", _TarStream(content))
    with tarfile.TarFile(fileobj=stream, errors="replace") as tar:
        for member in tar:
            if member.isfile() and (file := tar.extractfile(member)):
                yield member.name, member.mtime, file
        # tarfile also stops at a damaged header, without an error. A complete archive ends with zeros.
        if stream.read(tarfile.BLOCKSIZE) != bytes(tarfile.BLOCKSIZE):
            raise EOFError(_DAMAGED)
    while content.read(1 << 20):  # gzip checks the data only at the end of the file.
        pass


def _zip_members(path: Path, content: IO[bytes]) -> Members:
    import zipfile

    with zipfile.ZipFile(content) as archive:
        for member in archive.infolist():
            if member.flag_bits & 1:
                raise TraceError(tr("this zip file needs a password. Unpack it yourself"), file=str(path))
            # With other methods, zipfile can fill the memory before we can count the bytes.
            if member.compress_type not in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED):
                raise ValueError(stored("it uses an unusual kind of compression"))
            if not member.is_dir():
                with archive.open(member) as file:
                    yield member.filename, time.mktime((*member.date_time, 0, 0, -1)), file
