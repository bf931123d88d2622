"""Read the WAL of one node. The origin of each event has a record number in place of a line number."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.core.errors import TraceError
from raftlab.importers.etcd.wal.frames import CRC, TORN, Frames, Trouble, sequence_of
from raftlab.importers.etcd.wal.proto import integer, message
from raftlab.importers.etcd.wal.records import Reading
from raftlab.importers.fact import Stream
from raftlab.language import shown, stored

if TYPE_CHECKING:
    from raftlab.importers.etcd.names import Names
    from raftlab.importers.imported import FileReport
    from raftlab.importers.source import Progress, Source

KIND: Final = "etcd-wal"


def recognises(head: bytes) -> bool:
    """Return whether a file starts like a WAL file, whose first record has only a checksum."""
    if len(head) < 16 or any(head[1:7]):
        return False
    length = head[0]
    try:
        record = message(head[8 : 8 + length])
        return 0 < length <= len(head) - 8 and integer(record, 1) == CRC and set(record) <= {1, 2, 3}
    except ValueError:
        return False


def gather(
    source: Source, number: int, report: FileReport, names: Names, progress: Progress | None = None
) -> list[Stream]:
    """Return the facts of one WAL. `number` is its index among all files.

    If the user named the WAL and it is unreadable, raise TraceError. If we only found it in a folder, skip it.
    """
    reading = Reading(number, report, names)
    if purged := sequence_of(source.segments[0]):
        one = stored("the WAL's first segment was deleted, so the oldest records are unknown")
        many = stored("the WAL's first {count} segments were deleted, so the oldest records are unknown", count=purged)
        reading.notes.append(many if purged > 1 else one)
    frames = Frames(source.segments)
    why = stored("the WAL doesn't say which node wrote it")
    try:
        for record in frames.records(progress):
            reading.take(record)
    except (Trouble, ValueError) as error:
        trouble = error if isinstance(error, Trouble) else frames.damage(str(error))
        why = trouble.text
        reading.take(trouble)
        report.is_damaged = trouble.reason != TORN
        if frames.unread:
            one = stored("raftlab skips 1 later segment of the WAL")
            many = stored("raftlab skips {unread} later segments of the WAL", unread=frames.unread)
            reading.take(Trouble(stored("segments after damage"), many if frames.unread > 1 else one))
    if reading.node:
        return [Stream(reading.finish(), clock=None, node=reading.node)]
    nothing = stored("raftlab can't read any part of this WAL: {why}", why=why)
    if not source.is_in_folder:
        raise TraceError(shown(nothing), file=source.name)
    report.lines = report.lines or 1
    report.skipped = {nothing: report.lines}
    return []
