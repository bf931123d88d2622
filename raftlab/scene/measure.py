"""Measure and wrap texts without loading a font. The tables give widths in thousandths of the font size."""

from __future__ import annotations

import re
from typing import Final

from raftlab.core.widths import BREAK, UNIT_SPACE, cells
from raftlab.scene.places import TEXT_WIDTH

# These tables have the widths of the ASCII characters in the font Inter. The font for code has only one width.
_REGULAR: Final = (
    281, 288, 466, 633, 642, 982, 644, 300, 365, 365, 501, 662, 288, 460, 288, 360, 631, 407, 610, 618, 646, 593, 620,
    566, 619, 620, 288, 302, 662, 662, 662, 511, 966, 690, 654, 730, 722, 601, 590, 746, 743, 269, 571, 672, 565, 903,
    753, 765, 639, 765, 644, 642, 646, 744, 690, 985, 682, 679, 629, 365, 360, 365, 471, 456, 323, 562, 612, 571, 612,
    583, 370, 613, 591, 242, 242, 549, 242, 876, 591, 600, 612, 612, 376, 528, 327, 591, 562, 818, 546, 562, 552, 426,
    333, 426, 662,
)  # fmt: skip
_BOLD: Final = (
    252, 321, 523, 644, 650, 1004, 663, 326, 373, 373, 540, 673, 319, 465, 319, 379, 660, 423, 623, 636, 666, 612, 640,
    576, 640, 640, 319, 329, 673, 673, 673, 543, 999, 728, 659, 737, 722, 605, 588, 749, 746, 277, 580, 703, 565, 922,
    759, 769, 645, 773, 652, 650, 660, 736, 728, 1020, 720, 713, 652, 373, 379, 373, 481, 469, 351, 574, 624, 583, 624,
    591, 389, 625, 612, 262, 262, 569, 262, 900, 612, 609, 624, 624, 397, 549, 353, 612, 587, 839, 569, 588, 566, 455,
    359, 455, 673,
)  # fmt: skip
_OTHER: Final = 700
_MONO: Final = 600
_CHINESE: Final = 1000
_WORD: Final = rf"(\s*)((?:`[^`]*`|\S)(?:(?!{BREAK})(?:`[^`]*`|\S)|{UNIT_SPACE}\S| \d+\.(?!\S))*)"
"""A number at the end of a sentence stays with its word. At the start of a line, "4." would look like a list."""
LEAST_SENTENCE: Final = 46
"""If a sentence would get a smaller font, it takes two lines, unless a reason needs the second line."""
CODE_SIZE: Final = 0.94
"""Code in a sentence is scaled by this factor, because its font looks larger than the normal font."""


def width_of(text: str, size: float, *, bold: bool = False, mono: bool = False) -> float:
    """Return the width of a text in the units of `size`. Parts in backticks are code."""
    table = _BOLD if bold else _REGULAR
    total = 0.0
    for number, part in enumerate(text.split("`")):
        chinese = max(0, cells(part) - len(part))  # In a terminal, only such characters take two cells.
        if mono or number % 2:
            total += (len(part) * _MONO + chinese * (_CHINESE - _MONO)) * (1 if mono else CODE_SIZE)
        else:
            total += sum(table[ord(it) - 32] if " " <= it <= "~" else _OTHER for it in part)
            total += chinese * (_CHINESE - _OTHER)
    return total * size / 1000


def size_to_fit(text: str, size: float, room: float, *, bold: bool = False, mono: bool = False) -> float:
    """Return `size`, or a smaller font size if the text would be wider than `room`."""
    width = width_of(text, size, bold=bold, mono=mono)
    return size if width <= room else size * room / width


def baseline(middle: float, size: float) -> float:
    """Return the y of the baseline for a text whose capital letters have their middle at the y `middle`."""
    return middle + size * 0.35


def two_lines(text: str) -> list[str]:
    """Split a text into two lines of about the same width. A single word, or code in backticks, stays one line."""
    pairs = [[text[: word.start()], text[word.start(2) :]] for word in re.finditer(_WORD, text) if word.start()]
    return min(pairs, key=lambda pair: abs(width_of(pair[0], 1) - width_of(pair[1], 1)), default=[text])


def wrapped(text: str, size: float, room: float) -> list[str]:
    """Split a text into lines that fit into the width `room`. Never split a word or code in backticks."""
    lines, used = list[str](), 0.0
    for space, word in re.findall(_WORD, text):
        more = " " * bool(space) + word
        used += width_of(more, size)
        if lines and used <= room:
            lines[-1] += more
        else:
            lines.append(word)
            used = width_of(word, size)
    return lines


def fits_one_line(sentence: str, reason: str) -> bool:
    """Return whether a caption's sentence and its reason each fit into one line that a hall can read."""
    return width_of(sentence, LEAST_SENTENCE, bold=True) <= TEXT_WIDTH and width_of(reason, 38) <= TEXT_WIDTH
