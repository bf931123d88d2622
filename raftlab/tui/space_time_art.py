"""Draws a space-time diagram in terminal cells: time runs down, and each node has a vertical line, its lane.

    ▸ 0.158 s   ◆ election          │             ▸ is the current event, ▲ is a cause, and ▼ is an effect.
    ▼ 0.169 s   │⠑⠒⠤⢄⡀              │             △ happened before the current event, and ▽ happened after it.
    ∥ 0.171 s   │    ⠈⠑⠒⠤▸● vote? 1 │             ∥ and ○ are concurrent with the current event.

A row shows one `Moment`: a group of events that happen together. The diagram is readable without colours. A leader's
lane is thick, a candidate's is dashed, and a crashed node's is dotted. A lost message ends in ✕. If the trace lacks one
end of a message, that end is a question mark.
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from msgspec import Struct
from rich.cells import cell_len

from raftlab.core import events as e
from raftlab.core.events import ALARM, TURN
from raftlab.core.log import UNKNOWN
from raftlab.language import tr, tr_as
from raftlab.scene.cells import BOLD
from raftlab.scene.colours import mix, term_colour, text_on_term
from raftlab.tui.cells import DIM, REVERSE
from raftlab.tui.fitting import fit
from raftlab.tui.space_time_lines import Places, arrow_way
from raftlab.view.describe import describe
from raftlab.view.looks import GLYPHS, Look, state_word
from raftlab.view.message_words import HEART, message_label
from raftlab.view.space_time.arrows import Fate
from raftlab.view.space_time.lanes import ABSENT
from raftlab.view.space_time.order import Relation, relation_of
from raftlab.view.space_time.words import moment_sign, moment_words

if TYPE_CHECKING:
    from raftlab.scene.cells import Canvas
    from raftlab.view.palette import Theme
    from raftlab.view.space_time.arrows import Arrow
    from raftlab.view.space_time.lanes import LaneState
    from raftlab.view.space_time.moments import Moment
    from raftlab.view.space_time.window import Row

RELATION_SYMBOLS: Final = {
    Relation.HERE: "▸", Relation.CAUSE: "▲", Relation.BEFORE: "△", Relation.AFTER: "▽", Relation.CONSEQUENCE: "▼",
    Relation.CONCURRENT: "∥",
}  # fmt: skip
_RELATION_WORDS: Final = {
    Relation.HERE: tr("▸ here"), Relation.CAUSE: tr("▲ cause"), Relation.CONSEQUENCE: tr("▼ effect"),
    Relation.BEFORE: tr("△▽ before, after"), Relation.AFTER: tr("△▽ before, after"),
    Relation.CONCURRENT: tr("∥○ no known link"),
}  # fmt: skip
_MARK_WORDS: Final = {
    "●": tr("●• event"), "•": tr("●• event"), "✓": tr("✓ commit"), "↑": f"↑ {tr_as('mark', 'starts')}",
    "▸": f"▸ {tr_as('mark', 'goes on')}", "+": f"+ {tr_as('mark', 'joins')}", "−": tr("− deletes entries"),
    "!": tr("! broken rule"), "┄": tr("┄ whole cluster"),
}  # fmt: skip
_ARROW_WORDS: Final = {"✕": tr("✕ lost"), "?": tr("? sender or receiver unknown")}
_LABEL_WORDS: Final = {HEART: tr("♥ heartbeat"), "AE ": "AE AppendEntries"}  # not translated

_LINES: Final = {
    Look.LEADER: "┃", Look.OLD_LEADER: "┃", Look.CANDIDATE: "╎", Look.PRE_CANDIDATE: "╎", Look.FOLLOWER: "│",
    Look.LEARNER: "│", Look.CRASHED: "·", Look.PAUSED: "┊", Look.REMOVED: " ", Look.UNKNOWN: "┆",
}  # fmt: skip

_WHOLE: Final = 14
"""A label up to this width isn't cut, even if it covers the next node's line."""

_BRAILLE: Final = 0x2800
"""This is the braille character without dots. Each of the 8 lowest bits adds one dot."""

_STRONG: Final = (Relation.HERE, Relation.CAUSE, Relation.CONSEQUENCE)


class Plan(Struct, frozen=True):
    """The layout of the diagram, in cells.

    `columns` has the x of each node's line, and `room` is the free width to its right. `sentences` is the x of the
    sentences, or 0 if they don't fit. `missing` lists the nodes that don't fit.
    """

    columns: dict[str, int]
    room: int
    sentences: int
    time_width: int
    missing: list[str]


class Words(Struct, frozen=True):
    """The texts of one row. `few` has its short labels. `sentence` and `level` describe its main event."""

    symbol: str
    few: list[str]
    sentence: str
    level: int


def words_of(moment: Moment) -> Words:
    main = moment.event(moment.main)
    return Words(moment_sign(moment), moment_words(moment), describe(main), main.importance())


@dataclass
class Diagram:
    """Draws the names of the nodes, the rows of events, and the legend.

    `top` is the index of the first visible row, and `times` has the time labels of the visible rows. `now` has each
    node's state at the current event. `before` has each node's state before the first row. `known` caches the texts of
    each row, by the position of the row's first event. `foot` is the number of lines for the legend.
    """

    canvas: Canvas
    theme: Theme
    mono: bool
    plan: Plan
    rows: list[Row]
    arrows: list[Arrow]
    relations: dict[int, Relation]
    position: int
    top: int
    times: list[str]
    now: dict[str, LaneState]
    before: dict[str, LaneState]
    known: dict[int, Words]
    note: str
    foot: int

    def draw(self) -> Canvas:
        self.visible = range(self.top, min(len(self.rows), self.top + max(0, self.canvas.height - 1 - self.foot)))
        self.marks: set[str] = set()
        self.arrow_symbols: set[str] = set()
        self.places = Places(self.rows)
        self.losses: list[tuple[int, int, str]] = []
        self.aside = self.rows_with_open_ends()
        self.now_row = self.places.row_near(self.position)
        self.paint_names()
        self.paint_ground()
        self.paint_lanes()
        for place in self.visible:
            self.measure(place)
        self.paint_arrows()
        for place in self.visible:
            self.paint_row(place)
        self.paint_losses()
        self.paint_foot()
        return self.canvas

    def y(self, place: int) -> int:
        """Return the line of the canvas that shows `rows[place]`."""
        return 1 + place - self.top

    def is_future(self, place: int) -> bool:
        """Return whether a row comes after the current event."""
        return self.rows[place].moment.first > self.position

    def dim(self, colour: str, future: bool) -> str:
        """Return the colour. If `future` is true, make it paler."""
        return mix(colour, self.theme.ground, 0.5) if future else colour

    def faint(self, future: bool) -> int:
        """Return the style DIM for a future row in a terminal without colours. Otherwise return 0."""
        return DIM if future and self.mono else 0

    # -- around the rows ---------------------------------------------------------------------------------------------

    def paint_names(self) -> None:
        canvas, theme, plan = self.canvas, self.theme, self.plan
        canvas.text(0, 0, " " * canvas.width, theme.muted, theme.panel)
        canvas.text(2, 0, fit(tr("time"), plan.time_width), theme.muted, theme.panel)
        for name, x in plan.columns.items():
            state = self.now.get(name, ABSENT)
            glyph = GLYPHS[state.look] if name in self.now else " "
            label = f"{glyph} {name}"
            canvas.text(x, 0, fit(label, plan.room + 1), theme.ink, theme.panel, BOLD)
            if state.term is not None and cell_len(label) + len(str(state.term)) + 3 <= plan.room + 1:
                self.chip(x + cell_len(label) + 1, 0, state.term)
        if plan.sentences:
            canvas.text(plan.sentences, 0, tr("what happens"), theme.muted, theme.panel)

    def chip(self, x: int, y: int, term: int) -> int:
        """Draw a term's number on a background in the term's colour. Return the width in cells."""
        label = f"[{term}]" if self.mono else str(term)
        colour = term_colour(term)
        self.canvas.text(x, y, label, text_on_term(term), colour, BOLD)
        return cell_len(label)

    def chip_room(self, term: int | None) -> int:
        """Return the cells that a term's chip needs, with the space after it. Without colours, it has brackets."""
        return 0 if term is None else len(str(term)) + (3 if self.mono else 1)

    def paint_ground(self) -> None:
        """Highlight the row of the current event."""
        theme, canvas = self.theme, self.canvas
        here = self.now_row
        if here in self.visible and self.position in self.rows[here].moment:
            canvas.fill(0, self.y(here), canvas.width, 1, mix(theme.ground, theme.gold, 0.22))

    def paint_foot(self) -> None:
        """Draw the notes and the legend. Store in `foot_needed` how many lines they need."""
        canvas, theme, plan = self.canvas, self.theme, self.plan
        notes = [*([not_shown(plan.missing)] if plan.missing else []), *([self.note] if self.note else [])]
        x, line, top = 0, 0, max(1, canvas.height - self.foot)
        for part in [*notes, *self.legend()]:
            if x and x + cell_len(part) + 1 > canvas.width:
                x, line = 0, line + 1
            canvas.text(x + 1, top + line, fit(part, canvas.width - 2), theme.ink if part in notes else theme.muted)
            x += cell_len(part) + 2
        self.foot_needed = line + 1

    def legend(self) -> list[str]:
        """Return an explanation for each symbol that the diagram shows now. Call this after the rows are drawn."""
        relations = {self.relation_at(place) for place in self.visible} if self.position >= 0 else set()
        states = [self.now, *(self.rows[place].states for place in self.visible)]
        looks = {it[name].look for it in states for name in self.plan.columns if name in it}
        text = "".join(cell[0] for row in self.canvas.rows for cell in row[: self.plan.sentences or None])
        found = [
            *(words for it, words in _RELATION_WORDS.items() if it in relations),
            *(words for it, words in _ARROW_WORDS.items() if it in self.arrow_symbols),
            *(f"{GLYPHS[it]}{_LINES[it].strip()} {state_word(it)}" for it in Look if it in looks),
            *(words for it, words in _MARK_WORDS.items() if it in self.marks),
            *(words for it, words in _LABEL_WORDS.items() if it in text),
        ]
        return list(dict.fromkeys(found))

    # -- lanes and arrows --------------------------------------------------------------------------------------------

    def paint_lanes(self) -> None:
        rows, theme = self.rows, self.theme
        for place in self.visible:
            states, future = rows[place].states, self.is_future(place)
            for name, x in self.plan.columns.items():
                state = states.get(name, ABSENT)
                colour = theme.muted if state.term is None else term_colour(state.term)
                if state.look is Look.CRASHED:
                    colour = theme.muted
                bold = BOLD if state.look in (Look.LEADER, Look.OLD_LEADER) else 0
                self.put(x, self.y(place), _LINES[state.look], self.dim(colour, future), bold | self.faint(future))

    def paint_arrows(self) -> None:
        """Draw the arrows with braille dots.

        A cell with two arrows gets all dots, in the later arrow's colour.
        """
        cells: dict[tuple[int, int], tuple[int, str]] = {}  # the dots and the colour at each (x, row)
        symbols: list[tuple[int, int, str, str]] = []
        columns, now = self.plan.columns, self.now_row
        lanes, first, last = set(columns.values()), self.visible.start, self.visible.stop - 1
        for arrow in self.arrows:
            if not self.can_be_seen(arrow):
                continue
            way = arrow_way(arrow, self.places, columns)
            if way is None or way.end[1] < first or way.start[1] > last:
                continue
            colour = self.arrow_colour(arrow)
            inks = {False: colour, True: self.dim(colour, True)}  # The key says whether a row is in the future.
            for x, row, dots in way.cells():
                if first <= row <= last and x not in lanes:
                    cells[x, row] = cells.get((x, row), (0, ""))[0] | dots, inks[row > now]
            symbols += [(x, row, symbol, inks[row > now]) for x, row, symbol in way.symbols]
            if arrow.fate is Fate.LOST:
                self.losses.append((*way.end, message_label(arrow.message)))
        for (x, row), (dots, ink) in cells.items():
            self.put(x, self.y(row), chr(_BRAILLE + dots), ink, self.faint(row > now))
        for x, row, symbol, ink in symbols:
            if first <= row <= last:
                self.arrow_symbols.add(symbol)
            if first <= row <= last and x not in lanes:
                self.put(
                    x, self.y(row), symbol, self.theme.bad_text if symbol == "✕" else ink, BOLD | self.faint(row > now)
                )

    def can_be_seen(self, arrow: Arrow) -> bool:
        """Return whether an arrow might cross the visible rows."""
        rows, seen = self.rows, self.visible
        if not seen:
            return False
        first, last = rows[seen[0]].moment.first, rows[seen[-1]].moment.last
        starts = arrow.sent if arrow.sent is not None else arrow.ends
        return (starts is None or starts <= last) and (arrow.ends is None or arrow.ends >= first)

    def put(self, x: int, y: int, letter: str, ink: str, attributes: int = 0) -> None:
        """Write one narrow character, and keep the cell's background. This is faster than `Canvas.text`."""
        canvas = self.canvas
        if 0 <= x < canvas.width:
            row = canvas.rows[y]
            row[x] = (letter, ink, row[x][2], attributes)

    def arrow_colour(self, arrow: Arrow) -> str:
        """Return the colour of the message's term. Make it stronger for a cause or effect of the current event."""
        term = None if arrow.message is None else arrow.message.term
        colour = self.theme.muted if term is None or term is UNKNOWN else term_colour(term)
        places = [self.places.row_of(at) for at in (arrow.sent, arrow.ends) if at is not None]
        if places and all(place >= 0 and self.relation_at(place) in _STRONG for place in places):
            return mix(colour, self.theme.ink, 0.45)
        return colour

    # -- one row -----------------------------------------------------------------------------------------------------

    def paint_row(self, place: int) -> None:
        theme, canvas = self.theme, self.canvas
        moment, y = self.rows[place].moment, self.y(place)
        here = self.position in moment
        relation = self.relation_at(place)
        extra = REVERSE if here and self.mono else self.faint(self.is_future(place))
        strong = relation in _STRONG
        ink = theme.gold_text if here else theme.ink if strong else theme.muted
        if self.position >= 0:
            canvas.text(0, y, RELATION_SYMBOLS[relation], ink, "", extra | (BOLD if strong else 0))
        canvas.text(2, y, self.times[place - self.top], theme.muted, "", extra)
        if moment.lane in self.plan.columns:
            self.paint_mark(place, relation, extra)
        elif moment.lane is None and not isinstance(moment.events[0], e.MessageDropped | e.MessageDuplicated):
            self.paint_across(place, extra)
        if self.plan.sentences:
            event = moment.event(self.position) if here else None
            words = self.words(moment)
            sentence, level = (words.sentence, words.level) if event is None else (describe(event), event.importance())
            self.sentence(y, sentence, level, place, here, extra)

    def words(self, moment: Moment) -> Words:
        """Return the texts for the row of `moment`, from the cache if possible."""
        found = self.known.get(moment.first)
        if found is None:
            found = self.known[moment.first] = words_of(moment)
        return found

    def relation_at(self, place: int) -> Relation:
        """Return how a row relates to the current event, for example as its cause."""
        return relation_of(self.relations, self.rows[place].moment)

    def paint_mark(self, place: int, relation: Relation, extra: int) -> None:
        """Draw a row's symbol on the line of its node. Add the short labels. If the term has changed, add it, too."""
        theme, plan = self.theme, self.plan
        row, y = self.rows[place], self.y(place)
        name = str(row.moment.lane)
        x, future = plan.columns[name], self.is_future(place)
        words, term = self.words(row.moment), self.new_term(place)
        symbol = words.symbol
        if symbol == "●" and relation is Relation.CONCURRENT and self.position >= 0:
            symbol = "○"
        self.marks.add(symbol)
        ink = theme.bad_text if symbol in "✕!" else theme.muted if future else theme.ink
        self.canvas.text(x, y, symbol, ink, "", extra | BOLD)
        at, left = self.words_at(place)
        if term is not None:
            taken = self.chip(at, y, term) + 1
            self.put(at + taken - 1, y, " ", ink)
            at, left = at + taken, left - taken
        bold = BOLD if words.level >= TURN or relation is Relation.HERE else 0
        if words.few:
            left = _room_for(words.few, left)
            self.write(at, y, words_that_fit(words.few, left), left, ink, extra | bold)

    def measure(self, place: int) -> None:
        """Store which columns a row's symbol and labels will use, so that the ✕ of a lost message can avoid them."""
        moment, term = self.rows[place].moment, self.new_term(place)
        if moment.lane in self.plan.columns:
            at, left = self.words_at(place)
            chip = self.chip_room(term)
            few = self.words(moment).few
            label = words_that_fit(few, _room_for(few, left - chip))
            x = self.plan.columns[moment.lane]
            self.places.written[place] = range(min(x, at) - 1, max(x + 2, at + chip + cell_len(label) + 1))

    def words_at(self, place: int) -> tuple[int, int]:
        """Return the first column and the available width for the labels beside a row's symbol."""
        aside = 2 if place in self.aside else 0
        moment, term = self.rows[place].moment, self.new_term(place)
        x, few = self.plan.columns[str(moment.lane)], self.words(moment).few
        at, room = x + 2 + aside, self.plan.room - 1 - aside
        length = cell_len(few[0]) if few else 0
        needed = length + self.chip_room(term)
        if needed > room and length <= _WHOLE:
            if at + needed <= (self.plan.sentences or self.canvas.width + 1) - 1:
                return at, needed
            if x - 3 - needed > min(self.plan.columns.values()):
                return x - 3 - needed, needed  # An arrowhead needs the cells beside the symbol.
        return at, room

    def new_term(self, place: int) -> int | None:
        """Return the node's new term in this row. Return None if the term is unchanged, or if there is no room."""
        row = self.rows[place]
        name = str(row.moment.lane)
        term = row.states.get(name, ABSENT).term
        earlier = (self.rows[place - 1].states if place else self.before).get(name, ABSENT)
        return None if term is None or term == earlier.term or self.plan.room < len(str(term)) + 7 else term

    def rows_with_open_ends(self) -> set[int]:
        """Return the rows that need a "?" to the right of their symbol. It marks a message with an unknown end."""
        found, columns = set(), self.plan.columns
        for arrow in self.arrows:
            source, target = columns.get(arrow.source, 0), columns.get(arrow.target, 0)
            if arrow.fate is Fate.UNSEEN and arrow.sent is not None and target > source:
                found.add(self.places.row_of(arrow.sent))
            elif arrow.fate is Fate.UNSENT and arrow.ends is not None and source > target:
                found.add(self.places.row_of(arrow.ends))
        return found

    def paint_across(self, place: int, extra: int) -> None:
        """Draw an event of the whole cluster, such as a partition, as a horizontal line across all nodes."""
        row, y, theme = self.rows[place], self.y(place), self.theme
        columns = self.plan.columns.values()
        if not columns:
            return
        first, last = min(columns), max(columns)
        self.marks.add("┄")
        for x in set(range(first, last + self.plan.room)) - set(columns):
            self.put(x, y, "┄", theme.line)
        known = self.words(row.moment)
        words = ", ".join(known.few) or known.sentence.rstrip(".。")
        ink = theme.bad_text if known.level >= ALARM else theme.ink
        self.canvas.text(first + 2, y, f" {fit(words, last - first + self.plan.room - 5)} ", ink, "", extra | BOLD)

    def paint_losses(self) -> None:
        """Name the lost message beside each ✕. If the room is small, write only the first word, or nothing."""
        for x, row, label in self.losses:
            if row not in self.visible:
                continue
            # Draw the ✕ again, because a label might have covered it.
            self.canvas.text(x, self.y(row), "✕", self.theme.bad_text, "", BOLD | self.faint(row > self.now_row))
            letters = [cell[0] for cell in self.canvas.rows[self.y(row)]]
            free = next((at for at in range(x + 1, len(letters)) if not is_line(letters[at])), len(letters))
            room = free - x - 2
            if fitting := next((it for it in (label, label.split()[0]) if cell_len(it) < room), ""):
                self.write(x + 1, self.y(row), f" {fitting}", room, self.theme.muted)

    def write(self, x: int, y: int, text: str, room: int, ink: str, attributes: int = 0) -> None:
        """Write a text over the arrows. If an arrow follows the text directly, put a space between them."""
        label = fit(text, room)
        after = self.canvas.rows[y][x + cell_len(label) : x + cell_len(label) + 1]
        self.canvas.text(x, y, f"{label} " if label and after and is_line(after[0][0]) else label, ink, "", attributes)

    def sentence(self, y: int, text: str, level: int, place: int, here: bool, extra: int) -> None:
        theme, left = self.theme, self.plan.sentences
        ink = theme.bad_text if level >= ALARM else theme.muted if self.is_future(place) else theme.ink
        bold = BOLD if here or level >= TURN else 0
        self.canvas.text(left, y, fit(text, self.canvas.width - left - 1), ink, "", extra | bold)


def is_line(letter: str) -> bool:
    """Return whether a character is a space or a piece of an arrow."""
    return letter == " " or "\u2800" <= letter <= "\u28ff"


def _room_for(words: list[str], room: int) -> int:
    """Return `room`, or `room + 1` if the first label needs exactly one more cell."""
    return room + 1 if words and cell_len(words[0]) == room + 1 else room


def words_that_fit(words: list[str], room: int) -> str:
    """Join as many labels as fit into `room` cells. Cut the first label if it is too long."""
    label = fit(words[0], room) if words else ""
    for more in words[1:]:
        if cell_len(label) + cell_len(more) + 3 <= room:
            label = f"{label} · {more}"
    return label


def not_shown(missing: list[str]) -> str:
    """Return a message that names the nodes that don't fit into the window."""
    names = ", ".join(missing) if len(missing) <= 2 else f"{missing[0]} … {missing[-1]}"
    return tr("{names} not shown: use a wider window", names=names)
