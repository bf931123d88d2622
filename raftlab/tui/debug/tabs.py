"""The row of tabs below the debugger's picture, and the keys that choose what the open tab shows."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.session.debug.view import DebugView
from raftlab.tui.bars import TabLine
from raftlab.tui.debug.details import DETAILS, LABELS, warning
from raftlab.tui.pane import Pane
from raftlab.tui.scene_view import SceneView
from raftlab.tui.space_time import SpaceTime

if TYPE_CHECKING:
    from raftlab.tui.debug.screen import DebugScreen


class Tabs:
    """Shows the tabs. `front` names the open tab. If `node` isn't None, the tab "node" stays with this node.

    In a narrow window, the screen's class "-picture" shows the picture and the tabs instead of the event list.
    """

    def __init__(self, screen: DebugScreen) -> None:
        self.screen = screen
        self.front = "why"
        self.node: str | None = None
        self._asked: set[str] = set()  # The user has opened these tabs.

    @property
    def names(self) -> tuple[str, ...]:
        """The names of the visible tabs. An empty tab is hidden until the user opens it."""
        workbench = self.screen.workbench
        full = {
            "diagnosis": self.screen.diagnosing.run is not None, "breaks": bool(workbench.breakpoints.all),
            "watches": bool(workbench.watches.all), "notes": bool(len(workbench.notes)),
        }  # fmt: skip
        hidden = {name for name, is_full in full.items() if not is_full and name not in self._asked}
        more = ("space-time",) if "space-time" in self._asked else ()
        return (*(name for name in DETAILS if name not in hidden), *more)

    def show(self, view: DebugView) -> None:
        """Draw the row of tabs, and the content of the open tab."""
        if self.front not in self.names:
            self.front = "why"
        is_diagram = self.front == "space-time"
        pane, diagram = self.screen.query_one("#detail", Pane), self.screen.query_one(SpaceTime)
        pane.display, diagram.display = not is_diagram, is_diagram
        self.screen.query_one(SceneView).display = not is_diagram  # The diagram takes the place of the picture.
        if is_diagram:
            diagram.show(view.timeline, view.position, view.event_index.nodes)
        else:
            above = [] if self.front == "diagnosis" else warning(view)  # The diagnosis has the warning itself.
            lines = above + DETAILS[self.front](view)
            if self.front == "why":  # Scroll so that the event and its nearest causes are visible.
                pane.top = max(0, len(above) + len(view.causes) - pane.size.height)
            pane.show_lines(lines)
        self.screen.query_one(TabLine).show({name: LABELS[name] for name in self.names}, self.front)

    def bring(self, name: str) -> None:
        """Open the tab with this name, even if it is still empty."""
        self._asked.add(name)
        self.front = name
        self.screen.add_class("-picture")
        self.screen.query_one("#detail", Pane).top = 0
        self.screen.call_after_refresh(self.screen.update_views)

    def turn(self, way: int) -> None:
        """Open the next or the previous tab. In a narrow window, the list of events is before the first tab."""
        views: list[str | None] = [None, *self.names] if self.screen.has_class("-narrow") else [*self.names]
        shows_list = None in views and not self.screen.has_class("-picture")
        if name := views[(views.index(None if shows_list else self.front) + way) % len(views)]:
            self.bring(name)
        else:
            self.screen.remove_class("-picture")
            self.screen.call_after_refresh(self.screen.update_views)

    def diagram(self) -> None:
        """Show or hide the space-time diagram."""
        if self.front == "space-time":
            self._asked.discard("space-time")
            self.bring("why")
        else:
            self.bring("space-time")

    def scroll(self, rows: int) -> None:
        self.screen.query_one("#detail", Pane).scroll_lines(rows)
        self.screen.query_one(SpaceTime).scroll_lines(rows)

    def number(self, number: int) -> None:
        """If the diagnosis is open, go to its step with this number. Otherwise show the node with this number."""
        run = self.screen.diagnosing.run
        if self.front == "diagnosis" and run and run.diagnosis.findings:
            steps = run.diagnosis.findings[0].steps
            if number <= len(steps):
                self.screen.seek(steps[number - 1].event)
            return
        names = list(self.screen.session.state().nodes)
        if number <= len(names):
            self.node = names[number - 1]
            self.bring("node")

    def follow_event(self) -> None:
        """Stop showing a fixed node in the tab "node". Show the node of the current event instead."""
        self.node = None
        self.screen.update_views()
