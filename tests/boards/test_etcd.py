"""The boards of the lesson about etcd, and its nodes that never ran."""

from __future__ import annotations

import pytest

from raftlab.session.lesson.play import LessonPlay
from raftlab.tui.learn import LearnScreen
from raftlab.tui.starting import learn_screen
from raftlab.tutor.library import open_lesson
from raftlab.tutor.progress import Progress
from tests.tui.screens import WIDE, showing, words_in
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


def test_the_explanation_below_an_error_says_that_it_is_about_the_selected_line() -> None:
    (board,) = open_lesson("etcd-from-zero")[0].boards["file"].move("start", "")

    assert board.sheet().reason.startswith("▸ Selected line: ")
