"""Clean a log that somebody has copied from an editor, a terminal or a web page. Each line keeps its number.

We look only at the beginning of a file to decide whether it needs cleaning. So normal log files stay fast to read.
"""

from __future__ import annotations

import re
from functools import lru_cache
from itertools import chain, groupby, islice, pairwise
from typing import TYPE_CHECKING, Final

from raftlab.importers.stamps import MONTHS, STAMP, micros_without_date
from raftlab.language import stored

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from raftlab.importers.imported import FileReport
    from raftlab.importers.source import Progress, Source

_COLOUR: Final = re.compile(rb"\x1b\[[\d;]*[mK]")
_MARGIN: Final = re.compile(
    rb"""(?: \xef\xbb\xbf | \xff\xfe | \xfe\xff       # the mark of an encoding
           | [ \t]*Line\ +\d+:[ \t]*                  # the search results of an editor
           | \d{1,8}:(?!\d\d:\d\d[ .,])(?=\S)         # grep -n, but not the hour of a time
           | \ +\d{1,6}\t                             # cat -n
           | \ *>\ ? | \ *[-*]\ | \ *`+               # Markdown: a quote, a list, code
        )+""",
    re.VERBOSE,
)
_NO_BREAK_SPACE: Final = b"\xc2\xa0"
_LINES_TO_LOOK_AT: Final = 300
_LINES_TO_COMPARE: Final = 50_000
_EXACT_TIME: Final = re.compile(rb"\d\d:\d\d:\d\d[.,]\d{3,}")
_NOT_A_NAME: Final = r"(?!(?i:info|warn|warning|error|err|debug|level|time|ts|stdout|stderr|raft|[iwef]\d{4})\b)"
_FIRST_WORD: Final = re.compile(rf"\W*{_NOT_A_NAME}(?!(?:{'|'.join(MONTHS)}|\d+),?\s)(\w[\w.@/-]*)")
_SYSLOG_HOST: Final = re.compile(rf" {_NOT_A_NAME}(\w[\w.-]*) [\w./-]+(?:\[\d+\])?: ")
_ZEROS: Final = bytes.maketrans(b"123456789", b"000000000")
_CONTAINER: Final = re.compile(r"(\w[\w.-]+) +\| ")


def clean_head(head: bytes) -> bytes:
    """Return the beginning of a file, cleaned."""
    return b"".join(map(_clean, head.splitlines(keepends=True))) if _needs_cleaning(head) else head


def clean_lines(source: Source, report: FileReport, progress: Progress | None = None) -> Iterator[tuple[int, bytes]]:
    """Return the cleaned lines of a file with their numbers. Reverse them if the newest line is first."""
    lines = source.lines(progress)
    if _needs_cleaning(source.head):
        lines = _clean_all(source, lines)
    if _newest_first(tuple(clean_head(source.head).splitlines()[:_LINES_TO_LOOK_AT])):
        lines = reversed(list(lines))
    return chain(_without_copies(islice(lines, _LINES_TO_COMPARE), report), lines)


def _without_copies(lines: Iterable[tuple[int, bytes]], report: FileReport) -> Iterator[tuple[int, bytes]]:
    """Skip blocks of lines that were pasted twice. Otherwise a node could seem to start again without its data."""
    first_numbers: dict[int, int] = {}  # the number of the first line with each text, by the hash of the text

    def is_first_of_its_text(numbered: tuple[int, bytes]) -> bool:
        number, line = numbered
        return first_numbers.setdefault(hash(line.rstrip()), number) == number

    for is_new, group in groupby(lines, is_first_of_its_text):
        piece = group if is_new else list(group)  # noqa: B031 (only one branch runs)
        # A program may really repeat a line. But a repeated block with 3 different exact times must be a copy.
        if is_new or len({found[0] for _, line in piece if (found := _EXACT_TIME.search(line))}) < 3:
            yield from piece
            continue
        for _ in piece:
            report.lines += 1
            report.skip(stored("a copy of an earlier line"))


def read_prefix(prefix: str) -> tuple[str, str]:
    """Return the host (or container) and the last time stamp in the prefix of a line. Missing parts are ""."""
    (start, end), (time_start, time_end) = _prefix_places(prefix.encode(errors="replace").translate(_ZEROS))
    return prefix[start:end], prefix[time_start:time_end]


@lru_cache(maxsize=1024)
def _prefix_places(shape: bytes) -> tuple[tuple[int, int], tuple[int, int]]:
    """Return the spans of the host and the time in a prefix. In `shape`, all digits are 0, to help the cache."""
    prefix = shape.decode()
    if stamps := list(STAMP.finditer(prefix)):
        found = _SYSLOG_HOST.match(prefix, stamps[0].end()) or _FIRST_WORD.match(prefix, 0, stamps[0].start())
    else:
        found = _CONTAINER.match(prefix) or _FIRST_WORD.fullmatch(prefix.partition("[")[0].rstrip())
    return found.span(1) if found else (0, 0), stamps[-1].span() if stamps else (0, 0)


@lru_cache(maxsize=32)
def _needs_cleaning(head: bytes) -> bool:
    has_odd_bytes = head.startswith(b"\0") or b"\x1b[" in head or _NO_BREAK_SPACE in head
    return has_odd_bytes or any(map(_MARGIN.match, head.splitlines()))


def _clean_all(source: Source, lines: Iterator[tuple[int, bytes]]) -> Iterator[tuple[int, bytes]]:
    count = 0
    for number, line in lines:
        if line != b"\0":  # In UTF-16, a single zero is the second half of the last line break.
            count = number
            yield number, _clean(line)
    source.line_count = count


def _clean(line: bytes) -> bytes:
    line = _COLOUR.sub(b"", line.replace(b"\0", b""))  # Without its zeros, English UTF-16 text is ASCII.
    line = line.replace(_NO_BREAK_SPACE, b" ")
    margin = _MARGIN.match(line)
    if margin is None:
        return line
    rest = line[margin.end() :]
    return rest.rstrip(b"`\r\n") + b"\n" if b"`" in margin[0] else rest


@lru_cache(maxsize=32)  # raftlab reads a growing file again and again.
def _newest_first(lines: tuple[bytes, ...]) -> bool:
    """Return whether the lines are in reverse order. One jump back isn't enough, because midnight also causes one."""
    stamps = (STAMP.search(line[:200].decode("latin-1")) for line in lines)
    times = [at_us for stamp in stamps if stamp and (at_us := micros_without_date(stamp[0])) is not None]
    falls = sum(later < earlier for earlier, later in pairwise(times))
    rises = sum(later > earlier for earlier, later in pairwise(times))
    return falls >= 2 and falls > 2 * rises
