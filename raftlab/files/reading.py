"""Read a file, unless reading it could take for ever or fill the memory."""

from __future__ import annotations

import errno
import os
from contextlib import suppress
from pathlib import Path
from typing import Final

from raftlab.core.errors import Located, TraceError
from raftlab.language import tr

MOST_TEXT_BYTES: Final = 16 << 20
"""The size limit for a file that people write by hand, such as a scenario."""
_MOST_SAVED_BYTES: Final = 256 << 20
"""No file that raftlab saves for itself is this large. Reading a larger file could fill the memory."""
_MANY_UNPACKED: Final = 72 << 20
"""Up to this many bytes, any compression is fine. etcd's WAL can have 64 MB of zeros."""
_MANY_LINES: Final = 200_000
_TINY_LINE_BYTES: Final = 8
_MOST_TIMES: Final = 200


def check_readable(path: Path | str, error: type[Located]) -> None:
    """Raise `error` for a pipe or a device, because reading from these can take for ever.

    A missing file is no error here. The code that opens the file can give a better message.
    """
    path = Path(path)
    with suppress(OSError, ValueError):
        if path.exists() and not path.is_file() and not path.is_dir():
            raise error(
                tr("this is a pipe or a device, not a file. Save its output in a file, and use that file"),
                file=str(path),
            )


def check_unpacked(unpacked: int, packed: int, file: str, lines: int = 0) -> None:
    """Raise a TraceError if a compressed file grows so much that it could fill the memory or the disk.

    Log files and traces normally grow 10 to 50 times. Only zeros grow more.
    `unpacked` is the number of bytes unpacked so far. `packed` is the size of the compressed file.
    `lines` counts the lines so far, because millions of tiny lines need much time.
    """
    if lines > max(_MANY_LINES, min(packed, unpacked // _TINY_LINE_BYTES)):
        text = tr(
            "this compressed file has very many lines for its size. That is unusual for a log file. "
            "If you trust the file, unpack it yourself"
        )
        raise TraceError(text, file=file)
    if unpacked > _MANY_UNPACKED and unpacked > _MOST_TIMES * packed:
        raise TraceError(
            tr(
                "this file is more than {most_times} times larger when it is unpacked. That is unusual for a log. "
                "If you trust the file, unpack it yourself",
                most_times=_MOST_TIMES,
            ),
            file=file,
        )


def read_saved_file(path: Path) -> bytes:
    """Read a file that raftlab has saved. Raise an OSError if it is unreadable, huge, a pipe or a device."""
    if path.stat().st_size > _MOST_SAVED_BYTES:
        raise OSError(errno.EFBIG, os.strerror(errno.EFBIG), str(path))
    if not path.is_file() and not path.is_dir():
        raise OSError(errno.EINVAL, tr("this is not a normal file"), str(path))
    return path.read_bytes()


def read_text_file(path: Path | str, error: type[Located]) -> str:
    """Return the text of a file that somebody wrote by hand.

    Raises:
        OSError: The file can't be read.
        error: The file is a pipe or a device, is too large, or is not UTF-8.
    """
    if "\0" in str(path):  # `open` would raise a ValueError.
        raise OSError(errno.ENOENT, os.strerror(errno.ENOENT), str(path))
    check_readable(path, error)
    with Path(path).open("rb") as file:
        data = file.read(MOST_TEXT_BYTES + 1)
    if len(data) > MOST_TEXT_BYTES:
        raise error(
            tr(
                "this file is too large: the limit is {megabytes} MB",
                megabytes=MOST_TEXT_BYTES >> 20,
            ),
            file=str(path),
        )
    try:
        return data.decode("utf-8").removeprefix("\ufeff").replace("\r\n", "\n")
    except UnicodeDecodeError as wrong:
        line = data.count(b"\n", 0, wrong.start) + 1
        message = tr("this file isn't text in UTF-8. Name a text file, or save this file as UTF-8")
        raise error(message, file=str(path), line=line) from None
