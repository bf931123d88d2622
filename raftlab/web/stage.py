"""The picture of a cluster on a page. Each node is a real button, so it works with keys and with a screen reader."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Final

from raftlab.scene.drawing import Drawing, Frame
from raftlab.scene.picture import Row
from raftlab.scene.places import narrow, wide
from raftlab.scene.scene import Scene
from raftlab.web.elements import Child, Element, marked, tag
from raftlab.web.page import Browser

Area = tuple[float, float, float, float]
"""Left, top, width and height, in the units of a picture."""
_WIDE: Final = (30, 190, 1860, 790)
_NARROW: Final = (0, 10, 820, 960)
_ROLES: Final = {"follower": "follower", "candidate": "candidate", "leader": "leader", "old": "old leader"}


def picture(draw: Callable[[], Frame], area: Area, label: str, *buttons: Child) -> Element:
    """Return an area of a picture. `draw` is called for each frame."""
    canvas = tag("canvas", draw=draw, data_area=" ".join(map(str, area)), role="img", aria_label=label)
    return tag("div.picture", canvas, buttons, style=f"--ratio:{area[2] / area[3]:.4f}")


def placed(part: Area, area: Area) -> str:
    """Return the style that puts an element on a part of a picture."""
    left, top = (part[0] - area[0]) / area[2], (part[1] - area[1]) / area[3]
    return f"left:{left:.1%};top:{top:.1%};width:{part[2] / area[2]:.1%};height:{part[3] / area[3]:.1%}"


def caption(scene: Scene) -> Element:
    """Return the sentence and the reason of a scene. A screen reader reads them when they change."""
    words = tag("p.sentence", marked(scene.sentence)), tag("p.muted", marked(scene.reason))
    return tag("div.caption", words, aria_live="polite", aria_atomic="true")


class Stage:
    """Draws the scenes of one cluster, in the size and the colours of the reader's browser."""

    def __init__(self, browser: Browser) -> None:
        self._browser = browser
        self._drawings: dict[tuple[bool, bool], Drawing] = {}

    def view(
        self, scene: Callable[[], Scene], on_node: Callable[[str], object] | None = None, *, is_narrow: bool = False
    ) -> Element:
        """Return the picture. `scene` is called for each frame."""
        is_narrow = is_narrow or self._browser.is_phone
        new = Drawing(self._browser.theme, narrow if is_narrow else wide)
        drawing = self._drawings.setdefault((self._browser.is_dark, is_narrow), new)
        area, shown = _NARROW if is_narrow else _WIDE, scene().after
        painting, buttons = drawing.painting(shown), []
        for row in shown.rows:
            x = painting.places.line_x if row.role == "follower" else painting.places.forward_x
            height = min(130, painting.row_height)
            style = placed((x - 65, painting.y[row.name] - height / 2, 130, height), area)
            if on_node is not None:
                click = partial(on_node, row.name)
                buttons.append(tag("button.node", on_click=click, style=style, aria_label=row.name))
        states = tag("ul.unseen", (tag("li", _in_words(row)) for row in shown.rows))
        return picture(lambda: drawing.nodes(scene()), area, "The cluster", buttons, states)


def _in_words(row: Row) -> str:
    return f"{row.name}: {_ROLES[row.role] if row.status == 'up' else row.status}"
