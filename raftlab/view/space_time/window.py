"""A window is the part of a trace that a space-time diagram shows, with its rows and its arrows.

The time to make a window depends on the number of its events, not on the length of the trace.
"""

from __future__ import annotations

from bisect import bisect_right
from collections import Counter
from typing import TYPE_CHECKING, Final

from msgspec import Struct

from raftlab.core import events as e
from raftlab.core.messages import AppendEntriesReply
from raftlab.view.space_time.arrows import Arrow, Ending, Fate, Sending, find_arrows
from raftlab.view.space_time.lanes import LaneState, states_after, states_of
from raftlab.view.space_time.moments import Moment, begins_moment, group
from raftlab.view.space_time.words import is_quiet

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.trace import Timeline

EVERYTHING: Final = 0
WITHOUT_NOISE: Final = 1
"""EVERYTHING shows all events. WITHOUT_NOISE hides most timers, progress updates and routine messages."""

REACH: Final = 1536
"""`window_at` stops after about this many events on each side of a position."""

_FIRST_REACH: Final = 96
_LONGEST_MOMENT: Final = 64


class Row(Struct, frozen=True, gc=False):
    """A row of the diagram has what one node does at one instant, and the state of each node afterwards."""

    moment: Moment
    states: dict[str, LaneState]


class Window(Struct, frozen=True):
    """A window has the events from position `first` to `last`, prepared for a space-time diagram.

    `moments` has all rows. `listed` has the indexes of the rows that the filter keeps. `shown` has the positions of the
    events that the filter keeps. `messages` has all messages that are sent, arrive or get lost here. `before` has the
    state of each node before the first event.
    """

    first: int
    events: list[e.Event]
    moments: list[Row]
    listed: list[int]
    shown: frozenset[int]
    messages: list[Arrow]
    before: dict[str, LaneState]

    @property
    def last(self) -> int:
        """Return the position of the last event, or `first - 1` if there is none."""
        return self.first + len(self.events) - 1

    def rows(self, keep: int = -1) -> list[Row]:
        """Return the visible rows in order. Include the row with the event at position `keep`, even if it is hidden."""
        kept = self.place_of(keep)
        places = self.listed if kept is None else sorted({*self.listed, kept})
        return [self.moments[place] for place in places]

    def place_of(self, position: int) -> int | None:
        """Return the index in `moments` of the row with this event, or None if the event is outside the window."""
        if not self.first <= position <= self.last:
            return None
        return bisect_right(self.moments, position, key=lambda row: row.moment.first) - 1

    def arrows(self, keep: int = -1) -> list[Arrow]:
        """Return the visible messages. Include the message of the event at position `keep`, even if it is hidden."""
        wanted = self.shown | {keep}
        return [arrow for arrow in self.messages if arrow.sent in wanted or arrow.ends in wanted]


def taking_part(rows: Sequence[Row], arrows: Sequence[Arrow]) -> list[str]:
    """Return the nodes that do something in these rows, the busiest first. A row counts as much as two arrows."""
    lanes = [row.moment.lane for row in rows if row.moment.lane is not None]
    ends = [name for arrow in arrows for name in (arrow.source, arrow.target)]
    return [name for name, _ in Counter(2 * lanes + ends).most_common()]


def window_between(timeline: Timeline, start: int, stop: int, level: int = WITHOUT_NOISE) -> Window:
    """Return the window of the events from `start` to `stop - 1`."""
    start, stop = max(0, start), min(stop, len(timeline))
    events = timeline.events(start, stop)
    cluster = timeline.state(start - 1)
    before, flights = states_of(cluster), dict(cluster.flights)
    moments = group(events, start)
    states = states_after(cluster, moments)
    messages = find_arrows(events, start, flights)
    shown = frozenset(range(start, stop) if level == EVERYTHING else _without_noise(events, start, messages))
    rows = [Row(moment, state) for moment, state in zip(moments, states, strict=True)]
    firsts = [moment.first for moment in moments]
    # The end of the arrow already shows a lost message. No node acts then, so the filtered view needs no row.
    dropped = set() if level == EVERYTHING else {at for at in shown if type(events[at - start]) is e.MessageDropped}
    listed = sorted({bisect_right(firsts, position) - 1 for position in shown - dropped})
    return Window(start, events, rows, listed, shown, messages, before)


def window_at(
    timeline: Timeline,
    position: int,
    rows_before: int,
    rows_after: int,
    level: int = WITHOUT_NOISE,
    guess: int = _FIRST_REACH,
) -> Window:
    """Return a window around a position. If possible, it has at least the requested rows on each side.

    The window ends after about `REACH` events on each side. `guess` is the number of events to try first. A good guess,
    such as the last number that was enough, saves time.
    """
    back = ahead = max(_FIRST_REACH, min(guess, REACH))
    while True:
        start = moment_start(timeline, max(0, position - back))
        stop = min(len(timeline), position + 1 + ahead)
        window = window_between(timeline, start, stop, level)
        rows = window.rows(position)
        above = sum(row.moment.last < position for row in rows)
        short_above = above < rows_before and start > 0 and back < REACH
        short_below = len(rows) - above <= rows_after and stop < len(timeline) and ahead < REACH
        if not short_above and not short_below:
            return window
        if short_above:
            back = min(back * 2, REACH)
        if short_below:
            ahead = min(ahead * 2, REACH)


def moment_start(timeline: Timeline, position: int) -> int:
    """Return the position of the first event in the same row of the diagram as the event at `position`."""
    start = max(0, position - _LONGEST_MOMENT)
    nearby = timeline.events(start, position + 1)
    for at in range(position, start, -1):
        if begins_moment(nearby, start, at, since=at):
            return at
    return start


def _without_noise(events: Sequence[e.Event], first: int, messages: Sequence[Arrow]) -> set[int]:
    """Return the positions that WITHOUT_NOISE shows: important events, their causes and their messages."""
    shown = {
        at for at, event in enumerate(events, first) if not is_quiet(event) and type(event) is not e.MessageDropped
    }
    for at, event in enumerate(events, first):
        if at in shown and not isinstance(event, Sending | Ending):
            _show_causes(events, first, event.cause, shown)
    for arrow in messages:
        refused = isinstance(arrow.message, AppendEntriesReply) and not arrow.message.success
        if refused or arrow.sent in shown or arrow.ends in shown or _is_lost_and_matters(arrow, first):
            ends = (arrow.sent, None if arrow.fate is Fate.UNSEEN else arrow.ends)
            shown.update(at for at in ends if at is not None and at >= first)
    return shown


def _show_causes(events: Sequence[e.Event], first: int, cause: int | None, shown: set[int]) -> None:
    """Add `cause`, its own cause, and so on to `shown`. Stop at a timer, or at an event that is already there."""
    while cause is not None and cause >= first and cause not in shown:
        shown.add(cause)
        event = events[cause - first]
        cause = None if isinstance(event, e.TimerFired) else event.cause


def _is_lost_and_matters(arrow: Arrow, first: int) -> bool:
    """Return whether to show a lost message that was sent before the window begins.

    Routine messages, such as heartbeats, stay hidden.
    """
    if arrow.fate is not Fate.LOST or (arrow.sent is not None and arrow.sent >= first):
        return False
    return arrow.message is None or not arrow.message.is_routine
