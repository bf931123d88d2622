"""Draw the rows of a space-time diagram: the time, a symbol with short labels on a lane, and a sentence."""

from __future__ import annotations

from typing import Final

from msgspec import Struct
from rich.cells import cell_len

from raftlab.core import events as e
from raftlab.core.events import ALARM, MAJOR
from raftlab.scene.cells import BOLD
from raftlab.tui.cells import REVERSE
from raftlab.tui.fitting import fit
from raftlab.tui.space_time.page import STRONG, Page
from raftlab.view.describe import describe
from raftlab.view.space_time.arrows import Arrow, Fate
from raftlab.view.space_time.lanes import ABSENT, LaneState
from raftlab.view.space_time.moments import Moment
from raftlab.view.space_time.order import Relation
from raftlab.view.space_time.words import moment_sign, moment_words

RELATION_SYMBOLS: Final = {
    Relation.HERE: "▸", Relation.CAUSE: "▲", Relation.BEFORE: "△", Relation.AFTER: "▽", Relation.CONSEQUENCE: "▼",
    Relation.CONCURRENT: "∥",
}  # fmt: skip
_WHOLE: Final = 14
"""A label up to this width isn't cut, even if it covers the next node's line."""
_BESIDE_TERM: Final = 7
"""A row shows a new term only if this many cells remain for the brackets and the labels."""


class Words(Struct, frozen=True):
    """The texts of one row. The `labels` stand beside its `symbol`. `sentence` and `level` are from its main event."""

    symbol: str
    labels: list[str]
    sentence: str
    level: int


class Rows:
    """Draws rows. `marks` collects the symbols that it has drawn, for the legend.

    `before` has each node's state before the first row. `known` caches the texts of each row, by the position of the
    row's first event.
    """

    def __init__(self, page: Page, arrows: list[Arrow], before: dict[str, LaneState], known: dict[int, Words]) -> None:
        self._page, self._before, self._known = page, before, known
        self._with_open_end = self._rows_with_open_ends(arrows)
        self.marks: set[str] = set()

    def paint(self, place: int, time: str) -> None:
        page = self._page
        theme, canvas = page.theme, page.canvas
        moment, y = page.rows[place].moment, page.y(place)
        here = page.position in moment
        relation = page.relation_at(place)
        style = REVERSE if here and page.mono else page.faint(page.is_future(place))
        strong = relation in STRONG
        ink = theme.gold_text if here else theme.ink if strong else theme.muted
        if page.position >= 0:
            canvas.text(0, y, RELATION_SYMBOLS[relation], ink, "", style | (BOLD if strong else 0))
        canvas.text(2, y, time, theme.muted, "", style)
        if moment.lane in page.plan.columns:
            self._paint_mark(place, relation, style)
        elif moment.lane is None and not isinstance(moment.events[0], e.MessageDropped | e.MessageDuplicated):
            self._paint_across(place, style)
        if page.plan.sentences:
            event = moment.event(page.position) if here else None
            words = self._words(moment)
            sentence, level = (words.sentence, words.level) if event is None else (describe(event), event.importance())
            self._paint_sentence(y, sentence, level, place, here, style)

    def _words(self, moment: Moment) -> Words:
        """Return the texts for the row of `moment`, from the cache if possible."""
        found = self._known.get(moment.first)
        if found is None:
            main = moment.event(moment.main)
            found = Words(moment_sign(moment), moment_words(moment), describe(main), main.importance())
            self._known[moment.first] = found
        return found

    def _paint_mark(self, place: int, relation: Relation, style: int) -> None:
        """Draw a row's symbol on the line of its node. Add the short labels. If the term has changed, add it, too."""
        page = self._page
        theme, plan = page.theme, page.plan
        row, y = page.rows[place], page.y(place)
        name = str(row.moment.lane)
        x, future = plan.columns[name], page.is_future(place)
        words, term = self._words(row.moment), self._new_term(place)
        symbol = words.symbol
        if symbol == "●" and relation is Relation.CONCURRENT and page.position >= 0:
            symbol = "○"
        self.marks.add(symbol)
        ink = theme.bad_text if symbol in "✕!" else theme.muted if future else theme.ink
        page.canvas.text(x, y, symbol, ink, "", style | BOLD)
        at, room = self._words_at(place)
        if term is not None:
            taken = page.chip(at, y, term) + 1
            page.put(at + taken - 1, y, " ", ink)
            at, room = at + taken, room - taken
        bold = BOLD if words.level >= MAJOR or relation is Relation.HERE else 0
        if words.labels:
            room = _room_for(words.labels, room)
            page.write(at, y, words_that_fit(words.labels, room), room, ink, style | bold)

    def reserve_columns(self, place: int) -> None:
        """Store which columns a row's symbol and labels will use, so that the ✕ of a lost message can avoid them."""
        page = self._page
        moment, term = page.rows[place].moment, self._new_term(place)
        if moment.lane in page.plan.columns:
            at, room = self._words_at(place)
            chip = page.chip_room(term)
            labels = self._words(moment).labels
            label = words_that_fit(labels, _room_for(labels, room - chip))
            x = page.plan.columns[moment.lane]
            page.places.written[place] = range(min(x, at) - 1, max(x + 2, at + chip + cell_len(label) + 1))

    def _words_at(self, place: int) -> tuple[int, int]:
        """Return the first column and the available width for the labels beside a row's symbol."""
        page = self._page
        aside = 2 if place in self._with_open_end else 0  # The "?" and its short line need this room.
        moment, term = page.rows[place].moment, self._new_term(place)
        x, labels = page.plan.columns[str(moment.lane)], self._words(moment).labels
        at, room = x + 2 + aside, page.plan.room - 1 - aside
        length = cell_len(labels[0]) if labels else 0
        needed = length + page.chip_room(term)
        if needed > room and length <= _WHOLE:  # Rather cover the next lane, or go to the left of the symbol.
            if at + needed <= (page.plan.sentences or page.canvas.width + 1) - 1:
                return at, needed
            if x - 3 - needed > min(page.plan.columns.values()):
                return x - 3 - needed, needed  # An arrowhead needs the cells beside the symbol.
        return at, room

    def _new_term(self, place: int) -> int | None:
        """Return the node's new term in this row. Return None if the term is unchanged, or if there is no room."""
        page = self._page
        row = page.rows[place]
        name = str(row.moment.lane)
        term = row.states.get(name, ABSENT).term
        earlier = (page.rows[place - 1].states if place else self._before).get(name, ABSENT)
        return None if term is None or term == earlier.term or page.plan.room < len(str(term)) + _BESIDE_TERM else term

    def _rows_with_open_ends(self, arrows: list[Arrow]) -> set[int]:
        """Return the rows that need a "?" to the right of their symbol. It marks a message with an unknown end."""
        page = self._page
        found, columns = set(), page.plan.columns
        for arrow in arrows:
            source, target = columns.get(arrow.source, 0), columns.get(arrow.target, 0)
            if arrow.fate is Fate.UNSEEN and arrow.sent is not None and target > source:
                found.add(page.places.row_of(arrow.sent))
            elif arrow.fate is Fate.UNSENT and arrow.ends is not None and source > target:
                found.add(page.places.row_of(arrow.ends))
        return found

    def _paint_across(self, place: int, style: int) -> None:
        """Draw an event of the whole cluster, such as a partition, as a horizontal line across all nodes."""
        page = self._page
        row, y, theme = page.rows[place], page.y(place), page.theme
        columns = page.plan.columns.values()
        if not columns:
            return
        first, last = min(columns), max(columns)
        self.marks.add("┄")
        for x in set(range(first, last + page.plan.room)) - set(columns):
            page.put(x, y, "┄", theme.line)
        known = self._words(row.moment)
        words = ", ".join(known.labels) or known.sentence.rstrip(".。")
        ink = theme.bad_text if known.level >= ALARM else theme.ink
        page.canvas.text(first + 2, y, f" {fit(words, last - first + page.plan.room - 5)} ", ink, "", style | BOLD)

    def _paint_sentence(self, y: int, text: str, level: int, place: int, here: bool, style: int) -> None:
        page = self._page
        theme, left = page.theme, page.plan.sentences
        ink = theme.bad_text if level >= ALARM else theme.muted if page.is_future(place) else theme.ink
        bold = BOLD if here or level >= MAJOR else 0
        page.canvas.text(left, y, fit(text, page.canvas.width - left - 1), ink, "", style | bold)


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
