"""Before the app starts, this module checks that there is a terminal and that it is large enough."""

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
    """Return whether both the input and the output are connected to a terminal."""
    return has_drawing() and sys.__stdin__ is not None and sys.__stdin__.isatty()


def has_drawing() -> bool:
    """Return whether the output goes to a terminal. Standard input doesn't matter here."""
    streams = (sys.__stdout__, sys.__stderr__)
    return os.environ.get("TERM") != "dumb" and all(stream is not None and stream.isatty() for stream in streams)


def require_terminal(command: str, instead: str) -> None:
    """Raise RaftlabError if there is no terminal, or if the terminal is too small.

    The message names `command`, such as "raftlab debug". `instead` is a sentence that says what to do without a
    terminal.
    """
    if not has_terminal():
        raise RaftlabError(tr("{command} needs a terminal. {instead}", command=command, instead=instead))
    require_size(command)


def require_size(command: str) -> None:
    """Raise RaftlabError if the terminal is too small for `command`."""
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
    """Let Textual read bytes that aren't UTF-8 as "�". Old terminals send such bytes for a click beyond column 95.

    Textual has no setting for invalid bytes, so this function replaces the decoder of its keyboard thread.
    """
    with suppress(ImportError):  # Windows has no such thread
        from textual.drivers import linux_driver

        linux_driver.getincrementaldecoder = lambda name: partial(codecs.getincrementaldecoder(name), "replace")  # type: ignore[attr-defined]


def take_keys_from_terminal() -> None:
    """Connect standard input to the terminal, so that keys work after a trace was read from a pipe."""
    if sys.__stdin__ is not None and not sys.__stdin__.isatty():
        try:
            terminal = os.open("/dev/tty", os.O_RDWR)
        except OSError:
            return
        os.dup2(terminal, 0)
        os.close(terminal)
