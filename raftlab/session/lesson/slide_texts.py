"""Prepare a lesson's text for slides: split it into paragraphs and sentences, and remove the words about keys.

Students in a lecture hall have no keyboard. The patterns here know the English and the Chinese wording of the lessons.
This could be better, because a new wording needs a new pattern. Marks in the lessons' texts would be safer.
"""

from __future__ import annotations

import re
from typing import Final

from raftlab.view.markdown import blocks, spans

_SENTENCE: Final = re.compile(
    r"""(?:`[^`]*`|"[^"]*"|“[^”]*”|\([^)]*\)|（[^）]*）|.)+?"""
    r"""(?:(?<=[.?!])(?= )|(?<=[.?!][")])(?= (?:[A-Z(]|n\d))|(?<=[。？！])|(?<=[。？！]）)|$)"""
)
"""This matches one sentence. A sentence doesn't end inside code, a quotation or brackets."""
_KEY: Final = r"`(?:[a-z/]|enter|space)`"
_BUTTON: Final = re.compile(rf'(?:(?<=[Pp]ress )|(?<=\w with ))"[^"]+" \(({_KEY})\)')
"""This matches a button with its key. Only the key stays, so that the next patterns can find it."""
_CHINESE_BUTTON: Final = re.compile(rf"按“[^”]+”（{_KEY}）(?!。)，?|(?:^|(?<=[。？]))[请先]?按“[^”]+”（{_KEY}）。")
_KEYS: Final = re.compile(
    rf"(?:^| )Press `enter`\.|Begin with {_KEY}\."
    rf"| with {_KEY}(?: and {_KEY})?| \((?:Press )?{_KEY}[^)]*\)| Press \d.*| Go up \(`↑`.*|`↑`.*|▸ | with ← and →"
)
"""This matches a short remark about a key, such as " with `c`"."""
_PRESS: Final = re.compile(rf"(?:Then press|Press|Use) {_KEY},? (?:and |to )?(\w)")
"""With this pattern, "Press `c` to crash n1" becomes "Crash n1"."""
_ABOUT_A_KEY: Final = re.compile(
    r"(?:^|(?<=[.?]) )(?:With `e`,|In that window,|[^.?]*: press `|[^.?]*: play the game"
    r"|`r` restarts|`x` repairs|`e` starts an election|For this, move it to )[^.]*\."
)
"""This matches a sentence about keyboard keys. A letter alone isn't enough: `c` can also be a key in the store."""
_CHINESE_KEYS: Final = re.compile(
    rf"（(?:按 )?{_KEY}[^）]*）|(?:按 `↑`|向上（`↑`|按 \d).*| ?▸ ?|用 ← 和 → "
    r"|(?:^|(?<=[。？]))(?:按键：|在弹出的窗口里|按 `[el]` (?:可以|发起)|按 `m` 把领导权|为此，把它移到“"
    r"|想再看一遍|按 `.`[^。，]+，[按用] `)[^。]*。"
    rf"|按 {_KEY}[， ]"
)


def sentences_of(paragraph: str) -> list[str]:
    return [it.strip() for it in _SENTENCE.findall(paragraph)]


def paragraphs(text: str) -> tuple[str, ...]:
    """Split a lesson's text into paragraphs, list items and lines of code. Remove the words about keyboard keys."""
    found = (
        f"    {text}" if kind == "code" else plain(f"{mark.replace('•', '-')} {text}")
        for kind, text, mark in blocks(text)
    )
    return tuple(it for it in found if it.strip())


def plain(text: str) -> str:
    """Return a text as one line, without emphasis and without words about keyboard keys. Code keeps its backticks."""
    parts = spans(" ".join(text.replace("**", "").split()))
    line = "".join(f"`{words}`" if style == "code" else words for style, words in parts)
    line = line.replace('Press "Watch" (`enter`), and', "Watch, and")  # not translated
    line = _BUTTON.sub(r"\1", _CHINESE_BUTTON.sub("", line))
    line = _KEYS.sub("", _CHINESE_KEYS.sub("", line))
    return _PRESS.sub(lambda it: it[1].upper(), _ABOUT_A_KEY.sub("", line)).strip()
