"""Run the clusters of a lesson's step: let time pass, give commands, and follow scripts.

Time jumps from one event to the next, and stops when there is a verdict. So a `watch` step stops at the event that it
waits for.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from raftlab.core.errors import CommandError
from raftlab.documents.commands import word_of
from raftlab.language import tr
from raftlab.tutor.lesson import Give, Move

if TYPE_CHECKING:
    from raftlab.core.commands import AnyCommand
    from raftlab.session.lesson.played_step import PlayedStep
    from raftlab.session.session import Session

_LONGEST_US = 120_000_000  # `finish_script` and `conclude` each simulate at most this much time.


class LessonRunner:
    """Runs the clusters of the step that `session` shows.

    `problems` lists the mistakes that the runner has found in the lesson, such as an impossible command in a script.
    """

    def __init__(self, session: Session, file: str) -> None:
        self.problems: list[str] = []
        self._session = session
        self._file = file

    def run_until(self, played: PlayedStep, until_us: int, *, script_only: bool = False) -> None:
        """Run the clusters until `until_us` or a new verdict. With `script_only`, also stop when the script ends."""
        session = self._session
        was_decided = played.judge.verdict is not None
        self.give_due(played)
        while session.now_us < until_us and not (script_only and played.script.finished):
            if played.judge.verdict is not None and not was_decided:
                return
            due_us = played.next_due_us()
            session.move_to(until_us if due_us is None else min(until_us, max(due_us, session.now_us + 1)))
            played.judge_new_events(session.now_us)
            self.give_due(played)

    def finish_script(self, played: PlayedStep) -> None:
        """Run the script to its end without an animation. Stop early if there is a verdict."""
        self.give_due(played)
        if not played.script.finished and played.judge.verdict is None:
            self.run_until(played, self._session.now_us + _LONGEST_US, script_only=True)

    def conclude(self, played: PlayedStep) -> None:
        """Run the clusters until there is a verdict, but for at most `_LONGEST_US`."""
        end_us = self._session.now_us + _LONGEST_US
        while (played.judge.open or played.judge.revealing) and self._session.now_us < end_us:
            self.run_until(played, end_us)

    def give_due(self, played: PlayedStep) -> None:
        """Run the script's actions that are due now. Do nothing while the clusters replay earlier events."""
        if played.in_past:
            return
        while (action := played.script.next_action(played.clusters, self._session.now_us)) is not None:
            by_learner = played.begun and played.step.is_task  # A task's solution must obey the learner's limits.
            try:
                if isinstance(action, Move):
                    self.move(played, action.text, by_learner=by_learner)
                elif isinstance(action, Give):
                    self.do(played, action.command, played.names.index(action.cluster), by_learner=by_learner)
                else:
                    self.answer(played, action.text)
            except CommandError as error:
                self.problems.append(f"{self._file}:{played.step.line}: {played.step.id}: {error}")
        if played.judge.revealing and played.script.finished and not played.judge.open:
            played.judge.begin_reveal(played.clusters, self._session.now_us)
            played.judge_board(self._session.now_us)

    def move(self, played: PlayedStep, text: str, *, by_learner: bool) -> None:
        """Make a move on the board. The judge sees only the board's last state.

        Raises:
            CommandError: the step doesn't allow the move, this try has failed, or the move isn't possible.
        """
        board = played.boards[-1]
        word, _, rest = text.partition(" ")
        if word not in (*board.moves, *board.looks):
            moves = ", ".join(board.moves) or tr("no moves")
            raise CommandError(tr("there is no move {word!r}. This board has {moves}", word=word, moves=moves))
        if by_learner and word not in board.looks:
            _check_allowed(played, word)
        played.boards += board.move(word, rest)
        played.judge_board(self._session.now_us)

    def answer(self, played: PlayedStep, text: str) -> None:
        """Answer the question. After a prediction, the clusters begin to show the result.

        Raises:
            CommandError: the step asks nothing, or the text is not a valid answer.
        """
        played.judge.answer(text)
        if played.judge.revealing or (played.judge.done and played.step.script):
            played.script.add(played.step.script)
            played.showing = played.judge.revealing
            self.give_due(played)

    def do(self, played: PlayedStep, command: AnyCommand, number: int, *, by_learner: bool) -> None:
        """Give a command to the step's cluster with this `number`.

        Raises:
            CommandError: the step doesn't allow the command, this try has failed, or the command isn't possible.
        """
        session = self._session
        if by_learner:
            _check_allowed(played, word_of(command))
        played.judge_new_events(session.now_us)
        lane = played.lanes[number]
        timeline, position = lane.timeline, lane.position
        session.do(command, number)
        if lane.timeline is not timeline:
            played.note_fork(number, position)
        played.judge_new_events(session.now_us)


def _check_allowed(played: PlayedStep, word: str) -> None:
    """Raise CommandError if the step doesn't allow the command `word`, or if this try has already failed."""
    if word not in played.step.allow:
        words = ", ".join(played.step.allow) or tr("no commands")
        raise CommandError(tr("you can't use `{word}` here: this step allows {words}", word=word, words=words))
    if played.judge.verdict is not None and not played.judge.verdict.right:
        raise CommandError(tr("you can't reach the goal now: start the step again"))
