"""The check of lessons: those that ship pass it, and each way in which a lesson can be wrong is caught."""

from __future__ import annotations

import json
from functools import reduce
from pathlib import Path

import pytest
from click.testing import CliRunner

from raftlab.cli.lessons import command
from raftlab.content import data_path
from raftlab.core.errors import LessonError
from raftlab.session.lesson.check import check_lesson
from raftlab.tutor import lesson_names, open_lesson
from raftlab.tutor.lesson_file import read_lesson
from raftlab.tutor.steps import ActStep, ReadStep
from raftlab.tutor.steps.questions import QuestionStep
from tests.tutor.small import STRUCTURE, TEXT, small


def test_the_course_is_complete_and_in_order() -> None:
    names = lesson_names()

    assert len(names) == 25
    assert (names[0], names[1], names[-1]) == ("why-logs", "quorum-math", "final-exam")


@pytest.mark.parametrize("name", lesson_names())
def test_a_lesson_that_ships_can_be_solved_and_only_so(name: str) -> None:
    assert check_lesson(*open_lesson(name)) == []


@pytest.mark.parametrize("name", lesson_names()[:-1])
def test_a_lesson_lets_the_learner_act_and_ends_with_exam_questions(name: str) -> None:
    lesson, _ = open_lesson(name)

    assert 7 <= len(lesson.steps) <= 13
    assert any(isinstance(step, ActStep) for step in lesson.steps)
    tasks = (step for step in lesson.steps if step.allow and step.id != "quota")  # There, no mistake ends the try.
    assert all(len({it.leads_to for it in step.wrong} - {"not-yet"}) >= 2 for step in tasks)
    exam = [step for step in lesson.steps if not isinstance(step, ReadStep)][-2:]  # a summary can follow
    assert any(step.id.startswith("exam-") for step in exam)


def test_the_last_lesson_is_the_exam_and_mostly_asks() -> None:
    lesson, _ = open_lesson(lesson_names()[-1])

    assert sum(isinstance(step, QuestionStep) for step in lesson.steps) >= 12


def test_a_short_log_solves_the_vote_task_although_an_even_shorter_log_votes_for_it() -> None:
    lesson, words = open_lesson("vote-rule")
    assert lesson.folder is not None
    structure = (lesson.folder / "lesson.yaml").read_text("utf-8")
    usual = 'solution: [{propose: "y=4"}, {wait: 200ms}, {crash: n2},'
    only_on_n2 = (
        'solution: [{partition: [[n1], [n2], [n3]]}, {propose: "y=4"}, {crash: n2}, {restart: n2}, '
        "{timer: {node: n2, after: 10ms}},"
    )
    assert usual in structure

    changed = read_lesson(structure.replace(usual, only_on_n2), lesson.name, lesson.file)

    assert check_lesson(changed, words) == []


@pytest.mark.parametrize(
    ("name", "usual", "unusual"),
    [
        # The side without n1 elects a second leader, but the entry goes to n1.
        (
            "quorum-math",
            '{crash: n3}\n      - {propose: "x=2"}',
            '{wait: 1s}\n      - {crash: n3}\n      - {propose: {text: "x=2", node: n1}}',
        ),
        # Node f can't reach crashed nodes.
        (
            "figure-7",
            "{partition: [[f], [g, a]]}\n      - {propose",
            "{crash: g}\n      - {crash: a}\n      - {propose",
        ),
    ],
)
def test_an_unusual_solution_solves_the_task(name: str, usual: str, unusual: str) -> None:
    lesson, words = open_lesson(name)
    assert lesson.folder is not None
    structure = (lesson.folder / "lesson.yaml").read_text("utf-8")
    assert structure.count(usual) == 1

    changed = read_lesson(structure.replace(usual, unusual), lesson.name, lesson.file)

    assert check_lesson(changed, words) == []


def test_the_small_lesson_is_right() -> None:
    assert check_lesson(*small()) == []


WRONG = [
    ("until: leader is not None", "until: leader is not None\n    beats: [snap.take]", "can't show what `beats` names"),
    ("until: leader is not None", "until: leader is None", "leader: the goal is already reached"),
    (
        "goal: max(n.last_index for n in up) > commit\n    holds-for: 1s",
        "goal: commit >= 1",
        "stop-it: the goal is already reached",
    ),
    (
        "goal: max(n.last_index for n in up) > commit",
        "goal: leader is not None",
        "stop-it: the student can solve the step without any action",
    ),
    ("until: leader is not None", "until: commit >= 1", "leader: `commit >= 1` doesn't become true in time"),
    ("fail: {no-leader: leader is None}", "fail: {no-leader: len(up) < 2}", "can't check the later steps"),
    ("shows: commit >= 1", "shows: commit >= 9", "crash-one: `commit >= 9` doesn't become true in time"),
    ("shows: commit >= 1", "shows: leader is not None", "crash-one: the goal is already reached"),
    ('[{crash: follower-1}, {propose: "x=2"}]\n', '[{propose: "x=2"}]\n', "doesn't become true in time"),
    ('[{crash: follower-1}, {propose: "x=2"}]\n', "[{crash: leader}]\n", "the solution leads to 'no-leader'"),
    (
        '{path: [{propose: "x=2"}], leads-to: late}',
        '{path: [{crash: follower-1}, {propose: "x=2"}], leads-to: late}',
        "stop-it: wrong path 2 leads to 'the goal', not to 'late'",
    ),
    ("path: [{crash: leader}], leads-to: no-leader", "path: [{crash: leader}], leads-to: late", "leads to 'no-leader'"),
    ("    allow: [crash, propose]", "    allow: [propose]", "stop-it: you can't use `crash` here"),
    ("[{crash: follower-1}, {propose: \"x=2\"}]\n", "[{restart: n1}]\n", "you can't use `restart` here"),
    ("  - act: stop-it\n", "  - act: stop-it\n    do: [{resume: n1}]\n",
     "stop-it: this command needs a node that is paused"),
]  # fmt: skip


@pytest.mark.parametrize(("right", "wrong", "problem"), WRONG)
def test_a_lesson_that_is_wrong_is_caught(right: str, wrong: str, problem: str) -> None:
    assert right in STRUCTURE

    problems = check_lesson(*small(STRUCTURE.replace(right, wrong, 1)))

    assert any(problem in each for each in problems), problems
    assert all(each.startswith("lesson.yaml:") for each in problems)


def run(*arguments: str) -> tuple[int, str]:
    result = CliRunner().invoke(command, arguments, catch_exceptions=False)
    return result.exit_code, result.output


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    """A lesson of somebody's own."""
    home = tmp_path / "07-mine"
    home.mkdir()
    (home / "lesson.yaml").write_text(STRUCTURE, "utf-8")
    (home / "text.en.md").write_text(TEXT, "utf-8")
    return home


def test_lessons_are_listed(folder: Path) -> None:
    code, output = run("--format", "json", "quorum-math", str(folder))

    rows = json.loads(output)
    assert code == 0
    assert [row["name"] for row in rows] == ["quorum-math", "mine"]
    assert rows[1] == {"name": "mine", "title": "A small lesson", "steps": 5, "done": 0}


def test_a_folder_of_ones_own_is_checked(folder: Path) -> None:
    code, output = run("--check", "--format", "json", str(folder))
    [row] = json.loads(output)
    assert (code, row["name"], row["ok"], row["problems"]) == (0, "mine", True, [])

    (folder / "lesson.yaml").write_text(STRUCTURE.replace("is not None", "is None", 1), "utf-8")
    code, output = run("--check", str(folder))
    assert code == 1
    assert "the goal is already reached" in output

    (folder / "lesson.yaml").write_text("minutes: x", "utf-8")
    code, output = run("--check", "--format", "json", str(folder))
    [row] = json.loads(output)
    assert (code, row["ok"]) == (1, False)
    assert len(row["problems"]) == 3

    (folder / "lesson.yaml").write_bytes(b"\xff\xfe")
    code, output = run("--check", str(folder))
    assert code == 1
    assert "isn't text in UTF-8" in output


def test_a_lesson_that_is_not_there() -> None:
    with pytest.raises(LessonError, match="Did you mean 'quorum-math'"):
        open_lesson("qourum-math")
    with pytest.raises(LessonError, match="Did you mean"):
        run("--check", "qourum-math")
    with pytest.raises(LessonError, match=r"there is no lesson\.yaml in this folder"):
        open_lesson(str(data_path("lessons")))


def test_a_translation_is_one_file(folder: Path) -> None:
    (folder / "text.zh.md").write_text(TEXT.replace("# A small lesson", "# 一个小课"), "utf-8")

    assert open_lesson(str(folder), "zh")[1].title == "一个小课"
    assert open_lesson(str(folder), "fr")[1].title == "A small lesson"


def test_the_digits_of_the_last_door_need_no_spaces() -> None:
    step = next(it for it in open_lesson("final-exam")[0].steps if it.id == "lock")

    assert reduce(step.type_key, "3423", "") == "3 4 2 3"
