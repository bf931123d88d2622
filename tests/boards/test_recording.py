"""Recordings, tried with those of the lesson about a real outage."""

from __future__ import annotations

from pathlib import Path

import pytest
from msgspec.structs import replace

from raftlab.boards.recorded_lines import read_lines
from raftlab.boards.recording import Files, Recording
from raftlab.core.errors import CommandError
from raftlab.session.lesson.play import LessonPlay
from raftlab.tui.learn import LearnScreen
from raftlab.tutor import open_lesson
from raftlab.tutor.progress import Progress
from tests.diagnose.test_outages import diagnosed
from tests.test_house import ROOT
from tests.tui.screens import SMALL, WIDE, showing, words_in


def at_step(step: str) -> LessonPlay:
    return LessonPlay(*open_lesson("a-real-outage"), Progress(), step)


def test_the_first_picture_does_not_speak_of_a_note() -> None:
    assert "note" not in repr(at_step("cut").boards[-1].sheet())


def test_the_summary_quotes_the_real_diagnosis() -> None:
    sheet = at_step("summary").boards[-1].sheet()

    answer = repr(diagnosed(*sorted(ROOT.glob("lessons/22-*/second/*.gz"))))

    assert len(sheet.rows) == 3
    assert all(text in answer for text in (sheet.sentence, *(row[1].text for row in sheet.rows)))


def test_a_line_keeps_its_time_although_the_previous_line_has_a_later_one() -> None:
    assert at_step("unknown").boards[-1].move("pick", "n1:155")[0].picked.time == "07:24:44.229"


def test_a_pre_candidate_is_no_follower() -> None:
    assert "n2: pre-candidate" in at_step("unknown").boards[-1].move("open", "n2:91")[0].sheet().sentence


def test_playing_shows_only_the_beats_so_far() -> None:
    sheets = [it.sheet() for it in at_step("repair").boards[-1].move("play", "n3:184")]

    assert len(sheets) == 2
    assert sheets[-1].rows[-2][-1].text == "(We repair the network.)"  # A line of n3 would look like the cause.
    assert [it.text for it in sheets[-1].rows[-1][1:]] == ["n3:", "became follower at term 6"]
    assert "MsgAppResp" not in repr(sheets)


@pytest.mark.parametrize(
    ("line", "nodes", "cuts"),
    [
        ("n3:101", [("old", 2), ("follower", 3), ("leader", 3)], (1,)),
        ("n3:184", [("candidate", 6), ("follower", 3), ("follower", 6)], ()),
    ],
)
def test_the_picture_follows_the_cursor(line: str, nodes: list[tuple[str, int]], cuts: tuple[int, ...]) -> None:
    act = at_step("cut").boards[-1].move("open", line)[0].sheet().act

    assert act is not None
    assert ([(it.role, it.term) for it in act.end.rows], act.end.cuts) == (nodes, cuts)


@pytest.mark.parametrize("size", [WIDE, SMALL])
async def test_after_a_wrong_line_the_learner_goes_on_from_there(size: tuple[int, int]) -> None:
    play = at_step("the-line")
    async with showing(lambda: LearnScreen(play), size) as (app, pilot):
        await pilot.press("3", "right", "down", "down", "enter")
        assert play.tries == 1
        assert "t retry" in words_in(app, "#keys")

        await pilot.press("enter", "up", "enter")

        assert play.passed


async def test_the_longest_line_is_whole_on_a_small_screen() -> None:
    lesson, words = open_lesson("a-real-outage")
    logs = sorted((ROOT / "tests" / "data" / "etcd" / "paused_leader-zap351").glob("n?.log.gz"))
    paused = Recording(Files(tuple(logs), "20:00:28.000", "20:00:31.340", {}, {}), is_open=True)
    task = next(replace(it, setup=()) for it in lesson.steps if it.id == "the-line")
    play = LessonPlay(replace(lesson, boards={"real": paused}, steps=(task,)), words, Progress())
    async with showing(lambda: LearnScreen(play), SMALL) as (app, pilot):
        await pilot.press("3", "down", "enter")

        assert "exceeded-duration=2.866390742s" in words_in(app, "#board")


def test_a_file_that_is_no_log_ends_in_a_message(tmp_path: Path) -> None:
    (tmp_path / "n1.log").write_text("hello")
    board = Recording(Files((tmp_path / "n1.log",), "00", "24", {}, {}))

    assert board.facts()["picked"] == ""
    assert "can't read this recording" in board.sheet().reason
    with pytest.raises(CommandError, match="can't read this recording"):
        board.move("open", "")


def test_a_follower_finds_a_conflict_only_after_the_leader_has_gone_back() -> None:
    lines = read_lines(tuple(sorted(ROOT.glob("lessons/22-*/outage/*.gz"))), "19:50:42.500")
    place = [it.name for it in lines].index("n1:260")

    assert "next=29" in lines[place - 1].text
