"""End a failed command with one message on standard error, and without a traceback.

After a user's mistake (`RaftlabError`, or a file that can't be opened), the exit code is 2. Ctrl+C gives 130, SIGTERM
143, SIGHUP 129 and SIGQUIT 131, without a message. A closed pipe, as in `raftlab events ... | head`, is not an error,
except in `with_verdict`. A bug in raftlab still prints its traceback.

The terminal's screens and the window handle some of these signals themselves, and then end normally.
"""

from __future__ import annotations

import atexit
import codecs
import os
import re
import signal
import sys
import threading
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager

import click

from raftlab.core.errors import RaftlabError
from raftlab.language import tr
from raftlab.signals import ENDING_SIGNALS, handling
lazy from raftlab.cli.output import say

MISTAKE = 2
INTERRUPTED = 130
PIPE_CLOSED = 141
ENDED_BY_SIGNAL = tuple(128 + it for it in ENDING_SIGNALS)

_IN_ASCII = {"→": "->", "←": "<-", "…": "...", "·": "-", "●": "*", "◐": "+", "○": "o", "–": "-", "█": "#"}


@contextmanager
def in_one_message() -> Iterator[None]:
    """Turn a user's mistake inside the block into one message and an exit code."""
    # The shell can close a stream, as in `raftlab lessons >&-`.
    sys.stdin = sys.stdin or open(os.devnull, encoding="utf-8")  # noqa: SIM115 (the interpreter closes it)
    sys.stdout = sys.stdout or open(os.devnull, "w", encoding="utf-8")  # noqa: SIM115
    sys.stderr = sys.stderr or open(os.devnull, "w", encoding="utf-8")  # noqa: SIM115
    _accept_every_letter()
    try:
        with _signals_as_exit():
            yield
            sys.stdout.flush()  # A closed pipe or a full disk must raise its error here, where we handle it.
    except BrokenPipeError:
        _discard_output()
        raise SystemExit(0) from None
    except KeyboardInterrupt, click.Abort:
        raise SystemExit(INTERRUPTED) from None
    except click.ClickException as error:
        from raftlab.core.screen_text import screen_text

        vars(error)["message"] = "\n".join(map(screen_text, error.message.split("\n")))
        raise
    except RaftlabError as error:
        _say(str(error))
        raise SystemExit(MISTAKE) from None
    except UnicodeEncodeError as error:  # Bytes that are not UTF-8 can only come from a file name or an argument.
        before, after = error.object[: error.start][-40:], error.object[error.start :][:40]
        near = re.split(r'[\s<>":]', before)[-1] + re.split(r'[\s<>":]', after)[0]
        _say(
            tr("a file name or an argument is not in UTF-8: {near}. Rename the file, or type the name again", near=near)
        )
        raise SystemExit(MISTAKE) from None
    except OSError as error:
        from raftlab.files import problem_text

        _discard_output()
        _say(problem_text(error))
        raise SystemExit(MISTAKE) from None
    finally:  # Without this, Ctrl+C during Python's own clean-up would print a traceback.
        atexit.register(signal.signal, signal.SIGINT, signal.SIG_DFL)


@contextmanager
def with_verdict() -> Iterator[None]:
    """Decorate a command whose exit code is a verdict. A closed pipe then gives 141, because 0 means "all is well"."""
    try:
        yield
    except BrokenPipeError:
        _discard_output()
        raise SystemExit(PIPE_CLOSED) from None


def _accept_every_letter() -> None:
    """Make the output streams replace characters that they can't encode: "→" becomes "->", and most others "?"."""

    def plain(error: UnicodeError) -> tuple[str, int]:
        assert isinstance(error, UnicodeEncodeError)
        missing = error.object[error.start : error.end]
        return "".join(_IN_ASCII.get(letter, "?") for letter in missing), error.end

    codecs.register_error("raftlab", plain)
    for stream in (sys.stdout, sys.stderr):
        reconfigure = getattr(stream, "reconfigure", None)
        if reconfigure is not None:
            reconfigure(errors="raftlab")


def _signals_as_exit() -> AbstractContextManager[None]:
    """Turn the ending signals into SystemExit, so that a command can clean up its files and the terminal."""
    is_main = threading.current_thread() is threading.main_thread()  # Only the main thread can handle signals.
    return handling(ENDING_SIGNALS if is_main else (), lambda number: sys.exit(128 + number))


def _say(message: str) -> None:
    line = message if message.startswith("raftlab ") else f"raftlab: {message}"  # not translated
    say(*line.split("\n"), err=True)


def _discard_output() -> None:
    """Discard the buffered output, so that Python's last flush doesn't fail."""
    try:
        output = sys.stdout.fileno()
    except OSError, ValueError:
        return  # A test has replaced standard output with an object that is not a file.
    nowhere = os.open(os.devnull, os.O_WRONLY)
    os.dup2(nowhere, output)
