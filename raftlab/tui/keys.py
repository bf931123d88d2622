"""The last line of every screen. It shows as many keys as fit, and the user can click them."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING, Final

from rich.cells import cell_len
from textual.actions import parse
from textual.binding import Binding

from raftlab.language import tr_as
from raftlab.scene.cells import BOLD
from raftlab.tui.cells import Cells
from raftlab.tui.fitting import fit

if TYPE_CHECKING:
    from collections.abc import Iterable

    from textual import events
    from textual.dom import DOMNode

    from raftlab.scene.cells import Canvas

_ALWAYS: Final = ("q", "?")
"""These keys come last in the line. In a narrow window, the other keys disappear first."""

_DISPLAY: Final = {
    "right": "→", "left": "←", "up": "↑", "down": "↓", "question_mark": "?", "slash": "/", "colon": ":", "plus": "+",
    "minus": "-", "left_square_bracket": "[", "right_square_bracket": "]", "pageup": "PgUp", "pagedown": "PgDn",
    "equals_sign": "=", "full_stop": ".", "comma": ",",
}  # fmt: skip


def shown(keys: str, action: str, label: str, tip: str = "", display: str | None = None) -> Binding:
    """Return a binding that appears in the last line. `tip` is its longer description in the help window."""
    return Binding(keys, action, label, key_display=display, tooltip=tip)


def hidden(keys: str, action: str, tip: str = "", display: str | None = None) -> Binding:
    """Return a binding that appears only in the help window. Without a `tip`, it doesn't appear there either."""
    return Binding(keys, action, tip, show=False, key_display=display)


def group(title: str, *bindings: Binding) -> list[Binding]:
    """Return the bindings as a group. The help window lists them under `title`."""
    return [replace(binding, group=Binding.Group(title)) for binding in bindings]


def bindings_of(node: DOMNode) -> list[Binding]:
    """Return the bindings of a screen or widget, without Textual's own. No action appears twice.

    A subclass's key hides the same key of a base class. But one class can give a key several actions.
    """
    found: dict[str, Binding] = {}
    for kind in type(node).__mro__:
        if not kind.__module__.startswith("raftlab."):
            continue
        taken = {key for binding in found.values() for key in binding.key.split(",")}
        for binding in kind.__dict__.get("BINDINGS", ()):
            if isinstance(binding, Binding) and taken.isdisjoint(binding.key.split(",")):
                found.setdefault(binding.action, binding)
    return list(found.values())


def is_enabled(owner: DOMNode, binding: Binding) -> bool:
    """Return whether the key does something now."""
    return bool(owner.check_action(*parse(binding.action)[1:]))


def key_words(binding: Binding) -> str:
    """Return the keys of a binding as the user sees them, such as "→" or "n p"."""
    if binding.key_display:
        return binding.key_display
    return " ".join(_DISPLAY.get(key, key) for key in binding.key.split(","))


class KeyLine(Cells):
    """Shows the keys with their labels. At the right, it shows a status message, such as "loading 40%".

    With `is_tight`, the keys are closer together, and closer to the right edge.
    """

    def __init__(self, *, id: str | None = None, is_tight: bool = False) -> None:
        super().__init__(id=id)
        self.is_tight = is_tight
        self._busy = ""
        self._left: list[tuple[str, int, int]] = []

    def say(self, busy: str) -> None:
        """Show a status message. An empty text removes the message."""
        self._busy = busy
        self.redraw()

    def hints(self) -> Iterable[Binding]:
        """Yield the bindings for the last line. Skip those whose action is disabled now."""
        first: list[Binding] = getattr(self.screen, "changing_keys", list)()
        yield from first
        for owner in (self.screen, self.app):
            for binding in bindings_of(owner):
                if binding.show and binding not in first and is_enabled(owner, binding):
                    yield binding

    async def on_click(self, event: events.Click) -> None:
        for action, left, right in self._left:
            if left <= event.x < right and self.screen.is_active:
                owner = self.app if action == "keys" else self.screen
                await self.app.run_action(action, owner)

    def draw(self) -> Canvas:
        theme = self.word_colours
        canvas = self.blank(theme.panel)
        width = canvas.width
        gap, margin = (2, 0) if self.is_tight else (3, 1)
        self._left = []
        says = getattr(self.screen, "key_words", lambda action: "")  # The label of a key can change.
        labels = {tr_as("key", "quit"): tr_as("key", "close")} if len(self.app.screen_stack) > 2 else {}
        hints = [
            (key_words(binding), words or labels.get(binding.description, binding.description), binding.action)
            for binding in self.hints()
            if (words := says(binding.action)) is not None
        ]
        last = [hint for hint in hints if hint[0] in _ALWAYS]
        rest = [hint for hint in hints if hint[0] not in _ALWAYS]
        reserve = sum(cell_len(key) + cell_len(word) + 1 + gap for key, word, _ in last)
        # If there is little room, the status message hides some keys. `?` still lists them all.
        busy = fit(self._busy, width - reserve - 2)
        room = width - (cell_len(busy) + 2 if busy else 0)
        fitting = _fitting(rest, room - reserve - margin, gap)
        for hint in rest[len(fitting) :]:
            if hint[2] == "do('hint')":
                last[0] = hint  # In a hard task, a learner needs `h` more than `q`.
        more = _fitting(rest, room - cell_len(f"{last[-1][0]} {last[-1][1]}"), gap) if last else []
        if "do('reset')" in [hint[2] for hint in more[len(fitting) :]]:
            fitting, last = more, last[-1:]  # The text of a task often says "press `t`".
        x = 1
        for key, word, action in [*fitting, *last]:
            canvas.text(x, 0, key, theme.ink, "", BOLD)
            canvas.text(x + cell_len(key) + 1, 0, word, theme.muted)
            end = x + cell_len(key) + 1 + cell_len(word)
            self._left.append((action, x, end))
            x = end + gap
        if busy:
            canvas.text(width - cell_len(busy) - 1, 0, busy, theme.muted)
        return canvas


def _fitting(hints: list[tuple[str, str, str]], room: int, gap: int) -> list[tuple[str, str, str]]:
    found, used = [], 1
    for hint in hints:
        used += cell_len(hint[0]) + cell_len(hint[1]) + 1 + gap
        if used > room:
            break
        found.append(hint)
    return found
