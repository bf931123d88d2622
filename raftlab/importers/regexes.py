"""Compile the regular expressions that a user gives, and limit the time that they can run."""

from __future__ import annotations

import re
import signal
import threading
import warnings
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Final

from raftlab.core.errors import TraceError
from raftlab.language import tr

_POSIX_CLASS: Final = r"(?<!\\)\[:\^?[a-z]{4,6}:\]"
"""grep knows classes such as [:digit:]. Python would read such a class as a set of single letters."""
_PATIENCE_S: Final = 2.0
"""We stop a search if two checks, this many seconds apart, find it in the same line.

A normal search needs microseconds. Only processor time counts, so a slow disk or a busy machine stops no search.
"""


@contextmanager
def patience(lines: Callable[[], int], file: str) -> Iterator[None]:
    """Raise TraceError if a regular expression hangs in this block, as `(a+)+b` does on a long row of a's.

    `lines` returns the number of lines read so far. The search hangs if this number stops changing. The limit works
    only in the main thread, and not on Windows.
    """
    if threading.current_thread() is not threading.main_thread() or not hasattr(signal, "setitimer"):
        yield
        return
    seen = -1

    def look(*_: object) -> None:
        nonlocal seen
        if lines() == seen:
            raise TraceError(
                tr(
                    "a regular expression takes too long here. Look for a repetition inside a repetition, such as "
                    "(a+)+. Remove one of the two repetitions"
                ),
                file=file,
                line=seen,
            )
        seen = lines()

    before = signal.signal(signal.SIGVTALRM, look)
    signal.setitimer(signal.ITIMER_VIRTUAL, _PATIENCE_S, _PATIENCE_S)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_VIRTUAL, 0)
        signal.signal(signal.SIGVTALRM, before)


def user_pattern(text: str, flags: int = 0) -> re.Pattern[str]:
    """Compile a pattern. Groups can also be written as `(?<name>...)`. Raise ValueError if the pattern is invalid."""
    try:
        if found := re.search(_POSIX_CLASS, text):
            raise ValueError(
                tr("raftlab doesn't know {found}. Use \\d, \\s, \\w or a range such as [a-z]", found=found[0])
            )
        with warnings.catch_warnings(action="ignore"):  # Python warns about valid patterns such as [[(].
            return re.compile(re.sub(r"\(\?<(?=[A-Za-z_])", "(?P<", text), flags)
    except (re.error, RecursionError, OverflowError, ValueError) as error:
        raise ValueError(tr("{text!r} isn't a regular expression: {error}", text=text, error=error)) from None
