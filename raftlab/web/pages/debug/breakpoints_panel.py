"""The debug page's panel "Breakpoints", in which the reader says where to stop."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from raftlab.language import sentences, tr
from raftlab.session.debug.breakpoints import Breakpoint, Breakpoints, example_node
from raftlab.session.debug.hit_search import HitSearch
from raftlab.web.elements import Child, Element, button, marked, tag
from raftlab.web.pages.debug.cursor import Cursor, progress
from raftlab.web.pages.debug.text_field import TextField


class BreakpointsPanel:
    """Lists the breakpoints, and runs to their matches."""

    def __init__(self, cursor: Cursor) -> None:
        self._cursor = cursor
        self._field = TextField(tr("Where do you want to stop?"), self._add)

    @property
    def _breakpoints(self) -> Breakpoints:
        return self._cursor.scans.workbench.breakpoints  # After a "What if?", the workbench has new ones.

    def view(self) -> Child:
        node = example_node(self._cursor.run.nodes)
        hint = tr("Type a condition, such as `no leader`, `term > 2` or `{node}.leads`.", node=node)
        once = tr("`term > 2` can be true for many events in a row. raftlab stops only at the first of them.")
        items = tag("ul.items", map(self._item, self._breakpoints.all))
        is_off = not self._breakpoints.enabled
        runs = (
            button(tr("Run back"), partial(self._run, -1), disabled=is_off, data_keys="R"),
            button(tr("Run to the next breakpoint"), partial(self._run, 1), main=True, disabled=is_off, data_keys="r"),
        )
        return (
            tag("div.tools", self._field.view(), button(tr("Add"), self._add)),
            tag("div.scrolls.short", tag("p.muted", marked(sentences(hint, once))), items),
            tag("div.row", runs),
        )

    def _item(self, it: Breakpoint) -> Element:
        box = tag("input", type="checkbox", checked=it.enabled, on_click=it.switch, aria_label=it.words)
        count = it.condition.problem or tr("matches: {count:,}", count=it.track.count)
        delete = button("×", partial(self._breakpoints.remove, it), aria_label=tr("Delete {words}", words=it.words))
        return tag("li", tag("label", box, " ", tag("code", it.words)), tag("span.muted", count), delete)

    def _add(self) -> None:
        self._breakpoints.add(self._field.text)
        self._field.text = ""  # After a mistake, the text stays, so that the reader can correct it.

    def _run(self, way: int) -> None:
        self._cursor.search = self._go_to_match(self._breakpoints.search(self._cursor.selection.position, way))

    def _go_to_match(self, search: HitSearch) -> Iterator[str]:
        yield from progress(search)
        if search.found is not None:
            self._cursor.seek_match(search.found)
        else:
            self._cursor.message = tr("No later event matches.") if search.way > 0 else tr("No earlier event matches.")
