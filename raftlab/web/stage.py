"""The picture of a cluster on a page. Each node is a real button, so it works with keys and with a screen reader."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator
from functools import partial
from itertools import pairwise, product
from typing import Final

from msgspec.structs import replace

from raftlab.core.widths import words_to_read
from raftlab.language import listed, sentences, tr, tr_count
from raftlab.scene.drawing.frames import Drawing, Frame
from raftlab.scene.drawing.network import MAP_AREA, draw_map
from raftlab.scene.drawing.painting import Painting
from raftlab.scene.picture import Picture, Row
from raftlab.scene.places import Places, fitted, narrow, wide
from raftlab.scene.scene import STAYS_AT, Scene
from raftlab.scene.sheet import Sheet
from raftlab.session.player import Player
from raftlab.web.description import description, missing_labels, working_links
from raftlab.web.elements import Child, Element, marked, tag
from raftlab.web.page import Browser

Area = tuple[float, float, float, float]
"""Left, top, width and height, in the units of a picture."""
_WIDE: Final = (30, 190, 1860, 820)
_WIDE_WITHOUT_LOGS: Final = (30, 210, 1160, 810)
"""The canvas shows only these areas of a picture, because the page has its own caption."""
_NODE_WIDTH: Final = 136
_NODE_HEIGHT: Final = 130
"""This is the size of the button on a node of normal size."""
_WORD_MS: Final = 350
"""A reader of a second language needs about this time for one word."""


def picture(draw: Callable[[], Frame], area: Area, label: str, *buttons: Child) -> Element:
    """Return a canvas that shows `area` of a picture, with `buttons` on top. `draw` is called for each frame.

    A screen reader skips a canvas without a label.
    """
    canvas = tag(
        "canvas", draw=draw, data_area=" ".join(map(str, area)), role=bool(label) and "img", aria_label=label or None
    )
    return tag("div.picture", canvas, buttons, style=f"--ratio:{area[2] / area[3]:.4f}")


def placed(part: Area, area: Area) -> str:
    """Return the CSS that places an element over the rectangle `part`, in a canvas that shows `area`."""
    left, top = (part[0] - area[0]) / area[2], (part[1] - area[1]) / area[3]
    return f"left:{left:.1%};top:{top:.1%};width:{part[2] / area[2]:.1%};height:{part[3] / area[3]:.1%}"


def caption(scene: Scene | Sheet) -> Element:
    """Return the two lines of text that explain a scene. A screen reader reads them when they change."""
    words = tag("p.sentence", marked(scene.sentence)), tag("p.muted", marked(scene.reason))
    return tag("div.caption", words, aria_live="polite", aria_atomic="true")


def time_to_read_ms(player: Player, with_words: Callable[[Scene], Scene]) -> int:
    """Return the time in the current beat at which a slow reader has read the caption that `with_words` gives it."""
    show, beat, end_ms = player.show, player.beat, 0
    scenes = {it: with_words(show.scene(beat, it)) for it in (0, show.result_ms(beat), show.duration_ms(beat))}
    *_, last = scenes.values()
    for line in filter(None, (last.sentence, last.reason)):  # A line can wait for the result, or for an answer.
        appears_ms = min(at_ms for at_ms, it in scenes.items() if line in (it.sentence, it.reason))
        end_ms = max(end_ms, appears_ms) + _WORD_MS * words_to_read(line)
    return end_ms


def with_new_roles(scene: Scene, earlier: Picture) -> Scene:
    """Name each leader and candidate that has appeared since the picture `earlier`, unless the caption names it."""
    known, words = {(it.name, it.has_crown, it.is_real_candidate) for it in earlier.rows}, scene.sentence + scene.reason
    rows = (it for it in calm(scene).after.rows if it.status == "up" and it.name not in words)
    new = [it for it in rows if (it.name, it.has_crown, it.is_real_candidate) not in known]
    won = tr("Since the last picture, {node} has won an election.")
    news = [won.format(node=it.name) for it in new if it.role == "leader"]
    if names := [it.name for it in new if it.is_real_candidate]:
        nodes = listed(names)
        news.append(tr_count("{nodes} is a candidate now.", "{nodes} are candidates now.", len(names), nodes=nodes))
    return replace(scene, reason=sentences(scene.reason, *news))


class Stage:
    """Draws the scenes of one cluster, in the size and the colours of the reader's browser.

    If `fits` is true, the size of the picture adapts to its content.
    """

    def __init__(self, browser: Browser, *, fits: bool = False) -> None:
        self._browser, self._fits = browser, fits
        self.is_still = False  # If true, the picture reserves no room for things that appear later.
        self.has_message = False  # If true, a still picture always reserves room for a message.
        self.has_rows_only = False  # If true, a narrow picture reserves no room for bars or a client.
        self.is_wide = False  # If true, even a phone gets the wide picture.
        self.is_tall = False  # If true, a narrow picture gives the room of a second bar to its rows.
        self.zooms = False  # If true, a wide picture is enlarged while all logs are empty.
        self.was_crowded = False  # This stays true once it is set, so the rows don't jump up and down.
        self.labels: Child = None  # After `view`, this has the labels that a page must show below a phone's picture.
        self._drawings: dict[tuple[bool, Places | Callable[[int], Places]], Drawing] = {}

    def view(
        self,
        scene: Callable[[], Scene],
        *,
        is_narrow: bool = False,
        node: Callable[[Row], tuple[str, Callable[[], object]] | None] = lambda row: None,
        link: Callable[[str, str, bool], object] | None = None,
        chosen: Collection[str] = (),
    ) -> Element:
        """Return the picture. `scene` is called for each frame.

        `node` returns a label and a click handler for each node, or None. The nodes in `chosen` get a mark.
        A click on a link calls `link` with both ends, and with whether the link is cut.
        """
        browser, shown = self._browser, calm(scene()).after
        is_narrow = (is_narrow or browser.is_phone) and not self.is_wide
        if self._fits:
            has_message = self.has_message or bool(scene().flying)
            drawing, area = self._fitted_layout(shown, is_narrow=is_narrow, has_message=has_message)
        else:
            drawing, area = self._fixed_layout(shown, is_narrow=is_narrow)
        painting, buttons = drawing.painting(shown), []
        for row in shown.rows:
            if click := node(row):
                scale = painting.size(row) / painting.radius  # The frame must go around a large node's term, too.
                width, height = _NODE_WIDTH * scale, min(_NODE_HEIGHT, painting.row_height) * scale
                style = placed((painting.x(row) - width / 2, painting.y[row.name] - height / 2, width, height), area)
                label, handler = click
                marks = {"aria_label": label, "data_tip": label, "aria_pressed": row.name in chosen and "true"}
                buttons.append(tag("button.node", on_click=handler, id=f"node-{row.name}", style=style, **marks))
        shapes = drawing.nodes(calm(scene())).still if browser.is_phone else []
        missing = [_label(it, painting) for it in missing_labels(shown, {it.key for it in shapes})] if shapes else []
        self.labels = bool(missing) and tag("div.labels", missing)
        links = _links(painting, shown, link) if link else None
        lines = tag("svg.links", links, viewBox=" ".join(map(str, area)), aria_hidden="true")

        def draw() -> Frame:
            return drawing.nodes(calm(scene()) if browser.is_calm else scene())

        return picture(draw, area, tr("The cluster"), lines, description(shown), buttons)

    def _fixed_layout(self, shown: Picture, *, is_narrow: bool) -> tuple[Drawing, Area]:
        self.was_crowded |= is_crowded(shown)
        on_phone = _tall if self.is_tall and not self.was_crowded else _narrow
        layout = on_phone if is_narrow else wide
        drawing = self._drawings.setdefault((self._browser.is_dark, layout), Drawing(self._browser.theme, layout))
        if is_narrow:
            return drawing, (0, 10, layout(len(shown.columns)).width, 992)
        has_logs = any(it.log or it.last or it.snapshot for it in shown.rows)
        return drawing, _WIDE_WITHOUT_LOGS if self.zooms and not has_logs else _WIDE

    def _fitted_layout(self, shown: Picture, *, is_narrow: bool, has_message: bool) -> tuple[Drawing, Area]:
        self.was_crowded |= is_crowded(shown)
        is_still = self.is_still and not (shown.bars or shown.client or (shown.on_map and not is_narrow))
        needs_height = len(shown.rows) > 3 or not self._browser.is_phone
        is_tall = is_narrow and needs_height and (is_still or not self.was_crowded)
        sizes = {"is_narrow": is_narrow, "is_still": is_still, "is_tall": is_tall, "is_flat": self.is_wide}
        places = fitted(shown, has_message=has_message, **sizes)
        if is_narrow and not (needs_height or self.was_crowded):  # Give up the room for a second bar.
            places = replace(places, top=places.top - 140, bottom=places.bottom - 140)
        new = Drawing(self._browser.theme, lambda _: places)
        drawing = self._drawings.setdefault((self._browser.is_dark, places), new)
        left, top = (0, 10) if is_narrow else (30 if shown.frames else 56, 190)
        if is_still or (is_narrow and self.has_rows_only):  # Cut off the empty room above the first row.
            top = int(places.top) - 70
        has_label = shown.check or shown.deleted or shown.has_commit_indices
        below = 64 if has_label or not is_still or (is_narrow and drawing.painting(shown).has_pills) else 12
        below += 8 if shown.on_map else 0
        return drawing, (left, top, places.width - 2 * left, places.bottom + below - top)


def _label(words: str, painting: Painting) -> Element:
    """Return a label for the place below a phone's picture. If the rows show no links, the list of links is a map."""
    if painting.picture.working and words == working_links(painting.picture):
        frame = Frame(draw_map(painting), [])
        return picture(lambda: frame, MAP_AREA, words)
    return tag("p", words)


def _narrow(columns: int) -> Places:
    """Return a phone's layout with the same entries as on a wide screen, because a caption can name each of them."""
    places = narrow(columns)
    if places.columns == columns:
        return places
    column = min(places.column, 560 / columns)
    width = round(410 + columns * column + places.margin)
    sizes = {"width": width, "bar_width": width - 2 * places.margin, "column": column, "columns": columns}
    return replace(places, follower_x=334, log_x=410, **sizes)


def _tall(columns: int) -> Places:
    return replace(_narrow(columns), top=310)


def is_crowded(shown: Picture) -> bool:
    """Return whether a picture needs room for two bars, or for a bar and a client."""
    return len(shown.bars) > (0 if shown.client else 1)


def calm(scene: Scene) -> Scene:
    """Return the scene for a reader who prefers reduced motion. A message doesn't move: it is drawn on its way."""
    shown = scene.after if scene.change >= 0.5 else scene.before
    flying = tuple(replace(it, progress=STAYS_AT if it.flight.stays else 0.5) for it in scene.flying)
    return replace(scene, before=shown, after=shown, change=1.0, flying=flying, fading=())


def _links(painting: Painting, shown: Picture, click: Callable[[str, str, bool], object]) -> Iterator[Element]:
    """Yield a clickable line from each leader to each follower that is on its side of the network.

    The other links are left out, because so many lines would hide the picture.
    """
    # A visible line would run through a vote, a deleted entry, a frame's label, or the words beside a follower.
    # Beside the working links, it would look like one more of them.
    clients = {it.node for it in shown.clients}
    has_words = any(it.group or it.name in clients for it in shown.rows if it.role == "follower")
    has_labels = shown.arrows() or shown.deleted or shown.frames or has_words or shown.working or shown.on_map
    for start, stop in pairwise((0, *shown.cuts, len(shown.rows))):
        side = shown.rows[start:stop]
        for leader, row in product(side, side):
            if (leader.role, row.role) == ("leader", "follower") and row.status != "crashed":
                one, other = leader.name, row.name
                curve = tag("path", d="M{} {}C{} {} {} {} {} {}".format(*painting.way(one, other, back=False)))
                words = (
                    tr("Repair the link {one} – {other}", one=one, other=other)
                    if row.is_cut
                    else tr("Cut the link {one} – {other}", one=one, other=other)
                )
                action = partial(click, one, other, row.is_cut)
                kind = "g.hidden" if has_labels else "g.cut" if row.is_cut else "g"
                # The CSS makes one curve wide and invisible, so that it is easy to click.
                yield tag(kind, tag("title", words), curve, curve, on_click=action)
