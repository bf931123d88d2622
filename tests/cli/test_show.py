"""`raftlab show`, without a window."""

from __future__ import annotations

import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.cli.show import find_parts
from raftlab.content import data_path
from raftlab.window import window
from tests.cli.test_contract import raftlab


class FirstSceneBegins:
    """In place of a window: the first scene begins, and the teacher closes the window."""

    def __init__(self, *_: Any, on_new_part: Callable[[int], None], **__: Any) -> None:
        on_new_part(0)

    def run(self) -> None:
        pass


def test_the_first_frame_does_not_wait_for_all_other_scenarios(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SDL_VIDEODRIVER", "dummy")
    monkeypatch.setattr(window, "check_display", lambda: None)
    monkeypatch.setattr(window.Window, "run", window.Window.draw)
    monkeypatch.setattr("raftlab.session.parts.other_parts", lambda: pytest.fail("all scenarios were read"))

    assert CliRunner().invoke(main, ["show", "healthy-cluster"]).exit_code == 0


def test_the_notes_of_a_scene_are_printed_line_by_line(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(window, "check_display", lambda: None)
    monkeypatch.setattr(window, "Window", FirstSceneBegins)

    printed = CliRunner().invoke(main, ["show", "lecture"]).stdout.splitlines()

    assert printed[:2] == ["", "1. One seat, two owners (minute 0 to 3)"]
    assert any(it.startswith("- Begin without a greeting") for it in printed)
    assert max(map(len, printed)) <= 100
    assert len(printed) > 4


@pytest.mark.parametrize("before", [b"", b"scenes:\n"], ids=["a scenario", "a lecture"])
def test_a_file_that_is_not_utf_8_is_refused_with_its_line(before: bytes, tmp_path: Path) -> None:
    path = tmp_path / "latin.yaml"
    path.write_bytes(before + b"title: caf\xe9\n")

    said = raftlab("show", str(path), "--export", str(tmp_path / "x.png"), code=2).output

    assert said.startswith(f"raftlab: {path}:{before.count(10) + 1}: this file isn't text in UTF-8")


def test_an_export_of_a_lecture_says_that_it_has_only_the_first_scene(tmp_path: Path) -> None:
    said = raftlab("show", "lecture", "--short", "--size", "320x180", "--export", str(tmp_path / "x.png")).output

    assert "only the first scene" in said
    assert "--storyboard" in said


@pytest.mark.parametrize("bound", ["--from", "--to"])
@pytest.mark.parametrize(
    "what",
    [
        ("lecture",),
        ("elections",),
        (str(data_path("lessons", "lecture", "lecture.yaml")),),
        (str(data_path("lessons", "04-elections")),),
        (),
    ],
    ids=["the lecture", "a lesson", "a lecture's file", "a lesson's folder", "no name"],
)
def test_a_range_is_refused_where_there_are_several_scenes(
    what: tuple[str, ...], bound: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(window, "check_display", lambda: None)
    monkeypatch.setattr(window, "Window", FirstSceneBegins)

    said = raftlab("show", *what, bound, "1s", code=2).output

    assert "--from and --to work only with a scenario" in said


def test_a_lesson_with_the_name_of_a_scenario_opens_with_its_number() -> None:
    scenario, lesson = (find_parts(it, None, None, None, short=False) for it in ("figure-8", "11-figure-8"))

    assert len(scenario) == 1 < len(lesson)


def test_a_number_alone_opens_its_lesson() -> None:
    assert find_parts("11", None, None, None, short=False)[0].name == "two-crashes"


@pytest.mark.parametrize("option", ["--export a.png", "--export a.gif", "--export a.mp4", "--storyboard a.pdf"])
def test_only_an_earlier_picture_is_replaced(option: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    if option.endswith("mp4") and not shutil.which("ffmpeg"):
        pytest.importorskip("imageio_ffmpeg")
    path = Path(option.split()[1])
    arguments = ["show", "healthy-cluster", "--to", "300ms", "--size", "320x180", "--fps", "1", *option.split()]
    raftlab(*arguments)
    raftlab(*arguments)
    path.write_bytes(b"%PDF my thesis")

    assert "doesn't replace it" in raftlab(*arguments, code=2).output
    assert path.read_bytes() == b"%PDF my thesis"


def test_a_range_begins_with_the_first_event_at_its_time() -> None:
    (whole,) = find_parts("leader-crash", None, None, None, short=False)
    win = next(it for it in whole.begin().show.beats if it.kind == "elect.win")

    (part,) = find_parts("leader-crash", None, f"{win.at_us}us", None, short=False)

    assert win.position in [it.position for it in part.begin().show.beats if it.kind == "elect.win"]


@pytest.mark.parametrize("name", ["leader-crash", "lecture"])
def test_a_scenario_from_the_search_gets_no_notes_of_another_scene(name: str, monkeypatch: pytest.MonkeyPatch) -> None:
    def search(it: window.Window) -> None:
        for key in ("s", *"slow", "enter"):
            it.presenter.press(key)
        it.draw()

    monkeypatch.setenv("SDL_VIDEODRIVER", "dummy")
    monkeypatch.setattr(window, "check_display", lambda: None)
    monkeypatch.setattr(window.Window, "run", search)
    result = CliRunner().invoke(main, ["show", name])

    assert (result.exit_code, result.output) == (0, "")


def test_a_teacher_can_read_the_notes_without_a_window() -> None:
    result = CliRunner().invoke(main, ["show", "lecture", "--short", "--notes"])

    assert result.output.startswith("1. One seat, two owners\nPlanned time: ")
    assert (result.exit_code, result.output.count("Planned time: ")) == (0, 6)


def test_a_scenario_can_have_notes() -> None:
    result = CliRunner().invoke(main, ["show", "joint-consensus", "--notes"])

    assert result.exit_code == 0
    assert "Can n1 commit it?" in result.stdout


@pytest.mark.parametrize("notes", ['" "', r'"\n"'])
def test_blank_notes_count_as_no_notes(tmp_path: Path, notes: str) -> None:
    path = tmp_path / "blank.yaml"
    path.write_text(f"{data_path('lessons/scenarios/leader-crash.yaml').read_text()}notes: {notes}\n")

    result = CliRunner().invoke(main, ["show", str(path), "--notes"])

    assert (result.exit_code, result.stdout) == (2, "")
    assert "there are no notes to print" in result.stderr


@pytest.mark.parametrize("arguments", ["leader-crash", "lecture --export a.png"])
def test_notes_are_refused_for_a_scenario_without_notes_and_with_an_export(arguments: str) -> None:
    result = CliRunner().invoke(main, ["show", *arguments.split(), "--notes"])

    assert (result.exit_code, result.stdout) == (2, "")


def test_an_edited_handout_is_kept_as_a_copy(tmp_path: Path) -> None:
    lecture, pdf = tmp_path / "lecture.yaml", tmp_path / "a.pdf"
    lecture.write_text("title: A\nscenes: [{title: B, scenario: healthy-cluster, beats: [elect.win]}]")
    raftlab("show", str(lecture), "--handout", str(pdf))
    pdf.write_bytes(edited := pdf.read_bytes() + b"% my note")

    raftlab("show", str(lecture), "--handout", str(pdf))

    assert edited in [it.read_bytes() for it in tmp_path.glob("a*") if it != pdf]


def test_the_handout_of_the_short_lecture_has_two_pages(tmp_path: Path) -> None:
    raftlab("show", "lecture", "--short", "--handout", str(tmp_path / "a.pdf"))

    assert (tmp_path / "a.pdf").read_bytes().count(b"/Type /Page\n") == 2


@pytest.mark.parametrize(
    ("arguments", "says"),
    [
        ("leader-crash --handout a.pdf", "only a lecture"),
        ("lecture --handout a.png", "must end in .pdf"),
        ("lecture --handout a.pdf --storyboard a.pdf", "Use two commands"),
        ("lecture --handout a.pdf --notes", "Use two commands"),
        ("lecture --handout thesis.pdf", "doesn't replace it"),
    ],
)
def test_a_refused_handout_changes_no_file(arguments: str, says: str, tmp_path: Path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("thesis.pdf").write_text("mine")

    assert says in raftlab("show", *arguments.split(), code=2).output
    assert [it.read_text() for it in tmp_path.glob("*.p??")] == ["mine"]
