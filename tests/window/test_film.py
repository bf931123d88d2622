"""Pictures, films and storyboards in files."""

from __future__ import annotations

import re
import shutil
import subprocess
from pathlib import Path

import pygame
import pytest
from PIL import Image, ImageSequence, PdfParser

from raftlab.content import data_path
from raftlab.core.errors import RaftlabError
from raftlab.core.scenario import StoryLine
from raftlab.scene.colours import DARK, rgb
from raftlab.scene.drawing.frames import Frame
from raftlab.scene.shapes import Text
from raftlab.scene.show import Show
from raftlab.scene.story import recite, tell
from raftlab.session import Lane
from raftlab.session.handout import Page, Tile
from raftlab.session.part import Part
from raftlab.session.parts import lecture_parts
from raftlab.session.player import Player
from raftlab.window import film
from raftlab.window.film import check_export, export, storyboard
from raftlab.window.paint import Painter, _word
from tests.scene.shows import show

SIZE = (320, 180)


@pytest.fixture(scope="module")
def short() -> Show:
    """Two beats."""
    timeline = show("healthy-cluster").timeline
    return Show(tell(timeline, stop=timeline.postings("BecameLeader")[0] + 1))


def test_a_picture_shows_the_end_of_the_story(short: Show, tmp_path: Path) -> None:
    export(short, tmp_path / "end.png", DARK, SIZE)

    with Image.open(tmp_path / "end.png") as picture:
        assert picture.size == SIZE
        assert picture.getpixel((0, 0)) == rgb(DARK.ground)
        colours = picture.getcolors(SIZE[0] * SIZE[1]) or []
    assert rgb(DARK.crown) in {colour for _, colour in colours}


@pytest.mark.parametrize("ending", ["gif", "mp4"])
def test_a_film_is_as_long_as_the_story(ending: str, short: Show, tmp_path: Path) -> None:
    path, told = tmp_path / f"film.{ending}", list[float]()
    if ending == "mp4" and not shutil.which("ffprobe"):
        pytest.skip("this system has no ffmpeg")

    export(short, path, DARK, SIZE, 12, told.append)

    wanted_ms = sum(short.duration_ms(number) for number in range(len(short.beats)))
    if ending == "gif":
        with Image.open(path) as picture:
            shown_ms = sum(frame.info["duration"] for frame in ImageSequence.Iterator(picture))
    else:
        command = ["ffprobe", "-v", "error", "-show_entries", "format=duration", "-of", "csv=p=0", str(path)]
        shown_ms = float(subprocess.check_output(command)) * 1000
    assert shown_ms == pytest.approx(wanted_ms, abs=150)
    assert told == sorted(told)
    assert 0.9 < told[-1] <= 1


def part_of(story: Show, rule: str = "") -> Part:
    return Part("name", "Title", lambda: Player(Lane(story.timeline), story), rule)


@pytest.mark.soak
def test_a_storyboard_has_the_beats_of_all_scenes(short: Show, tmp_path: Path) -> None:
    storyboard([part_of(short)] * 3, tmp_path / "board.png", DARK)
    storyboard([part_of(short)] * 5, tmp_path / "board.pdf", DARK)

    rows = (3 * len(short.beats) + 1) // 2
    with Image.open(tmp_path / "board.png") as board:
        assert board.size == (2 * 960 + 3 * 40, rows * 580 + 40)
        assert board.getpixel((50, 50)) == board.getpixel((1050, 50)) == rgb(DARK.ground)
    pages = (tmp_path / "board.pdf").read_bytes().count(b"/Type /Page\n")
    assert pages == -(-5 * len(short.beats) // 10)


def test_a_pdf_has_its_text_at_the_painted_place(tmp_path: Path) -> None:
    chinese = "".join(map(chr, range(0x4E00, 0x4F00)))  # These characters need several alphabets.
    text = Text("text", 1, 220, 440, f"n1 (“leader”) has `x=1` {chinese}", 10, DARK.ink)
    tile = Tile(Frame([Text("hidden", 0, 0, 0, "secret", 10, DARK.ink)], [text]), width=960)
    film.write_pages([Page((1100, 1100), [(tile, (110, 110))])], tmp_path / "a.pdf")

    pdf = PdfParser.PdfParser(buf=(tmp_path / "a.pdf").read_bytes())
    page, copied = pdf.read_indirect(pdf.pages[0]), ""
    words = re.findall(rb"/(F\d+) .* (\S+) (\S+) Tm <(\w+)>", pdf.read_indirect(page.Contents).decode())
    for font, _, _, letters in words:
        table = pdf.read_indirect(pdf.read_indirect(page.Resources.Font[font]).ToUnicode).decode()
        meanings = dict(re.findall(rb"<(\w+)> <(\w+)>", table))
        copied += "".join(chr(int(meanings[it], 16)) for it in re.findall(b"..", letters))
    assert b" 3 Tr" in pdf.read_indirect(page.Contents).decode()  # The text is invisible.
    assert copied == text.text.replace("`", "")
    assert [round(float(it) * 25.4 / 72) for it in words[0][1:3]] == [20, 70]  # in mm from the lower left corner


def test_a_storyboard_has_each_answer_and_ends_with_the_rules(short: Show, tmp_path: Path) -> None:
    asking = Show(recite(short.timeline, [StoryLine(ask="Who?", options=("n1", "n2"), right=1)]))
    storyboard([part_of(asking, "A rule.")], tmp_path / "board.png", DARK)

    with Image.open(tmp_path / "board.png") as board:
        pictures = [board.crop((x, y, x + 960, y + 540)) for x, y in ((40, 40), (1040, 40), (40, 620))]
        assert board.getpixel((1990, 1710)) == rgb(DARK.ground)  # The rules are as large as four pictures.
    assert len({it.tobytes() for it in pictures}) == 3
    assert {it.getpixel((5, 5)) for it in pictures} == {rgb(DARK.ground)}


def test_the_storyboard_of_a_lecture_has_titles_labels_and_page_numbers(tmp_path, monkeypatch) -> None:
    painted: list[list[str]] = []
    monkeypatch.setattr(
        Painter, "paint", lambda _, frame, __: painted.append([it.text for it in frame.moving if isinstance(it, Text)])
    )
    parts = lecture_parts(data_path("lessons", "lecture", "lecture.yaml"))
    storyboard([parts[0], parts[10]], tmp_path / "board.pdf", DARK)

    def beside(text: str) -> list[str]:
        return next(it for it in painted if text in it)

    assert "An introduction to Raft" in painted[1]
    assert "Scene 1 of 1" in beside(parts[0].title)
    assert "Extra scene" in beside("New machines")
    summary = beside("What to remember about Raft")
    assert (parts[0].rule in summary, parts[10].rule in summary) == (True, False)
    at = painted.index(summary)
    assert painted[at - 1 : at + 3] == [["3"], summary, ["4"], beside("New machines")]
    sizes = re.findall(rb"/MediaBox \[ 0 0 (\d+)\S* (\d+)", (tmp_path / "board.pdf").read_bytes())
    assert set(sizes) == {(b"595", b"841")}  # A4, in points
    assert "Remember this rule" in beside(parts[0].rule)
    assert "modified Raft: a rule is off" in beside("One seat has two owners again.")
    assert "modified Raft: a rule is off" not in beside("One seat has two owners.")
    assert [it for it in painted if len(it) == 1] == [["1"], ["2"], ["3"], ["4"], ["5"]]


@pytest.mark.parametrize(
    ("name", "says"),
    [("film.avi", "must end in .png, .gif or .mp4"), ("film", "must end in"), ("none/film.gif", "no folder")],
)
def test_what_cannot_be_written_is_refused_at_once(name: str, says: str, tmp_path: Path) -> None:
    with pytest.raises(RaftlabError, match=says):
        check_export(tmp_path / name, film.ENDINGS)


def test_ffmpeg_says_why_a_film_fails(short: Show, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    program = tmp_path / "ffmpeg"
    program.write_text("#!/bin/sh\necho 'no such codec' >&2\necho 'giving up' >&2\nexit 1\n")
    program.chmod(0o755)
    monkeypatch.setattr(film, "_ffmpeg", lambda: str(program))

    with pytest.raises(RaftlabError, match="no such codec"):
        export(short, tmp_path / "film.mp4", DARK, SIZE, 5)
    assert not (tmp_path / "film.mp4").exists()


def test_a_huge_name_does_not_crash_pygame() -> None:
    pygame.font.init()
    font = pygame.font.Font(None, 20)

    assert _word(font, "W" * 20_000, "#000000").get_size() == _word(font, "W" * 2_000, "#000000").get_size()
