"""Read all files of one etcd cluster into one trace. Log files, WALs, captured messages and polls can be mixed."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final, Protocol

from raftlab.core.errors import SeveralClustersError
from raftlab.importers.etcd.log import reader as log
from raftlab.importers.etcd.names import ANOTHER, Names
from raftlab.importers.etcd.rotation import join_rotated
from raftlab.importers.etcd.second_process import without_borrowed_ids
from raftlab.importers.etcd.status import reader as status
from raftlab.importers.etcd.trace import build_trace
from raftlab.importers.etcd.wal import reader as wal
from raftlab.importers.etcd.wire import reader as wire
from raftlab.importers.imported import FileReport, Imported
from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Mapping

    from raftlab.importers.fact import Stream
    from raftlab.importers.source import Progress, Source


class EtcdReader(Protocol):
    """A module that reads one kind of etcd's files."""

    def recognises(self, head: bytes, /) -> object:
        """Return a true value if a file that begins with these unpacked bytes has this format."""

    def gather(
        self, source: Source, number: int, report: FileReport, names: Names, progress: Progress | None = None
    ) -> list[Stream]:
        """Return the facts of one file, and count skipped lines in `report`. `number` is the index of the file.

        Raise TraceError if the file is too damaged to read.
        """


READERS: Final[dict[str, EtcdReader]] = {wal.KIND: wal, wire.KIND: wire, status.KIND: status, log.KIND: log}
"""The reader for each format. raftlab tries them in this order, so the most specific format comes first."""


def read_cluster(kinds: Mapping[Source, str], progress: Progress | None) -> Imported:
    """Return the trace of one cluster. `kinds` has each file's format. Raise TraceError if no file is about Raft."""
    names = Names()
    reports = [FileReport(source.name, kind) for source, kind in kinds.items()]
    streams: list[Stream] = []
    for number, (source, kind) in enumerate(kinds.items()):
        streams += READERS[kind].gather(source, number, reports[number], names, progress)
    _check_one_cluster(names)
    for stream in streams:
        names.separate(stream)
        names.find_added_id(stream)
        names.find_blocked_id(stream, streams)
        names.find_id_by_url(stream, streams)
    imported = build_trace(join_rotated(without_borrowed_ids(streams, names), reports), names, reports)
    imported.ids = names.unique_ids()
    return imported


def _check_one_cluster(names: Names) -> None:
    """Raise an error if the files come from several clusters. Together, they could show two leaders in one term.

    Two cluster ids count as one cluster if a file has both. This can happen after a node is reinstalled.
    """
    known = {file for files in names.clusters.values() for file in files}
    left = {it for file in known for it in names.mentions.get(file, ())}.difference(names.clusters)
    for file, (*_, last) in names.mentions.items():  # A rotated file can lack the lines of a start.
        if file not in known and last not in left:  # If a node has left this cluster, its file links both.
            names.set_cluster(file, last)
    clusters: dict[str, list[str]] = {}
    for cluster, files in names.clusters.items():
        linked = [it for it in clusters if set(clusters[it]).intersection(files)]
        linked_files = [file for it in linked for file in clusters.pop(it)]
        real_id = linked[0] if cluster == ANOTHER and linked else cluster
        clusters[real_id] = list(dict.fromkeys(linked_files + files))
    clusters.pop(ANOTHER, None)  # Files without a real id can belong to any of the clusters.
    if len(clusters) < 2:
        return
    listing = "; ".join(
        tr("cluster {cluster}: {found}", cluster=cluster, found=", ".join(found)) for cluster, found in clusters.items()
    )
    raise SeveralClustersError(
        tr(
            "these files are from {count} clusters ({clusters}). Give the files of only one cluster. Did you expect "
            "only one cluster? Then the nodes might have different data now. In that case, stop the clients, and don't "
            "delete any data. Then compare `--initial-cluster` and `--initial-cluster-token` on all nodes",
            count=len(clusters),
            clusters=listing,
        ),
        file=next(iter(clusters.values()))[0],
        clusters=clusters,
    )
