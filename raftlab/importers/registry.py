"""Find out the format of each file, and read the files with the right reader.

Only the formats of an etcd cluster (PARTS) can be mixed in one trace. Each YAML file in `formats` is found
automatically.
"""

from __future__ import annotations

import re
from functools import cache, lru_cache
from pathlib import Path
from typing import TYPE_CHECKING, Final, Protocol, cast

from raftlab.core.errors import SeveralClustersError, TraceError, UnknownFormatError
from raftlab.importers import shiviz
from raftlab.importers.archives import is_archive
from raftlab.importers.etcd import script as etcd_script
from raftlab.importers.etcd.log import reader as etcd_log
from raftlab.importers.etcd.names import Names
from raftlab.importers.etcd.ndjson import reader as etcd_ndjson
from raftlab.importers.etcd.rotation import join_rotated
from raftlab.importers.etcd.second_process import without_borrowed_ids
from raftlab.importers.etcd.status import reader as etcd_status
from raftlab.importers.etcd.trace import build_trace
from raftlab.importers.etcd.wal import reader as etcd_wal
from raftlab.importers.etcd.wire import reader as etcd_wire
from raftlab.importers.imported import FileReport, Imported, without_collector
from raftlab.importers.own_raft import reader as own_raft
from raftlab.importers.pasted import clean_head
from raftlab.importers.patterns.events import check_samples, read_with
from raftlab.importers.patterns.format_file import read_detect, read_format
from raftlab.importers.source import Source, Unread, gather_sources, head_of
from raftlab.importers.text_log import INCOMPLETE
from raftlab.importers.unrelated import check_related
from raftlab.language import sentences, shown, stored, tr
from raftlab.trace.writer import is_ours

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.importers.fact import Stream
    from raftlab.importers.source import Copies, Progress


class Kind(Protocol):
    """A file format that raftlab can detect."""

    @property
    def KIND(self) -> str:
        """Return the name of the format, as users type it after --kind."""

    def recognises(self, head: bytes, /) -> object:
        """Return a true value if a file that begins with these unpacked bytes has this format."""


class Part(Kind, Protocol):
    """A format of etcd that can be read together with etcd's other formats."""

    def gather(
        self, source: Source, number: int, report: FileReport, names: Names, progress: Progress | None = None
    ) -> list[Stream]:
        """Return the facts of one file, and count skipped lines in `report`. `number` is the index of the file.

        Raise TraceError if the file is too damaged to read.
        """


class Importer(Kind, Protocol):
    """A format that can't be mixed with others."""

    def read(self, sources: Sequence[Source], progress: Progress | None = None) -> Imported:
        """Return the trace of one cluster, from the files of its nodes."""


class FormatFile:
    """A format that one of our YAML files describes. The file is read when it is first needed."""

    def __init__(self, path: Path) -> None:
        self.KIND = path.stem
        self.format = cache(lambda: read_format(path))
        self._signs = cache(lambda: read_detect(path))

    def recognises(self, head: bytes) -> bool:
        """Return whether a file that begins with these bytes has this format."""
        return any(sign.search(head) for sign in self._signs())

    def read(self, sources: Sequence[Source], progress: Progress | None = None) -> Imported:
        """Return the trace of one cluster."""
        return read_with(self.format(), sources, progress)


FORMATS: Final = tuple(map(FormatFile, sorted(Path(__file__).with_name("formats").glob("*.yaml"))))

PARTS: Final = tuple(cast("Part", module) for module in (etcd_wal, etcd_wire, etcd_status, etcd_log))
"""The formats of an etcd cluster. They are tried in this order, so the most specific format comes first."""

IMPORTERS: Final = tuple(cast("Importer", module) for module in (etcd_ndjson, own_raft, etcd_script, *FORMATS, shiviz))
"""All other formats. They are tried in this order, and before the PARTS."""

_ALL: Final[tuple[Importer | Part, ...]] = (*IMPORTERS, *PARTS)
ALIASES: Final = {"etcd-zap": "etcd-log", "etcd-capnslog": "etcd-log"}
"""Users can also type these names for a format."""

KINDS: Final = tuple(each.KIND for each in _ALL)
_KNOWN: Final = tr(
    "raftlab knows {kinds}. For another format, write a YAML file with patterns. Then add --import-kind with the path "
    "of this file",
    kinds=", ".join(KINDS),
)
_ARCHIVE: Final = stored("a tar or zip file: unpack it first")
_OTHER_COMPRESSION: Final = stored("an xz or bzip2 file: unpack it first")
STILL_PACKED: Final = (_ARCHIVE, _OTHER_COMPRESSION)
"""The reasons for skipping a file that can contain log files."""


def detect(source: Path | str | bytes) -> str | None:
    """Return the name of the format of a file or of its first bytes, or None. Raise TraceError on a read error."""
    head = head_of(source) if isinstance(source, bytes) else Source(source).head
    found = _reader_for(head)
    return found.KIND if found else None


def can_open(path: str) -> bool:
    """Return whether a file begins like a log file with a known format, like an archive, or like a trace."""
    try:
        head = Source(path).head
    except TraceError:
        return False
    return is_archive(head) or is_ours(path) or _reader_for(head) is not None


@lru_cache(maxsize=32)  # raftlab reads a growing file again and again, but its beginning stays the same.
def _reader_for(head: bytes) -> Importer | Part | None:
    found = next((each for each in _ALL if each.recognises(head)), None)
    if found is None and (cleaned := clean_head(head)) != head:
        return next((each for each in _ALL if each.recognises(cleaned)), None)
    return found


@without_collector()
def read(
    paths: Sequence[Path | str],
    kind: str | None = None,
    progress: Progress | None = None,
    skip: float = 0,
    copies: Copies | None = None,
) -> Imported:
    """Read the files and folders of one cluster into one trace.

    `kind` is one of KINDS or the path of a format file. If it is None, each file's format is detected. `skip` is the
    fraction (0 to 1) to leave out at the start of each text file. Raise TraceError if a file can't be read, if the
    formats can't be mixed, if the files are from different clusters, or if no line is about Raft.
    """
    if not paths:
        raise TraceError(tr("name at least one log file"))
    sources, unread = gather_sources(paths, copies)
    for source in sources:
        source.skip_bytes = int(source.size * skip)
    if kind is not None and kind.endswith((".yaml", ".yml")):
        own = read_format(kind)
        check_samples(own)
        return _accounted(read_with(own, sources, progress), sources, unread)
    kind = ALIASES.get(kind, kind) if kind is not None else None
    if kind is not None and kind not in KINDS:
        raise TraceError(
            sentences(tr("raftlab doesn't know the format {kind!r}.", kind=kind), _KNOWN), file=str(paths[0])
        )
    chosen: list[tuple[Source, Importer | Part]] = []
    for source in sources:
        found = _ALL[KINDS.index(kind)] if kind else _reader_for(source.head)
        if found is not None and not is_archive(source.head):
            chosen.append((source, found))
        elif source.found_in_directory and is_archive(source.head):
            unread.append(Unread(source.name, _ARCHIVE))
        elif source.found_in_directory:
            unread.append(Unread(source.name, _why_no_log(source) or stored("raftlab doesn't know its format")))
        else:
            raise _no_kind(source)
    if not chosen:
        raise TraceError(_nothing_in(unread), file=str(paths[0]))
    imported = _read_all(chosen, progress)
    if chosen[0][1] in (*PARTS, *FORMATS):
        check_related(imported)
    return _accounted(imported, [source for source, _ in chosen], unread)


def _accounted(imported: Imported, sources: Sequence[Source], unread: list[Unread]) -> Imported:
    """Report the input that wasn't read: skipped files in a folder, and the rest of a damaged compressed file."""
    for source, report in zip(sources, imported.files, strict=False):
        if source.cut_short:
            assert source.name == report.file, f"{source.name} is reported as {report.file}"
            report.lines += 1
            report.skip(source.cut_short)
            imported.cut_short = stored(
                "{name} is damaged after line {line_count}. Copy the file again",
                name=source.name,
                line_count=source.line_count,
            )
        elif report.is_damaged:
            imported.cut_short = stored(
                "the write-ahead log {name} is damaged. raftlab has read only the part before the damage",
                name=report.file,
            )
        elif source.skip_bytes:
            imported.cut_short = stored("raftlab has read only the end of each file")
        elif (count := report.skipped.get(INCOMPLETE, 0)) > 1:  # One incomplete line is normal for a running node.
            imported.cut_short = stored(
                "{count} lines of {name} are incomplete, so some events might be missing", count=count, name=source.name
            )
    imported.files.extend(
        FileReport(it.file, "unknown", 1, skipped={it.reason: 1}, copy_of=it.copy_of) for it in unread
    )
    return imported


def _read_all(chosen: list[tuple[Source, Importer | Part]], progress: Progress | None) -> Imported:
    first_source, first = chosen[0]
    if all(each in PARTS for _, each in chosen):
        return _read_cluster(cast("list[tuple[Source, Part]]", chosen), progress)
    for source, each in chosen:
        if each is not first:
            raise TraceError(
                tr(
                    "this file has the format {kind}, but {name} has the format {first_kind}. You can mix only these "
                    "formats: {kinds}",
                    kind=each.KIND,
                    name=first_source.name,
                    first_kind=first.KIND,
                    kinds=", ".join(part.KIND for part in PARTS),
                ),
                file=source.name,
            )
    return cast("Importer", first).read([source for source, _ in chosen], progress)


def _why_no_log(source: Source) -> str:
    """Return what a file without a known log format is, or "" if raftlab can't tell."""
    if re.match(rb"\xfd7zXZ\0|BZh\d1AY&SY", source.head):  # These are the first bytes of xz and bzip2 files.
        return _OTHER_COMPRESSION
    if is_ours(str(source.path)):
        return stored("this is a raftlab trace. Name only this file. If it is in an archive, unpack it first")
    if found := re.match(rb"flag provided but not defined: -([\w-]{1,80})", source.head):
        return stored(
            "the node didn't start, because its version of the program doesn't know the flag `--{flag}`",
            flag=found[1].decode(),
        )
    return ""


def _no_kind(source: Source) -> TraceError:
    if reason := _why_no_log(source):
        return TraceError(shown(reason), file=source.name)
    if is_archive(source.head):
        return TraceError(tr("raftlab found no files in this archive. Choose another file"), file=source.name)
    if source.binary:
        return TraceError(tr("raftlab doesn't know this kind of binary file. Use a text file"), file=source.name)
    return UnknownFormatError(
        sentences(tr("raftlab doesn't know the format of this log. If it isn't a log file, leave it out."), _KNOWN),
        file=source.name,
        line=1,
    )


def _nothing_in(unread: list[Unread]) -> str:
    """Return the error for a folder without a readable file. It names at most five files, and no copies."""
    if not unread:
        return tr("this folder is empty")
    lines = [f"  {it.file}: {shown(it.reason)}" for it in unread if not it.copy_of]
    first = tr("this folder has no log file that raftlab can read. Name a folder with the log files of your nodes")
    return "\n".join([first, *lines[:5], *(["  …"] if lines[5:] else [])])


def _read_cluster(parts: Sequence[tuple[Source, Part]], progress: Progress | None = None) -> Imported:
    """Return the trace of one etcd cluster. Raise TraceError if no file has anything about Raft."""
    names = Names()
    reports = [FileReport(source.name, part.KIND) for source, part in parts]
    streams = [
        stream
        for number, (source, part) in enumerate(parts)
        for stream in part.gather(source, number, reports[number], names, progress)
    ]
    _check_one_cluster(names)
    for stream in streams:
        names.separate(stream)
        names.find_added_id(stream)
        names.find_blocked_id(stream, streams)
    imported = build_trace(join_rotated(without_borrowed_ids(streams, names), reports), names, reports)
    imported.ids = names.unique_ids()
    return imported


def _check_one_cluster(names: Names) -> None:
    """Raise an error if the files come from several clusters. Together, they could show two leaders in one term.

    Two cluster ids count as one cluster if a file has both. This can happen after a node is reinstalled.
    """
    clusters: dict[str, list[str]] = {}
    for cluster, files in names.clusters.items():
        linked = [it for it in clusters if set(clusters[it]).intersection(files)]
        clusters[cluster] = list(dict.fromkeys([*(file for it in linked for file in clusters.pop(it)), *files]))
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
