"""Find the files to read among the files, folders and archives that the user names."""

from __future__ import annotations

import os
import re
from filecmp import cmp
from pathlib import Path
from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.core.errors import TraceError
from raftlab.files import is_notes
from raftlab.files.walking import paths_below
from raftlab.importers.archives import on_disk, unpack_archive_at
from raftlab.importers.registry import kind_of
from raftlab.importers.source import Source
from raftlab.language import stored, tr

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    Copies = Mapping[Path, Path | None]
    """This maps a file to the copy that raftlab reads instead. None means that raftlab leaves the file out."""

_WAL_SEGMENT: Final = re.compile(r"[0-9a-f]{16}-[0-9a-f]{16}\.wal(\.gz|\.zst)?")
_NO_LOG: Final = {
    ".db": stored("etcd's database: it contains keys and values, not Raft's log"),
    ".tmp": stored("a temporary file of etcd"),
    ".broken": stored("a file that etcd has marked as broken"),
    ".snap": stored("a snapshot file: its index and term are also in the WAL"),
}


class Unread(NamedTuple):
    """A file that raftlab doesn't read, and the reason. If the file is a copy, `copy_of` names the original."""

    file: str
    reason: str
    copy_of: str = ""


def gather_sources(paths: Sequence[Path | str], copies: Copies | None = None) -> tuple[list[Source], list[Unread]]:
    """Return the files to read and the skipped files. The files in a folder are sorted by name.

    Raise TraceError if a named file is missing, is empty, or can't be read.
    """
    copies = copies or {}
    # A file counts as `is_in_folder` if the user has named only its folder or its archive.
    files = [(file, file != Path(name)) for name in paths for file in _files_at(name, copies)]
    segments: dict[Path, list[Path]] = {}
    for path, _ in files:
        if _WAL_SEGMENT.fullmatch(path.name) and path not in copies:
            segments.setdefault(path.parent, []).append(path)
    sources: list[Source] = []
    unread: list[Unread] = []
    for path, is_in_folder in files:
        if path in copies:
            if copies[path] is not None:
                sources.append(Source(path, is_in_folder=is_in_folder, copy=copies[path]))
        elif _WAL_SEGMENT.fullmatch(path.name):
            if wal := sorted(segments.pop(path.parent, ())):  # All segments in one folder are one source.
                sources.append(Source(wal[0], is_in_folder=is_in_folder, segments=wal))
        elif is_in_folder and (reason := reason_to_skip(on_disk(path))):
            unread.append(Unread(str(path), reason))
        else:
            sources.append(Source(path, is_in_folder=is_in_folder))
    originals, repeated = _separate_copies(sources)
    return originals, unread + repeated


def _separate_copies(sources: Sequence[Source]) -> tuple[list[Source], list[Unread]]:
    """Return the sources to read, and those that have the same bytes as an earlier source."""
    originals: list[Source] = []
    repeated: list[Unread] = []
    for source in sources:
        original = next((it.name for it in originals if _same_bytes(source, it)), None)
        # Each node prints the error about a flag in the same way.
        if original is None or (unknown_flag(source) and not kind_of(source.head)):
            originals.append(source)
        else:
            repeated.append(Unread(source.name, stored("the same bytes as {file}", file=original), original))
    return originals, repeated


def unknown_flag(source: Source) -> str:
    """If the file begins with an error about an unknown flag, return the last such flag in `head`, or else ""."""
    error = re.compile(rb"^(?:\S+ stderr F )?flag provided but not defined: -([\w.-]{1,80})", re.MULTILINE)
    return str(error.findall(source.head)[-1], "ascii") if error.match(source.head) else ""


def _same_bytes(one: Source, other: Source) -> bool:
    """Return whether two sources have the same bytes. The files are read only if their sizes are equal."""
    if (one.size, one.head, len(one.segments)) != (other.size, other.head, len(other.segments)):
        return False
    return all(cmp(*files, shallow=False) for files in zip(one.segments, other.segments, strict=True))


def _files_at(name: Path | str, copies: Copies) -> list[Path]:
    """Return the files in a folder or an archive, or else the named file. Raise TraceError for an empty folder."""
    path = Path(name)
    copied = {it for it in copies if path in it.parents}
    if not copied and not os.path.isdir(path):
        return sorted(it for it in unpack_archive_at(path) if path in it.parents) or [path]
    if not copied and not any(path.iterdir()):
        raise TraceError(
            tr("this folder is empty. Choose log files, or a folder that contains log files"), file=str(name)
        )
    return sorted({*files_in(path), *copied})


def files_in(folder: Path) -> Iterator[Path]:
    """Yield the files in a folder and its subfolders. Leave out hidden files and folders, such as .git.

    A file that raftlab can't look at is yielded too, so that the user learns why it is skipped.
    """
    return (it for it in paths_below(folder) if os.path.isfile(it) or not os.path.lexists(it))


def reason_to_skip(path: Path) -> str:
    """Return why raftlab doesn't read this file of a folder, or ""."""
    try:
        if not path.stat().st_size:
            return stored("empty")
        with path.open("rb"):
            pass
    except OSError as error:
        return stored("can't be read: {error}", error=error.strerror or error)
    if is_notes(path):
        return stored("raftlab's own notes on a trace")
    if path.name == "db":
        return _NO_LOG[".db"]
    return next((reason for ending, reason in _NO_LOG.items() if path.name.endswith(ending)), "")
