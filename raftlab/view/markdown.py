"""Read the Markdown of lessons: paragraphs, lists, lines of code, **bold**, *italic* and `code`."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Final, Literal, NamedTuple

_MARKS: Final = re.compile(r"(\*\*.+?\*\*|`.+?`|(?<!\w)[*_](?=\S).+?(?<=\S)[*_](?!\w))", re.ASCII)
_FENCE: Final = re.compile(r"\s*(`{3,}+(?!.*`)|~{3,})(.*)")
_ITEM: Final = re.compile(r"\s*([-*]|\d+[.)])\s+(.*)")
_BUTTON: Final = re.compile(r' ?["“][^"“”]+["”] ?[(（](`(?:.|enter|space)`)[)）](\w?)')  # not translated


class Block(NamedTuple):
    """A block is a part of a text that begins on a new line. An item of a list has a `mark`, such as "•" or "2."."""

    kind: Literal["words", "code", "gap"]
    text: str = ""
    mark: str = ""


def without_buttons(text: str) -> str:
    """Replace each button's name by its key: 'Press "Watch" (`enter`)' becomes 'Press `enter`'."""
    return _BUTTON.sub(lambda it: f" {it[1]} {it[2]}".rstrip(), text)


def fence_after(line: str, fence: str) -> str:
    """Return the characters that began the code block that is open after this line, or "" outside a code block.

    `fence` is the result for the line before.
    """
    if not (marks := _FENCE.match(line)):
        return fence
    if not fence:
        return marks[1]
    return "" if marks[1].startswith(fence) and not marks[2].strip() else fence


def blocks(text: str) -> list[Block]:
    """Split a Markdown text into paragraphs, list items, lines of code and gaps."""
    found: list[Block] = []
    fence = ""
    for line in text.strip().splitlines():
        before = found[-1].kind if found else "gap"
        if (after := fence_after(line, fence)) != fence:
            fence = after
        elif fence:
            found.append(Block("code", line))
        elif not line.strip():
            found += [] if before == "gap" else [Block("gap")]
        elif item := _ITEM.fullmatch(line):
            found.append(Block("words", item[2], "•" if item[1] in "-*" else item[1]))
        elif before == "words":
            found[-1] = found[-1]._replace(text=f"{found[-1].text} {line.strip()}")
        else:
            found.append(Block("code", line[4:]) if line.startswith("    ") else Block("words", line))
    return found


def spans(line: str) -> Iterator[tuple[Literal["", "strong", "code", "em"], str]]:
    """Yield the style and the text of each part of a line, without the Markdown marks."""
    for place, part in enumerate(_MARKS.split(line)):
        if place % 2 == 0:  # This part is plain text. It includes any mark that isn't closed.
            if part:
                yield "", part
        elif len(part) > 4 and part[:2] == part[-2:] == "**":
            yield "strong", part[2:-2]
        elif part.startswith("`"):
            yield "code", part[1:-1]
        elif part[-1] == part[0]:
            yield "em", part[1:-1]
        else:
            yield "", part
