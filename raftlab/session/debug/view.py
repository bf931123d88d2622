"""Collect the data that a debugger shows for one event of a run."""

from __future__ import annotations

from bisect import bisect_right
from typing import TYPE_CHECKING, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.core.events import MessageDropped, NodeCrashed, VoteRefused
from raftlab.core.log import UNKNOWN
from raftlab.core.model import Role
from raftlab.core.times import format_span
from raftlab.language import sentences, tr
from raftlab.view.describe import describe
from raftlab.view.message_words import message_name

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from raftlab.core.events import Event
    from raftlab.core.model import Cluster
    from raftlab.diagnose import Diagnosis
    from raftlab.session.debug.event_index import EventIndex, Listing
    from raftlab.session.debug.workbench import Workbench
    from raftlab.trace import Timeline

    Corrections = Sequence[tuple[Event, range]]  # See `DiagnosedRun.corrections`.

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


class DebugView(Struct, frozen=True):
    """One event of a run, with all data that a debugger needs to show it.

    Attributes:
        position: The position of `event`. Before the first event, it is -1, and `event` is None.
        cluster: The state after the event, from `shown_state`.
        causes: The keys are the positions of the event and of its causes. A value says why that event matters.
        term: The term of the event's node, or 0 if it is unknown.
        level: The event list shows only events with at least this importance. `FILTERS[level]` names them.
        listing: If the user has typed criteria for the list, this has the matching events.
        corrections: Changes to the status of nodes that only the diagnosis knows, such as a crash without a log line.
        search_text: The list highlights this text.
        node: The user has chosen this node for the terminal's tab "node".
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
    level: int
    listing: Listing | None
    corrections: Corrections
    search_text: str = ""
    node: str | None = None
    diagnosis: Diagnosis | None = None

    @property
    def sentence(self) -> str:
        """Return the sentence that describes the event."""
        return tr("Nothing has happened yet.") if self.event is None else self.words_at(self.position)

    def words_at(self, position: int) -> str:
        """Return the sentence for an event."""
        return words_of_event(self.timeline, position, self.corrections)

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

        Above the first row, the result is -1. Below the last row, it is the last listed event. Moving down in an empty
        list gives None.
        """
        listed, row = self.listed, self.row_of(self.position)
        wanted = row + way * rows
        if way < 0 and row >= 0 and listed[row] != self.position:
            wanted += 1  # The list hides the current event, so `row` is already one row above it.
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


def words_of_event(timeline: Timeline, position: int, corrections: Corrections) -> str:
    """Return the sentence for the event at `position`. For an "unseen" message, name the message."""
    event = corrected_event(timeline, position, corrections)
    if isinstance(event, MessageDropped) and event.reason == "unseen" and event.cause is not None:
        sent = timeline.event(event.cause)
        message, span = message_name(getattr(sent, "message", None)), format_span(event.at_us - sent.at_us)
        text = tr(
            "raftlab can't tell what happened to a message. {span} ago, {sender} sent {message}. "
            "No log line shows whether {node} got it. Log files leave out many messages."
        )
        return text.format(node=event.node, message=message, sender=event.sender, span=span)
    if isinstance(event, VoteRefused) and timeline.origin(position):
        nodes = timeline.state(position).nodes
        winner, voter = nodes.get(event.candidate), nodes.get(event.node or "")
        if winner and voter and winner.role is Role.LEADER and winner.current_term == voter.current_term is not UNKNOWN:
            won = tr("{node} has already won term {term}.", node=event.candidate, term=winner.current_term)
            return sentences(won, words_of(event))
    return words_of(event)


def corrected_event(timeline: Timeline, position: int, corrections: Corrections) -> Event:
    """Return an event. An "unseen" message counts as lost if its receiver was down."""
    event = timeline.event(position)
    if isinstance(event, MessageDropped) and event.reason == "unseen" and event.cause is not None:
        crashes = (where for it, where in corrections if isinstance(it, NodeCrashed) and it.node == event.node)
        if any(event.cause in where and position in where for where in crashes):
            return replace(event, reason="down")
    return event
