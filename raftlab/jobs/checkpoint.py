"""Save an unfinished search, and continue it later. The file contains only data, so loading it can't run code.

After the first line, the file has records. Each record has a length, a checksum and MessagePack data. The first record
is the header. Each later record has some states, and the index of each state's parent.
"""

from __future__ import annotations

import os
import struct
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import IO, TYPE_CHECKING, Final
from zlib import crc32

import numpy as np
from msgspec import Struct, msgpack

from raftlab.core.errors import TraceError
from raftlab.files import JSON_ERRORS, check_readable, free_name, locked, output_target, whole_file
from raftlab.jobs.packets import Packet, Translator
from raftlab.jobs.question import Question
from raftlab.jobs.workers import code_version
from raftlab.language import tr

if TYPE_CHECKING:
    from raftlab.jobs.shared import SharedSearch
    from raftlab.jobs.states import StateTable

_FIRST_LINE: Final = b"raftlab search\n"
_FRAME: Final = struct.Struct("<II")
_STATES_IN_A_RECORD: Final = 20_000


class _Header(Struct, frozen=True):
    version: str
    question: Question
    generated: int
    distinct: int
    levels: list[int]
    expanded: int


class _States(Struct, frozen=True):
    packet: Packet
    origins: bytes


def save(search: SharedSearch, question: Question, path: str) -> str | None:
    """Write an unfinished search to the file `path`, and return the name of the written file.

    If the file has other data, write to a new file instead.
    If the file already has more states of this search than we have, keep the file and return None.
    """
    translator = Translator(search.model)
    header = _Header(code_version(), question, search.generated, search.distinct, search.levels, search.expanded)
    try:
        with ExitStack() as until_renamed, whole_file(path, check=None) as file:
            file.write(_FIRST_LINE)
            _write(file, header)
            for first in range(1, search.distinct, _STATES_IN_A_RECORD):
                _write(file, _states(search.table, translator, first))
            # Compare only now, because another process can replace the file while we write.
            until_renamed.enter_context(locked(output_target(path).parent))
            saved = _saved_states(path, header)
            if saved is None or saved > header.distinct:
                raise _KeepFileError
    except _KeepFileError:
        return save(search, question, str(free_name(Path(path), "other"))) if saved is None else None
    return path


class _KeepFileError(Exception):
    """Stops `whole_file` before it replaces the old file."""


def _saved_states(path: str, ours: _Header) -> int | None:
    """Return how many states of our search the file has. Return None if the file has other data."""
    if not os.path.isfile(path):
        return 0
    with suppress(OSError, *JSON_ERRORS, ValueError, struct.error), open(path, "rb") as file:
        if file.read(len(_FIRST_LINE)) == _FIRST_LINE:
            old = _read(file, _Header)
            if (old.version, old.question) == (ours.version, ours.question):
                return old.distinct
    return None


def load(search: SharedSearch, question: Question, path: str) -> None:
    """Load a saved search into `search`, which must be new.

    Raises:
        TraceError: The file is damaged, or it comes from another search or another version of raftlab.
    """
    check_readable(path, TraceError)
    with open(path, "rb") as file:
        if file.read(len(_FIRST_LINE)) != _FIRST_LINE:
            raise TraceError(tr("this file is not a saved search. Choose another file name"), file=path)
        try:
            header = _read(file, _Header)
            if header.version != code_version():
                raise TraceError(
                    tr("another version of raftlab saved this search. Choose another file name"), file=path
                )
            if header.question != question:
                raise TraceError(
                    tr(
                        "this file contains a different search. Use the same options as in that search, or choose "
                        "another file name"
                    ),
                    file=path,
                )
            _restore(search, header, file)
        except (*JSON_ERRORS, ValueError, IndexError, struct.error):
            raise TraceError(tr("this saved search is damaged. Delete the file, and start again"), file=path) from None


def _restore(search: SharedSearch, header: _Header, file: IO[bytes]) -> None:
    translator, table = Translator(search.model), search.table
    while (known := len(table)) < header.distinct:
        record = _read(file, _States)
        rows, origins = translator.unpack(record.packet), np.frombuffer(record.origins, "<u4")
        table.add(rows, origins.astype(np.int64))
        if len(table) != known + len(origins) or (origins >= np.arange(known, len(table))).any():
            raise ValueError("the states are not a tree")  # not translated
    levels = header.levels
    if min(levels) < 1 or not sum(levels[:-1]) <= header.expanded < sum(levels) <= len(table):
        raise ValueError("the counts don't fit")  # not translated
    search.generated, search.levels, search.expanded = header.generated, levels, header.expanded


def _states(table: StateTable, translator: Translator, first: int) -> _States:
    end = min(first + _STATES_IN_A_RECORD, len(table))
    return _States(translator.pack(table, first, end), table.origins[first:end].astype("<u4").tobytes())


def _write(file: IO[bytes], record: Struct) -> None:
    data = msgpack.encode(record)
    file.write(_FRAME.pack(len(data), crc32(data)) + data)


def _read[Record](file: IO[bytes], kind: type[Record]) -> Record:
    size, checksum = _FRAME.unpack(file.read(_FRAME.size))
    data = file.read(min(size, 1000 * _STATES_IN_A_RECORD))
    if crc32(data) != checksum:
        raise ValueError("the checksum is wrong")  # not translated
    return msgpack.decode(data, type=kind)
