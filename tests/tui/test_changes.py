"""`e`, `l` and `o`: start an election, change one link, and change a parameter."""

from __future__ import annotations

import pytest

from raftlab.core.commands import Propose, Restart, SetLink, SetParameters, SetTimer
from raftlab.core.errors import CommandError
from raftlab.core.model import Parameters
from raftlab.session.changes import link_delay, parameter_change
from raftlab.session.lesson.play import LessonPlay
from raftlab.session.lesson.show import LessonShow
from raftlab.tui.keys import KeyLine
from raftlab.tui.learn import LearnScreen
from raftlab.tutor import Progress, open_lesson
from tests.tui.screens import SMALL, given, press_at_once, showing, watching, words_in
from tests.tutor.small import STRUCTURE, play

TIMEOUTS = SetParameters({"election_timeout_min_us": 1_000_000, "election_timeout_max_us": 2_000_000})


def task(allow: str) -> LearnScreen:
    return LearnScreen(play(at="stop-it", structure=STRUCTURE.replace("[crash, propose]", allow)))


@pytest.mark.parametrize(
    ("keys", "commands"),
    [
        ("e 3", [SetTimer("n3", 0)]),
        ("l 2 3 1 l 3 2 2", [SetLink("n2", "n3", both=True, cut=True), SetLink("n3", "n2", cut=False)]),
        ("l 2 2 3 3 l 2 3 1", [SetLink("n3", "n2", cut=True), SetLink("n2", "n3", both=True, cut=False)]),
        ("o 1 1 s minus 2 s enter", [TIMEOUTS]),
        ("o 3 o 3", [SetParameters({"pre_vote": True}), SetParameters({"pre_vote": False})]),
    ],
)
@pytest.mark.sample
async def test_keys_end_in_their_commands(keys: str, commands: list[object]) -> None:
    async with showing(watching) as (app, pilot):
        await pilot.press(*keys.split())

        assert given(app) == commands


@pytest.mark.parametrize("word", ["election-timeout", "heartbeat-interval"])
@pytest.mark.parametrize("text", ["soon", "100000", "[", "#", "*a", "0s", "1us", "2s-1s", "9999s"])
def test_an_impossible_time_is_refused(word: str, text: str) -> None:
    with pytest.raises(CommandError):
        parameter_change(Parameters(), word, text)


def test_a_delay_without_a_unit_is_in_milliseconds() -> None:
    assert link_delay("n1", "n2", " 500 ") == SetLink("n1", "n2", latency_us=500_000)


@pytest.mark.parametrize("text", ["1-2s", "1000-2000 ms", "1.0 - 2 s", "1 to 2 s", "1000ms-2s", " 1000-2000 "])
def test_a_range_needs_its_unit_at_most_once(text: str) -> None:
    assert parameter_change(Parameters(), "election-timeout", text) == TIMEOUTS


@pytest.mark.parametrize(
    ("text", "error"),
    [
        ("600ms-300ms", "the shorter time first"),
        ("300", "like 300ms-600ms"),
        ("50-300ms", "timeout is .* It must be longer than 50 ms, the time between .* Otherwise"),
    ],
)
def test_the_error_for_a_wrong_election_timeout_says_what_to_change(text: str, error: str) -> None:
    with pytest.raises(CommandError, match=error):
        parameter_change(Parameters(), "election-timeout", text)


@pytest.mark.parametrize(
    ("allow", "foot"),
    [
        ("[timer, link, set]", "e election   l one link   o parameters"),
        ("[set]\n    parameters: [election-timeout]", "o set the election timeout"),
        ("[transfer]", "m hand over"),
    ],
)
async def test_the_foot_of_a_task_names_its_commands(allow: str, foot: str) -> None:
    async with showing(lambda: task(allow), SMALL) as (app, _):
        assert words_in(app, "#keys").strip().startswith(foot)


@pytest.mark.parametrize(("key", "offered"), [("m", ["a", "enter", "space", "esc"]), ("question_mark", ["esc"])])
async def test_the_foot_names_the_keys_that_work_in_a_dialog(key: str, offered: list[str]) -> None:
    async with showing(lambda: task("[members]")) as (app, pilot):
        foot = app.screen.query_one(KeyLine)
        await pilot.press(key)

        assert [it.name for it in foot._labelled()] == offered


async def test_an_experiment_runs_to_its_verdict_after_one_command() -> None:
    screen = task("[set]\n    parameters: [election-timeout]\n    experiment: true")
    async with showing(lambda: screen) as (app, pilot):
        await pilot.press("o", *"1-2s", "enter")

        assert given(app)[-1] == TIMEOUTS
        assert screen.play.verdict is not None


def test_an_election_that_the_learner_starts_is_told_from_its_beginning() -> None:
    show = LessonShow(LessonPlay(*open_lesson("figure-7"), Progress(), "build-f"))
    show.do(Restart("f"))
    show.finish()

    show.do(SetTimer("f", 0))

    assert show.players[0].show.beats[0].kind == "elect.start"


def test_a_node_that_forgets_its_vote_is_not_said_to_read_it() -> None:
    show = LessonShow(LessonPlay(*open_lesson("disks"), Progress(), "two-leaders"))

    show.do(Restart("n3"))

    assert show.players[0].show.beats[0].reason == "It reads only its term and log from its disk."  # n3 never voted.


@pytest.mark.sample
@pytest.mark.parametrize("text", ["１０００－２０００ｍｓ", "1000-2000毫秒", "１秒～２秒", "1000000µs-2s"])
async def test_a_time_can_be_typed_on_a_chinese_keyboard(text: str) -> None:
    async with showing(watching) as (app, pilot):
        await press_at_once(app, pilot, "o", "1", *text, "enter")

        assert given(app) == [TIMEOUTS]


async def test_a_command_can_be_typed_in_full_width_letters() -> None:
    async with showing(watching) as (app, pilot):
        await press_at_once(app, pilot, "p", *"ｘ＝７", "enter")

        assert given(app) == [Propose("x=7")]


@pytest.mark.parametrize(
    ("text", "end"),
    [("4-6", "a number means milliseconds."), ("4ms-6ms", "the leader works."), ("20-90", "the leader works.")],
)
def test_a_short_timeout_without_a_unit_gets_a_note_about_units(text: str, end: str) -> None:
    with pytest.raises(CommandError, match=f"{end}$"):
        parameter_change(Parameters(), "election-timeout", text)
