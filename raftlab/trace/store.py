"""Keep the events of a timeline in memory, or read them from a file piece by piece.

Each store returns blocks of 512 events. A file store decodes a block only when a caller asks for it, and keeps the last
64 blocks. If the end of a file is missing, the store reads all whole lines and sets `cut_short`. If a file grows, the
store can read the new lines.
"""

from __future__ import annotations

from collections import OrderedDict
from pathlib import Path
from typing import TYPE_CHECKING, Protocol

from msgspec.structs import replace

from raftlab.core.errors import TraceError
from raftlab.files import JSON_ERRORS
from raftlab.language import stored, tr
from raftlab.trace.codec import BLOCK, decode_block, decode_event, decode_header, decode_origin
from raftlab.trace.trace_file import TraceFile

if TYPE_CHECKING:
    from raftlab.core.events import Event
    from raftlab.core.origin import Origin
    from raftlab.trace.codec import TraceHeader

_KEPT_BLOCKS = 64
_CHUNK = 1 << 18
_MOST_AHEAD = 1 << 26
"""To find a line break, we read `_CHUNK` bytes. Each further read is twice as large, up to this number of bytes."""
_LONGEST_LINE = 1 << 26
_FEW = 1 << 12
"""We look at this many bytes after the last whole line, to tell white space from an incomplete line."""
_MOST_EMPTY = 10_000
"""A block can have this many empty lines. A small gzip file could have a billion, and counting them takes minutes."""


class Store(Protocol):
    """A store has a sequence of events, divided into blocks. The sequence can grow."""

    def __len__(self) -> int:
        """Return the number of events so far."""

    def block(self, number: int, *, once: bool = False) -> list[Event]:
        """Return the block with this number: up to 512 events. The caller must not change the list.

        With `once`, the store doesn't cache the block. A long search is faster that way, because it reuses its memory.
        """

    def origin(self, position: int) -> Origin | None:
        """Return the place in the source that an imported event came from, or None."""


class MemoryStore:
    """This store keeps the events of a simulation or an import in memory."""

    def __init__(self) -> None:
        self.tail: list[Event] = []
        """This is the last block. Code that appends to this block must call `grow` when the block is full."""
        self._blocks: list[list[Event]] = [self.tail]
        self._origins: dict[int, Origin] = {}

    def __len__(self) -> int:
        return (len(self._blocks) - 1) * BLOCK + len(self.tail)

    def grow(self) -> None:
        """Begin a new block, because the last block is full."""
        self.tail = []
        self._blocks.append(self.tail)

    def note(self, position: int, origin: Origin) -> None:
        """Remember the place in the source that an event came from."""
        self._origins[position] = origin

    def block(self, number: int, *, once: bool = False) -> list[Event]:
        return self._blocks[number] if number < len(self._blocks) else []

    def origin(self, position: int) -> Origin | None:
        return self._origins.get(position)


class ForkStore(MemoryStore):
    """This store begins with the first `length` events of `base`, and then adds its own.

    The two stores share the full blocks.
    """

    def __init__(self, base: Store, length: int) -> None:
        super().__init__()
        self._base = base
        self._shared = length // BLOCK
        self.tail = list(base.block(self._shared)[: length % BLOCK])
        self._blocks = [self.tail]

    def __len__(self) -> int:
        return self._shared * BLOCK + super().__len__()

    def block(self, number: int, *, once: bool = False) -> list[Event]:
        return self._base.block(number, once=once) if number < self._shared else super().block(number - self._shared)

    def origin(self, position: int) -> Origin | None:
        return self._origins.get(position) or self._base.origin(position)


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
        self._start = 0  # The buffer `_ahead` has the file's bytes from this offset on.
        self._ahead = b""
        line_end = self._line_end(0)
        line = self._file.read(0, min(self._file.size if line_end < 0 else line_end, 100_000))
        if not line:
            damaged = bool(self._file.damage)
            raise TraceError(
                tr("this trace is damaged. Copy it again")
                if damaged
                else tr("the file is empty. Record the trace again"),
                file=str(path),
            )
        header = decode_header(line, str(path))
        self._whole_length = header.events or 0  # The header promises this many events.
        self.header: TraceHeader = replace(header, events=None)
        self._end = line_end + 1 if line_end >= 0 else self._file.size
        """The store has read all whole lines up to this offset."""
        self._offsets: list[int] = []  # Each block begins at one of these offsets.
        self._length = 0
        self._seal = self._file.seal(self._end)  # If these last bytes change, the file was replaced.
        self._unread = True  # This stays True until the store has indexed the whole file without an error.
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
            lines, end = self._lines_ahead(wanted, self._end)
            more = lines == wanted
            if not more and end < self._file.size and self._is_event(end):
                lines, end = lines + 1, self._file.size
            if lines:
                self._take(lines, end)
            if not more:
                self._ahead, self._unread = b"", False
                self._seal = self._file.seal(self._end)
                self.cut_short = self._cut_short()
                return False
        return True

    def index_one(self) -> bool:
        """Find the next whole line. Return False if there is none. Raise TraceError as `index_some` does."""
        lines, end = self._lines_ahead(1, self._end)
        if lines:
            self._take(lines, end)
        return bool(lines)

    def forget_from(self, position: int) -> None:
        """Forget the event at `position` and all later events. `index_some` can find them again."""
        if position < self._length:
            number, place = divmod(position, BLOCK)
            self._start, self._ahead = self._offsets[number], b""
            self._length, self._end = position, self._lines_ahead(place, self._start)[1]
            del self._offsets[number + bool(place) :]
            self._blocks.clear()
            self._seal, self._unread = self._file.seal(self._end), True

    def _lines_ahead(self, wanted: int, end: int) -> tuple[int, int]:
        """Count up to `wanted` whole lines from the offset `end`. Return their number, and the offset after them.

        Empty lines don't count. They appear if somebody edited the file, or if the writer added a line break late.
        """
        lines = empty = 0
        while lines < wanted:
            # This inner loop is the fast path: it counts the lines that are already in the buffer.
            find, start = self._ahead.find, self._start
            place = end - start
            while lines < wanted and (at := find(b"\n", place)) >= 0:
                if at > place + 1:  # An empty line from Windows still has one byte.
                    lines += 1
                elif (empty := empty + 1) > _MOST_EMPTY:
                    words = tr("this trace has too many empty lines. Record the trace again")
                    raise TraceError(words, file=str(self.path))
                place = at + 1
            end = start + place
            if lines == wanted or (at := self._line_end(end)) < 0:
                break
            lines += at > end + 1
            end = at + 1
        return lines, end

    def _line_end(self, offset: int) -> int:
        """Return the offset of the next line break at or after `offset`, or -1 if there is none yet."""
        place = offset - self._start
        chunk = _CHUNK
        while True:
            if 0 <= place <= len(self._ahead):
                at = self._ahead.find(b"\n", place)
                if at >= 0:
                    return self._start + at
                # No line ends here. Keep these bytes, and don't search them again.
                rest, place = self._ahead[offset - self._start :], len(self._ahead)
            else:
                rest, place = b"", offset - self._start
            reached = self._start + place
            if reached - offset > _LONGEST_LINE:
                words = tr(
                    "a line is longer than {longest_line} MB, so it isn't an event. Record the trace again",
                    longest_line=_LONGEST_LINE >> 20,
                )
                raise TraceError(words, file=str(self.path))
            if reached >= self._file.size and not self._file.unpack_more():
                return -1
            self._ahead, self._start = rest + self._file.read(reached, reached + chunk), offset
            if len(self._ahead) == len(rest):
                return -1  # The file has become shorter.
            place = len(rest)
            chunk = min(2 * chunk, _MOST_AHEAD)

    def _is_event(self, offset: int) -> bool:
        """Return whether the last line is a complete event, although it has no line break."""
        try:
            decode_event(self._file.read(offset, self._file.size))
        except JSON_ERRORS:
            return False
        return True

    def _take(self, lines: int, end: int) -> None:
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
        left = self._file.size - self._end
        ends_in_a_line = left > 0 and self._file.read(self._end, self._end + _FEW).strip()
        if ends_in_a_line and self._length >= self._whole_length:
            return stored("the trace is incomplete: its end is missing")
        if self._length < self._whole_length:
            return stored(
                "the trace is incomplete: it has only {count} of {total} events",
                count=self._length,
                total=self._whole_length,
            )
        return self.header.cut_short

    def grow(self) -> bool:
        """Check whether the file has grown. Return whether `index_some` has more lines to read.

        Raises:
            TraceError: See `TraceFile.grow`. Loaded events stay readable if the file still has them.
        """
        self._unread = self._file.grow(self._end, self._seal) or self._unread
        return self._unread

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
            if len(events) == count or count < len(events) == len(_lines_in(data)):
                return events
        except JSON_ERRORS:
            pass
        # Something is wrong. Count the lines before `start`, so that the error can name the bad line.
        first = 1 + sum(self._file.read(at, min(start, at + _CHUNK)).count(b"\n") for at in range(0, start, _CHUNK))
        for number, text in enumerate(data.split(b"\n"), first):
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
        lines = _lines_in(self._file.read(*self._span(number)))
        try:
            return decode_origin(lines[place])
        except (IndexError, *JSON_ERRORS):
            raise self._changed() from None


def _lines_in(data: bytes) -> list[bytes]:
    """Return the lines that aren't empty."""
    return [line for line in data.split(b"\n") if len(line) > 1]
