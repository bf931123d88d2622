"""Write a trace to a file, block by block, while the events happen."""

from __future__ import annotations

import gzip
import os
import zlib
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from typing import IO, TYPE_CHECKING, cast

import msgspec

from raftlab.core.errors import RaftlabError
from raftlab.files import JSON_ERRORS, STANDARD_OUTPUT, is_notes, whole_file
from raftlab.files.note_paths import path_beside, path_in_user_folder
from raftlab.language import tr
from raftlab.trace.codec import BLOCK, TraceHeader, encode_block, encode_header

if TYPE_CHECKING:
    from types import TracebackType

    from raftlab.core.events import Event
    from raftlab.core.origin import Origin


_BEGINNING = b'{"raftlab_trace"'
_MOST_HEADER_BYTES = 1 << 24


def _start(path: str, size: int) -> bytes:
    """Return at most `size` bytes of a file's first line, or no bytes after an error. The file can be compressed."""
    try:
        with open(path, "rb") as file:
            start = file.readline(size)
        if start.startswith(b"\x1f\x8b"):
            with gzip.open(path) as packed:
                start = packed.readline(size)
    except (OSError, EOFError, zlib.error):
        return b""
    return start


def is_ours(path: str) -> bool:
    """Return whether a file begins like a raftlab trace. The file can be compressed."""
    return _start(path, len(_BEGINNING)) == _BEGINNING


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
        header = msgspec.json.decode(_start(str(file), _MOST_HEADER_BYTES), type=TraceHeader)
    except JSON_ERRORS:
        raise RaftlabError(
            tr("{path}: this file isn't a trace, so raftlab doesn't replace it. Choose another name", path=path)
        ) from None
    if header.is_simulation:
        for notes in (path_beside(Path(path)), path_beside(file.resolve()), path_in_user_folder(file)):
            if os.path.isfile(notes):
                text = tr(
                    "{path}: this trace has a file for notes ({notes}), so raftlab doesn't replace it. "
                    "Choose another name"
                )
                raise RaftlabError(text.format(path=path, notes=notes))
    elif is_simulation:
        text = tr("{path}: this trace isn't from a simulation, so raftlab doesn't replace it. Choose another name")
        raise RaftlabError(text.format(path=path))


class TraceWriter:
    """Writes a trace file inside a `with` block. It packs the file with gzip if the name ends in .gz.

    If the file exists already, the new trace replaces it when the `with` block ends. After an error, the old file is
    still there. `is_checked` means that the caller has called `check_replaceable` before its own long work.

    Raises:
        RaftlabError: The file has content, and isn't a trace.
        OSError: raftlab can't write the file. For example, the folder is missing or the disk is full.
    """

    def __init__(self, path: Path | str, header: TraceHeader, *, is_checked: bool = False) -> None:
        self._header = header
        self._can_go_back = str(path) not in STANDARD_OUTPUT
        check = partial(check_replaceable, is_simulation=header.is_simulation)
        if not is_checked:
            check(path)
        self._whole = whole_file(path, check)
        self._raw = self._file = self._whole.__enter__()
        self._packed = Path(path).suffix == ".gz"
        if self._packed:
            # The gzip header gets no time and no name, so that the same seed gives the same bytes.
            packed = gzip.GzipFile(filename="", mode="wb", fileobj=self._raw, mtime=0, compresslevel=6)
            self._file = cast("IO[bytes]", packed)
        self._file.write(encode_header(header))
        self._written = 0
        self._events: list[Event] = []
        self._origins: list[Origin | None] | None = None

    def append(self, event: Event, origin: Origin | None = None) -> None:
        events = self._events
        if origin is not None and self._origins is None:
            self._origins = [None] * len(events)
        if self._origins is not None:
            self._origins.append(origin)
        events.append(event)
        if len(events) == BLOCK:
            self._write()

    def _write(self) -> None:
        self._file.write(encode_block(self._events, self._origins))
        self._written += len(self._events)
        self._events = []
        self._origins = None

    def _finish(self) -> None:
        """Write the last events. If possible, write the number of all events into the header."""
        self._write()
        if self._packed:
            self._file.close()
        elif self._can_go_back and self._raw.seekable():
            self._raw.seek(0)
            self._raw.write(encode_header(self._header, self._written))

    def __enter__(self) -> TraceWriter:
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        if error is not None:
            self._whole.__exit__(kind, error, trace)
            return
        with ExitStack() as stack:
            stack.push(self._whole)
            self._finish()
