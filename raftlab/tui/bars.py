"""Two widgets that are one line high: the title of a screen, and a row of tabs."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping

from rich.cells import cell_len
from textual import events

from raftlab.scene.cells import BOLD, UNDERLINE, Canvas
from raftlab.tui.cells import Cells
from raftlab.tui.fitting import fit


class TitleLine(Cells):
    """Shows "raftlab", the title and the notes. `alarm` follows in red, and `right` is at the right edge.

    `label` warns that a rule of Raft is changed. The label comes first, so a long title can't hide it.
    """

    def __init__(self, *, id: str | None = None) -> None:
        super().__init__(id=id)
        self._title, self._notes, self._alarm, self._right, self._label = "", "", "", "", ""

    def show(self, title: str, notes: str = "", right: str = "", alarm: str = "", label: str = "") -> None:
        self._title, self._notes, self._right, self._alarm, self._label = title, notes, right, alarm, label
        self.redraw()

    def draw(self) -> Canvas:
        theme = self.word_colours
        canvas = self.blank(theme.panel)
        width = canvas.width
        canvas.text(1, 0, "raftlab", theme.ink, "", BOLD)
        x, right = 9, fit(self._right, width // 2)
        if self._label:
            label = fit(f" {self._label} ", width - 11)
            canvas.text(x, 0, label, theme.pill_text, theme.pill, BOLD)
            x += cell_len(label) + 1
            right = right if x + cell_len(right) < width else ""
        room = width - cell_len(right) - 3
        for text, ink in ((self._title, theme.muted), (self._notes, theme.muted), (self._alarm, theme.bad_text)):
            if text and x + 1 < room:
                fitted = fit(text, room - x - 1)
                canvas.text(x + 1, 0, fitted, ink, "", BOLD if ink == theme.bad_text else 0)
                x += cell_len(fitted) + 3
        canvas.text(width - cell_len(right) - 1, 0, right, theme.muted)
        return canvas


class TabLine(Cells):
    """A row of tabs. A click on a tab calls `choose` with the tab's name."""

    def __init__(self, choose: Callable[[str], None], *, id: str | None = None) -> None:
        super().__init__(id=id)
        self._choose = choose
        self._names: Mapping[str, str] = {}
        self._front = ""

    def show(self, names: Mapping[str, str], front: str) -> None:
        """Show the tabs. `names` maps each tab's name to its label, and `front` is the name of the active tab."""
        self._names, self._front = names, front
        self.redraw()

    def _places(self) -> Iterator[tuple[str, int]]:
        """Yield each tab's name and its first column. The gaps get smaller if there is little room."""
        room = self.size.width - 1 - sum(map(cell_len, self._names.values()))
        gap, x = max(1, min(3, room // max(1, len(self._names) - 1))), 1
        for name in self._names:
            yield name, x
            x += cell_len(self._names[name]) + gap

    def on_click(self, event: events.Click) -> None:
        for name, left in self._places():
            if left <= event.x < left + cell_len(self._names[name]):
                self._choose(name)

    def draw(self) -> Canvas:
        theme = self.word_colours
        canvas = self.blank(theme.ground)
        for name, left in self._places():
            is_front = name == self._front
            ink = theme.ink if is_front else theme.muted
            canvas.text(left, 0, self._names[name], ink, "", BOLD | UNDERLINE if is_front else 0)
        return canvas
