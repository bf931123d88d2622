"""A window is a part of a timeline. It has moments as rows, messages as arrows, and the lanes' states at each row.

The work depends on the number of events in the window, not on the length of the trace. `window_at` reads about
`REACH` events before and after a position, or fewer.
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
from raftlab.view.space_time.moments import Moment, begins, group
from raftlab.view.space_time.words import is_quiet

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.trace import Timeline

EVERYTHING: Final = 0
WITHOUT_NOISE: Final = 1
"""EVERYTHING shows all events. WITHOUT_NOISE hides timers, a leader's progress data, and routine messages."""

REACH: Final = 1536
"""A window reaches about this many events before and after a position, at most."""

_FIRST_REACH: Final = 96
_LONGEST_MOMENT: Final = 64


class Row(Struct, frozen=True, gc=False):
    """A row has one moment, and the state of each lane after this moment."""

    moment: Moment
    states: dict[str, LaneState]


class Window(Struct, frozen=True):
    """A window has the events `first` to `last` of a timeline, with their places in the picture.

    `moments` are all rows. `listed` are the places of the rows that the filter leaves, and `shown` their positions.
    `messages` are all messages that are sent or end here. `before` says how the lanes look before the first event.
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
        """Return the visible rows in order. The moment of the event `keep` is always among them."""
        kept = self.place_of(keep)
        places = self.listed if kept is None else sorted({*self.listed, kept})
        return [self.moments[place] for place in places]

    def place_of(self, position: int) -> int | None:
        """Return the place of an event's moment in `moments`."""
        if not self.first <= position <= self.last:
            return None
        return bisect_right(self.moments, position, key=lambda row: row.moment.first) - 1

    def arrows(self, keep: int = -1) -> list[Arrow]:
        """Return the visible messages. A message that the event `keep` sends or receives is always among them."""
        wanted = self.shown | {keep}
        return [arrow for arrow in self.messages if arrow.sent in wanted or arrow.ends in wanted]


def taking_part(rows: Sequence[Row], arrows: Sequence[Arrow]) -> list[str]:
    """Return the nodes that do something in these rows, the busiest first."""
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
    """Return a window with this many rows before and after a position, if `REACH` events have so many.

    Args:
        guess: the number of events to try first. The number that was enough last time saves a second try.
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
        back, ahead = min(back * 2, REACH) if short_above else back, min(ahead * 2, REACH) if short_below else ahead


def moment_start(timeline: Timeline, position: int) -> int:
    """Return the position at which an event's moment begins."""
    start = max(0, position - _LONGEST_MOMENT)
    nearby = timeline.events(start, position + 1)
    for at in range(position, start, -1):
        if begins(nearby[at - start], nearby[at - start - 1], at, nearby, start):
            return at
    return start


def _without_noise(events: Sequence[e.Event], first: int, messages: Sequence[Arrow]) -> set[int]:
    """Return the positions that stay without noise: important events, their causes, and both ends of their messages."""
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
    """Add the chain of causes. Stop at an event that is already visible, or at a timer."""
    while cause is not None and cause >= first and cause not in shown:
        shown.add(cause)
        event = events[cause - first]
        cause = None if isinstance(event, e.TimerFired) else event.cause


def _is_lost_and_matters(arrow: Arrow, first: int) -> bool:
    """Return whether a message was sent before the window, gets lost, and is not known to be routine."""
    if arrow.fate is not Fate.LOST or (arrow.sent is not None and arrow.sent >= first):
        return False
    return arrow.message is None or not arrow.message.is_routine
