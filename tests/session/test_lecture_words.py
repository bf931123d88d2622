"""The lecture's captions and labels say who is meant, and don't seem to contradict each other."""

import pytest

from raftlab.content import data_path
from raftlab.scene.colours import DARK
from raftlab.scene.drawing.frames import Drawing
from raftlab.scene.lecture.screens import LectureDrawing
from raftlab.scene.shapes import Box, Text
from raftlab.session.parts import lecture_parts
from raftlab.session.presenter import Presenter
from tests.session.talks import scene_of
from tests.session.test_live_lecture import parts
from tests.session.test_presenter import press


def lecture_after(steps: int, keys: str = "") -> Presenter:
    it = Presenter(list(parts().values()))
    it.show_title()
    press(it, *["pagedown"] * steps, *keys.replace(">", "pagedown").split())
    return it


@pytest.mark.parametrize(
    ("steps", "keys", "words"),
    [
        (202, "1 c > > > >", "Earlier, nodes began to disagree about a committed entry."),
        (209, "4 c", "The lists of voters differ, so only some nodes count n4 for a majority."),
        (198, "x >", "But n3 has already applied"),
    ],
)
def test_a_caption_in_a_membership_change_is_clear(steps: int, keys: str, words: str) -> None:
    scene = scene_of(lecture_after(steps, keys))

    assert words in f"{scene.sentence} {scene.reason}"


def test_a_vote_keeps_its_arrow_while_the_voter_refuses_a_rival() -> None:
    scene = scene_of(lecture_after(27))

    assert "n4 says no" in scene.sentence
    assert {"arrow n5 n4 yes", "n4 vote", "n4 refusal"} <= {it.key for it in Drawing(DARK).frame(scene).still}


def test_the_hints_for_keys_leave_room_for_the_lists_of_voters() -> None:
    frame = LectureDrawing(DARK).frame(lecture_after(202, "1 c > > > >").view())
    shapes = {it.key: it for it in (*frame.still, *frame.moving)}
    voters, key = shapes["voters 0"], shapes["key x"]

    assert isinstance(voters, Text)
    assert isinstance(key, Box)
    assert key.y - voters.y >= 12


def test_the_two_rules_about_membership_changes_are_alternatives() -> None:
    single, joint = (it.rule for name, it in parts().items() if "members" in name)

    assert single.startswith("One safe way")
    assert joint.startswith("To replace voters in one change")


def test_the_notes_of_the_short_lecture_do_not_offer_a_shorter_lecture() -> None:
    notes = lecture_parts(data_path("lessons", "lecture", "lecture.yaml"), short=True)[-1].notes

    assert "If this is your last scene" in notes
    assert "26 minutes" not in notes
