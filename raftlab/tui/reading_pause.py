"""Keeps a result or a summary on the screen when somebody presses `enter` too often."""

from __future__ import annotations

from time import monotonic
from typing import TYPE_CHECKING, Final

from raftlab.language import tr

if TYPE_CHECKING:
    from textual.timer import Timer

    from raftlab.tui.keys import KeyLine

DOUBLE_PRESS_S: Final = 0.4
"""`enter` doesn't work for this time after a result has appeared, or after a press that came too early."""
LONGEST_S: Final = 3.0
"""After this time, `enter` works again, even if the user still taps it."""
NOTICE_S: Final = 4.0
"""The notice about a press that came too early stays for this time, so that people can read it."""


class ReadingPause:
    """A short pause in which `enter` and `n` don't work.

    If a press comes too early, the last line says why. The next key or a timer removes this notice.
    """

    def __init__(self, keys: KeyLine) -> None:
        self._keys = keys
        self._end_s = self._latest_s = 0.0
        self._notice_timer: Timer | None = None
        self.hides_enter = False

    def begin(self) -> None:
        now_s = monotonic()
        self._end_s, self._latest_s = now_s + DOUBLE_PRESS_S, now_s + LONGEST_S

    def end(self) -> None:
        self._end_s = 0.0
        self.hides_enter = False
        self.remove_notice()

    def remove_notice(self) -> None:
        if self._notice_timer:  # An old timer would remove the next notice too early.
            self._notice_timer.stop()
        self._keys.say("")

    def swallow_key(self) -> bool:
        """During the pause, take a key press and make the pause longer. Return whether the press is taken."""
        if monotonic() >= self._end_s:
            return False
        self._end_s = min(self._latest_s, monotonic() + DOUBLE_PRESS_S)
        self.remove_notice()
        self._keys.say(tr("Too fast. Read and press again."))
        self._notice_timer = self._keys.set_timer(NOTICE_S, self.remove_notice)
        if not self.hides_enter:
            self._update_enter()
        return True

    def _update_enter(self) -> None:
        """Let the last line offer `enter` only when it works again."""
        left_s = self._end_s - monotonic()
        self.hides_enter = left_s > 0
        self._keys.redraw()
        if self.hides_enter:
            self._keys.set_timer(left_s, self._update_enter)
