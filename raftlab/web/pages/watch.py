"""Watch a scenario."""

from __future__ import annotations

from raftlab.core.commands import Crash
from raftlab.session.parts import scenario_part
from raftlab.web.elements import Element, button, header, menu, tag
from raftlab.web.page import Address, Browser, Page
from raftlab.web.stage import Stage, caption


def open_page(browser: Browser, address: Address) -> Page:
    """Return the page of a scenario."""
    return Watch(browser, address.name or "leader-crash")


class Watch(Page):
    """One scenario, beat by beat."""

    def __init__(self, browser: Browser, name: str) -> None:
        part = scenario_part(name)
        self.title, self._player, self._stage = part.title, part.begin(), Stage(browser)

    def view(self) -> Element:
        player = self._player
        stage = self._stage.view(player.scene, lambda name: player.act(Crash(name)))
        controls = button("Next", player.next, main=True, data_keys="right pagedown")
        return tag("div", header(menu("watch")), tag("main", tag("div.card", caption(player.scene()), stage), controls))

    def is_moving(self) -> bool:
        return self._player.moving

    def tick(self, elapsed_ms: float) -> None:
        self._player.tick(elapsed_ms)
