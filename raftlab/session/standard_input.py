"""Copy standard input to a temporary file. The importers must read their input twice, which a pipe doesn't allow."""

from __future__ import annotations

import errno
import os
import shutil
import sys
import tempfile
from contextlib import contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Final

from raftlab.core.errors import TraceError
from raftlab.files import temporary_folder
from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Iterator


_PIECE: Final = 1 << 20
_USABLE_SPACE: Final = 0.9
"""The copy can take this part of the free disk space."""

MOST_INPUT_BYTES: Final = 4 << 30
"""raftlab reads at most this many bytes from standard input. An endless input would fill the disk."""


@contextmanager
def copy_of_input(kind: str | None) -> Iterator[str]:
    """Yield the path of a temporary copy of standard input. Raise TraceError if raftlab can't make the copy."""
    with temporary_folder("input") as folder:
        copy = Path(folder, "stdin")
        try:
            _copy_input(copy, kind)
        except OSError as error:
            if error.errno in (errno.EBADF, errno.EISDIR):
                text = tr("raftlab can't read standard input: {reason}. Give the name of a file instead of `-`")
                raise TraceError(text.format(reason=error.strerror)) from None
            raise TraceError(
                tr(
                    "raftlab can't copy standard input to {folder}: {reason}. Free some space there, or "
                    "set TMPDIR to another folder",
                    folder=tempfile.gettempdir(),
                    reason=error.strerror,
                )
            ) from None
        if copy.stat().st_size > MOST_INPUT_BYTES:
            raise TraceError(
                tr(
                    "standard input has more than {most} GB of data. Save the important part in a file, and"
                    " open this file",
                    most=MOST_INPUT_BYTES >> 30,
                )
            )
        try:
            yield str(copy)
        except TraceError as error:
            raise TraceError(str(error).replace(str(copy), copy.name)) from None


def _copy_input(copy: Path, kind: str | None) -> None:
    """Copy standard input. Raise an OSError before the disk is full.

    Stop early if the input is too long, or if raftlab will refuse the copy because of its beginning.
    """
    room, written = shutil.disk_usage(copy.parent).free * _USABLE_SPACE, 0
    with copy.open("wb") as file:
        while file.tell() <= MOST_INPUT_BYTES and (piece := sys.stdin.buffer.read(_PIECE)):
            if piece == bytes(len(piece)):  # A log file can begin with many zeros.
                file.seek(len(piece), os.SEEK_CUR)  # On most disks, such a gap needs no space.
                continue
            if written + len(piece) > room:
                raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))
            written += file.write(piece)
            if kind is None and written == 2 * _PIECE:  # The first piece can be almost only zeros.
                from raftlab.importers.registry import can_open

                if not can_open(str(copy)):
                    break
        file.truncate()
