"""Keeps a result or a summary on the screen when somebody presses `enter` too often."""

from __future__ import annotations

from time import monotonic
from typing import TYPE_CHECKING, Final

from raftlab.language import tr

if TYPE_CHECKING:
    from raftlab.tui.keys import KeyLine

READING_S: Final = 1.0
"""After a result has appeared, `enter` doesn't work for this time."""
TAPPING_S: Final = 0.6
"""Presses of `enter` that follow each other within this time make the pause longer."""
LONGEST_S: Final = 3.0
"""After this time, `enter` works again, even if the user still taps it."""


class ReadingPause:
    """A short pause in which `enter` and `n` don't work. The last line asks the user to read the text."""

    def __init__(self, keys: KeyLine) -> None:
        self._keys = keys
        self._end_s = self._latest_s = 0.0

    @property
    def is_on(self) -> bool:
        return monotonic() < self._end_s

    def begin(self) -> None:
        now_s = monotonic()
        self._end_s, self._latest_s = now_s + READING_S, now_s + LONGEST_S
        self._show()

    def end(self) -> None:
        if self._end_s:
            self._end_s = 0.0
            self._show()

    def swallow_key(self) -> bool:
        """During the pause, take a key press and make the pause longer. Return whether the press is taken."""
        if not self.is_on:
            return False
        self._end_s = min(self._latest_s, max(self._end_s, monotonic() + TAPPING_S))
        return True

    def _show(self) -> None:
        left_s = self._end_s - monotonic()
        self._keys.say(tr("Take a moment to read.") if left_s > 0 else "")
        if left_s > 0:
            self._keys.set_timer(left_s, self._show)
