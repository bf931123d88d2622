"""Parse a place in a trace that a user types: an event's number, a time, or a line of a file."""

from __future__ import annotations

import re
from collections.abc import Callable
from contextlib import suppress
from itertools import chain
from pathlib import Path
from typing import TYPE_CHECKING, Final

from raftlab.core.errors import RaftlabError
from raftlab.language import sentences, tr
from raftlab.session.time_of_day import typed_time_us

if TYPE_CHECKING:
    from raftlab.trace import Timeline

_LINE: Final = re.compile(r"(?i)(?:line|第) *(\d{1,12}) *行?")
"""Matches "line 7", in English or in Chinese."""
_FILE_AND_LINE: Final = re.compile(r"(?i)(.*[^\d:]|.*\.[a-z].*|[a-z][\w-]*): *(\d{1,12}) *行?")
"""Matches "run.jsonl:7", "run.jsonl.1:7" and "n1:7", but not a time such as "19:50"."""


def parse_place(text: str, timeline: Timeline) -> int:
    """Parse an event's number, a time or a line of a file. Return the position of the event there.

    Raises:
        RaftlabError: the text names no place, the time is ambiguous, or the trace has no times.
    """
    with suppress(ValueError):
        return max(-1, min(int(text), len(timeline) - 1))
    line_advice = ""
    if not timeline.header.is_simulation and (found := _FILE_AND_LINE.fullmatch(text.strip())):
        return _position_of_line(found[1], int(found[2]), timeline)
    if timeline.header.is_own_raft:
        if found := _LINE.fullmatch(text.strip()):
            return _position_of_line("", int(found[1]), timeline)
        line_advice = tr("Or type a line, such as `line 7`.")
    unit = timeline.header.unit
    if unit == "step":
        raise RaftlabError(sentences(tr("These logs have no times. Type the number of an event."), line_advice))
    if (position := position_at(text, timeline)) is not None:
        if position < 0 and ":" in text:
            raise RaftlabError(tr("This time is before the first event. Check the date and the time zone."))
        return position
    advice = tr("Type the number of an event, or a time such as 2.5s or 250ms.")
    if unit == "clock":
        advice = tr("Type the number of an event, or a time such as 19:50:36.070 or 2.5s (after the start).")
    raise RaftlabError(sentences(tr("{text!r} is neither an event nor a time.", text=text), advice, line_advice))


def _position_of_line(file: str, line: int, timeline: Timeline) -> int:
    """Return the position of the last event up to a line. `file` can be "" if the recording has only one file."""
    origins = {at: it for at in range(len(timeline)) if (it := timeline.origin(at))}
    files = {it.file for it in origins.values()}
    exact = [it for it in files if Path(it) == Path(file)]
    named = exact or [it for it in files if not file or f"/{it}".endswith(f"/{Path(file)}")]
    named = named or [it for it in files if Path(it).name.partition(".")[0] == file]
    if len(named) != 1:
        advice = tr("Type a file and a line, such as `{file}:{line}`.", file=max(files, default=""), line=line)
        raise RaftlabError(sentences("" if named else tr("No event comes from a file with this name."), advice))
    earlier = ((it.line, at) for at, it in origins.items() if it.file == named[0] and it.line <= line)
    return max(earlier, default=(0, -1))[1]


def position_at(text: str, timeline: Timeline, skips: Callable[[int], bool] = lambda position: False) -> int | None:
    """Return the position of the last event up to a typed time, or None if `text` is not a valid time here.

    A time of day without a fraction, such as "12:00:05", prefers the first event in this second.
    `skips` says which events the user doesn't see.
    """
    if timeline.header.unit == "step":
        return None
    try:
        typed_us = typed_time_us(text, timeline)
    except ValueError:
        return None
    if re.search(r":\d\d[.,]\d{3}(?!\d)", text):  # The screen cuts the microseconds off.
        typed_us += 999
    position, second = timeline.index_at(typed_us), range(0)
    if ":" in text and not re.search("[.,]", text):
        second = range(timeline.index_at(typed_us - 1) + 1, timeline.index_at(typed_us + 999_999) + 1)
    return next((it for it in chain(second, range(position, 0, -1)) if not skips(it)), position)
