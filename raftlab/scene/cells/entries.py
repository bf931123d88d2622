"""Paint a log entry or a snapshot with character cells."""

from __future__ import annotations

import re
from functools import lru_cache
from typing import TYPE_CHECKING, Final, NamedTuple

from raftlab.core.widths import cells, cut, wrap
from raftlab.language import tr, tr_as
from raftlab.scene.cells.canvas import BOLD
from raftlab.scene.cells.palette import hue
from raftlab.scene.picture import JOINT, LEARNER, LEARNERS, LONGEST, MEMBERS

if TYPE_CHECKING:
    from raftlab.scene.cells.painting import Painting
    from raftlab.scene.cells.palette import Palette
    from raftlab.scene.cells.places import Places
    from raftlab.scene.picture import Cell

_SHORTER: Final = {
    JOINT: tr_as("entry", "joint"),
    MEMBERS: tr_as("entry", "list"),
    LEARNERS: tr_as("entry", "list"),
}
"""A narrow membership entry gets these labels."""
_MOST_LINES: Final = 4


class _Labels(NamedTuple):
    """The texts of an entry. Its term is in the `heading` above the `lines`, or in the `tag` at their left."""

    heading: str
    tag: str
    lines: list[str]
    indent: int  # The lines begin at least this far from the entry's left edge.
    needs_gap: bool  # If true, the text is so long that the frame must reach into the gap after the entry.


def paint_entry(painting: Painting, cell: Cell, x: int, y: int, palette: Palette) -> None:
    """Draw an entry: filled if it is committed, dashed if it isn't, and with a cross if it will be deleted."""
    canvas, term, high, width = painting.canvas, hue(cell.term), painting.places.high, painting.places.entry_width - 1
    heading, tag, lines, indent, needs_gap = _labels(painting, cell, width)
    if cell.is_skipped and heading:  # A low entry has room only for its "✗".
        heading = cut(tr_as("entry", "skipped"), width)
    if cell.state == "committed":
        ink, term_ink = palette.on_fills[term], palette.on_ends[term]
        canvas.block(x, y, width, palette.fills[term], high=high, lines=len(lines))
        canvas.block(x, y, len(tag), palette.ends[term], high=high, lines=len(lines))
        if heading:
            canvas.fill(x, y - 1, width, 1, palette.ends[term])
    else:
        ink, term_ink = palette.muted if cell.state == "lost" else palette.ink, palette.lines[term]
        if painting.shows_only_terms and cell.state != "lost":
            ink = term_ink  # A thin frame alone doesn't show where a term ends.
        tag_hides_frame = tag and not (high or painting.picture.has_ballots)
        left = x - 1 if not indent or (tag_hides_frame and canvas.is_free(x - 1, y, 1)) else x
        right = x + width + 1 if needs_gap else x + width
        canvas.frame(left, y, right - left, term_ink, high=high, dashed=True, lines=len(lines))
        if needs_gap and cells(heading) == width:  # The frame's corner would join this heading to the next one.
            heading += " "
    tag_x = x + 1 if painting.picture.has_ballots and cell.state != "committed" else x  # A ballot stays in its frame.
    canvas.text(tag_x, y, tag, term_ink, style=BOLD)
    canvas.text(x + max(0, width - cells(heading)) // 2, y - 1, heading, term_ink)
    for down, line in enumerate(lines):
        canvas.text(x + max(indent, (width - max(map(cells, lines)) + 1) // 2), y + down, line, ink)
    if cell.state == "lost" and high:  # The cross is on the frame's top line.
        canvas.text(x + width - 2, y - 1, "×", palette.bad, style=BOLD)
    elif cell.state == "lost":  # The cross takes the entry's last cell. If the text is there, it takes the gap.
        is_full = indent + cells(lines[0]) >= width
        canvas.text(x + width if is_full else x + width - 1, y, "×", palette.bad, style=BOLD)


def _labels(painting: Painting, cell: Cell, width: int) -> _Labels:
    """Return the texts that fit into an entry of this width."""
    text = str(cell.term) if painting.shows_only_terms else cell.whole_label
    heading = _heading(painting, cell, width)
    tag = "" if heading else _tag(painting, cell, text, width)
    indent = len(tag) + 1 if tag else 0 if cell.state == "committed" else 1  # Other entries begin with their frame.
    if text == JOINT and not tag and cells(text) == width:  # The label must not change when the entry is committed.
        indent = 0
    room = width - indent
    if tag and painting.picture.is_recording and (painting.shows_only_terms or room < min(4, cells(text))):
        return _Labels("", tag, [""], indent, False)  # "t17 …4" would look like a range of entries.
    if cells(text) > room and not cell.command:
        text = _SHORTER.get(text, text)
    most = min(_lines_at(painting.places, it) for it in painting.places.ys)  # Equal entries must look equal.
    if cells(text) > room and not cell.command and most == 1:
        text = re.sub(r"^(([+-]n)\d+) \2", r"\1,", text)  # "+n4 +n5" becomes "+n4,5".
    name, _, role = text.partition(" ")
    if text == LEARNER.format(node=name) and cells(text) > room:
        if most > 1 and not tag and max(cells(name), cells(role)) <= width:
            return _Labels(heading, tag, [name, role], 0, True)
        short = f"({name})"  # People would read "n4 le…" as "n4 leads".
        return _Labels(heading, "", _wrapped(short, width, 1), 0, True)
    text = next((it for it in (text, *cell.effects) if not _wrapped(it, room, most)[-1].endswith("…")), text)
    lines = _wrapped(text, room, most)
    short = cell.skip_mark + cell.text
    if lines[-1].endswith("…") and not text.startswith(short.rstrip("…")):  # A label is better than half a command.
        lines = _wrapped(short, room, most)
    needs_gap = cells(text) == room
    return _Labels(heading, tag, lines, indent, needs_gap)


def _heading(painting: Painting, cell: Cell, width: int) -> str:
    """Return the words above an entry's text, such as "term 2". Return "" if the entry has no room for them.

    We prefer this heading to a tag, because people take a number without the word "term" for the entry's index.
    """
    if not (painting.places.high and painting.picture.names_terms) or painting.shows_only_terms or cell.state == "lost":
        return ""
    headings = (tr("term {term}", term=cell.term), f"t{cell.term}")  # not translated
    return next((it for it in headings if cells(it) <= width), "")


def _tag(painting: Painting, cell: Cell, text: str, width: int) -> str:
    """Return the term that appears before an entry's text, such as "2" or "t2". Return "" if the entry shows none."""
    if painting.picture.is_recording:  # People take a bare number for the entry's index.
        return f"t{cell.term}"  # not translated
    if painting.picture.without_terms or painting.shows_only_terms:
        return ""
    tag = str(cell.term)[-2:]
    is_term_at_left = not cell.starts_term and cell.index != painting.columns[0]
    if is_term_at_left and len(tag) + 1 + cells(text) > width:
        return ""  # The text needs the room.
    if painting.picture.names_terms and len(tag) + 2 + cells(text) <= width:
        tag = f"t{tag}"  # not translated
    is_list_of_voters = text in _SHORTER and not cell.command
    return "" if is_list_of_voters and len(tag) + 1 + cells(_SHORTER[text]) > width else tag


def _lines_at(places: Places, y: int) -> int:
    """Return how many lines of text the entries of the row at `y` have room for."""
    ends = (*(it - 1 for it in places.ys), *places.cuts, places.bottom + 1)
    return max(1, min([_MOST_LINES, *(end - y - 1 for end in ends if end > y)])) if places.high else 1


def paint_snapshot(painting: Painting, x: int, y: int, width: int, text: str, term: int, palette: Palette) -> None:
    """Draw a snapshot as a block with thin lines at its left. Logs and messages both use this block."""
    edges = max(0, min(3, width - cells(text) - 1))
    painting.canvas.block(x, y, width, palette.fills[term], high=painting.places.high)
    if edges:
        painting.canvas.block(x, y, edges, palette.ends[term], high=painting.places.high)
        painting.canvas.text(x, y, "│" * edges, palette.fills[term])
    text_x = x + edges + max(0, width - edges - cells(text)) // 2
    painting.canvas.text(text_x, y, cut(text, width - edges, ""), palette.on_fills[term], style=BOLD)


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
