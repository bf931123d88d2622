"""The Textual application. It has the themes and the keys that work on all screens."""

from __future__ import annotations

import asyncio
import gc
import os
import signal
import termios
from collections import deque
from contextlib import nullcontext, suppress
from typing import TYPE_CHECKING, Any, ClassVar, Final

from textual import events
from textual.app import App
from textual.binding import Binding, BindingType
from textual.filter import LineFilter
from textual.screen import ModalScreen
from textual.theme import Theme as TextualTheme
from textual.widgets import Static
from textual.worker import WorkerFailed

from raftlab.core.errors import RaftlabError
from raftlab.core.screen_text import screen_text
from raftlab.files import problem_text
from raftlab.language import tr, tr_as
from raftlab.signals import ENDING_SIGNALS
from raftlab.tui.chooser import Chooser, Option
from raftlab.tui.help import KeyHelp
from raftlab.tui.keys import bindings_of, hidden, is_enabled, key_words, shown
from raftlab.tui.recent import remember, remembered
from raftlab.tui.terminal import LEAST
from raftlab.view.palette import THEMES, Theme

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from rich.segment import Segment
    from textual.app import ComposeResult
    from textual.color import Color
    from textual.screen import Screen

_HUNG_UP: Final = 129
"""The exit code that shells use for SIGHUP."""
_CHECK_TERMINAL_EVERY_S: Final = 3.0
_QUIET_ROUNDS: Final = 3
_MOST_ROUNDS: Final = 40
"""The next key waits until the event loop has made 3 rounds without a message. It waits at most 40 rounds."""
_MOVES: Final = ("up", "down", "left", "right", "pageup", "pagedown")
"""These keys open no dialog, and people hold them down. So raftlab handles the next key without waiting.

In a dialog, the next key does wait. Otherwise, a letter would reach a text field before the cursor has moved.
"""
_CHINESE_KEYS: Final = {
    "？": "question_mark", "、": "slash", "：": "colon", "，": "comma", "。": "full_stop",
    "【": "left_square_bracket", "】": "right_square_bracket",
}  # fmt: skip
"""Maps characters from a Chinese input method to key names. A text field still gets the Chinese character."""


class _Harmless(LineFilter):
    """Removes control characters from the output. A label or a message might quote a file that has them."""

    def apply(self, segments: list[Segment], background: Color) -> list[Segment]:
        """Return the segments without control characters. These characters have no width, so nothing moves."""
        return [it if it.text.isprintable() else it._replace(text=_harmless(it.text)) for it in segments]


def _harmless(text: str) -> str:
    return "".join(old for old, new in zip(text, screen_text(text), strict=True) if old == new)


class RaftlabApp(App[None]):
    """The terminal app. `q` returns to the previous screen. On the first screen, `q` exits.

    If the terminal closes, no screen can end normally. The app then calls the functions in `at_hang_up`, in order.
    `failure` and the lines in `unsaved` are for the error message after the exit.
    """

    TITLE = "raftlab"
    ENABLE_COMMAND_PALETTE = False
    CSS_PATH = "raftlab.tcss"
    BINDINGS: ClassVar[list[BindingType]] = [
        shown("question_mark", "keys", tr_as("key", "keys"), tr("show these keys"), display="?"),
        hidden("T", "next_theme", tr("change the colours")),
        hidden("ctrl+p", "commands", tr("search for a command")),
        Binding(
            "ctrl+c,ctrl+q",
            "quit",
            "leave",
            show=False,
            priority=True,
            key_display="ctrl+c",
            tooltip=tr("leave at once"),
        ),
        Binding(
            "ctrl+z", "pause", "pause", show=False, priority=True, tooltip=tr("go to the shell. Type fg to return")
        ),
    ]

    def __init__(self, first: Callable[[], Screen[None]], save: Callable[[], None] = lambda: None) -> None:
        # Without `ansi_color`, Textual would only turn the colours into greys when NO_COLOR is set.
        super().__init__(ansi_color="NO_COLOR" in os.environ)
        self._first = first
        self.failure: RaftlabError | None = None
        self.at_hang_up: list[Callable[[], object]] = [save]
        self.unsaved: list[str] = []
        self._typed: deque[events.Key | events.Paste] = deque()  # The first key is being handled, and the others wait.
        self._harmless = _Harmless()
        for theme in THEMES.values():
            self.register_theme(_textual_theme(theme))
        self.theme = f"raftlab-{remembered().theme}"

    def on_mount(self) -> None:
        if not self.is_headless:  # In a test, a signal must stop pytest, and not only this application.
            self._leave_on_signals()
            # Collect garbage rarely, because each frame makes thousands of short-lived objects.
            gc.set_threshold(50_000)
            self.set_interval(_CHECK_TERMINAL_EVERY_S, self._leave_if_closed)  # It can close without a SIGHUP.
        self.app_resume_signal.subscribe(self, lambda _: self.screen.refresh(layout=True))
        self.push_screen(self._first())

    def _leave_on_signals(self) -> None:
        """Exit cleanly when a signal ends raftlab."""
        loop = asyncio.get_running_loop()
        for number in (signal.SIGINT, *ENDING_SIGNALS):
            try:
                loop.add_signal_handler(number, self._hang_up if number == signal.SIGHUP else self.exit)
            except NotImplementedError, RuntimeError, ValueError:
                return  # This system has no such signals, or this is not the main thread.
        loop.add_signal_handler(signal.SIGTSTP, self.action_pause)
        loop.add_signal_handler(signal.SIGCONT, self._give_up_terminal)  # A shell can have changed the terminal.

    def _hang_up(self) -> None:
        self._leave_if_closed()
        self.exit(return_code=_HUNG_UP)

    def _leave_if_closed(self) -> None:
        """If the terminal is closed, save the user's work and end the process at once."""
        try:
            termios.tcgetattr(0)
        except termios.error:
            self._save_and_end(_HUNG_UP)

    def _save_and_end(self, exit_code: int) -> None:
        """Save the user's work, and end the process without using the terminal."""
        try:
            for work in self.at_hang_up:
                work()
        finally:
            os._exit(exit_code)

    def action_pause(self) -> None:
        """Suspend raftlab until the user types `fg` in the shell. If there is no shell, only beep."""
        if os.getpgrp() == os.getsid(0):
            self.bell()
        else:
            self._give_up_terminal(must_stop=True)

    def _give_up_terminal(self, *, must_stop: bool = False) -> None:
        """Restore the terminal, and take it again when raftlab is in the foreground.

        Restore it before the process group stops. As soon as a parent such as `make` stops, the shell has the terminal.
        """
        self._leave_if_closed()
        handlers = {it: signal.signal(it, signal.SIG_DFL) for it in (signal.SIGTSTP, signal.SIGCONT)}
        with self.suspend():
            # After `kill %1`, raftlab never gets the terminal again.
            handlers[signal.SIGTERM] = signal.signal(signal.SIGTERM, lambda number, _: self._save_and_end(128 + number))
            if must_stop:
                os.kill(0, signal.SIGTSTP)
            with suppress(termios.error):
                termios.tcdrain(0)  # After `bg`, this stops the process again, until `fg`.
            self._leave_if_closed()
        for number, handler in handlers.items():
            signal.signal(number, handler)

    def _handle_exception(self, error: Exception) -> None:
        """Exit after an exception. A user's mistake or a problem with a file goes to `failure`, without a traceback."""
        cause = error.error if isinstance(error, WorkerFailed) else error
        if isinstance(cause, OSError):
            cause = RaftlabError(problem_text(cause))
        if isinstance(cause, RaftlabError):
            self.failure = self.failure or cause
            self.exit()
        else:
            super()._handle_exception(error)

    async def run_action(self, *arguments: Any, **more: Any) -> bool:
        """Run the action of a key. If a file can't be used, show a message and stay open."""
        is_done = True
        try:
            with getattr(self.screen, "catching_trace_errors", nullcontext)():
                is_done = await super().run_action(*arguments, **more)
        except OSError as error:
            self.notify(problem_text(error), severity="error", timeout=10)
        return is_done

    async def on_event(self, event: events.Event) -> None:
        """Handle an event. Each key waits until the previous key has had its effect, such as opening a dialog."""
        if isinstance(event, events.Key | events.Paste) and not event.is_forwarded:
            self._typed.append(event)
            if len(self._typed) == 1:
                await self._give_key()
        elif self.screen_stack or not isinstance(event, events.InputEvent):
            await super().on_event(event)

    async def _give_key(self) -> None:
        """Give the oldest waiting key to the screen."""
        event = self._typed[0]
        if isinstance(event, events.Key):
            event.key = _CHINESE_KEYS.get(event.character or "", event.key)
            if event.key == "ctrl+j":  # Enter arrives as this key if it was pressed before the app started.
                event.key = "enter"
        else:  # Textual's text field would keep only the first line.
            event.text = " ".join(event.text.splitlines())
        while self.screen_stack and not self.screen.is_mounted:
            await asyncio.sleep(0)
        if self.screen_stack:  # Otherwise the application is closing.
            is_move = isinstance(event, events.Key) and event.key in _MOVES and not self.screen.is_modal
            await super().on_event(event)
            self.call_later(self._next_key if is_move else self._wait_for_effect)

    async def _wait_for_effect(self, rounds: int = 0, quiet_rounds: int = 0) -> None:
        """Wait until Textual has handled the last key, then pass on the next key. Textual has no event for this."""
        await asyncio.sleep(0)
        focused = self.screen.focused if self.screen_stack else None
        receivers = (self, *self.screen_stack, *(focused.ancestors_with_self if focused else ()))
        quiet_rounds = 0 if any(it.message_queue_size for it in receivers) else quiet_rounds + 1
        if quiet_rounds < _QUIET_ROUNDS and rounds < _MOST_ROUNDS:
            self.call_later(self._wait_for_effect, rounds + 1, quiet_rounds)
        else:
            await self._next_key()

    async def _next_key(self) -> None:
        self._typed.popleft()
        if self._typed:
            await self._give_key()

    def notify(self, message: str, **options: Any) -> None:
        """Show a message as plain text. By default, Textual would treat brackets in the message as markup."""
        super().notify(screen_text(message), **{**options, "markup": False})

    def get_line_filters(self) -> Sequence[LineFilter]:
        """Return Textual's output filters, and our filter that removes control characters."""
        return [*super().get_line_filters(), self._harmless]

    def action_go_back(self) -> None:
        """Close the current screen. If it is the first screen, exit."""
        if len(self.screen_stack) > 2:  # Textual's own empty screen is always at the bottom.
            self.pop_screen()
        else:
            self.exit()

    def action_keys(self) -> None:
        if not isinstance(self.screen, KeyHelp):
            focused = [self.focused] if self.focused is not None else []
            self.push_screen(KeyHelp([*focused, self.screen, self]))

    def action_next_theme(self) -> None:
        names = list(THEMES)
        current = self.theme.removeprefix("raftlab-")
        name = names[(names.index(current) + 1) % len(names)] if current in names else names[0]
        self.theme = f"raftlab-{name}"
        remember(theme=name)

    def on_resize(self, event: events.Resize) -> None:
        """Show a message if the window becomes too small."""
        is_small = event.size.width < LEAST.width or event.size.height < LEAST.height
        has_message = len(self.screen_stack) > 1 and isinstance(self.screen, TooSmall)
        if is_small and not has_message:
            self.push_screen(TooSmall())
        elif has_message and not is_small:
            self.pop_screen()

    def action_commands(self) -> None:
        """Open a searchable list of the keys and their actions."""
        owners = (self.screen, self)
        found = [(owner, it) for owner in owners for it in bindings_of(owner) if it.tooltip or it.description]
        found = [(owner, it) for owner, it in found if is_enabled(owner, it)]

        def do(place: str) -> None:
            owner, binding = found[int(place)]
            self.call_later(self.run_action, binding.action, owner)

        options = [
            Option(f"{place}", binding.tooltip or binding.description, key_words(binding))
            for place, (_, binding) in enumerate(found)
        ]
        Chooser(tr("What do you want to do?"), options).ask(self.screen, do)


class TooSmall(ModalScreen[None]):
    """Covers the whole screen with a message while the terminal is too small."""

    def compose(self) -> ComposeResult:
        yield Static(
            tr("raftlab needs at least\n{width}x{height}", width=LEAST.width, height=LEAST.height), id="too-small"
        )


def _textual_theme(theme: Theme) -> TextualTheme:
    """Return a Textual theme with our colours, for Textual's own widgets."""
    return TextualTheme(
        name=f"raftlab-{theme.name}",
        primary=theme.gold_text,
        secondary=theme.muted,
        accent=theme.gold_text,
        warning=theme.gold_text,
        error=theme.bad_text,
        success=theme.ink,
        foreground=theme.ink,
        background=theme.ground,
        surface=theme.panel,
        panel=theme.panel,
        dark=theme.name != "light",
        variables={
            "border": theme.line,
            "footer-key-foreground": theme.gold_text,
            "input-cursor-background": theme.ink,
        },
    )
