"""The page "Break Raft", where the reader switches off rules of Raft. `session.room` decides what it shows."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from functools import partial
from itertools import groupby
from typing import Any

from raftlab.language import tr
from raftlab.scene.colours import term_colour
from raftlab.session.menus import Menus
from raftlab.session.player import Player
from raftlab.session.room import Button, Panel, Room
from raftlab.session.room.experiments import all_experiments, number_of
from raftlab.session.room.game import ALLOWED
from raftlab.session.room.panel import paragraphs
from raftlab.web.acting import Acting
from raftlab.web.elements import Child, Element, header, marked, menu, tag
from raftlab.web.page import Address, Browser, Page
from raftlab.web.prose import inline, prose
from raftlab.web.stage import Stage, caption


def open_page(browser: Browser, address: Address) -> Page:
    """Return the page with the list of rules, with one rule, or with the game."""
    if "room" not in browser.kept:  # The browser's Back button and a reload must not end a game.
        browser.kept["room"] = Room(address.name)
        browser.kept["room"].game.restore(browser.storage.get("game", ""))
    room = browser.kept["room"]
    room.open(address.name)
    if address.name == "game":
        numbered = {str(number_of(it)): it for it in all_experiments()}
        room.game.go_to(numbered.get(address.options.get("experiment", "")))
    return RoomPage(browser, room)


class _GameActing(Acting):
    def offers(self, word: str) -> bool:
        return word in ALLOWED and word != "read"

    def action_buttons(self) -> Iterator[tuple[str | None, str, Callable[[Menus], None]]]:
        yield from super().action_buttons()
        # A local read can be old with all rules on. So it says nothing about the secret, and the game has none.
        yield "m", tr("Read a value"), partial(Menus.ask_for, name="read")

    def has_own_keys(self) -> bool:
        return True


class RoomPage(Page):
    """Shows a text and buttons at the left. At the right is a list of options or a cluster."""

    title = tr("Break Raft")

    def __init__(self, browser: Browser, room: Room) -> None:
        self.room, self._browser, self._stage = room, browser, Stage(browser, fits=True)
        self._acting = _GameActing(
            room.game.cluster, room.game.give, room.game.hold, player=lambda: room.game.run.player
        )
        self._reminder = ""

    def address(self) -> str | None:
        if self.room.name != "game":
            return None
        experiment = self.room.game.open_experiment
        return "#/break/game" if experiment is None else f"#/break/game?experiment={number_of(experiment)}"

    def keys(self) -> tuple[str, ...]:
        return ("enter",) if self.room.panel().asks else ()

    def press(self, key: str) -> None:
        self._reminder = tr("Answer first: press `1` or `2`.")

    def is_moving(self) -> bool:
        return self.room.is_moving()

    def tick(self, elapsed_ms: float) -> None:
        self.room.tick(elapsed_ms)

    def _take(self, button: Button) -> None:
        self._acting.close()
        self._reminder = ""
        was_in_list = self.room.game.open_experiment is None
        self.room.take(button)
        if was_in_list != (self.room.game.open_experiment is None) and (address := self.address()):
            self._browser.go(address, ())  # So the browser's Back button leads from an experiment to the list.

    def view(self) -> Element:
        if (saved := self.room.game.saved()) != self._browser.storage.get("game", ""):
            self._browser.storage["game"] = saved
        panel = self.room.panel()
        has_main = any("enter" in it.key for it in panel.buttons) or _next_experiment(panel)
        title = tag("h1", panel.title, tabindex=-1, data_focus=not has_main and panel.id, data_reveal=panel.title)
        intro = (title, panel.switch and _rule(*panel.switch), self._text(panel))
        buttons = tag("div.row", (self._button(it, panel) for it in panel.buttons if it.look != "previous"))
        if panel.id != "entrance":
            note, verdict = (panel.note, "") if panel.look == "plain" else ("", panel.note)
            result = paragraphs(self._reminder if self.keys() else "", verdict, panel.news, panel.harm)
            box = {None: "div.news", True: "div.news.right", False: "div.news.wrong"}[panel.is_right]
            news = tag(box, prose(result), role="status", data_reveal=result or None, data_look=panel.look)
            hint = tag("div.news", prose(panel.hint), role="status", data_reveal=panel.hint or None, data_look="plain")
            own = panel.can_act and (tag("h2", tr("Try it yourself")), self._acting.view())
            reveals = self._browser.is_phone and (note or None)
            messages = tag("div.messages", tag("div.note", prose(note), data_reveal=reveals), news)
            # Beside a list of options, `news` has the hints. The button "Hint" must stay in its place.
            onward = tag("div.onward", (buttons, messages) if panel.options else (messages, buttons), hint, own)
            body = tag("main.trial", tag("div.intro", intro), self._card(panel), onward)
        else:
            groups = groupby(panel.options, lambda it: it.group)
            sections = (tag("section", tag("h2", it), self._options(*of)) for it, of in groups)
            body = tag("main.entrance", tag("div.intro", intro, buttons), sections)
        return tag("div.break", header(menu("break")), body, id=f"break-{self.room.name}")

    def _text(self, panel: Panel) -> Iterator[Element]:
        """Yield the panel's paragraphs. If one names the button "Raft words", this name works like the button."""
        words = next((it for it in panel.buttons if it.label == tr("Raft words")), None)
        for paragraph in prose(panel.text):
            if words and words.label in paragraph.text:
                # A line can break before a button, so the quotation marks belong inside.
                before, name, after = re.split(f'(["“]?{words.label}["”]?)', paragraph.text, maxsplit=1)
                yield tag("p", before, self._element("link", words, name, data_keys=None), after)
            else:
                yield paragraph

    def _element(self, look: str, button: Button, *children: Child, **more: Any) -> Element:
        more = {"data_keys": button.key or None, **more}
        if isinstance(button.then, str):
            return tag(f"a.{look}", children, href=f"#/break/{button.then}".rstrip("/"), **more)
        return tag(f"button.{look}", children, on_click=partial(self._take, button), **more)

    def _button(self, button: Button, panel: Panel) -> Element:
        if "enter" not in button.key:
            return self._element("button", button, button.label, data_look=button.look)
        keys = f"{button.key} right" if panel.goes_on else button.key  # not translated
        label = marked(button.label)
        return self._element(
            "button.main", button, label, data_focus=button.label, data_keys=keys, data_opens_in_place=True
        )

    def _options(self, *offers: Button, focused: Button | None = None) -> Element:
        tiles = (
            self._element(
                "tile", it, tag("i", it.key.isdigit() and it.key, aria_hidden="true"), tag("b", it.label), " ",
                tag("span", marked(it.note)), " ", tag("small", it.badge),
                data_look=it.look, data_focus=it is focused, style=f"--term:{term_colour(number)}",
            )
            for number, it in enumerate(offers, 1)
        )  # fmt: skip
        return tag("div.tiles", tiles)

    def _card(self, panel: Panel) -> Element | None:
        if panel.player:
            return self._playing(panel.player, panel)
        if panel.page:
            return tag("div.card.words", prose(panel.page), id=f"card-{panel.id}")
        if panel.options:
            tiles = self._options(*panel.options, focused=_next_experiment(panel))
            return tag("div.card", tag("h2", panel.heading), tiles, id=f"card-{panel.id}")
        return None

    def _playing(self, player: Player, panel: Panel) -> Element:
        scene = player.scene()
        # A phone has no room to spare. All pictures of one beat keep the same size.
        act = player.show.act(player.beat)
        self._stage.has_rows_only = not any(it.bars or it.client for it in (act.start, act.end, scene.after))
        picture = self._acting.picture(self._stage, player.scene) if panel.can_act else self._stage.view(player.scene)
        # The other buttons move when the text changes. This one must stay under the mouse for a second click.
        previous = (
            self._element("button", it, it.label, data_look=it.look, disabled=scene.beat == 0)
            for it in panel.buttons
            if it.look == "previous"
        )
        bar = tag("div.beat-bar", previous, tag("span.muted", panel.progress), not panel.hides_count and _marks(player))
        parts = (
            caption(scene),
            tag("div.floor", picture),
            self._stage.labels,
            tag("p.problem", inline(panel.problem)),
            bar,
        )
        # On a phone, a long note can scroll the caption out of view. The next picture brings the caption back.
        reveals = self._browser.is_phone and not panel.is_right  # After a win, the title matters more.
        return tag("div.card.playing", parts, data_reveal=reveals and panel.progress)


def _marks(player: Player) -> Element:
    """Return a bar with a mark for each picture."""
    marks = (
        tag(
            "button", on_click=partial(player.go, place), style=f"--term:{term_colour(1)}", tabindex=-1,
            aria_label=tr("Picture {number}", number=place + 1), title=beat.sentence.replace("`", ""),
            aria_current=place == player.beat and "step",
        )
        for place, beat in enumerate(player.show.beats)
    )  # fmt: skip
    return tag("div.beat-marks", marks)


def _next_experiment(panel: Panel) -> Button | None:
    """Return the first untried experiment in the game's list, if the player has finished another one."""
    has_begun = panel.id == "experiments" and any(it.badge for it in panel.options)
    return next((it for it in panel.options if has_begun and not it.badge), None)


def _rule(sentence: str, is_on: bool) -> Element:
    state = tr("This rule is on") if is_on else tr("This rule is off")
    rule = tag("span", tr("It says: {sentence}", sentence=sentence))
    return tag("div.rule-state", tag("b", state), " ", rule, data_off=not is_on)
