"""Read the lines of one input file. We read in small blocks, to save memory."""

from __future__ import annotations

import errno
import io
import re
from itertools import chain
from pathlib import Path
from typing import TYPE_CHECKING, Final

from raftlab.core.errors import TraceError
from raftlab.importers.archives import on_disk
from raftlab.importers.compressed import DAMAGE_ERRORS, READ_ERRORS, has_only_zeros, open_unpacked, unpacked
from raftlab.language import shown, stored, tr

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    Progress = Callable[[int, int], None]
    """A function that gets (bytes read, total bytes) from time to time. Both numbers count bytes on the disk."""

HEAD_BYTES: Final = 65_536
"""raftlab detects the format of a file from this many bytes at its start."""
LINE_BYTES: Final = 1 << 20
"""A line is cut after this many bytes."""

_BINARY_TEST_BYTES: Final = 8192
_PROGRESS_EVERY_LINES: Final = 8192
_MOST_ZEROS: Final = 1 << 30
_KEPT_ZEROS: Final = bytes(4096)
_LEADING_ZEROS: Final = re.compile(rb"\A\0{%d,}" % len(_KEPT_ZEROS))


class Source:
    """One input file, or the `segments` of one WAL. If `copy` is given, we read that file instead of `path`.

    The constructor reads the start of the file. It raises TraceError if the file is empty or can't be read.
    """

    def __init__(
        self, path: Path | str, *, is_in_folder: bool = False, segments: Sequence[Path] = (), copy: Path | None = None
    ) -> None:
        self.name = str(path)  # the path as the user gave it
        self.path = copy or on_disk(Path(path))
        self.segments = tuple(map(on_disk, segments)) or (self.path,)
        self.is_in_folder = is_in_folder  # The user has named only the file's folder or archive.
        self.skip_bytes = 0  # `lines` leaves out the blocks that end before this offset.
        self.line_count = 0  # `lines` sets this number at the end of the file.
        self.cut_short = ""  # If a compressed file ends too early, `lines` writes the reason here.
        try:
            self.size = sum(segment.stat().st_size for segment in self.segments)
            if self.path.is_dir():
                text = tr("this is a folder. Give the paths of the log files in it, one file for each node")
                raise TraceError(text, file=self.name)
            with open_unpacked(self.path) as file:
                self.head = _read_head(file, self.name)
        except READ_ERRORS as error:
            raise TraceError(_why_unreadable(error), file=self.name) from None
        if not self.head:
            raise TraceError(tr("this file is empty. Use a file with at least one line"), file=self.name)

    @property
    def is_binary(self) -> bool:
        """Whether the file has a zero byte near its start."""
        return b"\0" in self.head[:_BINARY_TEST_BYTES]

    def lines(self, progress: Progress | None = None) -> Iterator[tuple[int, bytes]]:
        """Return (number, line) for each line, counted from 1. The lines keep their line breaks.

        A line is cut after LINE_BYTES. If a compressed file is damaged, the lines end there and `cut_short` is set.
        """
        return chain.from_iterable(self._blocks(progress))

    def _blocks(self, progress: Progress | None) -> Iterator[Iterator[tuple[int, bytes]]]:
        """Yield the numbered lines block by block, which is faster than one by one."""
        number = 0
        with self.path.open("rb") as raw:
            file = unpacked(raw)
            try:
                for lines in _split_lines(file, self.name):
                    if raw.tell() >= self.skip_bytes:
                        yield enumerate(lines, number + 1)
                    number += len(lines)
                    if progress is not None and number % _PROGRESS_EVERY_LINES < len(lines):
                        progress(min(raw.tell(), self.size - 1), self.size)
            except READ_ERRORS as error:
                if file is raw:  # The file isn't compressed, so the error comes from the disk or the browser.
                    raise TraceError(_why_unreadable(error), file=self.name) from None
                self.cut_short = stored(
                    "the compressed file is damaged or incomplete ({error}). raftlab has read it up to line {number}."
                    " Copy it again",
                    number=number,
                    error=error,
                )
        self.line_count = number
        if progress is not None:
            progress(self.size, self.size)


def head_of(data: bytes) -> bytes:
    """Return the first unpacked bytes of `data`. Raise TraceError if the data is compressed and damaged."""
    try:
        return _read_head(unpacked(io.BytesIO(data)), "")
    except (*READ_ERRORS, ValueError) as error:
        raise TraceError(
            tr("this compressed data is damaged ({error}). Copy it again", error=shown(str(error)))
        ) from None


def _why_unreadable(error: Exception) -> str:
    if isinstance(error, FileNotFoundError | NotADirectoryError):
        return tr("there is no such file")
    if isinstance(error, DAMAGE_ERRORS):
        return tr("this compressed file is damaged ({error}). Copy it again", error=shown(str(error)))
    if isinstance(error, OSError) and error.errno == errno.ESTALE:  # see `reportReadErrors` in worker.js
        return tr("this file can't be read. Perhaps it has changed. Open it again")
    return tr("this file can't be read: {error}", error=getattr(error, "strerror", None) or error)


def _read_head(file: io.BufferedIOBase, name: str) -> bytes:
    """Return up to HEAD_BYTES from the start of a file. Ignore damage that comes after the first line.

    After logrotate's `copytruncate`, a log file can begin with megabytes of zeros. We keep only some of these zeros,
    so that the result also has the first lines.
    """
    head = b""
    try:
        for piece in _pieces(file, name):
            if head == _KEPT_ZEROS and has_only_zeros(piece):
                continue  # This test is much faster than the pattern.
            head = _LEADING_ZEROS.sub(_KEPT_ZEROS, head + piece)
            if len(head) >= HEAD_BYTES:
                break
    except READ_ERRORS:
        if b"\n" not in head:
            raise
    return head[:HEAD_BYTES]


def _split_lines(file: io.BufferedIOBase, name: str) -> Iterator[list[bytes]]:
    """Yield the complete lines of each block. No line is longer than LINE_BYTES."""
    rest = b""
    for block in _pieces(file, name):
        lines = io.BytesIO(block).readlines()
        lines[0] = (rest + lines[0])[:LINE_BYTES]
        rest = b"" if block.endswith(b"\n") else lines.pop()
        yield lines
    if rest:
        yield [rest]


def _pieces(file: io.BufferedIOBase, name: str) -> Iterator[bytes]:
    """Yield a file's bytes in pieces. Raise TraceError after too many zeros, because a sparse file can be huge."""
    zeros = 0
    while piece := file.read1(HEAD_BYTES):
        zeros = zeros + len(piece) if has_only_zeros(piece) else 0
        if zeros > _MOST_ZEROS:
            text = tr("this file has more than 1 GB of zero bytes in a row. Remove these bytes, or choose another file")
            raise TraceError(text, file=name)
        yield piece
