"""Save what a learner achieves in one lesson, and find the step at which the learner goes on later."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.tutor.progress import FirstTry, StepRecord

if TYPE_CHECKING:
    from raftlab.session.lesson.played_step import PlayedStep
    from raftlab.tutor.lesson import Lesson
    from raftlab.tutor.progress import LessonRecord, Progress


class LessonRecorder:
    """Writes into the learner's progress. While raftlab solves steps itself, `is_on` is false, and nothing is saved."""

    def __init__(self, lesson: Lesson, progress: Progress) -> None:
        self._lesson, self._progress = lesson, progress
        self._ids = [step.id for step in lesson.steps]
        self.is_on = False

    @property
    def record(self) -> LessonRecord:
        """Return the learner's progress in this lesson."""
        return self._progress.lesson(self._lesson.name)

    def save_place(self, played: PlayedStep) -> None:
        """Save that the learner is at this step."""
        if self.is_on:
            self._progress.move_to(self._lesson.name, played.step.id)

    def save_result(self, played: PlayedStep) -> None:
        """Save the answer to an exam question. If the step is done, also save its points, but only once."""
        name, step, judge = self._lesson.name, played.step, played.judge
        if not self.is_on or played.result_saved:
            return
        if step.taught_in and judge.chosen is not None:
            answer = "" if judge.solution_shown else judge.chosen
            self._progress.note_try(name, step.id, FirstTry(answer, answer == step.answer))
        if judge.done:
            played.result_saved = True
            record = StepRecord(judge.tries, len(judge.hints_shown), judge.solution_shown, judge.credit)
            self._progress.finish_step(name, step.id, record)

    def save_end(self) -> None:
        """Save that the learner has finished the lesson."""
        if self.is_on and not self.record.done:
            self._progress.finish_lesson(self._lesson.name)

    def first_unsolved(self, start: int = 0) -> int:
        """Return the number of the first step from `start` on that the learner has never finished, or else the last."""
        return self.record.first_unfinished(self._ids, start)

    def skip_limit(self, start: int) -> int:
        """Return the number of the furthest step to which the learner can skip from the step `start`."""
        if self.record.done:
            return max(start, self._exam_limit())
        return self.first_unsolved(start)

    def _exam_limit(self) -> int:
        """Return the number of the first unanswered exam question, or else of the last step."""
        # The teacher may have added this question. raftlab must not solve it for the learner.
        steps, finished = self._lesson.steps, self.record.steps
        return next((place for place, it in enumerate(steps) if it.taught_in and it.id not in finished), len(steps) - 1)

    def place_to_resume(self, wanted: str | None) -> int | None:
        """Return the number of the step with the id `wanted`, or else of the learner's last step.

        Return None if the learner has left a finished lesson at its end. Then the lesson starts again.
        """
        if wanted is not None and wanted in self._ids:
            return self._ids.index(wanted)
        record = self.record
        at = record.place(self._ids)
        if record.steps:
            at = min(at, self._exam_limit())
        return None if record.done and at == len(self._ids) - 1 else at
