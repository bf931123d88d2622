"""Let the teacher choose a part from a list: with the arrow keys, by its number, or by typing some of its title."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.language import tr
from raftlab.scene.lecture.screens import ON_A_PAGE, LectureScreen
from raftlab.session.presenter.keys import BLACK
from raftlab.session.presenter.layer import Layer

if TYPE_CHECKING:
    from raftlab.session.part import Part
    from raftlab.session.presenter import Presenter


class PartList(Layer):
    """Shows the parts of the lecture. A typed text also finds the presenter's other parts."""

    stops_animation = takes_every_key = True

    def __init__(self, presenter: Presenter) -> None:
        super().__init__(presenter)
        parts, planned = presenter.parts, presenter.planned
        without_rule = [it.without for it in parts]
        added = [it for it in parts if it not in planned and it not in without_rule]
        self._listed = [*planned, *added]  # Added parts come last, so that the planned parts keep their numbers.
        self._typed = ""
        self._marked = self._listed.index(presenter.part_with_rule or presenter.part)

    @property
    def _matching(self) -> list[Part]:
        """Return the parts that the list shows now."""
        if not self._typed:
            return self._listed
        parts = self.presenter.parts
        searched = [*parts, *(it for it in self.presenter.others if it not in parts)]
        return [it for it in searched if self._typed in f"{it.title} {it.name}".casefold()]

    def press(self, key: str) -> None:
        numbered = {str(number): part for number, part in enumerate(self._matching, 1)}
        is_remote_enter = key in ("space", *BLACK) and not self._typed  # A remote control has no Enter key.
        if key == "escape" and not self._typed:
            self.close()
        elif key in ("enter", "f5") or is_remote_enter:
            self._open_marked()
        elif key in numbered:
            self.close()
            self.presenter.open_part(numbered[key])
            longer = {number[-1]: part for number, part in numbered.items() if number[:-1] == key}
            self.presenter.reply.longer_numbers = longer
        else:
            self._move_or_type(key)

    def _open_marked(self) -> None:
        """Close the list, and begin the marked part. If this part is already on the screen, it just goes on."""
        presenter, matching = self.presenter, self._matching
        self.close()
        if self._marked >= len(matching):
            return
        if matching[self._marked] is not presenter.part or presenter.top is not presenter.story:
            presenter.open_part(matching[self._marked])

    def _move_or_type(self, key: str) -> None:
        count = max(1, len(self._matching))
        if key == "escape":
            self._typed = ""
        elif key == "backspace":
            self._typed = self._typed[:-1]
        elif key in ("right", "down"):
            self._marked = min(self._marked + 1, count - 1)
        elif key in ("left", "up"):
            self._marked = max(0, self._marked - 1)
        elif key in ("pageup", "pagedown"):
            self._marked = (self._marked + (1 if key == "pagedown" else -1)) % count
        elif (len(key) == 1 and key != "?") or key == "space":  # The list needs no help: it always shows its keys.
            self._typed += " " if key == "space" else key
            self._marked = 0

    def turn_page(self, pages: int) -> None:
        """Turn the list forward by `pages`, or back if `pages` is negative."""
        first = (self._marked // ON_A_PAGE + pages) * ON_A_PAGE
        if 0 <= first < len(self._matching):
            self._marked = first

    def view(self) -> LectureScreen:
        """Return the page that has the marked part."""
        matching, first = self._matching, self._marked // ON_A_PAGE * ON_A_PAGE
        shown = matching[first : first + ON_A_PAGE]
        pictures = tuple(part.begin().show.best_scene() for part in shown)
        titles = tuple(tr("Extra: {title}", title=it.title) if it.is_extra else it.title for it in shown)
        return LectureScreen(
            titles=titles, pictures=pictures, first=first, total=len(matching), chosen=self._marked, typed=self._typed
        )
