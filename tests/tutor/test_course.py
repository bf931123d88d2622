"""The groups of the course."""

from __future__ import annotations

from raftlab.tutor.course import course
from raftlab.tutor.library import lesson_names
from raftlab.tutor.progress import LessonRecord, StepRecord


def test_every_lesson_is_in_one_group_and_in_its_order() -> None:
    assert [lesson.name for group in course() for lesson in group.lessons] == lesson_names()
    assert [len(group.lessons) for group in course()] == [3, 5, 6, 3, 7, 1]


def test_a_lesson_says_how_far_the_learner_is() -> None:
    lesson = course()[0].lessons[0]
    first, second = lesson.steps[:2]

    assert lesson.progress(LessonRecord()) == ""
    assert lesson.progress(LessonRecord({}, first)) == ""
    assert lesson.progress(LessonRecord({first: StepRecord()}, "renamed")).startswith("step 2 of")
    assert lesson.progress(LessonRecord({first: StepRecord()}, second)) == f"step 2 of {len(lesson.steps)}"
    assert lesson.progress(LessonRecord({first: StepRecord()}, second, done=True)) == "done"
