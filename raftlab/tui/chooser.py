"""The dialogs for lists. In a `Chooser`, the user picks a row. In an `EditableList`, keys change or delete a row."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from typing import ClassVar, Final

from msgspec import Struct
from rich.cells import cell_len
from textual import events
from textual.app import ComposeResult
from textual.binding import BindingType

from raftlab.core.errors import RaftlabError
from raftlab.core.widths import padded
from raftlab.language import tr, tr_as, typed
from raftlab.scene.cells import BOLD
from raftlab.session.questions import Option as Option
from raftlab.tui.fitting import join, key_rows, wrap
from raftlab.tui.keys import hidden, shown
from raftlab.tui.modal import Box, Modal
from raftlab.tui.pane import Line, Pane, Piece

_DIGITS: Final = "123456789"
_ARROWS: Final = {"right": "→", "left": "←"}
_LEAST_NOTE: Final = 40
"""A long note needs at least this many columns beside its option. Otherwise it appears only under the list."""


class Chooser(Modal[str]):
    """A list whose result is the value of the chosen option. A digit, a click or enter chooses, and letters filter.

    The cursor starts on the row `current`. `hint` appears under the list. With `check`, the typed text is an
    option, too. `check` can refuse this text with a RaftlabError. A short list of nodes has no filter.
    """

    BINDINGS: ClassVar[list[BindingType]] = [
        hidden("up", "move(-1)", tr_as("key", "up")),
        hidden("down", "move(1)", tr_as("key", "down")),
        shown("enter", "take", tr_as("key", "choose")),
        hidden("pageup", "jump(-10)", tr("10 rows up")),
        hidden("pagedown", "jump(10)", tr("10 rows down")),
        hidden("home", "jump(-9999)", tr_as("key", "first")),
        hidden("end", "jump(9999)", tr_as("key", "last")),
        hidden("backspace", "erase", tr("delete a letter")),
    ]

    def __init__(
        self, title: str, options: Sequence[Option], current: int = 0, *, hint: str = "",
        check: Callable[[str], None] | None = None,
    ) -> None:  # fmt: skip
        super().__init__(title)
        self._all = self._options = list(options)  # `_options` has those that match the typed text.
        self._typed, self._hint, self._check = "", hint, check
        self._empty = tr("Nothing matches.")
        # In a list of nodes, 3 means n3, even if the list has no n2.
        are_nodes = all(re.fullmatch("n[1-9]", it.value) for it in options)
        self._digits = "".join(it.value[1] for it in options) if are_nodes else _DIGITS
        self._has_filter = bool(check) or not all(re.fullmatch("n[1-9]|[a-z]?", it.value) for it in options)
        self._foot_pane = Pane(id="box-foot")
        self._places: list[int | None] = []
        possible = [place for place, option in enumerate(options) if option.possible]
        self._current = current if current in possible else next(iter(possible), 0)

    def compose(self) -> ComposeResult:
        with Box(classes="box") as box:
            box.border_title = self._title
            yield self.pane
            yield self._foot_pane

    # -- what is seen ---------------------------------------------------------------------------------------------

    def lines(self) -> list[Line]:
        """Return the lines of the list. Store the option's index for each line in `_places`, or None for a heading."""
        are_notes_whole = self._longest_note <= self._room_for_notes
        has_notes = are_notes_whole or self._room_for_notes >= _LEAST_NOTE
        width = self._longest_label if has_notes else 0
        found: list[Line] = []
        self._places = []
        for place, option in enumerate(self._options):
            if option.group and (place == 0 or option.group != self._options[place - 1].group):
                found.append((Piece(option.group, "gold_text", BOLD),))
                self._places.append(None)
            is_here = place == self._current
            note = option.note if are_notes_whole else re.split(r"\. |。", option.note)[0]  # its first sentence
            cursor = Piece("▸ " if is_here else "  ", "gold_text")
            digit = Piece(self._digit_label(place), "gold_text" if option.possible else "muted", BOLD)
            label = Piece(padded(option.label, width), "ink" if option.possible else "muted", BOLD if is_here else 0)
            found.append((cursor, digit, label, Piece(f"   {note}" if has_notes and note else "", "muted")))
            self._places.append(place)
        return found or [(Piece(self._empty, "muted"),)]

    def _digit_label(self, place: int) -> str:
        return f"{self._digits[place]} " if place < len(self._digits) and not self._typed else "  "

    @property
    def _longest_label(self) -> int:
        return max((cell_len(option.label) for option in self._all), default=0)

    @property
    def _longest_note(self) -> int:
        return max((cell_len(option.note) for option in self._all), default=0)

    @property
    def _room_for_notes(self) -> int:
        return self.app.size.width - 17 - self._longest_label  # The frame, the cursor and the digit need the 17.

    def _width(self) -> int:
        """Return the width of the box. The width doesn't change while the user types."""
        wanted = max(self._longest_label + self._longest_note + 9, cell_len(self._empty) + 4)
        # A narrow box leaves a lesson's logs and tables visible. With a hint, it would get too high.
        is_in_lesson = self.has_class("at-top") or self.has_class("at-right")
        least = max(40, cell_len(self._title) + 2) if is_in_lesson and not self._hint else 48
        return max(least, min(wanted, self.app.size.width - 8))

    def _foot(self, hint: str) -> list[Line]:
        """Return the lines under the list: the hint, the current note if some note is too long, and the keys."""
        width = self._width() - 2
        rows = [*wrap(hint, width), ""] if hint else []
        if self._longest_note > self._room_for_notes:
            note = wrap(self._options[self._current].note, width) if self._options else []
            height = max((len(wrap(option.note, width)) for option in self._all), default=0)
            rows += note + [""] * (height - len(note))  # The box keeps its height when the cursor moves.
        keys = key_rows(self._key_words(), width)
        return [(), *((Piece(row),) for row in rows), *((Piece(row, "muted"),) for row in keys)]

    def _key_words(self) -> str:
        if not self._has_filter:
            return tr("digit or enter: choose · esc: close")
        if self._check and not self._typed:
            return tr("type a command · digit or enter: choose · esc: close")
        if not self._typed:
            return tr("type to search · digit or enter: choose · esc: close")
        if self._check:
            return tr("enter: send · backspace: delete a letter · esc: delete all")
        count, total = len(self._options), len(self._all)
        found = tr("{typed!r} matches {count} of {total}", typed=self._typed, count=count, total=total)
        return join([found, tr("backspace: delete a letter · esc: delete all")])

    def refresh_lines(self, refusal: str = "") -> None:
        """Show the list. A `refusal` replaces the hint until the next change."""
        lines, foot = self.lines(), self._foot(refusal or self._hint)
        pane, foot_pane = self.pane, self._foot_pane
        headings = len({option.group for option in self._all if option.group})
        foot_rows = foot_pane.height_of(foot, self._width())
        height = max(1, min(len(self._all) + headings, self.app.size.height - 4 - foot_rows))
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
            try:
                if self._check and self._options[place] not in self._all:
                    self._check(self._options[place].value)
            except RaftlabError as error:
                self.refresh_lines(str(error))
            else:
                self.dismiss(self._options[place].value)
        elif place < len(self._options):
            self.refresh_lines(tr("You can't choose this now: {option}", option=self._options[place].label.strip()))
        else:
            self.app.bell()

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
        if self._check and words and all(it.value != text for it in self._options):
            self._options.insert(0, Option(typed(text).strip(), text))
        # Without a filter, the cursor stays on its option. Otherwise it goes to an exact match, or to the top.
        exact = (place for place, it in enumerate(self._options) if it.label.casefold().split() == words)
        self._current = self._options.index(here) if here in self._options and not words else next(exact, 0)
        self.refresh_lines()

    def on_key(self, event: events.Key) -> None:
        if self._press(event):
            event.prevent_default()
            event.stop()

    def _press(self, event: events.Key) -> bool:
        """Choose an option, or add a letter to the filter. Return False if the key is for one of the bindings."""
        letter, names = event.character, [it.value for it in self._all]
        is_text = self._check and self._typed and event.is_printable  # A command can have any character.
        if letter is None or not (letter.isalnum() or letter in " -'=" or is_text):
            return False
        if not self._typed and letter in _DIGITS:
            self._choose(self._digits.index(letter) if letter in self._digits else len(self._options))
        elif not self._typed and letter in names and all(len(name) == 1 for name in names):
            self._choose(names.index(letter))  # The nodes of Figure 7 have names such as "f".
        elif not self._has_filter:
            self.refresh_lines(tr("First choose a row, or close this list."))
        elif not self._options:
            self.app.bell()  # No option matches, so more letters can't help.
        elif self._typed or letter != " ":
            self._type(self._typed + letter)
        return True

    def on_click(self, event: events.Click) -> None:
        row = event.y + self.pane.top
        if event.widget is self.pane and row < len(self._places) and (place := self._places[row]) is not None:
            self._choose(place)


def _words_of(option: Option) -> str:
    return f"{option.value} {option.label} {option.note} {option.group}".casefold()


class RowAction(Struct, frozen=True):
    """A key that acts on the current row. `do` gets the row's value.

    If `stays` is true, the dialog stays open. If `adds` is true, the key also works in an empty list.
    """

    key: str
    words: str
    do: Callable[[str], None]
    stays: bool = False
    adds: bool = False


class EditableList(Chooser):
    """A list in which letters run `actions`. It calls `rows` again after each one. Without rows, it shows `empty`."""

    def __init__(self, title: str, rows: Callable[[], list[Option]], actions: Sequence[RowAction], empty: str) -> None:
        super().__init__(title, rows())
        self._rows, self._actions, self._empty = rows, actions, empty

    def _digit_label(self, place: int) -> str:
        return ""

    def _key_words(self) -> str:
        possible = [(it.key.split(",")[0], it.words) for it in self._actions if self._options or it.adds]
        keys = [f"{_ARROWS.get(key, key)}: {words}" for key, words in possible]
        return join([tr("enter: go there") if self._options else "", *keys, tr("esc: close")])

    def _press(self, event: events.Key) -> bool:
        action = next((it for it in self._actions if event.key in it.key.split(",")), None)
        if action is None:
            return False
        value = self._options[self._current].value if self._options else ""
        if not value and not action.adds:
            self.app.bell()
        elif action.stays:
            action.do(value)
            self._all = self._options = self._rows()
            self.action_jump(0)  # The cursor's row might be gone.
        else:
            self.dismiss(None)
            self.app.call_later(action.do, value)
        return True
