"""The last line of every screen. It shows as many keys as fit, and the user can click them."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING, Final, NamedTuple

from rich.cells import cell_len
from textual.actions import parse
from textual.binding import Binding

from raftlab.language import tr_as
from raftlab.scene.cells import BOLD
from raftlab.tui.cells import Cells
from raftlab.tui.fitting import fit

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from textual import events
    from textual.dom import DOMNode

    from raftlab.scene.cells import Canvas

_ALWAYS: Final = ("q", "?")
"""These keys come last in the line. In a narrow window, the other keys disappear first."""

_FOR_HARD_TASKS: Final = ("do('hint')", "do('reset')")
"""In a lesson, the keys of these two actions stay in the line, even if other keys must disappear."""

_CHANGES: Final = ("ask_for(", "open_menu(", "board(")
"""The actions that change a cluster or a board begin like this."""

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


class _Key(NamedTuple):
    name: str
    label: str
    action: str

    @property
    def width(self) -> int:
        return cell_len(f"{self.name} {self.label}")


class KeyLine(Cells):
    """Shows the keys with their labels. At the right, it shows a status message, such as "loading 40%".

    With `is_tight`, the keys are closer together, and closer to the right edge.
    If the line has `short_labels` and some keys don't fit, it uses these labels and becomes tight.
    If that isn't enough, it leaves out the keys in `savings`, one by one. But the first key always stays.
    If the widget is two lines high, the keys that change the cluster get the upper line.
    """

    def __init__(self, *, id: str | None = None, is_tight: bool = False) -> None:
        super().__init__(id=id)
        self.is_tight = is_tight
        self.is_shaded = True  # Below a shaded pane, the line needs the normal background.
        self.short_labels: dict[str, str] = {}
        self.savings: tuple[str, ...] = ()  # Each item is the action of a key.
        self._status = ""
        self._places: dict[tuple[range, int], str] = {}  # A click in these columns of this line runs this action.

    def on_mount(self) -> None:
        self.app.screen_change_signal.subscribe(self, lambda _: self.redraw())

    def say(self, status: str) -> None:
        """Show a status message. An empty text removes the message."""
        self._status = status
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
        for (columns, y), action in self._places.items():
            if event.x in columns and event.y == y and self.screen.is_active:
                owner = self.app if action == "keys" else self.screen
                await self.app.run_action(action, owner)

    def draw(self) -> Canvas:
        theme = self.word_colours
        canvas = self.blank(theme.panel if self.is_shaded else theme.ground)
        gap, margin = (2, 0) if self.is_tight else (3, 1)
        keys, bottom = list(self._labelled()), canvas.height - 1
        upper = _fitting([it for it in keys if bottom and it.action.startswith(_CHANGES)], canvas.width - margin, gap)
        keys = [it for it in keys if it not in upper]
        if self.short_labels and _fitting(keys, canvas.width - margin, gap) != keys:
            keys = [it._replace(label=self.short_labels.get(it.label, it.label)) for it in keys]
            gap, margin = 2, (0 if self._status else -2)  # The last key needs no gap after it.
        for action in self.savings:
            if _fitting(keys, canvas.width - margin, gap) != keys and keys[0].action != action:
                keys = [it for it in keys if it.action != action]
        last = [it for it in keys if it.name in _ALWAYS]
        others = [it for it in keys if it.name not in _ALWAYS]
        last_width = sum(it.width + gap for it in last)
        # If there is little room, the status message hides some keys. `?` still lists them all.
        status = fit(self._status, canvas.width - last_width - 2)
        room = canvas.width - (cell_len(status) + 2 if status else 0)
        needed = (*_FOR_HARD_TASKS, "enter") if status else _FOR_HARD_TASKS  # A lesson's status can ask for `enter`.
        ranked = sorted(others, key=lambda it: it.action not in needed)
        kept = _fitting(ranked, room - last_width - margin, gap)
        visible = [*(it for it in others if it in kept), *last]
        self._places = {}
        for y, line in ((0, upper), (bottom, visible)):
            x = 1
            for key in line:
                canvas.text(x, y, key.name, theme.ink, "", BOLD)
                canvas.text(x + cell_len(key.name) + 1, y, key.label, theme.muted)
                self._places[range(x, x + key.width), y] = key.action
                x += key.width + gap
        if status:
            canvas.text(canvas.width - cell_len(status) - 1, bottom, status, theme.ink)
        return canvas

    def _labelled(self) -> Iterator[_Key]:
        """Yield the keys with their current labels. A screen's method `key_label` can change or hide a label."""
        # A dialog gets all keys, but this line stays visible below it. While raftlab ends, the stack is empty.
        if self.app.screen_stack and (front := self.app.screen).is_modal:
            offered = (it for it in bindings_of(front) if it.show and is_enabled(front, it))
            yield from (_Key(key_words(it), it.description, it.action) for it in offered)
            return
        label_of = getattr(self.screen, "key_label", lambda action: "")
        # Above another screen, `q` doesn't leave raftlab. Textual's own empty screen is always at the bottom.
        renamed = {tr_as("key", "quit"): tr_as("key", "close")} if len(self.app.screen_stack) > 2 else {}
        for binding in self.hints():
            if (label := label_of(binding.action)) is not None:
                default = renamed.get(binding.description, binding.description)
                yield _Key(key_words(binding), label or default, binding.action)


def _fitting(keys: list[_Key], room: int, gap: int) -> list[_Key]:
    """Return as many of the first keys as fit into `room` cells."""
    found, used = [], 1
    for key in keys:
        used += key.width + gap
        if used > room:
            break
        found.append(key)
    return found
