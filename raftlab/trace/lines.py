"""Find the line breaks in a trace file, without decoding the lines."""

from __future__ import annotations

from io import BytesIO
from itertools import islice

from raftlab.core.errors import TraceError
from raftlab.language import tr
from raftlab.trace.trace_file import TraceFile

_FIRST_READ = 1 << 18
"""To find a line break, we read this many bytes. Each further read is twice as large."""
_LONGEST_LINE = 1 << 26
_MOST_EMPTY = 10_000
"""A block can have this many empty lines. A small gzip file could have a billion, and counting them takes minutes."""


class Lines:
    """The lines of one file. A line is empty if it has at most one byte, such as the `\\r` of Windows.

    Empty lines appear if somebody edited the file, or if the writer added a line break late.
    """

    def __init__(self, file: TraceFile) -> None:
        self._file = file
        self._buffer = b""
        self._start = 0  # The buffer has the file's bytes from this offset on.

    def skip(self, offset: int, wanted: int) -> tuple[int, int]:
        """Pass up to `wanted` whole lines that aren't empty. Return their number, and the offset after them.

        Raises:
            TraceError: There are too many empty lines, or `line_end` fails.
        """
        lines = empty = 0
        while lines < wanted and self.line_end(offset) is not None:
            # Now the buffer has at least one whole line. Count all lines that it has.
            buffer = BytesIO(self._buffer)
            buffer.seek(offset - self._start)
            sizes = list(map(len, islice(buffer, wanted - lines)))
            if not self._buffer.endswith(b"\n", 0, buffer.tell()):
                sizes.pop()  # The buffer ends in the middle of this line.
            new_empty = sizes.count(1) + sizes.count(2)  # An empty line is "\n" or "\r\n". No event is so short.
            lines, empty, offset = lines + len(sizes) - new_empty, empty + new_empty, offset + sum(sizes)
            if empty > _MOST_EMPTY:
                words = tr("this trace has too many empty lines. Record the trace again")
                raise TraceError(words, file=str(self._file.path))
        return lines, offset

    def line_end(self, offset: int) -> int | None:
        """Return the offset of the next line break at or after `offset`, or None if there is none yet.

        Raises:
            TraceError: The line is huge, or there is too little room to unpack the file.
        """
        if not self._start <= offset <= self._start + len(self._buffer):
            self._start, self._buffer = offset, b""
        searched, size = offset, _FIRST_READ
        while (place := self._buffer.find(b"\n", searched - self._start)) < 0:
            searched = self._start + len(self._buffer)
            if searched - offset > _LONGEST_LINE:
                words = tr(
                    "a line is longer than {longest_line} MB, so it isn't an event. Record the trace again",
                    longest_line=_LONGEST_LINE >> 20,
                )
                raise TraceError(words, file=str(self._file.path))
            if searched >= self._file.size and not self._file.unpack_more():
                return None
            more = self._file.read(searched, searched + size)
            if not more:
                return None  # The file has become shorter.
            self._start, self._buffer = offset, self._buffer[offset - self._start :] + more
            size = min(2 * size, _LONGEST_LINE)
        return self._start + place

    def number_at(self, offset: int) -> int:
        """Return the number of the line at an offset, counted from 1. Here, empty lines count too."""
        pieces = (self._file.read(at, min(offset, at + _FIRST_READ)) for at in range(0, offset, _FIRST_READ))
        return 1 + sum(piece.count(b"\n") for piece in pieces)

    def forget(self) -> None:
        """Free the buffer. The next call reads the file again."""
        self._buffer = b""


def split_lines(data: bytes) -> list[bytes]:
    """Return the lines that aren't empty."""
    return [line for line in data.split(b"\n") if len(line) > 1]
