"""Measure, cut and wrap texts. A Chinese character is two cells wide, and a line can end after most such characters."""

from __future__ import annotations

import re
from textwrap import TextWrapper
from typing import Any, Final
from unicodedata import combining, east_asian_width

CHINESE: Final = r"[\u3001-\u9fff\uff01-\uff60]"
"""A pattern for one Chinese character or punctuation mark."""
BREAK: Final = rf"(?:(?<={CHINESE})|(?={CHINESE}))(?<![（《「【“‘(\[])(?![，。、；：？！）》」】”’…—,.;:?!)\]%])"
"""This pattern matches where a line of Chinese can break without a space. Punctuation stays with its word."""
UNIT_SPACE: Final = r"(?<=\d) (?=(?:[mµ]?s|[KMG]i?B)(?![A-Za-z0-9])|[毫微]?秒|分钟|小时|字节)"  # not translated
"""This pattern matches the space between a number and its unit, as in "50 ms".

`WORD` keeps the two together. `wrap` does this only if the text has a character outside ASCII.
"""
WORD: Final = rf"\S(?:(?!{BREAK})\S|{UNIT_SPACE}\S)*"
"""This pattern matches a word: a piece of text that must stay on one line."""
_SECOND_CELL: Final = "\uffff"
_FIXED_SPACE: Final = "\ufffe"


def cells(text: str) -> int:
    """Return the width of a text in terminal cells."""
    if text.isascii():
        return len(text)
    return sum(2 if east_asian_width(letter) in "WF" else 1 for letter in text if not combining(letter))


def cut(text: str, width: int, mark: str = "…") -> str:
    """Shorten a text to at most `width` terminal cells. A shortened text ends with `mark`."""
    if cells(text) <= width:
        return text
    text = text[: max(0, width - len(mark))]
    while text and cells(text + mark) > width:
        text = text[:-1]
    return text + mark


def padded(text: str, width: int) -> str:
    """Add spaces to the end of a text until it is at least `width` terminal cells wide."""
    return text + " " * (width - cells(text))


def wrap(text: str, width: int, **options: Any) -> list[str]:
    """Split a text into lines of at most `width` terminal cells. The `options` go to `textwrap.TextWrapper`."""
    wrapper = TextWrapper if text.isascii() else _CellWrapper
    return [line.replace(_SECOND_CELL, "").replace(_FIXED_SPACE, " ") for line in wrapper(width, **options).wrap(text)]


class _CellWrapper(TextWrapper):
    def _split(self, text: str) -> list[str]:
        chunks = super()._split(re.sub(UNIT_SPACE, _FIXED_SPACE, text))
        words = (word for chunk in chunks for word in re.split(f"{BREAK}(?<!{_FIXED_SPACE})", chunk) if word)
        return ["".join(_SECOND_CELL * (cells(letter) - 1) + letter for letter in word) for word in words]


def words_to_read(text: str) -> int:
    """Count the words of a text, to estimate its reading time. Three Chinese characters count as two words."""
    rest, characters = (text, 0) if text.isascii() else re.subn(CHINESE, " ", text)
    return len(rest.split()) + round(characters * 2 / 3)
