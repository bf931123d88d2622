"""Decide whether a new trace can replace a file, and whether that file needs a backup."""

from __future__ import annotations

import gzip
import os
import zlib
from operator import eq
from pathlib import Path

import msgspec
from msgspec.structs import replace

from raftlab.core.errors import RaftlabError, TraceError
from raftlab.files import JSON_ERRORS, STANDARD_OUTPUT, is_notes, is_stream
from raftlab.files.note_paths import path_beside, path_in_user_folder
from raftlab.language import tr
from raftlab.trace.codec import TraceHeader
from raftlab.trace.file_store import LONGEST_HEADER
from raftlab.trace.loader import TraceLoader
from raftlab.trace.timeline import Timeline

BEGINNING = b'{"raftlab_trace"'


def _start(path: str, size: int) -> bytes:
    """Return at most `size` bytes of a file's first line, or no bytes after an error. The file can be compressed."""
    try:
        with open(path, "rb") as file:
            start = file.readline(size)
        if start.startswith(b"\x1f\x8b"):
            with gzip.open(path) as packed:
                start = packed.readline(size)
    except OSError, EOFError, zlib.error:
        return b""
    return start


def is_ours(path: str) -> bool:
    """Return whether a file begins like a raftlab trace. The file can be compressed."""
    return _start(path, len(BEGINNING)) == BEGINNING


def check_replaceable(path: Path | str, *, is_simulation: bool) -> None:
    """Raise RaftlabError if this file has content and isn't a trace. A typo must not overwrite a user's log file.

    A simulation also doesn't replace the trace of a real cluster, because nobody can make that trace again.
    Nothing replaces a simulation with notes, because the notes would lose their events.
    """
    file = Path(path).absolute()
    if is_notes(path):
        raise RaftlabError(tr("{path}: the debugger keeps its notes under this name. Choose another name", path=path))
    if str(path) in STANDARD_OUTPUT or not file.is_file() or not file.stat().st_size:
        return
    try:  # `decode_header` would refuse the traces of other versions.
        header = msgspec.json.decode(_start(str(file), LONGEST_HEADER), type=TraceHeader)
    except JSON_ERRORS:
        raise RaftlabError(
            tr("{path}: this file isn't a trace, so raftlab doesn't replace it. Choose another name", path=path)
        ) from None
    if header.is_simulation:
        refuse_if_has_notes(path)
    elif is_simulation:
        text = tr("{path}: this trace isn't from a simulation, so raftlab doesn't replace it. Choose another name")
        raise RaftlabError(text.format(path=path))


def refuse_if_has_notes(path: Path | str) -> None:
    """Raise RaftlabError if there is a trace with notes at `path`. In another trace, the notes would be wrong."""
    file = Path(path)
    for notes in (path_beside(file), path_beside(file.resolve()), path_in_user_folder(file)):
        if os.path.isfile(notes) and file.is_file():
            text = tr(
                "{path}: this trace has a file for notes ({notes}), so raftlab doesn't replace it. Choose another name"
            )
            raise RaftlabError(text.format(path=path, notes=notes))


def needs_backup(path: Path, new: Timeline) -> bool:
    """Return whether `path` has a trace that `new` doesn't begin with. Its log files might no longer exist."""
    if is_stream(str(path)) or not path.exists():
        return False
    try:
        old = TraceLoader(path).load()
    except TraceError:  # Perhaps a newer raftlab has written this trace.
        return path.stat().st_size > 0
    if len(old) < (old.header.events or 0):  # The file can have more events after a damaged place.
        return True
    headers = [
        replace(it.header, events=None, skipped={}, cut_short="", knows=(), hints=(), doubt=None) for it in (old, new)
    ]
    is_continued = headers[0] == headers[1] and len(old) <= len(new) and all(map(eq, old, new))
    return len(old) > 0 and not is_continued
