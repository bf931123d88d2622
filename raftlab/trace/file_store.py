"""Read the events of a trace file piece by piece.

The store decodes a block only when a caller asks for it, and keeps the blocks that it has decoded last. If the end of
the file is missing, the store reads all whole lines and sets `cut_short`. If the file grows, the store can read the new
lines.
"""

from __future__ import annotations

from collections import OrderedDict
from pathlib import Path
from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.core.errors import TraceError
from raftlab.files import JSON_ERRORS
from raftlab.language import stored, tr
from raftlab.trace.codec import BLOCK, decode_block, decode_event, decode_header, decode_origin
from raftlab.trace.lines import Lines, split_lines
from raftlab.trace.trace_file import TraceFile

if TYPE_CHECKING:
    from raftlab.core.events import Event
    from raftlab.core.origin import Origin
    from raftlab.trace.codec import TraceHeader

_KEPT_BLOCKS = 64
_PEEK_BYTES = 1 << 12
"""We look at this many bytes after the last whole line, to tell white space from an incomplete line."""
LONGEST_HEADER = 1 << 24
"""We read at most this many bytes of the first line, because a file of another kind can have a huge first line."""


class FileStore:
    """This store reads a trace file. To find all blocks, call `index_some` until it returns False.

    After that, `grow` checks the file again, and `index_some` adds the new lines.

    Raises:
        TraceError: The file is missing or unreadable, or isn't a trace.
    """

    def __init__(self, path: Path) -> None:
        self.path = path
        self.cut_short = ""
        self._file = TraceFile(path)
        self._lines = Lines(self._file)
        line_end = self._lines.line_end(0)
        line = self._file.read(0, min(self._file.size if line_end is None else line_end, LONGEST_HEADER))
        if not line:
            if self._file.damage:
                raise TraceError(tr("this trace is damaged. Copy it again"), file=str(path))
            raise TraceError(tr("the file is empty. Record the trace again"), file=str(path))
        header = decode_header(line, str(path))
        self._length_in_header = header.events or 0
        self.header: TraceHeader = replace(header, events=None)
        self._end = self._file.size if line_end is None else line_end + 1
        """The store has read all whole lines up to this offset."""
        self._offsets: list[int] = []  # Each block begins at one of these offsets.
        self._length = 0
        self._last_bytes = self._file.bytes_before(self._end)  # If these last bytes change, the file was replaced.
        self._has_unread_lines = True
        self._blocks: OrderedDict[int, list[Event]] = OrderedDict()

    def __len__(self) -> int:
        return self._length

    @property
    def progress(self) -> float:
        """Return how much of the file is indexed, from 0 to 1."""
        return self._file.part(self._end)

    # -- finding lines ---------------------------------------------------------------------------------------

    def index_some(self, blocks: int) -> bool:
        """Find the next blocks, or the new lines of the last block. Return False at the end of the file.

        Raises:
            TraceError: A new line of the last block isn't an event. The store leaves out the new lines.
                A huge line, too many empty lines, or too little room to unpack the file also raise this error.
        """
        for _ in range(blocks):
            wanted = BLOCK - self._length % BLOCK
            lines, end = self._lines.skip(self._end, wanted)
            more = lines == wanted
            if not more and end < self._file.size and self._is_event(end):
                lines, end = lines + 1, self._file.size
            if lines:
                self._add_lines(lines, end)
            if not more:
                self._lines.forget()
                self._has_unread_lines = False
                self._last_bytes = self._file.bytes_before(self._end)
                self.cut_short = self._cut_short()
                return False
        return True

    def index_one(self) -> bool:
        """Find the next whole line. Return False if there is none. Raise TraceError as `index_some` does."""
        lines, end = self._lines.skip(self._end, 1)
        if lines:
            self._add_lines(lines, end)
        return bool(lines)

    def forget_from(self, position: int) -> None:
        """Forget the event at `position` and all later events. `index_some` can find them again."""
        if position < self._length:
            number, place = divmod(position, BLOCK)
            self._lines.forget()
            _, end = self._lines.skip(self._offsets[number], place)
            self._length, self._end = position, end
            self._offsets = self._offsets[: (position + BLOCK - 1) // BLOCK]
            self._blocks.clear()
            self._last_bytes, self._has_unread_lines = self._file.bytes_before(self._end), True

    def _is_event(self, offset: int) -> bool:
        """Return whether the last line is a complete event, although it has no line break."""
        try:
            decode_event(self._file.read(offset, self._file.size))
        except JSON_ERRORS:
            return False
        return True

    def _add_lines(self, lines: int, end: int) -> None:
        """Add this many new lines to the index. They end at the offset `end`."""
        if self._length % BLOCK:
            # Readers already use this block.
            # Decode the new lines before adding them, so that a bad line can't spoil the block.
            self._decode(self._end, end, lines)
        else:
            self._offsets.append(self._end)
        # Set `_end` first. Otherwise another thread could see the new `_length` with the old `_end`.
        self._end = end
        self._length += lines

    def _cut_short(self) -> str:
        if self._file.damage:
            return self._file.damage
        if self._length < self._length_in_header:
            return stored(
                "the trace is incomplete: it has only {count} of {total} events",
                count=self._length,
                total=self._length_in_header,
            )
        if self._end < self._file.size and self._file.read(self._end, self._end + _PEEK_BYTES).strip():
            return stored("the trace is incomplete: its end is missing")
        return self.header.cut_short

    def grow(self) -> bool:
        """Check whether the file has grown. Return whether `index_some` has more lines to read.

        Raises:
            TraceError: See `TraceFile.grow`. Loaded events stay readable if the file still has them.
        """
        self._has_unread_lines = self._file.grow(self._end, self._last_bytes) or self._has_unread_lines
        return self._has_unread_lines

    # -- looking ---------------------------------------------------------------------------------------------

    def block(self, number: int, *, once: bool = False) -> list[Event]:
        kept = self._blocks.get(number)
        length = self._length
        if kept is not None and (len(kept) == BLOCK or number * BLOCK + len(kept) == length):
            return kept
        if number >= len(self._offsets):
            return []
        start, end = self._span(number)
        events = self._decode(start, end, min(BLOCK, length - number * BLOCK))
        if not once:
            self._blocks[number] = events
        while len(self._blocks) > _KEPT_BLOCKS:
            self._blocks.popitem(last=False)
        return events

    def _span(self, number: int) -> tuple[int, int]:
        """Return the offsets at which a block begins and ends."""
        offsets, end = self._offsets, self._end
        return offsets[number], offsets[number + 1] if number + 1 < len(offsets) else end

    def _decode(self, start: int, end: int, count: int) -> list[Event]:
        """Return the events between two offsets of the file. There must be at least `count` events.

        Raises:
            TraceError: A line isn't an event, or the lines are no longer there.
        """
        data = self._file.read(start, end)
        if len(data) < end - start:
            raise self._changed()
        try:
            events = decode_block(data)  # `decode_block` skips empty lines.
            # If the file has grown, there can be more than `count` events. But no line can have two events.
            if len(events) == count or count < len(events) == len(split_lines(data)):
                return events
        except JSON_ERRORS:
            pass
        # Something is wrong. Decode line by line, so that the error can name the bad line.
        for number, text in enumerate(data.split(b"\n"), self._lines.number_at(start)):
            try:
                if text.strip(b"\r"):
                    decode_event(text)
            except JSON_ERRORS as error:
                raise TraceError(
                    tr("this line isn't an event: {error}", error=error), file=str(self.path), line=number
                ) from None
        raise self._changed()

    def _changed(self) -> TraceError:
        return TraceError(tr("the file has changed. Open it again"), file=str(self.path))

    def origin(self, position: int) -> Origin | None:
        number, place = divmod(position, BLOCK)
        if not 0 <= position < self._length:
            return None
        lines = split_lines(self._file.read(*self._span(number)))
        try:
            return decode_origin(lines[place])
        except (IndexError, *JSON_ERRORS):
            raise self._changed() from None
