"""Build a trace from lines, and count the used and the skipped lines.

If no line shows that a message arrived, we add a MessageDropped with the reason "unseen", one second after the sending.
Perhaps the message was lost, or perhaps its arrival was not logged.
"""

from __future__ import annotations

import gc
from collections import deque
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any, Final, Protocol

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.errors import TraceError
from raftlab.core.events import ClusterCreated, Event, MessageDropped, MessageReceived, MessageSent
from raftlab.core.origin import Doubt, Origin, PossibleBug
from raftlab.importers.printable import printable
from raftlab.importers.stamps import LAST_S
from raftlab.language import shown, tr_count

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator

    from raftlab.core.messages import AnyMessage
    from raftlab.importers.fact import Fact


@contextmanager
def without_collector() -> Iterator[None]:
    """Pause Python's garbage collector. It would waste time on the many lines that we keep in memory."""
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()


class FileReport(Struct):
    """Counts the used and the skipped lines of one file.

    `used` is the number of lines that gave events, and `events` is the number of these events. `skipped` counts all
    other lines by their reason. If raftlab skips the file as a copy, `copy_of` names the original.
    """

    file: str
    kind: str
    lines: int = 0
    used: int = 0
    events: int = 0
    skipped: dict[str, int] = {}
    copy_of: str = ""
    is_damaged: bool = False

    def skip(self, reason: str, lines: int = 1) -> None:
        """Count lines that gave no event."""
        if lines > 0:
            self.skipped[reason] = self.skipped.get(reason, 0) + lines

    def reasons(self) -> str:
        """Return the reasons for skipped lines as text, each with its count."""
        return "; ".join(skipped_lines(reason, count) for reason, count in self.skipped.items())


def skipped_lines(reason: str, count: int) -> str:
    """Return a stored reason with its number of lines: "2 lines (not about raft)"."""
    return tr_count("{count} line ({reason})", "{count} lines ({reason})", count, reason=shown(reason))


class Imported(Struct):
    """The trace of one cluster, from the files of its nodes.

    `origins[i]` is the line that `events[i]` comes from, or None. `nodes` has the names of the nodes. `unit` says what
    `at_us` counts: microseconds since 1970 ("clock"), microseconds since the start ("us"), or steps ("step"). `clocks`
    says by how many microseconds each corrected clock was ahead. `origins` keep the original time stamps. `cut_short`
    is a warning about incomplete input, or "". If `checked` is true, the events already include the broken rules.
    `ids` has etcd's ids of all nodes that the files mention. `TraceHeader` explains the other fields.
    """

    events: list[Event]
    origins: list[Origin | None]
    knows: tuple[str, ...]
    nodes: tuple[str, ...]
    unit: str
    files: list[FileReport]
    clocks: dict[str, int] = {}
    cut_short: str = ""
    checked: bool = False
    group: str = ""
    ids: tuple[str, ...] = ()
    clock_jumps: dict[str, int] = {}
    times_contradict: bool = False
    unclear_gaps: dict[str, int] = {}
    line_times_us: dict[str, list[int]] = {}
    peer_urls: dict[str, str] = {}
    client_urls: dict[str, str] = {}
    plain_clients: bool = False
    etcd_versions: tuple[str, ...] = ()
    cluster_tokens: dict[str, str] = {}
    unknown_flags: dict[str, str] = {}
    hints: tuple[PossibleBug, ...] = ()
    doubt: Doubt | None = None


UNSEEN_AFTER_US: Final = 1_000_000


class TimedLine(Protocol):
    """A line with its number and its time."""

    at_us: int

    @property
    def line(self) -> int: ...

    @property
    def stamp(self) -> str: ...


class TraceBuilder:
    """Collects the events of a trace. `now_us` and `origin` give the time and the source of the current line."""

    def __init__(self) -> None:
        self.events: list[Event] = []
        self.origins: list[Origin | None] = []
        self.nodes: dict[str, None] = {}
        self.now_us = 0
        self.origin: Origin | None = None
        self._unseen: deque[tuple[int, str, str, int]] = deque()

    def turn_to(self, at_us: int, origin: Origin | None) -> None:
        """Set the time and the origin for the next events. The time never goes back."""
        if not self.now_us <= at_us <= LAST_S * 1_000_000:  # A clock correction can go past the year 9999.
            at_us = min(max(at_us, self.now_us), LAST_S * 1_000_000)
        self.origin = None
        while self._unseen and self._unseen[0][0] <= at_us:
            self.now_us, sender, to, position = self._unseen.popleft()
            self.emit(MessageDropped, to, position, sender=sender, reason="unseen")
        self.now_us, self.origin = at_us, origin

    def add_line[S: TimedLine](self, report: FileReport, line: S, make_events: Callable[[S], str | None]) -> None:
        """Add the events of one line, and count the line in its report.

        If `make_events` adds no event, it must return the reason.
        """
        self.turn_to(line.at_us, Origin(report.file, line.line, line.stamp))
        before = len(self.events) or 1  # The event ClusterCreated belongs to no line.
        reason = make_events(line)
        report.events += max(0, len(self.events) - before)
        if self.origin in self.origins[before:]:  # The end of a process can cite an earlier line.
            report.used += 1
        else:
            assert reason, f"line {line.line} gave no event, and no reason was given"
            report.skip(reason)

    def imported(self, reports: list[FileReport], knows: tuple[str, ...], lacks: str, unit: str = "clock") -> Imported:
        """Return the whole trace. If it has no event, raise TraceError with the message `lacks`."""
        if not self.events:
            raise TraceError(lacks, file=reports[0].file)
        return Imported(self.events, self.origins, knows, tuple(self.nodes), unit, reports)

    def emit(self, kind: type[Event], node: str | None, cause: int | None = None, **fields: Any) -> int:
        """Add an event, and return its position. Before the first event, also add a ClusterCreated."""
        return self.add(kind, node, cause, fields)

    def add(self, kind: type[Event], node: str | None, cause: int | None, fields: dict[str, Any]) -> int:
        """Add an event as `emit` does, but faster: this method doesn't copy `fields`, and can change them."""
        if not self.events:
            self.events.append(ClusterCreated(self.now_us, None, None, None))
            self.origins.append(None)
        for name, value in fields.items():
            if value and type(value) is not int and not (type(value) is str and value.isprintable()):
                fields[name] = printable(value)
        if node is not None and node not in self.nodes:
            node = printable(node)
            self.nodes[node] = None
        self.events.append(kind(self.now_us, node, cause, fields.pop("rule", None), **fields))
        self.origins.append(self.origin)
        return len(self.events) - 1

    def steps(self, facts: Iterable[Fact]) -> Iterator[Fact]:
        """Yield the facts, and set each `at_us` to the number of events so far. This is for files without times."""
        for fact in facts:
            fact.at_us = len(self.events)
            yield fact

    def send(self, node: str, to: str, message: AnyMessage, cause: int | None, *, arrives: bool) -> int:
        """Add a sent message, and return its position. `arrives` means that a later line shows its arrival."""
        position = self.emit(MessageSent, node, cause, to=to, message=message)
        if not arrives:
            self._unseen.append((self.now_us + UNSEEN_AFTER_US, node, to, position))
        return position

    def arrive(self, node: str, sender: str, message: AnyMessage | None, sending: int | None) -> int:
        """Add the arrival of a message. `sending` is the position of its MessageSent, if that is known."""
        if sending is not None:
            sent = self.events[sending]
            assert isinstance(sent, MessageSent)
            self.events[sending] = replace(sent, due_us=self.now_us)
            message = sent.message
        return self.emit(MessageReceived, node, sending, sender=sender, message=message)
