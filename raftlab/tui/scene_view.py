"""The widget that draws a cluster in the terminal, as a still picture or as an animation."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from raftlab.scene.cells import CellDrawing
from raftlab.scene.cells.places import LEAST_WIDTH, fewest_lines, fits_half_width
from raftlab.tui.cells import Cells
from raftlab.tui.playing import Clock
from raftlab.tui.terminal import Size

if TYPE_CHECKING:
    from raftlab.scene.cells import Canvas
    from raftlab.scene.scene import Scene
    from raftlab.session.player import Player

LEAST: Final = Size(LEAST_WIDTH, 13)
"""The smallest width and height for any picture. A simple picture needs less room. A smaller widget stays empty."""


class SceneView(Cells):
    """Shows the animation of a player, or the still scene that `show` gets. Call `follow` after changing the player."""

    def __init__(self, player: Player | None = None, *, id: str | None = None) -> None:
        super().__init__(id=id)
        self.player = player
        self.clock = Clock(self, lambda: player is not None and player.moving, self._move)
        self._still: Scene | None = None
        self._scene: Scene | None = None

    def on_mount(self) -> None:
        super().on_mount()
        self.follow()

    def show(self, scene: Scene) -> None:
        """Show a scene that doesn't move."""
        self._still = scene
        self.redraw()

    def follow(self) -> None:
        """Draw the scene, and keep redrawing it while the animation runs."""
        self.redraw()
        self.clock.follow()

    def _move(self, elapsed_ms: float) -> None:
        assert self.player is not None
        self.player.tick(elapsed_ms)
        self.redraw()

    def draw(self) -> Canvas | None:
        scene = self._still if self.player is None else self.player.scene()
        if scene is None or (scene == self._scene and self.canvas is not None):
            return None
        self._scene = scene
        width, height = self.size
        is_wide_enough = width >= LEAST.width or (fits_half_width(scene.after, width) and not scene.flying)
        if not is_wide_enough or height < min(LEAST.height, fewest_lines(scene.after)):
            return self.blank()
        return CellDrawing(width, height, self.theme_colours, self.colours, ascii=self.ascii).draw(scene)
