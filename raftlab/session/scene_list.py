"""Let the teacher choose a scene from a list, with the arrow keys or by typing a part of its title."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.language import tr
from raftlab.scene.lecture_screens import PLACES, View

if TYPE_CHECKING:
    from collections.abc import Sequence

    from raftlab.session.part import Part


class SceneList:
    """The open list of scenes. It shows `listed` until the teacher types a text. Then it searches `all_parts`."""

    def __init__(self, listed: Sequence[Part], all_parts: Sequence[Part], current: Part) -> None:
        self._listed, self._all = listed, all_parts
        self.typed = ""
        self._chosen = listed.index(current)

    @property
    def found(self) -> Sequence[Part]:
        """Return the scenes that the list shows now."""
        if not self.typed:
            return self._listed
        return [it for it in self._all if self.typed in f"{it.title} {it.name}".casefold()]

    @property
    def chosen(self) -> Part | None:
        """Return the marked scene, or None if the list is empty."""
        return self.found[self._chosen] if self._chosen < len(self.found) else None

    def press(self, key: str) -> None:
        """Handle a key that moves the mark, or that changes the typed text."""
        count = max(1, len(self.found))
        if key == "escape":
            self.typed = ""
        elif key == "backspace":
            self.typed = self.typed[:-1]
        elif key in ("right", "down"):
            self._chosen = min(self._chosen + 1, count - 1)
        elif key in ("left", "up"):
            self._chosen = max(0, self._chosen - 1)
        elif key in ("pageup", "pagedown"):
            self._chosen = (self._chosen + (1 if key == "pagedown" else -1)) % count
        elif (len(key) == 1 and key != "?") or key == "space":  # The list always shows its keys.
            self.typed += " " if key == "space" else key
            self._chosen = 0

    def turn_page(self, pages: int) -> None:
        """Turn the list forward by `pages`, or back if `pages` is negative."""
        first = (self._chosen // PLACES + pages) * PLACES
        if 0 <= first < len(self.found):
            self._chosen = first

    def view(self) -> View:
        """Return the page that has the marked scene."""
        found, first = self.found, self._chosen // PLACES * PLACES
        shown = found[first : first + PLACES]
        pictures = tuple(part.begin().show.best_scene() for part in shown)
        titles = tuple(tr("Extra: {title}", title=it.title) if it.is_extra else it.title for it in shown)
        return View(
            titles=titles, pictures=pictures, first=first, total=len(found), chosen=self._chosen, typed=self.typed
        )
