"""Prepare the terminal before the app starts: check that it exists and is large enough, and connect its keyboard."""

from __future__ import annotations

import codecs
import os
import re
import sys
from contextlib import suppress
from time import monotonic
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
_CTRL_C: Final = b"\x03"
_LONGEST_KEY: Final = 8  # in bytes
_PAUSE_S: Final = 0.5
_ESCAPES: Final = re.compile(r"\x1b(\[[0-?]*[@-~]|\][^\x07\x1b]*\x07)?")


def has_terminal() -> bool:
    """Return whether both the input and the output are connected to a terminal."""
    return not _why_no_terminal()


def has_drawing() -> bool:
    """Return whether the output goes to a terminal. Standard input doesn't matter here."""
    return not _why_no_terminal(needs_input=False)


def _why_no_terminal(*, needs_input: bool = True) -> str:
    """Return the reason why raftlab has no terminal, or "" if it has one."""
    if os.environ.get("TERM") == "dumb":
        return tr("the environment variable `TERM` is `dumb`")
    streams = [
        (sys.__stdout__, tr("its output goes to a file or a pipe")),
        (sys.__stderr__, tr("its error output (`2>`) goes to a file or a pipe")),  # Textual draws on standard error.
        *([(sys.__stdin__, tr("its input comes from a file or a pipe"))] if needs_input else []),
    ]
    return next((cause for stream, cause in streams if stream is None or not stream.isatty()), "")


def require_terminal(command: str, instead: str) -> None:
    """Raise RaftlabError if there is no terminal, or if the terminal is too small.

    The message names `command`, such as "raftlab debug". `instead` is a sentence that says what to do without a
    terminal.
    """
    if cause := _why_no_terminal():
        text = tr("{command} needs a terminal, but {cause}. {instead}")
        raise RaftlabError(text.format(command=command, cause=cause, instead=instead))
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
    If the end marker of a pasted text is missing, ctrl+c ends this text. After a pause, any other key ends it, too.
    """

    def __init__(self) -> None:
        self._decoder = codecs.getincrementaldecoder("utf-8")("replace")
        self._is_pasting = False
        self._waiting = ""  # This is a pasted text without its end, or the first part of a start marker.
        self._ended_with_escape = False
        self._last_read_s = 0.0

    def decode(self, data: bytes, final: bool = False) -> str:
        """Return the next characters. Keep a pasted text back until it ends."""
        new, keys = self._decoder.decode(data, final), ""
        is_key = data == _CTRL_C or (len(data) <= _LONGEST_KEY and monotonic() - self._last_read_s > _PAUSE_S)
        text = self._waiting + new
        if self._is_pasting and is_key and _PASTE_END not in text:
            text = self._waiting + _PASTE_END + new
        elif self._ended_with_escape and new.startswith(_PASTE_START[1:]):
            self._is_pasting = True  # Textual already has the marker's first byte: it could have been the key esc.
            keys, text = _PASTE_START[1:], new.removeprefix(_PASTE_START[1:])
        while (marker := _PASTE_END if self._is_pasting else _PASTE_START) in text:
            before, _, text = text.partition(marker)
            keys += (_ESCAPES.sub("", before) if self._is_pasting else before) + marker
            self._is_pasting = not self._is_pasting
        self._waiting = text if self._is_pasting else _half_start_marker(text)
        keys += text.removesuffix(self._waiting)
        self._ended_with_escape, self._last_read_s = keys.endswith("\x1b"), monotonic()
        return keys


def _half_start_marker(text: str) -> str:
    """Return the first part of a start marker if the text ends with it, or else "". The key esc alone doesn't count."""
    return next((_PASTE_START[:size] for size in range(2, len(_PASTE_START)) if text.endswith(_PASTE_START[:size])), "")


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
