"""The learner repairs a follower's hidden log."""

import pytest

from raftlab.boards.repair import Repair


@pytest.mark.parametrize(
    ("sent", "log", "shown"),
    [
        ("43", (1, 2, 2), ["?", "no", "no", "?"]),
        ("1", (1, 2, 2), ["t1", "?", "?", "?"]),
        ("24", (1, 3), ["t1", "t3", "", ""]),
        ("232", (1, 3, 3), ["t1", "t3", "t3", ""]),
    ],
)
def test_the_follower_deletes_entries_only_at_a_conflict(sent: str, log: tuple[int, ...], shown: list[str]) -> None:
    board = Repair((1, 3, 3, 3), (1, 2, 2))

    for index in sent:
        (board,) = board.move("send", index)

    assert (board.follower, [it.text for it in board.sheet().rows[3][1:]]) == (log, shown)


@pytest.mark.parametrize(("sent", "shown"), [(0, ["", "check"]), (1, ["send", ""]), (2, ["check", "send"])])
def test_the_board_marks_the_checked_entry_and_the_sent_entry(sent: int, shown: list[str]) -> None:
    assert [it.text for it in Repair((1, 3), (1, 2), sent=sent).sheet().rows[2][1:]] == shown
