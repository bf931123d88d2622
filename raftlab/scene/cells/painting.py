"""Paint one picture with character cells: the nodes, their logs, a client, a question and partition lines."""

from __future__ import annotations

import re
from functools import lru_cache
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.log import UNKNOWN
from raftlab.core.widths import cells, cut, padded, wrap
from raftlab.language import tr, tr_as
from raftlab.scene.cells.bars import Bars
from raftlab.scene.cells.canvas import BOLD, CROWN
from raftlab.scene.cells.palette import hue
from raftlab.scene.cells.places import BAR, MARGIN
from raftlab.scene.picture import COLUMNS, JOINT, LEARNER, LONGEST, MEMBERS, snapshot_text
from raftlab.scene.short_names import short_name
from raftlab.scene.story.beat import LETTERS

if TYPE_CHECKING:
    from collections.abc import Collection

    from raftlab.scene.cells.canvas import Canvas
    from raftlab.scene.cells.palette import Palette
    from raftlab.scene.cells.places import Places
    from raftlab.scene.picture import Cell, Check, Client, LogEnd, Picture, Row
    from raftlab.scene.story.beat import Question

DIM: Final = 0.42
LEAST_WAY: Final = 10
"""Normally, this many columns stay free between a client's text and its node, so that a request can fly there."""
SHORTER: Final = {
    JOINT: tr_as("entry", "joint"),
    MEMBERS: tr_as("entry", "list"),
    LEARNER: tr_as("entry", "learn"),
}
_CUT_LINKS: Final = {"": "━ ━ ━", "in": "━ ━ →", "out": "← ━ ━"}


class Painting:
    """Paints one picture on a canvas. If `places.high` is true, a node is three lines high, and otherwise one line."""

    def __init__(self, canvas: Canvas, places: Places, picture: Picture, palette: Palette) -> None:
        self.canvas, self.places, self.picture, self.palette = canvas, places, picture, palette
        self.y = {row.name: y for row, y in zip(picture.rows, places.ys, strict=True)}
        self.rows = {row.name: row for row in picture.rows}
        self.columns = _shown(picture, places.columns)
        self.client = self._client_with_room()

    def paint(self, without: Collection[str] = ()) -> None:
        """Paint the picture, except the nodes in `without`. The caller paints those nodes while they move."""
        self._columns()
        if len(self.picture.columns) <= COLUMNS:
            Bars(self.canvas, self.places, self.picture, self.palette).paint()
        self._cuts()
        for row in self.picture.rows:
            self._log(row)
            if row.name not in without:
                self.node(row, self.x(row))
        if self.picture.check is not None and self.picture.check.index in self.columns:
            self._check(self.picture.check)
        if self.client is not None:
            self._client(self.client)
        self._label_candidates(without)

    def _label_candidates(self, without: Collection[str]) -> None:
        """Write "candidate" at the left of each candidate, unless a bar or a client is there."""
        x = self.places.forward_x - 2 - cells(self.picture.candidate_label)
        for row in self.picture.rows:
            y = self.y[row.name]
            has_room = x >= 0 and self.canvas.is_free(0, y, self.places.forward_x)
            if row.is_real_candidate and row.name not in without and has_room:
                self.canvas.text(x, y, self.picture.candidate_label, self._palette(row).muted)

    def x(self, row: Row) -> int:
        """Return the x of a node. Followers share one column, and all other nodes are to the left of it."""
        return self.places.line_x if row.role == "follower" else self.places.forward_x

    # -- logs -----------------------------------------------------------------------------------------------------

    def _columns(self) -> None:
        """Write the index above each column of entries, and highlight the column that the beat is about."""
        picture, places, palette = self.picture, self.places, self.palette
        if picture.columns == (1,) or not any(row.log or row.snapshot for row in picture.rows):
            return
        top, bottom = places.ys[0] - (2 if places.high else 1), places.ys[-1] + int(places.high)
        width = places.column - 1
        for place, index in enumerate(self.columns):
            x, lit = places.log_x + place * places.column, index in (picture.lit, *picture.also_lit)
            if lit:
                self.canvas.fill(x, top, width, bottom - top + 1, palette.lit)
            ink = palette.ink if lit else palette.muted
            title = tr("entry {index}", index=index)
            title = title if place == 0 and cells(title) <= width else str(index)
            self.canvas.text(x, top, title.center(width).rstrip(), ink, style=BOLD if lit else 0)
            if place == 0 and index > 1:
                self.canvas.text(x - 1, top, "…", palette.muted)

    def _log(self, row: Row) -> None:
        places, columns, y = self.places, self.columns, self.y[row.name]
        palette = self._palette(row)
        if row.role != "follower" and self.picture.has_logs:
            start = places.fan[0] + 1
            self.canvas.text(start, y, ("· " * BAR)[: places.log_x - 2 - start], palette.faint)
        if row.never_ran:
            self.canvas.text(places.log_x, y, tr("not started"), self.palette.muted)
        if row.is_removed or (row.label and not (row.log or row.never_ran)):
            self.canvas.text(places.log_x, y, row.label, self.palette.muted)
        elif row.last:
            self._last_entry(row.last, y, palette)
        for cell in row.log:
            if cell.index in columns:
                self._entry(cell, places.log_x + columns.index(cell.index) * places.column, y, palette)
        if label := row.remark or row.fault or self._group_after_log(row):
            x = places.log_x + row.filled(columns) * places.column
            lines = wrap(label, max(2, places.width - x)) if places.high else []
            if len(lines) not in (2, 3):  # Half of a label would only confuse the reader.
                lines = [label] if cells(label) <= places.width - x else []
            if not lines and row.snapshot and all(not 0 < it - y < 5 for it in places.ys):
                self.canvas.text(places.log_x, y + 1 + places.high, label, palette.ink)
            for down, line in enumerate(lines, -1 if len(lines) == 3 else 0):
                self.canvas.text(x, y + down, line, palette.bad if label == row.fault else palette.ink)
        elif columns and row.log and (row.has_newer or row.log[-1].index > columns[-1]):
            self.canvas.text(min(places.log_x + len(columns) * places.column, places.width - 1), y, "…", palette.muted)
        if columns and row.snapshot >= columns[0]:
            self._snapshot(row, y, palette)
        elif columns and columns[0] > 1 and row.log and row.log[-1].index < columns[0]:
            end = tr("ends at {index}", index=row.log[-1].index)
            fits = places.log_x + cells(end) <= places.width
            self.canvas.text(places.log_x, y, end if fits else "…", self.palette.muted)
        self._deleted(row, palette)

    def _group_after_log(self, row: Row) -> str:
        """Return a node's group in brackets, or "" if the log leaves no room. A bare word would look like an entry."""
        room = self.places.width - self.places.log_x - row.filled(self.columns) * self.places.column
        return f"({row.group})" if row.group and cells(row.group) + 2 <= room else ""

    def label_groups(self) -> None:
        """If a node's group has no room after its log, write it beside the node, where messages fly at other times."""
        for row in () if self.picture.arrows() else self.picture.rows:
            x, y = self.places.line_x - 1 - cells(row.group), self.y[row.name]
            if row.group and not self._group_after_log(row):
                self.canvas.text(
                    x if row.role == "follower" else self.places.fan[0] + 1, y, row.group, self.palette.muted
                )

    def _check(self, check: Check) -> None:
        """Write the leader's question at the entry that the follower compares: above it if that line is free."""
        places, y = self.places, self.y[check.node]
        x = places.log_x + self.columns.index(check.index) * places.column + (places.column - 1) // 2
        ink = self.palette.bad if check.matches is False else self.palette.ink
        line, arrow = y - 1 - places.high, "↓"
        if any(abs(line - it) <= places.high for it in places.ys) or y == places.ys[0]:
            line, arrow = y + 1 + places.high, "↑"
        if not any(abs(line - it) <= places.high for it in places.ys):
            fits = line < y and x + 2 + cells(check.words) <= places.width  # Deleted entries are below, at the right.
            self.canvas.text(x, line, arrow, ink, style=BOLD)
            self.canvas.text(x + 2 if fits else x - 1 - cells(check.words), line, check.words, ink, style=BOLD)

    def _deleted(self, row: Row, palette: Palette) -> None:
        """Write each deleted entry below its old place. Without a free line there, use the place if it is empty."""
        places = self.places
        y = self.y[row.name] + 1 + places.high
        if y > places.bottom or y in places.cuts or any(abs(y - it) <= places.high for it in places.ys):
            y = self.y[row.name]
        for name, cell in self.picture.deleted:
            if name == row.name and cell.index in self.columns:
                x = places.log_x + self.columns.index(cell.index) * places.column
                if y == self.y[name] and not self.canvas.is_free(x, y, places.column - 1):
                    continue
                left = x - 1 - cells(tr("deleted"))  # Below a node, the word would seem to be about this node.
                has_room = self.picture.check is None and self.canvas.is_free(left, y, x - left)
                if left >= places.log_x and y != self.y[name] and has_room:
                    self.canvas.text(left, y, tr("deleted"), palette.bad)
                text = str(cell.term) if len(self.picture.columns) > COLUMNS else cell.text
                self.canvas.text(x, y, "×", palette.bad, style=BOLD)
                self.canvas.text(x + 1, y, cut(" " + text, places.column - 2), palette.lines[hue(cell.term)])

    def _last_entry(self, end: LogEnd, y: int, palette: Palette) -> None:
        """Show where a log ends. If no row shows any entries, draw the last entry as a box under a heading."""
        canvas, x = self.canvas, self.places.log_x
        is_known = end.is_entry and end.term is not UNKNOWN
        if not is_known or self.picture.only_ends or any(other.log for other in self.picture.rows):
            canvas.text(x, y, tr("last {last}", last=end) if is_known else str(end), palette.muted)
            return
        index, term = str(end.index), end.term
        width = len(index) + cells(str(term)) + 4
        canvas.frame(x, y, width, palette.lines[hue(term)], high=self.places.high)
        canvas.text(x, y, str(term), palette.lines[hue(term)], style=BOLD)
        canvas.text(x + width - len(index) - 2, y, index, palette.ink)
        canvas.text(x, self.places.ys[0] - (3 if self.places.high else 1), tr("last entry"), self.palette.muted)

    def _entry(self, cell: Cell, x: int, y: int, palette: Palette) -> None:
        """Draw an entry: filled if it is committed, dashed if it isn't, and with a cross if it will be deleted."""
        canvas, term, high, width = self.canvas, hue(cell.term), self.places.high, self.places.column - 1
        text, filled, lost = cell.command or cell.text, cell.state == "committed", cell.state == "lost"
        # The term appears as a `heading` above the text, or as a short `tag` before it, or not at all.
        tag = str(cell.term)[-2:]
        if self.picture.without_terms:
            tag = ""
        if len(self.picture.columns) > COLUMNS:
            tag, text = "", str(cell.term)
        heading = tr("term {term}", term=cell.term)
        heading = heading if cells(heading) <= width else f"t{cell.term}"  # not translated
        if high and tag and not (lost or self.picture.has_ballots) and cells(heading) <= width:
            tag = ""  # People take a number without the word "term" for the entry's index.
        else:
            heading = ""
        if len(tag) + 1 + cells(text) > width and not cell.starts_term and cell.index != self.columns[0]:
            tag = ""  # The text needs the room, and an entry to the left already shows this term.
        if tag and not self.picture.has_ballots and len(tag) + 2 + max(cells(text), self.picture.longest) <= width:
            tag = f"t{tag}"  # not translated
        if text in SHORTER and not cell.command and len(tag) + 1 + cells(SHORTER[text]) > width:
            tag = ""
        start = len(tag) + 1 if tag else int(not filled)
        while cells(text) > width - start and text in SHORTER and not cell.command:
            text = SHORTER[text]
        most = min(map(self._lines_at, self.places.ys))  # Equal entries must look equal in all rows.
        lines = _wrapped(text, width - start, most)
        if lines[-1].endswith("…") and not cell.text.endswith("…"):  # A short label is better than half a command.
            lines = _wrapped(cell.text, width - start, most)
        rim = palette.lines[term]
        if filled:
            canvas.block(x, y, width, palette.fills[term], high=high, lines=len(lines))
            canvas.block(x, y, len(tag), palette.ends[term], high=high, lines=len(lines))
        else:
            # If the text fills the entry, its frame extends into the gap after the entry.
            needs_gap = (not high or cell.text in SHORTER or not text.isascii()) and cells(text) == width - start
            canvas.frame(x, y, width + needs_gap, rim, high=high, dashed=True, lines=len(lines))
            if needs_gap and cells(heading) == width:  # The frame's corner would join this heading to the next one.
                heading += " "
        canvas.text(x, y, tag, palette.on_ends[term] if filled else rim, style=BOLD)
        if heading and filled:
            canvas.fill(x, y - 1, width, 1, palette.ends[term])
        heading_x = x + max(0, width - cells(heading)) // 2
        canvas.text(heading_x, y - 1, heading, palette.on_ends[term] if filled else rim)
        ink = palette.on_fills[term] if filled else palette.muted if lost else palette.ink
        for down, line in enumerate(lines):
            canvas.text(x + max(start, (width - max(map(cells, lines)) + 1) // 2), y + down, line, ink)
        if lost:
            # If the text fills the entry, the cross goes into the gap after the entry.
            is_full = cells(lines[0]) >= width - max(start, 1)
            canvas.text(x + width - (2 if high else int(not is_full)), y - int(high), "×", palette.bad, style=BOLD)

    def _lines_at(self, y: int) -> int:
        """Return how many lines of text the entries of a row have room for."""
        places = self.places
        ends = (*(it - 1 for it in places.ys), *places.cuts, places.bottom + 1)
        return max(1, min([4, *(end - y - 1 for end in ends if end > y)])) if places.high else 1

    def _snapshot(self, row: Row, y: int, palette: Palette) -> None:
        """Draw one block for all entries that a snapshot replaces."""
        places = self.places
        count = sum(index <= row.snapshot for index in self.columns)
        term = row.snapshot_term
        width, text = count * places.column - 1, snapshot_text(row.snapshot)
        if row.shows_snapshot_term:
            text = tr("term {term}", term=term)
            text = text if cells(text) <= width else str(term)
        self.snapshot(places.log_x, y, width, text, hue(term), palette)

    def snapshot(self, x: int, y: int, width: int, text: str, term: int, palette: Palette) -> None:
        """Draw a snapshot as a block with thin lines at its left. Logs and messages both use this block."""
        edges = max(0, min(3, width - cells(text) - 1))
        self.canvas.block(x, y, width, palette.fills[term], high=self.places.high)
        if edges:
            self.canvas.block(x, y, edges, palette.ends[term], high=self.places.high)
            self.canvas.text(x, y, "│" * edges, palette.fills[term])
        text_x = x + edges + max(0, width - edges - cells(text)) // 2
        self.canvas.text(text_x, y, cut(text, width - edges, ""), palette.on_fills[term], style=BOLD)

    # -- nodes ----------------------------------------------------------------------------------------------------

    def _palette(self, row: Row) -> Palette:
        return self.palette.dim(DIM) if row.is_dim else self.palette

    def node(self, row: Row, x: int) -> None:
        """Draw a node as a block in its term's colour. The name is at the left, and the term is in a darker part."""
        palette, y, places = self._palette(row), self.y[row.name], self.places
        canvas, term, high = self.canvas, hue(row.term), places.high
        forward = x == places.forward_x
        width = places.forward_width if forward else places.line_width
        end = x + width - 3
        name, number = short_name(row.name), ("?" if row.term is None else str(row.term))[-3:].center(3)
        number = "" if self.picture.without_terms else number
        name_x = x + (width - len(number) - len(name) + 1) // 2
        if row.status == "crashed" or row.is_learner:
            line = palette.muted if row.status == "crashed" else palette.lines[term]
            if high:
                canvas.frame(x, y, width, line, dashed=row.is_learner)
            ink = palette.muted if row.status == "crashed" else palette.ink
            name_x = max(name_x, x + 1) if high else x + width - 6
            canvas.text(name_x, y, name, ink, style=BOLD)
            canvas.text(x + width - 1 - len(number.strip()), y, number.strip(), line, style=BOLD)
        else:
            if forward and high and row.role != "former":
                canvas.fill(x, y - 1, width, 3, palette.fills[term])
                canvas.fill(end, y - 1, len(number), 3, palette.ends[term])
            else:
                canvas.block(x, y, width, palette.fills[term], high=high)
                canvas.block(end, y, len(number), palette.ends[term], high=high)
            canvas.text(name_x, y, name, palette.on_fills[term], style=BOLD)
            canvas.text(end, y, number, palette.on_ends[term], style=BOLD)
        if forward and row.role != "former":
            self._ring(row, x, y, palette)
        elif self.picture.is_cut(row) and not self.picture.working:
            canvas.text(x - 6, y, _CUT_LINKS[row.lost_way], palette.bad)
        if row.status == "crashed" and not row.never_ran:
            # The cross must not touch the term: "×2" would look like a product.
            canvas.text(x + width - 2 if high else name_x + len(name), y - int(high), "×", palette.bad, style=BOLD)
        elif row.status == "paused":
            canvas.text(x + width - 2 + int(not high), y - int(high), "║", palette.ground, palette.ink)

    def _ring(self, row: Row, x: int, y: int, palette: Palette) -> None:
        """Draw the outline of a candidate or a leader. A pre-candidate's outline is dashed. Leaders get a crown."""
        canvas, width = self.canvas, self.places.forward_width
        colour = {"leader": palette.gold, "old": palette.muted}.get(row.role, palette.ink)
        # `near` has the distances to the other outlined nodes, in lines. Without room, the outline moves inwards.
        near = {self.y[other.name] - y for other in self.picture.rows if other.role != "follower"}
        above = -3 in near or y - 2 in self.places.cuts
        below = 4 in near or y + 2 in self.places.cuts or y + 2 >= self.canvas.height
        upper, lower, side = "╌╌┆" if row.is_pre_candidate else "▔▁▎"
        if self.places.high:
            canvas.text(x, y - 1 if above else y - 2, (upper if above else lower) * width, colour)
            canvas.text(x, y + 1 if below else y + 2, (lower if below else upper) * width, colour)
        for line in (y - 1, y, y + 1) if self.places.high else (y,):
            canvas.text(x, line, side, colour)
            canvas.text(x + width, line, side, colour)
        if self.places.high and 3 in near:  # Without a gap, the next node or its crown would touch this one.
            canvas.fill(x, y + 1, width + 1, 2, palette.ground)
            canvas.text(x, y + 1, upper * width, colour)
        if row.role != "candidate" and (self.places.high or -1 not in near):
            crown = palette.crown if row.role == "leader" else palette.slot
            is_tight = self.places.high and above
            if is_tight:  # The crown replaces this node's top line, so that it doesn't cover the node above.
                canvas.fill(x, y - 1, width + 1, 1, palette.ground)
            canvas.text(x + width // 2 - 2, y - (2 if self.places.high and not is_tight else 1), CROWN, crown)

    # -- questions ------------------------------------------------------------------------------------------------

    def question(self, question: Question, lit: int | None, *, is_revealed: bool) -> None:
        """Write the options in the largest free space at the left.

        Mark the chosen option. With `is_revealed`, also mark the right answer. If the options don't fit, write nothing.
        Then the caller must show them below the picture.
        """
        (top, room), count = self._free_place(), len(question.options)
        if room < count:
            return
        step = 2 if room >= 2 * count - 1 else 1
        y, width = top + max(0, room - step * count + step - 1) // 2, self.places.line_x - MARGIN - 2
        for place, option in enumerate(question.options):
            right, chosen = is_revealed and place == question.right, place == lit
            palette = self.palette.dim(DIM) if is_revealed and not right else self.palette
            ink, ground = (palette.ground, palette.ink) if right else (palette.ink, palette.lit if chosen else "")
            text = f"{'▎' if chosen else ' '}{LETTERS[place]}  {option}"
            self.canvas.text(
                MARGIN, y, padded(cut(text, width, ""), width), ink, ground, BOLD if right or chosen else 0
            )
            y += step

    def _free_place(self) -> tuple[int, int]:
        """Return the first line and the height of the largest free space at the left."""
        around = 3 if self.places.high else 1
        busy = set(self.places.cuts)
        for row in self.picture.rows:
            if row.role != "follower":
                busy.update(range(self.y[row.name] - around, self.y[row.name] + around + 1))
        top, height = best = (self.places.ys[0] - 1, 0)
        for y in range(top, self.places.bottom + 1):
            top, height = (y + 1, 0) if y in busy else (top, height + 1)
            if height > best[1]:
                best = top, height
        return best

    # -- client and network ---------------------------------------------------------------------------------------

    def _client_with_room(self) -> Client | None:
        """Return the client, and shorten its text to fit at the left of its node.

        Return None if no client can be shown.
        """
        client = self.picture.client
        if client is None or client.node not in self.rows or self.picture.bars:
            return None
        name = cells(client.name)
        way = LEAST_WAY - min(3, BAR - self.places.bar)  # If bars are short, leave only enough room for a request.
        room = self.x(self.rows[client.node]) - 1 - (MARGIN + 1) - way
        if room <= name + 1:
            return None
        room -= 0 if self.places.high else name + 1
        words = cut(client.words, room)
        return replace(client, words=words)

    def _client(self, client: Client) -> None:
        """Write the client's name and text, with a dotted line to its node."""
        canvas, palette, y = self.canvas, self.palette, self.y[client.node]
        canvas.text(MARGIN, y, client.name, palette.ink, style=BOLD)
        words_x, words_y = (MARGIN, y + 1) if self.places.high else (MARGIN + cells(client.name) + 1, y)
        canvas.text(
            words_x, words_y, client.words, palette.bad if client.name in self.picture.marked.clients else palette.muted
        )
        start = client_end(client, high=self.places.high)
        canvas.text(start, y, "┈" * (self.x(self.rows[client.node]) - 1 - start), palette.muted)

    def _cuts(self) -> None:
        """Draw a red line for each partition, and label the first line. A line doesn't cross a majority bar."""
        bar = self.places.bar
        for place, y in enumerate(self.places.cuts):
            x = MARGIN if self.canvas.is_free(MARGIN, y, bar) else MARGIN + bar + 4
            width = self.places.width - MARGIN - x
            words = " " + tr("no connection") if place == 0 else ""
            line = ("━━━ " * width)[: width - cells(words)]
            self.canvas.text(x, y, line + words, self.palette.bad)


def client_end(client: Client, *, high: bool) -> int:
    """Return the first column after a client's name and text. With `high`, they use two lines instead of one."""
    name, words = cells(client.name), cells(client.words)
    return MARGIN + 1 + (max(name, words) if high else name + 1 + words)


@lru_cache(maxsize=1024)
def _wrapped(text: str, width: int, most: int) -> list[str]:
    """Wrap a command into at most `most` lines. If a word is too long, break it after its "="."""
    if most == 1 and width < len(text) <= LONGEST and text.isascii() and " " not in text:
        return ["…" + text[1 - width :]]  # Keep the end, because "x=10" and "x=11" differ only there.
    if most > 1:
        text = " ".join(re.sub("(=+)", r"\1 ", word) if cells(word) > width else word for word in text.split())
        text = " ".join(_with_number_apart(word, width) for word in text.split())
    lines = wrap(text, width) or [""]
    return [*lines[: most - 1], cut(" ".join(lines[most - 1 :]) + "…", width)] if lines[most:] else lines


def _with_number_apart(word: str, width: int) -> str:
    """If a word is too long, put a space before its final number. This prevents a line break inside the number."""
    start = word.rstrip("0123456789")
    number = word[len(start) :]
    if cells(word) <= width or not number:
        return word
    return f"{start} {number if len(number) <= width else '…' + number[1 - width :]}".lstrip()


def _shown(picture: Picture, count: int) -> tuple[int, ...]:
    """Return the indices of the last `count` entries. If these lack the highlighted entry, use earlier entries."""
    columns = picture.columns
    last = max((cell.index for row in picture.rows for cell in row.log), default=0)
    last = max([last, *(row.snapshot for row in picture.rows)])
    end = max(count, sum(index <= max(last, picture.lit) for index in columns))
    if picture.lit in columns:
        end = min(end, columns.index(picture.lit) + count)
    return columns[end - count : end]
