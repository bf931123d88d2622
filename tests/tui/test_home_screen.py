"""The way in: the home screen, and what is remembered."""

from __future__ import annotations

from pathlib import Path

import pytest

from raftlab.tui.chooser import Chooser
from raftlab.tui.debug import DebugScreen
from raftlab.tui.home import HomeScreen
from raftlab.tui.learn import LearnScreen
from raftlab.tui.prompt import Prompt
from raftlab.tui.recent import remember, remembered
from raftlab.tui.watch import WatchScreen
from raftlab.tutor.course import course
from raftlab.tutor.library import lesson_names
from raftlab.tutor.progress import Progress
from tests.tui.screens import SMALL, a_trace, showing, words_in, words_on

SIZES = ((140, 45), SMALL)


@pytest.mark.parametrize("size", SIZES)
async def test_every_lesson_can_be_reached_and_opened(size: tuple[int, int]) -> None:
    lessons = [lesson for group in course() for lesson in group.lessons]
    async with showing(HomeScreen, size) as (app, pilot):
        for lesson in lessons:
            assert lesson.title in words_in(app, "#lessons")
            assert f"Lesson {lesson.number}:" in words_in(app, "#about")
            assert lesson.summary[:30] in words_in(app, "#about")
            await pilot.press("down")
            await pilot.pause()
        await pilot.press("enter")
        await pilot.pause()

        assert isinstance(app.screen, LearnScreen)
        assert app.screen.play.lesson.name == lessons[-1].name


@pytest.mark.parametrize("size", SIZES)
async def test_the_next_lesson_to_do_is_chosen_under_its_group(size: tuple[int, int]) -> None:
    progress = Progress.open()
    for name in lesson_names()[:8]:
        progress.finish_lesson(name)
    async with showing(HomeScreen, size) as (app, pilot):
        shown = words_on(app)
        assert "8 of 25 lessons done" in shown
        canvas = app.screen.query_one("#lessons").canvas
        grounds = {line[2:4]: row[2][2] for line, row in zip(canvas.lines(), canvas.rows, strict=True)}
        assert grounds[" 4"] == grounds[" 8"] not in (grounds[" 3"], grounds["10"])
        assert "When things go wrong" in shown
        await pilot.press("enter")
        await pilot.pause()

        assert isinstance(app.screen, LearnScreen)
        assert app.screen.play.lesson.name == lesson_names()[8]


async def test_after_a_finished_lesson_the_next_one_is_chosen_although_earlier_ones_are_open() -> None:
    async with showing(HomeScreen) as (app, pilot):
        await pilot.press("enter")
        await pilot.pause()
        Progress.open().finish_lesson(lesson_names()[5])
        await pilot.press("q")
        await pilot.pause()
        await pilot.press("enter")
        await pilot.pause()

        assert app.screen.play.lesson.name == lesson_names()[6]


async def test_a_lesson_that_was_begun_says_how_far_one_is() -> None:
    async with showing(HomeScreen) as (app, pilot):
        await pilot.press("2", "enter")
        await pilot.pause()
        assert isinstance(app.screen, LearnScreen)
        app.screen.play.conclude()
        await pilot.press("n", "q")
        await pilot.pause()

        assert "step 2 of" in words_in(app, "#lessons")


async def test_two_digits_choose_a_lesson() -> None:
    async with showing(HomeScreen) as (app, pilot):
        await pilot.press("1", "2")
        await pilot.pause()

        assert "Lesson 12" in words_in(app, "#about")
        app.screen.show_cluster()
        assert "n3" in words_in(app, "#cluster")


@pytest.mark.parametrize(
    ("size", "keys", "has_nodes"),
    [
        ((140, 45), "", True),
        ((106, 28), "", True),
        ((106, 27), "", False),
        (SMALL, "", False),
        ((140, 45), "23", False),
    ],
)
async def test_the_preview_of_a_simulated_cluster_comes_with_a_legend(
    size: tuple[int, int], keys: str, has_nodes: bool
) -> None:
    async with showing(HomeScreen, size) as (app, pilot):
        await pilot.press(*keys)
        app.screen.show_cluster()
        await pilot.pause()
        shown = " ".join(words_on(app).split())

        assert ("▐▄█▄▌" in shown, "A crown marks" in shown, "isn't final yet." in shown) == (has_nodes,) * 3


async def test_a_click_opens_a_lesson() -> None:
    async with showing(HomeScreen) as (app, pilot):
        await pilot.click("#lessons", offset=(10, 2))
        await pilot.pause()

        assert isinstance(app.screen, LearnScreen)
        assert app.screen.play.lesson.name == lesson_names()[1]


async def test_watch_leads_on_and_q_leads_back() -> None:
    async with showing(HomeScreen) as (app, pilot):
        await pilot.press("w", "1")
        await pilot.pause()
        assert isinstance(app.screen, WatchScreen)
        await pilot.press("q")
        await pilot.pause()
        assert isinstance(app.screen, HomeScreen)


async def test_a_trace_is_opened_by_its_path_and_remembered(tmp_path: Path) -> None:
    path = a_trace(tmp_path)
    async with showing(HomeScreen) as (app, pilot):
        await pilot.press("d")
        await pilot.pause()
        assert isinstance(app.screen, Prompt)
        app.screen.query_one("#prompt-input").value = str(tmp_path / "*.trace")  # type: ignore[attr-defined]
        await pilot.press("enter")
        await pilot.pause()
        assert isinstance(app.screen, DebugScreen)
        await pilot.press("q", "d")
        await pilot.pause()

        assert remembered().recent == ((str(path),),)
        assert isinstance(app.screen, Chooser)


async def test_a_path_that_isnt_there_is_refused_where_it_was_typed() -> None:
    async with showing(HomeScreen) as (app, pilot):
        await pilot.press("d", *"nowhere", "enter")
        await pilot.pause()

        assert isinstance(app.screen, Prompt)
        assert "no file" in str(app.screen.query_one("#prompt-hint").render())


async def test_the_theme_is_kept() -> None:
    async with showing(HomeScreen) as (app, pilot):
        await pilot.press("T")
        assert app.theme == "raftlab-light"

    async with showing(HomeScreen) as (app, _pilot):
        assert app.theme == "raftlab-light"


def test_a_home_that_takes_no_files_is_no_reason_to_stop(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "file").write_text("no folder")
    monkeypatch.setenv("RAFTLAB_STATE_DIR", str(tmp_path / "file"))

    remember(theme="light")

    assert remembered().theme == "dark"


def test_a_broken_memory_is_as_good_as_none() -> None:
    from raftlab.tui.recent import state_file

    remember(theme="light", opened=("a.trace",))
    assert remembered().theme == "light"
    state_file().write_text("{nonsense")

    assert remembered().recent == ()
    assert remembered().theme == "dark"


@pytest.mark.parametrize(("key", "arrow"), [("home", "↓"), ("end", "↑")])
async def test_the_list_counts_hidden_lessons_and_not_lines(key: str, arrow: str) -> None:
    async with showing(HomeScreen, SMALL) as (app, pilot):
        await pilot.press(key)
        await pilot.pause()
        shown = words_in(app, "#lessons")

    hidden = sum(lesson.title not in shown for group in course() for lesson in group.lessons)
    assert f"{arrow} {hidden} more" in shown


async def test_the_first_help_has_no_words_from_late_lessons() -> None:
    async with showing(HomeScreen) as (app, pilot):
        await pilot.press("question_mark")
        text = " ".join(piece.text for line in app.screen.lines() for piece in line)

    assert "the leader" in text
    assert not any(word in text for word in ("PreVote", "voter", "breakpoint", "term"))


async def test_the_help_keeps_the_chosen_lesson_and_ends_its_number() -> None:
    async with showing(HomeScreen) as (app, pilot):
        await pilot.press("2", "question_mark", "escape")
        await pilot.pause()
        assert "Lesson 2:" in words_in(app, "#about")

        await pilot.press("1")
        await pilot.pause()
        assert "Lesson 1:" in words_in(app, "#about")


async def test_no_title_is_cut_if_the_list_gets_its_width_late() -> None:
    async with showing(HomeScreen) as (app, pilot):
        await pilot.pause()
        app.screen.query_one("#lessons").styles.width = 36
        await pilot.pause()

        assert "Why a log? " in words_in(app, "#lessons")
