"""Prose with a little Markdown, in lines for a pane: paragraphs, lists, code, **strong**, *stress*, `code`."""

from __future__ import annotations

import re
from typing import Final

from rich.cells import cell_len

from raftlab.scene.cells import BOLD
from raftlab.tui.cells import ITALIC, REVERSE
from raftlab.tui.pane import Line, Pane, Said

_MARKS: Final = re.compile(r"(\*\*.+?\*\*|`.+?`|(?<!\w)[*_](?=\S).+?(?<=\S)[*_](?!\w))")
_ITEM: Final = re.compile(r"\s*([-*]|\d+[.)])\s+(.*)")


def prose(text: str, ink: str = "ink", attributes: int = 0) -> list[Line]:
    """The lines of a text. Each is a paragraph (or an item, a line of code) that a ProsePane wraps."""
    found: list[str | Line] = []
    is_fenced = False
    for line in text.strip().splitlines():
        goes_on = bool(found) and isinstance(found[-1], str)
        if line.lstrip().startswith("```"):
            is_fenced = not is_fenced
        elif is_fenced:
            found.append((Said(f"    {line}", "muted"),))
        elif not line.strip():
            found += [()] if found[-1] else []
        elif item := _ITEM.fullmatch(line):
            found.append(f"{'•' if item[1] in '-*' else item[1]} {item[2]}")
        elif goes_on:
            found[-1] = f"{found[-1]} {line.strip()}"
        else:
            found.append((Said(line, "muted"),) if line.startswith("    ") else line)
    return [_marked(it, ink, attributes) if isinstance(it, str) else it for it in found]


def _marked(line: str, ink: str, attributes: int) -> Line:
    """A line with its marks turned into attributes."""
    pieces: list[Said] = []
    for part in _MARKS.split(line):
        if part.startswith("**"):
            pieces.append(Said(part[2:-2], ink, attributes | BOLD))
        elif part.startswith("`"):
            pieces.append(Said(part[1:-1], "gold_text", attributes))
        elif len(part) > 2 and part[0] in "*_" and part[-1] == part[0]:
            pieces.append(Said(part[1:-1], ink, attributes | ITALIC))
        elif part:
            pieces.append(Said(part, ink, attributes))
    return tuple(pieces)


class ProsePane(Pane):
    """A pane whose lines are all wrapped, between words, whatever pieces they are made of."""

    def rows(self, line: Line, room: int) -> list[Line]:
        rows = flow(line, room)
        if line and line[0].attributes & REVERSE:  # a chosen line is light over its full width
            widths = (sum(cell_len(said.text) for said in row) for row in rows)
            return [
                (*row, Said(" " * (room - width), row[0].ink, row[0].attributes))
                for row, width in zip(rows, widths, strict=True)
            ]
        return rows


def flow(line: Line, room: int) -> list[Line]:
    """A line in rows of at most `room` cells; the further rows of an item stand in."""
    text = "".join(said.text for said in line)
    if cell_len(text) <= room or " " not in text:
        return [line]
    mark = re.match(r"\s*(?:[•▸]|\d+[.) ])\s+", text)
    inset = len(mark[0]) if mark else len(text) - len(text.lstrip(" "))
    rows: list[Line] = []
    start = stop = 0
    for word in re.finditer(r"(?:← )?\S+", text):  # an arrow stays with its word
        room_here = room - inset if start else room
        if cell_len(text[start : word.end()]) > room_here and word.start() > (start or inset):
            rows.append(_part(line, start, stop))
            start = word.start()
        stop = word.end()
    rows.append(_part(line, start, stop))
    space = [Said(" " * inset, line[0].ink, line[0].attributes & REVERSE)] if inset else []
    return [rows[0], *((*space, *row) for row in rows[1:])]


def _part(line: Line, start: int, stop: int) -> Line:
    """The letters of a line from one place to another."""
    found, at = [], 0
    for said in line:
        if text := said.text[max(0, start - at) : max(0, stop - at)]:
            found.append(Said(text, said.ink, said.attributes))
        at += len(said.text)
    return tuple(found)
