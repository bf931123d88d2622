"""Draw the messages of a space-time diagram as arrows of braille dots."""

from __future__ import annotations

from rich.cells import cell_len

from raftlab.core.log import UNKNOWN
from raftlab.scene.cells import BOLD
from raftlab.scene.colours import mix, term_colour
from raftlab.tui.space_time.lines import arrow_way
from raftlab.tui.space_time.page import BRAILLE, STRONG, Page, is_line
from raftlab.view.message_words import message_label
from raftlab.view.space_time.arrows import Arrow, Fate


class Arrows:
    """Draws arrows. After `paint`, `symbols` has the symbols at their visible ends, for the legend."""

    def __init__(self, page: Page, arrows: list[Arrow]) -> None:
        self._page, self._arrows = page, arrows
        self.symbols: set[str] = set()
        self._losses: list[tuple[int, int, str]] = []  # the column, the row and the label of each lost message

    def paint(self) -> None:
        """Draw the arrows with braille dots. A cell with two arrows gets all dots, in the later arrow's colour."""
        page = self._page
        cells: dict[tuple[int, int], tuple[int, str]] = {}  # the dots and the colour at each (x, row)
        symbols: list[tuple[int, int, str, str]] = []
        columns, now = page.plan.columns, page.now_row
        lanes, first, last = set(columns.values()), page.visible.start, page.visible.stop - 1
        for arrow in self._arrows:
            if not self._can_be_seen(arrow):  # This rough test saves the slow `arrow_way` for most arrows.
                continue
            way = arrow_way(arrow, page.places, columns)
            if way is None or way.end[1] < first or way.start[1] > last:  # [1] is the row.
                continue
            colour = self._colour(arrow)
            pale = page.dim(colour, future=True)
            for x, row, dots in way.cells():
                if first <= row <= last and x not in lanes:
                    old_dots, _ = cells.get((x, row), (0, ""))
                    cells[x, row] = old_dots | dots, pale if row > now else colour
            symbols += [
                (x, row, it, pale if row > now else colour) for x, row, it in way.symbols if row in page.visible
            ]
            if arrow.fate is Fate.LOST:
                self._losses.append((*way.end, message_label(arrow.message)))
        for (x, row), (dots, ink) in cells.items():
            page.put(x, page.y(row), chr(BRAILLE + dots), ink, page.faint(row > now))
        for x, row, symbol, ink in symbols:
            self.symbols.add(symbol)
            if x not in lanes:
                style = BOLD | page.faint(row > now)
                page.put(x, page.y(row), symbol, page.theme.bad_text if symbol == "✕" else ink, style)

    def _can_be_seen(self, arrow: Arrow) -> bool:
        """Return whether an arrow might cross the visible rows."""
        rows, seen = self._page.rows, self._page.visible
        if not seen:
            return False
        first, last = rows[seen[0]].moment.first, rows[seen[-1]].moment.last
        starts = arrow.sent if arrow.sent is not None else arrow.ends
        return (starts is None or starts <= last) and (arrow.ends is None or arrow.ends >= first)

    def _colour(self, arrow: Arrow) -> str:
        """Return the colour of the message's term. Make it stronger for a cause or effect of the current event."""
        page = self._page
        term = None if arrow.message is None else arrow.message.term
        colour = page.theme.muted if term is None or term is UNKNOWN else term_colour(term)
        places = [page.places.row_of(at) for at in (arrow.sent, arrow.ends) if at is not None]
        if places and all(place >= 0 and page.relation_at(place) in STRONG for place in places):
            return mix(colour, page.theme.ink, 0.45)
        return colour

    def paint_losses(self) -> None:
        """Name the lost message beside each ✕. If the room is small, write only the first word, or nothing."""
        page = self._page
        for x, row, label in self._losses:
            if row not in page.visible:
                continue
            # Draw the ✕ again, because a label might have covered it.
            page.canvas.text(x, page.y(row), "✕", page.theme.bad_text, "", BOLD | page.faint(row > page.now_row))
            letters = [cell[0] for cell in page.canvas.rows[page.y(row)]]
            free = next((at for at in range(x + 1, len(letters)) if not is_line(letters[at])), len(letters))
            room = free - x - 2
            if fitting := next((it for it in (label, label.split()[0]) if cell_len(it) < room), ""):
                page.write(x + 1, page.y(row), f" {fitting}", room, page.theme.muted)
