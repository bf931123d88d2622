"""Read the records from the files (segments) of a WAL, and check their checksums.

A frame has a 64-bit header (little-endian), a record, and padding to a multiple of 8 bytes. The lower 56 bits of the
header are the record's length. If the highest bit is set, bits 56 to 58 give the length of the padding. A header of 0
ends the segment. A record has a type, a checksum and data. The checksum covers the data of all records so far.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.importers.compressed import READ_ERRORS, open_unpacked
from raftlab.importers.etcd.wal.crc32c import fastest_extend
from raftlab.importers.etcd.wal.proto import integer, message, octets
from raftlab.language import stored

if TYPE_CHECKING:
    from io import BufferedIOBase

    from raftlab.importers.source import Progress

METADATA, ENTRY, HARD_STATE, CRC, SNAPSHOT = 1, 2, 3, 4, 5
DAMAGED: Final = -1
GAP: Final = stored("segments are missing")
TORN: Final = stored("incomplete last record")

_SEGMENT_BYTES: Final = 64 << 20
_CHUNK_BYTES: Final = 1 << 20
_SECTOR_BYTES: Final = 512
_FRAME_START: Final = re.compile(rb"(.{4})\0\0\0[\0\x81-\x87](?=\x08[\x01-\x05]\x10)", re.DOTALL)
"""A frame begins with its length and its padding. Then come the record's kind, and the tag of its checksum."""


class Record(NamedTuple):
    """One record. `number` counts from 1, over all segments."""

    number: int
    kind: int
    data: bytes


class Trouble(Exception):
    """A problem in a WAL. The short `reason` goes into the file's report, and the longer `text` into the trace."""

    def __init__(self, reason: str, text: str) -> None:
        self.reason, self.text = reason, text


def sequence_of(segment: Path) -> int | None:
    """Return the sequence number in the name of a WAL file, or None. The first file has the number 0."""
    found = re.match(r"([0-9a-f]{16})-[0-9a-f]{16}\.wal", segment.name)
    return int(found[1], 16) if found else None


class Frames:
    """Reads the records of one WAL. `unread` is the number of segments (files) that are not opened yet.

    With `skips_damage`, a damaged record gets the kind DAMAGED, and the reading goes on.
    """

    def __init__(self, segments: Sequence[Path], *, skips_damage: bool = False) -> None:
        self._skips_damage = skips_damage
        self.unread = len(segments)
        self._segments = segments
        self._name, self._number, self._offset = "", 1, 0
        self._crc: int | None = None
        self._extend = fastest_extend()

    def records(self, progress: Progress | None = None) -> Iterator[Record | Trouble]:
        """Yield all records, and a Trouble for each small problem. If the rest can't be read, raise a Trouble."""
        before = None
        for path in self._segments:
            sequence = sequence_of(path)
            if sequence is not None and before is not None and (missing := sequence - before - 1):
                self._crc = None
                one = stored("1 segment of the WAL before {file} is missing", file=path.name)
                many = stored("{count} segments of the WAL before {file} are missing", count=missing, file=path.name)
                yield Trouble(GAP, many if missing > 1 else one)
            before, self._name, self._offset = sequence, path.name, 0
            self.unread -= 1
            try:
                with open_unpacked(path) as file:
                    yield from self._searched(file) if self._skips_damage else self._segment(file)
            except (*READ_ERRORS, ValueError) as error:
                text = stored("{name} can't be read to its end: {error}", name=path.name, error=error)
                trouble = Trouble(stored("the file can't be read to its end"), text)
                if not self._skips_damage:
                    raise trouble from None
                self._crc = None
                yield trouble
            if progress is not None:
                progress(len(self._segments) - self.unread, len(self._segments))

    def damage(self, why: str, *, looks_torn: bool = False) -> Trouble:
        """Return a Trouble for the current record. `looks_torn` means that a crash may have interrupted the write."""
        place = {"file": self._name, "number": self._number, "offset": self._offset}
        if looks_torn and not self.unread:
            text = stored(
                "{file}: record {number} at offset {offset} is incomplete: etcd didn't finish writing it. This is "
                "normal after a crash",
                **place,
            )
            return Trouble(TORN, text)
        text = stored(
            "{file}: record {number} at offset {offset} is damaged ({why}). raftlab ignores this record and all "
            "later records",
            why=why,
            **place,
        )
        return Trouble(stored("damaged from here on"), text)

    def new_records(self, segments: Sequence[Path]) -> Iterator[Record]:
        """Yield the records that a running node has completed since the last call."""
        with suppress(Trouble, FileNotFoundError):
            for path in (it for it in segments if it.name >= self._name):
                if path.name != self._name:
                    self._name, self._offset = path.name, 0
                with path.open("rb") as file:
                    file.seek(self._offset)
                    yield from self._frames(file)

    def _frames(self, file: BufferedIOBase) -> Iterator[Record]:
        while any(word := file.read(8)):
            length = int.from_bytes(word[:7], "little")
            padding = word[-1] & 7 if word[-1] & 128 else 0
            if not 0 < length <= _SEGMENT_BYTES:
                raise self.damage(stored("its header gives a length of {length:,} bytes", length=length))
            frame = b"".join(_chunks(file, length + padding))
            if len(frame) < length + padding:
                raise self.damage(stored("it is incomplete"), looks_torn=True)
            yield self._checked(frame[:length], file)
            self._number += 1
            self._offset += 8 + len(frame)

    def _searched(self, file: BufferedIOBase) -> Iterator[Record]:
        """Yield the records in the readable part of a file. Raise a read error only after these records."""
        data = bytearray()
        try:
            for chunk in _chunks(file, 2 * _SEGMENT_BYTES):
                data += chunk
        except READ_ERRORS:
            if data:
                yield from self._found_in(bytes(data), file)
            raise
        yield from self._found_in(bytes(data), file)

    def _found_in(self, data: bytes, file: BufferedIOBase) -> Iterator[Record]:
        """Search for the start of each frame. So a damaged length can't hide the later records."""
        start, end = 0, len(data.rstrip(b"\0"))
        while found := _FRAME_START.search(data, start, end):
            if found.start() - start >= 8:  # Padding has at most 7 bytes.
                yield Record(self._number, DAMAGED, b"")
            frame = data[found.end() : found.end() + int.from_bytes(found[1], "little")]
            yield (record := self._checked(frame, file))
            start = found.end() + (0 if record.kind == DAMAGED else len(frame))
        if end - start >= 8 or not start:  # Each segment has at least one record.
            yield Record(self._number, DAMAGED, b"")

    def _segment(self, file: BufferedIOBase) -> Iterator[Record | Trouble]:
        yield from self._frames(file)
        if rest := sum(len(chunk) - chunk.count(0) for chunk in _chunks(file, 2 * _SEGMENT_BYTES)):
            text = stored(
                "{name}: the records end at offset {offset}, but {rest} bytes after this offset aren't zero",
                name=self._name,
                offset=self._offset,
                rest=rest,
            )
            yield Trouble(stored("bytes after the end"), text)

    def _checked(self, frame: bytes, file: BufferedIOBase) -> Record:
        try:
            fields = message(frame)
            kind, crc, data = integer(fields, 1), integer(fields, 2), octets(fields, 3)
        except ValueError as error:
            if self._skips_damage:
                return Record(self._number, DAMAGED, b"")
            raise self.damage(str(error), looks_torn=self._has_zero_sector(frame)) from None
        # A CRC record repeats the checksum so far. After a missing segment, we can't check that checksum.
        expected = self._crc if kind == CRC else self._extend(self._crc or 0, data)
        if crc >> 32 or expected not in (None, crc):
            if self._skips_damage:
                self._crc = crc & 0xFFFFFFFF  # The next record continues the checksum that etcd has stored here.
                return Record(self._number, DAMAGED, b"")
            is_last = not any(file.read(8))
            raise self.damage(stored("its checksum is wrong"), looks_torn=is_last and self._has_zero_sector(frame))
        self._crc = crc
        return Record(self._number, kind, data)

    def _has_zero_sector(self, frame: bytes) -> bool:
        """Return whether the frame has only zeros in some disk sector. Then that sector was probably never written."""
        starts = range(-((self._offset + 8) % _SECTOR_BYTES), len(frame), _SECTOR_BYTES)
        return not all(any(frame[max(start, 0) : start + _SECTOR_BYTES]) for start in starts)


def _chunks(file: BufferedIOBase, count: int) -> Iterator[bytes]:
    """Yield up to `count` bytes in pieces, so that a damaged, huge `count` doesn't use up the memory."""
    while count and (chunk := file.read1(min(count, _CHUNK_BYTES))):  # On an error, `read` would lose good bytes.
        count -= len(chunk)
        yield chunk
