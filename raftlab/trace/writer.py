"""Write a trace to a file, block by block, while the events happen."""

from __future__ import annotations

import gzip
from contextlib import ExitStack
from functools import partial
from pathlib import Path
from types import TracebackType
from typing import IO, cast

from raftlab.core.events import Event
from raftlab.core.origin import Origin
from raftlab.files import STANDARD_OUTPUT, whole_file
from raftlab.trace.codec import BLOCK, TraceHeader, encode_block, encode_header
from raftlab.trace.replacing import check_replaceable


class TraceWriter:
    """Writes a trace file inside a `with` block. It packs the file with gzip if the name ends in .gz.

    If the file exists already, the new trace replaces it when the `with` block ends. After an error, the old file is
    still there. `is_checked` means that the caller has called `check_replaceable` before its own long work.

    Raises:
        RaftlabError: `check_replaceable` refuses, at the start or at the end of the block.
        OSError: raftlab can't write the file. For example, the folder is missing or the disk is full.
    """

    def __init__(self, path: Path | str, header: TraceHeader, *, is_checked: bool = False) -> None:
        self._header = header
        self._can_go_back = str(path) not in STANDARD_OUTPUT
        check = partial(check_replaceable, is_simulation=header.is_simulation)
        if not is_checked:
            check(path)
        self._open_files = ExitStack()
        self._raw = self._file = self._open_files.enter_context(whole_file(path, check))
        self._packed = Path(path).suffix == ".gz"
        if self._packed:
            # The gzip header gets no time and no name, so that the same seed gives the same bytes.
            packed = gzip.GzipFile(filename="", mode="wb", fileobj=self._raw, mtime=0, compresslevel=6)
            self._file = cast("IO[bytes]", self._open_files.enter_context(packed))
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
        if not self._packed and self._can_go_back and self._raw.seekable():
            self._raw.seek(0)
            self._raw.write(encode_header(self._header, self._written))

    def __enter__(self) -> TraceWriter:
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        if error is not None:
            self._open_files.__exit__(kind, error, trace)
            return
        with self._open_files:
            self._finish()
