"""Kinds of steps: a new kind is one class."""

from __future__ import annotations

from typing import Any

import pytest

from raftlab.session.lesson.check import check_lesson
from raftlab.session.lesson.play import LessonPlay
from raftlab.tutor import Progress, open_lesson
from raftlab.tutor.lesson import Answer, WrongPath
from raftlab.tutor.step_fields import StepFields
from raftlab.tutor.steps import KINDS, LessonStep
from tests.tutor.small import small


class NumbersStep(LessonStep, frozen=True, kw_only=True):
    """A question with several numbers as its answer, in any order."""

    kind = "numbers"
    required = ("answer",)

    @staticmethod
    def read(fields: StepFields) -> dict[str, Any]:
        answer = " ".join(sorted(fields["answer"].texts()))
        return {"answer": answer, "solution": (Answer(answer),), "wrong": (WrongPath((Answer("0"),), "0"),)}

    @property
    def sections(self) -> tuple[str, ...]:
        return ("question", "right", "wrong")

    def read_answer(self, text: str) -> str:
        return " ".join(sorted(text.split()))


def test_a_new_kind_of_step_is_one_class(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(KINDS, "numbers", NumbersStep)
    structure = "minutes: 1\nclusters: {three: {nodes: 3}}\nsteps: [{numbers: majorities, answer: [3, 2]}]"
    text = "# A\nB.\n## clusters\n### three\nC\n## majorities\nD\n### question\nE\n### right\nYes\n### wrong\nNo"
    lesson, words = small(structure, text)
    play = LessonPlay(lesson, words, Progress())

    assert check_lesson(lesson, words) == []
    verdicts = [play.answer("3 4"), play.answer("3 2")]
    assert [verdict and verdict.words for verdict in verdicts] == ["No", "Yes"]
    assert play.kind == "numbers"


def test_a_saved_answer_can_be_read_after_the_author_has_changed_the_question() -> None:
    steps = [step for step in open_lesson("final-exam")[0].steps if step.kind in ("order", "numbers")]

    assert {step.mistake(saved) for step in steps for saved in (step.answer, step.answer + " 9", "")} == {""}
