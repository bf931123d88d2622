"""Show lines of log files on the debug page: shortened on the card, and in full below the panel."""

from __future__ import annotations

from functools import partial
from typing import Final

from raftlab.core.origin import Origin
from raftlab.core.screen_text import screen_text
from raftlab.language import tr
from raftlab.session.debug.source_lines import LONGEST_LINE, line_of, lines_around
from raftlab.web.elements import Child, Element, highlighted, tag
from raftlab.web.pages.debug.cursor import Cursor
from raftlab.web.pages.debug.log_lines import card_words, id_note, message_note, without_stack

_LINES_AROUND: Final = 5


def card_line(cursor: Cursor, position: int, search_text: str, step_text: str, *, explains_ids: bool) -> Child:
    """Return an event's log line for the card. A long line keeps the words that `step_text` is about."""
    if (origin := _readable_origin(cursor, position)) is None:
        return None
    text = without_stack(_text_of(origin))
    words = card_words(text, step_text)
    ids = explains_ids and id_note(words, cursor.selection.view.cluster)
    return highlighted(_line("blockquote.line", cursor, origin, words), search_text), ids, message_note(text)


def panel_lines(cursor: Cursor, search_text: str) -> Child:
    """Return the line that a search has found, or else the marked event's line and a button for more lines."""
    if cursor.found_line:
        return _whole_line(cursor, cursor.found_line, search_text)
    if (origin := _readable_origin(cursor, cursor.selection.marked)) is None:
        return None
    around = lines_around(origin.file, origin.line, _LINES_AROUND if cursor.shows_context else 0)
    if not around:  # The line's text says why raftlab can't read the file.
        return _whole_line(cursor, origin, search_text)
    words = tr("Show only this line") if cursor.shows_context else tr("Show the lines around it")
    switch = tag("button.around", words, on_click=partial(setattr, cursor, "shows_context", not cursor.shows_context))
    if not cursor.shows_context:
        return _whole_line(cursor, origin, search_text), switch
    lines = (
        tag(
            "p.raw", tag("b", cursor.place(origin.file, number)), " ", screen_text(without_stack(text)),
            data_centre=number == origin.line and str(cursor.selection.marked),
        )
        for number, text in around.items()
    )  # fmt: skip
    return tag("div.scrolls.context", lines, tabindex=0), switch


def _readable_origin(cursor: Cursor, position: int) -> Origin | None:
    """Return the place of an event's line, but only if the reader has opened this file."""
    return cursor.run.timeline.origin(position) if cursor.run.has_lines else None


def _text_of(origin: Origin) -> str:
    text = line_of(origin.file, origin.line, is_trusted=True)
    # An error begins with the browser's own path of the file. The page already shows the file's name.
    return screen_text(text.removeprefix(f"{origin.file}: ")[:LONGEST_LINE])


def _whole_line(cursor: Cursor, origin: Origin, search_text: str) -> Child:
    text = _text_of(origin)
    return highlighted(_line("p.raw", cursor, origin, text), search_text), message_note(text)


def _line(look: str, cursor: Cursor, origin: Origin, words: str) -> Element:
    return tag(look, tag("b", cursor.place(origin.file, origin.line)), " ", words, tabindex=0)
