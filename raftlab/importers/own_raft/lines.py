"""Decode the lines of a recording. If a line is wrong, tell the user how to correct it."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable
from typing import Annotated, Any, Final

import msgspec
from msgspec import Meta, Struct

from raftlab.core.errors import TraceError
from raftlab.core.widths import cut
from raftlab.importers.imported import FileReport
from raftlab.importers.printable import printable
from raftlab.importers.source import LINE_BYTES
from raftlab.importers.stamps import LAST_S
from raftlab.language import stored, tr

OTHER_OUTPUT: Final = stored("other output, such as your own print lines")
_HIGHEST: Final = 1 << 53
"""JavaScript can't store all whole numbers above this one."""
_LONGEST_NAME: Final = 30
_Number = Annotated[int, Meta(ge=0, le=_HIGHEST)]
_EXAMPLE: Final = '{"node":"S1","term":1,"role":"leader","vote":"S1","commit":0,"last":1,"log":[[1,1,"x=1"]]}'
FIELD_HINTS: Final = {
    "node": tr('`node` must be the name of the node, such as "S1"'),
    "term": tr("`term` must be the current term: a whole number, 0 or higher"),
    "role": tr(
        '`role` must be "follower", "candidate" or "leader". If your roles are numbers, record the name of each role '
        "instead"
    ),
    "vote": tr("`vote` must be the name of a node, or null if the node has not voted"),
    "commit": tr(
        "`commit` must be the commit index: 0 or higher. If your first entry has index 0, record each index + 1"
    ),
    "last": tr(
        "`last` must be the last index of the log: 0 or higher. If your first entry has index 0, record each index + 1"
    ),
    "first": tr("`first` must be the first index after the snapshot. It can't be higher than `last` + 1"),
    "log": tr(
        "an entry in `log` has the wrong form. Give the Python recorder pairs `(term, command)` in this order, "
        "not a dict. "
        'The term must be a whole number. If you write the lines yourself, write index, term and command: [8,3,"x=1"]'
    ),
    "t": tr("`t` must be a number: the seconds since 1970"),
}


class Line(Struct, gc=False):
    """One line, as the recorder wrote it. docs/recordings.md explains the fields."""

    node: str | int
    term: _Number
    role: str
    commit: _Number
    last: _Number
    vote: str | int | None = None
    log: list[tuple[int, Annotated[int, Meta(ge=-1, le=_HIGHEST)], Any]] | None = None  # index, term, command
    sums: tuple[int, ...] = ()
    first: _Number = 1
    before: Annotated[int, Meta(le=_HIGHEST)] | None = None
    unsaved: bool | None = False
    boot: int | float = 0
    down: bool | None = False
    t: Annotated[float, Meta(ge=0, le=LAST_S)] | None = None
    n: _Number = 0
    every: str = ""
    members: str = ""


class FileLine(Struct, gc=False):
    """A decoded line, with its file and its number in this file."""

    line: Line
    file: str
    number: int

    def error(self, text: str) -> TraceError:
        """Return an error that points to this line."""
        return TraceError(text, file=self.file, line=self.number)


def decode_lines(texts: list[bytes], report: FileReport) -> list[FileLine]:
    """Return the recorded lines of a file, and count the others. Raise TraceError for a wrong line, or for no line."""
    decode, file = msgspec.json.Decoder(Line).decode, report.file
    lines = []
    for number, text in enumerate(texts, 1):
        try:
            lines.append(FileLine(decode(as_text(text)), file, number))
        except (msgspec.DecodeError, RecursionError) as error:
            if not _looks_recorded(text):
                report.skip(OTHER_OUTPUT)
            elif number == len(texts) and not text.rstrip().endswith(b"}"):
                report.skip(stored("incomplete"))
            else:
                raise TraceError(_mistake(error, text), file=file, line=number) from None
    if not lines:
        raise TraceError(
            tr("this file is not a recording. A line of a recording looks like this: {example}", example=_EXAMPLE),
            file=file,
        )
    return lines


def unknown_fields(texts: Iterable[bytes]) -> list[str]:
    """Return the names in these valid lines that are no fields of `Line`. Shorten long names."""
    decode, names = msgspec.json.Decoder(dict[str, msgspec.Raw]).decode, dict[str, msgspec.Raw]()
    for text in texts:
        names |= decode(as_text(text))
    return [cut(printable(it), _LONGEST_NAME) for it in names if it not in Line.__struct_fields__]


def as_text(raw: bytes) -> str:
    """Return a line as text, without a byte order mark."""
    return raw.decode(errors="replace").lstrip("\ufeff")


def _looks_recorded(text: bytes) -> bool:
    """Return whether an invalid line probably comes from a recorder, and is not other output of the program."""
    fields = sum(it in text for it in (b'"node"', b'"term"', b'"role"', b'"commit"', b'"last"'))
    return fields >= 2 or text.startswith((b'{"t"', b'{"node"'))


def _has_lone_surrogate(text: bytes) -> bool:
    try:
        json.dumps(json.loads(as_text(text)), ensure_ascii=False).encode()
    except (ValueError, RecursionError) as error:
        return isinstance(error, UnicodeEncodeError)
    return False


def _mistake(error: Exception, text: bytes) -> str:
    if len(text) >= LINE_BYTES:
        return tr("this line is longer than 1 MB. Record only the beginning of each command")
    if isinstance(error, RecursionError):
        return tr("this line has too many levels of brackets. Record each command as a short text")
    if missing := re.search(r"missing required field `(\w+)`", str(error)):
        return tr(
            "this line has no field `{missing}`. A complete line looks like this: {example}",
            missing=missing[1],
            example=_EXAMPLE,
        )
    if field := re.search(r"`\$\.(\w+)", str(error)):
        if re.search("`int` <=", str(error)):
            return tr("`{field}` has a number that is too large. The limit is {most}", field=field[1], most=_HIGHEST)
        if field[1] == "last" and re.search(rb'"first":\s*0\s*[,}]', text):  # The Python recorder computes `last`.
            return tr(
                "`first` is 0, but raftlab counts entries from 1. Set `first` to the last index of the snapshot + 1, "
                "or to 1 without a snapshot. If your first entry has index 0, record each index + 1"
            )
        return FIELD_HINTS.get(field[1], tr("`{field}` has a wrong value ({error})", field=field[1], error=error))
    if _has_lone_surrogate(text):
        return tr(
            "this line has only half of a character (a lone surrogate). Record only whole characters, and write binary "
            "data as hex digits"
        )
    return tr(
        "this line is not one JSON object. Write each line with one function call, so that lines of two nodes can't mix"
    )
