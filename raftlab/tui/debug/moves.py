"""The debugger's keys that go to another event at once, without a search."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.language import tr
from raftlab.session.debug import stepping
from raftlab.tui.debug.event_list import EventList

if TYPE_CHECKING:
    from raftlab.tui.debug.screen import DebugScreen

_NOT_FOUND: Final = {
    "election": (
        tr("No earlier event shows that a node starts an election."),
        tr("No later event shows that a node starts an election."),
    ),
    "commit": (tr("No earlier event shows a leader's commit."), tr("No later event shows a leader's commit.")),
    "fault": (
        tr("raftlab marks no earlier fault, such as a crash. Press E to look for elections."),
        tr("raftlab marks no later fault, such as a crash. Press e to look for elections."),
    ),
    "important": (tr("There is no earlier important event."), tr("There is no later important event.")),
    "conflict": (
        tr("No earlier event shows that a node deletes or refuses entries."),
        tr("No later event shows that a node deletes or refuses entries."),
    ),
    "broken": (tr("raftlab marks no earlier broken rule."), tr("raftlab marks no later broken rule.")),
}
"""Each kind of event has two "not found" messages. The first is for a backward jump, the second for a forward jump."""


class Moves:
    """Handles the keys that move. The last jump over more than one event began at `jumped_from`."""

    def __init__(self, screen: DebugScreen) -> None:
        self.screen, self.session, self.workbench = screen, screen.session, screen.workbench
        self.jumped_from: int | None = None
        self._loaded_end: int | None = None  # The user has pressed End while the trace was loading, and is still here.

    def stay_at_end(self) -> None:
        """If the user waits at the end of a loading trace, go to the newest event."""
        session = self.session
        is_waiting, self._loaded_end = self._loaded_end == session.position, None
        if is_waiting:
            is_complete = session.timeline.complete  # Ask first, because another thread loads the events.
            session.seek(len(session.timeline) - 1)
            self._loaded_end = None if is_complete else session.position

    def over(self, way: int) -> None:
        """Go to the next step (`way` = 1) or to a step's start (-1). A step is an event with its direct effects."""
        timeline, position = self.session.timeline, self.session.position
        place = stepping.over(timeline, position) if way > 0 else stepping.back_over(timeline, position)
        if way < 0 and position < 0:
            self.screen.say(tr("There is no earlier event."))
        elif place is None:
            self.screen.seek(len(timeline) - 1)
            self.screen.say(tr("This is the last step."))
        else:
            self.screen.seek(place)

    def into(self) -> None:
        """Go to the event that caused the current event."""
        position = self.session.position
        cause = stepping.into(self.session.timeline, position)
        if cause is None:
            self.screen.say(tr("raftlab doesn't know the cause of this event."))
            return
        self.workbench.trail.went(position, cause)
        self.screen.seek(cause)
        self.screen.say(tr("Press U to go back."))

    def out(self) -> None:
        """Undo the last jump to a cause. If there was no such jump, go to the first effect of the current event."""
        position = self.session.position
        back = self.workbench.trail.back(position)
        effect = stepping.out(self.session.timeline, position) if back is None else back
        if effect is None:
            self.screen.say(tr("As far as raftlab knows, this event caused nothing."))
            return
        self.screen.seek(effect)
        if back is None:
            self.screen.say(tr("You jumped from an event to its first effect."))

    def undo_jump(self) -> None:
        """Return to the event that was current before the last jump."""
        if self.jumped_from is None:
            self.screen.say(tr("There is no jump to undo."))
        else:
            self.screen.seek(self.jumped_from)

    def jump(self, kind: str, way: int) -> None:
        """Go to the next (`way` = 1) or the previous (-1) event of a kind, such as "election"."""
        position = self.session.position
        found = self.screen.scans.event_index.jump(kind, position, way)
        if kind == "broken" and self.screen.opened is not None:
            # In imported files, a broken rule has no event of its own. So `event_index` doesn't find it.
            beside = [it.position for it in self.screen.opened.broken if (it.position - position) * way > 0]
            near = [*beside, *([found] if found is not None else [])]
            found = min(near, key=lambda place: abs(place - position), default=None)
        if found is not None:
            self.screen.seek(found)
        elif kind == "commit" and "commits" not in self.session.timeline.header.knows:
            self.screen.say(tr("raftlab found no commits in these files."))
        elif way > 0 and self.screen.scans.event_index.behind:
            self.screen.say(tr("raftlab is still reading the trace, and has found no match yet."))
        else:
            earlier, later = _NOT_FOUND[kind]
            self.screen.say(earlier if way < 0 else later)

    def row(self, way: int) -> None:
        """Go one row down (`way` = 1) or up (-1) in the list. If the diagnosis hides the list, scroll it instead."""
        if self.screen.tabs.front == "diagnosis" and self.screen.has_class("-narrow", "-picture"):
            self.screen.tabs.scroll(way)
        elif (position := self.screen.query_one(EventList).step(way)) is not None:
            self.screen.seek(position)

    def page(self, way: int) -> None:
        if (position := self.screen.query_one(EventList).page(way)) is not None:
            self.screen.seek(position)

    def end(self, way: int) -> None:
        self.screen.seek(len(self.session.timeline) - 1 if way > 0 else -1)
        self._loaded_end = self.session.position if way > 0 and not self.session.timeline.complete else None

    def mark(self) -> None:
        """Set or remove the mark at the current event. The tab "diff" compares other events with the marked event."""
        position = self.session.position
        self.workbench.mark = None if self.workbench.mark == position else position
        self.screen.update_views()
        self.screen.say(
            tr("You removed the mark.")
            if self.workbench.mark is None
            else tr("Now go to another event. The view `diff` then shows what changed.")
        )

    def to_mark(self) -> None:
        if self.workbench.mark is None:
            self.screen.say(tr("There is no mark. Press m to mark this event."))
        else:
            self.screen.seek(self.workbench.mark)
