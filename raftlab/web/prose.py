"""Turns the Markdown of a lesson into elements."""

from __future__ import annotations

import re
from collections.abc import Iterator
from itertools import groupby

from raftlab.core.widths import UNIT_SPACE
from raftlab.view.markdown import blocks, spans
from raftlab.web.elements import Child, Element, linked, marked, tag


def prose(text: str) -> Iterator[Element]:
    """Yield the paragraphs, lists and code of a text."""
    for (kind, is_list), group in groupby(blocks(text), lambda it: (it.kind, bool(it.mark))):
        parts = list(group)
        if kind == "code":
            yield tag("pre", "\n".join(it.text for it in parts))
        elif is_list:
            items = (tag("li", inline(it.text), value=it.mark[:-1] or None) for it in parts)
            yield tag("ul" if parts[0].mark == "•" else "ol", items)
        elif kind == "words":
            yield from (tag("p", inline(it.text)) for it in parts)


def without_keys(text: str) -> str:
    """Remove each key in brackets: 'Press "Watch" (`enter`)' becomes 'Press "Watch"'."""
    return re.sub(r"\s?[(（]`(.|enter|space)`(, `2`, …)?[)）]", "", text)  # not translated


def inline(line: str) -> list[Child]:
    """Convert the Markdown inside one paragraph, such as **bold** text, into elements."""
    line = re.sub(UNIT_SPACE, "\N{NO-BREAK SPACE}", line.replace("\n", " "))
    return [
        linked(tag(style, _flags(text))) if style == "code" else tag(style, marked(text)) if style else text
        for style, text in spans(line)
    ]


def _flags(code: str) -> list[Child]:
    """Return the code with an element for each flag. Otherwise a browser can end a line after the flag's hyphens."""
    parts = re.split(r"(?<!\S)(--?[a-z][a-z-]*)", code)  # not translated
    return [tag("span.flag-word", it) if place % 2 else it for place, it in enumerate(parts) if it]
