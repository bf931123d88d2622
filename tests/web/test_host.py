"""What the browser can rely on, whichever page is open."""

from __future__ import annotations

import errno
import json
import subprocess
import sys
from functools import partial

import pytest

from raftlab.core.errors import LessonError, RaftlabError
from raftlab.web.elements import button, tag
from raftlab.web.host import WORDS_MS, Host
from raftlab.web.page import Page
from tests.web.reader import Reader


class Buttons(Page):
    def __init__(self, buttons):
        self.buttons, self.at_ms = buttons, 0

    def view(self):
        return tag("div", str(self.at_ms), (button(*it) for it in self.buttons))

    def is_moving(self):
        return self.at_ms <= WORDS_MS

    def tick(self, elapsed_ms):
        self.at_ms += elapsed_ms


def reading(*buttons, **browser):
    reader = Reader("#/nowhere", **browser)
    reader.host.page = Buttons(list(buttons))
    reader.send({})
    return reader


def clicks(reader):
    return [{"action": it.attributes["on-click"], "with": []} for it in reader.view.walk() if it.tag == "button"]


def test_an_answer_has_only_changes_but_a_page_that_opens_is_sent_whole():
    reader = Reader("")

    assert reader.send({}) == {}
    assert reader.send({"open": ""}) == Reader("").now


def test_words_are_renewed_only_now_and_then_and_when_the_movement_ends():
    reader = reading()

    assert ["view" in reader.send({"tick": ms}) for ms in (1, WORDS_MS - 1, 0, 1)] == [False, True, False, True]


def test_a_late_click_does_not_hit_the_button_that_has_taken_the_place():
    done = []
    reader = reading(*((name, partial(done.append, place)) for place, name in enumerate(["Gone", "Same", "Same"])))
    late = clicks(reader)
    del reader.host.page.buttons[0]
    reader.send({})

    for click in late:
        reader.send(click)

    assert done == [1, 2]


@pytest.mark.parametrize("end", [lambda it: it.use("Right"), lambda it: it.send({"tick": 4000})])
def test_an_error_stays_until_the_next_action_or_for_some_seconds(end):
    def refuse():
        raise RaftlabError("There is no node n9.")

    reader = reading(("Wrong", refuse), ("Right", lambda: None))

    reader.use("Wrong")
    reader.send({"tick": 1000})
    assert reader.now["error"] == "There is no node n9."

    end(reader)
    assert reader.now["error"] == ""


def test_new_progress_and_downloads_are_sent_once():
    def save():
        reader.host.browser.storage["new"] = reader.host.browser.downloads["a.txt"] = "2"

    reader = reading(("Save", save), storage={"old": "1"})

    assert reader.send(clicks(reader)[0]) == {"store": {"new": "2"}, "downloads": {"a.txt": "2"}}
    assert reader.send({"tick": 0}) == {}


def test_a_page_can_open_another_page_and_show_it_at_once():
    extra = []
    host = Host(lambda answer: extra.append(json.loads(answer)))

    host.browser.go("#/", [])
    host.browser.show_now()

    assert extra == [{"went": "#/"}, Reader("").now]


@pytest.mark.parametrize("address", ["#/nowhere", "#/..build", "#/watch/nothing", "#%ff%00?=&"])
def test_a_wrong_address_gets_a_page_that_says_so(address):
    assert "raftlab can't open this page." in Reader(address).view.text


def test_the_saved_memory_has_every_module_of_the_home_page():
    script = """
import sys
from raftlab.web import host
host.prepare()
saved = set(sys.modules)
host.Host().hear('{"open": ""}')
assert not (late := set(sys.modules) - saved), late
assert "yaml" not in saved, "YAML would make the first visit slower"
assert not (unused := saved & {"difflib", "raftlab.trace.query", "raftlab.view.describe"}), unused
"""
    subprocess.run([sys.executable, "-c", script], check=True)


def test_a_lesson_that_the_network_does_not_bring_gets_advice_about_the_network(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def fail(name: str) -> None:
        try:
            raise OSError(errno.ENETUNREACH, "Network unreachable")
        except OSError as error:
            raise LessonError(str(error)) from None

    monkeypatch.setattr("raftlab.web.pages.lesson.open_lesson", fail)

    assert "Check your network" in Reader("#/learn/elections").view.text
