"""Export a range of events as a space-time diagram in one SVG file. It is meant for papers and incident reports.

Time runs downwards. Each node is a vertical band in the colour of its term, and a number marks each new term. The band
is wide for a leader, striped for a candidate, and dotted while the node is down. Messages are arrows with labels. The
times are on the left, and the sentences are on the right. The gap between two rows grows much more slowly than time, so
milliseconds and minutes fit on one page.
"""

from __future__ import annotations

from bisect import bisect_right
from datetime import UTC, datetime, timedelta
from math import log2
from typing import Final

from raftlab.core import events as e
from raftlab.core.errors import TraceError
from raftlab.core.events import ALARM, MAJOR
from raftlab.core.log import UNKNOWN
from raftlab.core.times import format_us
from raftlab.core.widths import cells, cut
from raftlab.exports import svg_arrows, svg_shapes
from raftlab.exports.svg_shapes import LEGEND, PATTERN, STYLE, Ends, safe
from raftlab.language import tr, tr_count
from raftlab.scene.colours import mix, term_colour, text_on_term
from raftlab.trace import Timeline
from raftlab.view.describe import describe
from raftlab.view.looks import Look
from raftlab.view.message_words import message_label
from raftlab.view.modified import incomplete_note, modified_label, variants_of
from raftlab.view.palette import LIGHT
from raftlab.view.space_time.arrows import Arrow, Fate
from raftlab.view.space_time.lanes import ABSENT, LaneState, lane_names
from raftlab.view.space_time.window import Row, Window, window_between
from raftlab.view.space_time.words import moment_sign, moment_words

MOST_ROWS: Final = 1_000
MOST_EVENTS: Final = 100_000
"""`space_time_svg` refuses larger diagrams, because nobody can read them and few programs can show them."""

_LEFT: Final = 132.0  # the width of the times
_PITCH: Final = 170.0  # the distance between two nodes
_NOTES: Final = 450.0  # the width of the sentences
_HEAD: Final = 104.0  # the height of the heading
_ROW: Final = 24.0  # the smallest distance between two rows
_MOST_GAP: Final = 46.0  # A long time adds at most this much to that distance.
_SENTENCE_CELLS: Final = 68
_LABEL_CELLS: Final = 16
_AT_END: Final = "text-anchor:end"


def space_time_svg(timeline: Timeline, start: int, stop: int) -> str:
    """Return the SVG text for the events from position `start` to position `stop - 1`.

    The diagram leaves out routine events, such as timers and heartbeats that change nothing.
    It only says how many there are.

    Raises:
        TraceError: There are more than `MOST_EVENTS` events, or they need more than `MOST_ROWS` rows.
    """
    if stop - start > MOST_EVENTS:
        raise TraceError(
            tr(
                "{count:,} events are too many. One picture can show only {most_events:,} events. Choose fewer "
                "events with --from and --to",
                count=stop - start,
                most_events=MOST_EVENTS,
            )
        )
    window = window_between(timeline, start, stop)
    rows = window.rows()
    if len(rows) > MOST_ROWS:
        raise TraceError(
            tr(
                "these events need {count:,} rows, but one picture can show only {most_rows:,} rows. Choose fewer "
                "events with --from and --to, such as --from {start} --to {last}",
                count=len(rows),
                most_rows=MOST_ROWS,
                start=start,
                last=rows[MOST_ROWS - 1].moment.last,
            )
        )
    return _Diagram(timeline, window, rows).text()


class _Diagram:
    """Collects the SVG elements of one diagram, from the background to the foreground."""

    def __init__(self, timeline: Timeline, window: Window, rows: list[Row]) -> None:
        self.timeline, self.window, self.rows = timeline, window, rows
        end = timeline.state(window.last)
        names = lane_names(end, timeline.header.nodes)
        self.x = {name: _LEFT + _PITCH * (place + 0.5) for place, name in enumerate(names)}
        self.notes_x = _LEFT + _PITCH * len(names) + 54
        self.width = self.notes_x + _NOTES
        self.y = self._heights()
        self.foot = (self.y[-1] if self.y else _HEAD) + _ROW
        self.warning = modified_label(variants_of(timeline, end))
        self.title = timeline.header.scenario or tr("{source} recording", source=timeline.header.source)
        self.elements: list[str] = []
        self.arrows = window.arrows()
        self.arrow_sides: set[tuple[int, int]] = set()  # the row and the side (1 or -1) of each arrow's end

    def _heights(self) -> list[float]:
        """Return the y of each row. The gap between two rows grows with the logarithm of their time difference."""
        found: list[float] = []
        at = _HEAD + _ROW
        has_times = self.timeline.header.unit != "step"
        for place, row in enumerate(self.rows):
            if place:
                passed = row.moment.at_us - self.rows[place - 1].moment.at_us if has_times else 0
                at += _ROW + min(_MOST_GAP, 4.0 * log2(1 + passed / 2_000))
            found.append(at)
        return found

    def text(self) -> str:
        """Draw the diagram, and return the text of the whole file."""
        height = self.foot + 92
        self.bands()
        for arrow in self.arrows:
            self.arrow(arrow)
        for place in range(len(self.rows)):
            self.row(place)
        self.heading()
        self.legend()
        name = tr("Space-time diagram: {title}", title=self.title)
        return "\n".join(
            [
                '<?xml version="1.0" encoding="UTF-8"?>',  # not translated
                f'<svg xmlns="http://www.w3.org/2000/svg" width="{self.width:.0f}" height="{height:.0f}" '
                f'viewBox="0 0 {self.width:.0f} {height:.0f}" class="raftlab-space-time" role="img">',
                f"<title>{safe(name)}</title>",
                f"<style>{STYLE}</style>",
                f"<defs>{PATTERN}</defs>",
                f'<rect width="100%" height="100%" fill="{LIGHT.ground}"/>',
                *self.elements,
                "</svg>",
                "",
            ]
        )

    def write(self, x: float, y: float, words: str, classes: str = "", style: str = "") -> None:
        self.elements.append(svg_shapes.text(x, y, words, classes, style))

    # -- bands -------------------------------------------------------------------------------------------------------

    def bands(self) -> None:
        """Draw the vertical band of each node. A new section begins when the node's role, status or term changes."""
        for name, x in self.x.items():
            top, state = _HEAD, self.window.before.get(name, ABSENT)
            for place, row in enumerate(self.rows):
                now = row.states.get(name, ABSENT)
                if now != state:
                    self.band(x, top, self.y[place], state)
                    top, state = self.y[place], now
            self.band(x, top, self.foot, state)

    def band(self, x: float, top: float, bottom: float, state: LaneState) -> None:
        """Draw one section of a node's band, from `top` to `bottom`."""
        colour = LIGHT.muted if state.term is None else term_colour(state.term)
        if state.look is Look.REMOVED or bottom <= top:
            return
        if state.look in (Look.CRASHED, Look.PAUSED, Look.UNKNOWN):
            self.elements.append(
                svg_shapes.line(Ends(x, top, x, bottom), LIGHT.line, 2, "2 6" if state.look is Look.CRASHED else "7 5")
            )
            return
        half = 8.0 if state.look in (Look.LEADER, Look.OLD_LEADER) else 3.5
        shape = f'x="{x - half:.1f}" y="{top:.1f}" width="{2 * half:.1f}" height="{bottom - top:.1f}"'
        self.elements.append(f'<rect {shape} fill="{mix(colour, LIGHT.ground, 0.25)}"/>')
        if state.look in (Look.CANDIDATE, Look.PRE_CANDIDATE):
            self.elements.append(f'<rect {shape} fill="url(#standing)"/>')

    # -- arrows ------------------------------------------------------------------------------------------------------

    def row_of(self, position: int | None) -> int | None:
        """Return the last row that begins at or before an event's position, or None if there is no such row."""
        if position is None:
            return None
        place = bisect_right(self.rows, position, key=lambda row: row.moment.first) - 1
        return place if place >= 0 else None

    def arrow(self, arrow: Arrow) -> None:
        """Draw the arrow of one message. Its style shows whether the message arrived, was lost, or is on its way."""
        if arrow.source not in self.x or arrow.target not in self.x or arrow.source == arrow.target:
            return
        term = None if arrow.message is None else arrow.message.term
        colour = LIGHT.muted if term is None or term is UNKNOWN else mix(term_colour(term), LIGHT.ink, 0.2)
        way = 1 if self.x[arrow.target] > self.x[arrow.source] else -1
        x1, x2 = self.x[arrow.source] + 6 * way, self.x[arrow.target] - 9 * way
        sent, ends = self.row_of(arrow.sent), self.row_of(arrow.ends)
        if sent is not None:
            self.arrow_sides.add((sent, way))
        if ends is not None and arrow.fate in (Fate.ARRIVES, Fate.UNSENT):
            self.arrow_sides.add((ends, -way))
        label = message_label(arrow.message)
        if arrow.fate is Fate.UNSEEN and sent is not None:
            self.elements += svg_arrows.without_arrival(x1, self.y[sent], way, colour, label)
        elif arrow.fate is Fate.UNSENT and ends is not None:
            self.elements += svg_arrows.without_start(x2, self.y[ends], way, colour, label)
        elif arrow.fate is Fate.LOST and ends is not None:
            y1 = self.y[sent] if sent is not None else self.y[ends] - _ROW
            y2 = max(self.y[ends], y1) + _ROW / 2  # Between two rows, the cross covers no text.
            self.elements += svg_arrows.lost(Ends(x1, y1, x2, y2), colour, label)
        elif arrow.fate is Fate.UNDER_WAY and sent is not None:
            self.elements += svg_arrows.under_way(Ends(x1, self.y[sent], x2, self.foot), colour, label)
        elif ends is not None:
            y1 = self.y[sent] if sent is not None else _HEAD
            self.elements += svg_arrows.arrived(Ends(x1, y1, x2, self.y[ends]), colour, label)

    # -- rows --------------------------------------------------------------------------------------------------------

    def row(self, place: int) -> None:
        """Draw one row: the time on the left, the mark of its event, and the sentence on the right."""
        moment, y = self.rows[place].moment, self.y[place]
        stamp = _stamp(moment.at_us, self.timeline.header.unit)
        if place == 0 or stamp != _stamp(self.rows[place - 1].moment.at_us, self.timeline.header.unit):
            self.write(_LEFT - 28, y + 4, stamp, classes="stamp muted")
        main = moment.event(moment.main)
        level, text = main.importance(), describe(main)
        if moment.lane in self.x:
            self.mark(place)
        else:
            self.across(place, text, level)
        classes = "bad turn" if level >= ALARM else "turn" if level >= MAJOR else "muted"  # not translated
        tip = f"<title>{safe(tr('event {position:,}: {sentence}', position=moment.main, sentence=text))}</title>"
        short = safe(_cut(text, _SENTENCE_CELLS))
        self.elements.append(f'<text x="{self.notes_x:.1f}" y="{y + 4:.1f}" class="{classes}">{short}{tip}</text>')

    def mark(self, place: int) -> None:
        """Draw an event's mark on its node's band. Add a short label, and the term if it has changed."""
        row, y = self.rows[place], self.y[place]
        name = str(row.moment.lane)
        x, state = self.x[name], row.states.get(name, ABSENT)
        before = (self.rows[place - 1].states if place else self.window.before).get(name, ABSENT)
        self.elements.append(svg_shapes.mark(moment_sign(row.moment), x, y))
        # The label goes to the right (1), unless an arrow is there and the left (-1) is free.
        side = -1 if (place, 1) in self.arrow_sides and (place, -1) not in self.arrow_sides else 1
        at = x + 14 * side
        if state.term is not None and state.term != before.term:
            width = 10 + 6.5 * len(str(state.term))
            self.term_box(min(at, at + side * width), y, width, state.term)
            at += side * (width + 6)
        words = moment_words(row.moment, received=False)
        if words:
            bad = any(isinstance(event, e.NodeCrashed | e.InvariantBroken) for event in row.moment.events)
            turn = max(event.importance() for event in row.moment.events) >= MAJOR
            classes = f"halo{' bad' if bad else ''}{' turn' if turn else ''}"
            self.write(at, y + 4, _cut(words[0], _LABEL_CELLS), classes, _AT_END if side < 0 else "")

    def term_box(self, x: float, y: float, width: float, term: int) -> None:
        """Draw a small box with the number of a term, in the colour of this term."""
        colour = term_colour(term)
        self.elements.append(
            f'<rect x="{x:.1f}" y="{y - 7:.1f}" width="{width:.1f}" height="14" rx="4" fill="{colour}"/>'
        )
        self.write(x + width / 2, y + 3.6, str(term), "chip", f"fill:{text_on_term(term)}")

    def across(self, place: int, text: str, level: int) -> None:
        """Draw an event of the whole cluster as a line across all nodes. Skip lost and duplicated messages."""
        row, y = self.rows[place], self.y[place]
        if isinstance(row.moment.events[0], e.MessageDropped | e.MessageDuplicated):
            return
        colour = LIGHT.bad if level >= ALARM else LIGHT.muted
        self.elements.append(svg_shapes.line(Ends(_LEFT, y, self.notes_x - 8, y), colour, 1.2, "8 4"))
        words = moment_words(row.moment)
        self.write(
            _LEFT + 6, y - 5, words[0] if words else text, classes=f"halo turn{' bad' if level >= ALARM else ''}"
        )

    # -- heading and legend ------------------------------------------------------------------------------------------

    def heading(self) -> None:
        """Write the title, the range of events, a warning if Raft was modified, and the names of the nodes."""
        window, header = self.window, self.timeline.header
        self.write(20, 32, self.title, "title")
        first, last = (_stamp(self.timeline.time_of(at), header.unit) for at in (window.first, window.last))
        hidden = len(window.events) - sum(len(row.moment.events) for row in self.rows)
        shows = tr(
            "events {first:,} to {last:,} · {start} to {end}",
            first=window.first,
            last=window.last,
            start=first,
            end=last,
        )
        if header.has_real_times:
            shows += f" · {_date(self.timeline.time_of(window.first)):%Y-%m-%d} UTC"
        if hidden:
            shows += " · " + tr_count(
                "{count:,} routine event hidden (timers, heartbeats)",
                "{count:,} routine events hidden (timers, heartbeats)",
                hidden,
            )
        self.write(20, 52, shows, "muted")
        if note := incomplete_note(self.timeline):
            self.write(20, 14, note, "bad")
        if self.warning:
            self.write(20, 71, self.warning, "bad", style="font-weight:700")
        for name, x in self.x.items():
            for y in (_HEAD - 10, self.foot + 20):
                self.write(x, y, name, "name")

    def legend(self) -> None:
        """Draw the legend, which explains the marks and the bands."""
        y, x = self.foot + 56, 24.0
        for sign, words in LEGEND:
            self.elements.append(svg_shapes.mark(sign, x, y))
            self.write(x + 12, y + 4, words, "muted")
            x += 30 + 7.2 * cells(words)
        text = tr(
            "wide band: leads · striped: candidate · dotted: down · colour and number: term · "
            "✕: lost · ?: other end not in the trace · drawn by raftlab"
        )
        self.write(20, y + 24, text, "muted")


def _stamp(time_us: int, unit: str) -> str:
    """Format a time as a time of day, a step number or a duration, depending on `unit`."""
    if unit == "clock":
        time = f"{_date(time_us):%H:%M:%S.%f}"
        return time if time_us % 1_000 else time[:-3]  # Show microseconds only if the time has any.
    return tr("step {number}", number=time_us) if unit == "step" else format_us(time_us)


def _date(time_us: int) -> datetime:
    return datetime(1970, 1, 1, tzinfo=UTC) + timedelta(microseconds=time_us)


def _cut(text: str, most: int) -> str:
    return text if cells(text) <= most else cut(text, most, "").rstrip() + "…"
