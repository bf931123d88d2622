"""Prepare the terminal before the app starts: check that it exists and is large enough, and connect its keyboard."""

from __future__ import annotations

import codecs
import os
import re
import sys
from contextlib import suppress
from typing import Final, NamedTuple

from raftlab.core.errors import RaftlabError
from raftlab.language import tr


class Size(NamedTuple):
    width: int
    height: int


LEAST: Final = Size(80, 24)
"""The smallest usable size, in columns and rows."""
_PASTE_START: Final = "\x1b[200~"
_PASTE_END: Final = "\x1b[201~"
_ESCAPES: Final = re.compile(r"\x1b(\[[0-?]*[@-~]|\][^\x07\x1b]*\x07)?")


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
        size = os.get_terminal_size(2)  # Textual draws on standard error.
    except OSError:
        return
    if 0 < size.columns < LEAST.width or 0 < size.lines < LEAST.height:
        raise RaftlabError(
            tr(
                "your terminal has {columns}x{lines} characters. {command} needs at least {width}x{height}. "
                "Make the window larger, or the letters smaller",
                columns=size.columns,
                lines=size.lines,
                command=command,
                width=LEAST.width,
                height=LEAST.height,
            )
        )


class _Keyboard:
    """Decodes the bytes that the terminal sends.

    A byte that isn't UTF-8 becomes "�". Old terminals send such bytes for a click beyond column 95.
    A pasted text loses its escape sequences. Otherwise Textual would run the rest of this text as keys.
    """

    def __init__(self) -> None:
        self._decoder = codecs.getincrementaldecoder("utf-8")("replace")
        self._unfinished = ""

    def decode(self, data: bytes, final: bool = False) -> str:
        """Return the next characters. Keep a pasted text back until its end arrives."""
        text, keys = self._unfinished + self._decoder.decode(data, final), ""
        while True:
            before, start, rest = text.partition(_PASTE_START)
            pasted, end, text = rest.partition(_PASTE_END)
            if not end:
                self._unfinished = start + rest
                return keys + before
            keys += before + start + _ESCAPES.sub("", pasted) + end


def accept_every_byte() -> None:
    """Give Textual's keyboard thread our own decoder. Textual has no setting for invalid bytes or pasted escapes."""
    with suppress(ImportError):  # Windows has no such thread
        from textual.drivers import linux_driver

        linux_driver.getincrementaldecoder = lambda name: _Keyboard  # type: ignore[attr-defined, assignment]


def take_keys_from_terminal() -> None:
    """Connect standard input to the terminal, so that keys work after a trace was read from a pipe."""
    if sys.__stdin__ is not None and not sys.__stdin__.isatty():
        try:
            terminal = os.open("/dev/tty", os.O_RDWR)
        except OSError:
            return
        os.dup2(terminal, 0)
        os.close(terminal)
