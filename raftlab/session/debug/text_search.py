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


def _lines_with(text: str, place: Callable[[str, int], str] | None, path: str) -> set[int]:
    """Return the numbers of the lines that contain the lower-case `text`, or whose `place` is this text."""
    from raftlab.importers.source import Source  # A raftlab trace needs no importer.

    digits = text.rpartition(":")[2][:20]  # `int` refuses thousands of digits.
    named = int(digits) if place and digits.isdecimal() and place(path, int(digits)).lower() == text else None
    try:
        check_readable(path, TraceError)
        source = Source(path)
        is_text = not source.is_binary or source.head.startswith((BOM_UTF16_LE, BOM_UTF16_BE))
        # Without its zeros, English UTF-16 text is ASCII.
        lines = ((number, it.replace(b"\0", b"")) for number, it in source.lines()) if is_text else ()
        return {number for number, line in lines if number == named or text in line.decode("utf-8", "replace").lower()}
    except TraceError, OSError:
        return set()


class LineMatcher(TextMatcher):
    """This matcher finds the events whose sentence or log line contains a text. It reads each log file only once.

    A caller that shows the lines of the user's files passes `place`. It gives a line a name, such as "n2.log:100".
    Then this name matches, too. A matching line counts only for the positions that `accepts` allows.
    `lines_in(file)` returns the numbers of all matching lines, including lines without an event.
    """

    def __init__(
        self,
        text: str,
        timeline: Timeline,
        *required: Alternatives,
        place: Callable[[str, int], str] | None = None,
        accepts: Callable[[int], bool] = lambda _: True,
    ) -> None:
        super().__init__(text, timeline.sentences(describe), *required)
        self.lines_in = cache(partial(_lines_with, text.lower(), place))
        self._reads_lines = place is not None or _reads_lines(timeline)
        self._accepts = accepts

    def among(self, timeline: Timeline, positions: Sequence[int]) -> list[int]:
        found = super().among(timeline, positions)
        if not self._reads_lines:
            return found
        in_lines = (at for at in positions if (it := timeline.origin(at)) and it.line in self.lines_in(it.file))
        return sorted({*found, *filter(self._accepts, in_lines)})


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
