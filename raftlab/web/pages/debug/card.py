"""The debug page's card. It has the selected event's sentence, its log line and its picture."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Final

from msgspec.structs import replace

from raftlab.core.events import SourceNoted
from raftlab.core.model import Status
from raftlab.core.screen_text import screen_text
from raftlab.language import tr
from raftlab.scene.scene import Scene
from raftlab.session.debug.selection import Selection
from raftlab.web.elements import Child, Element, button, highlighted, tag
from raftlab.web.pages.debug.cursor import Cursor
from raftlab.web.pages.debug.log_lines import Quote, quoted
from raftlab.web.pages.debug.picture_notes import picture_notes, snapshot_note
from raftlab.web.pages.debug.raw_lines import card_line
from raftlab.web.stage import caption

_ENDS: Final = tr("This error stops {node}, so the picture shows that {node} is down.")
_NOT_RUNNING: Final = tr("The picture shows a node as down while its process starts or ends.")


def card(cursor: Cursor, draw: Callable[[Callable[[], Scene]], Element], search_text: str) -> Element:
    """Return the card. `draw` makes the picture of a scene."""
    selection, run = cursor.selection, cursor.run
    quote = quoted(selection.view, selection.position, reads_line=True) if run.has_lines else None
    scene = _captioned(selection, quote)
    arrows = (
        button("‹", partial(cursor.step, -1), aria_label=tr("Previous event"), data_keys="left", title="←"),
        button("›", partial(cursor.step, 1), aria_label=tr("Next event"), data_keys="right", title="→"),
    )
    line = None
    if chosen := selection.chosen:  # The panel also shows the step's line, but the panel can be far below the advice.
        line = card_line(cursor, chosen.proof, search_text, chosen.step.text, explains_ids=bool(quote))
    if quote and not line:
        line = card_line(cursor, selection.position, search_text, "", explains_ids=True)
    is_own_raft = run.timeline.header.is_own_raft
    return tag(
        "div.card",
        tag("div.moment", highlighted(caption(scene), search_text), arrows),
        line,
        _why_down(selection),
        snapshot_note(scene.after),
        draw(lambda: scene),
        picture_notes(scene.after, cursor.group, run.diagnosed.missing_in_notes, is_own_raft=is_own_raft),
        data_reveal=cursor.scroll_request,
    )


def _captioned(selection: Selection, quote: Quote | None) -> Scene:
    """Return the selected scene with its clearest sentence: that of the chosen step, of the quote, or of the event."""
    scene, chosen = selection.scene, selection.chosen
    if chosen and chosen.has_own_line:
        return replace(scene, sentence=screen_text(chosen.step.text), reason=chosen.step.when)
    if chosen and selection.needs_step_text(chosen.step, quote.words if quote else ""):
        return replace(scene, sentence=screen_text(chosen.step.text))
    return replace(scene, sentence=screen_text(quote.title if quote else scene.sentence))


def _why_down(selection: Selection) -> Child:
    """Return a note if the selected log line comes from a node that the picture shows as down."""
    event = selection.view.event
    if not isinstance(event, SourceNoted) or selection.is_about_other_event:
        return None
    writer = selection.view.cluster.nodes.get(event.node or "")
    note = _ENDS if event.text.startswith("fatal: ") else _NOT_RUNNING
    return bool(writer and writer.status is Status.CRASHED) and tag("p.muted", note.format(node=event.node))
