"""The dialog for all lists. The user chooses with a digit, a click, or the arrows and enter. Letters filter the list.

Some lists, such as the breakpoints, have `actions`. These are keys that change or delete a row.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, ClassVar, Final

from msgspec import Struct
from rich.cells import cell_len
from textual.binding import BindingType

from raftlab.core.widths import padded
from raftlab.language import tr, tr_as, typed
from raftlab.scene.cells import BOLD
from raftlab.session.questions import Option as Option
from raftlab.tui.fitting import join, key_rows, wrap
from raftlab.tui.keys import hidden, shown
from raftlab.tui.modal import Box, Modal
from raftlab.tui.pane import Line, Pane, Piece

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from textual import events
    from textual.app import ComposeResult

_PAGE: Final = 10
_DIGITS: Final = 9
_ARROWS: Final = {"right": "→", "left": "←"}
_LEAST_NOTE: Final = 40
"""A long note needs at least this many columns beside its option. Otherwise it appears only under the list."""


class RowAction(Struct, frozen=True):
    """A key that acts on the current row. `do` gets the row's value.

    If `stays` is true, the dialog stays open. If `adds` is true, the key also works in an empty list.
    """

    key: str
    words: str
    do: Callable[[str], None]
    stays: bool = False
    adds: bool = False


class Chooser(Modal[str]):
    """A dialog with a list. Its result is the value of the chosen option, or None.

    If `options` is a function, the dialog calls it again after each action. The cursor starts on the row `current`.
    With `actions`, letters run these actions instead of filtering the list. A list without rows shows the text `empty`.
    `hint` appears under the list. With `takes_text`, the typed text is an option, too.
    """

    BINDINGS: ClassVar[list[BindingType]] = [
        hidden("up", "move(-1)", tr_as("key", "up")),
        hidden("down", "move(1)", tr_as("key", "down")),
        shown("enter", "take", tr_as("key", "choose")),
        hidden("pageup", f"jump(-{_PAGE})", tr("10 rows up")),
        hidden("pagedown", f"jump({_PAGE})", tr("10 rows down")),
        hidden("home", "jump(-9999)", tr_as("key", "first")),
        hidden("end", "jump(9999)", tr_as("key", "last")),
        hidden("backspace", "erase", tr("delete a letter")),
    ]

    def __init__(
        self,
        title: str,
        options: Sequence[Option] | Callable[[], Sequence[Option]],
        current: int = 0,
        actions: Sequence[RowAction] = (),
        empty: str = "",
        *,
        hint: str = "",
        takes_text: bool = False,
    ) -> None:
        super().__init__(title)
        self._current_options = options if callable(options) else lambda: options
        self._all = list(self._current_options())
        self._options = self._all
        self._actions, self._empty = actions, empty or tr("Nothing matches.")
        self._typed, self._hint, self._takes_text = "", hint, takes_text
        # In a list of nodes, 3 means n3, even if the list has no n2.
        are_nodes = not actions and all(re.fullmatch("n[1-9]", it.value) for it in self._all)
        self._digits = "".join(it.value[1] for it in self._all) if are_nodes else "123456789"
        self._foot_pane = Pane(id="box-foot")
        self._places: list[int | None] = []
        possible = [place for place, option in enumerate(self._all) if option.possible]
        self._current = current if current in possible else next(iter(possible), 0)

    def compose(self) -> ComposeResult:
        with Box(classes="box") as box:
            box.border_title = self._title
            yield self.pane
            yield self._foot_pane

    # -- what is seen ---------------------------------------------------------------------------------------------

    def lines(self) -> list[Line]:
        """Return the lines of the list. Store the option's index for each line in `_places`, or None for a heading."""
        width = max((cell_len(option.label) for option in self._all), default=0)
        is_noted, is_whole = self._notes_fit(_LEAST_NOTE), self._notes_fit()
        found: list[Line] = []
        self._places = []
        for place, option in enumerate(self._options):
            if option.group and (place == 0 or option.group != self._options[place - 1].group):
                found.append((Piece(option.group, "gold_text", BOLD),))
                self._places.append(None)
            is_here = place == self._current
            note = option.note if is_whole else re.split(r"\. |。", option.note)[0]
            digit = self._digits[place] if place < _DIGITS and not self._typed and not self._actions else " "
            found.append(
                (
                    Piece("▸ " if is_here else "  ", "gold_text"),
                    Piece(f"{digit} " if not self._actions else "", "gold_text" if option.possible else "muted", BOLD),
                    Piece(
                        padded(option.label, width if is_noted else 0),
                        "ink" if option.possible else "muted",
                        BOLD if is_here else 0,
                    ),
                    Piece(f"   {note}" if is_noted and note else "", "muted"),
                )
            )
            self._places.append(place)
        return found or [(Piece(self._empty, "muted"),)]

    def _notes_fit(self, least: int = 0) -> bool:
        """Return whether all notes fit beside their options. With `least`, a note needs only that many columns."""
        beside = self._room() - 7 - max((cell_len(option.label) for option in self._all), default=0)
        return max((cell_len(option.note) for option in self._all), default=0) <= beside or 0 < least <= beside

    def _note_rows(self) -> int:
        """Return how many rows the longest note needs under the list, or 0 if all notes fit beside their options."""
        if self._notes_fit():
            return 0
        return max((len(wrap(option.note, self._width() - 2)) for option in self._all), default=0)

    def _foot(self) -> list[Line]:
        """Return the note and the keys under the list. Pad a short note, so that the box keeps its height."""
        rows = self._note_rows()
        note = wrap(self._options[self._current].note, self._width() - 2) if self._options and rows else []
        if self._actions:
            possible = [(it.key.split(",")[0], it.words) for it in self._actions if self._options or it.adds]
            keys = " · ".join(f"{_ARROWS.get(key, key)}: {words}" for key, words in possible)
            keys = join([tr("enter: go there") if self._options else "", keys, tr("esc: close")])
        elif self._typed:
            found = tr(
                "{typed!r} matches {count} of {total}",
                typed=self._typed,
                count=len(self._options),
                total=len(self._all),
            )
            keys = join([found, tr("backspace: delete a letter · esc: delete all")])
        else:
            keys = tr("type to search · a digit, or ↑ ↓ and enter: choose · esc: close")
        hints = [(Piece(row, "muted"),) for row in key_rows(keys, self._width() - 2)]
        explanation = [*wrap(self._hint, self._width() - 2), ""] if self._hint else []
        return [(), *((Piece(row),) for row in [*explanation, *note, *[""] * (rows - len(note))]), *hints]

    def _room(self) -> int:
        """Return the largest width that a text in the box can have, in columns."""
        return self.app.size.width - 10

    def _width(self) -> int:
        """Return the width of the box. The width doesn't change while the user types."""
        labels, notes = (
            [cell_len(option.label) for option in self._all],
            [cell_len(option.note) for option in self._all],
        )
        wanted = max(labels, default=0) + max(notes, default=0) + 9
        return max(48, min(max(wanted, cell_len(self._empty) + 4), self._room() + 2))

    def refresh_lines(self) -> None:
        lines, foot = self.lines(), self._foot()
        pane, foot_pane = self.pane, self._foot_pane
        headings = len({option.group for option in self._all if option.group})
        foot_rows = foot_pane.height_of(foot, self._width())
        height = max(1, min(max(1, len(self._all) + headings), self.app.size.height - 4 - foot_rows))
        pane.styles.width = foot_pane.styles.width = self._width()
        pane.styles.height, foot_pane.styles.height = height, foot_rows
        # The label "3 more" can cover the first and last row. Keep the cursor and its heading off these rows.
        row = self._places.index(self._current) if self._options else 0
        pane.top = max(0, min(max(pane.top, row - height + 2), row - min(2, height // 3)))
        pane.show_lines(lines)
        foot_pane.show_lines(foot)

    # -- what is done ---------------------------------------------------------------------------------------------

    def action_move(self, way: int) -> None:
        """Move down (`way` = 1) or up (-1), and skip disabled options. At the end of the list, wrap around."""
        place = self._current
        for _ in self._options:
            place = (place + way) % len(self._options)
            if self._options[place].possible:
                self._current = place
                break
        self.refresh_lines()

    def action_jump(self, way: int) -> None:
        """Move the cursor by `way` options, but not beyond the ends of the list."""
        self._current = max(0, min(len(self._options) - 1, self._current + way))
        self.refresh_lines()

    def action_take(self) -> None:
        self._choose(self._current)

    def _choose(self, place: int) -> None:
        if place < len(self._options) and self._options[place].possible:
            self.dismiss(self._options[place].value)
        else:
            self.app.bell()

    def _do(self, action: RowAction) -> None:
        """Run `action` on the row under the cursor."""
        value = self._options[self._current].value if self._options else ""
        if not value and not action.adds:
            self.app.bell()
        elif not action.stays:
            self.dismiss(None)
            self.app.call_later(action.do, value)
        else:
            action.do(value)
            self._all = self._options = list(self._current_options())
            self._current = max(0, min(self._current, len(self._options) - 1))
            self.refresh_lines()

    def action_erase(self) -> None:
        """Delete the last typed letter."""
        self._type(self._typed[:-1])

    def action_close(self) -> None:
        """Clear the typed text. If nothing is typed, close the dialog."""
        if self._typed:
            self._type("")
        else:
            super().action_close()

    def _type(self, text: str) -> None:
        """Filter the list. An option stays if each word of `text` is in its value, label, note or heading."""
        here = self._options[self._current] if self._options else None
        self._typed = text
        words = text.casefold().split()
        self._options = [option for option in self._all if all(word in _words_of(option) for word in words)]
        if self._takes_text and words and all(it.value != text for it in self._options):
            self._options.insert(0, Option(typed(text).strip(), text))
        # Without a filter, the cursor stays on its option. Otherwise it goes to an exact match, or to the top.
        exact = (place for place, it in enumerate(self._options) if it.label.casefold().split() == words)
        self._current = self._options.index(here) if here in self._options and not words else next(exact, 0)
        self.refresh_lines()

    def on_key(self, event: events.Key) -> None:
        action = next((it for it in self._actions if event.key in it.key.split(",")), None)
        letter, names = event.character, [it.value for it in self._all]
        if action is not None:
            self._do(action)
        elif letter is None or self._actions or not (letter.isalnum() or letter in " -'="):
            return
        elif not self._typed and letter in "123456789":
            self._choose(self._digits.index(letter) if letter in self._digits else len(self._options))
        elif not self._typed and letter in names and all(len(name) == 1 for name in names):
            self._choose(names.index(letter))  # The nodes of Figure 7 have names such as "f".
        elif not self._options:
            self.app.bell()  # No option matches, so more letters can't help.
        elif self._typed or letter != " ":
            self._type(self._typed + letter)
        event.prevent_default()
        event.stop()

    def on_click(self, event: events.Click) -> None:
        row = event.y + self.pane.top
        if event.widget is self.pane and row < len(self._places):
            place = self._places[row]
            if place is not None:
                self._choose(place)


def _words_of(option: Option) -> str:
    return f"{option.value} {option.label} {option.note} {option.group}".casefold()
