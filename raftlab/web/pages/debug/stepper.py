"""The part of the debug page in which the reader steps through the events."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import partial
from typing import NamedTuple

from raftlab.core.model import is_etcd_id
from raftlab.core.screen_text import screen_text
from raftlab.diagnose.answer import id_warning
from raftlab.diagnose.history import UNNAMED
from raftlab.language import tr
from raftlab.scene.scene import Scene
from raftlab.scene.short_names import short_name
from raftlab.session.debug.diagnosed_run import DiagnosedRun
from raftlab.session.debug.selection import Selection
from raftlab.web.elements import Child, Element, button, marked, tag
from raftlab.web.page import Browser
from raftlab.web.pages.debug.breakpoints_panel import BreakpointsPanel
from raftlab.web.pages.debug.card import card
from raftlab.web.pages.debug.cursor import Cursor
from raftlab.web.pages.debug.events_panel import EventsPanel
from raftlab.web.pages.debug.nodes_panel import nodes_panel
from raftlab.web.pages.debug.raw_lines import panel_lines
from raftlab.web.pages.debug.why_panel import why_panel
from raftlab.web.stage import Stage


class Panel(NamedTuple):
    title: str
    view: Callable[[], Child]


class Stepper:
    """Shows the card of one event, and beside it a panel with causes, events, nodes or breakpoints.

    All of them show the selection of the same `cursor`. A page can add its own `panels`. `front` names the open panel.
    """

    def __init__(self, browser: Browser, run: DiagnosedRun, place: Callable[[str, int], str]) -> None:
        self.cursor = cursor = Cursor(browser, run, place)
        self._stage = Stage(browser)
        self._events = EventsPanel(cursor)
        self._reveals = 0  # When this number grows, the page scrolls to the panel.
        self.front = "why"
        self.panels = {
            "why": Panel(tr("Why?"), partial(why_panel, cursor)),
            "events": Panel(tr("All events"), self._events.view),
            "nodes": Panel(tr("Nodes"), partial(nodes_panel, cursor)),
            "breaks": Panel(tr("Breakpoints"), BreakpointsPanel(cursor).view),
        }

    def view(
        self,
        draw: Callable[[Stage, Callable[[], Scene]], Element] = Stage.view,
        above: Child = None,
        way_back: Child = None,
    ) -> Element:
        """Return the card and the panel. `draw` makes the picture, and `above` comes before the card.

        `way_back` is a button that follows the names of the panels.
        """
        search_text = self._events.search_text if self.front == "events" else ""
        moment = card(self.cursor, partial(draw, self._stage), search_text)
        tabs = (
            tag("button", it.title, on_click=partial(self._open, name), aria_current=name == self.front and "true")
            for name, it in self.panels.items()
        )
        # The browser can scroll only to a box: that is the body in two columns, and all panels in one column.
        body = tag("div.panel-body", self._body(search_text), data_reveal=self._reveals or None)
        panels = tag("div.panels", tag("div.panel-names", tabs, way_back), body, data_reveal=self._reveals or None)
        pictures = tag("div.pictures", above, moment) if above else moment
        return tag("section.stepper", pictures, panels, aria_label=tr("The events"))

    def _body(self, search_text: str) -> Iterator[Child]:
        cursor = self.cursor
        if warning := screen_text(id_warning(cursor.selection.findings)):
            yield tag("p", tag("b", marked(warning)))
        stop = button(tr("Stop"), partial(cursor.visit, cursor.selection.position), data_keys="escape")
        yield tag("div.row", tag("b", cursor.message, role="status"), cursor.search is not None and stop)
        yield tag("div.panel", self.panels[self.front].view(), id=f"panel-{self.front}")
        yield panel_lines(cursor, search_text)
        yield _name_notes(cursor.selection)

    def _open(self, name: str) -> None:
        self.front, self.cursor.message, self.cursor.found_line = name, "", None
        self._reveals += 1


def _name_notes(selection: Selection) -> Child:
    """Return notes that explain a node name which is an ID, or which raftlab has chosen."""
    diagnosed = selection.run.diagnosed
    if diagnosed.has_two_clusters and any(is_etcd_id(it) for it in selection.view.cluster.nodes):
        text = tr("A node can have a different ID in each cluster. So the picture can show the same node twice.")
        return tag("p.muted", text)
    text = tr("The circle {sign} is {node}, the node that wrote {file}.")
    files = {name: node.removeprefix(UNNAMED) for node, name in diagnosed.history.picture_names().items()}
    notes = (text.format(sign=short_name(node), node=node, file=file) for node, file in files.items())
    return [tag("p.muted", screen_text(it)) for it in notes]
