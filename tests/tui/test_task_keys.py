"""In a task, a key does at once what the screen says."""

from __future__ import annotations

from raftlab.session.lesson_play import LessonPlay
from raftlab.tui.learn import LearnScreen
from raftlab.tutor import Progress, open_lesson
from tests.tui.screens import given, showing, words_in


def screen_at(name: str, number: int) -> LearnScreen:
    lesson, words = open_lesson(name)
    return LearnScreen(LessonPlay(lesson, words, Progress(), lesson.steps[number - 1].id))


async def test_after_a_wrong_line_enter_picks_another_line() -> None:
    screen = screen_at("a-real-outage", 4)
    async with showing(lambda: screen) as (_, pilot):
        await pilot.press("enter", "down", "enter")

        assert screen.play.tries == 2


async def test_in_a_list_of_some_nodes_3_means_n3() -> None:
    screen = screen_at("raft-and-paxos", 4)
    async with showing(lambda: screen) as (_, pilot):
        await pilot.press("p", "3")

        assert "accept n3" in [key.move for key in screen.play.board_keys]


async def test_m_shows_no_list_if_the_task_has_only_one_command() -> None:
    async with showing(lambda: screen_at("cost", 4)) as (app, pilot):
        await pilot.press("m", "3", "enter")

        assert "n3" in repr(given(app)[-1])


async def test_a_shown_solution_is_not_praised() -> None:
    async with showing(lambda: screen_at("final-exam", 2)) as (app, pilot):
        await pilot.press("s")

        assert "This is the solution." in words_in(app, "#text")
