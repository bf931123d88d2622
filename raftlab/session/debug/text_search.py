"""Search the events for a text or a condition. The search works in short pieces, so the screen doesn't freeze."""

from __future__ import annotations

from codecs import BOM_UTF16_BE, BOM_UTF16_LE
from time import perf_counter
from typing import TYPE_CHECKING

from raftlab.core.errors import TraceError
from raftlab.files import check_readable
from raftlab.language import tr
from raftlab.trace.search import TextMatcher, sweep
from raftlab.view.describe import describe

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from raftlab.session.opening import Opened
    from raftlab.trace import Timeline
    from raftlab.trace.postings import Alternatives
    from raftlab.trace.search import Matcher


def _lines_with(text: str, path: str, named: int | None = None) -> set[int]:
    """Return the numbers of the lines that contain the lower-case `text`, and the line `named` if it exists."""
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
        self._lines: dict[str, set[int]] = {}

    def lines_in(self, file: str) -> set[int]:
        """Return the numbers of all matching lines of a log file, including lines without an event."""
        if file not in self._lines:
            self._lines[file] = _lines_with(self._needle, file)
        return self._lines[file]

    def add_line(self, file: str, number: int) -> None:
        """Let a line match even if it doesn't contain the text."""
        self._lines[file] = _lines_with(self._needle, file, number)

    def among(self, timeline: Timeline, positions: Sequence[int]) -> list[int]:
        return sorted({*super().among(timeline, positions), *self._in_lines(timeline, positions)})

    def _in_lines(self, timeline: Timeline, positions: Sequence[int]) -> list[int]:
        """Return the positions whose log line matches."""
        if not _reads_lines(timeline):
            return []
        return [at for at in positions if (it := timeline.origin(at)) and it.line in self.lines_in(it.file)]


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
        return tr("raftlab can't read standard input again. To search its log lines, save them in a file.")
    return tr("Only some log lines become events. To search all lines, use grep.")


class TextSearch:
    """Looks for the next (`way` 1) or previous (`way` -1) event that `matcher` accepts.

    `text` names the search in the status line. `found` is the position of the match. `over` means that the search has
    ended. If the trace is still loading, the search waits.
    """

    def __init__(self, timeline: Timeline, text: str, matcher: Matcher, start: int, way: int) -> None:
        self.text, self.way = text, way
        self.found: int | None = None
        self.over = False
        self._timeline, self._matcher = timeline, matcher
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
            self._at, matches = block
            if matches:
                self.found, self.over = matches[0], True
                return
            if perf_counter() >= until:
                return

    def _sweep_the_rest(self) -> Iterator[tuple[int, list[int]]]:
        """Return an iterator over the remaining loaded blocks. It yields where each block ends, and its matches."""
        if self.way > 0:
            return sweep(self._timeline, self._matcher, self._at, len(self._timeline), 1)
        return sweep(self._timeline, self._matcher, 0, self._at, -1)
