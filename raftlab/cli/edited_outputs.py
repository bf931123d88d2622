"""Keep a copy of an earlier output, unless raftlab knows that nobody has edited it."""

from __future__ import annotations

import os
import shutil
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from hashlib import file_digest, sha256
from pathlib import Path

from raftlab.cli.output import say_note
from raftlab.files import free_name, is_stream, state_directory, whole_file
from raftlab.language import tr


def keep_copy(path: Path) -> Path:
    """Copy a file to a free name, such as PATH.old-1, and return this name."""
    with path.open("rb") as old, whole_file(copy := free_name(path, "old"), mode=path.stat().st_mode & 0o777) as file:
        shutil.copyfileobj(old, file)
    shutil.copystat(path, copy)
    return copy


def keep_old_trace(path: Path) -> None:
    """Copy a trace, and tell the user the copy's name."""
    say_note(tr("{path} already had a trace. raftlab keeps that trace in {copy}", path=path, copy=keep_copy(path)))


@contextmanager
def keeping_edits(path: Path) -> Iterator[None]:
    """Let the block replace an output. First copy the old file, unless it is exactly what raftlab last wrote there."""
    if is_stream(str(path)):
        yield
        return
    record = state_directory() / "outputs" / sha256(os.fsencode(os.path.realpath(path))).hexdigest()
    written = b""
    with suppress(OSError):
        written = record.read_bytes()
    if os.path.isfile(path) and path.stat().st_size and _checksum(path) != written:
        say_note(tr("Perhaps you have edited {path}. So raftlab keeps it as {copy}", path=path, copy=keep_copy(path)))
    yield
    with suppress(OSError):  # Without the record, the next output only makes a needless copy.
        record.parent.mkdir(parents=True, exist_ok=True)
        record.write_bytes(_checksum(path))


def _checksum(path: Path) -> bytes:
    with path.open("rb") as file:
        return file_digest(file, "sha256").digest()
