"""Read the growing files of a running etcd node: its log file and its write-ahead log (WAL)."""

from __future__ import annotations

from collections.abc import Iterator

from raftlab.core.log import Entry
from raftlab.importers.etcd.log import zap
from raftlab.importers.etcd.log.envelopes import NAKED, json_object
from raftlab.importers.etcd.log.file_facts import FileFacts
from raftlab.importers.etcd.names import Names
from raftlab.importers.etcd.trace import HANDLERS
from raftlab.importers.etcd.wal.frames import Frames
from raftlab.importers.etcd.wal.records import Reading, Stored
from raftlab.importers.fact import Fact
from raftlab.importers.imported import FileReport
from raftlab.lab.cluster import EtcdNode
from raftlab.lab.wire import shortened


class NodeFiles:
    """The files of one node. `offset` is how many bytes of the log file were read."""

    def __init__(self, node: EtcdNode, number: int, names: Names) -> None:
        self.report = FileReport(str(node.log_file), "etcd-log")
        self.offset = 0
        self._node = node
        self._facts = FileFacts(number, self.report, names, 0)
        self._frames = Frames(())
        self._wal = Reading(number, FileReport(str(node.data_dir), "etcd-wal"), names)
        self._terms: dict[int, int] = {}
        names.initial_cluster(f"{node.name}={node.peer_url}")

    @property
    def id(self) -> str:
        """Return the node's id, or "" until its WAL has been read."""
        return self._wal.node

    def new_entries(self) -> Iterator[tuple[Entry, int]]:
        """Yield the new entries of the WAL, each with the term of the entry before it (0 if there is none)."""
        for record in self._frames.new_records(sorted((self._node.data_dir / "member" / "wal").glob("*.wal"))):
            self._wal.take(record)
        facts, self._wal.facts = self._wal.facts, []
        for entry in (fact.payload.entry for fact in facts if isinstance(fact.payload, Stored)):
            self._terms[entry.index] = entry.term
            yield shortened(entry), self._terms.get(entry.index - 1, 0)

    def new_lines(self, size: int) -> list[Fact]:
        """Parse the unread lines of the log file up to the byte `size`, and return what they say about Raft."""
        if size <= self.offset or not self.id:
            return []
        with self._node.log_file.open("rb") as file:
            file.seek(self.offset)
            lines = file.read(size - self.offset).split(b"\n")[:-1]
        for line in lines:
            self.offset += len(line) + 1
            self.report.lines += 1
            if fields := json_object(line):
                zap.take(self._facts, self.report.lines, fields, NAKED)
        facts = [line.fact for line in self._facts.lines if line.fact.form in HANDLERS]
        self._facts.lines.clear()
        for fact in facts:
            fact.node = self.id
        return facts
