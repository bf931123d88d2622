"""The screens of the first lessons don't mislead a newcomer."""

from __future__ import annotations

import pytest
from msgspec.structs import replace

from raftlab.core.commands import AnyCommand, Crash, Partition, Pause, Propose, Read, SetTimer
from raftlab.scene.cells import CellDrawing
from raftlab.scene.colours import DARK
from raftlab.session.lesson.play import LessonPlay
from raftlab.session.lesson.show import LessonShow
from raftlab.tui.learn import LearnScreen
from raftlab.tui.modal import Box
from raftlab.tutor import Progress
from raftlab.tutor.lesson_file import read_lesson
from raftlab.tutor.library import open_lesson
from raftlab.tutor.text_file import read_words
from raftlab.view.markdown import without_buttons
from tests.session.test_lesson_show import also_allowing
from tests.tui.screens import SMALL, given, showing, watching, words_in
from tests.tui.test_task_keys import screen_at


async def test_p_offers_a_value_that_is_not_in_the_log() -> None:
    async with showing(lambda: screen_at("why-logs", 5)) as (app, pilot):
        await pilot.press("p", "enter")

        assert given(app)[-1] == Propose("tea=6")


async def test_without_a_leader_a_running_node_is_offered_for_a_read() -> None:
    lesson, words = open_lesson("why-logs")
    steps = tuple(replace(it, allow=("crash", "read"), fails=()) if it.allow else it for it in lesson.steps)
    play = LessonPlay(replace(lesson, steps=steps), words, Progress(), "break-one")
    async with showing(lambda: LearnScreen(play)) as (app, pilot):
        await pilot.press("c", "2", "c", "1", "m", "2", "enter", "enter")

        assert given(app)[-1] == Read("tea", "n3", "serializable")


async def test_a_task_without_one_way_cuts_offers_no_key_for_them() -> None:
    async with showing(lambda: screen_at("quorum-math", 4)) as (app, pilot):
        await pilot.press("slash")

        assert {"enter", "o"} & set(app.screen.active_bindings) == {"enter"}


async def test_a_task_with_many_keys_still_offers_its_hint() -> None:
    async with showing(lambda: LearnScreen(also_allowing("pause", "disks", "two-leaders")), size=SMALL) as (app, _):
        assert "h hint" in words_in(app, "#keys")


async def test_the_sign_for_more_text_covers_no_word() -> None:
    async with showing(lambda: screen_at("exactly-once", 7), size=SMALL) as (app, pilot):
        await pilot.press("s", "n")

        assert "without a session. What is x?" in words_in(app, "#text")
        assert "↑" in words_in(app, "#text")


async def test_after_an_action_the_title_says_that_the_scenario_has_ended() -> None:
    async with showing(watching) as (app, pilot):
        await pilot.press("c", "2")

        assert "now you decide" in words_in(app, "#title")


def test_a_vote_request_raises_no_term_before_it_arrives() -> None:
    show = LessonShow(also_allowing("timer", "elections", "two-leaders"))
    show.do(SetTimer("n2", 0))
    show.hold()

    shown = {row.name: row.term for row in show.players[0].show.act(0).end.rows}
    assert shown["n3"] == show.play.session.state().nodes["n3"].current_term


async def test_after_a_refused_command_the_picture_shows_the_crash_before_it(monkeypatch: pytest.MonkeyPatch) -> None:
    screen = screen_at("why-logs", 5)
    monkeypatch.setattr(screen.show, "tick", lambda _: None)  # The learner is faster than the picture.
    async with showing(lambda: screen, size=SMALL) as (_, pilot):
        await pilot.press("c", "enter", "p", "enter")

        player = screen.show.players[0]
        assert "no leader" in screen.controls.message
        assert player.scene().after.rows[0].status == "crashed"
        assert player.at_ms >= player.show.result_ms(player.beat)


async def test_the_first_question_fits_below_its_picture_on_a_small_screen() -> None:
    async with showing(lambda: screen_at("why-logs", 4), size=SMALL) as (app, _):
        assert "n1 leads" in words_in(app, "#cluster0")


async def test_after_the_answer_the_last_line_offers_no_hint() -> None:
    async with showing(lambda: screen_at("why-logs", 4)) as (app, pilot):
        assert "h hint" in words_in(app, "#keys")

        await pilot.press("1", "enter")

        assert "h hint" not in words_in(app, "#keys")


async def test_the_error_for_a_timeout_uses_the_words_of_its_field() -> None:
    async with showing(lambda: screen_at("split-votes", 5)) as (app, pilot):
        await pilot.press("o", *"soon", "enter")

        shown = "".join(row.text for row in app.screen._compositor.render_strips())
        assert "Write the election timeout like 300ms-600ms" in shown


async def test_after_a_wrong_answer_the_last_line_offers_the_solution() -> None:
    async with showing(lambda: screen_at("quorum-math", 6), size=SMALL) as (app, pilot):
        assert "solution" not in words_in(app, "#keys")

        await pilot.press("5", "enter")
        assert "s solution" in words_in(app, "#keys")

        await pilot.press(*"seven", "enter", *"six", "backspace", *"six")
        assert "Type your answer in digits." in words_in(app, "#text")
        assert "s solution" in words_in(app, "#keys")

        await pilot.press("s", "s")
        assert "solution" not in words_in(app, "#keys")


@pytest.mark.parametrize("answer", ["1", "2", "3"])
def test_a_cluster_that_is_too_small_for_three_crashes_gets_its_own_explanation(answer: str) -> None:
    controls = screen_at("quorum-math", 6).controls
    controls.answer(answer)

    assert controls.play.verdict
    assert "no node" in controls.play.verdict.words


def test_the_caption_of_a_tie_does_not_count_the_vote_of_a_crashed_node() -> None:
    show = screen_at("split-votes", 6).show
    show.answer("yes-tie")

    assert "Each candidate needs 3 votes, but has only 2." in [it.sentence for it in show.players[0].show.beats]


def test_the_caption_says_that_a_leader_is_alone() -> None:
    show = screen_at("elections", 5).show
    show.do(Partition((("n1",), ("n2", "n3", "n4", "n5"))))

    assert show.players[0].show.beats[0].reason == "Leader n1 is alone on its side, so it has no majority."


def test_a_question_about_what_n3_knows_shows_its_commit_index() -> None:
    show = screen_at("commit", 3).show
    assert [show.tables()[0][0].text, show.tables()[0][1].text.split("  ")[2]] == ["commit index", "n3: 0"]

    show.solve()
    show.finish()
    assert show.tables()[0][1].text.split("  ")[2] == "n3: 1"


@pytest.mark.parametrize(
    ("lesson", "step", "allowed"), [("elections", 5, {"partition", "heal"}), ("log-replication", 11, {"propose"})]
)
def test_an_early_task_offers_no_spare_commands(lesson: str, step: int, allowed: set[str]) -> None:
    assert screen_at(lesson, step).play.allowed == allowed


async def test_the_dialog_explains_how_a_pause_differs_from_a_crash() -> None:
    play = also_allowing("pause", "elections", "two-leaders")
    async with showing(lambda: LearnScreen(play), size=SMALL) as (app, pilot):
        await pilot.press("z")

        assert "Unlike a crashed node" in words_in(app, "#box-foot")


@pytest.mark.parametrize(
    ("lesson", "step", "fault", "command", "reply"),
    [
        ("odd-node-sizing", 3, Partition((("n1", "n2"), ("n3", "n4"))), Propose("x=2", "n3"), "n3 refuses `x=2`"),
        ("why-logs", 5, Crash("n2"), Propose("x=2", "n2"), "n2 isn't running"),
    ],
)
def test_a_command_that_no_leader_gets_does_not_vanish_silently(
    lesson: str, step: int, fault: AnyCommand, command: Propose, reply: str
) -> None:
    controls = screen_at(lesson, step).controls
    controls.give(fault)
    controls.show.finish()
    controls.give(command)

    assert reply in controls.remark


async def test_a_timeout_without_a_unit_is_in_milliseconds() -> None:
    async with showing(lambda: screen_at("split-votes", 5)) as (app, pilot):
        await pilot.press("o", *"300-600", "enter")

        assert app.screen.cluster().parameters.election_timeout_max_us == 600_000


async def test_when_the_text_names_the_space_key_a_narrow_last_line_has_it() -> None:
    screen = LearnScreen(also_allowing("pause", "elections", "two-leaders"))
    screen.controls.give(Pause("n5"))
    screen.show.finish()
    async with showing(lambda: screen, size=SMALL) as (app, _):
        assert "space" in screen.controls.remark
        assert words_in(app, "#keys").count("space") == 1


def test_a_chinese_command_that_fills_a_dashed_box_leaves_its_right_edge() -> None:
    show = screen_at("why-logs", 5).show
    show.do(Propose("茶=六"))
    show.skip()

    lines = CellDrawing(80, 14, DARK).draw(show.players[0].scene()).lines()
    assert any("茶=六┆" in line for line in lines)


@pytest.mark.parametrize(("lesson", "step"), [("odd-node-sizing", 5), ("split-votes", 4)])
async def test_a_hint_appears_below_a_text_that_fills_a_small_screen(lesson: str, step: int) -> None:
    async with showing(lambda: screen_at(lesson, step), size=SMALL) as (app, pilot):
        await pilot.press("h")

        assert "Hint:" in words_in(app, "#text")
        assert "↓" not in words_in(app, "#text")


async def test_a_menu_has_its_size_from_the_first_moment(monkeypatch: pytest.MonkeyPatch) -> None:
    heights: list[int] = []
    monkeypatch.setattr(Box, "on_resize", lambda box: heights.append(box.size.height))
    async with showing(lambda: screen_at("why-logs", 5)) as (_, pilot):
        await pilot.press("c")
        await pilot.pause()

        assert len(set(heights)) == 1


@pytest.mark.parametrize(("entries", "columns"), [(5, 6), (8, 8)])
def test_short_logs_of_terms_get_no_long_row_of_indexes(entries: int, columns: int) -> None:
    cluster = f"{{nodes: 3, histories: {{n1: {{term: 1, log: {[1] * entries}}}}}}}"
    lesson = read_lesson(f"minutes: 1\nclusters: {{a: {cluster}}}\nsteps: [{{read: one}}]", "x", "f")
    words = read_words("# Logs\nShort logs\n## clusters\n### a\nThree nodes\n## one\nLook.", lesson, "f")
    show = LessonShow(LessonPlay(lesson, words, Progress()))

    assert len(show.players[0].scene().after.columns) == columns


def test_the_logs_are_not_the_same_while_a_disk_is_writing() -> None:
    show = screen_at("disks", 6).show
    show.solve()
    show.show_still()

    assert show.players[0].scene().sentence == "n1 leads. n3 is still writing entries to its disk."


@pytest.mark.sample
@pytest.mark.parametrize(("ends_by_itself", "key"), [(False, "enter"), (True, "enter"), (True, "n")])
async def test_tapping_stops_at_the_result(monkeypatch: pytest.MonkeyPatch, ends_by_itself: bool, key: str) -> None:
    now_s = 0.0
    monkeypatch.setattr("raftlab.tui.reading_pause.monotonic", lambda: now_s)
    screen = screen_at("commit", 1)
    async with showing(lambda: screen) as (_, pilot):
        await pilot.press("enter")
        while ends_by_itself and screen.show.is_playing:
            screen._move(1000)
        while screen.show.is_playing:
            await pilot.press("enter")
        for _ in range(9):
            now_s += 0.3
            await pilot.press(key)

        assert (screen.play.index, screen.show.is_playing) == (0, False)

        now_s += 0.35  # After 3 seconds, even a tap goes on.
        await pilot.press("enter")

        assert screen.play.index == 1


@pytest.mark.sample
@pytest.mark.parametrize("size", [(140, 45), (124, 45), SMALL])
async def test_the_help_of_a_lesson_cuts_no_line(size: tuple[int, int]) -> None:
    async with showing(lambda: screen_at("figure-7", 4), size) as (app, pilot):
        await pilot.press("question_mark")
        for _ in range(5):
            assert "…" not in words_in(app, "#box-lines")
            await pilot.press("pagedown")


async def test_the_terminal_names_a_key_and_no_button() -> None:
    async with showing(lambda: screen_at("why-logs", 1)) as (app, _):
        assert "Press enter." in words_in(app, "#text")


def test_a_key_in_chinese_text_has_spaces_around_it() -> None:
    assert without_buttons("按“写入一个值”（`p`）写入。按“重试”（`t`）。") == "按 `p` 写入。按 `t`。"


async def test_the_up_key_marks_the_option_above() -> None:
    screen = screen_at("commit", 2)
    async with showing(lambda: screen) as (_, pilot):
        await pilot.press("2", "up")

        assert screen.controls.choice == 0


async def test_a_letter_chooses_the_node_with_this_name() -> None:
    async with showing(lambda: screen_at("figure-7", 4)) as (app, pilot):
        await pilot.press("c", "a")

        assert given(app)[-1] == Crash("a")


async def test_two_clusters_have_shapes_of_one_size_and_their_round_trips_beside_the_nodes() -> None:
    async with showing(lambda: screen_at("odd-node-sizing", 5), size=(140, 45)) as (app, _):
        three, four = (app.screen.query_one(f"#cluster{it}").canvas.lines() for it in "01")

        for lines in (three, four):
            row = next(at for at, line in enumerate(lines) if "n3" in line)
            assert "160 ms" in lines[row]
            assert lines[row - 1].strip()  # The node is three lines high.
