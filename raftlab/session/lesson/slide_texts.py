"""Prepare a lesson's text for slides: split it into paragraphs and sentences, and remove the words about keys.

Students in a lecture hall have no keyboard. The patterns here know only the forms in which a lesson names a key
or a small screen (see docs/writing-lessons.md), and no sentence of a lesson.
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
_KEY_NAME: Final = r"`(?:[a-z/↑↓←→]|enter|space)`"
_KEY: Final = rf"[(（]{_KEY_NAME}(?:[,，、][^)）]*)?[)）]"
"""This matches brackets with a key. After a comma, the brackets can say more about keys."""
_BUTTON: Final = rf'(?:["“][^"”]+["”] ?{_KEY}|(?<=[Pp]ress ){_KEY_NAME}|(?<=按) {_KEY_NAME} ?)'
"""This matches a button with its key, or a key that the student must press."""
_WITH_BUTTON: Final = re.compile(rf" with {_BUTTON}|按{_BUTTON}(?!。)，?")
_PRESS_BUTTON: Final = re.compile(rf"(?:Then press|Press) {_BUTTON},? (?:and|to) (\w)")
_REMARK: Final = re.compile(rf"[(（][^()（）]*{_KEY}(?:[^()（）]|{_KEY})*[)）]")
"""This matches a remark in brackets that names a key."""
_NOT_FOR_SLIDES: Final = re.compile(f"{_BUTTON}|^ ?On a small screen|^在小屏幕上")  # not translated
"""This matches a sentence that makes no sense without a button, or on a projector."""
_LIST_OF_ACTIONS: Final = re.compile(rf"(?:You can |你还?可以)[^.。]*?{_KEY}[^.。]*[.。]")  # not translated
"""This matches a sentence that offers one or more actions with their keys."""


def sentences_of(paragraph: str) -> list[str]:
    return [it.strip() for it in _SENTENCE.findall(paragraph)]


def without_list_of_actions(text: str) -> str:
    """Return a task's text without a sentence such as "You can write (`p`), and cut the network (`/`)."."""
    return _LIST_OF_ACTIONS.sub("", text)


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
    line = _WITH_BUTTON.sub("", _REMARK.sub("", line))
    line = _PRESS_BUTTON.sub(lambda it: it[1].upper(), line)
    line = _SENTENCE.sub(lambda it: "" if _NOT_FOR_SLIDES.search(it[0]) else it[0], line)
    return " ".join(re.sub(f" ?{_KEY}", "", line).split())
