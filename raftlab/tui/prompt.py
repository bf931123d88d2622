"""A text field at the bottom of a screen, such as for a search or a path. It can suggest the next word."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from typing import ClassVar

from textual.app import ComposeResult
from textual.await_complete import AwaitComplete
from textual.binding import Binding, BindingType
from textual.containers import Horizontal, Vertical
from textual.events import Key
from textual.suggester import Suggester
from textual.widgets import Input, Label

from raftlab.core.errors import RaftlabError
from raftlab.language import tr
from raftlab.session.notes.note import JOINERS
from raftlab.tui.keys import hidden
from raftlab.tui.modal import Window

KEYS_HINT = tr("enter: done · esc: close")


class Prompt(Window[str]):
    """A dialog with one text field. Its result is the typed text, or None.

    Args:
        label: This text stands before the field.
        value: The field starts with this text.
        hint: This text above the field explains what to type.
        check: This function can refuse a text with a RaftlabError. The dialog then shows the error and stays open.
        following: This maps a word to the suggestions for the next word. The key "" is for the first word.
        empty: If true, an empty field gives the result "" instead of None.
        select: If true, `value` is selected, so typing replaces it.

    `unfinished` has the typed text, until the user presses enter or escape.
    """

    BINDINGS: ClassVar[list[BindingType]] = [hidden("tab", "complete", tr("use the first suggested word"))]

    def __init__(
        self, label: str, *, value: str = "", hint: str = KEYS_HINT,
        check: Callable[[str], object] | None = None, following: Mapping[str, Sequence[str]] | None = None,
        empty: bool = False, select: bool = True,
    ) -> None:  # fmt: skip
        super().__init__()
        self._label, self._value, self._hint, self._check = label, value, hint, check
        self._following, self._empty, self._select = following or {}, empty, select
        self.unfinished = ""
        self._words = Label(hint, id="prompt-hint", markup=False)

    def compose(self) -> ComposeResult:
        yield Vertical(self._words, self._line(), classes="foot")

    def _line(self) -> Horizontal:
        """Return the label and the field."""
        suggester = _NextWord(self._following) if self._following else None
        # Textual can't create an `Input` with text while the app closes. `__init__` can run at that time.
        self._field = Input(self._value, id="prompt-input", compact=True, suggester=suggester)
        self._field.select_on_focus = self._select
        return Horizontal(Label(f"{self._label} ", id="prompt-label", markup=False), self._field)

    def on_key(self, event: Key) -> None:
        if event.character and event.character in JOINERS:  # Textual's field ignores invisible characters.
            self._field.insert_text_at_cursor(event.character)

    def on_input_changed(self, event: Input.Changed) -> None:
        """Show suggestions for the next word."""
        self.unfinished = event.value.strip() if self.is_active else ""
        offered = offers(event.value, self._following) if event.value.strip() else []
        self._words.remove_class("bad")
        words = "  ".join(offered[:12]) + "  …" * (len(offered) > 12)
        self._words.update("tab: " + words if offered else self._hint)

    def dismiss(self, result: str | None = None) -> AwaitComplete:
        self.unfinished = ""
        return super().dismiss(result)

    def action_complete(self) -> None:
        field = self._field
        offered = offers(field.value, self._following)
        if offered:
            field.value = f"{field.value[: len(field.value) - len(last_word(field.value))]}{offered[0]} "
            field.cursor_position = len(field.value)

    def on_input_submitted(self, event: Input.Submitted) -> None:
        text = event.value.strip()
        if not text:
            self.dismiss("" if self._empty else None)
            return
        try:
            if self._check is not None:
                self._check(text)
        except RaftlabError as error:
            self._words.update(str(error))
            self._words.add_class("bad")
            return
        self.dismiss(text)


class SettingPrompt(Prompt):
    """Edits a setting on a lesson's board. It covers only the title and the keys, so the error message stays."""

    BINDINGS: ClassVar[list[BindingType]] = [Binding("backspace", "erase", show=False, priority=True)]

    def __init__(self, name: str, value: str) -> None:
        hint = tr("Type a new value, or press → to edit this one.")
        super().__init__(name, value=value, hint=f"{hint}  {KEYS_HINT}")

    def compose(self) -> ComposeResult:
        yield self._line()
        yield self._words

    def action_erase(self) -> None:
        """Delete one character, even if the whole value is selected. People often correct only its end."""
        if self._field.selected_text == self._field.value:
            self._field.action_end()
        self._field.action_delete_left()


class _NextWord(Suggester):
    """Suggests how to complete the word that the user is typing."""

    def __init__(self, following: Mapping[str, Sequence[str]]) -> None:
        super().__init__(use_cache=False, case_sensitive=True)
        self._following = following

    async def get_suggestion(self, value: str) -> str | None:
        word = last_word(value)
        found = offers(value, self._following) if word else []
        # A suggestion must start with the typed letters, because the field can only append to them.
        first = next((offered for offered in found if offered.startswith(word)), None)
        return None if first is None else value[: len(value) - len(word)] + first


def last_word(text: str) -> str:
    """Return the unfinished word at the end of the text, or "" if the text ends with a separator."""
    return re.split(r"[\s,\"'()]", text)[-1]


def offers(text: str, following: Mapping[str, Sequence[str]]) -> list[str]:
    """Return suggestions for the last word of `text`. Words that start with the typed letters come first."""
    word = last_word(text)
    before = re.findall(r"[^\s,\"'()]+", text[: len(text) - len(word)])
    asked = next((each for each in reversed(before) if each in following), "")
    if not word and asked and asked != (before[-1] if before else "") and not text.rstrip().endswith(","):
        asked = ""  # The keyword already has a value, so suggest a new keyword.
    if "." in word and f"{word.split('.')[0]}." in following:
        asked = f"{word.split('.')[0]}."
    small = word.lower()
    words = [offered for offered in following.get(asked, ()) if small in offered.lower() and offered != word]
    return sorted(words, key=lambda offered: not offered.lower().startswith(small))
