"""The list of all scenarios."""

from __future__ import annotations

from functools import cache
from itertools import groupby
from typing import Final

from raftlab.core.scenario import TOPICS, Scenario
from raftlab.language import tr
from raftlab.scene.colours import term_colour
from raftlab.session.opening import shipped_scenarios
from raftlab.web.elements import Element, header, lecture_links, marked, menu, tag
from raftlab.web.page import Address, Browser, Page

_scenarios = cache(shipped_scenarios)
_WITH_TWO_LEADERS: Final = ("symmetric-partition", "old-leader-returns", "stale-read")
"""People look for these scenarios with the words "split brain", which raftlab's texts don't use."""


def open_page(browser: Browser, address: Address) -> Page:
    """Return the list, or the page of one scenario."""
    if not address.name:
        return Scenarios()
    from raftlab.web.pages.scenario import ScenarioPage

    return ScenarioPage(browser, address)


class Scenarios(Page):
    """Lists all scenarios by topic. A search field filters the list."""

    title = tr("Watch Raft")
    _typed = ""

    def view(self) -> Element:
        words, every = self._typed.casefold().split(), _scenarios()
        found = [it for it in every if all(word in _words_of(it) for word in words)]
        field = tag(
            "input", type="search", placeholder=tr("Find a scenario"), aria_label=tr("Find a scenario"), data_keys="/",
            on_input=self._type,
        )  # fmt: skip
        count = tr("{count} scenarios", count=len(every))
        if not found:
            count = tr("No scenario matches.")
        elif words:
            count = tr("Found: {found} of {count} scenarios", found=len(found), count=len(every))
        start = tag(
            "div",
            tag("h1", tr("Watch Raft, step by step"), tabindex=-1, data_focus=True),
            tag("p.muted", tr("Each scenario is a live cluster. You can crash a node at any step.")),
            tag("div.row", field, tag("span.muted", count, role="status")),
        )
        lecture = tag(
            "div.card",
            tag("h2", tr("Do you teach Raft?")),
            tag("p.muted", tr("raftlab has a whole lecture for your projector. A remote control works, too.")),
            tag("div.row", lecture_links("a.button.main", "a.button")),
        )
        topics = (_topic(topic, list(group)) for topic, group in groupby(found, lambda it: it.topic))
        body = tag("main", tag("div.opening", start, lecture), topics)
        return tag("div.scenarios", header(menu("watch")), body, id="scenarios")

    def _type(self, text: str) -> None:
        self._typed = text


def _words_of(scenario: Scenario) -> str:
    other_name = "split-brain 脑裂" if scenario.name in _WITH_TWO_LEADERS else ""  # not translated
    return f"{scenario.name} {scenario.title} {scenario.teaches} {tr(scenario.topic)} {other_name}".casefold()


def _topic(topic: str, scenarios: list[Scenario]) -> Element:
    links = (
        tag("li", tag("a", tag("b", marked(it.title)), tag("p.muted", marked(it.teaches)), href=f"#/watch/{it.name}"))
        for it in scenarios
    )
    name, colour = tr(topic), term_colour(TOPICS.index(topic) + 1)
    return tag("section", tag("h2", name[:1].upper() + name[1:]), tag("ul", links), style=f"--term:{colour}")
