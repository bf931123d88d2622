"""Unpack a tar or zip file into a temporary folder, so that raftlab can read it like a folder.

A file in an archive has a path such as `bundle.tgz/n1/etcd.log`. raftlab chooses the place of each copy itself, and
unpacks no links. So an archive can't write or read other files.
"""

from __future__ import annotations

import atexit
import os
import re
import time
import zlib
from contextlib import ExitStack
from pathlib import Path
from typing import IO, TYPE_CHECKING, Final

from raftlab.core.errors import TraceError
from raftlab.files import check_unpacked, temporary_folder
from raftlab.language import shown, stored, tr

if TYPE_CHECKING:
    from collections.abc import Iterator

    Members = Iterator[tuple[str, float, IO[bytes]]]
    """The name, the time of the last change, and the content of each file in an archive."""

_ZIP_MAGIC: Final = b"PK\x03\x04"
_DISK_BLOCK: Final = 4096
"""Even an empty file needs about this many bytes on the disk."""


def is_archive(head: bytes) -> bool:
    """Return whether a file that begins with these unpacked bytes is a tar or zip file."""
    return head.startswith(_ZIP_MAGIC) or (head[257:262] == b"ustar" and b"\0" in head[:512])


def unpack(archive: Path, content: IO[bytes]) -> dict[Path, Path]:
    """Map the path of each file in an archive to its copy. The copies exist until raftlab ends.

    `content` is the archive without its outer compression. Raise TraceError if the archive is damaged or too large.
    """
    from tarfile import TarError  # Import late: most users open no archive.
    from zipfile import BadZipFile

    with ExitStack() as cleanup:
        try:
            is_zip = content.peek(4).startswith(_ZIP_MAGIC)  # type: ignore[attr-defined]
            members = _zip_members(content) if is_zip else _tar_members(content)
            copies = _copy(archive, members, cleanup.enter_context(temporary_folder("archive")))
        # zipfile raises RuntimeError if a file needs a password.
        except (TarError, BadZipFile, zlib.error, EOFError, OSError, RuntimeError, ValueError, OverflowError) as error:
            text = tr(
                "raftlab can't unpack this file ({error}). Copy it again, or unpack it yourself",
                error=shown(str(error)),
            )
            raise TraceError(text, file=str(archive)) from None
        atexit.register(cleanup.pop_all().close)
    return copies


def _copy(archive: Path, members: Members, folder: Path) -> dict[Path, Path]:
    """Copy the files of an archive into `folder`. Leave out hidden files, as in a folder."""
    copies, size, packed = {}, 0, archive.stat().st_size
    for number, (name, changed_s, content) in enumerate(members):
        parts = [it for it in re.split(r"[/\\]", name) if it.strip(".")]
        if not parts or any(it.startswith(".") for it in parts):
            continue
        # The copy needs a similar name, because the name of a WAL file says where it belongs in the log.
        copy = folder / str(number) / re.sub(r"(?a)[^\w.-]", "_", parts[-1])[-100:]
        copy.parent.mkdir()
        with copy.open("xb") as file:
            check_unpacked(size := size + _DISK_BLOCK, packed, str(archive))
            while piece := content.read(1 << 20):
                check_unpacked(size := size + len(piece), packed, str(archive))
                file.write(piece)
        os.utime(copy, (changed_s, changed_s))  # If a log line has no year, the importer uses the file's time.
        copies[Path(f"{archive}/{'/'.join(parts)}")] = copy
    return copies


def _tar_members(content: IO[bytes]) -> Members:
    import tarfile

    with tarfile.open(fileobj=content, mode="r|", errors="replace") as tar:
        for member in tar:
            if member.isfile() and (file := tar.extractfile(member)):
                yield member.name, member.mtime, file
        # tarfile also stops at a damaged header, without an error. A complete archive ends with zeros.
        if tar.fileobj.read(tarfile.BLOCKSIZE) != bytes(tarfile.BLOCKSIZE):
            raise EOFError(stored("it is damaged or incomplete"))
    while content.read(1 << 20):  # gzip checks the data only at the end of the file.
        pass


def _zip_members(content: IO[bytes]) -> Members:
    import zipfile

    with zipfile.ZipFile(content) as archive:
        for member in archive.infolist():
            # With other methods, zipfile can fill the memory before we can count the bytes.
            if member.compress_type not in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED):
                raise ValueError(stored("it uses an unusual kind of compression"))
            if not member.is_dir():
                with archive.open(member) as file:
                    yield member.filename, time.mktime((*member.date_time, 0, 0, -1)), file
