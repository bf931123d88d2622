"""Paint the logs with character cells: the indices of the columns, the entries, and the labels about them."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Final, Literal

from raftlab.core.log import UNKNOWN
from raftlab.core.widths import cells, cut, wrap
from raftlab.language import tr, tr_as
from raftlab.scene.cells.canvas import BOLD
from raftlab.scene.cells.entries import paint_entry, paint_snapshot
from raftlab.scene.cells.palette import hue
from raftlab.scene.cells.places import BAR
from raftlab.scene.picture import snapshot_text

if TYPE_CHECKING:
    from raftlab.scene.cells.painting import Painting
    from raftlab.scene.cells.palette import Palette
    from raftlab.scene.picture import Cell, Check, LogEnd, Row

_MOST_OVERHANG: Final = 3
"""The title "entry 1" can begin this many cells before its column. With more, it would seem to name the nodes."""


def paint_columns(painting: Painting) -> None:
    """Write the index above each column of entries, and highlight the column that the beat is about."""
    picture, places, palette = painting.picture, painting.places, painting.palette
    if not picture.rows:
        return
    top, bottom = places.ys[0] - 1 - places.edge, places.ys[-1] + places.edge
    if picture.has_ballots:
        promised, accepted = tr_as("heading", "promised"), tr_as("heading", "accepted")
        painting.canvas.text(places.log_x - cells(promised) - 1, top, f"{promised}  {accepted}", palette.muted)
    if picture.columns == (1,) or not any(row.log or row.snapshot for row in picture.rows):
        return
    width = places.entry_width - 1
    for place, index in enumerate(painting.columns):
        x, lit = places.log_x + place * places.entry_width, index in (picture.lit, *picture.also_lit)
        if lit:
            painting.canvas.fill(x, top, width, bottom - top + 1, palette.lit)
        ink = palette.ink if lit else palette.muted
        title, title_x = str(index).center(width).rstrip(), x
        if place == 0:
            named = ("…" if index > 1 else "") + tr("entry {index}", index=index)
            overhang = max(0, cells(named) - width)
            if overhang <= _MOST_OVERHANG:
                title, title_x = " " * ((width - cells(named)) // 2) + named, x - overhang
                node_x = min(places.follower_x, title_x - 2 - cells(tr("node")))
                painting.canvas.text(node_x, top, tr("node"), palette.muted)
            else:  # In "node 1 2 3", the numbers would seem to be nodes.
                painting.canvas.text(places.follower_x, top, tr("entry"), palette.muted)
                painting.canvas.text(x - 1, top, "…" if index > 1 else "", palette.muted)
                _label_nodes(painting, bottom + 1)
        painting.canvas.text(title_x, top, title, ink, style=BOLD if lit else 0)


def paint_log(painting: Painting, row: Row) -> None:
    """Draw everything at the right of a node: its entries, its snapshot, its deleted entries and its labels."""
    canvas, places, columns, y = painting.canvas, painting.places, painting.columns, painting.y[row.name]
    palette, muted = painting.palette_of(row), painting.palette.muted
    if row.role != "follower" and (row.log or row.last or row.snapshot):  # Dots lead from the node to its log.
        start = places.message_columns[0] + 1
        canvas.text(start, y, ("· " * BAR)[: places.log_x - 2 - start], palette.faint)
    if row.never_ran:
        canvas.text(places.log_x, y, tr("not started"), muted)
    if row.is_removed or (row.label and not (row.log or row.never_ran)):
        canvas.text(places.log_x, y, row.label, muted)
    elif row.last and row.last.is_entry and row.last.term is not UNKNOWN and row.is_recorded:
        _hidden_end(painting, row.last, y)
    elif row.last:
        _last_entry(painting, row.last, y, palette)
    for cell in row.log:
        if cell.index in columns:
            paint_entry(painting, cell, painting.entry_x(cell.index), y, palette)
    if label := row.remark or row.fault or _group_after_log(painting, row):
        _paint_label(painting, row, label, palette)
    elif columns and row.log and (row.has_newer or row.log[-1].index > columns[-1]):
        canvas.text(min(places.log_x + len(columns) * places.entry_width, places.width - 1), y, "…", palette.muted)
    if columns and row.snapshot >= columns[0]:
        _snapshot(painting, row, y, palette)
    elif columns and row.log and row.log[-1].index < columns[0]:
        _hidden_end(painting, row.log[-1], y)
    _deleted(painting, row, palette)
    _memory(painting, row, y)


def _memory(painting: Painting, row: Row, y: int) -> None:
    """Write the node's state machine at its left, unless bars, options or a client need this room."""
    if painting.picture.bars or painting.picture.is_asked or (painting.client and painting.client.node == row.name):
        return
    for label in (row.memory_line, row.memory.value) if row.memory else ():
        x = painting.x(row) - 1 - cells(label)
        if x >= 0 and painting.canvas.is_free(x, y, cells(label)):
            is_wrong = row.memory and row.memory.is_wrong
            painting.canvas.text(x, y, label, painting.palette.bad if is_wrong else painting.palette.ink)
            return


def _hidden_end(painting: Painting, last: Cell | LogEnd, y: int) -> None:
    """Say where a log ends, if its last entry is not visible. Add the last term if it fits: it decides votes."""
    places = painting.places
    end, term = tr("log ends at {index}", index=last.index), f"({tr('term {term}', term=last.term)})"
    shortest = tr("ends at {index}, t{term}", index=last.index, term=last.term)
    with_term = [f"{end} {term}"], [end, term] if places.high else [f"{end} (t{last.term})"], [shortest]
    for lines in (*(with_term if painting.picture.names_terms else ()), [end], ["…"]):
        if places.log_x + max(map(cells, lines)) <= places.width:
            for down, line in enumerate(lines):
                painting.canvas.text(places.log_x, y + down, line, painting.palette.muted)
            return


def _label_nodes(painting: Painting, y: int) -> None:
    """Label the followers from below, if there is room. Under the heading "entry", a term looks like an entry."""
    picture, places = painting.picture, painting.places
    has_deleted = any(name == picture.rows[-1].name for name, _ in picture.deleted)  # These entries need the same line.
    if y <= places.bottom and not (picture.without_terms or picture.has_ballots or has_deleted):
        term_x = places.follower_x + places.follower_width - 2
        name_x = places.follower_x + (places.follower_width - 3) // 2
        painting.canvas.text(name_x - 1 - cells(tr("node")), y, f"{tr('node')} ↑", painting.palette.muted)
        painting.canvas.text(term_x, y, f"↑ {tr('term')}", painting.palette.muted)


def _label_place(painting: Painting, row: Row, label: str) -> Literal["log", "snapshot", "node"]:
    """Return where a label belongs: after the log if it fits, otherwise below the snapshot or beside the node."""
    is_free = not (painting.picture.arrows() or row.group)
    if label == row.fault and row.role != "follower" and not painting.picture.has_logs and is_free:
        return "node"  # The place of the logs is far from this node.
    if _lines_after_log(painting, row, label):
        return "log"
    places, y = painting.places, painting.y[row.name]
    has_room_below = y + 1 + places.edge < painting.canvas.height and not any(0 < it - y < 5 for it in places.ys)
    return "snapshot" if row.snapshot and has_room_below else "node"


def _paint_label(painting: Painting, row: Row, label: str, palette: Palette) -> None:
    """Write a label at the left of a leader, or after a row's last entry in up to 3 lines, or below its snapshot."""
    places, y, place = painting.places, painting.y[row.name], _label_place(painting, row, label)
    ink = palette.bad if label == row.fault else palette.ink
    left = places.leader_x - 2 - cells(label)
    is_left_free = left >= 0 and painting.client is None and painting.canvas.is_free(0, y, places.leader_x)
    fits_left = bool(row.remark) and row.role != "follower" and is_left_free
    # After a log, a remark can look like an entry. But a candidate's label and a state machine need the left side.
    if fits_left and (place == "node" or (row.role in ("leader", "old") and not row.memory)):
        painting.canvas.text(left, y, label, palette.ink)
    elif place == "log":
        x = _after_log_x(painting, row)
        lines = _lines_after_log(painting, row, label)
        for down, line in enumerate(lines, -1 if len(lines) == 3 else 0):
            painting.canvas.text(x, y + down, line, ink)
    elif place == "snapshot":
        painting.canvas.text(places.log_x, y + 1 + places.edge, label, ink)


def _after_log_x(painting: Painting, row: Row) -> int:
    """Return where a label begins: after a row's entries, or after the words "not started"."""
    entries = painting.picture.before_label(row, painting.columns) * painting.places.entry_width
    return painting.places.log_x + max(entries, cells(tr("not started")) + 1 if row.never_ran else 0)


def _lines_after_log(painting: Painting, row: Row, label: str) -> list[str]:
    """Return the lines of a label, or nothing if it doesn't fit. Half of a label would only confuse the reader."""
    places = painting.places
    room = places.width - _after_log_x(painting, row)
    if cells(label) <= room:
        return [label]
    lines = wrap(label, room) if places.high and room >= 2 else []
    return lines if len(lines) in (2, 3) else []


def _group_after_log(painting: Painting, row: Row) -> str:
    """Return a node's group in brackets, or "" if the log leaves no room. A bare word would look like an entry."""
    if row.last and not row.log:  # The words about the last entry use this place.
        return ""
    room = painting.places.width - _after_log_x(painting, row)
    return f"({row.group})" if row.group and cells(row.group) + 2 <= room else ""


def paint_labels_beside_nodes(painting: Painting) -> None:
    """If a label has no room after a log, write it beside the node, where messages fly at other times."""
    if painting.picture.arrows():
        return
    places, canvas = painting.places, painting.canvas
    has_links = painting.picture.broken or painting.picture.working  # Their lines would cross a long remark.
    # If a follower's group would cover a crown, all groups end at their first comma.
    # A leader's or candidate's group also ends there if it would cover the log.
    starts = ((places.follower_x - 1 - cells(it.group), it) for it in painting.picture.rows if it.role == "follower")
    has_room = all(canvas.is_free(x, painting.y[it.name], cells(it.group)) for x, it in starts)
    for row in painting.picture.rows:
        fits = row.role == "follower" or places.message_columns[0] + 1 + cells(row.group) < places.log_x
        group = row.group if has_room and fits else re.split("[,，]", row.group)[0]
        remark = row.remark if row.role == "follower" and not has_links else ""
        label, y = group or row.fault or remark, painting.y[row.name]
        x = places.follower_x - 1 - cells(label) if row.role == "follower" else places.message_columns[0] + 1
        if row.group:
            if not _group_after_log(painting, row):
                canvas.text(x, y, label, painting.palette.muted)
        elif _label_place(painting, row, label) == "node" and canvas.is_free(x, y, cells(label)):
            canvas.text(x, y, label, painting.palette.bad if row.fault else painting.palette_of(row).ink)
        if row.role == "follower" and not has_links:
            _name_replaced(painting, row)


def paint_groups_beside_votes(painting: Painting) -> None:
    """If a group has no room after a log, write it at the left of the votes, with the node's name."""
    for row in painting.picture.rows:
        if row.group and not _group_after_log(painting, row):
            label, y = tr("{node}: {quotation}", node=row.name, quotation=row.group), painting.y[row.name]
            x = painting.places.message_columns[0] - 1 - cells(label)
            y += 0 if row.role == "follower" else 1 + painting.places.edge  # A candidate itself is in this place.
            if x >= 0 and painting.canvas.is_free(x, y, cells(label)):
                painting.canvas.text(x, y, label, painting.palette.muted)


def paint_check(painting: Painting, check: Check) -> None:
    """Write the leader's question above or below the entry that the follower compares, if a line is free there."""
    places, y = painting.places, painting.y[check.node]
    x = painting.entry_x(check.index) + (places.entry_width - 1) // 2
    ink = painting.palette.bad if check.matches is False else painting.palette.ink
    line, arrow = y - 1 - places.edge, "↓"
    if places.has_row_at(line) or y == places.ys[0]:
        line, arrow = y + 1 + places.edge, "↑"
    if not places.has_row_at(line):
        fits = line < y and x + 2 + cells(check.words) <= places.width  # Deleted entries are below, at the right.
        painting.canvas.text(x, line, arrow, ink, style=BOLD)
        painting.canvas.text(x + 2 if fits else x - 1 - cells(check.words), line, check.words, ink, style=BOLD)


def _deleted(painting: Painting, row: Row, palette: Palette) -> None:
    """Write each deleted entry below its old place. Without a free line there, use the place if it is empty."""
    canvas, places = painting.canvas, painting.places
    below = _line_for_deleted(painting, row)
    is_below, y = below is not None, below or painting.y[row.name]
    for cell in (it for name, it in painting.picture.deleted if name == row.name and it.index in painting.columns):
        x = painting.entry_x(cell.index)
        if not (is_below or canvas.is_free(x, y, places.entry_width - 1)):
            continue
        word = tr("deleted")
        if (
            cell.text.isdecimal() and not painting.shows_only_terms
        ):  # After only "deleted", a number looks like a count.
            word = tr("deleted command:")
        left = x - 1 - cells(word)
        is_below_log = is_below and left >= places.log_x  # Below a node, the word would seem to be about this node.
        if is_below_log and painting.picture.check is None and canvas.is_free(left, y, x - left):
            canvas.text(left, y, word, palette.bad)
        text = f"t{cell.term}" if painting.shows_only_terms else f" {cell.text}"  # not translated
        canvas.text(x, y, "×", palette.bad, style=BOLD)
        canvas.text(x + 1, y, cut(text, places.entry_width - 2), palette.lines[hue(cell.term)])


def _line_for_deleted(painting: Painting, row: Row) -> int | None:
    """Return the line below a row, or None if this line isn't free."""
    places = painting.places
    below = painting.y[row.name] + 1 + places.edge
    return below if below <= places.bottom and below not in places.cuts and not places.has_row_at(below) else None


def _name_replaced(painting: Painting, row: Row) -> None:
    """If new entries cover several deleted entries, name them beside the follower.

    After the log, the words would seem to be about the columns above them.
    """
    deleted = {it.index for name, it in painting.picture.deleted if name == row.name}
    # A picture knows only the deleted entries in its columns. At the first or last column, there can be more.
    are_covered = len(deleted) > 1 and deleted <= {*painting.columns[1:-1]} & {it.index for it in row.log}
    if are_covered and _line_for_deleted(painting, row) is None:
        words = tr("entries {first}–{last} replaced", first=min(deleted), last=max(deleted))
        x, y = painting.places.follower_x - 1 - cells(words), painting.y[row.name]
        if x >= 0 and painting.canvas.is_free(x, y, cells(words)):
            painting.canvas.text(x, y, words, painting.palette_of(row).bad)


def _last_entry(painting: Painting, end: LogEnd, y: int, palette: Palette) -> None:
    """Say where a log ends."""
    x, room = painting.places.log_x, painting.places.width - painting.places.log_x
    words = str(end)
    if end.is_entry and end.term is not UNKNOWN:
        words = tr("last entry {last}", last=end)
        if cells(words) > room:
            words = tr("last {last}", last=end)
    lines = [words] if end.is_entry else wrap(words, max(2, room))
    if end.is_entry and end.term is not UNKNOWN and cells(words) > room:
        short = tr("ends at {index}, t{term}", index=end.index, term=end.term)
        short = short if cells(short) <= room else str(end)
        lines = [tr("last entry {last}", last="").strip(), str(end)] if painting.places.high else [short]
    if len(lines) <= (2 if painting.places.high else 1):  # Half of a label would only confuse the reader.
        for down, line in enumerate(lines):
            painting.canvas.text(x, y + down, line, palette.muted)


def _snapshot(painting: Painting, row: Row, y: int, palette: Palette) -> None:
    """Draw one block for all entries that a snapshot replaces."""
    places = painting.places
    count = sum(index <= row.snapshot for index in painting.columns)
    term = row.snapshot_term
    width, text = count * places.entry_width - 1, snapshot_text(row.snapshot)
    if row.has_longer_snapshot:
        # "deleted" would seem to be about the next entry.
        words = tr("{entries} gone", entries=text), tr_as("entries", "gone")
        word = next((it for it in words if cells(it) <= width), "")
        painting.canvas.text(places.log_x + (width - cells(word)) // 2, y, word, palette.muted)
        return
    if row.shows_snapshot_term:
        texts = (tr("last term: {term}", term=term), tr("term {term}", term=term))
        text = next((it for it in texts if cells(it) <= width), str(term))
    elif cells(named := tr("snapshot {entries}", entries=text)) < width:
        text = named
    paint_snapshot(painting, places.log_x, y, width, text, hue(term), palette)
