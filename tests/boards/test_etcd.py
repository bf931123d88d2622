"""The boards of the lesson about etcd, and its nodes that never ran."""

from __future__ import annotations

import pytest
from msgspec.structs import replace

from raftlab.core.errors import CommandError
from raftlab.session.lesson.play import LessonPlay
from raftlab.tui.learn import LearnScreen
from raftlab.tui.starting import learn_screen
from raftlab.tutor.library import open_lesson
from raftlab.tutor.progress import Progress
from tests.tui.screens import SMALL, WIDE, showing, words_in, words_on
from tests.tui.test_task_keys import screen_at
from tests.tutor.small import small


@pytest.mark.parametrize(
    ("moves", "words"),
    [
        ("right; set ETCD_INITIAL_CLUSTER_STATE existing", "n1, n2 and n3 elect a leader."),
        ("comment ETCD_LISTEN_PEER_URLS", "n3 finds no leader."),
        ("set ETCD_LISTEN_PEER_URLS http://10.0.0.9:2380", "can't listen at 10.0.0.9"),
        ("left; set ETCD_INITIAL_CLUSTER [=,", "n3 doesn't start."),
    ],
)
def test_a_start_says_what_the_changed_files_do(moves: str, words: str) -> None:
    board = learn_screen("etcd-from-zero").play.lesson.boards["files"]

    for move in f"{moves}; start".split("; "):
        word, _, rest = move.partition(" ")
        (board,) = board.move(word, rest)

    assert words in board.sheet().sentence


@pytest.mark.parametrize(("more", "has_crashed"), [("", False), ("{restart: n2}, {crash: n2}", True)])
async def test_only_a_node_that_has_run_is_drawn_as_crashed(more: str, has_crashed: bool) -> None:
    structure = "minutes: 1\nclusters: {c: {nodes: 3}}\nsteps: [{read: a, do: [{crash: {node: n2, never-ran: true}}, "
    play = LessonPlay(*small(structure + more + "]}]", "# A\nB\n## clusters\n### c\nC\n## a\nD\n"), Progress())

    async with showing(lambda: LearnScreen(play), WIDE) as (app, _):
        picture = words_in(app, "#cluster0")

    assert ("×" in picture, "not started" in picture) == (has_crashed, not has_crashed)


def test_a_command_that_comes_too_early_does_not_end_the_task_about_the_quota() -> None:
    play = LessonPlay(*open_lesson("etcd-from-zero"), Progress(), "quota")

    for move in ("defrag", "disarm", "put"):
        play.move(move)

    assert play.verdict is None
    assert "still too large" in play.boards[-1].sheet().sentence


@pytest.mark.parametrize(
    ("files", "words"),
    [
        ("2", ["n1 ← Thursday's backup mon tue wed thu fri", "n2 not restored yet", "Choose a file for n2."]),
        ("111", ["n3 ← n1's database mon tue wed thu fri", "the same keys", "lost four keys"]),
        ("232", ["n2 ← Tuesday's backup mon tue wed thu fri", "its nodes have different keys"]),
    ],
)
async def test_a_small_terminal_shows_the_keys_of_each_restored_node(files: str, words: list[str]) -> None:
    play = LessonPlay(*open_lesson("etcd-from-zero"), Progress(), "exam-restore-nodes")
    screen = LearnScreen(play)

    async with showing(lambda: screen, SMALL) as (app, pilot):
        for file in files:
            await pilot.press("r", file)
            if screen.show.is_playing:
                await pilot.press("n")
        shown = " ".join(words_on(app).split())

    assert [it for it in words if it not in shown] == []


@pytest.mark.parametrize(
    ("file", "kept", "missing"),
    [
        ("database", "mon", "tue wed thu fri"),
        ("tuesday", "mon tue", "wed thu fri"),
        ("thursday", "mon tue wed thu", "fri"),
    ],
)
def test_a_restored_node_lacks_the_keys_that_came_after_its_file(file: str, kept: str, missing: str) -> None:
    (board,) = open_lesson("etcd-from-zero")[0].boards["saved"].move("restore", file)

    assert [box.text for box in board.sheet().rows[-3][1:]] == [kept, missing]


@pytest.mark.parametrize(
    ("step", "keys", "words"),
    [
        (8, "", ["they can change the list", "The second problem", "Start n3", "member remove OLD_ID"]),
        (8, "4 2 1 3 enter", ["Right.", "=existing", "almost all entries.", "--endpoints"]),
        (10, "", ["Thursday's backup Thursday 504", "Your shop writes", "Goal:"]),
        (10, "r", ["n1's database (revision 501)"]),
        (11, "", ["connection refused", "at its first start", "This lesson is done."]),
    ],
)
async def test_the_last_steps_show_their_table_and_their_text_together(step: int, keys: str, words: list[str]) -> None:
    async with showing(lambda: screen_at("etcd-from-zero", step), SMALL) as (app, pilot):
        await pilot.press(*keys.split())
        shown = " ".join(words_on(app).split())

    assert [it for it in words if it not in shown] == []


def test_the_right_file_has_the_highest_revision_and_other_names_are_refused() -> None:
    board = open_lesson("etcd-from-zero")[0].boards["saved"]

    assert max(board.sheet().rows[1:4], key=lambda row: int(row[2].text))[0].text == "Thursday's backup"
    with pytest.raises(CommandError, match="one of these files"):
        board.move("restore", "monday")


def test_the_explanation_below_an_error_says_that_it_is_about_the_selected_line() -> None:
    (board,) = open_lesson("etcd-from-zero")[0].boards["file"].move("start", "")

    assert board.sheet().reason.startswith("▸ Selected line: ")


@pytest.mark.parametrize("go_on", ["enter", "n"])
async def test_a_key_shows_the_rest_of_a_long_explanation_before_it_leaves_the_step(go_on: str) -> None:
    lesson, words = open_lesson("etcd-from-zero")
    long = replace(words.steps["quota"], right="- Read this line.\n" * 10 + "- etcdctl alarm disarm")
    play = LessonPlay(lesson, replace(words, steps=words.steps | {"quota": long}), Progress(), "quota")
    screen = LearnScreen(play)

    async with showing(lambda: screen, SMALL) as (app, pilot):
        for key in "xcfap":
            await pilot.press(key)
            if screen.show.is_playing:
                await pilot.press("n")
        screen.pause.end()
        screen.update_views()
        await pilot.pause()
        assert "etcdctl alarm disarm" not in words_on(app)
        assert "read on" in words_on(app)
        await pilot.press(go_on)
        assert "etcdctl alarm disarm" in words_on(app)
        await pilot.press(go_on)

    assert play.step.id != "quota"
