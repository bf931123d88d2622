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
from collections.abc import Iterator
from contextlib import ExitStack
from functools import cache
from pathlib import Path
from typing import IO, Final, NamedTuple, cast

from raftlab.core.errors import TraceError
from raftlab.files import temporary_folder
from raftlab.importers.compressed import READ_ERRORS, SizeLimit, has_only_zeros, open_unpacked, unpacked
from raftlab.language import shown, stored, tr

_ZIP_MAGIC: Final = b"PK\x03\x04"
_DISK_BLOCK: Final = b"x" * 4096
"""Even an empty file needs about this many bytes on the disk."""
_PIECE_BYTES: Final = 1 << 18
_TAR_HEADER_BYTES: Final = 512
_TAR_MAGIC_AT: Final = 257
_ZIP_ENCRYPTED: Final = 1
"""A zip file sets this bit in the flags of each file that needs a password."""
_DAMAGED: Final = stored("it is damaged or incomplete")

_FREE_ZEROS: Final = 1 << 30
"""This many zeros don't count for an archive's size limit. A running etcd has up to 128 MB of zeros in its folder."""


class _Member(NamedTuple):
    """A file in an archive. `changed_s` is the time of its last change."""

    name: str
    changed_s: float
    content: IO[bytes]


def is_archive(head: bytes) -> bool:
    """Return whether a file that begins with these unpacked bytes is a tar or zip file."""
    is_tar = head.startswith(b"ustar", _TAR_MAGIC_AT) and b"\0" in head[:_TAR_HEADER_BYTES]
    return is_tar or head.startswith(_ZIP_MAGIC)


def on_disk(path: Path) -> Path:
    """Return the path itself, or the path of a temporary copy if the file is in an archive."""
    return path if os.path.isfile(path) else unpack_archive_at(path).get(path, path)


def unpack_archive_at(path: Path) -> dict[Path, Path]:
    """If `path` is an archive or a path in one, map each file of this archive to its copy. Otherwise return {}."""
    archive = next((it for it in (path, *path.parents) if os.path.isfile(it)), None)
    if archive is None:
        return {}
    try:
        with open_unpacked(archive) as file:
            head = file.read(_TAR_HEADER_BYTES)
    except READ_ERRORS:  # `Source` reports this error later.
        return {}
    status = archive.stat()
    return _unpack_once(archive, status.st_ino, status.st_mtime_ns) if is_archive(head) else {}


@cache
def _unpack_once(archive: Path, inode: int, changed_ns: int) -> dict[Path, Path]:
    """Unpack an archive. `inode` and `changed_ns` are in the cache key, so raftlab unpacks a changed file again."""
    with archive.open("rb") as raw:
        return _unpack(archive, cast("IO[bytes]", unpacked(raw, _FREE_ZEROS)))


def _unpack(archive: Path, content: IO[bytes]) -> dict[Path, Path]:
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


def _copy(archive: Path, members: Iterator[_Member], folder: Path) -> dict[Path, Path]:
    """Copy the files of an archive into `folder`. Leave out hidden files.

    Hidden folders are copied, because an archive often has the whole path of a file, such as `home/.local/n1.log`.
    """
    copies: dict[Path, Path] = {}
    repeats: Counter[str] = Counter()
    limit = SizeLimit(archive.stat().st_size, str(archive), _FREE_ZEROS)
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
            while piece := content.read(_PIECE_BYTES):
                limit.add(piece)
                if has_only_zeros(piece):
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
        self.last_read = b""

    def read(self, size: int) -> bytes:
        if not 0 <= size <= _PIECE_BYTES or len(data := self._content.read(size)) < size:
            raise EOFError(_DAMAGED)
        self._position += size
        self.last_read = data
        return data

    def seek(self, position: int) -> None:
        while position != self._position:
            self.read(min(position - self._position, _PIECE_BYTES))

    def tell(self) -> int:
        return self._position


def _tar_members(content: IO[bytes]) -> Iterator[_Member]:
    import tarfile

    stream = _TarStream(content)
    with tarfile.TarFile(fileobj=cast("IO[bytes]", stream), errors="replace") as tar:
        for member in tar:
            if member.isfile() and (file := tar.extractfile(member)):
                yield _Member(member.name, member.mtime, file)
        # tarfile also stops at a damaged header, without an error. A complete archive ends with two blocks of zeros.
        if any(stream.last_read + stream.read(tarfile.BLOCKSIZE)):
            raise EOFError(_DAMAGED)
    while content.read(_PIECE_BYTES):  # gzip checks the data only at the end of the file.
        pass


def _zip_members(path: Path, content: IO[bytes]) -> Iterator[_Member]:
    import zipfile

    with zipfile.ZipFile(content) as archive:
        for member in archive.infolist():
            if member.flag_bits & _ZIP_ENCRYPTED:
                raise TraceError(tr("this zip file needs a password. Unpack it yourself"), file=str(path))
            # With other methods, zipfile can fill the memory before we can count the bytes.
            if member.compress_type not in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED):
                raise ValueError(stored("it uses an unusual kind of compression"))
            if not member.is_dir():
                with archive.open(member) as file:
                    yield _Member(member.filename, time.mktime((*member.date_time, 0, 0, -1)), file)
