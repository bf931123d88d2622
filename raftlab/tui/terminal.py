"""Check before the start that there is a terminal, and that it is large enough."""

from __future__ import annotations

import codecs
import os
import sys
from contextlib import suppress
from functools import partial
from typing import Final

from raftlab.core.errors import RaftlabError
from raftlab.language import tr

LEAST: Final = (80, 24)
"""The smallest usable size, in columns and rows."""


def has_terminal() -> bool:
    """Whether a person can see and type."""
    return has_drawing() and sys.__stdin__ is not None and sys.__stdin__.isatty()


def has_drawing() -> bool:
    """Whether there is a terminal to draw on, wherever standard input comes from."""
    streams = (sys.__stdout__, sys.__stderr__)
    return os.environ.get("TERM") != "dumb" and all(stream is not None and stream.isatty() for stream in streams)


def require_terminal(command: str, instead: str) -> None:
    """Refuse to start without a terminal, or in one that is too small.

    Args:
        command: what was asked for, as in "raftlab debug".
        instead: what does the same without one, as a sentence.

    Raises:
        RaftlabError: what is missing.
    """
    if not has_terminal():
        raise RaftlabError(tr("{command} needs a terminal. {instead}", command=command, instead=instead))
    require_size(command)


def require_size(command: str) -> None:
    """Refuse a terminal that is too small.

    Raises:
        RaftlabError: how large it is, and how large it has to be.
    """
    try:
        size = os.get_terminal_size(2)
    except OSError:
        return
    if 0 < size.columns < LEAST[0] or 0 < size.lines < LEAST[1]:
        raise RaftlabError(
            tr(
                "your terminal has {columns}x{lines} characters. {command} needs at least {width}x{height}. "
                "Make the window larger, or the letters smaller",
                columns=size.columns,
                lines=size.lines,
                command=command,
                width=LEAST[0],
                height=LEAST[1],
            )
        )


def accept_every_byte() -> None:
    """Let textual read bytes that aren't UTF-8 as "�". Old terminals send them for a click beyond column 95.

    Textual has no setting for this, so its keyboard thread gets another decoder.
    """
    with suppress(ImportError):  # Windows has no such thread
        from textual.drivers import linux_driver

        linux_driver.getincrementaldecoder = lambda name: partial(codecs.getincrementaldecoder(name), "replace")  # type: ignore[attr-defined]


def take_keys_from_terminal() -> None:
    """After a trace was read from standard input: keys come from the terminal itself."""
    if sys.__stdin__ is not None and not sys.__stdin__.isatty():
        try:
            terminal = os.open("/dev/tty", os.O_RDWR)
        except OSError:
            return
        os.dup2(terminal, 0)
        os.close(terminal)
