"""Play one lesson for one learner. This module holds the lesson's state, and the actions that change it.

`session` has the clusters, and stays the same object for the whole lesson. `LessonShow` makes their pictures.

Simulated time passes only when the learner does something. Every step keeps its own clusters, so `back` and `go` can
show an earlier step again.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from msgspec import Struct

from raftlab.core.commands import Propose
from raftlab.core.errors import CommandError
from raftlab.core.events import CommandGiven
from raftlab.language import tr, typed
from raftlab.session.lesson.clusters import LessonClusters
from raftlab.session.lesson.record import LessonRecorder
from raftlab.session.lesson.runner import LessonRunner
from raftlab.session.session import Session
from raftlab.tutor.script import Script
from raftlab.view.modified import variants_of

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from raftlab.boards.board import Board, Key
    from raftlab.core.commands import AnyCommand
    from raftlab.core.scenario import StoryLine
    from raftlab.session.lane import Lane
    from raftlab.session.lesson.played_step import PlayedStep, StepStart
    from raftlab.tutor.judge import Verdict
    from raftlab.tutor.lesson import Action, Lesson
    from raftlab.tutor.progress import Progress
    from raftlab.tutor.steps import LessonStep
    from raftlab.tutor.text_file import StepWords, Words


class AnswerOption(Struct, frozen=True):
    """One option of a question. The learner sees `label`, and `LessonPlay.answer` gets `name`."""

    name: str
    label: str


class LessonPlay:
    """Plays a lesson.

    Play begins at the step with the id `at`. Without `at`, play continues where the learner stopped, or starts a
    finished lesson again.
    """

    def __init__(self, lesson: Lesson, words: Words, progress: Progress, at: str | None = None) -> None:
        self.lesson = lesson
        self.words = words
        self.progress = progress
        self._played: list[PlayedStep] = []
        self._index = 0
        self._clusters = LessonClusters(lesson, words, progress)
        self._recorder = LessonRecorder(lesson, progress)
        first = lesson.steps[0]
        self.session = Session([self._clusters.lane(name) for name in first.show])
        self._runner = LessonRunner(self.session, lesson.file)
        self._enter(first)
        self._resume(at)
        self._recorder.is_on = True
        self._note_progress()

    # -- what a screen shows ---------------------------------------------------------------------------------

    @property
    def step(self) -> LessonStep:
        return self._current.step

    @property
    def kind(self) -> str:
        """Return the kind of the step, such as "read" or "ask"."""
        return self.step.kind

    @property
    def index(self) -> int:
        """Return the number of the current step. The first step is 0."""
        return self._index

    @property
    def reached(self) -> int:
        """Return the number of the furthest step that the learner has reached. The first step is 0."""
        return len(self._played) - 1

    @property
    def steps(self) -> int:
        """Return how many steps the lesson has."""
        return len(self.lesson.steps)

    @property
    def text(self) -> str:
        """Return the step's main text, in Markdown."""
        return self._words.text

    @property
    def goal_text(self) -> str:
        """Return the goal or the question, or "" if the step has no task."""
        return self._words.goal

    @property
    def choices(self) -> tuple[AnswerOption, ...]:
        """Return the options of a question. The result is empty if the step offers none."""
        return tuple(AnswerOption(option, self._words.options.get(option, option)) for option in self.step.options)

    @property
    def asks_number(self) -> bool:
        """Return whether the learner types the answer as one or more numbers."""
        return bool(self.step.answer) and not self.step.options

    def form(self, typed: str) -> list[str]:
        """Return the Markdown lines that show a typed answer. If `typed` is empty, show the last answer."""
        labels, cursor = self._words.options, "`▏`"
        if self.chosen and self.passed:
            return self.step.form(self.chosen, labels, "")
        if self.chosen and not typed:
            return self.step.form_after_mistake(self.chosen, labels, cursor)
        return self.step.form(typed, labels, cursor)

    def menu(self) -> tuple[str, ...]:
        """Return the commands of the step's menu, and the learner's last command: a task can repeat it."""
        if not self.step.menu:
            return ()
        events = self.session.timeline.events(self.start.positions[self.session.focus] + 1)
        sent = [it.command.text for it in events if isinstance(it, CommandGiven) and isinstance(it.command, Propose)]
        return tuple(dict.fromkeys((*self.step.menu, *sent[-1:])))

    def beats_of(self, lane: Lane) -> list[StoryLine]:
        """Return the beats that the step's author has written for this cluster."""
        names = [name for name, it in zip(self.step.show, self.session.lanes, strict=True) if it is lane]
        return [it for it in self.step.beats if not it.cluster or it.cluster in names]

    @property
    def label(self) -> str:
        """Return a warning such as "modified Raft". Return "" if the step's nodes follow all rules."""
        if self.boards and (label := self.boards[0].modified_label()):
            return label
        passed = {played.step.id for played in self._played if played.passed}
        secret = {name for step in self.lesson.exam if step.id not in passed for name in step.show}
        labels = [
            tr("modified Raft: which rule?") if name in secret else tr("modified Raft")
            for name, lane in zip(self.step.show, self.session.lanes, strict=True)
            if set(variants_of(lane.timeline, lane.state())) - {"no-sessions"}  # Raft without sessions is still Raft.
        ]
        return " · ".join(dict.fromkeys(labels))

    @property
    def chosen(self) -> str | None:
        """Return the learner's last answer or prediction."""
        return self._current.judge.chosen

    @property
    def wrong_answers(self) -> frozenset[str]:
        """Return the wrong answers of all tries in this step."""
        return frozenset(self._current.judge.wrong_answers)

    @property
    def revealing(self) -> bool:
        """Return whether the learner has predicted, and the cluster is still showing the result."""
        return self._current.judge.revealing

    @property
    def showing(self) -> bool:
        """Return whether the learner only watches now, while the clusters run until there is a verdict."""
        return self._current.showing and self.verdict is None

    @property
    def tries(self) -> int:
        """Return the number of wrong tries in this step."""
        return self._current.judge.tries

    @property
    def hints_shown(self) -> tuple[str, ...]:
        """Return the hints that the learner has asked for, and still needs."""
        return tuple(self._words.hints[it] for it in self._current.judge.hints_shown if self._needs_hint(it))

    @property
    def solution_shown(self) -> bool:
        """Return whether the step shows a solution that the learner hasn't found, now or in an earlier visit."""
        # In a later visit, `_solve` sets the judge's flag in each finished step. Only the record knows more.
        record = self._recorder.record.steps.get(self.step.id)
        was_right = record is not None and not record.shown and not self.has_predicted_wrong
        return self._current.judge.solution_shown and not was_right

    @property
    def has_predicted_wrong(self) -> bool:
        """Return whether the learner has finished this step with a wrong prediction."""
        record = self._recorder.record.steps.get(self.step.id)
        return self.step.is_prediction and record is not None and record.tries > 0

    @property
    def hints_left(self) -> int:
        return len(self._next_hints())

    def _next_hints(self) -> list[int]:
        """Return the indices of the unseen hints that the learner still needs."""
        seen = self._current.judge.hints_shown
        return [it for it in range(len(self._words.hints)) if it not in seen and self._needs_hint(it)]

    def _needs_hint(self, index: int) -> bool:
        """Return False if a hint is about something that this try has already done."""
        if self.verdict is not None or index >= len(self.step.skip_hints):
            return True
        query, on_board = self.step.skip_hints[index], self.step.focus == self.step.board
        return not (query.holds_with(self.boards[-1].facts()) if on_board else query.holds(self.session.state()))

    @property
    def verdict(self) -> Verdict | None:
        """Return the verdict of the current try, or None if nothing is decided yet."""
        return self._current.judge.verdict

    @property
    def credit(self) -> int:
        """Return the learner's best score for this step, from 0 to FULL_CREDIT. Return 0 while there is no verdict."""
        record = self._recorder.record.steps.get(self.step.id)
        return 0 if record is None or self.verdict is None else record.credit

    @property
    def allowed(self) -> frozenset[str]:
        """Return the names of the commands that a task allows, such as "crash". Other steps allow none."""
        return frozenset(self.step.allow)

    @property
    def boards(self) -> Sequence[Board]:
        """Return the states that the board has had in this try. The result is empty if the step has no board."""
        return self._current.boards

    @property
    def board_keys(self) -> list[Key]:
        """Return the keys of the board that the learner can use now."""
        if not self.boards:
            return []
        board = self.boards[-1]
        acts = self.step.focus == self.step.board and (self.verdict is None or self.can_pick_again)
        words = (*board.looks, *(self.step.allow if acts else ()))  # `looks` only change what the learner sees.
        return [key for key in board.controls() if key.move.partition(" ")[0] in words]

    @property
    def can_pick_again(self) -> bool:
        """Return whether the learner has given a wrong answer on a board that takes its answers with `enter`."""
        is_wrong = self.verdict is not None and not self.verdict.right
        return is_wrong and any(it.key == "enter" for board in self.boards[-1:] for it in board.controls())

    @property
    def passed(self) -> bool:
        """Return whether the step is done, so that the learner can go on."""
        return self._current.passed

    @property
    def done(self) -> bool:
        """Return whether the lesson's last step is done."""
        return len(self._played) == len(self.lesson.steps) and self._played[-1].passed

    @property
    def problems(self) -> list[str]:
        """Return the mistakes found so far in the lesson's file, such as an impossible command in a script."""
        return self._runner.problems

    # -- going through the lesson ----------------------------------------------------------------------------

    def next(self) -> bool:
        """Finish what the learner is watching, or go to the next step.

        Returns:
            False when the learner must act first, or the lesson is over.
        """
        played = self._current
        if self._index < self.reached:
            self.go(self._index + 1)
            return True
        if not played.passed:
            if not self.showing:
                return False
            self._runner.finish_script(played)
            self.conclude()
            return True
        if self._index + 1 >= len(self.lesson.steps):
            return False
        if not played.judge.done:
            self._solve()  # The learner restarted a solved step, but the next step needs the solved cluster.
        self._enter(self.lesson.steps[self._index + 1])
        self._note_progress()
        return True

    def back(self) -> bool:
        """Go to the previous step. Return False at the first step."""
        if self._index == 0:
            return False
        self.go(self._index - 1)
        return True

    def go(self, index: int) -> None:
        """Go to the step with this number, but not past `last_open`. Skipped steps earn no points."""
        if self.reached < index <= self.last_open:
            self._solve_up_to(index)
            self._note_progress()
        self._current.save_view(self.session)
        self._pass_on_solution()
        self._index = max(0, min(index, self.reached))
        self._current.restore_view(self.session)
        self._recorder.save_place(self._current)

    @property
    def is_repeated(self) -> bool:
        """Return whether the learner has finished this lesson before, and plays it again."""
        return not self.done and self._recorder.record.done

    @property
    def fills_a_gap(self) -> bool:
        """Return whether the learner has never finished this step, but has finished a later one."""
        finished = self._recorder.record.steps
        return self.step.id not in finished and any(it.id in finished for it in self.lesson.steps[self._index :])

    @property
    def can_skip(self) -> bool:
        """Return whether this step is unsolved now, but the learner has finished the step or the lesson before."""
        return not self.passed and self._index < self.last_open

    @property
    def last_open(self) -> int:
        """Return the highest step number that the learner can go to. The learner can skip finished steps."""
        is_solved = self._played[-1].passed
        return self.reached if is_solved and not self.is_repeated else self._recorder.skip_limit(self.reached)

    @property
    def skip_target(self) -> int:
        """Return the step number after skipping all finished steps. Even a finished lesson can have a new step."""
        return min(self.last_open, self._recorder.first_unsolved(self.reached))

    @property
    def start(self) -> StepStart:
        return self._current.start

    def reset(self) -> None:
        """Begin the step again. This doesn't give back the points that wrong tries and hints have cost."""
        self._current.restart(self.session)

    # -- what the learner does -------------------------------------------------------------------------------

    def answer(self, text: str) -> Verdict | None:
        """Answer the question. A prediction gets its verdict later, when the cluster has shown the result.

        Raises:
            CommandError: the step asks nothing, or the text is not a valid answer. The learner loses no try.
        """
        played = self._current
        self._runner.answer(played, typed(text))
        self._note_progress()
        return played.judge.verdict

    def do(self, command: AnyCommand) -> None:
        """Give a command to the cluster in focus.

        Raises:
            CommandError: the step doesn't allow the command, this try has ended, or the command isn't possible.
        """
        played = self._current
        played.judge_new_events(self.session.now_us)
        self._note_progress()
        if self.allowed and self.verdict is not None and self.verdict.right:
            raise CommandError(tr("you have already solved this task, so raftlab skips this command"))
        self._runner.do(played, command, self.session.focus, by_learner=True)
        played.script, played.showing = Script(), False  # If the solution is playing, the learner's action stops it.
        self._note_progress()

    def move(self, text: str) -> None:
        """Make a move on the step's board.

        Raises:
            CommandError: the step doesn't allow the move, this try has failed, or the move isn't possible.
        """
        self._runner.move(self._current, typed(text), by_learner=True)
        self._note_progress()

    def hint(self) -> str | None:
        """Return the next hint, or None if there are no more. After the step is done, a hint costs no points."""
        if not (left := self._next_hints()):
            return None
        self._current.judge.hints_shown.append(left[0])
        if self.step.taught_in:
            self.progress.note_hint(self.lesson.name, self.step.id)
        return self._words.hints[left[0]]

    def show_solution(self) -> None:
        """Show the solution. This try then earns no points, but the points from earlier tries stay."""
        played = self._current
        if self.revealing or (played.judge.done and not played.step.allow):
            return  # The step already shows its answer.
        played.judge.solution_shown = True
        played.restart(self.session)
        played.script.add(played.step.solution)
        played.showing = played.step.goal is not None
        self._runner.give_due(played)
        self._note_progress()

    # -- running without an animation ------------------------------------------------------------------------

    def follow(self, actions: Iterable[Action]) -> None:
        """Run these actions as if the learner did them, without an animation. Stop early if there is a verdict."""
        self._current.script.add(actions)
        self._runner.finish_script(self._current)
        self._note_progress()

    def let_pass(self, for_us: int) -> None:
        """Let simulated time pass without a picture. Stop early if there is a verdict."""
        self._runner.run_until(self._current, self.session.now_us + for_us)
        self._note_progress()

    def conclude(self) -> None:
        """Run the clusters until there is a verdict or the runner's time limit, without an animation."""
        self._runner.conclude(self._current)
        self._note_progress()

    @property
    def already_met(self) -> bool:
        """Return whether the step's goal is met. Before the first action, this is a mistake in the lesson."""
        return self._current.judge.already_met

    # -- inside ----------------------------------------------------------------------------------------------

    @property
    def _current(self) -> PlayedStep:
        return self._played[self._index]

    @property
    def _words(self) -> StepWords:
        return self.words.steps[self.step.id]

    def _enter(self, step: LessonStep) -> None:
        """Begin a step for the first time. The step gets the clusters of the earlier steps, and runs its setup."""
        if self._played:
            self._current.save_view(self.session)
            self._clusters.take_from(self._current)
        played = self._clusters.give_to(step)
        self._played.append(played)
        self._index = self.reached
        played.restore_view(self.session)
        self.session.move_to(played.now_us)  # A hidden cluster doesn't run, so it must catch up now.
        played.skip_to_now()
        played.script.add(step.setup)
        self._runner.finish_script(played)
        played.begin(self.session.now_us)
        played.passed = played.judge.done
        self._recorder.save_place(played)

    def _pass_on_solution(self) -> None:
        """If the learner has solved a task again, give the new run to the next steps that show this run."""
        played = self._current
        if played.step.allow and played.judge.done and any(lane.live for lane in played.lanes):
            for later in self._played[self._index + 1 :]:
                if later.names != played.names or later.step.setup or later.step.goal is not None:
                    return  # This step has other clusters, or runs them itself.
                later.begin_after(played)

    def _resume(self, wanted: str | None) -> None:
        """Go to the step `wanted`, or else to the learner's last step. Solve the earlier steps without a picture."""
        at = self._recorder.place_to_resume(wanted)
        if at is None:
            return
        self._solve_up_to(max(at, self._recorder.first_unsolved()))  # Finished steps after `at` must be open, too.
        if at <= self.reached:
            self.go(at)

    def _solve_up_to(self, index: int) -> None:
        """Solve the steps before the step with this number, and begin that step."""
        self.go(self.reached)
        while self._index < index:
            self._solve()
            if not self._current.passed:
                return  # The lesson's own solution fails. `lessons --check` reports this mistake.
            self._enter(self.lesson.steps[self._index + 1])

    def _solve(self) -> None:
        """Solve the step with the lesson's own solution, without an animation and without points."""
        was_on, self._recorder.is_on = self._recorder.is_on, False
        played = self._current
        if not played.judge.done:
            self.reset()
            played.judge.solution_shown = True  # Don't save this answer as the learner's own.
            self.follow(played.step.solution)
            self.conclude()
        played.result_saved = True
        self._recorder.is_on = was_on

    def _note_progress(self) -> None:
        """Mark the step as passed if it is done, and save the learner's progress."""
        played = self._current
        played.passed = played.passed or played.judge.done
        self._recorder.save_result(played)
        if self.done:
            self._recorder.save_end()
