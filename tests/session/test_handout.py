"""The pages of a lecture's handout."""

from __future__ import annotations

import re
from itertools import pairwise

import pytest
from msgspec.structs import replace

from raftlab.content import data_path
from raftlab.scene.places import WIDTH
from raftlab.scene.shapes import Path, Text
from raftlab.session.handout import DOTS_PER_MM, Page, handout_pages
from raftlab.session.parts import lecture_parts

LECTURE = data_path("lessons", "lecture", "lecture.yaml")


def words(page: Page) -> str:
    shapes = [it for tile, _ in page.tiles for it in (*tile.frame.still, *tile.frame.moving)]
    return " ".join(it.text for it in shapes if isinstance(it, Text))


@pytest.fixture(scope="module")
def pages() -> list[Page]:
    return handout_pages(lecture_parts(LECTURE), "Title", "About")


def test_the_lecture_has_three_readable_pages_and_one_for_the_extra_scenes(pages: list[Page]) -> None:
    parts = lecture_parts(LECTURE)

    rules = [[number for number, it in enumerate(parts, 1) if it.rule in words(page)] for page in pages]
    assert rules == [[1, 2], [3, 4, 5, 6], [7, 8, 9], [10, 11, 12, 13]]
    assert "n2 is in both frames." in words(pages[1])  # Only the chosen picture of scene 4 has this label.
    texts = [it for page in pages for tile, _ in page.tiles for it in tile.frame.moving if isinstance(it, Text)]
    assert min(it.size for it in texts) >= 38  # These are 10 points.


def test_a_scene_without_a_chosen_picture_shows_its_last_step() -> None:
    part = replace(lecture_parts(LECTURE)[1], handout=())

    (page,) = handout_pages([part], "Title", "About")

    assert "So a term has at most one leader." in words(page)


def test_a_scene_without_a_rule_keeps_its_last_sentence() -> None:
    part = lecture_parts(LECTURE)[1]

    (page,) = handout_pages([replace(part, handout=(), rule="")], "Title", "About")

    assert part.rule in words(page)


def test_a_line_with_skip_does_not_count_as_a_picture(tmp_path) -> None:
    beats = "[{skip: elect.votes}, {see: elect.win, handout: Chosen}, {at: 2s, say: Later}]"
    (path := tmp_path / "a.yaml").write_text(
        f"title: A\nscenes: [{{title: B, scenario: leader-crash, beats: {beats}}}]"
    )

    (part,) = lecture_parts(path)

    assert [part.begin().whole_show().beats[at].kind for at, _ in part.handout] == ["elect.win"]


def test_a_long_text_gets_smaller_type_and_stays_beside_its_picture() -> None:
    part = replace(lecture_parts(LECTURE)[1], handout=((0, "word " * 200),))

    tile, _ = handout_pages([part], "Title", "About")[0].tiles[-1]

    assert max(it.y for it in tile.frame.moving if isinstance(it, Text)) < tile.height


def test_nothing_is_covered_or_cut_off(pages: list[Page]) -> None:
    for page in pages:
        spans = sorted((top, top + tile.height) for tile, (_, top) in page.tiles)
        assert all(upper[1] <= lower[0] for upper, lower in pairwise(spans))
        assert spans[-1][1] <= page.size[1] - 8 * DOTS_PER_MM
        for tile, _ in page.tiles:
            assert all(0 < it.y < tile.height for it in (*tile.frame.still, *tile.frame.moving) if isinstance(it, Text))


def test_the_pictures_have_a_legend_and_their_own_texts(pages: list[Page]) -> None:
    assert "Each circle is a node." in words(pages[0])
    assert "This is Figure 8" in words(pages[2])
    assert words(pages[2]).count("8. An entry from an older term") == 1
    assert words(pages[1]).count("Sold tickets:") == 4  # The fifth picture has only example logs.


def test_no_crown_touches_a_partition_line(pages: list[Page]) -> None:
    for tile, _ in pages[3].tiles[2:5]:
        ys = {it.key: it.points[1::2] for it in tile.frame.still if isinstance(it, Path)}
        assert min(ys["n3 crown"]) > ys["cut 2"][0] + 3


def test_no_tile_cuts_off_the_lists_of_voters_or_the_tickets(pages: list[Page]) -> None:
    for tile, _ in pages[3].tiles[2:5]:
        texts = {it.key: it for it in tile.frame.still if isinstance(it, Text)}

        assert texts["voters 0"].y > texts["voters 0"].size * 0.8
        assert (texts["tickets"].y + 8) * tile.width / WIDTH < tile.height


@pytest.mark.parametrize("name", ["RequestVote", "AppendEntries", "Log Matching", "Leader Completeness"])
def test_the_handout_has_the_names_that_students_need_for_the_paper(pages: list[Page], name: str) -> None:
    assert any(name in words(it) for it in pages)


def test_no_line_of_a_paragraph_looks_like_an_item_of_a_list(pages: list[Page]) -> None:
    texts = [it for page in pages for tile, _ in page.tiles for it in tile.frame.moving if isinstance(it, Text)]
    assert not [it.text for it in texts if it.x and re.match(r"\d+\.", it.text)]
