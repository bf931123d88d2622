"""Compile and limit the regular expressions that a user gives."""

from __future__ import annotations

import re
import signal
import threading
import warnings
from contextlib import contextmanager
from typing import TYPE_CHECKING, Final

from raftlab.core.errors import TraceError
from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

_POSIX_CLASS: Final = r"(?<!\\)\[:\^?[a-z]{4,6}:\]"
"""grep knows classes such as [:digit:]. Python would read them as single letters."""
_PATIENCE_S: Final = 10.0
"""How long one line may take. Ordinary expressions need microseconds."""


@contextmanager
def patience(lines: Callable[[], int], file: str) -> Iterator[None]:
    """End a search in this block that would take years, as `(a+)+b` does in a long row of a's.

    Only the main thread can be interrupted in a search. In other threads nothing is limited.

    Args:
        lines: says how many lines have been read.

    Raises:
        TraceError: the number of lines has stayed the same for too long.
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
                    "(a+)+, and remove one of them"
                ),
                file=file,
                line=seen,
            )
        seen = lines()

    before = signal.signal(signal.SIGALRM, look)
    signal.setitimer(signal.ITIMER_REAL, _PATIENCE_S, _PATIENCE_S)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_REAL, 0)
        signal.signal(signal.SIGALRM, before)


def user_pattern(text: str, flags: int = 0) -> re.Pattern[str]:
    """Compile a pattern that can have groups such as `(?<name>...)`. Raise ValueError if the text is no pattern."""
    try:
        if found := re.search(_POSIX_CLASS, text):
            raise ValueError(
                tr("raftlab doesn't know {found}. Use \\d, \\s, \\w or a range such as [a-z]", found=found[0])
            )
        with warnings.catch_warnings(action="ignore"):  # Python warns of correct patterns such as [[(]
            return re.compile(re.sub(r"\(\?<(?=[A-Za-z_])", "(?P<", text), flags)
    except (re.error, RecursionError, OverflowError, ValueError) as error:
        raise ValueError(tr("{text!r} isn't a regular expression: {error}", text=text, error=error)) from None


def compiled(text: str, file: str, line: int, column: int | None = None) -> re.Pattern[str]:
    """Return a pattern in which ^ and $ match at each line. Raise TraceError if the text is no pattern."""
    try:
        return user_pattern(text.strip(), re.MULTILINE)
    except ValueError as error:
        raise TraceError(str(error), file=file, line=line, column=column) from None
