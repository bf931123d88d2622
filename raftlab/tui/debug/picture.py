"""The debugger's picture of the cluster, and the two lines of text above it."""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec.structs import replace

from raftlab.language import tr
from raftlab.scene.moment import Moments
from raftlab.session.clock import short_time
from raftlab.session.debug_view import DebugView
from raftlab.session.diagnosed_picture import with_remarks
from raftlab.session.log_state import with_voters
from raftlab.tui.debug.details import line_name
from raftlab.tui.debug.notes import written_for
from raftlab.tui.fitting import join

if TYPE_CHECKING:
    from raftlab.scene.scene import Scene
    from raftlab.session.diagnosed_run import DiagnosedRun


class Scenes:
    """Makes the scene for any event. It keeps what all scenes of a run share, until the run changes."""

    def __init__(self) -> None:
        self._moments: Moments | None = None
        self._key: tuple[object, ...] = ()  # `_moments` is valid while `scene_of` computes this key.

    def scene_of(self, view: DebugView, run: DiagnosedRun | None) -> Scene:
        """Return the picture of the cluster at an event. `run` adds remarks about the nodes' processes."""
        key = (view.timeline, len(view.timeline), view.event_index.behind)
        if self._moments is None or self._key != key:
            self._moments, self._key = Moments(view.timeline, view.event_index.partitions), key
        if view.event is None:
            return self._moments.scene(-1, view.sentence, tr("Press → for the first event."))
        cluster = with_voters(view.cluster, view.diagnosis.missing if view.diagnosis else ())
        scene = self._moments.scene(view.position, view.sentence, _second_line(view), cluster)
        picture = scene.after if run is None else with_remarks(scene.after, run, view)
        return replace(scene, before=picture, after=picture)


def _second_line(view: DebugView) -> str:
    """Return the event's place and time, and the user's note, mark and breakpoints at this event."""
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
