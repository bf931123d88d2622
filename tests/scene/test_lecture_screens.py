"""The hints for keys fit into the lecture's picture."""

from __future__ import annotations

from raftlab.scene.colours import DARK
from raftlab.scene.lecture_screens import LectureDrawing, LectureScreen
from raftlab.scene.measure import width_of


def test_many_hints_for_keys_get_smaller_and_all_fit() -> None:
    *_, last = LectureDrawing(DARK)._keys(LectureScreen(keys=tuple((key, "black screen") for key in "abcdefgh")))

    assert last.x + width_of(last.text, last.size) < 1920
