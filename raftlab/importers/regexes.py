"""Compile and limit the regular expressions that a user gives."""

from __future__ import annotations

import re
import signal
import threading
from contextlib import contextmanager
from typing import TYPE_CHECKING, Final

from raftlab.core.errors import TraceError

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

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
                "a regular expression takes too long here. Look for a repetition inside a repetition, such as (a+)+, "
                "and remove one of them",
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


def python_spelling(text: str) -> str:
    """Return a pattern with each `(?<name>...)` written as Python needs it."""
    return re.sub(r"\(\?<(?=[A-Za-z_])", "(?P<", text)


def compiled(text: str, file: str, line: int, column: int | None = None) -> re.Pattern[str]:
    """Return a pattern in which ^ and $ match at each line. Raise TraceError if the text is no pattern."""
    try:
        return re.compile(python_spelling(text.strip()), re.MULTILINE)
    except (re.error, RecursionError, OverflowError, ValueError) as error:
        raise TraceError(
            f"{text.strip()!r} isn't a regular expression: {error}", file=file, line=line, column=column
        ) from None
