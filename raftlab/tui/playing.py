"""Clocks for animations. A clock ticks only while something moves."""

from __future__ import annotations

from time import monotonic
from typing import TYPE_CHECKING, Final

from raftlab.language import tr

if TYPE_CHECKING:
    from collections.abc import Callable

    from textual.message_pump import MessagePump
    from textual.timer import Timer

    from raftlab.session import Session

FRAMES: Final = 15
"""Frames per second."""
LONGEST_MS: Final = 200
"""One tick advances an animation by at most this time. So the animation doesn't jump if the computer is busy."""
SPEEDS: Final = (1 / 64, 1 / 32, 1 / 16, 1 / 8, 1 / 4, 1 / 2, 1.0, 2.0, 4.0, 8.0, 16.0)
"""A speed is the number of simulated seconds per real second."""
STEPS_PER_S: Final = 6
"""How many events play in a second, if the trace has no times."""


class Clock:
    """A timer for an animation. While `is_moving()` is true, each tick calls `move` with the elapsed milliseconds."""

    def __init__(self, owner: MessagePump, is_moving: Callable[[], bool], move: Callable[[float], None]) -> None:
        self._owner, self._is_moving, self._move = owner, is_moving, move
        self._timer: Timer | None = None
        self._last_tick_s = 0.0

    def follow(self) -> None:
        """Start the timer if something moves. Otherwise stop it."""
        if not self._is_moving():
            self.stop()
        elif self._timer is None:
            self._last_tick_s = monotonic()
            self._timer = self._owner.set_interval(1 / FRAMES, self.tick)

    def stop(self) -> None:
        if self._timer is not None:
            self._timer.stop()
            self._timer = None

    def tick(self) -> None:
        """Call `move` with the time since the last tick."""
        now = monotonic()
        elapsed_ms, self._last_tick_s = min(LONGEST_MS, (now - self._last_tick_s) * 1000), now
        self._move(elapsed_ms)
        self.follow()


class Playing(Clock):
    """A clock that plays the events of a session while `is_on` is true. It calls `moved` after each tick."""

    def __init__(self, owner: MessagePump, session: Session, moved: Callable[[], None], speed: float) -> None:
        def move(elapsed_ms: float) -> None:
            self.advance(int(elapsed_ms * 1000))
            moved()

        super().__init__(owner, lambda: self.is_on, move)
        self._session, self.speed, self.is_on = session, speed, False
        self._due_events = 0.0  # In a trace without times, this part of an event is due, but has not played yet.

    @property
    def words(self) -> str:
        """The speed as a text, such as "plays at 1/4 of normal speed"."""
        speed = self.speed
        if speed == 1:
            return tr("plays at normal speed")
        if speed > 1:
            return tr("plays at {speed:g} times normal speed", speed=speed)
        return tr("plays at 1/{factor} of normal speed", factor=round(1 / speed))

    def change_speed(self, way: int) -> None:
        """Choose the next higher (`way` = 1) or lower (-1) of the `SPEEDS`, if there is one."""
        self.speed = SPEEDS[max(0, min(SPEEDS.index(self.speed) + way, len(SPEEDS) - 1))]

    def advance(self, elapsed_us: int) -> None:
        """Advance the session by `elapsed_us` times `speed`. `elapsed_us` is the real time that has passed."""
        session = self._session
        if session.timeline.header.unit != "step":
            if self.is_on:
                session.move_to(session.now_us + int(elapsed_us * self.speed))
                self.is_on = not all(lane.live is None and lane.at_end for lane in session.lanes)
            return
        self._due_events += elapsed_us * self.speed * STEPS_PER_S / 1_000_000
        while self._due_events >= 1:
            self._due_events -= 1
            if not session.step():
                self.is_on, self._due_events = False, 0.0
