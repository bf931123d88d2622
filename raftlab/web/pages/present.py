"""The page for lectures. It has the same pictures and keys as the window of `raftlab show`."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator
from functools import partial
from string import ascii_letters, digits
from urllib.parse import urlencode

from msgspec.structs import asdict, replace

from raftlab.content import data_path
from raftlab.language import sentences, tr, tr_as
from raftlab.scene.colours import DARK, LIGHT
from raftlab.scene.drawing.frames import Frame
from raftlab.scene.lecture.screens import LectureDrawing, LectureScreen, scene_corner
from raftlab.scene.places import HEIGHT, WIDTH
from raftlab.scene.scene import LETTERS
from raftlab.scene.shapes import Text
from raftlab.session.experiment import Experiment, Replay, act_within_limits, moment_options, number_in
from raftlab.session.opening import scenario_names
from raftlab.session.part import Part, all_notes
from raftlab.session.parts import lecture_parts, lesson_parts, other_parts, sequel_of, without_rule
from raftlab.session.presenter import BACK, BLACK, NEXT, Presenter
from raftlab.web.description import description
from raftlab.web.elements import Element, button, marked, tag
from raftlab.web.page import Address, Browser, Page, Problem
from raftlab.web.prose import prose
from raftlab.web.sharing import leaving_keys, link_warning, replay_notice
from raftlab.web.stage import calm, picture, placed

_AREA = (0, 0, WIDTH, HEIGHT)
_SCENE_BUTTON = (568, 340)
"""The width and the height of one scene in the list of scenes."""
_SPOKEN = ("sentence", "reason", "message", "text", "title", "field", "option", "rule", "key", "side")
"""A screen reader reads a text of the picture if the text's `key` starts with one of these words."""


def open_page(browser: Browser, address: Address) -> Page:
    """Return the page for the address `lecture`, `short-lecture`, `lesson/NAME`, `scenario/NAME` or only `NAME`."""
    kind, _, name = address.name.partition("/")
    if address.name in scenario_names():
        kind, name = "scenario", address.name
    if kind == "scenario":
        run = Experiment(name, address.options)
        part = Part(
            name, run.scenario.title, lambda: run.player, without=None if run.setup() else without_rule(run.scenario)
        )
        sequel = [] if run.setup() or "embed" in address.options else sequel_of(name)
        return Lecture(browser, address, [part, *sequel], lambda: f"#/watch/{name}?{urlencode(run.options())}")
    if address.name in ("lecture", "short-lecture"):
        parts = lecture_parts(data_path("lessons", "lecture", "lecture.yaml"), short=kind != "lecture")
        return Lecture(browser, address, parts, lambda: "#/watch")
    from raftlab.tutor.course import lesson_name
    from raftlab.tutor.library import lesson_names

    name = lesson_name(address.name.removeprefix("lesson/"))
    if name in lesson_names():  # A link must not open a folder on the disk.
        return Lecture(browser, address, lesson_parts(name), lambda: f"#/learn/{name}")
    return Problem(tr("raftlab has no lecture or lesson with this name."))


class Lecture(Page):
    """Shows one picture on the whole screen. The address stores the scene, the step and the teacher's actions."""

    def __init__(self, browser: Browser, address: Address, parts: list[Part], back: Callable[[], str]) -> None:
        self._browser, self._address, self._parts, self._back = browser, address, parts, back
        self._presenter = Presenter(parts, other_parts, act=act_within_limits)
        self._drawing = LectureDrawing(LIGHT if address.options.get("light") else DARK)
        self._presenter.go(max(1, min(len(parts), number_in(address.options, "scene", 1))) - 1)
        if "without" in address.options:
            self._presenter.press("o")
        if {"scene", "step", "do", "without"} & set(address.options):
            self._presenter.player.finish()
        else:
            self._presenter.show_title()
        if "rules" in address.options:
            self._presenter.show_rules()
        self._replay = Replay(self._presenter.player, address.options)
        self._is_embedded = "embed" in address.options
        self.title = self._presenter.part.title.replace("`", "")
        self._clicks = 0  # When this number grows, the picture gets the focus.
        self._note = ""  # This text replaces the keys in the picture until the next key.
        self._has_teacher = False  # The teacher has opened the second window.

    def address(self) -> str | None:
        part, player = self._presenter.part, self._presenter.player
        number = next((at for at, it in enumerate(self._parts, 1) if part is it or part is it.without), None)
        if self._replay.waiting or number is None:
            return None
        place = {"scene": number, "do": "", "step": 1, "light": int(self._drawing.theme is LIGHT)}
        place["without"] = int(part is not self._parts[number - 1])
        place["rules"], place["answer"] = int(self._presenter.shows_rules), int(player.scene().is_revealed)
        options = {name: it for name, it in (self._address.options | place | moment_options(player)).items() if it}
        if self._presenter.shows_title:
            options = {name: it for name, it in options.items() if name in ("light", "embed")}
        return f"#/present/{self._address.name}?{urlencode(options)}".rstrip("?")

    def is_moving(self) -> bool:
        return bool(self._replay.waiting) or self._presenter.moving

    def tick(self, elapsed_ms: float) -> None:
        if self._replay.waiting:
            self._replay.advance()
        else:
            self._presenter.tick(elapsed_ms)

    def keys(self) -> Collection[str]:
        start = ("f5",) if self._presenter.is_listing else ()
        return (*NEXT, *BACK, *BLACK, *start, "escape", "home", "end", *"/?-", *ascii_letters, *digits)

    def press(self, key: str) -> None:
        while self._replay.waiting:  # The key comes after the link's actions.
            self._replay.advance()
        presenter, self._note = self._presenter, ""
        presenter.press(key.lower())
        self.title = presenter.part.title.replace("`", "")

    def _click(self, key: str = "") -> None:
        """Press `key`, and give the focus back to the picture. Otherwise the space bar would press the button again."""
        self._clicks += 1
        if key in ("pageup", "pagedown") and self._presenter.view().titles:
            self._presenter.turn_page(1 if key == "pagedown" else -1)
        elif key:
            self.press(key)

    def _click_node(self, name: str) -> None:
        self._note = ""
        self._presenter.choose_node(name)
        self._click()

    def _change_colours(self) -> None:
        self._drawing = LectureDrawing(DARK if self._drawing.theme is LIGHT else LIGHT)
        self._click()

    def _confirm_copy(self) -> None:
        self._note = tr("You copied a link to this step, with all your actions.")
        if link_warning(self._browser.site):
            self._note = tr("You copied the link. It works only on this computer, because this site isn't public.")
        self._click()

    def _save_notes(self) -> None:
        self._browser.downloads["raftlab-notes.txt"] = all_notes(self._parts)
        self._click()

    def _open_teacher(self) -> None:
        self._has_teacher = True
        self._click()

    def _teacher(self, view: LectureScreen) -> Element:
        """Return the content of the teacher's window. `teacher.js` copies it there, with the time and the picture."""
        presenter = self._presenter
        part = next((it for it in self._parts if it.without is presenter.part), presenter.part)
        plan = ""
        if part in self._parts:
            place = tr("Scene {scene}, step {step}.")
            if presenter.player.has_acted:
                place = tr("Scene {scene}, step {step} after your last action.")
            plan = place.format(scene=self._parts.index(part) + 1, step=presenter.player.beat + 1)
        if part.minutes and not part.is_extra:
            start = sum(it.minutes for it in self._parts[: self._parts.index(part)])
            minutes = tr("Planned: from minute {start:.0f} to minute {end:.0f}", start=start, end=start + part.minutes)
            plan = sentences(plan, minutes)
        now = (view.scene.sentence, view.scene.reason) if view.scene and not view.rules else view.slide or ("", "")
        now = (tr("The screen is black. Any key brings the picture back."), "") if view.black else now
        steps = {tr_as("step", "Now"): now, tr_as("step", "Next"): presenter.upcoming()}
        # In a lecture's notes, each line is a paragraph. A lesson's text is Markdown.
        notes = prose(part.notes.replace("\n", "\n\n") if part.lecture else part.notes)
        answer = None
        if view.scene and (question := view.scene.question):
            letter = tr("The right answer is {letter}.", letter=LETTERS[question.right])
            answer = tag("p", marked(sentences(letter, question.options[question.right])))
        return tag(
            "aside", tag("div", tag("h1", marked(presenter.part.title)), tag("small", plan)),
            tag("div.clock", tag("button.button", tr("Restart the clock")), tag("time")),
            (
                tag("section", tag("h2", name), tag("b", marked(sentence)), tag("p", marked(reason)))
                for name, (sentence, reason) in steps.items()
            ),
            tag("section", tag("canvas", width=960, height=540, aria_hidden="true"), answer),
            tag("article", notes, id=f"notes-{part.name}"), id="teacher", hidden=True,
        )  # fmt: skip

    def _draw(self) -> Frame:
        view = self._presenter.view()
        if self._note:
            view = replace(view, message=self._note, keys=())
        return self._drawing.frame(
            replace(view, scene=calm(view.scene)) if view.scene and self._browser.is_calm else view
        )

    def view(self) -> Element:
        if self._replay.waiting:
            return replay_notice()
        view = self._presenter.view()
        scenes = (
            tag(
                "button", on_click=partial(self._click, str(view.first + place + 1)), aria_label=title,
                style=placed((*scene_corner(place), *_SCENE_BUTTON), _AREA),
            )
            for place, title in enumerate(view.titles)
        )  # fmt: skip
        frame = self._draw()
        screen = tag(
            "main", picture(self._draw, _AREA, self.title, scenes, self._nodes(view)),
            self._words(view, frame), description(view.scene.after) if view.scene else None, id="screen",
            tabindex=0 if self._is_embedded else -1,
            data_focus=not self._is_embedded and str(self._clicks), on_click=partial(self.press, "space"),
        )  # fmt: skip
        colours = "".join(f"--{name}:{it};" for name, it in asdict(self._drawing.theme).items() if it[0] == "#")
        bar, keys = (None, self._leaving_keys(view)) if self._is_embedded else (self._bar(), None)
        return tag(
            "div.hall", screen, bar, self._has_teacher and self._teacher(view),
            id="hall", style=colours, data_black=view.black, data_clicker=True, data_leave=keys,
        )  # fmt: skip

    def _nodes(self, view: LectureScreen) -> Iterator[Element]:
        """Yield a button for each node that the teacher can choose now. Call this after `_draw`."""
        if view.scene and not view.rules and view.cut is None and self._presenter.player.can_act:
            for name in self._presenter.offers.names():
                style = placed(self._drawing.node_area(view.scene, name), _AREA)
                yield tag("button.node", on_click=partial(self._click_node, name), aria_label=name, style=style)

    def _leaving_keys(self, view: LectureScreen) -> str | None:
        if view.rules:
            return "pagedown"
        if not view.scene:
            return "pageup" if self._presenter.shows_title else None
        presenter = self._presenter
        is_last = presenter.part is presenter.parts[-1] and not any(it.rule for it in self._parts)
        return leaving_keys(presenter.player, is_first=not presenter.at and not presenter.part.lecture, is_last=is_last)

    def _words(self, view: LectureScreen, frame: Frame) -> Element:
        """Return the texts of the picture for a screen reader. The nodes are described separately."""
        if view.titles:
            texts = [view.titles[min(view.chosen - view.first, len(view.titles) - 1)]]
        else:
            shapes = (it for it in (*frame.moving, *frame.still) if isinstance(it, Text))
            texts = [it.text for it in shapes if it.key.startswith(_SPOKEN)]
            if view.scene and view.scene.is_revealed and (question := view.scene.question):
                texts.append(tr("The right answer is {letter}.", letter=LETTERS[question.right]))
        return tag("div.unseen", (tag("p", marked(it)) for it in texts), aria_live="polite")

    def _bar(self) -> Element:
        keys = {
            tr("← Back"): "pageup",
            tr("Next →"): "pagedown",
            tr("Scenes"): "escape" if self._presenter.is_listing else "s",
            tr_as("keyboard", "Keys"): "?",
        }
        link = self.address()
        full, full_key = (tr("Full screen"), None) if self._presenter.is_listing else (tr("Full screen (F5)"), "f5")
        return tag(
            "nav.row",
            (button(label, partial(self._click, key)) for label, key in keys.items()),
            button(tr("Dark") if self._drawing.theme is LIGHT else tr("Light"), self._change_colours),
            any(part.printed_notes for part in self._parts) and button(tr("Save the notes"), self._save_notes),
            not self._browser.is_phone and button(tr("Teacher's window"), self._open_teacher, data_teacher=True),
            link and button(tr("Copy the link"), self._confirm_copy, data_copy=self._browser.site + link),
            button(full, self._click, main=True, data_fullscreen=True, data_keys=full_key),
            tag("a.button", tr("Leave"), href=self._back()),
        )
