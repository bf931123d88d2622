"""The debugger's watched values: their keys, their dialog and their tab."""

from __future__ import annotations

from typing import TYPE_CHECKING

from rich.cells import cell_len

from raftlab.core.widths import padded
from raftlab.language import tr, tr_as
from raftlab.tui.chooser import EditableList, Option, RowAction
from raftlab.tui.debug.option_lines import place_words, tab_lines
from raftlab.tui.fitting import join
from raftlab.tui.pane import Line
from raftlab.tui.prompt import Prompt
from raftlab.view.clauses import one_after_another

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.session.debug.view import DebugView
    from raftlab.session.debug.watches import Watch
    from raftlab.tui.debug.screen import DebugScreen


class WatchKeys:
    """Handles the keys for watched values: v, V, x and X."""

    def __init__(self, screen: DebugScreen) -> None:
        self.screen = screen

    def ask(self, old: Watch | None = None) -> None:
        """Ask for a value to watch."""
        watches = self.screen.workbench.watches

        def take(text: str) -> None:
            if old is None:
                watches.add(text)
            else:
                watches.change(old, text)
            self.screen.tabs.bring("watches")

        nodes = {key: words for key, words in self.screen.workbench.suggestions().items() if key.endswith(".")}
        words = {"": (*watches.nodes, "leader", "leaders", "term", "commit", "quorum"), **nodes}
        hint = tr(
            "a value, such as  {node}.commit  leader  len(leaders)  [n.term for n in nodes]",
            node=self.screen.example_node,
        )
        value = "" if old is None else old.words
        prompt = Prompt(tr_as("value", "watch"), value=value, hint=hint, check=watches.expression, following=words)
        prompt.ask(self.screen, take)

    def go(self, way: int, watches: Sequence[Watch] = ()) -> None:
        """Go to the next (`way` = 1) or the previous (-1) event that changes a watched value."""
        screen, watches = self.screen, watches or self.screen.workbench.watches.all
        if not watches:
            screen.say(tr("You aren't watching any value. Press v to add one."))
            return

        def arrived(position: int) -> str:
            state, event = screen.session.state(), screen.session.event()
            return one_after_another(
                tr("{watch} is now {value}", watch=it.words, value=it.value(state, event))
                for it in watches
                if it.track.has(position)
            )

        search = screen.workbench.watches.search(watches, screen.session.position, way)
        names = ", ".join(it.words for it in watches)
        nothing = (
            tr("There is no later change of {names}.") if way > 0 else tr("There is no earlier change of {names}.")
        )
        screen.searches.begin(search, nothing.format(names=names), arrived)

    def all(self) -> None:
        """Open the dialog that lists the watched values."""
        watches = self.screen.workbench.watches

        def delete(value: str) -> None:
            watches.remove(watches.all[int(value)])
            self.screen.update_views()

        def go(value: str, way: int = -1) -> None:
            self.go(way, [watches.all[int(value)]])

        actions = (
            RowAction("right,n", tr("next change"), lambda value: go(value, 1)),
            RowAction("left,p", tr("previous change"), go),
            RowAction("e", tr_as("key", "edit"), lambda value: self.ask(watches.all[int(value)])),
            RowAction("d,delete", tr_as("key", "delete"), delete, stays=True),
            RowAction("a", tr_as("key", "add"), lambda _: self.ask(), adds=True),
        )
        title, empty = tr_as("tab", "watches"), tr("You aren't watching any value.")
        EditableList(title, lambda: watch_options(self.screen.view), actions, empty).ask(self.screen, go)


def watch_options(view: DebugView) -> list[Option]:
    """Return a row for each watched value. The row names the most recent event that changed the value."""
    timeline, position, found = view.timeline, view.position, []
    before = timeline.state(position - 1) if position >= 0 else view.cluster
    previous = timeline.event(position - 1) if position > 0 else None
    width = max((cell_len(it.words) for it in view.workbench.watches.all), default=0)
    for place, it in enumerate(view.workbench.watches.all):
        now, was = it.value(view.cluster, view.event), it.value(before, previous)
        changed = tr("before: {was}", was=was) if now != was and position >= 0 else ""
        found.append(Option(str(place), f"{padded(it.words, width)}  {now}", join([changed, _last_change(view, it)])))
    return found


def _last_change(view: DebugView, watch: Watch) -> str:
    place = view.workbench.watches.last_change(watch, view.position) if view.position >= 0 else None
    if place == view.position:
        return tr("it changes here")
    return "" if place is None else tr("since event {event}", event=place_words(view.workbench, place))


def watch_lines(view: DebugView) -> list[Line]:
    """Return the lines of the tab "watches"."""
    return tab_lines(watch_options(view), tr("x: next change · X: previous · v: add a value · V: edit the list"))
