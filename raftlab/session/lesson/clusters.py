"""Carry a lesson's clusters and boards from one step to the next."""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.boards.result import Result
from raftlab.session.lane import Lane
from raftlab.session.lesson.played_step import PlayedStep
from raftlab.tutor.exam import result_sheet

if TYPE_CHECKING:
    from raftlab.tutor.lesson import Lesson
    from raftlab.tutor.progress import Progress
    from raftlab.tutor.steps import LessonStep
    from raftlab.tutor.text_file import Words


class LessonClusters:
    """Has the newest state of each cluster and board. A cluster runs only in the steps that show it."""

    def __init__(self, lesson: Lesson, words: Words, progress: Progress) -> None:
        self._lesson, self._words = lesson, words
        self._lanes: dict[str, Lane] = {}
        self._ran_until_us: dict[str, int] = {}
        result = Result(lambda: result_sheet(lesson, progress.lesson(lesson.name)))
        self._boards = {name: result if isinstance(it, Result) else it for name, it in lesson.boards.items()}

    def lane(self, name: str) -> Lane:
        """Return a live cluster. Create it at its first use."""
        if name not in self._lanes:
            self._lanes[name] = Lane.begin(self._lesson.clusters[name])
            self._lanes[name].title = self._words.clusters.get(name, name)
        return self._lanes[name]

    def take_from(self, played: PlayedStep) -> None:
        """Take back the clusters and the board of a step that has ended."""
        for name, lane in played.hand_over().items():
            self._lanes[name], self._ran_until_us[name] = lane, max(played.now_us, lane.timeline.end_us)
        if played.boards:
            self._boards[played.step.board] = played.boards[-1]

    def give_to(self, step: LessonStep) -> PlayedStep:
        """Return a new step with its clusters and its board. Its time is that of the cluster that has run furthest."""
        lanes = {name: self.lane(name) for name in step.show}
        now_us = max((self._ran_until_us.get(name, 0) for name in step.show), default=0)
        return PlayedStep(step, self._words.steps[step.id], lanes, now_us, self._boards.get(step.board))
