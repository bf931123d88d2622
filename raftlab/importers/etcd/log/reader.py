"""Read a log file of etcd: remove the prefixes of each line, and then pass the line to the module `zap` or `text`.

Most lines have nothing to do with Raft. They are skipped without decoding.
"""

from __future__ import annotations

from time import time_ns
from typing import TYPE_CHECKING, Final

from raftlab.core.login_tokens import without_tokens
from raftlab.importers.etcd.log import text, zap
from raftlab.importers.etcd.log.envelopes import (
    DEPTH,
    NAKED,
    Peeler,
    Wrapping,
    json_object,
    peeled,
    uncoloured,
    unwrap_docker,
    unwrap_journal,
)
from raftlab.importers.etcd.log.file_facts import FileFacts
from raftlab.importers.etcd.log.shapes import (
    NOT_ETCDS,
    OWN_STAMP,
    TEXT,
    ZAP_MATTERS,
    ZAP_START,
    ZAP_TROUBLE,
    ZAP_UNIMPORTANT,
    can_skip,
    is_etcds,
)
from raftlab.importers.pasted import clean_lines
from raftlab.importers.text_log import INCOMPLETE, NOT_RAFT

if TYPE_CHECKING:
    from collections.abc import Iterator

    from raftlab.importers.etcd.names import Names
    from raftlab.importers.fact import Stream
    from raftlab.importers.imported import FileReport
    from raftlab.importers.source import Progress, Source

KIND: Final = "etcd-log"

_FIRST_DATE_US, _LAST_DATE_US = 400_000_000_000_000, 4_000_000_000_000_000
"""A file's date before 1982 or after 2096 is not real. Some tools write 1970 or 1980 if they know no date."""


def recognises(head: bytes) -> bool:
    """Return whether the start of a file has a line that looks like a line of etcd."""
    lines = head.splitlines()
    return any(is_etcds(peeled(line)[0].lstrip()) for line in lines if line.strip())


def gather(
    source: Source, number: int, report: FileReport, names: Names, progress: Progress | None = None
) -> list[Stream]:
    """Return the facts of one file, with one stream for each node."""
    modified_us = source.path.stat().st_mtime_ns // 1000
    if not _FIRST_DATE_US < modified_us < _LAST_DATE_US:
        modified_us = time_ns() // 1000
    reader = _Reader(FileFacts(number, report, names, modified_us))
    reader.read(clean_lines(source, report, progress))
    report.lines = source.line_count
    return reader.facts.finish()


class _Reader:
    def __init__(self, facts: FileFacts) -> None:
        self.facts = facts
        self._peeler = Peeler()
        self._in_docker = False

    def read(self, lines: Iterator[tuple[int, bytes]]) -> None:
        """Read all lines, and count the skipped ones in the report."""
        is_unimportant = ZAP_UNIMPORTANT.match
        others = 0
        skipped = {NOT_RAFT: 0}
        # If a line has one of these beginnings, we already know its second. This test saves time.
        # We keep three beginnings, because lines with different log levels begin differently.
        known: tuple[bytes, ...] = ()
        for number, line in lines:
            if not line.startswith(known) and (found := OWN_STAMP.match(line)):
                known = (line[: found.end("second")], *known[:2])
                self.facts.first_stamps.setdefault(found["second"], found["stamp"])
            if is_unimportant(line) or can_skip(line):
                others += 1
                continue
            reason = self._take(number, without_tokens(line))
            if reason is not None:
                skipped[reason] = skipped.get(reason, 0) + 1
        skipped[NOT_RAFT] += others
        for reason, count in skipped.items():
            self.facts.report.skip(reason, count)

    def _take(self, number: int, line: bytes) -> str | None:
        """Read one line. Return the reason if it is skipped."""
        wrapping = NAKED
        for _ in range(DEPTH + 1):
            if b"\x1b" in line:
                line = uncoloured(line)
            if line[:1] == b"{":
                found = self._wrapped_or_object(number, line, wrapping)
            else:
                head = TEXT.match(line)
                if head is not None:
                    return text.take(self.facts, number, line, head, wrapping)
                found = self._peeler.peel(line, wrapping)
                if found is None:
                    return text.take_bare(self.facts, number, line, wrapping)
            if not isinstance(found, tuple):  # The line was etcd's own JSON, and has no more prefixes.
                return found
            line, wrapping = found
        return NOT_ETCDS

    def _wrapped_or_object(self, number: int, line: bytes, wrapping: Wrapping) -> tuple[bytes, Wrapping] | str | None:
        """If the line is JSON from docker or journald, unwrap it. Otherwise read it, or say why it is skipped."""
        if line.startswith(ZAP_START):
            if not line.rstrip().endswith(b"}"):
                return INCOMPLETE
            if ZAP_MATTERS.search(line) is None and not line.startswith(ZAP_TROUBLE):
                return NOT_RAFT
            return self._object(number, line, wrapping)
        if self._in_docker or line.startswith(b'{"log"'):
            found = unwrap_docker(line, wrapping)
            self._in_docker = found is not None
            if found is not None:
                return found
        fields = json_object(line)
        if fields is None or "msg" in fields:
            return self._object(number, line, wrapping)
        return unwrap_journal(fields, wrapping) or unwrap_docker(line, wrapping) or NOT_RAFT

    def _object(self, number: int, line: bytes, wrapping: Wrapping) -> str | None:
        """Read a JSON line of etcd itself. Return the reason if it is skipped."""
        fields = json_object(line)
        return NOT_ETCDS if fields is None else zap.take(self.facts, number, fields, wrapping)
