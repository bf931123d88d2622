"""Format and print the output of commands, as JSON or as text."""

from __future__ import annotations

import sys
import time
from contextlib import AbstractContextManager, contextmanager, nullcontext, redirect_stdout
from datetime import UTC, datetime, timedelta
from typing import TYPE_CHECKING, Any

import click
import msgspec

from raftlab.core.screen_text import screen_text
from raftlab.core.times import format_us
from raftlab.core.widths import cells, padded
from raftlab.files import STANDARD_OUTPUT
from raftlab.language import listed, shown, tr

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    from raftlab.session import Opened
    from raftlab.trace import Timeline

_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_ROLES = {
    "follower": tr("follower"),
    "pre_candidate": tr("pre-candidate"),
    "candidate": tr("candidate"),
    "leader": tr("leader"),
}


def say(*lines: str, err: bool = False) -> None:
    """Print lines of text. Every text of the command line goes through here, so this is where it is cleaned."""
    for line in lines or ("",):
        click.echo(screen_text(line), err=err)


def styled(text: str, **style: Any) -> str:
    """Return a clean text with a colour or another style of `click.style`."""
    return click.style(screen_text(text), **style)


def say_styled(line: str) -> None:
    """Print a line whose parts come from `styled` or `screen_text`."""
    click.echo(line)


def say_progress(text: str = "") -> None:
    """Replace the last line of the terminal. Without a text, remove it."""
    click.echo(f"\r{screen_text(text)}\x1b[K", nl=False, err=True)


def role_word(role: str) -> str:
    """Return the word for a role, from its name in JSON."""
    return _ROLES.get(role, role)


def table(rows: Sequence[Sequence[str]]) -> list[str]:
    """Return the lines of a table whose cells begin below each other."""
    widths = [max(map(cells, column)) for column in zip(*rows, strict=True)]
    return ["  ".join(map(padded, row, widths)).rstrip() for row in rows]


def print_json(document: Any) -> None:
    """Print a document on one line, exactly as it is: JSON is always UTF-8, whatever the terminal speaks."""
    click.echo(msgspec.json.encode(document))


def beside_trace(trace: str | None) -> AbstractContextManager[object]:
    """Print what is said in this block on standard error if the trace itself goes to standard output."""
    return redirect_stdout(sys.stderr) if trace in STANDARD_OUTPUT else nullcontext()


def json_time(time_us: int, unit: str) -> int | str | None:
    """Return a time for JSON: simulated microseconds, ISO 8601 for a real clock, or None."""
    if unit == "us":
        return time_us
    return iso(time_us) if unit == "clock" else None


def shown_time(time_us: int, unit: str) -> str:
    """A time as people read it."""
    if unit == "us":
        return format_us(time_us)
    return iso(time_us) if unit == "clock" else tr("step {step}", step=time_us)


def iso(time_us: int) -> str:
    """ISO 8601 in UTC, in milliseconds, or microseconds where the source has them."""
    moment = _EPOCH + timedelta(microseconds=time_us)
    return moment.isoformat(timespec="microseconds" if time_us % 1000 else "milliseconds").replace("+00:00", "Z")


def open_to_read(traces: Sequence[str], kind: str | None, form: str) -> Opened:
    """Open traces or foreign logs, and say what a person must know of them (see `warn_of_source`).

    Raises:
        RaftlabError: a file isn't there, or can't be understood.
    """
    from raftlab.session import open_traces

    opened = open_traces(traces, kind)
    warn_of_source(opened.timeline, form)
    for file in opened.files:
        if file.is_copy:
            say(
                tr("note: {file} isn't read: it has {reason}", file=file.file, reason=listed(map(shown, file.skipped))),
                err=True,
            )
    return opened


def warn_of_source(timeline: Timeline, form: str) -> None:
    """Warn on standard error if a trace is incomplete. Print the label "modified Raft" above the text, so that copies
    keep it. With JSON, the label goes to standard error."""
    from raftlab.view.modified import modified_label, variants_of

    if timeline.cut_short:
        say(tr("note: {text}", text=shown(timeline.cut_short)), err=True)
    label = modified_label(variants_of(timeline))
    if label:
        say(label, err=form == "json")


@contextmanager
def progress_bar(what: str) -> Iterator[Callable[[float], None]]:
    """Show progress on standard error if the work takes long. The function takes the part that is done (0 to 1)."""
    begin = time.monotonic()
    is_drawn = False

    def show(part: float) -> None:
        nonlocal is_drawn
        if sys.stderr.isatty() and time.monotonic() - begin > 0.5:
            is_drawn = True
            filled = round(part * 30)
            sys.stderr.write(f"\r{what} [{'█' * filled}{'·' * (30 - filled)}] {part:4.0%}")
            sys.stderr.flush()

    try:
        yield show
    finally:
        if is_drawn:
            sys.stderr.write("\r\x1b[K")
            sys.stderr.flush()
