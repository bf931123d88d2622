"""Format and print the output of commands, as JSON or as text."""

from __future__ import annotations

import re
import sys
import time
from contextlib import AbstractContextManager, contextmanager, nullcontext, redirect_stdout
from datetime import UTC, datetime, timedelta
from typing import Any
lazy from collections.abc import Callable, Iterator, Sequence

import click
import msgspec

from raftlab.core.screen_text import screen_text
from raftlab.core.times import format_clock, format_us, has_date
from raftlab.core.widths import cells, padded
from raftlab.files import STANDARD_OUTPUT
from raftlab.language import shown, tr
lazy from raftlab.session import Opened, open_traces
lazy from raftlab.trace import Timeline
lazy from raftlab.view.modified import modified_label, variants_of

_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)
_ROLES = {
    "follower": tr("follower"),
    "pre_candidate": tr("pre-candidate"),
    "candidate": tr("candidate"),
    "leader": tr("leader"),
}


def say(*lines: str, err: bool = False) -> None:
    """Print lines of text. Control characters are made harmless first, because a text can come from a log file."""
    for line in lines or ("",):
        click.echo(screen_text(line), err=err)


def say_note(text: str) -> None:
    """Print "note: " and a text on standard error."""
    say(tr("note: {text}", text=text), err=True)


def styled(text: str, **style: Any) -> str:
    """Make control characters in a text harmless, and then add a colour or another style with `click.style`."""
    return click.style(screen_text(text), **style)


def say_styled(line: str) -> None:
    """Print a line unchanged. All its parts must come from `styled` or `screen_text`, which make them safe."""
    click.echo(line)


def say_progress(text: str = "") -> None:
    """Overwrite the progress line on standard error. Without a text, erase that line."""
    click.echo(f"\r{screen_text(text)}\x1b[K", nl=False, err=True)


def role_word(role: str) -> str:
    """Return the translated word for a role such as "pre_candidate"."""
    return _ROLES.get(role, role)


def table(rows: Sequence[Sequence[str]], gap: str = "  ") -> list[str]:
    """Return the lines of a table with left-aligned columns."""
    widths = [max(map(cells, column)) for column in zip(*rows, strict=True)]
    return [gap.join(map(padded, row, widths)).rstrip() for row in rows]


def print_json(document: Any) -> None:
    """Print a value as one line of JSON. The output is always UTF-8, whatever the terminal's encoding is."""
    # JSON allows the control characters U+0080 to U+009F in a text, but some terminals treat them as commands.
    click.echo(re.sub(rb"\xc2([\x80-\x9f])", lambda it: b"\\u%04x" % it[1][0], msgspec.json.encode(document)))


def beside_output(path: str | None) -> AbstractContextManager[object]:
    """If `path` names standard output, redirect printed text to standard error during the `with` block."""
    return redirect_stdout(sys.stderr) if path in STANDARD_OUTPUT else nullcontext()


def json_time(time_us: int, unit: str) -> int | str | None:
    """Return a time for JSON: microseconds for a simulation, ISO 8601 for a real clock, and otherwise None."""
    if unit == "us":
        return time_us
    return iso(time_us) if unit == "clock" else None


def shown_time(time_us: int, unit: str) -> str:
    """Return a time as text: a duration for a simulation, the date and the time for a real clock, or a step number."""
    if unit == "us":
        return format_us(time_us)
    if unit == "clock":
        return iso(time_us) if has_date(time_us) else format_clock(time_us)
    return tr("step {step}", step=time_us)


def iso(time_us: int) -> str:
    """Return a time as ISO 8601 in UTC. Show microseconds only if the time is not a whole millisecond."""
    moment = _EPOCH + timedelta(microseconds=time_us)
    return moment.isoformat(timespec="microseconds" if time_us % 1000 else "milliseconds").replace("+00:00", "Z")


def open_to_read(traces: Sequence[str], kind: str | None, form: str) -> Opened:
    """Open traces or log files. Print the warnings of `warn_of_source`, and name each duplicate file.

    Raises:
        RaftlabError: A file doesn't exist, or raftlab can't read it.
    """
    opened = open_traces(traces, kind)
    warn_of_source(opened.timeline, err=form == "json")
    for file in opened.files:
        if file.copy_of not in ("", file.file):
            note = tr("note: raftlab skips {file}, because it is a copy of {other}", file=file.file, other=file.copy_of)
            say(note, err=True)
    return opened


def warn_of_source(timeline: Timeline, *, err: bool) -> None:
    """Warn if a trace is incomplete, or if it comes from a Raft with a rule switched off.

    The second warning goes to standard output, so that it stays in a saved copy of the text. With `err`, both
    warnings go to standard error.
    """
    if timeline.cut_short:
        say_note(shown(timeline.cut_short))
    if label := modified_label(variants_of(timeline)):
        say(label, err=err)


@contextmanager
def progress_bar(what: str) -> Iterator[Callable[[float], None]]:
    """Yield a function that shows a progress bar. Call it with the finished fraction of the work, from 0 to 1.

    The bar appears only in a terminal, and only after 0.5 s.
    """
    begin = time.monotonic()
    is_drawn = False

    def show(part: float) -> None:
        nonlocal is_drawn
        if sys.stderr.isatty() and time.monotonic() - begin > 0.5:
            is_drawn = True
            filled = round(part * 30)
            say_progress(f"{what} [{'█' * filled}{'·' * (30 - filled)}] {part:4.0%}")

    try:
        yield show
    finally:
        if is_drawn:
            say_progress()
