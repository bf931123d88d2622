"""Collect the data that the debugger shows for one event of a run."""

from __future__ import annotations

import re
from bisect import bisect_right
from functools import lru_cache
from itertools import chain, islice
from typing import TYPE_CHECKING, Any, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.errors import TraceError
from raftlab.core.etcd_flags import FORCED_START
from raftlab.core.events import MessageDropped, NodeCrashed, NodeObserved, SourceNoted
from raftlab.core.log import UNKNOWN
from raftlab.core.model import UP
from raftlab.files import check_readable
from raftlab.language import tr
from raftlab.trace.why import explain
from raftlab.view.describe import describe

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from raftlab.core.events import Event
    from raftlab.core.model import Cluster
    from raftlab.diagnose import Diagnosis
    from raftlab.session import Lane
    from raftlab.session.event_index import EventIndex
    from raftlab.session.event_list import Listing
    from raftlab.session.workbench import Workbench
    from raftlab.trace import Timeline

EFFECTS: Final = 6
EFFECTS_WITHIN: Final = 400
"""The debugger looks for an event's effects in the next EFFECTS_WITHIN events. It shows at most EFFECTS of them."""
FILTERS: Final = (
    tr("all events"),
    tr("no timers or heartbeats"),
    tr("no timers or messages"),
    tr("elections, commits, faults"),
)
"""These are the names of the event list's filters, from level 0 to level 3."""
_LINES_AT_ONCE: Final = 1000


class View(Struct, frozen=True):
    """A view has the event at `position` (-1: before the first one), and the cluster after this event.

    The keys of `causes` are the positions of the event and its causes. Each value explains why that event matters.
    `term` is the term of the event's node. `level` is the lowest importance that the event list shows. `listing` has
    the events that match the user's criteria. `needle` is the text that the user searched for. The debugger shows the
    details of `node`. `down` has the crashes and pauses that only the diagnosis found.
    """

    timeline: Timeline
    position: int
    now_us: int
    cluster: Cluster
    event: Event | None
    causes: Mapping[int, str]
    term: int
    event_index: EventIndex
    workbench: Workbench
    level: int = 0
    listing: Listing | None = None
    needle: str = ""
    node: str | None = None
    diagnosis: Diagnosis | None = None
    down: Sequence[tuple[Event, range]] = ()

    @property
    def sentence(self) -> str:
        """Return the sentence that describes the event."""
        return tr("Nothing has happened yet.") if self.event is None else self.words_at(self.position)

    def words_at(self, position: int) -> str:
        """Return the sentence for an event."""
        return words_of(self.event_at(position))

    def event_at(self, position: int) -> Event:
        """Return an event. An "unseen" message counts as lost if its receiver was down."""
        event = self.timeline.event(position)
        if isinstance(event, MessageDropped) and event.reason == "unseen" and event.cause is not None:
            ends = (where for it, where in self.down if isinstance(it, NodeCrashed) and it.node == event.node)
            if any(event.cause in where and position in where for where in ends):
                event = replace(event, reason="down")
        return event

    @property
    def listed(self) -> Sequence[int]:
        """Return the positions of the events in the filtered list. The list can still grow (see `is_behind`)."""
        return self.event_index.listed(self.level) if self.listing is None else self.listing.positions

    @property
    def effects(self) -> list[int]:
        """Return the positions of the first events that the current event caused."""
        start = self.position + 1
        nearby = enumerate(self.timeline.events(start, start + EFFECTS_WITHIN), start)
        return [place for place, event in nearby if event.cause == self.position][:EFFECTS]

    def step(self, way: int, rows: int = 1) -> int | None:
        """Go `rows` rows down (`way` 1) or up (`way` -1) in the list, and return the position of the event there.

        Above the first row, the result is -1. Below the last row, the result is the last event. Moving down in an empty
        list gives None.
        """
        listed, row = self.listed, self.row_of(self.position)
        on_row = row >= 0 and listed[row] == self.position
        wanted = row + way * rows if way > 0 or on_row else row - rows + 1
        if not listed or wanted < 0:
            return -1 if way < 0 else None
        return listed[min(wanted, len(listed) - 1)]

    def row_of(self, position: int) -> int:
        """Return the row of the last listed event at or before `position`, or -1 if there is none."""
        return bisect_right(self.listed, position) - 1

    @property
    def is_behind(self) -> bool:
        """Return whether the list can still get more events."""
        if self.listing is not None:
            return self.listing.behind
        return self.event_index.behind or not len(self.timeline)


def words_of(event: Event) -> str:
    """Return the sentence that describes an event, without backticks."""
    return describe(event).replace("`", "")


def with_corrections(cluster: Cluster, position: int, down: Sequence[tuple[Event, range]]) -> Cluster:
    """Return the cluster, changed by the crashes and pauses that the diagnosis found (see `down_ranges`)."""
    for event, positions in down:
        node = cluster.nodes.get(event.node or "") if position in positions else None
        should_run = isinstance(event, NodeObserved)  # The other corrections stop the node.
        if node and (node.status in (UP, UNKNOWN)) != should_run:
            cluster = cluster.copy()
            event.evolve(cluster)
    return cluster


def look(
    lane: Lane, event_index: EventIndex, workbench: Workbench, down: Sequence[tuple[Event, range]] = (), **more: Any
) -> View:
    """Return the view of the current event of a run. `more` has further fields of `View`."""
    timeline, position, cluster, event = lane.timeline, lane.position, lane.state(), lane.event()
    causes = {reason.position: reason.words for reason in explain(timeline, position)} if event is not None else {}
    node = cluster.nodes.get(event.node or "") if event is not None else None
    cluster = with_corrections(cluster, position, down)
    if node and isinstance(event, SourceNoted) and event.text == FORCED_START:  # The restart is only the next event.
        cluster = cluster.copy()
        NodeObserved(event.at_us, node.name, None, None, status=UP).evolve(cluster)
    term = 0 if node is None or node.current_term is UNKNOWN else node.current_term
    return View(
        timeline,
        position,
        lane.now_us,
        cluster,
        event,
        causes,
        term,
        event_index,
        workbench,
        down=down,
        **more,
    )


@lru_cache(maxsize=64)
def line_of(path: str, number: int, stamp: str = "", *, is_trusted: bool = False) -> str:
    """Return a line of a log file. If raftlab can't read the line, return a sentence that says why.

    The line must have the time `stamp`. A line without a time, such as a panic, gets its time from an earlier line.
    A trace can name any file, such as a private key. So the file and the line must both look like a log.
    Set `is_trusted` only if the user has opened this file.
    """
    from raftlab.importers.source import Source  # A raftlab trace needs no importer.

    try:
        check_readable(path, TraceError)
        source = Source(path)
        if source.binary:
            return tr("This line isn't text.")
        lines = _lines(path, source.size, max(0, number - 1) // _LINES_AT_ONCE)
        if number not in lines:
            return tr("The file has no line {number}. Perhaps the file has changed.", number=number)
        if not (is_trusted or _is_log_line(lines[number], source.head)):
            return tr("raftlab can't tell whether this is a log line. To see the line, open the file itself.")
        if _has_time(lines[number], (line for _, line in islice(source.lines(), number)), stamp):
            return lines[number].decode("utf-8", "replace").strip()
    except (TraceError, OSError) as error:
        return str(error)
    except ValueError:  # The name has a zero byte.
        return str(TraceError(tr("there is no such file"), file=path))
    return tr("raftlab can't find the event's time ({stamp}) here. Perhaps the file has changed.", stamp=stamp)


def lines_around(path: str, number: int, count: int) -> dict[int, str]:
    """Return a line of a text file that the user has opened, and up to `count` lines before and after it."""
    from raftlab.importers.source import Source

    try:
        source = Source(path)
        numbers = () if source.binary else range(max(1, number - count), number + count + 1)
        blocks = {it: _lines(path, source.size, (it - 1) // _LINES_AT_ONCE) for it in numbers}
    except (TraceError, OSError):
        return {}  # `line_of` says what is wrong.
    return {it: lines[it].decode("utf-8", "replace").strip() for it, lines in blocks.items() if it in lines}


def _is_log_line(line: bytes, head: bytes) -> bool:
    """Return whether the file's `head` has a known format, and the line has a time or a known format."""
    from raftlab.importers.registry import detect
    from raftlab.importers.stamps import STAMP

    return bool(detect(head) and (STAMP.search(line.decode("utf-8", "replace")) or detect(line)))


def _has_time(line: bytes, earlier: Iterable[bytes], stamp: str) -> bool:
    """Return whether a line, or one of the `earlier` lines, has the time `stamp`."""
    from raftlab.importers.etcd.log.envelopes import peeled
    from raftlab.importers.stamps import micros

    # An importer can add a time zone to the stamp, or make the stamp from a number of seconds or microseconds.
    forms = [re.sub(r"(Z|[+-]\d\d:?\d\d)$", "", stamp).encode()]
    if at_us := micros(stamp):
        forms.append(b"%d" % (at_us // 1_000_000))
    message = peeled(line)[0]  # journald can store a message as a list of numbers.
    return any(form in text for text in chain([line, message], earlier) for form in forms)


@lru_cache(maxsize=9)
def _lines(path: str, size: int, block: int) -> dict[int, bytes]:
    """Return a block of lines by their numbers. `size` is in the cache key, so raftlab reads a grown file again."""
    from raftlab.importers.source import Source

    first = min(block * _LINES_AT_ONCE, 1 << 30)
    return dict(islice(Source(path).lines(), first, first + _LINES_AT_ONCE))
