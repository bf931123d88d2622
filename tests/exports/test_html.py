"""The page tells a run in pictures, in any browser, without a network."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator
from functools import cache
from html import unescape
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner
from playwright.sync_api import Browser, Page, sync_playwright

import raftlab.exports
from raftlab.cli import main
from raftlab.core import events as e
from raftlab.exports.html import page
from raftlab.scene.measure import width_of
from raftlab.scene.show import Show
from raftlab.scene.story import tell
from raftlab.session.parts import scenario_part
from tests.exports.ranges import real, told
from tests.own_raft.lines import DOUBLE_VOTE, recording
from tests.scene.test_story import show
from tests.web.conftest import FASTEST_CHROMIUM

PAINTER = Path(raftlab.exports.__file__).parent / "page" / "painter.js"


@cache
def text_of(name: str) -> str:
    return page(show(name), name)


def data_of(text: str) -> dict[str, Any]:
    found = re.search(r'<script type="application/json" id="story">(.*?)</script>', text, re.DOTALL)
    assert found is not None
    return dict(json.loads(found[1]))


def test_each_beat_has_its_words_its_pictures_and_a_link() -> None:
    beats, data = show("figure-8").beats, data_of(text_of("figure-8"))

    assert [unescape(re.sub("</?code>", "`", beat["sentence"])) for beat in data["beats"]] == [
        beat.caption for beat in beats
    ]
    for layout in data["layouts"].values():
        assert len(layout["beats"]) == len(beats)
        assert all(place < len(layout["shapes"]) for beat in layout["beats"] for it in beat["pictures"] for place in it)
    assert [int(number) for number in re.findall(r'href="#beat=(\d+)"', text_of("figure-8"))] == [
        number + 1 for number in range(len(beats))
    ]


def test_the_page_shows_the_whole_map_of_links() -> None:
    layout = data_of(text_of("bridge-partition"))["layouts"]["wide"]

    boxes = [it for it in layout["shapes"] if it[0] == "Box" and it[1].endswith(" ground")]

    assert max(y + height for _, _, _, _, y, _, height, *_ in boxes) <= layout["top"] + layout["height"]


def test_a_real_clusters_page_names_the_lines_that_prove_it() -> None:
    assert re.search(r"<small>[^<]*n1\.log:\d+", page(Show(tell(real().timeline)), "a real cluster"))


def test_no_text_can_end_the_document_that_contains_it() -> None:
    evil = "</script><script>alert(1)</script><!--"
    timeline = told(e.InvariantBroken(0, "n1", None, None, "Election Safety", evil))

    text = page(Show(tell(timeline)), evil, [evil])

    assert evil not in text
    assert "alert(1)" in data_of(text)["beats"][0]["sentence"]


def test_a_page_is_small_and_needs_nothing_from_anywhere() -> None:
    text = text_of("figure-8")

    assert "http:" not in text
    assert "https:" not in text
    assert "default-src 'none'" in text
    assert len(text) < 200_000


# --- in a browser -----------------------------------------------------------------------------------------------------


@pytest.fixture(scope="module")
def chromium() -> Iterator[Browser]:
    if FASTEST_CHROMIUM is None:
        pytest.skip("Chromium is not installed")
    with sync_playwright() as playwright:
        yield playwright.chromium.launch(executable_path=FASTEST_CHROMIUM)


@pytest.fixture
def tab(chromium: Browser) -> Iterator[Page]:
    """Yield an empty tab. If its page has an error or uses the network, the test fails."""
    errors, addresses = [], []
    with chromium.new_page() as tab:
        tab.on("pageerror", lambda error: errors.append(str(error)))
        tab.on("console", lambda line: line.type == "error" and errors.append(line.text))
        tab.on("request", lambda request: addresses.append(request.url))
        yield tab
    assert errors == []
    assert [it for it in addresses if not it.startswith(("file:", "data:"))] == []


@pytest.fixture
def address(tmp_path: Path) -> str:
    (tmp_path / "story.html").write_text(text_of("figure-8"), "utf-8")
    return (tmp_path / "story.html").as_uri()


def test_a_text_fits_its_box_without_our_font(tab: Page) -> None:
    tab.add_script_tag(path=PAINTER)

    right_edge = tab.evaluate("""(() => {
      const pen = new OffscreenCanvas(600, 100).getContext("2d");
      write(pen, { text: "term 20", x: 0, y: 90, size: 100, colour: "red", align: "start", bold: true });
      return pen.getImageData(0, 60, 600, 1).data.findLastIndex(Boolean) / 4;
    })()""")

    assert 300 < right_edge <= width_of("term 20", 100, bold=True)


def test_keys_and_links_go_from_beat_to_beat(tab: Page, address: str) -> None:
    said = [beat.caption.replace("`", "") for beat in show("figure-8").beats]
    tab.goto(f"{address}#beat=3")
    assert tab.text_content("#sentence") == said[2]

    for key, number in (("ArrowRight", 3), ("PageDown", 4), ("PageUp", 3), ("End", len(said) - 1), ("Home", 0)):
        tab.keyboard.press(key)
        assert tab.text_content("#sentence") == said[number]
        assert tab.evaluate("location.hash") == f"#beat={number + 1}"


@pytest.mark.sample
@pytest.mark.parametrize(("caption", "count"), [("So entry 3", 2), ("Can n1 commit", 2), ("So n1 commits entry 3", 1)])
def test_a_slow_message_stays_in_the_picture(tab: Page, tmp_path: Path, caption: str, count: int) -> None:
    story = scenario_part("joint-consensus").open().show
    number = next(at for at, it in enumerate(story.beats, 1) if caption in it.sentence)
    (tmp_path / "story.html").write_text(page(story, "joint-consensus"), "utf-8")
    # The very first picture must be the right one, so no later frame runs.
    tab.add_init_script("""window.requestAnimationFrame = () => 0;
      const pen = CanvasRenderingContext2D.prototype;
      pen.clearRect = () => (window.written = []);
      pen.fillText = (text) => window.written.push(text);""")

    tab.goto(f"{(tmp_path / 'story.html').as_uri()}#beat={number}")

    assert tab.evaluate("window.written").count("old+new →") == count


def test_the_page_of_a_check_opens_at_the_broken_rule(tab: Page, tmp_path: Path) -> None:
    (tmp_path / "run.jsonl").write_text(recording(DOUBLE_VOTE))
    CliRunner().invoke(main, ["check", str(tmp_path / "run.jsonl"), "--html", str(tmp_path / "bug.html")])

    tab.goto((tmp_path / "bug.html").as_uri())

    assert tab.text_content("#sentence") == "a votes twice in term 1."


def test_a_question_is_answered_with_a_reason(tab: Page, address: str) -> None:
    number, beat = next((at, it) for at, it in enumerate(show("figure-8").beats, 1) if it.question is not None)
    assert beat.question is not None
    tab.goto(f"{address}#beat={number}")

    tab.evaluate("document.querySelectorAll('#options button')[0].click()")

    reason = beat.question.because.replace("`", "")
    assert tab.evaluate("document.getElementById('reason').textContent") == f"Not quite. {reason}"


def test_a_seventh_option_has_a_letter(tab: Page, tmp_path: Path) -> None:
    number = next(at for at, it in enumerate(show("figure-8").beats, 1) if it.question is not None)
    text = re.sub(r'"options": ?\[', '"options":[' + '"more",' * 7, text_of("figure-8"))
    (tmp_path / "more.html").write_text(text, "utf-8")

    tab.goto(f"{(tmp_path / 'more.html').as_uri()}#beat={number}")

    assert tab.evaluate("document.querySelectorAll('#options button')[6].textContent").split() == ["G", "more"]


def test_a_line_changes_its_style_in_one_step(tab: Page) -> None:
    tab.add_script_tag(path=PAINTER)
    styles = "[0.25, 0.75].map((part) => between([{ style: 0 }], [{ style: 2 }], part)[0].style)"

    assert tab.evaluate(styles) == [0, 2]


@pytest.mark.parametrize(
    ("width", "height", "least"), [(360, 800, 320), (820, 1180, 700), (1366, 660, 600), (1920, 980, 1100)]
)
def test_the_picture_fits_on_every_screen(tab: Page, address: str, width: int, height: int, least: int) -> None:
    tab.set_viewport_size({"width": width, "height": height})
    tab.goto(address)

    assert tab.evaluate("document.documentElement.scrollWidth") <= width
    assert tab.evaluate("document.getElementById('picture').clientWidth") >= least
    assert tab.evaluate("document.getElementById('picture').getBoundingClientRect().bottom") < height - 60


def test_a_clicker_fills_the_screen_and_makes_it_black(tab: Page, address: str) -> None:
    tab.set_viewport_size({"width": 1280, "height": 720})
    tab.goto(f"{address}#beat=3")

    tab.keyboard.press("F5")
    assert tab.evaluate("document.getElementById('picture').clientWidth") > 1100
    for key, seen in ((".", "hidden"), ("PageDown", "visible")):
        tab.keyboard.press(key)
        assert tab.evaluate("getComputedStyle(document.querySelector('main')).visibility") == seen
    tab.keyboard.press("Escape")

    assert tab.evaluate("document.getElementById('picture').clientWidth") < 1100
    assert tab.evaluate("location.hash") == "#beat=3"


def test_the_page_of_a_scenario_lists_later_steps_only_on_paper(tab: Page, tmp_path: Path) -> None:
    CliRunner().invoke(main, ["export", "figure-8", "-o", str(tmp_path / "story.html")])

    tab.goto(f"{(tmp_path / 'story.html').as_uri()}#beat=3")
    assert tab.locator("#beats li:visible").count() == 3

    tab.emulate_media(media="print")
    assert tab.locator("#beats li:visible").count() == len(show("figure-8").beats)
