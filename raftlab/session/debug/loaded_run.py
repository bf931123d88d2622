"""Answer questions about the events of a run that is completely loaded and diagnosed. The site's debugger asks them."""

from __future__ import annotations

import re
from math import inf
from typing import TYPE_CHECKING, Final

from msgspec.structs import replace

from raftlab.core.events import MessageDropped, NodeObserved, SourceNoted
from raftlab.core.notes import PLACE
from raftlab.diagnose.evidence import UNTIMED, has_whole_seconds
from raftlab.language import tr
from raftlab.scene.picture import UNTOLD
from raftlab.session.clock import short_time
from raftlab.session.debug.diagnosed_picture import DebugScenes
from raftlab.session.debug.shown_state import shown_state
from raftlab.session.debug.source_lines import LONGEST_LINE, line_of
from raftlab.session.debug.view import corrected_event
from raftlab.session.places import position_at

if TYPE_CHECKING:
    from raftlab.scene.scene import Scene
    from raftlab.session.debug.diagnosed_run import DiagnosedRun
    from raftlab.session.debug.scans import DebugScans
    from raftlab.session.debug.view import DebugView

_TYPED_TIME: Final = re.compile(r"\d\d?:\d\d(:[\d.]+)?|[\d.]+m?s")
"""Matches a time of day, such as "12:00:05", or a duration, such as "2.5s"."""
_CAN_HAVE_A_TIME: Final = re.compile(r"\d:\d\d|\d{9}|^\s*\{")
"""Matches a log line with a time of day, with a Unix time, or with a JSON object."""


class LoadedRun:
    """A diagnosed run with an index of all its events. Creating it moves `scans`, with the breakpoints, to this run.

    `has_lines` is true if the user has opened log files. Only then can raftlab read an event's line: a trace can name
    any file.
    """

    def __init__(self, diagnosed: DiagnosedRun, scans: DebugScans) -> None:
        self.diagnosed, self.scans, self.timeline = diagnosed, scans, diagnosed.timeline
        self.has_lines = bool(diagnosed.opened.files)
        scans.follow(self.timeline, inf)
        scans.workbench.breakpoints.set_losses(diagnosed.losses)
        self.nodes = scans.event_index.nodes
        self._scenes = DebugScenes()

    # -- the state and its picture ------------------------------------------------------------------------------------

    def view_at(self, position: int) -> DebugView:
        """Return the view of an event. Its cluster has all that the event's log line says, and all voters."""
        view = self.scans.view_at(self.timeline, position, self.diagnosed.corrections)
        return replace(view, cluster=shown_state(view, self.diagnosed, whole_line=True))

    def scene_of(self, view: DebugView) -> Scene:
        """Return the picture of an event, with the event's own sentence and time."""
        scene = self._scenes.scene_of(view, self._time_and_number(view.position), self.diagnosed)
        picture = scene.after
        if all(row.role != "candidate" for row in picture.rows):  # An unknown last entry matters only in an election.
            rows = (replace(it, last=None) if it.last == UNTOLD else it for it in picture.rows)
            picture = replace(picture, rows=tuple(rows))
        return replace(scene, before=picture, after=picture)

    # -- events that the reader doesn't need --------------------------------------------------------------------------

    def is_inferred(self, position: int) -> bool:
        """Return whether the run comes from log files, but no line shows this event."""
        return self.has_lines and self.timeline.origin(position) is None

    def is_own_note(self, position: int) -> bool:
        """Return whether an event is only raftlab's own note. The list and the arrows skip such an event."""
        event = corrected_event(self.timeline, position, self.diagnosed.corrections)
        if isinstance(event, NodeObserved):
            only_unknown = NodeObserved(event.at_us, event.node, event.cause, event.rule, unknown=event.unknown)
            return bool(event.unknown) and event == only_unknown  # The event only says that values are unknown now.
        if isinstance(event, SourceNoted):  # The diagnosis needs such a note, but nothing happened at that time.
            return PLACE.read(event.text) is not None
        return isinstance(event, MessageDropped) and (event.reason == "unseen" or self.is_inferred(position))

    # -- finding events -----------------------------------------------------------------------------------------------

    def neighbour(self, view: DebugView, way: int) -> int | None:
        """Return the position of the list's next (`way` = 1) or previous (-1) event, or None.

        Skip raftlab's own notes. Only at the ends of the list can the result be such a note.
        """
        found = view.position
        while (step := replace(view, position=found).step(way)) is not None:
            further = max(0, step)  # The site has no picture before the first event.
            has_moved_on = further > found if way > 0 else further < found
            if not has_moved_on:
                break  # The list ends here.
            found = further
            if not self.is_own_note(found):
                break
        return None if found == view.position else found

    def position_of_time(self, text: str) -> int | None:
        """Return the position of the event at a typed time, or None if the text isn't a time."""
        return position_at(text, self.timeline, self.is_own_note) if _TYPED_TIME.fullmatch(text) else None

    def last_event_of(self, node: str, position: int) -> int | None:
        """Return the position of a node's last event up to `position`, or None."""
        key = f"node:{node}"
        found = self.timeline.prev(key, position + 1)
        # A lost message belongs to its receiver, but it is no sign that this node runs.
        while found is not None and (self.is_own_note(found) or isinstance(self.timeline.event(found), MessageDropped)):
            found = self.timeline.prev(key, found)
        return found

    # -- times --------------------------------------------------------------------------------------------------------

    def _time_and_number(self, position: int) -> str:
        if self.timeline.header.unit == "step":
            return tr("event {position:,}", position=position)
        when = self.time_of(position)
        if self._line_lacks_time(position):  # A panic gets the previous line's time.
            when = tr("about {time} (this line has no time)", time=when)
        return tr("{when} · event {position:,}", when=when, position=position)

    def _line_lacks_time(self, position: int) -> bool:
        origin = self.timeline.origin(position)
        if not (origin and self.has_lines and self.timeline.header.has_real_times):
            return False
        line = line_of(origin.file, origin.line, is_trusted=True)
        # For a line that matches UNTIMED, `as_exact_as_line` already says "or later".
        return bool(line) and not UNTIMED.search(line) and not _CAN_HAVE_A_TIME.search(line[:LONGEST_LINE])

    def time_of(self, position: int) -> str:
        """Return the time of an event as a text."""
        return self.as_exact_as_line(short_time(self.timeline.time_of(position), self.timeline.header.unit), position)

    def as_exact_as_line(self, time: str, position: int) -> str:
        """Return `time` without its milliseconds, if the event's log line has only whole seconds, or no time."""
        in_seconds = time.partition(".")[0]
        if isinstance(event := self.timeline.event(position), SourceNoted) and UNTIMED.search(event.text):
            return tr("{time} or later", time=in_seconds)
        is_rough = self.timeline.header.has_real_times and has_whole_seconds(self.timeline, position)
        return in_seconds if is_rough else time
