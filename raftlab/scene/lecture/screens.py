"""Draw the screens of a lecture: title slides, a scene with hints for keys, the list of scenes, and the summary."""

from __future__ import annotations

from typing import TYPE_CHECKING, Final

from msgspec import Struct
from msgspec.structs import replace

from raftlab.language import tr, tr_count
from raftlab.scene.drawing.frames import Frame
from raftlab.scene.lecture.slide_drawing import SlideDrawing
from raftlab.scene.measure import size_to_fit, width_of, wrapped
from raftlab.scene.places import MARGIN, TEXT_WIDTH, WIDTH
from raftlab.scene.scene import Scene
from raftlab.scene.shapes import Box, Shape, Text, moved

if TYPE_CHECKING:
    from raftlab.scene.colours import Theme

ON_A_PAGE: Final = 6
"""One page of the list shows this many scenes."""
_LABEL_ROOM: Final = 520
"""The label "modified Raft" needs this width in the top line."""
_POSITION_X: Final = 1496
"""A slide's number begins here, just after the progress bar."""
_KEYS_IN_LINE: Final = 7
"""The last line of hints has at most this many keys. The other keys take the place of the sentence."""

Key = tuple[str, str]
"""The name of a key and what the key does. Such hints appear at the bottom of the picture."""


class LectureScreen(Struct, frozen=True):
    """The content of the lecture window: a black screen, a title slide, a `scene`, a list of scenes, or the summary.

    Attributes:
        slide: A title slide has these two lines: a title, and a smaller line above it.
        heading: This title of the scene appears above the sentence.
        label: This golden label takes the place of the progress bar, unless keys or a message need that line.
        position: This text, such as "8/88", says how far a lesson has come.
        is_rule: If true, the sentence is the scene's rule, and gets a frame.
        is_modified: If true, a label says that a rule of Raft is off.
        titles: These scenes are on the current page of the list. `pictures` has their previews.
        first: This is the number of the first scene on the page, from 0.
        total: The whole list has this many scenes. The one with the number `chosen` is highlighted.
        typed: The teacher searches the list for this text.
        node: The row of this node is highlighted.
        cut: The teacher is about to cut the network above this row.
        majorities: These flags say whether the side above this cut, and the side below it, have a majority.
        keys: These hints appear at the bottom.
        rules: The summary lists these rules, each with the number of its scene.
    """

    scene: Scene | None = None
    slide: tuple[str, str] | None = None
    heading: str = ""
    label: str = ""
    position: str = ""
    is_rule: bool = False
    is_modified: bool = False
    lacks_only_check_quorum: bool = False  # CheckQuorum is an extra rule, so the label doesn't say "modified Raft".
    black: bool = False
    titles: tuple[str, ...] = ()
    pictures: tuple[Scene, ...] = ()
    first: int = 0
    total: int = 0
    chosen: int = 0
    typed: str = ""
    node: str | None = None
    cut: int | None = None
    majorities: tuple[bool, bool] = (False, False)
    keys: tuple[Key, ...] = ()
    rules: tuple[tuple[int, str], ...] = ()
    message: str = ""


def scene_corner(place: int) -> tuple[int, int]:
    """Return the top left corner of a small picture in the list of scenes."""
    return MARGIN + place % 3 * 604, 176 + place // 3 * 384


def promise_text() -> str:
    """Return the sentence that sums up all rules."""
    return tr("Once Raft commits an entry, every later leader has it.")


def paper_text() -> str:
    """Return the line that names the Raft paper."""
    return tr("The paper: “In Search of an Understandable Consensus Algorithm”, Ongaro and Ousterhout, 2014")


def _upper_keys(view: LectureScreen) -> tuple[Key, ...]:
    """Return the hints that go above the picture. They hide the sentence, so a single hint stays below."""
    return view.keys[:-_KEYS_IN_LINE] if len(view.keys) > _KEYS_IN_LINE + 1 else ()


def _beside_label(text: Text) -> Text:
    """Return a text of the top line in a size that leaves room for the label "modified Raft"."""
    return replace(text, size=size_to_fit(text.text, text.size, TEXT_WIDTH - _LABEL_ROOM))


def _title_lines(title: str, room: float) -> list[tuple[str, float]]:
    """Return the lines of a title in the list of scenes, each with its font size. A long title gets up to 3 lines."""
    if (size := size_to_fit(title, 40, room, bold=True)) >= 28:
        return [(title, size)]
    lines = wrapped(title, 30, room)  # Bold letters of size 28 are nearly as wide as regular letters of size 30.
    lines = lines if len(lines) <= 3 else [*lines[:2], f"{lines[2]} …"]
    return [(it, size_to_fit(it, 28, room, bold=True)) for it in lines]


class LectureDrawing:
    """Draws the content of the lecture window as shapes."""

    def __init__(self, theme: Theme) -> None:
        self.theme = theme
        self._drawing = SlideDrawing(theme)
        self._list: tuple[LectureScreen, Frame] | None = None

    def frame(self, view: LectureScreen) -> Frame:
        """Return the shapes of a view. A black view has no shapes, because the window fills itself with black."""
        if view.black:
            return Frame([], [])
        if view.slide:
            return Frame([], [*self._title_slide(*view.slide), *self._keys(view)])
        if view.rules:
            return Frame([], [*self._rules(view.rules), *self._keys(view)])
        if view.scene is None:
            if self._list is None or self._list[0] != view:
                self._list = (view, Frame(self._titles(view), []))
            return self._list[1]
        if view.cut is not None:
            return self._cut(view, view.scene, view.cut)
        frame = self._drawing.frame(view.scene)
        moving = frame.moving
        if view.heading or _upper_keys(view):  # The top line has room for only one text.
            moving = [shape for shape in moving if shape.key != "earlier"]
        elif view.is_modified:
            moving = [_beside_label(it) if isinstance(it, Text) and it.key == "earlier" else it for it in moving]
        if view.keys:
            covered = ("beat", "clock", "sentence") if _upper_keys(view) else ("beat", "clock")
            moving = [shape for shape in moving if not shape.key.startswith(covered)] + self._keys(view)
        if view.is_modified and not view.is_rule:  # The label would cover the rule's frame.
            moving = [*moving, *self._modified_label(names_check_quorum=view.lacks_only_check_quorum)]
        if view.is_rule:
            moving = [*self._rule_frame(view.scene), *moving]
        if view.heading:
            size = size_to_fit(view.heading, 34, TEXT_WIDTH - _LABEL_ROOM * view.is_modified, bold=True)
            moving = [Text("title", 1, MARGIN, 52, view.heading, size, self.theme.gold, bold=True), *moving]
        # A message is in the bottom line. If keys are there, it replaces the reason, but no rule and no slide's text.
        keeps_text = view.is_rule or any(it.key.startswith("text ") for it in frame.still)
        if view.message and not (keeps_text and view.keys):
            hidden, y = (("reason",), 172) if view.keys else (("beat", "clock", "reason hands"), 1051)  # not translated
            moving = [shape for shape in moving if not shape.key.startswith(hidden)]
            size = size_to_fit(view.message, 38, TEXT_WIDTH)
            moving.append(Text("message", 1, MARGIN, y, view.message, size, self.theme.ink))
        elif view.label and not view.keys:
            moving = [shape for shape in moving if not shape.key.startswith("beat")] + self._label(view.label)
        if view.position:
            moving = [*moving, *self._position(view.position, moving)]
        if view.node is not None:
            return Frame([*self._lit_row(view.scene, view.node), *frame.still], moving)
        return Frame(frame.still, moving)

    def node_area(self, scene: Scene, name: str) -> tuple[float, float, float, float]:
        """Return the left, top, width and height of a node in the scene that was drawn last."""
        height, y = self._drawing.row_of(scene.after, name)
        height = min(130, height)
        return self._drawing.x_of(scene.after, name) - 65, y - height / 2, 130, height

    def _lit_row(self, scene: Scene, name: str) -> list[Shape]:
        """Highlight the chosen node and its log. Bars and options are further left."""
        height, y = self._drawing.row_of(scene.after, name)
        x = self._drawing.x_of(scene.after, name) - 84
        return [Box("row", 1, x, y - height / 2 + 2, 1880 - x, height - 4, 24, self.theme.lit, self.theme.slot, 3)]

    def _rule_frame(self, scene: Scene) -> list[Shape]:
        """Draw a golden frame with a title around the caption."""
        return [
            Box("title frame", 1, 44, 10, 1852, 184 if scene.reason else 126, 18, self.theme.lit, self.theme.gold, 4),
            Text("title", 1, MARGIN, 52, tr("Remember this rule"), 34, self.theme.gold, bold=True),
        ]

    def _modified_label(self, *, names_check_quorum: bool = False) -> list[Shape]:
        text = tr("CheckQuorum is off") if names_check_quorum else tr("modified Raft: a rule is off")
        width = width_of(text, 34, bold=True) + 40
        return [
            Box("title modified", 1, 1872 - width, 20, width, 42, 12, self.theme.bad),  # A projector can crop the edge.
            Text("title modified text", 1, 1852, 53, text, 34, self.theme.ground, "end", bold=True),
        ]

    def _position(self, text: str, shapes: list[Shape]) -> list[Shape]:
        """Draw the slide's number between the progress bar and the clock, unless a long text needs this room."""
        bottom_line = (it for it in shapes if isinstance(it, Text) and it.y > 1008 and it.align == "start")
        if any(it.x + width_of(it.text, it.size, bold=it.bold) > _POSITION_X - 24 for it in bottom_line):
            return []
        return [Text("position", 1, _POSITION_X, 1051, text, 36, self.theme.muted)]

    def _label(self, text: str) -> list[Shape]:
        return [
            Box("keys label", 1, MARGIN, 1008, width_of(text, 40, bold=True) + 40, 56, 12, self.theme.gold),
            Text("keys label text", 1, MARGIN + 20, 1051, text, 40, self.theme.ground, bold=True),
        ]

    def _keys(self, view: LectureScreen) -> list[Shape]:
        """Draw the hints for keys below the picture. If there are many, draw the first ones above the picture."""
        if view.node is not None:
            name = Text("keys node", 1, MARGIN, 1051, view.node, 40, self.theme.ink, bold=True)
            return [name, *self._key_line(view.keys, 112 + width_of(view.node, 40, bold=True), 1008)]
        upper = _upper_keys(view)
        return self._key_line(upper, MARGIN, 70) + self._key_line(view.keys[len(upper) :], MARGIN, 1008)

    def _key_line(self, keys: tuple[Key, ...], x: float, y: float) -> list[Shape]:
        theme, found = self.theme, list[Shape]()
        widths = [max(52, width_of(key, 36, bold=True) + 32) for key, _ in keys]
        needed = sum(widths) + sum(width_of(words, 38) + 46 for _, words in keys)
        scale = min(1, (WIDTH - x) / max(1, needed))  # Many hints get smaller, so that all of them fit.
        for (key, words), whole in zip(keys, widths, strict=True):
            width = whole * scale
            found += [
                Box(f"key {key}", 1, x, y, width, 56, 12, theme.lit, theme.slot, 3),
                Text(f"key {key} text", 1, x + width / 2, y + 41, key, 36 * scale, theme.ink, "middle", bold=True),
                Text(f"key {key} words", 1, x + width + 16 * scale, y + 42, words, 38 * scale, theme.ink),
            ]
            x += width + (width_of(words, 38) + 46) * scale
        return found

    def _cut(self, view: LectureScreen, scene: Scene, place: int) -> Frame:
        """Draw a line at the partition that the teacher plans. Show the number of running nodes on each side."""
        picture = replace(scene.after, cuts=(place,), bars=(), frames=(), lit=0, waiting=())
        leader = next((row.name for row in picture.rows if row.role == "leader"), None)
        above, below = picture.rows[:place], picture.rows[place:]
        sentence = tr("Where should the network be cut?")
        reason = tr("{leader} leads.", leader=leader) if leader else tr("There is no leader.")
        asked = Scene(sentence, reason, picture, picture, 1, (), scene.terms, scene.beat, scene.at_us, shows_time=False)
        frame = self._drawing.frame(asked)
        _, y1 = self._drawing.row_of(picture, above[-1].name)
        _, y2 = self._drawing.row_of(picture, below[0].name)
        middle = (y1 + y2) / 2
        words = []
        sides = ("above", above, middle - 36), ("below", below, middle + 64)
        for (key, side, y), has_majority in zip(sides, view.majorities, strict=True):
            count = sum(row.status == "up" for row in side)
            text = tr_count("{count} node runs", "{count} nodes run", count)
            if has_majority:
                text = tr_count("{count} node runs, a majority", "{count} nodes run, a majority", count)
            words.append(Text(f"side {key}", 1, MARGIN, y, text, 40, self.theme.ink, bold=True))
        kept = [shape for shape in frame.moving if not shape.key.startswith(("beat", "clock"))]
        return Frame(frame.still, [*kept, *words, *self._keys(view)])

    def _titles(self, view: LectureScreen) -> list[Shape]:
        """Draw the scenes to choose from, each with its most important picture."""
        theme = self.theme
        title = tr("Scenes with “{typed}”", typed=view.typed[-24:]) if view.typed else tr("Choose a scene")
        found: list[Shape] = [Text("sentence", 1, MARGIN, 114, title, 60, theme.ink, bold=True)]
        if not view.titles:
            found.append(Text("reason", 1, MARGIN, 172, tr("No scene matches this text."), 38, theme.muted))
        if view.total > ON_A_PAGE:
            page = tr(
                "page {number} of {count}", number=view.first // ON_A_PAGE + 1, count=(view.total - 1) // ON_A_PAGE + 1
            )
            found.append(Text("page", 1, 1600, 114, page, 38, theme.muted))
        for place, (name, scene) in enumerate(zip(view.titles, view.pictures, strict=True)):
            x, y = scene_corner(place)
            lit = view.first + place == view.chosen
            rim = theme.ink if lit else theme.lane
            found.append(Box(f"scene {place}", 1, x, y, 568, 272, 24, theme.lane, rim, 6))
            still, top = self._drawing.frame(scene).still, y - (52 if scene.after.rows else 32)
            shapes = [it for it in still if not (scene.after.rows and it.key.startswith("text"))]
            found += moved(shapes, x + 8, top, 0.288, f"scene {place} ")  # not translated
            number = str(view.first + place + 1)
            indent = 20 + 24 * len(number)
            found.append(Text(f"scene {place} number", 1, x + 4, y + 312, number, 38, theme.muted))
            for at, (line, size) in enumerate(_title_lines(name, 552 - indent)):
                key = f"scene {place} title{' end' * at}"  # not translated
                found.append(Text(key, 1, x + indent, y + 312 + 30 * at, line, size, theme.ink, bold=True))
        keys = (
            ("PageUp PageDown", tr("choose")),
            ("enter F5", tr("show this scene")),
        )
        search = ("backspace", tr("delete a letter")) if view.typed else ("a–z", tr("search more scenarios"))
        return [*found, *self._keys(LectureScreen(keys=(*(keys if view.titles else ()), search, ("esc", tr("back")))))]

    def _title_slide(self, title: str, above: str) -> list[Shape]:
        size = size_to_fit(title, 128, TEXT_WIDTH, bold=True)
        return [
            Text("reason", 1, MARGIN, 440, above, size_to_fit(above, 60, TEXT_WIDTH), self.theme.gold),
            Text("sentence", 1, MARGIN, 590, title, size, self.theme.ink, bold=True),
        ]

    def _rules(self, rules: tuple[tuple[int, str], ...]) -> list[Shape]:
        """Draw the summary at the end of a lecture: Raft's promise, the rules, the homework and the paper."""
        theme = self.theme
        step = min(96.0, 640 / len(rules))
        title = tr("What to remember about Raft")
        promise, paper = promise_text(), paper_text()
        homework = tr("Try it at home: get raftlab's folder from your teacher. In this folder, type `make run`.")
        found: list[Shape] = [
            Text("sentence", 1, MARGIN, 114, title, 60, theme.ink, bold=True),
            Text("reason", 1, MARGIN, 188, promise, 52, theme.gold, bold=True),
            Text("homework", 1, MARGIN, 920, homework, size_to_fit(homework, 38, TEXT_WIDTH), theme.gold),
            Text("paper", 1, MARGIN, 974, paper, size_to_fit(paper, 38, TEXT_WIDTH), theme.gold),
        ]
        size = min(size_to_fit(it, min(56.0, step * 0.7), WIDTH - MARGIN - 264) for _, it in rules)
        for place, (number, rule) in enumerate(rules):
            y, scene = 272 + place * step, tr("scene {number}", number=number)
            found.append(Text(f"rule {place} number", 1, MARGIN, y, scene, min(size, 38), theme.muted))
            found.append(Text(f"rule {place}", 1, 264, y, rule, size, theme.ink))
        return found
