"""Draw a scene with characters, for a terminal. `CellDrawing` does the work and returns a `Canvas`."""

from raftlab.scene.cells.canvas import BOLD, UNDERLINE, Canvas
from raftlab.scene.cells.drawing import CellDrawing

__all__ = ["BOLD", "UNDERLINE", "Canvas", "CellDrawing"]
