"""In a task, a key does at once what the screen says."""

from __future__ import annotations

import pytest

from raftlab.core.commands import Crash, Propose, Read
from raftlab.session.lesson.play import LessonPlay
from raftlab.tui.keys import bindings_of
from raftlab.tui.learn import LearnScreen
from raftlab.tui.lesson_keys import is_possible, label_of, why_refused
from raftlab.tui.prose import prose
from raftlab.tutor import Progress, open_lesson
from tests.tui.screens import SMALL, given, press_at_once, showing, watching, words_in, words_on


def screen_at(name: str, number: int) -> LearnScreen:
    lesson, words = open_lesson(name)
    return LearnScreen(LessonPlay(lesson, words, Progress(), lesson.steps[number - 1].id))


async def test_after_a_wrong_line_enter_picks_another_line() -> None:
    screen = screen_at("a-real-outage", 4)
    async with showing(lambda: screen) as (_, pilot):
        await pilot.press("enter", "down", "enter")

        assert screen.play.tries == 2


async def test_after_a_wrong_line_the_last_line_still_offers_enter() -> None:
    async with showing(lambda: screen_at("a-real-outage", 4), SMALL) as (app, pilot):
        await pilot.press("enter")

        assert "enter pick" in words_on(app)
        assert "enter retry" not in words_on(app)


async def test_in_the_furthest_task_t_means_retry_and_no_key_skips_ahead() -> None:
    screen = screen_at("quorum-math", 4)
    async with showing(lambda: screen):
        assert label_of(screen, "do('reset')") == ""
        assert not is_possible(screen, "skip_all", ())


async def test_a_task_on_a_board_does_not_call_its_own_key_unused() -> None:
    screen = screen_at("raft-and-paxos", 6)
    async with showing(lambda: screen):
        assert why_refused(screen, "p") == ""


async def test_in_a_list_of_some_nodes_3_means_n3() -> None:
    screen = screen_at("raft-and-paxos", 6)
    async with showing(lambda: screen) as (_, pilot):
        await pilot.press("p", "3")

        assert "accept n3" in [key.move for key in screen.play.board_keys]


async def test_m_shows_no_list_if_the_task_has_only_one_command() -> None:
    async with showing(lambda: screen_at("cost", 4)) as (app, pilot):
        await pilot.press("m", "3", "enter")

        assert "n3" in repr(given(app)[-1])


async def test_the_menu_for_a_slow_disk_begins_at_a_follower() -> None:
    async with showing(lambda: screen_at("cost", 4)) as (app, pilot):
        await pilot.press("m", "enter", "enter")

        assert "n2" in repr(given(app)[-1])


async def test_after_a_test_of_the_old_leader_the_screen_offers_a_new_test_and_a_new_try() -> None:
    screen = screen_at("quorum-math", 4)
    async with showing(lambda: screen, SMALL) as (app, pilot):
        await pilot.press("slash", "1", "2", "enter", "c", "2", "p", "enter", "n")

        assert "old leader n1. Now test n3" in screen.controls.remark
        assert "t retry" in words_on(app)


async def test_the_last_line_offers_backspace_after_the_first_digit() -> None:
    async with showing(lambda: screen_at("final-exam", 24), SMALL) as (app, pilot):
        assert "backspace" not in words_on(app)

        await pilot.press("1")

        assert "backspace undo" in words_on(app)


async def test_a_shown_solution_is_not_praised() -> None:
    async with showing(lambda: screen_at("final-exam", 2)) as (app, pilot):
        await pilot.press("s")

        assert "This is the solution." in words_in(app, "#text")


async def test_a_key_can_reach_a_screen_that_has_closed() -> None:
    async with showing(watching) as (app, _):
        for screen in (screen_at("figure-8", 1), watching()):
            await app.push_screen(screen)
            await app.pop_screen()

            screen.update_views()


async def test_a_typed_command_is_chosen_before_a_longer_one() -> None:
    async with showing(lambda: screen_at("exactly-once", 6)) as (app, pilot):
        await pilot.press("p", *"x=2", "enter")

        assert "'x=2'" in repr(given(app)[-1])


async def test_m_says_why_its_only_command_is_impossible(monkeypatch) -> None:
    monkeypatch.setattr("raftlab.session.lesson.runner._check_allowed", lambda *_: None)  # The task has no crash.
    screen = screen_at("single-server-changes", 2)
    screen.play.do(Crash("leader"))
    async with showing(lambda: screen) as (app, pilot):
        await pilot.press("m")

        assert app.screen is screen
        assert "You can't do this now" in words_in(app, "#text")


async def test_the_key_to_try_again_and_the_key_to_leave_both_stay() -> None:
    async with showing(lambda: screen_at("exactly-once", 3), (80, 24)) as (app, _):
        assert words_in(app, "KeyLine").strip().endswith("t retry   b back   q quit   ? keys")


async def test_help_lists_only_the_keys_that_the_step_allows() -> None:
    async with showing(lambda: screen_at("partition-recovery", 5), (100, 50)) as (app, pilot):
        await pilot.press("question_mark")

        assert "crash a node" in words_on(app)
        assert "pause a node" not in words_on(app)


def test_figure_8_says_that_the_old_entry_stays_only_after_the_commit() -> None:
    screen = screen_at("figure-8", 4)
    screen.play.do(Propose(text="y=4"))
    screen.play.let_pass(1_000_000)

    assert screen.play.verdict is not None
    assert screen.play.session.state().nodes["n1"].commit_index == 3


def test_a_key_with_two_actions_keeps_both() -> None:
    actions = [it.action for it in bindings_of(screen_at("final-exam", 1)) if it.key == "e"]

    assert actions == ["ask_for('timer')", "report"]


async def test_a_small_screen_shows_the_cities() -> None:
    async with showing(lambda: screen_at("odd-node-sizing", 6), (80, 24)) as (app, pilot):
        await pilot.press("1", "enter")

        assert "Berlin" in words_on(app)


async def test_a_small_terminal_shows_the_keys_that_the_task_names() -> None:
    async with showing(lambda: screen_at("snapshots", 4), (80, 24)) as (app, pilot):
        assert "p write  m snapshot" in words_in(app, "KeyLine")

        await pilot.press("c", "3", "n")

        assert "c crash  r restart  p write  m snapshot" in words_in(app, "KeyLine")
        assert "space play" in words_in(app, "KeyLine")


async def test_the_list_of_nodes_has_room_for_why_a_crashed_node_takes_no_snapshot() -> None:
    async with showing(lambda: screen_at("snapshots", 4), (80, 24)) as (app, pilot):
        await pilot.press("c", "3", "n", "m")

        assert "n3 crashed    doesn't run" in words_on(app)


async def test_enter_offers_space_if_the_simulation_waits() -> None:
    screen = screen_at("vote-rule", 2)
    async with showing(lambda: screen) as (_, pilot):
        await pilot.press("c", "2", "n", "enter")

        assert "press `space`" in screen.controls.remark


def test_code_inside_bold_text_loses_its_backticks() -> None:
    assert "".join(it.text for it in prose("**a `x` b**")[0]) == "a x b"


async def test_after_the_end_of_a_try_a_key_says_how_to_act_again() -> None:
    async with showing(lambda: screen_at("partial-partitions", 2)) as (app, pilot):
        await pilot.press("c", "2", "n", "r")

        assert "The simulation has stopped." in words_in(app, "#text")


async def test_after_a_failed_try_enter_keeps_the_verdict_and_names_the_key_for_a_retry() -> None:
    screen = screen_at("odd-node-sizing", 3)
    async with showing(lambda: screen) as (app, pilot):
        await pilot.press("slash", "1", "enter")
        screen.show.finish()
        screen.pause.end()
        await pilot.press("enter")

        assert screen.controls.has_failed
        assert "The simulation has stopped." in words_in(app, "#text")


@pytest.mark.parametrize("size", [SMALL, (140, 45)])
@pytest.mark.parametrize(("number", "has_one_try"), [(6, False), (11, True)])
async def test_the_last_line_says_if_a_question_has_only_one_try(
    number: int, has_one_try: bool, size: tuple[int, int]
) -> None:
    async with showing(lambda: screen_at("elections", number), size) as (app, _):
        assert ("one try" in words_in(app, "#keys")) == has_one_try


async def test_a_key_that_the_task_does_not_allow_gets_an_answer() -> None:
    async with showing(lambda: screen_at("partition-recovery", 4)) as (app, pilot):
        await pilot.press("e")

        assert "This task doesn't use" in words_in(app, "#text")


def test_an_allowed_key_is_not_refused() -> None:
    assert not any(why_refused(screen_at("single-server-changes", 2), key) for key in "/mp")


async def test_a_read_asks_for_no_key_if_the_task_shows_only_one() -> None:
    async with showing(lambda: screen_at("reads", 3)) as (app, pilot):
        await pilot.press("m", "2", "3")

        assert given(app)[-1] == Read("x", "n3", "serializable")


async def test_backspace_deletes_one_character_of_a_setting() -> None:
    async with showing(lambda: screen_at("etcd-from-zero", 3)) as (app, pilot):
        await pilot.press("e", "backspace", "7", "enter")

        assert "ETCD_NAME=n7" in words_on(app)


async def test_in_a_finished_lesson_n_skips_each_step_and_earns_no_points() -> None:
    lesson, words = open_lesson("quorum-math")
    (progress := Progress()).finish_lesson(lesson.name)
    screen = LearnScreen(LessonPlay(lesson, words, progress))
    async with showing(lambda: screen) as (app, pilot):
        assert "n skips one step" in words_on(app)
        for index in range(1, len(lesson.steps)):
            await pilot.press("n")
            assert screen.play.index == index
        await pilot.press("b")

        assert screen.play.credit == 0


@pytest.mark.sample
@pytest.mark.parametrize(
    ("name", "number", "keys", "words"),
    [
        ("odd-node-sizing", 5, "1 enter n", "2 of 4 confirmed"),
        ("split-votes", 4, "1 enter n", "1 of 3 votes"),
        ("log-replication", 12, "s n", "its old log"),
        ("snapshots", 4, "s n", "n3 installs the snapshot."),
        ("reads", 3, "s n", "This value is old."),
        ("tuning", 7, "s n", "x=6 → n2"),
        ("cost", 1, "1 enter n", "7 of 7 confirmed"),
        ("uses", 9, "s n", "✓file=bob"),
        ("final-exam", 24, "1 s", "This is the solution."),
    ],
)
async def test_a_small_screen_shows_the_point_of_a_step(name: str, number: int, keys: str, words: str) -> None:
    async with showing(lambda: screen_at(name, number), SMALL) as (app, pilot):
        assert words not in words_on(app)

        await pilot.press(*keys.split())

        assert words in words_on(app)


async def test_backspace_deletes_the_character_before_the_cursor() -> None:
    async with showing(lambda: screen_at("etcd-from-zero", 3)) as (app, pilot):
        await pilot.press("e", "right", "left", "backspace", "m", "enter")

        assert "ETCD_NAME=m1" in words_on(app)


async def test_backspace_keeps_its_place_among_fast_keys() -> None:
    async with showing(lambda: screen_at("etcd-from-zero", 3)) as (app, pilot):
        await press_at_once(app, pilot, *"eabc", "backspace", "7", "enter")

        assert "ETCD_NAME=ab7" in words_on(app)


@pytest.mark.parametrize(("name", "number"), [("odd-node-sizing", 3), ("quorum-math", 4), ("figure-8", 4)])
@pytest.mark.parametrize("hints_left", [0, 1])
async def test_a_small_screen_keeps_the_keys_for_the_solution_and_for_leaving(
    name: str, number: int, hints_left: int
) -> None:
    screen = screen_at(name, number)
    screen.play.follow(screen.play.step.wrong[0].actions)
    screen.play.conclude()
    screen.play.reset()
    while screen.play.hints_left > hints_left:
        screen.play.hint()
    async with showing(lambda: screen, SMALL) as (app, _):
        assert {"p", "/", "x", "t", "s", "q", "?"} <= set(words_in(app, "#keys").split())
        assert hints_left or any(it in words_in(app, "#keys") for it in ("s solution", "s show the solution"))


async def test_the_menu_offers_the_safe_command_only_after_the_learner_has_typed_it() -> None:
    screen = screen_at("exactly-once", 6)
    async with showing(lambda: screen, SMALL) as (app, pilot):
        await pilot.press("p")
        assert "x=2" not in words_on(app)

        await pilot.press(*"if x==1 then x=2", "enter", "n", "p", "enter", "n")
        assert screen.play.passed


async def test_the_first_clock_speed_is_slow_but_does_not_solve_the_task() -> None:
    screen = screen_at("reads", 9)
    async with showing(lambda: screen, SMALL) as (_, pilot):
        await pilot.press("m", "1", "enter", "n")

        assert screen.play.verdict.name == "too-little"


async def test_after_a_failed_try_the_last_line_offers_a_new_try_only_once() -> None:
    async with showing(lambda: screen_at("log-replication", 12), SMALL) as (app, pilot):
        await pilot.press("1", "n")

        assert words_in(app, "KeyLine").count("retry") == 1
