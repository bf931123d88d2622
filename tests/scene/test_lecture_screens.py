"""The hints for keys fit into the lecture's picture."""

from __future__ import annotations

from raftlab.scene.colours import DARK
from raftlab.scene.lecture.screens import LectureDrawing, LectureScreen
from raftlab.scene.measure import width_of


def test_many_hints_for_keys_get_smaller_and_all_fit() -> None:
    *_, last = LectureDrawing(DARK)._keys(LectureScreen(keys=tuple((key, "black screen") for key in "abcdefgh")))

    assert last.x + width_of(last.text, last.size) < 1920


def test_the_last_slide_has_the_promise_and_says_how_to_start_raftlab() -> None:
    texts = " ".join(it.text for it in LectureDrawing(DARK).frame(LectureScreen(rules=((8, "A rule."),))).moving)
    assert "scene 8 A rule." in texts

    assert "Once Raft commits an entry, every later leader has it." in texts
    assert "from your teacher. In this folder, type `make run`" in texts
    assert "In Search of an Understandable Consensus Algorithm" in texts


def test_the_red_label_stays_between_the_top_edge_and_the_sentence() -> None:
    box, _ = LectureDrawing(DARK)._modified_label()

    assert 20 <= box.y <= 62 - box.height
