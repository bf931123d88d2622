"""Run the window of a lecture. It draws the views of a `Presenter`, and passes key presses to it.

The window draws 60 frames per second during an animation. Otherwise it draws only after an event, such as a key press.
"""

from __future__ import annotations

import os
import signal
import sys
import time
from typing import TYPE_CHECKING, Final

import pygame

from raftlab.core.errors import RaftlabError
from raftlab.language import tr
from raftlab.scene.lecture.screens import LectureDrawing
from raftlab.window.paint import Painter, check_pygame

if TYPE_CHECKING:
    from collections.abc import Callable

    from raftlab.scene.colours import Theme
    from raftlab.session.presenter import Presenter

FRAMES_PER_S: Final = 60
NAP_S: Final = 0.025
"""While nothing moves, the window sleeps this long between two checks for keys."""
_DISPLAYS: Final = ("DISPLAY", "WAYLAND_DISPLAY", "SDL_VIDEODRIVER", "SDL_VIDEO_DRIVER")
_NAMES: Final = {  # not translated
    "page down": "pagedown", "page up": "pageup", "return": "enter", "[enter]": "enter", "[.]": ".",
    "[2]": "down", "[8]": "up", "[4]": "left", "[6]": "right", "[3]": "pagedown", "[9]": "pageup",
}  # fmt: skip


def check_display() -> None:
    """Check that there is a display. Without a display, SDL would draw an invisible window and report no error.

    Raises:
        RaftlabError: There is no display, or pygame isn't pygame-ce.
    """
    check_pygame()
    try:
        if sys.platform == "linux" and not any(name in os.environ for name in _DISPLAYS):
            raise pygame.error  # Without a display, SDL would try every video driver and print errors.
        pygame.display.init()
        driver = pygame.display.get_driver()
    except pygame.error:
        driver = "none"
    if driver in ("offscreen", "dummy", "none"):
        pygame.display.quit()
        raise RaftlabError(
            tr(
                "there is no display, so raftlab can't open a window. Save a picture with `raftlab show ... "
                "--export FILE.png`, or watch in the terminal with `raftlab`"
            )
        )


class Window:
    """The lecture window and its event loop.

    Args:
        on_new_part: After the first frame of a `Part`, the window calls this function with the part's number.
    """

    def __init__(
        self,
        presenter: Presenter,
        theme: Theme,
        size: tuple[int, int] = (1920, 1080),
        *,
        full: bool = False,
        on_new_part: Callable[[int], None] | None = None,
    ) -> None:
        self.presenter = presenter
        self.open = True
        self._drawing = LectureDrawing(theme)
        self._on_new_part = on_new_part
        self._part = -1
        pygame.display.init()
        pygame.display.set_caption("raftlab")
        pygame.key.set_repeat(0)  # Holding a key down must not skip many beats.
        desktop = pygame.display.get_desktop_sizes()[0]
        scale = min(1.0, desktop[0] / size[0], desktop[1] / size[1])
        self._windowed = (int(size[0] * scale), int(size[1] * scale))
        self._full = full
        self._open_display()

    def _open_display(self) -> None:
        flags = pygame.FULLSCREEN if self._full else pygame.RESIZABLE
        self._surface = pygame.display.set_mode((0, 0) if self._full else self._windowed, flags)
        pygame.mouse.set_visible(not self._full)
        self._painter = Painter(self._surface.get_size(), self._drawing.theme.ground)

    def run(self) -> None:
        """Show the lecture until the window is closed."""
        # We handle Ctrl+C ourselves, because a KeyboardInterrupt could occur anywhere, even during an import.
        before = signal.signal(signal.SIGINT, lambda *_: self.close())
        clock = pygame.time.Clock()
        try:
            self.draw()
            while self.open:
                moving = self.presenter.moving
                if moving:
                    # We limit the time step, so that a late frame doesn't make the animation jump.
                    self.presenter.tick(min(100, clock.tick(FRAMES_PER_S)))
                events = pygame.event.get()
                changed = [self.handle(event) for event in events]
                if self.open and (moving or any(changed)):
                    self.draw()
                elif not moving:
                    time.sleep(NAP_S)
                    clock.tick()
        finally:
            signal.signal(signal.SIGINT, before)
            pygame.quit()

    def close(self) -> None:
        """End the event loop, which closes the window."""
        self.open = False

    def draw(self) -> None:
        """Paint the presenter's current view."""
        if self._surface.get_size() != self._painter.size:
            self._painter = Painter(self._surface.get_size(), self._drawing.theme.ground)
        view = self.presenter.view()
        if view.black:
            self._surface.fill("#000000")
        else:
            self._painter.paint(self._drawing.frame(view), self._surface)
        pygame.display.flip()
        if self.presenter.at != self._part:
            self._part = self.presenter.at
            if self._on_new_part is not None:
                self._on_new_part(self._part)

    def handle(self, event: pygame.event.Event) -> bool:
        """Handle one pygame event. Return whether the window must be drawn again."""
        if event.type == pygame.QUIT:
            self.close()
        elif event.type == pygame.KEYDOWN:
            self._key(event)
        elif event.type == pygame.MOUSEBUTTONDOWN and event.button in (1, 3):
            self.presenter.press("space" if event.button == 1 else "pageup")
        elif event.type == pygame.VIDEORESIZE:
            self._surface = pygame.display.get_surface() or self._surface
        return event.type in (pygame.KEYDOWN, pygame.MOUSEBUTTONDOWN, pygame.VIDEORESIZE, pygame.WINDOWEXPOSED)

    def _key(self, event: pygame.event.Event) -> None:
        name = pygame.key.name(event.key)
        if event.mod & pygame.KMOD_CTRL and name in ("q", "c", "w"):
            self.close()
        elif name == "f11" or (name == "f5" and not self.presenter.is_listing):
            if not self._full:
                self._windowed = self._surface.get_size()
            self._full = not self._full
            self._open_display()
        elif (name or event.unicode) and not name.endswith(("shift", "alt", "ctrl", "lock")):
            # Ignore the keys that only change the next key, and those without a name, such as the volume keys.
            typed = event.unicode.casefold()
            self.presenter.press(typed if typed.isprintable() and typed.strip() else _NAMES.get(name, name))
