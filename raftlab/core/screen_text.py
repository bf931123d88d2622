"""Clean text that comes from outside raftlab, so that a screen can show it safely.

A log or a trace can contain control characters. These characters can make a terminal clear the screen, change its title
or reverse the text. So raftlab cleans each text on its way to a screen.
`importers.printable` also escapes such characters when raftlab reads a log file.
"""

from __future__ import annotations

from typing import Final

_TURNS_TEXT: Final = (0x061C, 0x200E, 0x200F, *range(0x2028, 0x202F), *range(0x2066, 0x206A))
"""These characters change the direction of a text, or separate lines or paragraphs."""

_SHOWN: Final = {
    **{code: chr(0x2400 + code) for code in range(0x20)},  # Unicode has a symbol for each of these codes: ESC is ␛.
    0x7F: "␡",
    **dict.fromkeys((*range(0x80, 0xA0), *_TURNS_TEXT, *range(0xD800, 0xE000)), "�"),
    ord("\t"): " ",
}


def screen_text(text: str) -> str:
    """Return the text with each control character replaced by a harmless character. The length stays the same."""
    return text if text.isprintable() else text.translate(_SHOWN)
