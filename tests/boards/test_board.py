"""Boards in lessons, tried with the smallest possible one: a counter."""

from __future__ import annotations

from pathlib import Path

import pytest

from raftlab.boards import KINDS
from raftlab.boards.board import Board, Key
from raftlab.core.errors import CommandError, LessonError
from raftlab.documents import Reader
from raftlab.scene.sheet import Box, Sheet
from raftlab.session.lesson.check import check_lesson
from raftlab.session.lesson.play import LessonPlay
from raftlab.tui.learn import LearnScreen
from raftlab.tutor.progress import Progress
from tests.tui.screens import SMALL, WIDE, showing, words_in
from tests.tutor.small import small


class Counter(Board, frozen=True):
    number: int
    moves = ("add", "clear")

    @classmethod
    def read(cls, reader: Reader, folder: Path) -> Counter:
        return cls(reader.integer())

    def sheet(self) -> Sheet:
        return Sheet(f"Now {self.number}.", rows=tuple((Box(f"row {it}"),) for it in range(99)), cursor=60)

    def facts(self) -> dict[str, object]:
        return {"number": self.number}

    def controls(self) -> list[Key]:
        return [Key("p", "add", "add", "How many?", (("1", "one"), ("2", "two"))), Key("c", "clear", "clear")]

    def move(self, word: str, rest: str) -> list[Counter]:
        return [Counter(self.number + it + 1) for it in range(int(rest))]


STRUCTURE = """
minutes: 1
clusters: {three: {nodes: 3}}
boards: {sum: {counter: 0}, table: {logs: {A: [1, 3, 2]}}}
steps:
  - act: reach
    show: [sum]
    do: [{move: add 1}]
    allow: [add]
    goal: number == 3
    fail: {over: number > 3}
    hints: 1
    solution: [{move: add 2}]
    wrong: [{path: [{move: add 3}], leads-to: over}, {path: [{move: add 1}], leads-to: not-yet}]
  - predict: both
    show: [sum, three]
    options: [four, five]
    answer: five
    then: [{move: add 2}]
    shows: {sum: number == 5, three: leader is not None}
  - read: logs
    show: [table]
"""
HEADINGS = (
    "# Boards, ## clusters, ### three, ### sum, ### table, ## reach, ### goal, ### hint, ### right, ### wrong, "
    "### wrong over, ## both, ### question, ### option four, ### option five, ### right, ### wrong four, ## logs"
)
TEXT = "".join(f"{heading}\nAbout {heading.strip('# ')}.\n" for heading in HEADINGS.split(", "))


@pytest.fixture(autouse=True)
def counter(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(KINDS, "counter", f"{__name__}:Counter")


def test_a_board_goes_on_from_step_to_step_and_is_checked_like_a_cluster() -> None:
    assert check_lesson(*small(STRUCTURE, TEXT)) == []
    assert "doesn't become true" in check_lesson(*small(STRUCTURE.replace("== 5", "== 6"), TEXT))[0]
    assert "already reached" in check_lesson(*small(STRUCTURE.replace("== 3", "== 1"), TEXT))[0]


def test_only_the_moves_that_a_task_allows_can_be_made() -> None:
    play = LessonPlay(*small(STRUCTURE, TEXT), Progress())

    assert [key.key for key in play.board_keys] == ["p"]
    with pytest.raises(CommandError, match="`clear` here: this step allows add"):
        play.move("clear")


@pytest.mark.parametrize(
    ("right", "wrong", "message"),
    [
        ("number == 3", "leader == None", "can't use leader. This board offers number"),
        ("{move: add 1}", "{crash: n1}", "'sum' is a board"),
        ("[sum, three]", "[sum, table]", "only one board"),
        ("[sum, three]", "[three]", "a move needs a board"),
        ("{counter: 0}", "{}", "exactly one of these keys"),
    ],
)
def test_mistakes_about_boards_are_named(right: str, wrong: str, message: str) -> None:
    with pytest.raises(LessonError, match=message):
        small(STRUCTURE.replace(right, wrong), TEXT)


@pytest.mark.parametrize("size", [WIDE, SMALL])
async def test_a_learner_plays_a_board_with_its_own_keys(size: tuple[int, int]) -> None:
    play = LessonPlay(*small(STRUCTURE, TEXT), Progress())
    async with showing(lambda: LearnScreen(play), size) as (app, pilot):
        await pilot.press("c", "space", "m", "p", "1")
        assert "Now 2." in words_in(app, "#board")
        assert "▸ row 60" in words_in(app, "#board")
        assert "p add" in words_in(app, "#keys")

        await pilot.press("t", "p", "2", "n", "n", "2", "enter", "n", "n")
        await pilot.pause()

        assert "About table." in words_in(app, "#board")
        assert "┆ 1 ┆ ┆ 3 ┆ ┆ 2 ┆" in words_in(app, "#board")
