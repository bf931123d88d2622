"""Search the events for a text or a condition. The search works in short pieces, so the screen doesn't freeze."""

from __future__ import annotations

from codecs import BOM_UTF16_BE, BOM_UTF16_LE
from functools import cache, partial
from time import perf_counter
from typing import TYPE_CHECKING

from raftlab.core.errors import TraceError
from raftlab.files import check_readable
from raftlab.language import tr
from raftlab.trace.search import TextMatcher, sweep
from raftlab.view.describe import describe

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    from raftlab.session.opening import Opened
    from raftlab.trace import Timeline
    from raftlab.trace.postings import Alternatives
    from raftlab.trace.search import Matcher


def _lines_with(text: str, path: str, named: int | None = None) -> set[int]:
    """Return the numbers of the lines that contain the lower-case `text`, if the file can be read.

    The line `named` always matches.
    """
    from raftlab.importers.source import Source  # A raftlab trace needs no importer.

    try:
        check_readable(path, TraceError)
        source = Source(path)
        is_text = not source.is_binary or source.head.startswith((BOM_UTF16_LE, BOM_UTF16_BE))
        # Without its zeros, English UTF-16 text is ASCII.
        lines = ((number, it.replace(b"\0", b"")) for number, it in source.lines()) if is_text else ()
        return {number for number, line in lines if number == named or text in line.decode("utf-8", "replace").lower()}
    except (TraceError, OSError):
        return set()


class LineMatcher(TextMatcher):
    """This matcher finds the events whose sentence or log line contains a text. It reads each log file only once."""

    def __init__(self, text: str, timeline: Timeline, *required: Alternatives) -> None:
        super().__init__(text, timeline.sentences(describe), *required)
        self._lines_in = cache(partial(_lines_with, text.lower()))

    def among(self, timeline: Timeline, positions: Sequence[int]) -> list[int]:
        found = super().among(timeline, positions)
        if not _reads_lines(timeline):
            return found
        in_lines = (at for at in positions if (it := timeline.origin(at)) and it.line in self._lines_in(it.file))
        return sorted({*found, *in_lines})


def _reads_lines(timeline: Timeline) -> bool:
    """Return whether the search also reads the original lines. It does so only if the user has opened log files.

    We don't open the files that a saved trace names, because one could be a private key. And we don't search a
    recording of a student's Raft, because a word such as "commit" would match every line.
    """
    return not (timeline.is_from_file or timeline.header.is_own_raft or timeline.header.is_simulation)


def search_limit(timeline: Timeline, opened: Opened | None) -> str:
    """Return a sentence that says what a `LineMatcher` can't find."""
    if not _reads_lines(timeline):
        return tr("raftlab searches only the event sentences.")
    if opened and opened.input_copy:
        return tr("raftlab can't read stdin again. To search its log lines, save them in a file.")
    return tr("Only some log lines become events. To search all lines, use grep.")


class TextSearch:
    """Looks for the next (`way` 1) or previous (`way` -1) event that `matcher` accepts.

    Without a matcher, the event's sentence must contain `text`. `found` is the position of the match. `over` means that
    the search has ended. If the trace is still loading, the search waits.

    `place` makes a name such as "n2.log:100" from a file and a line number. With `place`, the search also looks at each
    event's line in the log file. A line matches if it contains the text, or if the text is the line's name. The events
    for which `is_hidden` is true don't count as events of a line.
    """

    def __init__(
        self,
        timeline: Timeline,
        text: str,
        start: int,
        way: int,
        *,
        matcher: Matcher | None = None,
        place: Callable[[str, int], str] | None = None,
        is_hidden: Callable[[int], bool] = lambda _: False,
    ) -> None:
        self.text, self.way = text, way
        self.found: int | None = None
        self.over = False
        self._timeline, self._place, self._is_hidden = timeline, place, is_hidden
        self._lines: dict[str, set[int]] = {}
        self._matcher: Matcher = matcher or TextMatcher(text, timeline.sentences(describe))
        self._begin = self._at = start + 1 if way > 0 else start
        self._sweep = self._sweep_the_rest()

    @property
    def words(self) -> str:
        """Return a status line with the search text and the progress."""
        whole = len(self._timeline) - self._begin if self.way > 0 else self._begin
        part = abs(self._at - self._begin) / max(1, whole)
        return tr("searching for {what!r} {part:.0%} · esc stops", what=self.text, part=part)

    def step(self, budget_s: float = 0.02) -> None:
        """Continue the search for about `budget_s` seconds.

        Raises:
            QueryError: the predicate uses a name that doesn't exist.
            TraceError: raftlab can't read a part of the trace.
        """
        until = perf_counter() + budget_s
        while not self.over:
            block = next(self._sweep, None)
            if block is None:
                if self.way > 0 and (not self._timeline.complete or self._at < len(self._timeline)):
                    self._sweep = self._sweep_the_rest()
                    return
                self.over = True
                return
            end, matches = block
            if self._place:
                in_lines = filter(self._line_matches, range(min(self._at, end), max(self._at, end)))
                matches = sorted({*matches, *in_lines}, reverse=self.way < 0)
            self._at = end
            if matches:
                self.found, self.over = matches[0], True
                return
            if perf_counter() >= until:
                return

    def lines_in(self, file: str) -> set[int]:
        """Return the numbers of all matching lines of a log file, including lines without an event."""
        if self._place and file not in self._lines:
            text = self.text.lower()
            digits = text.rpartition(":")[2][:20]  # `int` refuses thousands of digits.
            named = int(digits) if digits.isdecimal() and self._place(file, int(digits)).lower() == text else None
            self._lines[file] = _lines_with(text, file, named)
        return self._lines.get(file, set())

    def _line_matches(self, position: int) -> bool:
        origin = self._timeline.origin(position)
        if origin is None or origin.line not in self.lines_in(origin.file) or self._is_hidden(position):
            return False
        # If one line gave several events in a row, only the first event counts as a match.
        earlier = (it for it in reversed(range(position)) if not self._is_hidden(it))
        before = next(map(self._timeline.origin, earlier), None)
        return before is None or (before.file, before.line) != (origin.file, origin.line)

    def _sweep_the_rest(self) -> Iterator[tuple[int, list[int]]]:
        """Return an iterator over the remaining loaded blocks. It yields where each block ends, and its matches."""
        if self.way > 0:
            return sweep(self._timeline, self._matcher, self._at, len(self._timeline), 1)
        return sweep(self._timeline, self._matcher, 0, self._at, -1)
