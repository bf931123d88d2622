"""The base classes for dialogs, and a check for screens that are opening or closing."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, ClassVar

from rich.cells import cell_len
from textual.app import ComposeResult
from textual.await_complete import AwaitComplete
from textual.binding import BindingType
from textual.containers import Vertical
from textual.events import Event, InputEvent
from textual.screen import ModalScreen, Screen

from raftlab.language import tr_as
from raftlab.tui.keys import shown
from raftlab.tui.pane import Line, Pane


def is_open(screen: Screen[Any]) -> bool:
    """Return whether the screen has all its widgets. If the user quits while it opens, some widgets stay missing."""
    return bool(screen.is_mounted and screen.children and screen.display and screen.app.return_code is None)


class Window[Result](ModalScreen[Result | None]):
    """A dialog that can close only once. The escape key closes it with the result None.

    A fast user might press a key twice before the dialog is gone. The second press must not close the screen below.
    """

    BINDINGS: ClassVar[list[BindingType]] = [shown("escape", "close", tr_as("key", "close"), display="esc")]

    async def on_event(self, event: Event) -> None:
        """Handle an event. Ignore keys and clicks that come after the window has closed."""
        if self.is_active or not isinstance(event, InputEvent):
            await super().on_event(event)

    def dismiss(self, result: Result | None = None) -> AwaitComplete:
        """If the window is still open, close it with `result`."""
        return super().dismiss(result) if self.is_active else AwaitComplete()

    def ask(self, below: Screen[Any], then: Callable[[Result], None]) -> None:
        """Open the window over the screen `below`. When it closes, call `then` with the result, unless that is None."""

        def closed(result: Result | None) -> None:
            if result is not None:
                then(result)

        self.set_class(below.has_class("text-below"), "at-top", update=False)
        self.set_class(below.has_class("text-beside"), "at-right", update=False)
        below.app.push_screen(self, closed)

    def action_close(self) -> None:
        self.dismiss(None)


class Box(Vertical):
    """The frame of a dialog."""

    def on_resize(self) -> None:
        # Textual redraws only the frame's old area. The edge of this area can cut a Chinese character in half.
        self.screen.refresh()


class Modal[Result](Window[Result]):
    """A dialog with a frame and a title, in the middle of the screen. A subclass overrides `lines`."""

    def __init__(self, title: str) -> None:
        super().__init__()
        self._title = title
        self.pane = Pane(id="box-lines")

    def compose(self) -> ComposeResult:
        with Box(classes="box") as box:
            box.border_title = self._title
            yield self.pane

    def on_mount(self) -> None:
        self.refresh_lines()  # Otherwise the empty box fills the screen for a moment.

    def on_resize(self) -> None:
        self.call_after_refresh(self.refresh_lines)

    def lines(self) -> list[Line]:
        """Return the lines in the box."""
        return []

    def refresh_lines(self) -> None:
        """Show the current lines. Make the box large enough for them, but not larger than the screen."""
        if not self.display:  # The screen is closing.
            return
        lines, pane = self.lines(), self.pane
        widest = max((sum(cell_len(piece.text) for piece in line) for line in lines), default=0)
        pane.styles.width = max(40, min(widest + 2, self.app.size.width - 8))
        pane.styles.height = max(1, min(len(lines), self.app.size.height - 6))
        pane.show_lines(lines)
