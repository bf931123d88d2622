"""The pages of a lecture's handout."""

from __future__ import annotations

from msgspec.structs import replace

from raftlab.content import data_path
from raftlab.scene.shapes import Text
from raftlab.session.handout import Page, handout_pages
from raftlab.session.parts import lecture_parts

LECTURE = data_path("lessons", "lecture", "lecture.yaml")


def words(page: Page) -> str:
    shapes = [it for tile, _ in page.tiles for it in (*tile.frame.still, *tile.frame.moving)]
    return " ".join(it.text for it in shapes if isinstance(it, Text))


def test_the_lecture_has_three_readable_pages_and_one_for_the_extra_scenes() -> None:
    parts = lecture_parts(LECTURE)

    pages = handout_pages(parts, "Title", "About")

    rules = [[number for number, it in enumerate(parts, 1) if it.rule in words(page)] for page in pages]
    assert rules == [[1, 2], [3, 4, 5], [6, 7, 8, 9], [10, 11, 12, 13]]
    assert "n2 is in both groups." in words(pages[1])  # Only the chosen picture of scene 4 has this label.
    texts = [it for page in pages for tile, _ in page.tiles for it in tile.frame.moving if isinstance(it, Text)]
    assert min(it.size for it in texts) >= 38  # These are 10 points.


def test_a_scene_without_a_chosen_picture_shows_its_last_step() -> None:
    part = replace(lecture_parts(LECTURE)[1], handout=())

    (page,) = handout_pages([part], "Title", "About")

    assert "So a term has at most one leader." in words(page)
