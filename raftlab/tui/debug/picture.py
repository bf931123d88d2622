"""The debugger's picture of the cluster, and the two lines of text above it."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.model import is_etcd_id
from raftlab.core.widths import cells
from raftlab.language import sentences, tr
from raftlab.scene.cells.places import MARGIN
from raftlab.scene.short_names import short_name
from raftlab.session.clock import short_time
from raftlab.session.debug.view import DebugView
from raftlab.tui.debug.details import line_name
from raftlab.tui.debug.notes import written_for
from raftlab.tui.fitting import join
from raftlab.tui.scene_view import SceneView

if TYPE_CHECKING:
    from raftlab.scene.cells import Canvas
    from raftlab.scene.picture import Picture


class ClusterView(SceneView):
    """Shows the picture. If there is room, its last line explains terms, short IDs and dashed entries."""

    def draw(self) -> Canvas | None:
        canvas = super().draw()
        if canvas is None or self._scene is None or canvas.is_free(0, 0, canvas.width):
            return canvas
        for text in _legends(self._scene.after):
            width = MARGIN + cells(text) + 1
            for x in (0, max(0, canvas.width - 2 * MARGIN - cells(text))):  # Try the left corner, then the right one.
                if width <= canvas.width and canvas.is_free(x, canvas.height - 1, width):
                    canvas.text(x + MARGIN, canvas.height - 1, text, self.palette.muted)
                    return canvas
        return canvas


def _legends(picture: Picture) -> tuple[str, ...]:
    """Return the texts that can explain a picture. The most helpful text comes first."""
    row = next((it for it in picture.rows if it.term and it.term < 1000), None)  # 3 digits fit.
    if row is None:
        return ()
    term = tr("The {term} beside {node} is its term.", term=row.term, node=short_name(row.name))
    if other := next((it for it in picture.rows if is_etcd_id(it.name)), None):
        name = tr("{short} is node {node}.", short=short_name(other.name), node=other.name)
        note = sentences(name, tr('The "?" means that its term is unknown.') if other.term is None else "")
        return sentences(note, term), note, name, term
    is_waiting = any(cell.state == "waiting" for it in picture.rows for cell in it.log)
    if picture.is_recording and is_waiting and not picture.deleted:  # A deleted entry is dashed even after a commit.
        dashed = tr("Dashed = not committed on this node.")
        return picture.restart_note or sentences(term, dashed), dashed, term
    return (term,)


def second_line(view: DebugView) -> str:
    """Return the event's place and time, and the user's note, mark and breakpoints at this event."""
    if view.event is None:
        return tr("Press → for the first event.")
    timeline, workbench, origin = view.timeline, view.workbench, view.timeline.origin(view.position)
    place = (
        line_name(timeline, origin.file, origin.line) if origin else tr("event {position:,}", position=view.position)
    )
    note = workbench.notes.at(view.position)
    parts = (
        f"{place}   {short_time(view.now_us, timeline.header.unit)}",
        "" if note is None else f"✎ {note.text or tr('bookmark')}",
        "" if note is None else written_for(note, timeline),
        tr("⚑ the mark") if workbench.mark == view.position else "",
        workbench.breakpoints.hit_words(view.position),
    )
    return join(parts, "   ")
