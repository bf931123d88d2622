"""Handle the keys and buttons of a lesson, for both the terminal and the site."""

from __future__ import annotations

from contextlib import contextmanager, suppress
from functools import cached_property
from typing import TYPE_CHECKING, NamedTuple

from raftlab.core.commands import Propose
from raftlab.core.errors import CommandError, LessonError
from raftlab.core.events import ClientAnswered, CommandGiven, ConfigRefused
from raftlab.core.model import LEADER, UP
from raftlab.language import sentences, tr, tr_as
from raftlab.session.lesson.play import LessonPlay
from raftlab.session.lesson.show import LessonShow
from raftlab.session.menus import NOT_STORED, refuse_unknown
from raftlab.tutor.course import Entry, lesson_after
from raftlab.tutor.exam import where_to_learn
from raftlab.tutor.lesson import Give
from raftlab.tutor.library import open_lesson
from raftlab.tutor.progress import Progress
from raftlab.view.command_words import describe_command

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from raftlab.boards.board import Key
    from raftlab.core.commands import AnyCommand

_REFUSALS = {
    "refused": tr("{node} refuses `{text}`. Send it to the leader, or wait until there is a leader."),
    "transferring": tr("{node} refuses `{text}`, because {node} is transferring its leadership. Send it again later."),
    "nobody": tr("{node} isn't running, so the client gets no answer."),
}
_NO_LEADER = tr("There was no leader, so no node got `{text}`.")
_EARLY_CHANGE = tr("The leader refused your change. Send it again when the previous change is committed.")


class Reply(NamedTuple):
    """The verdict on a try, for the screen. In an exam, `where_to_learn` names the lesson that teaches the answer."""

    is_right: bool
    title: str
    explanation: str
    where_to_learn: str


class ShownOption(NamedTuple):
    """An option of a question, for the screen. `is_marked_right` is false while the answer is still a secret."""

    label: str
    is_chosen: bool
    is_marked_right: bool
    is_marked_wrong: bool


def preview(name: str, at: str | None, progress: Progress | None = None) -> LessonShow:
    """Return the picture of a step, to show in the list of lessons. The learner's progress doesn't change."""
    copy = Progress()
    if progress is not None:  # An exam's last step shows the learner's result.
        copy.lesson(name).add(progress.lesson(name))
    play = LessonPlay(*open_lesson(name), copy, at)
    if play.step.plays_by_itself:
        play.conclude()
    return LessonShow(play)


class LessonControls:
    """A lesson, its picture, and the answer that the learner is preparing.

    `typed` has the digits that the learner has typed. `choice` is the index of the marked option, or -1. `message` is
    the reply to the learner's last action. This class calls `on_step` when a step begins, and `on_end` when the learner
    leaves the last step.
    """

    def __init__(
        self, play: LessonPlay, on_step: Callable[[], None], on_end: Callable[[], None] = lambda: None
    ) -> None:
        self.play, self.show = play, LessonShow(play)
        self.typed, self.message, self.choice = "", self.progress_note(), -1
        self._on_step, self._on_end = on_step, on_end
        self._last_refusal = ""
        self._rest()

    # -- what to show ---------------------------------------------------------------------------------------------

    @property
    def asks(self) -> bool:
        """Return whether the learner must answer a question now."""
        return bool(self.play.step.answer) and not self.play.passed and not self.show.is_playing

    @property
    def on_board(self) -> bool:
        """Return whether the learner acts on the board, and not on a cluster."""
        return self.play.step.focus == self.play.step.board

    @property
    def allowed(self) -> frozenset[str]:
        """Return the names of the commands that the learner can give to a cluster now, such as "crash"."""
        return self.play.allowed if self.play.verdict is None and not self.on_board else frozenset()

    @property
    def has_failed(self) -> bool:
        """Return whether the learner must try the task again."""
        play = self.play
        return play.step.is_task and play.verdict is not None and not play.verdict.right and not self.show.is_playing

    @property
    def is_open(self) -> bool:
        """Return whether the learner still works on the step: it isn't passed, or this is a second try."""
        play = self.play
        return not play.passed or (play.step.is_task and (play.verdict is None or self.has_failed))

    @property
    def offers(self) -> dict[str, bool]:
        """Return for each action whether it is useful now. The terminal makes keys from this, and the site buttons."""
        play, step, is_playing = self.play, self.play.step, self.show.is_playing
        can_run = step.plays_by_itself or (step.is_task and not self.on_board)
        is_stuck = play.tries > 0 or not play.hints_left
        return {
            "space": is_playing or (play.verdict is None and can_run),
            "hint": play.hints_left > 0 and self.is_open,
            "solve": bool(step.solution) and is_stuck and self.is_open and not is_playing,
            "next": (self.is_open if play.passed else play.can_skip) and not is_playing,
            "reset": step.is_task or (play.passed and (step.plays_by_itself or step.is_prediction)),
            "report": bool(play.lesson.exam) and play.done,
            "back": play.index > 0,
            "game": step.game,
            "demo": bool(self.demos),
        }

    @property
    def is_over(self) -> bool:
        """Return whether the learner has seen the end of the lesson."""
        return self.play.done and self.play.index + 1 == self.play.steps and not self.show.is_playing

    @cached_property
    def following(self) -> Entry | None:
        """Return the next lesson, or None. If that lesson is broken, the learner sees the error on opening it."""
        with suppress(LessonError):
            return lesson_after(self.play.lesson.name)
        return None

    @property
    def demos(self) -> tuple[str, ...]:
        """Return the names of the step's demonstrations on a real etcd. Before the step is solved, return ()."""
        return self.play.step.real_etcd if self.play.passed and not self.show.is_playing else ()

    @property
    def enter_words(self) -> str | None:
        """Return the label of the key `enter`, or None if the learner must act first."""
        play = self.play
        if self.show.is_playing:
            return tr("go on")
        if play.step.is_task and play.verdict is None:
            return None
        if play.passed and not self.has_failed:
            if play.index + 1 < play.steps:
                return tr("next step")
            return tr("next lesson") if self.following else tr("leave the lesson")
        if play.step.plays_by_itself:
            return tr_as("a story", "watch")
        check = tr("check (only one try)") if play.step.is_prediction else tr("check my answer")
        return tr("retry") if play.step.is_task else check

    @property
    def goal(self) -> str:
        """Return the step's question, or its goal in the form "Goal: ..." or "Watch until: ..."."""
        step, text = self.play.step, self.play.goal_text
        if step.answer or not text:
            return text
        return tr("Watch until: {text}", text=text) if step.kind == "watch" else tr("Goal: {text}", text=text)

    @property
    def hints(self) -> list[str]:
        """Return the hints that the learner has asked for, each in the form "Hint: ...". A finished step has none."""
        return [tr("Hint: {hint}", hint=hint) for hint in self.play.hints_shown] if self.is_open else []

    @property
    def remark(self) -> str:
        """Return the reply to the learner's last action."""
        if self.message and self.message in (NOT_STORED, self._last_refusal) and not self.show.is_playing:
            if not self.allowed:
                return ""  # The try is over. Below its verdict, the message would look like an error.
            if self.message == NOT_STORED and (leader := self.play.session.state().leader()):
                return tr("{node} leads now. Send your value again.", node=leader.name)
        return self.message or self._why_it_waits()

    def _why_it_waits(self) -> str:
        """Return what the simulation waits for, or "" if it doesn't wait for the learner."""
        if self.show.is_playing and self.show.paused:
            return tr("The animation is paused.")
        if not self.show.learners_turn:
            return ""
        if self.show.stops_early:
            return tr(
                "It is still your turn. The simulation has paused early, because you may need another action. "
                "Act now, or press `space` to watch."
            )
        return self.wanted_test or tr("It is your turn. The simulation waits until you act or press `space`.")

    @property
    def wanted_test(self) -> str:
        """Return the advice to test the cluster with a new entry, or "" if the task doesn't wait for such a test."""
        if not self.show.learners_turn or self.show.stops_early:
            return ""
        step, cluster = self.play.step, self.play.session.state()
        needed = {type(it.command) for it in step.solution if isinstance(it, Give)}
        if Propose not in needed or "propose" not in step.tested_by or (leader := cluster.leader()) is None:
            return ""
        events = self.play.session.timeline.events(self.play.start.positions[self.play.session.focus] + 1)
        if needed - {Propose} - {type(it.command) for it in events if isinstance(it, CommandGiven)}:
            return ""  # The test comes last, after the crash or the partition.
        for old in cluster.leaders():
            if old.log.last_index > leader.log.last_index:
                words = tr('You wrote to the old leader {old}. Now test {new} with "Write a value" (`p`).')
                return words.format(old=old.name, new=leader.name)
        return tr('When you are ready, test the cluster with "Write a value" (`p`).')

    def reply(self) -> Reply | None:
        """Return the verdict to show, or None if there is none yet."""
        step, verdict = self.play.step, self.play.verdict
        if verdict is None or not verdict.words or self.show.is_playing:
            return None
        title = step.right_title if verdict.right else step.wrong_title
        if step.answer and self.play.solution_shown:
            earlier = tr("Your earlier answer was different.") if self.play.has_predicted_wrong else ""
            title = sentences(tr("This is the solution."), earlier)
        return Reply(verdict.right, title, verdict.words, where_to_learn(step.taught_in) if step.taught_in else "")

    def options(self) -> Iterator[ShownOption]:
        """Yield the options of the question. After a wrong answer, only a prediction gives the right one away."""
        play, is_playing = self.play, self.show.is_playing
        has_answered = play.chosen is not None and (play.verdict is not None or is_playing)
        shows_right = play.verdict is not None and not is_playing and (play.step.is_prediction or play.passed)
        for place, option in enumerate(play.choices):
            is_chosen = option.name == play.chosen if has_answered else place == self.choice
            is_wrong = option.name in play.wrong_answers and not is_playing and (is_chosen or not shows_right)
            yield ShownOption(option.label, is_chosen, shows_right and option.name == play.step.answer, is_wrong)

    def board_keys(self) -> dict[str, Key]:
        """Return the keyboard keys that act on the board now. A question or an animation can block some keys."""
        taken = (*"0123456789", "enter") if self.asks else ("enter", "space") if self.show.is_playing else ()
        return {key.key: key for key in self.play.board_keys if key.key not in taken}

    # -- going through the lesson ---------------------------------------------------------------------------------

    def enter(self) -> None:
        """Handle `enter`: skip a beat, give the answer, play the step, try again, or go to the next step."""
        play, show = self.play, self.show
        if show.is_playing:
            show.skip()  # The reply to the last action stays, because the learner can still need it.
            return
        self.message = ""
        if not self.is_open:
            self._next_step()
        elif play.choices:
            if self.choice < 0 or play.verdict is not None:  # A new choice removes the verdict on a wrong one.
                self.message = tr("Choose an answer first (`1`, `2`, …).")
            else:
                self.answer(play.choices[self.choice].name)
        elif play.asks_number:
            self._end_number()
        elif play.step.plays_by_itself:
            show.watch()
        elif play.verdict is not None:
            self.reset()
            self.message = tr("The task has started again.")  # Perhaps the learner only wanted to go on.
        else:
            self.message = self._wanted()

    def next(self) -> None:
        """Skip the animation, and stop at its result. Without an animation, go to the next step if that is possible."""
        if self.show.is_playing:
            self.show.finish()
        elif self.play.passed or self.play.index < self.play.reached:
            self.message = ""
            self._next_step()
        elif self.play.can_skip:
            self.go(self.play.index + 1)
        elif self.play.step.plays_by_itself:
            self.show.watch()
            self.show.finish()
        else:
            self.message = self._wanted()

    def _wanted(self) -> str:
        """Return what the learner must do before the next step. In a task, also name the help that is left."""
        play = self.play
        if not play.step.is_task:
            return sentences(play.step.wanted, tr("Type your answer in digits.") if play.asks_number else "")
        if play.passed:
            return tr("You have solved this task before. Press n for the next step.")
        hint = tr("For another hint, press h.") if play.hints_shown else tr("If you need a hint, press h.")
        offer = hint if play.hints_left else tr("Press s for the solution.")
        return sentences(self._why_it_waits() or play.step.wanted, offer)

    def back(self) -> None:
        """Go to the previous step."""
        if self.play.back():
            self._begin_step()
        else:
            self.message = tr("This is the first step.")

    def go(self, index: int) -> None:
        """Go to the step with this number, but not past `LessonPlay.last_open`."""
        self.play.go(index)
        self._begin_step()

    def skip_all(self) -> None:
        """Skip the steps that the learner has finished before."""
        self.go(self.play.skip_target)

    def reset(self) -> None:
        """Begin the step again. After a prediction, keep the answer, and only show the result again."""
        if self.play.step.is_prediction and self.play.passed:
            self._begin_step()
            self.show.replay()
            return
        self.play.reset()
        self._begin_step()
        if self.play.step.plays_by_itself:
            self.show.watch()

    def hint(self) -> None:
        """Show one more hint."""
        self.message = ""
        if self.play.hint() is None:
            self.message = tr("There are no more hints.") if self.play.step.hints else tr("This step has no hints.")

    def solve(self) -> None:
        self.typed = ""
        with self._attempt():
            self.show.solve()

    def space(self) -> None:
        """Handle `space`: pause or continue the animation. If the animation has ended, let the clusters run on."""
        if self.show.is_playing:
            self.show.paused = not self.show.paused
        elif self.play.verdict is None and self.play.step.plays_by_itself:
            self.show.watch()
        elif self.play.verdict is None and self.play.step.is_task:
            self.show.play_on()
            is_quiet = not self.show.is_playing and self.play.verdict is None
            self.message = tr("Some time passes. Nothing important happens.") if is_quiet else ""

    def _next_step(self) -> None:
        if self.play.index + 1 < self.play.steps:
            self.play.next()
            self._begin_step()
        else:
            self._on_end()

    def _begin_step(self) -> None:
        self.typed, self.message, self.choice = "", self.progress_note(), -1
        self._rest()
        self._on_step()

    def progress_note(self) -> str:
        """Return a note if a changed lesson has sent the learner back to an earlier step. Otherwise return ""."""
        if self.play.fills_a_gap:
            return tr("You haven't finished this step yet. Your results for later steps are saved.")
        if self.play.can_skip and not self.play.is_repeated:
            return tr("You have finished this step before, so you can skip it (`n`).")
        return ""

    def _rest(self) -> None:
        """Show a still picture. A step's text describes its start, so say if the picture shows a later moment."""
        if self.play.verdict is not None and self.play.step.goal is not None:
            # In a later visit, the picture shows the author's solution, and not the learner's.
            solved = tr("This is the last picture of one possible solution.")
            is_solved = self.play.passed and self.play.step.allow
            self.show.show_last_picture(solved if is_solved else tr("This is the last picture of this step."))
        else:
            self.show.show_still()

    # -- answering and acting -------------------------------------------------------------------------------------

    def digit(self, digit: int) -> None:
        """Handle a digit key: add the digit to the typed answer, or mark the option with this number."""
        if self.asks and self.play.asks_number:
            self.mark(-1)
            self.typed = self.play.step.type_key(self.typed, str(digit))
        elif self.asks and 1 <= digit <= len(self.play.choices):
            self.mark(digit - 1)

    def mark_next(self, way: int) -> None:
        """Mark the option below (`way` 1) or above (`way` -1) the marked option. Without a mark, begin at an end."""
        count = len(self.play.choices)
        self.mark(count - 1 if self.choice < 0 and way < 0 else (self.choice + way) % count)

    def mark(self, place: int) -> None:
        """Mark the option with the index `place` (-1: no option). After a wrong answer, this begins a new try."""
        if self.play.verdict is not None:
            self.play.reset()
        self.choice, self.message = place, ""

    def answer(self, text: str) -> None:
        """Submit an answer. If the answer is not valid, put the reason into `message`."""
        self.mark(self.choice)  # After a wrong answer, this begins the next try.
        with self._attempt():
            self.show.answer(text)
        self.typed = ""

    def _end_number(self) -> None:
        """Submit the typed answer if it is complete. Otherwise let the learner type the next number."""
        step, typed = self.play.step, self.typed
        self.typed = step.type_key(typed, " ")
        if not step.missing(typed):
            self.answer(typed)
        elif self.typed == typed:  # The key hasn't ended a number, so say what is missing.
            self.message = step.missing(typed)

    def move(self, move: str) -> None:
        """Make a move on the board."""
        if self.play.can_pick_again:
            self.play.reset()  # After a wrong answer, start again, so that `enter` can give a new answer.
        with self._attempt():
            self.show.move(move)

    def check(self, command: AnyCommand) -> None:
        """Raise a CommandError if the nodes don't know a client's command. A lesson without values takes any text."""
        if any(it.kind in ("values", "keys") for step in self.play.lesson.steps for it in step.tables):
            refuse_unknown(command)

    def give(self, command: AnyCommand) -> None:
        """Give a command to the cluster in focus."""
        with self._attempt():
            self.check(command)
            self.show.hold()
            before = self.play.session.lanes[self.play.session.focus].position
            self.show.do(command)
            self.message = self._last_refusal = self._refusal(command, before)
            if not self.message and not self.show.is_playing:
                self.message = tr("Your command: {command}.", command=describe_command(command))

    def _refusal(self, command: AnyCommand, before: int) -> str:
        """Return why the cluster has refused a command, or "". The command came after the position `before`."""
        events = self.play.session.timeline.events(before + 1)
        if not isinstance(command, Propose):
            is_early = any(isinstance(it, ConfigRefused) and it.reason in ("pending", "joint") for it in events)
            return _EARLY_CHANGE if is_early else ""
        for event in events:
            if isinstance(event, ClientAnswered) and event.client == command.client and event.outcome in _REFUSALS:
                words = _REFUSALS[event.outcome] if event.node else _NO_LEADER
                leader = self.play.session.state().nodes.get(str(event.leader))
                if event.outcome == "refused" and leader and leader.role is LEADER and leader.status is UP:
                    words = tr("{node} refuses `{text}`, because it isn't the leader. Send it to {leader}.")
                return words.format(node=event.node, text=command.text, leader=event.leader)
        return ""

    @contextmanager
    def _attempt(self) -> Iterator[None]:
        """Catch a CommandError, and put its message into `message`."""
        self.message = ""
        try:
            yield
        except CommandError as error:
            self.message = str(error)
