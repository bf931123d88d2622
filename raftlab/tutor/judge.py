"""Judge one step: decide whether the learner has solved it, and count tries, hints and credit.

A judge only watches. The caller reports every event, the time and the learner's answers. The judge never acts on a
cluster. Its verdict stays until `begin` starts a new try.

The learner earns 3 points of credit for solving a step at the first try. Each wrong try and each hint costs 1 point,
but the last point always remains. A wrong prediction earns 1 point. If the learner asks for the solution, the step
earns no points.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec import Struct

from raftlab.core.errors import CommandError
from raftlab.language import tr
from raftlab.tutor.goals import WatchedGoal
from raftlab.tutor.lesson import GENERAL, LATE

if TYPE_CHECKING:
    from collections.abc import Mapping

    from raftlab.boards.board import Board
    from raftlab.core.events import Event
    from raftlab.core.model import Cluster
    from raftlab.tutor.steps import LessonStep
    from raftlab.tutor.text_file import StepWords

FULL_CREDIT = 3


class Verdict(Struct, frozen=True):
    """Whether a try was right. The learner sees the `words`. `name` identifies the mistake or the failure."""

    right: bool
    words: str
    name: str = GENERAL


class Judge:
    """A judge decides whether the learner has solved one step.

    `tries` counts the wrong tries, and `hints_shown` has the indices of the hints that the learner has seen.
    `solution_shown` means that the learner asked for the solution before the step was done.
    `chosen` is the last answer. `verdict` is None until the judge decides.
    `open` means that the judge is checking the goal, so the next event or a deadline can bring a verdict.
    """

    def __init__(self, step: LessonStep, words: StepWords) -> None:
        self.step = step
        self.words = words
        self.tries = 0
        self.hints_shown: list[int] = []
        self.solution_shown = False
        self.open = False
        self.chosen: str | None = None
        self.wrong_answers: set[str] = set()
        self.verdict: Verdict | None = None
        self._goal: WatchedGoal | None = None
        self._fails: list[tuple[str, WatchedGoal]] = []

    def begin(self, clusters: Mapping[str, Cluster], now_us: int) -> None:
        """Begin a new try. Earlier wrong tries and hints still cost points."""
        self.verdict = self.chosen = None
        self._fails = [(fail.name, WatchedGoal(fail.goal, clusters, now_us)) for fail in self.step.fails]
        self._watch_goal(clusters, now_us)
        # For a prediction, `begin_reveal` sets `open` later.
        self.open = self._goal is not None and not self.step.answer

    def begin_reveal(self, clusters: Mapping[str, Cluster], now_us: int) -> None:
        """Start to check the goal of a prediction. Call this when the step's script has ended."""
        self._watch_goal(clusters, now_us)
        self.open = True

    def _watch_goal(self, clusters: Mapping[str, Cluster], now_us: int) -> None:
        self._goal = None if self.step.goal is None else WatchedGoal(self.step.goal, clusters, now_us)

    @property
    def done(self) -> bool:
        """Return whether the learner can go on."""
        return self.step.is_done(None if self.verdict is None else self.verdict.right)

    @property
    def revealing(self) -> bool:
        """Return whether the learner has made a prediction, and the clusters haven't shown the result yet."""
        return self.chosen is not None and self.verdict is None

    @property
    def already_met(self) -> bool:
        """Return whether the goal is met. A goal that is met at the start of its step is a mistake in the lesson."""
        return self._goal is not None and self._goal.met

    # -- what happens ----------------------------------------------------------------------------------------

    def see(self, name: str, event: Event, cluster: Cluster) -> None:
        """Judge the try after an event. `cluster` is the state after this event."""
        if self.open:
            for watched in self._watched_goals():
                watched.see(name, event, cluster)
            self._judge(event.at_us)

    def see_board(self, board: Board, now_us: int) -> None:
        """Judge the try with a new state of the step's board."""
        if self.open:
            for watched in self._watched_goals():
                watched.see_board(board, now_us)
            self._judge(now_us)

    def pass_time(self, now_us: int) -> None:
        """Judge the try at `now_us`. No event has happened since the last call."""
        if self.open:
            for watched in self._watched_goals():
                watched.pass_time(now_us)
            self._judge(now_us)

    def due_us(self) -> int | None:
        """Return the next time at which a verdict can come without an event, or None if there is no such time."""
        return self._goal.due_us() if self.open and self._goal is not None else None

    def _watched_goals(self) -> list[WatchedGoal]:
        assert self._goal is not None
        return [self._goal, *(watched for _, watched in self._fails)]

    def _judge(self, now_us: int) -> None:
        assert self._goal is not None
        failed = next((name for name, watched in self._fails if watched.met), None)
        if failed is not None:
            self._decide(failed)
        elif self._goal.met:
            self._decide()
        elif self._goal.is_over(now_us):
            self._decide(LATE)

    def _decide(self, failure: str = GENERAL) -> None:
        """Set the verdict. For a question, only the chosen answer decides whether the try is right."""
        if self.chosen is None:
            right, name = failure == GENERAL, failure
        elif self.chosen == self.step.answer:
            right, name = True, failure  # Keep the name: `lessons --check` must still report a LATE failure.
        else:
            right, name = False, self.step.mistake(self.chosen)
            self.wrong_answers.add(self.chosen)
        if right:
            words = self.words.right
        else:
            words = self.words.wrong.get(name) or self.words.wrong.get(GENERAL, "")
            self.tries += 1
        self.verdict = Verdict(right, words, name)
        self.open = False

    # -- what the learner says -------------------------------------------------------------------------------

    def answer(self, text: str) -> None:
        """Record the learner's answer. `text` is an option's name, an option's number (from 1), or the typed numbers.

        If the step has a goal, the answer is a prediction. Then the verdict comes after the clusters have run.

        Raises:
            CommandError: the step asks nothing, the question is already answered, or the text is not a valid answer.
        """
        if self.step.answer and (self.done or self.revealing):
            raise CommandError(
                tr("you have already answered this question. To change your answer, start the step again")
            )
        self.chosen = self.step.read_answer(text.strip())
        if self.step.goal is None:
            self._decide()

    @property
    def credit(self) -> int:
        """Return the finished step's points, from 0 to FULL_CREDIT. A step with nothing to solve earns no points."""
        if not self.step.solution or self.solution_shown:
            return 0
        is_right = self.verdict is not None and self.verdict.right
        return max(1, FULL_CREDIT - self.tries - len(self.hints_shown)) if is_right else 1
