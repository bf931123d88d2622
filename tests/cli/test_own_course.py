"""A teacher's own course, and progress that moves between computers."""

from __future__ import annotations

import errno
from pathlib import Path
from unittest.mock import Mock

import pytest
from click.testing import CliRunner

from raftlab.cli import main
from raftlab.tui.starting import learn_screen
from raftlab.tutor import open_lesson
from raftlab.tutor.course import course, lesson_after
from raftlab.tutor.progress import FirstTry, Progress, StepRecord
from tests.tui.screens import showing, words_in


@pytest.fixture(autouse=True)
def in_an_empty_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def run(line: str, code: int = 0) -> str:
    result = CliRunner().invoke(main, line.split(), catch_exceptions=False)
    assert result.exit_code == code, result.output
    return result.output


def test_a_new_lesson_is_the_example_of_the_guide_and_passes_the_check() -> None:
    assert "raftlab learn --lessons mine first" in run("lessons --lessons mine --new first")

    assert run("lessons --lessons mine --check").startswith("ok   first")
    guide = (Path(__file__).parents[2] / "docs/writing-lessons.md").read_text("utf-8")
    assert [file.read_text("utf-8") in guide for file in Path("mine/01-first").iterdir()] == [True, True]
    assert "choose another name" in run("lessons --lessons mine --new first", 2)
    assert "lower-case" in run("lessons --lessons mine --new ../up", 2)
    assert "no lessons in nowhere" in run("learn --lessons nowhere", 2)


def test_a_course_has_its_own_groups_order_and_progress() -> None:
    Progress.open().finish_lesson("commit")
    for name in ("reads", "commit", "third"):
        run(f"lessons --lessons mine --new {name}")
    Path("mine/course.yaml").write_text("Week 1: [third]")

    groups = [(group.title, [(it.number, it.name) for it in group.lessons]) for group in course()]

    assert groups == [("Week 1", [(1, "third")]), ("More lessons", [(2, "reads"), (3, "commit")])]
    assert (lesson_after("third").name, lesson_after("commit")) == ("reads", None)
    assert not Progress.open().lesson("commit").done
    Path("mine/course.yaml").write_text("Week 1: [third, fourth]")
    assert "course.yaml:1:17" in run("learn --lessons mine", 2)


async def test_a_saved_lesson_loads_again_at_the_same_step_and_a_mistake_is_shown() -> None:
    run("lessons --lessons mine --new first")
    text = Path("mine/01-first/text.en.md")
    async with showing(lambda: learn_screen("first")) as (app, pilot):
        await pilot.press("n", "n")
        for old, new, seen in (("a follower", "a friend", "a friend"), ("### question", "### quest", "text.en.md:")):
            text.write_text(text.read_text().replace(old, new))
            app.screen.reload()
            await pilot.pause()

            assert seen in words_in(app, "#text")
            assert app.screen.play.step.id == "one-crash"


def test_progress_that_is_imported_keeps_the_best_of_both() -> None:
    for step, credit in (("a", 3), ("b", 1), ("c", 2)):
        Progress.open().finish_step("commit", step, StepRecord(credit=credit))
    Progress.open().move_to("commit", "d")
    Progress.open().finish_lesson("reads")
    run("progress export mine.json")
    run("progress reset")
    for step in "ab":
        Progress.open().finish_step("commit", step, StepRecord(credit=2))
    assert sum(it.credit for it in Progress.open().lesson("commit").steps.values()) == 4

    run("progress import mine.json")

    progress = Progress.open()
    record = progress.lesson("commit")
    assert (sum(it.credit for it in record.steps.values()), record.at) == (7, "d")
    assert progress.lesson("reads").done


def test_a_reset_takes_only_the_named_lessons_and_each_reset_has_its_own_copy() -> None:
    for name in ("commit", "reads"):
        Progress.open().finish_lesson(name)

    first = run("progress reset 7").split()[-1]
    assert [it.done for it in Progress.open().lessons.values()] == [False, True]
    assert "There is no progress to reset." in run("progress reset 7")
    copy = run("progress reset").split()[-1]
    run(f"progress import {copy}")
    assert [it.done for it in Progress.open().lessons.values()] == [False, True]
    run(f"progress import {first}")

    assert [it.done for it in Progress.open().lessons.values()] == [True, True]


def test_a_reset_of_an_exam_keeps_each_answer_and_says_what_stays() -> None:
    for answer in (FirstTry("1", False), FirstTry("2", True)):
        Progress.open().note_try("final-exam", "lock", answer)
        said = run("progress reset final-exam")

        assert "report will always say" in said
        assert Progress(Path(said.split()[-1])).lesson("final-exam").first_tries == {"lock": answer}


@pytest.mark.parametrize("verb", ["export", "import"])
@pytest.mark.parametrize("is_hint", [False, True])
def test_a_right_answer_that_no_longer_counts_is_in_a_copy(verb: str, is_hint: bool) -> None:
    here, there = Progress.open(), Progress(Path("there.json").absolute())
    better, worse = (here, there) if verb == "import" else (there, here)
    better.note_try("final-exam", "lock", FirstTry("2", True))
    if is_hint:
        worse.note_hint("final-exam", "lock")
    worse.note_try("final-exam", "lock", FirstTry("1", is_hint))

    copy = run(f"progress {verb} there.json").split("Your old answers are in ")[1].removesuffix(".\n")

    assert Progress(Path(copy).absolute()).lessons == better.lessons
    assert "old answers" not in run(f"progress {verb} there.json")


@pytest.mark.parametrize("verb", ["export", "import"])
def test_another_kind_of_file_is_refused_and_stays(verb: str) -> None:
    Path("thesis.txt").write_text("mine")

    assert "Name another file" in run(f"progress {verb} thesis.txt", 2)
    assert Path("thesis.txt").read_text() == "mine"


@pytest.mark.parametrize(
    "query",
    [
        "n1.log > 1",
        "any(n.trem for n in up)",
        "any(a for a, b in leaders)",
        "[abs(1) for abs in [len]]",
        "[1 for n1.term in [1]]",
        "[event.gi_frame for event in [(n for n in up)]]",
        pytest.param("1+" * 5000 + "1", id="deep"),
    ],
)
def test_a_wrong_or_dangerous_query_is_refused_when_the_lesson_is_read(query: str) -> None:
    run("lessons --lessons mine --new first")
    file = Path("mine/01-first/lesson.yaml")
    file.write_text(file.read_text().replace("leader is not None", repr(query)))

    assert "lesson.yaml:9:12" in run("learn --lessons mine first", 2)


def test_a_damaged_lesson_does_not_hide_the_others() -> None:
    for name in ("first", "second"):
        run(f"lessons --lessons mine --new {name}")
    with Path("mine/01-first/lesson.yaml").open("a") as file:
        file.write(f"boards: {{old: {{recording: {{files: [{'a' * 300}]}}}}}}")

    output = run("lessons --lessons mine", 2)

    assert "there is no file" in output
    assert "second" in output


async def test_a_byte_order_mark_and_a_broken_link_do_not_stop_the_reload() -> None:
    run("lessons --lessons mine --new first")
    text = Path("mine/01-first/text.en.md")
    text.with_name("link").symlink_to("nowhere")
    async with showing(lambda: learn_screen("first")) as (app, _):
        text.write_text(text.read_text().replace("# ", "# New ", 1), "utf-8-sig")
        app.screen.reload()

        assert app.screen.play.words.title.startswith("New")


def test_a_lesson_outside_the_course_does_not_share_the_progress_of_a_lesson_with_its_name() -> None:
    run("lessons --new elections")

    own, built_in = open_lesson("01-elections")[0], open_lesson("elections")[0]

    assert own.name != built_in.name == open_lesson(str(built_in.folder))[0].name
    assert open_lesson(own.name)[0].minutes == own.minutes != built_in.minutes


def test_a_full_disk_leaves_no_half_lesson(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(Path, "write_bytes", Mock(side_effect=OSError(errno.ENOSPC, "full")))

    assert "01-first: the disk is full" in run("lessons --lessons mine --new first", 2)

    assert not list(Path("mine").iterdir())


def test_progress_on_standard_output_can_be_imported() -> None:
    Path("mine.json").write_text(run("progress export -"))

    run("progress import mine.json")


def test_the_printed_command_undoes_a_reset_in_a_teachers_course(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("RAFTLAB_STATE_DIR", "o'brien")
    run("lessons --lessons mine --new first")
    path = Path("o'brien/progress-mine.json")
    Progress(path).finish_lesson("first")

    undo = run("progress reset --lessons mine").split(": raftlab ")[1]
    CliRunner().invoke(main, undo, env={"RAFTLAB_LESSONS": None})

    assert Progress(path).lesson("first").done
