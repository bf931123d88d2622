"""An exam: its kinds of questions, its first tries, and the report."""

from __future__ import annotations

from functools import cache
from itertools import permutations
from pathlib import Path

import pytest
from click.testing import CliRunner
from msgspec.structs import replace

from raftlab.cli.progress import command
from raftlab.core.errors import CommandError, LessonError
from raftlab.session.lesson.check import check_lesson
from raftlab.session.lesson.play import LessonPlay
from raftlab.tui.home import HomeScreen
from raftlab.tui.learn import LearnScreen
from raftlab.tutor import Progress, course, open_lesson
from raftlab.tutor.course import Entry
from raftlab.tutor.exam import questions, result_sheet, where_to_learn
from raftlab.tutor.progress import FirstTry, LessonRecord, StepRecord
from tests.tui.screens import SMALL, showing, words_on
from tests.tutor.small import STRUCTURE, play, small

EXAM = STRUCTURE.replace("    answer:", "    taught-in: elections\n    answer:")
opened = cache(open_lesson)


def final_exam(at: str, progress: Progress | None = None) -> LessonPlay:
    return LessonPlay(*opened("final-exam"), progress or Progress(), at)


def marks(it: LessonPlay) -> list[str]:
    return [question.mark for question in questions(it.lesson, it.progress.lesson(it.lesson.name))]


@pytest.mark.parametrize(
    ("keys", "mark"), [("", "right"), ("1", "wrong"), ("12", "wrong"), ("h", "hint"), ("s", "shown"), ("2h", "right")]
)
def test_the_first_try_stays_when_the_learner_leaves_and_plays_again(tmp_path: Path, keys: str, mark: str) -> None:
    for pressed in (keys, "2"):
        it = play(Progress(tmp_path / "progress.json"), at="quorum", structure=EXAM)
        it.reset()
        for key in pressed:
            if key.isdigit():
                it.answer(key)
            else:
                {"h": it.hint, "s": it.show_solution}[key]()

    assert marks(it) == [mark, "open"]


def test_a_prediction_counts_before_the_cluster_shows_the_result() -> None:
    it = play(at="crash-one", structure=EXAM)
    it.answer("stops")

    assert marks(it) == ["open", "wrong"]


@pytest.mark.parametrize("answers", ["12", "21"])
def test_an_import_keeps_a_wrong_first_try_and_a_reset_is_noted(tmp_path: Path, answers: str) -> None:
    here, there = (play(at="quorum", structure=EXAM) for _ in answers)
    here.answer(answers[0])
    there.answer(answers[1])
    there.progress.export(tmp_path / "there.json")

    here.progress.add(tmp_path / "there.json")
    assert marks(here)[0] == "wrong"
    here.progress.reset(["small"])
    assert (marks(here)[0], here.progress.lesson("small").was_reset) == ("open", True)
    here.progress.reset(["small"])
    assert here.progress.lesson("small").was_reset


def test_the_broken_rule_has_no_name_until_the_right_answer() -> None:
    it = final_exam("who-made-them")
    it.answer("forgot")
    assert it.label == final_exam("two-leaders").label == "modified Raft: which rule?"

    it.answer("counted-twice")
    assert it.label == "modified Raft"


def test_each_wrong_order_has_words() -> None:
    it = final_exam("proof")
    for order in {"".join(digits) for digits in permutations("12345")} - {it.step.answer}:
        verdict = it.answer(order)
        assert verdict is not None
        assert verdict.words.startswith("Sentence")


@pytest.mark.parametrize(("step", "text"), [("proof", "11234"), ("lock", "3423"), ("lock", "3 4 2 x")])
def test_an_answer_of_the_wrong_form_is_no_try(step: str, text: str) -> None:
    it = final_exam(step)
    with pytest.raises(CommandError):
        it.answer(text)

    assert set(marks(it)) == {"open"}


@pytest.mark.parametrize("step", ["order: a, options: [a, b], answer: [b, c]", "numbers: a, answer: [1, 2]"])
def test_an_author_learns_of_an_impossible_answer(step: str) -> None:
    with pytest.raises(LessonError, match=r"lesson\.yaml:\d+:\d+"):
        small(f"{STRUCTURE}  - {{{step}}}\n")


def test_the_check_finds_a_lesson_that_does_not_exist() -> None:
    assert "no lesson 'votes'" in check_lesson(*small(EXAM.replace("elections", "votes")))[0]


def test_the_report_shows_the_first_answer_and_gives_no_other_answer_away(tmp_path: Path) -> None:
    final_exam("who-made-them", Progress.open()).answer("forgot")

    CliRunner().invoke(command, ["report", str(tmp_path / "a.html"), "--name", "<Ada>\x1b"], catch_exceptions=False)

    page = (tmp_path / "a.html").read_text("utf-8")
    assert "<h1>&lt;Ada&gt;␛</h1>" in page
    assert "First answer: A node restarted" in page
    assert page.count("Right answer") == 1


async def test_keys_lead_from_the_proof_to_a_report(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    (tmp_path / "raftlab-report.html").write_text("older")
    it = final_exam("proof")
    async with showing(lambda: LearnScreen(it), SMALL) as (_, pilot):
        await pilot.press(*"2293", "enter", "backspace", *"4153", "enter", "h")
        assert (it.hints_shown, it.credit) == ((), 3), "after the answer, `h` shows no hint and costs no point"
        await pilot.press("enter", "3", "enter", "enter", *"4,2 3 ", "enter", *"nnneAda", "enter")
        await pilot.press("g")
        assert pilot.app.screen.room.name == "game"

    assert "2 of 22" in it.boards[-1].sheet().sentence
    assert "<h1>Ada</h1>" in (tmp_path / "raftlab-report-2.html").read_text("utf-8")


async def test_the_home_screen_shows_the_real_result_of_the_exam() -> None:
    progress = Progress.open()
    LessonPlay(*open_lesson("final-exam"), progress, "price").answer("sixty")
    progress.move_to("final-exam", "summary")
    async with showing(HomeScreen) as (app, pilot):
        await pilot.press("end")
        app.screen.show_cluster()

        assert "1 of 22" in words_on(app)


@pytest.mark.parametrize(("answer", "look"), [("2", "filled"), ("1", "dashed")])
def test_only_a_right_first_try_fills_its_box(answer: str, look: str) -> None:
    it = play(at="quorum", structure=EXAM)
    it.answer(answer)
    record = it.progress.lesson("small")

    [(title, _, label, first, second)] = result_sheet(it.lesson, record).rows
    assert label.text == "right"
    assert (title.look, first.look, second.look) == ("strong", look, "dashed")

    it.progress.note_try("small", "crash-one", FirstTry("goes-on", True))
    assert result_sheet(it.lesson, record).rows[0][0].look == ("muted" if look == "filled" else "strong")


def test_the_reply_to_an_answer_opens_only_the_lesson_that_it_names(monkeypatch: pytest.MonkeyPatch) -> None:
    names = []
    monkeypatch.setattr(course, "_our_course", course._read_course)  # Another test may have filled the cache.
    monkeypatch.setattr(course, "open_lesson", lambda name: names.append(name) or opened(name))

    assert where_to_learn("final-exam") == "You can learn this in lesson 25: Final exam"
    assert names == ["final-exam"]


async def test_the_whole_result_fits_a_small_screen() -> None:
    it = final_exam("summary")
    async with showing(lambda: LearnScreen(it), SMALL) as (app, _):
        assert all(row[0].text in words_on(app) for row in it.boards[-1].sheet().rows)


def test_a_question_that_the_teacher_has_added_is_not_solved_for_the_learner() -> None:
    lesson, words = open_lesson("final-exam")
    added = next(place for place, it in enumerate(lesson.steps) if it.taught_in)
    progress = Progress()
    for step in lesson.steps[:added]:
        progress.finish_step(lesson.name, step.id, StepRecord())
    progress.move_to(lesson.name, lesson.steps[added + 2].id)

    assert LessonPlay(lesson, words, progress).index == added


@pytest.mark.parametrize(
    ("step", "line"),
    [
        ("vote-code", "Save term and vote. Say yes."),
        ("vote-code", "Its term > mine? Become a follower. Copy its term. Save my term."),
        ("store-code", "Its term > mine? Copy its term. Clear my vote. Save both."),
        ("store-code", "Its term < mine? Say no, stop. Otherwise follow it and restart my timer."),
        ("store-code", "Save my log. Say: yes, up to the last entry that I just checked or got."),
    ],
)
async def test_the_code_saves_before_it_answers_and_fits_a_small_screen(step: str, line: str) -> None:
    async with showing(lambda: LearnScreen(final_exam(step)), SMALL) as (app, _):
        assert line in words_on(app)


async def test_a_finished_exam_shows_its_score_and_one_key_opens_its_result() -> None:
    lesson, words = opened("final-exam")
    progress = Progress()
    for step in lesson.steps:
        progress.finish_step(lesson.name, step.id, StepRecord(1, 0, False, 3))
    progress.move_to(lesson.name, lesson.steps[-1].id)
    progress.finish_lesson(lesson.name)
    async with showing(lambda: LearnScreen(LessonPlay(lesson, words, progress)), SMALL) as (app, pilot):
        assert "You got 0 of 22" in words_on(app)

        await pilot.press("N")
        assert "If it is dashed" in words_on(app)


@pytest.mark.parametrize("saved_at", [0, -1])
def test_you_can_not_skip_a_new_question_of_a_finished_exam(saved_at: int) -> None:
    lesson, words = opened("final-exam")
    progress = Progress()
    new = next(place for place, it in enumerate(lesson.steps) if it.taught_in)
    for step in (*lesson.steps[:new], *lesson.steps[new + 1 :]):
        progress.finish_step(lesson.name, step.id, StepRecord(1, 0, False, 3))
    progress.move_to(lesson.name, lesson.steps[saved_at].id)
    progress.finish_lesson(lesson.name)

    it = LessonPlay(lesson, words, progress)
    it.go(it.last_open)

    assert (it.index, it.passed) == (new, False)


async def test_skipping_stops_at_each_new_step_of_a_finished_lesson() -> None:
    lesson, words = opened("figure-8")
    progress, new = Progress(), (2, 5)
    for place, step in enumerate(lesson.steps):
        if place not in new:
            progress.finish_step(lesson.name, step.id, StepRecord(1, 0, False, 3))
    progress.move_to(lesson.name, lesson.steps[-1].id)
    progress.finish_lesson(lesson.name)
    it = LessonPlay(lesson, words, progress)

    async with showing(lambda: LearnScreen(it), SMALL) as (_, pilot):
        for place in new:
            await pilot.press("N", "N")
            assert it.index == place
            it.follow(it.step.solution)
            it.conclude()
        await pilot.press("N")

    assert it.done


def test_skipping_to_the_summary_finishes_a_changed_lesson() -> None:
    lesson, words = opened("figure-8")
    progress = Progress()
    for step in (lesson.steps[0], *lesson.steps[2:-1]):
        progress.finish_step(lesson.name, step.id, StepRecord(1, 0, False, 3))
    it = LessonPlay(lesson, words, progress)
    assert it.fills_a_gap

    it.follow(it.step.solution)
    it.conclude()
    it.next()
    it.go(it.last_open)

    assert progress.lesson(lesson.name).done
    assert not it.fills_a_gap


def test_the_list_does_not_call_an_exam_done_while_it_has_a_new_question() -> None:
    exam = Entry(1, "exam", "Exam", steps=("old", "new", "summary"), questions=("old", "new"))
    record = LessonRecord({"old": StepRecord()}, at="summary", done=True)
    assert exam.progress(record) == "new questions"
    record.steps["new"] = StepRecord()
    assert exam.progress(record) == "done"


async def test_the_end_of_the_exam_says_how_to_repeat_it() -> None:
    async with showing(lambda: LearnScreen(final_exam("summary")), SMALL) as (app, _):
        assert "raftlab progress reset final-exam" in words_on(app)


def test_the_exam_asks_when_a_lease_ends() -> None:
    it = final_exam("lease")
    sent_ms = sorted(int(row[1].text.split()[0]) for row in it.boards[-1].sheet().rows[1:])

    assert it.answer(f"{sent_ms[-2] + 300}").right, "the leader and two followers are a majority"


@pytest.mark.parametrize(
    ("right", "answered", "start"),
    [(18, 22, "That is very good."), (17, 22, "That is good."), (14, 22, "That is good."),
     (13, 22, "A good result is 14 or more."), (13, 21, "Each box")],
)  # fmt: skip
def test_a_finished_exam_says_how_good_the_result_is(right: int, answered: int, start: str) -> None:
    lesson, _ = open_lesson("final-exam")
    tries = {step.id: FirstTry("1", number < right) for number, step in enumerate(lesson.exam[:answered])}

    assert result_sheet(lesson, LessonRecord(first_tries=tries)).reason.startswith(start)


@pytest.mark.parametrize(
    ("right", "words"),
    [(16, "That is very good."), (15, "That is good."), (12, "That is good."), (11, "A good result")],
)
def test_exactly_80_percent_are_very_good_and_exactly_60_percent_are_good(right: int, words: str) -> None:
    lesson = opened("final-exam")[0]
    lesson = replace(lesson, steps=tuple(lesson.exam[:20]))
    record = LessonRecord(first_tries={it.id: FirstTry("a", place < right) for place, it in enumerate(lesson.exam)})

    assert result_sheet(lesson, record).reason.startswith(words)
