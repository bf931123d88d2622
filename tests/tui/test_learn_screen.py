"""A lesson played by its keys; what it decides is tested in tests/tutor."""

from __future__ import annotations

import os
from collections.abc import Callable
from pathlib import Path

import pytest
from textual.pilot import Pilot
from textual.screen import Screen

from raftlab.session.lesson.play import LessonPlay
from raftlab.tui.app import RaftlabApp
from raftlab.tui.chooser import Chooser
from raftlab.tui.home import HomeScreen
from raftlab.tui.keys import KeyLine
from raftlab.tui.learn import LearnScreen
from raftlab.tui.prose import ProsePane
from raftlab.tutor import Progress
from raftlab.tutor.library import open_lesson
from raftlab.tutor.progress import StepRecord
from tests.tui.screens import SMALL, picture_on, press_at_once, showing, words_in, words_on
from tests.tutor.small import STRUCTURE, TEXT, play


def learning(at: str = "hello", progress: Progress | None = None) -> LearnScreen:
    return LearnScreen(play(progress, at=at))


def screen(app: RaftlabApp) -> LearnScreen:
    assert isinstance(app.screen, LearnScreen)
    return app.screen


async def told(app: RaftlabApp, pilot: Pilot[None]) -> None:
    """Let the picture tell the rest at once."""
    await pilot.pause()
    screen(app).show.finish()
    screen(app).update_views()
    await pilot.pause()


async def test_text_and_picture_stand_side_by_side() -> None:
    async with showing(learning) as (app, _pilot):
        assert "Good morning." in words_in(app, "#text")
        assert "n1" in picture_on(app)
        assert "step 1 of 5" in words_in(app, "#title")
        assert "next step" in words_in(app, "#keys")


async def test_enter_goes_on_and_b_goes_back() -> None:
    async with showing(learning) as (app, pilot):
        await pilot.press("enter")
        await pilot.pause()
        assert "Watch until: there is a leader" in words_in(app, "#text")

        await pilot.press("enter")
        assert screen(app).show.is_playing
        await told(app, pilot)
        assert screen(app).play.passed
        await pilot.press("b")
        await pilot.pause()
        assert "Good morning." in words_in(app, "#text")


async def test_what_was_watched_can_be_watched_again() -> None:
    async with showing(lambda: learning("leader")) as (app, pilot):
        await pilot.press("enter")
        await told(app, pilot)
        assert screen(app).play.passed

        await pilot.press("t")
        assert screen(app).show.is_playing
        await told(app, pilot)
        assert screen(app).play.kind == "watch"


async def test_the_tutor_waits_until_the_picture_has_told_it() -> None:
    async with showing(lambda: learning("crash-one")) as (app, pilot):
        await pilot.press("2", "enter")
        await pilot.pause()
        assert screen(app).play.verdict is not None
        assert "It goes on, you see." not in words_in(app, "#text")

        await told(app, pilot)
        assert "It goes on, you see." in words_in(app, "#text")


async def test_after_a_wrong_prediction_the_right_answer_is_marked() -> None:
    async with showing(lambda: learning("crash-one")) as (app, pilot):
        await pilot.press("1", "enter")
        await told(app, pilot)

        assert "Not quite." in words_in(app, "#text")
        assert any(" 2  ✓ " in line for line in words_in(app, "#text").splitlines())


async def test_a_number_is_typed_corrected_and_given() -> None:
    async with showing(lambda: learning("quorum")) as (app, pilot):
        await pilot.press("3", "enter")
        await pilot.pause()
        assert "Not all of them." in words_in(app, "#text")

        await pilot.press("4", "backspace", "2", "enter")
        await pilot.pause()
        assert "Two it is." in words_in(app, "#text")
        assert screen(app).play.passed


async def test_a_full_width_digit_counts_as_a_digit() -> None:
    async with showing(lambda: learning("quorum")) as (app, pilot):
        await pilot.press("２", "enter")
        await pilot.pause()
        assert screen(app).play.passed


@pytest.mark.parametrize(("allowed", "is_offered"), [("partition", False), ("partition, link", True)])
async def test_a_cut_in_one_direction_is_offered_only_where_the_step_allows_it(allowed: str, is_offered: bool) -> None:
    structure = STRUCTURE.replace("allow: [crash, propose]", f"allow: [crash, propose, {allowed}]")
    async with showing(lambda: LearnScreen(play(at="stop-it", structure=structure))) as (app, pilot):
        await told(app, pilot)
        await pilot.press("slash", "1", "o")
        assert "cuts " in words_on(app)
        assert ("one direction" in words_on(app), "cuts only" in words_on(app)) == (is_offered, is_offered)
        assert "left side           right side" in words_on(app)


async def test_time_goes_on_after_the_advice_to_wait_for_a_leader() -> None:
    it = LessonPlay(*open_lesson("why-logs"), Progress(), "break-one")
    async with showing(lambda: LearnScreen(it)) as (app, pilot):
        await press_at_once(app, pilot, "c", "1", "p", "enter")
        assert "There was no leader" in screen(app).controls.message
        assert not screen(app).show.paused


async def test_hints_come_one_by_one() -> None:
    async with showing(lambda: learning("quorum")) as (app, pilot):
        await pilot.press("h")
        await pilot.pause()
        assert "more than half" in words_in(app, "#text")
        assert "two" not in words_in(app, "#text")


async def test_a_hint_stays_after_a_wrong_answer_and_goes_when_the_question_is_over() -> None:
    async with showing(lambda: learning("quorum")) as (app, pilot):
        await pilot.press("h", "3", "enter")
        assert "Hint:" in words_in(app, "#text")

        await pilot.press("2", "enter", "h")
        assert "Two it is." in words_in(app, "#text")
        assert "Hint:" not in words_in(app, "#text")
        assert screen(app).play.hints_left == 1


async def test_a_choice_is_made_with_the_arrows() -> None:
    async with showing(lambda: learning("crash-one")) as (app, pilot):
        await pilot.press("enter")
        assert screen(app).play.chosen is None  # nothing is marked at first
        assert "Choose an answer first" in words_in(app, "#text")
        await pilot.press("down", "down", "enter")
        await pilot.pause()

        assert screen(app).play.chosen == "goes-on"


async def test_only_what_the_step_allows_is_offered() -> None:
    async with showing(learning) as (app, pilot):
        foot = app.screen.query_one(KeyLine)
        assert not {"open_menu('crash')", "open_menu('propose')"} & {binding.action for binding in foot.hints()}
        await pilot.press("c")
        assert isinstance(app.screen, LearnScreen)

    async with showing(lambda: learning("stop-it")) as (app, _pilot):
        foot = app.screen.query_one(KeyLine)
        actions = {binding.action for binding in foot.hints()}
        assert {"open_menu('crash')", "open_menu('propose')"} <= actions
        assert not {"open_menu('restart')", "open_menu('cut')", "open_menu('heal')"} & actions


async def test_the_learner_acts_sees_what_follows_and_reaches_the_goal() -> None:
    async with showing(lambda: learning("stop-it")) as (app, pilot):
        it = screen(app).play
        cluster = it.session.state()
        follower = next(
            place
            for place, node in enumerate(cluster.nodes.values(), 1)
            if node.status.value == "up" and node is not cluster.leader()
        )
        await pilot.press("c")
        await pilot.pause()
        assert isinstance(app.screen, Chooser)
        await pilot.press(str(follower))
        await pilot.pause(0.2)
        assert "crashes" in picture_on(app)

        await pilot.press("p", "enter")
        await told(app, pilot)
        await pilot.press("space")
        await told(app, pilot)
        assert "Stopped." in words_in(app, "#text")
        assert it.done


async def test_the_solution_can_be_seen() -> None:
    async with showing(lambda: learning("stop-it")) as (app, pilot):
        await pilot.press("s")
        assert screen(app).show.is_playing
        await told(app, pilot)

        assert screen(app).play.passed
        assert screen(app).play.credit == 0


async def test_n_says_what_is_wanted_first() -> None:
    async with showing(lambda: learning("quorum")) as (app, pilot):
        await pilot.press("n")
        await pilot.pause()

        assert "First answer the question." in words_in(app, "#text")


async def test_n_offers_the_solution_when_no_hint_is_left() -> None:
    async with showing(lambda: learning("stop-it")) as (app, pilot):
        await pilot.press("n")
        assert screen(app).controls.remark == "First do your task. If you need a hint, press h."

        await pilot.press("h", "n")
        assert screen(app).controls.remark == "First do your task. Press s for the solution."


async def test_a_small_terminal_shows_picture_text_and_question_together() -> None:
    async with showing(lambda: learning("quorum"), SMALL) as (app, _pilot):
        assert "Count." in words_in(app, "#text")
        assert "How many?" in words_in(app, "#text")
        assert "n1" in picture_on(app)


async def test_a_small_terminal_shows_the_whole_answer() -> None:
    answer = "\n\n".join(f"Line {number} explains it." for number in range(6))
    text = TEXT.replace("Two it is.", answer)
    async with showing(lambda: LearnScreen(play(at="quorum", text=text)), SMALL) as (app, pilot):
        await pilot.press("2", "enter")
        await pilot.pause()

        assert all(f"Line {number} explains it." in words_in(app, "#text") for number in range(6))


async def test_after_the_last_step_the_lesson_ends_visibly() -> None:
    async with showing(lambda: learning("stop-it")) as (app, pilot):
        await pilot.press("s")
        await told(app, pilot)

        assert "enter leave the lesson" in words_in(app, "#keys")


def in_course(name: str, at: str) -> LearnScreen:
    return LearnScreen(LessonPlay(*open_lesson(name), Progress(), at))


async def test_the_last_step_says_that_enter_opens_the_next_lesson() -> None:
    async with showing(lambda: in_course("partial-partitions", "summary")) as (app, _pilot):
        assert "enter next lesson" in words_in(app, "#keys")


async def test_a_dialog_beside_the_text_leaves_the_last_line_free() -> None:
    async with showing(lambda: in_course("joint-consensus", "empty-node")) as (app, pilot):
        await pilot.press("m")
        await pilot.pause()

        assert app.screen.query_one(".box").region.bottom == app.size.height - 1


async def test_the_menu_does_not_suggest_an_entry_that_the_leader_wrote_by_itself() -> None:
    async with showing(lambda: in_course("uses", "take-the-lock")) as (app, pilot):
        await pilot.press("space")
        await told(app, pilot)
        await pilot.press("p")
        await pilot.pause()

        assert "▸ 1 lock=bob" in words_on(app)


async def test_leaving_keeps_progress() -> None:
    progress = Progress()
    async with showing(lambda: learning("quorum", progress)) as (_app, pilot):
        await pilot.press("2", "enter", "q")
        await pilot.pause()

    assert progress.lesson("small").steps["quorum"].credit == 3


async def test_a_long_text_gets_a_low_picture() -> None:
    lesson = play()
    lesson.words.steps["hello"].text = "A long text. " * 70
    async with showing(lambda: LearnScreen(lesson), SMALL) as (app, _):
        assert "n3" in picture_on(app)
        assert "Press tab" not in words_in(app, "#text")


async def test_a_text_that_hides_the_picture_says_how_to_see_it() -> None:
    lesson = play()
    lesson.words.steps["hello"].text = "A long text. " * 95
    async with showing(lambda: LearnScreen(lesson), SMALL) as (app, pilot):
        assert "Press tab to see the picture." in words_in(app, "#text")

        await pilot.press("tab")
        await pilot.pause()

        assert "n3" in picture_on(app)
        assert "Press tab" not in words_in(app, "#text")


@pytest.mark.parametrize("is_freed", [False, True])
async def test_the_exit_names_progress_that_is_not_saved(
    is_freed: bool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def full(*_: object) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(os, "fsync", full)
    async with showing(lambda: learning(progress=Progress(tmp_path / "progress.json")), SMALL) as (app, pilot):
        await pilot.press("enter")
        await pilot.pause()
        title = words_in(app, "#title")
        if is_freed:
            monkeypatch.undo()

    assert ("the disk is full" in "".join(app.unsaved)) != is_freed
    assert (tmp_path / "progress.json").exists() == is_freed
    assert "progress not saved" in title


@pytest.mark.parametrize("first", [HomeScreen, lambda: learning(progress=Progress.open())], ids=["home", "lesson"])
async def test_a_damaged_progress_file_gets_one_whole_message(
    first: Callable[[], Screen[None]], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("RAFTLAB_STATE_DIR", str(tmp_path))
    (tmp_path / "progress.json").write_text("{")
    async with showing(first, SMALL) as (app, pilot):
        await pilot.press("down")
        await pilot.pause()
        assert ["progress.json.damaged-1" in it.message for it in app._notifications] == [True]

    assert not app.unsaved


async def test_a_small_terminal_shows_two_small_clusters_side_by_side() -> None:
    course, words = open_lesson("odd-node-sizing")
    async with showing(lambda: LearnScreen(LessonPlay(course, words, Progress())), SMALL) as (app, _):
        views = [app.screen.query_one(f"#cluster{it}") for it in range(2)]

        assert [str(it.border_title) for it in views if it.display] == ["Three nodes", "Four nodes"]


async def test_a_screen_draws_nothing_after_a_quit_has_left_it_half_built() -> None:
    async with showing(learning) as (app, _):
        half_built = screen(app)
        await half_built.query_one("#tables").remove()  # After a quit, Textual mounts no more widgets.
        app.exit()

        half_built.update_views()


@pytest.mark.parametrize("step", ["wrong-entries", "one-match", "a-guess", "wrong-term"])
async def test_a_small_terminal_shows_the_logs_that_a_step_of_lesson_6_compares(step: str) -> None:
    lesson = LessonPlay(*open_lesson("log-replication"), Progress(), step)
    async with showing(lambda: LearnScreen(lesson), SMALL) as (app, _pilot):
        assert "Press tab" not in words_in(app, "#text")


async def test_the_screen_explains_why_it_opens_before_your_finished_steps() -> None:
    progress = Progress()
    progress.finish_step(play().lesson.name, "quorum", StepRecord(1, 0, False, 3))
    async with showing(lambda: learning("leader", progress)) as (app, _pilot):
        assert "You haven't finished this step yet" in words_in(app, "#text")


async def test_a_board_that_appears_again_never_shows_the_picture_of_an_earlier_step() -> None:
    lesson, words = open_lesson("reads")
    async with showing(lambda: LearnScreen(LessonPlay(lesson, words, Progress(), at="summary"))) as (app, pilot):
        assert "A lease fails" in words_in(app, "#board")
        board = app.screen.query_one("#board")
        await pilot.press("b")
        await pilot.pause()

        screen(app).controls.go(6)
        screen(app).update_views()

        assert "A lease fails" not in board.render_line(0).text + board.render_line(1).text
        await pilot.pause()
        assert "n1's lease ends before n2 can vote" in words_in(app, "#board")


@pytest.mark.parametrize("has_gap", [False, True])
async def test_a_remark_leaves_the_text_of_an_open_question_on_a_small_screen(has_gap: bool) -> None:
    lesson, words = open_lesson("reads")
    progress, step = Progress(), lesson.steps[1].id
    if has_gap:
        progress.finish_step("reads", "summary", StepRecord())
    async with showing(lambda: LearnScreen(LessonPlay(lesson, words, progress, at=step)), SMALL) as (app, pilot):
        height = app.screen.query_one("#text").size.height
        assert screen(app).play.text[:20] in words_in(app, "#text")
        if not has_gap:
            await pilot.press("enter")
            await pilot.pause()
            assert "Choose an answer" in words_in(app, "#text")
            assert app.screen.query_one("#text").size.height >= height


async def test_even_the_first_frame_wraps_the_text_beside_the_picture(monkeypatch: pytest.MonkeyPatch) -> None:
    widths, draw = set(), ProsePane.draw
    monkeypatch.setattr(ProsePane, "draw", lambda pane: widths.add(pane.size.width) or draw(pane))
    async with showing(lambda: learning("quorum")) as (app, _):
        assert widths == {app.screen.query_one(ProsePane).size.width}
