"""Read single lines of log files again, so that a debugger can show the line of an event."""

from __future__ import annotations

import re
from functools import lru_cache
from itertools import chain, islice
from typing import TYPE_CHECKING, Final

from raftlab.core.errors import TraceError
from raftlab.core.login_tokens import without_tokens
from raftlab.files import check_readable
from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Iterable


LONGEST_LINE: Final = 4000
"""The site uses only this many characters of a line."""
_LINES_AT_ONCE: Final = 1000
"""raftlab reads a file in blocks of this many lines, and keeps the newest blocks in memory."""
_MOST_LINES: Final = 1 << 30
"""A damaged trace can name any line number. In a browser, `islice` accepts only numbers below 2**31."""


@lru_cache(maxsize=64)
def line_of(path: str, number: int, stamp: str = "", *, is_trusted: bool = False) -> str:
    """Return a line of a log file. If raftlab can't read the line, return a sentence that says why.

    The line must have the time `stamp`. A line without a time, such as a panic, gets its time from an earlier line.
    A trace can name any file, such as a private key. So the file and the line must both look like a log.
    Set `is_trusted` only if the user has opened this file.
    """
    from raftlab.importers.source import Source  # A raftlab trace needs no importer.

    try:
        check_readable(path, TraceError)
        source = Source(path)
        if source.is_binary:
            return tr("This line isn't text.")
        lines = _lines(path, source.size, max(0, number - 1) // _LINES_AT_ONCE)
        if number not in lines:
            return tr("The file has no line {number}. Perhaps the file has changed.", number=number)
        if not (is_trusted or _is_log_line(lines[number], source.head)):
            return tr("raftlab can't tell whether this is a log line. To see the line, open the file itself.")
        if _has_time(lines[number], (line for _, line in islice(source.lines(), number)), stamp):
            return lines[number].decode("utf-8", "replace").strip()
    except (TraceError, OSError) as error:
        return str(error)
    except ValueError:  # The name has a zero byte.
        return str(TraceError(tr("there is no such file"), file=path))
    return tr("raftlab can't find the event's time ({stamp}) in this line. Perhaps the file has changed.", stamp=stamp)


def lines_around(path: str, number: int, count: int) -> dict[int, str]:
    """Return a line of a text file that the user has opened, and up to `count` lines before and after it."""
    from raftlab.importers.source import Source

    try:
        source = Source(path)
        numbers = () if source.is_binary else range(max(1, number - count), number + count + 1)
        blocks = {it: _lines(path, source.size, (it - 1) // _LINES_AT_ONCE) for it in numbers}
    except TraceError, OSError:
        return {}  # `line_of` says what is wrong.
    return {it: lines[it].decode("utf-8", "replace").strip() for it, lines in blocks.items() if it in lines}


def _is_log_line(line: bytes, head: bytes) -> bool:
    """Return whether the file's `head` has a known format, and the line has a time or a known format."""
    from raftlab.importers.registry import detect
    from raftlab.importers.stamps import STAMP

    return bool(detect(head) and (STAMP.search(line.decode("utf-8", "replace")) or detect(line)))


def _has_time(line: bytes, earlier: Iterable[bytes], stamp: str) -> bool:
    """Return whether a line, or one of the `earlier` lines, has the time `stamp`."""
    from raftlab.importers.etcd.log.envelopes import peeled
    from raftlab.importers.stamps import micros

    # An importer can add a time zone to the stamp, or make the stamp from a number of seconds or microseconds.
    forms = [re.sub(r"(Z|[+-]\d\d:?\d\d)$", "", stamp).encode()]
    if at_us := micros(stamp):
        forms.append(b"%d" % (at_us // 1_000_000))
    message = peeled(line)[0]  # journald can store a message as a list of numbers.
    return any(form in text for text in chain([line, message], earlier) for form in forms)


@lru_cache(maxsize=9)
def _lines(path: str, size: int, block: int) -> dict[int, bytes]:
    """Return a block of lines by their numbers. `size` is in the cache key, so raftlab reads a grown file again."""
    from raftlab.importers.source import Source

    first = min(block * _LINES_AT_ONCE, _MOST_LINES)
    return {number: without_tokens(it) for number, it in islice(Source(path).lines(), first, first + _LINES_AT_ONCE)}
