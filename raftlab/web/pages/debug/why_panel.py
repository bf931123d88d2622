"""The debug page's panel "Why?". A click on a cause moves the picture, but the list stays."""

from __future__ import annotations

from functools import partial

from raftlab.core.events import InvariantBroken
from raftlab.core.screen_text import screen_text
from raftlab.diagnose.finding import ProofStep
from raftlab.language import shown, tr
from raftlab.session.debug.causes import causes_of
from raftlab.web.elements import Child, button, marked, tag
from raftlab.web.pages.debug.cursor import Cursor
from raftlab.web.pages.debug.event_rows import EventRow, event_list, event_words


def why_panel(cursor: Cursor) -> Child:
    """Return the causes and the effects of the event that the reader has asked about."""
    selection = cursor.selection
    if selection.is_about_other_event:  # The causes of the event in the picture would mislead the reader.
        proofs = cursor.run.diagnosed.proofs
        steps = (_row(cursor, proofs[it], step=it).view(cursor, cursor.seek) for it in selection.findings[0].steps)
        return event_list(cursor, _sentence(tr("These are the steps of the diagnosis:")), steps)
    found = causes_of(selection)
    causes = [_row(cursor, position, note, found.steps.get(position)) for position, note in found.events.items()]
    effects = [_row(cursor, it) for it in selection.explained.effects]
    rows = event_list(
        cursor,
        any(it.note for it in causes)
        and _sentence(tr("A small line below an event says what followed from it, or why it matters.")),
        _sentence(found.introduction),
        (it.view(cursor, cursor.visit) for it in causes),
        _sentence(found.remark),
        bool(effects) and _sentence(tr("This event led to")),
        (it.view(cursor, cursor.visit) for it in effects),
    )
    explain = button(tr("Explain this event"), partial(cursor.seek, selection.position))
    return rows, selection.position != selection.asked and tag("div", explain)


def _sentence(text: str) -> Child:
    return bool(text) and tag("p.muted", marked(screen_text(text)))


def _row(cursor: Cursor, position: int, note: str = "", step: ProofStep | None = None) -> EventRow:
    """Return an event's row. A `step` of the diagnosis replaces the event's own sentence and time."""
    explained = cursor.selection.explained
    proofs = dict(explained.event.proofs) if isinstance(explained.event, InvariantBroken) else {}
    words: Child
    if note and proofs.get(position):  # The event's own sentence can be about another change.
        words, note = marked(screen_text(shown(proofs[position]))), ""
    else:
        words = marked(screen_text(step.text)) if step else event_words(cursor, position)
    return EventRow(position, words, note, step.at_us if step else None, is_cause=position in explained.causes)
