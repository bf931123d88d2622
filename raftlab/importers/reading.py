"""Read the files of one cluster with the right reader, and report what raftlab could not read."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final

from raftlab.core.errors import TraceError, UnknownFormatError
from raftlab.importers.archives import is_archive
from raftlab.importers.etcd import reader as etcd
from raftlab.importers.folders import Unread, gather_sources, unknown_flag
from raftlab.importers.imported import FileReport, Imported, without_collector
from raftlab.importers.patterns.format_file import read_format
from raftlab.importers.patterns.reader import check_samples, read_with
from raftlab.importers.registry import ALIASES, FORMAT_FILES, KINDS, READERS, kind_of
from raftlab.importers.text_log import INCOMPLETE
from raftlab.importers.unrelated import check_related
from raftlab.language import sentences, shown, stored, tr
from raftlab.trace.replacing import BEGINNING

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence
    from pathlib import Path

    from raftlab.importers.folders import Copies
    from raftlab.importers.source import Progress, Source

_KNOWN: Final = tr(
    "raftlab knows these formats: {kinds}. For another format, write a YAML file with patterns. Then "
    "add `--import-kind FILE.yaml` to your command",
    kinds=", ".join(KINDS),
)
_ARCHIVE: Final = stored("a tar or zip file: unpack it first")
_OTHER_COMPRESSION: Final = stored("an xz or bzip2 file: unpack it first")
STILL_PACKED: Final = (_ARCHIVE, _OTHER_COMPRESSION)
"""The reasons for skipping a file that can contain log files."""
NOT_STARTED: Final = "the node didn't start"  # not translated
"""The reason for skipping a file begins like this if the file has only an error about an unknown flag."""
_MOST_LISTED_FILES: Final = 5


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
        own_format = read_format(kind)
        check_samples(own_format)
        imported = read_with(own_format, sources, progress)
    else:
        if kind is not None and kind not in (*KINDS, *ALIASES):
            text = sentences(tr("raftlab doesn't know the format {kind!r}.", kind=kind), _KNOWN)
            raise TraceError(text, file=str(paths[0]))
        kinds, unknown = _choose_kinds(sources, kind and ALIASES.get(kind, kind))
        flags = {_short_name(it, sources): flag for it in sources if it not in kinds and (flag := unknown_flag(it))}
        sources, unread = list(kinds), unread + unknown
        if not sources:
            raise TraceError(_nothing_in(unread), file=str(paths[0]))
        imported = _read_known(kinds, progress)
        imported.unknown_flags = flags
    _report_unread(imported, sources, unread)
    return imported


def _short_name(source: Source, sources: Sequence[Source]) -> str:
    """Return the file's name. If another file has the same name, return the whole path."""
    return source.path.name if sum(it.path.name == source.path.name for it in sources) == 1 else source.name


def _choose_kinds(sources: Sequence[Source], given_kind: str | None) -> tuple[dict[Source, str], list[Unread]]:
    """Return each file's format, and the files without a format. Raise TraceError if the user named such a file."""
    kinds: dict[Source, str] = {}
    unknown: list[Unread] = []
    for source in sources:
        kind = None if is_archive(source.head) else given_kind or kind_of(source.head)
        if kind:
            kinds[source] = kind
        elif source.is_in_folder or (len(sources) > 1 and unknown_flag(source)):
            reason = _ARCHIVE if is_archive(source.head) else _why_no_log(source)
            unknown.append(Unread(source.name, reason or stored("raftlab doesn't know its format")))
        else:
            raise _unknown_format_error(source)
    return kinds, unknown


def _read_known(kinds: Mapping[Source, str], progress: Progress | None) -> Imported:
    """Read files with known formats. Raise TraceError if they can't be mixed, or are from different clusters."""
    first_source, first_kind = next(iter(kinds.items()))
    if all(kind in etcd.READERS for kind in kinds.values()):
        imported = etcd.read_cluster(kinds, progress)
    elif other := next((source for source, kind in kinds.items() if kind != first_kind), None):
        text = tr(
            "this file has the format {kind}, but {name} has the format {first_kind}. You can mix only these "
            "formats: {kinds}",
            kind=kinds[other],
            name=first_source.name,
            first_kind=first_kind,
            kinds=", ".join(etcd.READERS),
        )
        raise TraceError(text, file=other.name)
    else:
        imported = READERS[first_kind].read(list(kinds), progress)
    if first_kind in etcd.READERS or first_kind in FORMAT_FILES:
        check_related(imported)
    return imported


def _report_unread(imported: Imported, sources: Sequence[Source], unread: list[Unread]) -> None:
    """Add a report for each skipped file to `imported`, and a warning if a file was read only in part."""
    for source, report in zip(sources, imported.files, strict=False):
        if source.cut_short:
            assert source.name == report.file, f"{source.name} is reported as {report.file}"
            report.lines += 1
            report.skip(source.cut_short)
            imported.cut_short = stored(
                "{name} is damaged. raftlab stopped after line {line_count}, and earlier lines might be wrong. "
                "Copy the file again",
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


def _why_no_log(source: Source) -> str:
    """Return what a file without a known log format is, or "" if raftlab can't tell."""
    if re.match(rb"\xfd7zXZ\0|BZh\d1AY&SY", source.head):  # These are the first bytes of xz and bzip2 files.
        return _OTHER_COMPRESSION
    if source.head.startswith(BEGINNING):
        return stored("this is a raftlab trace. Name only this file. If it is packed, unpack it first")
    if flag := unknown_flag(source):
        return stored(
            "the node didn't start, because its version of the program doesn't know the flag `--{flag}`",
            flag=flag,
        )
    return ""


def _unknown_format_error(source: Source) -> TraceError:
    if reason := _why_no_log(source):
        return TraceError(shown(reason), file=source.name)
    if is_archive(source.head):
        return TraceError(tr("raftlab found no files in this archive. Choose another file"), file=source.name)
    if source.is_binary:
        return TraceError(tr("raftlab doesn't know this kind of binary file. Use a text file"), file=source.name)
    return UnknownFormatError(
        sentences(tr("raftlab doesn't know the format of this file. If it isn't a log file, leave it out."), _KNOWN),
        file=source.name,
        line=1,
    )


def _nothing_in(unread: list[Unread]) -> str:
    """Return the error for a folder without a readable file. It names only the first files, and no copies."""
    if not unread:
        return tr("this folder is empty")
    lines = [f"  {it.file}: {shown(it.reason)}" for it in unread if not it.copy_of]
    first = tr("this folder has no log file that raftlab can read. Choose a folder with the log files of your nodes")
    if len(lines) > _MOST_LISTED_FILES:
        lines[_MOST_LISTED_FILES:] = ["  …"]
    return "\n".join([first, *lines])
