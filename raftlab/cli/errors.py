"""How a command ends when something goes wrong: one message on standard error, and no traceback.

A user's mistake (`RaftlabError`, a file that can't be opened) ends with exit code 2, as click's own usage errors do.
Ctrl+C ends quietly with 130, SIGTERM with 143, and SIGHUP with 129. If the reader has seen enough
(`raftlab events ... | head`), that is no error at all. Our own mistakes keep their traceback: hiding it would hide the
mistake.
"""

from __future__ import annotations

import codecs
import os
import re
import signal
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager

import click

from raftlab.core.errors import RaftlabError
from raftlab.language import tr

MISTAKE = 2
INTERRUPTED = 130

_IN_ASCII = {"→": "->", "←": "<-", "…": "...", "·": "-", "●": "*", "◐": "+", "○": "o", "–": "-", "█": "#"}


@contextmanager
def in_one_message() -> Iterator[None]:
    """Turn a user's mistake inside the block into one message and an exit code."""
    if sys.stdout is None:  # the shell has closed it: `raftlab lessons >&-`
        sys.stdout = open(os.devnull, "w", encoding="utf-8")  # noqa: SIM115 (the interpreter closes it)
    sys.stdin = sys.stdin or open(os.devnull, encoding="utf-8")  # noqa: SIM115
    _accept_every_letter()
    try:
        with _terminated_as_interrupted():
            yield
            sys.stdout.flush()  # a reader who left, or a full disk, is noticed here and not at the interpreter's exit
    except BrokenPipeError:
        _forget_output()
        raise SystemExit(0) from None
    except (KeyboardInterrupt, click.Abort):
        raise SystemExit(INTERRUPTED) from None
    except click.ClickException as error:
        from raftlab.core.screen_text import screen_text

        vars(error)["message"] = "\n".join(map(screen_text, error.message.split("\n")))
        raise
    except RaftlabError as error:
        _say(str(error))
        raise SystemExit(MISTAKE) from None
    except UnicodeEncodeError as error:  # only a name from the system can have bytes that are no letters
        before, after = error.object[: error.start][-40:], error.object[error.start :][:40]
        near = re.split(r'[\s<>":]', before)[-1] + re.split(r'[\s<>":]', after)[0]
        _say(tr("a name is not in UTF-8: {near}. Rename the file, or type the name again", near=near))
        raise SystemExit(MISTAKE) from None
    except OSError as error:
        _forget_output()
        reason = error.strerror or str(error) or type(error).__name__
        if isinstance(error, FileExistsError) and os.path.isfile(error.filename or ""):
            reason = tr("raftlab needs a folder here, but this is a file. Choose another name")
        _say(f"{error.filename}: {reason}" if error.filename else reason)
        raise SystemExit(MISTAKE) from None


def _accept_every_letter() -> None:
    """A terminal that doesn't speak UTF-8 gets plain letters for those that it lacks."""

    def plain(error: UnicodeError) -> tuple[str, int]:
        assert isinstance(error, UnicodeEncodeError)
        missing = error.object[error.start : error.end]
        return "".join(_IN_ASCII.get(letter, "?") for letter in missing), error.end

    codecs.register_error("raftlab", plain)
    for stream in (sys.stdout, sys.stderr):
        reconfigure = getattr(stream, "reconfigure", None)
        if reconfigure is not None:
            reconfigure(errors="raftlab")


@contextmanager
def _terminated_as_interrupted() -> Iterator[None]:
    """Let SIGTERM and SIGHUP end a command as Ctrl+C does: without half-written files, and with a working terminal."""
    if threading.current_thread() is not threading.main_thread():
        yield
        return

    def end(number: int, _: object) -> None:
        raise SystemExit(128 + number)

    # nohup has switched SIGHUP off, and that must stay so.
    numbers = [it for it in (signal.SIGTERM, signal.SIGHUP) if signal.getsignal(it) is not signal.SIG_IGN]
    before = {number: signal.signal(number, end) for number in numbers}
    try:
        yield
    finally:
        for number, handler in before.items():
            signal.signal(number, handler)


def _say(message: str) -> None:
    from raftlab.cli.output import say  # not above: `raftlab --help` must answer at once

    say(*f"raftlab: {message}".split("\n"), err=True)  # not for people


def _forget_output() -> None:
    """Discard the buffered output, so that Python's last flush doesn't fail."""
    try:
        output = sys.stdout.fileno()
    except (OSError, ValueError):
        return  # not a real file: a test looks at what is printed
    nowhere = os.open(os.devnull, os.O_WRONLY)
    os.dup2(nowhere, output)
